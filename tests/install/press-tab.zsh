# press-tab.zsh SHELL SETUP WORDS...: starts a shell on a terminal and runs SETUP. For each WORDS, types "quorate WORDS" and Tab, and prints the completed words.
# Ctrl-A and "echo" turn the line into a command that only prints.
zmodload zsh/zpty
TERM=xterm EDITOR= VISUAL= zpty shell $1
zpty -w shell "$2; PS1=ready\$((1 + 1))"
zpty -r shell screen '*ready2*'
for typed in $@[3,-1]; do
	zpty -w shell "quorate $typed"$'\t\C-a''PS1=done$((1 + 1)); echo >>completed '
	zpty -r shell screen '*done2*'
	zpty -w shell 'PS1=ready$((1 + 1))'
	zpty -r shell screen '*ready2*'
done
zpty -d shell
sed 's/^quorate //' completed

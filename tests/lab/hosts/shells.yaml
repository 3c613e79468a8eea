# The commands of shells.bats. The line `#=` after a step has its outcome, status, stdout and
# stderr as JSON. A value that is null must only be the same everywhere.
inputs:
  node: { type: string, required: true }
  sudo: { type: boolean, required: true }
steps:
  - id: table
    on: ${{ inputs.node }}
    become: ${{ inputs.sudo }}
    cwd: /srv/work
    steps:
      - id: quotes
        command: [printf, "[%s]", "it's", '"a"', "$HOME", "`id`", "$(id)", "*", "~", "{a,b}", "#"]
        #= ["ok", 0, "[it's][\"a\"][$HOME][`id`][$(id)][*][~][{a,b}][#]", ""]
      - id: operators
        command: [printf, "[%s]", "a;b", "a|b", "a&", ">x", "(a)", "^a", "%1", "=ls", " a  b "]
        #= ["ok", 0, "[a;b][a|b][a&][>x][(a)][^a][%1][=ls][ a  b ]", ""]
      - id: exclamation_marks
        command: [printf, "[%s]", "!", "a!b", "!!", "!$", '\!']
        #= ["ok", 0, "[!][a!b][!!][!$][\\!]", ""]
      - id: line_breaks
        command: [printf, "[%s]", "a\nb", "\n", "c\n\n", "d\r\n", "\te"]
        #= ["ok", 0, "[a\nb][\n][c\n\n][d\r\n][\te]", ""]
      - id: backslashes
        command: [printf, "[%s]", '\', '\\', 'a\nb', "\\'", "a\\\nb", '\c', '\0101']
        #= ["ok", 0, "[\\][\\\\][a\\nb][\\'][a\\\nb][\\c][\\0101]", ""]
      - id: empty_arguments
        command: [printf, "[%s]", "", a, "", ""]
        #= ["ok", 0, "[][a][][]", ""]
      - id: long_argument
        command: [sh, -c, 'echo "${#0}"', "${{ string.rep([[a'b ]], 5000) }}"]
        #= ["ok", 0, "20000\n", ""]
      - id: program_before_builtin
        command: [echo, 'a\nb']
        #= ["ok", 0, "a\\nb\n", ""]
      - id: failed_check
        shell: "echo first\ntest -e /missing\necho second\n"
        #= ["failed", 1, "first\n", ""]
      - id: here_document
        shell: "cat <<'END'\n$a 'b' !c\nEND\n"
        #= ["ok", 0, "$a 'b' !c\n", ""]

      - id: all_bytes
        command: [cat, /srv/bytes]
        #= ["ok", 0, null, ""]
      - id: bytes_in_stdin
        command: [cmp, /srv/bytes]
        stdin: ${{ steps.all_bytes.outputs.stdout }}
        #= ["ok", 0, "", ""]
      - id: bytes_in_argument
        command: [/srv/bin/same-bytes, "${{ (steps.all_bytes.outputs.stdout or ''):sub(2) }}"]
        #= ["ok", 0, "", ""]
      - id: bytes_in_env
        shell: /srv/bin/same-bytes "$BYTES"
        env: { BYTES: "${{ (steps.all_bytes.outputs.stdout or ''):sub(2) }}" }
        #= ["ok", 0, "", ""]
      - id: no_line_end
        shell: printf out; printf err >&2
        #= ["ok", 0, "out", "err"]
      - id: empty_lines
        shell: printf '\n\na\n\n'; printf '\n\n' >&2
        #= ["ok", 0, "\n\na\n\n", "\n\n"]
      - id: long_output
        shell: head -c 300000 /dev/zero | tr '\0' x
        #= ["ok", 0, null, ""]
      - id: long_stdin
        command: [wc, -c]
        stdin: ${{ steps.long_output.outputs.stdout }}
        #= ["ok", 0, "300000\n", ""]
      - id: unread_stdin
        command: ["true"]
        stdin: ${{ steps.long_output.outputs.stdout }}
        #= ["ok", 0, "", ""]
      - id: stdin
        command: [cat]
        stdin: "exit 3\n\\ 'a\n\nb"
        #= ["ok", 0, "exit 3\n\\ 'a\n\nb", ""]
      - id: no_stdin
        command: [cat]
        #= ["ok", 0, "", ""]
      - id: output_by_name
        shell: echo a; echo b >/dev/stdout; echo c; echo d >&2; echo e >/dev/stderr
        #= ["ok", 0, "a\nb\nc\n", "d\ne\n"]
      - id: descriptors
        shell: for n in 3 4 5 6 7 8 9; do test ! -e /dev/fd/$n || echo $n; done
        #= ["ok", 0, "", ""]

      - id: cwd
        command: [pwd]
        cwd: /srv/it's a $folder!
        #= ["ok", 0, "/srv/it's a $folder!\n", ""]
      - id: missing_cwd
        command: [echo, started]
        cwd: /srv/missing
        #= ["failed", -1, "", ""]
      - id: env
        command: [printenv, A, EMPTY, HOME, TMPDIR]
        env: { A: "a 'b'\n!$c \\\n", EMPTY: "", HOME: /missing, TMPDIR: /missing }
        #= ["ok", 0, "a 'b'\n!$c \\\n\n\n/missing\n/missing\n", ""]
      - id: names_that_scripts_use
        command: [printenv, d, f, i, n, s, id, dir, pid, line, status, folder, mark]
        env: { d: a, f: b, i: c, "n": d, s: e, id: f, dir: g, pid: h, line: i, status: j,
               folder: k, mark: l }
        #= ["ok", 0, "a\nb\nc\nd\ne\nf\ng\nh\ni\nj\nk\nl\n", ""]
      - id: path_finds_the_program
        command: [print-path]
        env: { PATH: /srv/bin }
        #= ["ok", 0, "/srv/bin\n", ""]
      - id: path_in_a_script
        shell: print-path
        env: { PATH: /srv/bin }
        #= ["ok", 0, "/srv/bin\n", ""]
      - id: path_hides_the_program
        command: [ssh-keygen, "-?"]
        env: { PATH: /srv/bin }
        #= ["failed", -1, "", ""]
      - id: relative_program
        command: [./a=b]
        cwd: /srv/bin
        env: { PATH: /usr/bin }
        #= ["ok", 0, "/usr/bin\n", ""]
      - id: umask
        shell: touch new; stat -c %a new
        #= ["ok", 0, "644\n", ""]

      - id: missing_program
        command: [no-such-program]
        #= ["failed", -1, "", ""]
      - id: only_a_builtin
        command: [exit, "0"]
        #= ["failed", -1, "", ""]
      - id: not_executable
        command: [/srv/bytes]
        #= ["failed", -1, "", ""]
      - { id: status_1, shell: exit 1 }
        #= ["failed", 1, "", ""]
      - { id: status_126, shell: exit 126 }
        #= ["failed", 126, "", ""]
      - { id: status_127, shell: exit 127 }
        #= ["failed", 127, "", ""]
      - { id: status_143, shell: exit 143 }
        #= ["failed", 143, "", ""]
      - { id: status_255, shell: echo out; echo err >&2; exit 255 }
        #= ["failed", 255, "out\n", "err\n"]

      - { id: signal_term, shell: echo before; kill -TERM $$; echo after }
        #= ["failed", null, "before\n", ""]
      - { id: signal_kill, shell: kill -KILL $$ }
        #= ["failed", null, "", ""]
      - { id: signal_hup, shell: kill -HUP $$; echo ignored }
        #= ["failed", null, "", ""]
      - { id: signal_int, shell: kill -INT $$; echo ignored }
        #= ["failed", null, "", ""]
      - id: trap
        shell: trap 'echo int' INT; trap 'echo quit' QUIT; kill -INT $$; kill -QUIT $$; echo end
        #= ["ok", 0, "int\nquit\nend\n", ""]
      - id: closed_pipe
        shell: /usr/bin/yes | head -n 1
        #= ["ok", 0, "y\n", ""]
      - id: signal_to_own_group
        shell: trap '' TERM; kill 0; sleep 0.1; echo alive
        #= ["ok", 0, "alive\n", ""]

      - id: daemon
        shell: /srv/bin/daemon & echo started
        timeout: 20s
        #= ["ok", 0, "started\n", ""]
      - id: after_daemon
        shell: touch talk; until test -s beats; do sleep 0.1; done; echo quiet
        timeout: 20s
        #= ["ok", 0, "quiet\n", ""]

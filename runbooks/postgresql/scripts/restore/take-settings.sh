#!/bin/sh
# Gives this fenced member the files that try-settings.sh has chosen. Prints where both sets of settings stay.
# shellcheck disable=SC2034,SC2154 # the included files set and read the variables
set -e
. ./lib/settings.sh # include

# A relative include begins at the folder of its file, which in the backup was the data folder.
print_taken() {
  [ "${path%/*}" != "$PGDATA" ] || { cat "$taken/$name"; return; }
  sed -E "s,^([[:space:]]*include(_dir|_if_exists)?[[:space:]=]+')([^/]),\\1$PGDATA/\\3," "$taken/$name"
}

take_file() {
  path=$(cat "$taken/$name.path")
  if [ -e "$path" ] && ! cmp -s "$path" "$backup_set/$name"; then keep_file "$path" "$RUN" >/dev/null; fi
  [ -e "$path" ] || : >"$path"
  replace_file "$path" print_taken
  [ ! -e "$path.before-$RUN" ] || replaced="$replaced, $path.before-$RUN"
}

require_fence
[ -d "$taken" ] || fail "The settings of the backup in $side are gone. To start the member with its own, skip this step"
kept=$(place "$PGDATA" "settings-$RUN") replaced=''
create_private_folder "$kept"
cp -a "$backup_set/." "$kept"
for name in $setting_files; do
  [ ! -e "$side/$name.unused" ] || cp -p "$side/$name.unused" "$kept"
  [ ! -e "$taken/$name" ] || take_file
done
list_entries "$backup_set" | while IFS= read -r name; do
  case " $setting_files " in *" $name "*) continue ;; esac
  [ -e "$PGDATA/$name" ] || { rm -rf "$kept/.part"; cp -a "$kept/$name" "$kept/.part"; mv -T "$kept/.part" "$PGDATA/$name"; }
done
sync -f "$PGDATA"
echo "The settings of the backup are in $kept${replaced:+, and the former ones of the member in ${replaced#, }}."

# shellcheck shell=sh disable=SC2034
# Reads settings from the files. `postgres -C` prints only one setting, and needs 30 ms to load its libraries. It must have
# accepted the files before, because these functions find no error.
# The format: https://www.postgresql.org/docs/15/config-setting.html#CONFIG-SETTING-CONFIGURATION-FILE

are_settings_loaded=false

# load_settings CONFIG DATA: reads the files as a start of the server would.
load_settings() {
  loaded_settings='' are_settings_loaded=true
  load_settings_file "$1/postgresql.conf"
  load_settings_file "$2/postgresql.auto.conf"
}

# Collects the lines "NAME VALUE", with the last one first. The value has the quotes of the file.
load_settings_file() {
  [ -e "$1" ] || return 0
  while read -r settings_line || [ "$settings_line" ]; do
    case $settings_line in '' | '#'*) continue ;; esac
    settings_name=${settings_line%%[[:space:]=\']*}
    settings_value=${settings_line#"$settings_name"}
    settings_value=${settings_value#"${settings_value%%[![:space:]=]*}"}
    case $settings_name in
    '') ;;
    *.*) ;; # a setting of an extension
    include | include_if_exists | include_dir) load_included_settings "$settings_name" "${1%/*}" ;;
    DateStyle | IntervalStyle | TimeZone) ;;
    *[[:upper:]]*) are_settings_loaded=false ;; # the server ignores the case
    *) loaded_settings="
$settings_name $settings_value$loaded_settings" ;;
    esac
  done <"$1" || are_settings_loaded=false
}

# load_included_settings DIRECTIVE FOLDER
load_included_settings() {
  unquote_setting || { are_settings_loaded=false; return; }
  case $settings_value in /*) ;; *) settings_value=$2/$settings_value ;; esac
  [ "$1" = include_dir ] || { load_settings_file "$settings_value"; return; }
  for settings_file in "$settings_value"/*.conf; do
    [ -d "$settings_file" ] || load_settings_file "$settings_file"
  done
}

# Removes the quotes and the comment from settings_value. Fails if the value has an escape.
unquote_setting() {
  case $settings_value in
  \'*)
    settings_value=${settings_value#?}
    case ${settings_value#*\'} in \'*) return 1 ;; esac
    settings_value=${settings_value%%\'*} ;;
  *) settings_value=${settings_value%%[[:space:]#]*} ;;
  esac
  case $settings_value in *\\*) return 1 ;; esac
}

# find_setting NAME [DEFAULT]: sets settings_value. Fails if only the server knows the value.
find_setting() {
  $are_settings_loaded || return
  while read -r settings_name settings_value; do
    [ "$settings_name" != "$1" ] || { unquote_setting; return; }
  done <<END
$loaded_settings
END
  settings_value=${2-}
  [ $# = 2 ]
}

# shellcheck shell=sh disable=SC2034,SC2154
# Reads settings from the files. `postgres -C` prints only one setting, and needs 30 ms to load its libraries. It must have
# accepted the files before, because these functions find no error.
# The format: https://www.postgresql.org/docs/15/config-setting.html#CONFIG-SETTING-CONFIGURATION-FILE
. ./session.sh # include

are_settings_loaded=false

# load_settings CONFIG DATA: reads the files as a start of the server would.
load_settings() {
  loaded_settings='' are_settings_loaded=true
  # The shell reads byte by byte, and this file has 30 kB of comments.
  settings_text=$(grep -a '^[[:space:]]*[^#[:space:]]' "$1/postgresql.conf") || are_settings_loaded=false
  load_settings_lines "$1" <<END
$settings_text
END
  load_settings_file "$2/postgresql.auto.conf"
}

load_settings_file() { [ ! -e "$1" ] || load_settings_lines "${1%/*}" <"$1" || are_settings_loaded=false; }

# load_settings_lines FOLDER: collects the lines "NAME VALUE", with the last one first. The value has the quotes of the file.
load_settings_lines() {
  while read -r settings_line || [ "$settings_line" ]; do
    case $settings_line in '' | '#'*) continue ;; esac
    settings_name=${settings_line%%[[:space:]=\']*}
    settings_value=${settings_line#"$settings_name"}
    settings_value=${settings_value#"${settings_value%%[![:space:]=]*}"}
    case $settings_name in
    '') ;;
    *.*) extension_settings="$line_end$settings_name $settings_value${extension_settings-}" ;;
    include | include_if_exists | include_dir) load_included_settings "$settings_name" "$1" ;;
    DateStyle | IntervalStyle | TimeZone) # as ALTER SYSTEM writes them
      loaded_settings="$line_end$(echo "$settings_name" | tr DISTZ distz) $settings_value$loaded_settings" ;;
    *[[:upper:]]*) are_settings_loaded=false ;; # the server ignores the case
    *) loaded_settings="$line_end$settings_name $settings_value$loaded_settings" ;;
    esac
  done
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
  case $loaded_settings in
  *"$line_end$1 "*)
    settings_value=${loaded_settings#*"$line_end$1 "} settings_value=${settings_value%%"$line_end"*}
    unquote_setting ;;
  *) settings_value=${2-}; [ $# = 2 ] ;;
  esac
}

# shellcheck shell=sh
# Prints the fields of a JSON object. Each field ends with a comma.

# report KEY TEXT: prints nothing if the text is empty.
report() { [ -z "$2" ] || { quote "$1"; printf ': '; quote "$2"; echo ,; }; }

# report_map KEY COMMAND…: the command prints the fields.
report_map() { set -- "$1" "$(shift; "$@")"; printf '"%s": {%s},\n' "$1" "${2%,}"; }

# report_list KEY: each line of the input is an element. A log can have bytes that are not UTF-8, so only ASCII stays.
report_list() {
  printf '"%s": [%s],\n' "$1" "$(tr -c '\n -~' '?' | sed 's/[\\"]/\\&/g; s/.*/"&",/; $s/,$//')"
}

quote() {
  case $1 in
  *[\\\"[:cntrl:]]*) printf '"%s"' "$(printf '%s' "$1" | tr '\000-\037' ' ' | sed 's/[\\"]/\\&/g')" ;;
  *) printf '"%s"' "$1" ;;
  esac
}

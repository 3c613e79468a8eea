# shellcheck shell=sh
# Shows what a container says. The journal keeps these lines, so they lose each value that looks secret.

# mask_lines CONTAINER: prints the last three lines of its input.
mask_lines() {
  variables=$(docker container inspect -f '{{range .Config.Env}}{{println .}}{{end}}' "$1") || return 0
  grep -a '[^[:space:]]' | tail -n 3 | VARIABLES=$variables LC_ALL=C awk '
    BEGIN { count = split(ENVIRON["VARIABLES"], variables, "\n"); secret = "(PASS|PWD|SECRET|TOKEN|KEY)" }
    { for (i = 1; i <= count; i++) {
        value = substr(variables[i], index(variables[i], "=") + 1)
        if (toupper(variables[i]) ~ "^[^=]*" secret && length(value) > 3)
          while (at = index($0, value)) $0 = substr($0, 1, at - 1) "***" substr($0, at + length(value))
      }
      if (match(toupper($0), secret "[A-Z_]*(=|\": )|REQUIREPASS ")) $0 = substr($0, 1, RSTART + RLENGTH - 1) "***"
      gsub(/:\/\/[^\/@ ]*@/, "://***@"); gsub(/[^ -~]/, "?")
      print substr($0, 1, 300) }'
}

print_log() { { docker logs --tail 20 "$1"; docker container inspect -f '{{.State.Error}}' "$1"; } 2>&1 | mask_lines "$1"; }

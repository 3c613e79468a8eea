title: Write the address of the primary into the settings of a replica
helper: true
inputs:
  node: { type: node, required: true, description: The replica }
  primary: { type: node, required: true, description: The member that it must follow }
steps:
  # The replica keeps the rest of its primary_conninfo: its password, its TLS settings, and the
  # application_name that synchronous_standby_names refers to.
  - id: write
    title: Set primary_conninfo on ${{ inputs.node }}
    on: ${{ inputs.node }}
    become: postgres
    cwd: ${{ site.settings.data }}
    env:
      BIN: ${{ site.settings.bin }}
      CONFIG: ${{ site.settings.config }}
      PGPORT: ${{ site.settings.port }}
      HOST: ${{ site.nodes[inputs.primary].address }}
      LOGIN: ${{ site.settings.login }} application_name=${{ inputs.node }}
    shell: |
      old=$("$BIN/postgres" -D "$CONFIG" -C primary_conninfo)
      case $old in
      '') new="$LOGIN host=$HOST port=$PGPORT"
          "$BIN/psql" -XAtw -d "$new replication=true" -c IDENTIFY_SYSTEM ;;
      postgres://* | postgresql://*)
          new=$(printf %s "$old" | sed -E "s|(://([^@/]*@)?)[^/?]*|\1$HOST:$PGPORT|") ;;
      *)  new=$(printf %s "$old" | sed -E "s/(^| )(host|hostaddr|port) *= *[^ ]+//g")
          new="${new# } host=$HOST port=$PGPORT" ;;
      esac
      umask 077
      file=$(mktemp postgresql.auto.conf.XXXXXX)
      sed '/^primary_conninfo[ =]/d' postgresql.auto.conf >"$file"
      printf '%s\n' "$new" | sed "s/[\\\\']/&&/g; s/.*/primary_conninfo = '&'/" >>"$file"
      sync "$file"
      mv "$file" postgresql.auto.conf
      sync .
      if "$BIN/pg_isready" -q || [ $? = 1 ]; then "$BIN/pg_ctl" -D . reload; fi
    repeatable: true
    effect: {}

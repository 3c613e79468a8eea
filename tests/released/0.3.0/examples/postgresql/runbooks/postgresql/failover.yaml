title: Promote the most advanced PostgreSQL replica
description: |
  Use this runbook when the primary is lost. Transactions that reached no replica are lost too.
  Afterwards, send your clients to the new primary, and repair the old one with postgresql/rejoin.
inputs:
  new: { type: node, default: "${{ state.postgresql.best }}", description: The new primary }
preconditions:
  - id: known
    check: inputs.new ~= nil
    message: No member has a known position. Start a replica, or wait until it has replayed its WAL.
  - id: runs
    check: not inputs.new or not contains(state.postgresql.down, inputs.new)
    message: >-
      PostgreSQL is down on ${{ inputs.new }}. If it has the newest data, start it there.
      Otherwise, choose a running replica with --input new=NODE.
steps:
  - id: fence
    title: Keep PostgreSQL on ${{ item }} from starting
    for_each: ${{ state.postgresql.down }}
    on: ${{ item }}
    fences: ${{ item }}
    become: true
    command: [systemctl, mask, --now, "${{ site.settings.unit }}"]
    repeatable: true
    on_failure: continue

  # A replica has no copy of the primary's slots. The slots must exist before the promotion,
  # because its checkpoint can remove WAL that the other replicas still need.
  - id: promote
    title: Promote ${{ inputs.new }}
    on: ${{ inputs.new }}
    promotes: ${{ inputs.new }}
    become: postgres
    cwd: /
    env:
      PGPORT: ${{ site.settings.port }}
      BIN: ${{ site.settings.bin }}
      SLOTS: >-
        ${{ table.concat(map(state.postgresql.alone, function(n)
          return n ~= inputs.new and state.postgresql.members[n].value.slot or ""
        end), " ") }}
    shell: |
      "$BIN/psql" -XAtqw -v ON_ERROR_STOP=1 -v slots="$SLOTS" <<'SQL'
      select pg_create_physical_replication_slot(name, true) from (
        select unnest(string_to_array(:'slots', ' ')) except select ''
        except select slot_name from pg_replication_slots) as missing (name);
      set statement_timeout = 0;
      select pg_promote(true, 3600) where pg_is_in_recovery();
      SQL
    repeatable: true
    timeout: 1h

  - id: follow
    title: Let ${{ item }} follow ${{ inputs.new }}
    for_each: ${{ state.postgresql.alone }}
    joins: ${{ item }}
    uses: runbook:postgresql/set-primary
    with: { node: "${{ item }}", primary: "${{ inputs.new }}" }
    timeout: 5m

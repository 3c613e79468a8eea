# Lists the commands that plan a runbook in the records of `diagnose`, `plan` or a run, also those inside sentences. Omits the fixes with `later`.
# $place: the options for fixes in the records of a run, which have no `command`.

def word: if type == "string" then . else tojson end | @sh;
def command:
  .command // ([
    "quorate plan \(.runbook)", (.inputs // {} | to_entries[] | select(.value != null) | "--input \(.key)=\(.value | word)"),
    (.accept // [] | .[] | "--accept-risk \(.)"), (.attest // [] | .[] | "--attest \(word)"), $place
  ] | join(" "));

# The postconditions and the lines of a plan describe later states. The state itself has no commands.
[inputs | if .type == "plan" then .preconditions[] elif .type == "run.ended" or .type == "note" or .type == "finding" or .type == "runbook" then . else empty end]
| [.. | objects | .fix? | arrays[]] as $fixes
| [.. | strings | scan("quorate plan [^ ]+/[^ ]+(?: --[a-z-]+ (?:'[^']*'|[^ )'])+)*") | sub("[.,]$"; "")] + ($fixes | map(command))
| unique - ($fixes | map(select(.later) | command)) | .[]

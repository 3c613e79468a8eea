# Answers the questions of `follow`. The input is a stream of JSON records. Each group of records ends with a question, which is a string.
# Each answer is one line.

def findings: map(select(.type == "finding"));
def plan: first(.[] | select(.type == "plan")) // {};

# The tasks that a rehearsal has ended, as {node, service}. A task ends if its engine leaves the swarm, or its service is restarted or removed.
def ended_tasks:
  plan.before.swarm as $old | map(select(.type == "state.observed" and .part == "swarm") | .value) as $states |
  $old | (., .others[]?) | .services | to_entries[] as {key: $service, value: $was} |
  $old.engines | to_entries[] as {key: $node, value: $engine} | select($was.spread[$engine.node_id // ""]) |
  select(any($states[]; .engines[$node].node_id != $engine.node_id) or ($states[-1].services[$service].force_update != $was.force_update)) | {$node, $service};

# Whether a step of the plan announces the end of this task. Without a quorum, a plan cannot list the services on a node.
def is_named($plan):
  . as $task | any($plan.lines[] | select(.will != "skip" and (.title + .note + .destroys | contains("task")));
    .with.service == $task.service or .with.node == $task.node and
    ((.title + " " + .note + " " | gsub("[,.] "; " ") | contains(" of \($task.service) ")) or
      $plan.before.swarm.quorum.held != true));

def unnamed(tasks): plan as $plan | [tasks | select(is_named($plan) | not) | "\(.service) on \(.node)"] | unique | join(", ");

# If the runbook of a finding is refused because it needs the unlock key, diagnose prints a command that has the key file.
def command: .command // first(select(.refused) | .fix[]? | select(.inputs.key_file == "FILE") | .command);

def answer($question):
  if $question == "command" then findings | sort_by(.severity != "fault") | map(command) | .[0] // ""
  elif $question == "refused runbook" then (tojson | length) as $any | map(select(.type == "runbook" and .fix)) | .[$any % ([length, 1] | max)].runbook // ""
  elif $question == "faults" then findings | map(select(.severity == "fault") | "\(.what) (\(.advice))") | join("; ")
  elif $question == "advice" then findings | map(select(.severity == "fault").advice) | if all then unique | join(" ") else "" end
  elif $question == "attests" then plan.attests // {} | keys | join(" ")
  elif $question == "lost in rehearsal" then unnamed(ended_tasks)
  elif $question == "lost containers" then unnamed(.[] | select(.container))
  else error("unknown question") end;

foreach inputs as $x ([]; if .[-1] | type == "string" then [$x] else . + [$x] end; select($x | type == "string") | .[:-1] | try answer($x) catch "error: \(.)" | gsub("\n"; " "))

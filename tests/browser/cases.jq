# Prints five lines for each case of a test file: its name, the site, the world, the inputs, and further options.
# $site has the site, and $worlds the world files by name. `quorate doc test` describes the keys of a case.
# `plan` and `rehearse` take no mocks and no failures from a test file, so several cases can be equal. Only the first is printed.

# As in a test, a reading with `for_each` gives each node the same answer.
def readings: .nodes as $nodes | $readings[0]
    | with_entries(if $runbook[0].state[.key].for_each then .value |= (. as $one | $nodes | map_values($one)) else . end);

. as $file
| ($site[0].clusters | keys[0]) as $cluster
| [.cases | to_entries[] | (.key + 1) as $number | .value
    | [(if .world then empty else $file.set end), .set | objects | to_entries[]
        | .key |= (ltrimstr("state.") | split(".") | if .[0] == "cluster" then .[0] = $cluster else . end)] as $changes
    | (.world // $file.world | if type == "string" then ($worlds | add)[.] else . end) as $world
    | {
        name: "case-\($number)",
        site: (reduce ($changes[] | select(.key[1] == "with")) as $c ($site[0]; setpath(["clusters"] + $c.key; $c.value))),
        # As in a test, a cluster without a state is healthy, and its first member leads.
        world: ($world | .world //= $cluster | .nodes //= {node1: {}, node2: {}, node3: {}}
            | .nodes[].groups //= [$cluster] | .state = readings + .state
            | .state[$cluster] //= {members: (.nodes | map_values({role: "following", position: 1})
                | .[keys[0]].role = "leading")}
            | reduce ($changes[] | select(.key[1] != "with")) as $c (.; setpath(["state"] + $c.key; $c.value))),
        inputs: ($file.inputs + .inputs + {} | del(.[] | nulls)),
        options: [("attest", "discard") as $key | (.[$key] // $file[$key] // [])[] | "--\($key)", .]
    }]
| unique_by(del(.name))[]
| .name, (.site, .world, .inputs | tojson), (.options | join("\t"))

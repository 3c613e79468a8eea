-- Messages and suggestions of runbooks that depend on a condition.

local sentences = {}

sentences.image_to_suggest = func {
  summary = "image_to_suggest(ucp) → the image of the installed version, or \"docker/ucp:VERSION\" if the version is not known",
  call = function(u) return u.version and ucp.default_image(u.version) or "docker/ucp:VERSION" end,
}

sentences.describe_leftovers = func {
  summary = "describe_leftovers(ucp, swarm, node) → why unreachable_leftovers prevent a restore on this node",
  call = function(u, s, node)
    return "These machines are not in a swarm, but have containers or volumes of UCP: " ..
      table.concat(ucp.unreachable_leftovers(u, s), ", ") .. ". Uninstalling UCP does not reach these machines." ..
      (ucp.has_any_swarm(s) and "" or " First create a swarm on " .. node .. " (docker swarm init), and plan again." ..
        library "swarm/leaderless".warn_of_new_swarm(s))
  end,
}

return sentences

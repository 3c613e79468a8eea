local name = ...
local members, leaderless, sources = library "clusters/members", library "clusters/leaderless", library "clusters/sources"
local server_log = library "clusters/server_log"
local findings = {}

findings.outside_source = finding {
  summary = "A member follows an address outside the site, and no member lists it as its follower",
  causes = {
    "A client has changed the role of the member. An open port without a password allows this.",
    "The site lacks the leader, or a member that passes its data on.",
  },
  remedy = "If the address belongs to your cluster, add it to the site. Otherwise block it in the firewall of the member, " ..
    "check the logins, and run the cluster's runbook under `rejoin`.",
  severity = "fault",
  needs = { name },
  when = function(state)
    local c = state[name]
    return map(members.names(c, function(_, member) return sources.is_outside(c, member) end), function(member)
      local m = c.members[member]
      local address, is_linked = members.facts(m).outside_source, m.role == "following"
      local fix = is_linked and c.leader and leaderless.fixes(leaderless.runbooks(c).rejoin, { node = member }) or nil
      return { what = name .. ": " .. member .. " follows " .. address .. ", which is outside the site", fix = fix,
               evidence = server_log.list_evidence(c, { member }), advice = sources.advise(c, member) }
    end)
  end,
}

return findings

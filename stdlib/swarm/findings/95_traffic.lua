-- The findings about traffic that gets lost while all tasks run.

local firewall, restart_plan, text = library "swarm/firewall", library "swarm/restart_plan", library "common/text"
local overlay_mtu, has_one_leader = library "swarm/overlay_mtu", library "swarm/settling".has_one_leader
local names_text, plural = text.few_names, text.plural
local findings = {}

local function describe_ports(s, names, key)
  return map(take(names, 5), function(name)
    return name .. " lacks the rules for " .. names_text(s.engines[name].firewall[key])
  end)
end

-- → a finding, or nil
local function find_lost_rules(s)
  local names = swarm.engines_to_restart(s)
  if #names == 0 then return nil end
  local without_chains, with_dead_ports = firewall.list_engines(s, "missing"), firewall.list_engines(s, "dead_ports")
  local found = { what = "Published ports do not work on " .. names_text(names), evidence = list{},
                  fix = { runbook = "swarm/restart" } }
  for _, name in ipairs(take(without_chains, 5)) do
    table.insert(found.evidence, name .. " lacks " .. text.names(s.engines[name].firewall.missing))
  end
  for _, line in ipairs(describe_ports(s, with_dead_ports, "dead_ports")) do table.insert(found.evidence, line) end
  if #without_chains > 0 then
    local backend = s.engines[without_chains[1]].firewall.uses_nftables and "nftables" or "iptables"
    found.what = "Docker's rules are missing in " .. backend .. " on " .. names_text(names)
    table.insert(found.evidence, "Tasks and published ports need these rules to reach other machines")
  end
  table.insert(found.evidence, "A reload of the firewall can remove them. A restart of the engine writes them again")
  if not restart_plan.fix(s, names) then
    found.fix, found.advice = nil, "Restart " .. plural(#names, "the engine", "the engines, one at a time") ..
      ". This stops the containers there: systemctl restart docker"
  end
  return found
end

local function find_late_ports(s)
  local names = filter(firewall.list_engines(s, "late_ports"), function(name) return not firewall.is_broken(s.engines[name]) end)
  return names[1] and { severity = "warning", what = "Published ports do not work yet on " .. names_text(names),
                        evidence = describe_ports(s, names, "late_ports"),
                        advice = "After the start of a task or an engine, the rules can take two minutes",
                        wait = { text = "the rules of the published ports", timeout = "150s" } }
end

local function find_missing_ipvs(s)
  local names = firewall.list_engines(s, "lacks_ipvs")
  return names[1] and { severity = "warning", what = "The routing mesh cannot work on " .. names_text(names),
                        evidence = list{ "Services publish ports, but the kernel has no IPVS: /proc/net/ip_vs is missing" },
                        advice = "Load the module (modprobe ip_vs), and restart the engine. Or publish the ports with mode=host" }
end

findings.firewall_rules = finding {
  summary = "Docker's rules are missing in iptables or nftables, or a published port lacks its rules",
  description = "quorate reads the rules with a root shell. dockerd itself listens on each published port, so a connection " ..
    "would succeed although the port does not work.",
  see = { "https://github.com/moby/moby/issues/12294" },
  causes = {
    "A reload of the firewall, iptables -F or nft flush ruleset has removed the rules.",
    "The kernel has no IPVS.",
  },
  remedy = "Run swarm/restart. Then make sure that a reload of the firewall keeps Docker's chains.",
  severity = "fault",
  is_cause = true,
  is_outage = false,
  is_symptom = true,
  needs = { "swarm" },
  when = function(state)
    local s, r = state.swarm, list{}
    if not has_one_leader(s) then return nil end
    r[#r + 1] = find_lost_rules(s)
    r[#r + 1] = find_late_ports(s)
    r[#r + 1] = find_missing_ipvs(s)
    return r, list{ firewall.describe_unread(s) }
  end,
}

-- → a finding, or nil. Without published ports, the containers only cannot reach other networks.
local function find_forwarding_off(s)
  local names = firewall.list_engines(s, "forwarding_off")
  local with_ports = filter(names, function(name)
    return s.engines[name].firewall.forwarding_off.has_mesh or s.engines[name].has_host_ports
  end)
  if #names == 0 then return nil end
  local evidence = map(take(names, 5), function(name)
    local file = s.engines[name].firewall.forwarding_off.file
    return name .. " has net.ipv4.ip_forward = 0" .. (file and ", also in " .. file or "")
  end)
  return { severity = #with_ports == 0 and "warning" or nil, evidence = evidence,
           what = with_ports[1] and "Published ports do not work on " .. names_text(with_ports) or
             "Containers on " .. names_text(names) .. " cannot reach other networks",
           advice = "Run on " .. names_text(names) .. ": sysctl -w net.ipv4.ip_forward=1. Also correct the file or the " ..
             "program that has set it to 0" }
end

findings.forwarding_off = finding {
  summary = "A machine does not forward IP packets, so its published ports do not work",
  see = { "https://github.com/moby/moby/issues/47966" },
  causes = { "A hardening tool or a reload of sysctl has set net.ipv4.ip_forward to 0. An engine sets it only at its start." },
  remedy = "Run sysctl -w net.ipv4.ip_forward=1, and correct the file that sets it. The engine needs no restart.",
  severity = "fault",
  is_cause = true,
  is_outage = false,
  needs = { "swarm" },
  when = function(state) return list{ has_one_leader(state.swarm) and find_forwarding_off(state.swarm) or nil } end,
}

findings.overlay_mtu = finding {
  summary = "Overlay networks lose large packets",
  description = "With a root shell, quorate sends a ping of the network's full size between tasks on different nodes.",
  see = { "https://github.com/moby/libnetwork/issues/2661" },
  causes = { "The path between the machines has a smaller MTU than the network assumes, for example in a VPN or a cloud." },
  remedy = "Raise the MTU of the path, or create the networks again with the option com.docker.network.driver.mtu.",
  severity = "fault",
  is_outage = false,
  needs = { "swarm" },
  when = function(state) return list{ has_one_leader(state.swarm) and overlay_mtu.find(state.swarm) or nil } end,
}

findings.rules_problem = func {
  summary = "rules_problem(swarm) → which nodes lack Docker's rules in iptables or forward no packets, or \"\"",
  call = function(s)
    local found = has_one_leader(s) and (find_lost_rules(s) or find_late_ports(s))
    local off = not found and has_one_leader(s) and find_forwarding_off(s)
    if off and not off.severity then return off.what .. ". " .. off.evidence[1] .. ". " .. off.advice .. "." end
    return found and found.what .. ". " .. found.evidence[1] .. ". To see the repair: " .. suggest("diagnose") or ""
  end,
}

return findings

-- The findings about nodes whose addresses in the swarm do not fit their machines.

local text = library "common/text"
local leaderless, moves, own_addresses = library "swarm/leaderless", library "swarm/moves", library "swarm/own_addresses"
local names_text, plural = text.few_names, text.plural
local forwarding, reach = library "swarm/forwarding", library "swarm/reach"
local change_address = library "swarm/repairs".change_address
local findings = {}

local has_quorum = library "swarm/settling".has_one_leader

-- A copy of a machine has another address, although the node has not moved. swarm.clones reports it.
local function is_copied(s, id) return (s.clones or {})[id] ~= nil end

-- The workers of this swarm whose machines have lost their address in it: { [name] = new address }
local function find_moved_workers(s)
  local workers = filter(s.engines, function(e)
    return e.machine and e.node_id and not e.control and not is_copied(s, e.node_id) and (not s.others or s.nodes[e.node_id])
  end)
  return map(workers, own_addresses.new_address)
end

-- The advice for a state that swarm/change-address refuses. `names`: the nodes with new addresses
local function advise_old_addresses(s, names, managers)
  local needed = #managers > 0 and managers or names
  local steps = list{ "Give " .. names_text(needed) .. plural(#needed, " its old address", " their old addresses") }
  if not has_quorum(s) then
    steps[#steps + 1] = "Do not force a new cluster"
  elseif #managers > 0 then
    steps[#steps + 1] = "Until then, no machine can join through " .. plural(#managers, "this manager", "these managers")
  end
  if s.others then
    steps[#steps + 1] = "To keep the new " .. plural(#names, "address", "addresses") ..
      ", run quorate diagnose with a site file that has only the machines of the swarm of " .. swarm.leader_name(s)
  end
  return lib.sentences(steps)
end

findings.wrong_address = finding {
  summary = "The swarm advertises a node at a wrong address",
  description = "Other machines do not find this node. This happens if its machine has a new address, or after a backup was " ..
    "restored on another machine.",
  see = { "https://github.com/moby/moby/issues/34306" },
  causes = {
    "The machine has a new address, for example from DHCP.",
    "A backup was restored on a machine with another address.",
  },
  remedy = "If you can, give the machine its old address again. Otherwise write its new URL into the site file, and run " ..
    "swarm/change-address.",
  severity = "fault",
  is_cause = true,
  is_outage = true, -- the overlay networks are split, and a machine that joins gets the wrong address
  needs = { "swarm" },
  when = function(state)
    local s, names, places = state.swarm, list{}, list{}
    if not has_quorum(s) and (s.split or seen(s.quorum, "held") ~= false or not leaderless.majority(s)) then return nil end
    local addresses, is_certain = {}, has_quorum(s)
    for id, m in pairs(s.managers) do
      local move = moves.likely(s, id)
      if move then
        local _, name = lib.engine_of(s, id)
        names[#names + 1], places[#places + 1] = lib.label(m, id), moves.describe(lib.label(m, id), move)
        addresses[name], is_certain = move.new, is_certain or move.is_certain
      end
    end
    local managers, fix = copy(names), change_address(s, addresses)
    for name, new in pairs((#managers > 0 or has_quorum(s)) and find_moved_workers(s) or {}) do
      names[#names + 1], places[#places + 1] = name, moves.describe(name, { old = s.engines[name].address, new = new })
    end
    if #names == 0 then return nil end
    local found = { what = #names == 1 and places[1] or "The swarm advertises " .. names_text(names) .. " at wrong addresses",
                    evidence = #names > 1 and take(sorted(places), 10) or list{}, fix = fix }
    local changes = swarm.address_changes(s, (fix.inputs or {}).addresses)
    local lost = swarm.unattested_managers(changes.lost, {}).names
    local is_refused = changes.blocker ~= "" or s.others ~= nil -- swarm/change-address needs a site with one swarm
    if #lost > 0 and not is_refused then
      fix.attest = lost
      found.advice = "If you can, start " .. names_text(lost) .. ", write " .. plural(#lost, "its new URL", "their new URLs") ..
        " into the site file, and run quorate diagnose again. The other command attests that " ..
        plural(#lost, "this manager", "these managers") .. " can never start again with the old data"
    end
    if #managers == 0 then found.evidence[#found.evidence + 1] = "Containers there cannot reach containers on other machines" end
    if is_refused and (#managers > 0 or s.others) then found.advice = advise_old_addresses(s, names, managers) end
    if not is_certain then found.advice = lib.sentences{ moves.other_network_advice, found.advice } end
    found.evidence = #found.evidence > 0 and found.evidence or nil
    found.is_outage = not (has_quorum(s) and count(s.nodes) == 1) -- an only node needs no address to run its tasks
    return list{ found }
  end,
}

findings.is_forwarding = func {
  summary = "is_forwarding(swarm) → whether machines forward the old addresses of the managers",
  call = function(s) return #forwarding.machines(s) > 0 end,
}

-- A node looks for the overlay networks only at the managers that it knew when it joined or started. After a restart of an only
-- manager that has moved, its old workers stay cut off (seen on Docker Engine 20.10.24). This includes the substitute.
findings.workers_after_move = func {
  summary = "workers_after_move(swarm, names, substitute) → the workers that join again although they reach the managers: " ..
    "`names`, and all workers after the forwarded move of an only manager",
  call = function(s, names, substitute)
    if substitute == "" or not swarm.is_forwarding(s) then return names end
    return keys(filter(s.engines, function(e, name) return contains(names, name) or s.nodes[e.node_id or ""] ~= nil end))
  end,
}

-- After a move to another network, the site file can still have the old address of the machine.
findings.address_after_move = func {
  summary = "address_after_move(swarm, item) → the address with which this item of stranded_workers joins again, or nil for " ..
    "its address in the site",
  call = function(s, item)
    local e = s.engines[item.name] or {}
    local recorded = (((e.leftovers or {}).forwarding or {})[item.name] or {}).new
    return item.address or recorded ~= e.site_address and recorded or nil
  end,
}

findings.should_pause_manager = func {
  summary = "should_pause_manager(swarm, substitute) → whether the active leader is the only node that could take the tasks " ..
    "of the substitute while it joins again",
  call = function(s, substitute)
    local is_pair = count(s.engines, function(e) return e.answers and e.node_id end) == 2
    return substitute ~= "" and swarm.is_forwarding(s) and is_pair and (s.nodes[s.leader or ""] or {}).availability == "active"
  end,
}

findings.describe_address_wait = func {
  summary = "describe_address_wait(swarm[, addresses[, prefix]]) → the texts of the wait for new addresses; " ..
    "{ goal, advice, afterwards } in " ..
    "swarm/change-address. See address_changes",
  call = function(s, addresses, prefix)
    if swarm.is_forwarding(s) then
      return { goal = "answer at their old addresses", afterwards = "check the key `address` of each node in the site file",
               advice = "quorate forwards the old addresses. An engine can need a minute to connect again." }
    end
    local changes = swarm.address_changes(s, addresses, prefix)
    return { goal = "have their old addresses again, in addition to the new ones",
             advice = "Add the old addresses: " .. changes.add, afterwards = "remove the old addresses: " .. changes.remove }
  end,
}

findings.unreachable_address = finding {
  summary = "The machines cannot connect to the advertised addresses of the managers, but to others",
  description = "quorate tests the port of the managers from each machine that has a shell and is not connected to a leader.",
  causes = { "The private network or the VPN of the swarm has failed, or a firewall closes it." },
  remedy = "Repair that network, which loses nothing. If it stays away, swarm/change-address moves all nodes to the other " ..
    "network. The swarm's ports must be open there.",
  severity = "fault",
  is_cause = true,
  needs = { "swarm" },
  when = function(state)
    local s = state.swarm
    local addresses = (has_quorum(s) or leaderless.majority(s)) and reach.find_new_addresses(s)
    if not addresses or swarm.is_forwarding(s) then return nil end
    if any(s.managers, function(_, id) return moves.likely(s, id) end) then return nil end -- see swarm.wrong_address
    local evidence, fix = list{}, change_address(s, addresses)
    for name, new in pairs(addresses) do
      local target, blocked = reach.target(s, name), reach.blocked_machines(s, name)
      evidence[#evidence + 1] = target and #blocked > 0 and names_text(blocked) .. " cannot connect to " .. name .. " at " ..
        target.old .. ":" .. target.port .. ", but can reach " .. new or nil
    end
    local lost = swarm.unattested_managers(swarm.address_changes(s, addresses).lost, {}).names
    fix.attest = #lost > 0 and lost or nil
    return list{ { what = "The advertised addresses of the managers are unreachable", evidence = evidence, fix = fix,
                   advice = "If you can, repair this network or its firewall. Otherwise move the swarm to the other " ..
                     "addresses, where TCP and UDP 7946 and UDP 4789 must also be open between the nodes" } }
  end,
}

findings.wrong_source = finding {
  summary = "A machine sends its overlay traffic from a wrong address",
  description = "The machine has its address in the swarm only as a second address. Other nodes drop its overlay packets.",
  causes = { "The old address was added to a machine that has another first address, for example for a restore." },
  remedy = "Make the address in the swarm the source address of the machine's traffic. Or move the node to its first address " ..
    "with swarm/change-address.",
  severity = "fault",
  is_symptom = true,
  needs = { "swarm" },
  when = function(state)
    local s, evidence, names, addresses, advice = state.swarm, list{}, list{}, {}, nil
    for name, e in pairs(has_quorum(s) and s.engines or {}) do
      local wrong, addr
      if e.machine and e.node_id then wrong, addr = own_addresses.wrong_traffic_source(s.engines, name) end
      if wrong then
        names[#names + 1], evidence[#evidence + 1] = name, own_addresses.describe_source(name, addr, wrong)
        addresses[name] = addr == e.address and wrong.source or nil
        advice = advice or own_addresses.source_advice(name, addr, wrong)
      end
    end
    if #names == 0 then return nil end
    local services = seen(s, "services")
    return list{ { what = "Containers on " .. names_text(names) .. " cannot reach containers on other machines",
                   severity = services and not any(services, "overlay") and "warning" or "fault", evidence = take(evidence, 5),
                   advice = advice, fix = next(addresses) and change_address(s, addresses) } }
  end,
}

findings.site_address = finding {
  summary = "The site file has an address that the machine does not have",
  description = "A machine joins a swarm with its address in the site file.",
  causes = { "The machine has a new address, or the site file has a typing error." },
  remedy = "Correct the key `address` of the node in the site file.",
  severity = "warning",
  needs = { "swarm" },
  when = function(state)
    local lines = list{}
    for name, e in pairs(state.swarm.engines) do
      local new = own_addresses.has(e, e.site_address) == false and own_addresses.instead_of(e, e.site_address)
      lines[#lines + 1] = new and name .. " has the address " .. new .. ", not " .. e.site_address or nil
    end
    if #lines == 0 then return nil end
    return list{ { what = "The site file has addresses that the machines do not have", evidence = take(lines, 10),
                   advice = "Correct the key `address` of these nodes in the site file" } }
  end,
}

return findings

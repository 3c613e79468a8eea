-- Compares the rules of a machine with those that an engine writes. `iptables` and `nftables` have the same functions:
--
-- - list_missing(rules, gateway) → texts about the rules that the engine writes at its start
-- - find_port(rules, gateway, port) → whether a rule redirects this port, whether it leads to the load balancer, and whether the
--   packets pass in both directions
--
-- `rules` is { [table] = { [chain] = list of rules } }, with a space at both ends of each rule. `gateway`: see read_gateway in
-- firewall.lua. The source is integration/network/bridge/{iptables,nftables}doc in https://github.com/moby/moby.

local iptables, nftables = {}, {}

-- The rules of a chain, and of all chains to which it jumps. Their names depend on the version of the engine.
local function list_reachable(chains, first)
  local r, names, is_listed = list{}, list{ first }, { [first] = true }
  for _, name in ipairs(names) do
    for _, rule in ipairs(chains[name] or {}) do
      local target = string.match(rule, " %-[jg] (%S+)") or string.match(rule, " jump (%S+)")
      r[#r + 1] = rule
      if target and chains[target] and not is_listed[target] then names[#names + 1], is_listed[target] = target, true end
    end
  end
  return r
end

local function has_rule(rules, ...)
  local parts = { ... }
  return any(rules or {}, function(rule)
    return all(parts, function(part) return string.find(rule, " " .. part .. " ", 1, true) ~= nil end)
  end)
end

local function list_lacks_of_gateway(gateway, has)
  local r = list{}
  r[#r + 1] = not has.forwarding and "the rule that forwards packets from " .. gateway.bridge or nil
  r[#r + 1] = gateway.has_nat and not has.nat and "the NAT rule of " .. gateway.bridge or nil
  return r
end

function iptables.list_missing(rules, gateway)
  local r = list{}
  if not rules.filter.DOCKER then r[#r + 1] = "the chain DOCKER of the table filter" end
  if not rules.nat.DOCKER then r[#r + 1] = "the chain DOCKER of the table nat" end
  if not gateway.is_open then return r end
  if rules.nat.DOCKER and not has_rule(list_reachable(rules.nat, "PREROUTING"), "-j DOCKER") then
    r[#r + 1] = "the jump from PREROUTING to DOCKER"
  end
  local leaving, outward = list_reachable(rules.nat, "POSTROUTING"), "! -o " .. gateway.bridge
  return concat(r, list_lacks_of_gateway(gateway, {
    forwarding = has_rule(list_reachable(rules.filter, "FORWARD"), "-i " .. gateway.bridge, "-j ACCEPT"),
    nat = has_rule(leaving, outward, "-j MASQUERADE") or has_rule(leaving, outward, "-j SNAT") }))
end

-- Until Docker Engine 29.7, each port has a rule for its replies. In each version, the rule of the bridge also lets them pass.
function iptables.find_port(rules, gateway, port)
  local arriving, forwarded = list_reachable(rules.nat, "PREROUTING"), list_reachable(rules.filter, "FORWARD")
  local protocol, number = "-p " .. port.protocol, "--dport " .. port.number
  local target = "-j DNAT" .. (gateway.balancer and " --to-destination " .. gateway.balancer .. ":" .. port.number or "")
  local from_outside = filter(forwarded, function(rule) return not string.find(rule, "[^!] %-i ") end)
  return has_rule(arriving, number, protocol, "-j DNAT"), has_rule(arriving, number, protocol, target),
    has_rule(from_outside, number, protocol, "-j ACCEPT")
end

function nftables.list_missing(rules, gateway)
  local chains = rules.bridges
  if not next(chains) then return list{ "the table docker-bridges" } end
  if not gateway.is_open then return list{} end
  local leaving = has_rule(chains["nat-POSTROUTING"], "vmap") and chains["nat-postrouting-out__" .. gateway.bridge] or nil
  local has_jump = has_rule(chains["nat-PREROUTING"], "jump nat-prerouting-and-output")
  -- Without any rule, the policy of Docker's own table forwards each packet.
  return concat(has_jump and list{} or list{ "the jump from nat-PREROUTING" }, list_lacks_of_gateway(gateway, {
    forwarding = true, nat = has_rule(leaving, "masquerade") or has_rule(leaving, "snat") }))
end

function nftables.find_port(rules, gateway, port)
  local arriving, number = list_reachable(rules.bridges, "nat-PREROUTING"), port.protocol .. " dport " .. port.number
  local entering = filter(rules.bridges["filter-forward-in__" .. gateway.bridge] or list{}, function(rule)
    return not string.find(rule, '^ iifname "')
  end)
  return has_rule(arriving, number, "dnat to"),
    has_rule(arriving, number, "dnat to" .. (gateway.balancer and " " .. gateway.balancer .. ":" .. port.number or "")),
    has_rule(entering, number, "accept") or not has_rule(entering, "drop")
end

return { iptables = iptables, nftables = nftables }

-- What a person must do about a member that quorate could not read, or that has a fault without a runbook.

local members = library "clusters/members"
local lib = {}

local or_switch_off = " Or switch its machine off, so that you can attest it."

-- NAME becomes the name of the member.
local advice = {
  resolve = "Repair the name resolution, or put the address of NAME into the site.",
  refused = "The machine of NAME runs, but refuses ssh. Start sshd on its console." .. or_switch_off,
  host_key = "Check the host key of NAME, and accept it with one login by ssh.",
  login = "Repair your ssh login to NAME. Check the user, the key and the ssh agent.",
  silent = "No member answers. Check the jump host to NAME, and your network.",
  other = "Try to log in to NAME with ssh, and check each jump host on the way." .. or_switch_off ..
    " If it is off already, use ProxyJump instead of a ProxyCommand that hides the reason.",
  elsewhere = "quorate reads NAME from another node, which it cannot reach. Repair that node, or change 'on' of the cluster.",
  become = "Repair what sudo reports on NAME. It needs a rule for your ssh user, and perhaps the right password in the site. " ..
    "If a user is missing there, check that the server is installed, and 'become' of the cluster.",
  start = "Install the program that the cluster's command needs for NAME, or correct the command in the site. " ..
    "If the machine hangs, switch it off, so that you can attest it.",
  tls = "Check the certificates for NAME, and 'tls' of the cluster's request.",
  denied = "NAME refuses the request. Check the password or token of the cluster.",
  no_answer = "NAME runs, but does not answer in time. Wait, or end its server on the machine." .. or_switch_off,
  failed = "Run the cluster's command or request for NAME by hand. If this error means that it is stopped, add it to 'down'.",
  empty = "Run the cluster's command or request for NAME by hand, and find out why it prints nothing.",
  expression = "Correct 'leads', 'follows' and 'down' of the cluster in the site, so that they fit the answer of NAME.",
}

lib.causes = sorted(keys(advice))

-- The cause of an answer that is not readable.
function lib.cause_of(name, answer)
  if answer.failure == "connect" and answer.on and answer.on ~= name then return "elsewhere" end
  local cause = answer.failure == "connect" and answer.cause or answer.failure
  if advice[cause or ""] then return cause end
  if answer.is_request and contains({ 401, 403, 407 }, answer.status) then return "denied" end
  if not answer.is_request and contains({ 126, 127 }, answer.status) then return "start" end
  return answer.failure == "timeout" and "no_answer" or "failed"
end

function lib.advise(c, name)
  local value = c.members[name].value
  if type(value) == "table" and type(value.advice) == "string" then return "On " .. name .. ": " .. value.advice end
  local manager = c.members[name].cause == "failed" and members.find_manager{ members = { [name] = c.members[name] } }
  if manager then
    return manager .. " manages " .. name .. ". Examine this member with the commands and the log of " .. manager .. "."
  end
  local text = advice[c.members[name].cause or ""] or
    "Check the login to NAME, and the command or request under 'clusters' in the site."
  local attestation = count(c.members) == 1 and string.find(text, or_switch_off, 1, true)
  if attestation then text = string.sub(text, 1, attestation - 1) end -- a single server needs none
  return (string.gsub(text, "NAME", function() return name end))
end

-- The advice of a fault comes before each runbook, so a remedy waits until all roles are right. The own advice of a leader,
-- of a member that can be the leader, or of the only member with a wrong role does not wait. It can name a file or a process.
function lib.advise_fault(c, name, fault)
  local m = c.members[name]
  if fault.repair or c.leading[2] then return nil end
  local can_lead = m.role == "leading" or m.role == "unknown" and not c.leader
  local has_advice = type(m.value) == "table" and type(m.value.advice) == "string" and fault.message == m.faults[1].message
  local lost = filter(c.down, function(other) return c.members[other].unreachable end) -- no runbook reaches them
  local wrong_roles = count(c.members) - 1 - #c.following - #lost
  local is_last_wrong_role = m.role == "unknown" and wrong_roles == 1
  if has_advice and (can_lead or is_last_wrong_role) then return lib.advise(c, name) end
  return c.leader and wrong_roles == 0 and fault.remedy or nil
end

-- The advice for the first member of each cause.
function lib.advise_each(c, names)
  local seen, parts = {}, list{}
  for _, name in ipairs(names) do
    local cause = c.members[name].cause or ""
    parts[#parts + 1], seen[cause] = not seen[cause] and lib.advise(c, name) or nil, true
  end
  return table.concat(parts, " ")
end

return lib

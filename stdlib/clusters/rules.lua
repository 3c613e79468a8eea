local name = ...
local members, checks = library "clusters/members", library "clusters/checks"
local rules = {}

local function check(summary, why, fn, acceptable)
  return { summary = summary, why = why, acceptable = acceptable, needs = { name },
           refuses = function(state, with) return fn(state[name], with) end }
end

rules.split_brain = rule {
  summary = "There are never two leaders",
  why = "both leaders accept writes. To merge them, the writes of one leader must be given up",
  harm = "two leaders",
  needs = { name },
  never = function(state, before)
    local leaders = members.with_role(state[name], "leading")
    if #leaders < 2 or before and #members.with_role(before[name], "leading") >= #leaders then return nil end
    return members.subject(leaders, "leads", "lead") .. " at the same time"
  end,
}

rules.managed = rule(check("No role changes while another program manages the cluster",
  "two programs that choose leaders can choose different ones, and undo each other's changes", checks.managed,
  "you have stopped this program on all machines, and it stays stopped"))

rules.old_leader = rule(check("A member is promoted only while no other member leads, and no member follows",
  "a member that follows proves that a leader runs, for example behind a partition", checks.old_leader))

rules.unknown_member = rule(check("A member is promoted only while the roles of all other members are known",
  "a member that refuses the login or hangs may still be the leader", checks.unknown_member,
  "you have made sure that this member is off, and stays off"))

rules.unconfirmed_promotion = rule(check("A member is promoted only while no earlier promotion can still take effect",
  "a promotion that has failed or timed out can succeed later, for example after a long replay", checks.unconfirmed_promotion,
  "you have made sure that the earlier promotion can never take effect"))

rules.majority_answers = rule(check("A member is promoted only while fewer than a majority of the members answer",
  "a majority can elect its own leader, and has all confirmed writes", checks.majority_answers))

rules.behind = rule(check("The promoted member is not behind another member",
  "the writes that only other members have are lost when these members join the new leader", checks.behind,
  "you accept the loss of these writes"))

rules.switchover = rule(check("Only a leader with a follower is demoted",
  "without a follower, no member has all writes of the leader", checks.switchover))

rules.join = rule(check("Members join one at a time, and only while there is one leader",
  "a member that joins can give up its data, and can count as a voter before it works", checks.join))

rules.availability = rule(check("A member stops only if the cluster keeps its leader or its majority",
  "without a leader or a majority, the cluster accepts no writes", checks.availability,
  "you accept that the cluster stops working"))

return rules

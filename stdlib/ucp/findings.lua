-- The faults that `quorate diagnose` looks for in UCP.

local text = library "common/text"
local findings = {}

local function has_quorum(u) return lib.installed(u) and u.quorum.held and u.auth.held end

findings.missing = finding {
  summary = "The site names UCP, but quorate has not found a complete installation",
  severity = "fault",
  needs = { "ucp" },
  when = function(state)
    local u = state.ucp
    local installed, why = seen(u, "installed")
    if installed then return nil end
    return list{ { what = installed == false and "UCP is not installed" or "It is not known whether UCP is installed", evidence = list{ why or u.why },
                   advice = lib.advice(u) } }
  end,
}

findings.no_quorum = finding {
  summary = "A database of UCP has lost its quorum",
  severity = "fault",
  needs = { "ucp" },
  when = function(state)
    local u = state.ucp
    if not lib.installed(u) or has_quorum(u) then return nil end
    local lost = filter(list{ u.quorum, u.auth }, function(q) return not q.held end)
    return list{ { what = "UCP has no quorum", evidence = map(lost, function(q) return tostring(q.why) end), advice = lib.advice(u) } }
  end,
}

findings.unhealthy = finding {
  summary = "UCP has its quorum, but a manager is not healthy",
  severity = "fault",
  needs = { "ucp" },
  when = function(state)
    local u, names, evidence, off = state.ucp, list{}, list{}, list{}
    for name, m in pairs(has_quorum(u) and u.managers or {}) do
      if m.ping ~= "healthy" then
        names[#names + 1], evidence[#evidence + 1] = name, m.why and name .. ": " .. m.why or lib.describe_ping(name, m)
        if not m.answers then off[#off + 1] = name end
      end
    end
    if #names == 0 then return nil end
    return list{ { what = "UCP has its quorum, but does not report good health on " .. text.few_names(names), evidence = evidence,
                   advice = #off > 0 and "If you can, start " .. text.few_names(off) or nil, fix = { runbook = "ucp/replace-manager" } } }
  end,
}

findings.login_refused = finding {
  summary = "UCP refuses the account of the site",
  severity = "warning",
  needs = { "ucp" },
  when = function(state)
    if not has_quorum(state.ucp) or state.ucp.credentials ~= "refused" then return nil end
    return list{ { what = "UCP refuses the account of the site", advice = "Correct ucp.username and ucp.password in the site file. A repair of DTR needs them" } }
  end,
}

findings.certificate = finding {
  summary = "The certificate that UCP presents to its clients has expired or expires soon",
  severity = "fault",
  needs = { "ucp" },
  when = function(state, now)
    local members = filter(state.ucp.managers, function(m) return m.ping == "healthy" or m.ping == "unhealthy" end)
    return library "common/upkeep".find_expiring_certificates(members, now, "UCP", "Install a new certificate in UCP. Clients refuse an expired certificate")
  end,
}

findings.backup_missing = finding {
  summary = "UCP has no recent backup that can be read",
  description = "The key `backups` of the site sets the folder and the maximum age in days.",
  severity = "warning",
  needs = { "swarm", "ucp", "backup_folder" },
  when = function(state, now)
    if not lib.installed(state.ucp) then return nil end
    return library "common/upkeep".find_missing_backup(state, now, "ucp", "UCP", ".tar")
  end,
}

return findings

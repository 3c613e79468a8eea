-- Docker does not document most of its rules and files. quorate's knowledge of them can prove a fault only up to the newest
-- version that the lab has run.

local lib = {}

lib.newest_checked = "29.10"

-- A version without a number, such as "dev", is newer than each other one.
local function rank(version)
  local major, minor = string.match(version, "^(%d+)%.(%d+)")
  return major and tonumber(major) * 1000 + tonumber(minor) or math.huge
end

-- In both functions, `version` can be nil.
function lib.is_at_least(version, other) return version ~= nil and rank(version) >= rank(other) end

function lib.is_newer(version) return version ~= nil and rank(version) > rank(lib.newest_checked) end

return lib

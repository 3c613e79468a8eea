-- Compares the Specs of nodes, services and other objects of a swarm.

local specs = {}

-- Keys for which an empty map is a setting. Global and GlobalJob select the mode of a service. Runtime marks a config that is a
-- credential specification (https://docs.docker.com/reference/api/engine/).
specs.meaningful = { Global = true, GlobalJob = true, Runtime = true }

-- Whether this value means the same as a missing setting.
function specs.is_blank(v) return v == nil or v == false or v == 0 or v == "" end

local function add_settings(r, v, path, key)
  if type(v) ~= "table" then
    r[path] = v
  elseif next(v) == nil then
    r[path] = specs.meaningful[key]
  else
    for k, x in pairs(v) do
      add_settings(r, x, type(k) == "number" and path .. "[" .. k .. "]" or path == "" and k or path .. "." .. k, k)
    end
  end
  return r
end

-- Each value of a Spec by its path: { ["Labels.rack"] = "r1", ["Ports[1].TargetPort"] = 80 }.
function specs.settings(spec) return add_settings({}, spec, "") end

-- The paths of the settings in `sent` that are missing or different in `kept`.
function specs.lost(sent, kept)
  local now = specs.settings(kept)
  local function is_lost(v, path) return v ~= now[path] and not (specs.is_blank(v) and specs.is_blank(now[path])) end
  return keys(filter(specs.settings(sent), is_lost))
end

return specs

-- Helpers for addresses of machines.

local lib = {}

-- The host of an address: "10.0.0.1:2377" → "10.0.0.1", "[fd00::1]:2377" → "fd00::1". Returns nil if the address is missing, or if other machines cannot use it
-- (0.0.0.0, :: or a loopback address).
function lib.host(addr)
  if type(addr) ~= "string" then return nil end
  local host = string.match(addr, "^%[(.-)%]") or string.match(addr, "^([^:]+):%d+$") or addr
  if host == "" or host == "0.0.0.0" or host == "::" or host == "::1" or string.find(host, "^127%.") then return nil end
  return host
end

-- Joins a host and a port. An IPv6 address is put in brackets.
function lib.with_port(host, port)
  host = tostring(host)
  return (string.find(host, ":", 1, true) and "[" .. host .. "]" or host) .. ":" .. port
end

-- Splits an IPv6 address into its groups. The text can also be the part before or after "::". An IPv4 address at the end becomes two groups. Returns nil if a
-- group is not valid.
local function groups(text)
  local r = list{}
  for part in string.gmatch(text, "[^:]+") do
    local a, b, c, d = string.match(part, "^(%d+)%.(%d+)%.(%d+)%.(%d+)$")
    if a then
      if math.max(tonumber(a), tonumber(b), tonumber(c), tonumber(d)) > 255 then return nil end
      r[#r + 1], r[#r + 2] = string.format("%x", tonumber(a) * 256 + tonumber(b)), string.format("%x", tonumber(c) * 256 + tonumber(d))
    elseif string.find(part, "^%x%x?%x?%x?$") then
      r[#r + 1] = string.format("%x", tonumber(part, 16))
    else
      return nil
    end
  end
  return r
end

-- Converts a host to lower case, and removes its zone and final dot. In an IPv6 address, "::" is expanded. An IPv4 address in IPv6 form becomes an IPv4
-- address.
local function spelled_out(host)
  host = string.gsub(string.gsub(string.lower(host), "%%.*$", ""), "%.$", "")
  if not string.find(host, ":", 1, true) then return host end
  local head, tail = string.match(host, "^(.-)::(.*)$")
  local front, back = groups(head or host), groups(tail or "")
  if not front or not back then return host end
  while head and #front + #back < 8 do front[#front + 1] = "0" end
  for _, g in ipairs(back) do front[#front + 1] = g end
  host = table.concat(front, ":")
  local high, low = string.match(host, "^0:0:0:0:0:ffff:(%x+):(%x+)$") -- IPv4 in IPv6 form: ::ffff:10.0.0.1
  if not high then return host end
  high, low = tonumber(high, 16), tonumber(low, 16)
  return high // 256 .. "." .. high % 256 .. "." .. low // 256 .. "." .. low % 256
end

-- The host of an address in its normalized form, for comparisons. nil if lib.host returns nil.
function lib.host_key(addr)
  local host = lib.host(addr)
  return host and spelled_out(host)
end

-- Whether the host of an address is an IP address, and not a name.
function lib.is_ip(addr)
  local host = lib.host_key(addr) or ""
  return string.find(host, "^%d+%.%d+%.%d+%.%d+$") ~= nil or string.find(host, "^[%x:]+:%x+$") ~= nil
end

-- Whether the host of an address is an IPv4 address outside the private and link-local networks (RFC 1918, 3927 and 6598).
function lib.is_public(addr)
  local a, b = string.match(lib.host_key(addr) or "", "^(%d+)%.(%d+)%.%d+%.%d+$")
  a, b = tonumber(a or ""), tonumber(b or "")
  if not a or a == 10 or a == 192 and b == 168 or a == 169 and b == 254 then return false end
  return not (a == 172 and b >= 16 and b < 32 or a == 100 and b >= 64 and b < 128)
end

-- Whether two addresses have the same host. false if lib.host returns nil for one of them.
function lib.same_host(a, b)
  a = lib.host_key(a)
  return a ~= nil and a == lib.host_key(b)
end

return lib

-- The variables of Compose (https://docs.docker.com/compose/how-tos/environment-variables/variable-interpolation/).

local variables = {}

-- `expression`: the text between ${ and }.
local function evaluate(expression, values)
  local name, colon, operator, rest = string.match(expression, "^([%a_][%w_]*)(:?)([-+?]?)(.*)$")
  local value = values[name or ""]
  local is_set = value ~= nil and (colon == "" or value ~= "")
  if operator == "-" and not is_set then return variables.expand(rest, values) end
  if operator == "+" then return is_set and variables.expand(rest, values) or not is_set and "" end
  return value
end

-- → the text with its variables replaced, or false if one has no known value
function variables.expand(text, values)
  local parts, at = list{}, 1
  while true do
    local sign = string.find(text, "$", at, true)
    parts[#parts + 1] = string.sub(text, at, (sign or 0) - 1)
    if not sign then return table.concat(parts) end
    local braces, name = string.match(text, "^%b{}", sign + 1), string.match(text, "^[%a_][%w_]*", sign + 1)
    local value = "$"
    if braces or name then value = evaluate(name or string.sub(braces, 2, -2), values) end
    if not value then return false end
    parts[#parts + 1] = value
    at = sign + 1 + #(braces or name or string.match(text, "^%$?", sign + 1))
  end
end

local function parse_value(text, values)
  local literal = string.match(text, "^'([^']*)'")
  if literal then return literal end
  return variables.expand(string.match(text, '^"([^"]*)"') or trim((string.gsub(text, "%s+#.*", ""))), values)
end

-- Adds the variables of a file such as .env to `values`, except those in `fixed`. A value that is not known is false.
function variables.parse(text, values, fixed)
  local open_quote
  for _, line in ipairs(lines((string.gsub(text, "^\xEF\xBB\xBF", "")))) do
    local name, value = string.match(string.gsub(line, "^%s*export%s", ""), "^%s*([%a_][%w_]*)%s*[=:]%s*(.*)")
    if open_quote then
      open_quote = not contains(string.gsub(line, "\\.", "") .. "", open_quote) and open_quote
    elseif name then
      open_quote = string.match(value, "^(')[^']*$") or string.match(string.gsub(value, "\\.", ""), '^(")[^"]*$')
      if fixed[name] == nil then values[name] = not open_quote and parse_value(value, values) end
    end
  end
end

return variables

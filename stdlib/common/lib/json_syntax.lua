-- Checks the syntax of JSON (RFC 8259). json.decode would end the script at an error.

local lib = {}

local value = "\1" -- stands for a complete value, and "\2" for a string

local function replace_word(word)
  local rest = string.match(word, "^-?0(.*)") or string.match(word, "^-?[1-9]%d*(.*)")
  local is_number = rest and string.gsub(string.gsub(rest, "^%.%d+", ""), "^[eE][+-]?%d+", "") == ""
  return (is_number or word == "true" or word == "false" or word == "null") and value or "?"
end

local function replace_innermost(open, content, close)
  local item = open == "{" and "\2:[\1\2]," or "[\1\2],"
  local is_valid = content == "" or string.gsub(content .. ",", item, "") == ""
  return is_valid and (open == "{") == (close == "}") and value or "?"
end

-- Whether the text begins with a complete value other than a string. Go's json.Decoder ignores what follows.
function lib.begins_with_value(text)
  text = string.gsub(string.gsub(text, '\\["\\/bfnrt]', "?"), "\\u%x%x%x%x", "?")
  text = string.gsub(string.gsub(text, "[\1\2]", "\3"), '"[^"\\%c]*"', "\2")
  text = string.gsub(string.gsub(text, "[%w.+-]+", replace_word), "[ \t\r\n]", "")
  repeat
    local replaced
    text, replaced = string.gsub(text, "([{%[])([^{}%[%]]*)([}%]])", replace_innermost)
  until replaced == 0
  return string.sub(text, 1, 1) == value
end

return lib

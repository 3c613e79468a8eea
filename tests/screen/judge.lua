-- judge.lua SCREEN STEPS: expands the loops of a short plan, and checks that the rehearsal has run the same changing steps, with
-- the same targets, in an order that the plan allows. SCREEN has one text on each line. steps.jq writes STEPS. This script knows
-- only what the screen shows.

local function read(path) return assert(io.open(path)):read("a") end

local function fail(format, ...)
  print(format:format(...))
  os.exit(1)
end

local function split(text, separator)
  local parts = {}
  for part in (text .. separator):gmatch("(.-)" .. separator) do parts[#parts + 1] = part end
  return parts
end

-- ---- shell words ----

local UNKNOWN = "\0" -- stands for a value that only the run knows

-- Reads one word from the position `at`, up to one of the characters `stops` outside quotes. values: the text for each <name>.
local function read_word(text, at, stops, values)
  local word = ""
  while at <= #text and not stops:find(text:sub(at, at), 1, true) do
    local quoted, after = text:match("^'([^']*)'()", at)
    local name, after_name = text:match("^<([^>]*)>()", at)
    if quoted then
      word, at = word .. quoted, after
    elseif name then
      word, at = word .. (values[name] or UNKNOWN), after_name
    elseif text:sub(at, at) == '"' then
      at = at + 1
      while text:sub(at, at) ~= '"' do
        local escape = text:match('^\\([$`"\\])', at)
        local char = escape or text:match("^[^$`!]", at) or fail("a shell would misread the double quotes in: %s", text)
        word, at = word .. char, at + (escape and 2 or 1)
      end
      at = at + 1
    elseif text:sub(at, at + 1) == "$'" then
      at = at + 2
      while text:sub(at, at) ~= "'" do
        local escape = text:match("^\\(%d%d%d)", at) or text:match("^\\(.)", at)
        word = word .. (not escape and text:sub(at, at)
          or #escape == 3 and string.char(tonumber(escape, 8)) or ({ n = "\n", t = "\t" })[escape] or escape)
        at = at + 1 + #(escape or "")
      end
      at = at + 1
    else
      local is_escape = text:sub(at, at) == "\\"
      local char = text:sub(at + (is_escape and 1 or 0)):sub(1, 1)
      if not is_escape and not char:match("[%w_./:@%%+,=#-]") then fail("a shell would need quotes for %q in: %s", char, text) end
      word, at = word .. char, at + (is_escape and 2 or 1)
    end
  end
  return word, at
end

local function read_command(text, values)
  local words, at = {}, 1
  while at <= #text do
    words[#words + 1], at = read_word(text, at, " ", values)
    at = at + 1
  end
  return words
end

-- Reads "a, 'b c', d". Returns the values and the labels as they are written.
local function read_labels(text)
  local values, labels, at = {}, {}, 1
  while at <= #text do
    local _, after = read_word(text, at, " ", {})
    labels[#labels + 1] = text:sub(at, after > #text and -1 or after - 2)
    values[#labels] = read_word(labels[#labels], 1, "", {})
    at = after + 1
  end
  return values, labels
end

local function has_label(list, label)
  for _, other in ipairs(select(2, read_labels(list))) do
    if other == label then return true end
  end
  return false
end

-- ---- the rows of the screen ----

local function read_rows(screen)
  local root = { number = "" }
  local rows, row = { [""] = root }, nil
  for line in (screen:match("\n\n(.-)\n\n") .. "\n"):gmatch("(.-)\n") do
    local indent, number, text = line:match("^( +)([%d.]+) (.*)")
    local parent = number and rows[number:match("^(.*)%.") or ""]
    if parent and #indent < 30 and tonumber(number:match("%d+$")) == #parent + 1 then
      row = { number = number, text = text, more = {} }
      parent[#parent + 1], rows[number] = row, row
      local first_heading = tonumber(text:match("^the steps of [%d.]-(%d+)%-"))
      for i = first_heading or #parent, #parent - 1 do parent[i].is_heading = true end
    elseif line:match("^ +%- ") then -- with -v: a step that is skipped or only reads
      row = nil
    elseif row and not line:match("^ *%-+ NO WAY BACK") then
      table.insert(row.more, (line:gsub("^ +", "")))
    end
  end
  return root
end

-- Returns the values of the <names> of a row for one turn. is_shell: whether the value of a name has quotes.
local function values_for(row, turn, is_shell)
  local values = setmetatable({}, { __index = turn.values })
  for _, line in ipairs(row.more) do
    local labels, assignments = line:match("^for (.-): (<[^>]*> = .*)")
    if labels and has_label(labels, turn.label) then
      for _, assignment in ipairs(split(assignments:gsub("; (<[%w_]+> = )", "\30%1"), "\30")) do
        local name, value = assignment:match("^<([^>]*)> = (.*)")
        values[name] = value == "''" and "" or is_shell(name) and read_word(value, 1, "", {}) or value
      end
    end
  end
  return values
end

local function find_remark(row, pattern)
  for _, line in ipairs { row.text, table.unpack(row.more) } do
    local found = line:match("%(" .. pattern .. "%)")
    if found then return found end
  end
end

local function applies(row, turn)
  local only, except = find_remark(row, "only for ([^)]*)"), find_remark(row, "not for ([^)]*)")
  return (not only or has_label(only, turn.label)) and not (except and has_label(except, turn.label))
end

-- ---- from rows to expected steps. Each function returns the steps that it has added ----

local expected = {}

local function join(to, steps) return table.move(steps, 1, #steps, #to + 1, to) end

local function order(before, after)
  for _, step in ipairs(after) do join(step.after, before) end
end

local function expand_step(row, turn)
  local step = { number = row.number, after = {} }
  step.is_optional = find_remark(row, "decided during the run") or find_remark(row, "not expected to run")
  local command, sentence = row.text:match("^run      (.*)"), row.text
  for _, line in ipairs(row.more) do command = line:match("^%$ (.*)") or line:match("^on .*") or command end
  for _, line in ipairs(row.more) do
    local file, node = line:match("^script (%S+) on ([^ ,]+)")
    node = node or line:match("^this script on ([^ ,:]+)")
    command = node and ("on %s: %s"):format(node, file or "sh -e -c <text>") or line:match("^script (%S+):$") or command
  end
  local is_wait = find_remark(row, "up to %d+ [smh][^)]*") or find_remark(row, "no delay expected")
  if not command and (is_wait or sentence:find("You do this, and confirm it:", 1, true)) then return {} end
  local values = values_for(row, turn, function(name) return command and command:find("<" .. name .. ">", 1, true) end)
  if command then
    local node, rest = command:match("^on ([^ :,]+).-: (.*)")
    step.words = join({ node and read_word(node, 1, "", values) or "" }, read_command(rest or command, values))
  end
  local verb, file, host = sentence:match("^(%a+) +(%S+) on (%S+) as %S+$")
  if not command and (verb == "fetch" or verb == "write") then sentence, step.words = verb .. " " .. file, { host } end
  if not command or not row.text:match("^run      ") then
    step.title = sentence:gsub("<([^>]*)>", function(name) return values[name] or UNKNOWN end):gsub("%s+", " "):lower()
  end
  expected[#expected + 1] = step
  return { step }
end

local expand_list

local function expand_loop(row, turn, name, list, pace)
  local items, labels = read_labels(list == "<list>" and values_for(row, turn, function() end).list or list)
  local steps, turns, parallel = {}, {}, tonumber(pace:match("^up to (%d+)")) or 1
  for i, item in ipairs(items) do
    local values = setmetatable({ [name] = item }, { __index = turn.values })
    turns[i] = expand_list(row, { label = turn.label and turn.label .. "/" .. labels[i] or labels[i], values = values })
    if parallel == 1 then order(steps, turns[i]) end
    join(steps, turns[i])
  end
  return steps
end

local function expand_row(row, turn)
  -- No step fails in the rehearsal, so this is the only heading whose condition is true.
  local is_spare = row.text:match("^only if ") and not row.text:match('^only if outcome == "ok"')
  is_spare = is_spare or row.text:match('^only if outcome == "ok", and skipped if ')
  is_spare = is_spare or (row.text .. table.concat(row.more)):find("expected: skipped[^;]")
  if is_spare or row.is_heading or not applies(row, turn) then return {} end
  if #row == 0 then return expand_step(row, turn) end
  local name, rest = row.text:match("^for each <(%w+)> of (.*)")
  rest = rest or row.text:match("^for (.*)")
  if not rest then return expand_list(row, turn) end
  local list, pace = rest:match("^(.*), (one at a time)")
  if not list then list, pace = rest:match("^(.*), (up to %d+ at a time)") end
  if not list then list, pace = rest:match("^(.*), (until one succeeds)") end
  return expand_loop(row, turn, name or "item", list, pace)
end

function expand_list(parent, turn)
  local steps, by_number = {}, {}
  for _, row in ipairs(parent) do
    local own = expand_row(row, turn)
    local needs = find_remark(row, "waits only for steps? ([^)]*)") or find_remark(row, "waits for no other step") and ""
    if not needs then order(steps, own) end
    for number in (needs or ""):gmatch("[%d.]+") do
      order(by_number[number] or fail("step %s waits for %s", row.number, number), own)
    end
    by_number[row.number] = own
    join(steps, own)
  end
  return steps
end

-- ---- the comparison ----

local function pattern_of(text) return "^" .. text:gsub("%p", "%%%0"):gsub(UNKNOWN, ".*") end

-- After the title, the screen has only remarks and further sentences.
local function has_title(step, title)
  title = title:gsub("%s+", " "):gsub("[. ]+$", ""):lower()
  for stop in (step.title .. "."):gmatch("()[ .]") do
    local rest = step.title:sub(stop)
    local is_end = rest == "" or rest:match("^[. ]*%. ") or rest:match("^[. ]* %(") or rest:match("^[. ]+$")
    if is_end and title:match(pattern_of(step.title:sub(1, stop - 1)) .. "$") then
      return true
    end
  end
  return false
end

local function matches(step, actual)
  if step.title and not has_title(step, actual.title) then return false end
  if #(step.words or {}) ~= #actual.words then return false end
  for i, word in ipairs(step.words or {}) do
    if not actual.words[i]:match(pattern_of(word) .. "$") then return false end
  end
  return true
end

local actuals = {}
for record in read(arg[2]):gmatch("(.-)\30") do
  local f = split(record, "\31")
  actuals[#actuals + 1] = { began = tonumber(f[1]), ended = tonumber(f[2]), path = f[3], title = f[4],
                            words = { table.unpack(f, 5) } }
end

expand_list(read_rows(read(arg[1])), { values = {} })

for _, step in ipairs(expected) do
  for _, actual in ipairs(actuals) do
    if not step.actual and not actual.step and matches(step, actual) then step.actual, actual.step = actual, step end
  end
  if not step.actual and not step.is_optional then
    fail("the plan shows step %s, but it did not run: %s", step.number, step.title or table.concat(step.words, "|"))
  end
  for _, before in ipairs(step.actual and step.after or {}) do
    if before.actual and before.actual.ended > step.actual.began then
      fail("the plan shows %s after %s, but it began earlier", step.actual.path, before.actual.path)
    end
  end
end
for _, actual in ipairs(actuals) do
  if not actual.step then fail("%s has run, but the plan does not show it: %s", actual.path, actual.title) end
end

-- The decisions of `app`, for answers that tests/lab/app/record has stored on Docker Engine 28.5.2 with restic 0.14.

package.path = (os.getenv("ROOT") or ".") .. "/tests/stdlib/?.lua;" .. package.path
local H = require "harness"
local dkjson = require "dkjson"
local E, test, same, list = H.env, H.test, H.same, H.env.list
E.json = { decode = function(text) return (dkjson.decode(text, 1, nil, nil, getmetatable(list{}))) end }
E.base64.decode = function(text) return text end
local app = H.family("app")

local function read(name)
  local file <close> = assert(io.open(H.root .. "/tests/stdlib/mocks/app/" .. name .. ".rows"))
  return file:read("a")
end

local function parse(name, settings, more)
  settings = settings or {}
  return app.parse_member(read(name) .. (more or ""), "shop", { exclude = list(settings.exclude), untested = list{},
                                                                  restore_check = settings.checks or {}, repository = "/r" })
end

local function words(items) return table.concat(items or {}, " ") end
local function has(text, part) assert(text and text:find(part, 1, true), tostring(text) .. " lacks " .. part) end

test("each state of a machine has its verdict", function()
  local function judge(member)
    local flags = E.filter(list{ "runs", "has_data", "has_files", "lacks_only_containers", "has_sound_data", "doubt", "refusal",
                                 "started_by" }, function(key) return member[key] end)
    return words(flags) .. " | " .. words(member.expected) .. " | " .. words(member.failing) .. " | " ..
      words(member.replaced) .. " | " .. words(member.unused)
  end
  for name, verdict in pairs {
    empty = " |  |  |  | ",
    healthy = "runs has_data has_files | cache web |  |  | ",
    paused = "runs has_data has_files has_sound_data started_by | cache web | web |  | ",
    stopped = "has_data has_files started_by | cache web | cache web |  | ",
    down = "has_data has_files lacks_only_containers has_sound_data doubt | cache web | cache web |  | ",
    ["new-cache"] = "runs has_data has_files | cache web |  | cache:/data | ",
    ["no-container"] = "runs has_data has_files has_sound_data | cache web | cache |  | cache:/data",
    removed = "runs has_data has_files | web |  |  | cache:/data",
    ["oldest-compose"] = "runs has_data has_files | web |  |  | ",
    stack = "runs has_data has_files | web |  |  | ",
  } do same(verdict, judge(parse(name)), name) end
  has(parse("no-engine").reason, "does not answer")
end)

test("the backup has the volume without a container, also if no service has one", function()
  for _, name in ipairs { "healthy", "down" } do
    for _, path in ipairs { "/var/tmp/shop", "/shop_ledger/_data", "/shop_data/_data" } do
      has(parse(name).paths, path .. "\n")
    end
  end
  local member = parse("healthy", { exclude = { "ledger" } })
  same("shop_ledger (excluded)", member.lacking)
  same(nil, member.paths:find("ledger"))
end)

local function find_place(member, volume)
  return E.find(member.layout.places, function(place) return place.volume == volume end)
end
local ledger = read("healthy"):match("\npath\t([^\t]*/shop_ledger/_data)\t")

test("a volume without a container keeps its exclusion, and spares another application", function()
  local member = parse("healthy", { exclude = { "books" } }, "omits\tshop_ledger\tbooks:/ledger\n")
  same("shop_ledger (excluded)", member.lacking)
  same("omits shop_ledger books:/ledger", words(member.layout.data[1]))
  same(nil, parse("healthy", nil, "omits\tshop_ledger\tbooks:/ledger\n").lacking)
  same(true, find_place(parse("healthy"), "shop_ledger").replace)
  same(nil, find_place(parse("healthy", nil, "lent\tshop_ledger\n"), "shop_ledger").replace)
end)

test("the missing disk of a volume without a container is a lack, unless the last backup has used it", function()
  local member = parse("healthy", nil, "unmounted\t" .. ledger .. "\n")
  same("shop_ledger (on a disk that is not mounted)", member.lacking)
  same(nil, member.doubt)
  local used = "data\tbooks:/l\t1.1\t" .. ledger .. "\tshop_ledger\n"
  has(parse("healthy", nil, "unmounted\t" .. ledger .. "\n" .. used).doubt, "not mounted")
end)

test("a machine remembers the volume of a service that has lost its container, as long as it expects the service", function()
  local identity = find_place(parse("healthy"), "shop_ledger").identity
  local layout = parse("healthy", nil, "data\tbooks:/l\t" .. identity .. "\t" .. ledger .. "\tshop_ledger\n").layout
  local function is_known(expected)
    local rows = E.library "app".list_known(layout, { expected = list{ expected }, services = list{} }, list{ "run" })
    return E.any(rows, function(row) return row[2] == "books:/l" end)
  end
  same(true, is_known "books")
  same(false, is_known "web")
end)

test("an excluded cache may be new", function() same(nil, parse("new-cache", { exclude = { "cache:/data" } }).replaced) end)

test("a state that a person must judge is doubtful, and only a restore refuses", function()
  has(parse("healthy", { checks = { db = "true" } }).doubt, "restore_check names db")
  has(parse("healthy", nil, "unmounted\t/var/tmp\n").doubt, "/var/tmp is not mounted")
  has(parse("healthy", nil, "unmounted\t/var/lib\n").doubt, "/var/lib is not mounted")
  same(nil, parse("healthy", nil, "unmounted\t/var/tmp\ndisk\t/var/tmp/shop\n").doubt)
  has(parse("healthy", nil, "restoring\n").refusal, "A restore has not finished")
end)

test("a pause is no fault during a backup, and is named after it", function()
  same(nil, parse("paused", nil, "pausing\n").failing)
  local overdue = table.concat(E.map(parse("paused").layout.ids, function(id) return "overdue\t" .. id .. "\n" end))
  has(parse("paused", nil, overdue).evidence[1], "a backup of quorate")
end)

test("a restore cannot cure a service that has failed in the backup, too", function()
  same(nil, parse("stopped", nil, "broken\tweb\n").has_sound_data)
  same(true, parse("stopped", nil, "broken\tweb\nbroken\tcache\n").has_sound_data)
end)

-- ---- the repository

local function choose(name, id)
  return app.choose_backup({ ok = true, value = app.parse_backups(read("backups-" .. name)) }, id)
end

test("a restore takes the verified backup, names a newer doubtful one, and takes this by its ID", function()
  local found, backup = app.parse_backups(read("backups-doubtful-is-newer")), choose("doubtful-is-newer")
  same(1, #found.list)
  same(found.list[1].id, backup.id)
  same("shop /var/tmp/shop", backup.name .. " " .. backup.folder)
  has(words(backup.notes), "--input backup=" .. found.doubtful.id)
  has(words(found.warnings), found.doubtful.id)
  has(words(choose("doubtful", found.doubtful.id).notes), "DOUBTFUL. cache:/data lacks")
end)

test("a repository without a backup or with another password is named", function()
  has(choose("none").refusal, "no backup for the host lab-shop")
  has(choose("wrong-password").refusal, "wrong password")
  has(choose("wrong-password").refusal, 'RESTIC_PASSWORD has " #"')
end)

-- ---- the files of Compose. JSON is YAML, and tests/unit/test_lval.c has the tags

local compose, variables = E.library "app/compose", E.library "app/variables"
E.yaml = { decode_all = function(text)
  local document = E.json.decode(text)
  if text == "" then return list{} end
  return document and list{ document }, "line 1: wrong"
end }

local function walk(files)
  local function open(path) return files[path] and { path = path, kind = "file", text = files[path] } end
  local main = E.filter(list{ "/p/compose.yaml", "/p/override.yaml" }, function(path) return files[path] end)
  local found = compose.walk(open, { project = "shop", folder = "/p", config_files = main, env_files = list{} })
  return words(E.sorted(E.unique(E.map(found.files, "path")))), words(E.keys(found.lacking)), found
end

test("variables are those of Compose", function()
  local values = {}
  variables.parse("\xEF\xBB\xBFA=1 # note\r\nexport B = \"${A}#2\" # note\nC='$A'\nD=\nE=$SHELL\nFIXED=2\n#F=1", values,
                  { FIXED = "1" })
  for text, result in pairs { ["$A-${B}"] = "1-1#2", ["$C$$"] = "$A$", ["${D:-x}${D-y}"] = "x", ["${F:-${A}}"] = "1",
                              ["${A:+y}${F:+z}"] = "y", ["${A:?needed}"] = "1", ["$E"] = false, ["${F}"] = false,
                              ["$FIXED"] = false, ["5 $"] = "5 $" } do
    same(result, variables.expand(text, values), text)
  end
end)

test("the lines of a quoted value are no variables", function()
  local values = {}
  variables.parse('A=1\nKEY="begin \\"\nA=2\nend"\nB=3', values, {})
  same("1 false 3", values.A .. " " .. tostring(values.KEY) .. " " .. values.B)
end)

test("an included file has its own folder and .env, and the outer variables count more", function()
  local files, lacking, found = walk {
    ["/p/.env"] = "NAME=outer", ["/db/.env"] = "NAME=inner\nOWN=own", ["/db/outer.env"] = "", ["/db/own.env"] = "",
    ["/p/compose.yaml"] = '{ "include": ["../db/compose.yaml", "compose.yaml"] }',
    ["/db/compose.yaml"] = '{ "services": { "db": { "env_file": ["$NAME.env", { "path": "$OWN.env" }] } } }' }
  same("/db/.env /db/compose.yaml /db/outer.env /db/own.env /p/.env /p/compose.yaml", files)
  same("any other file for $NAME.env any other file for $OWN.env", lacking)
  assert(found.is_complete and found.services.db)
end)

test("a path that is missing or unknown is a lack, unless it is optional or a later file removes it", function()
  local base = '{ "services": { "web": { "env_file": ["gone", "~/a", "${HOME}/b", { "path": "c", "required": false }] } } }'
  same("${HOME}/b /p/gone ~/a", select(2, walk { ["/p/compose.yaml"] = base }))
  for _, override in ipairs { '{ "env_file": { "!reset": [] } }', '{ "env_file": { "!override": [] } }', '{ "!reset": "" }',
                              '{ "env_file": { "!reset": false } }', '{ "env_file": { "!override": false } }' } do
    local later = '{ "services": { "web": ' .. override .. '} }'
    same("", select(2, walk { ["/p/compose.yaml"] = base, ["/p/override.yaml"] = later }))
  end
end)

test("a path outside the project is named if a variable of the shell can change it", function()
  local function lacks(path, env)
    return (select(2, walk { ["/p/compose.yaml"] = '{ "services": { "web": { "env_file": "' .. path .. '" } } }',
                             ["/p/.env"] = env, ["/keys/dev"] = "", ["/keys/$dev"] = "", ["/p/dev"] = "" }))
  end
  same("any other file for /keys/${STAGE:-dev}", lacks "/keys/${STAGE:-dev}")
  same("any other file for /keys/$STAGE", lacks("/keys/$STAGE", "STAGE=dev"))
  same("", lacks "/keys/dev")
  same("", lacks "/keys/$$dev")
  same("", lacks "${STAGE:-dev}")
end)

test("a file that is unreadable or remote can have more services", function()
  for _, text in ipairs { "{", '{ "include": ["oci://ann:key@example.org/a"] }', '{ "include": ["gone.yaml"] }' } do
    local _, lacking, found = walk { ["/p/compose.yaml"] = text }
    assert(lacking ~= "" and not lacking:find("key") and not found.is_complete, text)
  end
end)

test("a service inherits its files, secrets and mounts, also in a circle", function()
  local files, _, found = walk {
    ["/p/compose.yaml"] = [[{ "secrets": { "a": { "environment": "A" }, "b": { "file": "b" } },
      "configs": { "c": { "content": "" } }, "volumes": { "v": { "external": true }, "own": {} },
      "services": { "web": { "extends": { "file": "/base/base.yaml", "service": "base" },
                             "secrets": ["b"], "configs": ["c"] } } }]],
    ["/base/base.yaml"] = [[{ "services": { "base": { "extends": "base", "env_file": "e", "volumes": ["./d:/d", "v:/v", "own:/o"],
      "secrets": [{ "source": "a", "target": "key" }] } } }]],
    ["/base/e"] = "", ["/p/b"] = "" }
  same("/base/base.yaml /base/e /p/b /p/compose.yaml", files)
  same("/c /run/secrets/key", words(E.unique(found.services.web.copied)))
  same("/base/d v own", words(E.unique(E.map(found.services.web.mounts, function(mount) return select(2, next(mount)) end))))
end)

test("a restore replaces the files of the project, and only fills in a shared one", function()
  local places, layout, lacking = E.library "app/places", parse("healthy", { exclude = { "/etc/key" } }).layout, {}
  local function add(path)
    local is_new = places.add_definition(layout, { source = path, path = path, kind = "file" }, lacking) ~= nil
    local place = E.find(layout.places, function(one) return one.path == path end)
    return (is_new and "new " or "") .. (place and (place.replace and "replaced" or "filled") or lacking[path] or "covered")
  end
  same("replaced", add("/var/tmp/shop/web.env"))
  same("covered", add("/var/tmp/shop/uploads/web.env"))
  same("new filled", add("/etc/shared.env"))
  same("excluded", add("/etc/key"))
  same("excluded", add("/etc/key/db"))
  layout = parse("healthy", { exclude = { "/var/tmp/shop" } }).layout
  same("new replaced", add("/var/tmp/shop/web.env"))
end)

H.run()

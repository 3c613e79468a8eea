-- Finds out whether UCP is installed, and on which managers. Also checks the health of each manager (GET /_ping) and the quorum of UCP's databases.

local function text(description) return { type = "string", description = description } end
local function flag(description) return { type = "boolean", description = description } end
local function number(description) return { type = "integer", description = description } end
local function words(list_of, description) return { type = "string", enum = list_of, description = description } end
local function evidence(entry) entry.evidence = true return entry end
local function moving(entry) entry.moves = true return entry end

local function majority(what)
  return { type = "map", description = what, keys = {
    held = flag("the database has its quorum"), voters = number("number of managers that have, or may have, the data of the database"),
    needed = number("number of managers that make a majority"), answering = number("number of managers that answer and run the database"),
    why = evidence(text("the evidence for `held`, in one line")) } }
end

return probe {
  summary = "UCP on each manager, and the quorum of its databases",
  schema = { type = "map", keys = {
    installed = flag("whether UCP is installed, according to the services of the swarm, the containers, the volumes and the managers' /_ping"),
    version = text("version of UCP"), id = text("instance ID of UCP"), url = text("UCP's URL in the site"), why = evidence(text("the evidence for " ..
      "`installed`")),
    doubt = evidence(words({ "silence", "parts", "url", "product" }, "why quorate does not know whether UCP is installed. silence: machines do not " ..
      "answer. parts: only some parts of UCP exist. url: `url` belongs to another cluster. product: `url` belongs to another product. Absent if there is " ..
      "no doubt")),
    other = evidence(text("the product that answers at `url` instead of UCP, such as MKE 4")),
    quorum = majority("quorum of ucp-kv"), auth = majority("quorum of ucp-auth-store"),
    managers = { type = "map", description = "managers of the swarm, and machines with the data of a manager of UCP, by inventory name",
      of = { type = "map", keys = {
        answers = flag("the manager's engine answers"), ping = words({ "healthy", "unhealthy", "silent", "unknown" }, "result of GET /_ping of this manager"),
        why = evidence(text("the answer of /_ping or of the engine")),
        ping_answer = evidence(text("the result of a GET /_ping that has failed, such as \"answered 500\"")),
        cert_expires = evidence(text("time when the certificate of this manager's controller expires")),
        kv = words({ "running", "stopped", "absent", "unknown" }, "ucp-kv on this manager"),
        auth = words({ "running", "stopped", "absent", "unknown" }, "ucp-auth-store on this manager"), version = text("version of UCP on this manager") } } },
    store = evidence{ type = "map", description = "size of ucp-kv", keys = {
      node = text("the manager whose files were read"), bytes = number("size of the database"), quota = number("quota in bytes, if an option of the container sets it") } },
    agents = moving{ type = "map", keys = { desired = number("number of desired tasks"), running = number("number of running tasks") },
      description = "tasks of the services that set up UCP; absent if the tasks cannot be read, or UCP is not installed" },
    lacks_agent = evidence(flag("UCP is installed, but the swarm has no service that sets up UCP on managers")),
    leftovers = evidence{ type = "map", of = number("number of containers and volumes"), description = "containers and volumes of UCP, by inventory name" },
    busy = evidence{ type = "map", of = text("its state, such as running"), description = "containers with the name of UCP's tool, by inventory name" },
    nodes = evidence{ type = "map", of = text("Status.Message"), description = "the swarm's messages about its nodes, by host name" },
    credentials = evidence(words({ "proved", "refused", "unproved", "missing" }, "whether the site's user can log in")),
  } },
  run = function(ctx)
    local u = ucp.observe(ctx)
    if lib.installed(u) then u.store = ucp.read_store_size(ctx, u) end
    return u
  end,
}

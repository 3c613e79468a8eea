-- Reads the replicas of DTR and their lists of members, and finds out whether DTR has its quorum.

local function text(description) return { type = "string", description = description } end
local function flag(description) return { type = "boolean", description = description } end
local function number(description) return { type = "integer", description = description } end
local function words(list_of, description) return { type = "string", enum = list_of, description = description } end

local function evidence(entry) entry.evidence = true return entry end -- quorate displays this value, but does not compare it with predictions

local function moving(entry) entry.moves = true return entry end -- this value can change without a step

local replica = { type = "map", keys = {
  node = text("inventory name of the replica's node; absent if it is not known"), address = text("address and port of the replica's nginx"),
  port = number("published port of the replica's nginx"), why = evidence(text("the reason for the value of `health`")),
  http_port = evidence(number("published HTTP port of the replica's nginx")),
  answers = flag("the engine of the replica's node answers, or other replicas report the replica as healthy"),
  stopped = flag("the replica's database does not run, so the replica does not count for the quorum"),
  containers = evidence(number("number of the replica's containers, running or not; 0 if the replica has only volumes")),
  health = words({ "healthy", "unhealthy", "unknown" }, "health according to GET /_ping and cluster_status"),
  members = { type = "list", of = text("replica ID"), description = "the replica's list of members, which is empty if the replica itself is not a member" },
  needed = moving(number("size of the majority during a change of the members; absent if a majority of `members` is needed")),
  side = text("the replica's side of a network cut, if it is known"),
  volumes = words({ "present", "absent", "corrupt", "unknown" }, "state of the replica's volumes"),
  cert_expires = evidence(text("time when the certificate of the replica's nginx expires")),
  last_good = { type = "number", description = "age of the newest report about the replica's health", unit = "s", evidence = true },
  version = text("the replica's version of DTR"), image = evidence(text("the image of DTR's tool for this version")) } }

return probe {
  summary = "Replicas, their lists of members and the quorum of DTR",
  schema = { type = "map", keys = {
    installed = flag("a container or volume of a replica was found, or a replica reported another replica"),
    url = evidence(text("URL of DTR in the site")),
    doubt = evidence(words({ "silence", "volumes", "outside", "url", "product" }, "why DTR may be installed although quorate found no replica. " ..
      "silence: nodes do not answer. volumes: quorate cannot read volumes. outside: the site lacks nodes of the swarm. url: `url` answers like DTR. " ..
      "product: quorate found another product. Absent if there is no doubt")),
    credentials = evidence(words({ "proved", "refused", "untrusted", "unproved", "missing" }, "whether DTR and UCP accept the credentials under `ucp` in " ..
      "the site")),
    version = text("version of DTR"),
    cut = flag("a network cut separates the replicas"),
    quorum = { type = "map", keys = {
      held = flag("the healthy, connected replicas of a group are a majority of its members"),
      voters = number("number of members"), needed = number("number of members that make a majority"),
      healthy = number("number of members that are healthy and connected"),
      why = { type = "string", description = "the evidence for `held`, in one line", evidence = true } } },
    replicas = { type = "map", of = replica, description = "replicas, by ID" },
    gone = evidence{ type = "map", of = replica, description = "former members that did not answer when they were " ..
      "removed, by ID. Only predictions have this key, because no probe can find these replicas" },
    image_volumes = evidence{ type = "map", of = text("node"), description = "volumes dtr-registry-ID, by ID. They contain the images, unless DTR uses " ..
      "other storage. The probe omits volumes that are known to be empty" },
    leftovers = evidence{ type = "map", of = text("node"), description = "volumes of former members, by ID" },
    busy = evidence{ type = "map", of = text("container"), description = "running containers of DTR's tool, by node; these containers may change DTR" },
    nodes = { type = "map", of = { type = "map", keys = { side = text("the node's side of a network cut") } }, description = "nodes whose engines answer" },
  } },
  run = function(ctx) return dtr.observe(ctx) end,
}

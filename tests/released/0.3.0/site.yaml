site: shop
nodes:
  till: { address: 10.0.0.1, labels: { floor: "0" } }
  desk: { address: 10.0.0.2 }
clusters:
  books:
    kind: primary
    members: [till, desk]
    command: [sed, -n, "s/^${{ item }} //p", books]
    leads: stdout:match("leads")
    follows: stdout:match("follows")
    position: tonumber(stdout:match("%d+"))
store: "sqlite:journal.db"
library: [runbooks, hooks]
hooks:
  doors.lua: ["file.read:."]
  vault.lua: ["file.read:."]
  set_door.lua: ["exec:sh"]
  swap_doors.lua: ["exec:sh"]
  wall_up.lua: ["exec:sh"]
  use_key.lua: ["exec:sh"]

site: depot
nodes:
  node1: { engine: "unix:///srv/engines/node1.sock", address: 10.99.80.1 }
  node2: { engine: "unix:///srv/engines/node2.sock", address: 10.99.80.2 }
  node3: { engine: "unix:///srv/engines/node3.sock", address: 10.99.80.3 }
store: "sqlite:depot.db"
library: [runbooks, hooks]
hooks:
  doors.lua: ["file.read:."]

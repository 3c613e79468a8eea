site: post
nodes:
  q1: { address: 127.0.0.2 }
  q2: { address: 127.0.0.1 }
store: "sqlite:journal.db"
library: [lib]
hooks:
  queue/cluster.lua: ["file.read:state", "http:127.0.0.1:1"]
  queue/start.lua: ["file.write:state"]
queue:
  folder: state
  password: { from: ["env:QUEUE_PASSWORD", "file:password"] }

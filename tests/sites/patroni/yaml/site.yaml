site: gprd
nodes:
  p1: { ssh: root@p1.invalid, address: 127.3.0.1 }
  p2: { ssh: root@p2.invalid, address: 127.3.0.2 }
  p3: { ssh: root@p3.invalid, address: 127.3.0.3 }
library: [runbooks]

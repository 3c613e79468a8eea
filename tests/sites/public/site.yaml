site: public
nodes:
  a: { ssh: ops@a.invalid, address: 127.4.0.1, groups: [servers] }
  b: { ssh: ops@b.invalid, address: 127.4.0.2, groups: [servers] }
  c: { ssh: ops@c.invalid, address: 127.4.0.3, groups: [servers] }
library: [runbooks]

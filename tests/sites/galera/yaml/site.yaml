site: galera-prod
nodes:
  g1: { ssh: root@g1.invalid, address: 127.2.0.1, groups: [galera] }
  g2: { ssh: root@g2.invalid, address: 127.2.0.2, groups: [galera] }
  g3: { ssh: root@g3.invalid, address: 127.2.0.3, groups: [galera] }
library: [runbooks]

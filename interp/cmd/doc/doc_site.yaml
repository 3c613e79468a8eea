site: shop
nodes:
  web1:
    ssh: deploy@web1             # the words that you type after `ssh`
    groups: [web]                # for runbooks, as site.groups.web
    labels: { rack: a }          # for runbooks, as site.nodes.web1.labels
  web2: { ssh: -p 2222 -J bastion deploy@web2, groups: [web] }
  db1: { ssh: deploy@db1, address: 10.0.0.21 }   # other nodes reach it at this address
  db2: { ssh: deploy@db2, address: 10.0.0.22 }
clusters:
  orders: { system: postgresql, members: [db1, db2] }
health:                          # what must work
  shop: { http: { url: "https://shop.example.org/health" } }
settings: { unit: shop }         # for runbooks, as site.settings.unit
store: "sqlite:journal.db"       # the journal of all runs
library: [runbooks]              # the site's own runbooks and Lua files

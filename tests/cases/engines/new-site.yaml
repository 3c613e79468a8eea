# A manager that has just lost its leader answers after more than 20 s (seen on Docker Engine 28.5.2).
# The workers have no usable address, so that quorate tries to reach no other machine.
nodes:
  m1: { answers: { GET /info: { after: 22s } } }
  w1: { is: unlisted, role: worker, seen: worker, host: localhost, address: 127.0.0.1 }
  w2: { is: unlisted, role: worker, seen: lost-worker, host: localhost, address: 127.0.0.1 }

# A swarm beside a database server that has nothing to do with Docker
nodes:
  m1: { is: leaderless }
  m2: { is: stopped }
  m3: { is: stopped }

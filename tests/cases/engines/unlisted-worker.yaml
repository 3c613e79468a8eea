nodes:
  m1: {}
  w1: { is: unlisted, role: worker, seen: worker }
  w2: { is: unlisted, role: worker, seen: lost-worker }

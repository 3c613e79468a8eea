nodes:
  m1: { is: leaderless }
  m2: { is: stopped }
  m3: { is: stopped }
  w1: { is: worker }
  w2: { is: worker }

nodes:
  m1: { is: manager }

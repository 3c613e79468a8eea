nodes: { m1: {}, m2: {}, m3: {} }

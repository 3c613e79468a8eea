nodes:
  m1:
    is: leaderless
    volumes:
      quorate-lock:
        Name: quorate-lock
        Labels: { quorate.run: r7, quorate.user: bob, quorate.host: far, quorate.pid: "7", quorate.token: t, quorate.since: "1772366400000" }
  m2: { is: stopped }
  m3: { is: stopped }

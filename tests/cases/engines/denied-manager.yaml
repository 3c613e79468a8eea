# Source: authorization plugins cover all requests (https://docs.docker.com/engine/extend/plugins_authorization/)
site: { backups: { folder: saved } }
nodes:
  m1: { is: leaderless }
  m2:
    is: leaderless
    answers:
      GET /version: &denied { status: 403, message: authorization denied by plugin }
      GET /_ping: *denied
      GET /info: *denied
  m3: { is: stopped }
  w1: { is: stopped, role: worker }

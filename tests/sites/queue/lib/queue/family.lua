return family {
  summary = "how to reach the queue",
  title = "Queue",
  members = { "brokers" },
  member = "broker",
  site = {
    folder = { type = "path", required = true, description = "the folder with the state of q1" },
    port = { type = "integer", default = 1, description = "the port of q2" },
    password = { type = "secret", description = "where to look for the password" },
  },
}

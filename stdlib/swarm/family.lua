return family {
  summary = "Docker Swarm",
  title = "Swarm",
  engines = true,
  members = { "managers", "nodes", "gone" },
  member = "manager",
  applies = function(site) return any(site.nodes, "engine"), "no node of the site has an 'engine:'" end,
}

-- Images, containers and backups are not a layer with its own health. They exist wherever the swarm does.
return family {
  summary = "Images, containers and backups on Docker engines",
  below = "swarm",
  engines = true,
  applies = function(site) return any(site.nodes, "engine"), "no node of the site has an 'engine:'" end,
}

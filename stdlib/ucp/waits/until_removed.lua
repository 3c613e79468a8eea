return wait {
  summary = "waits until no node has a part of UCP",
  needs = { "ucp" },
  title = "Check that UCP is removed from every node",
  wait_for = "not ucp.needs_uninstall(state.ucp)",
  every = "3s",
  timeout = "2m",
  message = "Waiting until no part of UCP is left (${{ ucp.picture(state.ucp) }}). " ..
    "To list the volumes that remain: docker volume ls --filter name=ucp-",
}

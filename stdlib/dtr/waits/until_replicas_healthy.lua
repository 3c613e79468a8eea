return wait {
  summary = "waits until no replica is unhealthy, even if DTR has no quorum",
  needs = { "dtr" },
  title = "Wait until every replica reports that it is healthy",
  wait_for = "count(dtr.unhealthy_replicas(state.dtr)) == 0",
  every = "3s",
  timeout = "3m",
  message = "Waiting until these replicas are healthy: ${{ table.concat(dtr.ids(dtr.unhealthy_replicas(state.dtr)), ', ') }}",
}

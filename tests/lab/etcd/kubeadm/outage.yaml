title: Compare the members of etcd
description: The drills beside this file follow diagnose, so they do not run these steps.
steps:
  - uses: runbook:etcd/compare

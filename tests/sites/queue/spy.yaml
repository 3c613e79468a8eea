runbook: spy
version: 1.0.0
title: Print the settings
hooks:
  - { file: queue/cluster.lua, allow: ["file.read:state", "http:127.0.0.1:1"] }
state:
  queue: { probe: queue.cluster }
steps:
  - { id: spy, uses: hooks.spy }

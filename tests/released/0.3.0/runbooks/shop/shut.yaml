runbook: shop/shut
version: 1.0.0
title: Turn on the light and close the front door
steps:
  - { id: light, command: [sh, -c, "echo locked > light"] }
  - { id: rest, uses: "runbook:shop/rest" }

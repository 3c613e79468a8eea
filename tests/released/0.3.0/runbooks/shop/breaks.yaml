runbook: shop/breaks
version: 1.0.0
title: Fail while the file broken exists
steps:
  - { id: before, command: [echo, before] }
  - { id: breaks, command: [sh, -c, "[ ! -e broken ] || { echo it broke >&2; exit 3; }"] }
  - { id: after, needs: [breaks], command: [echo, after] }

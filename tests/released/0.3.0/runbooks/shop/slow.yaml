runbook: shop/slow
version: 1.0.0
title: Run a command that exceeds its timeout
steps:
  - { id: slow, timeout: 100ms, command: [sleep, "${{ run.rehearsal and '0' or '5' }}"] }
  - { id: after, command: [echo, after] }

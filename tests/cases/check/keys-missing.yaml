runbook: demo/case

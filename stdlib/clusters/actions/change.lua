return action((library "clusters/change").action(..., {
  summary = "The model of a step with `demotes`, `joins`, `stops` or `fences`",
}))

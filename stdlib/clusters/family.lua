-- This family is a template. Each entry of a site's `clusters` gets its own copy, under the name of the cluster. Each file
-- receives this name as `...`.

return family {
  summary = "a cluster that the site describes under `clusters`",
  title = ...,
  members = { "members" },
}

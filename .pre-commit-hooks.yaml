# Hooks for https://pre-commit.com in a repository created by `quorate new site DIR`. Both need quorate in PATH.
- id: quorate-check
  name: quorate check
  description: Check the changed runbooks, drills and systems.
  entry: quorate check
  language: system
  files: ^runbooks/.*\.ya?ml$
  exclude: \.test\.ya?ml$|/worlds/
- id: quorate-test
  name: quorate test
  description: Run the test cases of all runbooks in simulated clusters.
  entry: quorate test
  language: system
  files: \.(ya?ml|lua)$
  pass_filenames: false

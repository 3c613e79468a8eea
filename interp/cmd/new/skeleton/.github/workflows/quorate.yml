# Checks and tests the runbooks, and adds a plan to each pull request. The runner needs no access to the cluster.
# If the runner does not have quorate, set the repository variable QUORATE_URL to an https:// URL of quorate's portable file.
name: quorate
on: [push, pull_request]
permissions:
  contents: read
  pull-requests: write # for the comment with the plan
jobs:
  test:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v4
        with: { fetch-depth: 0, persist-credentials: false } # --compare needs the base commit
      - name: Check, test and plan the runbooks
        env:
          QUORATE_URL: ${{ vars.QUORATE_URL }}
          BASE: ${{ github.event.pull_request.base.sha }}
          # The token for a pull request from a fork cannot comment. The summary of the job has the plan, too.
          PULL: ${{ !github.event.pull_request.head.repo.fork && github.event.pull_request.number || '' }}
          GH_TOKEN: ${{ github.token }}
        run: |
          if ! command -v quorate >/dev/null; then
            curl -fsSL -o "$RUNNER_TEMP/quorate" "${QUORATE_URL:?set this repository variable to the URL of the portable file}"
            chmod +x "$RUNNER_TEMP/quorate"
            PATH=$RUNNER_TEMP:$PATH
          fi
          find runbooks -name '*.y*ml' ! -name '*.test.y*ml' ! -path '*/worlds/*' -exec quorate check -o github {} +
          quorate test
          [ -n "${BASE:-}" ] || exit 0
          # Add a line for each runbook. `quorate capture` writes a world file from your own cluster.
          world=swarm/worlds/healthy.yaml report=${RUNNER_TEMP:-.}/plan.md status=0
          plan() { quorate plan "$@" --world "$world" --compare "$BASE" -o markdown >>"$report" || status=$?; }
          plan restart-service --input service=web
          tee -a "${GITHUB_STEP_SUMMARY:-/dev/null}" <"$report"
          [ -z "${PULL:-}" ] || gh pr comment "$PULL" --body-file "$report"
          exit "$status"

# Checks and tests the runbooks, and shows in each pull request how their procedures change.
# The runner needs no access to the machines.
# If the runner does not have quorate, set two repository variables: QUORATE_URL is an https:// URL
# of quorate's portable file, and QUORATE_SHA256 its checksum from sha256sum.
name: quorate
on: [push, pull_request]
permissions:
  contents: read
  pull-requests: write # for the comment
jobs:
  test:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v4
        with: { fetch-depth: 0, persist-credentials: false } # --compare needs the base commit
      - name: Check, test and compare the runbooks
        env:
          QUORATE_URL: ${{ vars.QUORATE_URL }}
          QUORATE_SHA256: ${{ vars.QUORATE_SHA256 }}
          BASE: ${{ github.event.pull_request.base.sha }}
          # The token for a pull request from a fork cannot comment. The summary of the job has the same text.
          PULL: ${{ !github.event.pull_request.head.repo.fork && github.event.pull_request.number || '' }}
          GH_TOKEN: ${{ github.token }}
        run: |
          if ! command -v quorate >/dev/null; then
            curl -fsSL -o "$RUNNER_TEMP/quorate" "${QUORATE_URL:?set this repository variable to the URL of the portable file}"
            echo "${QUORATE_SHA256:?set this repository variable to the checksum of the portable file}  $RUNNER_TEMP/quorate" |
              sha256sum -c || exit
            chmod +x "$RUNNER_TEMP/quorate"
            PATH=$RUNNER_TEMP:$PATH
          fi
          quorate check -o github
          quorate test
          [ -n "${BASE:-}" ] || exit 0
          # With --world FILE, this also plans the changed runbooks. See `quorate doc world`.
          report=${RUNNER_TEMP:-.}/plan.md status=0
          quorate plan --compare "$BASE" -o markdown >"$report" || status=$?
          tee -a "${GITHUB_STEP_SUMMARY:-/dev/null}" <"$report"
          [ -z "${PULL:-}" ] || [ ! -s "$report" ] ||
            head -c 65000 "$report" | gh pr comment "$PULL" --body-file - # the limit of a comment
          exit "$status"

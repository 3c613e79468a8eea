# Checks and tests the runbooks, and shows in each merge request how their procedures change.
# The runner needs no access to the machines.
# If the image does not have quorate, set two CI/CD variables: QUORATE_URL is an https:// URL of
# quorate's portable file, and QUORATE_SHA256 its checksum from sha256sum. Do not protect them,
# because merge requests need them too.
quorate:
  image: buildpack-deps:stable-scm # has curl and git
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
  variables:
    GIT_DEPTH: "0" # --compare needs the base commit
  artifacts:
    when: always
    expose_as: Changed procedures
    paths: [plan.md]
  script:
    - |
      set -e
      if ! command -v quorate >/dev/null; then
        folder=$(mktemp -d)
        curl -fsSL -o "$folder/quorate" "${QUORATE_URL:?set this variable to the URL of the portable file}"
        echo "${QUORATE_SHA256:?set this variable to the checksum of the portable file}  $folder/quorate" |
          sha256sum -c || exit
        chmod +x "$folder/quorate"
        PATH=$folder:$PATH
      fi
      quorate check
      quorate test
      # Only a pipeline for merged results has the first variable.
      base=${CI_MERGE_REQUEST_TARGET_BRANCH_SHA:-${CI_MERGE_REQUEST_DIFF_BASE_SHA:-}}
      [ -n "$base" ] || exit 0
      # With --world FILE, this also plans the changed runbooks. See `quorate doc world`.
      status=0
      quorate plan --compare "$base" -o markdown >plan.md || status=$?
      cat plan.md
      exit "$status"

# Runs `make test-all` for the release and nightly workflows. All of it would come close to GitHub's limit of six hours
# for a job, so each step is a separate job. The tests run hostile submissions, so the jobs have read-only permissions,
# and the actions are pinned to commit hashes.
name: test-all
on:
  workflow_call:
permissions:
  contents: read
jobs:
  step:
    strategy:
      fail-fast: false
      matrix:
        step:
          - lint
          - site-quick
          - command
          - packages
          - renamed
          - races
          - other-acceptance
          - verdicts
          - site-long
          - next-go
          - wazero
          - cross
    runs-on: ubuntu-24.04
    timeout-minutes: 350
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-go@d8cbb8045d7f43706b9177cceb36c1f91a6644d5 # v7.1.0
        with:
          go-version: "1.27"
          check-latest: true
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
      - run: sudo sh -c 'sh .ci/nginx && sh .ci/firefox && sh .ci/webkit'
        if: startsWith(matrix.step, 'site-')
      - run: make test-all STEPS="$STEP"
        env:
          STEP: ${{ matrix.step }}

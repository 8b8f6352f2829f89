# Runs `make test-all` and `make soak` every night. These run hostile submissions, so the jobs
# have read-only permissions, and the actions are pinned to commit hashes.
name: nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  test-all:
    uses: ./.github/workflows/test-all.yml
  soak:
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
      - run: sudo apt-get update && sudo apt-get install -y --no-install-recommends qemu-user # for .ci/arm64
      - run: make soak MINUTES=240

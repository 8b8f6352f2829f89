# Builds the command for each system and publishes a release when a version tag, such
# as v1.2.0, is pushed. The tag should match the number that `grade version` prints.
# The actions are pinned to commit hashes, because the last job has write permissions.
name: release
on:
  push:
    tags: ['v[0-9]*']
permissions:
  contents: read
jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-go@d8cbb8045d7f43706b9177cceb36c1f91a6644d5 # v7.1.0
        with:
          go-version: "1.27"
          check-latest: true
      - run: make test TEST_COUNT=1
  test-all:
    uses: ./.github/workflows/test-all.yml
  publish:
    needs: [test, test-all]
    permissions:
      contents: write
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0 # Go reads the version from the tag
          persist-credentials: false
      - uses: actions/setup-go@d8cbb8045d7f43706b9177cceb36c1f91a6644d5 # v7.1.0
        with:
          go-version: "1.27"
          check-latest: true
          cache: false # the jobs that save the cache run hostile submissions
      - run: make release
      - run: gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes bin/release/*
        env:
          GH_TOKEN: ${{ github.token }}

name: ci
on:
  push:
  pull_request:
permissions:
  contents: read
jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        slice: [1, 2, 3, 4, 5, 6]
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version: "1.27"
          check-latest: true
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: bash .ci/run
        env:
          SLICE: ${{ matrix.slice }}
      - run: make cross
        if: matrix.slice == 1
  other-systems:
    strategy:
      matrix:
        os: [macos-26, windows-2025]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version: "1.27"
          check-latest: true
      # These are the README's commands. Windows has no make.
      - run: make grade
        if: runner.os == 'macOS'
      - run: go run ./cmd/install
      - run: grade grader/testdata/correct
      # The installed command can't use GOROOT's files, and the course sets a time zone. Bob's late days depend on it.
      - name: Grade the example course
        shell: bash
        run: |
          cp -R docs/instructors/example-course "$RUNNER_TEMP/course"
          grade batch "$RUNNER_TEMP/course"
          # The guide shows the expected grades. The file begins with a byte order mark.
          awk '/^```/ { shown = 0 } shown; $0 == "$ cat results/grades.csv" && !seen++ { shown = 1 }' \
            docs/instructors/semester.md >"$RUNNER_TEMP/expected.csv"
          tail -c +4 "$RUNNER_TEMP/course/results/grades.csv" | diff "$RUNNER_TEMP/expected.csv" -

name: Grade a Raft
description: Grade a Raft implementation, and show failures in the code and in the job's summary.
author: raftlab
branding:
  icon: check-circle
  color: blue
inputs:
  directory:
    description: The folder to grade.
    default: .
  parts:
    description: The parts of the lab to grade, separated by spaces, such as election 3B. The default is all.
    default: ''
  lab:
    description: A built-in lab, such as kvraft, or the folder of your own lab. By default, the course file or the graded folder decides.
    default: ''
  course:
    description: A course file in the repository, for the same tests and points as in the final grading. The default is grade.toml in the graded folder or in the root, if it exists.
    default: ''
  seeds:
    description: How often to run each test. By default, the course file or the test decides.
    default: '0'
  lang:
    description: The report's language, en or zh.
    default: en
  hints:
    description: How many hints to show. The default is 1, or what the course file says.
    default: ''
  junit:
    description: Write the result to this file as JUnit XML.
    default: ''
  fail-on-error:
    description: Fail the step if a test fails (true or false).
    default: 'true'
  go-version:
    description: The Go release that builds grade and the graded code, 1.27 or newer. It must be at least the version in the code's go.mod.
    default: '1.27'
outputs:
  result:
    description: The result for autograding-grading-reporter, in base64.
    value: ${{ steps.grade.outputs.result }}
  exit-code:
    description: The exit code of grade. See grade help exit-codes.
    value: ${{ steps.grade.outputs.exit-code }}
runs:
  using: composite
  steps:
    - uses: actions/setup-go@v7
      with:
        go-version: ${{ inputs.go-version }}
        check-latest: true
        cache: false # setup-go would key its cache on the student's go.sum
    - name: Find Go's caches
      id: cache
      shell: bash
      env:
        ACTION: ${{ github.action_path }}
      run: |
        cd "$ACTION/../../.."
        source=$(find . -name '*.go' -print0 | LC_ALL=C sort -z | xargs -0 cat go.sum | git hash-object --stdin)
        echo "key=$(go env GOVERSION)-$source" >>"$GITHUB_OUTPUT"
        echo "build=$(go env GOCACHE)" >>"$GITHUB_OUTPUT"
        echo "modules=$(go env GOMODCACHE)" >>"$GITHUB_OUTPUT"
    - uses: actions/cache/restore@v6
      id: restore
      with:
        key: grade-${{ runner.os }}-${{ runner.arch }}-${{ steps.cache.outputs.key }}
        path: |
          ${{ steps.cache.outputs.build }}
          ${{ steps.cache.outputs.modules }}
    - name: Build the grader
      id: build
      shell: bash
      env:
        GOTOOLCHAIN: local
        ACTION: ${{ github.action_path }}
      run: |
        cd "$ACTION/../../.."
        GOBIN="$RUNNER_TEMP" go run ./cmd/install
    # Pass the inputs as environment variables. Interpolating them into the script would allow code injection.
    - name: Grade
      id: grade
      shell: bash
      env:
        GOTOOLCHAIN: local
        GRADE: ${{ runner.temp }}/grade
        ACTION: ${{ github.action_path }}
        DIRECTORY: ${{ inputs.directory }}
        PARTS: ${{ inputs.parts }}
        LAB: ${{ inputs.lab }}
        COURSE: ${{ inputs.course }}
        SEEDS: ${{ inputs.seeds }}
        LANG_OF_REPORT: ${{ inputs.lang }}
        HINTS: ${{ inputs.hints }}
        JUNIT: ${{ inputs.junit }}
        FAIL_ON_ERROR: ${{ inputs.fail-on-error }}
      run: bash "$ACTION/grade.sh"
    # actions/cache alone would save only after a successful job, and most pushes fail a test.
    - uses: actions/cache/save@v6
      if: always() && steps.build.outcome == 'success' && steps.restore.outputs.cache-hit != 'true'
      with:
        key: ${{ steps.restore.outputs.cache-primary-key }}
        path: |
          ${{ steps.cache.outputs.build }}
          ${{ steps.cache.outputs.modules }}

# GitHub Actions: eight jobs grade one share each, and a ninth job combines them.
# Copy this file to .github/workflows/ in the private repository with your
# grade.toml, submissions/ and tables, such as roster.csv. Everyone who can read
# the repository can read students' code, seeds and grades in its artifacts.
# grade.toml must name the lab, as in lab = "raft".
# Every table in that folder is read, and enrolls the people in it, so keep no others there.
# Each run starts with empty results, so it doesn't know the attempts of earlier runs.
#
# Prefer ../example-course/.github/workflows/course.yml, which grades all labs of a semester and knows
# every attempt. Use this file for a single lab with one deadline, if one job would be too slow.
# Git stores a student's clone only as a link, so delete its .git before you commit it.
# For a private copy of raftlab, save a read-only token as a secret, and set GRADE_REPOSITORY to
# https://x-access-token:${{ secrets.RAFTLAB_TOKEN }}@github.com/OWNER/raftlab
name: grade
on:
  workflow_dispatch:
permissions:
  contents: read
env:
  GRADE_REPOSITORY: https://github.com/raftlab/raftlab # or the Git URL of your copy
  GRADE_VERSION: main # use a tag or a commit, because all jobs need the same
  GOTOOLCHAIN: local
jobs:
  share:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    strategy:
      fail-fast: false # so that you can run a lost share again
      matrix:
        shard: [1, 2, 3, 4, 5, 6, 7, 8]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version: "1.26"
          check-latest: true
          cache: false
      - name: install
        run: |
          source=$(mktemp -d)
          git clone -q "$GRADE_REPOSITORY" "$source"
          git -C "$source" checkout -q "$GRADE_VERSION"
          make -C "$source" install
      - name: grade
        env:
          COURSE_SEED: ${{ secrets.COURSE_SEED }}
          SHARD: ${{ matrix.shard }}
          SHARDS: ${{ strategy.job-total }}
        run: |
          # Pass every table in this folder, except for Excel's lock files.
          set -- submissions/
          for file in ./[!~]*.*; do
            case $file in *.[cC][sS][vV] | *.[tT][sS][vV] | *.[xX][lL][sS] | *.[xX][lL][sS][xX] | *.ods) set -- "$@" "$file" ;; esac
          done
          grade batch "$@" --course grade.toml --shard "$SHARD/$SHARDS" --out "shard-$SHARD"
      - uses: actions/upload-artifact@v7
        if: always() # so that nothing is graded twice
        with:
          name: shard-${{ matrix.shard }}
          path: shard-* # with a wildcard, the artifact includes the folder's name
          overwrite: true
  merge:
    needs: share
    if: ${{ !cancelled() }} # a share also fails if one of its submissions is "not graded"
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version: "1.26"
          check-latest: true
          cache: false
      - name: install
        run: |
          source=$(mktemp -d)
          git clone -q "$GRADE_REPOSITORY" "$source"
          git -C "$source" checkout -q "$GRADE_VERSION"
          make -C "$source" install
      - uses: actions/download-artifact@v8
        with:
          pattern: shard-*
          path: .
          merge-multiple: true
      - name: merge
        run: |
          # A share that died at its start has no batch.json.
          shares=$(for file in shard-*/batch.json; do dirname "$file"; done)
          grade batch merge --out results --course grade.toml $shares || code=$?
          if [ -f results/unresolved.txt ]; then
            echo "::warning::Some grades may be wrong. Read unresolved.txt in the artifact \"results\"."
          fi
          case $(grade batch merge --out results --json) in *'"missing":'*)
            echo "The results are incomplete, because a share was lost. Run it again." >&2
            exit 1
          esac
          exit "${code:-0}" # 4 if a submission is "not graded"
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: results
          path: results
          overwrite: true

# GitHub Actions: grades the course in this repository after each push. See the guide docs/instructors/semester.md in
# raftlab's repository.
#
# The job compiles students' code outside the sandbox, so its token can only read. For the same reason, it doesn't
# commit the lock files and the history that grade writes. Its artifact has them in course.patch instead.
name: course
on:
  push:
  workflow_dispatch:
    inputs:
      flags:
        description: More flags for grade batch, such as --replace-grades, --confirm ada or --regrade
        type: string
permissions:
  contents: read
concurrency: course-${{ github.ref }} # so that a run can reuse the results of the previous run
env:
  # For a private copy on this server, save a token that can only read the copy as the secret RAFTLAB_TOKEN.
  GRADE_REPOSITORY: https://github.com/raftlab/raftlab # or the Git URL of your copy
jobs:
  grade:
    runs-on: ubuntu-latest
    steps:
      - name: Check that the repository is private
        env:
          VISIBILITY: ${{ github.event.repository.visibility }}
        run: |
          if [ "$VISIBILITY" != private ]; then
            echo "::error::This repository is $VISIBILITY. Make it private, because it has students' code and grades."
            exit 1
          fi

      - uses: actions/checkout@v7
        with:
          lfs: true
          persist-credentials: false

      # This Go only starts the release in semester.lock. The action caches that release and the build of grade.
      - uses: actions/setup-go@v7
        with:
          go-version: "1.26"
          check-latest: true
          cache-dependency-path: semester.lock

      - name: Install the versions in semester.lock
        env:
          RAFTLAB_TOKEN: ${{ secrets.RAFTLAB_TOKEN }}
        run: |
          fail() { echo "::error::$1"; exit 1; }
          [ -f semester.lock ] || fail "semester.lock is missing. Grade on your computer, and commit that file."
          version=$(sed -n 's/^grade = "\([^"]*\)".*/\1/p' semester.lock)
          release=$(sed -n 's/^go = "\([^" ]*\).*/\1/p' semester.lock)
          case $version in
          *+*) fail "grade $version is not the build of a commit. Install it from an unchanged clone, and regrade." ;;
          *[-.]??????????????-????????????) revision=${version##*-} ;; # ends in a time and a commit
          *) revision=$version ;;
          esac

          source=$(mktemp -d)
          # Git sends the token to no other server, and doesn't store it.
          # shellcheck disable=SC2016
          login='!f() { echo username=x-access-token; echo "password=$RAFTLAB_TOKEN"; }; f'
          git -c "credential.$GITHUB_SERVER_URL.helper=$login" clone -q "$GRADE_REPOSITORY" "$source" ||
            fail "Can't clone GRADE_REPOSITORY. A private copy needs the secret RAFTLAB_TOKEN."
          git -C "$source" checkout -q "$revision" -- || fail "GRADE_REPOSITORY doesn't have grade $version."

          # With +auto, Go switches to a newer release if the locked one is too old to build grade.
          GOBIN="$source/bin" GOTOOLCHAIN="$release+auto" go -C "$source" run ./cmd/install
          GOTOOLCHAIN=$release go version
          echo "$source/bin" >>"$GITHUB_PATH"
          echo "GOTOOLCHAIN=$release" >>"$GITHUB_ENV"
          # If your course files allow modules, add "go mod download MODULE@VERSION" for them and their dependencies.

      # Without this cache, the job takes longer and calculates the same grades.
      - uses: actions/cache/restore@v5
        id: restore
        with:
          path: results
          key: results-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: results-

      - name: Grade
        id: grade
        timeout-minutes: 330 # A job ends after 360 minutes, and the next run can continue only if the cache is saved.
        env:
          COURSE_SEED: ${{ secrets.COURSE_SEED }} # Add a line for each variable that seeds.first_env names.
          GRADE_FLAGS: ${{ inputs.flags }}
        run: |
          rm -f results/summary.md results/preview.md results/course.patch
          # Students' file names appear in the output. The runner must not take them for commands such as ::error::.
          token=$(od -An -N16 -tx1 /dev/urandom | tr -d ' \n')
          echo "::stop-commands::$token"
          # shellcheck disable=SC2086
          grade batch . --out results $GRADE_FLAGS || code=$?
          echo "::$token::"

          if [ -f results/preview.md ]; then cat results/preview.md >>"$GITHUB_STEP_SUMMARY"; fi
          # If grade wrote no summary, the folder has only the cached grades of an earlier run.
          if [ -f results/summary.md ]; then
            cat results/summary.md >>"$GITHUB_STEP_SUMMARY"
            echo graded=true >>"$GITHUB_OUTPUT"
            for file in semester.lock */grade.lock */history.json; do
              if [ -f "$file" ]; then git add --force --intent-to-add -- "$file"; fi
            done
            if ! git diff --quiet; then
              git diff --binary >results/course.patch
              echo "::warning::Unpack the artifact into results/, run git apply results/course.patch, and commit."
            fi
          fi
          exit "${code:-0}"

      - uses: actions/upload-artifact@v7
        if: ${{ !cancelled() && steps.grade.outputs.graded }} # The step also fails if one student is "not graded".
        with:
          name: results
          path: results
          retention-days: 30
          overwrite: true

      - uses: actions/cache/save@v5
        if: ${{ always() && steps.restore.outcome == 'success' }}
        with:
          path: results
          key: ${{ steps.restore.outputs.cache-primary-key }}

      - name: Check for open questions
        if: ${{ !cancelled() && steps.grade.outputs.graded }}
        run: |
          if [ -e results/unresolved.txt ]; then
            echo "::error::Some grades may be wrong. Read the open questions in the summary before you upload."
            exit 1
          fi

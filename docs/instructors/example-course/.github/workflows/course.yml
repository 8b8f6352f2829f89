# GitHub Actions: grades the course in this repository after each push. See the guide docs/instructors/ci.md in
# raftlab's repository.
#
# The job compiles students' code outside the sandbox, so its token can only read. For the same reason, it doesn't
# commit the gradings and the history that grade writes. Its artifact has them in course.patch instead.
name: course
on:
  push:
  workflow_dispatch:
    inputs:
      flags:
        description: More flags for grade batch, such as --replace-grades or --confirm "lab1/Ada One"
        type: string
permissions:
  contents: read
# A push cancels the job of an earlier push, because it grades the same submissions again. Each manual job has its own
# group, because no other job would repeat its flags.
concurrency:
  group: course-${{ github.event_name == 'push' && github.ref || github.run_id }}
  cancel-in-progress: true
env:
  # For a private copy on this server, save a token that can only read the copy as the secret RAFTLAB_TOKEN.
  GRADE_REPOSITORY: https://github.com/raftlab/raftlab # or the Git URL of your copy
jobs:
  grade:
    runs-on: ubuntu-latest
    outputs:
      questions: ${{ steps.grade.outputs.questions }}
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
          go-version: "1.27"
          check-latest: true
          cache-dependency-path: semester.lock

      - name: Install the versions in semester.lock
        env:
          RAFTLAB_TOKEN: ${{ secrets.RAFTLAB_TOKEN }}
        run: |
          fail() { echo "::error::$1"; exit 1; }
          [ -f semester.lock ] || fail "semester.lock is missing. Grade on your computer, and commit that file."
          version=$(sed -n 's/^grade = "\([^"]*\)".*/\1/p' semester.lock)
          release=$(sed -n 's/^go = "\([a-z0-9.]*\).*/\1/p' semester.lock) # without a suffix such as -X:nodwarf5
          case $version in
          *+*) fail "grade $version is not the build of a commit. Name a commit or a tag in semester.lock." ;;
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

      - name: Grade
        id: grade
        env:
          LAB1_SEED: ${{ secrets.LAB1_SEED }} # Add a line for each variable that a lab's seeds.first_env names.
          GRADE_FLAGS: ${{ inputs.flags }}
        run: |
          # xargs splits the flags as a shell would, but runs nothing in them.
          flags=$(xargs -rn1 printf '%s\n' <<<"$GRADE_FLAGS")
          mapfile -t flags < <(printf %s "$flags")
          # Students' file names appear in the output. The runner must not take them for commands such as ::error::.
          token=$(od -An -N16 -tx1 /dev/urandom | tr -d ' \n')
          echo "::stop-commands::$token"
          # Without --player=false, each failing student's feedback has a replay, which adds 130 KB to the artifact.
          grade batch . --out results --player=false "${flags[@]}" || code=$?
          echo "::$token::"

          if [ -f results/preview.md ]; then cat results/preview.md >>"$GITHUB_STEP_SUMMARY"; fi
          if [ -f results/summary.md ]; then
            cat results/summary.md >>"$GITHUB_STEP_SUMMARY"
            echo graded=true >>"$GITHUB_OUTPUT"
            if [ -e results/unresolved.txt ]; then echo questions=true >>"$GITHUB_OUTPUT"; fi
            for file in semester.lock canvas-export.csv history.json */.gradings */history.json; do
              if [ -e "$file" ]; then git add --force -- "$file"; fi
            done
            if ! git diff --quiet HEAD; then
              git diff --binary --no-renames HEAD >results/course.patch
              echo "::warning::Unpack the artifact into results/, run git apply --index --3way results/course.patch, and commit."
            fi
          fi
          exit "${code:-0}"

      # These are the files to read, upload and commit. Grading a clone writes the other reports, and runs no tests.
      - uses: actions/upload-artifact@v7
        if: ${{ !cancelled() && steps.grade.outputs.graded }} # The step also fails if one student is "not graded".
        with:
          name: results
          path: |
            results/.gitignore
            results/course.*
            results/grades.csv
            results/summary.md
            results/unresolved.txt
            results/*/course.json
            results/*/*.csv
            results/*/feedback-*.zip
            results/*/report.html
            results/*/similar.txt
            results/*/students/*/feedback.*
          include-hidden-files: true
          retention-days: 14
          overwrite: true

  # This is a separate job, because GitHub caches the build of grade only if the job above succeeds.
  questions:
    needs: grade
    if: ${{ !cancelled() && needs.grade.outputs.questions }}
    runs-on: ubuntu-latest
    steps:
      - name: Report the open questions
        run: |
          echo "::error::Answer the open questions in the summary. The uploads leave out the grades in doubt."
          exit 1

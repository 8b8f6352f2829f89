# GitLab CI: grades the course in this project after each push. See the guide docs/instructors/ci.md in raftlab's
# repository.
#
# The job compiles students' code outside the sandbox, so don't allow job tokens to push, and give the project no other
# secrets than its seeds. For the same reason, the job doesn't commit the gradings and the history that grade writes.
# Its artifact has them in course.patch instead.
spec:
  inputs:
    flags:
      description: More flags for grade batch, such as --replace-grades or --confirm "lab1/Ada One"
      default: ""
---
variables:
  # For a private copy on this server, add this project to the copy's job token allowlist.
  GRADE_REPOSITORY: https://github.com/raftlab/raftlab # or the Git URL of your copy

grade:
  image: golang:1.27 # This Go only starts the release in semester.lock.
  timeout: 3h
  # A push cancels the job of an earlier push, because it grades the same submissions again. A manual job keeps running,
  # because no other job would repeat its flags.
  rules:
    - if: $CI_PIPELINE_SOURCE == "push"
      interruptible: true
    - if: $CI_PIPELINE_SOURCE != "merge_request_event"
  variables:
    GRADE_FLAGS: $[[ inputs.flags ]]
    # GitLab caches only files in the project's folder, and grade ignores names that start with a dot.
    GOCACHE: $CI_PROJECT_DIR/.cache/build
    GOPATH: $CI_PROJECT_DIR/.cache/go
    GOFLAGS: -modcacherw
  # Without this cache, the job builds grade again.
  cache:
    key: course
    paths: [.cache]
    when: always

  before_script:
    - |
      fail() { echo "$1" >&2; exit 1; }
      [ "$CI_PROJECT_VISIBILITY" = private ] ||
        fail "This project is $CI_PROJECT_VISIBILITY. Make it private, because it has students' code and grades."
    - |
      # Install the versions in semester.lock.
      [ -f semester.lock ] || fail "semester.lock is missing. Grade on your computer, and commit that file."
      version=$(sed -n 's/^grade = "\([^"]*\)".*/\1/p' semester.lock)
      release=$(sed -n 's/^go = "\([a-z0-9.]*\).*/\1/p' semester.lock) # without a suffix such as -X:nodwarf5
      case $version in
      *+*) fail "grade $version is not the build of a commit. Name a commit or a tag in semester.lock." ;;
      *[-.]??????????????-????????????) revision=${version##*-} ;; # ends in a time and a commit
      *) revision=$version ;;
      esac

      source=$(mktemp -d)
      # Git sends the job's token to no other server, and doesn't store it.
      login='!f() { echo username=gitlab-ci-token; echo "password=$CI_JOB_TOKEN"; }; f'
      git -c "credential.$CI_SERVER_URL.helper=$login" clone -q "$GRADE_REPOSITORY" "$source" ||
        fail "Can't clone GRADE_REPOSITORY. A private copy needs this project in its job token allowlist."
      git -C "$source" checkout -q "$revision" -- || fail "GRADE_REPOSITORY doesn't have grade $version."

      # With +auto, Go switches to a newer release if the locked one is too old to build grade.
      GOBIN="$source/bin" GOTOOLCHAIN="$release+auto" go -C "$source" run ./cmd/install
      export PATH="$source/bin:$PATH" GOTOOLCHAIN="$release"
      go version
      # If your course files allow modules, add "go mod download MODULE@VERSION" for them and their dependencies.

  script:
    - |
      # Grade the course. xargs splits the flags as a shell would, but runs nothing in them.
      flags=$(xargs -rn1 printf '%s\n' <<<"$GRADE_FLAGS")
      mapfile -t flags < <(printf %s "$flags")
      # Without --player=false, each failing student's feedback has a replay, which adds 130 KB to the artifact.
      grade batch . --out results --player=false "${flags[@]}" || code=$?

      if [ -f results/summary.md ]; then
        cat results/summary.md
        for file in semester.lock canvas-export.csv history.json */.gradings */history.json; do
          if [ -e "$file" ]; then git add --force -- "$file"; fi
        done
        if ! git diff --quiet HEAD; then
          git diff --binary --no-renames HEAD >results/course.patch
          echo "Unpack the artifact, run git apply --index --3way results/course.patch, and commit."
        fi
        [ ! -e results/unresolved.txt ] || fail "Answer the open questions. The uploads leave out the grades in doubt."
      fi
      exit "${code:-0}"

  # These are the files to read, upload and commit. Grading a clone writes the other reports, and runs no tests.
  artifacts:
    when: always
    access: developer
    expire_in: 14 days
    paths:
      - results/.gitignore
      - results/course.*
      - results/grades.csv
      - results/summary.md
      - results/unresolved.txt
      - results/*/course.json
      - results/*/*.csv
      - results/*/feedback-*.zip
      - results/*/report.html
      - results/*/similar.txt
      - results/*/students/*/feedback.*

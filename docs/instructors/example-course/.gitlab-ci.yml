# GitLab CI: grades the course in this project after each push. See the guide docs/instructors/semester.md in raftlab's
# repository.
#
# The job compiles students' code outside the sandbox, so don't allow job tokens to push, and give the project no other
# secrets than its seeds. For the same reason, the job doesn't commit the lock files and the history that grade writes.
# Its artifact has them in course.patch instead.
variables:
  # For a private copy on this server, add this project to the copy's job token allowlist.
  GRADE_REPOSITORY: https://github.com/raftlab/raftlab # or the Git URL of your copy
  GRADE_FLAGS:
    description: More flags for grade batch, such as --replace-grades, --confirm ada or --regrade
    value: ""

grade:
  image: golang:1.26 # This Go only starts the release in semester.lock.
  timeout: 3h
  resource_group: course # so that a job can reuse the results of the previous job
  variables:
    RUNNER_SCRIPT_TIMEOUT: 170m # The next job can continue only if there is time to save the cache.
    # GitLab caches only files in the project's folder, and grade ignores names that start with a dot.
    GOCACHE: $CI_PROJECT_DIR/.cache/build
    GOPATH: $CI_PROJECT_DIR/.cache/go
    GOFLAGS: -modcacherw
  # Without this cache, the job takes longer and calculates the same grades.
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
      release=$(sed -n 's/^go = "\([^" ]*\).*/\1/p' semester.lock)
      case $version in
      *+*) fail "grade $version is not the build of a commit. Install it from an unchanged clone, and regrade." ;;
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
      # Grade the course.
      if [ -d .cache/results ]; then mv .cache/results results; fi
      rm -f results/summary.md results/preview.md results/course.patch
      grade batch . --out results $GRADE_FLAGS || code=$?

      if [ -f results/summary.md ]; then
        cat results/summary.md
        for file in semester.lock */grade.lock */history.json; do
          if [ -f "$file" ]; then git add --force --intent-to-add -- "$file"; fi
        done
        if ! git diff --quiet; then
          git diff --binary >results/course.patch
          echo "Unpack the artifact, run git apply results/course.patch, and commit."
        fi
        [ ! -e results/unresolved.txt ] || fail "Some grades may be wrong. Read the open questions before you upload."
      fi
      exit "${code:-0}"

  after_script:
    - |
      # Move the results into the cache. Without a summary, their grades are from an earlier job, so deliver nothing.
      if [ -d results ]; then
        mkdir -p .cache
        mv results .cache/
        if [ -f .cache/results/summary.md ]; then cp -R .cache/results results; fi
      fi

  artifacts:
    when: always
    access: developer
    expire_in: 30 days
    paths: [results]

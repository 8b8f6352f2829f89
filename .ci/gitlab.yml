# Other projects include this file to grade their Raft. docs/instructors/ci.md shows how.
spec:
  inputs:
    directory:
      description: The folder to grade.
      default: .
    parts:
      description: The parts of the lab to grade, separated by spaces. The default is all.
      default: ''
    lab:
      description: A built-in lab, such as kvraft, or the folder of your own lab. By default, the course file or the graded folder decides.
      default: ''
    course:
      description: A course file in the repository, for the same tests and points as in the final grading. The default is grade.toml in the graded folder or in the root, if it exists.
      default: ''
    seeds:
      description: How often to run each test. By default, the course file or the test decides.
      type: number
      default: 0
    lang:
      description: The report's language.
      options: [en, zh]
      default: en
    stage:
      description: The job's stage.
      default: test
    image:
      description: An image with Go and grade, such as the one from .ci/Containerfile.
      default: golang:1.27
    grader:
      description: The version of grade to install if the image does not contain it.
      default: latest
    repository:
      description: The Git URL of raftlab or of your copy, in which the input grader is a tag, branch or commit. Without it, grade comes from Go's module proxy.
      default: ''
---
grade:
  stage: "$[[ inputs.stage ]]"
  image:
    name: "$[[ inputs.image ]]"
    entrypoint: [""] # the runner needs a shell, but our image's entry point is grade
  variables:
    GOTOOLCHAIN: local
    GRADE_DIRECTORY: "$[[ inputs.directory ]]"
    GRADE_PARTS: "$[[ inputs.parts ]]"
    GRADE_LAB: "$[[ inputs.lab ]]"
    GRADE_COURSE: "$[[ inputs.course ]]"
    GRADE_SEEDS: "$[[ inputs.seeds ]]"
    GRADE_LANG: "$[[ inputs.lang ]]"
    GRADE_VERSION: "$[[ inputs.grader ]]"
    GRADE_REPOSITORY: "$[[ inputs.repository ]]"
  cache:
    key: "grade-$GRADE_VERSION"
    paths: [.cache/grade]
    when: always # most pushes fail a test
  script:
    # A template repository for students may have no code yet. Ignore .cache, which contains downloaded Go modules.
    - |
      if [ -z "$(find "$GRADE_DIRECTORY" -name .cache -prune -o -name '*.go' -print | head -n 1)" ]; then
        echo "There are no Go files yet, so there is nothing to grade."
        exit 0
      fi
    # GitLab only caches files in the project's folder.
    - |
      if ! command -v grade >/dev/null; then
        export GOCACHE="$PWD/.cache/grade/build" GOMODCACHE="$PWD/.cache/grade/modules" GOFLAGS=-modcacherw
        tools=$(mktemp -d)
        export GOBIN="$tools/bin" PATH="$tools/bin:$PATH"
        if [ -n "$GRADE_REPOSITORY" ]; then
          # A private copy on this GitLab needs the job's token. Git sends it to no other server.
          login='!f() { echo username=gitlab-ci-token; echo "password=$CI_JOB_TOKEN"; }; f'
          git -c "credential.$CI_SERVER_URL.helper=$login" clone -q "$GRADE_REPOSITORY" "$tools/raftlab"
          if [ "$GRADE_VERSION" != latest ]; then git -C "$tools/raftlab" checkout -q "$GRADE_VERSION"; fi
          make -C "$tools/raftlab" install
        else
          go run "github.com/raftlab/raftlab/cmd/install@$GRADE_VERSION"
        fi
      fi
    - set -- --lang "$GRADE_LANG" --color never --format junit=junit.xml --format markdown=feedback.md
    # Look for a course file on each run, because it may be added after this job is set up.
    - |
      for file in "$GRADE_DIRECTORY/grade.toml" grade.toml; do
        if [ -z "$GRADE_COURSE" ] && [ -f "$file" ]; then GRADE_COURSE=$file; fi
      done
    - if [ -n "$GRADE_COURSE" ]; then set -- "$@" --course "$GRADE_COURSE"; fi
    - if [ -n "$GRADE_LAB" ]; then set -- "$@" --lab "$GRADE_LAB"; fi
    - if [ "$GRADE_SEEDS" != 0 ]; then set -- "$@" --seeds "$GRADE_SEEDS"; fi
    # GRADE_PARTS is unquoted, so that each part becomes a separate argument.
    - grade $GRADE_PARTS "$@" -- "$(realpath "$GRADE_DIRECTORY")"
  artifacts:
    when: always
    paths: [feedback.md]
    reports:
      junit: junit.xml

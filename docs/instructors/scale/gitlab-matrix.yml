# GitLab CI: eight jobs grade one share each, and a ninth job combines them. Include
# or copy this file in the .gitlab-ci.yml of the private project with your grade.toml,
# submissions/ and tables, such as roster.csv. grade.toml must name the lab, as in lab = "raft".
# Every table in that folder is read, and enrolls the people in it, so keep no others there.
# Each run starts with empty results, so it doesn't know the attempts of earlier runs.
#
# Prefer ../example-course/.gitlab-ci.yml, which grades all labs of a semester and knows
# every attempt. Use this file for a single lab with one deadline, if one job would be too slow.
# Git stores a student's clone only as a link, so delete its .git before you commit it.
# For a private copy of raftlab, add this project to the copy's job token allowlist.
variables:
  GRADE_REPOSITORY: https://github.com/raftlab/raftlab # or the Git URL of your copy
  GRADE_VERSION: main # use a tag or a commit, because all jobs need the same
  GOTOOLCHAIN: local

.grade:
  image: golang:1.26
  before_script:
    - source=$(mktemp -d)
    - |
      # A private copy on this GitLab needs the job's token. Git sends it to no other server.
      login='!f() { echo username=gitlab-ci-token; echo "password=$CI_JOB_TOKEN"; }; f'
      git -c "credential.$CI_SERVER_URL.helper=$login" clone -q "$GRADE_REPOSITORY" "$source"
    - git -C "$source" checkout -q "$GRADE_VERSION"
    - make -C "$source" install

share:
  extends: .grade
  parallel: 8
  timeout: 2h
  retry: 1
  script:
    - |
      # Pass every table in this folder, except for Excel's lock files.
      set -- submissions/
      for file in ./[!~]*.*; do
        case $file in *.[cC][sS][vV] | *.[tT][sS][vV] | *.[xX][lL][sS] | *.[xX][lL][sS][xX] | *.ods) set -- "$@" "$file" ;; esac
      done
      grade batch "$@" --course grade.toml --shard "$CI_NODE_INDEX/$CI_NODE_TOTAL" --out "shard-$CI_NODE_INDEX"
  artifacts:
    when: always
    access: developer
    expire_in: 30 days
    paths:
      - shard-*/

merge:
  extends: .grade
  needs: [share]
  when: always # a share also fails if one of its submissions is "not graded"
  script:
    - |
      # A share that died at its start has no batch.json.
      shares=$(for file in shard-*/batch.json; do dirname "$file"; done)
      grade batch merge --out results --course grade.toml $shares || code=$?
      case $(grade batch merge --out results --json) in *'"missing":'*)
        echo "The results are incomplete, because a share was lost. Run it again." >&2
        exit 1
      esac
      exit "${code:-0}" # 4 if a submission is "not graded"
  artifacts:
    when: always
    access: developer
    paths:
      - results/

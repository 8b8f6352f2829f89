# A reusable workflow with which other repositories grade their code. It wraps .github/actions/grade, which offers
# more inputs.
name: grade
on:
  workflow_call:
    inputs:
      directory:
        description: The folder to grade. The course file is grade.toml in this folder or in the root, if it exists.
        type: string
        default: .
      lab:
        description: A built-in lab, such as kvraft, or a path in the repository, such as ./_lab. Without it, the student's files decide.
        type: string
        default: ''
      parts:
        description: The parts of the lab to grade, separated by spaces. The default is all.
        type: string
        default: ''
      seeds:
        description: How often to run each test. With 0, the test decides.
        type: number
        default: 0
      lang:
        description: The report's language, en or zh.
        type: string
        default: en
      hints:
        description: How many hints to show. This overrides the course file.
        type: number
        default: 2
      fail-on-error:
        description: Fail the job if a test fails.
        type: boolean
        default: true
      grader-repository:
        description: The repository of raftlab, or of your copy.
        type: string
        default: raftlab/raftlab
      grader-ref:
        description: The branch, tag or commit of raftlab to use.
        type: string
        default: main
    outputs:
      exit-code:
        description: The exit code of grade. See grade help exit-codes.
        value: ${{ jobs.grade.outputs.exit-code }}
permissions:
  contents: read
jobs:
  grade:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    outputs:
      exit-code: ${{ steps.grade.outputs.exit-code }}
    steps:
      - uses: actions/checkout@v7
        with:
          path: submission
          persist-credentials: false
      - uses: actions/checkout@v7
        with:
          repository: ${{ inputs.grader-repository }}
          ref: ${{ inputs.grader-ref }}
          path: raftlab
          persist-credentials: false
      # The action would look for the course file and the lab in the workspace, but the repository is in submission/.
      - id: settings
        env:
          DIRECTORY: ${{ inputs.directory }}
          LAB: ${{ inputs.lab }}
        run: |
          course=
          for file in "submission/$DIRECTORY/grade.toml" submission/grade.toml; do
            if [ -z "$course" ] && [ -f "$file" ]; then
              course=$file
            fi
          done
          echo "course=$course" >>"$GITHUB_OUTPUT"
          case $LAB in */*) LAB=submission/$LAB ;; esac
          echo "lab=$LAB" >>"$GITHUB_OUTPUT"
      - id: grade
        uses: ./raftlab/.github/actions/grade
        with:
          directory: submission/${{ inputs.directory }}
          lab: ${{ steps.settings.outputs.lab }}
          parts: ${{ inputs.parts }}
          seeds: ${{ inputs.seeds }}
          lang: ${{ inputs.lang }}
          course: ${{ steps.settings.outputs.course }}
          hints: ${{ inputs.hints }}
          fail-on-error: ${{ inputs.fail-on-error }}
          junit: ${{ runner.temp }}/junit.xml
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: grade
          path: ${{ runner.temp }}/junit.xml
          if-no-files-found: ignore

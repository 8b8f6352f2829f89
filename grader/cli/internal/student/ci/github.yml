# Grades every push. Written by: grade init --ci github
name: grade
on: [push]
permissions:
  contents: read
jobs:
  grade:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      # If you use your own copy of raftlab, write its owner instead: OWNER/raftlab/...
      - uses: raftlab/raftlab/.github/actions/grade@{{.Version}}
        with:
          lang: {{.Lang}}
          lab: {{.Lab}}
{{- if .Directory}}
          directory: {{.Directory}}
{{- end}}
{{- if .Course}}
          course: {{.Course}}
{{- end}}

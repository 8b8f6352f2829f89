# Grades every push. Written by: grade init --ci gitlab
include:
  # If you use your own copy of raftlab, change both URLs.
  # A private copy needs project, ref and file instead of remote: see docs/instructors/ci.md.
  - remote: https://raw.githubusercontent.com/raftlab/raftlab/{{.Version}}/.ci/gitlab.yml
    inputs:
      repository: https://github.com/raftlab/raftlab
      grader: {{.Version}}
      lang: {{.Lang}}
      lab: {{.Lab}}
{{- if .Directory}}
      directory: {{.Directory}}
{{- end}}
{{- if .Course}}
      course: {{.Course}}
{{- end}}

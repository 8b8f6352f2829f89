# Grades every push. Written by: grade init --ci gitlab
include:
  - remote: https://raw.githubusercontent.com/raftlab/raftlab/{{.Version}}/.ci/gitlab.yml
    inputs:
      grader: {{.Version}}
      lang: {{.Lang}}
{{- if .Directory}}
      directory: {{.Directory}}
{{- end}}
{{- if .Course}}
      course: {{.Course}}
{{- end}}

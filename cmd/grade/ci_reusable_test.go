package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// The reusable workflow checks the repository out into a subfolder, so it must find the course file for the action.
func TestReusableWorkflowFindsTheCourseFile(t *testing.T) {
	if _, err := exec.LookPath("bash"); err != nil {
		t.Skip("no bash here")
	}
	workflow := readYAML(t, ".github/workflows/grade.yml")[0]
	steps := make(map[any]any)
	for _, step := range lookup(workflow, "jobs", "grade", "steps").([]any) {
		steps[lookup(step, "id")] = step
	}
	for input, want := range map[string]string{
		"course": "${{ steps.settings.outputs.course }}",
		"lab":    "${{ steps.settings.outputs.lab }}",
		"hints":  "${{ inputs.hints }}",
	} {
		if got := lookup(steps["grade"], "with", input); got != want {
			t.Errorf("the action's input %s is %v", input, got)
		}
	}
	if got := lookup(workflow, "on", "workflow_call", "inputs", "hints", "default"); got != 2 {
		t.Errorf("the default for hints is %v, but it was released as 2", got)
	}

	dir := t.TempDir()
	if err := os.MkdirAll(filepath.Join(dir, "submission", "lab"), 0o777); err != nil {
		t.Fatal(err)
	}
	for _, step := range []struct{ added, lab, want string }{
		{"lab/raft.go", "", "course= lab="},
		{"grade.toml", "kv", "course=submission/grade.toml lab=kv"},
		{"lab/grade.toml", "./_lab", "course=submission/lab/grade.toml lab=submission/./_lab"},
	} {
		write(t, filepath.Join(dir, "submission", step.added), "")
		output := filepath.Join(t.TempDir(), "output")
		cmd := exec.Command("bash", "-ec", lookup(steps["settings"], "run").(string))
		cmd.Dir = dir
		cmd.Env = append(os.Environ(), "DIRECTORY=lab", "LAB="+step.lab, "GITHUB_OUTPUT="+output)
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		b, err := os.ReadFile(output)
		if got := strings.Join(strings.Fields(string(b)), " "); err != nil || got != step.want {
			t.Errorf("with %s: %q, %v, expected %q", step.added, got, err, step.want)
		}
	}
}

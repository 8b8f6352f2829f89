package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// commitAll turns a folder into a Git repository with one commit on the branch main.
func commitAll(t *testing.T, dir string) {
	t.Helper()
	git := exec.Command("sh", "-ec", "git init -qb main; git add .; git -c user.name=a -c user.email=a@example.org commit -qm Add")
	git.Dir = dir
	if out, err := git.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
}

// fakeFork returns the URL of a repository in which "make install" installs the given program as grade.
func fakeFork(t *testing.T, program string) string {
	t.Helper()
	if _, err := exec.LookPath("make"); err != nil {
		t.Skip("no make here")
	}
	dir := t.TempDir()
	write(t, filepath.Join(dir, "Makefile"), "install:\n\tmkdir -p $(GOBIN) && ln -s '"+program+"' $(GOBIN)/grade\n")
	commitAll(t, dir)
	return "file://" + dir
}

func TestTemplatesInstallFromAnyRepository(t *testing.T) {
	join := func(lines any) (script string) {
		for _, line := range lines.([]any) {
			script += line.(string) + "\n"
		}
		return script
	}
	const useGrade = `"$GOBIN/grade" --lab kvraft`
	scripts := []string{
		"command() { false; }\n" + // hides a grade that is already installed
			join(lookup(readYAML(t, ".ci/gitlab.yml")[1], "grade", "script")),
		join(lookup(readYAML(t, "docs/instructors/scale/gitlab-matrix.yml")[0], ".grade", "before_script")) + useGrade,
	}
	for _, job := range []string{"share", "merge"} {
		steps := lookup(readYAML(t, "docs/instructors/scale/github-matrix.yml")[0], "jobs", job, "steps").([]any)
		scripts = append(scripts, lookup(steps[2], "run").(string)+useGrade)
	}

	fork := fakeFork(t, "/bin/echo")
	for _, script := range scripts {
		for version, exists := range map[string]bool{"main": true, "v9.9.9": false} {
			cmd := exec.Command("sh", "-ec", script)
			cmd.Dir = t.TempDir()
			write(t, filepath.Join(cmd.Dir, "raft.go"), "")
			cmd.Env = append(os.Environ(), "GRADE_REPOSITORY="+fork, "GRADE_VERSION="+version, "GRADE_LAB=kvraft",
				"GRADE_DIRECTORY=.", "GOBIN="+t.TempDir(), "TMPDIR="+t.TempDir(), "GIT_ALLOW_PROTOCOL=file", "GOPROXY=off")
			out, err := cmd.CombinedOutput()
			if graded := err == nil && strings.Contains(string(out), "--lab kvraft"); graded != exists {
				t.Errorf("version %s: %v\n%s\n%s", version, err, out, script)
			}
		}
	}
}

func TestFailedJobsSaveTheCache(t *testing.T) {
	if when := lookup(readYAML(t, ".ci/gitlab.yml")[1], "grade", "cache", "when"); when != "always" {
		t.Errorf("GitLab saves the cache when: %v", when)
	}

	byAction := make(map[string]any)
	for _, step := range lookup(readYAML(t, ".github/actions/grade/action.yml")[0], "runs", "steps").([]any) {
		uses, _ := lookup(step, "uses").(string)
		action, _, _ := strings.Cut(uses, "@")
		byAction[action] = step
	}
	restore, save := byAction["actions/cache/restore"], byAction["actions/cache/save"]
	condition, _ := lookup(save, "if").(string)
	if !strings.HasPrefix(condition, "always()") || lookup(save, "with", "path") != lookup(restore, "with", "path") {
		t.Errorf("GitHub restores with %v, and saves with %v", restore, save)
	}
}

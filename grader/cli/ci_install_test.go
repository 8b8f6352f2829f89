package cli

import (
	"net/http"
	"net/http/httptest"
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

// gitLabInstallScript returns the script of the GitLab template, which installs grade and then runs it.
func gitLabInstallScript(t *testing.T) string {
	t.Helper()
	script := "command() { false; }\n" // hides a grade that is already installed
	for _, line := range lookup(readYAML(t, ".ci/gitlab.yml")[1], "grade", "script").([]any) {
		script += line.(string) + "\n"
	}
	return script
}

// installAndGrade runs a template's script with additional environment variables. It reports whether the script ran
// the installed grade, which must be /bin/echo.
func installAndGrade(t *testing.T, script string, env ...string) (graded bool, output []byte) {
	t.Helper()
	cmd := exec.Command("sh", "-ec", script)
	cmd.Dir = t.TempDir()
	write(t, filepath.Join(cmd.Dir, "raft.go"), "")
	cmd.Env = append(os.Environ(), "GRADE_LAB=kvraft", "GRADE_DIRECTORY=.", "GOBIN="+t.TempDir(), "TMPDIR="+t.TempDir(),
		"GOPROXY=off")
	cmd.Env = append(cmd.Env, env...)
	out, err := cmd.CombinedOutput()
	return err == nil && strings.Contains(string(out), "--lab kvraft"), out
}

func TestGitLabTemplateInstallsFromAnyRepository(t *testing.T) {
	script := gitLabInstallScript(t)
	fork := fakeFork(t, "/bin/echo")
	for version, exists := range map[string]bool{"main": true, "v9.9.9": false} {
		graded, out := installAndGrade(t, script, "GRADE_REPOSITORY="+fork, "GRADE_VERSION="+version, "GIT_ALLOW_PROTOCOL=file")
		if graded != exists {
			t.Errorf("version %s: graded is %v, expected %v\n%s\n%s", version, graded, exists, out, script)
		}
	}
}

// servePrivately serves the Git repository in dir on loopback, to the given user with the password "made-up". It
// returns the repository's URL.
func servePrivately(t *testing.T, dir, allowed string) string {
	t.Helper()
	gitDir := filepath.Join(dir, ".git")
	if out, err := exec.Command("git", "-C", gitDir, "update-server-info").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if user, password, _ := r.BasicAuth(); user != allowed || password != "made-up" {
			w.Header().Set("WWW-Authenticate", `Basic realm="Git"`)
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		http.FileServer(http.Dir(gitDir)).ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	return server.URL
}

func TestGitLabTemplateLogsInOnlyToItsOwnServer(t *testing.T) {
	private := servePrivately(t, strings.TrimPrefix(fakeFork(t, "/bin/echo"), "file://"), "gitlab-ci-token")
	script := gitLabInstallScript(t)
	for server, want := range map[string]bool{private: true, "https://gitlab.example.org": false} {
		graded, out := installAndGrade(t, script, "GRADE_REPOSITORY="+private, "GRADE_VERSION=main",
			"CI_SERVER_URL="+server, "CI_JOB_TOKEN=made-up", "no_proxy=127.0.0.1",
			"GIT_TERMINAL_PROMPT=0", "GIT_ASKPASS=", "GIT_CONFIG_GLOBAL="+os.DevNull, "GIT_CONFIG_NOSYSTEM=1")
		if graded != want {
			t.Errorf("job on %s: graded is %v, expected %v\n%s\n%s", server, graded, want, out, script)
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

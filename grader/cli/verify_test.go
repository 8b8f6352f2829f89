package cli

import (
	"bytes"
	"encoding/json"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/internal/dev/tier"
)

// A result saved by the website embeds the source files, so "grade batch verify" must work without the submission's
// folder.
func TestVerifyTakesThePagesFile(t *testing.T) {
	dir := filepath.Join("..", "..", "grader", "testdata", "example-bug")
	res := gradeFolder(t, dir, "^persistence/two_candidates$")
	files := map[string]string{}
	err := filepath.WalkDir(dir, func(p string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		b, err := os.ReadFile(p)
		rel, _ := filepath.Rel(dir, p)
		files[filepath.ToSlash(rel)] = string(b)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}

	// saved writes the result with the given source files, as the website does, and returns the path.
	saved := func(files map[string]string) string {
		b, err := json.Marshal(struct {
			*grader.Result
			Files map[string]string `json:"files"`
		}{res, files})
		if err != nil {
			t.Fatal(err)
		}
		name := filepath.Join(t.TempDir(), "submission.json")
		if err := os.WriteFile(name, b, 0o666); err != nil {
			t.Fatal(err)
		}
		return name
	}

	var out, errs bytes.Buffer
	if code := run([]string{"batch", "verify", saved(files)}, &out, &errs); code != session.ExitPassed ||
		!strings.Contains(out.String(), "every trace hash agrees") {
		t.Errorf("exit code %d\n%s%s", code, &out, &errs)
	}

	for name := range files {
		files[name] = strings.Replace(files[name], "package raft", "package raft\n\n// Another line.", 1)
	}
	files["raft/raft.go"] = strings.Replace(files["raft/raft.go"], "func Make(",
		"func init() { panic(1) }\n\nfunc Make(", 1)
	out.Reset()
	if code := run([]string{"batch", "verify", saved(files)}, &out, &errs); code != session.ExitFailed {
		t.Errorf("altered files: exit code %d\n%s%s", code, &out, &errs)
	}

	if code := run([]string{"batch", "verify", saved(map[string]string{"../x.go": ""})}, &out, &errs); code != session.ExitUsage || !strings.Contains(errs.String(), "not a path inside a folder") {
		t.Errorf("a path out of the folder: exit code %d\n%s", code, &errs)
	}
}

// Without --lab, grade batch verify must use the lab that the result names.
func TestVerifyTakesTheLabOfTheResult(t *testing.T) {
	tier.Long(t)
	dir := writeCorrectServices(t)
	var out, errs bytes.Buffer
	if code := run([]string{"--json", "--lab", "kv", "--run", "^service/basic$", "--seeds", "1", dir}, &out, &errs); code != session.ExitPassed {
		t.Fatalf("exit code %d\n%s%s", code, &out, &errs)
	}

	file := filepath.Join(t.TempDir(), "result.json")
	if err := os.WriteFile(file, out.Bytes(), 0o666); err != nil {
		t.Fatal(err)
	}
	out.Reset()
	if code := run([]string{"batch", "verify", file, dir}, &out, &errs); code != session.ExitPassed ||
		!strings.Contains(out.String(), "every trace hash agrees") {
		t.Errorf("exit code %d\n%s%s", code, &out, &errs)
	}
}

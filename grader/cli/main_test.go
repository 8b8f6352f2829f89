package cli

import (
	"cmp"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/cli/internal/student"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/dev/golden"
	"github.com/raftlab/raftlab/internal/dev/tier"
)

var update = golden.Update

// TestMain puts the test binary into PATH under the name grade, so that tests can run it as the command.
func TestMain(m *testing.M) {
	testscript.Main(m, map[string]func(){"grade": func() {
		batch.ModuleDir = session.ModuleDir()
		dir, _ := os.Getwd()
		student.EvidenceScope = cmp.Or(os.Getenv("WORK"), dir) // testscript sets WORK to the script's folder
		Main()
	}})
}

// linkCommand creates a symbolic link named grade in dir, and returns its path. The link points to the test binary,
// which acts as the command when it is started under that name.
func linkCommand(t *testing.T, dir string) string {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	command := filepath.Join(dir, "grade")
	if err := os.Symlink(self, command); err != nil {
		t.Fatal(err)
	}
	return command
}

func TestLanguageFollowsFlagThenLocale(t *testing.T) {
	for _, c := range []struct {
		args string
		env  map[string]string
		want string
	}{
		{"", nil, "en"},
		{"", map[string]string{"LANG": "zh_CN.UTF-8"}, "zh"},
		{"", map[string]string{"LANG": "zh_CN.UTF-8", "LC_ALL": "C"}, "en"},
		{"", map[string]string{"LANG": "de_DE.UTF-8", "LC_MESSAGES": "zh_TW.UTF-8"}, "zh"},
		{"list --lang en", map[string]string{"LANG": "zh_CN.UTF-8"}, "en"},
		{"--lang=zh list", nil, "zh"},
		{"--lang", nil, "en"},
	} {
		for _, name := range []string{"LC_ALL", "LC_MESSAGES", "LANG"} {
			t.Setenv(name, c.env[name])
		}
		if got := session.New(strings.Fields(c.args), io.Discard, io.Discard).Lang; got != c.want {
			t.Errorf("%q with %v: %s, expected %s", c.args, c.env, got, c.want)
		}
	}
}

// gradeFolder runs the matching tests once on the Raft in a folder.
func gradeFolder(t *testing.T, dir, match string) *grader.Result {
	t.Helper()
	tier.Long(t)
	lab, err := grader.OpenLab("raft")
	if err != nil {
		t.Fatal(err)
	}
	program, err := explain.Build(t.Context(), lab, submission.Source{Dir: dir}, build.Options{ModuleDir: session.ModuleDir()})
	if err != nil {
		t.Fatal(err)
	}
	defer program.Close()

	res, err := grader.Grade(t.Context(), program, grader.Spec{Match: regexp.MustCompile(match), Seeds: 1},
		grader.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return res
}

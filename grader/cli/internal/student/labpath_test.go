package student

import (
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
)

// initAllLabs changes to a temporary folder, and creates the folder of each lab in it.
func initAllLabs(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, l := range labPath {
		c := &Commands{Session: &session.Session{Lang: "en", Lab: l.name, Stdout: io.Discard}}
		if err := c.init(l.folder); err != nil {
			t.Fatal(err)
		}
	}
}

func TestANewFolderHasItsHandout(t *testing.T) {
	initAllLabs(t)
	read := func(name string) string {
		text, err := os.ReadFile(name)
		if err != nil {
			t.Error(err)
		}
		return string(text)
	}
	localLink := regexp.MustCompile(`\]\(([^):#]+)[)#]`)
	copyCommand := regexp.MustCompile(`cp (\S+) (\S+)`)

	for _, l := range labPath {
		for lang, readme := range map[string]string{"en": "README.md", "zh": "README.zh.md"} {
			if !strings.Contains(read(filepath.Join(l.folder, readme)), "]("+handoutFile(l.name, lang)+")") {
				t.Errorf("%s: %s doesn't link to the handout", l.name, readme)
			}

			handout := read(filepath.Join(l.folder, handoutFile(l.name, lang)))
			for _, m := range localLink.FindAllStringSubmatch(handout, -1) {
				read(filepath.Join(l.folder, "handout", m[1]))
			}
			if !strings.Contains(handout, "cd "+l.folder) {
				t.Errorf("%s, %s: the handout doesn't use the folder %s", l.name, lang, l.folder)
			}
			for _, m := range copyCommand.FindAllStringSubmatch(handout, -1) {
				if found, _ := filepath.Glob(filepath.Join(l.folder, m[1])); found == nil {
					t.Errorf("%s, %s: %q finds no files", l.name, lang, m[0])
				}
			}
		}
	}
}

func TestAFullScoreNamesTheNextLab(t *testing.T) {
	initAllLabs(t)
	for _, test := range []struct{ lab, args, want string }{
		{"", "mylab", "Next lab: grade init --lab kv mykv"},
		{"", "mylab/raft", "Next lab: grade init --lab kv mykv"},
		{"", "mykv", "Next lab: grade init --lab lock mylock"},
		{"", "mylock", "Next lab: grade init --lab kvlock mykvlock"},
		{"kvsrv", "mykvlock", "Next lab: grade --lab kvlock mykvlock"},
		{"", "mykvlock", "Next lab: grade init --lab shardkv myshards"},
		{"", "myshards", "You have finished the last lab."},
		{"raft", "mykv", "Next lab: grade --lab kv mykv"},
		{"", "election mylab", ""},
		{"", "election/initial mylab", ""},
	} {
		c := &Commands{Session: &session.Session{Lang: "en", Lab: test.lab, Stderr: io.Discard}}
		g := &grading{}
		if err := c.readArgs(g, strings.Fields(test.args)); err != nil {
			t.Fatal(err)
		}
		if got := strings.TrimSpace(c.nextLabLine(g, &grader.Result{Status: grader.Passed})); got != test.want {
			t.Errorf("%+v: got %q", test, got)
		}
		if got := c.nextLabLine(g, &grader.Result{Status: grader.Failed}); got != "" {
			t.Errorf("%+v: got %q after a failure", test, got)
		}
	}
}

func TestInitRefusesAnEmptyFolderName(t *testing.T) {
	if err := new(Commands).checkEmpty(""); err == nil {
		t.Error("the name was accepted")
	}
}

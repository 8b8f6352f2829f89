package student

import (
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/labs"
)

// initLabs runs "grade init" on dir for each of the labs.
func initLabs(t *testing.T, dir string, names ...string) {
	t.Helper()
	for _, name := range names {
		c := &Commands{Session: &session.Session{Lang: "en", Lab: name, Stdout: io.Discard}}
		if err := c.init(dir); err != nil {
			t.Fatal(err)
		}
	}
}

func TestAFolderHasTheHandoutsOfItsLabs(t *testing.T) {
	t.Chdir(t.TempDir())
	initLabs(t, "all", labs.Path...)
	read := func(name string) string {
		text, err := os.ReadFile(name)
		if err != nil {
			t.Error(err)
		}
		return string(text)
	}
	localLink := regexp.MustCompile(`\]\(([^):#]+)[)#]`)

	for _, lab := range append([]string{"kvlock"}, labs.Path...) {
		initLabs(t, lab, lab)
		folders := []string{lab}
		if slices.Contains(labs.Path, lab) {
			folders = append(folders, "all")
		}
		for lang, readme := range map[string]string{"en": "README.md", "zh": "README.zh.md"} {
			if !strings.Contains(read(filepath.Join(lab, readme)), "]("+handoutFile(lab, lang)+")") {
				t.Errorf("%s: %s doesn't link to the handout", lab, readme)
			}
			for _, dir := range folders {
				handout := read(filepath.Join(dir, handoutFile(lab, lang)))
				for _, m := range localLink.FindAllStringSubmatch(handout, -1) {
					read(filepath.Join(dir, "handout", m[1]))
				}
			}
		}
	}
}

func TestAFullScoreNamesTheNextLab(t *testing.T) {
	t.Chdir(t.TempDir())
	for i, name := range []string{"first", "second", "third", "all"} {
		initLabs(t, name, labs.Path[:i+1]...)
	}
	initLabs(t, "mit", "kvlock")
	initLabs(t, "both", "kvlock", "kv")
	initLabs(t, "own", "raft")
	mustSucceed(t, os.RemoveAll("own/raftapi"))

	for _, test := range []struct{ lab, args, want string }{
		{"", "first", "grade init --lab kv first"},
		{"", "first/raft", "grade init --lab kv first"},
		{"", "second", "grade init --lab lock second"},
		{"", "third", "grade init --lab shardkv third"},
		{"", "all", "the last lab"},
		{"", "all/rsm", "the last lab"},
		{"raft", "second", "grade --lab kv second"},
		{"", "all/kv", "grade --lab lock all"},
		{"kv", "both", "grade init --lab lock both"},
		{"", "own", "grade init --lab kv mykv"},
		{"", "mit", ""},
		{"kvsrv", "all", ""},
		{"", "election first", ""},
		{"", "election/initial first", ""},
	} {
		c := &Commands{Session: &session.Session{Lang: "en", Lab: test.lab, Stderr: io.Discard}}
		g := &grading{}
		if err := c.readArgs(g, strings.Fields(test.args)); err != nil {
			t.Fatal(err)
		}
		got, isLast := c.nextLab(g)
		if isLast {
			got = "the last lab"
		}
		if got != test.want {
			t.Errorf("%+v: got %q", test, got)
		}
		if e := c.endingOf(g, nil, &grader.Result{Status: grader.Failed}, 0, gradeCommand); e.notes != "" || e.next != nil {
			t.Errorf("%+v: got %+v after a failure", test, e)
		}
	}
}

func TestInitRefusesAnEmptyFolderName(t *testing.T) {
	c := &Commands{Session: &session.Session{Lang: "en"}}
	if err := c.checkEmpty("", "grade init"); err == nil {
		t.Error("the name was accepted")
	}
}

// grade prints commands such as "grade watch PART". They must select that part, even if a package has its name.
func TestAPrintedPartIsNeverTakenForAPackage(t *testing.T) {
	t.Chdir(t.TempDir())
	initLabs(t, "all", labs.Path...)
	for _, name := range labs.Path {
		for _, part := range sharedLab(name).Parts {
			for _, dir := range []string{part.Name, filepath.Join("all", part.Name)} {
				mustSucceed(t, os.MkdirAll(dir, 0o777))
			}
		}
	}

	check := func(folder ...string) {
		for _, name := range labs.Path {
			part := sharedLab(name).Parts[0].Name
			c := &Commands{Session: &session.Session{Lang: "en", Lab: name, Stderr: io.Discard}}
			g := &grading{}
			err := c.readArgs(g, append([]string{part}, folder...))
			if err != nil || !slices.Equal(g.spec.Parts, []string{part}) || g.dir != strings.Join(folder, "") {
				t.Errorf("%s %s %v: got the parts %v in %q, and the error %v", name, part, folder, g.spec.Parts, g.dir, err)
			}
		}
	}
	check("all")
	t.Chdir("all")
	check()
}

package student

import (
	"path/filepath"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
)

// A test's full name selects only that test, even if it is a prefix of another test's name.
func TestRunPattern(t *testing.T) {
	lab, err := grader.OpenLab("raft")
	if err != nil {
		t.Fatal(err)
	}

	for _, c := range []struct {
		run, name string
		want      bool
	}{
		{"compaction/install", "compaction/install", true},
		{"compaction/install", "compaction/install_crash", false},
		{"3D/install", "compaction/install", true},
		{"Install", "compaction/install_crash", true},
		{"^compaction/", "compaction/install", true},
		{"^compaction/", "election/initial", false},
	} {
		re, err := compileRunPattern(lab, c.run)
		if err != nil {
			t.Fatal(err)
		}
		if got := re.MatchString(c.name); got != c.want {
			t.Errorf("--run %s matches %s: %v", c.run, c.name, got)
		}
	}
}

func TestOnlyAMatchingPatternIsSuggested(t *testing.T) {
	lab, err := grader.OpenLab("raft")
	if err != nil {
		t.Fatal(err)
	}

	c := &Commands{Session: new(session.Session)}
	for word, want := range map[string]string{
		"TestInitial":                    c.DidYouMean("--run TestInitial"),
		"TestNope":                       "",
		"persistence/figure8_unreliable": c.DidYouMean("--run partition/figure8_unreliable"),
		"labs/basic":                     "",
	} {
		if got := c.suggest(lab, word); got != want {
			t.Errorf("%s: got %q, want %q", word, got, want)
		}
	}
}

// A suggested command must not name a folder in a way that reads as a part or a flag.
func TestSuggestedFolder(t *testing.T) {
	lab, err := grader.OpenLab("raft")
	if err != nil {
		t.Fatal(err)
	}

	for dir, want := range map[string]string{
		"mine": "mine", "A": "./A", "3A": "./3A", "election": "./election", "-x": "./-x", "./A": "./A", "A/raft": "A/raft",
	} {
		g := &grading{lab: lab, courseDir: dir}
		if got := filepath.ToSlash(g.withFlags("grade")); got != "grade "+want {
			t.Errorf("the folder %s is suggested as %q, want %q", dir, got, "grade "+want)
		}
	}
}

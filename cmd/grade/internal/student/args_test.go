package student

import (
	"testing"

	"github.com/raftlab/raftlab/grader"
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

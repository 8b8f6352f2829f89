package grader

import (
	"io/fs"
	"reflect"
	"testing"
	"testing/fstest"
)

// A custom lab that asks for the same Go packages as a built-in lab borrows that lab's adapters, the code that
// connects a submission to the simulator. The table maps arguments of lab() to the matching built-in lab.
func TestLabWithBuiltInPackagesGetsTheirAdapters(t *testing.T) {
	for arguments, name := range map[string]string{
		`packages = ["raft"]`:                                "raft",
		`packages = ["raft"], extends = "raft"`:              "raft",
		`packages = ["kv", "raft"], extends = "kv"`:          "kv",
		`packages = ["raft", "kv"], model = "kv"`:            "kv",
		`packages = ["kvsrv"], model = "kv", extends = "kv"`: "kvsrv",
	} {
		lab, err := ReadLab(fstest.MapFS{
			"lab.star": {Data: []byte(`lab(name = "ours", parts = ["a.star"], ` + arguments + `)`)},
			"a.star":   {Data: []byte("part('a', points = 1)\ndef idle(c):\n    'Nothing happens.'\ntest(idle, title = 'idle')\n")},
		})
		if err != nil {
			t.Fatal(arguments, err)
		}
		builtin, err := OpenLab(name)
		if err != nil {
			t.Fatal(err)
		}

		describe := func(l *Lab) []any {
			adapter, err := fs.ReadFile(l.Submission().Files, "adapter/2025.go.txt")
			return []any{adapter, err, l.Packages, l.Service.Model}
		}
		if !reflect.DeepEqual(describe(lab), describe(builtin)) {
			t.Errorf("a lab with %s doesn't grade the same code as the lab %s", arguments, name)
		}
	}
}

func TestAFailedRunIsNotCheckedForRaces(t *testing.T) {
	lab, err := OpenLab("raft")
	if err != nil {
		t.Fatal(err)
	}
	lab.Races = []string{"election/initial"}

	for _, c := range []struct {
		status  Status
		mistake string
		want    int
	}{{Passed, "", 1}, {Failed, "", 0}, {Failed, "vote-unsaved", 1}} {
		listed := TestResult{Part: "election", Name: "initial", Runs: []RunResult{{Status: c.status}}, Mistake: c.mistake}
		other := TestResult{Part: "election", Name: "reelection", Runs: []RunResult{{Status: Passed}}}
		if got := lab.raceTests(&Result{Parts: []PartResult{{Tests: []TestResult{listed, other}}}}); len(got) != c.want {
			t.Errorf("%+v: got %d tests", c, len(got))
		}
	}
}

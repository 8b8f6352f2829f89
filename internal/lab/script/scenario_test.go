package script_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/internal/sim"
)

const sampleScenario = `def run(c):
    """What it does."""
    c.cut(1, 2)
    c.sleep(40 + ms)

scenario(run, seed = 9, servers = 5, net = link(min = ms, max = 9000000, loss = 0.1), snapshot_every = 3, preempt = 1, breaks = "Election Safety")
`

func TestScenarioFileHasSettings(t *testing.T) {
	lab, test, err := script.LoadScenario("w.star", []byte(sampleScenario))
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		field     string
		got, want any
	}{
		{"Scenario.Seed", test.Scenario.Seed, uint64(9)},
		{"Scenario.Breaks", string(test.Scenario.Breaks), "Election Safety"},
		{"Servers", test.Servers, 5},
		{"Config.SnapshotEvery", test.Config.SnapshotEvery, 3},
		{"Config.Preempt", test.Config.Preempt, 1},
		{"Link.Loss", test.Link.Loss, 0.1},
		{"Doc", test.Doc, "What it does."},
		{"Part.Name", test.Part.Name, "scenario"},
		{"Name", test.Name, "run"},
	} {
		if diff := cmp.Diff(c.want, c.got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", c.field, diff)
		}
	}

	if len(lab.Parts) != 1 {
		t.Fatalf("got %d parts, want 1", len(lab.Parts))
	}
	if first := lab.Parts[0].Tests[0]; first != test {
		t.Errorf("Parts[0].Tests[0] = %p, want the returned test %p", first, test)
	}
}

// LinkText must round-trip, so that a saved scenario uses the same network settings as the test that failed.
func TestLinksAreWrittenAsCode(t *testing.T) {
	changed := sim.CourseReordering
	changed.Dup = 0.5
	for _, l := range []sim.Link{sim.Reliable, sim.Unreliable, sim.LongReordering, sim.CourseUnreliable, sim.CourseReordering, changed} {
		file := "def run(c):\n    pass\n\nscenario(run, seed = 1, net = " + script.LinkText(l) + ")\n"
		_, test, err := script.LoadScenario("w.star", []byte(file))
		if err != nil {
			t.Fatal(err)
		}
		if test.Link != l {
			t.Errorf("%s: got %+v, want %+v", script.LinkText(l), test.Link, l)
		}
	}
}

func TestScenarioErrors(t *testing.T) {
	const def = "def run(c):\n    pass\n\n"
	for _, x := range []struct{ name, src, want string }{
		{"empty", "", "expected a call of scenario(function, seed = N, servers = 3, ...), found none: is this a " +
			"file that grade hunt wrote?"},
		{"too long", strings.Repeat("#", script.MaxScenarioSize+1), "expected a scenario file of at most 1048576 " +
			"bytes, found 1048577"},
		{"syntax", "def run(c", "scenario.star:1:10: got end of file"},
		{"a lab's file", `part("p")`, "undefined: part"},
		{"loads another", "load(\"x.star\", \"x\")\n" + def + "scenario(run, seed = 1)", "a scenario file stands " +
			"alone: it cannot load another"},
		{"two", def + "scenario(run, seed = 1)\nscenario(run, seed = 2)", "scenario.star:5:9: expected one call " +
			"of scenario(...), found a second"},
		{"no seed", def + "scenario(run)", "missing argument for seed"},
		{"a large seed", def + "scenario(run, seed = 18446744073709551616)", "expected a seed of 64 bits, found " +
			"18446744073709551616"},
		{"a negative seed", def + "scenario(run, seed = -1)", "expected a seed of 64 bits, found -1"},
		{"no function", "scenario(3, seed = 1)", "got int, want function"},
		{"two arguments", "def run(a, b):\n    pass\nscenario(run, seed = 1)", "expected a function of one " +
			"argument, the cluster; run takes 2"},
		{"no servers", def + "scenario(run, seed = 1, servers = 0)", "servers, found 0"},
		{"many servers", def + "scenario(run, seed = 1, servers = 1000)", "servers, found 1000"},
		{"preempt", def + "scenario(run, seed = 1, preempt = 5)", "preempt is 0, 1, 2, 3 or 4, found 5"},
		{"snapshots", def + "scenario(run, seed = 1, snapshot_every = -1)", "snapshot_every is a number of " +
			"commands, found -1"},
		{"a property", def + `scenario(run, seed = 1, breaks = "Peace")`,
			`no property is named "Peace": see docs/lab-authors/properties.md`},
		{"endless", "def f():\n    while True:\n        pass\nf()", "too many steps"},
	} {
		_, _, err := script.LoadScenario("w.star", []byte(x.src))
		var e *script.Error
		if !errors.As(err, &e) || !strings.Contains(e.Pos+": "+e.Msg, x.want) {
			t.Errorf("%s: got %v, expected an error with %q", x.name, err, x.want)
		}
	}
}

// FuzzLoadScenario checks that loading any file either succeeds or returns an *Error. It skips inputs with the
// operators * and <<, because Starlark limits steps but not memory, and "x" * 1000000000 takes only a few steps.
func FuzzLoadScenario(f *testing.F) {
	f.Add(sampleScenario)
	f.Add("load(\"x.star\", \"x\")\ndef run(c):\n    pass\nscenario(run, seed = 1)")
	f.Add("scenario(lambda c: c.crash(0), seed = 1)")
	f.Add("[scenario(f, seed = s) for s in range(2)]")

	f.Fuzz(func(t *testing.T, src string) {
		if len(src) > 1<<12 || strings.Contains(src, "*") || strings.Contains(src, "<<") {
			return
		}

		lab, test, err := script.LoadScenario("w.star", []byte(src))
		if err != nil {
			var e *script.Error
			if !errors.As(err, &e) || e.Msg == "" || lab != nil || test != nil {
				t.Fatalf("got %v, %v and the error %#v, expected only an error with words", lab, test, err)
			}
			return
		}
		if test.Servers < 1 {
			t.Fatalf("Servers = %d, want at least 1", test.Servers)
		}
		if test.Seeds != 1 {
			t.Fatalf("Seeds = %d, want 1", test.Seeds)
		}
		if test.Scenario == nil {
			t.Fatal("Scenario = nil, want a scenario")
		}
		if test.TimeLimit <= 0 || test.TimeLimit > 3600*sim.Second {
			t.Fatalf("TimeLimit = %v, want more than 0 and at most %v", test.TimeLimit, 3600*sim.Second)
		}

		// Loading the same text again must give the same scenario.
		_, again, err := script.LoadScenario("w.star", []byte(src))
		if err != nil {
			t.Fatalf("second load: got the error %v, want none", err)
		}
		if *again.Scenario != *test.Scenario {
			t.Errorf("second load: Scenario = %+v, want %+v", *again.Scenario, *test.Scenario)
		}
		if again.Servers != test.Servers {
			t.Errorf("second load: Servers = %d, want %d", again.Servers, test.Servers)
		}
		if again.Link != test.Link {
			t.Errorf("second load: Link = %+v, want %+v", again.Link, test.Link)
		}
		if again.Name != test.Name {
			t.Errorf("second load: Name = %q, want %q", again.Name, test.Name)
		}
	})
}

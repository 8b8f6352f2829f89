package script_test

import (
	"errors"
	"math"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/labs"
)

func TestBuiltInLabsAreValid(t *testing.T) {
	for _, name := range labs.Names {
		t.Run(name, func(t *testing.T) {
			files, _ := labs.Named(name)
			l, err := script.Load(files, labs.Named)
			if err != nil {
				t.Fatal(err)
			}

			sum := 0.0
			for _, p := range l.Parts {
				for _, x := range p.Tests {
					sum += x.Points
					if x.Title.Zh == x.Title.En || (x.Doc == "" && !strings.Contains(x.Pos, "star")) {
						t.Errorf("%s/%s: expected a title in English and Chinese", p.Name, x.Name)
					}
					if l.Source(x.Pos) == "" {
						t.Errorf("%s/%s: no source at %s", p.Name, x.Name, x.Pos)
					}
				}
			}

			want := 100.0
			// The sum includes the parts of all course years. For shardkv it exceeds 100, because its parts differ
			// between years.
			if name == "shardkv" {
				want = 140
			}
			if math.Abs(sum-want) > 0.001 {
				t.Errorf("the tests' points add up to %g, expected %g", sum, want)
			}
		})
	}
}

// Every mistake in a lab is reported with its source position. Each case has a name, the contents of lab.star and
// p.star, and the expected position and message.
func TestLabErrors(t *testing.T) {
	const head = "part(\"p\", points = 10)\ndef t(c):\n    pass\n"
	const strike = head + "test(t)\ndef hit(c, step): pass\n"
	const withStrikes = `lab(name="x", parts=["p.star"], strikes="p.star")`

	for _, x := range []struct{ name, lab, part, pos, msg string }{
		{"no call of lab", ``, ``, "lab.star", "expected a call of lab"},
		{"syntax", `lab(`, ``, "lab.star:1:5", "got end of file"},
		{"missing part", `lab(name="x", parts=["q.star"])`, ``, "q.star", "no such file"},
		{"outside", `lab(name="x", parts=["../q.star"])`, ``, "../q.star", "inside the lab's folder"},
		{"not star", `lab(name="x", parts=["q.txt"])`, ``, "q.txt", ".star file"},
		{"twice", "lab(name=\"x\", parts=[\"p.star\"])\nlab(name=\"y\", parts=[\"p.star\"])", ``, "lab.star:2:4",
			"called before"},
		{"no part", `lab(name="x", parts=["p.star"])`, ``, "p.star", "expected one call of part"},
		{"no year", `lab(name="x", parts=["p.star"])`, head + "test(t, since=25)", "p.star:4:5", "are years"},
		{"years reversed", `lab(name="x", parts=["p.star"])`, head + "test(t, since=2025, until=2024)", "p.star:4:5",
			"is later than"},
		{"no test", `lab(name="x", parts=["p.star"])`, `part("p")`, "p.star", "has no test"},
		{"test before part", `lab(name="x", parts=["p.star"])`, "def t(c): pass\ntest(t)", "p.star:2:5",
			"before part"},
		{"two arguments", `lab(name="x", parts=["p.star"])`, "part(\"p\")\ndef t(c, d): pass\ntest(t)", "p.star:3:5",
			"one argument"},
		{"servers", `lab(name="x", parts=["p.star"])`, head + "test(t, servers = 99)", "p.star:4:5",
			"1 to 9 servers"},
		{"seeds", `lab(name="x", parts=["p.star"])`, head + "test(t, seeds = 0)", "p.star:4:5", "seeds"},
		{"holds", `lab(name="x", parts=["p.star"])`, head + "test(t, hold_every = -1)", "p.star:4:5", "hold_every"},
		{"loss", `lab(name="x", parts=["p.star"])`, head + "test(t, net = link(loss = 2.0))", "p.star:4:19",
			"probability"},
		{"net", `lab(name="x", parts=["p.star"])`, head + "test(t, net = 3)", "p.star:4:5", "link(...)"},
		{"unknown", `lab(name="x", parts=["p.star"])`, head + "tset(t)", "p.star:4:1", "undefined: tset"},
		{"same name", `lab(name="x", parts=["p.star"])`, head + "test(t)\ntest(t)", "p.star:5:5",
			"two tests named t"},
		{"points", `lab(name="x", parts=["p.star"])`, head + "test(t, points = 7)", "p.star", "add up to 7"},
		{"negative points", `lab(name="x", parts=["p.star"])`, head + "test(t, points = -1)", "p.star:4:5", "points"},
		{"endless", `lab(name="x", parts=["p.star"])`, "l = []\nwhile True:\n    l.clear()\n", "p.star",
			"too many steps"},
		{"circle", `lab(name="x", parts=["p.star"])`, "load(\"p.star\", \"x\")", "p.star", "cycle"},
		{"no strike", `lab(name="x", parts=["p.star"], strikes="p.star")`, head + "test(t)", "p.star", "call of on_wrong_step"},
		{"strike not named", `lab(name="x", parts=["p.star"])`, strike + `on_wrong_step(hit, ["log-gap"])`, "lab.star",
			"lab(strikes ="},
		{"rule", withStrikes, strike + `on_wrong_step(hit, ["gap"])`, "p.star:6:14", `found "gap"`},
		{"strike without step", withStrikes, strike + `on_wrong_step(t, ["log-gap"])`, "p.star:6:14", "two arguments"},
		{"strike twice", withStrikes, strike + "on_wrong_step(hit, [])\non_wrong_step(hit, [])", "p.star:7:14", "its own name"},
		{"title", `lab(name="x", parts=["p.star"], title = {"zh": "x"})`, head + "test(t)", "lab.star:1:4",
			"text(en, zh)"},
	} {
		_, err := script.Load(fstest.MapFS{"lab.star": {Data: []byte(x.lab)}, "p.star": {Data: []byte(x.part)}},
			labs.Named)
		var e *script.Error
		if !errors.As(err, &e) {
			t.Errorf("%s: %v, expected a *script.Error", x.name, err)
			continue
		}
		if !strings.HasPrefix(e.Pos, x.pos) || !strings.Contains(e.Msg, x.msg) {
			t.Errorf("%s: %q at %q, expected %q at %q", x.name, e.Msg, e.Pos, x.msg, x.pos)
		}
	}
}

// The test "new" replaces two removed tests, so their names stand for it.
func TestRemovedTestsKeepTheirNames(t *testing.T) {
	load := func(more string) *script.Test {
		files := fstest.MapFS{
			"lab.star": {Data: []byte(`lab(name = "own", parts = ["p.star"]` + more + `)`)},
			"p.star": {Data: []byte(`part("p", points = 10)
test(lambda c: None, name = "other")
test(lambda c: None, name = "new", replaces = ["p/a", "p/b"])`)},
		}
		lab, err := script.Load(files, labs.Named)
		if err != nil {
			t.Fatal(err)
		}
		for _, x := range lab.Parts[0].Tests {
			if x.Name == "new" {
				return x
			}
		}
		return nil
	}

	if load(`, drop = ["p/a"]`) != nil {
		t.Error("p/new was not dropped")
	}
	if got := load(`, points = {"p/a": 5, "p/b": 2}`).Points; got != 7 {
		t.Errorf("got %g points, expected 7", got)
	}
}

// A lab can reuse the parts of any built-in lab, including parts that load files from yet another lab.
func TestPartsOfBuiltInLabsCanBeReused(t *testing.T) {
	for _, name := range labs.Names {
		files, _ := labs.Named(name)
		base, err := script.Load(files, labs.Named)
		if err != nil {
			t.Fatal(err)
		}

		var parts []string
		for _, p := range base.Parts {
			parts = append(parts, `"`+name+"/"+p.File+`"`)
		}
		src := `lab(name = "own", extends = "` + name + `", parts = [` + strings.Join(parts, ", ") + `])`
		if _, err := script.Load(fstest.MapFS{"lab.star": {Data: []byte(src)}}, labs.Named); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

package script_test

import (
	"fmt"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/labs"
)

// A part's 12 points are divided among the tests that exist in the chosen course year (edition). Each case has extra
// arguments for lab(), a year, and the expected points of each test.
func TestTestsOfAYearShareThePoints(t *testing.T) {
	const part = `
part("p", points = 12)
def t(c): pass
test(t, name = "always")
test(t, name = "old", until = 2023)
test(t, name = "new", since = 2025)
test(t, name = "once", since = 2025, until = 2025, replaces = ["p/old"])
`
	for _, c := range []struct{ overrides, edition, want string }{
		{"", "", "always:3 old:3 new:3 once:3"},
		{"", "no-disk", "always:6 old:6"},
		{"", "6.5840-2023", "always:6 old:6"},
		{"", "6.5840-2024", "always:12"},
		{"", "6.5840-2025", "always:4 new:4 once:4"},
		{"", "6.5840-2026", "always:6 new:6"},
		{"", "raftlab", "always:6 new:6"},
		{`drop = ["p/old"]`, "6.5840-2023", "always:6"},
		{`drop = ["p/old"], points = {"p/new": 1}`, "6.5840-2026", "always:6 new:1"},
		{`drop = ["p/old"]`, "6.5840-2025", "always:4 new:4"},
		{`points = {"p/old": 1}`, "6.5840-2025", "always:4 new:4 once:1"},
		{`points = {"p": 30}`, "6.5840-2025", "always:10 new:10 once:10"},
	} {
		lab, err := script.Load(fstest.MapFS{
			"lab.star": {Data: []byte(`lab(name = "x", parts = ["p.star"], ` + c.overrides + ")")},
			"p.star":   {Data: []byte(part)},
		}, labs.Named)
		if err != nil {
			t.Fatal(err)
		}

		var points []string
		for _, test := range lab.ForEdition(c.edition).Parts[0].Tests {
			points = append(points, fmt.Sprintf("%s:%g", test.Name, test.Points))
		}
		if got := strings.Join(points, " "); got != c.want {
			t.Errorf("edition %q with %q: got %s, want %s", c.edition, c.overrides, got, c.want)
		}
	}
}

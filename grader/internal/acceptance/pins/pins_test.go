package pins

import (
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/internal/sim"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// edited returns the files after one replacement.
func edited(t *testing.T, files map[string]string, old, replacement string) fstest.MapFS {
	t.Helper()
	fsys, found := make(fstest.MapFS), false
	for name, text := range files {
		found = found || strings.Contains(text, old)
		fsys[name] = &fstest.MapFile{Data: []byte(strings.Replace(text, old, replacement, 1))}
	}
	if !found {
		t.Fatalf("no file contains %q", old)
	}
	return fsys
}

func TestGoCodeIgnoresOnlyWording(t *testing.T) {
	files := map[string]string{"check/a_test.go": "package check\nvar inTest int", "check/sub/a.go": `package check
import "i18n"
var rows = []row{{"key", "内存", headline("Deadlock", "死锁"), "some words"}}
func f(votes int) {
	// a comment
	if votes >= 2 { fail(Safety, i18n.Sprintf("%d votes", "%d 票", votes)) }
}`}
	before := must(GoCode(edited(t, files, "", ""), "check"))
	for _, c := range []struct {
		old, new string
		changes  bool
	}{
		{">= 2", "> 2", true},
		{">= 2", ">= 3", true},
		{"Safety", "Liveness", true},
		{`"key"`, `"other"`, true},
		{"a comment", "two\n// lines", false},
		{`i18n.Sprintf("%d votes", "%d 票", votes)`, `sentence.New("few", "few", "少")`, false},
		{"votes)) }", "votes),\n)\n}", false},
		{`"内存"`, `"存储"`, false},
		{`"Deadlock"`, `"Stuck"`, false},
		{`"some words"`, `"more and " + "other words"`, false},
		{`import "i18n"`, `import "sentence"`, false},
		{"inTest", "other", false},
	} {
		if got := must(GoCode(edited(t, files, c.old, c.new), "check")) != before; got != c.changes {
			t.Errorf("%q instead of %q changes the hash: %t, expected %t", c.new, c.old, got, c.changes)
		}
	}
}

func TestAnEditOfAScriptAffectsTheTestsThatReachIt(t *testing.T) {
	files := map[string]string{
		"kv/work.star": "LIMIT = 8 * s\ndef wait(c):\n    c.wait_leader(within = LIMIT) # a comment\n",
		"lock/a.star": `load("kv/work.star", patiently = "wait")
test(one)
test(two, seeds = 3)
part("a", points = 20)
def one(c):
    """The doc string."""
    patiently(c)
def two(c):
    if c.term() > 1:
        c.crash(all[1:])
    else:
        c.sleep(1)
        c.fail("Leader Elected", text("no leader", "没有领导者"))
`}
	hashes := func(old, replacement string) []string {
		s := must(ReadScripts(edited(t, files, old, replacement)))
		return []string{must(s.Test("lock", "a.star:2")), must(s.Test("lock", "a.star:3")), s.Settings()}
	}

	before := hashes("", "")
	for _, c := range []struct{ old, new, want string }{
		{"8 * s", "9 * s", "one"},
		{"seeds = 3", "seeds = 2", "two"},
		{"> 1", ">= 1", "two"},
		{"[1:]", "[:1]", "two"},
		{"    else:\n        c.sleep(1)\n", "        c.sleep(1)\n    else:\n", "two"},
		{"Leader Elected", "Apply Order", "two"},
		{"20", "30", "settings"},
		{"# a comment", "\n\n# moved", ""},
		{"    \"\"\"The doc string.\"\"\"\n", "", ""},
		{`"no leader", "没有领导者"`, `"none in %d", "任期 %d 没有", term`, ""},
	} {
		got := ""
		for i, hash := range hashes(c.old, c.new) {
			if hash != before[i] {
				got += []string{"one", "two", "settings"}[i]
			}
		}
		if got != c.want {
			t.Errorf("%q instead of %q changes %q, expected %q", c.new, c.old, got, c.want)
		}
	}
}

func TestRunHashIgnoresLineNumbers(t *testing.T) {
	hash := func(line string, sent sim.Time) string {
		h := NewRunHash()
		h.Watch(&sim.Record{Kind: sim.RecLine, Name: line})
		h.Watch(&sim.Record{Kind: sim.RecBusy, Data: []byte(line)})
		h.Watch(&sim.Record{Kind: sim.RecRequest, ID: 7, Name: "dump"})
		h.Watch(&sim.Record{Kind: sim.RecRespond, ID: 7, Data: []byte(line)})
		h.Watch(&sim.Record{Kind: sim.RecSend, T: sent})
		return h.String()
	}
	if hash("a.star:1", 5) != hash("a.star:2", 5) {
		t.Error("a moved line changes the hash")
	}
	if hash("a.star:1", 5) == hash("a.star:1", 6) {
		t.Error("a later message leaves the hash as it is")
	}
}

func TestChanges(t *testing.T) {
	const text = "code check 1\ntest raft/a 2 3 4\ntest kv/b 5\n"
	recorded := must(Parse(must(Parse(text)).String()))
	for _, c := range []struct {
		old, new string
		want     Change
		all      bool
	}{
		{"", "", Change{}, false},
		{"2 3 4", "9 9 9", Change{Tests: []string{"raft/a"}}, false},
		{"5\n", "5\ntest kv/c 6", Change{Tests: []string{"kv/c"}}, false},
		{"2 3 4", "2 3 9", Change{Runs: []string{"raft/a"}}, true},
		{"check 1", "check 9", Change{Code: []string{"check"}}, true},
		{"test kv/b 5", "", Change{Removed: []string{"kv/b"}}, true},
	} {
		got := must(Parse(strings.Replace(text, c.old, c.new, 1))).Since(recorded)
		if diff := cmp.Diff(c.want, got); diff != "" || got.AffectsAll() != c.all {
			t.Errorf("%q instead of %q affects all: %t, expected %t (-want +got):\n%s",
				c.new, c.old, got.AffectsAll(), c.all, diff)
		}
	}
}

func TestProgressLastsUntilThePinsChange(t *testing.T) {
	file := filepath.Join(t.TempDir(), "bin", "progress")
	now := Pins{"check": {Code: "1"}}
	if err := must(OpenProgress(file, nil, now)).Add("bugs/vote"); err != nil {
		t.Fatal(err)
	}

	if p := must(OpenProgress(file, nil, now)); !p.Has("bugs/vote") || p.Has("vote") {
		t.Errorf("expected only bugs/vote, found %q", p.text)
	}
	if must(OpenProgress(file, nil, Pins{"check": {Code: "2"}})).Has("bugs/vote") {
		t.Error("a grading with other pins still counts")
	}
}

package grader

import (
	"strings"
	"testing"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/labs"
)

// The lab "lock" extends "kv", which extends "raft". Each lab inherits the hints that it doesn't override.
func TestHintsOfLabsOnTopOfRaft(t *testing.T) {
	read := func(name string) hintTable {
		lab, err := OpenLab(name)
		if err != nil {
			t.Fatal(err)
		}
		return lab.hints
	}
	all := map[string]hintTable{"raft": read("raft"), "kv": read("kv"), "lock": read("lock")}

	for _, x := range []struct {
		property string
		same     [2]string // two labs that describe the property identically
		differ   [2]string // two labs that describe it differently
	}{
		{"Election Safety", [2]string{"raft", "lock"}, [2]string{}},
		{"Log Size", [2]string{"kv", "lock"}, [2]string{"raft", "kv"}},
		{"Stale Read", [2]string{"kv", "lock"}, [2]string{"raft", "kv"}},
		{"Client Progress", [2]string{}, [2]string{"kv", "lock"}},
		{"RPC Budget", [2]string{}, [2]string{"kv", "lock"}},
		{"Fencing Token", [2]string{}, [2]string{"kv", "lock"}},
	} {
		meaning := func(lab string) string { return all[lab][x.property].Meaning.En }
		if a, b := x.same[0], x.same[1]; a != "" && (meaning(a) == "" || meaning(a) != meaning(b)) {
			t.Errorf("%s: expected the labs %s and %s to say the same, found %q and %q", x.property, a, b, meaning(a), meaning(b))
		}
		if a, b := x.differ[0], x.differ[1]; a != "" && meaning(a) == meaning(b) {
			t.Errorf("%s: expected the labs %s and %s to differ, both say %q", x.property, a, b, meaning(a))
		}
	}
}

// Every property has two or three hints in some built-in lab, and every text exists in English and Chinese.
func TestEveryPropertyHasHints(t *testing.T) {
	// The reference Raft and the playground are no student's code, and only they can violate these properties.
	hasHints := map[check.Property]bool{check.LogMatching: true, check.LeaderAppendOnly: true, check.FreshReads: true}

	for _, name := range labs.Names {
		files, _ := labs.Named(name)
		hints := make(hintTable)
		if err := hints.add(files); err != nil {
			t.Fatal(err)
		}
		for key, h := range hints {
			texts := h.Hints
			if ofTest := strings.Contains(key, "/"); !ofTest {
				hasHints[check.Property(key)] = true
				texts = append(texts, h.Meaning)
				if len(h.Hints) < 2 || len(h.Hints) > 3 {
					t.Errorf("%s, %s: expected two or three steps of hints, found %d", name, key, len(h.Hints))
				}
				if name == "raft" && !strings.HasPrefix(h.Section, "§") {
					t.Errorf("%s, %s: expected a section of the paper, such as §5.2, found %q", name, key, h.Section)
				}
			}
			for _, text := range texts {
				if text.En == "" || text.Zh == "" {
					t.Errorf("%s, %s: expected each text in English and Chinese, found %v", name, key, text)
				}
			}
		}
	}

	for _, d := range check.Definitions {
		if !hasHints[d.Property] {
			t.Errorf("%s has no hints: add them to labs/raft/hints.json, or to the hints.json of its service", d.Property)
		}
	}
}

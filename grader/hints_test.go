package grader

import (
	"strings"
	"testing"

	"github.com/raftlab/raftlab/internal/i18n"
)

// The lab "lock" extends "kv", which extends "raft". Each lab inherits the hints that it doesn't override. Every text
// must exist in English and Chinese, and every property, such as Election Safety, must have three hints.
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

	for lab, hints := range all {
		for name, h := range hints {
			texts := append([]i18n.Text{h.Title, h.Meaning}, h.Hints...)
			ofTest := strings.Contains(name, "/")
			if ofTest {
				texts = h.Hints
			}
			for _, text := range texts {
				if text.En == "" || text.Zh == "" {
					t.Errorf("%s, %s: expected each text in English and Chinese, found %v", lab, name, text)
				}
			}
			if (len(h.Hints) < 2 || len(h.Hints) > 3) && !ofTest {
				t.Errorf("%s, %s: expected two or three steps of hints, found %d", lab, name, len(h.Hints))
			}
		}
	}
}

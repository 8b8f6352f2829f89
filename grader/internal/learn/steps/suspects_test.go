package steps

import (
	"slices"
	"testing"

	properties "github.com/raftlab/raftlab/internal/check"
)

func TestEachStepIsASuspectForAKnownProperty(t *testing.T) {
	var all []int
	for property, numbers := range Suspects(len(All())) {
		if !properties.Known(properties.Property(property)) {
			t.Errorf("unknown property %q", property)
		}
		all = append(all, numbers...)
	}
	for _, s := range All() {
		if !slices.Contains(all, s.Number) {
			t.Errorf("no property names step %s", s.Name)
		}
	}
}

// The report of a failed exam names the exercises that may be at fault. An exam can fail with any property that is
// about Raft.
func TestEachPropertyOfRaftHasSuspects(t *testing.T) {
	suspects := Suspects(len(All()))
	for _, d := range properties.Definitions {
		switch d.Subject {
		case properties.AboutOther, properties.AboutResults, properties.AboutOperations:
			continue
		}
		if suspects[string(d.Property)] == nil {
			t.Errorf("labs/steps/suspects.txt has no line for %s", d.Property)
		}
	}
}

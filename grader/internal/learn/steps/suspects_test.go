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

package script

import (
	"slices"
	"testing"
)

func TestWarningsAreSortedByLine(t *testing.T) {
	lines := append(make([]string, 8), "c.sleep(1)", "c.sleep(2)")
	lab := &Lab{sources: map[string][]string{"p.star": lines}}
	want := []Warning{{"p.star:9", "1"}, {"p.star:10", "2"}}
	if got := lab.Warnings(); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

package batch

import (
	"maps"
	"slices"

	"github.com/raftlab/raftlab/grader/internal/course/coursefile"
)

// Without returns a copy of the course whose settings don't name the parts and tests for which `removed` is true. The
// students' copy of a lab needs that, because it lacks the hidden tests.
func (c *Course) Without(removed func(name string) bool) Course {
	present := func(names []string) []string { return slices.DeleteFunc(slices.Clone(names), removed) }

	rest := *c
	for _, list := range coursefile.TestLists(&rest) {
		*list.Patterns = present(*list.Patterns)
	}
	rest.Points = maps.Clone(c.Points)
	maps.DeleteFunc(rest.Points, func(name string, _ float64) bool { return removed(name) })
	// An empty list would select all parts. So if the lab has none of the listed parts, leave the list as it is, and
	// let the validation reject it.
	if parts := present(c.Parts); len(parts) > 0 {
		rest.Parts = parts
	}
	return rest
}

package batch

import (
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/script"
)

// ValidateStudentCopy is like [Course.Validate], for a copy of the lab from which the instructor may have removed the
// hidden tests. Any setting may name a missing part or test, provided that feedback.hidden covers it. The result lists
// the entries of feedback.hidden that match nothing in the copy.
//
// A removed test looks the same as a misspelled one, so code that computes grades must call Validate instead.
func (c *Course) ValidateStudentCopy(name string, lab *grader.Lab) (missing []string, err error) {
	removed := func(n string) bool { return c.mayHide(n) && !hasMatch(lab, n) }
	present := func(names []string) []string { return slices.DeleteFunc(slices.Clone(names), removed) }

	rest := *c
	rest.Feedback.Hidden = present(c.Feedback.Hidden)
	rest.Tests.Drop = present(c.Tests.Drop)
	rest.Tests.FullMarks = present(c.Tests.FullMarks)
	rest.Tests.EnforceAdvice = present(c.Tests.EnforceAdvice)
	rest.Points = withoutKeys(c.Points, removed)
	rest.deadlines = withoutKeys(c.deadlines, removed)
	// An empty list would select all parts. So if the copy has none of the listed parts, let Validate report that.
	if parts := present(c.Parts); len(parts) > 0 {
		rest.Parts = parts
	}
	rest.Students = make(map[string]*StudentRules)
	for id, s := range c.Students {
		rest.Students[id] = &StudentRules{
			deadlines: withoutKeys(s.deadlines, removed),
			Attempts:  withoutKeys(s.Attempts, removed),
		}
	}

	for _, pattern := range c.Feedback.Hidden {
		if removed(pattern) {
			missing = append(missing, pattern)
		}
	}
	return missing, rest.Validate(name, lab)
}

// mayHide reports whether feedback.hidden covers a name from another setting, judging by the names alone. For example,
// "mine/secret" covers itself, the pattern "mine/s*" and the part "mine", which may have no other test.
func (c *Course) mayHide(name string) bool {
	overlap := func(a, b string) bool {
		aMatches, _ := path.Match(a, b)
		bMatches, _ := path.Match(b, a)
		return a == b || aMatches || bMatches
	}

	part, test, isTest := strings.Cut(name, "/")
	return slices.ContainsFunc(c.Feedback.Hidden, func(pattern string) bool {
		hiddenPart, hiddenTest, hidesTest := strings.Cut(pattern, "/")
		return overlap(part, hiddenPart) && (!isTest || !hidesTest || overlap(test, hiddenTest))
	})
}

// hasMatch reports whether a name or pattern matches a part or a test of the lab.
func hasMatch(lab *grader.Lab, pattern string) bool {
	return slices.ContainsFunc(lab.Parts, func(p *script.Part) bool {
		return slices.ContainsFunc(p.Tests, func(t *script.Test) bool { return matchesTest([]string{pattern}, t) })
	})
}

// withoutKeys returns a copy of m without the keys for which drop returns true.
func withoutKeys[V any](m map[string]V, drop func(string) bool) map[string]V {
	m = maps.Clone(m)
	maps.DeleteFunc(m, func(key string, _ V) bool { return drop(key) })
	return m
}

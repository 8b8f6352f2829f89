package grader

// This file finds the tests of a checkout that the lab has no counterpart for, such as a test that MIT added after this
// release of raftlab.

import (
	"slices"
)

// unmatchedTests returns the value of Result.UnmatchedTests.
func (p *Program) unmatchedTests(pl *plan) []string {
	known := make(map[string]bool)
	for _, part := range p.lab.Parts {
		for _, t := range part.Tests {
			for _, name := range t.CourseNamesIn("") {
				known[withoutLabNumber(name)] = true
			}
		}
	}

	var unmatched []string
	for _, tests := range p.edition.TestsByFile {
		others := slices.DeleteFunc(slices.Clone(tests), func(name string) bool { return known[withoutLabNumber(name)] })
		// Unless we know most of a file's tests, the student wrote the file, or it belongs to an earlier lab.
		if 2*len(others) >= len(tests) {
			continue
		}
		for _, name := range others {
			if p.wouldSelect(pl, name) && !slices.Contains(unmatched, name) {
				unmatched = append(unmatched, name)
			}
		}
	}
	return unmatched
}

// wouldSelect reports whether the user's selection covers the MIT test with the given name. For example, "grade 3A"
// covers TestPreVote3A, and also TestPreVote, whose part is unknown.
func (p *Program) wouldSelect(pl *plan, name string) bool {
	if pl.spec.Match != nil && !pl.spec.Match.MatchString(name) {
		return false
	}

	part := numberedPart.FindString(name)
	if part == "" || len(pl.spec.Parts) == 0 {
		return true
	}
	for _, t := range pl.tests {
		if slices.Contains(t.Part.Aliases, part) && t.Part.AliasInEdition(part, p.edition.Name) {
			return true
		}
	}
	return false
}

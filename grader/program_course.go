package grader

// This file relates raftlab's parts and tests to those of the MIT course, which change from year to year. An edition
// is a course year, such as "6.5840-2024". A checkout is a student's copy of the course's repository. A part's aliases
// are its names in the course: "election" is "2A" in 2020 and "3A" in 2024.

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/lab/script"
)

// courseTests returns the set of raftlab's tests that have a counterpart in the student's course. The set is empty if
// the submission is not a copy of a course's repository.
//
// Several years and courses look alike, although their Raft labs differ by a few tests. So courseTests prefers the
// test names in the student's _test.go files to the usual tests of the detected year. But if the files have at most
// half as many tests as usual, the student probably wrote them, and they are ignored.
func (p *Program) courseTests() map[*script.Test]bool {
	byFiles := make(map[*script.Test]bool)
	byEdition := make(map[*script.Test]bool)
	var inFiles []string
	for _, name := range p.edition.Tests {
		inFiles = append(inFiles, partSuffix.ReplaceAllString(name, ""))
	}

	for _, part := range p.lab.Parts {
		for _, t := range part.Tests {
			if p.lab.InCourse(t, p.edition.Name) {
				byEdition[t] = true
			}
			if slices.Contains(inFiles, bareName(t)) {
				byFiles[t] = true
			}
		}
	}

	if len(byEdition) > 0 && 2*len(byFiles) > len(byEdition) {
		return byFiles
	}
	if present := p.withoutMissingTests(byEdition); 2*len(present) > len(byEdition) {
		return present
	}
	return byEdition
}

// withoutMissingTests returns the tests whose counterparts are in the checkout. It serves the labs about services, whose
// files can only rule a test out, because MIT has reused names such as TestBasic4A for other tests.
func (p *Program) withoutMissingTests(tests map[*script.Test]bool) map[*script.Test]bool {
	if len(p.edition.Tests) == 0 {
		return tests // a year that was chosen counts the same tests for the whole class
	}

	inFiles := make(map[string]bool)
	for _, name := range slices.Concat(p.edition.TestsByFile...) {
		inFiles[withoutLabNumber(name)] = true
	}
	isInFiles := func(name string) bool { return inFiles[withoutLabNumber(name)] }

	present := maps.Clone(tests)
	maps.DeleteFunc(present, func(t *script.Test, _ bool) bool {
		names := t.CourseNames()
		return names != nil && !slices.ContainsFunc(names, isInFiles)
	})
	return present
}

// numberedPart matches the part at the end of an MIT test's name, such as "3E". Its group is the letter.
var numberedPart = regexp.MustCompile(`\d([A-Z])$`)

// withoutLabNumber turns TestBackup3B into TestBackupB, because courses number the same lab differently.
func withoutLabNumber(test string) string { return numberedPart.ReplaceAllString(test, "$1") }

// mitName returns the name under which "go test" runs the counterpart of t in the student's course, or "" if the lab
// doesn't name the counterpart.
func (p *Program) mitName(t *script.Test) string {
	names := t.CourseNamesIn(p.edition.Name)
	if len(names) == 0 {
		return ""
	}

	inFiles := slices.Concat(p.edition.TestsByFile...)
	for _, name := range names {
		if slices.Contains(inFiles, name) {
			return name
		}
	}

	// Other courses have other suffixes, or none, as MIT had in 2016.
	for _, name := range inFiles {
		if partSuffix.ReplaceAllString(name, "") == bareName(t) {
			return name
		}
	}

	// Without the course's test files, the year decides. But the tests of a service with several groups have irregular
	// suffixes, or none. Their bare names, which come last, also work with "go test -run".
	hasGroups := slices.ContainsFunc(p.lab.Parts, func(part *script.Part) bool {
		return slices.ContainsFunc(part.Tests, func(t *script.Test) bool { return t.Groups() > 1 })
	})
	for _, name := range names {
		if !hasGroups && strings.HasSuffix(name, courseName(t.Part, &p.edition)) {
			return name
		}
	}
	return names[len(names)-1]
}

// bareName returns MIT's name for a Raft test without the part, such as TestBackup. It returns "" for an extra test,
// and for a test of a service, whose CourseNames include that form.
func bareName(t *script.Test) string {
	if t.Part.Editions != nil {
		return ""
	}
	return strings.TrimRight(t.CourseTest, "ABCD")
}

// partSuffix matches the part at the end of an MIT test's name, such as "3B" in TestBackup3B.
var partSuffix = regexp.MustCompile(`\d[A-D]$`)

// lacks reports whether a function or type, such as "Snapshot", is missing from the assignment in the student's course
// year.
func (p *Program) lacks(name string) bool { return slices.Contains(p.edition.Lacks, name) }

// isAbsent reports whether a part of the lab needs a feature that the student's course year lacks, such as snapshots
// in 2020.
func (p *Program) isAbsent(part *script.Part) bool {
	return slices.ContainsFunc(part.Requires, p.lacks) || (part.UsesDisk() && p.lacks("Persister"))
}

// hasNoDisk reports whether the servers in the student's course have no persistent state, and so can't survive a
// crash.
func (p *Program) hasNoDisk() bool {
	return p.lacks("Persister") ||
		(exists(p.lab.files, mainAdapter) && !slices.ContainsFunc(p.lab.Parts, (*script.Part).UsesDisk))
}

// courseName returns the part's name in the course year e, such as "2A" in 2020, or "" if it has none.
func courseName(p *script.Part, e *submission.Edition) string {
	name := ""
	for _, alias := range p.Aliases {
		// If p.Editions lists years for the alias, it is valid in those years. Otherwise it must begin with the year's
		// lab number: "3A" is valid in the years in which Raft is lab 3.
		_, restricted := p.Editions[alias]
		hasLabNumber := e.Number != "" && strings.HasPrefix(alias, e.Number)
		if (restricted && p.AliasInEdition(alias, e.Name)) || (!restricted && hasLabNumber) {
			name = alias
		}
	}
	return name
}

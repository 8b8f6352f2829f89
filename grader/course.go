package grader

// This file relates raftlab's parts and tests to those of the MIT course, which change from year to year. An edition
// is a course year, such as "6.5840-2024". A checkout is a student's copy of the course's repository. A part's aliases
// are its names in the course: "election" is "2A" in 2020 and "3A" in 2024.

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/internal/newyear"
	"github.com/raftlab/raftlab/grader/script"
	"github.com/raftlab/raftlab/grader/submission"
)

// courseFile is the file of a lab that holds its courseTable.
const courseFile = "course.json"

// A courseTable maps "part" or "part/test" to the years in which MIT's course lacks that part or test. In the other
// years, a test has an MIT counterpart if it has an entry in the table, or if its field CourseTest is set.
type courseTable map[string]struct {
	Except []string `json:"except"`
}

// readCourseTable reads the courseTable of the lab in the folder `files`. It merges in the tables of the labs listed
// in `needs`, but the lab's own entries take precedence. The function `named` returns the folder of a lab by its name.
func readCourseTable(files fs.FS, needs []string, named func(string) (fs.FS, bool)) (courseTable, error) {
	var labs []fs.FS
	for _, name := range needs {
		lab, _ := named(name) // loading the tests already found this lab
		labs = append(labs, lab)
	}

	table := make(courseTable)
	for _, lab := range append(labs, files) {
		if err := table.add(lab); err != nil {
			return nil, &script.Error{Pos: courseFile, Msg: err.Error()}
		}
	}
	return table, nil
}

// add merges the entries of a lab folder's course.json into c. The file is optional.
func (c courseTable) add(files fs.FS) error {
	b, err := fs.ReadFile(files, courseFile)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}

	var own courseTable
	d := json.NewDecoder(bytes.NewReader(withoutBOM(b)))
	d.DisallowUnknownFields()
	if err := d.Decode(&own); err != nil {
		return fmt.Errorf(`expected an object with {"except": [course years]} for parts and tests: %v`, err)
	}

	for _, name := range slices.Sorted(maps.Keys(own)) {
		for _, edition := range own[name].Except {
			if !slices.Contains(submission.Editions(), edition) {
				return fmt.Errorf("%s: expected course years such as %s, found %q", name, newyear.Newest, edition)
			}
		}
	}

	maps.Copy(c, own)
	return nil
}

// ForEdition returns the lab with the tests and points of one course year, such as "6.5840-2024". For "", it returns
// l, which contains the tests of all years. The functions that create a Program call ForEdition themselves.
func (l *Lab) ForEdition(edition string) *Lab {
	tests := l.Lab.ForEdition(edition)
	if tests == l.Lab {
		return l
	}
	narrowed := *l
	narrowed.Lab = tests
	return &narrowed
}

// InCourse reports whether MIT's course has a counterpart of t in the given year, such as "6.5840-2024".
func (l *Lab) InCourse(t *script.Test, edition string) bool {
	if !isCourseYear(edition) || !t.ExistsIn(edition) {
		return false
	}

	p := t.Part
	inYear := func(alias string) bool { return p.AliasInEdition(alias, edition) }
	if p.Editions != nil && !slices.ContainsFunc(p.Aliases, inYear) {
		return false
	}

	entry, listed := l.course[p.Name+"/"+t.Name]
	return (listed || t.CourseTest != "") && !newyear.Listed(entry.Except, edition) &&
		!newyear.Listed(l.course[p.Name].Except, edition)
}

// isCourseYear reports whether an edition is a year of MIT's course. The first edition stands for raftlab's own starter
// code, and is not.
func isCourseYear(edition string) bool { return slices.Contains(submission.Editions()[1:], edition) }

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
			name := strings.TrimRight(t.CourseTest, "ABCD")
			if part.Editions == nil && slices.Contains(inFiles, name) {
				byFiles[t] = true
			}
		}
	}

	if len(byEdition) > 0 && 2*len(byFiles) > len(byEdition) {
		return byFiles
	}
	return byEdition
}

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

// wantsPartInYear reports whether s.Parts selects p. MIT's names for a part count only if they are valid in the course
// year e. For example, "4A" is a different part in 2024 than in 2025.
func (s Spec) wantsPartInYear(p *script.Part, e *submission.Edition) bool {
	return len(s.Parts) == 0 || slices.ContainsFunc(s.Parts, func(name string) bool {
		return strings.EqualFold(name, p.Name) || slices.ContainsFunc(p.Aliases, func(also string) bool {
			return strings.EqualFold(name, also) && p.AliasInEdition(also, e.Name)
		})
	})
}

// matchesInYear reports whether s.Match selects t by a name that is valid in the course year e. The caller must have
// checked s.matches(t), which accepts the names of all years.
func (s Spec) matchesInYear(t *script.Test, e *submission.Edition) bool {
	if t.Part.Editions == nil || s.matchesOwnName(t) {
		return true
	}

	inOtherYear := func(alias string) bool { return !t.Part.AliasInEdition(alias, e.Name) }
	aliases := slices.DeleteFunc(slices.Clone(t.Part.Aliases), inOtherYear)
	byAlias := slices.ContainsFunc(aliases, func(also string) bool { return s.Match.MatchString(also + "/" + t.Name) })
	return byAlias || s.matchesReplacedTest(t, aliases) || slices.ContainsFunc(t.CourseNamesIn(e.Name), s.Match.MatchString)
}

// needsUnselectedPart reports whether t should be skipped because it needs the code of a later part. For example, a
// student who asks for "3A" should not get a test that needs the persistence of 3C. Asking by raftlab's own name, such
// as "election", skips nothing.
func (s Spec) needsUnselectedPart(t *script.Test, lab *Lab) bool {
	if t.RequiresPart == "" {
		return false
	}
	if !s.matchesOwnName(t) {
		return true
	}

	isOwnName := func(name string) bool { return strings.EqualFold(name, t.Part.Name) }
	if len(s.Parts) == 0 || slices.ContainsFunc(s.Parts, isOwnName) {
		return false
	}
	return !slices.ContainsFunc(lab.Parts, func(p *script.Part) bool {
		return p.Name == t.RequiresPart && s.wantsPart(p)
	})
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

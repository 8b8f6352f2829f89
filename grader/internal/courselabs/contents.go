package courselabs

import (
	"cmp"
	"io/fs"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/i18n"
)

// Contents lists the labs and parts that a student can test in a checkout.
type Contents struct {
	Year string    `json:"year"` // such as "6.5840-2025"; "" for raftlab's own layout
	Why  i18n.Text `json:"why"`  // how the year was detected
	Labs []Lab     `json:"labs"` // in the order of the course
	// LastBegun names the last lab that the student has begun in a checkout of the course, or is "".
	LastBegun string `json:"lastBegun"`
}

// Lab is a lab whose code is in the checkout.
type Lab struct {
	Name   string    `json:"name"`
	Title  i18n.Text `json:"title"`
	OnRaft bool      `json:"onRaft"` // the lab is a service on top of Raft
	Parts  []Part    `json:"parts"`
	Tests  []Test    `json:"tests"`
}

// Part is a part of a lab. One of MIT's parts can consist of several of ours, so it can have several titles.
type Part struct {
	Name   string      `json:"name"` // a value for grader.Spec.Parts, such as "3A"
	Titles []i18n.Text `json:"titles"`
	Tests  []Test      `json:"tests"`
}

// Test is a test that a grading of a lab or a part would run.
type Test struct {
	Name    string    `json:"name"` // "part/test"
	Title   i18n.Text `json:"title"`
	MITName string    `json:"mitName"` // such as "TestBackup3B", or ""
	Extra   bool      `json:"extra"`   // the student's course has no such test
}

// List looks for each of the labs in a checkout. The first lab that it finds determines the year. If it finds none, it
// returns the error for labs[0].
func List(checkout fs.FS, labs []*grader.Lab) (*Contents, error) {
	var (
		present  []*grader.Lab
		year     *submission.Edition
		firstErr error
		editions = make(map[*grader.Lab]*submission.Edition)
	)
	for _, lab := range labs {
		edition, err := Recognize(lab, submission.Source{Files: checkout, Dir: "."})
		if err != nil {
			firstErr = cmp.Or(firstErr, err)
			continue
		}
		present = append(present, lab)
		editions[lab] = edition
		year = cmp.Or(year, edition)
	}
	if year == nil {
		return nil, firstErr
	}

	c := &Contents{Why: year.Why}
	if IsCourseYear(year) {
		c.Year = year.Name
	}
	slices.SortStableFunc(present, func(a, b *grader.Lab) int { return Compare(a, b, year) })
	for _, lab := range present {
		if IsCourseYear(year) && isBegun(checkout, lab.Name, editions[lab]) {
			c.LastBegun = lab.Name
		}

		// The program only plans gradings, so it needs no servers.
		program := grader.NewProgram(lab, *editions[lab], nil)
		parts := listParts(lab, year)
		for i := range parts {
			parts[i].Tests = listTests(program, parts[i].Name)
		}
		c.Labs = append(c.Labs, Lab{
			Name: lab.Name, Title: lab.Title, Parts: parts, Tests: listTests(program),
			OnRaft: lab.Submission().HasRaft() && len(lab.Packages) > 1,
		})
	}
	return c, nil
}

// listTests returns the tests of the given parts, or of the whole lab.
func listTests(p *grader.Program, parts ...string) []Test {
	planned, _ := p.Tests(grader.Spec{Parts: parts}) // an error means that there are none, and a grading explains why
	tests := []Test{}
	for _, t := range planned {
		tests = append(tests, Test{t.ID(), t.Title, t.MITName, t.InCourse != nil && !*t.InCourse})
	}
	return tests
}

// listParts returns the lab's parts under MIT's names, or under our names if the code is not from the course.
func listParts(lab *grader.Lab, year *submission.Edition) []Part {
	parts := []Part{}
	if !IsCourseYear(year) {
		for _, p := range lab.ForEdition(year.Name).Parts {
			parts = append(parts, Part{Name: p.Name, Titles: []i18n.Text{p.Title}})
		}
		return parts
	}

	for _, name := range PartNames(lab, year) {
		part := Part{Name: name}
		for _, p := range lab.Parts {
			if slices.Contains(Aliases(p, year), name) {
				part.Titles = append(part.Titles, p.Title)
			}
		}
		parts = append(parts, part)
	}
	return parts
}

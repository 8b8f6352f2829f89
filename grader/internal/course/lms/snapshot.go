package lms

// This file compares exports from Canvas. An export has no date, so only its contents can show which one is newer.

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"

	"github.com/raftlab/raftlab/grader/internal/course/table"
)

// A Snapshot has the students and grades in an export from Canvas. It leaves out what a spreadsheet program changes
// when it saves the file, and the columns that somebody has added.
type Snapshot struct {
	Assignments Assignments
	People      []Person

	columns map[string]int     // by AssignmentNumber
	people  map[string]*Person // by Person.Key
}

// Key identifies a student in all exports from Canvas.
func (p *Person) Key() string { return cmp.Or(p.Number, p.ID) }

// Snapshot returns the students and grades in an export from Canvas.
func (g *GradeBook) Snapshot() *Snapshot {
	s := &Snapshot{
		Assignments: g.Assignments(), People: g.People(), columns: make(map[string]int), people: make(map[string]*Person),
	}
	for _, header := range s.Assignments {
		s.columns[AssignmentNumber(header)] = slices.Index(g.Rows[0], header)
	}
	for i := range s.People {
		s.people[s.People[i].Key()] = &s.People[i]
	}
	return s
}

// Grade returns the grade of the student with the given key, as in "40" for the cell "40.00". The second result is
// false if the export lacks the student, or the assignment with the given number.
func (s *Snapshot) Grade(student, assignment string) (string, bool) {
	col, hasColumn := s.columns[assignment]
	p := s.people[student]
	if !hasColumn || p == nil {
		return "", false
	}
	cell := p.cell(col)
	if cell == "" {
		return "", true
	}
	if n, ok := table.Number(cell); ok {
		return formatNumber(n), true
	}
	return cell, true
}

// Hash is equal for two exports with the same students, assignments and grades.
func (s *Snapshot) Hash() string {
	h := sha256.New()
	assignments := slices.Sorted(maps.Keys(s.columns))
	fmt.Fprintln(h, assignments)
	for _, student := range slices.Sorted(maps.Keys(s.people)) {
		row := student
		for _, assignment := range assignments {
			grade, _ := s.Grade(student, assignment)
			row += "\x00" + grade
		}
		fmt.Fprintln(h, row)
	}
	return fmt.Sprintf("%x", h.Sum(nil)[:6])
}

// HasSameClass reports whether two exports share at least half of the smaller one's students. Those of two sections
// don't, even if a student is in both.
func (s *Snapshot) HasSameClass(other *Snapshot) bool {
	shared := 0
	for _, p := range s.People {
		if other.people[p.Key()] != nil {
			shared++
		}
	}
	return shared > 0 && 2*shared >= min(len(s.People), len(other.People))
}

// CompareProgress returns +1 if s looks newer than `other`, -1 if it looks older, and 0 if there are no signs, or signs
// of both. A semester adds grades and assignments, and rarely deletes any.
func (s *Snapshot) CompareProgress(other *Snapshot) (order int) {
	if s.addsTo(other) {
		order++
	}
	if other.addsTo(s) {
		order--
	}
	return order
}

// addsTo reports whether s has a grade where `other` has an empty cell, or has all of its assignments and another.
func (s *Snapshot) addsTo(other *Snapshot) bool {
	hasAll := true
	for assignment, theirs := range other.columns {
		ours, isShared := s.columns[assignment]
		hasAll = hasAll && isShared
		if !isShared {
			continue
		}
		for key, p := range other.people {
			if mine := s.people[key]; mine != nil && p.cell(theirs) == "" && mine.cell(ours) != "" {
				return true
			}
		}
	}
	return hasAll && len(s.columns) > len(other.columns)
}

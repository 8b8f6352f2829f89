package batch

// This file computes deadlines with extensions. An extension comes from the course file or from a table (a roster or
// an exported grade book), and the longest one wins. The regular deadline is the deadline without extensions.

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/internal/lab/script"
)

// movesDeadline reports whether an extension that ends at `until` applies to the deadline `due`. An extension that
// names no part of the lab moves only the closest earlier deadline. For example, with deadlines on 1 and 15 October,
// an extension until 18 October moves only the deadline of 15 October.
func (c *Course) movesDeadline(due, until time.Time) bool {
	return !due.IsZero() && until.After(due) &&
		!slices.ContainsFunc(c.allDeadlines(), func(t time.Time) bool { return t.After(due) && t.Before(until) })
}

// teamDeadline returns a team's deadline for a part, which is the latest deadline of any member.
func (f *folder) teamDeadline(team []*roster.Student, p *script.Part) (latest time.Time) {
	regular := f.assignment.deadline(p)
	for _, s := range team {
		set := f.personalDeadline(s, p)
		latest = laterTime(latest, cmp.Or(set, regular))
		// The instructor can cancel a student's extensions from rosters and grade books, by setting a personal
		// deadline at or before the regular deadline.
		if set.IsZero() || set.After(regular) {
			for _, g := range f.course.tableExtensions(s, regular) {
				latest = laterTime(latest, g.until)
			}
		}
	}
	return latest
}

// personalDeadline returns the deadline that the course file sets for a student and a part, or zero.
func (f *folder) personalDeadline(s *roster.Student, p *script.Part) (due time.Time) {
	c := f.course
	r := f.exceptions[s]
	if r == nil {
		return due
	}
	if len(c.deadlines) == 0 || c.movesDeadline(f.assignment.deadline(p), r.due) {
		due = r.due
	}
	return cmp.Or(f.assignment.timeForPart(r.deadlines, p), due)
}

// A tableExtension is the extension that one table (a roster or an exported grade book) gives a student for one
// deadline.
type tableExtension struct {
	until       time.Time
	inTable     bool // the latest version of the table still contains the extension
	cellCleared bool // a later version of the table has an empty cell instead
}

// tableExtensions returns the extensions that move the deadline `regular` for a student. There is at most one from
// each table (a roster or an exported grade book).
//
// Moodle's grading worksheet has only one extension cell per student, which is reused for each part of the lab. So if
// the parts have separate deadlines, an extension can disappear from the table and still be valid. That happens in two
// cases:
//
//   - An extension for a later part replaced it.
//   - The cell was cleared after the student submitted again.
func (c *Course) tableExtensions(s *roster.Student, regular time.Time) []tableExtension {
	all := make(map[string]tableExtension) // by table
	for _, e := range s.Extensions {
		t := c.extensionFor(e, regular)
		takenBack := !e.Resubmitted && t.Before(all[e.From].until)
		switch {
		case c.movesDeadline(regular, t):
			if e.ReplacesOthers {
				clear(all)
			}
			all[e.From] = tableExtension{until: t, inTable: true}
		case !all[e.From].inTable: // this table currently grants nothing for this deadline, so there is nothing to cancel
		case len(c.deadlines) == 0 || takenBack:
			delete(all, e.From)
		default:
			all[e.From] = tableExtension{until: all[e.From].until, cellCleared: t.IsZero()}
		}
	}

	var list []tableExtension
	for _, from := range slices.Sorted(maps.Keys(all)) {
		list = append(list, all[from])
	}
	return list
}

// extensionFor returns the new deadline that the extension e gives a student. If e lists several dates, it chooses the
// latest one that applies to the deadline `regular`. If none applies, it returns the latest of all dates, or zero if e
// lists none.
func (c *Course) extensionFor(e roster.Extension, regular time.Time) time.Time {
	var fitting, longest time.Time
	for _, stamp := range e.All {
		until, _ := c.resolveTime(stamp)
		longest = laterTime(longest, until)
		if c.movesDeadline(regular, until) {
			fitting = laterTime(fitting, until)
		}
	}
	return cmp.Or(fitting, longest)
}

// hasClearedExtension reports whether the student has an extension for p that still counts, although its cell is empty
// in a later version of the roster or grade book.
func (f *folder) hasClearedExtension(g *Grade, p *script.Part) bool {
	all := f.course.tableExtensions(g.student, f.assignment.deadline(p))
	return slices.ContainsFunc(all, func(x tableExtension) bool { return x.cellCleared }) &&
		f.personalDeadline(g.student, p).IsZero()
}

// missesExtension reports whether one of the student's attempts is late for the part p, but would be on time with a
// teammate's extension. That extension does not apply, because the two students were in different teams for that part.
func (f *folder) missesExtension(g *Grade, p *script.Part) bool {
	return slices.ContainsFunc(g.student.Attempts, func(a *roster.Attempt) bool {
		if len(a.Team) < 2 || !f.personalDeadline(g.student, p).IsZero() {
			return false
		}
		at, _ := f.course.resolveTime(a.When())
		return !at.After(f.teamDeadline(a.Team, p)) && at.After(f.attemptDeadline(g.student, a, p))
	})
}

// missesEarlierDeadline reports whether the instructor may have forgotten to extend the deadline of the part q. That
// is the case if the student has an extension for a later part, and would gain points if it covered q too. The result
// is false if the course file sets a team member's deadline for either part, because the instructor's intent is then
// clear.
func (b *GradeBook) missesEarlierDeadline(g *Grade, q *script.Part) bool {
	f := b.folder
	c := f.course
	deadline := f.assignment.deadline
	return !g.Extension.IsZero() && slices.ContainsFunc(g.lab.Parts, func(p *script.Part) bool {
		a := g.countedFor(p).attempt
		earlier := g.countedFor(q)
		if a == nil || !deadline(q).Before(deadline(p)) || !f.attemptDeadline(g.student, a, p).After(deadline(p)) {
			return false
		}

		decided := slices.ContainsFunc(a.Team, func(s *roster.Student) bool {
			r := f.exceptions[s]
			isSet := func(part *script.Part) bool { return !f.assignment.timeForPart(r.deadlines, part).IsZero() }
			return r != nil && (isSet(p) || isSet(q))
		})
		if at, _ := c.resolveTime(a.When()); decided || c.latePolicy().Days(f.attemptDeadline(g.student, a, q), at) == 0 {
			return false
		}

		had, _ := c.cappedPoints(g.Tests, []string{q.Name})
		could, _ := c.cappedPoints(b.score(g.student, a).Tests, []string{q.Name})
		countsWithPenalty := earlier.attempt == a && could > earlier.points.WithoutFreeDays
		return could > had || countsWithPenalty
	})
}

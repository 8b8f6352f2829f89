package batch

import (
	"slices"
	"time"

	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/internal/lab/script"
)

// This file decides whose extensions apply to a part when teams change during the semester. Every attempt is graded
// for all parts. Suppose that Ada did part A alone, and then joins Bob for part B. Their joint attempt also earns
// points for A, but Bob's extension for A must not apply to Ada.

// isAttemptFor reports whether an attempt was probably submitted for the part p. That is assumed if p has the deadline
// that is closest to the submission time.
func (a *assignment) isAttemptFor(attempt *roster.Attempt, p *script.Part) bool {
	at, _ := a.course.resolveTime(attempt.When())
	return a.isClosestDeadline(at, p)
}

// isClosestDeadline reports whether p has the deadline that is closest to the given time. It also returns true for a
// tie, and for the zero time.
func (a *assignment) isClosestDeadline(at time.Time, p *script.Part) bool {
	distance := at.Sub(a.deadline(p)).Abs()
	isCloser := func(t time.Time) bool { return at.Sub(t).Abs() < distance }
	return at.IsZero() || !slices.ContainsFunc(a.course.allDeadlines(), isCloser)
}

// areTeammatesFor reports whether two students, who were teammates at some time, worked together on the part p. That
// is assumed if they made a joint attempt for p, or if neither of them made an attempt for p.
func (a *assignment) areTeammatesFor(s, mate *roster.Student, p *script.Part) bool {
	apart := false
	for _, attempt := range slices.Concat(s.Attempts, mate.Attempts) {
		if !a.isAttemptFor(attempt, p) {
			continue
		}
		if slices.Contains(attempt.Team, s) && slices.Contains(attempt.Team, mate) {
			return true
		}
		apart = true
	}
	return !apart
}

// attemptDeadline returns the student's deadline for the part p in the given attempt. The deadline includes the
// extensions of the teammates who worked on p with the student. If the attempt is nil, the student's current team is
// used.
func (f *folder) attemptDeadline(s *roster.Student, a *roster.Attempt, p *script.Part) time.Time {
	if a == nil {
		return f.teamDeadline(s.Mates, p)
	}

	regular := f.assignment.deadline(p)
	if due := f.teamDeadline(a.Team, p); !due.After(regular) {
		return due
	}
	return f.teamDeadline(slices.DeleteFunc(slices.Clone(a.Team), func(m *roster.Student) bool {
		return m != s && !f.assignment.areTeammatesFor(s, m, p)
	}), p)
}

// partsNotDue returns the parts whose deadline has not passed and for which the student has not submitted yet. It
// never returns the parts with the first deadline, so that the feedback always has something to show.
func (f *folder) partsNotDue(g *Grade, now time.Time) (parts []string) {
	for _, p := range g.lab.Parts {
		a := g.countedFor(p).attempt
		if a == nil || !now.Before(f.attemptDeadline(g.student, a, p)) {
			continue
		}

		var earlier []*roster.Attempt // the attempts that count for earlier deadlines
		for _, q := range g.lab.Parts {
			if x := g.countedFor(q).attempt; x != nil && f.assignment.deadline(q).Before(f.assignment.deadline(p)) {
				earlier = append(earlier, x)
			}
		}
		if earlier != nil && (slices.Contains(earlier, a) || !f.assignment.isAttemptFor(a, p)) {
			parts = append(parts, p.Name)
		}
	}
	return parts
}

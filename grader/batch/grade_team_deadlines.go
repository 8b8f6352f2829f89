package batch

import (
	"slices"
	"time"

	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/script"
)

// Every attempt is graded for all parts, also those that its members did in earlier teams. This file decides
// whose exceptions reach a student's part.

// isAttemptFor reports whether an attempt can be meant for a part: no other deadline is closer to its time.
func (c *Course) isAttemptFor(a *roster.Attempt, p *script.Part) bool {
	at, _ := c.resolveTime(a.When())
	return c.isClosestDeadline(at, p)
}

// isClosestDeadline is isAttemptFor for a time, which may be zero.
func (c *Course) isClosestDeadline(at time.Time, p *script.Part) bool {
	distance := at.Sub(c.deadline(p)).Abs()
	return at.IsZero() || !slices.ContainsFunc(c.allDeadlines(), func(t time.Time) bool { return at.Sub(t).Abs() < distance })
}

// areTeammatesFor reports whether two students who share an attempt are teammates for a part. They are, unless one
// of them has made attempts for that part, and they share none of these.
func (c *Course) areTeammatesFor(s, mate *roster.Student, p *script.Part) bool {
	apart := false
	for _, a := range slices.Concat(s.Attempts, mate.Attempts) {
		if !c.isAttemptFor(a, p) {
			continue
		}
		if slices.Contains(a.Team, s) && slices.Contains(a.Team, mate) {
			return true
		}
		apart = true
	}
	return !apart
}

// attemptDeadline returns a student's deadline for a part in one of their attempts, which may be nil.
func (f *folder) attemptDeadline(s *roster.Student, a *roster.Attempt, p *script.Part) time.Time {
	if a == nil {
		return f.teamDeadline(s.Mates, p)
	}
	regular := f.course.deadline(p)
	if due := f.teamDeadline(a.Team, p); !due.After(regular) {
		return due
	}
	return f.teamDeadline(slices.DeleteFunc(slices.Clone(a.Team), func(m *roster.Student) bool {
		return m != s && !f.course.areTeammatesFor(s, m, p)
	}), p)
}

// partsNotDue returns the parts that a student still has time for, and hasn't submitted yet. The parts with the
// first deadline are never among them, so that the feedback always has something to show.
func (f *folder) partsNotDue(g *Grade, now time.Time) (parts []string) {
	c := f.course
	for _, p := range g.lab.Parts {
		a := g.countedFor(p).attempt
		if a == nil || !now.Before(f.attemptDeadline(g.student, a, p)) {
			continue
		}
		var earlier []*roster.Attempt // those that count for earlier deadlines
		for _, q := range g.lab.Parts {
			if x := g.countedFor(q).attempt; x != nil && c.deadline(q).Before(c.deadline(p)) {
				earlier = append(earlier, x)
			}
		}
		if earlier != nil && (slices.Contains(earlier, a) || !c.isAttemptFor(a, p)) {
			parts = append(parts, p.Name)
		}
	}
	return parts
}

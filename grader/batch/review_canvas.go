package batch

import (
	"path/filepath"
	"slices"
	"time"

	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/batch/lms"
	"github.com/raftlab/raftlab/grader/script"
)

// The name of a file from Canvas has the group, a member's number, and a mark if it is late. This file finds
// the grades for which a table or the course file says something else.

// isNamedByCanvas is false for a path in a class list, even if its row has a number from Canvas.
func isNamedByCanvas(a *roster.Attempt) bool {
	return a.System == lms.Canvas && (len(a.Files) > 0 || lms.Single(filepath.Base(a.Path)).System == lms.Canvas)
}

// lateWithoutMark finds the parts in which lateness costs points or free days, although Canvas saw none.
func (r *review) lateWithoutMark() subjectFunc {
	f := r.folder
	c := r.folder.course
	unmarked := func(a *roster.Attempt) bool {
		return a != nil && !a.Late && a.TimeSource() != courseFileSource && isNamedByCanvas(a)
	}
	latest := make(map[int]time.Time)  // of each command's unmarked files; Canvas's deadline was no earlier
	attempted := make(map[string]bool) // the parts that anyone has made an attempt for
	for _, g := range r.Students {
		for _, a := range g.student.Attempts {
			if at, _ := c.resolveTime(a.When()); unmarked(a) {
				latest[a.Fact()] = laterTime(latest[a.Fact()], at)
			}
			for _, p := range g.lab.Parts {
				attempted[p.Name] = attempted[p.Name] || c.isAttemptFor(a, p)
			}
		}
	}
	return partsWhere(func(g *Grade, p *script.Part) bool {
		// The penalty may be the reason why another attempt counts.
		return g.Verdict != Ungraded && !f.setsPoints(g) && slices.ContainsFunc(f.candidates(g.student), func(a *roster.Attempt) bool {
			if !unmarked(a) {
				return false
			}
			// A later download is rightly late for this part, unless the whole class has missed its deadline.
			forOtherPart := attempted[p.Name] && !c.isClosestDeadline(latest[a.Fact()], p)
			if at, _ := c.resolveTime(a.When(), g.deadlines...); forOtherPart || c.latePolicy().Days(f.attemptDeadline(g.student, a, p), at) == 0 {
				return false
			}
			points, _ := c.cappedPoints(r.score(g.student, a).Tests, []string{p.Name})
			return points > g.countedFor(p).points.WithoutFreeDays
		})
	})
}

// filesOfOtherGroup finds the files whose group is not the team that they count for.
func (r *review) filesOfOtherGroup() subjectFunc {
	byNumber := make(map[string]*roster.Student)
	sameNames := false // the lists call the teams as Canvas does
	for _, s := range r.folder.Students {
		if n := s.Numbers[lms.Canvas]; n != "" {
			byNumber[n] = s
		}
		sameNames = sameNames || slices.ContainsFunc(s.Attempts, func(a *roster.Attempt) bool { return a.Author() == nil })
	}
	contradicts := func(a *roster.Attempt) bool {
		author := a.Author()
		if author == nil {
			return byNumber[a.Number] != nil && !slices.Contains(a.Team, byNumber[a.Number])
		}
		renamed := slices.ContainsFunc(author.Attempts, func(x *roster.Attempt) bool {
			return x.Number == a.Number && x.ID != a.ID && x.Fact() < a.Fact() && joinIDs(x.Team) == joinIDs(a.Team)
		})
		unlisted := sameNames && a.TeamName != ""
		return (renamed || unlisted) && author.Name != "" && !roster.Resembles(a.ID, author.Name)
	}
	return func(g *Grade) string {
		var files []string
		for _, a := range g.student.Attempts {
			if !a.TeamSet && !a.Own && isNamedByCanvas(a) && contradicts(a) {
				files = append(files, filepath.Base(a.Path)+": "+a.ID+"_"+a.Number)
			}
		}
		return joinFirstTen(files)
	}
}

package batch

import (
	"path/filepath"
	"slices"
	"time"

	"github.com/raftlab/raftlab/grader/batch/lms"
	"github.com/raftlab/raftlab/grader/script"
	"github.com/raftlab/raftlab/internal/class/roster"
)

// This file finds grades that contradict the file names in a Canvas download. In a name such as
// team7_LATE_812_9034_lab.zip, Canvas encodes the student or group (team7), a mark if the upload was late, and a user
// ID (812). Grades are computed from the instructor's deadlines and rosters, so a mismatch suggests a wrong deadline
// or roster.

// isNamedByCanvas reports whether Canvas chose the file name of a submission. It is false if the instructor listed an
// ordinary path in a roster, even together with a Canvas user ID.
func isNamedByCanvas(a *roster.Attempt) bool {
	return a.System == lms.Canvas && (len(a.Files) > 0 || lms.Single(filepath.Base(a.Path)).System == lms.Canvas)
}

// lateWithoutMark returns a check for one student. The check lists the lab parts in which lateness costs the student
// points or free late days, although Canvas did not put LATE into the file's name.
func (r *review) lateWithoutMark() subjectFunc {
	f := r.folder
	c := r.folder.course
	unmarked := func(a *roster.Attempt) bool {
		return a != nil && !a.Late && a.TimeSource() != courseFileSource && isNamedByCanvas(a)
	}

	// Estimate the deadline that was set in Canvas: it is no earlier than the last submission without LATE in its
	// name. Do so separately for each of the instructor's commands. The map's key is the command's index in the
	// ledger.
	latest := make(map[int]time.Time)
	attempted := make(map[string]bool) // the lab parts for which anyone submitted code
	for _, g := range r.Students {
		for _, a := range g.student.Attempts {
			if at, _ := c.resolveTime(a.When()); unmarked(a) {
				latest[a.EntryIndex()] = laterTime(latest[a.EntryIndex()], at)
			}
			for _, p := range g.lab.Parts {
				attempted[p.Name] = attempted[p.Name] || f.assignment.isAttemptFor(a, p)
			}
		}
	}

	return partsWhere(func(g *Grade, p *script.Part) bool {
		if g.Verdict == Ungraded || f.setsPoints(g) {
			return false
		}

		// Look at every submission that could count, not only at the one that does. Without its late penalty, another
		// one might have been chosen.
		return slices.ContainsFunc(f.candidates(g.student), func(a *roster.Attempt) bool {
			if !unmarked(a) {
				return false
			}
			// The file may have been submitted for a later part of the lab. It is then late for part p, but Canvas was
			// right not to mark it, so skip it. Don't skip it if nobody submitted near p's deadline, because that
			// deadline may be wrong.
			forOtherPart := attempted[p.Name] && !f.assignment.isClosestDeadline(latest[a.EntryIndex()], p)
			at, _ := c.resolveTime(a.When(), g.deadlines...)
			if forOtherPart || c.latePolicy().Days(f.attemptDeadline(g.student, a, p), at) == 0 {
				return false
			}

			points, _ := c.cappedPoints(r.score(g.student, a).Tests, []string{p.Name})
			return points > g.countedFor(p).points.WithoutFreeDays
		})
	})
}

// filesOfOtherGroup returns a check for one student. The check lists the student's files that Canvas named after one
// team, but whose points go to a different team.
func (r *review) filesOfOtherGroup() subjectFunc {
	byNumber := make(map[string]*roster.Student) // by Canvas user ID
	sameNames := false                           // whether the rosters use the same team names as Canvas
	for _, s := range r.folder.Students {
		if n := s.Numbers[lms.Canvas]; n != "" {
			byNumber[n] = s
		}
		sameNames = sameNames || slices.ContainsFunc(s.Attempts, func(a *roster.Attempt) bool { return a.Author() == nil })
	}

	contradicts := func(a *roster.Attempt) bool {
		author := a.Author()
		if author == nil {
			// The file is named after a team, so the user ID in the name should belong to a member.
			return byNumber[a.Number] != nil && !slices.Contains(a.Team, byNumber[a.Number])
		}

		// The name in the file matches no team in the rosters. That is suspicious if the same team's earlier files had
		// a different name, or if the files of other teams do match the rosters.
		renamed := slices.ContainsFunc(author.Attempts, func(x *roster.Attempt) bool {
			return x.Number == a.Number && x.ID != a.ID && x.EntryIndex() < a.EntryIndex() && joinIDs(x.Team) == joinIDs(a.Team)
		})
		unlisted := sameNames && a.TeamName != ""
		return (renamed || unlisted) && author.Name != "" && !roster.Resembles(a.ID, author.Name)
	}

	return func(g *Grade) string {
		var files []string
		for _, a := range g.student.Attempts {
			if !a.TeamSet && !a.MemberCopy && isNamedByCanvas(a) && contradicts(a) {
				files = append(files, filepath.Base(a.Path)+": "+a.ID+"_"+a.Number)
			}
		}
		return joinFirstTen(files)
	}
}

package batch

// This file decides how much of a result a reader of the feedback may see.

import (
	"cmp"
	"time"

	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/report"
)

// isClosed is like Course.isClosed, but also knows the extensions and free days in the folder's tables. They count
// even for people who have submitted nothing, or who get no grade: a student who has left passes an extension on to the
// team, and a name that isn't in the roster may be a misspelling.
func (f *folder) isClosed(now time.Time) bool {
	// A student may join a team and so gain its extension. Therefore combine the latest deadline of any student with
	// the most free days of any student.
	c := f.course
	last, freeDays := c.LastDeadline(), c.Late.FreeDays
	for _, s := range f.Students {
		freeDays = max(freeDays, c.freeDays(s))
		for _, p := range f.assignment.lab.Parts {
			last = laterTime(last, f.teamDeadline([]*roster.Student{s}, p))
		}
	}
	return c.latePolicy().IsTooLate(last, now, freeDays)
}

// A visibility determines how much of a result a reader may see, and in which language.
type visibility struct {
	lang      string
	hints     int  // the number of hint levels to show
	hideTests bool // whether to withhold the tests listed in the setting feedback.hidden
	showSeeds bool
}

// studentView returns what the students may see at the given time.
func (f *folder) studentView(now time.Time) visibility {
	v := f.course.studentView(f.isClosed(now))
	v.hideTests = v.hideTests || f.neededElsewhere.tests
	v.showSeeds = v.showSeeds && !f.neededElsewhere.seed
	return v
}

// studentView returns what the students may see while the lab is open, or once it is closed.
func (c *Course) studentView(closed bool) visibility {
	v := visibility{lang: cmp.Or(c.Feedback.Lang, "en"), hints: feedbackHints}
	v.hideTests = !closed
	v.showSeeds = closed || !c.hidesSeeds()
	if c.Feedback.Hints != nil {
		v.hints = *c.Feedback.Hints
	}
	return v
}

// forInstructor returns a copy of v that shows all tests and seeds.
func (v visibility) forInstructor() visibility {
	return visibility{lang: v.lang, hints: v.hints, showSeeds: true}
}

func (v visibility) options() report.Options {
	return report.Options{Lang: v.lang, Width: 100, Verbose: true, Hints: v.hints, HideSeeds: !v.showSeeds}
}

// withCodeOf returns options with which a build error quotes the submitted files of r, if they are stored. A failing
// test must not get these options, because the course may hide its lines.
func withCodeOf(r *Record, o report.Options) report.Options {
	if r.store == nil {
		return o
	}
	if files, err := r.store.Submission(r.Submission); err == nil {
		o.Code = files.FS()
	}
	return o
}

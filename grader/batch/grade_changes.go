package batch

// This file tells the instructor why a grade has changed since the previous command.

import (
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/internal/i18n"
)

// Change describes how a command changed a student's final points.
type Change struct {
	Student string  `json:"student"`
	Before  float64 `json:"before"`
	After   float64 `json:"after"`
	// New is set if the student had no grade before the command. Gone is set if the student has no grade afterwards.
	New  bool `json:"new,omitempty"`
	Gone bool `json:"gone,omitempty"`
	// WasExcused and Excused are set if the student is excused before or after the command. Those points don't count.
	WasExcused bool      `json:"wasExcused,omitempty"`
	Excused    bool      `json:"excused,omitempty"`
	Reason     i18n.Text `json:"reason,omitzero"`
}

// gradesByID returns the grades by student ID, without the students who were Ungraded. p may be nil.
func (p *pastBook) gradesByID() map[string]*pastGrade {
	all := make(map[string]*pastGrade)
	for i := 0; p != nil && i < len(p.Students); i++ {
		if g := &p.Students[i]; g.Verdict != verdict.Ungraded {
			all[g.ID] = g
		}
	}
	return all
}

// changesSince lists the students whose final points differ from their points in p, or are now out of another maximum.
// It returns nil only if p is nil.
func (b *GradeBook) changesSince(p *pastBook) (list []Change) {
	if p == nil {
		return nil
	}

	list = []Change{}
	before := p.gradesByID()
	waiting := slices.Clone(b.Missing)
	for _, g := range b.Students {
		switch was := before[g.ID]; {
		case g.Verdict == verdict.Ungraded:
			waiting = append(waiting, g.ID)
			continue
		case g.Excused && (was == nil || !was.Excused):
			c := Change{Student: g.ID, New: was == nil, Excused: true, Reason: b.folder.whyExcused(g)}
			if was != nil {
				c.Before = was.Final
			}
			list = append(list, c)
		case was == nil:
			list = append(list, Change{Student: g.ID, After: g.Final, New: true, Reason: g.changeReason(&pastGrade{})})
		case was.Excused && !g.Excused:
			why := i18n.New("no longer excused", "不再免修")
			list = append(list, Change{Student: g.ID, After: g.Final, WasExcused: true, Reason: why})
		case was.Final != g.Final:
			list = append(list, Change{Student: g.ID, Before: was.Final, After: g.Final, Reason: g.changeReason(was)})
		case was.Max != g.Max && was.Max > 0 && g.Final > 0:
			// An upload scales the points to the assignment's maximum, so the uploaded grade changes.
			why := i18n.Sprintf("now out of %s points instead of %s", "满分现在是 %s，而不是 %s",
				twoDecimals(g.Max), twoDecimals(was.Max))
			list = append(list, Change{Student: g.ID, Before: was.Final, After: g.Final, Reason: why})
		}
		delete(before, g.ID)
	}

	// The students who remain in `before` had a grade, and have none now.
	for id, was := range before {
		why := i18n.New("no longer in the results", "已不在结果中")
		if slices.Contains(waiting, id) {
			why = i18n.New("an attempt is not graded yet", "有一次提交尚未评分")
		}
		list = append(list, Change{Student: id, Before: was.Final, Gone: true, WasExcused: was.Excused, Reason: why})
	}

	slices.SortFunc(list, func(x, y Change) int { return strings.Compare(x.Student, y.Student) })
	return list
}

// whyExcused names the source that excuses a student.
func (f *folder) whyExcused(g *Grade) i18n.Text {
	if f.excusedInLMS[g.student] {
		return i18n.New("the grade book has EX or N/A", "成绩册里是 EX 或 N/A")
	}
	return i18n.New("an exception in the course file", "课程文件里的例外")
}

// changeReason explains why g differs from the student's earlier grade.
func (g *Grade) changeReason(was *pastGrade) i18n.Text {
	var why []i18n.Text
	// Collect the lines of the grade's calculation that are new, such as a late penalty.
	steps := slices.DeleteFunc(slices.Clone(g.Steps), func(t i18n.Text) bool { return slices.Contains(was.Steps, t) })
	switch {
	case g.Submission != was.Submission && g.attempt == nil:
		why = append(why, g.Reason)
	case g.Submission != was.Submission:
		why = append(why, i18n.Sprintf("submission %s", "提交 %s", describeOrigin(g.student, g.attempt)))
	case g.Key != was.Key && was.Key != "" && g.attempt != nil,
		g.Verdict == verdict.Graded && was.Verdict != verdict.Graded:
		why = append(why, i18n.New("graded again", "重新评分"))
	case !g.Submitted.Equal(was.Submitted):
		why = append(why, i18n.New("new submission time", "提交时间有变"))
	case g.Points != was.Points && len(steps) == 0:
		why = append(why, i18n.New("the course file counts the tests differently", "课程文件改变了测试的计分"))
	case len(steps) == 0:
		why = append(why, i18n.New("a deduction or an exception no longer applies", "某项扣分或例外不再适用"))
	}
	return i18n.Join(append(why, steps...), semicolon)
}

// describeOrigin returns the path of a submitted file or folder. If the student s didn't submit it personally, the
// text also names the teammate or group that did.
func describeOrigin(s *roster.Student, a *roster.Attempt) i18n.Text {
	source := a.Path
	if a.Commits != nil {
		source += " (" + a.Commit + ")"
	}

	switch author := a.Author(); {
	case author == nil:
		return i18n.Sprintf("%s, by %s", "%s，由 %s 提交", source, a.ID)
	case author != s:
		return i18n.Sprintf("%s, by %s", "%s，由 %s 提交", source, formatStudents(author))
	}
	return i18n.Verbatim(source)
}

// formatAttemptTime formats the submission time of one of g's attempts. It returns "" if the time is unknown.
func (b *GradeBook) formatAttemptTime(g *Grade, a *roster.Attempt) string {
	switch at, ok := b.folder.course.resolveTime(a.When(), g.deadlines...); {
	case !ok:
		return at.Format("2006-01-02 15:04")
	case at.IsZero():
		return ""
	default:
		return b.folder.course.formatTime(at)
	}
}

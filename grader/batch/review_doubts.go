package batch

// This file decides whose grades an open question puts in doubt. Every question is asked through it, and the uploads
// have no row and no report for a student in doubt (see uploader.holdBack).

import (
	"slices"

	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/internal/i18n"
)

// askAbout adds an open question whose answer may change the grades of the given students.
//
// The doubt extends to everyone who shares a submission with one of them. An answer about one member can change the
// team's attempt or deadline, and Canvas gives one member's row and report to the whole group.
func (r *review) askAbout(students []*roster.Student, question i18n.Text) {
	r.Notes = append(r.Notes, question)
	r.Unresolved = append(r.Unresolved, question)

	for _, s := range students {
		affected := slices.Concat([]*roster.Student{s}, s.Mates, s.CanvasMates)
		for _, a := range s.Attempts {
			affected = append(affected, a.Team...)
		}
		for _, other := range affected {
			r.inDoubt[other] = true
		}
	}
}

// askAboutClass adds an open question that can't tell whose grades it affects, such as one about an unused table.
func (r *review) askAboutClass(question i18n.Text) { r.askAbout(r.folder.Students, question) }

// studentsWhere returns the students whose grades satisfy a predicate.
func (r *review) studentsWhere(applies func(*Grade) bool) (all []*roster.Student) {
	for _, g := range r.Students {
		if applies(g) {
			all = append(all, g.student)
		}
	}
	return all
}

// mayBeMistakenFor returns the other students whose grades could change if one of the unknown people, who match nobody in
// the class, is that student under another name.
func (r *review) mayBeMistakenFor(unknown []*roster.Student) []*roster.Student {
	return r.studentsWhere(func(g *Grade) bool {
		return !slices.Contains(unknown, g.student) &&
			slices.ContainsFunc(unknown, func(s *roster.Student) bool { return r.folder.mayAffectAsAlias(s, g) })
	})
}

// mayAffectAsAlias reports whether `unknown` may be another name of g's student, and would then change the grade.
func (f *folder) mayAffectAsAlias(unknown *roster.Student, g *Grade) bool {
	switch {
	case unknown.IsTest || roster.ListedApart(unknown, g.student) || roster.HaveOtherAccounts(unknown, g.student):
		return false
	case !g.hasWork():
		return true
	case len(unknown.Attempts) > 0:
		// An emailed file can be the student's second submission. A file with another user ID can't, and neither can one
		// from a download that already has a file of the student.
		last := unknown.Attempts[len(unknown.Attempts)-1]
		isSameDownload := func(a *roster.Attempt) bool { return a.EntryIndex() == last.EntryIndex() && a.System == last.System }
		return len(unknown.Numbers) == 0 && !slices.ContainsFunc(g.student.Attempts, isSameDownload)
	}
	// The name is only in a table, whose row may have the student's team, extension, submission time or free days.
	return unknown.Team != "" || f.hasLateAttempt(g.student)
}

// hasLateAttempt reports whether any of a student's attempts came after the lab's first deadline, even if it doesn't
// count or has an extension.
func (f *folder) hasLateAttempt(s *roster.Student) bool {
	c := f.course
	return c.hasDeadline() && slices.ContainsFunc(s.Attempts, func(a *roster.Attempt) bool {
		at, _ := c.resolveTime(a.When())
		return a.Late || at.After(c.allDeadlines()[0])
	})
}

// hasWork reports whether the student submitted something, or has points from the course file.
func (g *Grade) hasWork() bool { return g.Path != "" || g.hasPersonalPoints() }

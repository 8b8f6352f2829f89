package batch

// This file lets a course's export from Canvas say who is enrolled. A student who is new in it joins the class,
// even if the instructor's roster lacks them. A student who is missing from it has left: they keep the grades that they
// have, and get no further ones, and no upload.
//
// The course's history remembers everyone who was ever in an export. That row may be the only link between a student's
// names in a download and in a table of teams, and so between a submission and its other authors.

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/grader/internal/course/semester"
	"github.com/raftlab/raftlab/internal/i18n"
)

// A courseHistory is the content of the history.json at the top of a course. Only a course with an export from Canvas
// has one.
type courseHistory struct {
	Format   int                      `json:"format"`
	Export   exportStamp              `json:"export,omitzero"`   // of the export that was given last
	Exports  []seenExport             `json:"exports,omitempty"` // only from format 1
	Students map[string]canvasStudent `json:"students"`          // by canvasKey
}

// A canvasStudent is someone who has been in an export.
type canvasStudent struct {
	ledger.Person
	RosterID string `json:"rosterID,omitempty"` // lets --erase find the student once the roster's row is deleted
}

// remember adds the students in an export. It updates the names of known students only if isNewest is set. Their IDs never
// change, because the labs' histories are stored under them.
func (h *courseHistory) remember(f *canvasFile, isNewest bool) {
	taken := make(map[string]bool)
	for _, known := range h.Students {
		taken[known.ID] = true
	}
	for _, row := range f.table().Rows {
		key := canvasKey(&row.Person)
		known, isKnown := h.Students[key]
		switch {
		case isKnown && !isNewest:
			continue
		case isKnown:
			row.ID = known.ID
		case taken[row.ID]:
			row.ID = roster.SafeID(row.ID + " " + row.Number) // as package roster names a namesake
		}
		h.Students[key] = canvasStudent{row.Person, known.RosterID}
	}
}

// forget deletes a student, and reports whether the history had one with that name.
func (h *courseHistory) forget(name string) bool {
	before := len(h.Students)
	maps.DeleteFunc(h.Students, func(_ string, s canvasStudent) bool {
		names := []string{s.RosterID, s.ID, s.ID + " " + s.Number} // the IDs that a lab's history may have
		return slices.ContainsFunc(names, func(own string) bool { return strings.EqualFold(own, name) })
	})
	return len(h.Students) < before
}

// enrollFromExport adds the students of the export to r, and records them in the course's history.
func (s *semesterRun) enrollFromExport(r *courseRoster) {
	h := s.history
	h.remember(s.export, true)
	r.inExport = make(map[string]bool)
	for key := range h.Students {
		r.inExport[key] = false
	}
	for _, row := range s.export.table().Rows {
		r.inExport[canvasKey(&row.Person)] = true
	}

	inList := make(map[string]bool)
	for _, row := range r.list.Rows {
		inList[canvasKey(&row.Person)] = true
	}
	r.exported.Source = semester.HistoryFile
	for _, key := range slices.Sorted(maps.Keys(h.Students)) {
		// A second row would only cost time, unless the export doesn't have the student's login any more.
		if !inList[key] || !r.inExport[key] {
			r.exported.Rows = append(r.exported.Rows, ledger.Row{Person: h.Students[key].Person})
		}
	}
	r.buildClass()

	// The instructor's roster decides how a student is called.
	own := make(map[*roster.Student]ledger.Person)
	for _, row := range r.list.Rows {
		own[r.class.StudentOf(&row.Person)] = row.Person
	}
	isRenamed := false
	for _, row := range r.rows() {
		student := r.class.StudentOf(&row.Person)
		p, isListed := own[student]
		if known, ok := h.Students[canvasKey(&row.Person)]; ok && isListed {
			known.RosterID = student.ID
			h.Students[canvasKey(&row.Person)] = known
		}
		if name := cmp.Or(p.Name, row.Name); name != row.Name && !hasKey(r.listed, row.Key()) {
			row.Name, isRenamed = name, true
		}
	}
	if isRenamed {
		r.buildClass()
	}
}

// canvasKey identifies a student in all exports. It returns "" for a row that has no user ID in Canvas.
func canvasKey(p *ledger.Person) string {
	if p.System != lms.Canvas {
		return ""
	}
	return cmp.Or(p.Number, p.ID)
}

// leavers returns the students of a class who have been in an export, but are missing from the newest one.
func (r *courseRoster) leavers(class *roster.Roster) map[*roster.Student]bool {
	stays := make(map[*roster.Student]bool) // with one of their accounts
	for _, row := range r.rows() {
		if isIn, wasIn := r.inExport[canvasKey(&row.Person)]; wasIn {
			s := class.StudentOf(&row.Person)
			stays[s] = stays[s] || isIn
		}
	}

	all := make(map[*roster.Student]bool)
	for s, isIn := range stays {
		if !isIn {
			all[s] = true
		}
	}
	return all
}

// checkLeavers names the students whom the lab treats differently because the export lacks them. That reveals an export
// that was filtered by mistake. New work that gets no grade is a question.
func (l *labRun) checkLeavers(r *review) {
	const noteID = "not-in-export"
	submissions := make(map[*roster.Student]string)
	for _, g := range r.Students {
		submissions[g.student] = g.Submission
	}

	var graded, ungraded []string
	members, q := l.semester.roster.members(r.folder.Roster), r.newQuestion()
	for _, s := range r.folder.Students {
		was, attempts := l.history.Students[s.ID].Grade, strangerSubject(s)
		hasNewWork := s.Removed || (was != nil && was.Submission != submissions[s]) || r.wasAsked(s.ID, noteID, attempts)
		switch {
		case !s.Left || !members[s]:
		case s.Attempts != nil && hasNewWork && q.lists(s.ID, noteID, attempts):
			ungraded = append(ungraded, formatStudents(s))
		case !s.Removed:
			graded = append(graded, formatStudents(s))
		}
	}

	if graded != nil {
		r.Notes = append(r.Notes, i18n.Sprintf(
			"Not in the export of the grade book, so they keep their grades, but get no upload: %s",
			"不在导出的成绩册里，所以保留成绩，但不再上传：%s", joinFirstTen(graded)))
	}
	if ungraded != nil {
		r.askAbout(nil, i18n.Sprintf(
			"These students have new work, but get no grade for it in Canvas, because the export of the grade book lacks them: %s. "+
				"Export the entire grade book. If they have left the course: %s",
			"这些学生有新的提交，但不在导出的成绩册里，所以在 Canvas 里得不到成绩：%s。请导出完整的成绩册。如果他们已经退课：%s",
			strings.Join(ungraded, ", "), q.flag()))
	}
}

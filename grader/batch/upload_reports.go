package batch

// This file decides who gets a report with an upload. Canvas adds each uploaded report as another comment, so a student
// shouldn't get the same one twice. But no export shows the reports. A report therefore counts as delivered once a later
// export shows the grade that was written with it.

import (
	"maps"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
)

// keepReports carries the records of earlier reports over to this command.
func (u *uploader) keepReports() {
	for id, stored := range u.storedStates {
		if stored.Reports != nil {
			state := u.states[id]
			state.Reports = maps.Clone(stored.Reports)
			u.states[id] = state
		}
	}
}

// decideReports sets u.getsReport and u.hasReport for the students in b. The histories must not have `file` yet.
func (u *uploader) decideReports(b lmsBook, file *Upload) {
	v := u.folder.studentView(u.now)
	for i, s := range b.students {
		g, change, row := u.grades[s], file.Changes[i], bookRow{s, b.System}
		if g == nil || g.Verdict == verdict.Ungraded || u.getsReport[row] {
			continue
		}

		// A report would contradict a grade that stays. A student without a submission needs a report only in Moodle,
		// where it replaces the report on points that were uploaded earlier.
		hasNewGrade := change.Outcome != "" && change.Outcome != lms.Kept && !g.Excused
		replacesReport := b.System == lms.Moodle && (g.Final != 0 || u.histories[s.ID].hasPoints(b.System))
		u.getsReport[row] = hasNewGrade && (g.Path != "" || replacesReport)
		if u.getsReport[row] {
			u.hasReport[row] = u.recordReport(b, g, change, g.reportHash(v))
		}
	}
}

// recordReport remembers that a student's report has the given hash, and reports whether it was delivered earlier.
func (u *uploader) recordReport(b lmsBook, g *Grade, change lms.Change, hash string) (isDelivered bool) {
	state := u.states[g.ID]
	last, isKnown := state.Reports[b.System]
	if !isKnown && u.hadSameReport(b, g) {
		last = writtenReport{Hash: hash}
	}
	isAskedFor := u.selected[g.student] || u.replaceAll
	isDelivered = last.Hash == hash && last.Export != b.exportID && !change.HasRow() && !isAskedFor

	next := writtenReport{Hash: hash, Export: b.exportID}
	switch {
	case isDelivered:
		next.Export = ""
	case !change.HasRow() && u.Unresolved != nil:
		// The instructor may answer the question with another export, and upload nothing before. That export would
		// show the same grade, so the report must not count as delivered then.
		next.Hash = ""
	}
	if state.Reports == nil {
		state.Reports = make(map[lms.System]writtenReport)
	}
	state.Reports[b.System] = next
	u.states[g.ID] = state
	return isDelivered
}

// reportHash identifies what a student's report tells. Unlike a hash of its text, it survives an upgrade that only
// changes the wording.
func (g *Grade) reportHash(v visibility) string {
	feedback := g.course.Feedback
	facts := []any{
		g.Key, g.Final, g.Max, g.LateDays, len(g.Steps), g.partsNotDue, len(g.student.Attempts),
		v.lang, v.hints, v.showSeeds, v.hideTests && feedback.Hidden != nil, feedback.HideLines,
	}
	for _, t := range g.Tests {
		facts = append(facts, t.Points, t.Hidden && v.hideTests)
	}
	return ledger.Hash(compactJSON(facts))[:12]
}

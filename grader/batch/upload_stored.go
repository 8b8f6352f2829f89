package batch

// This file finds out what earlier releases uploaded to the LMS.
//
//   - The first releases kept no histories of uploads in highest.json. They are rebuilt from the last two grade books.
//   - Later histories can lack writtenGrade.Assignment.
//   - Releases up to 0.13 uploaded reports to Moodle as comments, which a new grade doesn't replace.
//   - Releases up to 0.15 didn't record which reports they wrote for upload.

import (
	"maps"
	"regexp"
	"slices"

	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
)

// rebuildUploads fills the histories of a folder that stores none, from its last two grade books. `past` may be nil.
func (f *folder) rebuildUploads(past *pastBook) {
	if past == nil || past.uploads == nil || uploadsAreStored(f.storedStates) {
		return
	}
	var files []Upload
	if previous := f.store.readPastBook("grades.previous.json"); previous != nil {
		files = previous.uploads
	}
	for _, file := range append(files, past.uploads...) {
		for _, s := range file.Students {
			r := &uploadRow{book: lmsBook{GradeBook: &lms.GradeBook{System: file.System}}, state: f.lmsStateOf(s.ID)}
			// The instructor already agreed to replace the old grade, so don't treat it as a manual edit.
			if s.IsChanged() {
				r.record(lms.NormalizeGrade(file.System, s.Old), "")
			}
			if !s.IsKept() {
				r.record(s.New, "")
			}
		}
	}
}

func uploadsAreStored(states map[string]reviewState) bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(states)), func(s reviewState) bool { return s.Uploads != nil })
}

// hadSameReport reports whether a release that recorded no reports has written a row's report for upload, before the
// row's export. It can't tell if the report has had secrets, which may have been revealed since.
func (u *uploader) hadSameReport(r *uploadRow) bool {
	c, g := u.folder.course, r.Grade
	isEarlier := func(w writtenGrade) bool { return w.Export != "" && w.Export != r.book.hash }
	if u.past == nil || c.Feedback.Hidden != nil || c.hidesSeeds() || !slices.ContainsFunc(r.written(), isEarlier) {
		return false
	}
	return slices.ContainsFunc(u.past.Students, func(was pastGrade) bool {
		return was.ID == g.ID && was.Key == g.Key && was.Final == g.Final
	})
}

// findOldReports adds the grades that a draft changes to u.oldReports, if their comment in Moodle has a report.
func (u *uploader) findOldReports(d *draft) {
	comments := roster.WorksheetColumn(d.book.GradeBook, "Feedback comments")
	for i, p := range d.book.People() {
		if change := d.file.Changes[i]; change.Outcome == lms.Changed && reportInComment.MatchString(comments[p.Number]) {
			u.oldReports[d.book.students[i]] = change.Old + " → " + change.New
		}
	}
}

// reportInComment matches the reports that the releases up to 0.13 uploaded as comments to Moodle. The export
// drops the line break after the name, as in "Ada Lovelace15 of 20 points". A teacher's own "8 of 10 points" differs.
var reportInComment = regexp.MustCompile(`\pL\d[\d.]* (of [\d.]+ points|分（满分)`)

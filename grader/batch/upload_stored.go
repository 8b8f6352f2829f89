package batch

// This file finds out what earlier releases uploaded to the LMS.
//
//   - The first releases kept no histories of uploads in highest.json. They are rebuilt from the last two grade books.
//   - Later histories can lack writtenGrade.Assignment.
//   - Releases up to 0.13 uploaded reports to Moodle as comments, which a new grade doesn't replace.
//   - Releases up to 0.15 didn't record which reports they wrote for upload.

import (
	"regexp"
	"slices"

	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
)

// rebuildUploadHistories fills the histories of a folder that stores none. `past` is its last grade book, or nil.
func (s *Store) rebuildUploadHistories(histories map[string]uploadHistory, past *pastBook) {
	if past != nil && past.uploads != nil {
		importUploads(histories, s.readPastBook("grades.previous.json"))
		importUploads(histories, past)
	}
}

// importUploads adds the grades that an earlier command wrote for upload to each student's history of uploads. `past`
// is that command's grade book, or nil.
func importUploads(histories map[string]uploadHistory, past *pastBook) {
	if past == nil {
		return
	}

	for _, u := range past.uploads {
		b := lmsBook{GradeBook: &lms.GradeBook{System: u.System}, exportID: "unknown"}
		for _, s := range u.Students {
			h := histories[s.ID]
			if h == nil {
				continue
			}
			// The instructor already agreed to replace the old grade, so don't treat it as a manual edit.
			if s.Outcome == lms.Changed {
				h.add(b, "", lms.Change{New: s.Old})
			}
			h.add(b, "", s.Change)
		}
	}
}

// hadSameReport reports whether a release that recorded no reports has written g's for upload, before the export b. It
// can't tell if the report has had secrets, which may have been revealed since.
func (u *uploader) hadSameReport(b lmsBook, g *Grade) bool {
	c := u.folder.course
	isEarlier := func(w writtenGrade) bool { return w.Export != b.exportID }
	if u.past == nil || c.Feedback.Hidden != nil || c.hidesSeeds() || !slices.ContainsFunc(u.histories[g.ID][b.System], isEarlier) {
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

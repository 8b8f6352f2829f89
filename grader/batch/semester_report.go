package batch

// This file computes the grades of a course's lab, and rebuilds the lab's results folder.

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/safewrite"
)

// report computes the lab's grades and their changes, and passes the remaining free late days on. Unless the run is a
// preview, it also rebuilds the lab's results folder.
func (l *labRun) report(done func(lab string, book *GradeBook, s *Summary)) error {
	if !l.outcome.Started {
		l.withdrawGrades()
		return nil
	}
	b := l.batch
	if err := l.store.putLab(b.lab.Hash, b.packedLab); err != nil {
		return err
	}
	f, err := l.derive()
	if err != nil {
		return err
	}

	book := f.gradeBook(b.lab)
	book.Changes = book.changesSince(l.baseline.pastBook())
	if !l.semester.isPreview() {
		if err := l.writeReports(book); err != nil {
			return err
		}
	}
	l.recordGrades(book)
	l.folder, l.grades = f, l.semester.roster.gradesIn(book)
	l.semester.roster.spendFreeDays(l.files.Name, book)

	summary := &Summary{Students: len(book.Students), Distinct: len(l.keys), Reused: b.reused,
		Graded: b.graded, Verdicts: make(map[verdict.Verdict]int), Changes: book.Changes}
	for _, g := range book.Students {
		summary.Verdicts[g.Verdict]++
	}
	done(l.files.Name, book, summary)
	return nil
}

// writeReports is like Report, but takes the earlier grades and the confirmations from the lab's history.
func (l *labRun) writeReports(book *GradeBook) error {
	f, request, past := book.folder, l.semester.request, l.history.pastBook()
	// The manifest goes first. Without a ledger next to it, a reader would advise restoring a backup.
	err := cmp.Or(safewrite.Remove(filepath.Join(l.store.dir, "batch.json")), os.RemoveAll(l.store.ledgerDir()))
	if err := cmp.Or(err, f.saveWithCourse(l.course)); err != nil {
		return err
	}

	book.options = reportOptions{
		heading:      strings.TrimPrefix(l.semester.shared.Title+" · "+l.files.Name, " · "),
		confirmScope: l.files.Name,
		ownsFolder:   true, passesFreeDaysOn: true,
	}
	f.neededElsewhere = l.secretsNeededElsewhere(f.assignment, request.Now)
	l.history.acceptReductions(book, l.renewed)
	r := book.newReview()
	if err := r.checkGrades(l.batch.o.Lab, past, request.Now); err != nil {
		return err
	}
	l.review(r)
	for _, g := range book.Students {
		g.inDoubt = r.inDoubt[g.student] // the questions about uploads can't change the points
	}
	l.checkSharedColumn(r)
	// --explain reads only the results folder, and needs the edits.
	if err := cmp.Or(r.finish(r.draftUploads(past, request.Now)), l.store.writeReviewStates(r.states)); err != nil {
		return err
	}
	l.history.setReviewStates(r.states)
	l.outcome.Waiting, l.outcome.Kept, l.outcome.NeedsExport = book.Waiting, book.kept, book.NeedsExport
	l.outcome.SameUploads = book.Uploads != nil && book.Waiting.Rows == 0 && !slices.ContainsFunc(book.Uploads, (*Upload).HasRows)
	last := l.store.readPastBook("grades.json")

	if len(book.Changes) > 0 {
		book.setPrevious(l.baseline.pastBook())
	}
	if err := l.store.writeFiles(book, l.batch.o.Lab, request.Now, request.Formats); err != nil {
		return err
	}
	l.outcome.NoNews = l.batch.graded == 0 && !l.isRegraded() && book.hasNoNews(last)
	return nil
}

// hasNoNews reports whether b has nothing to tell the instructor beyond the grade book `last`, which may be nil.
func (b *GradeBook) hasNoNews(last *pastBook) bool {
	isNewNote := func(note i18n.Text) bool { return !slices.Contains(last.notes, note) }
	isUngraded := func(g *Grade) bool { return g.Verdict == verdict.Ungraded }
	if last == nil || b.Changes == nil || len(b.Changes) > 0 || b.Unresolved != nil ||
		slices.ContainsFunc(b.Notes, isNewNote) || slices.ContainsFunc(b.Students, isUngraded) {
		return false
	}

	// Each export from Canvas asks for its own upload. A worksheet gives the same file in every run.
	return !slices.ContainsFunc(b.Uploads, func(u *Upload) bool {
		if u.System == lms.Canvas {
			return u.HasRows() || slices.Contains(b.Files, "feedback-canvas.zip")
		}
		isSame := func(earlier Upload) bool { return slices.Equal(earlier.Students, u.Students) }
		return u.HasRows() && !slices.ContainsFunc(last.uploads, isSame)
	})
}

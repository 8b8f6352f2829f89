package batch

import (
	"cmp"
	"context"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/grader/internal/course/table"
	"github.com/raftlab/raftlab/grader/internal/export"
	"github.com/raftlab/raftlab/internal/safewrite"
)

// Report writes the grade book, the feedback and the given formats into the results folder. It runs no tests. The time
// `now` determines which tests and seeds are still hidden from students. If c comes from ReadCourse, Report also saves
// a copy of the course file, for later commands to use.
func Report(s *Store, c *Course, lab *grader.Lab, now time.Time, formats []export.Format) (*GradeBook, error) {
	s, unlock, err := s.Lock(context.Background(), nil)
	if err != nil {
		return nil, err
	}
	defer unlock()

	past := s.readPastBook("grades.json")
	b, err := MakeGradeBook(s, c, lab)
	if err != nil {
		return nil, err
	}
	f := b.folder
	if err := f.ambiguityError(); err != nil {
		return nil, err
	}

	if _, err := s.readReviewStates(); err != nil {
		return nil, err
	}
	if err := f.saveWithCourse(c); err != nil {
		return nil, err
	}

	r := b.newReview()
	if err := r.checkGrades(lab, past, now); err != nil {
		return nil, err
	}
	if err := r.finish(r.draftUploads(past, now)); err != nil {
		return nil, err
	}
	if err := s.writeReviewStates(r.states); err != nil {
		return nil, err
	}
	if err := s.recordChanges(b, past); err != nil {
		return nil, err
	}
	return b, s.writeFiles(b, lab, now, formats)
}

// saveWithCourse saves the ledger, with an entry for the course file c and the folder's location.
func (f *folder) saveWithCourse(c *Course) error {
	course, err := f.store.newCourseVersion(f.log, c)
	if err != nil {
		return err
	}
	f.log = f.log.Add(ledger.Entry{Home: absolutePath(f.store.dir), Course: course}, time.Now())
	return f.save()
}

// writeFiles writes all reports other than the upload files.
func (s *Store) writeFiles(b *GradeBook, lab *grader.Lab, now time.Time, formats []export.Format) error {
	v := b.folder.studentView(now)
	b.stamps = s.readStamps(b.folder, v, formats)
	b.listFile("grades.csv")
	if err := safewrite.Write(filepath.Join(s.dir, "grades.csv"), b.csv()); err != nil {
		return err
	}
	if err := s.writeLists(b); err != nil {
		return err
	}
	if err := s.writeLateDays(b); err != nil {
		return err
	}

	compared, err := b.runStep(b.comparisonStep(lab), func(stepResult) (stepResult, error) {
		err := s.detectCopies(b, b.folder.course, lab)
		return stepResult{Notes: b.copyNotes}, err
	})
	if err != nil {
		return err
	}
	b.copyNotes = compared.Notes

	current := make(map[string]string)
	for _, g := range b.Students {
		if err := s.writeStudentFiles(b, g, v, formats); err != nil {
			return err
		}
		for _, name := range []string{"students/" + g.ID, "gradescope/" + g.ID + ".json", g.interviewPage} {
			current[strings.ToLower(table.Clean(name))] = name
		}
	}
	if err := s.removeOutdated(current, b.options.ownsFolder); err != nil {
		return err
	}

	for _, system := range lms.FeedbackSystems {
		if err := s.writeFeedbackArchive(b, v, system); err != nil {
			return err
		}
	}
	if err := s.writeClassFiles(b, v, formats); err != nil {
		return err
	}

	// Add the notes about copied code only now, because report.html must not contain them. Every batch repeats them,
	// because their text doesn't change when different students match.
	b.Notes = append(b.Notes, b.copyNotes...)
	if err := s.cache.outlines.save(); err != nil {
		return err
	}

	// Changed grades are found by comparing with grades.json, so write it after all other reports. If this command is
	// interrupted, the next command then still lists the changes.
	_, err = b.runStep(b.bookStep(), func(stepResult) (stepResult, error) {
		b.listFile("grades.json")
		if err := safewrite.Create(filepath.Join(s.dir, "grades.json"), b.writeJSON); err != nil {
			return stepResult{}, err
		}
		s.rememberBook(b)
		return stepResult{}, nil
	})
	if err != nil {
		return err
	}
	return cmp.Or(s.cache.books.save(), s.cache.files.save(), s.writeStamps(b.stamps))
}

// writeStudentFiles writes a student's feedback in all formats, and the page for the interview.
func (s *Store) writeStudentFiles(b *GradeBook, g *Grade, v visibility, formats []export.Format) error {
	var detailed *Grade
	r, err := b.runStep(b.studentStep(g), func(stepResult) (_ stepResult, err error) {
		detailed, err = b.withDetails(g)
		if err != nil {
			return stepResult{}, err
		}
		kept, sheet := s.readTrace(g.Key), detailed.dueSheet(b.title(), v)
		err = cmp.Or(s.writeFeedback(detailed, sheet, kept, v, b), s.writeInterview(detailed, kept, v, b),
			s.exportStudent(b, detailed, sheet, v, formats))
		return stepResult{ReplayTest: detailed.replayTest, InterviewPage: detailed.interviewPage}, err
	})
	g.replayTest, g.interviewPage = r.ReplayTest, r.InterviewPage

	// The class report needs the same details, so keep its sheet instead of reading the record again.
	if detailed != nil && err == nil {
		s.cache.sheets.put(b.stampOf(g), compactJSON(b.instructorSheet(detailed, v)))
	}
	return err
}

// removeOutdated deletes the per-student files that this call of Report did not produce, such as the feedback of
// removed students. `current` has the paths to keep, by their lowercase form.
func (s *Store) removeOutdated(current map[string]string, ownsFolder bool) error {
	feedback := "students/*/feedback.txt"
	if ownsFolder {
		feedback = "students/*" // the folder goes even if someone has deleted that file
	}
	for _, pattern := range []string{feedback, "gradescope/*.json", "interviews/*.html"} {
		names, _ := fs.Glob(os.DirFS(s.dir), pattern) // the pattern is valid
		for _, name := range names {
			name = strings.TrimSuffix(name, "/feedback.txt")
			// After a course's roster has changed "ada" to "Ada", the file system decides whether that is another folder.
			kept, ok := current[strings.ToLower(table.Clean(name))]
			if ok && (!ownsFolder || kept == name || isSameFile(filepath.Join(s.dir, kept), filepath.Join(s.dir, name))) {
				continue
			}
			if err := os.RemoveAll(filepath.Join(s.dir, name)); err != nil {
				return err
			}
		}
	}
	return nil
}

// recordChanges sets b.Changes and each grade's previousFinal. If any grade changed, it saves the old grades.json as
// grades.previous.json. If none changed, it reads the previous grades from grades.previous.json, so that the reports
// still show the last changes after a command is repeated.
func (s *Store) recordChanges(b *GradeBook, past *pastBook) error {
	b.Changes = b.changesSince(past)
	if len(b.Changes) == 0 {
		past = s.readPastBook("grades.previous.json")
	} else {
		err := safewrite.Copy(filepath.Join(s.dir, "grades.previous.json"), filepath.Join(s.dir, "grades.json"))
		if err != nil {
			return err
		}
	}
	b.setPrevious(past)
	return nil
}

// setPrevious sets the earlier grades that the class report shows next to the current ones. past may be nil.
func (b *GradeBook) setPrevious(past *pastBook) {
	before := past.gradesByID()
	for _, g := range b.Students {
		if was := before[g.ID]; was != nil && !was.Excused {
			g.previousFinal = &was.Final
		}
	}
}

// checkGrades asks a question about each grade that may be wrong. `lab` is the lab that a regrade would use, and `past` is
// the previous grade book, or nil.
func (r *review) checkGrades(lab *grader.Lab, past *pastBook, now time.Time) error {
	for _, g := range r.Students {
		g.partsNotDue = r.folder.partsNotDue(g, now)
	}
	r.Notes = append(r.Notes, r.Class.Notes...)
	if err := r.checkLab(); err != nil {
		return err
	}
	r.checkYear()
	r.checkLoweredGrades(past) // resets r.states, so it must precede all questions about single students

	r.checkSettings(lab, now)
	r.checkTables()
	r.checkFreeDays()
	r.checkPeople()
	r.checkMissingCode()
	r.checkUnreadable()
	r.checkUnsupported()
	r.checkImports()
	r.checkWithheld()
	r.checkReferenceRaft()
	r.checkMachine()
	r.checkIncomplete()
	r.checkAttempts()
	r.checkEarlierAttempts()
	r.checkTimes()
	r.checkClones()
	r.checkParts()
	return nil
}

// finish ends the review after its last question. It writes the uploads, and adds the notes that need no answer.
// Afterwards, r.states has what the next command must remember.
func (r *review) finish(u *uploader) error {
	if err := u.write(); err != nil {
		return err
	}
	r.noteGrades(u.past)
	if !r.options.passesFreeDaysOn {
		r.noteFreshFreeDays(u.past)
	}
	r.noteFixedFreeDays(u.past)
	r.keepNotesOfUngraded()
	return nil
}

func isSameFile(a, b string) bool {
	infoA, errA := os.Stat(a)
	infoB, errB := os.Stat(b)
	return errA == nil && errB == nil && os.SameFile(infoA, infoB)
}

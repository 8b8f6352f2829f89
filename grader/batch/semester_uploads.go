package batch

// This file keeps the upload files of a course from overwriting newer grades in the LMS.

import (
	"cmp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/batch/lms"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/internal/class/roster"
	"github.com/raftlab/raftlab/internal/class/semester"
)

// checkExports returns an error if a student is in two of a lab's exported grade books, and their order is unknown. An
// upload that is based on the older one would overwrite the grades that were entered since. Only Moodle's worksheets
// may repeat a student, because each download needs the submission times in its own.
func checkExports(books []*roster.Book) error {
	for i, a := range books {
		for _, b := range books[:i] {
			system := a.Book.System
			isInBoth := func(s *roster.Student) bool { return s != nil && !s.Removed && slices.Contains(b.Students, s) }
			x, y := downloadOf(a.Source), downloadOf(b.Source)
			switch {
			case system != b.Book.System || !slices.ContainsFunc(a.Students, isInBoth):
			case system == lms.Canvas:
				return i18n.Errorf("%s and %s are exports of the same students' grades. Keep only the newer one",
					"%s 和 %s 是同一批学生的成绩册。请只保留较新的一份", a.Source, b.Source)
			case system == lms.Moodle && (x == "" || y == "" || x == y):
				return i18n.Errorf(
					"nothing shows whether %s or %s is the newer worksheet. Give each its own numbered folder, such as week1 and week2",
					"看不出 %s 和 %s 哪一份评分表较新。请把它们分别放进带编号的文件夹，例如 week1 和 week2", a.Source, b.Source)
			}
		}
	}
	return nil
}

// downloadOf returns "week1" for the path "lab3/week1/a.csv", and "" for a file directly in a lab's folder.
func downloadOf(path string) string {
	if names := strings.Split(path, "/"); len(names) > 2 {
		return names[1]
	}
	return ""
}

// describeUploads adds to the lab's outcome whether the upload files are needed, and which grades they leave out.
func (l *labRun) describeUploads(b *GradeBook) {
	l.outcome.SameUploads = b.Uploads != nil
	omitted := make(map[string]bool) // the students without a row
	for _, u := range b.Uploads {
		for _, s := range u.Students {
			omitted[s.ID] = s.Outcome == lms.Kept || s.Outcome == lms.Unchanged
			l.outcome.SameUploads = l.outcome.SameUploads && omitted[s.ID]
			if s.Outcome == lms.Kept {
				l.outcome.Kept = append(l.outcome.Kept, semester.KeptGrade{Student: s.ID, Old: s.Old, New: s.New})
			}
		}
	}
	l.warnOfForgottenUploads(omitted)
}

// warnOfForgottenUploads names the students for whom the last upload file in the results had a grade that the history
// lacks, as after "git revert". It only warns, because the course's questions must be the same in every clone.
func (l *labRun) warnOfForgottenUploads(omitted map[string]bool) {
	var ids []string
	for _, u := range cmp.Or(l.store.readPastBook("grades.json"), &pastBook{}).uploads {
		for _, s := range u.Students {
			if omitted[s.ID] && s.Outcome == lms.Changed && !l.history.Students[s.ID].Review.Uploads.contains(u.System, s.New) {
				ids = append(ids, s.ID)
			}
		}
	}
	if ids != nil {
		l.batch.notify(i18n.Sprintf(
			"Warning: an earlier file had other grades for %s, which history.json lacks. If you uploaded it, add --replace-grades=%s",
			"警告：之前的文件给 %s 的成绩不同，而 history.json 里没有记录。如果已经上传，请加上 --replace-grades=%s",
			joinFirstTen(ids), semester.ScopedNames(l.files.Name, ids)))
	}
}

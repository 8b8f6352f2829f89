package batch

// This file keeps the upload files of a course from overwriting newer grades in the LMS.

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/batch/internal/disk"
	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/batch/lms"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/internal/semester"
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

// removeUploads deletes the upload files in a lab's results. Report keeps an old file if it can't write a new one.
func removeUploads(dir string) error {
	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		if isUpload(e.Name()) {
			err = cmp.Or(err, disk.Remove(filepath.Join(dir, e.Name())))
		}
	}
	return err
}

// keptGrades returns the old grades that the upload files leave unchanged unless --replace-grades is given.
func keptGrades(b *GradeBook) (kept []semester.KeptGrade) {
	for _, u := range b.Uploads {
		for _, s := range u.Students {
			if s.Outcome == lms.Kept && !s.Final {
				kept = append(kept, semester.KeptGrade{Student: s.ID, Old: s.Old, New: s.New})
			}
		}
	}
	return kept
}

// lastUploads returns the last grade that was written for each student, by the LMS and the student's ID.
func (h *history) lastUploads() map[[2]string]writtenGrade {
	last := make(map[[2]string]writtenGrade)
	for id, entry := range h.Students {
		for system, all := range entry.Review.Uploads {
			for _, w := range all {
				last[[2]string{string(system), id}] = w
			}
		}
	}
	return last
}

// repeatsUploads reports whether b has upload files that add nothing to those of an earlier run. `before` and
// `after` are the results of lastUploads before and after b was written.
func repeatsUploads(b *GradeBook, before, after map[[2]string]writtenGrade) bool {
	for _, u := range b.Uploads {
		for _, s := range u.Students {
			key := [2]string{string(u.System), s.ID}
			was, is := before[key], after[key]
			// A new export matters only if it shows that the LMS lacks the grade, for example after an edit there.
			if s.Outcome != lms.New && s.Outcome != lms.Changed {
				was.Export = is.Export
			}
			if was != is {
				return false
			}
		}
	}
	return b.Uploads != nil
}

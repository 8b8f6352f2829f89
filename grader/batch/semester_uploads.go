package batch

// This file keeps the upload files of a course from overwriting newer grades in the LMS.

import (
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/grader/internal/course/semester"
	"github.com/raftlab/raftlab/internal/i18n"
)

// checkWorksheets returns an error if a student is in two of a lab's worksheets from Moodle, and their order is unknown.
// An upload that is based on the older one would overwrite the grades that were entered since. Each download needs the
// submission times in its own worksheet, so only the worksheets of different downloads may repeat a student.
func checkWorksheets(books []*roster.Book) error {
	books = slices.DeleteFunc(slices.Clone(books), func(b *roster.Book) bool { return b.Book.System != lms.Moodle })
	for i, a := range books {
		for _, b := range books[:i] {
			isInBoth := func(s *roster.Student) bool { return s != nil && !s.Removed && slices.Contains(b.Students, s) }
			x, y := downloadOf(a.Source), downloadOf(b.Source)
			if (x == "" || y == "" || x == y) && slices.ContainsFunc(a.Students, isInBoth) {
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
	l.outcome.Waiting = b.Waiting
	l.outcome.SameUploads = b.Uploads != nil && b.Waiting.Rows == 0
	for _, u := range b.Uploads {
		for _, s := range u.Students {
			l.outcome.SameUploads = l.outcome.SameUploads && !s.HasRow()
			if s.Outcome == lms.Kept {
				l.outcome.Kept = append(l.outcome.Kept, semester.KeptGrade{Student: s.ID, Old: s.Old, New: s.New})
			}
		}
	}
}

// checkForgottenUploads asks about the students for whom the last upload file in the results had a grade that the history
// lacks, as after "git revert". The LMS may have that grade, and no row would correct it.
func (l *labRun) checkForgottenUploads(u *uploader) {
	const noteID = "forgotten-upload"
	var lastUploads []Upload
	if last := l.store.readPastBook("grades.json"); last != nil {
		lastUploads = last.uploads
	}
	for _, system := range uploadSystems {
		written := make(map[string]lms.Change) // by student ID
		for _, file := range lastUploads {
			for _, s := range file.Students {
				if file.System == system && s.HasRow() && !u.histories[s.ID].contains(system, s.New) {
					written[s.ID] = s.Change
				}
			}
		}
		drafted := make(map[string]lms.Change)
		for _, s := range u.draftedRows(system) {
			drafted[s.ID] = s.Change
		}

		u.noteAssumption(noteID,
			i18n.New("An earlier file had other grades for these students, but history.json has no record of it",
				"之前的文件给这些学生的成绩不同，但 history.json 里没有记录"),
			i18n.Sprintf("If you uploaded it, add --replace-grades=%s", "如果已经上传，请加上 --replace-grades=%s",
				semester.ScopedNames(l.files.Name, []string{"STUDENT"})),
			func(g *Grade) string {
				now := drafted[g.ID]
				was, isForgotten := written[g.ID]
				// This run replaces the results, so only the history can keep the question open.
				wasOpen := u.wasOpen(g.ID, noteID, string(system))
				if now.HasRow() || !(wasOpen || (isForgotten && mayHaveReached(was, now))) {
					return ""
				}
				return string(system)
			})
	}
}

// mayHaveReached reports whether the LMS may have the grade of an earlier row instead of the current one. The export
// shows that grade, or it still shows the grade from before that row. Any other value means that the history is newer
// than the results, as after "git pull".
func mayHaveReached(earlier, current lms.Change) bool {
	shown := normalizeGrade(current.Old)
	return earlier.New != current.New && (shown == earlier.New || shown == normalizeGrade(earlier.Old))
}

package batch

// This file decides whether a command may write an upload for Canvas.
//
// Canvas's import overwrites whatever grade it finds, and no stored file tells what Canvas has now. So an upload is made
// only from an export that the instructor has just saved, and has given to this very command. The file's modification
// time is the only evidence of its age. A copy or a checkout has a new time, which is why a course's own files don't
// count, and why the edits that an export has shown are remembered (upload_edits.go).

import (
	"path/filepath"
	"time"

	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/grader/internal/course/semester"
	"github.com/raftlab/raftlab/internal/i18n"
)

// maxExportAge catches last week's command from the shell's history.
const maxExportAge = time.Hour

// A givenExport is the export of Canvas's grade book among a command's arguments.
type givenExport struct {
	exportStamp
	path     string
	isRecent bool // it was saved at most maxExportAge before the command read it
}

// An exportStamp identifies the export that a course or a results folder keeps.
type exportStamp struct {
	Hash  string    `json:"hash"`  // see ledger.Table.Hash
	Saved time.Time `json:"saved"` // in UTC
}

// isCanvasExport reports whether a table, as Class.addTable has read it, is an export from Canvas. c may be nil.
func (c *Class) isCanvasExport() bool {
	return c != nil && c.Books != nil && c.Books[0].System == lms.Canvas
}

// ExportPath returns the export from Canvas among the arguments of FindStudents, or "". c may be nil.
func (c *Class) ExportPath() string {
	if c == nil || c.export == nil {
		return ""
	}
	return c.export.path
}

// noteExport sets c.export if the table that was read last is an export from Canvas.
func (c *Class) noteExport(path string, saved time.Time) error {
	t := &c.tables[len(c.tables)-1]
	if t.Source != absolutePath(path) || t.Book == nil || t.Book.System != lms.Canvas {
		return nil
	}
	if c.export != nil {
		return i18n.Errorf("%s and %s are both exports from Canvas. Export the entire grade book, and pass only that file",
			"%s 和 %s 都是从 Canvas 导出的成绩册。请导出完整的成绩册，并且只给出这一个文件", c.export.path, path)
	}
	if filepath.Base(path) == semester.ExportFile && semester.IsCourse(filepath.Dir(path)) {
		return errStoredExport(path)
	}

	// A time in the future would make every later export look older.
	now := time.Now()
	if saved.After(now) {
		saved = now
	}
	c.export = &givenExport{exportStamp{t.Hash()[:12], saved.UTC()}, path, now.Sub(saved) <= maxExportAge}
	return nil
}

func errStoredExport(path string) error {
	return i18n.Errorf(
		"%s is the course's copy of an earlier export, so it may lack later edits in Canvas. "+
			"Export the grade book again, and save it outside the course",
		"%s 是课程里保存的旧成绩册，可能缺少此后在 Canvas 里所做的修改。请重新导出成绩册，并保存在课程文件夹之外", path)
}

// checkAge returns an error if e was saved before the stored export. e may be nil.
func (e *givenExport) checkAge(stored exportStamp) error {
	if e == nil || !e.Saved.Before(stored.Saved) {
		return nil
	}
	const layout = "2006-01-02 15:04:05 MST"
	return i18n.Errorf(
		"%s was saved at %s, but an earlier command was given an export of %s. Export the grade book again",
		"%s 保存于 %s，而之前的命令已经用过保存于 %s 的成绩册。请重新导出成绩册",
		e.path, e.Saved.Local().Format(layout), stored.Saved.Local().Format(layout))
}

// replaces reports whether e is another export than the stored one, and not the same file again. e may be nil.
func (e *givenExport) replaces(stored exportStamp) bool {
	return e != nil && (e.Hash != stored.Hash || !e.Saved.Equal(stored.Saved))
}

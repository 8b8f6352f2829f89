package batch

// This file reads the one export from Canvas that a course keeps. It has all students and all assignments, so it serves
// every lab. A command that is given an export replaces it.

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"slices"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/grader/internal/course/semester"
	"github.com/raftlab/raftlab/internal/i18n"
)

// A canvasFile is an export from Canvas that has been read.
type canvasFile struct {
	*Class
	path string
}

func (f *canvasFile) table() *ledger.Table { return &f.tables[0] }

func (s *semesterRun) exportPath() string { return filepath.Join(s.request.Dir, semester.ExportFile) }

// readExport sets s.export and s.exportData, unless the course has no export. `roster` is the course's roster, or nil.
func (s *semesterRun) readExport(roster *Class) error {
	given, err := s.readGivenExport()
	if err != nil {
		return err
	}
	files, err := s.findExports(roster)
	if err != nil {
		return err
	}

	if i := slices.IndexFunc(files, func(f *canvasFile) bool { return f.path == s.exportPath() }); i >= 0 {
		s.export = files[i]
		s.setAside(slices.Delete(files, i, i+1), given)
	} else {
		s.adoptExport(files, given)
	}
	if given != nil {
		if err := s.checkGivenExport(given); err != nil {
			return err
		}
		s.export = given
	}
	if s.export == nil {
		return nil
	}

	s.exportData, err = os.ReadFile(s.export.path)
	if bytes.Contains(s.exportData, []byte("\n=======")) {
		return i18n.Errorf("%s has a merge conflict. Take the side with the later export, and grade again",
			"%s 里有合并冲突。请采用导出较晚的那一方的版本，再重新评分", s.export.path)
	}
	return err
}

// readGivenExport returns the export among the command's arguments, or nil.
func (s *semesterRun) readGivenExport() (*canvasFile, error) {
	paths := s.request.Exports
	if paths == nil {
		return nil, nil
	}
	class, err := s.shared.FindStudents(paths)
	if err != nil {
		return nil, err
	}
	for _, path := range paths {
		if class.export == nil || !isSameFile(path, class.export.path) {
			return nil, semester.ErrNoExport(path, s.request.Dir)
		}
	}
	s.given = class.export
	return &canvasFile{class, class.export.path}, nil
}

// checkGivenExport returns an error if the given export is older than the stored one, or if its time comes from Git or
// from grade, and not from Canvas.
func (s *semesterRun) checkGivenExport(given *canvasFile) error {
	isStored := s.export != nil && s.export.table().Hash() == given.table().Hash() && semester.Contains(s.request.Dir, given.path)
	if s.roundOf(given) > 0 || (isStored && s.given.replaces(s.history.Export)) {
		return errStoredExport(given.path)
	}
	return s.given.checkAge(s.history.Export)
}

// findExports returns all exports from Canvas that lie in the course.
func (s *semesterRun) findExports(roster *Class) (all []*canvasFile, err error) {
	add := func(path string, class *Class) {
		if class.isCanvasExport() {
			all = append(all, &canvasFile{class, path})
		}
	}

	add(s.course.Roster, roster)
	for _, path := range s.course.Tables {
		class := new(Class)
		if err := class.addTable(path, s.shared); err != nil && !errors.Is(err, errEmptyTable) {
			return nil, i18n.Errorf("%v. If it isn't an export from Canvas, begin its name with _",
				"%v。如果它不是从 Canvas 导出的成绩册，请在名称前加上 _", err)
		}
		if !class.isCanvasExport() {
			return nil, semester.ErrStrayInCourse(path)
		}
		add(path, class)
	}
	for _, l := range s.labs {
		for _, path := range l.files.AllTables() {
			class, err := l.readTable(path)
			if err != nil {
				return nil, err
			}
			add(path, class)
		}
	}
	return all, nil
}

// setAside adds exports to s.unusedExports, except for the roster and the given one, which may be nil.
func (s *semesterRun) setAside(files []*canvasFile, given *canvasFile) {
	for _, f := range files {
		if f.path != s.course.Roster && (given == nil || !isSameFile(f.path, given.path)) {
			s.unusedExports = append(s.unusedExports, f.path)
		}
	}
}

// exportInput chooses the lab's column, and returns the export as an input. It returns nil if the lab has nothing to do
// with Canvas. `inputs` are the lab's other inputs.
func (l *labRun) exportInput(inputs []*ledger.Input) *ledger.Input {
	s := l.semester
	if s.export == nil {
		return nil
	}
	t, uploaded := *s.export.table(), uploadedColumn(l.storedStates())
	usesCanvas := l.course.Assignment != "" || uploaded != "" ||
		slices.ContainsFunc(inputs, func(in *ledger.Input) bool { return in.Systems[lms.Canvas] > 0 })
	if _, isGuess := l.course.chooseColumn(t.Book, "", uploaded); isGuess && !usesCanvas {
		if s.given != nil {
			s.tell(i18n.Sprintf("%s gets no upload, because no assignment in the export has its name. To choose one, set assignment in %s",
				"%s 没有上传文件，因为成绩册里没有同名的作业。要指定作业，请在 %s 里设置 assignment", l.files.Name, l.path(semester.CourseFile)))
		}
		return nil
	}
	column, _ := l.course.chooseColumn(t.Book, l.batch.lab.Name, uploaded)

	// Confirmations name the table, and must outlast the name under which one export was saved.
	l.column, t.Assignment, t.Source = column, column, s.exportPath()
	in := &ledger.Input{Tables: []ledger.Table{t}}
	if s.export.path != s.course.Roster { // collectNotes has those of the roster
		in.Notes = s.export.Notes
	}
	return in
}

// checkSharedColumn holds the upload back if another lab's grades would go to the same assignment.
func (l *labRun) checkSharedColumn(r *review) {
	for _, other := range l.semester.startedLabs() {
		if other != l && l.column != "" && lms.AssignmentNumber(other.column) == lms.AssignmentNumber(l.column) {
			r.askAboutClass(i18n.Sprintf(
				"The grades of %s would go to the assignment %q too. Set assignment to its full name in each lab's %s",
				"%s 的成绩也会写入作业 %q。请在每个实验的 %s 里把 assignment 设为作业的全名",
				other.files.Name, l.column, semester.CourseFile))
			return
		}
	}
}

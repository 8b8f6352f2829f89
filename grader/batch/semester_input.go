package batch

// This file reads the downloads and tables of a course's lab. They become the inputs that an instructor would pass to
// separate commands: the roster, the lab's tables of teams, each download with its tables, and the lab's other tables.
// The course's export from Canvas comes last (semester_export.go).

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/grader/internal/course/semester"
	"github.com/raftlab/raftlab/internal/i18n"
)

// findInputs returns the lab's inputs in order, without the roster. The students' code is not read yet.
func (l *labRun) findInputs() (all []*ledger.Input, err error) {
	// Teams apply from their input on, so they precede the downloads. The other tables come last, so that they
	// override those in the downloads.
	var teams, others []string
	for _, name := range l.files.Tables {
		switch class, err := l.readTable(name); {
		case err != nil:
			return nil, err
		case class == nil, class.isCanvasExport():
		case class.tables[0].List && class.tables[0].Grouping != "" && !class.tables[0].HasTimes() && class.attempts == nil:
			teams = append(teams, name)
		default:
			others = append(others, name)
		}
	}

	commands := [][]string{teams}
	for _, d := range l.files.Downloads {
		args, err := l.argumentsOf(d)
		if err != nil {
			return nil, err
		}
		commands = append(commands, args)
		l.outcome.Downloads = append(l.outcome.Downloads, d.Name)
	}

	for _, args := range append(commands, others) {
		if len(args) == 0 {
			continue
		}
		class, err := l.course.FindStudents(args)
		if err != nil {
			return nil, err
		}
		in := class.input()
		in.Attempts = slices.DeleteFunc(in.Attempts, l.isSetAside)
		if err := checkSubmissions(in); err != nil {
			return nil, err
		}
		all = append(all, in)
	}
	return all, nil
}

// readTable reads a single table. It returns nil if the table has no rows, as after the last extension was deleted.
func (l *labRun) readTable(name string) (*Class, error) {
	if class := l.tables[name]; class != nil {
		return class, nil
	}

	var class Class
	switch err := class.addTable(name, l.course); {
	case errors.Is(err, errEmptyTable):
		return nil, nil
	case err != nil:
		return nil, i18n.Errorf("%v. If it isn't a table of students, begin its name with _",
			"%v。如果它不是学生的表格，请在名称前加上 _", err)
	}
	l.tables[name] = &class
	return &class, nil
}

// argumentsOf returns the arguments for FindStudents that stand for a download.
func (l *labRun) argumentsOf(d *semester.Download) ([]string, error) {
	var tables, named []string
	for _, name := range d.Tables {
		class, err := l.readTable(name)
		if err != nil {
			return nil, err
		}
		if class == nil || class.isCanvasExport() {
			continue
		}
		tables = append(tables, name)
		for _, a := range class.attempts {
			named = append(named, a.Path)
		}
	}

	code, err := d.Code(named, l.semester.roster.has)
	return append(code, tables...), err
}

// isSetAside reports whether the instructor has withdrawn an attempt, by beginning its name with "_".
func (l *labRun) isSetAside(a ledger.Attempt) bool {
	return slices.Contains(l.semester.course.SetAside, pathsOf(&a)[0])
}

// checkSubmissions returns an error if the archive of a class was taken for the submission of one student.
func checkSubmissions(in *ledger.Input) error {
	for i := range in.Attempts {
		a := &in.Attempts[i]
		if a.System == lms.Plain && len(a.Files) == 0 && a.Source == absolutePath(a.Path) && semester.IsClassArchive(a.Path) {
			return i18n.Errorf(
				"%s can't be read as the submissions of a class. If it is damaged, download it again. "+
					"If a single student's archive lies next to it, move that into the folder of another download",
				"无法把 %s 当作全班的提交读取。如果它已损坏，请重新下载。如果旁边有某一名学生的压缩包，请把那个压缩包移到另一次下载的文件夹里", a.Path)
		}
	}
	return nil
}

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

// readInputs reads and stores the code of all inputs, and appends them to l.inputs.
func (l *labRun) readInputs(ctx context.Context, inputs []*ledger.Input) error {
	b := l.batch
	defer b.downloads.Close()
	log := ledger.Log{{Input: l.semester.roster.input()}}
	for _, in := range inputs {
		for i := range in.Attempts {
			b.progress(Progress{Stage: "read", Done: i, Total: len(in.Attempts), Student: in.Attempts[i].ID})
			if err := l.readAttempt(ctx, &in.Attempts[i]); err != nil {
				return err
			}
		}
		if err := b.readClones(ctx, log, in); err != nil {
			return err
		}

		// storeAttempt recognizes the repacked copy of an unreadable upload by the keys of the earlier commands.
		for _, a := range in.Attempts {
			b.old.recordKeys[a.Submission] = []string{}
		}
		in = l.withRelativePaths(in)
		l.inputs = append(l.inputs, in)
		log = append(log, &ledger.Entry{Input: in})
	}
	l.collectNotes()
	return l.store.cache.uploads.save()
}

// readAttempt reads and stores the code of an attempt. If the course lacks that code, the student is not graded.
func (l *labRun) readAttempt(ctx context.Context, a *ledger.Attempt) error {
	if missing := semester.CheckSubmission(pathsOf(a)); missing != nil {
		return l.batch.storeAttempt(a, nil, missing)
	}
	return l.batch.readAttempt(ctx, a)
}

// withRelativePaths returns a copy of an input whose paths are relative to the course. Confirmations and the reasons for
// changed grades contain paths, and must be the same in every clone.
func (l *labRun) withRelativePaths(in *ledger.Input) *ledger.Input {
	out := &ledger.Input{Systems: in.Systems, Notes: in.Notes}
	known := make(map[string]string) // the attempts in a download have the same paths
	relative := func(path string) string {
		if !hasKey(known, path) {
			known[path] = l.semester.relative(path)
		}
		return known[path]
	}

	for _, a := range in.Attempts {
		a.Source, a.Path = relative(a.Source), relative(a.Path)
		out.Attempts = append(out.Attempts, a)
	}
	for _, t := range in.Tables {
		t.Source = relative(t.Source)
		out.Tables = append(out.Tables, t)
	}
	for _, u := range in.Unused {
		u.Path = relative(u.Path)
		out.Unused = append(out.Unused, u)
	}
	return out
}

// collectNotes moves the notes and the unused files of all inputs to the last one, because a report shows only those.
func (l *labRun) collectNotes() {
	notes := slices.Clone(l.semester.roster.notes)
	var unused []lms.Unused
	for _, in := range l.inputs {
		notes = append(notes, in.Notes...)
		unused = append(unused, in.Unused...)
		in.Notes, in.Unused = nil, nil
	}
	last := l.inputs[len(l.inputs)-1]
	last.Notes, last.Unused = notes, unused
}

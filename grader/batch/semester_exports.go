package batch

// This file finds a course's exports from Canvas, and decides which of them count. One export has all students and all
// assignments, so the newest one serves every lab, wherever the instructor has saved it. An upload that is based on an
// older one would undo the grades that were entered since.
//
// "Newest" must be the same in every clone, so no file's time is used. Three things tell the order: the time that Canvas
// writes into the file's name, the run that first saw the file, and the grades in it. If they leave the order open, both
// exports count, and a lab asks about the students whose grades differ.

import (
	"cmp"
	"errors"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/grader/internal/course/semester"
	"github.com/raftlab/raftlab/internal/i18n"
)

// A canvasFile is an export from Canvas in a course folder.
type canvasFile struct {
	*lms.Snapshot
	seenExport
	class *Class
	lab   *labRun // the lab in whose folder the file lies, or nil
}

// A seenExport is what the course's history knows about a file.
type seenExport struct {
	File string `json:"file"` // relative to the course
	Hash string `json:"hash"` // see lms.Snapshot.Hash
	// Round is higher for files that were added to the course later. Files that "grade batch" first finds in the
	// same run have the same Round.
	Round int `json:"round"`
}

// isCanvasExport reports whether a table, as Class.addTable has read it, is an export from Canvas. c may be nil.
func (c *Class) isCanvasExport() bool {
	return c != nil && c.Books != nil && c.Books[0].System == lms.Canvas
}

// findExports sets s.exports. `roster` is the course's roster, or nil.
func (s *semesterRun) findExports(roster *Class) error {
	add := func(name string, class *Class, lab *labRun) {
		if class.isCanvasExport() {
			f := &canvasFile{Snapshot: class.Books[0].Snapshot(), class: class, lab: lab}
			f.seenExport = seenExport{File: s.relative(name), Hash: f.Snapshot.Hash()}
			s.exports = append(s.exports, f)
		}
	}

	add(s.course.Roster, roster, nil)
	for _, name := range s.course.Tables {
		class := new(Class)
		if err := class.addTable(name, s.shared); err != nil && !errors.Is(err, errEmptyTable) {
			return i18n.Errorf("%v. If it isn't an export from Canvas, begin its name with _",
				"%v。如果它不是从 Canvas 导出的成绩册，请在名称前加上 _", err)
		}
		if !class.isCanvasExport() {
			return semester.ErrStrayInCourse(name)
		}
		add(name, class, nil)
	}
	for _, l := range s.labs {
		for _, name := range l.files.AllTables() {
			class, err := l.readTable(name)
			if err != nil {
				return err
			}
			add(name, class, l)
		}
	}

	s.history.numberRounds(s.exports)
	return nil
}

// numberRounds sets the round of each file, and replaces h.Exports.
func (h *courseHistory) numberRounds(files []*canvasFile) {
	last := 0
	for _, seen := range h.Exports {
		last = max(last, seen.Round)
	}
	isPresent := func(seen seenExport) bool {
		return slices.ContainsFunc(files, func(f *canvasFile) bool { return f.File == seen.File })
	}

	var now []seenExport
	for _, f := range files {
		find := func(fits func(seenExport) bool) int { return slices.IndexFunc(h.Exports, fits) }
		hasContents := func(seen seenExport) bool { return seen.Hash == f.seenExport.Hash }
		unchanged := find(func(seen seenExport) bool { return hasContents(seen) && seen.File == f.File })
		moved := find(func(seen seenExport) bool { return hasContents(seen) && !isPresent(seen) })
		replacesNewest := find(func(seen seenExport) bool { return seen.File == f.File && seen.Round == last }) >= 0

		switch {
		case unchanged >= 0:
			f.Round = h.Exports[unchanged].Round
		case moved >= 0 && !replacesNewest:
			f.Round = h.Exports[moved].Round
		case find(hasContents) >= 0 && !replacesNewest:
			// This is a copy of an earlier export, or the grades in Canvas have returned to that state. So the file
			// neither beats the newest one, nor loses to it.
			f.Round = last
		default:
			f.Round = last + 1
		}
		now = append(now, f.seenExport)
	}
	h.Exports = now
}

// timeInName matches the start of the name that Canvas gives to an export, as in 2026-10-02T0905_Grades-CS_101.csv.
var timeInName = regexp.MustCompile(`^\d{4}-\d\d-\d\dT\d{4}`)

// replaces reports whether f is known to be newer than another export of the same students.
func (f *canvasFile) replaces(other *canvasFile) bool {
	if f == other || !f.HasSameClass(other.Snapshot) {
		return false
	}
	ours, theirs := timeInName.FindString(filepath.Base(f.File)), timeInName.FindString(filepath.Base(other.File))
	if ours != "" && theirs != "" && ours != theirs {
		// An export that was saved over an old one has the old time in its name. So a file that a later run saw first
		// loses by its name only if its grades look older too.
		return ours > theirs && (f.Round >= other.Round || f.CompareProgress(other.Snapshot) > 0)
	}
	// If the two signs disagree, the instructor has added an old export, or has deleted a grade in Canvas.
	byRound := cmp.Compare(f.Round, other.Round)
	return byRound >= 0 && byRound+f.CompareProgress(other.Snapshot) > 0
}

// newestOf returns the exports that no other one replaces. Several can have the same contents.
func newestOf(all []*canvasFile) []*canvasFile {
	newest := slices.DeleteFunc(slices.Clone(all), func(f *canvasFile) bool {
		return slices.ContainsFunc(all, func(other *canvasFile) bool { return other.replaces(f) })
	})
	if len(newest) == 0 {
		return all // the signs contradict each other in a circle
	}
	return newest
}

// exportInput chooses the lab's exports and its column, and returns them as an input. It returns nil if the lab has
// nothing to do with Canvas. `inputs` are the lab's other inputs.
func (l *labRun) exportInput(inputs []*ledger.Input) *ledger.Input {
	s := l.semester
	usesCanvas := l.course.Assignment != "" ||
		slices.ContainsFunc(inputs, func(in *ledger.Input) bool { return in.Systems[lms.Canvas] > 0 }) ||
		slices.ContainsFunc(s.exports, func(f *canvasFile) bool { return f.lab == l })

	l.column = l.findColumn(usesCanvas)
	switch {
	case l.column != "":
		// An export that was filtered in Canvas can lack the column.
		lacksColumn := func(f *canvasFile) bool { return f.Assignments.Same(l.column) == "" }
		l.exports = newestOf(slices.DeleteFunc(slices.Clone(s.exports), lacksColumn))
	case usesCanvas:
		l.exports = slices.Clone(s.newestExports) // the upload will guess a column, or ask for one
	}
	if l.exports == nil {
		return nil
	}

	// Of several copies, the lab's own counts, because its history identifies that one. The table with the most students
	// comes last, and so counts as the newest.
	rank := func(f *canvasFile) int {
		if f.lab == l {
			return 2*len(f.People) + 1
		}
		return 2 * len(f.People)
	}
	slices.SortStableFunc(l.exports, func(a, b *canvasFile) int { return rank(a) - rank(b) })
	in := new(ledger.Input)
	for i, f := range l.exports {
		isCopy := func(other *canvasFile) bool { return other.seenExport.Hash == f.seenExport.Hash }
		if slices.ContainsFunc(l.exports[i+1:], isCopy) {
			continue
		}
		t := f.class.tables[0]
		t.Assignment = f.Assignments.Same(l.column)
		in.Tables = append(in.Tables, t)
		if f.File != s.roster.list.Source { // collectNotes has those of the roster
			in.Notes = append(in.Notes, f.class.Notes...)
		}
	}
	return in
}

// findColumn returns the header of the lab's assignment in one of the exports, or "".
func (l *labRun) findColumn(usesCanvas bool) string {
	c, s := l.course, l.semester
	search := func(files []*canvasFile, find func(*canvasFile) string) (header string) {
		for _, f := range files {
			if header == "" {
				header = find(f)
			}
		}
		return header
	}
	all := slices.Concat(s.newestExports, s.exports)
	if c.Assignment != "" {
		return search(all, func(f *canvasFile) string { return f.Assignments.Named(c.Assignment) })
	}

	// Later exports have more assignments, whose names may fit too. So the lab stays with the column of its uploads.
	uploaded := l.history.uploadedColumn()
	if header := search(all, func(f *canvasFile) string { return f.Assignments.Same(uploaded) }); header != "" {
		return header
	}

	// "Lab 1" is the lab's assignment even if "Lab 1 writeup" mentions its name too. The name of the tests doesn't count
	// here, because another lab may have the same tests.
	named := search(all, func(f *canvasFile) string {
		isOther := func(header string) bool { return !c.namesColumn(header, "") }
		if found := slices.DeleteFunc(slices.Clone(f.Assignments), isOther); len(found) == 1 {
			return found[0]
		}
		return ""
	})
	if named != "" || !usesCanvas {
		return named
	}

	tests := l.batch.lab.Name
	own := slices.DeleteFunc(slices.Clone(s.exports), func(f *canvasFile) bool { return f.lab != l })
	return cmp.Or(
		search(own, func(f *canvasFile) string {
			return cmp.Or(f.Assignments.Mentioning(c.Title, c.labFolder, tests), f.class.Books[0].Ungraded())
		}),
		search(s.newestExports, func(f *canvasFile) string { return f.Assignments.Mentioning(c.Title, c.labFolder, tests) }))
}

// uploadedColumn returns the header of the column in Canvas for which the lab has last written a grade, or "".
func (h *history) uploadedColumn() string {
	// A student who has left may have only the column of an earlier setting, so the majority decides.
	count := make(map[string]int)
	header := ""
	for _, entry := range h.Students {
		if all := entry.Review.Uploads[lms.Canvas]; all != nil {
			count[all[len(all)-1].Assignment]++
		}
	}
	for other, n := range count {
		if cmp.Or(n-count[header], cmp.Compare(other, header)) > 0 {
			header = other
		}
	}
	return header
}

// checkExports lists the students who have different grades in two exports whose order is unknown.
func (l *labRun) checkExports(r *review) {
	assignment := lms.AssignmentNumber(l.column)
	for i, a := range l.exports {
		for _, b := range l.exports[:i] {
			if a.seenExport.Hash == b.seenExport.Hash {
				continue
			}
			r.noteStudents(
				i18n.Sprintf("Nothing shows whether %s or %s is the newer export, and these grades differ",
					"看不出 %s 和 %s 哪一份成绩册较新，而这些成绩不同", b.File, a.File),
				i18n.New("Delete the older file", "请删除较旧的那份文件"),
				func(g *Grade) string {
					x, inA := a.Grade(g.student.Numbers[lms.Canvas], assignment)
					y, inB := b.Grade(g.student.Numbers[lms.Canvas], assignment)
					if !inA || !inB || x == y {
						return ""
					}
					return cmp.Or(y, "-") + " ≠ " + cmp.Or(x, "-")
				})
		}
	}

	isNewest := func(f *canvasFile) bool { return slices.Contains(l.semester.newestExports, f) }
	if l.exports != nil && !slices.ContainsFunc(l.exports, isNewest) {
		r.Notes = append(r.Notes, i18n.Sprintf(
			"The newest export lacks %q, so the upload is based on %s, and can overwrite grades that were entered since. "+
				"If there are any, export the entire grade book",
			"最新的成绩册里没有 %q，所以上传文件依据的是 %s，可能覆盖此后录入的成绩。如果有这样的成绩，请导出完整的成绩册",
			l.column, l.exports[0].File))
	}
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

package batch

// This file applies the roster of a course. The roster is the first input of every lab, so a student has the same ID in
// all of them. It decides who gets a grade, and its rows carry the free late days from one lab to the next.
//
// A student who leaves keeps a row, which is marked as dropped. That row may be the only link between the student's
// names in a download and in a table of teams, and so between a submission and its other authors.
//
// The export from Canvas adds its students to the instructor's rows (semester_enrollment.go).

import (
	"errors"
	"maps"
	"path/filepath"
	"slices"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/grader/internal/course/semester"
	"github.com/raftlab/raftlab/grader/internal/course/table"
	"github.com/raftlab/raftlab/internal/i18n"
)

// A courseRoster is the roster of a course during a run.
type courseRoster struct {
	// list has the rows of the instructor's file, if there is one, and `exported` adds those from Canvas. Each row has
	// the student's free late days after the labs that were graded so far.
	list, exported ledger.Table
	notes          []i18n.Text
	class          *roster.Roster // derived from these two tables alone
	// listed has the rows of `list` by Person.Key. The value is false if the row is marked in the column "dropped".
	listed map[string]bool
	// inExport has everyone who was ever in an export from Canvas, by canvasKey.
	inExport map[string]bool
	// inDoubtIn has the last lab so far in which a student's use of free days is unsettled, by the student's row.
	inDoubtIn map[*ledger.Row]string
}

// readRoster reads the instructor's roster and the export from Canvas. A course needs at least one of them.
func (s *semesterRun) readRoster() (*courseRoster, error) {
	r := &courseRoster{listed: make(map[string]bool), inDoubtIn: make(map[*ledger.Row]string)}
	var class *Class
	if name := s.course.Roster; name != "" {
		class = new(Class)
		if err := class.addTable(name, s.shared); errors.Is(err, errEmptyTable) {
			return nil, i18n.Errorf("%s has no students", "%s 里没有学生", name)
		} else if err != nil {
			return nil, err
		}
		if err := s.setList(r, class); err != nil {
			return nil, err
		}
	}

	if err := s.readExport(class); err != nil {
		return nil, err
	}
	switch {
	case s.export != nil:
		s.enrollFromExport(r)
	case class != nil:
		r.buildClass()
	default:
		return nil, semester.ErrNoRoster(s.request.Dir)
	}
	return r, nil
}

func (r *courseRoster) buildClass() {
	r.class = new(Course).buildRoster(ledger.Log{{Input: r.input()}}, nil)
}

// rows returns the rows of both tables. A student can have several.
func (r *courseRoster) rows() (all []*ledger.Row) {
	for _, rows := range [][]ledger.Row{r.list.Rows, r.exported.Rows} {
		for i := range rows {
			all = append(all, &rows[i])
		}
	}
	return all
}

// setList fills r with the instructor's file, from which `class` was read.
func (s *semesterRun) setList(r *courseRoster, class *Class) error {
	name := s.course.Roster
	t := class.tables[0]
	fromMoodle := t.Book != nil && t.Book.System == lms.Moodle // its participant numbers hold for one assignment
	if fromMoodle || t.HasTimes() || t.HasExtensions() || namesCommits(t) || class.attempts != nil {
		return i18n.Errorf(
			"%s applies to all labs, so it can't be a worksheet or have times, extensions, paths or commits. "+
				"Put those into a table in the lab's folder",
			"%s 适用于所有实验，所以不能是评分表，也不能含有时间、延期、路径或 commit。请把这些内容放进实验文件夹里的表格", name)
	}

	// A student who is granted other days keeps the difference if a lab overrides late.free_days.
	settings := []*Course{s.shared}
	for _, l := range s.labs {
		settings = append(settings, l.course)
	}
	if i := slices.IndexFunc(settings, (*Course).setsFreeDays); i >= 0 {
		for k := range t.Rows {
			if row := &t.Rows[k]; row.FreeDays != nil && row.TotalFreeDays == nil {
				row.TotalFreeDays = new(settings[i].Late.FreeDays)
			}
		}
	}

	// If the roster is an export of the grade book, only its rows are kept here. A lab may also get it as a grade book,
	// which must not have these rows' free days. HasFreeDays stays unset, because it turns on the checks for tables of
	// late days that are passed by hand.
	r.notes = class.Notes
	r.list = ledger.Table{
		Source: s.relative(name), List: true, Rows: slices.Clone(t.Rows), Grouping: t.Grouping, KeyColumn: t.KeyColumn,
		ExportedGroups: t.ExportedGroups, UnusedColumns: t.UnusedColumns, Doubts: t.Doubts,
	}

	enrolled, err := enrolledIn(class.lastTable, t.Book)
	if err != nil {
		return i18n.Errorf("%s: %v", "%s：%v", name, err)
	}
	for _, row := range t.Rows {
		r.listed[row.Key()] = enrolled[row.Key()]
	}
	return nil
}

// enrolledIn returns the people in the rows of a roster that aren't marked as dropped, by Person.Key. A student who has
// changed sections can have both kinds of rows. `book` is nil unless the roster is an export of the grade book.
func enrolledIn(cells *table.Table, book *lms.GradeBook) (map[string]bool, error) {
	rows, err := semester.EnrolledRows(cells)
	if err != nil {
		return nil, err
	}

	enrolled := make(map[string]bool)
	if book == nil {
		for _, row := range rows {
			s, _ := parseRosterRow(cells, row, "") // addTable has accepted the row
			enrolled[new(s.person()).Key()] = true
		}
		return enrolled, nil
	}

	rest := &lms.GradeBook{System: book.System, Comma: book.Comma, Rows: [][]string{cells.Header}}
	for _, row := range rows {
		rest.Rows = append(rest.Rows, row.Cells)
	}
	people, _ := bookTable(rest)
	for _, row := range people.Rows {
		enrolled[row.Key()] = true
	}
	return enrolled, nil
}

// members returns the students of a class who are in the roster or have been in an export. The value is false for those
// whom the roster marks as dropped.
func (r *courseRoster) members(class *roster.Roster) map[*roster.Student]bool {
	all := make(map[*roster.Student]bool)
	for _, row := range r.list.Rows {
		s := class.StudentOf(&row.Person)
		all[s] = all[s] || r.listed[row.Key()]
	}
	for _, row := range r.exported.Rows {
		s := class.StudentOf(&row.Person)
		if _, isListed := all[s]; !isListed {
			all[s] = true
		}
	}
	return all
}

// has reports whether a name stands for at least one student in the roster.
func (r *courseRoster) has(name string) bool {
	s, ambiguous := r.class.Find(name)
	return s != nil || ambiguous != nil
}

// input returns the roster as an input for the ledger of the next lab.
func (r *courseRoster) input() *ledger.Input {
	in := new(ledger.Input)
	for _, t := range []ledger.Table{r.list, r.exported} {
		if t.Rows != nil {
			t.Rows = slices.Clone(t.Rows)
			in.Tables = append(in.Tables, t)
		}
	}
	return in
}

// removal returns a ledger entry that removes the people in a lab's class who have left, or aren't in the roster.
// Someone who is only missing from the export stays if the lab's history has a grade for them.
func (r *courseRoster) removal(class *roster.Roster, h *history) ledger.Entry {
	isEnrolled, hasLeft := r.members(class), r.leavers(class)
	wasGraded := make(map[*roster.Student]bool)
	for id, entry := range h.Students {
		// While a download is withdrawn, the history has only the best grade.
		if entry.Grade != nil || entry.Review.Final > 0 {
			wasGraded[entry.findStudent(class, id)] = true
		}
	}

	var e ledger.Entry
	for _, s := range class.Students {
		if !isEnrolled[s] || (hasLeft[s] && !wasGraded[s]) {
			e.Removed = append(e.Removed, s.Refs()...)
		}
	}
	return e
}

// spendFreeDays deducts the free late days that a lab has used. A student who has no grade yet has used none.
func (r *courseRoster) spendFreeDays(lab string, b *GradeBook) {
	used := make(map[*roster.Student]int)
	unsettled := make(map[*roster.Student]bool)
	for _, g := range b.Students {
		isOpen := g.Verdict == verdict.Ungraded && !g.Excused
		unsettled[g.student] = isOpen || (g.inDoubt && b.folder.course.hasLatePenalty())
		used[g.student] = g.freeDaysUsed
	}
	for _, row := range r.rows() {
		s := b.folder.StudentOf(&row.Person)
		start := b.folder.course.startingBalance(s)
		row.FreeDays = new(start.Left - used[s])
		row.TotalFreeDays = start.Total
		if unsettled[s] {
			r.inDoubtIn[row] = lab
		}
	}
}

// dropConfirmed removes the roster's unused columns and doubts if they are confirmed in a lab's review. Each lab stores
// its own confirmations, so every later lab would otherwise ask about them again.
func (c *courseRoster) dropConfirmed(r *review) {
	c.list.UnusedColumns = slices.DeleteFunc(slices.Clone(c.list.UnusedColumns), func(column string) bool {
		return r.folder.isConfirmed(wholeClass, unusedColumnNote, unusedColumnSubject(c.list.Source, column))
	})
	c.list.Doubts = slices.DeleteFunc(slices.Clone(c.list.Doubts), func(d table.Doubt) bool {
		return r.folder.isConfirmed(wholeClass, string(d.Kind), doubtSubject(c.list.Source, d))
	})
}

// gradesIn returns the grades in a lab, by the IDs that the roster gives to the students.
func (r *courseRoster) gradesIn(b *GradeBook) map[string]*Grade {
	grades := make(map[*roster.Student]*Grade)
	for _, g := range b.Students {
		grades[g.student] = g
	}

	byID := make(map[string]*Grade)
	for _, s := range r.class.Students {
		if g := grades[b.folder.StudentOf(&s.Ref)]; g != nil && (g.Verdict != verdict.Ungraded || g.Excused) {
			byID[s.ID] = g
		}
	}
	return byID
}

// table returns the rows of the semester's table, after all labs were graded.
func (r *courseRoster) table(labs []*labRun) (all []*semester.Student) {
	left := make(map[string]*int) // by Person.Key
	hasFreeDays := false
	for _, row := range r.rows() {
		left[row.Key()] = row.FreeDays
		hasFreeDays = hasFreeDays || isPositive(row.FreeDays) || isPositive(row.TotalFreeDays)
	}
	// Until a lab has been graded, only the students who are granted other days have a number.
	hasFreeDays = hasFreeDays && !slices.Contains(slices.Collect(maps.Values(left)), nil)

	isEnrolled, hasLeft := r.members(r.class), r.leavers(r.class)
	for _, s := range r.class.Students {
		if !isEnrolled[s] {
			continue
		}
		row := &semester.Student{Identity: s.Identity, Grades: make(map[string]float64)}
		for _, lab := range labs {
			if g := lab.grades[s.ID]; g != nil && g.Excused {
				row.Excused = append(row.Excused, lab.files.Name)
			} else if g != nil {
				row.Grades[lab.files.Name] = lab.folder.countedPoints(g)
			}
		}
		if hasLeft[s] && len(row.Grades) == 0 && row.Excused == nil {
			continue
		}
		if hasFreeDays {
			row.FreeDays = left[s.Ref.Key()]
		}
		all = append(all, row)
	}
	return all
}

func isPositive(n *int) bool { return n != nil && *n > 0 }

// checkStrangers lists the people who are in a lab's files, but not in the roster. Their names are misspelled, or their
// rows were deleted. Either can cost a student in the roster a submission, a team or an extension.
func (c *courseRoster) checkStrangers(r *review) {
	files := make(map[*roster.Student]string) // the first file that names each person
	for _, file := range slices.Backward(r.folder.log.Given()) {
		for _, t := range file.Tables {
			for _, row := range t.Rows {
				files[r.folder.StudentOf(&row.Person)] = file.Source
			}
		}
	}

	var people []i18n.Text
	q := r.newQuestion()
	var strangers []*roster.Student
	members := c.members(r.folder.Roster)
	for _, s := range r.folder.Students {
		if _, listed := members[s]; listed || s.IsTest {
			continue
		}
		for _, a := range s.Attempts {
			files[s] = filepath.ToSlash(a.Path)
		}
		if q.lists(s.ID, strangerNote, strangerSubject(s)) {
			people = append(people, i18n.Sprintf("%s (%s)", "%s（%s）", formatStudents(s), files[s]))
			strangers = append(strangers, s)
		}
	}
	if people == nil {
		return
	}

	if r.folder.hasAnonymousWorksheet() {
		r.askAboutClass(i18n.New(
			"Nobody has points, because the worksheet is anonymous. Choose Reveal student identities in Moodle, and download both files again",
			"评分表是匿名的，所以没有人得分。请在 Moodle 里选择 Reveal student identities，再重新下载两个文件"))
		return
	}

	question := i18n.Sprintf("Not in the roster, so they get no grade: %s. ", "不在学生名单里，所以没有成绩：%s。", i18n.Join(people, comma))
	for _, s := range strangers {
		if _, ambiguous := c.class.Find(s.ID); ambiguous != nil {
			question = question.Add(i18n.Sprintf("%v. ", "%v。", i18n.Message(ambiguous)))
		}
	}
	// If the deleted row named the team, nothing shows any more who shared the code.
	others := r.mayBeMistakenFor(strangers)
	losers := r.studentsWhere(func(g *Grade) bool {
		isMate := func(s *roster.Student) bool { return slices.Contains(s.Mates, g.student) }
		return slices.Contains(others, g.student) || slices.ContainsFunc(strangers, isMate)
	})
	if losers != nil {
		question = question.Add(i18n.Sprintf("This holds back the grades of %s. ", "这会暂缓 %s 的成绩。", formatStudents(losers...)))
	}
	if slices.ContainsFunc(strangers, func(s *roster.Student) bool { return s.Numbers[lms.Canvas] != "" }) {
		question = question.Add(i18n.New("If someone has joined the course, pass a new export from Canvas. ",
			"如果有人新加入了课程，请给出一份从 Canvas 新导出的成绩册。"))
	}
	r.askAbout(losers, question.Add(i18n.Sprintf(
		`If someone has left the course, keep their row, and write "yes" in its column "dropped". If someone is a student `+
			"under another name, correct the name, or add it to the student's row. If nobody is affected: %s",
		`如果有人已经退课，请保留其所在的行，并在 "dropped" 列里写上 "yes"。如果有人是某名学生的另一个名称，`+
			"请改正名称，或把它加进该学生的那一行。如果没有人受到影响：%s", q.flag())))
}

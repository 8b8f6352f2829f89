package batch

// This file asks about tables that may have been misread. No list of words can cover everything that people write into
// a table, so each question is about an effect: data that changes no grade, work that doesn't count, or a time that is
// far from the deadline.

import (
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/grader/internal/course/table"
	"github.com/raftlab/raftlab/internal/i18n"
)

// checkTables asks the questions about tables. It looks only at the latest version of each file.
func (r *review) checkTables() {
	latest := make(map[string]*ledger.File)
	for _, e := range r.folder.log.Effective() {
		for _, file := range e.Input.Files() {
			latest[file.Source] = file
		}
	}
	for _, source := range slices.Sorted(maps.Keys(latest)) {
		if file := latest[source]; len(file.Tables) == 1 {
			r.checkUnusedTimes(file)
			r.checkUnusedColumns(file)
			r.checkDoubts(file)
		}
	}

	r.checkReplacedWork()
	r.checkSharedUploads()
	r.checkDistantTimes()
}

const (
	unusedTableNote  = "unused-table"
	unusedColumnNote = "unused-column"
)

// unusedTableSubject changes with every edit of the table, so that a confirmation covers only one version.
func unusedTableSubject(file *ledger.File) string {
	return file.Contents + strings.Join(file.Tables[0].UnusedColumns, ",")
}

// unusedColumnSubject has neither the table's rows nor its folder. A confirmation therefore survives an edit, and
// covers next week's table of the same name.
func unusedColumnSubject(source, column string) string { return filepath.Base(source) + ": " + column }

// checkUnusedTimes asks about a table of names and times that has no effect, because the course has no deadline.
func (r *review) checkUnusedTimes(file *ledger.File) {
	f, t := r.folder, file.Tables[0]
	hasOtherData := file.Attempts != nil || t.Grouping != "" || t.HasExtensions() || t.HasFreeDays || namesCommits(*t)
	if !t.List || !t.HasTimes() || hasOtherData || f.course.hasDeadline() {
		return
	}
	if f.ordersAttempts(file) || f.identifiesStudents(file) {
		return
	}
	if q := r.newQuestion(); q.lists(wholeClass, unusedTableNote, unusedTableSubject(file)) {
		r.askAboutClass(i18n.Sprintf(
			"%s: no effect, because no course file sets a deadline. Set due in the course file, or withdraw the file",
			"%s：没有效果，因为没有课程文件设置截止时间。请在课程文件里设置 due，或撤回该文件",
			filepath.Base(file.Source)).Add(q.hint()))
	}
}

// checkUnusedColumns asks about the filled columns that the grader doesn't read. It can't tell whom they affect: a
// column of teams or of free days changes the grades of students whose own cell is empty.
func (r *review) checkUnusedColumns(file *ledger.File) {
	t := file.Tables[0]
	if t.UnusedColumns == nil {
		return
	}
	var open []string
	q := r.newQuestion()
	for _, column := range lms.WithoutStandardColumns(t.UnusedColumns, t.Book) {
		if q.lists(wholeClass, unusedColumnNote, unusedColumnSubject(file.Source, column)) {
			open = append(open, column)
		}
	}

	// A stored confirmation that the whole table has no effect also covers its columns.
	subject := unusedTableSubject(file)
	isAccepted := r.wasAsked(wholeClass, unusedTableNote, subject) && r.updateConfirmation(wholeClass, unusedTableNote, subject)
	if open == nil || isAccepted {
		return
	}

	remedy := i18n.New(
		`If one should change grades, rename it to "team", "submitted", "extended until" or "free days left"`,
		`如果其中某一列应当影响成绩，请把列名改为 "team"、"submitted"、"extended until" 或 "free days left"`)
	if t.Book != nil {
		remedy = i18n.New(
			`If one should change grades, move it into a roster with the column "student", and name it "team", "submitted", "extended until" or "free days left"`,
			`如果其中某一列应当影响成绩，请把它移到含有 "student" 列的学生名单里，并命名为 "team"、"submitted"、"extended until" 或 "free days left"`)
	}
	r.askAboutClass(i18n.Sprintf(
		"%s: these columns are not used: %s. %s. If none should: %s",
		"%s：这些列没有使用：%s。%s。如果它们都不影响成绩：%s",
		filepath.Base(file.Source), joinFirstTen(open), remedy, q.flag()))
}

// doubtSubject identifies a doubt for its confirmation. Like unusedColumnSubject, it leaves out the table's folder.
func doubtSubject(source string, d table.Doubt) string { return filepath.Base(source) + ": " + d.Where }

// checkDoubts asks about the sheets and rows of a table that may have been misread. As with an unused column, it can't
// tell whom they affect.
func (r *review) checkDoubts(file *ledger.File) {
	for _, d := range file.Tables[0].Doubts {
		if q := r.newQuestion(); q.lists(wholeClass, string(d.Kind), doubtSubject(file.Source, d)) {
			r.askAboutClass(i18n.Sprintf("%s: %s. If the table is right as it is: %s", "%s：%s。如果表格无需修改：%s",
				filepath.Base(file.Source), describeDoubt(d), q.flag()))
		}
	}
}

// describeDoubt returns the cause of a doubt, and its remedy.
func describeDoubt(d table.Doubt) i18n.Text {
	switch d.Kind {
	case table.UnusedSheet:
		return i18n.Sprintf(
			`the sheet %q is not used. If it should change grades, save it as a separate table with the column "student"`,
			`工作表 %q 没有使用。如果它应当影响成绩，请把它另存为含有 "student" 列的表格`, d.Where)
	case unnamedRow:
		return i18n.Sprintf(
			"a row names no student, so its team, times and free days are not used (line %s). Name the student in each row",
			"第 %s 行没有写学生，所以其中的小组、时间和免罚天数没有使用。请在每一行都写上学生", d.Where)
	case mergedTeams:
		return i18n.Sprintf(
			"every team has only one member, and the other students have no team (line %s). "+
				"If the cells were merged, repeat the team in each row",
			"每个小组都只有一名成员，其他学生没有小组（第 %s 行）。如果这些单元格原来是合并的，请在每一行都写上小组", d.Where)
	case lms.UnreadableDueDate:
		return i18n.Sprintf(
			"a student's due date or extension can't be read, so it is not used (line %s). "+
				"Switch Moodle to English, download the worksheet again, and save it over the old file",
			"第 %s 行的截止时间或延期无法读取，所以没有使用。请把 Moodle 切换成英文，再重新下载评分表，并覆盖原来的文件", d.Where)
	}
	return i18n.Sprintf("%s (%s)", "%s（%s）", d.Kind, d.Where) // a later release has stored this doubt
}

// checkReplacedWork lists the teams in which one member's code replaces another's from the same download. They may be
// no team at all, but students who share a word such as "unassigned" in the column "team".
func (r *review) checkReplacedWork() {
	r.noteAssumption("replaced-work",
		i18n.New("Members of a team submitted different code, so somebody's own work doesn't count. These attempts count instead",
			"同一小组的成员提交了不同的代码，所以有人自己的作业没有计分。计分的是这些提交"),
		i18n.New("If they are no team, empty their cells in the column of teams. ", "如果他们不是一个小组，请清空小组列里他们的单元格。").
			Add(chooseAttemptRemedy),
		func(g *Grade) string {
			if r.folder.choosesAttempt(g) || r.folder.setsPoints(g) {
				return ""
			}
			var all []string
			for _, a := range r.folder.replacingAttempts(g) {
				all = append(all, a.Label+", "+a.TeamName)
			}
			return strings.Join(all, "; ")
		})
}

// replacingAttempts returns the attempts that count for a student, and that came in one download with the code of a
// member whose work counts for no part.
func (f *folder) replacingAttempts(g *Grade) []*roster.Attempt {
	var counted []*roster.Attempt
	for _, a := range g.student.Attempts {
		if g.partsOf(a) != nil {
			counted = append(counted, a)
		}
	}

	lost := slices.DeleteFunc(slices.Clone(f.attemptsWithCode(g.student)), func(a *roster.Attempt) bool {
		isCovered := func(c *roster.Attempt) bool { return c.Author() == a.Author() || c.Submission == a.Submission }
		return a.Author() == nil || a.TeamSet || slices.ContainsFunc(counted, isCovered)
	})
	return slices.DeleteFunc(counted, func(c *roster.Attempt) bool {
		return c.TeamSet || !slices.ContainsFunc(lost, c.CompetesWith)
	})
}

// checkSharedUploads lists the students who get points for an upload to Canvas that is named after someone else. Canvas
// names the file of a group after the group, so only the instructor's table says that these students are a team. A word
// such as "unassigned" in its column of teams would give them a stranger's points.
func (r *review) checkSharedUploads() {
	r.noteAssumption("shared-upload",
		i18n.New("These students get a teammate's points, although Canvas has the upload as that teammate's own",
			"这些学生得到的是队友的分数，但 Canvas 把这次上传记为该队友个人的"),
		i18n.New("If they are no team, empty their cells in the column of teams", "如果他们不是一个小组，请清空小组列里他们的单元格"),
		func(g *Grade) string {
			s := g.student
			hasOwnUpload := slices.ContainsFunc(s.Attempts, func(a *roster.Attempt) bool { return a.Author() == s })
			if hasOwnUpload || r.folder.choosesAttempt(g) || r.folder.setsPoints(g) {
				return "" // checkReplacedWork asks about members with different code
			}
			for _, a := range s.Attempts {
				if g.partsOf(a) != nil && a.TeamName != "" && isNamedByCanvas(a) && a.IsNamedAfterAuthor() {
					return a.TeamName + ": " + a.Author().ID
				}
			}
			return ""
		})
}

// farFromDeadline is more than a lab is usually open, and less than the error of a mistyped year.
const farFromDeadline = 90 * 24 * time.Hour

// checkDistantTimes lists the submission times and extensions that are months from every deadline. It includes the
// attempts that don't count, because a wrong year makes the newest attempt look like the oldest.
func (r *review) checkDistantTimes() {
	c := r.folder.course
	regular := c.allDeadlines()
	if len(regular) == 0 {
		return
	}
	isFar := func(t time.Time, deadlines []time.Time) bool {
		isNear := func(due time.Time) bool { return t.Sub(due).Abs() <= farFromDeadline }
		return !t.IsZero() && !slices.ContainsFunc(deadlines, isNear)
	}

	r.noteAssumption("distant-time",
		i18n.New("A submission time or an extension is more than 90 days from the deadline", "提交时间或延期与截止时间相差 90 天以上"),
		i18n.New("Check the year and the order of day and month, also in the deadline", "请检查年份以及月和日的顺序，截止时间也要检查"),
		func(g *Grade) string {
			timesMatter := c.needsTimes() || len(g.student.Attempts) > 1
			if !timesMatter || r.folder.setsPoints(g) {
				return ""
			}

			var far []string
			for _, a := range g.student.Attempts {
				if at, _ := c.resolveTime(a.When()); isFar(at, slices.Concat(regular, g.deadlines)) {
					far = append(far, a.Label+", "+c.formatTime(at))
				}
			}
			for _, extended := range g.deadlines {
				if isFar(extended, regular) {
					far = append(far, c.formatTime(extended))
				}
			}
			return strings.Join(slices.Compact(far), "; ")
		})
}

// ordersAttempts reports whether a table dates an attempt of a student who has several.
func (f *folder) ordersAttempts(file *ledger.File) bool {
	return slices.ContainsFunc(f.Students, func(s *roster.Student) bool {
		return len(s.Attempts) > 1 &&
			slices.ContainsFunc(s.Attempts, func(a *roster.Attempt) bool { return a.TimeSource() == file.Source })
	})
}

// identifiesStudents reports whether the class would be different without a table, because the table adds a student or
// shows that two names belong to one student.
func (f *folder) identifiesStudents(file *ledger.File) bool {
	withdrawal := new(ledger.Entry)
	for _, given := range f.log.Given() {
		for _, ref := range given.Refs {
			if ref.Source == file.Source {
				withdrawal.Withdrawn = append(withdrawal.Withdrawn, ledger.Withdrawal{Ref: ref})
			}
		}
	}
	without := f.course.buildRoster(append(slices.Clip(f.log), withdrawal), nil)
	return len(without.Students) != len(f.Students) || len(without.Questions) > 0
}

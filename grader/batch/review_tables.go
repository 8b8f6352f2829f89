package batch

// This file warns the instructor about tables whose data changes no grade, such as a roster with the column "new due
// date" instead of "extended until".

import (
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/internal/class/ledger"
	"github.com/raftlab/raftlab/internal/class/roster"
)

// checkTables lists the tables that have no effect, or whose extensions have none. It looks only at the latest version
// of each file.
func (r *review) checkTables() {
	latest := make(map[string]*ledger.File)
	for _, e := range r.folder.log.Effective() {
		for _, file := range e.Input.Files() {
			latest[file.Source] = file
		}
	}

	for _, source := range slices.Sorted(maps.Keys(latest)) {
		file := latest[source]
		if len(file.Tables) != 1 {
			continue
		}
		name := filepath.Base(source)
		reason := r.folder.explainNoEffect(file)
		// A confirmation doesn't cover an edited version of the file.
		subject := file.Contents + strings.Join(file.Tables[0].UnusedColumns, ",")
		if reason.En != "" && !r.updateConfirmation(wholeClass, "unused-table", subject) {
			r.askAboutClass(i18n.Sprintf("%s: %s, or withdraw the file", "%s：%s，或撤回该文件",
				name, reason).Add(r.confirmHint()))
		}
	}
}

// explainNoEffect returns the reason why a table's data is not used, followed by a remedy. It returns an empty text if
// the table has an effect. The file must have exactly one table.
func (f *folder) explainNoEffect(file *ledger.File) i18n.Text {
	t := file.Tables[0]
	unused := strings.Join(t.UnusedColumns, ", ")
	namesAndTimes := t.List && file.Attempts == nil && t.Grouping == "" && !t.HasExtensions() && !namesCommits(*t)

	switch {
	case t.UnusedExtensions:
		return i18n.Sprintf(
			`no effect on deadlines, because these columns are not used: %s. Extensions need a roster with the column "extended until". Add one`,
			`不影响截止时间，因为这些列没有使用：%s。延期要写在学生名单的 "extended until" 列里。请添加这样的名单`, unused)
	case !namesAndTimes || t.HasFreeDays:
	case t.HasTimes():
		if !f.course.hasDeadline() && !f.ordersAttempts(file) && !f.identifiesStudents(file) {
			return i18n.New("no effect, because no course file sets a deadline. Set due in the course file",
				"没有效果，因为没有课程文件设置截止时间。请在课程文件里设置 due")
		}
	case unused != "" && !f.identifiesStudents(file):
		return i18n.Sprintf(
			`no effect, because these columns are not used: %s. Rename a column to "submitted", "team" or "extended until"`,
			`没有效果，因为这些列没有使用：%s。请把列名改为 "submitted"、"team" 或 "extended until"`, unused)
	}
	return i18n.Text{}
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

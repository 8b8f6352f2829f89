package batch

import (
	"cmp"
	"path/filepath"
	"slices"

	"github.com/raftlab/raftlab/grader/internal/course/table"
	"github.com/raftlab/raftlab/internal/i18n"
)

// This file merges the rows of a student who appears several times in a roster. It also notes the rows that are
// ignored.

// Special values in the team column, normalized with table.Fold. The values in noTeam mean that the student has no
// team. The values in maybeNoTeam could also be the name of a team. Any other word names a team. If that is a mistake,
// review.checkReplacedWork notices its effect, so these lists need no more words.
var (
	noTeam      = []string{"noteam", "nogroup", "nogroups", "无", "无小组", "未分组"}
	maybeNoTeam = []string{"none", "na", "nan", "null", "nil", "no", "solo", "alone", "individual", "tbd", "个人"}
)

// teamIn returns the team that a cell names, or "".
func teamIn(cell string) string {
	if slices.Contains(noTeam, table.Fold(cell)) {
		return ""
	}
	return cell
}

// rosterRows collects the line numbers of the roster rows that may need a warning.
type rosterRows struct {
	skippedLines  []int            // rows that name a staff member, or that name nobody and would change no grade
	unnamedLines  []int            // rows that name nobody, but have data such as a team or an extension
	conflictLines []int            // rows that contradict the student's team or folder in an earlier row
	teamLines     map[string][]int // the rows of each team's members, by normalized team name
	noTeamLines   []int            // rows of students without a team
}

// The doubts about a roster's rows. review.checkDoubts asks about them.
const (
	unnamedRow  table.DoubtKind = "unnamed-row"
	mergedTeams table.DoubtKind = "merged-teams"
)

// skip records a row for which parseRosterRow has found no student.
func (l *rosterRows) skip(s *Student, line int) {
	changesGrades := s.Group != "" || !s.stamp().IsZero() || !s.row().Extension.IsZero() || s.freeDays != nil
	if changesGrades {
		l.unnamedLines = append(l.unnamedLines, line)
	} else {
		l.skippedLines = append(l.skippedLines, line)
	}
}

// add records the first row of a student.
func (l *rosterRows) add(s *Student, line int) {
	if l.teamLines == nil {
		l.teamLines = make(map[string][]int)
	}
	if key := table.Fold(s.Group); s.Group == "" {
		l.noTeamLines = append(l.noTeamLines, line)
	} else {
		l.teamLines[key] = append(l.teamLines[key], line)
	}
}

// mergeRow handles a student who has several rows in the roster. It merges the later row s into the first row, and
// keeps the commits and extensions of both. If the rows disagree about the team or the folder, the first row wins.
func (l *rosterRows) mergeRow(first, s *Student, line int) {
	first.commits = append(first.commits, s.commits...)
	first.freeDays = cmp.Or(first.freeDays, s.freeDays)
	first.totalFreeDays = cmp.Or(first.totalFreeDays, s.totalFreeDays)
	first.Group = cmp.Or(first.Group, s.Group)

	known := first.row()
	extension := s.row().Extension
	switch {
	case known.Extension.IsZero():
		first.Extension = s.Extension
		first.localExtension = s.localExtension
	case !extension.IsZero() && !slices.ContainsFunc(known.Extensions(), extension.Equal):
		first.moreExtensions = append(first.moreExtensions, extension)
	}

	otherTeam := s.Group != "" && table.Fold(s.Group) != table.Fold(first.Group)
	if otherTeam {
		first.otherTeam = s.Group
	}
	if otherTeam || s.Folder != first.Folder {
		l.conflictLines = append(l.conflictLines, line)
	}
}

// report adds the notes and doubts to t. It returns an error if several students have a team name such as "none". If
// only one of them submitted, the others would get those points, and no question could tell them from a real team.
func (l *rosterRows) report(t *table.Table) error {
	for _, name := range maybeNoTeam {
		if lines := l.teamLines[name]; len(lines) > 1 {
			return i18n.Errorf(
				"lines %d and %d: can't tell whether %q is a team or means no team. Empty these cells, or write %q",
				"第 %d 行和第 %d 行：无法确定 %q 是小组的名称，还是表示没有小组。请清空这些单元格，或写成 %q", lines[0], lines[1], name, "team "+name)
		}
	}

	t.Note(l.skippedLines, i18n.New("not used, because it names no student or has a staff role", "没有写学生，或角色是教职人员，没有使用"))
	t.Note(l.conflictLines, i18n.New("an earlier row gives the student another team or folder, and that row counts",
		"前面已有一行给这名学生写了不同的小组或文件夹，以那一行为准"))
	t.Doubt(l.unnamedLines, unnamedRow)
	if l.lookLikeMergedCells() && !hasExportedGroups(t) {
		t.Doubt(l.noTeamLines, mergedTeams)
	}
	return nil
}

// lookLikeMergedCells reports whether the team column seems to come from merged spreadsheet cells. In a CSV export of
// such cells, only the first member's row contains the team's name.
func (l *rosterRows) lookLikeMergedCells() bool {
	startsWithTeam := false
	for _, lines := range l.teamLines {
		if len(lines) > 1 {
			return false
		}
		if len(l.noTeamLines) > 0 && lines[0] < l.noTeamLines[0] {
			startsWithTeam = true
		}
	}
	return startsWithTeam
}

// hasExportedGroups reports whether the column of teams has the header that Canvas or Moodle gives it. Their exports
// merge no cells, and can have groups of one student.
func hasExportedGroups(t *table.Table) bool {
	col := t.Column("group")
	return col >= 0 && slices.Contains([]string{"group_name", "Groups"}, t.Header[col])
}

// noteTable copies the notes of a table to c.Notes, prefixed with the file's name.
func (c *Class) noteTable(name string, t *table.Table) {
	for _, note := range t.Notes {
		c.Notes = append(c.Notes, i18n.Sprintf("%s: %s", "%s：%s", filepath.Base(name), note))
	}
}

package lms

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/raftlab/raftlab/grader/batch/table"
	"github.com/raftlab/raftlab/grader/i18n"
)

// This file tells the instructor which columns and rows of a spreadsheet were ignored, by adding to Table.Notes.

// likeExtension matches a column header that suggests deadline extensions. Normalize the header with table.Fold first.
var likeExtension = regexp.MustCompile(`exten|due|deadline|延期|截止`)

// UnusedColumns returns the nonempty columns that the grader doesn't read. Each is a quoted header, or a number such as
// #4 if there is no header. It also reports whether one of them seems to hold the table's extensions.
func UnusedColumns(t *table.Table) (names []string, extensions bool) {
	for col, name := range t.Header {
		filled := slices.ContainsFunc(t.Rows, func(r table.Row) bool { return table.Fold(r.Cells[col]) != "" })
		switch {
		case !filled || isKnownColumn(t, col) || isStandard(t, name):
		case name == "":
			names = append(names, "#"+strconv.Itoa(col+1))
		default:
			names = append(names, strconv.Quote(name))
			extensions = extensions || likeExtension.MatchString(table.Fold(name))
		}
	}
	return names, extensions && t.Column("extension") < 0
}

// noteColumns adds a note that lists the unused columns.
func noteColumns(t *table.Table) {
	names, extensions := UnusedColumns(t)
	if names == nil {
		return
	}

	note := i18n.Sprintf("columns not used: %s", "没有使用的列：%s", strings.Join(names, ", "))
	if extensions {
		note = i18n.Sprintf("%s. Extensions need a roster with the column %q", "%s。延期要写在学生名单的 %q 列里", note, "extended until")
	}
	t.Notes = append(t.Notes, note)
}

// standardColumns lists, for each known export format, the columns that the grader ignores without telling the
// instructor. The first column of each list identifies the format.
var standardColumns = [][]string{
	{"submission_tag", "section", "score", "max_score", "submitted_by", "late", "override"}, // Classroom 50
	{"github_id", "section"}, // the rosters of Classroom 50 and GitHub Classroom
	{"student_repository_url", "student_repository_name", "assignment_name", "assignment_url", "starter_code_url",
		"points_awarded", "points_available"}, // GitHub Classroom
	{"canvas_group_id", "group_id", "sections"}, // Canvas's groups
	{"dropped"}, {"Dropped"}, {"退课"}, // a course folder reads this column in its roster
}

func isStandard(t *table.Table, column string) bool {
	return slices.ContainsFunc(standardColumns, func(export []string) bool {
		return slices.Contains(t.Header, export[0]) && slices.Contains(export, column)
	})
}

// isKnownColumn reports whether the grader reads a column. In a Canvas grade book, all columns for assignments and
// totals count as known, because another message already tells the instructor which assignment receives the grades.
func isKnownColumn(t *table.Table, col int) bool {
	switch {
	case slices.ContainsFunc(t.Kind.Columns, func(c table.Column) bool { return t.Column(c.Key) == col }):
		return true
	case t.Kind == moodleTable:
		return col == columnIndex(t, statusColumn) || col == columnIndex(t, dueColumn) ||
			col == columnIndex(t, workflowColumn)
	case t.Kind == canvasTable:
		return assignmentColumn.MatchString(norm.NFKC.String(t.Header[col])) || isReadOnly(t, col)
	}
	return false
}

// noteRows tells the instructor which rows of a grade book belong to no student. It omits rows that Canvas itself
// adds, such as "Points Possible". `people` lists the students that were found in t, in row order.
func noteRows(t *table.Table, people []Person) {
	var unused []int
	for _, r := range t.Rows {
		switch {
		case len(people) > 0 && people[0].row.Line == r.Line:
			people = people[1:]
		case t.Kind == canvasTable && addedByCanvas(t, r):
		default:
			unused = append(unused, r.Line)
		}
	}
	t.Note(unused, i18n.New("not used, because the student's ID is missing or invalid", "学生的编号缺失或无效，没有使用"))
}

// addedByCanvas reports whether a row is Canvas's test student, or a row about the assignments, such as "Points
// Possible".
func addedByCanvas(t *table.Table, r table.Row) bool {
	name := table.Fold(t.Get(r, "name") + t.Get(r, "last") + t.Get(r, "first"))
	namesNobody := name == "" && t.Get(r, "id") == ""
	return name == "studenttest" || name == "pointspossible" || namesNobody
}

package lms

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/raftlab/raftlab/grader/internal/course/spreadsheet"
	"github.com/raftlab/raftlab/grader/internal/course/table"
	"github.com/raftlab/raftlab/internal/i18n"
)

// This file fills grades into a grade book, and produces the CSV file that the instructor uploads to Canvas or Moodle.

// Points is a grade, out of a maximum.
type Points struct{ Points, Max float64 }

// ScaledTo returns the points out of another maximum, with the two decimals that an LMS keeps.
func (p Points) ScaledTo(maxPoints float64) float64 {
	x := p.Points
	if maxPoints > 0 && p.Max > 0 {
		x *= maxPoints / p.Max
	}
	return math.Round(x*100) / 100
}

// A Grade is the new grade of one student.
type Grade struct {
	Points
	Number  string // the student's user ID, used if the ID in the grade book is damaged
	Excused bool   // the student needn't do the assignment, so Points doesn't count
	Replace bool   // the grade is uploaded even if the student has one
}

// An Outcome classifies the effect of an upload on a student's grade.
type Outcome string

const (
	New       Outcome = "new"       // there was no grade
	Unchanged Outcome = "unchanged" // the new grade equals the old one
	Changed   Outcome = "changed"   // the new grade replaces the old one
	Kept      Outcome = "kept"      // the old grade stays, although the new one is different
)

// A Change describes a student's old and new grade in an upload.
type Change struct {
	Outcome Outcome `json:"outcome"` // "" if the student has no new grade
	Old     string  `json:"old,omitempty"`
	New     string  `json:"new"`
	// Final means that the old grade can't be replaced. That is the case if it is no number, such as EX, or if Moodle
	// locked the grade.
	Final bool `json:"final,omitempty"`
}

// IsNew reports whether the upload gives the student a first grade.
func (c Change) IsNew() bool { return c.Outcome == New }

// IsChanged reports whether the upload replaces the student's grade.
func (c Change) IsChanged() bool { return c.Outcome == Changed }

// IsKept reports whether the old grade stays, although the new one is different.
func (c Change) IsKept() bool { return c.Outcome == Kept }

// These are the cells of an export from Canvas for a student who needn't do an assignment.
const (
	ExcusedCell = "EX"
	// UnassignedCell means that the assignment is for other students. While anonymous grades aren't posted, everyone has it.
	UnassignedCell = "N/A"
)

// IsExcuse reports whether a cell is one of these two.
func IsExcuse(cell string) bool {
	return strings.EqualFold(cell, ExcusedCell) || cell == UnassignedCell
}

// NormalizeGrade returns "40" for the cell "40.00", and "EX" for "ex". It leaves other text as it is.
func NormalizeGrade(system System, cell string) string {
	if n, ok := parsePoints(system == Moodle, cell); ok {
		return formatNumber(n)
	}
	if IsExcuse(cell) {
		return strings.ToUpper(cell)
	}
	return cell
}

// IsResent reports whether the upload replaces a grade with the one that the export already shows.
func (c Change) IsResent() bool {
	old, isNumber := table.Number(c.Old)
	points, _ := table.Number(c.New)
	return c.IsChanged() && isNumber && old == points
}

// HasRow reports whether the upload file has a row for the change.
func (c Change) HasRow() bool { return c.IsNew() || c.IsChanged() }

// Upload is a grade book that is ready for upload.
type Upload struct {
	CSV        []byte   `json:"-"`
	Assignment string   `json:"assignment"` // the header of the column with the grades
	Max        float64  `json:"max"`        // the assignment's maximum points in Canvas or Moodle; 0 if unknown
	Changes    []Change `json:"-"`          // in the order of GradeBook.People
}

// Upload returns a file with a row for each grade that is New or Changed, and the change for each student. It has no
// other rows, because a row that is copied from the export undoes later edits, and in Canvas also grades the student's
// group. The grades must be in the order of g.People(), and may be nil. They are scaled to the assignment's maximum
// points in the grade book. An old grade stays unless Grade.Replace is set.
//
// For Canvas, `assignment` selects the column by the assignment's name or number. If no single column fits, the
// error is a *ColumnError. The columns of other assignments are left out, so that the upload can't reset them.
func (g *GradeBook) Upload(assignment string, grades []*Grade) (*Upload, error) {
	t := g.table()
	col, err := g.findGradeColumn(t, assignment)
	if err != nil {
		return nil, err
	}
	u := &Upload{Assignment: t.Header[col], Changes: make([]Change, len(grades))}
	u.Max, err = g.readMaxPoints(t, col)
	if err != nil {
		return nil, err
	}

	out := [][]string{g.uploadRow(t, col, uploadHeader(t, col))}
	// If Canvas's required section column was missing, uploadRow added an empty cell for it.
	if k := slices.Index(out[0], ""); k >= 0 {
		out[0][k] = "Section"
	}
	if g.System == Canvas && u.Max > 0 {
		row := make([]string, len(t.Header))
		row[max(t.Column("name"), t.Column("last"))] = "Points Possible"
		row[col] = formatNumber(u.Max)
		out = append(out, g.uploadRow(t, col, row))
	}

	for i, p := range g.People() {
		if grades[i] == nil {
			continue
		}
		c := decideChange(t, p.row, col, grades[i], u.Max)
		u.Changes[i] = c
		if !c.HasRow() {
			continue
		}

		cells := slices.Clone(p.row.Cells)
		cells[col] = c.New
		// Repair IDs that a spreadsheet program reformatted, because Canvas could match them to another student.
		if g.System == Canvas {
			cells[t.Column("id")] = cmp.Or(p.Number, grades[i].Number)
			if k := t.Column("sis"); k >= 0 {
				cells[k] = table.ID(cells[k])
			}
		}
		if k := t.Column("maximum"); k >= 0 && u.Max > 0 {
			cells[k] = formatNumber(u.Max)
		}
		out = append(out, g.uploadRow(t, col, cells))
	}

	var b bytes.Buffer
	w := csv.NewWriter(&b) // Canvas and Moodle read commas, whichever separator the input used
	err = w.WriteAll(out)
	u.CSV = b.Bytes()
	return u, err
}

// decideChange scales a grade to maxPoints, and decides whether it replaces the old grade in row.Cells[col].
func decideChange(t *table.Table, row table.Row, col int, grade *Grade, maxPoints float64) Change {
	x := grade.ScaledTo(maxPoints)
	c := Change{Old: table.Clean(row.Cells[col]), New: formatNumber(x)}
	old, isNumber := parsePoints(t.Kind == moodleTable, c.Old)
	locked := slices.Contains([]string{"No", "否"}, t.Get(row, "open")) // Moodle's column "Grade can be changed"
	scale := math.Pow10(exportedDecimals(t, row))
	same := isNumber && math.Round(old*scale) == math.Round(x*scale)
	if grade.Excused {
		c.New, same = ExcusedCell, IsExcuse(c.Old)
	}
	switch {
	case same && grade.Replace && !locked:
		c.Outcome = Changed // the LMS may have another grade by now
	case same:
		c.Outcome, c.Final = Unchanged, grade.Excused
	case locked:
		c.Outcome, c.Final = Kept, true
	case slices.Contains([]string{"", "-", "nan", "#n/a"}, strings.ToLower(c.Old)):
		c.Outcome = New
	case !isNumber: // such as a letter
		c.Outcome, c.Final = Kept, true
	case grade.Replace:
		c.Outcome = Changed
	default:
		c.Outcome = Kept
	}
	return c
}

// exportedDecimals returns the number of decimals, at most 2, to which the grade in a row was rounded. Moodle uses the
// course's setting, so a worksheet with the maximum "10" shows 7.5 as "8".
func exportedDecimals(t *table.Table, row table.Row) int {
	if t.Get(row, "maximum") == "" {
		return 2
	}
	decimals := func(key string) int { return len(strings.TrimLeft(t.Get(row, key), "-0123456789")) - 1 }
	return min(2, max(0, decimals("maximum"), decimals("grade")))
}

// uploadHeader returns the names of the columns as Canvas or Moodle spells them. col is the index of the grade column.
func uploadHeader(t *table.Table, col int) []string {
	cells := slices.Clone(t.Header)
	for _, c := range t.Kind.Columns {
		if i := t.Column(c.Key); i >= 0 {
			k := slices.IndexFunc(c.Names, func(name string) bool { return table.Fold(name) == table.Fold(cells[i]) })
			cells[i] = c.Names[k]
		}
	}
	cells[col] = table.Safe(table.Clean(norm.NFKC.String(cells[col]))) // Canvas needs ASCII parentheses, as in "Raft (7)"
	return cells
}

// uploadRow returns the cells of a row in the order that Canvas expects, without the columns that an upload doesn't
// need. It escapes text that looks like a spreadsheet formula. col is the index of the grade column.
func (g *GradeBook) uploadRow(t *table.Table, col int, cells []string) []string {
	var out []string
	lacksSISColumn := t.Column("sis") < 0 || t.Column("login") < 0
	for _, c := range t.Kind.Columns {
		switch i := t.Column(c.Key); {
		case i == col:
			out = append(out, cells[col])
		case slices.Contains([]string{"sis", "integration", "root"}, c.Key) && lacksSISColumn:
			// Canvas reads these columns only if both "SIS User ID" and "SIS Login ID" are present.
		case c.Key == "comments":
			// Moodle exports comments without their HTML, and imports every cell of this column, even an empty one.
		case i >= 0:
			out = append(out, spreadsheet.Escape(table.Clean(cells[i])))
		case c.Key == "section": // Canvas rejects a grade book without this column
			out = append(out, "")
		}
	}

	if g.System == Canvas {
		out = append(out, cells[col])
	}
	return out
}

// readMaxPoints returns the assignment's maximum points according to the grade book, or 0 if it contains none.
func (g *GradeBook) readMaxPoints(t *table.Table, col int) (float64, error) {
	var cells []string
	name := t.Header[col]
	switch {
	case g.System == Moodle && columnIndex(t, "Scale") >= 0:
		return 0, i18n.Errorf(
			"the assignment is graded with a scale, which is not supported. Set its grade type to Point, and download the worksheet again",
			"这项作业使用等级评分，目前不支持。请把成绩类型改为分数，再重新下载评分表")
	case g.System == Moodle:
		if k := t.Column("maximum"); k >= 0 {
			name = t.Header[k]
			for _, p := range g.People() {
				cells = append(cells, table.Clean(p.row.Cells[k]))
			}
		}
	default: // Canvas puts the maximum into the row "Points Possible", above the students
		for _, r := range t.Rows {
			if readPerson(g.System, t, r) != nil {
				break
			}
			c := table.Clean(r.Cells[col])
			hasDigit := strings.ContainsAny(norm.NFKC.String(c), "0123456789")
			if hasDigit || table.Fold(r.Cells[max(t.Column("name"), t.Column("last"))]) == "pointspossible" {
				cells = append(cells, c)
			}
		}
		if len(cells) == 0 {
			return 0, i18n.Errorf(
				"the row \"Points Possible\" is missing, so the grades can't be scaled. Export the grade book again",
				"缺少 \"Points Possible\" 这一行，无法换算成绩。请重新导出成绩册")
		}
	}

	// All nonempty cells must contain the same number.
	cells = slices.DeleteFunc(cells, func(c string) bool { return c == "" })
	slices.Sort(cells)
	found := 0.0
	for i, c := range slices.Compact(cells) {
		f, ok := parsePoints(t.Kind == moodleTable, c)
		disagrees := i > 0 && f != found
		if !ok || disagrees {
			return 0, i18n.Errorf(
				"the assignment's maximum points can't be read: the column %q contains %s",
				"无法读取作业的满分：列 %q 里有 %s", name, strings.Join(slices.Compact(cells), ", "))
		}
		found = f
	}
	return found, nil
}

func formatNumber(f float64) string { return strconv.FormatFloat(f, 'f', -1, 64) }

var threeDecimals = regexp.MustCompile(`^\d+[.,]\d{3}$`)

// parsePoints parses a grade or the maximum points. Moodle uses no thousands separators, so its "100.000" means 100.
func parsePoints(isMoodle bool, cell string) (float64, bool) {
	if isMoodle && threeDecimals.MatchString(cell) {
		cell += "0" // a fourth decimal makes the number unambiguous for table.Number
	}
	return table.Number(cell)
}

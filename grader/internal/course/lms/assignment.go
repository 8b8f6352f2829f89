package lms

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/raftlab/raftlab/grader/internal/course/table"
	"github.com/raftlab/raftlab/internal/i18n"
)

// This file chooses the column of a grade book that receives the grades. Canvas exports one column for each assignment
// of the course.

// A ColumnError reports that the column for the grades is missing or ambiguous.
type ColumnError struct {
	// Wanted is the requested assignment, or "" if the caller named none.
	Wanted string
	// Assignments lists the assignments in the grade book.
	Assignments []string
}

func (e *ColumnError) Error() string { return e.Message().En }

// Message returns the error in both languages.
func (e *ColumnError) Message() i18n.Text {
	list := strings.Join(e.Assignments, ", ")
	switch {
	case len(e.Assignments) == 0:
		return i18n.New(
			"the grade book has no assignment. Publish the assignment in Canvas, remove all filters, and export the grade book again",
			"成绩册里没有作业。请在 Canvas 里发布作业，取消所有筛选，再重新导出成绩册")
	case e.Wanted != "":
		return i18n.Sprintf(
			"the grade book has no assignment %q. It has: %s. Export the entire grade book, or set assignment in the course file",
			"成绩册里没有作业 %q，只有：%s。请导出完整的成绩册，或在课程文件里设置 assignment", e.Wanted, list)
	}
	return i18n.Sprintf(
		`can't tell which assignment gets the grades. The grade book has: %s. Write assignment = "NAME" into the course file. `+
			"If yours is missing, publish it in Canvas, remove all filters, and export the grade book again",
		`无法确定成绩属于哪项作业。成绩册里有：%s。请在课程文件里写上 assignment = "名称"。`+
			"如果缺少你的作业，请在 Canvas 里发布它，取消所有筛选，再重新导出成绩册", list)
}

// assignmentColumn matches the header of an assignment in Canvas, such as "Raft lab (77)". It captures the name and
// the number.
var assignmentColumn = regexp.MustCompile(`^(.*?)\s*\((\d+)\)$`)

// AssignmentNumber returns "77" for the header "Raft lab (77)", and "" for a header without a number. An assignment keeps
// its number when it is renamed.
func AssignmentNumber(header string) string {
	if m := assignmentColumn.FindStringSubmatch(norm.NFKC.String(header)); m != nil {
		return m[2]
	}
	return ""
}

// Assignments lists the headers of the assignments in an export from Canvas.
type Assignments []string

// Assignments returns the columns that can receive grades. It is empty for systems other than Canvas.
func (g *GradeBook) Assignments() (all Assignments) {
	if g.System != Canvas {
		return nil
	}
	t := g.table()
	for i, h := range t.Header {
		if AssignmentNumber(h) != "" && !isReadOnly(t, i) {
			all = append(all, h)
		}
	}
	return all
}

// only returns the header that satisfies a predicate, or "" unless exactly one does.
func (all Assignments) only(fits func(header string) bool) string {
	found := slices.DeleteFunc(slices.Clone(all), func(h string) bool { return !fits(h) })
	if len(found) != 1 {
		return ""
	}
	return found[0]
}

// Named returns the header of the assignment that the instructor has chosen, or "". It tries the whole header, then the
// name or the number alone, and then a part of the name.
func (all Assignments) Named(name string) string {
	return cmp.Or(
		all.only(func(h string) bool { return fold(h) == fold(name) }),
		all.only(func(h string) bool { return slices.Contains(assignmentColumn.FindStringSubmatch(fold(h)), fold(name)) }),
		all.Mentioning(name))
}

// Titled returns the header of the assignment that has one of the titles as its name, or "". Case, spaces and punctuation
// don't matter.
func (all Assignments) Titled(titles ...string) string {
	return all.only(func(h string) bool { return hasName(assignmentName(h), titles) })
}

// Headed is like Titled for a name with a subtitle, such as "Lab 1: Key/Value Server". It returns "" if another
// assignment mentions the title too.
func (all Assignments) Headed(titles ...string) string {
	header := all.Mentioning(titles...)
	if !hasName(subtitle.ReplaceAllString(assignmentName(header), ""), titles) {
		return ""
	}
	return header
}

var subtitle = regexp.MustCompile(`(:|\s\p{Pd}|—|\().*`)

func assignmentName(header string) string {
	return assignmentColumn.ReplaceAllString(fold(header), "$1")
}

func hasName(name string, titles []string) bool {
	return slices.ContainsFunc(titles, func(title string) bool { return title != "" && table.Fold(title) == table.Fold(name) })
}

// Mentioning returns the header for the first of the titles that exactly one header contains, or "".
func (all Assignments) Mentioning(titles ...string) string {
	for _, title := range titles {
		if header := all.only(func(h string) bool { return hasWords(fold(h), fold(title)) }); header != "" {
			return header
		}
	}
	return ""
}

// Same returns the header of the assignment that has the given header in another export, or "".
func (all Assignments) Same(header string) string {
	return all.only(func(h string) bool { return AssignmentNumber(h) == AssignmentNumber(header) })
}

// Ungraded returns the header of the only assignment in which nobody has a grade, or "".
func (g *GradeBook) Ungraded() string {
	people := g.People()
	return g.Assignments().only(func(h string) bool {
		col := slices.Index(g.Rows[0], h)
		return !slices.ContainsFunc(people, func(p Person) bool { return p.cell(col) != "" && !IsExcuse(p.cell(col)) })
	})
}

// Excused reports for each of g.People() whether Canvas excuses the student from the assignment with the given header.
func (g *GradeBook) Excused(header string) (all []bool) {
	col, people := slices.Index(g.Rows[0], header), g.People()
	isHidden := !slices.ContainsFunc(people, func(p Person) bool { return p.cell(col) != UnassignedCell })
	for _, p := range people {
		all = append(all, IsExcuse(p.cell(col)) && !isHidden)
	}
	return all
}

// cell returns the text in a column of the person's row, or "" if col is negative.
func (p *Person) cell(col int) string {
	if col < 0 {
		return ""
	}
	return table.Clean(p.row.Cells[col])
}

// findGradeColumn returns the index of the column for the grades, or a *ColumnError. For Canvas, `assignment` is the
// argument of Assignments.Named.
func (g *GradeBook) findGradeColumn(t *table.Table, assignment string) (int, error) {
	if g.System != Canvas {
		if col := t.Column("grade"); col >= 0 {
			return col, nil
		}
		return 0, &ColumnError{Wanted: assignment}
	}

	all := g.Assignments()
	if header := all.Named(assignment); header != "" && assignment != "" {
		return slices.Index(t.Header, header), nil
	}
	return 0, &ColumnError{Wanted: assignment, Assignments: all}
}

// fold normalizes case, spaces and full-width characters. Unlike table.Fold, it keeps punctuation.
func fold(s string) string { return strings.ToLower(table.Clean(norm.NFKC.String(s))) }

// isReadOnly reports whether Canvas computes the column itself, as it does for totals.
func isReadOnly(t *table.Table, col int) bool {
	return slices.ContainsFunc(t.Rows, func(r table.Row) bool { return strings.Contains(r.Cells[col], "read only") })
}

// word matches a word, a number or a Chinese character.
var word = regexp.MustCompile(`\p{Han}|\pN+|[^\PL\p{Han}]+`)

// hasWords reports whether a name contains a title as whole words. "Project draft" doesn't contain "raft".
func hasWords(name, title string) bool {
	words := func(s string) string { return " " + strings.Join(word.FindAllString(s, -1), " ") + " " }
	return word.MatchString(title) && strings.Contains(words(name), words(title))
}

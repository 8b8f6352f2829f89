package lms

import (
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
		return i18n.Sprintf("the grade book has no assignment %q. It has: %s", "成绩册里没有作业 %q，只有：%s", e.Wanted, list)
	}
	return i18n.Sprintf(
		"can't tell which assignment gets the grades. The grade book has: %s. Choose one in the course file, such as assignment = %q. "+
			"If yours is missing, publish it in Canvas, remove all filters, and export the grade book again",
		"无法确定成绩属于哪项作业。成绩册里有：%s。请在课程文件里选择一项，例如 assignment = %q。如果缺少你的作业，请在 Canvas 里发布它，取消所有筛选，再重新导出成绩册",
		list, e.Assignments[0])
}

// assignmentColumn matches the header of an assignment in Canvas, such as "Raft lab (77)". It captures the name and
// the number.
var assignmentColumn = regexp.MustCompile(`^(.*?)\s*\((\d+)\)$`)

// findGradeColumn returns the index of the column for the grades, or a *ColumnError.
//
// `assignment` is the name or number of a Canvas assignment. If it is "", the function tries the likely names in
// `titles`, such as the lab's name, and accepts one that occurs in exactly one column header. As a last resort, it
// accepts a grade book with a single assignment that has no grades yet.
func (g *GradeBook) findGradeColumn(t *table.Table, assignment string, titles []string) (int, error) {
	if g.generated && g.System == Canvas {
		return len(t.Header) - 1, nil
	}
	if g.System != Canvas {
		if col := t.Column("grade"); col >= 0 {
			return col, nil
		}
		return 0, &ColumnError{Wanted: assignment}
	}

	var all []int
	names := make(map[int]string)
	var list []string
	for i, h := range t.Header {
		if assignmentColumn.MatchString(norm.NFKC.String(h)) && !isReadOnly(t, i) {
			all = append(all, i)
			list = append(list, h)
			names[i] = norm.NFKC.String(h)
		}
	}

	// only returns the column whose name satisfies a predicate. Its second result is false unless exactly one column
	// does.
	only := func(fits func(name string) bool) (int, bool) {
		found := slices.DeleteFunc(slices.Clone(all), func(i int) bool { return !fits(names[i]) })
		if len(found) != 1 {
			return 0, false
		}
		return found[0], true
	}
	contains := func(title string) func(string) bool {
		return func(name string) bool { return hasWords(fold(name), fold(title)) }
	}

	if assignment != "" {
		// Try the whole header, then the name or the number alone, and then a part of the name.
		for _, fits := range []func(string) bool{
			func(name string) bool { return fold(name) == fold(assignment) },
			func(name string) bool {
				return slices.Contains(assignmentColumn.FindStringSubmatch(fold(name)), fold(assignment))
			},
			contains(assignment),
		} {
			if i, ok := only(fits); ok {
				return i, nil
			}
		}
		return 0, &ColumnError{Wanted: assignment, Assignments: list}
	}

	for _, title := range titles {
		if i, ok := only(contains(title)); ok {
			return i, nil
		}
	}

	if len(all) == 1 && !slices.ContainsFunc(t.Rows, func(r table.Row) bool {
		return readPerson(g.System, t, r) != nil && table.Clean(r.Cells[all[0]]) != ""
	}) {
		return all[0], nil
	}
	return 0, &ColumnError{Assignments: list}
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

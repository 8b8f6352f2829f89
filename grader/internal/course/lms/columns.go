package lms

// This file finds the columns that somebody added to a table, and that the grader doesn't read. Such a column may be
// meant to change grades, as "Team name" or "new due date" are, so package batch asks about it.

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/raftlab/raftlab/grader/internal/course/table"
)

// UnusedColumns returns the nonempty columns that the grader doesn't read, except for those that an export has anyway.
// Each is a quoted header, or a number such as #4 if there is no header.
func UnusedColumns(t *table.Table) (names []string) {
	for col, name := range t.Header {
		filled := slices.ContainsFunc(t.Rows, func(r table.Row) bool { return table.Fold(r.Cells[col]) != "" })
		switch {
		case !filled || isKnownColumn(t, col) || isStandard(System(t.Kind.Name), t.Header, name):
		case name == "":
			names = append(names, "#"+strconv.Itoa(col+1))
		default:
			names = append(names, strconv.Quote(name))
		}
	}
	return names
}

// WithoutStandardColumns filters a stored result of [UnusedColumns], which may come from a release that knew fewer
// exports. book is nil for a roster, whose other headers are not stored.
func WithoutStandardColumns(unused []string, book *GradeBook) []string {
	if book != nil {
		current := UnusedColumns(book.table())
		return slices.DeleteFunc(slices.Clone(unused), func(name string) bool { return !slices.Contains(current, name) })
	}

	header := make([]string, len(unused))
	for i, name := range unused {
		header[i], _ = strconv.Unquote(name) // "" for a column without a header
	}
	var rest []string
	for i, name := range unused {
		if !isStandard(Plain, header, header[i]) {
			rest = append(rest, name)
		}
	}
	return rest
}

// standardColumns lists the columns that each known export has, and that change no grade. A grade book is recognized
// by its system, and any other export by a column that only it has. So "Status" is standard in Gradescope's export,
// but not in a roster that was typed by hand.
var standardColumns = []struct {
	system  System
	marker  string
	headers *regexp.Regexp
}{
	// The details of a person, which an LMS adds to any export, depending on its settings.
	{headers: headers(`sections?|section[ _]name|student sis id|department|institution|(mobile )?phone|city/town|country`)},
	// A course folder reads this column in its roster.
	{headers: headers(`dropp?ed|已?退课`)},

	{system: Canvas, headers: headers(`notes|(.* )?(current|final) (score|grade|points)|override (score|grade|status).*`)},
	{marker: "canvas_group_id", headers: headers(`(canvas_)?group_id`)},
	{system: Moodle, headers: headers(`allow submissions from|cut-off date|time limit|marker|scale|online text`)},
	{marker: "Last downloaded from this course", // Moodle's export of all grades
		headers: headers(`last downloaded from this course|suspended|.* \((real|percentage|letter|feedback)\)`)},
	{marker: "Lateness (H:M:S)", // Gradescope's grades
		headers: headers(`total score|max points|status|submission (id|count)|view count|lateness .*|\d.*: .* pts\)`)},
	{marker: "Last Access", headers: headers(`last access|availability|child course id|.*\|\d+`)}, // Blackboard
	{marker: "submission_tag", headers: headers(`score|max_score|submitted_by|late|override`)},    // Classroom 50
	{marker: "github_id", headers: headers(`github_id`)},                                          // its roster
	{marker: "student_repository_url", // GitHub Classroom's grades
		headers: headers(`student_repository_(url|name)|assignment_(name|url)|starter_code_url|points_(awarded|available)`)},
}

// headers compiles a pattern that must match a whole header, in any case.
func headers(pattern string) *regexp.Regexp { return regexp.MustCompile(`(?i)^(` + pattern + `)$`) }

// isStandard reports whether a column belongs to the export that has the given system and header.
func isStandard(system System, header []string, column string) bool {
	for _, export := range standardColumns {
		ofSystem := export.system == "" || export.system == system
		hasMarker := export.marker == "" || slices.Contains(header, export.marker)
		if ofSystem && hasMarker && export.headers.MatchString(column) {
			return true
		}
	}
	return false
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
		// Canvas marks its totals in the row "Points Possible", in the instructor's language.
		isMark := func(r table.Row) bool {
			return t.Get(r, "id") == "" && strings.HasPrefix(table.Clean(norm.NFKC.String(r.Cells[col])), "(")
		}
		return assignmentColumn.MatchString(norm.NFKC.String(t.Header[col])) || slices.ContainsFunc(t.Rows, isMark)
	}
	return false
}

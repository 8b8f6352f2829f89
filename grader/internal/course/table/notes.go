package table

import (
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/internal/i18n"
)

// This file reports the rows and cells of a table that can't be used, as notes for the user, as doubts or as errors.

// A Doubt is a part of a file that may have been misread. Unlike a note, it is stored with the table, so that the caller
// can ask about it until it is corrected or confirmed. It has no message, because a stored message would go out of date.
type Doubt struct {
	Kind  DoubtKind `json:"kind"`
	Where string    `json:"where"` // the name of a sheet, or line numbers such as "3-5, 9"
}

// A DoubtKind names the cause of a [Doubt]. Callers that know the meaning of a table add their own kinds.
type DoubtKind string

// UnusedSheet is a visible sheet that has text, but no header row of a table.
const UnusedSheet DoubtKind = "unused-sheet"

// Doubt adds a doubt about some lines to t.Doubts. It does nothing if lines is empty.
func (t *Table) Doubt(lines []int, kind DoubtKind) {
	if ranges, n := formatLines(lines); n > 0 {
		t.Doubts = append(t.Doubts, Doubt{kind, ranges})
	}
}

// Note adds a note such as "lines 3-5, 9: text" to t.Notes. It does nothing if lines is empty.
func (t *Table) Note(lines []int, text i18n.Text) {
	switch ranges, n := formatLines(lines); {
	case n == 1:
		t.Notes = append(t.Notes, i18n.Sprintf("line %s: %s", "第 %s 行：%s", ranges, text))
	case strings.HasSuffix(ranges, ellipsis):
		t.Notes = append(t.Notes, i18n.Sprintf("lines %s (%d in all): %s", "第 %s 行（共 %d 行）：%s", ranges, n, text))
	case n > 1:
		t.Notes = append(t.Notes, i18n.Sprintf("lines %s: %s", "第 %s 行：%s", ranges, text))
	}
}

const ellipsis = "…"

// formatLines returns a text such as "3-5, 9", and the number of distinct lines. A long list ends with an ellipsis.
func formatLines(lines []int) (text string, n int) {
	const maxRanges = 20
	lines = slices.Compact(slices.Sorted(slices.Values(lines)))

	var ranges []string
	for i := 0; i < len(lines); i++ {
		first := lines[i]
		for i+1 < len(lines) && lines[i+1] == lines[i]+1 {
			i++
		}
		span := strconv.Itoa(first)
		if lines[i] > first {
			span += "-" + strconv.Itoa(lines[i])
		}
		ranges = append(ranges, span)
	}

	if len(ranges) > maxRanges {
		ranges = append(ranges[:maxRanges], ellipsis)
	}
	return strings.Join(ranges, ", "), len(lines)
}

// failedLookups lists the values that a formula such as VLOOKUP returns when it finds no match, in several languages.
var failedLookups = []string{"#N/A", "#NV", "#N/D", "#N/B"}

// isPlaceholder reports whether a cleaned cell stands for a missing value, as "-" and "n/a" do. "NA", "nan" and "null"
// are not placeholders, because they are also people's names.
func isPlaceholder(cell string) bool {
	onlySigns := strings.Trim(cell, "-‐‑‒–—−－?？./ ") == "" || cell == "'-"
	return onlySigns || strings.EqualFold(cell, "n/a") || slices.Contains(failedLookups, cell)
}

// formulaError matches spreadsheet errors other than failed lookups, such as #REF! and #NAME?, and the #### that a too
// narrow column shows.
var formulaError = regexp.MustCompile(`^(?:#[\p{Lu}¡¿][\p{Lu}/0]+[!?]|#{3,}|Err:5\d\d)$`)

// load fills t from the rows of a file whose header is on the given line, and adds a note about skipped rows.
//
// It also rejects spreadsheet errors such as #REF!. The function From omits this check, so that tables that were
// already stored with such errors can still be opened.
func (t *Table) load(rows []Row, line int) error {
	if err := t.readRows(rows[slices.IndexFunc(rows, func(r Row) bool { return r.Line == line }):]); err != nil {
		return err
	}

	var skipped []int
	rest := t.Rows
	for _, r := range rows {
		if len(rest) > 0 && rest[0].Line == r.Line {
			rest = rest[1:]
		} else if r.Line != line && !r.isBlank() {
			skipped = append(skipped, r.Line)
		}
	}
	t.Note(skipped, i18n.New("not used, because it looks like a title or a total", "看起来是标题或合计，没有使用"))

	for col, name := range t.Header {
		if !t.usesColumn(col) {
			continue
		}
		var unmatched []int
		for _, r := range t.Rows {
			switch cell := strings.TrimSpace(r.Cells[col]); {
			case slices.Contains(failedLookups, cell):
				unmatched = append(unmatched, r.Line)
			case formulaError.MatchString(cell):
				return i18n.Errorf("line %d: the column %q has the spreadsheet error %s. Correct or empty the cell",
					"第 %d 行：列 %q 里是电子表格的错误值 %s。请改正或清空这个单元格", r.Line, name, cell)
			}
		}
		t.Note(unmatched, i18n.Sprintf("#N/A in the column %q counts as empty", "列 %q 里的 #N/A 按空白处理", name))
	}
	return nil
}

// usesColumn reports whether the column with index col is one of the expected columns, which t.Kind lists.
func (t *Table) usesColumn(col int) bool {
	return slices.Contains(slices.Collect(maps.Values(t.columns)), col)
}

package table

import (
	"bytes"
	"encoding/csv"
	"errors"
	"io"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/textfile"
)

// MaxSize is the largest file that Read accepts, in bytes.
const MaxSize = 16 << 20

// maxRows is the most rows that Read accepts, apart from empty ones. It allows 3,000 students 30 attempts each.
const maxRows = 100_000

var errTooManyRows = i18n.Errorf("the table has more rows than the limit of %d", "表格的行数超过了 %d 行的上限", maxRows)

// A Kind describes a type of table, such as a Canvas grade book, by its columns.
type Kind struct {
	Name string
	// Needs lists the keys of the required columns. A table must have at least one column from each inner slice. For
	// example, {{"name", "last"}, {"id"}} requires "id" and either "name" or "last".
	Needs   [][]string
	Columns []Column
}

// A Column describes a column that a kind of table may have.
type Column struct {
	Key string // identifies the column in Table.Column and Table.Get
	// Names lists the accepted headers, in order of preference. Case, spaces and punctuation are ignored.
	Names []string
	Times bool // the cells are timestamps, either all day/month or all month/day
}

// A Table holds the header and the data rows of a CSV file or a spreadsheet. Blank rows, titles and totals are left
// out.
type Table struct {
	Kind   *Kind
	Header []string // the cells of the header row, without extra white space
	Rows   []Row
	// Notes tells the user which parts of the file were ignored, or needed an assumption. None needs an answer.
	Notes []i18n.Text
	// Doubts lists the parts of the file that were ignored, although the instructor may expect them to change grades.
	// An example is a second sheet named "Extensions".
	Doubts []Doubt

	columns map[string]int // indexes in Header, by Column.Key
}

// Row is a row of a table. It has as many cells as the header.
type Row struct {
	Line  int // the line number in the file, starting at 1
	Cells []string
}

// Column returns the index of a column, or -1.
func (t *Table) Column(key string) int {
	if i, ok := t.columns[key]; ok {
		return i
	}
	return -1
}

// Get returns the cell of r in the column with the given key, without extra white space. It returns "" if the table
// has no such column, or if the cell contains a placeholder such as "-" or "#N/A".
func (t *Table) Get(r Row, key string) string {
	if i, ok := t.columns[key]; ok {
		if cell := Clean(r.Cells[i]); !isPlaceholder(cell) {
			return cell
		}
	}
	return ""
}

// Read parses an .xlsx workbook, or a CSV file in UTF-8 or UTF-16. It tries the kinds in order, and uses the first one
// whose header it finds.
func Read(b []byte, kinds ...*Kind) (*Table, error) {
	switch {
	case len(b) > MaxSize:
		return nil, i18n.Errorf("the table is larger than the limit of %d MiB", "表格超过了 %d MiB 的上限", MaxSize>>20)
	case bytes.HasPrefix(b, []byte("PK\x03\x04")):
		return readWorkbook(b, kinds)
	case bytes.HasPrefix(b, []byte("\xd0\xcf\x11\xe0")): // .xls
		return nil, i18n.Errorf(
			"this is a spreadsheet, not a text file. Save it as \"CSV UTF-8\"",
			"这是电子表格，不是文本文件。请另存为“CSV UTF-8”")
	}

	text, err := textfile.Decode(b)
	if err != nil {
		return nil, i18n.Errorf(`%v. Save the file as "CSV UTF-8"`, "%v。请把文件另存为“CSV UTF-8”", err)
	}
	text = textfile.Clean(text)
	if strings.TrimSpace(text) == "" {
		return nil, i18n.Errorf("the file is empty", "文件是空的")
	}

	separators := []rune(",;\t|")
	first, rest, _ := strings.Cut(text, "\n")
	// By Excel's convention, a first line such as "sep=;" declares the separator.
	if sep, ok := strings.CutPrefix(strings.ToLower(strings.Trim(first, "\" ,;")), "sep="); ok {
		text = "\n" + rest // keeps the line numbers
		if sep != "" {
			separators = []rune(sep)[:1]
		}
	}
	return readText(text, separators, kinds)
}

// readText parses CSV text. It tries each separator, and uses the one with which it recognizes the most column names.
func readText(text string, separators []rune, kinds []*Kind) (*Table, error) {
	for _, kind := range kinds {
		var best *Table
		var separator rune
		line := 0
		for _, sep := range separators {
			if t, at := kind.bestHeader(firstRows(text, sep, headerRows)); t.hasMoreColumns(best) {
				best = t
				separator = sep
				line = at
			}
		}

		if best != nil {
			rows, err := parse(text, separator, maxRows+1)
			if err != nil {
				return nil, err
			}
			if len(rows) > maxRows {
				return nil, errTooManyRows
			}
			return best, best.load(rows, line)
		}
	}
	return nil, errNoHeader(firstRows(text, separators[0], headerRows), kinds[len(kinds)-1])
}

// headerRows is the number of rows at the top of a file that are searched for the header.
const headerRows = 50

// errNoHeader returns the error for a file without a recognizable header. The message quotes the row with the most
// nonempty cells.
func errNoHeader(rows []Row, kind *Kind) error {
	var found []string
	for _, r := range rows {
		var names []string
		for _, c := range r.Cells {
			c = Clean(c)
			if c != "" {
				names = append(names, c)
			}
		}
		if len(names) > len(found) {
			found = names
		}
	}

	if len(found) > 10 {
		found = append(found[:10], "…")
	}
	return i18n.Errorf(
		"found no header row of a roster or grade book: the column %q is missing, and the first columns are %s",
		"没有一行是学生名单或成绩册的列名：缺少列 %q，前几列是 %s", kind.Columns[0].Names[0], strings.Join(found, ", "))
}

// bestHeader finds the row that contains the most column names of k. It returns an empty table with that header, and
// the row's line number. The table is nil if no row contains the required columns.
func (k *Kind) bestHeader(rows []Row) (best *Table, line int) {
	names := k.foldedNames()
	for _, row := range rows {
		if t := k.parseHeader(row, names); t.hasMoreColumns(best) {
			best, line = t, row.Line
		}
	}
	return best, line
}

// hasMoreColumns reports whether t has more known columns than the other table. Either table may be nil.
func (t *Table) hasMoreColumns(other *Table) bool {
	return t != nil && (other == nil || len(t.columns) > len(other.columns))
}

// foldedNames returns the names of each column after Fold, in the order of k.Columns.
func (k *Kind) foldedNames() [][]string {
	all := make([][]string, len(k.Columns))
	for i, c := range k.Columns {
		for _, name := range c.Names {
			all[i] = append(all[i], Fold(name))
		}
	}
	return all
}

// parseHeader returns an empty table whose header is the given row, or nil if the row lacks a required column. `names`
// is the result of foldedNames.
func (k *Kind) parseHeader(row Row, names [][]string) *Table {
	t := &Table{Kind: k, columns: make(map[string]int)}
	folded := make([]string, len(row.Cells))
	for i, c := range row.Cells {
		t.Header = append(t.Header, Clean(c))
		folded[i] = Fold(c)
	}

	for n, c := range k.Columns {
		for _, name := range names[n] {
			if i := slices.Index(folded, name); i >= 0 {
				t.columns[c.Key] = i
				break
			}
		}
	}

	for _, group := range k.Needs {
		if !slices.ContainsFunc(group, func(key string) bool { return t.Column(key) >= 0 }) {
			return nil
		}
	}
	return t
}

// From builds a table from rows of cells, starting with the header. It returns nil if they are not a valid table of
// the given kind.
func From(kind *Kind, cells [][]string) *Table {
	rows := make([]Row, len(cells))
	for i, c := range cells {
		rows[i] = Row{i + 1, c}
	}
	if len(rows) == 0 {
		return nil
	}

	t := kind.parseHeader(rows[0], kind.foldedNames())
	if t == nil || t.readRows(rows) != nil {
		return nil
	}
	return t
}

// readRows reads the rows below the header, which is the first row.
func (t *Table) readRows(rows []Row) error {
	header := rows[0]
	for i, name := range t.Header {
		first := slices.IndexFunc(t.Header, func(h string) bool { return Fold(h) == Fold(name) })
		if first < i && t.usesColumn(first) {
			return i18n.Errorf("line %d: the column %q appears twice", "第 %d 行：列 %q 出现了两次", header.Line, name)
		}
	}

	for _, r := range rows[1:] {
		repeatsHeader := len(r.Cells) > 1 && slices.Equal(r.Cells, header.Cells) // happens in concatenated files
		if r.isBlank() || r.isTotal() || repeatsHeader {
			continue
		}

		if n := len(t.Header); len(r.Cells) > n {
			if !(Row{Cells: r.Cells[n:]}).isBlank() {
				return i18n.Errorf(
					"line %d has %d cells, but there are %d columns. Put quotation marks around cells that contain the separator",
					"第 %d 行有 %d 个单元格，而列只有 %d 个。请给含有分隔符的文本加上引号", r.Line, len(r.Cells), n)
			}
			r.Cells = r.Cells[:n]
		}
		for len(r.Cells) < len(t.Header) {
			r.Cells = append(r.Cells, "")
		}

		t.Rows = append(t.Rows, r)
	}

	for _, c := range t.Kind.Columns {
		if i := t.Column(c.Key); c.Times && i >= 0 {
			t.orderDates(i)
		}
	}
	return nil
}

// isBlank reports whether a row contains no letters or digits, ignoring failed lookups such as #N/A. A row of dashes
// below the header is blank, for example.
func (r Row) isBlank() bool {
	hasText := func(c string) bool { return Fold(c) != "" && !slices.Contains(failedLookups, c) }
	return !slices.ContainsFunc(r.Cells, hasText)
}

var totalTitles = []string{"total", "totals", "grandtotal", "sum", "average", "mean", "count", "summe", "gesamt",
	"合计", "总计", "平均", "平均分"}

// isTotal reports whether a row is a summary: a title such as "Total", followed only by numbers, formulas or remarks
// in parentheses.
func (r Row) isTotal() bool {
	i := slices.IndexFunc(r.Cells, func(c string) bool { return Clean(c) != "" })
	titled := i >= 0 && len(r.Cells) > 1 && slices.Contains(totalTitles, Fold(r.Cells[i]))
	isText := func(c string) bool {
		_, isNumber := Number(c)
		formulaOrRemark := strings.HasPrefix(c, "=") || strings.HasPrefix(c, "(")
		return !isNumber && Clean(c) != "" && !formulaOrRemark
	}
	return titled && !slices.ContainsFunc(r.Cells[i+1:], isText)
}

// firstRows returns up to n rows from the start of text, and ignores syntax errors.
func firstRows(text string, separator rune, n int) []Row {
	rows, _ := parse(text, separator, n) // readText reports the error when it parses the whole file
	return rows
}

// parse returns the first n rows of CSV text that aren't empty. It tolerates a stray quotation mark inside a cell.
// An unclosed quotation mark is an error, because it would swallow the following rows.
func parse(text string, separator rune, n int) ([]Row, error) {
	rows, err := parseAll(text, separator, n, false)
	if _, ok := errors.AsType[*csv.ParseError](err); !ok {
		return rows, err
	}

	// Retry with lenient quoting. A cell that now spans several lines indicates an unclosed quotation mark.
	rows, err = parseAll(text, separator, n, true)
	for _, r := range rows {
		if slices.ContainsFunc(r.Cells, func(c string) bool { return strings.Contains(c, "\n") }) {
			return rows, i18n.Errorf(
				"line %d: a quotation mark is opened and not closed",
				"第 %d 行：引号没有成对出现", r.Line)
		}
	}
	return rows, err
}

func parseAll(text string, separator rune, n int, lazy bool) (rows []Row, err error) {
	r := csv.NewReader(strings.NewReader(text))
	r.Comma = separator
	r.FieldsPerRecord = -1
	r.LazyQuotes = lazy
	r.TrimLeadingSpace = separator != '\t'

	for len(rows) != n {
		cells, err := r.Read()
		if err == io.EOF {
			break
		}
		if err != nil {
			return rows, err
		}
		if !hasContent(cells) { // Excel may export a million such rows if a whole column is formatted
			continue
		}
		line, _ := r.FieldPos(0)
		rows = append(rows, Row{line, cells})
	}
	return rows, nil
}

func hasContent(cells []string) bool {
	return slices.ContainsFunc(cells, func(c string) bool { return c != "" })
}

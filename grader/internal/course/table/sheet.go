package table

import (
	"bytes"
	"slices"
	"strings"

	"github.com/xuri/excelize/v2"

	"github.com/raftlab/raftlab/internal/i18n"
)

// A sheet is one worksheet of an .xlsx workbook.
type sheet struct {
	file *excelize.File
	name string
	rows []Row // includes empty rows, so line n is rows[n-1]
}

// findTable returns the table in the sheet. If the sheet has no matching header, it returns nil and an error. If it
// has a header but invalid contents, it returns both a table and an error.
func (s *sheet) findTable(kinds []*Kind) (*Table, error) {
	var top []Row
	for _, r := range s.rows {
		if len(r.Cells) > 0 && len(top) < headerRows {
			top = append(top, r)
		}
	}

	for _, kind := range kinds {
		t, line := kind.bestHeader(top)
		if t == nil {
			continue
		}
		if err := s.checkFormulas(t, line); err != nil {
			return t, err
		}
		if err := s.fillMerged(t, line); err != nil {
			return t, err
		}
		return t, t.load(s.rows, line)
	}
	return nil, errNoHeader(top, kinds[len(kinds)-1])
}

// fillMerged copies the value of each merged cell into all rows that the cell spans, because the file stores the value
// only in the first row. It fills only the rows below line number `header`.
func (s *sheet) fillMerged(t *Table, header int) error {
	if !s.xmlContains("mergeCell") {
		return nil
	}
	ranges, err := s.file.GetMergeCells(s.name, true)
	if err != nil {
		return errWorkbook(err)
	}

	var wide []int // the lines with a merged cell that spans several columns
	size := 0
	for _, m := range ranges {
		left, top, err := excelize.CellNameToCoordinates(m.GetStartAxis())
		if err != nil {
			return errWorkbook(err)
		}
		right, bottom, err := excelize.CellNameToCoordinates(m.GetEndAxis())
		if err != nil {
			return errWorkbook(err)
		}
		if top <= header || top > len(s.rows) {
			continue
		}

		value := ""
		if cells := s.rows[top-1].Cells; left <= len(cells) {
			value = cells[left-1]
		}
		if right > left && value != "" {
			wide = append(wide, top)
		}

		for y := top; y < min(bottom, len(s.rows)); y++ {
			r := &s.rows[y]
			if r.isBlank() {
				continue
			}
			size += len(value) + left
			if size > MaxSize {
				return errTooLarge(s.name)
			}
			r.Cells = append(r.Cells, make([]string, max(0, left-len(r.Cells)))...)
			r.Cells[left-1] = value
		}
	}

	t.Note(wide, i18n.New("a merged cell spans several columns, and counts only for the first",
		"合并的单元格跨了多列，只算作第一列的内容"))
	return nil
}

// checkFormulas looks for formulas without a stored result. They occur in files written by scripts, and would be read
// as empty cells. Such a formula is an error if its column is needed. In other columns, it only adds a note to t.
func (s *sheet) checkFormulas(t *Table, header int) error {
	if !s.xmlContains("</f>") && !s.xmlContains(":f>") {
		return nil
	}

	// excelize can't distinguish the result "" from a missing result. So search the XML for a formula without a value.
	// If there is one, assume that the program that wrote the file computed no results at all.
	computed := !s.xmlContains("</f></c>")
	var unused []int
	for _, r := range s.rows[header:] {
		for x, cell := range r.Cells { // Cells extends to the row's last formula, even if that looks empty
			if cell != "" {
				continue
			}

			name, err := excelize.CoordinatesToCellName(x+1, r.Line)
			if err != nil {
				return errWorkbook(err)
			}
			formula, _ := s.file.GetCellFormula(s.name, name) // readSheet already rejected an unreadable sheet
			kind, _ := s.file.GetCellType(s.name, name)
			// Inside a merged range, the cell looks empty, but GetCellValue returns the value of the range.
			stored, _ := s.file.GetCellValue(s.name, name, excelize.Options{RawCellValue: true})
			switch emptyText := kind == excelize.CellTypeFormula && computed; {
			case formula == "" || stored != "" || emptyText:
			case t.usesColumn(x):
				return i18n.Errorf("cell %s: the formula =%s has no stored result. Open the file in a spreadsheet program, and save it again",
					"单元格 %s：公式 =%s 没有保存计算结果。请用电子表格软件打开文件，再重新保存", name, strings.TrimPrefix(formula, "="))
			default:
				unused = append(unused, r.Line)
			}
		}
	}

	t.Note(unused, i18n.New("a formula has no stored result, and counts as empty", "公式没有保存计算结果，按空白处理"))
	return nil
}

// xmlContains reports whether any XML file of the workbook contains text. It is a cheap check before asking excelize
// for formulas or merged cells, which loads the whole sheet. Most workbooks have neither.
func (s *sheet) xmlContains(text string) (found bool) {
	for _, part := range s.file.Pkg.Range {
		b, _ := part.([]byte)
		found = found || bytes.Contains(b, []byte(text))
	}
	return found
}

// isEmpty reports whether the sheet has no text.
func (s *sheet) isEmpty() bool {
	return !slices.ContainsFunc(s.rows, func(r Row) bool { return !r.isBlank() })
}

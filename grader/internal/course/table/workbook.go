package table

import (
	"bytes"
	"cmp"
	"errors"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/xuri/excelize/v2"

	"github.com/raftlab/raftlab/internal/i18n"
)

// Limits on a workbook, because a small archive can unpack to any size.
const (
	maxUnpacked = 64 << 20 // bytes
	maxCells    = 2 << 20  // per sheet, counting each row up to its last nonempty cell
)

// readWorkbook returns the table in an .xlsx file. Exactly one visible sheet must contain a table.
func readWorkbook(b []byte, kinds []*Kind) (*Table, error) {
	f, err := excelize.OpenReader(bytes.NewReader(b),
		excelize.Options{UnzipSizeLimit: maxUnpacked, UnzipXMLSizeLimit: maxUnpacked})
	if err != nil {
		return nil, errWorkbook(err)
	}
	defer f.Close()

	var found *Table
	var foundIn string
	var firstErr error
	var hidden []string
	var unused []Doubt
	for _, name := range f.GetSheetList() {
		if visible, err := f.GetSheetVisible(name); err != nil || !visible {
			hidden = append(hidden, strconv.Quote(name))
			continue
		}

		s, err := readSheet(f, name)
		if err != nil {
			return nil, err
		}
		switch t, err := s.findTable(kinds); {
		case t == nil:
			firstErr = cmp.Or(firstErr, err)
			if !s.isEmpty() {
				unused = append(unused, Doubt{UnusedSheet, name})
			}
		case err != nil:
			return nil, err
		case found != nil:
			return nil, i18n.Errorf("the sheets %q and %q both list students. Hide one, or save each as a file",
				"工作表 %q 和 %q 都列有学生。请隐藏其中一个，或分别另存为文件", foundIn, name)
		default:
			found = t
			foundIn = name
		}
	}

	if found == nil {
		return nil, cmp.Or(firstErr, errWorkbook(errors.New("no sheets")))
	}
	if hidden != nil {
		found.Notes = append(found.Notes, i18n.Sprintf("sheets not used: %s", "没有使用的工作表：%s", strings.Join(hidden, ", ")))
	}
	found.Doubts = append(found.Doubts, unused...)
	return found, nil
}

func errTooLarge(sheet string) error {
	return i18n.Errorf("the sheet %q has more text than the limit of %d MiB", "工作表 %q 的文本超过了 %d MiB 的上限",
		sheet, MaxSize>>20)
}

func errWorkbook(err error) error {
	return i18n.Errorf("the spreadsheet can't be read as .xlsx (%v). Save it as \"CSV UTF-8\"",
		"无法按 .xlsx 读取这个电子表格（%v）。请另存为“CSV UTF-8”", err)
}

// readSheet reads the raw values of a sheet, because the displayed values may hide digits and seconds. Excel stores a
// date as a number of days, which readSheet converts to text.
func readSheet(f *excelize.File, name string) (*sheet, error) {
	all, err := sheetCells(f, name)
	if err != nil {
		return nil, err
	}
	props, err := f.GetWorkbookProps()
	if err != nil {
		return nil, errWorkbook(err)
	}

	s := &sheet{file: f, name: name, rows: make([]Row, len(all))}
	for y, cells := range all {
		s.rows[y] = Row{y + 1, cells}
		for x, cell := range cells {
			days, err := strconv.ParseFloat(cell, 64)
			if err != nil || !(days > 30_000 && days < 100_000) { // consider only the years 1982 to 2173
				continue
			}

			at, err := excelize.ExcelDateToTime(days, props.Date1904 != nil && *props.Date1904)
			switch date, clock := dateFormat(f, name, x, y); {
			case err != nil || !date:
			case clock || strings.Contains(cell, "."):
				cells[x] = at.Round(time.Second).Format(time.DateTime)
			default: // the cell has no time of day, so don't invent 00:00
				cells[x] = at.Format(time.DateOnly)
			}
		}
	}
	return s, nil
}

// sheetCells returns the raw cells of a sheet by row. It fails if they exceed maxRows, maxCells or MaxSize.
func sheetCells(f *excelize.File, sheet string) (all [][]string, err error) {
	rows, err := f.Rows(sheet)
	if err != nil {
		return nil, errWorkbook(err)
	}
	defer rows.Close()

	for filledRows, count, size := 0, 0, 0; rows.Next(); {
		cells, err := rows.Columns(excelize.Options{RawCellValue: true})
		if err != nil {
			return nil, errWorkbook(err)
		}
		for _, c := range cells {
			size += len(c) // cells can share one stored string, so the file's size doesn't bound this sum
		}
		count += 1 + len(cells)
		if hasContent(cells) {
			filledRows++
		}

		switch {
		case filledRows > maxRows:
			return nil, errTooManyRows
		case count > maxCells:
			return nil, i18n.Errorf("the sheet %q has more cells than the limit of %d", "工作表 %q 的单元格超过了 %d 个的上限",
				sheet, maxCells)
		case size > MaxSize:
			return nil, errTooLarge(sheet)
		}
		all = append(all, cells)
	}
	if err := rows.Error(); err != nil {
		return nil, errWorkbook(err)
	}
	return all, nil
}

// literal matches the quoted text, colors and locales in an Excel number format.
var literal = regexp.MustCompile(`"[^"]*"|\[[^]]*\]|\\.`)

// dateFormat reports whether the cell in column x and row y (both from 0) is formatted as a date, and whether the
// format includes the time of day.
func dateFormat(f *excelize.File, sheet string, x, y int) (date, clock bool) {
	name, err := excelize.CoordinatesToCellName(x+1, y+1)
	if err != nil {
		return false, false
	}
	id, _ := f.GetCellStyle(sheet, name) // 0 is the default style
	style, err := f.GetStyle(id)
	if err != nil {
		return false, false
	}

	if style.CustomNumFmt != nil {
		code := strings.ToLower(literal.ReplaceAllString(*style.CustomNumFmt, ""))
		return strings.ContainsAny(code, "ydh"), strings.Contains(code, "h")
	}

	// These ranges are the IDs of Excel's built-in date and time formats, including the East Asian ones. Formats 45
	// to 47, such as mm:ss.0, show no date, but Excel gives them to a timestamp with fractions of a second.
	n := style.NumFmt
	between := func(first, last int) bool { return first <= n && n <= last }
	clock = between(18, 22) || between(45, 47)
	return clock || between(14, 17) || between(27, 36) || between(50, 58), clock
}

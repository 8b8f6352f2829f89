package table

import (
	"archive/zip"
	"bytes"
	"cmp"
	"fmt"
	"io"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"
)

// workbook returns an .xlsx file with one sheet. The arguments are the XML of the rows, and the XML that follows the
// rows, such as a list of merged cells.
func workbook(t *testing.T, rows, after string) []byte {
	var plain, out bytes.Buffer
	if err := excelize.NewFile().Write(&plain); err != nil {
		t.Fatal(err)
	}
	r, err := zip.NewReader(bytes.NewReader(plain.Bytes()), int64(plain.Len()))
	if err != nil {
		t.Fatal(err)
	}

	const name = "xl/worksheets/sheet1.xml"
	z := zip.NewWriter(&out)
	for _, f := range r.File {
		if f.Name != name {
			err = cmp.Or(err, z.Copy(f))
		}
	}

	w, wrong := z.Create(name)
	if err = cmp.Or(err, wrong); err == nil {
		_, err = io.WriteString(w, `<worksheet xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main"><sheetData>`+
			rows+"</sheetData>"+after+"</worksheet>")
	}
	if err := cmp.Or(err, z.Close()); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

// rowXML returns the XML of a row. A cell that begins with "<" is taken as XML, and an empty cell is left out.
func rowXML(line int, cells ...string) string {
	xml := fmt.Sprintf(`<row r="%d">`, line)
	for x, c := range cells {
		if strings.HasPrefix(c, "<") {
			xml += c
		} else if c != "" {
			xml += fmt.Sprintf(`<c r="%c%d" t="inlineStr"><is><t>%s</t></is></c>`, 'A'+x, line, c)
		}
	}
	return xml + "</row>"
}

func mergeXML(ranges ...string) string {
	return `<mergeCells><mergeCell ref="` + strings.Join(ranges, `"/><mergeCell ref="`) + `"/></mergeCells>`
}

// describe reads a table with the columns "id" and "at". It returns each row as "ID=AT", followed by the table's
// notes and doubts. If reading fails, it returns the error message.
func describe(b []byte) string {
	t, err := Read(b, times)
	if err != nil {
		return err.Error()
	}

	var all []string
	for _, r := range t.Rows {
		all = append(all, t.Get(r, "id")+"="+t.Get(r, "at"))
	}
	for _, note := range t.Notes {
		all = append(all, note.En)
	}
	for _, d := range t.Doubts {
		all = append(all, string(d.Kind)+": "+d.Where)
	}
	return strings.Join(all, " ")
}

func TestFormulas(t *testing.T) {
	const unstored = "cell B2: the formula =C9+2 has no stored result. Open the file in a spreadsheet program, and save it again"
	for cell, want := range map[string]string{
		`<c r="B2"><f>C9+2</f><v>7</v></c>`:          "a=7",
		`<c r="B2" t="str"><f>""</f><v></v></c>`:     "a=",
		`<c r="B2"><f>C9+2</f><v></v></c>`:           unstored,
		`<c r="B2"><f>C9+2</f></c>`:                  unstored,
		`<c r="B2" t="str"><f>C9+2</f></c>`:          unstored,
		`<c r="C2"><f>C9+2</f></c>`:                  "a= line 2: a formula has no stored result, and counts as empty",
		`<c r="B2" t="e"><f>NA()</f><v>#N/A</v></c>`: `a= line 2: #N/A in the column "at" counts as empty`,
		`<c r="B2" t="e"><v>#DIV/0!</v></c>`:         `line 2: the column "at" has the spreadsheet error #DIV/0!. Correct or empty the cell`,
	} {
		if got := describe(workbook(t, rowXML(1, "id", "at", "more")+rowXML(2, "a", cell), "")); got != want {
			t.Errorf("%s: %s, expected %s", cell, got, want)
		}
	}
}

func TestMergedCells(t *testing.T) {
	head := rowXML(1, "id", "at")
	for name, c := range map[string]struct{ rows, merged, want string }{
		"a hidden value":     {head + rowXML(2, "a", "x") + rowXML(3, "b", "old"), "B2:B3", "a=x b=x"},
		"a formula":          {head + rowXML(2, "a", `<c r="B2"><f>3+4</f><v>7</v></c>`) + rowXML(3, "b", "", `<c r="C3" t="str"><f>""</f><v/></c>`), "B2:B3", "a=7 b=7"},
		"beyond the rows":    {head + rowXML(2, "a", "x") + rowXML(4, "b"), "B2:B1048576", "a=x b=x"},
		"a tall header":      {head + rowXML(3, "a", "x"), "A1:A2", "a=x"},
		"a title":            {rowXML(1, "Autumn") + rowXML(2, "id", "at") + rowXML(3, "a"), "A1:B1", "a= line 1: not used, because it looks like a title or a total"},
		"across two columns": {head + rowXML(2, "a"), "A2:B2", "a= line 2: a merged cell spans several columns, and counts only for the first"},
	} {
		if got := describe(workbook(t, c.rows, mergeXML(c.merged))); got != c.want {
			t.Errorf("%s: %s, expected %s", name, got, c.want)
		}
	}
}

// Merging adjacent equal cells of a column must not change the rows that Read returns.
func TestMergingKeepsTheRows(t *testing.T) {
	for seed := range uint64(20) {
		random := rand.New(rand.NewPCG(seed, 0))
		rows := rowXML(1, "id", "at")
		var ranges, want []string
		for line := 2; line < 12; {
			value, last := []string{"", "x", "y"}[random.IntN(3)], line+random.IntN(4)
			ranges = append(ranges, fmt.Sprintf("B%d:B%d", line, last))
			for stored := value; line <= last; line, stored = line+1, "" {
				id := fmt.Sprint("s", line)
				rows = rows + rowXML(line, id, stored)
				want = append(want, id+"="+value)
			}
		}

		if got := describe(workbook(t, rows, mergeXML(ranges...))); got != strings.Join(want, " ") {
			t.Errorf("seed %d: %s, expected %s", seed, got, want)
		}
	}
}

func TestOtherSheetsAreNamed(t *testing.T) {
	f := excelize.NewFile()
	var b bytes.Buffer
	for name, text := range map[string]string{"Extensions": "until Monday", "Empty": ""} {
		_, err := f.NewSheet(name)
		if err := cmp.Or(err, f.SetCellValue(name, "A1", text)); err != nil {
			t.Fatal(err)
		}
	}
	if err := cmp.Or(f.SetSheetCol("Sheet1", "A1", &[]string{"id", "a"}), f.Write(&b)); err != nil {
		t.Fatal(err)
	}

	if got, want := describe(b.Bytes()), "a= unused-sheet: Extensions"; got != want {
		t.Errorf("%s, expected %s", got, want)
	}
}

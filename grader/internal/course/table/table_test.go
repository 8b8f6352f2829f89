package table

import (
	"archive/zip"
	"bytes"
	"cmp"
	"errors"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/xuri/excelize/v2"
)

var times = &Kind{Needs: [][]string{{"id"}}, Columns: []Column{
	{Key: "id", Names: []string{"id"}}, {Key: "at", Names: []string{"at"}, Times: true},
}}

// readTimes reads a table, and returns the ID and the parsed time of each row, separated by spaces. If anything fails,
// it returns the error message.
func readTimes(b []byte) string {
	t, err := Read(b, times)
	if err != nil {
		return err.Error()
	}

	var all []string
	for _, r := range t.Rows {
		_, local, err := Time(t.Get(r, "at"))
		if err != nil {
			return err.Error()
		}
		all = append(all, t.Get(r, "id"), local)
	}
	return strings.Join(all, " ")
}

// One unambiguous date, such as 10/13/2026, decides the order of day and month for its whole column.
func TestOneDateOrdersItsColumn(t *testing.T) {
	for rows, want := range map[string]string{
		"a,10/1/2026 21:40\nb,10/13/2026 9:05":                    "a 2026-10-01T21:40:00 b 2026-10-13T09:05:00",
		"a,10/1/2026 21:40\nb,13/01/2026 9:05":                    "a 2026-01-10T21:40:00 b 2026-01-13T09:05:00",
		"a,10/1/26 9:40 PM\nb,10/13/26 9:05 AM":                   "a 2026-10-01T21:40:00 b 2026-10-13T09:05:00",
		"a,26/10/01 21:40\nb,26/10/03 9:05":                       "which number",
		"a,13/10/2026 21:40\nb,26/10/03 9:05":                     "which number",
		"a,10/13/26 21:40\nb,26/10/03 9:05":                       "which number",
		"a,10/1/26 21:40":                                         "which number",
		"a,10/1/2026 21:40\nb,10/2/2026 9:05":                     "Write the year first",
		"a,10/1/2026 21:40\nb,10/13/2026 9:05\nc,13/10/2026 9:05": "Write the year first",
	} {
		if got := readTimes([]byte("id,at\n" + rows)); !strings.Contains(got, want) {
			t.Errorf("%q: %s, expected %s", rows, got, want)
		}
	}
}

func TestWorkbooks(t *testing.T) {
	const rows = "45123 2026-10-01T23:59:20 10812000000813 2026-10-02T00:00:00"
	format := func(f *excelize.File, code string) error {
		id, err := f.NewStyle(&excelize.Style{CustomNumFmt: &code})
		return cmp.Or(err, f.SetCellStyle("Sheet1", "B4", "B5", id))
	}
	second := func(f *excelize.File, text string, visible bool) error {
		_, err := f.NewSheet("More")
		return cmp.Or(err, f.SetCellValue("More", "A1", text), f.SetSheetVisible("More", visible))
	}

	for name, c := range map[string]struct {
		edit func(*excelize.File) error
		want string
	}{
		"German format":    {func(f *excelize.File) error { return format(f, "dd.mm.yy hh:mm") }, rows},
		"only the day":     {func(f *excelize.File) error { return format(f, "dd.mm.yy") }, `found "2026-10-02"`},
		"a sheet of notes": {func(f *excelize.File) error { return second(f, "notes", true) }, rows},
		"a hidden table":   {func(f *excelize.File) error { return second(f, "id", false) }, rows},
		"two tables":       {func(f *excelize.File) error { return second(f, "id", true) }, "both list students"},
	} {
		f := excelize.NewFile()
		var b bytes.Buffer
		if err := cmp.Or(
			f.SetCellValue("Sheet1", "A1", "Autumn"),
			f.SetSheetRow("Sheet1", "A3", &[]any{"ID", "At"}),
			f.SetSheetRow("Sheet1", "A4", &[]any{45123, time.Date(2026, 10, 1, 23, 59, 20, 0, time.UTC)}),
			f.SetSheetRow("Sheet1", "A5", &[]any{int64(10812000000813), time.Date(2026, 10, 2, 0, 0, 0, 0, time.UTC)}),
			format(f, "m/d/yy h:mm"), c.edit(f), f.Write(&b),
		); err != nil {
			t.Fatal(err)
		}

		if got := readTimes(b.Bytes()); !strings.Contains(got, c.want) {
			t.Errorf("%s: %s, expected %s", name, got, c.want)
		}
	}
}

func TestUnreadableWorkbooks(t *testing.T) {
	for size, want := range map[int]string{1: "CSV UTF-8", maxUnpacked + 1: "limit"} {
		var b bytes.Buffer
		z := zip.NewWriter(&b)
		w, err := z.Create("content.xml")
		if err == nil {
			_, err = w.Write(make([]byte, size))
		}
		if err := cmp.Or(err, z.Close()); err != nil {
			t.Fatal(err)
		}

		if got := readTimes(b.Bytes()); !strings.Contains(got, want) {
			t.Errorf("%d bytes: %s, expected %s", size, got, want)
		}
	}
}

func TestEmptyRowsDontCountTowardTheLimit(t *testing.T) {
	text := "id\n" + strings.Repeat("a\n,\n", maxRows-1)
	if _, err := Read([]byte(text), times); err != nil {
		t.Errorf("at the limit: %v", err)
	}
	if _, err := Read([]byte(text+"a\n"), times); !errors.Is(err, errTooManyRows) {
		t.Errorf("past the limit: got the error %v, want %v", err, errTooManyRows)
	}
}

func TestWorkbookWithTooManyRows(t *testing.T) {
	f := excelize.NewFile()
	w, err := f.NewStreamWriter("Sheet1")
	for y := 1; y <= maxRows+1 && err == nil; y++ {
		err = w.SetRow("A"+strconv.Itoa(y), []any{y})
	}
	var b bytes.Buffer
	if err != nil {
		t.Fatal(err)
	}
	if err := cmp.Or(w.Flush(), f.Write(&b)); err != nil {
		t.Fatal(err)
	}
	if got := readTimes(b.Bytes()); got != errTooManyRows.Error() {
		t.Errorf("got %.100s, want %v", got, errTooManyRows)
	}
}

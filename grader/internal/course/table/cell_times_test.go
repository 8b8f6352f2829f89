package table

import (
	"errors"
	"testing"

	"github.com/xuri/excelize/v2"
)

func TestTimesAsCanvasShowsThem(t *testing.T) {
	for cell, want := range map[string]string{
		"Sep 19, 2026 at 9:05am":          "2026-09-19T09:05:00",
		"Sat Sep 19, 2026 at 11:59pm":     "2026-09-19T23:59:00",
		"September 19, 2026 at 9pm":       "2026-09-19T21:00:00",
		"Sep 19, 2026 at 12am":            "2026-09-19T00:00:00",
		"Sep 19 at 9:05am":                "", // the year would be a guess
		"Sep 19, 2026 at 9":               "",
		"Sep 19, 2026 at 9:05am at night": "",
	} {
		if _, got, err := Time(cell); got != want || (err == nil) != (want != "") {
			t.Errorf("Time(%q) = %q, %v; want %q", cell, got, err, want)
		}
	}
}

func TestTimesInFormatsForMinutesAndSeconds(t *testing.T) {
	for format := 45; format <= 47; format++ {
		f := excelize.NewFile()
		style, err := f.NewStyle(&excelize.Style{NumFmt: format})
		if err := errors.Join(err, f.SetCellValue("Sheet1", "A1", 46282.902779), f.SetCellStyle("Sheet1", "A1", "A1", style)); err != nil {
			t.Fatal(err)
		}
		s, err := readSheet(f, "Sheet1")
		if err != nil {
			t.Fatal(err)
		}
		if got, want := s.rows[0].Cells[0], "2026-09-17 21:40:00"; got != want {
			t.Errorf("format %d: got %q, want %q", format, got, want)
		}
	}
}

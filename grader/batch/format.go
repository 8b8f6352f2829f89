package batch

// This file formats numbers and lists for messages and tables.

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader/internal/course/spreadsheet"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/wording"
)

func formatNumber(f float64) string { return strconv.FormatFloat(f, 'f', -1, 64) }

// safeCell escapes untrusted text so that a spreadsheet does not evaluate it as a formula.
func safeCell(s string) string { return spreadsheet.Escape(s) }

// round rounds points to four decimals, which removes the floating-point error of adding fractions.
func round(f float64) float64 { return math.Round(f*1e4) / 1e4 }

// twoDecimals formats points for messages and feedback. grades.csv and grades.json keep four decimals.
func twoDecimals(f float64) string { return wording.Number(f) }

var (
	comma     = i18n.New(", ", "、")
	semicolon = i18n.New("; ", "；")
)

// joinFirstTen joins names with commas, and replaces all names after the tenth with an ellipsis.
func joinFirstTen(names []string) string {
	const most = 10
	if len(names) > most {
		names = append(slices.Clone(names[:most]), "…")
	}
	return strings.Join(names, ", ")
}

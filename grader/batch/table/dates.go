package table

import (
	"regexp"
	"strconv"
)

var slashDate = regexp.MustCompile(`^(\d\d?)/(\d\d?)/(?:20)?(\d\d)(,? .*)$`)

// orderDates puts the year first in the dates of a column, such as 10/1/2026 21:40, if one of them shows
// the order of day and month. If none does, or if they disagree, Time rejects the ambiguous ones.
func (t *Table) orderDates(col int) {
	dayFirst := false
	monthFirst := false
	for _, r := range t.Rows {
		if m := slashDate.FindStringSubmatch(Clean(r.Cells[col])); m != nil {
			a, _ := strconv.Atoi(m[1])
			b, _ := strconv.Atoi(m[2])
			dayFirst = dayFirst || a > 12
			monthFirst = monthFirst || b > 12
		}
	}
	if dayFirst == monthFirst {
		return
	}
	layout := "20$3-$1-$2$4"
	if dayFirst {
		layout = "20$3-$2-$1$4"
	}
	for _, r := range t.Rows {
		r.Cells[col] = slashDate.ReplaceAllString(Clean(r.Cells[col]), layout)
	}
}

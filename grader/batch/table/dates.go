package table

import (
	"regexp"
	"strconv"
)

var slashDate = regexp.MustCompile(`^(\d\d?)/(\d\d?)/(?:20)?(\d\d)(,? .*)$`)

// orderDates rewrites a column's dates, such as "10/1/2026 21:40", as year-month-day. It infers the order of day and
// month from unambiguous dates in the column, such as 10/25/2026. If there are none, or if they disagree, the column
// stays unchanged. The function Time then rejects the ambiguous dates.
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

package table

import (
	"regexp"
	"strconv"
)

// slashDate captures the three numbers of a date whose year seems to come last, and the time of day.
var slashDate = regexp.MustCompile(`^(\d\d?)/(\d\d?)/((?:20)?\d\d)(,? .*)$`)

// orderDates rewrites a column's dates, such as "10/1/2026 21:40", as year-month-day. It infers the order of day and
// month from unambiguous dates in the column, such as 10/25/2026. If there are none, or if they disagree, the column
// stays unchanged. The function Time then rejects the ambiguous dates.
//
// A year of two digits is accepted only after month and day, as in 10/25/26, which Excel can write in the United
// States. In 26/10/03, the first number may be the day or the year.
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

	for _, r := range t.Rows {
		m := slashDate.FindStringSubmatch(Clean(r.Cells[col]))
		if m == nil {
			continue
		}
		switch first, second, year, clock := m[1], m[2], m[3], m[4]; {
		case monthFirst:
			r.Cells[col] = "20" + year[len(year)-2:] + "-" + first + "-" + second + clock
		case len(year) == 4:
			r.Cells[col] = year + "-" + second + "-" + first + clock
		}
	}
}

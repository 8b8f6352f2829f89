package script

// This file handles tests that exist only in some years of MIT's course. For example, the sharded service was
// redesigned in 2025, so the part "shards" has different tests from that year on. A part has the same points in every
// year, so a test's share of the points depends on the year.

import (
	"fmt"
	"slices"

	"github.com/raftlab/raftlab/internal/lab/courseyear"
)

// A yearRange holds the years in test(since = ..., until = ...). Both are inclusive, and 0 means no limit.
type yearRange struct{ since, until int }

func (r yearRange) contains(year int) bool {
	return r.since <= year && (r.until == 0 || year <= r.until)
}

func (r yearRange) validate() error {
	for _, year := range []int{r.since, r.until} {
		if year != 0 && (year < 2000 || year > 9999) {
			return fmt.Errorf("since and until are years, such as 2025, found %d", year)
		}
	}
	if !r.contains(r.since) {
		return fmt.Errorf("since = %d is later than until = %d", r.since, r.until)
	}
	return nil
}

// A period is a range of course years in which a lab has the same tests. It lasts until the next period begins.
type period struct {
	firstYear int
	parts     []*Part
}

// ForEdition returns the lab with the tests and points of one course year, such as "6.5840-2024". It returns l itself
// if edition is "", or if l has the same tests in all years.
func (l *Lab) ForEdition(edition string) *Lab {
	if edition == "" || l.periods == nil {
		return l
	}

	narrowed := *l
	narrowed.periods = nil
	for _, p := range l.periods {
		if p.firstYear <= courseyear.YearOfTests(edition) {
			narrowed.Parts = p.parts
		}
	}
	return &narrowed
}

// ExistsIn reports whether the test runs in a course year, such as "6.5840-2024".
func (t *Test) ExistsIn(edition string) bool {
	return t.years.contains(courseyear.YearOfTests(edition))
}

// splitIntoPeriods returns a copy of the parts for each period, in chronological order. It returns nil if all tests
// exist in all years.
func splitIntoPeriods(parts []*Part) []period {
	firstYears := []int{0}
	for _, p := range parts {
		for _, t := range p.Tests {
			firstYears = append(firstYears, t.years.since)
			if t.years.until != 0 {
				firstYears = append(firstYears, t.years.until+1)
			}
		}
	}
	slices.Sort(firstYears)
	firstYears = slices.Compact(firstYears)
	if len(firstYears) == 1 {
		return nil
	}

	var periods []period
	for _, year := range firstYears {
		periods = append(periods, period{year, copyForYear(parts, year)})
	}
	return periods
}

// copyForYear copies the parts, keeping only the tests of one year. It omits parts that have no test in that year.
func copyForYear(parts []*Part, year int) []*Part {
	var copies []*Part
	for _, p := range parts {
		part := *p
		part.Tests = nil
		for _, t := range p.Tests {
			if t.years.contains(year) {
				test := *t
				test.Part = &part
				part.Tests = append(part.Tests, &test)
			}
		}
		if len(part.Tests) > 0 {
			copies = append(copies, &part)
		}
	}
	return copies
}

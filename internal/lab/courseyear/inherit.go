package courseyear

// This file lets a new year of the MIT course inherit its parts and tests from the year before, so that the labs need
// no change to support it. A parameter named edition is the name of a year, such as "6.5840-2025" or Own.

import (
	"math"
	"slices"
	"strconv"
	"strings"
)

// Newest is the latest course year that the labs mention by name. They do so in the aliases of their parts, such as
// "4A 6.5840-2024", and in their course.json files. Change Newest only if MIT renames a part or changes the tests in a
// new year, and then add that year to the labs too.
const Newest = "6.5840-2026"

// Listed reports whether a list of course years covers the year `edition`. The list covers each year that it contains.
// Future years inherit: a listed year that is Newest or later also covers all years after it.
func Listed(list []string, edition string) bool {
	return slices.ContainsFunc(list, func(listed string) bool {
		passesOn := yearOf(Newest) <= yearOf(listed) && yearOf(listed) < yearOf(edition)
		return listed == edition || passesOn
	})
}

// CallsKill reports whether the MIT tester of a course year calls Kill at the end of each test. It returns false for
// [Own], which has no MIT tester.
func CallsKill(edition string) bool {
	droppedKill := func(y Year) bool { return y.NoKill && Listed([]string{y.Name}, edition) }
	return edition != Own && !slices.ContainsFunc(years, droppedKill)
}

// YearOfTests returns the calendar year by which a lab selects its tests, such as 2025 for "6.5840-2025". For
// [Own], it returns math.MaxInt, which selects the newest tests. For any other name without a year, it returns 0,
// which selects the oldest tests.
func YearOfTests(edition string) int {
	if edition == Own {
		return math.MaxInt
	}
	return yearOf(edition)
}

// yearOf returns the year at the end of a name such as "6.824-2020", or 0 if there is none.
func yearOf(edition string) int {
	year, _ := strconv.Atoi(edition[strings.LastIndexByte(edition, '-')+1:])
	return year
}

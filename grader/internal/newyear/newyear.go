// Package newyear lets a new year of the course inherit its parts and tests from the year before.
package newyear

import (
	"math"
	"slices"
	"strconv"
	"strings"
)

// Newest is the last edition that the labs list in their aliases and in course.json. Change it only if a year
// renames a part or changes the tests, and then add that year to the labs' lists.
const Newest = "6.5840-2026"

// Inherits reports whether an edition is a later year than Newest.
func Inherits(edition string) bool { return yearOf(edition) > yearOf(Newest) }

// Listed reports whether a lab's list of editions applies to an edition.
func Listed(list []string, edition string) bool {
	return slices.ContainsFunc(list, func(listed string) bool {
		passesOn := yearOf(Newest) <= yearOf(listed) && yearOf(listed) < yearOf(edition)
		return listed == edition || passesOn
	})
}

// firstWithoutKill is the year since which the course's servers are processes, which the tester stops without Kill.
const firstWithoutKill = 2026

// CallsKill reports whether the tester of an edition calls Kill at the end of each test. Our own lab has no such tester.
func CallsKill(edition string) bool {
	return edition != "raftlab" && yearOf(edition) < firstWithoutKill
}

// YearOfTests returns the year whose tests an edition gets. Our own lab follows the newest year, and another course
// without a year in its name follows the oldest one.
func YearOfTests(edition string) int {
	if edition == "raftlab" {
		return math.MaxInt
	}
	return yearOf(edition)
}

// yearOf returns the year at the end of an edition's name, or 0.
func yearOf(edition string) int {
	year, _ := strconv.Atoi(edition[strings.LastIndexByte(edition, '-')+1:])
	return year
}

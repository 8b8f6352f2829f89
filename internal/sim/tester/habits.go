package tester

import (
	"fmt"
	"math"
	"slices"

	"github.com/raftlab/raftlab/labs/kit/wire"
)

type habit struct {
	bit                 wire.Habits
	name                string // stored in scenario files, so it must not change
	firstYear, lastYear int
	// reliedOn is set if code may depend on the habit. Extra tests then have it too, so that such code loses no points.
	reliedOn bool
}

var habits = []habit{
	{wire.KeepsTypes, "keeps-types", 0, 2025, true},
	{wire.SnapshotOfLast, "snapshot-of-last", 2021, 2021, true},
	{wire.SnapshotOfAll, "snapshot-of-all", 2022, math.MaxInt, true},
	{wire.AllowsLongLog, "allows-long-log", 2021, math.MaxInt, true},
	{wire.SnapshotsEarly, "snapshots-early", 2021, math.MaxInt, false},
	{wire.ReadsAfterMake, "reads-after-make", 2021, math.MaxInt, false},
	{wire.Kills, "kills", 0, 2025, false},
	{wire.CourseWorkloads, "course-workloads", 0, math.MaxInt, false},
}

// HabitsIn returns the habits of a test in a course year. `mirrors` is true for a test with `like`.
func HabitsIn(year int, mirrors bool) (set wire.Habits) {
	for _, h := range habits {
		if h.firstYear <= year && year <= h.lastYear && (mirrors || h.reliedOn) {
			set |= h.bit
		}
	}
	return set
}

// HabitNames returns the names of the habits in a set.
func HabitNames(set wire.Habits) (names []string) {
	for _, h := range habits {
		if set.Has(h.bit) {
			names = append(names, h.name)
		}
	}
	return names
}

// ParseHabits is the inverse of HabitNames.
func ParseHabits(names []string) (set wire.Habits, err error) {
	for _, name := range names {
		i := slices.IndexFunc(habits, func(h habit) bool { return h.name == name })
		if i < 0 {
			return 0, fmt.Errorf("habits: expected some of %q, found %q", HabitNames(math.MaxUint16), name)
		}
		set |= habits[i].bit
	}
	return set, nil
}

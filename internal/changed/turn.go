package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

// turnFile contains the number that selects CI's share of the long tests. Each merge into main must add one to it.
const turnFile = ".ci/turn"

// turnReminder returns a line that asks to advance the turn. It returns "" if the turn in the folder `root` already
// follows the base revision's, or if that revision has none.
//
// It compares with the base revision itself, and not with the last common commit. Otherwise, two branches could both
// advance to the same turn.
func turnReminder(root, base string) string {
	before, _ := commandOutput(root, "git", "show", "--end-of-options", base+":"+turnFile)
	baseTurn, err := strconv.Atoi(strings.TrimSpace(before))
	if err != nil {
		return ""
	}

	next := strconv.Itoa(baseTurn + 1)
	now, _ := os.ReadFile(filepath.Join(root, turnFile))
	if strings.TrimSpace(string(now)) == next {
		return ""
	}
	return fmt.Sprintf("# Before you merge, advance CI to its next share of the tests: echo %s >%s\n", next, turnFile)
}

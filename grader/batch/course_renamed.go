package batch

import (
	"cmp"
	"fmt"

	"github.com/raftlab/raftlab/grader/i18n"
)

// applyOldNames applies the names that settings had in release 2a099c0, and adds a hint for each. b is
// the file, and profile the old name of the edition.
func (c *Course) applyOldNames(file string, b []byte, profile string) {
	hint := func(key, old, current string) {
		c.Renamed = append(c.Renamed, i18n.Renamed(fmt.Sprintf("%s:%d", file, lineOf(b, key)), old, current))
	}
	if profile != "" {
		c.Profile = cmp.Or(c.Profile, profile)
		hint("profile", "profile", "edition")
	}
	raft := string(c.Raft)
	c.Raft = c.Raft.Current()
	if string(c.Raft) != raft {
		hint("raft", "raft = "+raft, "raft = "+string(c.Raft))
	}
}

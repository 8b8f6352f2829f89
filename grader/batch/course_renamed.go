package batch

import (
	"cmp"
	"fmt"

	"github.com/raftlab/raftlab/grader/i18n"
)

// applyOldNames converts settings from an older version of the grader (commit 2a099c0) to their current names and
// values. For each, it adds a hint to c.Renamed. b is the text of the course file. `profile` is the value of the old
// setting "profile", which is now called "edition".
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

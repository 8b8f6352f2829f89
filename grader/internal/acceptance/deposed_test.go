package acceptance

import (
	"regexp"
	"testing"
)

// With some of these seeds, the leader is deposed right after the lab's test script submits its last command. Raft
// doesn't require the next leader to commit that command until a new command arrives. A script that just waited for
// the commit would therefore fail a correct server.
func TestLeaderMayChangeAfterLastCommand(t *testing.T) {
	t.Parallel()
	for _, x := range []struct {
		program, lab, test string
		first              uint64 // the first of 30 consecutive seeds
	}{
		{"correct/kvraft-2026", "kvraft", "rsm/lossy", 280},
		{"bugs/vote-resets-no-timer", "raft", "agreement/concurrent", 240},
	} {
		r := grade(t, setup{
			Dir: ".", Files: programNamed(t, x.program), Lab: labNamed(t, x.lab).Files(),
			Match: regexp.MustCompile("^" + x.test + "$"), Seed: x.first, Seeds: 30,
		})
		if e := r.Parts[0].Tests[0].Failure; e != nil {
			t.Errorf("%s, %s, seed %d: %v", x.program, x.test, e.Seed, e.Message)
		}
	}
}

package script

// This file submits commands and builds snapshots like the tester of MIT's course. Package tester lists its habits.

import (
	"bytes"
	"fmt"

	"go.starlark.net/starlark"

	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs/kit/labgob"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

func (r *runner) has(habit wire.Habits) bool { return r.test.Config.Habits.Has(habit) }

// coursePoll is the interval at which MIT's tester checks whether a command is committed.
const coursePoll = 20 * sim.Millisecond

// awaitSettledLeader waits until a command can be submitted without a retry. Even a correct leader may lose to a rival
// whose election was already under way, so the leader must last for a moment.
func (r *runner) awaitSettledLeader(c *commitCall) error {
	end := r.cluster.Now() + commitTimeout
	for r.cluster.Now() < end {
		term, led := r.newestTerm()
		if _, err := r.wait(r.cluster.Now()+coursePoll, func() bool { return false }); err != nil {
			return err
		}
		if later, stillLed := r.newestTerm(); led && stillLed && later == term {
			return nil
		}
	}

	r.recordInner(formatCommitCall(r.decodeCommand(c.cmd), c.servers, commitTimeout, false))
	return r.violate(r.commitViolation(c, commitTimeout))
}

// newestTerm returns the highest term of the reachable servers, and whether one of them leads it.
func (r *runner) newestTerm() (term uint64, led bool) {
	for _, n := range r.reachable() {
		status := r.cluster.Status(n)
		if status.Term > term {
			term, led = status.Term, false
		}
		led = led || (status.Term == term && status.Role == sim.Leader)
	}
	return term, led
}

const (
	courseCommandSize = 16 // the bytes that gob needs for one of MIT's commands, a random int in an interface
	stringOverhead    = 2  // the bytes that labgob adds to a short string in an interface
	courseBurst       = 10 // the average number of commands that MIT's snapshot tests start at once
)

// commitCourseCommands commits commands of the size of MIT's, until they add up to the given number of bytes.
func (r *runner) commitCourseCommands(total int) error {
	next := func() string {
		r.lastCommand++
		return fmt.Sprintf("%0*d", courseCommandSize-stringOverhead, r.lastCommand)
	}

	for written := 0; written < total; written += courseBurst * courseCommandSize {
		for range courseBurst - 1 {
			if _, err := r.start(r.lastLeader, wire.AppendCommand(nil, next())); err != nil {
				return err
			}
		}
		if _, err := r.mCommit(call{name: "commit", args: starlark.Tuple{starlark.String(next())}}); err != nil {
			return err
		}
	}
	return nil
}

// snapshotAt returns the snapshot that the kit's service would take at a committed index.
func (r *runner) snapshotAt(index uint64) []byte {
	commands := make([]any, index+1)
	for i := range commands {
		encoded, _ := r.checker.Value(uint64(i))
		commands[i], _ = wire.ParseCommand(encoded) // nil for index 0 and for a leader's no-op
	}

	var content bytes.Buffer
	encoder := labgob.NewEncoder(&content)
	for _, value := range r.test.Config.Habits.SnapshotValues(commands) {
		_ = encoder.Encode(value) // numbers and strings can always be encoded
	}
	return r.checker.Digest(index).Seal(content.Bytes())
}

package toys

import (
	"reflect"
	"time"
	"unsafe"

	"github.com/raftlab/raftlab/raft"
)

// This file lets a learner reconfigure a running raft.Server (the "core") and fire its election timer. Package raft
// has no API for either, because no real server needs one. So this file, and no other, writes to the core's private
// fields through reflection.

// coreField returns a pointer to the private field of core with the given path. T must be the field's type.
func coreField[T any](core *raft.Server, path ...string) *T {
	field := reflect.ValueOf(core).Elem()
	for _, name := range path {
		field = field.FieldByName(name)
	}
	return (*T)(unsafe.Pointer(field.UnsafeAddr()))
}

// tolerateViolations makes the core overwrite a committed entry instead of panicking, so that the learner sees the
// violation. The current settings can't tell whether that will be needed: the damage from a rule that was off can
// reach a server long after the rule is on again.
func tolerateViolations(core *raft.Server) { *coreField[bool](core, "log", "unsafe") = true }

// reconfigure applies c to a running Raft server, but keeps the server's identity and the options that Settings
// doesn't control. It restarts the running timers. The parameter spread is a random number that selects the new
// election timeout.
func reconfigure(core *raft.Server, c raft.Config, now time.Duration, spread uint64) {
	old := coreField[raft.Config](core, "cfg")
	c.ID = old.ID
	c.Seed = old.Seed
	c.Members = old.Members
	c.ClockDrift = old.ClockDrift
	c.MaxInflight = old.MaxInflight
	c.MaxMessageBytes = old.MaxMessageBytes
	c.MaxChunkBytes = old.MaxChunkBytes
	c.MaxUncommittedBytes = old.MaxUncommittedBytes
	*old = c

	if election := coreField[time.Duration](core, "electionDeadline"); *election != raft.Never {
		*election = now + c.ElectionTimeoutMin
		if !c.Unsafe.RandomTimeouts {
			*election += time.Duration(spread % uint64(c.ElectionTimeoutMax-c.ElectionTimeoutMin+1))
		}
	}
	if beat := coreField[time.Duration](core, "heartbeatDeadline"); *beat != raft.Never {
		*beat = now + c.HeartbeatInterval
	}
}

// fireElectionTimer makes the core's election timer expire now. It does nothing if that timer isn't running.
func fireElectionTimer(core *raft.Server, now time.Duration) {
	if election := coreField[time.Duration](core, "electionDeadline"); *election != raft.Never {
		*election = now
		core.Tick(now)
	}
}

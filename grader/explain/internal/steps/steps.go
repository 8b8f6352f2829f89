// Package steps finds the changes of a service's state in an execution trace, and tells which piece of work and which
// log entry made each of them. A key's history selects some of these changes, and the log of a run shows them all.
//
// A position, usually named `at`, is an index into the trace's Marks.
package steps

import (
	"slices"

	"github.com/raftlab/raftlab/internal/exectrace"
)

// A Change is a new state of a server.
type Change struct {
	exectrace.State
	Turn *Turn
	// Entry is the log index of the command that the server was applying. It is 0 if the server was doing something
	// else, or if the trace doesn't show how the command reached this goroutine.
	Entry int64
}

// A Turn is a piece of a goroutine's work. For the goroutine that reads applyCh (the applier), it is the handling of one
// message. For any other goroutine, it is a series of changes at one instant.
type Turn struct {
	Goroutine  int32
	Begin, End int
	OfApplier  bool
	Finished   bool // the applier has gone on to its next turn

	// The turn has looked at an ApplyMsg's command, has looked at its snapshot, or has decoded something.
	HasCommand, hasSnapshot, decodes bool
}

// Restores reports whether the turn decodes a snapshot.
func (t *Turn) Restores() bool { return t.hasSnapshot && t.decodes }

// Read returns the changes of all servers in order of execution, and the turns of each server's applier.
func Read(t *exectrace.Trace) (changes []Change, applied [][]*Turn) {
	turns, applied := findTurns(t)
	commands := newCommandFinder(t)
	for _, s := range t.States() {
		changes = append(changes, Change{State: s, Turn: turns[s.At], Entry: commands.entryAt(s.At, turns[s.At])})
	}
	return changes, applied
}

// Decodes reports whether s calls a decoder.
func Decodes(s *exectrace.Statement) bool { return s.Call("Decode", "Unmarshal") != nil }

// ReadsSnapshot reports whether s fetches or restores a snapshot.
func ReadsSnapshot(s *exectrace.Statement) bool {
	return s.Call("Restore", "ReadSnapshot") != nil || (s.Uses("Snapshot") && s.Call("Snapshot") == nil)
}

// findTurns returns the turn behind the position of each change, and the turns of each server's applier.
func findTurns(t *exectrace.Trace) (turns map[int]*Turn, applied [][]*Turn) {
	type role struct{ startsTurn, command, snapshot, decodes bool }
	roles := map[*exectrace.Statement]role{}
	for _, s := range t.Statements {
		roles[s] = role{
			startsTurn: s.Uses("CommandValid", "SnapshotValid") || s.Call("DoOp") != nil || t.ReceivesApplyMsg(s),
			command:    s.Uses("Command") || s.Call("DoOp") != nil,
			snapshot:   ReadsSnapshot(s),
			decodes:    Decodes(s),
		}
	}

	turns, applied = map[int]*Turn{}, make([][]*Turn, t.Servers)
	applying := map[int32]*Turn{} // by goroutine
	latest := map[uint8]*Turn{}   // by server: the turn that made its last state
	for at, m := range t.Marks {
		turn := applying[m.Goroutine]
		switch m.Kind {
		case exectrace.Ran:
			role := roles[t.Statement(at)]
			if role.startsTurn {
				if turn != nil {
					turn.Finished = true
				}
				turn = &Turn{Goroutine: m.Goroutine, Begin: at, OfApplier: true}
				applying[m.Goroutine] = turn
				applied[m.Server] = append(applied[m.Server], turn)
			}
			if turn != nil {
				turn.End = at
				turn.HasCommand = turn.HasCommand || role.command
				turn.hasSnapshot = turn.hasSnapshot || role.snapshot
				turn.decodes = turn.decodes || role.decodes
			}

		case exectrace.Wrote:
			last := latest[m.Server]
			continues := last != nil && last.Goroutine == m.Goroutine && t.Time(last.End) == t.Time(at)
			if turn == nil && continues {
				turn = last
			} else if turn == nil {
				turn = &Turn{Goroutine: m.Goroutine, Begin: at}
			}
			turn.End = at
			turns[at], latest[m.Server] = turn, turn
		}
	}
	return turns, applied
}

// A commandFinder lists the messages from Raft that each goroutine has worked on, in order. If a goroutine has taken
// a message over from its receiver, both list it.
type commandFinder map[int32][]exectrace.Delivery

func newCommandFinder(t *exectrace.Trace) commandFinder {
	f := commandFinder{}
	for _, d := range t.Log.Deliveries {
		f[d.Goroutine] = append(f[d.Goroutine], *d)
		if o := d.Takeover; o != nil {
			f[o.Goroutine] = append(f[o.Goroutine], exectrace.Delivery{At: o.At, Done: -1, Index: d.Index})
		}
	}
	for _, list := range f {
		slices.SortFunc(list, func(a, b exectrace.Delivery) int { return a.At - b.At })
	}
	return f
}

// entryAt returns Change.Entry for a change that a turn makes at a position.
func (f commandFinder) entryAt(at int, turn *Turn) int64 {
	list := f[turn.Goroutine]
	n, _ := slices.BinarySearchFunc(list, at, func(d exectrace.Delivery, at int) int { return d.At - at })
	if n == 0 || turn.Restores() {
		return 0
	}
	d := list[n-1]
	if isOver := d.Done >= 0 && d.Done < at; isOver || d.Snapshot != "" {
		return 0
	}
	return d.Index
}

// Compare calls `found` for each difference between two states of a server. That is a scalar with another value, or a
// struct, list or map that only one of the states has. If `found` returns true, Compare goes on with the parts of such
// a container. It skips each value for which `enters` returns false. A path is valid only during the call.
func Compare(
	from, to *exectrace.Value,
	enters func(p exectrace.Path, before, after *exectrace.Value) bool, found func(exectrace.Difference) bool,
) {
	exectrace.Compare(from, to, func(p exectrace.Path, before, after *exectrace.Value) bool {
		if !enters(p, before, after) {
			return false
		}
		differs := before == nil || after == nil
		if !differs && (before.IsScalar() || after.IsScalar()) {
			differs = before.Kind != after.Kind || before.Number != after.Number || before.Text != after.Text
		}
		return !differs || found(exectrace.Difference{Path: p, Before: before, After: after})
	})
}

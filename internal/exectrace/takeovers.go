package exectrace

// This file follows an ApplyMsg from the goroutine that receives it to the goroutine that applies it. The way between
// them can be a channel, a slice, a list or a go statement. In each case, the applier ends up with a copy of the message
// on its stack, so the recorder looks there. A command that was repacked into another type is not followed.

import (
	"encoding/binary"
	"slices"
)

// A Takeover is the moment at which a goroutine looks into an ApplyMsg that another goroutine has received.
type Takeover struct {
	Goroutine int32
	At        int // the position of the statement that looks into the message
}

// A messageID identifies the copies of one ApplyMsg in a server's memory.
type messageID struct {
	command uint64 // the pointer in the interface value Command
	index   int64
}

// unpacksMessage reports whether s uses a field with which an ApplyMsg delivers a command.
func unpacksMessage(s *Statement) bool { return s.Uses("CommandValid", "Command", "CommandIndex") }

// watchTakeover is called before each basic block of the goroutine g, whose stack pointer is sp. A block may copy the
// message and look into it at once, so the stack is searched only after that block.
func (s *tracedServer) watchTakeover(m memory, block int, g uint32, sp uint64) {
	w := &s.log
	if w.applyCh == 0 || s.goroutine == w.receiver {
		return
	}
	hasUnpacked := w.unpacks[g]
	w.unpacks[g] = s.r.trace.unpacks[block]
	if !hasUnpacked {
		return
	}

	// With several new messages on the stack, it is unknown which one the goroutine is working on.
	found := w.findMessages(m, m.readBytes(sp, m.word(uint64(g)+stackTop)-sp))
	if len(found) != 1 {
		return
	}
	d, taker := w.untaken[found[0]], s.goroutine
	delete(w.untaken, found[0])
	s.afterStatement(g, func(_ *Log, at int) { d.Takeover = &Takeover{Goroutine: taker, At: at} })
}

// findMessages returns the messages in w.untaken of which a stack has a copy.
func (w *logWatcher) findMessages(m memory, stack []byte) (found []messageID) {
	fields := w.messageFields(m, w.applyCh)
	command, index := fields["Command"].offset+wordSize, fields["CommandIndex"].offset
	for ; uint64(len(stack)) >= max(command, index)+wordSize; stack = stack[wordSize:] {
		id := messageID{binary.LittleEndian.Uint64(stack[command:]), int64(binary.LittleEndian.Uint64(stack[index:]))}
		if w.untaken[id] != nil && !slices.Contains(found, id) {
			found = append(found, id)
		}
	}
	return found
}

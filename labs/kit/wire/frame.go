package wire

import (
	"encoding/binary"
	"errors"
)

// Kinds of frames from the host to the server. A tick has no frame.
const (
	// EvBoot: A me, B servers and, in the upper half, the size of their groups, C snapshot every or,
	// for a service, maxraftstate, D seed of preemption, Flag level of preemption, Name component,
	// X state, Y snapshot.
	EvBoot       byte = iota + 1
	EvCall            // A call, B from, Name method, X arguments, Flag if another event follows in this step
	EvReply           // A call, X reply, Flag as for EvCall
	EvFailed          // A call
	EvStart           // A request, X command, Flag as for EvCall
	EvSnapshot        // A request, B index, X snapshot, Flag as for EvCall
	EvPause           // A request
	EvResume          // A request
	EvDump            // A request
	EvTypes           // answered with FxTypes once Make has returned
	EvInvoke          // A request, Name operation, B version, X texts: see AppendTexts
	EvState           // answered with FxState
	EvKill            // A request; the Flag of the answer says whether Kill is called. B 1: the test has ended; no answer
	EvBeginHolds      // from now on, goroutines are held
	EvEndHolds        // they all continue
	EvCounters        // X values of the shared counters, Y the frame of this step's event, or nothing for a tick
)

// NoteCounters is the Name of the FxNote with the values of the shared counters. Its Flag is set if servers share
// them too, and not only clients.
const NoteCounters = "grade shares counters"

// NoteHold is the Name of the FxNote about a goroutine that is held. Its details are the longest duration and the
// innermost lines, as in "1.5s raft/raft.go:42 raft/raft.go:17".
const NoteHold = "grade holds a goroutine"

// Kinds of frames from the server to the host.
const (
	FxCall          byte = iota + 1 // A call, B to, Name method, X arguments
	FxReply                         // A call, B to, Name method, X reply
	FxSave                          // X state, Y snapshot
	FxApply                         // A index, X command, Flag if CommandValid and SnapshotValid are both set
	FxApplySnapshot                 // A index, B term, X snapshot, Flag as for FxApply
	FxRespond                       // A request, B index, C term, Flag leader, X data
	FxObserve                       // A term, Flag leader
	FxNote                          // Name text, X details
	FxTypes                         // X JSON
	FxState                         // X texts: names and values of the server's fields
	FxBusy                          // X stack of a loop that runs without waiting, Name the method if it only waits for calls
)

// Reasons why the kit ends a server. It also reports a Go stack.
const (
	StopSpin     = 1 // out of fuel
	StopExit     = 2 // os.Exit or log.Fatal
	StopProtocol = 3 // misuse of the kit
	StopDeadlock = 4 // Make has not returned
)

// Frame is an event or an effect. Its Kind defines the meaning of the other fields.
type Frame struct {
	Kind, Flag byte
	A, B, C, D uint64
	Name       string
	X, Y       []byte
}

// ErrFrame is returned for bytes that are not a frame.
var ErrFrame = errors.New("wire: not a frame: it is cut short, has bytes left over, or a number beyond 64 bits")

// Append appends the encoding of f: Kind, Flag, the four numbers as uvarints, and Name, X and Y,
// each after its length.
func (f *Frame) Append(b []byte) []byte {
	b = append(b, f.Kind, f.Flag)
	b = appendUvarint(b, f.A)
	b = appendUvarint(b, f.B)
	b = appendUvarint(b, f.C)
	b = appendUvarint(b, f.D)
	b = appendUvarint(b, uint64(len(f.Name)))
	b = append(b, f.Name...)
	b = appendUvarint(b, uint64(len(f.X)))
	b = append(b, f.X...)
	b = appendUvarint(b, uint64(len(f.Y)))
	return append(b, f.Y...)
}

// Parse decodes b into f. X and Y share memory with b. intern returns the string for the bytes of
// Name, so that Parse does not allocate the same names repeatedly.
func (f *Frame) Parse(b []byte, intern func([]byte) string) error {
	if len(b) < 2 {
		return ErrFrame
	}
	f.Kind, f.Flag = b[0], b[1]
	r := reader{b: b[2:]}
	f.A, f.B, f.C, f.D = r.uvarint(), r.uvarint(), r.uvarint(), r.uvarint()
	name := r.bytes()
	f.X, f.Y = r.bytes(), r.bytes()
	if r.bad || len(r.b) > 0 {
		return ErrFrame
	}
	f.Name = intern(name)
	return nil
}

// reader reads numbers and byte strings from b. It sets bad after an error.
type reader struct {
	b   []byte
	bad bool
}

func (r *reader) uvarint() uint64 {
	if len(r.b) > 0 && r.b[0] < 0x80 { // nearly always
		v := uint64(r.b[0])
		r.b = r.b[1:]
		return v
	}
	v, n := binary.Uvarint(r.b)
	if n <= 0 {
		r.bad, r.b = true, nil
		return 0
	}
	r.b = r.b[n:]
	return v
}

func (r *reader) bytes() []byte {
	n := r.uvarint()
	if n > uint64(len(r.b)) {
		r.bad, r.b = true, nil
		return nil
	}
	v := r.b[:n:n]
	r.b = r.b[n:]
	return v
}

// appendUvarint is binary.AppendUvarint, which old versions of Go do not have.
func appendUvarint(b []byte, v uint64) []byte {
	for v >= 0x80 {
		b = append(b, byte(v)|0x80)
		v >>= 7
	}
	return append(b, byte(v))
}

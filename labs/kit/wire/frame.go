package wire

import (
	"encoding/binary"
	"errors"
)

// Events are the kinds of frames that the host sends to a server. If only time passes (a tick), there is no frame.
//
// A call is an RPC between nodes, and a request comes from the test. The server answers a request with an FxRespond
// that repeats its ID. In every event but EvBoot and EvCounters, a nonzero Flag means that another event follows
// before the server's goroutines may run.
const (
	// EvBoot starts a server or client, with the settings of ServerConfig:
	//
	//	A     the node's number
	//	B     the number of servers in the lower 32 bits, and GroupSize in the upper 32 bits
	//	C     SnapshotEvery or, for a student's service, MaxRaftState
	//	D     the seed for preemption
	//	Flag  Preempt, and the bit BootSlowPolls
	//	Name  Component
	//	X, Y  the saved Raft state and snapshot
	EvBoot byte = iota + 1

	// EvCall delivers an RPC. A is the call's ID, B the sender, Name the method, and X the arguments.
	EvCall

	// EvReply delivers the reply X to the call with the ID A.
	EvReply

	// EvFailed reports that the call with the ID A will get no reply.
	EvFailed

	// EvStart calls Raft's Start with the command X. A is the request's ID.
	EvStart

	// EvSnapshot calls Raft's Snapshot with the index B and the data X. A is the request's ID.
	EvSnapshot

	// EvPause makes the service stop reading the apply channel. A is the request's ID.
	EvPause

	// EvResume makes the service read the apply channel again. A is the request's ID.
	EvResume

	// EvDump asks for the held locks and the stacks of all goroutines. A is the request's ID.
	EvDump

	// EvTypes asks for an FxTypes, which the server sends as soon as Make returns.
	EvTypes

	// EvInvoke performs the client operation Name, such as "put". A is the request's ID, B a numeric argument
	// such as a version, and X the other arguments, encoded by AppendTexts.
	EvInvoke

	// EvState asks for an FxState.
	EvState

	// EvKill asks the kit to call the server's Kill. A is the request's ID. The Flag of the response is set if
	// Kill is called, which depends on the course year. If B is 1, the test is over, and there is no response.
	EvKill

	// EvBeginHolds allows the kit to pause random goroutines for up to several seconds.
	EvBeginHolds

	// EvEndHolds resumes all paused goroutines, and prevents further pauses.
	EvEndHolds

	// EvCounters updates the counters that nodes share, and then delivers another event. X holds the counters'
	// values. Y is the encoded frame of the other event, or empty for a tick.
	EvCounters
)

// NoteCounters is the Name of the FxNote that reports the values of the shared counters: integers in the student's
// package variables, such as the next clerk ID. Clients always share them. Flag is set if servers do too.
const NoteCounters = "grade shares counters"

// NoteHold is the Name of the FxNote that reports a paused goroutine. X holds the maximum duration of the pause and
// the innermost lines of the goroutine's stack, as in "1.5s raft/raft.go:42 raft/raft.go:17".
const NoteHold = "grade holds a goroutine"

// Effects are the kinds of frames that a server sends to the host.
const (
	// FxCall sends an RPC. A is the call's ID, B the receiver, Name the method, and X the arguments.
	FxCall byte = iota + 1

	// FxReply answers an RPC. A is the call's ID, B the caller, Name the method, and X the reply.
	FxReply

	// FxSave writes the Raft state X and the snapshot Y to disk.
	FxSave

	// FxApply reports that the service received the command X for index A. Flag is set if the message had both
	// CommandValid and SnapshotValid set.
	FxApply

	// FxApplySnapshot reports that the service received the snapshot X, which ends at index A and term B.
	// Flag has the same meaning as in FxApply.
	FxApplySnapshot

	// FxRespond answers the request with the ID A. For EvStart, B is the index, C is the term, and Flag is set on
	// a leader. Other requests return a number in B or data in X.
	FxRespond

	// FxObserve reports a new result of GetState. A is the term, and Flag is set on a leader.
	FxObserve

	// FxNote is an annotation with the text Name and the details X.
	FxNote

	// FxTypes describes the server's RPC methods and their types, as JSON in X.
	FxTypes

	// FxState reports the server's fields. X holds alternating names and values, encoded by AppendTexts.
	FxState

	// FxBusy reports a busy loop, whose stack is X. If the loop repeats an RPC without sleeping, Name is the method.
	FxBusy
)

// These are the reasons for which the kit stops a server. The kit reports a stack trace with each of them.
const (
	StopSpin     = 1 // the server used up its fuel (its computation budget), or Make is in a busy loop
	StopExit     = 2 // the server called os.Exit or log.Fatal
	StopProtocol = 3 // the server misused the lab's API
	StopDeadlock = 4 // Make did not return in time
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

// Append appends the encoding of f to b: Kind, Flag, the four numbers as uvarints, and then Name, X and Y, each
// preceded by its length.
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
	// Nearly all numbers fit into one byte.
	if len(r.b) > 0 && r.b[0] < 0x80 {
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

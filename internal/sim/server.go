package sim

import "math"

// This file defines the interface between the simulator and a server: the events that a server receives, and the
// effects that it returns.

// Time is virtual time in nanoseconds since the simulation started.
type Time int64

// Units of virtual time.
const (
	Microsecond Time = 1000
	Millisecond      = 1000 * Microsecond
	Second           = 1000 * Millisecond

	// Never is later than any event. Servers without a timer return it as deadline.
	Never Time = math.MaxInt64
)

// Server is a server or client of the cluster: a deterministic state machine.
//
// A Server runs from its Boot event until it crashes, faults or the simulation ends. Its
// memory is then lost. After a restart, a new Server boots from the same disk.
type Server interface {
	// Step handles the event ev at the given virtual time, and runs the server until it is idle. It appends the
	// server's effects to fx in order. It returns fx, and the absolute time at which the server needs a Tick, or Never.
	//
	// The simulation keeps the byte slices in the effects, so the server must not
	// modify them afterwards. It must never modify the byte slices in ev.
	Step(now Time, ev *Event, fx []Effect) ([]Effect, Time)

	// Close frees the server's resources. Step is not called after it.
	Close()
}

// Factory creates the server of a node. incarnation is 1 for the first boot and increases
// with every restart. seed determines everything random in the server.
type Factory func(node, incarnation int, seed uint64) Server

// EventKind is the type of an Event.
type EventKind uint8

const (
	// Boot is the first event after each start or restart. Event.Boot.Disk holds the saved state.
	Boot EventKind = iota + 1
	// Tick tells the server that its deadline has passed. A Tick is delayed by at most Config.TimerLate.
	Tick
	// Receive delivers Event.Msg, which the node Event.From sent.
	Receive
	// CallFailed tells the server that one of its calls will get no reply. Event.Msg.Call identifies the call, and
	// Event.From is the callee. Only messages of the kind MsgCall can fail in this way.
	CallFailed
	// RequestOp delivers Event.Req, which asks the server for an operation without using the network.
	RequestOp
)

// Event is something that happens to a server. Kind determines which fields it uses.
type Event struct {
	Kind EventKind
	From int     // Receive, CallFailed: the other node
	Msg  Message // for CallFailed, only Kind, Call and Method are set
	Boot *BootInfo
	Req  *Request
	// More means that another event for this server follows at the same virtual time. A server with goroutines does
	// not run them until it gets an event without More, so that it handles all these events concurrently.
	More bool
	// Thawed marks the Tick with which a server continues after a freeze. It may come long after the deadline, or before.
	Thawed bool
}

// BootInfo is the information that a server gets when it boots.
type BootInfo struct {
	Me      int // this server's number, starting at 0
	Servers int // number of servers in the cluster
	// ClockOffset is how far this server's wall clock is ahead of virtual time. Every
	// server has a different one.
	ClockOffset Time
	Disk        Disk
	Config      any // Config.ServerConfig
}

// MsgKind distinguishes one-way messages from the requests and replies of calls.
type MsgKind uint8

const (
	// MsgOneWay expects no reply. The sender does not learn about its loss.
	MsgOneWay MsgKind = iota + 1
	// A MsgCall expects a MsgReply with the same Message.Call. Once no reply can arrive any more, the sender gets a
	// CallFailed event.
	MsgCall
	// A MsgReply answers the MsgCall with the same Message.Call.
	MsgReply
)

// Message is a message between two nodes.
type Message struct {
	Kind MsgKind
	// Call matches a reply to its request. The caller chooses a number that is unique since its last boot, and gets
	// that number back with the reply. The callee sees a different number, which the simulation assigns, and must use
	// that number in its reply.
	Call uint64
	// Method names the call or message. It is only displayed and counted.
	Method string
	Body   []byte
	// ID is assigned when the message is sent.
	ID uint64
}

// Request asks a server for an operation on behalf of a test, a client or a user of the website. The simulation does
// not interpret Op. Servers of the labs support:
//
//	start         propose Data; returns Index, Term, and Flag if the server is leader
//	snapshot      call Snapshot: Data is the service's state up to Index
//	pause         stop reading the apply channel
//	resume        continue reading the apply channel
//	dump          return the stacks of all goroutines in Data
//	kill          call Kill if the MIT tests rely on it; returns Flag if Kill was called.
//	              Index selects a variant, such as wire.KillAndRespond
//	begin holds   start to pause some goroutines for seconds; no response
//	end holds     resume all paused goroutines; no response
//
// Any other Op is an operation of the client on this node. Its arguments and results are encoded in Data with
// wire.AppendTexts.
type Request struct {
	ID    uint64
	Op    string
	Index uint64
	Data  []byte
}

// Role is a server's role in Raft.
type Role uint8

// Values of Role. A student's server reveals only whether it is the leader.
const (
	RoleUnknown Role = iota
	Follower
	PreCandidate
	Candidate
	Leader
	Learner
)

// EffectKind is the type of an Effect.
type EffectKind uint8

// Kinds of Effect. Names such as Data and Index in the comments are fields of Effect.
const (
	// Send sends Effect.Msg to the node Effect.To.
	Send EffectKind = iota + 1
	// Save atomically replaces everything on disk by Data (the state) and More (the snapshot), and clears the
	// write-ahead log.
	Save
	// WriteAhead appends the record Data to the write-ahead log on disk.
	WriteAhead
	// Apply passes the committed command Data at Index to the service.
	Apply
	// ApplySnapshot passes the snapshot in Data to the service. Index and Term identify the last entry that the
	// snapshot covers.
	ApplySnapshot
	// Respond answers the Request with the same ID, using Index, Term, Flag and Data.
	Respond
	// Observe reports the server's current Status.
	Observe
	// LogWrite reports that the log now ends with Entries, starting at Index. They replace any entries at Index and
	// above. This effect is only used for display and checks: it takes a Save or WriteAhead to make entries durable.
	LogWrite
	// LogCompact reports that the start of the log was discarded. Index and Term identify the last discarded entry.
	LogCompact
	// Print is output of the server's program. Flag marks standard error. The text is in Data, or in More if it
	// must stay out of the trace.
	Print
	// Note marks an event on the server's timeline: Text, with details in Data.
	Note
	// Busy reports a busy loop, whose stack is in Data. If the loop polls another node with RPCs, Text is the RPC
	// method.
	Busy
	// Fault stops the server. Text is one of the Fault constants, and Data holds the
	// stack or message.
	Fault
)

// Kinds of Fault, in Effect.Text.
const (
	FaultPanic    = "panic"
	FaultExit     = "exit"     // the program exited; Index is the exit code
	FaultSpin     = "spin"     // busy loop: one step used up its fuel (its budget of computation)
	FaultWork     = "work"     // all servers together used up the fuel of the run
	FaultMemory   = "memory"   // out of memory
	FaultStack    = "stack"    // recursion too deep
	FaultDeadlock = "deadlock" // every goroutine waits for another
	FaultProtocol = "protocol" // misuse of the lab's libraries, such as an unknown RPC method
	FaultOutput   = "output"   // too much output
	FaultEngine   = "engine"   // an error in raftlab, not in the student's code
)

// Status is the state that a server reports. The fields after Full are only set if Full is true. Students' servers
// report only Term and Role.
type Status struct {
	Term uint64
	Role Role
	Full bool

	Vote    int // node voted for in Term, or -1
	Lead    int // node believed to be the leader, or -1
	Commit  uint64
	Applied uint64
	First   uint64 // index of the first entry in the log
	Last    uint64 // index of the last entry in the log
	// Deadline is when the election or heartbeat timer fires, or Never.
	Deadline Time
}

// LogEntry is an entry of a server's log, as reported by LogWrite.
type LogEntry struct {
	Term uint64
	Data []byte
}

// Effect is something that a server does in a step. Kind determines which fields it uses.
type Effect struct {
	Kind    EffectKind
	Flag    bool
	To      int
	ID      uint64
	Index   uint64
	Term    uint64
	Msg     Message
	Text    string
	Data    []byte
	More    []byte
	Status  Status
	Entries []LogEntry
}

// Disk is the state that survives crashes. A server changes it only with Save and
// WriteAhead, which are atomic.
type Disk struct {
	State    []byte
	Snapshot []byte
	WAL      [][]byte
}

package sim

// RecordKind is the type of a Record. The numbers are part of the trace format.
type RecordKind uint8

// Kinds of Record. The comment on each kind lists the fields of Record that it uses, and their meaning.
const (
	// Events that a server receives (see EventKind). Node is the server.
	RecBoot       RecordKind = 1 // ID: incarnation; Index: clock offset in ns
	RecTick       RecordKind = 2
	RecReceive    RecordKind = 3 // Peer: sender; ID: message
	RecCallFailed RecordKind = 4 // Peer: callee; Call; Name: method
	RecRequest    RecordKind = 5 // ID: request; Name: op; Index; Data

	// Effects of a server (see EffectKind). Node is the server. In the RecSend of a reply, Call is the message ID of
	// the request.
	RecSend          RecordKind = 16 // Peer: receiver; ID: message; Call; Term: MsgKind; Name: method; Data: body
	RecSave          RecordKind = 17 // Data: state; More: snapshot; Index, Term: an rsm's snapshot index and writes
	RecWriteAhead    RecordKind = 18 // Data
	RecApply         RecordKind = 19 // Index; Data; Flag: the ApplyMsg sets both CommandValid and SnapshotValid
	RecApplySnapshot RecordKind = 20 // Index; Term; Data; Flag: as for RecApply
	RecRespond       RecordKind = 21 // ID: request; Index; Term; Flag; Data
	RecObserve       RecordKind = 22 // Status
	RecLogWrite      RecordKind = 23 // Index; Entries
	RecLogCompact    RecordKind = 24 // Index; Term
	RecPrint         RecordKind = 25 // Flag: stderr; Data
	RecNote          RecordKind = 26 // Name; Data
	RecFault         RecordKind = 27 // Name: kind of fault; Data: stack; Index: exit code
	RecBusy          RecordKind = 28 // Data: stack; Name: the RPC method that the loop calls, if any

	// Events of the simulation.
	RecCrash RecordKind = 32 // Node; Flag: crashed during a step; Index: number of effects before the crash
	RecCut   RecordKind = 33 // Node -> Peer
	RecHeal  RecordKind = 34 // Node -> Peer
	RecLink  RecordKind = 35 // Node -> Peer (-1: all); Data: the new Link as text
	RecDrop  RecordKind = 36 // ID: message; Node: sender; Peer: receiver; Name: reason
	RecDup   RecordKind = 37 // ID: message that will arrive once more
	RecArm   RecordKind = 38 // Node; Name: the crash, message delay or message block that was scheduled

	// A node takes no step from a RecFreeze until its next RecThaw or RecCrash.
	RecFreeze RecordKind = 39 // Node
	RecThaw   RecordKind = 40 // Node

	// Records of tests, clients and checks. Node is the server that the record is about, or -1.
	RecLine      RecordKind = 48 // Name: the file:line that the test is executing
	RecInvoke    RecordKind = 49 // ID: operation; Peer: the client's node; Name: op; Data: argument
	RecReturn    RecordKind = 50 // ID: operation; Peer: the client's node; Data: result
	RecViolation RecordKind = 51 // Name: property
	RecPhase     RecordKind = 52 // Name: a milestone of the test, such as "leader elected"
)

// A Record is an entry of a trace. Kind determines which fields it uses. The others are
// zero, except that Node and Peer are -1.
type Record struct {
	T       Time
	Kind    RecordKind
	Flag    bool
	Node    int
	Peer    int
	ID      uint64
	Call    uint64
	Index   uint64 // may hold a negative int64 from a student's server
	Term    uint64 // may hold a negative int64 from a student's server
	Name    string
	Data    []byte
	More    []byte
	Status  *Status
	Entries []LogEntry
}

// MsgKind returns the kind of the message that a RecSend record sends. Such a record stores it in Term.
func (r *Record) MsgKind() MsgKind { return MsgKind(r.Term) }

// A Watcher receives every record as it happens, in order. The Record is reused after Watch returns, so a Watcher must
// copy any data that it keeps. Only byte slices are safe to keep, because they are never modified.
type Watcher interface {
	Watch(r *Record)
}

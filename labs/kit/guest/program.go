package guest

import (
	"reflect"
	"unsafe"

	"github.com/raftlab/raftlab/labs/kit/labgob"
	"github.com/raftlab/raftlab/labs/kit/labrpc"
	"github.com/raftlab/raftlab/labs/kit/raftapi"
	"github.com/raftlab/raftlab/labs/kit/tester"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// Program says how to make the nodes of a run. A lab's adapter passes it to Main.
type Program struct {
	// Server makes a server.
	Server func(*Env) *Node
	// Components make servers that consist of one package only. A test names the
	// package.
	Components map[string]func(*Env) *Node
	// Client makes the clerk of a client node; nil if the lab has no clients.
	Client func(*Env) *Clerk
	// GobSizes makes saved state and snapshots almost as large as with encoding/gob, and never larger.
	// It is for labs with the MIT course's limits in bytes. Larger state takes longer to save, so it
	// only applies in tests with a maxraftstate.
	GobSizes bool
}

// Node is a server.
type Node struct {
	// Raft is the server's Raft; nil if it has none.
	Raft Raft
	// Remote are the values whose methods other nodes can call.
	Remote []interface{}
	// Local does operations that a test sends to the server itself.
	Local Client
}

// Raft has the methods that the kit calls in every year. If there is also a method
// Snapshot(index int, snapshot []byte), the kit uses it.
type Raft interface {
	Start(command interface{}) (index int, term int, isLeader bool)
	GetState() (term int, isLeader bool)
}

// Env is what the program makes a node from.
type Env struct {
	Peers           []*labrpc.ClientEnd // the servers of its group; for a client, those of group 0
	Me              int                 // its number in the group
	Group           int                 // the number of its group
	Groups          [][]*labrpc.ClientEnd
	State, Snapshot []byte
	Save            func(state, snapshot []byte)
	Note            func(text, details string)
	// MaxRaftState is the size in bytes from which a service takes snapshots; -1:
	// never.
	MaxRaftState int

	// Applied starts the service of a lab that grades only Raft. It receives committed
	// commands with recv.
	Applied func(recv func(wake <-chan struct{}) (Msg, Received))
	// That service differs between years. If CondInstall is not nil, the service calls
	// it before it accepts a snapshot from the channel. If Redelivers is true, commands
	// can come again, and the service skips them.
	CondInstall func(rf Raft, term, index int, snapshot []byte) bool
	Redelivers  bool
	// AlwaysReads keeps the service reading when a test pauses it. It is for courses whose
	// service never waits for Raft, so that a server may hold its lock while it sends.
	AlwaysReads bool

	random uint64 // state of the generator for Shuffled
}

// Msg is a message from the apply channel.
type Msg struct {
	CommandValid bool
	Command      interface{}
	CommandIndex int

	SnapshotValid bool
	Snapshot      []byte
	SnapshotTerm  int
	SnapshotIndex int
}

// Received is the result of receiving from the apply channel.
type Received int

// Results of receiving.
const (
	Got    Received = iota // a Msg
	Woken                  // wake was ready first
	Closed                 // the server closed its channel
)

// Persister opens the server's disk.
func (e *Env) Persister() *tester.Persister {
	return tester.OpenPersister(e.State, e.Snapshot, e.Save)
}

// Apply starts the service, which receives commands from a Raft's channel.
func (e *Env) Apply(applyCh <-chan raftapi.ApplyMsg) {
	e.Applied(func(wake <-chan struct{}) (Msg, Received) {
		select {
		case m, open := <-applyCh:
			if !open {
				return Msg{}, Closed
			}
			return Msg{
				m.CommandValid, m.Command, m.CommandIndex,
				m.SnapshotValid, m.Snapshot, m.SnapshotTerm, m.SnapshotIndex,
			}, Got
		case <-wake:
			return Msg{}, Woken
		}
	})
}

// divide divides the servers into groups of this size; 0: one group.
func (e *Env) divide(size int) {
	if size == 0 {
		size = len(e.Peers)
	}
	for all := e.Peers; len(all) >= size; all = all[size:] {
		e.Groups = append(e.Groups, all[:size:size])
	}
	if e.Me < len(e.Peers) {
		e.Group, e.Me = e.Me/size, e.Me%size
	}
	e.Peers = e.Groups[e.Group]
}

// Names returns the names of the servers of its group in package tester.
func (e *Env) Names() []string { return e.NamesOf(e.Group) }

// NamesOf returns the names of a group's servers in package tester.
func (e *Env) NamesOf(group int) []string {
	var names []string
	for i := range e.Groups[group] {
		names = append(names, tester.ServerName(tester.Tgid(group), i))
	}
	return names
}

// End returns the server with this name, or nil.
func (e *Env) End(name string) *labrpc.ClientEnd {
	for g, ends := range e.Groups {
		for i, n := range e.NamesOf(g) {
			if n == name {
				return ends[i]
			}
		}
	}
	return nil
}

// Clnt returns the object that clerks use for calls since 2025.
func (e *Env) Clnt() *tester.Clnt {
	var names []string
	var ends []*labrpc.ClientEnd
	for g := range e.Groups {
		names, ends = append(names, e.NamesOf(g)...), append(ends, e.Groups[g]...)
	}
	return tester.OpenClnt(names, func(i int, method string, args, reply interface{}) bool {
		return ends[i].Call(method, args, reply)
	})
}

// RaftNode returns a server. Other nodes can call the methods of its services. One of
// the services must be its Raft.
func RaftNode(services ...interface{}) *Node {
	n := &Node{Remote: services}
	for _, s := range services {
		if rf, ok := s.(raftapi.Raft); ok && !absent(s) {
			n.Raft = &apiRaft{rf}
			return n
		}
	}
	stop(wire.StopProtocol, wire.Cause("nil-raft"), false)
	return nil
}

// apiRaft calls a Raft as the lab's tests do, so the methods of a student's
// raftapi.Raft can have more parameters or results than ours.
type apiRaft struct{ rf raftapi.Raft }

func (s *apiRaft) Start(command interface{}) (index int, term int, isLeader bool) {
	index, term, isLeader = s.rf.Start(command)
	return
}

func (s *apiRaft) GetState() (term int, isLeader bool) {
	term, isLeader = s.rf.GetState()
	return
}

func (s *apiRaft) Snapshot(index int, snapshot []byte) { s.rf.Snapshot(index, snapshot) }

func (s *apiRaft) kill() {
	if rf, ok := s.rf.(interface{ Kill() }); ok { // not every year has it
		rf.Kill()
	}
}

// CallKill lets tests call Kill. It is for a year whose own tests rely on it.
func CallKill() { self.callsKill = true }

// Require stops the server if a result of the student's function is nil.
func Require(function string, result interface{}) {
	if absent(result) {
		stop(wire.StopProtocol, wire.Cause("nil-result", function), false)
	}
}

// Field returns the field that has the same type as like, in the struct that v points
// to. If there are several, it prefers the one called name. Students keep their Raft in
// such a field.
func Field(v interface{}, name string, like interface{}) interface{} {
	s, want := reflect.Indirect(reflect.ValueOf(v)), reflect.TypeOf(like)
	found := -1
	for i := 0; i < s.NumField(); i++ {
		if f := s.Type().Field(i); f.Type == want && (found < 0 || f.Name == name) {
			found = i
		}
	}
	if found < 0 {
		stop(wire.StopProtocol, wire.Cause("no-field", s.Type().String(), want.String()), false)
	}
	f := s.Field(found)
	return reflect.NewAt(f.Type(), unsafe.Pointer(f.UnsafeAddr())).Elem().Interface() // it may be unexported
}

// Register lets labgob encode a type as the value of an interface.
func Register(value interface{}) { labgob.Register(value) }

// absent reports whether v is nil, or a nil pointer.
func absent(v interface{}) bool {
	return v == nil || (reflect.ValueOf(v).Kind() == reflect.Ptr && reflect.ValueOf(v).IsNil())
}

// Handlers sets the methods that other servers can call, each with a function that
// finds it. These functions use the method's name as a constant. Otherwise the linker
// would have to keep the exported methods of all types, and the module would be a third
// larger.
func Handlers(find map[string]func(server reflect.Value) reflect.Value) { self.handlers = find }

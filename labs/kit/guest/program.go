package guest

// This file defines the API for adapters. An adapter is a lab's package main, which calls the student's constructors.

import (
	"reflect"
	"unsafe"

	"github.com/raftlab/raftlab/labs/kit/labgob"
	"github.com/raftlab/raftlab/labs/kit/labrpc"
	"github.com/raftlab/raftlab/labs/kit/raftapi"
	"github.com/raftlab/raftlab/labs/kit/tester"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// Program holds the constructors for the servers and clients of a run. A lab's adapter passes it to Main.
type Program struct {
	Server func(*Env) *Node // creates a server
	// Components holds constructors for testing one of the student's packages alone, without the service on top of it.
	// The key is the package's name, such as "rsm".
	Components map[string]func(*Env) *Node
	// Client creates the clerk of a client node. It is nil if the lab has no clients.
	Client func(*Env) *Clerk
	// GobSizes pads saved state and snapshots to almost the size that they would have with encoding/gob. Labs set it if
	// they use MIT's size limits, which assume gob. Padding makes saves slower, so it is only added in tests that set
	// maxraftstate.
	GobSizes bool
}

// Node holds the parts of a student's server that the kit calls.
type Node struct {
	Raft   Raft          // nil if the server is not replicated
	Remote []interface{} // the values whose methods other nodes can call as RPCs
	Local  Client        // if not nil, performs the operations that a test sends directly to this server
}

// Raft contains the methods that a student's Raft has in every year of the MIT course. The kit also calls the method
// Snapshot(index int, snapshot []byte) if it exists.
type Raft interface {
	Start(command interface{}) (index int, term int, isLeader bool)
	GetState() (term int, isLeader bool)
}

// Env is the environment of a starting node: its identity, its connections and its disk. An adapter takes the
// arguments for the student's constructors from it.
type Env struct {
	Peers           []*labrpc.ClientEnd          // the servers of this node's group; for a client, group 0
	Me              int                          // a server's index in Peers; clients are numbered after all servers
	Group           int                          // the index of this node's group in Groups
	Groups          [][]*labrpc.ClientEnd        // the servers of each Raft group
	State, Snapshot []byte                       // the contents of the disk when the node started
	Save            func(state, snapshot []byte) // replaces the contents of the disk
	Note            func(text, details string)   // not set by the kit; use tester.Annotate
	// MaxRaftState is the size of the saved Raft state, in bytes, at which a service must take a snapshot (-1: never).
	MaxRaftState int

	// Applied is like the method Apply, but for an apply channel of any type. The kit calls recv repeatedly. Each call
	// must block until it receives either from the apply channel or from the channel `wake`.
	Applied func(recv func(wake <-chan struct{}) (Msg, Received))

	// CondInstall, if not nil, is called before the kit's service accepts a snapshot from the apply channel. If it
	// returns false, the snapshot is ignored. It is for course years with CondInstallSnapshot.
	CondInstall func(rf Raft, term, index int, snapshot []byte) bool
	// Redelivers allows Raft to deliver commands that the kit's service already applied. The service skips them.
	Redelivers bool

	// AlwaysReads makes the kit keep reading the apply channel even if a test asks it to pause. It is for versions of
	// the lab without snapshots, in which Raft may safely hold its lock while it sends to the channel.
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
	Got    Received = iota // a message was received
	Woken                  // the wake channel was ready first
	Closed                 // the server closed the apply channel
)

// Persister opens the server's disk.
func (e *Env) Persister() *tester.Persister {
	return tester.OpenPersister(e.State, e.Snapshot, e.Save)
}

// Apply starts the kit's own service, which reads a Raft's apply channel and reports each message to the grader.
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

// divide splits e.Peers into groups of this size (0: one group), and makes Peers and Me relative to this node's group.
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

// Names returns the names by which a tester.Clnt addresses the servers of this node's group.
func (e *Env) Names() []string { return e.NamesOf(e.Group) }

// NamesOf returns the names by which a tester.Clnt addresses the servers of a group.
func (e *Env) NamesOf(group int) []string {
	var names []string
	for i := range e.Groups[group] {
		names = append(names, tester.ServerName(tester.Tgid(group), i))
	}
	return names
}

// End returns the connection to the named server, or nil if there is no such server.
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

// Clnt returns a tester.Clnt that can call all servers. Since 2025, clerks in MIT's labs send their RPCs through one.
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

// RaftNode returns a Node that serves the methods of all services as RPCs. One of the services must be a non-nil
// raftapi.Raft. Otherwise RaftNode stops the server.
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

// apiRaft adapts a raftapi.Raft to the interface Raft. The wrapper is needed because students may change the method
// signatures in their raftapi, for example by adding a variadic parameter. Calls like MIT's then still compile.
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
	if rf, ok := s.rf.(interface{ Kill() }); ok { // some course years have no Kill
		rf.Kill()
	}
}

// CallKill allows tests to call Kill on the student's Raft. It is for course years whose tests rely on Kill.
func CallKill() { self.callsKill = true }

// Require stops the server if result is nil. function names the student's function that returned the result.
func Require(function string, result interface{}) {
	if absent(result) {
		stop(wire.StopProtocol, wire.Cause("nil-result", function), false)
	}
}

// Field returns a field of the struct that v points to, even an unexported one. It looks for a field with the same type
// as the argument `like`, and prefers the given name. If no field has that type, Field stops the server. Adapters use
// Field to find the Raft inside a student's service: guest.Field(kv, "rf", (*raft.Raft)(nil)).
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
	return reflect.NewAt(f.Type(), unsafe.Pointer(f.UnsafeAddr())).Elem().Interface() // also works for an unexported field
}

// Register lets labgob encode a type as the value of an interface.
func Register(value interface{}) { labgob.Register(value) }

// absent reports whether v is nil, or a nil pointer.
func absent(v interface{}) bool {
	return v == nil || (reflect.ValueOf(v).Kind() == reflect.Ptr && reflect.ValueOf(v).IsNil())
}

// Handlers registers the methods that may be RPC handlers. The grader generates the call. The map's keys are method
// names. Each value is a function that looks up that method on a server, and returns the zero Value if it is missing.
// The function must pass a constant name to MethodByName. With a variable name, the linker would keep the exported
// methods of all types, and the module would be a third larger.
func Handlers(find map[string]func(server reflect.Value) reflect.Value) { self.handlers = find }

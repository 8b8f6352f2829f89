package keyhistory

// This file indexes an execution trace by operations, RPCs, changes of state and lives of servers.

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/explain/internal/steps"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/protocol/payload"
	"github.com/raftlab/raftlab/internal/shards"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// A run is an indexed execution trace.
type run struct {
	*exectrace.Trace
	failure Failure

	operations []*operation
	failed     *operation // the operation that shows the failure, or nil
	calls      []*call    // the service's RPCs, without Raft's
	states     []steps.Change
	entries    [][]*steps.Turn    // by server: the turns of the goroutines that read applyCh
	lives      [][]*life          // by server
	leads      map[int]bool       // by server: whether it considers itself leader at the end
	leadsSince map[int]sim.Time   // by server: when it last became the leader
	saved      map[int]sim.Record // by server: its last save
	ran        map[int32][]int    // by goroutine: the positions of its statements
	isVoid     map[string]bool    // as from VoidFunctions

	// layout is some configuration of the run, which tells the lab's design. It is nil if there are no shards.
	layout *shards.Config
}

// An operation is a client's call of a method such as Get or ChangeConfigTo.
type operation struct {
	id         uint64
	node       int
	hasKey     bool
	key, value string
	isWrite    bool
	text       string // such as Get("k")
	result     string
	begin, end int // end is -1 if the operation never returned
	crash      int // the position at which the client crashed during the operation, or -1
	calls      []*call
}

func (o *operation) method() string { return strings.Split(o.text, "(")[0] }

// isAboutKey reports whether o is a clerk's operation, and not a controller's. o may be nil.
func (o *operation) isAboutKey() bool { return o != nil && o.hasKey }

// writesTo reports whether o tries to write a value under the key. o may be nil.
func (o *operation) writesTo(key string) bool { return o != nil && o.isWrite && o.key == key }

// writesTextTo is like writesTo, but the value must not be empty, because every text contains the empty one.
func (o *operation) writesTextTo(key string) bool { return o.key == key && o.value != "" }

// hasReturned reports whether o ends within the trace. o may be nil.
func (o *operation) hasReturned() bool { return o != nil && o.end >= 0 }

// returnsBefore reports whether o ends before a position. o may be nil.
func (o *operation) returnsBefore(at int) bool { return o.hasReturned() && o.end < at }

// isFinishedGet reports whether o is a Get that has returned. o may be nil.
func (o *operation) isFinishedGet() bool { return o.hasReturned() && o.method() == "Get" }

// runsAfter reports whether o has not returned by a position.
func (o *operation) runsAfter(at int) bool { return o.end < 0 || o.end > at }

// changesConfig reports whether o is a controller's work, and not a Query or one of the test's own helpers.
// o may be nil.
func (o *operation) changesConfig() bool {
	methods := []string{"ChangeConfigTo", "InitController", "Join", "Leave", "Recover"}
	return o != nil && slices.Contains(methods, o.method())
}

// A call is one RPC. Its positions are -1 for events that never happened.
type call struct {
	request, reply                    *sim.Record
	sent, arrived, answered, returned int
	fate                              exectrace.Fate
	byLeader                          bool       // the server that answered considered itself leader
	operation                         *operation // nil if a server sent the request
}

// A life is the time from a server's start to its crash.
type life struct {
	begin, end int   // end is len(Marks) if the server never crashes
	snapshots  []int // the positions at which the server saved a new snapshot
}

func newRun(t *exectrace.Trace, f Failure) *run {
	r := &run{
		Trace: t, failure: f, ran: map[int32][]int{}, leads: map[int]bool{}, leadsSince: map[int]sim.Time{},
		lives: make([][]*life, f.Servers), isVoid: t.VoidFunctions(),
	}
	r.failure.Decode = cached(f.Decode)
	r.indexMessages()
	r.indexLives()
	r.indexChanges()
	r.labelOperations()
	if f.Property != check.LogSize {
		r.failed = r.operationByID(cmp.Or(f.Stuck, f.Judged))
	}
	return r
}

// cached speeds up a decoder. A stuck service sends the same messages again and again.
func cached(decode func([]byte) []payload.Value) func([]byte) []payload.Value {
	known := map[string][]payload.Value{}
	return func(message []byte) []payload.Value {
		values, ok := known[string(message)]
		if !ok {
			values = decode(message)
			known[string(message)] = values
		}
		return values
	}
}

// groupOf returns the index of a node's group, or -1 for a client.
func (r *run) groupOf(node int) int {
	if node >= r.failure.Servers {
		return -1
	}
	return node / r.groupSize()
}

func (r *run) groupSize() int { return r.failure.Servers / r.failure.Groups }

func (r *run) serversOf(group int) (servers []int) {
	for i := range r.groupSize() {
		servers = append(servers, group*r.groupSize()+i)
	}
	return servers
}

func (r *run) isSharded() bool { return r.failure.Groups > 1 }

// storesKeys reports whether a node is a server of the key/value service, and not a client or the controller.
func (r *run) storesKeys(node int) bool {
	return r.groupOf(node) > 0 || (r.groupOf(node) == 0 && !r.isSharded())
}

func (r *run) nodeAt(at int) int { return int(r.Marks[at].Server) }

// lifeAt returns the life of a server at a position, or nil if the server is down.
func (r *run) lifeAt(server, at int) *life {
	for _, l := range r.lives[server] {
		if l.span().has(at) {
			return l
		}
	}
	return nil
}

func (r *run) configIn(message *sim.Record) *shards.Config {
	c := shards.Inspect(message.Data, r.failure.Decode(message.Data)).Config
	if c == nil || len(c.Groups) == 0 {
		return nil
	}
	return c
}

// newestConfig returns the newest configuration that a clerk or a group has been sent, or nil.
func (r *run) newestConfig() (newest *shards.Config) {
	for _, c := range r.calls {
		if r.layout == nil || c.reply == nil || !r.isQuery(c) {
			continue
		}
		if config := r.configIn(c.reply); config != nil && (newest == nil || config.Num >= newest.Num) {
			newest = config
		}
	}
	return newest
}

// isQuery reports whether a request asks for the configuration on behalf of a group, a clerk or the test.
func (r *run) isQuery(c *call) bool {
	o := c.operation
	onlyReads := o == nil || o.hasKey || o.method() == "Query" // the other operations are those of a controller
	return r.groupOf(c.request.Peer) == 0 && onlyReads
}

func (r *run) newOperation(q *exectrace.Request) *operation {
	request := r.Record(q.Sent)
	o := &operation{node: request.Node, begin: q.Sent, end: q.Answered, crash: q.Crash}
	texts, _ := wire.ParseTexts(request.Data)
	o.isWrite = slices.Contains([]string{"put", "append", "testandset"}, request.Name)
	if len(texts) > 0 && (o.isWrite || request.Name == "get") {
		o.hasKey, o.key = true, texts[0]
	}
	if o.isWrite && len(texts) > 1 {
		o.value = texts[1]
	}
	return o
}

// labelOperations gives the operations the IDs and texts by which the test knows them.
func (r *run) labelOperations() {
	type start struct {
		node int
		time sim.Time
	}
	unlabeled := map[start][]*operation{}
	for _, o := range r.operations {
		s := start{o.node, r.Time(o.begin)}
		unlabeled[s] = append(unlabeled[s], o)
	}

	byID := map[uint64]*operation{}
	for _, rec := range r.Operations {
		s := start{rec.Peer, rec.T}
		if rec.Kind == sim.RecInvoke && len(unlabeled[s]) > 0 {
			// At the same instant, the client may first get a request that is no operation.
			hasName := func(o *operation) bool { return r.Record(o.begin).Name == rec.Name }
			i := max(0, slices.IndexFunc(unlabeled[s], hasName))
			o := unlabeled[s][i]
			unlabeled[s] = unlabeled[s][i+1:]
			o.id, o.text = rec.ID, string(rec.Data)
			byID[o.id] = o
		} else if o := byID[rec.ID]; o != nil && rec.Kind == sim.RecReturn {
			o.result = string(rec.Data)
		}
	}
	r.operations = slices.DeleteFunc(r.operations, func(o *operation) bool { return o.id == 0 })
}

// operationByID returns nil if the trace lacks the operation, or if id is 0.
func (r *run) operationByID(id uint64) *operation {
	for _, o := range r.operations {
		if o.id == id {
			return o
		}
	}
	return nil
}

func (r *run) indexLives() {
	r.saved = map[int]sim.Record{}
	for at := range r.Marks {
		rec := r.Record(at)
		if rec == nil || r.groupOf(rec.Node) < 0 {
			continue
		}

		switch l := r.lifeAt(rec.Node, at); {
		case rec.Kind == sim.RecBoot:
			r.lives[rec.Node] = append(r.lives[rec.Node], &life{begin: at, end: len(r.Marks)})
		case l == nil:
		case rec.Kind == sim.RecCrash:
			l.end = at
		case rec.Kind == sim.RecSave:
			if !bytes.Equal(rec.More, r.saved[rec.Node].More) { // More is the snapshot
				l.snapshots = append(l.snapshots, at)
			}
			r.saved[rec.Node] = *rec
		}
	}
}

var encoderNames = []string{"Encode", "encode", "Marshal"}

func encodes(s *exectrace.Statement) bool { return s.Call(encoderNames...) != nil }

// indexChanges fills r.states, r.entries and r.ran.
func (r *run) indexChanges() {
	r.states, r.entries = steps.Read(r.Trace)
	for node := range r.entries {
		if !r.storesKeys(node) {
			r.entries[node] = nil
		}
	}
	for at, m := range r.Marks {
		if m.Kind == exectrace.Ran {
			r.ran[m.Goroutine] = append(r.ran[m.Goroutine], at)
		}
	}
}

// isInTurnOf reports whether the event at a position happens in the goroutine of t. t may be nil.
func (r *run) isInTurnOf(t *steps.Turn, at int) bool {
	return t != nil && t.Goroutine == r.Marks[at].Goroutine
}

package acceptance

// This file finds situations in the trace of a service. It needs to understand only our own correct solutions, so it
// may rely on the names of their RPCs and errors.

import (
	"bytes"
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/protocol/payload"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/request"
)

// A situation is a state of a run that a test is meant to reach. Its text appears in testdata/situations.txt.
type situation string

// A tracedOperation is an operation of a client, or a call of Submit, that has not returned.
type tracedOperation struct {
	name     string // such as "Put"
	argument string
	node     int

	lastRequest uint64
	lostInARow  int
	// unanswered is a leader that has got the operation, but whose reply was lost or is still missing. It is nil if
	// there is none, and the server may have restarted since.
	unanswered *tracedServer
	replaced   bool // InitController has returned on another client since the operation began
}

func (o *tracedOperation) is(names ...string) bool { return slices.Contains(names, o.name) }
func (o *tracedOperation) movesShards() bool       { return o.is("ChangeConfigTo", "InitController") }

// A tracedServer is the state of a server since its last start.
type tracedServer struct {
	id                      int
	up, leads, hasLed       bool
	term                    uint64
	fromSnapshot, installed bool
	paused                  bool
	ledBeforeRestart        bool
	state, snapshot         []byte          // the disk
	waiting                 map[uint64]bool // the unanswered requests that it got as the leader, by ID
	lateRead                uint64          // the latest Get that it got after it was replaced
	receiving               string          // the method of the last message that arrived
}

type tracedMessage struct {
	sim.Record
	operation  *tracedOperation // nil unless the message is a client's request, or the reply to one
	fromLeader bool
	senderTerm uint64
}

// refusesKey reports whether m is a reply with ErrWrongGroup, or with the field that stands for it until 2024.
func (m *tracedMessage) refusesKey() bool {
	if m.Name != "ShardKV.Do" {
		return bytes.Contains(m.Data, []byte("ErrWrongGroup"))
	}
	isSet := func(field payload.Number) bool { return field.Name == "Wrong" && field.Value != 0 }
	return slices.ContainsFunc(payload.Scan(m.Data).Numbers, isSet)
}

type situationFinder struct {
	reached    map[situation]bool
	groupSize  int
	servers    []*tracedServer
	cut        map[[2]int]bool
	messages   map[uint64]*tracedMessage
	operations map[uint64]*tracedOperation
	locks      map[string]bool // the held locks, by the argument of Acquire

	// Until 2024, groups move shards in the background. An event was during a move if a group later asks for a shard of a
	// configuration that existed at the time. `config` is the latest number, and the others are its values at events.
	config, configAtOperation int64
	configAtCrash             map[int]int64 // by group
}

func situationsIn(trace *sim.Trace) map[situation]bool {
	f := &situationFinder{
		reached: map[situation]bool{}, groupSize: trace.Header.GroupSize, cut: map[[2]int]bool{},
		messages: map[uint64]*tracedMessage{}, operations: map[uint64]*tracedOperation{}, locks: map[string]bool{},
		configAtCrash: map[int]int64{},
	}
	if f.groupSize == 0 {
		f.groupSize = trace.Header.Servers
	}
	for id := range trace.Header.Servers {
		f.servers = append(f.servers, &tracedServer{id: id})
	}

	for _, r := range trace.Records {
		switch {
		case r.Kind == sim.RecCrash && r.Node >= len(f.servers):
			return f.reached // the test is over, and the grader shuts the cluster down
		case r.Kind == sim.RecInvoke:
			f.invoke(r)
		case r.Kind == sim.RecReturn:
			f.finish(r)
		case r.Kind == sim.RecSend:
			f.send(r)
		case r.Kind == sim.RecReceive:
			f.receive(f.messages[r.ID])
		case r.Kind == sim.RecDrop && f.messages[r.ID] != nil:
			f.drop(f.messages[r.ID], r.Name)
		case r.Kind == sim.RecDup:
			f.note("a client's message is duplicated", f.messages[r.ID].operation != nil)
		case r.Kind == sim.RecCut || r.Kind == sim.RecHeal:
			f.changeLink(r)
		case r.Node >= 0 && r.Node < len(f.servers):
			f.watchServer(f.servers[r.Node], r)
		}
	}
	return f.reached
}

func (f *situationFinder) note(s situation, holds bool) {
	if holds {
		f.reached[s] = true
	}
}

func (f *situationFinder) inProgress(matches func(*tracedOperation) bool) bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(f.operations)), matches)
}

// inGroup counts the matching servers in the group of s, including s.
func (f *situationFinder) inGroup(s *tracedServer, matches func(*tracedServer) bool) int {
	first := s.id - s.id%f.groupSize
	return len(filter(f.servers[first:first+f.groupSize], matches))
}

func (f *situationFinder) hasMajority(s *tracedServer) bool {
	return 2*f.inGroup(s, func(peer *tracedServer) bool {
		return peer == s || !(f.cut[[2]int{s.id, peer.id}] || f.cut[[2]int{peer.id, s.id}])
	}) > f.groupSize
}

func (f *situationFinder) isReplaced(s *tracedServer) bool {
	return s.leads && f.inGroup(s, func(peer *tracedServer) bool { return peer.leads && peer.term > s.term }) > 0
}

func (f *situationFinder) isGroupDown(s *tracedServer) bool {
	return f.inGroup(s, func(peer *tracedServer) bool { return peer.up }) == 0
}

func (f *situationFinder) invoke(r sim.Record) {
	name, argument, _ := strings.Cut(string(r.Data), "(")
	o := &tracedOperation{name: name, argument: argument, node: r.Peer}
	f.note("operations overlap", len(f.operations) > 0)
	f.note("two controllers work at once", o.movesShards() && f.inProgress((*tracedOperation).movesShards))
	f.operations[r.ID] = o
	if o.is("Release") {
		f.note("a client waits for a held lock", f.inProgress(func(other *tracedOperation) bool {
			return other.is("Acquire") && other.argument == argument
		}))
		delete(f.locks, argument)
	}
}

func (f *situationFinder) finish(r sim.Record) {
	o := f.operations[r.ID]
	delete(f.operations, r.ID)
	f.note("a Put returns ErrMaybe", bytes.Contains(r.Data, []byte("ErrMaybe")))
	f.note("a Put returns ErrVersion", bytes.Contains(r.Data, []byte("ErrVersion")))

	switch o.name {
	case "Acquire":
		f.locks[o.argument] = true
		f.note("two locks are held", len(f.locks) > 1)
	case "Join", "Leave", "Move":
		f.config++
	case "InitController":
		for _, other := range f.operations {
			other.replaced = other.movesShards()
			f.note("a controller is replaced during its change", other.replaced)
		}
	}
}

func (f *situationFinder) send(r sim.Record) {
	m := &tracedMessage{Record: r}
	f.messages[r.ID] = m
	if r.Node < len(f.servers) {
		m.senderTerm = f.servers[r.Node].term
	}

	switch {
	case r.Node >= len(f.servers):
		for _, id := range slices.Sorted(maps.Keys(f.operations)) {
			if o := f.operations[id]; o.node == r.Node {
				m.operation, o.lastRequest = o, r.ID
			}
		}
	case r.Peer >= len(f.servers):
		s := f.servers[r.Node]
		m.operation, m.fromLeader = f.messages[r.Call].operation, s.waiting[r.Call]
		delete(s.waiting, r.Call)
		if m.operation != nil && !m.fromLeader && len(f.servers) == f.groupSize && bytes.Contains(r.Data, []byte("OK")) {
			f.noteRetry(m.operation, s) // a follower has found the request in its table of duplicates
		}
	case (r.Name == "ShardKV.Fetch" || r.Name == "ShardKV.Arrive") && r.MsgKind() != sim.MsgReply:
		config := payload.Scan(r.Data).Numbers[0].Value
		crashed := max(f.configAtCrash[r.Node/f.groupSize], f.configAtCrash[r.Peer/f.groupSize])
		f.note("a clerk's request arrives during a move", config <= f.configAtOperation)
		f.note("a group crashes during a move", config <= crashed)
		f.note("a group is several configurations behind", config < f.config)
		f.note("a move needs a group that is down", f.isGroupDown(f.servers[r.Peer]))
	}
}

func (f *situationFinder) receive(m *tracedMessage) {
	o := m.operation
	if m.Peer >= len(f.servers) {
		f.note("a reply arrives after the clerk has retried", o != nil && o.lastRequest != m.Call)
		f.note("a group refuses a key of another group", m.refusesKey())
		if o != nil && m.fromLeader && o.lastRequest == m.Call && f.hasKeys(f.servers[m.Node]) {
			o.unanswered = nil
		}
		return
	}

	s := f.servers[m.Peer]
	s.receiving = m.Name
	if o == nil {
		isAcknowledgment := m.Name == "Raft.AppendEntries" && m.MsgKind() == sim.MsgReply && m.senderTerm == s.term
		f.note("an old acknowledgment reaches a replaced leader during a read", isAcknowledgment && s.waiting[s.lateRead])
		return
	}
	if f.hasKeys(s) {
		o.lostInARow = 0
	}
	if o.is("Get") && f.isReplaced(s) {
		s.lateRead = m.ID
	}
	f.note("a replaced controller's request arrives", o.replaced)
	if o.is("Get", "Put", "Append") && s.id >= f.groupSize {
		f.note("a clerk's request arrives during a move", f.inProgress((*tracedOperation).movesShards))
		f.configAtOperation = f.config
	}
	if f.accept(s, m.ID) && !o.is("Get", "Query") && f.hasKeys(s) {
		f.noteRetry(o, s)
		o.unanswered = cmp.Or(o.unanswered, s)
	}
}

// hasKeys reports whether s runs the service under test, and doesn't just store the configurations for other groups.
func (f *situationFinder) hasKeys(s *tracedServer) bool {
	return s.id >= f.groupSize || f.groupSize == len(f.servers)
}

// noteRetry is called when s handles a write.
func (f *situationFinder) noteRetry(o *tracedOperation, s *tracedServer) {
	if o.unanswered != nil && o.unanswered != s {
		f.note("another or a restarted server handles a retry", true)
		f.note("a server that began from a snapshot handles a retry", s.fromSnapshot || s.installed)
	}
}

// accept handles the arrival of a request, and reports whether the server will try to execute it.
func (f *situationFinder) accept(s *tracedServer, id uint64) bool {
	f.note("a request arrives while nobody leads", f.inGroup(s, func(peer *tracedServer) bool { return peer.leads }) == 0)
	if !s.leads && len(f.servers) > 1 {
		return false
	}

	s.waiting[id] = true
	f.note("a request waits at a leader without a majority", !f.hasMajority(s))
	f.note("a request reaches a leader that was replaced", f.isReplaced(s))
	f.note("a leader serves after restarting from a snapshot", s.fromSnapshot)
	f.note("a leader serves after installing a snapshot", s.installed)
	return true
}

func (f *situationFinder) drop(m *tracedMessage, reason string) {
	o := m.operation
	switch {
	case o == nil || reason == sim.DropStale:
	case m.Peer >= len(f.servers):
		f.note("the reply to a write is lost", m.fromLeader && !o.is("Get", "Query") && !strings.HasSuffix(m.Name, ".Get"))
	case reason == sim.DropDown:
		down := m.Peer >= f.groupSize && f.isGroupDown(f.servers[m.Peer])
		f.note("a clerk asks a group that is down", down && !o.movesShards())
		f.note("a move needs a group that is down", down && o.movesShards())
	default:
		o.lostInARow++
		f.note("a request is lost", true)
		f.note("two requests in a row are lost", o.lostInARow == 2)
		f.note("eight requests in a row are lost", o.lostInARow == 8)
	}
}

func (f *situationFinder) changeLink(r sim.Record) {
	f.cut[[2]int{r.Node, r.Peer}] = r.Kind == sim.RecCut
	if r.Kind == sim.RecHeal || max(r.Node, r.Peer) >= len(f.servers) {
		return
	}
	for _, s := range f.servers {
		f.note("a partition begins during a request", len(s.waiting) > 0)
		f.note("a request waits at a leader without a majority", len(s.waiting) > 0 && s.leads && !f.hasMajority(s))
	}
}

func (f *situationFinder) watchServer(s *tracedServer, r sim.Record) {
	switch r.Kind {
	case sim.RecBoot:
		f.note("a server restarts from its log", len(s.state) > 0 && len(s.snapshot) == 0)
		f.servers[s.id] = &tracedServer{
			id: s.id, up: true, state: s.state, snapshot: s.snapshot, waiting: map[uint64]bool{},
			fromSnapshot: len(s.snapshot) > 0, ledBeforeRestart: s.hasLed,
		}
	case sim.RecCrash:
		f.note("a leader crashes during a request", len(s.waiting) > 0)
		f.note("a server crashes within a step", r.Flag)
		s.up, s.leads, s.waiting = false, false, nil
		if f.isGroupDown(s) {
			f.note("a group crashes during a move", f.inProgress((*tracedOperation).movesShards))
			f.configAtCrash[s.id/f.groupSize] = f.config
		}
	case sim.RecSave:
		if !bytes.Equal(r.More, s.snapshot) {
			s.installed = s.installed || (!s.leads && s.receiving == "Raft.InstallSnapshot")
			f.note("a server saves a snapshot", true)
			f.note("a server installs a snapshot", s.installed)
			f.note("a leader takes a snapshot during several requests", len(s.waiting) > 1)
			f.note("a snapshot is compared with its index", r.Index != 0)
		}
		s.state, s.snapshot = r.Data, r.More
	case sim.RecObserve:
		f.changeRole(s, r.Status)
	case sim.RecRequest:
		f.obeyTest(s, r)
	case sim.RecRespond:
		delete(s.waiting, r.ID)
	}
}

func (f *situationFinder) changeRole(s *tracedServer, status *sim.Status) {
	leads := status.Role == sim.Leader
	f.note("a leader steps down during a request", s.leads && !leads && len(s.waiting) > 0)
	if leads && !s.leads {
		f.note("the leader changes", f.inGroup(s, func(peer *tracedServer) bool { return peer != s && peer.hasLed }) > 0)
		f.note("a leader is elected again without a restart", s.hasLed)
		f.note("a leader is elected again after a restart", s.ledBeforeRestart)
	}
	s.leads, s.hasLed, s.term = leads, s.hasLed || leads, status.Term
}

func (f *situationFinder) obeyTest(s *tracedServer, r sim.Record) {
	switch op := request.Op(r.Name); op {
	case "append", "get": // Submit
		f.accept(s, r.ID)
	case request.Pause, request.Resume:
		s.paused = op == request.Pause
	case request.Kill:
		f.note("Kill finds a waiting Submit", len(s.waiting) > 0 && !s.paused)
		f.note("Kill finds a paused service with several requests", len(s.waiting) > 1 && s.paused)
	case request.Start, request.Snapshot, request.Dump, request.BeginHolds, request.EndHolds:
		// No situation of a service depends on these.
	}
}

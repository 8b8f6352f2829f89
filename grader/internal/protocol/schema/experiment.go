package schema

import (
	"slices"

	"github.com/raftlab/raftlab/grader/internal/protocol/payload"
	"github.com/raftlab/raftlab/grader/internal/protocol/request"
	"github.com/raftlab/raftlab/grader/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

const (
	// servers is the size of the cluster. One is always cut off, so one reply decides each election and commit.
	servers = 3
	// rounds gives each server a turn as leader. A round shows logs and snapshots from the round before, so
	// this leaves one value more than minValues.
	rounds = 5

	electionTime = 8 * sim.Second // the tests allow 5 s, and here a stale server may disturb first
	commitTime   = 2 * sim.Second // as in the tests
	// settleTime lets a follower hear two heartbeats at the usual rate.
	settleTime = 250 * sim.Millisecond

	// maxCost ends an experiment with a program that floods the network or polls without a pause. A record
	// costs 1, and so does a KiB of data. The valid designs among the fixtures need less than half of it.
	maxCost = 12_000
)

// A status is what a server has shown so far.
type status struct {
	term      int64
	leads     bool
	applied   int64
	installed int64 // the index of a snapshot
	saved     []byte
	dead      bool
}

func (s *status) update(effects []sim.Effect) {
	for _, e := range effects {
		switch e.Kind {
		case sim.Observe:
			s.term = int64(e.Status.Term)
			s.leads = e.Status.Role == sim.Leader
		case sim.Apply:
			s.applied = max(s.applied, int64(e.Index))
		case sim.ApplySnapshot:
			s.installed = int64(e.Index)
			s.applied = max(s.applied, s.installed)
		case sim.Save:
			s.saved = e.Data
		case sim.Fault:
			s.dead = true
		}
	}
}

type step struct {
	number        int
	now           sim.Time
	event         sim.Event
	before, after status
}

// A recordedServer is a server with all its steps. Repeating them needs no other server.
type recordedServer struct {
	sim.Server
	status
	node  int
	seed  uint64
	steps []*step
}

// Step implements sim.Server.
func (l *recordedServer) Step(now sim.Time, ev *sim.Event, effects []sim.Effect) ([]sim.Effect, sim.Time) {
	s := &step{number: len(l.steps), now: now, event: *ev, before: l.status}
	effects, deadline := l.Server.Step(now, ev, effects)
	l.update(effects)
	s.after, l.steps = l.status, append(l.steps, s)
	return effects, deadline
}

// firstStep returns the number of the first step after which the status is as wanted, or -1.
func (l *recordedServer) firstStep(wanted func(status) bool) int {
	return slices.IndexFunc(l.steps, func(s *step) bool { return wanted(s.after) })
}

// An logPosition is a command that Start has accepted.
type logPosition struct {
	index, term int64
	round       int64 // from 1
	previous    *logPosition
	holders     [servers]bool // the servers that are certain to have it
}

// An exchange is a request and its reply, with the steps that they belong to. Those are nil until they happen.
type exchange struct {
	*experiment
	method                            string
	from, to                          *recordedServer
	request, reply                    *payload.Flat // empty if unreadable; reply is nil until there is one
	requestBody, replyBody            []byte
	sent, arrived, answered, returned *step
	last                              *logPosition // the end of the sender's log, if that is certain
	upToDate                          bool         // no server has a newer log than the sender
	kind                              Kind         // what the request was seen to do
}

// A success is an election or a commit. It needs a yes to a request that the server sent from step begin on.
type success struct {
	*experiment
	kind       Kind // of that request
	server     *recordedServer
	begin, end int
	reached    func(status) bool // first true after step end
}

// An experiment is a run in which the terms and the indexes are known without reading a message.
type experiment struct {
	cluster   *sim.Cluster
	nodes     [servers]*recordedServer
	exchanges []*exchange
	successes []success
	commands  map[Command]*logPosition
	log       map[int64]*logPosition // by index
	newest    *logPosition

	byID map[uint64]*exchange // of the request or the reply
	cost int
}

// Watch implements sim.Watcher.
func (x *experiment) Watch(r *sim.Record) {
	x.cost += 1 + (len(r.Data)+len(r.More))>>10
	toPeer := r.Kind == sim.RecSend && r.Peer != r.Node && x.isBooted(r.Peer)
	if !toPeer || x.cost > maxCost {
		return
	}
	from := x.nodes[r.Node]
	now, flat := from.steps[len(from.steps)-1], namesOnly.scan(r.Data)
	if flat == nil {
		flat = new(payload.Flat)
	}
	if sim.MsgKind(r.Term) == sim.MsgReply {
		if e := x.byID[r.Call]; e != nil {
			e.reply, e.replyBody, e.answered, x.byID[r.ID] = flat, r.Data, now, e
		}
		return
	}
	e := &exchange{experiment: x, method: r.Name, from: from, to: x.nodes[r.Peer], request: flat, requestBody: r.Data, sent: now}
	if x.isUpToDate(from) {
		e.last = x.newest
		e.upToDate = true
	}
	x.exchanges = append(x.exchanges, e)
	x.byID[r.ID] = e
}

func (x *experiment) isUpToDate(l *recordedServer) bool {
	return x.newest == nil || x.newest.holders[l.node]
}

func (x *experiment) isBooted(node int) bool {
	return node >= 0 && node < servers && x.nodes[node] != nil
}

// runExperiment lets two servers elect a leader and commit some commands, while the third one is cut off. Then the
// leader is cut off, and the third server returns with an old log for the next round.
func runExperiment(factory sim.Factory, seed uint64, snapshotEvery int) *experiment {
	x := &experiment{commands: map[Command]*logPosition{}, log: map[int64]*logPosition{}, byID: map[uint64]*exchange{}}
	x.cluster = sim.New(sim.Config{
		Servers: servers, Seed: seed, ServerConfig: wire.ServerConfig{SnapshotEvery: snapshotEvery},
		// Some candidates count their votes only when all calls have ended.
		CutNotice: [2]sim.Time{20 * sim.Millisecond, 40 * sim.Millisecond},
		New: func(node, incarnation int, seed uint64) sim.Server {
			x.nodes[node] = &recordedServer{Server: factory(node, incarnation, seed), node: node, seed: seed}
			return x.nodes[node]
		},
	}, x)
	defer x.cluster.Close()
	isolated := int(seed % servers)
	x.isolate(isolated)
	x.cluster.BootAll()
	x.wait(settleTime, func() bool { return !slices.Contains(x.nodes[:], nil) })
	for round := int64(1); round <= rounds && !slices.Contains(x.nodes[:], nil); round++ {
		leader := x.runRound(round, x.nodes[(isolated+1)%servers], x.nodes[(isolated+2)%servers])
		if leader == nil {
			break
		}
		isolated = leader.node
		x.isolate(isolated)
	}
	x.linkArrivals()
	return x
}

// runRound returns the server that has won the election, or nil.
func (x *experiment) runRound(round int64, leader, follower *recordedServer) *recordedServer {
	elected := func() bool { return leader.leads != follower.leads && leader.term == follower.term }
	if !x.wait(electionTime, elected) {
		return nil
	}
	if follower.leads {
		leader, follower = follower, leader
	}
	term := leader.term
	if x.isUpToDate(leader) { // otherwise it has not deserved the vote
		won := func(s status) bool { return s.leads && s.term == term }
		begin := leader.firstStep(func(s status) bool { return s.term == term })
		x.successes = append(x.successes, success{x, Vote, leader, begin, leader.firstStep(won), won})
	}
	// The first burst sets indexes apart from terms and from the numbers of servers, and brings the follower up
	// to date. The single command is a clean commit. The follower doesn't learn that the last burst is committed,
	// so its last index differs from its commit index.
	for _, burst := range []int64{5 + round, 1, 2} {
		x.wait(settleTime, func() bool { return false })
		begin := len(leader.steps)
		last := x.startCommands(leader, burst, round)
		if last == nil {
			break
		}
		applied := func(s status) bool { return s.applied >= last.index }
		if !x.wait(commitTime, func() bool { return applied(leader.status) }) {
			break
		}
		last.holders[follower.node] = true
		if burst == 1 {
			x.successes = append(x.successes, success{x, Append, leader, begin, leader.firstStep(applied), applied})
		}
	}
	return leader
}

// firstCommand is far from all terms and indexes.
const firstCommand = 70_001

// startCommands passes n new commands to a leader. It returns the last one that Start has accepted, or nil.
func (x *experiment) startCommands(leader *recordedServer, n, round int64) (last *logPosition) {
	for range n {
		number := firstCommand + len(x.commands)
		command := payload.IntCommand(int64(number))
		x.commands[command] = nil
		x.cluster.Request(leader.node, string(request.Start), 0, wire.AppendCommand(nil, number), func(e *sim.Effect) {
			n--
			if index := int64(e.Index); e.Flag && index > 0 {
				last = &logPosition{index: index, term: int64(e.Term), round: round, previous: x.log[index-1]}
				last.holders[leader.node] = true
				x.newest = last
				x.log[index] = last
				x.commands[command] = last
			}
		})
	}
	x.wait(commitTime, func() bool { return n == 0 })
	return last
}

// wait runs the cluster until done, and reports whether that has happened in time.
func (x *experiment) wait(d sim.Time, done func() bool) bool {
	end := x.cluster.Now() + d
	for !x.isAborted() {
		switch {
		case done():
			return true
		case x.cluster.Next() > end:
			x.cluster.RunUntil(end)
			return false
		}
		x.cluster.Step()
	}
	return false
}

func (x *experiment) isAborted() bool {
	return x.cost > maxCost || slices.ContainsFunc(x.nodes[:], func(l *recordedServer) bool { return l != nil && l.dead })
}

func (x *experiment) isolate(node int) {
	for a := range servers {
		for b := range servers {
			switch {
			case a == b:
			case a == node || b == node:
				x.cluster.Cut(a, b)
			default:
				x.cluster.Heal(a, b)
			}
		}
	}
}

func (x *experiment) linkArrivals() {
	for _, l := range x.nodes {
		if l == nil {
			continue
		}
		for _, s := range l.steps {
			switch e := x.byID[s.event.Msg.ID]; {
			case e == nil || s.event.Kind != sim.Receive:
			case s.event.Msg.Kind == sim.MsgReply:
				e.returned = s
			default:
				e.arrived = s
			}
		}
	}
}

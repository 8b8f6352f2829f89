package schema

// This file runs the experiments from which Learn derives the meaning of a program's messages. An experiment drives
// three of the student's servers through several rounds, each with an election and a few commits. GetState and Start
// reveal the true terms and indexes, so the recorded messages can later be compared with them.

import (
	"slices"

	"github.com/raftlab/raftlab/internal/protocol/payload"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/request"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

const (
	// servers is the size of the cluster. One server is always isolated, so a single reply decides each election and
	// each commit.
	servers = 3
	// rounds is the number of elections, enough for each server to become leader. To identify a message field, Learn
	// must see it with three different values (minValues). Vote requests and snapshots describe the log of the
	// previous round, so five rounds yield four values, which leaves one to spare.
	rounds = 5

	// electionTime is the time limit for an election. The lab's tests allow 5 s, but here a server with a stale log
	// may disrupt the election first.
	electionTime = 8 * sim.Second
	// commitTime is the time limit for a commit, the same as in the lab's tests.
	commitTime = 2 * sim.Second
	// settleTime is long enough for a follower to receive two heartbeats at the usual rate.
	settleTime = 250 * sim.Millisecond

	// maxCost limits the work of an experiment, in case the program floods the network or polls without sleeping. Each
	// simulator event costs 1, plus 1 per KiB of data. The correct servers in our tests need less than half of
	// maxCost.
	maxCost = 12_000
)

// A status is the externally visible state of a server.
type status struct {
	term      int64
	leads     bool
	applied   int64  // the highest applied index
	installed int64  // the last included index of the latest installed snapshot
	saved     []byte // the latest persisted state
	dead      bool   // the server failed, for example with a panic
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

// A step is a server's handling of one event.
type step struct {
	number        int // index in recordedServer.steps
	now           sim.Time
	event         sim.Event
	before, after status
}

// A recordedServer wraps a server and records its steps, so that they can be replayed without the other servers.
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
	s.after = l.status
	l.steps = append(l.steps, s)
	return effects, deadline
}

// firstStep returns the number of the first step after which wanted(status) is true, or -1.
func (l *recordedServer) firstStep(wanted func(status) bool) int {
	return slices.IndexFunc(l.steps, func(s *step) bool { return wanted(s.after) })
}

// A logPosition is the place in the log that Start returned for a command.
type logPosition struct {
	index, term int64
	round       int64         // the round of the experiment, starting at 1
	previous    *logPosition  // the command at index-1, or nil
	holders     [servers]bool // the servers that certainly store the entry
}

// An exchange is one RPC in an experiment: a request and its reply.
type exchange struct {
	*experiment
	method                 string
	from, to               *recordedServer
	request, reply         *payload.Flat // empty if undecodable; reply is nil until it is sent
	requestBody, replyBody []byte

	// The steps in which the request was sent and arrived, and in which the reply was sent and arrived. Each is nil if
	// that didn't happen.
	sent, arrived, answered, returned *step

	last     *logPosition // the last command in the sender's log, or nil if that is uncertain
	upToDate bool         // no server has a newer log than the sender
	kind     Kind         // the result of observedKind
}

// A success is a won election or a commit. Neither is possible without a positive reply. So at least one request that
// the server sent between its steps `begin` and `end` was accepted.
type success struct {
	*experiment
	kind       Kind // Vote for an election, Append for a commit
	server     *recordedServer
	begin, end int               // indexes in server.steps
	reached    func(status) bool // reports whether the success has happened; first true after server.steps[end]
}

// An experiment is a short run of the student's servers. GetState and Start reveal its true terms and indexes, so the
// fields of its messages can be compared with them.
type experiment struct {
	cluster   *sim.Cluster
	nodes     [servers]*recordedServer
	exchanges []*exchange
	successes []success
	commands  map[Command]*logPosition // all submitted commands; the value is nil unless Start accepted it
	log       map[int64]*logPosition   // the accepted commands by log index
	newest    *logPosition             // the most recently accepted command

	byID map[uint64]*exchange // by the message ID of the request or the reply
	cost int                  // the work so far, limited by maxCost
}

// Watch implements sim.Watcher. It records each RPC between two servers as an exchange.
func (x *experiment) Watch(r *sim.Record) {
	x.cost += 1 + (len(r.Data)+len(r.More))>>10
	toPeer := r.Kind == sim.RecSend && r.Peer != r.Node && x.isBooted(r.Peer)
	if !toPeer || x.cost > maxCost {
		return
	}

	from := x.nodes[r.Node]
	now := from.steps[len(from.steps)-1]
	flat := namesOnly.scan(r.Data)
	if flat == nil {
		flat = new(payload.Flat)
	}

	// A RecSend record stores the kind of the message in its Term field.
	if sim.MsgKind(r.Term) == sim.MsgReply {
		if e := x.byID[r.Call]; e != nil {
			e.reply = flat
			e.replyBody = r.Data
			e.answered = now
			x.byID[r.ID] = e
		}
		return
	}

	e := &exchange{
		experiment: x, method: r.Name, from: from, to: x.nodes[r.Peer],
		request: flat, requestBody: r.Data, sent: now,
	}
	if x.isUpToDate(from) {
		e.last = x.newest
		e.upToDate = true
	}
	x.exchanges = append(x.exchanges, e)
	x.byID[r.ID] = e
}

// isUpToDate reports whether the server certainly stores the newest command, if there is one.
func (x *experiment) isUpToDate(server *recordedServer) bool {
	return x.newest == nil || x.newest.holders[server.node]
}

func (x *experiment) isBooted(node int) bool {
	return node >= 0 && node < servers && x.nodes[node] != nil
}

// runExperiment runs one experiment. In each round, two servers elect a leader and commit some commands while the
// third server is isolated. Then the leader is isolated, and the third server rejoins with a stale log. If
// snapshotEvery is 0, the servers take no snapshots.
func runExperiment(factory sim.Factory, seed uint64, snapshotEvery int) *experiment {
	x := &experiment{commands: map[Command]*logPosition{}, log: map[int64]*logPosition{}, byID: map[uint64]*exchange{}}
	x.cluster = sim.New(sim.Config{
		Servers: servers, Seed: seed, ServerConfig: wire.ServerConfig{SnapshotEvery: snapshotEvery},
		// Make calls to the isolated server fail quickly, because some candidates count their votes only after all
		// calls return.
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

// runRound waits for an election between two servers, given in any order, and commits commands. It returns the new
// leader, or nil if none was elected.
func (x *experiment) runRound(round int64, leader, follower *recordedServer) *recordedServer {
	elected := func() bool { return leader.leads != follower.leads && leader.term == follower.term }
	if !x.wait(electionTime, elected) {
		return nil
	}
	if follower.leads {
		leader, follower = follower, leader
	}

	term := leader.term
	// A candidate with a stale log should not have won. So don't use its election to learn what a granted vote looks
	// like.
	if x.isUpToDate(leader) {
		won := func(s status) bool { return s.leads && s.term == term }
		begin := leader.firstStep(func(s status) bool { return s.term == term })
		x.successes = append(x.successes, success{
			experiment: x, kind: Vote, server: leader,
			begin: begin, end: leader.firstStep(won), reached: won,
		})
	}

	// Submit three bursts of commands:
	//   - The first burst makes the indexes larger than terms and server IDs, and brings the follower up to date.
	//   - The second burst is a single command. Its commit is recorded as a success.
	//   - The third burst makes the follower's last index differ from its commit index, because the round ends before
	//     the follower learns that these commands are committed.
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
			x.successes = append(x.successes, success{
				experiment: x, kind: Append, server: leader,
				begin: begin, end: leader.firstStep(applied), reached: applied,
			})
		}
	}
	return leader
}

// firstCommand is the value of the first command. It is large so that no command equals a term or an index.
const firstCommand = 70_001

// startCommands calls the leader's Start with n new commands. It returns the log position of the last accepted
// command, or nil.
func (x *experiment) startCommands(leader *recordedServer, n, round int64) (last *logPosition) {
	for range n {
		number := firstCommand + len(x.commands)
		command := payload.IntCommand(int64(number))
		x.commands[command] = nil
		x.cluster.Request(leader.node, string(request.Start), 0, wire.AppendCommand(nil, number), func(e *sim.Effect) {
			n--
			if index := int64(e.Index); e.Flag && index > 0 { // Flag is Start's isLeader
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

// wait runs the cluster until done() returns true, for at most the duration d. It returns false after a timeout, or if
// the experiment is aborted.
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

// isAborted reports whether the experiment exceeded maxCost or a server failed.
func (x *experiment) isAborted() bool {
	return x.cost > maxCost || slices.ContainsFunc(x.nodes[:], func(l *recordedServer) bool { return l != nil && l.dead })
}

// isolate disconnects node from the other servers, and restores all other links.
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

// linkArrivals stores in each exchange the steps in which its request and its reply arrived.
func (x *experiment) linkArrivals() {
	for _, server := range x.nodes {
		if server == nil {
			continue
		}
		for _, s := range server.steps {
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

package sim

import (
	"fmt"

	"github.com/raftlab/raftlab/internal/sim/request"
)

// This file contains the simulator's event loop. In a "step", one node handles one event, such as a message or a
// timer, and returns a list of "effects", such as messages to send or state to save. The cluster carries out these
// effects, and reports everything that happens to its watchers as Records. A Record's Peer is -1 if no second node is
// involved.

// Config describes a cluster. Zero values mean the default.
type Config struct {
	Servers int     // number of servers, which are the nodes 0..Servers-1
	Clients int     // number of clients, which are the nodes after the servers
	New     Factory // creates both servers and clients
	Seed    uint64
	Link    Link // initial state of every link; default Reliable

	// BootDelay is the maximum random delay of a boot; default 10 ms.
	BootDelay Time
	// TimerLate is the maximum random delay of a timer; default 1 ms.
	TimerLate Time
	// Exact makes all clocks equal, and changes the defaults of BootDelay and TimerLate to 0. Lessons and scripts use
	// it so that events happen at round times.
	Exact bool
	// LossNotice is the minimum and maximum time from the loss of a request or reply until the call fails. The default
	// is 0-26 ms, as in the MIT lab.
	LossNotice [2]Time
	// CutNotice is like LossNotice, but applies if the link is cut or the receiver is down. The default is 0-7 s.
	CutNotice [2]Time

	// If TimerRaces is set, a message sometimes arrives early, just when the receiver's timer fires. The message's
	// handler then races with the goroutine that the timer wakes up.
	TimerRaces bool
	// If Together is set, a message sometimes arrives early, at the same time as another message or request to the
	// same node. Their handlers then run concurrently.
	Together bool
	// ServerConfig is passed to servers in BootInfo. The simulation doesn't look at it.
	ServerConfig any
}

// Stats counts the activity of a node. A restart doesn't reset the counters.
type Stats struct {
	Steps    uint64
	Sent     uint64 // messages of any kind
	Received uint64
	Calls    uint64 // messages that expect a reply, such as the lab's RPCs
	Bytes    uint64 // total size of the bodies of sent messages
	Saves    uint64
	Applied  uint64
}

// Cluster is a simulated cluster. It is not safe for concurrent use, but several clusters
// can run in parallel.
type Cluster struct {
	cfg             Config
	now             Time
	q               queue
	seq             uint64 // sequence number of the last item that was pushed onto q
	nodes           []node
	links           [][]Link // indexed by sender, then by receiver
	delays          []linkDelay
	blocks          []block
	blockedMessages []queueItem // messages that are held back by blocks, oldest first
	lastFreezeEnd   Time
	watchers        []Watcher
	record          Record // the record that the watchers are reading; reused to avoid allocations

	networkRNG *RNG // message delays and losses
	timingRNG  *RNG // boot and timer delays
	overlapRNG *RNG // early deliveries for Config.TimerRaces and Config.Together

	msgID, reqID uint64                 // the last IDs given to a message and to a Request
	reqs         map[uint64]openRequest // by request ID
	ev           Event                  // the event being delivered; reused to avoid allocations
	fx           []Effect               // buffer for the effects of a step
	stepping     bool                   // a step is in progress
	interrupted  bool                   // Interrupt was called during the current step
	joining      bool                   // maybeJoinMessage is delivering a message early
}

// An openRequest is a Request whose callback is waiting for the server's response.
type openRequest struct {
	node, incarnation int
	done              func(*Effect)
}

// A node is the simulator's state for one server or client. Unlike the Server, it survives crashes.
type node struct {
	server      Server // nil while the node is down
	up          bool
	booting     bool    // a boot is scheduled, but the node is not up yet
	gathering   bool    // Gather is collecting events for one step
	thawing     bool    // Thaw is collecting events for one step
	freeze      *freeze // nil unless the node is frozen
	incarnation int     // number of boots so far
	disk        Disk
	clockOffset Time
	seed        uint64

	deadline    Time // the deadline that the server returned from its last step
	timerAt     Time // time of the next Tick: the deadline plus a random delay
	queuedTimer Time // time of the node's earliest timer in the queue, or Never

	status        Status
	calls         map[uint64]*pendingCall // outgoing calls, by Message.Call
	incomingCalls []incomingCall
	crashPoint    *CrashPoint
	stats         Stats
}

// New creates a cluster. No server runs until Boot or BootAll is called. New panics if
// cfg.Servers or cfg.New is missing.
func New(cfg Config, watchers ...Watcher) *Cluster {
	if cfg.Servers < 1 || cfg.New == nil {
		panic("sim: Config needs Servers and New")
	}

	if cfg.Link == (Link{}) {
		cfg.Link = Reliable
	}
	setDefault := func(t *Time, v Time) {
		if *t == 0 && !cfg.Exact {
			*t = v
		}
	}
	setDefault(&cfg.BootDelay, 10*Millisecond)
	setDefault(&cfg.TimerLate, 1*Millisecond)
	if cfg.LossNotice[1] == 0 {
		cfg.LossNotice[1] = 26 * Millisecond
	}
	if cfg.CutNotice[1] == 0 {
		cfg.CutNotice[1] = 7 * Second
	}

	n := cfg.Servers + cfg.Clients
	c := &Cluster{
		cfg: cfg, watchers: watchers, nodes: make([]node, n), links: make([][]Link, n),
		reqs: map[uint64]openRequest{},
	}
	c.Reseed(cfg.Seed)

	for i := range c.nodes {
		r := NewRNG(cfg.Seed, 1000+uint64(i))
		nd := &c.nodes[i]
		nd.seed = r.Uint64()
		if !cfg.Exact {
			nd.clockOffset = Time(i+1) + r.Between(0, 1000)*Millisecond + r.Between(0, Millisecond)
		}
		nd.deadline = Never
		nd.timerAt = Never
		nd.queuedTimer = Never
		c.links[i] = make([]Link, n)
		for j := range c.links[i] {
			c.links[i][j] = cfg.Link
		}
	}
	return c
}

// Reseed sets a new seed for all later random decisions of the network and the timers. This lets a caller explore
// different continuations of the same state.
func (c *Cluster) Reseed(seed uint64) {
	c.networkRNG = NewRNG(seed, 1)
	c.timingRNG = NewRNG(seed, 2)
	c.overlapRNG = NewRNG(seed, 4)
}

// AddWatcher adds a watcher for all future records.
func (c *Cluster) AddWatcher(x Watcher) { c.watchers = append(c.watchers, x) }

// Now returns the current virtual time.
func (c *Cluster) Now() Time { return c.now }

// Servers returns the number of servers.
func (c *Cluster) Servers() int { return c.cfg.Servers }

// Nodes returns the number of servers and clients.
func (c *Cluster) Nodes() int { return len(c.nodes) }

// Up reports whether node n is running or booting.
func (c *Cluster) Up(n int) bool { return c.nodes[n].up || c.nodes[n].booting }

// Incarnation returns how many times node n has booted.
func (c *Cluster) Incarnation(n int) int { return c.nodes[n].incarnation }

// Status returns the last status that node n reported since it booted.
func (c *Cluster) Status(n int) Status { return c.nodes[n].status }

// Stats returns node n's counters.
func (c *Cluster) Stats(n int) Stats { return c.nodes[n].stats }

// Disk returns the contents of node n's disk. Later writes do not change the result.
func (c *Cluster) Disk(n int) Disk { return c.nodes[n].disk.clip() }

// clip returns a copy of d whose WAL has no spare capacity, so that appends to the copy and to the original do not
// affect each other.
func (d Disk) clip() Disk {
	d.WAL = d.WAL[:len(d.WAL):len(d.WAL)]
	return d
}

// Emit passes a record to the watchers, after setting its time. Tests, clients and checks use Emit to add their own
// records to the trace.
func (c *Cluster) Emit(r Record) { c.emit(r) }

func (c *Cluster) emit(r Record) {
	if len(c.watchers) == 0 {
		return
	}
	r.T = c.now
	c.record = r
	for _, x := range c.watchers {
		x.Watch(&c.record)
	}
}

// push schedules an item for time t, after all items that are already scheduled for t.
func (c *Cluster) push(t Time, it queueItem) {
	c.seq++
	it.at, it.seq = t, c.seq
	c.q.push(it)
}

// At calls fn at time t, or as soon as possible if t has passed. The call does not appear in the trace.
func (c *Cluster) At(t Time, fn func()) { c.push(max(t, c.now), queueItem{kind: qFunc, fn: fn}) }

// BootAll boots every node that is down.
func (c *Cluster) BootAll() {
	for i := range c.nodes {
		if !c.Up(i) {
			c.Boot(i)
		}
	}
}

// Postpone cancels the first boot of node n, so that n stays down until the next call of Boot. Unlike Crash, Postpone
// leaves no record in the trace. It returns false if n has already run.
func (c *Cluster) Postpone(n int) bool {
	if c.Stats(n).Steps > 0 {
		return false
	}

	c.nodes[n].booting = false
	c.nodes[n].incarnation = 0
	return true
}

// Boot starts node n from its disk after a random delay. It has no effect if n is running.
func (c *Cluster) Boot(n int) {
	nd := &c.nodes[n]
	if nd.up || nd.booting {
		return
	}

	nd.booting = true
	nd.incarnation++
	c.push(c.now+c.timingRNG.Between(0, c.cfg.BootDelay), queueItem{kind: qBoot, node: n, incarnation: nd.incarnation})
}

// boot creates a new Server for node n, and delivers its Boot event.
func (c *Cluster) boot(n int) {
	nd := &c.nodes[n]
	nd.booting = false
	nd.up = true
	nd.status = Status{Vote: -1, Lead: -1}
	nd.calls = map[uint64]*pendingCall{}
	nd.incomingCalls = nil
	nd.deadline = Never
	nd.timerAt = Never
	nd.queuedTimer = Never

	seed := NewRNG(nd.seed, uint64(nd.incarnation)).Uint64()
	nd.server = c.cfg.New(n, nd.incarnation, seed)
	c.emit(Record{Kind: RecBoot, Node: n, Peer: -1, ID: uint64(nd.incarnation), Index: uint64(nd.clockOffset)})

	c.ev = Event{Kind: Boot, Boot: &BootInfo{
		Me: n, Servers: c.cfg.Servers, ClockOffset: nd.clockOffset, Disk: nd.disk.clip(),
		Config: c.cfg.ServerConfig,
	}}
	c.step(n, &c.ev)
}

// Crash stops node n immediately. Its memory is lost, its disk survives.
func (c *Cluster) Crash(n int) {
	if nd := &c.nodes[n]; nd.up || nd.booting {
		c.emit(Record{Kind: RecCrash, Node: n, Peer: -1})
		c.stopNode(n)
	}
}

// stopNode shuts node n down. Its outgoing calls are forgotten, and the requests that it was handling count as lost.
func (c *Cluster) stopNode(n int) {
	nd := &c.nodes[n]
	if nd.server != nil {
		nd.server.Close()
	}

	nd.server = nil
	nd.up = false
	nd.booting = false
	nd.calls = nil
	nd.crashPoint = nil
	nd.status = Status{Vote: -1, Lead: -1}
	nd.deadline = Never
	nd.timerAt = Never
	nd.queuedTimer = Never

	served := nd.incomingCalls
	nd.incomingCalls = nil
	for _, s := range served {
		c.noteLostCopy(s.from, s.incarnation, s.call, DropDown)
	}
	if c.Frozen(n) {
		c.deliverBacklog(c.endFreeze(n))
	}
}

// stopWithFault stops node n because its program failed, and records that in the trace. `fault` is a constant such as
// FaultProtocol.
func (c *Cluster) stopWithFault(n int, fault, msg string) {
	c.emit(Record{Kind: RecFault, Node: n, Peer: -1, Name: fault, Data: []byte(msg)})
	c.stopNode(n)
}

// A CrashPoint makes a server crash in the middle of handling an event, at one of the server's actions ("effects").
// For example, {Effect: Save, Before: true} crashes it just before its next save.
type CrashPoint struct {
	Effect EffectKind // crash at this effect
	Before bool       // crash before the effect happens, not after
	Skip   int        // ignore this many matching effects first
	Method string     // for Send: only messages with this Method; empty for any
	Reply  bool       // for Send: only replies
	// InStep requires that another effect follows in the same step, so that the crash
	// separates two effects that belong together.
	InStep bool
	// Again reboots the node right after the crash and keeps the crash point, so the node crashes at every later
	// matching effect too.
	Again bool
}

// SetCrashPoint makes node n crash at the next effect that matches p. It replaces an
// earlier crash point. nil removes it.
func (c *Cluster) SetCrashPoint(n int, p *CrashPoint) {
	c.nodes[n].crashPoint = nil
	if p != nil {
		point := *p // copied because CrashPoint.match decrements Skip
		c.nodes[n].crashPoint = &point
		c.emit(Record{Kind: RecArm, Node: n, Peer: -1, Name: p.String()})
	}
}

func (p *CrashPoint) String() string {
	when := "after"
	if p.Before {
		when = "before"
	}
	s := fmt.Sprintf("%s effect %d %s skip %d", when, p.Effect, p.Method, p.Skip)
	if p.Again {
		s += " again"
	}
	return s
}

// match reports whether the server crashes during a step with the effects fx. If so, it also returns the number of
// effects that happen before the crash. It decrements p.Skip for each matching effect that it skips.
func (p *CrashPoint) match(fx []Effect) (int, bool) {
	for i := range fx {
		e := &fx[i]
		if e.Kind != p.Effect || (p.Method != "" && e.Msg.Method != p.Method) || (p.Reply && e.Msg.Kind != MsgReply) {
			continue
		}
		if p.InStep && i+1 == len(fx) {
			continue
		}
		if p.Skip > 0 {
			p.Skip--
			continue
		}
		if p.Before {
			return i, true
		}
		return i + 1, true
	}
	return 0, false
}

// Interrupt crashes the node that is handling an event, right after its current action, such as a send. It is meant
// for watchers, which are called after each action. If no node is handling an event, Interrupt does nothing.
func (c *Cluster) Interrupt() { c.interrupted = c.stepping }

// Request asks node n to perform an operation, such as "start". It returns the request's ID, or 0 if n is down. The
// callback `done`, which may be nil, receives the server's answer. It never runs if the server crashes first or does
// not answer. A frozen node gets the request when it continues.
func (c *Cluster) Request(n int, op string, index uint64, data []byte, done func(*Effect)) uint64 {
	nd := &c.nodes[n]
	if !nd.up {
		return 0
	}

	c.reqID++
	id := c.reqID
	if done != nil {
		c.reqs[id] = openRequest{node: n, incarnation: nd.incarnation, done: done}
	}
	c.deliverRequest(n, &Request{ID: id, Op: op, Index: index, Data: data})
	return id
}

func (c *Cluster) deliverRequest(n int, q *Request) {
	nd := &c.nodes[n]
	if c.Frozen(n) {
		c.keepUntilThaw(queueItem{kind: qFunc, node: n, fn: func() { c.deliverRequest(n, q) }})
		return
	}
	if !nd.up {
		return
	}
	c.emit(Record{Kind: RecRequest, Node: n, Peer: -1, ID: q.ID, Name: q.Op, Index: q.Index, Data: q.Data})

	c.maybeJoinMessage(n)
	if !nd.up {
		return
	}

	gathered := nd.gathering && (request.Start.Is(q.Op) || request.Snapshot.Is(q.Op))
	c.step(n, &Event{Kind: RequestOp, Req: q, More: gathered || nd.thawing})
}

// step delivers an event to node n, and carries out the effects that the server returns.
func (c *Cluster) step(n int, ev *Event) {
	if c.stepping {
		panic("sim: watchers and callbacks of Request must not call Step: use At")
	}
	nd := &c.nodes[n]

	nd.stats.Steps++
	c.stepping = true
	defer func() { c.stepping, c.interrupted = false, false }()
	fx, deadline := nd.server.Step(c.now, ev, c.fx[:0])
	fx, printed := splitOverflow(fx)

	// A crash point or an Interrupt can cut the list of effects short.
	effectCount, crashes := len(fx), false
	if nd.crashPoint != nil {
		if k, ok := nd.crashPoint.match(fx); ok {
			effectCount, crashes = k, true
		}
	}

	incarnation := nd.incarnation
	for i := 0; i < effectCount; i++ {
		printed = c.emitOverflow(n, printed, i)
		c.applyEffect(n, &fx[i])
		if !nd.up || nd.incarnation != incarnation {
			break // the effect stopped the server
		}
		if c.interrupted {
			effectCount, crashes = i+1, true
		}
	}

	// A node that crashes right after an effect doesn't get to print the lines that follow it.
	crashesBefore := crashes && !c.interrupted && nd.crashPoint != nil && nd.crashPoint.Before
	if nd.up && nd.incarnation == incarnation && (!crashes || crashesBefore) {
		c.emitOverflow(n, printed, effectCount)
	}

	clear(fx)
	c.fx = fx[:0]
	if !nd.up || nd.incarnation != incarnation || ev.More {
		return
	}

	if crashes {
		c.emit(Record{Kind: RecCrash, Node: n, Peer: -1, Index: uint64(effectCount), Flag: true})
		p := nd.crashPoint
		c.stopNode(n)
		if p != nil && p.Again {
			nd.crashPoint = p
			c.Boot(n)
		}
		return
	}
	c.setTimer(n, deadline)
}

// setTimer schedules the node's next Tick. Each node has one valid timer in the queue. If the deadline moves to a
// later time, the old timer is left in the queue. It then fires too early, and handleTimer reschedules it.
func (c *Cluster) setTimer(n int, deadline Time) {
	nd := &c.nodes[n]
	if deadline == nd.deadline {
		return
	}
	nd.deadline = deadline
	if deadline == Never {
		nd.timerAt = Never
		return
	}

	nd.timerAt = max(deadline, c.now) + c.timingRNG.Between(0, c.cfg.TimerLate)
	if nd.timerAt < nd.queuedTimer {
		nd.queuedTimer = nd.timerAt
		c.push(nd.timerAt, queueItem{kind: qTimer, node: n, incarnation: nd.incarnation})
	}
}

// handleTimer delivers a Tick for a timer from the queue, unless the timer is obsolete or early.
func (c *Cluster) handleTimer(it *queueItem) {
	nd := &c.nodes[it.node]
	if !nd.up || nd.incarnation != it.incarnation || it.at != nd.queuedTimer {
		return
	}

	nd.queuedTimer = Never
	if nd.timerAt > c.now {
		// The server postponed or canceled its deadline after this timer was queued.
		if nd.timerAt != Never {
			nd.queuedTimer = nd.timerAt
			c.push(nd.timerAt, queueItem{kind: qTimer, node: it.node, incarnation: nd.incarnation})
		}
		return
	}

	nd.deadline = Never
	nd.timerAt = Never
	if c.Frozen(it.node) {
		return // Thaw delivers a Tick
	}
	if c.cfg.TimerRaces && c.maybeReceiveWithTimer(it.node) {
		return
	}

	c.emit(Record{Kind: RecTick, Node: it.node, Peer: -1})
	c.ev = Event{Kind: Tick}
	c.step(it.node, &c.ev)
}

// applyEffect carries out one effect of node n.
func (c *Cluster) applyEffect(n int, e *Effect) {
	nd := &c.nodes[n]
	r := Record{Node: n, Peer: -1, Index: e.Index, Term: e.Term, Data: e.Data}
	switch e.Kind {
	case Send:
		c.send(n, e)
		return
	case Save:
		nd.stats.Saves++
		nd.disk = Disk{State: e.Data, Snapshot: e.More}
		r.Kind, r.More = RecSave, e.More
	case WriteAhead:
		nd.stats.Saves++
		nd.disk.WAL = append(nd.disk.WAL, e.Data)
		r.Kind = RecWriteAhead
	case Apply:
		nd.stats.Applied++
		r.Kind = RecApply
		r.Flag = e.Flag
	case ApplySnapshot:
		r.Kind = RecApplySnapshot
		r.Flag = e.Flag
	case Respond:
		r.Kind = RecRespond
		r.ID = e.ID
		r.Flag = e.Flag
		c.emit(r)
		if q, ok := c.reqs[e.ID]; ok && q.node == n && q.incarnation == nd.incarnation {
			delete(c.reqs, e.ID)
			q.done(e)
		}
		return
	case Observe:
		before := nd.status
		nd.status = e.Status
		if e.Status.Term > before.Term {
			c.deliverDelayed(n, NewTerm)
		}
		if e.Status.Role == Leader && before.Role != Leader {
			c.deliverDelayed(n, Elected)
		}
		r.Kind = RecObserve
		r.Status = &e.Status
	case LogWrite:
		r.Kind = RecLogWrite
		r.Entries = e.Entries
	case LogCompact:
		r.Kind = RecLogCompact
	case Print:
		r.Kind = RecPrint
		r.Flag = e.Flag
	case Note:
		r.Kind, r.Name = RecNote, e.Text
	case Busy:
		r.Kind, r.Name = RecBusy, e.Text
	case Fault:
		r.Kind = RecFault
		r.Name = e.Text
		c.emit(r)
		c.stopNode(n)
		return
	default:
		panic(fmt.Sprintf("sim: node %d: unknown effect kind %d", n, e.Kind))
	}
	c.emit(r)
}

// Next returns the time of the next event, or Never.
func (c *Cluster) Next() Time {
	if len(c.q.heap) == 0 {
		return Never
	}
	return c.q.heap[0].at
}

// Step processes the next event and reports whether there was one.
func (c *Cluster) Step() bool {
	if len(c.q.heap) == 0 {
		return false
	}

	it := c.q.pop()
	c.now = it.at
	switch it.kind {
	case qMessage:
		c.deliver(&it)
	case qCallFailed:
		c.deliverCallFailure(&it)
	case qTimer:
		c.handleTimer(&it)
	case qBoot:
		if nd := &c.nodes[it.node]; nd.booting && nd.incarnation == it.incarnation {
			c.boot(it.node)
		}
	case qFunc:
		it.fn()
	}
	return true
}

// RunUntil processes all events up to and including time t.
func (c *Cluster) RunUntil(t Time) {
	for c.Next() <= t {
		c.Step()
	}
	c.now = max(c.now, t)
}

// SkipTo moves the clock forward to time t without processing any event. If an event is due before t, the clock moves
// only to that event's time.
func (c *Cluster) SkipTo(t Time) { c.now = max(c.now, min(t, c.Next())) }

// Close stops all servers and frees their resources. The cluster cannot be used afterwards.
func (c *Cluster) Close() {
	for i := range c.nodes {
		if s := c.nodes[i].server; s != nil {
			s.Close()
			c.nodes[i].server = nil
			c.nodes[i].up = false
		}
	}
}

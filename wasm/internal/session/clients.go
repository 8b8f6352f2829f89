package session

// This file checks that clients read no stale values, and executes the actions that start client operations.

import (
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/action"
)

// A readChecker checks Fresh Reads for the clients' operations, and reports the first get that is certainly stale. If
// several writes stored the same value, a get of that value is stale only if all of these writes were overwritten.
type readChecker struct {
	servers  int
	running  map[uint64]op       // the operations in progress, by ID
	writes   map[string][]*write // all writes so far, by key
	reported bool
	pending  []sim.Record // violations that takeViolations has not returned yet
}

// An op is a client operation in progress.
type op struct {
	client  int
	verb    string
	key     string
	invoked sim.Time
	write   *write // nil unless the operation changes a key
}

// A write is an operation that changes one key: "put", "add" or "write".
type write struct {
	client int
	value  string
	// valueKnownAt is the time from which the field value is valid. An add reveals its sum only when it returns, so a
	// get that started before then may read any number.
	valueKnownAt sim.Time
	invoked      sim.Time
	// visibleAt is the earliest time by which the write is known to have taken effect: either the operation succeeded,
	// or a get returned the written value. Until then, visibleAt is sim.Never.
	visibleAt sim.Time
}

// mayHaveStored reports whether w can be the source of the value that the get operation o returned.
func (w *write) mayHaveStored(o *op, value string) bool {
	if o.invoked < w.valueKnownAt {
		_, err := strconv.Atoi(value)
		return err == nil
	}
	return w.value == value
}

func newReadChecker(servers int) *readChecker {
	return &readChecker{servers: servers, running: map[uint64]op{}, writes: map[string][]*write{}}
}

// takeViolations returns the violations since the last call.
func (c *readChecker) takeViolations() []sim.Record {
	violations := c.pending
	c.pending = nil
	return violations
}

// Watch implements sim.Watcher.
func (c *readChecker) Watch(r *sim.Record) {
	switch r.Kind {
	case sim.RecInvoke:
		c.onInvoke(r)
	case sim.RecReturn:
		c.onReturn(r)
	}
}

// onInvoke records the start of an operation. labs/lessons/FORMAT.md lists the operations and their results.
func (c *readChecker) onInvoke(r *sim.Record) {
	first, rest, _ := strings.Cut(string(r.Data), " ")
	o := op{client: r.Peer, verb: r.Name, key: first, invoked: r.T}
	switch o.verb {
	case "put":
		o.write = &write{value: rest}
	case "add":
		o.write = &write{valueKnownAt: sim.Never}
	case "write":
		// "write VALUE" always sets the same key.
		o.key = "file"
		o.write = &write{value: first}
	}
	c.running[r.ID] = o

	if w := o.write; w != nil {
		w.client = o.client
		w.invoked = o.invoked
		w.visibleAt = sim.Never
		c.writes[o.key] = append(c.writes[o.key], w)
	}
}

// onReturn records the result of a write, or checks the result of a get.
func (c *readChecker) onReturn(r *sim.Record) {
	o := c.running[r.ID]
	delete(c.running, r.ID)
	result := string(r.Data)

	switch o.verb {
	case "get":
		c.checkGet(&o, result, r.T)
	case "add":
		o.write.value = result
		o.write.valueKnownAt = r.T
		o.write.visibleAt = min(o.write.visibleAt, r.T)
	case "put", "write":
		// A refused write doesn't make older values stale. It stays in c.writes, though: if the servers don't detect
		// retries, an earlier attempt may have stored its value.
		if result != "refused" {
			o.write.visibleAt = min(o.write.visibleAt, r.T)
		}
	}
}

// checkGet checks the get operation o, which returned the given value at time t.
func (c *readChecker) checkGet(o *op, value string, t sim.Time) {
	// Find the writes that could have stored the value. Every key starts out empty, which counts as a write before time
	// 0.
	sources := []*write{{client: -1, invoked: -1, visibleAt: -1}}
	if value != "" {
		sources = nil
	}
	for _, w := range c.writes[o.key] {
		if w.mayHaveStored(o, value) {
			sources = append(sources, w)
		}
	}

	// The read is fresh if at least one of these writes may still have been current.
	var newer *write
	for _, w := range sources {
		later := c.findOverwrite(o, w)
		if later == nil {
			if len(sources) == 1 && w.client >= 0 {
				// Only this write can have stored the value, so it must have taken effect by now.
				w.visibleAt = min(w.visibleAt, t)
			}
			return
		}
		newer = later
	}

	if c.reported {
		return
	}
	c.reported = true
	peer := -1
	if newer != nil {
		peer = newer.client
	}
	c.pending = append(c.pending, sim.Record{Kind: sim.RecViolation, Node: o.client, Peer: peer,
		Name: string(check.FreshReads)})
}

// findOverwrite returns a write that certainly overwrote `old` before the get operation o started. It returns nil if
// there is none.
func (c *readChecker) findOverwrite(o *op, old *write) *write {
	for _, w := range c.writes[o.key] {
		if old.visibleAt < w.invoked && w.visibleAt < o.invoked {
			return w
		}
	}
	return nil
}

// workKeys lists the keys of the random puts and gets that the action "work" starts.
var workKeys = [...]string{"x", "y"}

// workStream is the number of the sim.RNG stream from which the action "work" draws its operations.
const workStream = 3

// startWork executes the action "work", which makes client c repeat random puts and gets. The parameter `every` is the
// pause between two operations. Each call cancels the client's previous loop. If `every` is 0, no new loop starts.
func (s *Session) startWork(c int, every sim.Time) {
	s.workGeneration[c]++
	if every > 0 {
		s.continueWork(c, s.workGeneration[c], every)
	}
}

// continueWork starts the client's next random operation, unless a later call of startWork canceled this loop.
func (s *Session) continueWork(c, generation int, every sim.Time) {
	if s.workGeneration[c] != generation {
		return
	}

	again := func() { s.cluster.At(s.cluster.Now()+every, func() { s.continueWork(c, generation, every) }) }
	verb := "get"
	arg := workKeys[s.rng.N(int64(len(workKeys)))]
	if s.rng.Chance(0.5) {
		// The value, such as "c1.7", includes the operation's ID and so is unique.
		verb = "put"
		arg += " " + strings.ToLower(s.script.nameOf(c)) + "." + strconv.FormatUint(s.lastOp+1, 10)
	}

	started := s.invoke(c, verb, arg, -1, again)
	if !started {
		// The client is busy with another operation, such as one that the learner started.
		again()
	}
}

// startOperation executes the action "client". nodes[0] is the client, and the optional nodes[1] is the server to
// contact first.
func (s *Session) startOperation(nodes []int, a action.Action) error {
	firstServer := -1
	if len(nodes) > 1 {
		firstServer = nodes[1]
	}
	if !s.invoke(nodes[0], a.Name, strings.Join(a.Args, " "), firstServer, nil) {
		return refuse(ClientBusy, "this client's operation is still in progress")
	}
	return nil
}

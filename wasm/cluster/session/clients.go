package session

// This file checks that clients read no stale values, and executes the actions that start client operations.

import (
	"errors"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/sim"
	"github.com/raftlab/raftlab/internal/action"
)

// FreshReads is the property that a get never returns a value that was already overwritten when the get started. It is
// the part of linearizability that breaks when, for example, a deposed leader answers a read.
const FreshReads check.Property = "Fresh Reads"

// A readChecker checks FreshReads for the clients' puts and gets, and reports the first get that is certainly stale.
// If several puts wrote the same value, a get of that value is stale only if all of these puts were overwritten.
type readChecker struct {
	servers  int
	running  map[uint64]op     // the operations in progress, by ID
	puts     map[string][]*put // all puts so far, by key
	reported bool
	pending  []sim.Record // violations that takeViolations has not returned yet
}

// An op is a client operation in progress.
type op struct {
	client  int
	verb    string
	key     string
	invoked sim.Time
	put     *put // nil unless verb is "put"
}

// A put is a write of one key. visibleAt is the earliest time by which the write is known to have taken effect: either
// the put returned, or a get returned the written value. Until then, visibleAt is sim.Never.
type put struct {
	client             int
	value              string
	invoked, visibleAt sim.Time
}

func newReadChecker(servers int) *readChecker {
	return &readChecker{servers: servers, running: map[uint64]op{}, puts: map[string][]*put{}}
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
		key, value, _ := strings.Cut(string(r.Data), " ")
		o := op{client: r.Peer, verb: r.Name, key: key, invoked: r.T}
		if o.verb == "put" {
			o.put = &put{client: r.Peer, value: value, invoked: r.T, visibleAt: sim.Never}
			c.puts[key] = append(c.puts[key], o.put)
		}
		c.running[r.ID] = o
	case sim.RecReturn:
		o, ok := c.running[r.ID]
		delete(c.running, r.ID)
		switch {
		case !ok:
		case o.put != nil:
			o.put.visibleAt = min(o.put.visibleAt, r.T)
		case o.verb == "get":
			c.checkGet(&o, string(r.Data), r.T)
		}
	}
}

// checkGet checks the get operation o, which returned the given value at time t.
func (c *readChecker) checkGet(o *op, value string, t sim.Time) {
	// Find the puts that could have written the value. Every key starts out empty, which counts as a put before time
	// 0.
	sources := []*put{{client: -1, invoked: -1, visibleAt: -1}}
	if value != "" {
		sources = nil
	}
	for _, p := range c.puts[o.key] {
		if p.value == value {
			sources = append(sources, p)
		}
	}

	// The read is fresh if at least one of these puts may still have been current.
	var newer *put
	for _, p := range sources {
		later := c.findOverwrite(o, p)
		if later == nil {
			if len(sources) == 1 && p.client >= 0 {
				// Only this put can have written the value, so the put must have taken effect by now.
				p.visibleAt = min(p.visibleAt, t)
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
		Name: string(FreshReads)})
}

// findOverwrite returns a put that certainly overwrote the put p before the get operation o started. It returns nil if
// there is none.
func (c *readChecker) findOverwrite(o *op, p *put) *put {
	for _, w := range c.puts[o.key] {
		if p.visibleAt < w.invoked && w.visibleAt < o.invoked {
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
		return errors.New("this client's operation is still in progress")
	}
	return nil
}

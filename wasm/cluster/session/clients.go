package session

import (
	"errors"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/sim"
	"github.com/raftlab/raftlab/internal/action"
)

// FreshReads is the part of linearizability that breaks when a server must not answer reads but
// does: a get must not return a value that was already replaced when the get started.
const FreshReads check.Property = "Fresh Reads"

// readChecker checks FreshReads for the clients' puts and gets. It reports nothing if it is not sure.
// If a value was put twice, it assumes the later put.
type readChecker struct {
	servers  int
	running  map[uint64]op // operations that have not returned
	puts     map[string][]*put
	reported bool
	pending  []sim.Record
}

type op struct {
	client  int
	verb    string
	key     string
	invoked sim.Time
	put     *put
}

// put is a write. All gets that start after since must see it, because it had returned by then,
// or a get had returned its value.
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

// checkGet checks a get that returned value at time t.
func (c *readChecker) checkGet(o *op, value string, t sim.Time) {
	// Every key begins with the empty value, written before time itself.
	sources := []*put{{client: -1, invoked: -1, visibleAt: -1}}
	if value != "" {
		sources = nil
	}
	for _, p := range c.puts[o.key] {
		if p.value == value {
			sources = append(sources, p)
		}
	}
	var newer *put
	for _, p := range sources {
		later := c.findOverwrite(o, p)
		if later == nil {
			if len(sources) == 1 && p.client >= 0 {
				p.visibleAt = min(p.visibleAt, t) // this put has been seen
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

// findOverwrite returns a put that surely happened after p and before o, or nil.
func (c *readChecker) findOverwrite(o *op, p *put) *put {
	for _, w := range c.puts[o.key] {
		if p.visibleAt < w.invoked && w.visibleAt < o.invoked {
			return w
		}
	}
	return nil
}

// workKeys contains the keys that clients use when they work alone. workStream is the stream of
// their random numbers.
var workKeys = [...]string{"x", "y"}

const workStream = 3

// startWork makes a client repeat random puts and gets, with a pause between them. A pause of 0 ends
// that.
func (s *Session) startWork(c int, every sim.Time) {
	s.workGeneration[c]++
	if every > 0 {
		s.continueWork(c, s.workGeneration[c], every)
	}
}

// continueWork starts the client's next operation, unless startWork was called again.
func (s *Session) continueWork(c, generation int, every sim.Time) {
	if s.workGeneration[c] != generation {
		return
	}
	again := func() { s.cluster.At(s.cluster.Now()+every, func() { s.continueWork(c, generation, every) }) }
	verb := "get"
	arg := workKeys[s.rng.N(int64(len(workKeys)))]
	if s.rng.Chance(0.5) {
		verb, arg = "put", arg+" "+strings.ToLower(s.script.nameOf(c))+"."+strconv.FormatUint(s.lastOp+1, 10)
	}
	if !s.invoke(c, verb, arg, -1, again) {
		again() // the client is still busy with an operation of the learner
	}
}

// startOperation makes a client start an operation. nodes has the client, and may have the server to ask first.
func (s *Session) startOperation(nodes []int, a action.Action) error {
	firstServer := -1
	if len(nodes) > 1 {
		firstServer = nodes[1]
	}
	if !s.invoke(nodes[0], a.Name, strings.Join(a.Args, " "), firstServer, nil) {
		return errors.New("this client's operation is still under way")
	}
	return nil
}

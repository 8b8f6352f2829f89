package observer

import (
	"cmp"
	"slices"

	"github.com/raftlab/raftlab/internal/protocol/schema"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/request"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// This file measures how well the lab's tests cover the Raft protocol. A test for each known bug would miss the
// unknown bugs, so we count how often the tests reach each coverage point. A coverage point is a case that a server
// must handle, and is identified by a text such as "RequestVote of a newer term to a leader".
//
// The traces must come from a correct server whose log contains only the commands from Start, and no no-op entries.

// These words are combined into names such as "RequestVote of a newer term to a leader". termOrder and indexOrder are
// indexed by 1 + cmp.Compare(the request's value, the receiver's value).
var (
	rpcNames = map[schema.Kind]string{
		schema.Vote: "RequestVote", schema.Append: "AppendEntries", schema.Snapshot: "InstallSnapshot",
	}
	termOrder  = []string{"an older term", "the same term", "a newer term"}
	indexOrder = []string{"a shorter log", "an equally long log", "a longer log"}
	roles      = []string{"a follower", "a candidate", "a leader"}
	callers    = []string{"Snapshot", "Start", "a handler", "a reply", "the applier"} // must be sorted
)

const (
	lateSuffix    = ", late"           // the message was overtaken by a later one, or is a duplicate
	restartSuffix = ", then a restart" // the receiver crashed before its next request arrived
)

// CoveragePoints returns the names of all coverage points. They are the externally visible cases of Figures 2 and 13 of
// the Raft paper, and the pairs of calls that can run concurrently in a server, such as "Start meets a handler".
func CoveragePoints() (list []string) {
	// add appends every combination of one string from each list. For example, {"a", "b"} and {"1", "2"} give a1, a2,
	// b1 and b2.
	add := func(factors ...[]string) {
		product := []string{""}
		for _, factor := range factors {
			var longer []string
			for _, head := range product {
				for _, tail := range factor {
					longer = append(longer, head+tail)
				}
			}
			product = longer
		}
		list = append(list, product...)
	}

	type of = []string
	rpcs := of{"RequestVote", "AppendEntries", "InstallSnapshot"}
	add(rpcs, of{" of "}, termOrder, of{" to "}, roles)
	add(of{"RequestVote with "}, indexOrder, of{" that ends in "}, termOrder)
	add(of{"RequestVote with the vote "}, of{"free", "given to the sender", "given to another"}, of{"", lateSuffix})
	add(of{"heartbeat ", "entries "}, of{
		"from inside the snapshot", "from the end of the snapshot", "after a gap", "after a conflict",
		"up to the end of the log", "up to the middle of the log",
	}, of{"", lateSuffix})
	add(of{"entries "}, of{"that extend the log", "that replace others"}, of{"", lateSuffix, restartSuffix})
	add(of{"snapshot "}, of{"older than the receiver's", "equal to the receiver's"}, of{"", lateSuffix})
	add(of{"snapshot "}, of{
		"after a gap", "after a conflict", "up to the end of the log", "up to the middle of the log",
	}, of{"", lateSuffix, restartSuffix})
	add(of{"RequestVote with the vote free" + restartSuffix})
	add(of{"reply to "}, rpcs, of{
		" with a newer term", " from an earlier term", " from an earlier time in the same role", " in its term",
	})
	add(of{"reply to AppendEntries that "}, of{"confirms", "refuses"}, of{"", lateSuffix})
	for i, a := range callers {
		add(of{a + " meets "}, callers[i:])
	}

	impossible := of{
		"AppendEntries of the same term to a leader", "InstallSnapshot of the same term to a leader",
		"Snapshot meets Snapshot", "the applier meets the applier",
	}
	return slices.DeleteFunc(list, func(s string) bool { return slices.Contains(impossible, s) })
}

// A coverageCounter counts how often one run reaches each coverage point, which is a case of the protocol such as
// "entries after a conflict".
type coverageCounter struct {
	*Observer
	counts map[string]int
	// highestIDs is the highest message ID that arrived on each link. The key is the sender, the receiver, and 0 for
	// requests or 1 for replies.
	highestIDs     map[[3]int]uint64
	candidateTerms map[int]int64    // the term in which each server is a candidate, or 0
	lastPoints     map[int][]string // the coverage points of the last request that each server received
}

// CountCoverage increments counts[name] each time a trace reaches the coverage point with that name. The parameter
// `switches` tells whether the run switched goroutines at every lock. Only then are pairs of concurrent calls counted.
func CountCoverage(t *sim.Trace, switches bool, counts map[string]int) {
	c := coverageCounter{
		Observer:       New(t.Header.Servers, nil),
		counts:         counts,
		highestIDs:     map[[3]int]uint64{},
		candidateTerms: map[int]int64{},
		lastPoints:     map[int][]string{},
	}

	for i := range t.Records {
		r := &t.Records[i]
		if r.Kind == sim.RecReceive {
			c.countArrival(r)
		}
		c.Watch(r)
		switch {
		case r.Kind == sim.RecSend && !c.isReply(r.ID):
			if q := c.calls.Of(r.ID).Request(); q.Kind == schema.Vote {
				c.candidateTerms[r.Node] = q.Term.Or(0)
			}
		case r.Kind == sim.RecCrash:
			for _, point := range c.lastPoints[r.Node] {
				counts[point+restartSuffix]++
			}
			c.lastPoints[r.Node] = nil
			c.candidateTerms[r.Node] = 0
		}
	}

	if switches {
		c.countConcurrentCalls(t.Records)
	}
}

func (c *coverageCounter) isReply(id uint64) bool {
	call := c.calls.Of(id)
	return call == nil || call.Answered > 0
}

func (c *coverageCounter) role(n int) string {
	switch s := &c.servers[n]; {
	case s.leads:
		return roles[2]
	case s.term > 0 && c.candidateTerms[n] == s.term:
		return roles[1]
	}
	return roles[0]
}

// countArrival counts the protocol cases (coverage points) that an arriving message exercises.
func (c *coverageCounter) countArrival(r *sim.Record) {
	var found []string
	link := [3]int{r.Peer, r.Node}
	switch call := c.calls.Of(r.ID); {
	case call == nil:
	case call.Answered > 0: // the message is a reply
		found = c.classifyReply(call)
		link[2] = 1 // replies are tracked separately from requests
	default:
		found = c.classifyRequest(r.Node, r.Peer, call.Request())
		c.lastPoints[r.Node] = found
	}

	for _, point := range found {
		c.counts[point]++
		if r.ID <= c.highestIDs[link] {
			c.counts[point+lateSuffix]++
		}
	}
	c.highestIDs[link] = max(c.highestIDs[link], r.ID)
}

// classifyReply returns the names of the cases that a reply falls under, such as "reply to RequestVote with a newer
// term". They depend on the caller's current term and role.
func (c *coverageCounter) classifyReply(call *schema.Call) []string {
	caller := call.From
	q := call.Request()
	name := "reply to " + rpcNames[q.Kind]
	term := c.servers[caller].term
	// The request was sent by a leader (roles[2]) or, if it asks for a vote, by a candidate (roles[1]).
	sender := roles[2]
	if q.Kind == schema.Vote {
		sender = roles[1]
	}

	switch {
	case call.Reply().Term.Above(term):
		return []string{name + " with a newer term"}
	case q.Term.Below(term) && c.role(caller) == sender:
		return []string{name + " from an earlier time in the same role"}
	case q.Term.Below(term):
		return []string{name + " from an earlier term"}
	case call.Accepted() && call.Reply().AnswerName != "":
		return []string{name + " in its term", name + " that confirms"}
	}
	return []string{name + " in its term", name + " that refuses"}
}

// classifyRequest returns the names of the cases that a request falls under, such as "RequestVote of a newer term to a
// leader". They depend on the receiver's current state.
func (c *coverageCounter) classifyRequest(receiver, from int, q *schema.Request) []string {
	s := &c.servers[receiver]
	term := q.Term.Or(0)
	found := []string{rpcNames[q.Kind] + " of " + termOrder[1+cmp.Compare(term, s.term)] + " to " + c.role(receiver)}
	if q.Kind == schema.Unknown || q.Term.Below(s.term) {
		return found
	}
	if q.Kind != schema.Vote {
		c.candidateTerms[receiver] = 0
		return append(found, c.compareLogs(&s.disk, q)...)
	}

	switch v, voted := s.votes[term]; {
	case voted && v.candidate == from:
		return append(found, "RequestVote with the vote given to the sender")
	case voted || c.candidateTerms[receiver] == term:
		return append(found, "RequestVote with the vote given to another")
	}

	end := s.disk.lastIndex()
	length := indexOrder[1+cmp.Compare(q.Index.Or(0), end)]
	lastTerm := termOrder[1+cmp.Compare(q.LogTerm.Or(0), c.termAt(&s.disk, end))]
	return append(found, "RequestVote with the vote free", "RequestVote with "+length+" that ends in "+lastTerm)
}

// lastIndex returns the index of the last entry.
func (d *disk) lastIndex() int64 { return d.snapshot + int64(len(d.entries)) }

// termAt returns the term of the entry at index in the log or snapshot of d, or 0 if it is unknown.
func (c *coverageCounter) termAt(d *disk, index int64) int64 {
	if index > d.snapshot {
		return d.Entries[len(d.Entries)-1-int(d.lastIndex()-index)].Term
	}
	if e := c.applied[index]; e != nil {
		return e.term
	}
	return 0
}

// compareLogs returns the coverage points that describe how an AppendEntries or InstallSnapshot request fits the
// receiver's saved log, such as "entries after a conflict".
func (c *coverageCounter) compareLogs(d *disk, q *schema.Request) (found []string) {
	what := "heartbeat "
	prev := q.Index.Or(0)
	if len(q.Entries) > 0 {
		what = "entries "
	}
	switch {
	case q.Kind == schema.Snapshot && prev < d.snapshot:
		return []string{"snapshot older than the receiver's"}
	case q.Kind == schema.Snapshot && prev == d.snapshot:
		return []string{"snapshot equal to the receiver's"}
	case q.Kind == schema.Snapshot:
		what = "snapshot "
	case prev < d.snapshot:
		found = []string{what + "from inside the snapshot"}
	case prev == d.snapshot && prev > 0:
		found = []string{what + "from the end of the snapshot"}
	}

	differs := func(index, term int64) bool {
		return index > d.snapshot && index <= d.lastIndex() && c.termAt(d, index) != term
	}
	switch {
	case prev > d.lastIndex():
		return append(found, what+"after a gap")
	case differs(prev, q.LogTerm.Or(0)):
		return append(found, what+"after a conflict")
	}
	for i, e := range q.Entries {
		if differs(prev+1+int64(i), e.Term) {
			return append(found, what+"that replace others")
		}
	}

	ends := []string{"up to the middle of the log", "up to the end of the log", "that extend the log"}
	return append(found, what+ends[1+cmp.Compare(q.End().Or(0), d.lastIndex())])
}

// countConcurrentCalls counts the pairs of calls that run concurrently in a server. Calls are concurrent if the server
// handles them in one step: they arrive at the same virtual time, before any of them has an effect such as a send or a
// save. The applier is the goroutine that sends on applyCh. It counts as one more call if it applies an entry in that
// step.
func (c *coverageCounter) countConcurrentCalls(records []sim.Record) {
	var first sim.Record // the first record of the current step
	var calls []string   // the calls in the current step
	running := false     // the current step already had an effect
	applied := uint64(0)
	for _, r := range records {
		if r.Node < 0 {
			continue
		}

		call := ""
		switch {
		case r.Kind == sim.RecReceive && c.isReply(r.ID):
			call = "a reply"
		case r.Kind == sim.RecReceive:
			call = "a handler"
		case request.Start.Is(r.Name):
			call = "Start"
		case request.Snapshot.Is(r.Name):
			call = "Snapshot"
		}

		sameMoment := r.T == first.T && r.Node == first.Node
		if !sameMoment || (running && call != "") {
			first = r
			calls = nil
			running = false
		}
		running = running || (r.Kind >= sim.RecSend && r.Kind <= sim.RecBusy)

		if r.Kind == sim.RecApply && len(calls) > 0 {
			call = "the applier"
			applied = r.Index
		}
		if d, err := wire.ParseDigest(r.More); err == nil && d.Index == applied && slices.Contains(calls, "the applier") {
			call = "Snapshot" // the service took a snapshot of the entry that was just applied
		}

		if call != "" {
			for _, other := range calls {
				c.counts[min(call, other)+" meets "+max(call, other)]++
			}
			calls = append(calls, call)
		}
	}
}

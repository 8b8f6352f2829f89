package acceptance

// This file answers questions about the events and messages in the trace of a failed run, such as how many votes a
// candidate received. The checks in sentences*_test.go use the answers to verify the sentences in a report.

import (
	"cmp"
	"encoding/hex"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/protocol/payload"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// A failedRun is the trace of a run up to its failure. Its methods recognize messages and variables by the fixed names
// that our test programs use, such as PrevLogIndex. That keeps them independent of the grader, which has to infer what
// each name means.
type failedRun struct {
	servers  int        // the number of servers; node IDs from this number up are clients
	end      sim.Time   // the time of the failure
	stack    string     // the held locks and stack traces in the failure
	dumps    []sim.Time // the times of all requests for stack traces, including those after the failure
	types    *payload.Types
	sources  []submission.SourceFile
	events   []*runEvent
	messages []*rpcMessage

	// readStates repeats the run, and returns the variables of all servers for a time interval. The result has each
	// server's state just before the interval, and its state after each event that it handles within the interval.
	readStates func(cachedFrom, cachedTo sim.Time) []*serverState
	// cachedStates is the result of readStates for the interval from cachedFrom to cachedTo.
	cachedStates         []*serverState
	cachedFrom, cachedTo sim.Time
}

// A runEvent is a record of the trace, with its index in failedRun.events.
type runEvent struct {
	sim.Record
	position int
}

// An rpcMessage is a request or a reply.
type rpcMessage struct {
	*runEvent        // the event that sent the message from Node to Peer
	method    string // such as "RequestVote", without the prefix "Raft."
	fields    []payload.Field
	request   *rpcMessage // the request that this reply answers; nil in a request
	arrivals  []sim.Time  // the delivery times: none if the message was lost, several if it was duplicated
}

func newFailedRun(trace *sim.Trace, end sim.Time, stack string) (*failedRun, error) {
	types, _, err := payload.ParseModule(trace.Header.Types)
	r := &failedRun{servers: trace.Header.Servers, end: end, stack: stack, types: types}
	for _, record := range trace.Records {
		if record.Kind == sim.RecRequest && record.Name == "dump" {
			r.dumps = append(r.dumps, record.T)
		}
	}

	byID := map[uint64]*rpcMessage{}
	for position, record := range trace.Records {
		if record.Kind == sim.RecViolation || record.T > end {
			break
		}
		e := &runEvent{record, position}
		r.events = append(r.events, e)
		switch e.Kind {
		case sim.RecSend:
			m := &rpcMessage{runEvent: e}
			_, m.method, _ = strings.Cut(e.Name, ".")
			if values, _ := types.Values(e.Data); len(values) == 1 {
				m.fields = values[0].Fields
			}
			// A RecSend record uses its field Term to distinguish requests from replies. For a reply, Call is the ID
			// of the request.
			if e.MsgKind() == sim.MsgReply {
				m.request = byID[e.Call]
			}
			byID[e.ID] = m
			r.messages = append(r.messages, m)
		case sim.RecReceive:
			byID[e.ID].arrivals = append(byID[e.ID].arrivals, e.T)
		}
	}
	return r, err
}

// filter returns the matching elements, or nil if there are none.
func filter[T any](all []T, match func(T) bool) (some []T) {
	for _, x := range all {
		if match(x) {
			some = append(some, x)
		}
	}
	return some
}

// findLast returns the last matching element, or nil.
func findLast[T any](all []*T, match func(*T) bool) *T {
	for _, x := range slices.Backward(all) {
		if match(x) {
			return x
		}
	}
	return nil
}

// findFirst returns the first matching element, or nil.
func findFirst[T any](all []*T, match func(*T) bool) *T {
	if i := slices.IndexFunc(all, match); i >= 0 {
		return all[i]
	}
	return nil
}

// field returns the value of a message field that may have any of the given names. If there is no such field, it
// returns the zero Value, whose Kind is empty.
func (m *rpcMessage) field(names ...string) payload.Value {
	for _, f := range m.fields {
		if slices.Contains(names, f.Name) {
			return f.Value
		}
	}
	return payload.Value{}
}

func (m *rpcMessage) number(names ...string) int {
	n, _ := strconv.Atoi(m.field(names...).Text)
	return n
}

// hasValue reports whether the message has a field with this name and value.
func (m *rpcMessage) hasValue(name string, value int) bool {
	return m.field(name).Text == strconv.Itoa(value)
}

func (m *rpcMessage) term() int       { return m.number("Term") }
func (m *rpcMessage) commit() int     { return m.number("LeaderCommit", "Commit") }
func (m *rpcMessage) isVoteRPC() bool { return m.method == "RequestVote" }

// fromLeader reports whether the message is a request that only leaders send.
func (m *rpcMessage) fromLeader() bool {
	return m.request == nil && (m.method == "AppendEntries" || m.method == "InstallSnapshot")
}

// index returns the log index that a request refers to: PrevLogIndex in AppendEntries, LastLogIndex in RequestVote,
// and LastIncludedIndex in InstallSnapshot.
func (m *rpcMessage) index() int {
	return m.number("PrevLogIndex", "PrevIndex", "LastLogIndex", "LastIndex", "LastIncludedIndex")
}

// logTerm returns the term of the log entry that a request refers to: PrevLogTerm in AppendEntries, LastLogTerm in
// RequestVote, and LastIncludedTerm in InstallSnapshot.
func (m *rpcMessage) logTerm() int {
	return m.number("PrevLogTerm", "PrevTerm", "LastLogTerm", "LastTerm", "LastIncludedTerm")
}

// log returns the entries of a request.
func (m *rpcMessage) log() serverLog {
	return serverLog{m.index(), decodedEntries(m.field("Entries"))}
}

// accepts reports whether the message is a positive reply: a granted vote, or a successful AppendEntries or
// InstallSnapshot.
func (m *rpcMessage) accepts() bool {
	if m.request == nil {
		return false
	}
	if yes := m.field("VoteGranted", "Granted", "Success", "Installed"); yes.Kind != "" {
		return yes.Text == "true"
	}
	return m.method == "InstallSnapshot" && m.term() <= m.request.term()
}

func (m *rpcMessage) arrivedBy(t sim.Time) bool { return len(m.arrivals) > 0 && m.arrivals[0] <= t }

// requestArrival must be called on a reply. It returns the time at which the corresponding request first arrived.
func (m *rpcMessage) requestArrival() sim.Time { return m.request.arrivals[0] }

func (m *rpcMessage) snapshot() []byte {
	data, _ := hex.DecodeString(m.field("Data").Text)
	return data
}

// snapshotIndex returns the last index in a snapshot, or 0 if the data is not a snapshot.
func snapshotIndex(data []byte) int {
	digest, _ := wire.ParseDigest(data)
	return int(digest.Index)
}

// eventsOf returns the events of one kind on a server.
func (r *failedRun) eventsOf(server int, kind sim.RecordKind) []*runEvent {
	return filter(r.events, func(e *runEvent) bool { return e.Node == server && e.Kind == kind })
}

// requests returns all RPC requests that a server sent.
func (r *failedRun) requests(server int) []*rpcMessage {
	return filter(r.messages, func(m *rpcMessage) bool { return m.Node == server && m.request == nil })
}

// replies returns the RPC replies that reached a server up to the given time.
func (r *failedRun) replies(server int, by sim.Time) []*rpcMessage {
	return filter(r.messages, func(m *rpcMessage) bool { return m.Peer == server && m.request != nil && m.arrivedBy(by) })
}

// incarnation returns the number of times that a server was started up to time t, or 0 if it is down at t.
func (r *failedRun) incarnation(server int, t sim.Time) int {
	last := findLast(r.events, func(e *runEvent) bool {
		return e.Node == server && e.T <= t && slices.Contains([]sim.RecordKind{sim.RecBoot, sim.RecCrash, sim.RecFault}, e.Kind)
	})
	if last == nil || last.Kind != sim.RecBoot {
		return 0
	}
	return int(last.ID)
}

func (r *failedRun) isMajority(n int) bool { return 2*n > r.servers }

// countServers returns the number of servers for which match is true.
func (r *failedRun) countServers(match func(server int) bool) (n int) {
	for server := range r.servers {
		if match(server) {
			n++
		}
	}
	return n
}

// votesOf returns the number of votes that a candidate received for a term up to the given time, including its own
// vote.
func (r *failedRun) votesOf(candidate, term int, by sim.Time) int {
	voters := map[int]bool{candidate: true}
	for _, m := range r.replies(candidate, by) {
		if m.isVoteRPC() && m.accepts() && m.request.term() == term {
			voters[m.Node] = true
		}
	}
	return len(voters)
}

func (r *failedRun) hasWon(candidate, term int, by sim.Time) bool {
	return r.isMajority(r.votesOf(candidate, term, by))
}

// findVote returns the first message in which the voter votes for the candidate in a term, or nil. A candidate's
// RequestVote counts as its vote for itself.
func (r *failedRun) findVote(voter, candidate, term int) *rpcMessage {
	return findFirst(r.messages, func(m *rpcMessage) bool {
		if m.Node != voter || !m.isVoteRPC() {
			return false
		}
		if m.request == nil {
			return candidate == voter && m.term() == term
		}
		return m.Peer == candidate && m.accepts() && m.request.term() == term
	})
}

// confirmations returns the follower's successful replies to the AppendEntries and InstallSnapshot requests that the
// leader sent in a term. Only replies that reached the leader up to the given time count.
func (r *failedRun) confirmations(leader, follower, term int, by sim.Time) []*rpcMessage {
	return filter(r.replies(leader, by), func(m *rpcMessage) bool {
		return m.Node == follower && m.request.fromLeader() && m.request.term() == term && m.accepts()
	})
}

// confirmedIndex returns the highest log index that the follower acknowledged to the leader in a term, up to the given
// time.
func (r *failedRun) confirmedIndex(leader, follower, term int, by sim.Time) (index int) {
	for _, m := range r.confirmations(leader, follower, term, by) {
		index = max(index, m.request.log().last())
	}
	return index
}

// mayCommit reports whether Raft allows the leader to commit a log index at the given time. A majority must have
// acknowledged an entry of the leader's own term, at that index or a later one (§5.4.2 of the Raft paper).
func (r *failedRun) mayCommit(leader, term, index int, by sim.Time) bool {
	ownEntry := func(m *rpcMessage) bool {
		l := m.request.log()
		return l.last() >= index && cmp.Or(l.at(l.last()).term, m.request.logTerm()) == term
	}
	return r.isMajority(r.countServers(func(s int) bool {
		return s == leader || slices.ContainsFunc(r.confirmations(leader, s, term, by), ownEntry)
	}))
}

// startOf takes the event in which a server's Start method returns, and finds the event in which Start was called. It
// returns nil if `answer` is the return of another method.
func (r *failedRun) startOf(answer *runEvent) *runEvent {
	return findFirst(r.eventsOf(answer.Node, sim.RecRequest), func(e *runEvent) bool {
		return e.ID == answer.ID && e.Name == "start"
	})
}

// startedEntries returns the entries for which Start returned this index. Leaders of different terms can each return
// the same index.
func (r *failedRun) startedEntries(index int) (entries []serverEntry) {
	for _, e := range r.events {
		// In the result of Start, Flag is isLeader.
		if e.Kind != sim.RecRespond || int(e.Index) != index || !e.Flag {
			continue
		}
		if call := r.startOf(e); call != nil {
			entries = append(entries, serverEntry{int(e.Term), commandIn(call)})
		}
	}
	return entries
}

// appliedEntry returns the first entry that any server applied at the given index, or the zero entry if it is unknown.
func (r *failedRun) appliedEntry(index int) serverEntry {
	apply := findFirst(r.events, func(e *runEvent) bool { return e.Kind == sim.RecApply && int(e.Index) == index })
	for _, e := range r.startedEntries(index) {
		if apply != nil && e.command == commandIn(apply) {
			return e
		}
	}
	return serverEntry{}
}

// serviceIndex returns the last log index that a server delivered to its service before the event r.events[position].
// After a restart, the service begins at the index of the saved snapshot.
func (r *failedRun) serviceIndex(server, position int) (index int) {
	for _, e := range r.events[:position] {
		switch {
		case e.Node != server:
		case e.Kind == sim.RecBoot:
			index = snapshotIndex(r.disk(server, e.position).snapshot)
		case e.Kind == sim.RecApply || e.Kind == sim.RecApplySnapshot:
			index = int(e.Index)
		}
	}
	return index
}

// leaderStatus returns the first event in which GetState says that a server leads a term, or nil.
func (r *failedRun) leaderStatus(server, term int) *runEvent {
	return findFirst(r.eventsOf(server, sim.RecObserve), func(e *runEvent) bool { return e.leads(term) })
}

func (e *runEvent) leads(term int) bool {
	return e.Status.Role == sim.Leader && int(e.Status.Term) == term
}

// followsUnlock reports whether the line before a place such as "raft/raft.go:42" releases a lock.
func (r *failedRun) followsUnlock(place string) bool {
	file, number, _ := strings.Cut(place, ":")
	line, _ := strconv.Atoi(number)
	i := slices.IndexFunc(r.sources, func(f submission.SourceFile) bool { return f.Path == file })
	if i < 0 {
		return false
	}
	previous := strings.Split(string(r.sources[i].Data), "\n")[line-2]
	return strings.HasSuffix(previous, ".Unlock()") && !strings.Contains(previous, "defer")
}

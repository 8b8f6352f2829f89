package acceptance

// This file reconstructs the state of each server at any time of a failed run. The saved state is decoded from the
// trace. The state in memory is obtained by repeating the run, and parsing the server's variables from their printed
// form. The checks in sentences*_test.go use both to verify the sentences in a report.

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/internal/protocol/payload"
	"github.com/raftlab/raftlab/internal/sandbox/host"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// A serverEntry is a log entry. The zero value means that the entry is missing or unknown.
type serverEntry struct {
	term    int
	command string // the command as text, truncated by shortCommand
}

// shortCommand truncates the text of a command to 40 bytes. A long command is abbreviated differently in a decoded
// message and in a printed variable, so only the beginnings are comparable.
func shortCommand(text string) string { return text[:min(len(text), 40)] }

func commandIn(e *runEvent) string { return shortCommand(wire.CommandText(e.Data)) }

// A serverLog is a range of a Raft log. entries[0] has the index base+1.
type serverLog struct {
	base    int
	entries []serverEntry
}

func (l serverLog) last() int          { return l.base + len(l.entries) }
func (l serverLog) has(index int) bool { return l.base < index && index <= l.last() }

func (l serverLog) at(index int) serverEntry {
	if !l.has(index) {
		return serverEntry{}
	}
	return l.entries[index-l.base-1]
}

// The method `lacks` reports whether the entry with this index and term is certainly missing, because the log is too
// short or has a different term there. It returns false for an entry that is compacted or unknown.
func (l serverLog) lacks(index, term int) bool {
	found := l.at(index)
	return index > l.last() || (found != (serverEntry{}) && found.term != term)
}

func (l serverLog) hasCommand(command string) bool {
	return slices.ContainsFunc(l.entries, func(e serverEntry) bool { return e.command == command })
}

func decodedEntries(list payload.Value) (entries []serverEntry) {
	for _, e := range list.Elems {
		term, _ := strconv.Atoi(e.Fields[0].Value.Text)
		entries = append(entries, serverEntry{term, shortCommand(e.Fields[1].Value.Text)})
	}
	return entries
}

// A serverState is the Raft state of a server at one time, either on its disk or in its memory.
type serverState struct {
	time       sim.Time
	term, vote int
	serverLog
	snapshot []byte // set only for a state on disk

	// The remaining fields are set only for a state in memory.
	server, incarnation int
	leads               bool
	commit              int
	match               []int             // matchIndex, by follower
	timer               string            // changes when the election timer restarts
	variables           map[string]string // the printed value of each variable, by name
}

// disk returns the last state that a server saved before the event r.events[position].
func (r *failedRun) disk(server, position int) *serverState {
	save := findLast(r.events[:position], func(e *runEvent) bool { return e.Node == server && e.Kind == sim.RecSave })
	if save == nil {
		return &serverState{vote: -1}
	}
	s := &serverState{time: save.T, snapshot: save.More}

	// Our test servers save the term, the vote and the snapshot's last index, in this order. Some then save the
	// snapshot's last term and the log. Others save only the log, whose first entry is a placeholder for the snapshot.
	values, _ := r.types.Values(save.Data)
	if len(values) < 4 {
		return s
	}
	for i, number := range []*int{&s.term, &s.vote, &s.base} {
		*number, _ = strconv.Atoi(values[i].Text)
	}
	if values[3].Kind != "slice" {
		s.entries = decodedEntries(values[4])
	} else if all := decodedEntries(values[3]); len(all) > 0 {
		s.entries = all[1:]
	}
	return s
}

// diskAt returns the last state that a server saved at or before time t.
func (r *failedRun) diskAt(server int, t sim.Time) *serverState {
	position, _ := slices.BinarySearchFunc(r.events, t+1, func(e *runEvent, t sim.Time) int { return cmp.Compare(e.T, t) })
	return r.disk(server, position)
}

// lacksOnDisk reports whether the entry e is missing from both the log and the snapshot of the saved state s.
func (s *serverState) lacksOnDisk(index int, e serverEntry) bool {
	return index > snapshotIndex(s.snapshot) && !s.hasCommand(e.command)
}

// A stateReader captures the servers' variables while a run is repeated. Reading variables is slow, so it happens only
// in the time interval [from, to].
type stateReader struct {
	*failedRun
	from, to sim.Time
	stop     func()                 // ends the run
	running  map[int]*watchedServer // by server ID
	captured []*serverState
}

// A watchedServer wraps a simulated server. Each time the server has handled an event, the wrapper passes the server's
// variables to a stateReader.
type watchedServer struct {
	sim.Server
	reader            *stateReader
	node, incarnation int
}

// wrap returns a factory that wraps each new server in a watchedServer. Clients aren't wrapped.
func (reader *stateReader) wrap(factory sim.Factory) sim.Factory {
	return func(node, incarnation int, seed uint64) sim.Server {
		s := factory(node, incarnation, seed)
		if node >= reader.servers {
			return s
		}
		reader.running[node] = &watchedServer{s, reader, node, incarnation}
		return reader.running[node]
	}
}

func (s *watchedServer) Close() {
	delete(s.reader.running, s.node)
	s.Server.Close()
}

func (s *watchedServer) Step(now sim.Time, ev *sim.Event, fx []sim.Effect) ([]sim.Effect, sim.Time) {
	reader := s.reader
	if now >= reader.from && reader.captured == nil {
		// This is the first event at or after reader.from. Before it is handled, capture the state of every server.
		reader.captured = []*serverState{}
		for _, other := range reader.running {
			other.captureState(reader.from - 1)
		}
	}

	fx, next := s.Server.Step(now, ev, fx)
	if now > reader.to {
		reader.stop()
	} else if now >= reader.from {
		s.captureState(now)
	}
	return fx, next
}

// captureState appends the server's current variables to s.reader.captured. Until the server's Make returns, its
// variables can't be read, and nothing is appended.
func (s *watchedServer) captureState(t sim.Time) {
	variables := map[string]string{}
	for _, f := range s.Server.(host.Inspector).State() {
		// The server in testdata/variants/pure keeps all its variables in a field named s.
		variables[strings.TrimPrefix(f.Name, "s.")] = f.Value
	}
	if len(variables) > 0 {
		s.reader.captured = append(s.reader.captured, &serverState{
			server: s.node, incarnation: s.incarnation, time: t, variables: variables,
		})
	}
}

// loadStates makes cachedStates cover the time interval [from, to]. It repeats the run if necessary.
func (r *failedRun) loadStates(from, to sim.Time) {
	if r.cachedStates != nil && r.cachedFrom <= from && to <= r.cachedTo {
		return
	}
	if r.cachedStates != nil {
		from = min(from, r.cachedFrom)
		to = max(to, r.cachedTo)
	}

	// Read a little more than necessary, because the next query is usually about a nearby time.
	r.cachedFrom = from - 2*maxDelay
	r.cachedTo = to + 2*maxDelay
	r.cachedStates = r.readStates(r.cachedFrom, min(r.cachedTo, r.end))

	latest := map[int]serverLog{}
	for _, s := range r.cachedStates {
		s.parseVariables()
		s.parseLog(latest[s.server], func() serverLog { return r.diskAt(s.server, s.time).serverLog })
		latest[s.server] = s.serverLog
	}
}

// text returns the printed value of a variable that may have any of the given names, or "" if there is none.
func (s *serverState) text(names ...string) string {
	for _, name := range names {
		if value, ok := s.variables[name]; ok {
			return value
		}
	}
	return ""
}

func (s *serverState) number(names ...string) int {
	n, _ := strconv.Atoi(s.text(names...))
	return n
}

var (
	listedNumber = regexp.MustCompile(`(-?\d+)`)
	// Some test servers store matchIndex in a slice of structs named "peers". listedPeer matches one printed element
	// of that slice, and captures its second field, the match index.
	listedPeer = regexp.MustCompile(`\{-?\d+ (-?\d+) |nil`)
	// listedEntry matches a printed log entry, such as "{2 100}", or the marker for omitted entries, such as "...5
	// more".
	listedEntry = regexp.MustCompile(`\{(-?\d+) ([^}]*)\}|\.\.\.(\d+) more`)
)

// parseVariables fills in the fields of s, except for the log entries, from s.variables. It tries the variable names
// of all our test servers.
func (s *serverState) parseVariables() {
	s.term = s.number("currentTerm", "term")
	s.vote = s.number("votedFor")
	s.commit = s.number("commitIndex", "commit")
	s.base = s.number("baseIndex", "base", "lastIncludedIndex", "log.Base", "log.base")
	s.leads = s.text("role") == "2" || s.text("role") == `"leader"`
	s.timer = s.text("electionDeadline", "deadline", "timeout", "alarm")

	matches := listedNumber.FindAllStringSubmatch(s.text("matchIndex", "match"), -1)
	for _, m := range append(matches, listedPeer.FindAllStringSubmatch(s.text("peers"), -1)...) {
		n, _ := strconv.Atoi(m[1])
		s.match = append(s.match, n)
	}
}

// matchOf returns the leader's matchIndex for a follower, or 0 if there is none.
func (s *serverState) matchOf(follower int) int {
	if follower >= len(s.match) {
		return 0
	}
	return s.match[follower]
}

// parseLog fills in s.entries from the printed value of the server's log. The middle of a long log isn't printed.
// Those entries are copied from the server's previous log (the parameter `old`) or from its saved log.
func (s *serverState) parseLog(old serverLog, disk func() serverLog) {
	text := s.text("log", "log.slots", "log.Entries")
	if strings.HasSuffix(text, "...") {
		// The commands are so long that even the end of the log was cut off.
		s.entries = disk().entries
		return
	}

	for _, m := range listedEntry.FindAllStringSubmatch(text, -1) {
		if hidden, err := strconv.Atoi(m[3]); err == nil {
			s.entries = append(s.entries, make([]serverEntry, hidden)...)
			continue
		}
		term, _ := strconv.Atoi(m[1])
		s.entries = append(s.entries, serverEntry{term, shortCommand(m[2])})
	}
	if s.text("log.Entries") == "" && len(s.entries) > 0 {
		s.entries = s.entries[1:] // the first entry is a placeholder for the snapshot
	}

	if slices.Contains(s.entries, serverEntry{}) {
		s.fillFrom(old)
	}
	if slices.Contains(s.entries, serverEntry{}) {
		s.fillFrom(disk())
	}
}

// fillFrom fills in unknown entries of l from another log. It copies the entry at index i only if both logs have the
// same entry at i+1. By Raft's Log Matching property, the logs then agree at i too.
func (l serverLog) fillFrom(other serverLog) {
	for index := l.last() - 1; index > l.base; index-- {
		next := l.at(index + 1)
		if l.at(index) == (serverEntry{}) && next.term != 0 && next == other.at(index+1) {
			l.entries[index-l.base-1] = other.at(index)
		}
	}
}

// states returns the in-memory states of a server during the time interval [from, to], in order. The list begins with
// the state that the server had at the start of the interval. It is nil if the server was down all that time.
func (r *failedRun) states(server int, from, to sim.Time) []*serverState {
	r.loadStates(from, to)
	all := filter(r.cachedStates, func(s *serverState) bool { return s.server == server && s.time <= to })
	states := filter(all, func(s *serverState) bool { return s.time >= from })
	first := findLast(all, func(s *serverState) bool { return s.time <= from })
	if first != nil && first.time < from && first.incarnation == r.incarnation(server, from) {
		return append([]*serverState{first}, states...)
	}
	return states
}

// state returns a server's in-memory state at time t, or its saved state if the server is down.
func (r *failedRun) state(server int, t sim.Time) *serverState {
	if states := r.states(server, t, t); states != nil {
		return states[len(states)-1]
	}
	return r.diskAt(server, t)
}

// termOf returns the term of the entry with the given index in the state s, even if the entry was compacted into a
// snapshot. It returns 0 if the entry is missing or unknown.
func (r *failedRun) termOf(s *serverState, index int) int {
	if index <= s.base {
		return r.appliedEntry(index).term
	}
	return s.at(index).term
}

// isOlder reports whether a's log is less up to date than b's log (§5.4.1 of the Raft paper).
func (r *failedRun) isOlder(a, b *serverState) bool {
	return cmp.Or(cmp.Compare(r.termOf(a, a.last()), r.termOf(b, b.last())), cmp.Compare(a.last(), b.last())) < 0
}

// lastLeaderState returns the last state that the leader of the given term had while it was still leading. It ignores
// everything after the time `by`, and returns nil if it finds no leader.
func (r *failedRun) lastLeaderState(term int, by sim.Time) *serverState {
	for server := range r.servers {
		if !r.hasWon(server, term, by) {
			continue
		}

		until := by
		left := findFirst(r.events, func(e *runEvent) bool { return e.Node == server && r.endsLeadership(e, term) })
		if left != nil {
			until = min(by, left.T)
		}
		isLeader := func(s *serverState) bool { return s.leads && s.term == term }
		if s := findLast(r.states(server, until-maxDelay, until), isLeader); s != nil {
			return s
		}
	}
	return nil
}

// endsLeadership reports whether an event shows that the elected leader of a term crashed or stepped down.
func (r *failedRun) endsLeadership(e *runEvent, term int) bool {
	if e.Kind != sim.RecCrash && (e.Kind != sim.RecObserve || e.leads(term)) {
		return false
	}
	elected := r.leaderStatus(e.Node, term)
	if elected == nil {
		// GetState never reported this server as the leader, but the server may have led briefly. Count its votes
		// instead.
		return r.hasWon(e.Node, term, e.T)
	}
	return elected.position < e.position
}

// countReplicas returns an upper bound on the number of servers that store an entry at time t. It includes servers
// whose entry at that index is compacted or unknown.
func (r *failedRun) countReplicas(index, term int, t sim.Time) int {
	return r.countServers(func(server int) bool { return !r.state(server, t).lacks(index, term) })
}

// committedByLeader reports whether any leader committed the entry with this index and term up to the given time.
func (r *failedRun) committedByLeader(index, term int, by sim.Time) bool {
	latest := term
	for _, m := range r.messages {
		latest = max(latest, m.term())
	}

	for own := term; own <= latest; own++ {
		if s := r.lastLeaderState(own, by); s != nil && s.commit >= index && r.termOf(s, index) == term {
			return true
		}
	}
	return false
}

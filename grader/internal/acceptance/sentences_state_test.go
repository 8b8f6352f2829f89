package acceptance

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader/internal/protocol/payload"
	"github.com/raftlab/raftlab/grader/internal/sandbox/host"
	"github.com/raftlab/raftlab/grader/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// A serverEntry is an entry of a log. Its zero value stands for none, or for one that the run doesn't show.
type serverEntry struct {
	term    int
	command string // the beginning of its text
}

// shortCommand cuts the text of a command, because messages and variables shorten long ones in different ways.
func shortCommand(text string) string { return text[:min(len(text), 40)] }

func commandIn(e *runEvent) string { return shortCommand(wire.CommandText(e.Data)) }

// A serverLog has the entries after the index base.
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

// lacks reports whether an entry is certain to be neither in the log nor before it.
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

// A serverState is what a server has on its disk, or in its variables after a step.
type serverState struct {
	time       sim.Time
	term, vote int
	serverLog
	snapshot []byte // only on a disk

	// Only in variables.
	server, incarnation int
	leads               bool
	commit              int
	match               []int
	timer               string // changes when the election timer restarts
	variables           map[string]string
}

// disk returns what a server has saved before a position. Our servers save their term, their vote and the index
// before their log, in this order. Then comes either that entry's term and the log, or the log with that entry.
func (r *failedRun) disk(server, position int) *serverState {
	save := findLast(r.events[:position], func(e *runEvent) bool { return e.Node == server && e.Kind == sim.RecSave })
	if save == nil {
		return &serverState{vote: -1}
	}
	s := &serverState{time: save.T, snapshot: save.More}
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

// diskAt returns what a server has saved up to a time.
func (r *failedRun) diskAt(server int, t sim.Time) *serverState {
	position, _ := slices.BinarySearchFunc(r.events, t+1, func(e *runEvent, t sim.Time) int { return cmp.Compare(e.T, t) })
	return r.disk(server, position)
}

// lacksOnDisk reports whether a disk has an entry neither in its log nor in its snapshot.
func (s *serverState) lacksOnDisk(index int, e serverEntry) bool {
	return index > snapshotIndex(s.snapshot) && !s.hasCommand(e.command)
}

// An stateReader reads the variables of a run's servers between two times. That takes longer than their steps.
type stateReader struct {
	*failedRun
	from, to sim.Time
	stop     func() // ends the run
	running  map[int]*watchedServer
	captured []*serverState
}

type watchedServer struct {
	sim.Server
	reader            *stateReader
	node, incarnation int
}

func (o *stateReader) wrap(factory sim.Factory) sim.Factory {
	return func(node, incarnation int, seed uint64) sim.Server {
		s := factory(node, incarnation, seed)
		if node >= o.servers {
			return s
		}
		o.running[node] = &watchedServer{s, o, node, incarnation}
		return o.running[node]
	}
}

func (s *watchedServer) Close() {
	delete(s.reader.running, s.node)
	s.Server.Close()
}

func (s *watchedServer) Step(now sim.Time, ev *sim.Event, fx []sim.Effect) ([]sim.Effect, sim.Time) {
	o := s.reader
	if now >= o.from && o.captured == nil {
		o.captured = []*serverState{}
		for _, other := range o.running {
			other.captureState(o.from - 1)
		}
	}
	fx, next := s.Server.Step(now, ev, fx)
	if now > o.to {
		o.stop()
	} else if now >= o.from {
		s.captureState(now)
	}
	return fx, next
}

// captureState adds the server's variables to what the onlooker has seen. There are none until Make has returned.
func (s *watchedServer) captureState(t sim.Time) {
	variables := map[string]string{}
	for _, f := range s.Server.(host.Inspector).State() {
		variables[strings.TrimPrefix(f.Name, "s.")] = f.Value // the pure server keeps them all in its field s
	}
	if len(variables) > 0 {
		s.reader.captured = append(s.reader.captured, &serverState{server: s.node, incarnation: s.incarnation, time: t, variables: variables})
	}
}

// loadStates makes sure that memory covers the span between two times.
func (r *failedRun) loadStates(from, to sim.Time) {
	if r.cachedStates != nil && r.cachedFrom <= from && to <= r.cachedTo {
		return
	}
	if r.cachedStates != nil {
		from = min(from, r.cachedFrom)
		to = max(to, r.cachedTo)
	}
	r.cachedFrom, r.cachedTo = from-2*maxDelay, to+2*maxDelay // the next question is usually about a time nearby
	r.cachedStates = r.readStates(r.cachedFrom, min(r.cachedTo, r.end))
	latest := map[int]serverLog{}
	for _, s := range r.cachedStates {
		s.parseVariables()
		s.parseLog(latest[s.server], func() serverLog { return r.diskAt(s.server, s.time).serverLog })
		latest[s.server] = s.serverLog
	}
}

// text returns the value of the first variable with one of the names.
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
	listedPeer   = regexp.MustCompile(`\{-?\d+ (-?\d+) |nil`)
	// listedEntry matches an entry, or the number of those that a long list leaves out.
	listedEntry = regexp.MustCompile(`\{(-?\d+) ([^}]*)\}|\.\.\.(\d+) more`)
)

func (s *serverState) parseVariables() {
	s.term, s.vote, s.commit = s.number("currentTerm", "term"), s.number("votedFor"), s.number("commitIndex", "commit")
	s.base = s.number("baseIndex", "base", "lastIncludedIndex", "log.Base", "log.base")
	s.leads = s.text("role") == "2" || s.text("role") == `"leader"`
	s.timer = s.text("electionDeadline", "deadline", "timeout", "alarm")
	matches := listedNumber.FindAllStringSubmatch(s.text("matchIndex", "match"), -1)
	for _, m := range append(matches, listedPeer.FindAllStringSubmatch(s.text("peers"), -1)...) {
		n, _ := strconv.Atoi(m[1])
		s.match = append(s.match, n)
	}
}

// matchOf returns how far a leader believes a follower's log to match.
func (s *serverState) matchOf(follower int) int {
	if follower >= len(s.match) {
		return 0
	}
	return s.match[follower]
}

// parseLog reads the log. A variable shows only both ends of a long one. The entries between them come from the
// disk or from the state before, if that has the entry which follows them.
func (s *serverState) parseLog(old serverLog, disk func() serverLog) {
	text := s.text("log", "log.slots", "log.Entries")
	if strings.HasSuffix(text, "...") { // long commands leave no room for the end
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
		s.entries = s.entries[1:] // the first one stands for the snapshot
	}
	if slices.Contains(s.entries, serverEntry{}) {
		s.fillFrom(old)
	}
	if slices.Contains(s.entries, serverEntry{}) {
		s.fillFrom(disk())
	}
}

// fillFrom copies each unknown entry from another log that has the same entry after it.
func (l serverLog) fillFrom(other serverLog) {
	for index := l.last() - 1; index > l.base; index-- {
		next := l.at(index + 1)
		if l.at(index) == (serverEntry{}) && next.term != 0 && next == other.at(index+1) {
			l.entries[index-l.base-1] = other.at(index)
		}
	}
}

// states returns those in which a running server has been from one time to another.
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

// state returns what a server has at a time: its variables, or its disk while it is down.
func (r *failedRun) state(server int, t sim.Time) *serverState {
	if states := r.states(server, t, t); states != nil {
		return states[len(states)-1]
	}
	return r.diskAt(server, t)
}

// termOf returns the term of an entry that a server has in its log or its snapshot, or else 0.
func (r *failedRun) termOf(s *serverState, index int) int {
	if index <= s.base {
		return r.appliedEntry(index).term
	}
	return s.at(index).term
}

// isOlder reports whether the first log is less up to date than the second (§5.4.1).
func (r *failedRun) isOlder(a, b *serverState) bool {
	return cmp.Or(cmp.Compare(r.termOf(a, a.last()), r.termOf(b, b.last())), cmp.Compare(a.last(), b.last())) < 0
}

// lastLeaderState returns the last state up to a time in which the winner of a term leads it, or nil.
func (r *failedRun) lastLeaderState(term int, by sim.Time) *serverState {
	for server := range r.servers {
		if !r.hasWon(server, term, by) {
			continue
		}
		until := by
		if left := findFirst(r.events, func(e *runEvent) bool { return e.Node == server && r.endsLeadership(e, term) }); left != nil {
			until = min(by, left.T)
		}
		if s := findLast(r.states(server, until-maxDelay, until), func(s *serverState) bool { return s.leads && s.term == term }); s != nil {
			return s
		}
	}
	return nil
}

// endsLeadership reports whether an event shows that the winner of a term no longer leads it.
func (r *failedRun) endsLeadership(e *runEvent, term int) bool {
	if e.Kind != sim.RecCrash && (e.Kind != sim.RecObserve || e.leads(term)) {
		return false
	}
	elected := r.leaderStatus(e.Node, term)
	if elected == nil { // it may have lost its office before GetState could answer
		return r.hasWon(e.Node, term, e.T)
	}
	return elected.position < e.position
}

// countReplicas returns how many servers may have an entry at a time.
func (r *failedRun) countReplicas(index, term int, t sim.Time) int {
	return r.countServers(func(server int) bool { return !r.state(server, t).lacks(index, term) })
}

// committedByLeader reports whether a leader has committed an entry by a time.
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

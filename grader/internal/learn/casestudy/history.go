package casestudy

// This file walks through a run, and keeps track of the state that the rules of Raft refer to.

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader/explain/recording"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/protocol/payload"
	"github.com/raftlab/raftlab/internal/sim"
)

// memory maps the fields of a server to their values, as text.
type memory map[string]string

func (m memory) number(field string) int { return atoi(m[field]) }

func (m memory) isLeader() bool { return m["role"] == "2" }

func (m memory) matchIndex() (list []int) {
	for word := range strings.FieldsSeq(strings.Trim(m["matchIndex"], "[]")) {
		list = append(list, atoi(word))
	}
	return list
}

// deadline returns the time at which the election timer runs out.
func (m memory) deadline() sim.Time {
	seconds, _ := strconv.ParseFloat(strings.TrimSuffix(m["electionDeadline"], " s"), 64)
	return sim.Time(seconds * float64(sim.Second))
}

// nobody is the value of votedFor without a vote.
const nobody = -1

// A disk is the state that a server has saved.
type disk struct {
	term, vote int
	base       int   // the last index that the snapshot should cover
	terms      []int // the terms of the entries from base on
	snapshot   string
}

func (d disk) lastIndex() int { return d.base + len(d.terms) - 1 }

// termAt returns the term of an entry, or -1 if the log lacks it.
func (d disk) termAt(index int) int {
	if index < d.base || index > d.lastIndex() {
		return -1
	}
	return d.terms[index-d.base]
}

// A message is a request or a reply.
type message struct {
	method  string
	from    int
	fields  []payload.Field
	request *message // the request that a reply answers, or nil
}

func (m *message) number(field string) int { return atoi(payload.FieldNamed(m.fields, field).Text) }

func (m *message) is(field string) bool { return payload.FieldNamed(m.fields, field).Text == "true" }

// entries returns the terms of the entries in an AppendEntries.
func (m *message) entries() []int { return termsOf(payload.FieldNamed(m.fields, "Entries")) }

// lastIndex returns the index up to which an AppendEntries describes the leader's log.
func (m *message) lastIndex() int { return m.number("PrevLogIndex") + len(m.entries()) }

// A step is a server's handling of one message, timer or command.
type step struct {
	time          sim.Time
	server        int
	record        int // the number of the last record so far
	before, after memory
	oldDisk, disk disk
	received      *message // nil unless the step handles a message
	reply         *message // nil unless the server has replied
	asksForVotes  bool
	applies       []sim.Record
}

func (s *step) restartsTimer() bool { return s.before.deadline() != s.after.deadline() }

// A serverTerm is the key for facts about one server in one term.
type serverTerm struct{ server, term int }

// A history is the state of a run up to some record. The fields from votes on follow only from the messages, so they
// are right whatever the server's bug is.
type history struct {
	events   []Event
	types    *payload.Types
	memories []memory
	disks    []disk
	messages map[uint64]*message // by ID

	votes     map[serverTerm]int          // the candidate that got the server's first vote of the term
	voters    map[serverTerm]map[int]bool // the other servers whose votes have reached a candidate
	confirmed map[serverTerm][]int        // for each follower, the last index that it has confirmed to a leader
	committed map[int]int                 // the terms of the entries that the rule for leaders has committed, by index
	heard     map[int]sim.Time            // the last time at which a current leader reached a server
	applied   map[int]int                 // the last index that a server's service has
}

// listEvents returns all events of a run, oldest first.
func listEvents(rec *recording.Recording) ([]Event, error) {
	encoded, err := rec.Outcome.Trace.Encode()
	if err != nil {
		return nil, err
	}
	trace, err := sim.DecodeTrace(encoded)
	if err != nil {
		return nil, err
	}
	types, _, err := payload.ParseModule(trace.Header.Types)
	if err != nil {
		return nil, err
	}
	variables, err := rec.Variables()
	if err != nil {
		return nil, err
	}
	if variables == nil {
		return nil, errors.New("the variables of the clinic's server could not be read")
	}

	h := newHistory(rec.Servers(), types)
	changes := variables.Memory
	var s *step
	for at, r := range trace.Records {
		startsStep := r.Kind <= sim.RecRequest
		if s != nil && (startsStep || r.Kind == sim.RecCrash) {
			h.endStep(s)
			s = nil
		}
		if startsStep {
			s = h.beginStep(at, r)
		}

		// All changes of a step have the number of its first record.
		for ; len(changes) > 0 && changes[0][0] <= at; changes = changes[1:] {
			server, field, value := changes[0][1], changes[0][2], changes[0][3]
			h.memories[server][variables.Fields[field]] = variables.Values[value]
		}

		switch {
		case r.Kind == sim.RecCrash:
			h.crash(&step{time: r.T, server: r.Node, record: at})
		case r.Kind == sim.RecBoot && r.ID > 1:
			h.restart(s)
		case s != nil && r.Node == s.server:
			h.addEffect(s, at, r)
		}
	}
	if s != nil {
		h.endStep(s)
	}
	return h.events, nil
}

func newHistory(servers int, types *payload.Types) *history {
	h := &history{
		types: types, messages: map[uint64]*message{},
		votes: map[serverTerm]int{}, voters: map[serverTerm]map[int]bool{}, confirmed: map[serverTerm][]int{},
		committed: map[int]int{}, heard: map[int]sim.Time{}, applied: map[int]int{},
	}
	for range servers {
		h.memories = append(h.memories, memory{})
		h.disks = append(h.disks, disk{vote: nobody, terms: []int{0}})
	}
	return h
}

func (h *history) beginStep(at int, r sim.Record) *step {
	s := &step{
		time: r.T, server: r.Node, record: at,
		before: maps.Clone(h.memories[r.Node]), after: h.memories[r.Node],
		oldDisk: h.disks[r.Node], disk: h.disks[r.Node],
	}
	if r.Kind == sim.RecReceive {
		s.received = h.messages[r.ID]
	}
	return s
}

// addEffect takes note of a record within a step.
func (h *history) addEffect(s *step, at int, r sim.Record) {
	switch r.Kind {
	case sim.RecSend:
		values, _ := h.types.Values(r.Data)
		if len(values) != 1 {
			return
		}
		m := &message{method: strings.TrimPrefix(r.Name, "Raft."), from: r.Node, fields: values[0].Fields}
		if r.MsgKind() == sim.MsgReply {
			// The handlers of the clinic's server never block, so a reply leaves in the step of its request.
			m.request, s.reply = s.received, m
		} else if m.method == "RequestVote" {
			s.asksForVotes = true
		}
		h.messages[r.ID] = m
	case sim.RecSave:
		values, _ := h.types.Values(r.Data)
		if len(values) != 4 {
			return
		}
		s.disk = disk{
			term: atoi(values[0].Text), vote: atoi(values[1].Text), base: atoi(values[2].Text),
			terms: termsOf(values[3]), snapshot: string(r.More),
		}
		h.disks[s.server] = s.disk
	case sim.RecApply:
		s.applies = append(s.applies, r)
	case sim.RecApplySnapshot:
		h.applied[s.server] = int(r.Index)
	case sim.RecObserve: // it shows a new role in the player
	default:
		return
	}
	s.record = at
}

// endStep adds the events of a step.
func (h *history) endStep(s *step) {
	switch m := s.received; {
	case m == nil:
	case m.request == nil && m.method == "RequestVote":
		h.answerCandidate(s)
	case m.request == nil && m.method == "AppendEntries":
		h.handleAppend(s)
	case m.is("VoteGranted"):
		h.countVote(s)
	case m.is("Success"):
		h.countConfirmation(s)
	}

	if s.asksForVotes {
		h.ask(s)
	}
	if s.received == nil && s.after.isLeader() && s.disk.lastIndex() > s.oldDisk.lastIndex() {
		h.appendCommand(s)
	}
	for _, r := range s.applies {
		h.apply(s, r)
	}
	if s.disk.base > s.oldDisk.base {
		h.compact(s)
	}
}

// add adds an event of a step. Its key is the server, followed by the formatted text.
func (h *history) add(s *step, what i18n.Text, key string, args ...any) *Event {
	h.events = append(h.events, Event{
		Key: fmt.Sprintf("S%d ", s.server) + fmt.Sprintf(key, args...), Time: s.time, Server: s.server, Record: s.record,
		What: what, Facts: []i18n.Text{},
	})
	return &h.events[len(h.events)-1]
}

func (e *Event) addFact(en, zh string, args ...any) {
	e.Facts = append(e.Facts, i18n.Sprintf(en, zh, args...))
}

// majorityIndex returns the highest index that a majority of the given last indexes reaches.
func majorityIndex(indexes []int) int {
	return slices.Sorted(slices.Values(indexes))[(len(indexes)-1)/2]
}

func termsOf(entries payload.Value) (terms []int) {
	for _, entry := range entries.Elems {
		terms = append(terms, atoi(payload.FieldNamed(entry.Fields, "Term").Text))
	}
	return terms
}

// atoi returns 0 for an empty text, because a message omits the fields that are zero.
func atoi(text string) int {
	n, _ := strconv.Atoi(text)
	return n
}

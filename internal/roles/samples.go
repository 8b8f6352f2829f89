package roles

// This file collects the values that servers reveal through GetState, applyCh and their messages. Infer compares these
// samples with the servers' variables.

import (
	"slices"

	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/protocol/schema"
	"github.com/raftlab/raftlab/internal/sim"
)

// A sample is a value that a server revealed at one point of a run, such as the term that GetState returned.
type sample struct {
	*exectrace.Trace
	server, at int // `at` is an index into Trace.Marks
	index      int // the element to compare in a list such as matchIndex; otherwise 0
	value      int64
}

// valueOf returns the value that v had when the sample was taken.
func (s sample) valueOf(v variable) int64 { return s.Version(s.server, v, s.at).Element(s.index) }

// An entrySample is a log entry that a server sent. The sample's value is the entry's log index.
type entrySample struct {
	sample
	command int64
}

// samples holds the samples of several runs, grouped by their source.
type samples struct {
	terms, roles  []sample // the results of GetState
	votes         []sample // the candidates that were granted a vote
	leaderCommits []sample // the commit indexes in AppendEntries requests
	applied       []sample // the indexes delivered on applyCh
	matches       []sample // the index of the last entry of each successful AppendEntries request
	entries       []entrySample
	boots         []sample // the first return from Make in each run, when nothing is committed; the value is 0

	// These fields count sent entries. sameIndexes counts an entry if the message gives it the same index as Start
	// did, and otherIndexes counts the rest.
	sameIndexes, otherIndexes int
	anyAccepted               bool // Start accepted at least one command
}

// collect adds the samples of one run. Each term or index is sampled only the first time that a server reveals it.
func (all *samples) collect(t *exectrace.Trace, messageSchema *schema.Schema) {
	type sampleKey struct {
		list          *[]sample
		server, index int
		value         int64
	}
	known := map[sampleKey]bool{}
	add := func(list *[]sample, s sample) {
		key := sampleKey{list, s.server, s.index, s.value}
		// The value 0 proves nothing, because every variable starts as 0.
		if s.value > 0 && !known[key] {
			known[key] = true
			*list = append(*list, s)
		}
	}

	// A server's variables are first read when Make returns.
	if at := slices.IndexFunc(t.Marks, func(m exectrace.Mark) bool { return m.Kind == exectrace.Wrote }); at >= 0 {
		all.boots = append(all.boots, sample{Trace: t, server: int(t.Marks[at].Server), at: t.BlockEnd(at)})
	}

	calls := schema.NewCalls(messageSchema)
	starts := NewStarts()
	for at := range t.Marks {
		rec := t.Record(at)
		if rec == nil {
			continue
		}

		sampleNow := func(value int64) sample { return sample{Trace: t, server: rec.Node, at: at, value: value} }
		starts.Watch(rec, at)
		switch c := calls.Watch(rec, at); {
		case rec.Kind == sim.RecObserve:
			add(&all.terms, sampleNow(int64(rec.Status.Term)))
			all.roles = append(all.roles, sampleNow(int64(rec.Status.Role)))
		case rec.Kind == sim.RecApply:
			add(&all.applied, sampleNow(int64(rec.Index)))
		case c == nil:
		case at == c.Sent && c.Request().Kind == schema.Append:
			add(&all.leaderCommits, sampleNow(c.Request().Commit.Or(0)))
			all.addEntry(sampleNow(c.Request().End().Or(0)), c.Request(), starts)
		case at == c.Answered && c.Request().Kind == schema.Vote && c.Accepted():
			all.votes = append(all.votes, sampleNow(int64(c.From)))
		case at == c.Returned && len(c.Request().Entries) > 0 && c.Accepted():
			// The leader updates matchIndex while it handles the reply, so take the sample when it has finished with
			// the reply.
			match := sample{Trace: t, server: c.From, at: t.StepEnd(at), index: c.To, value: c.Request().End().Or(0)}
			add(&all.matches, match)
		}
	}

	all.anyAccepted = all.anyAccepted || starts.AnyAccepted()
}

// addEntry adds a sample for the last entry of an AppendEntries request. It skips commands that Start accepted more
// than once, because their index is ambiguous.
func (all *samples) addEntry(s sample, q *schema.Request, starts *Starts) {
	if len(q.Entries) == 0 || !q.Index.Known() {
		return
	}

	start := starts.accepted[q.Entries[len(q.Entries)-1].Command]
	n := len(all.entries)
	sentBefore := n > 0 && all.entries[n-1].Trace == s.Trace && all.entries[n-1].value == s.value
	if start == nil || start.Repeated || sentBefore {
		return
	}

	all.entries = append(all.entries, entrySample{s, start.Command})
	if start.Index == s.value {
		all.sameIndexes++
	} else {
		all.otherIndexes++
	}
}

package diagnosis

import "github.com/raftlab/raftlab/internal/protocol/schema"

// A call is one delivery of a Raft RPC, together with its reply. The diagnosis ignores an RPC unless package schema
// could decode its term and its kind, such as a request for a vote.
type call struct {
	*schema.Call
	request *schema.Request
}

func (r *replay) newCall(c *schema.Call) *call {
	if c == nil {
		return nil
	}

	request := c.Request()
	if r.carriesPlaceholder(c) {
		heartbeat := *request // equal messages share a Request
		heartbeat.Entries = nil
		request = &heartbeat
	}
	return &call{c, request}
}

// carriesPlaceholder reports whether the only entry in a request stands for "no entries", as in a heartbeat with
// Entries: []LogEntry{{}}. Like a new leader's no-op, such an entry has no command. But it isn't in the sender's log.
func (r *replay) carriesPlaceholder(c *schema.Call) bool {
	q := c.Request()
	if len(q.Entries) != 1 || q.Entries[0].Command != (schema.Command{}) {
		return false
	}

	index, term := q.Index.Or(0)+1, q.Entries[0].Term
	log := r.stateAt(c.From, c.Sent).log
	switch {
	case !q.Index.Known() || !log.Known || index <= log.Base:
		return term <= 0
	case log.Has(index):
		return term != log.Term(index) || log.Command(index) != 0
	}
	return true
}

// asksForVote is true for both votes and pre-votes, while isVote is true only for real votes.
func (c *call) asksForVote() bool { return c.request.Kind.AsksForVotes() }
func (c *call) isVote() bool      { return c.request.Kind == schema.Vote }
func (c *call) isAppend() bool    { return c.request.Kind == schema.Append }

// hasTerm reports whether the request belongs to the given term. c may be nil.
func (c *call) hasTerm(term int64) bool { return c != nil && c.term() == term }

// namesEntry reports whether the request identifies a log entry, that is, whether c.index() and c.logTerm() are both
// known.
func (c *call) namesEntry() bool { return c.request.NamesEntry() }

// These methods return a field of the request, or 0 if the field is unknown. end() is the last log index that the
// request covers.
//
// index() and logTerm() identify the candidate's last entry in RequestVote, the previous entry in AppendEntries, and
// the last included entry in InstallSnapshot. A rule must check namesEntry before it relies on these two.
func (c *call) term() int64    { return c.request.Term.Or(0) }
func (c *call) index() int64   { return c.request.Index.Or(0) }
func (c *call) logTerm() int64 { return c.request.LogTerm.Or(0) }
func (c *call) end() int64     { return c.request.End().Or(0) }
func (c *call) commit() int64  { return c.request.Commit.Or(0) }

package diagnosis

import "github.com/raftlab/raftlab/grader/internal/protocol/schema"

// A call is one delivery of a request, with its reply. The rules see only those whose kind and term are established.
type call struct {
	*schema.Call
	request *schema.Request
}

func newCall(c *schema.Call) *call {
	if c == nil {
		return nil
	}
	return &call{c, c.Request()}
}

func (c *call) asksForVote() bool { return c.request.Kind.AsksForVotes() }
func (c *call) isVote() bool      { return c.request.Kind == schema.Vote }
func (c *call) isAppend() bool    { return c.request.Kind == schema.Append }
func (c *call) namesEntry() bool  { return c.request.Located() }

// These numbers are 0 if they are unknown. A rule that depends on an index or its term must ask located first.
func (c *call) term() int64    { return c.request.Term.Or(0) }
func (c *call) index() int64   { return c.request.Index.Or(0) }
func (c *call) logTerm() int64 { return c.request.LogTerm.Or(0) }
func (c *call) end() int64     { return c.request.End().Or(0) }
func (c *call) commit() int64  { return c.request.Commit.Or(0) }

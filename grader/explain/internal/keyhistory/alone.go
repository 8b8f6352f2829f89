package keyhistory

// This file explains a result that is wrong whatever the other operations did. A whole history would suggest that data
// was lost, so it shows only the operation, and the path that built its reply.

import (
	"regexp"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/check"
)

// getError matches the end of a Get's result in a service with versions, as in `"x", 3, OK`. It captures the error.
var getError = regexp.MustCompile(`", \d+, ([^"]*)$`)

// isWrongAlone reports whether no other operation has a part in the failing one's result. Either nobody has written the
// key before, or a Get returns an error that says nothing about the key.
func (r *run) isWrongAlone() bool {
	o := r.failed
	isJudgedAlone := r.failure.Property == check.Linearizability && len(r.failure.Operations) <= 1
	if !isJudgedAlone || !o.hasKey || !o.hasReturned() {
		return false
	}
	if m := getError.FindStringSubmatch(o.result); m != nil && m[1] != "OK" && m[1] != "ErrNoKey" {
		return true
	}
	return !slices.ContainsFunc(r.operations, func(other *operation) bool {
		return other != o && other.writesTo(o.key) && other.begin < o.end
	})
}

// describeAlone returns the history for an operation that is wrong alone. Its only other row is the last change in the
// group that answered, such as the freezing of the shard.
func (b *builder) describeAlone() *grader.KeyHistory {
	r := b.failedRow()
	rows := []*row{r}
	if c := r.call; c != nil {
		r.code = slices.Concat(b.findReplyWrite(c), b.findDecision(c))
		if last := b.lastChangeIn(c.request.Peer, c.answered); last != nil {
			b.describeChange(last)
			rows = []*row{last, r}
		}
	}

	b.rows = rows
	return &grader.KeyHistory{Title: b.title(), Rows: b.format(&finding{row: r})}
}

// findReplyWrite returns the last assignment in the function that handles a request, which usually fills in the reply.
func (r *run) findReplyWrite(c *call) []int {
	ran := r.statementsBetween(r.Marks[c.answered].Goroutine, c.arrived, c.answered)
	if len(ran) == 0 {
		return nil
	}
	handler := r.Statement(ran[len(ran)-1]).Function
	return validPositions(r.find(ran, func(s *statement) bool { return s.Function == handler && s.Stores() }))
}

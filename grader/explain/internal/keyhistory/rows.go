package keyhistory

// This file searches the rows of a history.

import (
	"math"
	"slices"
)

// lastRow returns the last row that `ok` accepts, or nil.
func (b *builder) lastRow(ok func(*row) bool) *row {
	return b.lastRowBefore(math.MaxInt, ok)
}

// lastRowBefore is like lastRow, for the rows before a position.
func (b *builder) lastRowBefore(at int, ok func(*row) bool) *row {
	for _, r := range slices.Backward(b.rows) {
		if r.at < at && ok(r) {
			return r
		}
	}
	return nil
}

// lastChange returns the last row before a position that shows a change which `ok` accepts, or nil.
func (b *builder) lastChange(at int, ok func(*change) bool) *row {
	return b.lastRowBefore(at, func(r *row) bool { return r.change != nil && ok(r.change) })
}

// lastChangeIn returns the last row before a position in which a server's group changes a variable, or nil.
func (b *builder) lastChangeIn(server, at int) *row {
	return b.lastChange(at, func(c *change) bool { return c.group == b.groupOf(server) })
}

// lastShardChangeIn is like lastChangeIn for the group with the given ID, but skips changes of only the configuration.
func (b *builder) lastShardChangeIn(id, at int) *row {
	return b.lastRowBefore(at, func(r *row) bool { return b.changesGroup(r, id) && !r.change.onlyConfig() })
}

// rowOf returns the row for the end of an operation, or nil.
func (b *builder) rowOf(o *operation) *row {
	return b.lastRow(func(r *row) bool { return r.operation == o })
}

// goesTo reports whether a row shows a request about the shard to the group with the given ID.
func (b *builder) goesTo(r *row, id int) bool {
	return r.tries != nil && b.groupNumber(b.groupOf(r.call.request.Peer)) == id
}

// reaches is like goesTo, but the group must also have answered the request.
func (b *builder) reaches(r *row, id int) bool { return b.goesTo(r, id) && b.isAnswered(r.call) }

// changesGroup reports whether a row shows a change in the group with the given ID.
func (b *builder) changesGroup(r *row, id int) bool {
	return r.change != nil && b.groupNumber(r.change.group) == id
}

// isMoveBy reports whether a row shows a request of a move, which the controller's operation o has sent.
func (r *row) isMoveBy(o *operation) bool { return r.tries != nil && r.call.operation == o }

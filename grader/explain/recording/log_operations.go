package recording

// This file describes the operations of the clients.

import (
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
)

// bookkeeping lists the operations that the adapters of the sharded service offer to its tests, so that these can find a
// key's shard and plan a move. They are no part of the student's service.
var bookkeeping = []string{"Key2Shard", "Shard", "Plan", "Preview"}

// operations follows the operations of a run.
type operations struct {
	calls      map[uint64]call // by ID
	lastAnswer []int           // by node: the number of the record in which it last answered the test
	isVoid     map[string]bool // as from exectrace.Code.VoidFunctions
}

// A call is the beginning of an operation.
type call struct {
	method string // such as "Put"
	isAsk  bool   // the lab's adapter implements the operation, and the test records "OK" instead of its results
}

func (c *collector) watchOperation(r *sim.Record) {
	c.addEvent(r)
	switch r.Kind {
	case sim.RecRespond:
		c.lastAnswer[r.Node] = c.records
		return
	case sim.RecInvoke:
		method, _, _ := strings.Cut(string(r.Data), "(")
		c.calls[r.ID] = call{method: method, isAsk: r.Name == "ask"}
		if r.Name == "acquire" {
			c.subject = aboutLock
		}
	}

	e, o := &c.entries[len(c.entries)-1], c.calls[r.ID]
	e.isBookkeeping = o.isAsk && c.groupSize < c.servers && slices.Contains(bookkeeping, o.method)
	if r.Kind == sim.RecInvoke {
		return
	}

	if e.Node >= c.servers {
		e.Step.Record = c.lastAnswer[e.Node] // the test notices the result a few records later
	}
	result := string(r.Data)
	if result == "()" || (result == "OK" && (o.isAsk || c.isVoid[o.method])) {
		e.Text = i18n.Sprintf("%s returns", "%s 返回", o.method)
	}
}

package script

// This file checks that a test keeps a promise of the handouts: a clerk runs one operation at a time. A clerk that
// relies on this numbers its requests without a lock, and gives wrong answers if two threads of a test share it.

import (
	"cmp"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/protocol/history"
)

// A clerk is an instance of the student's client library.
type clerk struct {
	running *history.Operation // the operation that has not returned yet, or nil
}

// clientClerks holds the clerks of one client.
type clientClerks struct {
	current  *clerk            // gets the client's next operation
	numbered map[uint64]*clerk // created by c.use_clerk
}

func (r *runner) clerksOf(client int) *clientClerks {
	if r.clerks[client] == nil {
		r.clerks[client] = &clientClerks{current: new(clerk), numbered: map[uint64]*clerk{}}
	}
	return r.clerks[client]
}

func (c *clientClerks) use(number uint64) {
	if c.numbered[number] == nil {
		c.numbered[number] = new(clerk)
	}
	c.current = c.numbered[number]
}

// occupyClerk notes that o starts on its client's clerk, and returns a function to call when o returns.
//
// If the clerk is busy, the lab's author gets a message. The operation starts anyway, so that stored labs and saved
// failures run as they always did.
func (r *runner) occupyClerk(o *history.Operation) (release func()) {
	ck := r.clerksOf(o.Client).current
	if ck.running != nil && r.test.Scenario == nil && r.outcome.Undeclared.IsZero() {
		r.outcome.Undeclared = i18n.Sprintf(
			"%s: the test %s calls %s on client %d, whose %s has not returned. A clerk runs one operation at a time, "+
				"so this test can fail correct code. Give each thread of the test its own client.",
			"%s：测试 %s 调用 %s 时，客户端 %d 的 %s 还没有返回。clerk 一次只执行一个操作，"+
				"所以正确的代码也可能通不过这项测试。请让测试的每个线程使用各自的客户端。",
			cmp.Or(r.line, r.test.Pos), r.test.Name, o.CallText(), o.Client, ck.running.CallText())
	}

	ck.running = o
	return func() { ck.running = nil }
}

package guest

import (
	"github.com/raftlab/raftlab/labs/kit/kvapi"
	"github.com/raftlab/raftlab/labs/kit/sched"
)

// postponedClerks counts the calls of LazyClerk since the student's MakeClerk last ran.
var postponedClerks int

// LazyClerk returns a function that calls makeClerk on its first use, and always returns that clerk.
//
// An adapter calls the function in each operation. MakeClerk then counts as a part of the first operation, and may send
// RPCs, for example to register a session. When a client boots, the servers may not be up yet.
func LazyClerk(makeClerk func() kvapi.Clerk) func() kvapi.Clerk {
	postponedClerks++

	var ck kvapi.Clerk
	return func() kvapi.Clerk {
		if ck != nil {
			return ck
		}

		// Also create the unused clerks that keep IDs from a package variable distinct (see makeClient). But if MakeClerk
		// waits for the servers, each of them would cost an operation. Without preemption, only such a wait takes time.
		sched.Quiet(true)
		began := sched.Now()
		ck = makeClerk()
		for ; postponedClerks > 1 && sched.Now() == began; postponedClerks-- {
			ck = makeClerk()
		}
		postponedClerks = 0
		sched.Quiet(false)

		Require("MakeClerk", ck)
		return ck
	}
}

package script

// This file lets a test replace the clerk of a client. A clerk is an instance of the student's client library, and a
// client is the simulated node that runs it.

import (
	"strconv"
	"strings"

	"go.starlark.net/starlark"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
)

// clerkYear returns the year of MIT's course whose client API is in use. If the lab treats several years alike, it
// returns the first of them. The result is 0 if the lab names no year.
func (r *runner) clerkYear() (int, error) {
	features, err := r.askClerkFeatures()
	newest := 0
	for word := range features {
		year, _ := strconv.Atoi(strings.TrimPrefix(word, "year=")) // 0 for the other features
		newest = max(newest, year)
	}
	return newest, err
}

// mNewClerk implements c.new_clerk, which gives a client node a new instance of the student's client library (a
// "clerk").
func (r *runner) mNewClerk(a call) (starlark.Value, error) {
	client := 0
	within := duration(clientTimeout)
	if err := a.unpack("client", &client, "within?", &within); err != nil {
		return nil, err
	}

	r.clerksOf(client).current = new(clerk)

	// The student's MakeClerk may take IDs from a counter in a package variable, but each client node has a separate
	// copy of that counter. To keep the IDs unique, the node first skips the other clients' IDs by creating Clients-1
	// unused clerks.
	return starlark.None, r.changeClerk(client, "new clerk", uint64(r.test.Clients-1), within)
}

// mUseClerk implements c.use_clerk. A client node can hold several numbered instances of the student's client library
// ("clerks"). The call switches to the given one, and creates it on first use.
func (r *runner) mUseClerk(a call) (starlark.Value, error) {
	client := 0
	number := uint64(0)
	within := duration(clientTimeout)
	if err := a.unpack("client", &client, "number", &number, "within?", &within); err != nil {
		return nil, err
	}
	r.clerksOf(client).use(number)
	return starlark.None, r.changeClerk(client, "use clerk", number, within)
}

// changeClerk sends a client an operation that may call MakeClerk, and waits for the answer.
func (r *runner) changeClerk(client int, op string, number uint64, within duration) error {
	n, err := r.clientNode(client)
	if err != nil {
		return err
	}

	made := false
	r.cluster.Request(n, op, number, nil, func(*sim.Effect) { made = true })
	return r.await(sim.Time(within), func() bool { return made }, func() error {
		return r.violate(&check.Violation{
			Property: check.ClientProgress, Server: -1, Peer: -1,
			Message: i18n.Sprintf(
				"client %d's %s has not returned after %d ms",
				"客户端 %d 的 %s 在 %d 毫秒后仍未返回", client, "MakeClerk", sim.Time(within)/sim.Millisecond),
			Expected: i18n.New("a new clerk", "一个新的 clerk"), Found: r.describeServers(r.reachable()),
		})
	})
}

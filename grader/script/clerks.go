package script

import (
	"strconv"
	"strings"

	"go.starlark.net/starlark"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/sim"
)

// clerkYear returns the Year of the adapter's guest.Clerk.
func (r *runner) clerkYear() (int, error) {
	features, err := r.askClerkFeatures()
	newest := 0
	for word := range features {
		year, _ := strconv.Atoi(strings.TrimPrefix(word, "year=")) // 0 for the other features
		newest = max(newest, year)
	}
	return newest, err
}

// mNewClerk replaces a client's clerk.
func (r *runner) mNewClerk(a call) (starlark.Value, error) {
	client := 0
	within := duration(clientTimeout)
	if err := a.unpack("client", &client, "within?", &within); err != nil {
		return nil, err
	}
	return starlark.None, r.changeClerk(client, "new clerk", uint64(r.test.Clients-1), within)
}

// mUseClerk lets a client continue with one of many clerks, which it makes at their first use.
func (r *runner) mUseClerk(a call) (starlark.Value, error) {
	client := 0
	number := uint64(0)
	within := duration(clientTimeout)
	if err := a.unpack("client", &client, "number", &number, "within?", &within); err != nil {
		return nil, err
	}
	return starlark.None, r.changeClerk(client, "use clerk", number, within)
}

// changeClerk sends a client an operation that may call MakeClerk, and waits for it.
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

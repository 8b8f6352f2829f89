package script

// This file calls Kill on a disconnected server and watches the call, both at a crash (crashkill.go) and at the end of
// a test (shutdown.go). Kill counts as blocked only if it doesn't return after sim.Cluster.LeaveAlone. That fails each
// RPC of the server, as MIT's labrpc does, so Kill may wait for its RPCs.

import (
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/request"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// A killedServer watches a server from the call of its Kill on.
type killedServer struct {
	node, groupSize int

	request         uint64 // the ID of the request for Kill, or 0 if the server wasn't running
	returned        bool   // Kill has returned
	fault           string // the reason why a program has ended, such as sim.FaultPanic, or ""
	callFailed      bool   // one of its calls has failed
	needsOtherGroup bool   // a call to another replica group has failed
}

func (k *killedServer) Watch(rec *sim.Record) {
	switch {
	case rec.Kind == sim.RecRequest && k.request == 0:
		k.request = rec.ID
	case rec.Kind == sim.RecRespond && rec.ID == k.request:
		k.returned = true
	case rec.Kind == sim.RecFault:
		k.fault = rec.Name
	case rec.Kind == sim.RecCallFailed && rec.Node == k.node:
		k.callFailed = true
		if group := rec.Peer / k.groupSize; group != 0 && group != rec.Node/k.groupSize {
			k.needsOtherGroup = true
		}
	}
}

// isOver reports whether there is no call of Kill to wait for.
func (k *killedServer) isOver() bool { return k.request == 0 || k.returned || k.fault != "" }

// blocks reports whether MIT's tester would still wait for Kill. Its shardkv tests disconnect a server only from its
// own group and from the controller (group 0), so a Kill that waits for an answer from another group may return there.
// If the program has ended, for example because it used up its budget, the result is only a suspicion.
func (k *killedServer) blocks() bool { return k.request != 0 && !k.returned && !k.needsOtherGroup }

// kill calls Kill on server n, which must be unable to reach the other nodes of c, and waits for it to return.
func (r *runner) kill(c *sim.Cluster, n int) *killedServer {
	k := &killedServer{node: n, groupSize: r.test.Servers / r.test.Groups()}
	c.AddWatcher(k)
	c.Request(n, string(request.Kill), wire.KillAndRespond, nil, nil)
	if k.request != 0 {
		advance(c, stallTimeout, k.isOver)
	}
	return k
}

func (r *runner) reportBlockedKill(n int) {
	_ = r.violate(&check.Violation{
		Property: check.KillStops, Server: n, Peer: -1,
		Message: i18n.Sprintf(
			"Kill on server %d has not returned after %d s", "服务器 %d 上的 Kill 在 %d 秒后仍未返回", n, stallTimeout/sim.Second),
		Expected: i18n.New("Kill returns, because the course's tester waits for it", "Kill 必须返回，因为课程的测试程序会等待它"),
		Found:    i18n.New("it is still running", "它还在运行"),
	})
}

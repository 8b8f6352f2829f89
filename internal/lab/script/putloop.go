package script

// This file detects clients that retry a Put forever. In a key/value service with versions, tests read a key's version
// with Get and then Put with that version, until the Put succeeds. If the student's client or server is still a stub,
// the Put never succeeds. If the stub sends no RPCs, no virtual time passes either, so the loop never times out. It
// would end only at the run's limit on computation.

import (
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/protocol/history"
	"github.com/raftlab/raftlab/internal/sim"
)

const (
	maxFailedPuts = 20                   // number of failures after which a loop counts as endless
	fastestRPC    = 20 * sim.Microsecond // minimum round-trip time in the simulator
)

// putLoops maps each client to its putLoop. The zero value is ready to use.
type putLoops map[int]putLoop

// A putLoop counts a client's failed Puts while its Gets keep returning the same version of the same key.
type putLoop struct {
	key      string
	version  uint64
	afterGet bool // the client's previous operation was a Get
	failures int
}

// add processes a completed operation, and returns a violation if its client is in an endless loop. It counts two
// kinds of failed Puts, and a correct service repeats neither: a Put is refused although the key's version is
// unchanged, or it returns ErrMaybe too quickly to have sent an RPC.
func (loops *putLoops) add(o *history.Operation) *check.Violation {
	if *loops == nil {
		*loops = putLoops{}
	}

	loop := (*loops)[o.Client]
	refused := o.Err == "ErrVersion" || o.Err == "ErrNoKey" || (o.Err == "ErrMaybe" && o.Return-o.Call < fastestRPC)
	switch {
	case o.Op == "get" && (o.Key != loop.key || o.GotVersion != loop.version):
		loop = putLoop{key: o.Key, version: o.GotVersion}
	case o.Op == "put" && refused && loop.afterGet && o.Key == loop.key && o.Version == loop.version:
		loop.failures++
	}
	loop.afterGet = o.Op == "get"
	(*loops)[o.Client] = loop

	if loop.failures < maxFailedPuts {
		return nil
	}
	return &check.Violation{
		Property: check.ClientProgress, Server: -1, Peer: -1,
		Message: i18n.Sprintf("client %d's Put of key %q has failed %d times, although Get keeps returning version %d",
			"客户端 %d 对键 %q 的 Put 已失败 %d 次，而 Get 一直返回版本 %d", o.Client, o.Key, loop.failures, loop.version),
		Expected: i18n.New("OK for a Put with the key's current version", "带有键的当前版本的 Put 返回 OK"),
		Found:    i18n.Verbatim(o.Err),
	}
}

package script

// This file implements the cluster methods with which a test chooses exactly when a message arrives or a fault
// happens. The Go method mWaitRisk implements c.wait_risk in Starlark, and so on.

import (
	"bytes"
	"fmt"
	"slices"

	"go.starlark.net/starlark"
	"go.starlark.net/starlarkstruct"

	"github.com/raftlab/raftlab/internal/protocol/observer"
	"github.com/raftlab/raftlab/internal/sim"
)

// mWaitRisk waits until a server makes a mistake that a fault could turn into a violation, such as granting a vote
// without saving it. It returns None on timeout.
func (r *runner) mWaitRisk(a call) (starlark.Value, error) {
	var within duration
	if err := a.unpack("within", &within); err != nil {
		return nil, err
	}

	var risk *observer.Risk
	found, err := r.wait(r.cluster.Now()+sim.Time(within), func() bool {
		if risk == nil {
			risk = r.observer.TakeRisk()
		}
		return risk != nil
	})
	if !found {
		return starlark.None, err
	}

	return starlarkstruct.FromStringDict(starlark.String("risk"), starlark.StringDict{
		"server":  starlark.MakeInt(risk.Server),
		"index":   starlark.MakeInt64(risk.Index),
		"without": intList(risk.Without),
	}), nil
}

// A messageWaiter is a pending call of c.wait_messages.
type messageWaiter struct {
	a, b []int            // two sets of node IDs
	sent []starlark.Value // messages sent between a and b, in either direction, since the call began
}

type messageWaiters []*messageWaiter

// Watch implements sim.Watcher.
func (all *messageWaiters) Watch(rec *sim.Record) {
	if rec.Kind != sim.RecSend {
		return
	}
	for _, waiter := range *all {
		between := func(a, b int) bool { return slices.Contains(waiter.a, a) && slices.Contains(waiter.b, b) }
		if between(rec.Node, rec.Peer) || between(rec.Peer, rec.Node) {
			// In a RecSend, the field Term holds the kind of message.
			waiter.sent = append(waiter.sent, starlarkstruct.FromStringDict(starlark.String("message"), starlark.StringDict{
				"source": starlark.MakeInt(rec.Node), "target": starlark.MakeInt(rec.Peer),
				"method": starlark.String(rec.Name), "reply": starlark.Bool(sim.MsgKind(rec.Term) == sim.MsgReply),
			}))
		}
	}
}

// mWaitMessages waits until a message is sent between two sets of nodes. It returns all such messages that the sender
// produced while it handled the same event.
func (r *runner) mWaitMessages(a call) (starlark.Value, error) {
	var one, other starlark.Value
	var within duration
	err := a.unpack("a", &one, "b", &other, "within", &within)
	if err != nil {
		return nil, err
	}

	waiter := new(messageWaiter)
	waiter.a, err = parseNodes(one, r.checkNode)
	if err != nil {
		return nil, err
	}
	waiter.b, err = parseNodes(other, r.checkNode)
	if err != nil {
		return nil, err
	}

	r.messageWaiters = append(r.messageWaiters, waiter)
	_, err = r.wait(r.cluster.Now()+sim.Time(within), func() bool { return waiter.sent != nil })
	r.messageWaiters = slices.DeleteFunc(r.messageWaiters, func(x *messageWaiter) bool { return x == waiter })
	return starlark.NewList(waiter.sent), err
}

// A messageKind is a Starlark argument that selects messages: "call", "reply" or "any". The zero value means "any".
type messageKind sim.MsgKind

// Unpack implements starlark.Unpacker.
func (k *messageKind) Unpack(v starlark.Value) error {
	name, _ := starlark.AsString(v)
	kind, ok := messageKinds[name]
	if !ok {
		return fmt.Errorf(`expected "reply", "call" or "any", found %s`, v)
	}
	*k = messageKind(kind)
	return nil
}

// eachLink unpacks the Starlark arguments "source" and "target", each a node or a list of nodes. It calls f for
// each link from a source to a target. The parameter `more` lists additional arguments to unpack, as pairs of name and
// pointer.
func (r *runner) eachLink(a call, f func(from, to int), more ...any) error {
	var source, target starlark.Value
	if err := a.unpack(append([]any{"source", &source, "target", &target}, more...)...); err != nil {
		return err
	}

	sources, err := r.parseLinkEnds(source)
	if err != nil {
		return err
	}
	targets, err := r.parseLinkEnds(target)
	if err != nil {
		return err
	}

	for _, from := range sources {
		for _, to := range targets {
			if from != to {
				f(from, to)
			}
		}
	}
	return nil
}

// parseLinkEnds converts a node or a list of nodes. None, such as c.leader() during an election, selects no node.
func (r *runner) parseLinkEnds(v starlark.Value) ([]int, error) {
	if v == starlark.None {
		return nil, nil
	}
	return parseNodes(v, r.checkNode)
}

// mBlock makes messages on the given links queue up at the receiver, until c.deliver or c.unblock releases them.
func (r *runner) mBlock(a call) (starlark.Value, error) {
	var kind messageKind
	block := func(from, to int) { r.cluster.Block(from, to, sim.MsgKind(kind)) }
	return starlark.None, r.eachLink(a, block, "what?", &kind)
}

func (r *runner) mUnblock(a call) (starlark.Value, error) {
	return starlark.None, r.eachLink(a, r.cluster.Unblock)
}

// mDeliver delivers one blocked message on each of the given links, and returns whether it delivered any.
func (r *runner) mDeliver(a call) (starlark.Value, error) {
	var kind messageKind
	var newest, found bool
	err := r.eachLink(a, func(from, to int) {
		found = r.cluster.Deliver(from, to, sim.MsgKind(kind), newest) || found
	}, "what?", &kind, "newest?", &newest)
	return starlark.Bool(found), err
}

// mRepeat delivers a duplicate of an earlier request on each of the given links, and returns whether it delivered any.
// The argument `back` selects the request: 0 is the latest, 1 is the one before, and so on.
func (r *runner) mRepeat(a call) (starlark.Value, error) {
	var back uint
	var found bool
	err := r.eachLink(a, func(from, to int) {
		if list := r.requests[[2]int{from, to}]; back < uint(len(list)) {
			r.cluster.DeliverCopy(from, to, list[len(list)-1-int(back)])
			found = true
		}
	}, "back?", &back)
	return starlark.Bool(found), err
}

// mGather implements c.gather. Until the test next waits, the messages, commands and snapshots for a server are
// collected. The server then receives them all together, so that their goroutines run concurrently.
func (r *runner) mGather(a call) (starlark.Value, error) {
	n, err := r.unpackServer(a)
	if err == nil {
		r.cluster.Gather(n)
	}
	return starlark.None, err
}

// sentRequests maps each link, as {sender, receiver}, to its recent requests, oldest first. c.repeat duplicates them.
// A request with the same method and body as its predecessor is stored only once. Otherwise, a few seconds of
// heartbeats would push out the old requests, whose duplicates are the most likely to expose a bug.
type sentRequests map[[2]int][]sim.Message

// maxSentRequests is the number of requests that are kept for each link.
const maxSentRequests = 32

// Watch implements sim.Watcher.
func (s sentRequests) Watch(rec *sim.Record) {
	// In a RecSend, the field Term holds the kind of message.
	if rec.Kind != sim.RecSend || sim.MsgKind(rec.Term) == sim.MsgReply {
		return
	}

	link := [2]int{rec.Node, rec.Peer}
	list := s[link]
	if n := len(list); n > 0 && list[n-1].Method == rec.Name && bytes.Equal(list[n-1].Body, rec.Data) {
		return
	}
	if len(list) == maxSentRequests {
		list = slices.Delete(list, 0, 1)
	}
	s[link] = append(list, sim.Message{Kind: sim.MsgKind(rec.Term), Call: rec.Call, Method: rec.Name, Body: rec.Data, ID: rec.ID})
}

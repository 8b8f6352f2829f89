package script

// This file handles the differences between the key/value services of the MIT course years, whose clerks (client
// libraries) support different operations. It also implements the Starlark methods c.submit and c.machine, which test
// MIT's package rsm (replicated state machine) without any clerk.

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"go.starlark.net/starlark"
	"go.starlark.net/starlarkstruct"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/protocol/history"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// clerkStartLimit is how long to wait for a client's first answer. Our support code inside the client gives up on
// MakeClerk sooner. So if MakeClerk blocks, that code reports it first, and can add a stack trace.
const clerkStartLimit = 11 * sim.Second

// askClerkFeatures returns the set of features of the lab's clerks. It asks client 0 once and caches the answer. The
// features include:
//
//   - "append" and "testandset": the clerk has this operation
//   - "plain": keys have no versions
//   - "maybe": Put may return ErrMaybe
//   - "year=2025": the course year of the lab's adapter
func (r *runner) askClerkFeatures() (map[string]bool, error) {
	if r.clerkFeatures != nil {
		return r.clerkFeatures, nil
	}
	n, err := r.clientNode(0)
	if err != nil {
		return nil, err
	}

	o := &history.Operation{Return: sim.Never}
	var answerErr error
	r.cluster.Request(n, "api", 0, nil, func(e *sim.Effect) {
		o.Return = r.cluster.Now()
		answerErr = readAnswer(o, e)
	})
	ok, err := r.wait(r.cluster.Now()+clerkStartLimit, func() bool { return o.Return != sim.Never })
	switch {
	case err != nil:
		return nil, err
	case answerErr != nil || !ok:
		return nil, fmt.Errorf("client 0 did not report the features of its clerk: %v", answerErr)
	}

	// The answer's first string lists the features. readAnswer stores that string in o.Err, although it is no error
	// here.
	r.clerkFeatures = make(map[string]bool)
	for word := range strings.FieldsSeq(o.Err) {
		r.clerkFeatures[word] = true
	}
	return r.clerkFeatures, nil
}

// clerkCall lets a client execute a key/value operation, and checks the result. Which results are allowed depends on
// the course year's client library (the clerk), for example on whether Put may return ErrMaybe.
func (r *runner) clerkCall(o *history.Operation, within duration, texts ...string) error {
	features, err := r.askClerkFeatures()
	if err != nil {
		return err
	}

	o.Unversioned = features["plain"]
	o.Maybe = features["maybe"] && o.Op == "put"
	if err := r.invoke(o, within, texts...); err != nil {
		return err
	}

	if !features["maybe"] {
		// For clerks without ErrMaybe, the Starlark tests check the returned errors themselves.
		return nil
	}

	if v := o.CheckError(); v != nil {
		v.JudgedID = o.ID
		return r.violate(v)
	}
	if v := r.putLoops.add(o); v != nil {
		v.JudgedID = o.ID
		return r.violate(v)
	}
	return nil
}

// appendByVersion emulates Append for a clerk that has only Get and Put. It reads the value and writes back the
// extended value, until the write succeeds.
func (r *runner) appendByVersion(o *history.Operation, within duration) error {
	for {
		get := &history.Operation{Op: "get", Client: o.Client, Key: o.Key}
		if err := r.clerkCall(get, within, o.Key); err != nil {
			return err
		}
		// After ErrMaybe, only the current value shows whether the previous Put took effect.
		if o.Err == "ErrMaybe" && strings.Contains(get.Result, o.Value) {
			return nil
		}

		put := &history.Operation{Op: "put", Client: o.Client, Key: o.Key, Value: get.Result + o.Value,
			Version: get.GotVersion}
		if err := r.clerkCall(put, within, put.Key, put.Value); err != nil {
			return err
		}
		o.Err = put.Err
		if o.Err == "OK" {
			return nil
		}
	}
}

// stateKey is the key of all operations of c.submit. The linearizability check treats the whole state machine as a
// single key.
const stateKey = "state"

// mSubmit implements c.submit, which calls Submit on a server's replicated state machine (rsm). The operation appends
// the Starlark argument `text`, or is a read if the text is empty. The result is None if the server is down or
// crashes.
func (r *runner) mSubmit(a call) (starlark.Value, error) {
	// Direct means that no client is involved. o.Client then holds the server's ID.
	o := &history.Operation{Op: "append", Key: stateKey, Direct: true}
	within := duration(clientTimeout)
	judged := true
	if err := a.unpack("server", &o.Client, "text?", &o.Value, "within?", &within, "judge?", &judged); err != nil {
		return nil, err
	}
	o.Unjudged = !judged
	if err := r.checkRSMServer(o.Client); err != nil {
		return nil, err
	}

	texts := []string{o.Value}
	if o.Value == "" {
		o.Op = "get"
		texts = nil
	}

	answered := false
	var answerErr error
	incarnation := r.cluster.Incarnation(o.Client)
	inHistory := false
	callTime := r.cluster.Now()
	id := r.cluster.Request(o.Client, o.Op, 0, wire.AppendTexts(nil, texts...), func(e *sim.Effect) {
		answered = true
		answerErr = readAnswer(o, e)
		if o.Op == "get" && o.Err == "OK" && o.GotVersion == 0 {
			o.Err = "ErrNoKey"
		}
		// If the server answers immediately, this callback runs before the operation is added to r.history. In that
		// case, o.Return is set below instead.
		if inHistory {
			o.Return = r.cluster.Now()
		}
	})
	if id == 0 {
		return starlark.None, nil // the server is down or booting
	}

	inHistory = true
	r.lastOperationID++
	o.ID = r.lastOperationID
	o.Call = callTime
	checkResult := r.history.Invoke(o)
	r.cluster.Emit(sim.Record{Kind: sim.RecInvoke, Node: -1, Peer: o.Client, ID: o.ID, Name: o.Op,
		Data: []byte(o.CallText())})
	if answered {
		o.Return = r.cluster.Now()
	}

	gone := func() bool { return r.cluster.Incarnation(o.Client) != incarnation || !r.cluster.Up(o.Client) }
	err := r.await(sim.Time(within), func() bool { return answered || gone() }, func() error {
		return r.failOperation(&check.Violation{
			Property: check.ClientProgress, Server: o.Client, Peer: -1,
			Message: i18n.Sprintf(
				"Submit on server %d has not returned after %d ms",
				"服务器 %d 上的 Submit 在 %d 毫秒后仍未返回", o.Client, sim.Time(within)/sim.Millisecond),
			Expected: i18n.New(
				"OK when the operation is done, or ErrWrongLeader as soon as the server is no longer leader or "+
					"the entry is lost",
				"操作完成时返回 OK；如果服务器不再是领导者或条目丢失，就立即返回 ErrWrongLeader"),
			Found: r.describeServers([]int{o.Client}),
		})
	})
	switch {
	case err != nil:
		return nil, err
	case answerErr != nil:
		return nil, fmt.Errorf("server %d: %w", o.Client, answerErr)
	case !answered: // the server crashed before it answered
		return starlark.None, nil
	}

	r.cluster.Emit(sim.Record{Kind: sim.RecReturn, Node: -1, Peer: o.Client, ID: o.ID, Data: []byte(o.ResultText())})
	r.running.lastResult = o.ID
	if v := checkResult(); v != nil {
		return nil, r.failOperation(v)
	}
	r.checkSnapshotsAround(o, machineID{o.Client, incarnation})
	if r.hasEnded() {
		return nil, errEnded
	}
	return starlarkstruct.FromStringDict(starlark.String("result"), starlark.StringDict{
		"err": starlark.String(o.Err), "n": starlark.MakeUint64(o.GotVersion), "value": starlark.String(o.Result),
	}), nil
}

// mMachine implements c.machine. It returns the number of writes that a server's state machine applied, or None if the
// server is down.
func (r *runner) mMachine(a call) (starlark.Value, error) {
	n, err := r.unpackServer(a)
	if err == nil {
		err = r.checkRSMServer(n)
	}
	if err != nil {
		return nil, err
	}

	o := &history.Operation{}
	answered := false
	onAnswer := func(e *sim.Effect) { answered = readAnswer(o, e) == nil }
	if r.cluster.Request(n, "value", 0, wire.AppendTexts(nil), onAnswer) == 0 {
		return starlark.None, nil
	}

	if _, err := r.waitWithin(sim.Second, func() bool { return answered || !r.cluster.Up(n) }); err != nil {
		return nil, err
	}
	if !answered {
		return starlark.None, nil
	}
	return starlark.MakeUint64(o.GotVersion), nil
}

// checkRSMServer returns an error unless the test runs package rsm alone and n is a valid server ID.
func (r *runner) checkRSMServer(n int) error {
	if r.test.Config.Component == "" {
		return errors.New("this method calls a server's rsm, so the test needs component = \"rsm\"")
	}
	return r.checkServer(n)
}

// mReach implements c.reach. It connects a client to the given servers and cuts its links to all others.
func (r *runner) mReach(a call) (starlark.Value, error) {
	var client int
	var list starlark.Value
	if err := a.unpack("client", &client, "servers", &list); err != nil {
		return nil, err
	}
	to, err := r.parseServers(list, nil)
	if err != nil {
		return nil, err
	}
	if err := r.checkClient(client); err != nil {
		return nil, err
	}

	clientNode := r.cluster.Servers() + client
	for i := 0; i < r.cluster.Servers(); i++ {
		if slices.Contains(to, i) {
			r.cluster.Heal(clientNode, i)
			r.cluster.Heal(i, clientNode)
		} else {
			r.cluster.Cut(clientNode, i)
			r.cluster.Cut(i, clientNode)
		}
	}
	return starlark.None, nil
}

package script

// This file implements the Starlark methods that make a client use the student's service, such as c.get (mGet) and
// c.acquire (mAcquire). A client is a simulated node that runs the student's client library, the "clerk". Each
// operation is added to r.history, which checks the results.

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"go.starlark.net/starlark"
	"go.starlark.net/starlarkstruct"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/protocol/history"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// clientTimeout is the default time limit for an operation of a client.
const clientTimeout = 20 * sim.Second

// describeExpectedAnswer describes what a client should have received instead of timing out. The text goes into the
// failure message.
func (r *runner) describeExpectedAnswer(op string) i18n.Text {
	switch {
	case op == "acquire":
		return i18n.New("the lock, as soon as nobody else holds it", "只要没有别人持有，就应得到锁")
	case r.cluster.Servers() == 1:
		return i18n.New("an answer as soon as the server can be reached", "只要能联系到服务器，就应得到回复")
	}
	return i18n.New(
		"an answer as soon as a majority of the servers can be reached",
		"只要能联系到多数派，就应得到回复")
}

// callerName returns a name such as "client 2". In a sharded service since 2025, whose clerks may return ErrMaybe,
// c.ask calls the controller that runs on the client's node.
func (r *runner) callerName(o *history.Operation) i18n.Text {
	if o.Op == "ask" && r.test.Config.GroupSize > 0 && r.clerkFeatures["maybe"] {
		return i18n.Sprintf("controller %d", "控制器 %d", o.Client)
	}
	return i18n.Sprintf("client %d", "客户端 %d", o.Client)
}

// invoke makes a client execute the operation o, with the given texts as arguments. It waits for the result, stores
// the result in o, and checks it. `within` is the time limit, or 0 for clientTimeout.
func (r *runner) invoke(o *history.Operation, within duration, texts ...string) error {
	n, err := r.clientNode(o.Client)
	if err != nil {
		return err
	}

	answered := false
	var answerErr error
	r.lastOperationID++
	o.ID = r.lastOperationID
	o.Call = r.cluster.Now()
	if queue := r.queues[o.Client]; queue != nil {
		queue.current = o
	}

	releaseClerk := r.occupyClerk(o)
	checkResult := r.history.Invoke(o)
	r.cluster.Emit(sim.Record{Kind: sim.RecInvoke, Node: -1, Peer: n, ID: o.ID, Name: o.Op,
		Data: []byte(o.CallText())})
	r.cluster.Request(n, o.Op, o.Version, wire.AppendTexts(nil, texts...), func(e *sim.Effect) {
		releaseClerk()
		answered = true
		o.Return = r.cluster.Now()
		answerErr = readAnswer(o, e)
	})

	if within == 0 {
		within = duration(clientTimeout)
	}
	r.noteTimeLimit(forOperation, within)
	err = r.await(sim.Time(within), func() bool { return answered }, func() error {
		return r.failOperation(&check.Violation{
			Property: check.ClientProgress, Server: -1, Peer: -1, OperationID: o.ID,
			Message: i18n.Sprintf(
				"%s's %s has not returned after %d ms",
				"%s 的 %s 在 %d 毫秒后仍未返回", r.callerName(o), o.CallText(), sim.Time(within)/sim.Millisecond),
			Expected: r.describeExpectedAnswer(o.Op), Found: r.describeServers(r.reachable()),
		})
	})
	if err != nil {
		return err
	}
	if answerErr != nil {
		return fmt.Errorf("client %d: %w", o.Client, answerErr)
	}

	r.cluster.Emit(sim.Record{Kind: sim.RecReturn, Node: -1, Peer: n, ID: o.ID, Data: []byte(o.ResultText())})
	r.running.lastResult = o.ID
	if v := checkResult(); v != nil {
		return r.failOperation(v)
	}
	return nil
}

// failOperation is like violate, for an operation that the running thread has waited for. Other threads may have run
// meanwhile, so it first goes back to the operation's line. It adds no record, which would change the hashes of saved
// failures.
func (r *runner) failOperation(v *check.Violation) error {
	r.line = cmp.Or(currentLine(r.running.starlarkThread), r.line)
	return r.violate(v)
}

// clientCalls holds the names of the Starlark methods, such as c.get, that make a client execute an operation.
var clientCalls = map[string]bool{"get": true, "put": true, "append": true, "test_and_set": true, "acquire": true,
	"release": true, "ask": true, "new_clerk": true, "use_clerk": true}

// An operationQueue makes a client execute its operations one at a time, in the order in which the test issued them.
type operationQueue struct {
	added, done uint64             // numbers of issued and of completed operations
	current     *history.Operation // the most recently started operation, or nil
}

// add enqueues an operation. The returned function reports whether all earlier operations are complete.
func (q *operationQueue) add() (ready func() bool) {
	position := q.added
	q.added++
	return func() bool { return q.done == position }
}

// clientCall calls m, which implements a client operation such as c.get, and returns its result. If the test script
// passes wait = False, m runs in the background, by default without a time limit. The client's later operations then
// wait for it.
func (r *runner) clientCall(m method, a call) (starlark.Value, error) {
	client, wait, within, err := a.clientOptions()
	if err != nil {
		return nil, err
	}
	if err := r.checkClient(client); err != nil {
		return nil, err
	}

	q := r.queues[client]
	if q == nil && wait {
		return m(r, a)
	}
	if q == nil {
		q = &operationQueue{}
		r.queues[client] = q
	}

	ready := q.add()
	execute := func() (starlark.Value, error) {
		v, err := m(r, a)
		q.done++
		return v, err
	}
	if wait {
		return r.executeInOrder(client, q, ready, within, execute)
	}

	if within == 0 {
		a.kw = append(a.kw, starlark.Tuple{starlark.String("within"), starlark.MakeInt64(int64(noTimeout))})
	}
	later := func(*starlark.Thread, *starlark.Builtin, starlark.Tuple, []starlark.Tuple) (starlark.Value, error) {
		if _, err := r.wait(sim.Never, ready); err != nil {
			return nil, err
		}
		return execute()
	}
	r.spawn(a.name, starlark.NewBuiltin(a.name, later), nil, nil)
	return starlark.None, nil
}

// clientOptions returns the arguments that all client operations share. It also removes the keyword argument "wait"
// from the call.
func (a *call) clientOptions() (client int, wait bool, within duration, err error) {
	wait = true
	if len(a.args) > 0 {
		client, _ = starlark.AsInt32(a.args[0])
	}

	var kw []starlark.Tuple
	for _, p := range a.kw {
		switch k, _ := starlark.AsString(p[0]); k {
		case "wait":
			if err := (*condition)(&wait).Unpack(p[1]); err != nil {
				return 0, false, 0, fmt.Errorf("%s: wait: %w", a.name, err)
			}
			continue
		case "client":
			client, _ = starlark.AsInt32(p[1])
		case "within":
			if err := within.Unpack(p[1]); err != nil {
				return 0, false, 0, fmt.Errorf("%s: within: %w", a.name, err)
			}
		}
		kw = append(kw, p)
	}
	a.kw = kw
	return client, wait, within, nil
}

// executeInOrder waits until the client's earlier operations are complete, and then calls the function `execute`.
func (r *runner) executeInOrder(
	client int, q *operationQueue, ready func() bool, within duration, execute func() (starlark.Value, error),
) (starlark.Value, error) {
	if within == 0 {
		within = duration(clientTimeout)
	}

	err := r.await(sim.Time(within), ready, func() error {
		if q.current == nil {
			return fmt.Errorf("client %d is not up", client)
		}
		return r.violate(&check.Violation{
			Property: check.ClientProgress, Server: -1, Peer: -1, OperationID: q.current.ID,
			Message: i18n.Sprintf(
				"client %d's %s has not returned, and the client's next operation has been waiting for %d ms",
				"客户端 %d 的 %s 仍未返回，它的下一个操作已经等待了 %d 毫秒",
				client, q.current.CallText(), sim.Time(within)/sim.Millisecond),
			Expected: r.describeExpectedAnswer(q.current.Op), Found: r.describeServers(r.reachable()),
		})
	})
	if err != nil {
		return nil, err
	}
	return execute()
}

// noTimeout is a time limit that never expires, because it is longer than any run.
const noTimeout = 3600 * sim.Second

// clientLock identifies a lock that a client holds.
type clientLock struct {
	client int
	lock   string
}

func (r *runner) checkClient(n int) error {
	if clients := r.cluster.Nodes() - r.cluster.Servers(); n < 0 || n >= clients {
		return fmt.Errorf("there is no client %d: this test has %d", n, clients)
	}
	return nil
}

// clientNode waits for client i to boot, and returns its node ID.
func (r *runner) clientNode(i int) (node int, err error) {
	if err := r.checkClient(i); err != nil {
		return 0, err
	}

	n := r.cluster.Servers() + i
	ok, err := r.wait(r.cluster.Now()+sim.Second,
		func() bool { return r.cluster.Incarnation(n) > 0 && r.clientUp(n) })
	if err == nil && !ok {
		err = fmt.Errorf("client %d is not up", i)
	}
	return n, err
}

// readAnswer copies a client's answer into the operation. The answer is a list of texts: an error code such as "OK",
// followed by the results.
func readAnswer(o *history.Operation, e *sim.Effect) error {
	results, err := wire.ParseTexts(e.Data)
	if err != nil || len(results) == 0 {
		return fmt.Errorf("malformed answer: %v", err)
	}

	o.Err = results[0]
	o.GotVersion = e.Index
	o.Results = results[1:]
	if len(o.Results) > 0 {
		o.Result = o.Results[0]
	}
	return nil
}

// mClient returns the node ID of a client, for use in methods such as c.cut.
func (r *runner) mClient(a call) (starlark.Value, error) {
	var n int
	if err := a.unpack("client", &n); err != nil {
		return nil, err
	}
	return starlark.MakeInt(r.cluster.Servers() + n), r.checkClient(n)
}

// clientUp reports whether the node has booted completely.
func (r *runner) clientUp(n int) bool { return r.cluster.Stats(n).Steps > 0 && r.cluster.Up(n) }

func (r *runner) mGet(a call) (starlark.Value, error) {
	o := &history.Operation{Op: "get"}
	judged := true
	within := duration(0)
	if err := a.unpack("client", &o.Client, "key", &o.Key, "within?", &within, "judge?", &judged); err != nil {
		return nil, err
	}

	o.Unjudged = !judged
	if err := r.clerkCall(o, within, o.Key); err != nil {
		return nil, err
	}
	return starlarkstruct.FromStringDict(starlark.String("got"), starlark.StringDict{
		"value": starlark.String(o.Result), "version": starlark.MakeUint64(o.GotVersion),
		"err": starlark.String(o.Err),
	}), nil
}

func (r *runner) mPut(a call) (starlark.Value, error) {
	o := &history.Operation{Op: "put"}
	judged := true
	within := duration(0)
	if err := a.unpack("client", &o.Client, "key", &o.Key, "value", &o.Value, "version?", &o.Version,
		"within?", &within, "judge?", &judged); err != nil {
		return nil, err
	}

	o.Unjudged = !judged
	err := r.clerkCall(o, within, o.Key, o.Value)
	return starlark.String(o.Err), err
}

func (r *runner) mAppend(a call) (starlark.Value, error) {
	o := &history.Operation{Op: "append"}
	within := duration(0)
	if err := a.unpack("client", &o.Client, "key", &o.Key, "value", &o.Value, "within?", &within); err != nil {
		return nil, err
	}

	features, err := r.askClerkFeatures()
	if err != nil {
		return nil, err
	}
	if !features["append"] {
		return starlark.String("OK"), r.appendByVersion(o, within)
	}
	err = r.clerkCall(o, within, o.Key, o.Value)
	return starlark.String(o.Err), err
}

func (r *runner) mTestAndSet(a call) (starlark.Value, error) {
	o := &history.Operation{Op: "testandset"}
	within := duration(0)
	if err := a.unpack("client", &o.Client, "key", &o.Key, "expect", &o.Expect, "value", &o.Value,
		"within?", &within); err != nil {
		return nil, err
	}

	features, err := r.askClerkFeatures()
	switch {
	case err != nil:
		return nil, err
	case !features["testandset"] && r.test.Scenario != nil:
		// Skip the operation, because random scenarios are generated without knowing which operations the clerks
		// support.
		return starlark.None, nil
	case !features["testandset"]:
		return nil, errors.New("test_and_set: the lab's clerks have no such operation")
	}

	err = r.clerkCall(o, within, o.Key, o.Expect, o.Value)
	return starlark.Bool(o.Err == "OK"), err
}

// checkHasLocks returns an error if the lab has no locks.
func (r *runner) checkHasLocks(op string) error {
	if !history.HasLocks(r.lab.Service.Model) {
		return fmt.Errorf(`%s: the lab has no lock: it needs model = "lock" or "mutex"`, op)
	}
	return nil
}

// mAsk makes a client execute an operation that the grader doesn't know itself. The lab's Go code that wraps the
// student's client (the "adapter") implements the operation. mAsk returns the result as a list of strings.
func (r *runner) mAsk(a call) (starlark.Value, error) {
	if len(a.args) < 2 {
		return nil, errors.New("ask: expected a client, an operation and its arguments")
	}
	o := &history.Operation{Op: "ask"}
	within := duration(0)
	fixedArgs := call{name: a.name, args: a.args[:2], kw: a.kw}
	if err := fixedArgs.unpack("client", &o.Client, "op", &o.Key, "within?", &within); err != nil {
		return nil, err
	}

	var texts []string
	for _, v := range a.args[2:] {
		text, ok := starlark.AsString(v)
		if !ok {
			text = v.String()
		}
		texts = append(texts, text)
	}
	o.Value = strings.Join(texts, ", ")
	if err := r.invoke(o, within, append([]string{o.Key}, texts...)...); err != nil {
		return nil, err
	}
	r.answeredAsks = append(r.answeredAsks, o)

	var results []starlark.Value
	for _, text := range o.Results {
		results = append(results, starlark.String(text))
	}
	return starlark.NewList(results), nil
}

func (r *runner) mAcquire(a call) (starlark.Value, error) {
	o := &history.Operation{Op: "acquire"}
	within := duration(0)
	judged := true
	if err := a.unpack("client", &o.Client, "lock", &o.Key, "within?", &within, "judge_token?", &judged); err != nil {
		return nil, err
	}
	if err := r.checkHasLocks("acquire"); err != nil {
		return nil, err
	}

	lock := clientLock{o.Client, o.Key}
	if r.test.Scenario != nil && r.heldLocks[lock] {
		// The client already holds the lock, so skip the call. This happens when the grader minimizes a failing
		// scenario, and has removed the preceding c.release.
		return starlark.None, nil
	}

	o.AnyToken = !judged
	o.Lasting = r.lab.Service.Model == history.Mutex
	if err := r.invoke(o, within, o.Key); err != nil {
		return nil, err
	}
	r.heldLocks[lock] = true
	return starlark.MakeUint64(o.GotVersion), nil
}

func (r *runner) mRelease(a call) (starlark.Value, error) {
	o := &history.Operation{Op: "release"}
	within := duration(0)
	if err := a.unpack("client", &o.Client, "lock", &o.Key, "within?", &within); err != nil {
		return nil, err
	}
	if err := r.checkHasLocks("release"); err != nil {
		return nil, err
	}

	lock := clientLock{o.Client, o.Key}
	if r.test.Scenario != nil && !r.heldLocks[lock] {
		// The client does not hold the lock, so skip the call. This happens when the grader minimizes a failing
		// scenario, and has removed the preceding c.acquire.
		return starlark.None, nil
	}
	delete(r.heldLocks, lock)
	return starlark.None, r.invoke(o, within, o.Key)
}

// mGuardedWrite writes to a store that is guarded by a lock, using a fencing token. It returns
// whether the store accepted the write.
func (r *runner) mGuardedWrite(a call) (starlark.Value, error) {
	var lock, text string
	var token uint64
	if err := a.unpack("lock", &lock, "token", &token, "text", &text); err != nil {
		return nil, err
	}
	return starlark.Bool(r.history.GuardedWrite(lock, token, text)), nil
}

func (r *runner) mGuardedRead(a call) (starlark.Value, error) {
	var lock string
	if err := a.unpack("lock", &lock); err != nil {
		return nil, err
	}
	return starlark.String(r.history.GuardedRead(lock)), nil
}

package history

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/anishathalye/porcupine"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/sim"
)

const ms = sim.Millisecond

// checkHistory returns the first violation in the given operations, or nil. The result `undecided` lists the keys for
// which the linearizability check gave up.
func checkHistory(ops []*Operation) (v *check.Violation, undecided []string) {
	h := New()
	if v := replay(h, ops); v != nil {
		return v, nil
	}
	return h.Linearize()
}

// replay passes the calls and returns of the operations to h, in order of time. It returns the first violation that h
// notices along the way, and doesn't run the full linearizability check.
func replay(h *History, ops []*Operation) (first *check.Violation) {
	type moment struct {
		at  sim.Time
		ret bool
		i   int
	}
	var all []moment
	for i, o := range ops {
		all = append(all, moment{o.Call, false, i})
		if o.Return != sim.Never {
			all = append(all, moment{o.Return, true, i})
		}
	}
	slices.SortStableFunc(all, func(a, b moment) int { return cmp.Compare(a.at, b.at) })

	judges := make([]func() *check.Violation, len(ops))
	for _, m := range all {
		if !m.ret {
			own := *ops[m.i]
			judges[m.i] = h.Invoke(&own)
			own.Return = ops[m.i].Return
			continue
		}
		if v := judges[m.i](); first == nil {
			first = v
		}
	}
	return first
}

// op returns o with its client and its times filled in. The operation is called at `begin` and returns at `end`, both
// in milliseconds. If `end` is negative, the operation never returns.
//
// The following helpers start with the same three parameters. For example, get(1, 8, 9, "c", 3) is a Get by client 1
// that runs from 8 to 9 ms, and returns the value "c" with version 3.
func op(client int, begin, end sim.Time, o Operation) *Operation {
	o.Client = client
	o.Call = begin * ms
	o.Return = end * ms
	if end < 0 {
		o.Return = sim.Never
	}
	if o.Err == "" {
		o.Err = "OK"
	}
	return &o
}

func get(client int, begin, end sim.Time, value string, version uint64) *Operation {
	err := "OK"
	if version == 0 {
		err = "ErrNoKey"
	}
	return op(client, begin, end, Operation{Op: "get", Key: "k", Result: value, GotVersion: version, Err: err})
}

func appendOp(client int, begin, end sim.Time, text string) *Operation {
	return op(client, begin, end, Operation{Op: "append", Key: "k", Value: text})
}

func put(client int, begin, end sim.Time, text string, version uint64, err string) *Operation {
	return op(client, begin, end, Operation{Op: "put", Key: "k", Value: text, Version: version, Err: err})
}

// mitPut returns a Put of a clerk that follows MIT's rules since 2025.
func mitPut(client int, begin, end sim.Time, text string, version uint64, err string) *Operation {
	o := put(client, begin, end, text, version, err)
	o.Maybe = true
	return o
}

// set returns a TestAndSet operation.
func set(client int, begin, end sim.Time, expect, text, err string) *Operation {
	return op(client, begin, end, Operation{Op: "testandset", Key: "k", Expect: expect, Value: text, Err: err})
}

// mutex returns an Acquire of a lock that has no lease.
func mutex(client int, begin, end sim.Time) *Operation {
	return op(client, begin, end, Operation{Op: "acquire", Key: "l", Lasting: true})
}

// acquire returns an Acquire of a lock whose lease lasts 2000 ms (LockLease).
func acquire(client int, begin, end sim.Time, token uint64) *Operation {
	return op(client, begin, end, Operation{Op: "acquire", Key: "l", GotVersion: token})
}

func release(client int, begin, end sim.Time) *Operation {
	return op(client, begin, end, Operation{Op: "release", Key: "l"})
}

func TestHistoryDetectsEachViolation(t *testing.T) {
	for _, x := range []struct {
		name string
		want check.Property // empty if the history is correct
		ops  []*Operation
	}{
		{"sequential operations", "", []*Operation{
			put(0, 0, 1, "a", 0, "OK"), appendOp(0, 2, 3, "<b>"), get(0, 4, 5, "a<b>", 2),
			set(0, 6, 7, "a<b>", "c", "OK"), get(1, 8, 9, "c", 3),
		}},
		{"a concurrent read may see either value", "", []*Operation{
			put(0, 0, 9, "a", 0, "OK"), get(1, 1, 2, "", 0), get(1, 3, 4, "a", 1),
		}},
		{"a read must not see the old value after the new one", check.StaleRead, []*Operation{
			put(0, 0, 9, "a", 0, "OK"), get(1, 1, 2, "a", 1), get(2, 3, 4, "", 0),
		}},
		{"an unanswered write may have taken effect", "", []*Operation{
			appendOp(0, 0, -1, "<a>"), get(1, 5, 6, "<a>", 1),
		}},
		{"an unanswered write may not have taken effect", "", []*Operation{
			appendOp(0, 0, -1, "<a>"), get(1, 5, 6, "", 0),
		}},
		{"an append that takes effect twice", check.ExactlyOnce, []*Operation{
			appendOp(0, 0, 1, "<a>"), get(0, 2, 3, "<a><a>", 2),
		}},
		{"the same text appended twice", "", []*Operation{
			appendOp(0, 0, 1, "<a>"), appendOp(1, 0, 1, "<a>"), get(0, 2, 3, "<a><a>", 2),
		}},
		{"a text that consists of others", "", []*Operation{
			appendOp(0, 0, 1, "ab"), appendOp(0, 2, 3, "a"), appendOp(0, 4, 5, "b"), get(0, 6, 7, "abab", 3),
		}},
		{"an empty text", "", []*Operation{appendOp(0, 0, 1, ""), appendOp(0, 2, 3, "<a>"), get(0, 4, 5, "<a>", 2)}},
		{"a lost append", check.LostUpdate, []*Operation{
			appendOp(0, 0, 1, "<a>"), appendOp(0, 2, 3, "<b>"), get(0, 4, 5, "<b>", 2),
		}},
		{"a pending append need not be visible", "", []*Operation{appendOp(0, 0, 9, "<a>"), get(1, 4, 5, "", 0)}},
		{"a read of an old version", check.StaleRead, []*Operation{
			put(0, 0, 1, "a", 0, "OK"), put(0, 2, 3, "b", 1, "OK"), get(1, 4, 5, "a", 1),
		}},
		{"two successful Puts with the same version", check.Linearizability, []*Operation{
			put(0, 0, 5, "a", 0, "OK"), put(1, 0, 5, "b", 0, "OK"), get(0, 6, 7, "b", 2),
		}},
		{"MIT's Put of a missing key returns ErrNoKey", "", []*Operation{mitPut(0, 0, 1, "a", 3, "ErrNoKey")}},
		{"MIT's Put of a missing key must not return ErrVersion", check.Linearizability, []*Operation{
			mitPut(0, 0, 1, "a", 3, "ErrVersion"),
		}},
		{"MIT's Put may return ErrVersion while the key is being created", "", []*Operation{
			mitPut(0, 0, 9, "a", 0, "OK"), mitPut(1, 1, 2, "b", 3, "ErrVersion"),
		}},
		{"another service's Put of a missing key may return ErrVersion", "", []*Operation{
			put(0, 0, 1, "a", 3, "ErrVersion"),
		}},
		{"a Put that fails for no reason", check.Linearizability, []*Operation{
			put(0, 0, 1, "a", 0, "ErrVersion"), get(0, 2, 3, "", 0),
		}},
		{"two successful TestAndSets with the same expected value", check.Linearizability, []*Operation{
			put(0, 0, 1, "a", 0, "OK"), set(0, 2, 9, "a", "b", "OK"), set(1, 2, 9, "a", "c", "OK"),
			get(0, 10, 11, "c", 3),
		}},
		{"an append that fails but takes effect", check.Linearizability, []*Operation{
			appendOp(0, 0, 1, "<a>"),
			op(0, 2, 3, Operation{Op: "append", Key: "k", Value: "<b>", Err: "ErrVersion"}),
			get(0, 4, 5, "<a><b>", 2),
		}},

		{"a lock that is released and acquired again", "", []*Operation{
			acquire(0, 0, 1, 1), release(0, 2, 3), acquire(1, 0, 5, 2),
		}},
		{"a lock with two holders", check.MutualExclusion, []*Operation{
			acquire(0, 0, 1, 1), acquire(1, 2, 3, 2),
		}},
		{"a mutex has no lease", check.MutualExclusion, []*Operation{
			mutex(0, 0, 1), mutex(1, 9000, 9001),
		}},
		{"a mutex that was released", "", []*Operation{
			mutex(0, 0, 1), release(0, 2, 9000), mutex(1, 1, 3), release(1, 4, 5), mutex(0, 9001, 9002),
		}},
		{"a lock acquired after the lease expired", "", []*Operation{
			acquire(0, 0, 1, 1), acquire(1, 2, 2002, 2),
		}},
		{"a lock acquired before the lease expired", check.MutualExclusion, []*Operation{
			acquire(0, 0, 1, 1), acquire(1, 2, 1999, 2),
		}},
		{"the second holder has a lease too", check.MutualExclusion, []*Operation{
			acquire(0, 0, 1, 1), acquire(1, 2, 2500, 2), acquire(2, 3, 3900, 3),
		}},
		{"a client may learn about its lock after its lease expired", "", []*Operation{
			acquire(1, 0, 2100, 2), acquire(0, 0, 2500, 1),
		}},
		{"a client learns late about a lock that it cannot have had first", check.MutualExclusion, []*Operation{
			acquire(1, 0, 1100, 2), acquire(0, 0, 1500, 1),
		}},
		{"a release by another client has no effect", check.MutualExclusion, []*Operation{
			acquire(0, 0, 1, 1), release(1, 2, 3), acquire(2, 2, 9, 2),
		}},
		{"two holders with the same token", check.MutualExclusion, []*Operation{
			acquire(0, 0, 1, 1), acquire(1, 0, 1, 1),
		}},
		{"a token that was used before", check.FencingToken, []*Operation{
			acquire(0, 0, 1, 1), release(0, 2, 3), acquire(1, 4, 5, 1),
		}},
		{"a token below an earlier one", check.FencingToken, []*Operation{
			acquire(0, 0, 1, 7), release(0, 2, 3), acquire(1, 4, 5, 3),
		}},
		{"a token that the test checks itself", "", []*Operation{
			acquire(0, 0, 1, 7), release(0, 2, 3),
			op(1, 4, 5, Operation{Op: "acquire", Key: "l", GotVersion: 7, AnyToken: true}),
		}},
	} {
		v, undecided := checkHistory(x.ops)
		got := check.Property("")
		if v != nil {
			got = v.Property
		}
		if got != x.want || len(undecided) > 0 {
			t.Errorf("%s: expected %q, found %v, undecided %q", x.name, x.want, v, undecided)
		}
	}
}

func TestViolationShowsOnlyRelevantOperations(t *testing.T) {
	ops := []*Operation{put(0, 0, 1, "a", 0, "OK")}
	for i := range sim.Time(20) {
		ops = append(ops, get(1, 2+4*i, 3+4*i, "a", 1), put(2, 4+4*i, 5+4*i, "z", 0, "ErrVersion"))
	}
	ops = append(ops, put(0, 200, 210, "b", 1, "OK"), put(1, 200, 210, "c", 1, "OK"))
	ops = append(ops, get(0, 220, 221, "c", 3), get(0, 230, 231, "c", 3))

	v, _ := checkHistory(ops)
	if v == nil || v.Property != check.Linearizability {
		t.Fatalf("expected a violation of Linearizability, found %v", v)
	}

	const want = `C0 [200.0-210.0 ms] Put("k", "b", 1) = OK
C1 [200.0-210.0 ms] Put("k", "c", 1) = OK`
	if v.Found.En != want {
		t.Errorf("expected\n%s\nfound\n%s", want, v.Found)
	}
}

func TestLongSearchIsUndecided(t *testing.T) {
	var ops []*Operation
	for i := range 24 { // all these operations are concurrent, so every order is possible
		ops = append(ops, op(i, 10, 100, Operation{Op: "testandset", Key: "k", Value: fmt.Sprint(i), Err: "ErrVersion"}))
		ops = append(ops, op(i+24, 10, 100, Operation{Op: "append", Key: "k", Value: fmt.Sprint(i)}))
	}
	ops = append(ops, get(0, 200, 201, "nothing of the sort", 25))

	v, undecided := checkHistory(ops)
	if v != nil || !slices.Equal(undecided, []string{"k"}) {
		t.Errorf("expected no violation and the key k undecided, found %v and %q", v, undecided)
	}
}

// If a client starts a call at the same virtual time at which its previous call returned, the two calls are still
// ordered, not concurrent.
func TestCallRightAfterReturn(t *testing.T) {
	v, _ := checkHistory([]*Operation{
		op(0, 0, 1, Operation{Op: "put", Key: "k", Value: "old", Unversioned: true}),
		op(0, 1, 2, Operation{Op: "append", Key: "k", Value: "new", Unversioned: true}),
		op(0, 2, 3, Operation{Op: "get", Key: "k", Result: "old", Unversioned: true}),
	})
	if v == nil || v.Property != check.Linearizability || len(v.History) != 3 {
		t.Errorf("expected a violation of Linearizability, found %v", v)
	}
}

// The violation lists only the two operations that contradict each other, even if the history is long.
func TestStaleReadAfterManyAppends(t *testing.T) {
	var ops []*Operation
	value := ""
	for i := range sim.Time(200) {
		ops = append(ops, op(0, 2*i, 2*i+1, Operation{Op: "append", Key: "k", Value: fmt.Sprintf(",%d", i), Unversioned: true}))
		if i < 199 {
			value += fmt.Sprintf(",%d", i)
		}
	}
	ops = append(ops, op(0, 400, 401, Operation{Op: "get", Key: "k", Result: value, Unversioned: true}))

	v, _ := checkHistory(ops)
	if v == nil || len(v.History) != 2 || v.History[0].Operation != `Append("k", ",199")` {
		t.Errorf("expected the last Append and the Get, found %v", v)
	}
}

// A request that got ErrWrongLeader may or may not have been executed, which multiplies the possible orders. The
// linearizability check must still finish with many such requests. It can, because each successful request returns the
// number of writes so far.
func TestRefusedRequests(t *testing.T) {
	// n is the key's version after a successful request, or 0 for a refused request.
	submit := func(server int, a, b sim.Time, n uint64) *Operation {
		o := Operation{Op: "append", Key: "k", Value: fmt.Sprintf("<%d>", n), Direct: true, GotVersion: n, Err: "OK"}
		if n == 0 {
			o.Value = "<refused>"
			o.Err = "ErrWrongLeader"
		}
		return op(server, a, b, o)
	}

	var ops []*Operation
	for i := range sim.Time(60) {
		ops = append(ops, submit(1, 4*i, 4*i+1, 0), submit(2, 4*i+1, 4*i+2, 0), submit(0, 4*i+2, 4*i+3, uint64(i)+1))
	}
	if v, undecided := checkHistory(ops); v != nil || len(undecided) > 0 {
		t.Errorf("expected an order, found %v, undecided %q", v, undecided)
	}

	ops[len(ops)-1].GotVersion = 59 // the same result as the previous successful request
	if v, undecided := checkHistory(ops); v == nil || len(v.History) != 2 {
		t.Errorf("expected the two requests with the same result, found %v, undecided %q", v, undecided)
	}
}

// checkWithPorcupine reports whether porcupine, an independent checker, finds the history linearizable.
func checkWithPorcupine(ops []*Operation) bool {
	model := porcupine.Model{
		Init: func() any { return keyState{} },
		Step: func(state, in, _ any) (bool, any) { return in.(*Operation).applyTo(state.(keyState)) },
	}
	var all []porcupine.Operation
	for _, o := range ops {
		end := int64(o.endSeq())
		if o.isUncertain() {
			end = math.MaxInt64
		}
		all = append(all, porcupine.Operation{ClientId: o.Client, Input: o, Call: int64(o.callSeq), Return: end})
	}
	return porcupine.CheckOperations(model, all)
}

// Our linearizability check agrees with the library porcupine on random histories, both correct and wrong.
func TestSearchAgreesWithPorcupine(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	found := map[bool]int{}
	for range 5000 {
		data := make([]byte, 56)
		for i := range data {
			data[i] = byte(r.Uint32())
		}
		h := New()
		ops := generateHistory(&choiceSource{data: data})

		// In most histories, overwrite one result, which may make the history wrong.
		if o := ops[r.IntN(len(ops))]; r.IntN(2) == 0 {
			o.Result = o.Expect
			o.GotVersion = uint64(r.IntN(3))
		} else if r.IntN(2) == 0 {
			o.Err = []string{"OK", "ErrVersion", "ErrNoKey"}[r.IntN(3)]
		}

		replay(h, ops)
		byKey := map[string][]*Operation{}
		for _, o := range h.ops {
			byKey[o.Key] = append(byKey[o.Key], o)
		}
		for _, ops := range byKey {
			got, sure := linearizable(ops, maxTries)
			if want := checkWithPorcupine(ops); got != want || !sure {
				t.Fatalf("found %v, expected %v for %v", got, want, ops)
			}
			found[got]++
		}
	}

	if found[false] < 100 || found[true] < 100 {
		t.Errorf("expected histories of both kinds, found %v", found)
	}
}

// A choiceSource turns the input of a fuzz test into the choices that generate a history.
type choiceSource struct {
	data []byte
	at   int
}

// next returns a number from 0 to n-1, or 0 if the input is used up.
func (t *choiceSource) next(n int) int {
	if t.at >= len(t.data) {
		return 0
	}
	t.at++
	return int(t.data[t.at-1]) % n
}

// generateHistory generates the history of a correct service. Each operation takes effect once, between its
// call and its return.
func generateHistory(t *choiceSource) []*Operation {
	type call struct {
		o    *Operation
		does sim.Time // when the operation takes effect
	}
	var calls []call
	free := make([]sim.Time, 4) // when each client's last operation returns
	for n := 0; t.at < len(t.data) && n < 30; n++ {
		client := t.next(len(free))
		o := &Operation{Client: client, Key: []string{"k", "m"}[t.next(2)]}
		o.Call = free[client] + sim.Time(t.next(50))*ms
		does := o.Call + sim.Time(t.next(50))*ms
		o.Return = does + sim.Time(t.next(50))*ms
		free[client] = o.Return + 1
		o.Op = []string{"get", "append", "put", "testandset", "get", "append"}[t.next(6)]
		o.Value = fmt.Sprintf("<%d>", n)
		o.Version = uint64(t.next(6))
		o.Expect = fmt.Sprintf("<%d>", t.next(30))
		calls = append(calls, call{o, does})
	}

	slices.SortStableFunc(calls, func(a, b call) int { return cmp.Compare(a.does, b.does) })
	state := map[string]keyState{}
	var ops []*Operation
	for _, c := range calls {
		o, s := c.o, state[c.o.Key]
		o.Err = "OK"
		switch o.Op {
		case "get":
			o.Result = s.value
			o.GotVersion = s.version
			if s.version == 0 {
				o.Err = "ErrNoKey"
			}
		case "append":
			s = keyState{s.value + o.Value, s.version + 1}
		case "put":
			if o.Version != s.version {
				o.Err = "ErrVersion"
				break
			}
			s = keyState{o.Value, s.version + 1}
		case "testandset":
			if o.Expect != s.value {
				o.Err = "ErrVersion"
				break
			}
			s = keyState{o.Value, s.version + 1}
		}
		state[o.Key] = s
		ops = append(ops, o)
	}
	return ops
}

// FuzzHistory checks that correct histories have no violation, even if some operations have not
// returned, and that a wrong result is detected.
func FuzzHistory(f *testing.F) {
	f.Add([]byte("append, read, put, set: some of each, over several clients, some at once"))
	f.Add([]byte(strings.Repeat("\x00\x01\x02\x03\x04\x05\x06\x07\x08", 25)))
	f.Add([]byte(strings.Repeat("\x01\x00\x00\x31\x31\x01\x00\x00\x02\x00\x00\x31\x31\x04\x00\x00", 14)))
	f.Fuzz(func(t *testing.T, data []byte) {
		tp := &choiceSource{data: data}
		ops := generateHistory(tp)
		if v, _ := checkHistory(ops); v != nil {
			t.Fatalf("a correct history: %v\n%s", v, v.Found)
		}

		for i, o := range ops {
			if o.Op != "get" {
				continue
			}
			wrong := *o
			wrong.Result += "<never written>"
			bad := slices.Clone(ops)
			bad[i] = &wrong
			if v, undecided := checkHistory(bad); v == nil && len(undecided) == 0 {
				t.Fatalf("a read of what was never written was not found: %v", &wrong)
			}
			break
		}

		// The last operation of each client may not have returned yet.
		last := map[int]*Operation{}
		for _, o := range ops {
			if l := last[o.Client]; l == nil || o.Call > l.Call {
				last[o.Client] = o
			}
		}
		for _, o := range last {
			o.Return = sim.Never
		}
		if v, _ := checkHistory(ops); v != nil {
			t.Fatalf("a correct history whose last answers have not come: %v\n%s", v, v.Found)
		}
	})
}

// FuzzLock checks that a correct lock service causes no violation, no matter how late Acquire returns.
func FuzzLock(f *testing.F) {
	f.Add([]byte("five clients, each of which hears of its lock now or later, or much later"))
	f.Add([]byte(strings.Repeat("\x00\xff\x01\xff\x02\x00\x03\x10", 12)))
	f.Fuzz(func(t *testing.T, data []byte) {
		tp := &choiceSource{data: data}
		var ops []*Operation
		free := make([]sim.Time, 5)
		grant := sim.Time(0) // the earliest time at which the next client can get the lock
		token := uint64(0)
		for n := 0; tp.at < len(data) && n < 40; n++ {
			client := tp.next(len(free))
			call := free[client] + sim.Time(tp.next(20))*100*ms
			at := max(call, grant) + sim.Time(tp.next(10))*50*ms
			token += 1 + uint64(tp.next(2))
			o := &Operation{Client: client, Op: "acquire", Key: "l", Call: call, GotVersion: token, Err: "OK"}
			o.Return = at + sim.Time(tp.next(40))*100*ms
			ops = append(ops, o)
			free[client] = o.Return + 1
			grant = at + LockLease
			if tp.next(3) > 0 {
				r := &Operation{Client: client, Op: "release", Key: "l", Err: "OK"}
				r.Call = o.Return + 1 + sim.Time(tp.next(30))*100*ms
				done := r.Call + sim.Time(tp.next(10))*20*ms
				r.Return = done + sim.Time(tp.next(10))*20*ms
				ops = append(ops, r)
				free[client] = r.Return + 1
				grant = min(grant, done)
			}
		}

		if v, _ := checkHistory(ops); v != nil {
			t.Fatalf("a correct lock: %v\n%s", v, v.Found)
		}
	})
}

func TestAnUnjudgedSubmitShowsItsResult(t *testing.T) {
	o := Operation{Op: "append", Direct: true, Unjudged: true, Err: "OK", GotVersion: 7}
	if got, want := o.ResultText(), "OK, write 7"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

package guest

import (
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/labs/kit/kvapi"
	"github.com/raftlab/raftlab/labs/kit/sched"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// Clerk holds the functions through which tests call a student's client. A function is nil if the lab lacks it.
type Clerk struct {
	Get        func(key string) (value string, version uint64, err string)
	Put        func(key, value string, version uint64) (err string)
	Append     func(key, value string) (err string)
	TestAndSet func(key, expect, value string) (err string)
	Lock       func(name string) kvapi.Lock
	// Ask performs a lab-specific operation, such as a shard controller's Query, and returns its result to the test.
	Ask func(op string, args []string) []string

	Plain bool // keys have no versions, and no operation returns an error
	Maybe bool // Put may return ErrMaybe
	// Year is the first MIT course year with this clerk's API. Tests that differ between years depend on it.
	Year int

	locks map[string]kvapi.Lock // the results of Lock so far, by name
}

// A Client performs an operation. For example, "get" takes the key in texts[0], and returns (version, {err, value}).
type Client func(op string, number uint64, texts []string) (uint64, []string)

// The method do implements Client by calling the clerk's function for op. The op "api" lists the clerk's features.
func (ck *Clerk) do(op string, number uint64, t []string) (uint64, []string) {
	switch {
	case op == "api":
		return 0, []string{ck.api()}
	case op == "get" && ck.Get != nil:
		value, version, err := ck.Get(t[0])
		return version, []string{err, value}
	case op == "put" && ck.Put != nil:
		return 0, []string{ck.Put(t[0], t[1], number)}
	case op == "append" && ck.Append != nil:
		return 0, []string{ck.Append(t[0], t[1])}
	case op == "testandset" && ck.TestAndSet != nil:
		return 0, []string{ck.TestAndSet(t[0], t[1], t[2])}
	case op == "acquire" && ck.Lock != nil:
		return ck.lock(t[0]).Acquire(), []string{string(kvapi.OK)}
	case op == "release" && ck.Lock != nil:
		ck.lock(t[0]).Release()
		return 0, []string{string(kvapi.OK)}
	case op == "ask" && ck.Ask != nil:
		return 0, append([]string{string(kvapi.OK)}, ck.Ask(t[0], t[1:])...)
	}
	panic("guest: no operation " + strconv.Quote(op))
}

// lock returns the clerk's handle for the named lock, which it creates on first use.
func (ck *Clerk) lock(name string) kvapi.Lock {
	if ck.locks[name] == nil {
		if ck.locks == nil {
			ck.locks = map[string]kvapi.Lock{}
		}
		ck.locks[name] = ck.Lock(name)
	}
	return ck.locks[name]
}

// api lists the optional features that this clerk supports, as in "append plain year=2020".
func (ck *Clerk) api() string {
	var words []string
	for _, w := range []struct {
		name string
		has  bool
	}{{"append", ck.Append != nil}, {"maybe", ck.Maybe}, {"plain", ck.Plain}, {"testandset", ck.TestAndSet != nil}} {
		if w.has {
			words = append(words, w.name)
		}
	}
	if ck.Year != 0 {
		words = append(words, "year="+strconv.Itoa(ck.Year))
	}
	return strings.Join(words, " ")
}

// useClerk directs all later operations to the clerk with this number. The clerk is created on first use.
func (s *server) useClerk(number uint64) {
	if s.numbered == nil {
		s.numbered = map[uint64]*Clerk{}
	}
	if s.numbered[number] == nil {
		s.numbered[number] = s.program.Client(s.service.env)
	}
	s.client = s.numbered[number].do
}

// invoke performs a client operation, and responds to the test's request with this id.
func (s *server) invoke(id, number uint64, op string, args []byte) {
	switch op {
	case "new clerk":
		s.makeClient(s.service.env, int(number)) // number is the count of other clients
		s.emit(&wire.Frame{Kind: wire.FxRespond, A: id})
		return
	case "use clerk":
		s.useClerk(number)
		s.emit(&wire.Frame{Kind: wire.FxRespond, A: id})
		return
	case "heap size":
		s.emit(&wire.Frame{Kind: wire.FxRespond, A: id, B: heapSize()})
		return
	}

	texts, err := wire.ParseTexts(args)
	do := s.client
	if do == nil {
		do = s.node.Local
	}
	if err != nil || do == nil {
		panic("guest: an operation that no client can do")
	}
	s.polls.progress(false)
	sched.Point()
	n, result := do(op, number, texts)
	s.emit(&wire.Frame{Kind: wire.FxRespond, A: id, B: n, X: wire.AppendTexts(nil, result...)})
}

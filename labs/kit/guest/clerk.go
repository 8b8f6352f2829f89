package guest

import (
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/labs/kit/kvapi"
	"github.com/raftlab/raftlab/labs/kit/sched"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// Clerk has the operations of a client. An operation that the lab doesn't have is nil.
type Clerk struct {
	Get        func(key string) (value string, version uint64, err string)
	Put        func(key, value string, version uint64) (err string)
	Append     func(key, value string) (err string)
	TestAndSet func(key, expect, value string) (err string)
	Lock       func(name string) kvapi.Lock
	// Ask does an operation that only this lab has, and returns what its tests look at.
	Ask func(op string, args []string) []string

	Plain bool // keys have no versions, and no operation returns an error
	Maybe bool // Put may return ErrMaybe
	// Year is the first year of the course that the adapter is for. Tests that differ between years read it.
	Year int

	locks map[string]kvapi.Lock
}

// Client does an operation. Its result is a number and some texts.
type Client func(op string, number uint64, texts []string) (uint64, []string)

// do is the clerk's Client. The operation "api" returns what api returns.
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

// lock returns the lock with that name, which is the same each time.
func (ck *Clerk) lock(name string) kvapi.Lock {
	if ck.locks[name] == nil {
		if ck.locks == nil {
			ck.locks = map[string]kvapi.Lock{}
		}
		ck.locks[name] = ck.Lock(name)
	}
	return ck.locks[name]
}

// api lists features that not every clerk has.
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

// useClerk switches to the clerk with this number, and makes it if necessary.
func (s *server) useClerk(number uint64) {
	if s.numbered == nil {
		s.numbered = map[uint64]*Clerk{}
	}
	if s.numbered[number] == nil {
		s.numbered[number] = s.program.Client(s.service.env)
	}
	s.client = s.numbered[number].do
}

// invoke does an operation of this node's client. A client does one operation at a
// time. The lock tells the race detector that everything in one operation happens
// before the next. "api" needs no lock, because it isn't an operation of the student's
// clerk.
func (s *server) invoke(id, number uint64, op string, args []byte) {
	s.made()
	if !reuse && s.client != nil && op != "api" {
		s.order.Lock()
		defer s.order.Unlock()
	}

	switch op {
	case "new clerk": // number counts the other clients, which may get new clerks too
		s.makeClient(s.service.env, int(number))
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

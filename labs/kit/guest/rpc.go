package guest

import (
	"reflect"
	"sort"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/labs/kit/labgob"
	"github.com/raftlab/raftlab/labs/kit/sched"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// A method describes an RPC handler. A handler is an exported method with two parameters and no results, and its second
// parameter is a pointer.
type method struct {
	name  string // such as "Raft.RequestVote"
	fn    reflect.Value
	args  reflect.Type // the type of the first parameter, without the pointer if it has one
	ptr   bool         // the first parameter is a pointer
	reply reflect.Type // the type that the second parameter points to
}

// remoteMethods returns the RPC handlers of a value, keyed by names such as "Raft.RequestVote".
func remoteMethods(rf interface{}) map[string]*method {
	v := reflect.ValueOf(rf)
	service := reflect.Indirect(v).Type().Name()
	ms := map[string]*method{}
	for name, find := range self.handlers {
		fn := find(v)
		if !fn.IsValid() {
			continue // the method belongs to another type
		}
		t := fn.Type()
		if t.NumIn() != 2 || t.NumOut() != 0 || t.In(1).Kind() != reflect.Ptr {
			continue
		}
		m := &method{name: service + "." + name, fn: fn, args: t.In(0), reply: t.In(1).Elem()}
		if m.ptr = m.args.Kind() == reflect.Ptr; m.ptr {
			m.args = m.args.Elem()
		}
		ms[m.name] = m
	}
	return ms
}

func (s *server) names() []string { // returns the sorted names of this server's RPC handlers
	var names []string
	for n := range s.methods {
		names = append(names, n)
	}
	sort.Strings(names)
	return names
}

// types returns a JSON description of the RPC handlers and their parameter types:
//
//	{"methods": {"Raft.RequestVote": [type of args, of reply], ...}, "types": ...}
func (s *server) types() []byte {
	var values []interface{}
	b := []byte(`{"methods":{`)
	for i, n := range s.names() {
		m := s.methods[n]
		if i > 0 {
			b = append(b, ',')
		}
		b = strconv.AppendQuote(b, n)
		b = append(b, ":["...)
		b = strconv.AppendQuote(b, m.args.String())
		b = append(b, ',')
		b = strconv.AppendQuote(b, m.reply.String())
		b = append(b, ']')
		values = append(values, reflect.Zero(m.args).Interface(), reflect.Zero(m.reply).Interface())
	}
	b = append(b, `},"types":`...)
	b = append(b, labgob.Describe(values...)...)
	return append(b, '}')
}

// reply is the result of a call.
type reply struct {
	body []byte
	ok   bool
}

// Prepare implements labrpc.Transport.
func (s *server) Prepare(m string) {
	// With only one group, all servers have the same methods, so the caller can already detect a misspelled name.
	if s.methods != nil && s.methods[m] == nil && len(s.service.env.Groups) == 1 {
		s.unknown(m)
	}
	sched.Point()
}

func (s *server) unknown(m string) { s.Misuse("no-method", m, strings.Join(s.names(), ", ")) }

// Call implements labrpc.Transport.
func (s *server) Call(to int, m string, args []byte) ([]byte, bool) {
	//lint:ignore SA4006 the variable only looks unused because staticcheck sees a stub of emit that panics
	polled := s.pace(to, m)
	hide() // begins a critical section, which show() ends
	var ch chan reply
	if n := len(s.spare); n > 0 {
		ch, s.spare = s.spare[n-1], s.spare[:n-1]
	} else {
		ch = make(chan reply, 1)
	}
	s.lastID++
	id := s.lastID
	s.calls[id] = ch
	show()
	s.emit(&wire.Frame{Kind: wire.FxCall, A: id, B: uint64(to), Name: m, X: args})
	r := <-ch
	polled.ended()
	hide()
	s.spare = append(s.spare, ch)
	show()
	return r.body, r.ok
}

// Misuse implements labrpc.Transport.
func (s *server) Misuse(code string, values ...string) {
	stop(wire.StopProtocol, wire.Cause(code, values...), false)
}

func (s *server) reply(call uint64, r reply) { // passes r to the waiting caller, and ignores duplicates
	hide()
	if ch := s.calls[call]; ch != nil {
		delete(s.calls, call)
		ch <- r
	}
	show()
}

// handle runs s.do(f) on another goroutine. It reuses an idle goroutine if possible, because that goroutine's stack is
// already large enough.
func (s *server) handle(f *wire.Frame) {
	if n := len(s.workers); n > 0 {
		w := s.workers[n-1]
		s.workers = s.workers[:n-1]
		w <- f
		return
	}
	w := make(chan *wire.Frame, 1)
	w <- f
	go func() {
		for f := range w {
			s.do(f)
			hide()
			s.workers = append(s.workers, w)
			show()
		}
	}()
}

func (s *server) do(f *wire.Frame) { // calls the student's code for an event, and may block
	switch f.Kind {
	case wire.EvCall:
		s.serve(f.A, f.B, f.Name, f.X)
	case wire.EvStart:
		s.start(f.A, f.X)
	case wire.EvSnapshot:
		s.snapshot(f.A, f.B, f.X)
	case wire.EvInvoke:
		s.invoke(f.A, f.B, f.Name, f.X)
	}
}

func (s *server) serve(call, from uint64, name string, args []byte) { // runs an RPC's handler, and replies
	m := s.methods[name]
	if m == nil {
		s.unknown(name)
	}
	sched.Point()
	a, r := reflect.New(m.args), reflect.New(m.reply)
	if err := labgob.Unmarshal(args, a.Interface()); err != nil {
		s.Misuse("decode-args", name, m.args.String(), err.Error())
	}
	if !m.ptr {
		a = a.Elem()
	}
	m.fn.Call([]reflect.Value{a, r})
	b, err := labgob.Marshal(r.Interface())
	if err != nil {
		s.Misuse("encode-reply", name, err.Error())
	}
	s.emit(&wire.Frame{Kind: wire.FxReply, A: call, B: from, Name: name, X: b})
}

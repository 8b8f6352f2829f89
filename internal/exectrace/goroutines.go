package exectrace

// This file records where each goroutine comes from: the statement that started it, or the request that it handles.

import "go/ast"

// A Goroutine is the record of one goroutine. Its trace positions are -1 for events that the trace lacks.
//
// The kit reuses its goroutines for many requests. The trace hides that: as in the course's RPC library, the handler
// of each request is a separate goroutine, which has a new ID and ends with the answer.
type Goroutine struct {
	First, Last int // its first and its last statement

	// Started is the position of the statement with which the parent started this goroutine: a go statement, or a call
	// such as wg.Go(f). It is -1 if untraced code started the goroutine, for example time.AfterFunc.
	Started int

	Request  *Request // the request that it handles, or nil
	Answered int      // its answer to that request
}

var unknownGoroutine = Goroutine{First: -1, Last: -1, Started: -1, Answered: -1}

// Goroutine returns the record of the goroutine with the given ID.
func (t *Trace) Goroutine(id int32) Goroutine {
	if int(id) >= len(t.goroutines) {
		return unknownGoroutine
	}
	return t.goroutines[id]
}

// GoroutineAt returns the record of the goroutine that runs at a trace position. For the position -1, it returns
// unknownGoroutine.
func (t *Trace) GoroutineAt(at int) Goroutine {
	if at < 0 {
		return unknownGoroutine
	}
	return t.Goroutine(t.Marks[at].Goroutine)
}

// RequestAt returns the request that is handled by the goroutine at a trace position, or else by its closest ancestor
// that has one. The result may be nil.
func (t *Trace) RequestAt(at int) *Request {
	g := t.GoroutineAt(at)
	for g.Request == nil && g.Started >= 0 {
		g = t.GoroutineAt(g.Started)
	}
	return g.Request
}

// LastInGoroutine takes the goroutine that runs at the position `member`. It returns the position of that goroutine's
// last statement up to and including the position `to` for which ok returns true, or -1.
func (t *Trace) LastInGoroutine(member, to int, ok func(*Statement) bool) int {
	g := t.GoroutineAt(member)
	for at := min(to, g.Last); at >= max(g.First, 0); at-- {
		if m := t.Marks[at]; m.Kind == Ran && m.Goroutine == t.Marks[member].Goroutine && ok(t.Statements[m.index]) {
			return at
		}
	}
	return -1
}

// editGoroutine returns the record of a goroutine for changing it. The pointer is valid until the next call.
func (t *Trace) editGoroutine(id int32) *Goroutine {
	for int(id) >= len(t.goroutines) {
		t.goroutines = append(t.goroutines, unknownGoroutine)
	}
	return &t.goroutines[id]
}

// newGoroutine gives a new ID to the goroutine at an address, and returns the ID.
func (s *tracedServer) newGoroutine(address uint32) int32 {
	s.r.lastGoroutineID++
	s.goroutines[address] = s.r.lastGoroutineID
	return s.r.lastGoroutineID
}

// watchGo handles the probe at the end of runtime.newproc1, whose arguments and result begin at the address sp.
func (s *tracedServer) watchGo(m memory, sp uint64) {
	parent := s.goroutines[uint32(m.word(sp+wordSize))]
	if parent == 0 {
		return
	}
	child := s.newGoroutine(uint32(m.word(sp + 4*wordSize)))
	s.markUpdate(func(t *Trace) {
		t.editGoroutine(child).Started = t.FindInBlock(t.Goroutine(parent).Last, startsGoroutine)
	})
}

// startsGoroutine reports whether s is a go statement, or a call such as wg.Go(f).
func startsGoroutine(s *Statement) bool {
	_, isGo := s.Node.(*ast.GoStmt)
	return isGo || s.Call("Go") != nil
}

// beginHandler notes that the kit's goroutine at an address begins to handle a request.
func (s *tracedServer) beginHandler(address uint32, request requestID) {
	s.log.forget(address)
	previous := s.goroutines[address]
	id := s.newGoroutine(address)
	s.markUpdate(func(t *Trace) { s.r.requests.beginHandler(t, id, previous, request) })
}

// noteStatement is called before a goroutine's statement is added to the trace. It stores the statement's position in
// the goroutine's record, and in any delivery that the goroutine has just received.
func (r *Recorder) noteStatement(goroutine int32) {
	t := &r.trace
	g := t.editGoroutine(goroutine)
	g.Last = len(t.Marks)
	if g.First < 0 {
		g.First = g.Last
	}

	if d := r.arriving[goroutine]; d != nil {
		d.At = len(t.Marks)
		t.Log.Deliveries = append(t.Log.Deliveries, d)
		delete(r.arriving, goroutine)
	}
}

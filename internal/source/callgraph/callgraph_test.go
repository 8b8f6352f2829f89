package callgraph

import "testing"

// parse builds the call graph of the given files. It declares the packages kv and lock as "layers", which means that
// the graph omits calls into them from other packages.
func parse(sources ...string) *Graph {
	var files []File
	for _, s := range sources {
		files = append(files, File{Path: s, Data: []byte(s)})
	}
	return Parse(files, []string{"kv", "lock"})
}

func TestReach(t *testing.T) {
	g := parse(`package kv
		var send = func() { net.Retry() }
		func (ck *Clerk) Get() { go ck.ask() }
		func (ck *Clerk) Put() {}
		func (ck *Clerk) ask() { ck.ask(); send() }
		func (ck *Clerk) unused() { Save() }`,
		`package net; func Retry() { end.Call() }`,
		`package lock; func Acquire() { ck.Get() }`)
	kv := g.Package("kv")

	for claim, holds := range map[string]bool{
		"variables and helper packages are followed": kv.Named("Get").Reach().Mentions("Call"),
		"an empty method reaches nothing":            !kv.Named("Put").Reach().Mentions("Call"),
		"no edge leads into another layer":           !g.Package("lock").Reach().Mentions("Call"),
		"an unused method is not live":               kv.Mentions("Save") && !kv.Live().Mentions("Save"),
		"recursion is a loop":                        kv.Named("ask").Loops() && !kv.Named("Get").Loops(),
	} {
		if !holds {
			t.Errorf("expected that %s", claim)
		}
	}
}

func TestStubs(t *testing.T) {
	for _, c := range []struct {
		body        string
		stub, unset bool // the expected results of IsStub and LeavesUnset(0)
	}{
		{"", true, false},
		{"var ok bool; return ok", true, true},
		{`s.mu.Lock(); defer s.mu.Unlock(); log.Printf("%d", s.me); reply.Err = OK`, true, false},
		{"var ok bool; ok = s.leads; return ok", false, false},
		{"if s.leads { return true }; return false", false, false},
		{"s.n++; return false", false, true},
		{"return data[key]", false, false},
		{"return lookUp(key)", false, false},
	} {
		d := parse("package kv; const OK = 1; var data map[int]bool; func (s *S) F() {" + c.body + "}").Package("kv").Named("F")[0]
		if d.IsStub() != c.stub || d.LeavesUnset(0) != c.unset {
			t.Errorf("%q: IsStub is %t, and LeavesUnset is %t", c.body, d.IsStub(), d.LeavesUnset(0))
		}
	}
}

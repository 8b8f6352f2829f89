package globals

import (
	"fmt"
	"strings"
	"testing"
)

func names(list []Variable) string { return strings.Trim(fmt.Sprint(list), "[]") }

// Each case has the code of a package, and the package variables that Find must return. `counters` are the variables
// that the grader shares between nodes, so that IDs are unique. `unshared` are other possible sources of IDs.
func TestFind(t *testing.T) {
	const imports = `package kv; import ("fmt"; "math/rand"; "os"; "sync"; "sync/atomic"; "time");`
	for _, c := range []struct{ name, code, counters, unshared string }{
		// The code only adds to these variables, so they are counters.
		{"no variable", `func id() int { n := 0; n++; return n }`, "", ""},
		{"increment", `var n int; func id() int { n++; return n }`, "n", ""},
		{"sum", `var n, m = 0, 0; func id() int { n = n + 1; m += 2; return n + m }`, "m n", ""},
		{"atomic function", `var n int64; func id() int64 { atomic.AddInt64(&n, 1); return atomic.LoadInt64(&n) }`, "n", ""},
		{"atomic type", `var n atomic.Int64; func id() int64 { return n.Add(1) }`, "n", ""},
		{"inside a conversion", `var n atomic.Int64; func id() time.Duration { return time.Duration(n.Add(1)) }`, "n", ""},
		{"argument of an unknown function", `var n int32; func id() string { return fmt.Sprint(atomic.AddInt32(&n, 1)) }`, "n", ""},
		{"pointer", `var n = new(int64); func id() int64 { return atomic.AddInt64(n, 1) }`, "n", ""},
		{"set in init", `var n int; func init() { n = 100 }; func id() int { n++; return n }`, "n", ""},
		{"a local of that name", `var n int; func id() int { n++; return n }; func f(n int) { n = 2 }`, "n", ""},
		{"field", `var ids struct { sync.Mutex; next int }; func id() int { ids.next++; return ids.next }`, "ids.next", ""},
		{
			"method", `type gen struct{ mu sync.Mutex; n int }; var g = &gen{n: 1}
			func (g *gen) next() int { g.n++; return g.n }; func id() int { return g.next() }`, "g.n", "",
		},
		{"passed by address", `var n atomic.Int64; func next(p *atomic.Int64) int64 { return p.Add(1) }; func id() int64 { return next(&n) }`, "n", ""},
		{"swapped", `var n atomic.Int64; func id() int64 { for { if old := n.Load(); n.CompareAndSwap(old, old+1) { return old } } }`, "n", ""},
		{"integer with a method", `type ids int; var n ids; func (p *ids) next() ids { *p++; return *p }; func id() ids { return n.next() }`, "n", ""},
		{
			"pointer that is passed on", `type gen struct{ n int }; var g = &gen{}
			func (g *gen) next() int { g.n++; return g.n }; func shared() *gen { return g }`, "g.n", "",
		},
		{
			"interface", `type gen struct{ n int }; var g interface{ next() int } = &gen{}
			func (g *gen) next() int { g.n++; return g.n }; func id() int { return g.next() }`, "g.n", "",
		},

		// These variables could be a source of IDs, but are not plain counters.
		{"set on first use", `var n atomic.Int64; var once sync.Once; func id() int64 { once.Do(func() { n.Store(9) }); return n.Add(1) }`, "", "n"},
		{"formatted", `var n int; func reset() { n = 0 }; func id() string { n++; return fmt.Sprintf("c%d", n) }`, "", "n"},
		{"sync.Map", `var used sync.Map; func free(id int) bool { _, ok := used.LoadOrStore(id, true); return !ok }`, "", "used"},
		{"reset", `var n int; func id() int { n++; if n > 99 { n = 0 }; return n }`, "", "n"},
		{"map", `var used = map[int]bool{}; func id() int { n := len(used); used[n] = true; return n }`, "", "used"},
		{"slice", `var all []int; func id() int { all = append(all, 0); return len(all) }`, "", "all"},
		{"channel", `var ids = make(chan int); func id() int { return <-ids }`, "", "ids"},
		{"closure", `var id = func() func() int { n := 0; return func() int { n++; return n } }(); func f() int { return id() }`, "", "id"},
		{"fixed seed", `var r = rand.New(rand.NewSource(1)); func id() int { return r.Int() }`, "", "r"},
		{
			"made on first use", `type gen struct{ n int }; var g *gen
			func id() int { if g == nil { g = &gen{} }; g.n++; return g.n }`, "", "g",
		},

		// These variables are no source of IDs, so Find ignores them.
		{"table", `var names = map[int]string{1: "a"}; func name() string { return names[1] }`, "", ""},
		{"seed from the clock", `var r = rand.New(rand.NewSource(time.Now().UnixNano()))`, "", ""},
		{"first call", `var n int32; func first() bool { return atomic.AddInt32(&n, 1) == 1 }`, "", ""},
		{"level of the log", `var level int; func setUp() { level = len(os.Args) }; func verbose() bool { return level >= 1 }`, "", ""},
		{"logger", `type L struct{ name string }; var l *L; func logger() *L { if l == nil { l = &L{} }; return l }`, "", ""},
		{"closure that logs", `func mk() func(string) { return nil }; var say = mk(); func f() { say("") }`, "", ""},
		{"function", `var logf = func(s string) {}`, "", ""},
		{"gauge for the log", `var open int; func f() { open++; fmt.Println(open); open-- }`, "", ""},
		{
			"state of the log", `var (file *os.File; start time.Time; on bool; once sync.Once)
			func f() bool { once.Do(func() { file, _ = os.Create("x"); start = time.Now(); on = true }); _, _ = file, start; return on }`, "", "",
		},
		{
			"empty value of a changing type", `type config struct{ num int; groups []int }; var empty config
			func next() config { c := empty; c.num++; c.groups = append(c.groups, 1); return c }`, "", "",
		},
	} {
		counters, unshared := Find([]File{{"lab/kv", "kv/kv.go", []byte(imports + c.code)}})
		if names(counters) != c.counters || names(unshared) != c.unshared {
			t.Errorf("%s: got the counters %v and the others %v, want [%s] and [%s]", c.name, counters, unshared, c.counters, c.unshared)
		}
	}
}

func TestFindLooksAtAllPackagesExceptRaft(t *testing.T) {
	counters, unshared := Find([]File{
		{"lab/raft", "raft/raft.go", []byte("package raft\nvar term int\nfunc elect() int { term++; return term }")},
		{"lab/kv", "kv/client.go", []byte("package kv\nimport \"lab/rpc\"\nfunc id() int { rpc.Next++; return rpc.Next }")},
		{"lab/rpc", "rpc/rpc.go", []byte("package rpc\nimport _ \"lab/kv\" // a cycle\nvar Next int")},
		{"lab/rpc", "rpc/broken.go", []byte("package rpc\nvar = ")},
	})

	if len(counters) != 1 || unshared != nil ||
		counters[0].Name != "Next" || counters[0].Path != "rpc/rpc.go" || counters[0].Line != 3 {
		t.Errorf("got the counters %#v and the others %v, want only Next at rpc/rpc.go:3", counters, unshared)
	}
}

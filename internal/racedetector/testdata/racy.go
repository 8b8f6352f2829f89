package raft

import (
	"context"
	"fmt"
	"io"
	"maps"
	"math/rand"
	"slices"
	"sort"
	"sync"
	"sync/atomic"
	"time"

	"raftlab.example/lab/labgob"
)

func later(f func()) func() { return func() { time.Sleep(5 * time.Millisecond); f() } }

func both(a, b func()) { go a(); go later(b)() }

var counter int

// Each function has a data race, on the variable and in the line that its comment names.
// With "want close", only the close is in that line.
var racy = []func(x *box){
	func(x *box) { both(func() { x.n = 1 }, func() { use(x.n) }) },                                   // want x
	func(x *box) { both(func() { counter++ }, func() { counter++ }) },                                // want counter
	func(x *box) { n := 0; both(func() { n++ }, func() { use(n) }) },                                 // want n
	func(x *box) { both(func() { x.a = true }, func() { use(*x) }) },                                 // want x
	func(x *box) { both(func() { *x = box{} }, func() { use(x.p) }) },                                // want x
	func(x *box) { s := make([]int, 9); both(func() { s[3] = 1 }, func() { use(slices.Clone(s)) }) }, // want s
	func(x *box) {
		s := make([]*box, 9)
		both(func() { s[3] = x }, func() { copy(make([]*box, len(s)), s) }) // want s
	},
	func(x *box) { s := make([]int, 1, 9); both(func() { use(append(s, 1)) }, func() { use(append(s, 2)) }) }, // want s
	func(x *box) { s := make([]int, 9); both(func() { s[3] = 1 }, func() { use(append(s, 2)) }) },             // want s
	func(x *box) { s := []int{3, 2, 1}; both(func() { sort.Ints(s) }, func() { use(s[0]) }) },                 // want s
	func(x *box) {
		s := []int{3, 2, 1}
		both(func() { sort.Slice(s, func(i, j int) bool { return i > j }) }, func() { use(s[0]) }) // want s
	},
	func(x *box) { s := make([]byte, 9); both(func() { s[3] = 1 }, func() { use(string(s)) }) },           // want s
	func(x *box) { m := map[int]int{}; both(func() { m[1] = 1 }, func() { use(m[2]) }) },                  // want m
	func(x *box) { m := map[string]int{"a": 1}; both(func() { delete(m, "a") }, func() { use(len(m)) }) }, // want m
	func(x *box) {
		m := map[int]int{1: 1}
		both(func() { m[1] = 2 }, func() { use(slices.Collect(maps.Keys(m))) }) // want m
	},
	func(x *box) { m := map[int]int{1: 1}; both(func() { m[1] = 2 }, func() { use(maps.Clone(m)) }) }, // want m
	func(x *box) {
		m := map[int]int{1: 1}
		both(func() { m[1] = 2 }, func() { labgob.NewEncoder(io.Discard).Encode(m) }) // want m
	},
	func(x *box) {
		s := []byte{1, 2}
		both(func() { labgob.NewEncoder(io.Discard).Encode(s) }, func() { s[0] = 2 }) // want s
	},
	func(x *box) { both(func() { x.n = 1; use(fmt.Sprint(1)) }, func() { use(fmt.Sprint(2)); use(x.n) }) }, // want x
	func(x *box) { r := rand.New(rand.NewSource(1)); both(func() { r.Int() }, func() { r.Intn(9) }) },      // want r
	func(x *box) { var mu sync.RWMutex; f := func() { mu.RLock(); x.n++; mu.RUnlock() }; both(f, f) },      // want x
	func(x *box) {
		var a, b sync.Mutex
		both(func() { a.Lock(); x.n++; a.Unlock() }, func() { b.Lock(); x.n++; b.Unlock() }) // want x
	},
	func(x *box) {
		var mu sync.Mutex
		both(func() { mu.Lock(); mu.Unlock(); x.n++ }, func() { mu.Lock(); x.n++; mu.Unlock() }) // want x
	},
	func(x *box) { var n int32; both(func() { atomic.StoreInt32(&n, 1) }, func() { use(n) }) },             // want n
	func(x *box) { var n int32; both(func() { n = 1 }, func() { use(atomic.LoadInt32(&n)) }) },             // want n
	func(x *box) { c := make(chan int, 9); both(func() { x.n = 1; c <- 1 }, func() { c <- 1; use(x.n) }) }, // want x
	func(x *box) { c := make(chan int, 9); both(func() { c <- 1; x.n = 1 }, func() { <-c; use(x.n) }) },    // want x
	func(x *box) { time.AfterFunc(time.Millisecond, func() { x.n = 1 }); later(func() { use(x.n) })() },    // want x
	func(x *box) {
		both(func() { x.n = 1; <-time.After(time.Millisecond) }, func() { <-time.After(time.Millisecond); use(x.n) }) // want x
	},
	func(x *box) {
		ctx, stop := context.WithCancel(context.Background())
		both(func() { stop(); x.n = 1 }, func() { <-ctx.Done(); use(x.n) }) // want x
	},
	func(x *box) {
		var wg sync.WaitGroup
		wg.Add(1)
		both(func() { wg.Done(); x.n = 1 }, func() { wg.Wait(); use(x.n) }) // want x
	},
	func(x *box) { c := make(chan box, 1); both(func() { x.n = 1 }, func() { c <- *x }) },                  // want x
	func(x *box) { t := new(time.Time); both(func() { *t = time.Now() }, func() { use(time.Since(*t)) }) }, // want t
	func(x *box) { c := make(chan int, 1); both(func() { c <- 1 }, func() { close(c) }) },                  // want c
	func(x *box) {
		c := make(chan int)
		both(func() {
			select {
			case c <- 1:
			default:
			}
		}, func() { close(c) }) // want close c
	},
	func(x *box) {
		c, other := make(chan int), make(chan int)
		both(func() {
			select {
			case c <- 1:
			case <-other:
			default:
			}
		}, func() { close(c) }) // want close c
	},
}

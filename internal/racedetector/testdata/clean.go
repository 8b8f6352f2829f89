package raft

import (
	"bytes"
	"container/heap"
	"container/list"
	"context"
	"encoding/gob"
	"encoding/json"
	"fmt"
	"io"
	"iter"
	"log"
	"maps"
	"math/rand"
	"reflect"
	"runtime"
	"slices"
	"sort"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"raftlab.example/lab/labgob"
)

// None of these functions has a data race.

type box struct {
	n    int
	a, b bool
	s    []int
	m    map[int]int
	p    *box
}

var table = map[int]string{1: "one"}

func init() { table[2] = "two" }

//go:noinline
func use(any) {}

func nap() { time.Sleep(time.Duration(1+rand.Intn(3)) * time.Millisecond) }

// together runs the functions at the same time, and waits for them.
func together(fs ...func()) {
	var wg sync.WaitGroup
	for _, f := range fs {
		wg.Add(1)
		go func() { defer wg.Done(); f() }()
	}
	wg.Wait()
}

func twice(f func()) { together(f, f, f) }

type ints []int

func (h ints) Len() int           { return len(h) }
func (h ints) Less(i, j int) bool { return h[i] < h[j] }
func (h ints) Swap(i, j int)      { h[i], h[j] = h[j], h[i] }
func (h *ints) Push(x any)        { *h = append(*h, x.(int)) }
func (h *ints) Pop() any          { x := (*h)[len(*h)-1]; *h = (*h)[:len(*h)-1]; return x }

type guarded struct {
	mu sync.Mutex
	N  int
}

func (g *guarded) GobEncode() ([]byte, error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	return []byte{byte(g.N)}, nil
}
func (g *guarded) GobDecode(b []byte) error { g.N = int(b[0]); return nil }
func (g *guarded) String() string           { g.mu.Lock(); defer g.mu.Unlock(); return fmt.Sprint(g.N) }

// summer reads and changes the buffer that a library has borrowed from a pool.
type summer struct{ sum byte }

func (s *summer) Write(b []byte) (int, error) {
	for _, c := range b {
		s.sum += c
	}
	return len(b), nil
}

//go:noinline
func deep(n int, p *[64]int) int {
	var a [64]int
	a[n%64] = p[n%64] + 1
	if n == 0 {
		nap()
		return 0
	}
	return deep(n-1, &a) + a[1]
}

// signalled writes after its Unlock, so only the signal orders that.
func signalled(x *box, signal func(*sync.Cond)) {
	c := sync.NewCond(new(sync.Mutex))
	c.L.Lock()
	go func() { c.L.Lock(); c.L.Unlock(); x.n = 1; signal(c) }()
	c.Wait()
	x.n++
}

var clean = []func(x *box){
	func(x *box) { c := make(chan int); go func() { x.n = 1; c <- 1 }(); x.n = <-c },
	func(x *box) { c := make(chan int); go func() { x.n = 1; <-c }(); c <- 1; x.n++ },
	func(x *box) { c := make(chan int); go func() { nap(); x.n = 1; <-c }(); c <- 1; x.n++ },
	func(x *box) { c := make(chan int); go func() { x.n = 1; close(c) }(); <-c; x.n++ },
	func(x *box) { c := make(chan int, 1); twice(func() { c <- 1; x.n++; nap(); x.n++; <-c }) },
	func(x *box) { c := make(chan int, 1); c <- 1; twice(func() { <-c; x.n++; nap(); c <- 1 }) },
	func(x *box) {
		c := make(chan int, 1)
		twice(func() {
			select {
			case c <- 1:
				x.n++
				<-c
			default:
			}
		})
	},
	func(x *box) {
		c := make(chan *box, 4)
		go func() {
			for i := range 20 {
				c <- &box{n: i}
			}
			x.n = 1
			close(c)
		}()
		for b := range c {
			b.n++
		}
		x.n++
	},
	func(x *box) {
		c, never := make(chan int), (chan int)(nil)
		go func() {
			x.n = 1
			select {
			case c <- 1:
			case <-never:
			}
			use(x.a)
		}()
		x.a = true
		select {
		case <-c:
			x.n++
		case never <- 1:
		}
	},
	func(x *box) {
		c := make(chan int)
		go func() { x.n = 1; c <- 1 }()
		reflect.Select([]reflect.SelectCase{{Dir: reflect.SelectRecv, Chan: reflect.ValueOf(c)}})
		x.n++
	},
	func(x *box) { c := make(chan int); go func() { c <- 1 }(); <-c; close(c) },
	func(x *box) { c := make(chan int, 1); go func() { c <- 1 }(); nap(); <-c; close(c) },
	func(x *box) { c := make(chan int, 3); twice(func() { c <- 1 }); close(c) },
	func(x *box) {
		c := make(chan int, 1)
		together(func() { use(len(c) + cap(c)); <-c }, func() { nap(); close(c) })
	},
	func(x *box) { // the select has ended before the close, although it has chosen another case
		c, d, e := make(chan int), make(chan int), make(chan int)
		go func() {
			select {
			case c <- 1:
			case d <- 1:
			case e <- 1:
			}
		}()
		<-d
		close(c)
		close(e)
	},
	func(x *box) {
		var mu sync.Mutex
		c := make(chan int, 3)
		twice(func() {
			mu.Lock()
			defer mu.Unlock()
			if !x.a {
				c <- 1
				close(c)
			}
			x.a = true
		})
	},
	func(x *box) { twice(func() { nap(); use(fmt.Errorf("%[2]w: %[1]w", io.EOF, io.ErrShortWrite)) }) },
	func(x *box) { together(func() { x.a = true }, func() { x.b = true }, func() { x.n = 1 }) },
	func(x *box) {
		s := make([]byte, 3)
		together(func() { s[0]++ }, func() { s[1]++ }, func() { s[2]++ })
		use(s[1])
	},
	func(x *box) {
		s := make([]int, 8)
		together(func() { copy(s[:4], []int{1, 2, 3, 4}) }, func() { clear(s[4:]) }, func() { use(len(s)) })
	},
	func(x *box) {
		s := append(make([]int, 0, 8), 1, 2)
		together(func() { use(slices.Clone(s)) }, func() { use(append(s, 3)) }, func() { labgob.NewEncoder(io.Discard).Encode(s) })
	},
	func(x *box) { var o sync.Once; twice(func() { o.Do(func() { nap(); x.n = 1 }); use(x.n) }) },
	func(x *box) {
		f := sync.OnceValue(func() *box { nap(); return &box{n: 1} })
		twice(func() { use(f().n) })
	},
	func(x *box) {
		var mu sync.RWMutex
		w, r := func() { mu.Lock(); x.n++; nap(); mu.Unlock() }, func() { mu.RLock(); nap(); use(x.n); mu.RUnlock() }
		together(w, r, r, w, r, w, func() { l := mu.RLocker(); l.Lock(); use(x.n); l.Unlock() }, func() {
			for !mu.TryRLock() {
				nap()
			}
			use(x.n)
			mu.RUnlock()
			for !mu.TryLock() {
				nap()
			}
			x.n++
			mu.Unlock()
		})
	},
	func(x *box) { var mu sync.Mutex; mu.Lock(); go func() { x.n = 1; mu.Unlock() }(); mu.Lock(); x.n++ },
	func(x *box) {
		var mu sync.Mutex
		twice(func() {
			for range 10 { // long enough to starve
				mu.Lock()
				x.n++
				nap()
				mu.Unlock()
			}
		})
	},
	func(x *box) {
		var mu sync.RWMutex
		c := sync.NewCond(mu.RLocker())
		together(func() { nap(); mu.Lock(); x.a = true; mu.Unlock(); c.Broadcast() }, func() {
			for c.L.Lock(); !x.a; {
				c.Wait()
			}
			c.L.Unlock()
		})
	},
	func(x *box) {
		var mu sync.RWMutex
		together(func() { mu.Lock(); x.n++; mu.Unlock() }, func() {
			for time.Sleep(20 * time.Millisecond); !mu.TryLock(); {
			}
			x.n++
		})
	},
	func(x *box) { signalled(x, (*sync.Cond).Signal) },
	func(x *box) { signalled(x, (*sync.Cond).Broadcast) },
	func(x *box) { // a writer waits for a reader, and a reader for the writer
		var mu sync.RWMutex
		r := func() { mu.RLock(); time.Sleep(9 * time.Millisecond); use(x.n); mu.RUnlock() }
		together(r, func() { nap(); mu.Lock(); nap(); x.n++; mu.Unlock() }, func() { time.Sleep(6 * time.Millisecond); r() })
	},
	func(x *box) {
		var mu sync.Mutex
		twice(func() {
			for !mu.TryLock() {
				nap()
			}
			x.n++
			mu.Unlock()
		})
	},
	func(x *box) {
		var done int32
		go func() { nap(); x.n = 1; atomic.StoreInt32(&done, 1) }()
		for atomic.LoadInt32(&done) == 0 {
		}
		x.n++
	},
	func(x *box) {
		var l atomic.Int32
		twice(func() {
			for !l.CompareAndSwap(0, 1) {
				nap()
			}
			x.n++
			nap()
			l.Store(0)
		})
	},
	func(x *box) {
		var left atomic.Int64
		left.Store(2)
		last := func() {
			if left.Add(-1) == 0 {
				x.a, x.b = x.b, x.a
			}
		}
		together(func() { x.a = true; last() }, func() { x.b = true; last() })
	},
	func(x *box) {
		var p atomic.Pointer[box]
		var v atomic.Value
		twice(func() {
			p.Store(&box{n: 1})
			v.Store(&box{n: 2})
			nap()
			use(p.Load().n + v.Load().(*box).n + p.Swap(&box{n: 3}).n)
		})
	},
	func(x *box) {
		var n int32
		var mu sync.Mutex
		together(func() { mu.Lock(); atomic.AddInt32(&n, 1); use(n); mu.Unlock() }, func() { use(atomic.LoadInt32(&n)) }, func() { mu.Lock(); use(n); mu.Unlock() })
	},
	func(x *box) {
		var m sync.Map
		twice(func() {
			b, _ := m.LoadOrStore(1, &box{n: 1})
			m.Store(rand.Int(), &box{n: 2})
			m.Range(func(_, v any) bool { use(v.(*box).n); return true })
			use(b.(*box).n)
		})
	},
	func(x *box) {
		p := sync.Pool{New: func() any { return new(box) }}
		twice(func() { nap(); b := p.Get().(*box); b.n++; p.Put(b) })
	},
	func(x *box) {
		c := make(chan int)
		x.n = 1
		time.AfterFunc(time.Millisecond, func() { x.n++; close(c) })
		<-c
		x.n++
	},
	func(x *box) {
		c := make(chan int)
		t := time.AfterFunc(time.Hour, func() { x.n++; close(c) })
		go func() { x.n = 1; t.Reset(time.Millisecond) }()
		<-c
	},
	func(x *box) {
		t := time.NewTimer(time.Hour)
		go func() { x.n = 1; t.Reset(time.Millisecond) }()
		<-t.C
		x.n++
	},
	func(x *box) {
		t := time.NewTicker(time.Millisecond)
		twice(func() { <-t.C; t.Reset(time.Millisecond); <-t.C })
		t.Stop()
	},
	func(x *box) {
		ctx, cancel := context.WithCancel(context.Background())
		child, stop := context.WithTimeout(ctx, time.Hour)
		defer stop()
		together(func() { nap(); x.n = 1; cancel() }, func() { <-child.Done(); use(x.n) }, func() {
			for ctx.Err() == nil {
				nap()
			}
			use(x.n)
		}, func() { c := make(chan int); context.AfterFunc(ctx, func() { use(x.n); close(c) }); <-c })
	},
	func(x *box) {
		next, stop := iter.Pull(func(yield func(int) bool) {
			for x.n++; yield(x.n); x.n++ {
			}
			x.n++
		})
		for range 3 {
			x.n++
			next()
		}
		stop()
		x.n++
	},
	func(x *box) {
		r, w := io.Pipe()
		go func() { x.n = 1; w.Write([]byte{1}) }()
		r.Read(make([]byte, 1))
		x.n++
	},
	func(x *box) {
		l := log.New(new(summer), "", 0)
		twice(func() { l.Printf("%v %v", rand.Int(), table[2]) })
	},
	func(x *box) {
		twice(func() {
			nap()
			fmt.Fprintf(new(summer), "%v", table)
			labgob.NewEncoder(new(summer)).Encode(table)
			json.NewEncoder(new(summer)).Encode(table)
		})
	},
	func(x *box) {
		g := new(guarded)
		twice(func() {
			var b bytes.Buffer
			labgob.NewEncoder(&b).Encode(g)
			labgob.NewDecoder(&b).Decode(new(guarded))
			gob.NewEncoder(&b).Encode(g)
			use(fmt.Sprint(g))
			g.mu.Lock()
			g.N++
			g.mu.Unlock()
		})
	},
	func(x *box) {
		twice(func() {
			var b bytes.Buffer
			var got struct {
				M map[int][]string
				E []LogEntry
				B []byte
			}
			got.M, got.E, got.B = map[int][]string{1: {"a"}}, []LogEntry{{1, 2}, {3, "x"}}, []byte("abc")
			labgob.NewEncoder(&b).Encode(got)
			nap()
			labgob.NewDecoder(&b).Decode(&got)
			got.M[1][0], got.E[1].Term, got.B[0] = "b", 4, 5
		})
	},
	func(x *box) {
		x.m = map[int]int{1: 1, 2: 2}
		twice(func() { use(slices.Sorted(maps.Keys(x.m))); use(x.m[1] + len(x.m)); use(maps.Clone(x.m)) })
	},
	func(x *box) {
		var mu sync.Mutex
		h, l, r := new(ints), list.New(), rand.New(rand.NewSource(1))
		var sb strings.Builder
		twice(func() {
			mu.Lock()
			heap.Push(h, r.Int())
			l.PushBack(1)
			sort.Ints(*h)
			sb.WriteString("x")
			mu.Unlock()
		})
	},
	func(x *box) { twice(func() { use(deep(100, new([64]int))) }) },
	func(x *box) { // memory is used again, and the collector runs while pointers are written
		twice(func() {
			var keep *box
			for i := range 600 {
				keep = &box{n: i, s: make([]int, 500), p: keep}
				keep.s[0], keep.s[499] = i, i
				if i%50 == 0 {
					keep.p = nil
					nap()
				}
				runtime.Gosched()
			}
			runtime.GC()
		})
	},
	func(x *box) {
		c := make(chan int, 1)
		b := &box{n: 1}
		runtime.SetFinalizer(b, func(b *box) { b.n++; c <- 1 })
		runtime.GC()
		<-c
	},
	func(x *box) {
		var mu sync.Mutex
		twice(func() { defer func() { recover() }(); mu.Lock(); defer mu.Unlock(); x.n++; x.s[5] = 1 })
	},
	func(x *box) {
		var mu sync.Mutex
		var wg sync.WaitGroup
		for range 200 { // more than there are slots
			wg.Add(1)
			go func() { defer wg.Done(); nap(); mu.Lock(); x.n++; mu.Unlock() }()
		}
		wg.Wait()
		x.n++
	},
	func(x *box) {
		twice(func() {
			switch any(x).(type) {
			case fmt.Stringer, error, io.Reader:
				use(1)
			}
			_, ok := any(new(summer)).(io.Writer)
			use(ok)
		})
	},
}

// runAll runs one idiom after the other. A garbage collection in one would hide the races of the others.
func runAll(list []func(*box)) {
	late := time.AfterFunc(2*time.Second, func() { panic("an idiom has not ended") })
	defer late.Stop()
	for _, f := range list {
		<-time.After(10 * time.Millisecond)
		x := new(box)
		f(x)
	}
}

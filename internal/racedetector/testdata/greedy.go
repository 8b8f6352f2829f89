package raft

import (
	"sync/atomic"
	"time"
)

// These functions cost the detector much more than the server.

var spun [8]int

func spin() {
	for i := range 1 << 20 {
		spun[i%8] += spun[(i+1)%8] + spun[(i+2)%8]
	}
}

func manyClocks() {
	fs := make([]func(), 500)
	for i := range fs {
		fs[i] = func() { use(table[1]); nap() }
	}
	together(fs...)
	flags := make([]atomic.Int32, 50_000)
	for i := range flags {
		flags[i].Store(1)
	}
}

func muchMemory() {
	b := make([]byte, 12<<20)
	use(b)
	time.Sleep(time.Millisecond)
	for i := 0; i < len(b); i += 1 << 10 {
		b[i]++
	}
}

// tryIdioms runs in Make. The number of servers chooses what it does.
func tryIdioms(servers, me int) {
	if me == 0 {
		go []func(){3: func() { runAll(clean) }, func() { runAll(racy) }, spin, manyClocks, muchMemory}[servers]()
	}
}

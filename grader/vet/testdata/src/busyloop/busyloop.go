package busyloop

import (
	"sync"
	"sync/atomic"
	"time"
)

type Raft struct {
	mu      sync.Mutex
	cond    *sync.Cond
	dead    int32
	leader  bool
	applied int
	commit  int
	ch      chan int
}

func (rf *Raft) killed() bool { return atomic.LoadInt32(&rf.dead) == 1 }

func (rf *Raft) never() {
	for !rf.killed() { // want `this loop can run without ever waiting`
		rf.mu.Lock()
		if rf.leader {
			rf.applied++
		}
		rf.mu.Unlock()
	}
}

func (rf *Raft) notOnEachWay() {
	for { // want `this loop can run without ever waiting`
		rf.mu.Lock()
		if !rf.leader {
			rf.mu.Unlock()
			continue
		}
		rf.mu.Unlock()
		time.Sleep(time.Millisecond)
	}
}

func (rf *Raft) polls() {
	for { // want `this loop can run without ever waiting`
		select {
		case i := <-rf.ch:
			rf.applied = i
		default:
		}
	}
}

func (rf *Raft) untilDemoted() {
	for { // want `this loop can run without ever waiting`
		rf.mu.Lock()
		if !rf.leader {
			rf.mu.Unlock()
			return
		}
		rf.mu.Unlock()
	}
}

// What follows is right.

func (rf *Raft) sleeps() {
	for !rf.killed() {
		rf.pause()
	}
}

func (rf *Raft) pause() { time.Sleep(time.Millisecond) }

func (rf *Raft) waits() {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	for !rf.killed() {
		for rf.applied >= rf.commit {
			rf.cond.Wait()
		}
		rf.applied++
	}
}

func (rf *Raft) receives() {
	for {
		select {
		case i := <-rf.ch:
			rf.applied = i
		case <-time.After(time.Second):
		}
	}
}

func (rf *Raft) progress() int {
	n := 10
	for {
		if n == 0 {
			return n
		}
		n--
	}
}

func (rf *Raft) catchUp() {
	for rf.applied < rf.commit {
		rf.applied++
	}
	for i := 0; i < 10; i++ {
		rf.commit++
	}
}

func (rf *Raft) handedOver() {
	for v := range rf.ch {
		rf.applied = v
	}
}

// Each way round without a wait brings the loop nearer to one.
func (rf *Raft) queues(queue []int) {
	for !rf.killed() {
		rf.mu.Lock()
		switch {
		case rf.applied < rf.commit:
			for rf.applied < rf.commit {
				rf.applied++
				queue = append(queue, rf.applied)
			}
		default:
			rf.cond.Wait()
		}
		rf.mu.Unlock()
	}
}

func (rf *Raft) stepsByCall() {
	for !rf.killed() {
		if rf.applied == rf.commit {
			rf.pause()
		} else {
			rf.step()
		}
	}
}

func (rf *Raft) step() { rf.applied++ }

type role int

// A switch over the roles has a case for each.
func (rf *Raft) byRole(role func() role) {
	for !rf.killed() {
		switch r := role(); r {
		case 0:
			time.Sleep(time.Millisecond)
		case 1, 2:
			rf.pause()
		}
	}
}

func (rf *Raft) oneRoleSpins() {
	for !rf.killed() { // want `this loop can run without ever waiting`
		rf.mu.Lock()
		leader := rf.leader
		rf.mu.Unlock()
		switch leader {
		case true:
			time.Sleep(time.Millisecond)
		case false:
			rf.mu.Lock()
			rf.mu.Unlock()
		}
	}
}

// Nothing starts the skeleton's ticker.
func (rf *Raft) ticker() {
	for rf.killed() == false {
	}
}

type started struct{}

func (s started) start() { go s.ticker() }

func (started) ticker() {
	for { // want `this loop can run without ever waiting`
	}
}

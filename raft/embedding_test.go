package raft_test

// These tests check what the comments promise to a program that embeds the package. They run the counter of
// example_test.go.

import (
	"slices"
	"testing"
	"time"

	"github.com/raftlab/raftlab/raft"
)

func startCounter(voters ...raft.ID) *cluster {
	c := &cluster{}
	for _, id := range voters {
		c.start(raft.Config{ID: id, Members: raft.Membership{Voters: voters}})
	}
	return c
}

func (c *cluster) runFor(d time.Duration) {
	end := c.now + d
	c.runUntil(func() bool { return c.now >= end })
}

func wantValues(t *testing.T, c *cluster, want ...int) {
	t.Helper()
	if got := c.values(); !slices.Equal(got, want) {
		t.Fatalf("the counters are %v, want %v", got, want)
	}
}

func TestCallerLoadsSnapshotAtRestart(t *testing.T) {
	c := startCounter(1)
	r := c.replicas[0]
	for range 5 {
		c.add(1)
	}
	r.takeSnapshot()
	c.add(10)
	snapshot := r.core.Snapshot()

	r.boot(c.now)
	wantValues(t, c, 5)
	c.awaitLeader()
	wantValues(t, c, 15)

	// The effects alone would not have restored the first five commands.
	r.boot(c.now)
	r.core.Tick(r.core.Deadline())
	fx := r.core.Effects()
	if fx.Restore || fx.Snapshot != nil || len(fx.Apply) == 0 || fx.Apply[0].Index != snapshot.Index+1 {
		t.Errorf("the first effects are %+v, want no snapshot, and entries from index %d", fx, snapshot.Index+1)
	}
}

func TestMembersIndexOfSnapshot(t *testing.T) {
	c := startCounter(1)
	r := c.replicas[0]
	c.add(1)
	r.takeSnapshot()
	c.settle()
	if got := r.core.Status().MembersIndex; got != 0 {
		t.Errorf("after its own snapshot: MembersIndex is %d, want 0", got)
	}

	r.boot(c.now)
	if got, want := r.core.Status().MembersIndex, r.core.Snapshot().Index; got != want {
		t.Errorf("after a restart: MembersIndex is %d, want the snapshot's index %d", got, want)
	}

	// The learner misses the entry that adds it and a later command, so it gets both from a snapshot.
	c.start(raft.Config{ID: 2})
	c.awaitLeader()
	must(r.core.ChangeMembership(c.now, []raft.ID{1}, []raft.ID{2}))
	_, _, err := r.core.Propose(c.now, []byte("1"))
	must(err)
	r.handleEffects(func([]byte) {})
	r.takeSnapshot()
	c.runFor(time.Second)
	if got, want := c.replicas[1].core.Status().MembersIndex, r.core.Snapshot().Index; got != want {
		t.Errorf("after the leader's snapshot: MembersIndex is %d, want the snapshot's index %d", got, want)
	}
}

func TestMemberWithLostDiskNeedsNewID(t *testing.T) {
	c := startCounter(1, 2)
	leader := c.awaitLeader()
	c.start(raft.Config{ID: 3})
	must(leader.core.ChangeMembership(c.now, []raft.ID{1, 2, 3}, nil))
	c.add(5)
	c.runFor(time.Second)
	wantValues(t, c, 5, 5, 5)

	lost := c.replicas[2]
	lost.records = nil
	lost.boot(c.now)
	c.add(1)
	c.runFor(time.Second)
	wantValues(t, c, 6, 6, 0)

	c.start(raft.Config{ID: 4})
	must(leader.core.ChangeMembership(c.now, []raft.ID{1, 2}, []raft.ID{4}))
	c.runFor(time.Second)
	wantValues(t, c, 6, 6, 0, 6)
}

func TestOverwrittenChangeIsNotComplete(t *testing.T) {
	c := startCounter(1, 2, 3)
	old := c.awaitLeader()
	must(old.core.ChangeMembership(c.now, []raft.ID{1, 2, 4}, nil))
	old.handleEffects(func([]byte) {})
	old.boot(c.now + time.Minute) // its clock is ahead, so another server times out first
	c.runFor(time.Second)
	if old.hasChangedTo([]raft.ID{1, 2, 4}, nil) || !old.hasChangedTo([]raft.ID{1, 2, 3}, nil) {
		t.Errorf("the members are %v, want the old membership, committed", old.core.Members())
	}
}

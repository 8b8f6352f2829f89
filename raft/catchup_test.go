package raft_test

// This file checks the cost of sending a snapshot, in the simulation of faults_test.go.

import (
	"fmt"
	"testing"
	"time"

	"github.com/raftlab/raftlab/internal/dev/tier"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/raft"
)

// A transfer describes a snapshot, and the link that carries it. The link keeps messages in order.
type transfer struct {
	size      int
	perByte   sim.Time
	loss      float64
	readEvery sim.Time // the time between two reads, each of which causes a heartbeat
	compacts  bool     // the leader keeps accepting commands and taking snapshots
}

// catchUp lets follower f miss three snapshots of leader l, and then restarts it. The follower must catch up with one
// snapshot. catchUp returns how many copies of it were sent, and how long that took.
func (d *faultRun) catchUp(l, f int, t transfer) (copies float64, took sim.Time, wrong string) {
	compact := func(size int) {
		index := d.Status(l).Applied
		d.Request(l, "snapshot", index, stateAt(l, index, size), nil)
	}
	d.Crash(f)
	for _, size := range []int{8, 8, t.size} {
		for range 4 {
			d.start(l)
			d.RunUntil(d.Now() + 30*sim.Millisecond)
		}
		compact(size)
	}
	d.RunUntil(d.Now() + 100*sim.Millisecond)

	link := sim.Link{Min: sim.Millisecond / 2, Max: sim.Millisecond / 2, Loss: t.loss}
	d.SetLink(l, f, link)
	d.SetLink(f, l, link)
	d.machines[f].perByte = t.perByte
	facts := &d.contracts.servers[f]
	facts.chunkBytes, facts.installs = 0, 0
	d.Boot(f)

	start, newest := d.Now(), d.Status(l).First-1
	for d.Status(f).Commit < d.Status(l).Commit && facts.chunkBytes < 3*t.size && took < 60*sim.Second {
		if t.compacts && facts.installs == 0 {
			compact(t.size)
			d.start(l)
		}
		d.read(l)
		d.RunUntil(d.Now() + t.readEvery)
		took = d.Now() - start
	}
	d.machines[f].perByte = 0
	d.SetLink(-1, -1, sim.Reliable)

	copies = float64(facts.chunkBytes) / float64(t.size)
	if facts.installs != 1 || copies > 1.1+2*t.loss || d.Status(f).Commit < d.Status(l).Commit {
		wrong = fmt.Sprintf("follower %d got %.2f copies of a snapshot in %v, and installed %d; want one to catch up",
			f, copies, time.Duration(took), facts.installs)
	} else if facts.installed < newest {
		wrong = fmt.Sprintf("follower %d got snapshot %d, although the leader had %d", f, facts.installed, newest)
	}
	return copies, took, wrong
}

// slowFollower checks that a follower catches up although its snapshot takes many heartbeats and compactions.
func (d *faultRun) slowFollower() string {
	voters, _ := d.membership()
	// If PreVote or Stickiness is off, a removed server can raise the restarted follower's term, and so depose the leader.
	if len(voters) < 3 || d.cfg.Off.ChunkedInstall || d.cfg.Off.PreVote || d.cfg.Off.Stickiness {
		return ""
	}
	l, f := d.latestLeader(), voters[0]
	if f == l {
		f = voters[1]
	}
	_, _, wrong := d.catchUp(l, f, transfer{size: (40 + int(d.r.N(60))) * d.cfg.MaxChunkBytes,
		perByte: d.r.Between(0, 100*sim.Microsecond), readEvery: 30 * sim.Millisecond, compacts: true})
	d.RunUntil(d.Now() + 100*sim.Millisecond)
	return wrong
}

// With the default configuration, a snapshot is sent once, in a virtual time that is proportional to its size.
func TestLargeSnapshotIsSentOnce(t *testing.T) {
	const gigabit, often, rarely = 8, 2 * sim.Millisecond, 50 * sim.Millisecond // 1 Gbit/s is 8 ns per byte
	for _, c := range []transfer{
		{size: 8 << 20, perByte: gigabit, readEvery: rarely},
		{size: 64 << 20, perByte: gigabit, readEvery: rarely},
		{size: 256 << 20, perByte: gigabit, readEvery: rarely},
		{size: 8 << 20, perByte: 10 * gigabit, readEvery: rarely},
		{size: 8 << 20, perByte: gigabit, readEvery: often},
		{size: 8 << 20, perByte: gigabit, readEvery: rarely, loss: 0.1},
		{size: 64 << 20, perByte: gigabit, readEvery: rarely, loss: 0.1},
		{size: 256 << 20, perByte: gigabit, readEvery: rarely, loss: 0.1},
	} {
		name := fmt.Sprintf("%d MiB, %d Mbit, loss %v, reads every %v",
			c.size>>20, 8000/c.perByte, c.loss, time.Duration(c.readEvery))
		t.Run(name, func(t *testing.T) {
			if c.size > 8<<20 {
				tier.Long(t) // needs several copies of the snapshot in memory
			}
			d := &faultRun{r: sim.NewRNG(1, 99), n: 3}
			d.cfg.Members.Voters = []raft.ID{1, 2, 3}
			d.boot(1)
			defer d.Close()
			d.RunUntil(2 * sim.Second)

			l := d.latestLeader()
			copies, took, wrong := d.catchUp(l, (l+1)%3, c)
			t.Logf("%.2f copies in %v", copies, time.Duration(took))
			wrong += d.wrong + d.v.violation
			if wrong != "" {
				t.Error(wrong)
			}
			if limit := 2*c.perByte*sim.Time(c.size) + 2*rarely; c.loss == 0 && took > limit {
				t.Errorf("took more than %v, so the link was idle for over half of the time", time.Duration(limit))
			}
		})
	}
}

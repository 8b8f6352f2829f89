package raft_test

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/raftlab/raftlab/raft"
)

// Example replicates a counter. Its three servers take a snapshot and restart, and then a fourth server joins them.
func Example() {
	c := &cluster{}
	initial := raft.Membership{Voters: []raft.ID{1, 2, 3}}
	for _, id := range initial.Voters {
		c.start(raft.Config{ID: id, Members: initial})
	}
	c.add(10)
	c.add(50)
	for _, r := range c.replicas {
		r.takeSnapshot()
	}
	c.add(6)
	fmt.Println("before the restart:", c.values())

	// Each server loads its snapshot. It applies the last command again once a new leader has committed an entry.
	for _, r := range c.replicas {
		r.boot(c.now)
	}
	fmt.Println("after the restart:", c.values())
	leader := c.awaitLeader()
	fmt.Println("after the election:", c.values())

	// Server 4 starts without a membership and joins as a learner. The leader sends it the snapshot.
	c.start(raft.Config{ID: 4})
	must(leader.core.ChangeMembership(c.now, []raft.ID{1, 2, 3}, []raft.ID{4}))
	c.runUntil(func() bool {
		match, ok := leader.core.MatchIndex(4)
		return leader.hasChangedTo([]raft.ID{1, 2, 3}, []raft.ID{4}) && ok && match >= leader.core.Status().Commit
	})
	fmt.Println("learners:", leader.core.Members().Learners, "values:", c.values())

	// The learner has caught up, so it can become a voter.
	must(leader.core.ChangeMembership(c.now, []raft.ID{1, 2, 3, 4}, nil))
	c.runUntil(func() bool { return leader.hasChangedTo([]raft.ID{1, 2, 3, 4}, nil) })
	c.add(4)
	fmt.Println("voters:", leader.core.Members().Voters, "values:", c.values())

	// Output:
	// before the restart: [66 66 66]
	// after the restart: [60 60 60]
	// after the election: [66 66 66]
	// learners: [4] values: [66 66 66 66]
	// voters: [1 2 3 4] values: [70 70 70 70]
}

// replica is one server of the counter. Commands and snapshots are decimal numbers.
type replica struct {
	config raft.Config
	core   *raft.Server
	value  int // the service's state

	// These fields stand in for files, which survive a restart.
	image, snapshot []byte
	records         [][]byte
}

// boot starts or restarts the server from its files.
func (r *replica) boot(now time.Duration) {
	disk, err := raft.ReadDisk(r.image, r.snapshot, r.records)
	must(err)

	// No effect asks for the snapshot on disk to be loaded.
	r.value = 0
	if disk.Snapshot.Index > 0 {
		r.value = parseNumber(disk.Snapshot.Data)
	}

	r.core, err = raft.New(r.config, disk, now)
	must(err)
}

// handleEffects persists, sends, restores and applies, in that order.
func (r *replica) handleEffects(send func(packet []byte)) {
	fx := r.core.Effects()
	if fx.Snapshot != nil {
		r.image, r.snapshot, r.records = raft.AppendImage(nil, fx), fx.Snapshot.Data, nil
	} else if fx.Durable() {
		r.records = append(r.records, raft.AppendRecord(nil, fx))
	}

	for _, m := range fx.Messages {
		send(raft.AppendMessage(nil, &m))
	}

	if fx.Restore {
		r.value = parseNumber(fx.Snapshot.Data)
	}
	for _, e := range fx.Apply {
		if e.Kind == raft.Command {
			r.value += parseNumber(e.Data)
		}
	}
}

// takeSnapshot replaces the applied entries by the counter's value. The next handleEffects persists the snapshot.
func (r *replica) takeSnapshot() {
	must(r.core.Compact(r.core.Status().Applied, []byte(strconv.Itoa(r.value))))
}

// hasChangedTo reports whether the change to these voters and learners is complete. Both lists must be sorted.
func (r *replica) hasChangedTo(voters, learners []raft.ID) bool {
	members, status := r.core.Members(), r.core.Status()
	return slices.Equal(members.Voters, voters) && slices.Equal(members.Learners, learners) &&
		!members.Joint() && status.MembersIndex <= status.Commit
}

// cluster stands in for a clock, and for a network that loses nothing.
type cluster struct {
	now      time.Duration
	replicas []*replica // the server with ID n is at index n-1
	inFlight [][]byte
}

// start starts a server that has never run.
func (c *cluster) start(config raft.Config) {
	r := &replica{config: config}
	r.boot(c.now)
	c.replicas = append(c.replicas, r)
}

func (c *cluster) send(packet []byte) { c.inFlight = append(c.inFlight, packet) }

// settle handles all pending effects, and delivers messages until none are left.
func (c *cluster) settle() {
	for _, r := range c.replicas {
		r.handleEffects(c.send)
	}
	for len(c.inFlight) > 0 {
		var m raft.Message
		must(raft.DecodeMessage(c.inFlight[0], &m))
		c.inFlight = c.inFlight[1:]

		receiver := c.replicas[m.To-1]
		must(receiver.core.Step(c.now, &m))
		receiver.handleEffects(c.send)
	}
}

// runUntil delivers messages and fires timers until done returns true.
func (c *cluster) runUntil(done func() bool) {
	giveUp := c.now + time.Minute
	c.settle()
	for !done() {
		c.now = raft.Never
		for _, r := range c.replicas {
			c.now = min(c.now, r.core.Deadline())
		}
		if c.now > giveUp {
			panic("the cluster makes no progress")
		}
		for _, r := range c.replicas {
			r.core.Tick(c.now)
		}
		c.settle()
	}
}

// awaitLeader runs the cluster until it has a leader, and returns the leader.
func (c *cluster) awaitLeader() (leader *replica) {
	c.runUntil(func() bool {
		for _, r := range c.replicas {
			if r.core.Status().Role == raft.Leader {
				leader = r
			}
		}
		return leader != nil
	})
	return leader
}

// add adds n to the counter. No leader fails here, so the command is sure to be committed. A real service answers its
// client only after it has applied an entry with the index and the term that Propose returned.
func (c *cluster) add(n int) {
	leader := c.awaitLeader()
	_, _, err := leader.core.Propose(c.now, []byte(strconv.Itoa(n)))
	must(err)
	c.settle()
}

func (c *cluster) values() (values []int) {
	for _, r := range c.replicas {
		values = append(values, r.value)
	}
	return values
}

func parseNumber(data []byte) int {
	n, err := strconv.Atoi(string(data))
	must(err)
	return n
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

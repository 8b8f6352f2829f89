package main

import (
	"time"

	"github.com/raftlab/raftlab/raft"
)

// coreCluster runs raftlab's Raft on one goroutine.
type coreCluster struct {
	row
	nodes  []*coreNode
	leader *coreNode
	buf    []byte // the buffer into which encodeMessage writes
	sum    byte   // sums the first byte of each applied command, as a minimal state machine
}

type coreNode struct {
	*raft.Server
	state   raft.State
	first   uint64 // index of disk[0]
	disk    []raft.Entry
	applied uint64
	in      raft.Message // reused for decoding incoming messages
}

// compactEvery is the number of entries after which every cluster compacts its log.
const compactEvery = 10000

// newCore starts a cluster and elects its first node.
func newCore(r row) *coreCluster {
	c := &coreCluster{row: r}
	var members raft.Membership
	for i := range r.nodes {
		members.Voters = append(members.Voters, raft.ID(i+1))
	}
	for _, id := range members.Voters {
		s, err := raft.New(raft.Config{ID: id, Members: members, MaxMessageBytes: 1 << 20}, raft.Disk{}, 0)
		if err != nil {
			panic(err)
		}
		c.nodes = append(c.nodes, &coreNode{Server: s, first: 1})
	}

	c.leader = c.nodes[0]
	c.leader.Tick(c.leader.Deadline())
	for c.leader.Status().Role != raft.Leader {
		c.round()
	}
	return c
}

// round lets each node carry out its pending effects: it saves, delivers its messages, and applies entries.
func (c *coreCluster) round() {
	for _, n := range c.nodes {
		fx := n.Effects()
		if fx.Snapshot != nil {
			n.first, n.disk = fx.Snapshot.Index+1, n.disk[:0]
		}
		if fx.Save {
			n.state = fx.State
		}
		if len(fx.Append) > 0 {
			n.disk = append(n.disk[:fx.Append[0].Index-n.first], fx.Append...)
		}

		for i := range fx.Messages {
			m := &fx.Messages[i]
			to := c.nodes[m.To-1]
			if c.encode {
				encoded := c.encodeMessage(m)
				m = &to.in
				if err := raft.DecodeMessage(encoded, m); err != nil {
					panic(err)
				}
			}
			if err := to.Step(time.Second, m); err != nil {
				panic(err)
			}
		}

		for i := range fx.Apply {
			if e := &fx.Apply[i]; len(e.Data) > 0 {
				c.sum += e.Data[0]
			}
			n.applied = fx.Apply[i].Index
		}
		if n.applied >= n.first+compactEvery {
			if err := n.Compact(n.applied, nil); err != nil {
				panic(err)
			}
		}
	}
}

// encodeMessage encodes m into c.buf. A follower's decoded entries keep pointing into these bytes, so a message with
// entries is never overwritten. The space of other messages is reused.
func (c *coreCluster) encodeMessage(m *raft.Message) []byte {
	if need := 64 + len(m.Entries)*(c.size+8); cap(c.buf)-len(c.buf) < need {
		c.buf = make([]byte, 0, max(64<<10, need))
	}
	from := len(c.buf)
	b := raft.AppendMessage(c.buf, m)
	if len(m.Entries) > 0 {
		c.buf = b
	}
	return b[from:]
}

func (c *coreCluster) commit(count int, command []byte) {
	var last uint64
	for range count {
		var err error
		if last, _, err = c.leader.Propose(time.Second, command); err != nil {
			panic(err)
		}
	}

	for done := false; !done; {
		c.round()
		done = true
		for _, n := range c.nodes {
			done = done && n.applied >= last
		}
	}
}

func (c *coreCluster) close() {}

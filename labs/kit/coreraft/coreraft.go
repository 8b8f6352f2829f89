package coreraft

import (
	"math/rand/v2"
	"sync"
	"time"

	"github.com/raftlab/raftlab/labs/kit/labrpc"
	"github.com/raftlab/raftlab/labs/kit/raftapi"
	"github.com/raftlab/raftlab/labs/kit/tester"
	"github.com/raftlab/raftlab/raft"
)

// switchedOff lists the features of the core (package raft) that a student's Raft lacks. Without CheckQuorum, an
// isolated leader keeps believing that it is the leader, so the tests can catch a service that reads from a stale
// leader. Stickiness (refusing votes soon after a heartbeat) must then be off too. Otherwise the heartbeats of a leader
// that can send but not receive would prevent all elections.
var switchedOff = raft.Features{
	PreVote: true, CheckQuorum: true, Stickiness: true,
	NoOp:           true, // a no-op entry would take an index that the service never sees
	ChunkedInstall: true, // the lab sends a snapshot in one message
}

func config(me, servers int) raft.Config {
	return raft.Config{
		ID:      id(me),
		Seed:    rand.Uint64(),
		Members: *members(servers),
		// The lab allows ten heartbeats a second.
		HeartbeatInterval:     100 * time.Millisecond,
		ElectionTimeoutMin:    300 * time.Millisecond,
		ElectionTimeoutMax:    600 * time.Millisecond,
		MaxInflight:           1, // commands that arrive while a message is in flight share the next message
		MaxUncommittedEntries: 1 << 20,
		Off:                   switchedOff,
	}
}

// members returns all servers as voters. The lab has no membership changes.
func members(servers int) *raft.Membership {
	m := &raft.Membership{}
	for i := 0; i < servers; i++ {
		m.Voters = append(m.Voters, id(i))
	}
	return m
}

// The lab numbers servers from 0, and the core from 1.
func id(server int) raft.ID { return raft.ID(server + 1) }
func server(id raft.ID) int { return int(id) - 1 }

// position identifies a log entry. Two entries with the same index and term are equal (Log Matching).
type position struct{ index, term uint64 }

// Raft is one server. It wraps a server of package raft (the core) in the API of a student's Raft.
type Raft struct {
	peers     []*labrpc.ClientEnd
	me        int
	persister *tester.Persister
	started   time.Time
	timer     *time.Timer

	mu   sync.Mutex // protects the following fields
	core *raft.Server
	// commands holds the command of each log entry. The core's own entries contain no data. This imitates a student's
	// Raft: a command is encoded only when it is sent or saved, and the leader applies the very value that was passed
	// to Start.
	commands map[position]interface{}
	timerAt  time.Duration // when the timer fires, as a duration since rf.started
	killed   bool
	pending  []raftapi.ApplyMsg // not yet sent to the apply channel
	changed  *sync.Cond         // signalled when rf.pending grows or rf.killed is set
}

// Make starts a server with the state that persister contains.
func Make(peers []*labrpc.ClientEnd, me int, persister *tester.Persister, applyCh chan raftapi.ApplyMsg) *Raft {
	rf := &Raft{
		peers: peers, me: me, persister: persister,
		started: time.Now(), timerAt: raft.Never,
		commands: map[position]interface{}{},
	}
	rf.changed = sync.NewCond(&rf.mu)
	rf.mu.Lock()
	defer rf.mu.Unlock()
	core, err := raft.New(config(me, len(peers)), rf.savedState(), 0)
	if err != nil {
		panic(err)
	}
	rf.core = core
	rf.timer = time.AfterFunc(core.Deadline(), rf.tick)
	rf.timerAt = core.Deadline()
	go rf.deliver(applyCh)
	return rf
}

func (rf *Raft) now() time.Duration { return time.Since(rf.started) }

// Start implements raftapi.Raft.
func (rf *Raft) Start(command interface{}) (index int, term int, isLeader bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if rf.killed {
		return -1, int(rf.core.Status().Term), false
	}
	i, t, err := rf.core.Propose(rf.now(), nil)
	if err != nil {
		return -1, int(t), false
	}
	rf.commands[position{i, t}] = command
	rf.execute()
	return int(i), int(t), true
}

// GetState implements raftapi.Raft.
func (rf *Raft) GetState() (term int, isLeader bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	st := rf.core.Status()
	return int(st.Term), st.Role == raft.Leader
}

// Snapshot implements raftapi.Raft. It ignores a snapshot that is older than the last one, or that includes entries
// that are not yet applied.
func (rf *Raft) Snapshot(index int, snapshot []byte) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if rf.killed || index < 0 || rf.core.Compact(uint64(index), append([]byte{}, snapshot...)) != nil {
		return
	}
	rf.execute()
}

// CondInstallSnapshot was part of the lab until 2022. It always returns true, because this Raft
// sends snapshots and commands in the right order.
func (rf *Raft) CondInstallSnapshot(lastIncludedTerm int, lastIncludedIndex int, snapshot []byte) bool {
	return true
}

// PersistBytes implements raftapi.Raft.
func (rf *Raft) PersistBytes() int { return rf.persister.RaftStateSize() }

// Kill implements raftapi.Raft.
func (rf *Raft) Kill() {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.killed = true
	rf.timer.Stop()
	rf.changed.Broadcast()
}

func (rf *Raft) tick() {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if rf.killed {
		return
	}
	rf.timerAt = raft.Never
	rf.core.Tick(rf.now())
	rf.execute()
}

// step passes a message and its entries to the core. It returns the core's reply, or else the zero Message.
func (rf *Raft) step(m raft.Message, entries ...Entry) (answer raft.Message) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if rf.killed {
		return
	}
	m.To, m.Entries = id(rf.me), rf.addCommands(m.Index, entries)
	if err := rf.core.Step(rf.now(), &m); err != nil {
		panic(err)
	}
	return rf.execute()
}

// execute saves, sends and applies as the core requests. A reply to an RPC is returned, not sent. rf.mu must be held.
func (rf *Raft) execute() (answer raft.Message) {
	fx := rf.core.Effects()
	if fx.Durable() {
		rf.save()
	}
	for i := range fx.Messages {
		if m := &fx.Messages[i]; m.Kind.IsReply() {
			answer = *m
		} else {
			rf.send(m)
		}
	}
	if fx.Restore {
		s := fx.Snapshot
		rf.pending = append(rf.pending, raftapi.ApplyMsg{
			SnapshotValid: true, Snapshot: s.Data, SnapshotTerm: int(s.Term), SnapshotIndex: int(s.Index),
		})
	}
	for _, e := range fx.Apply {
		rf.pending = append(rf.pending, raftapi.ApplyMsg{
			CommandValid: true, Command: rf.commands[position{e.Index, e.Term}], CommandIndex: int(e.Index),
		})
	}
	if fx.Snapshot != nil {
		for p := range rf.commands {
			if p.index <= fx.Snapshot.Index {
				delete(rf.commands, p)
			}
		}
	}
	if len(rf.pending) > 0 {
		rf.changed.Signal()
	}
	if d := rf.core.Deadline(); d < rf.timerAt { // a later deadline needs no reset, because each tick sets the timer
		rf.timerAt = d
		rf.timer.Reset(d - rf.now())
	}
	return answer
}

// deliver sends the pending messages to the apply channel. It releases rf.mu before sending, because the service may
// call Start, which needs rf.mu, before reading the next message.
func (rf *Raft) deliver(applyCh chan raftapi.ApplyMsg) {
	for {
		rf.mu.Lock()
		for len(rf.pending) == 0 && !rf.killed {
			rf.changed.Wait()
		}
		msgs := rf.pending
		rf.pending = nil
		dead := rf.killed
		rf.mu.Unlock()
		if dead {
			return
		}
		for _, m := range msgs {
			applyCh <- m
		}
	}
}

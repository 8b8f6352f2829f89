// Package raft puts go.etcd.io/raft/v3 behind the lab's interface.
package raft

import (
	"bytes"
	"encoding/binary"
	"io"
	"log"
	"math"
	"sync"
	"time"

	etcd "go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"raftlab.example/lab/labgob"
	"raftlab.example/lab/labrpc"
	"raftlab.example/lab/raftapi"
	"raftlab.example/lab/tester"
)

const guarded = false // PreVote and CheckQuorum

type Raft struct {
	mu    sync.Mutex
	peers []*labrpc.ClientEnd
	disk  *tester.Persister
	node  *etcd.RawNode
	store *etcd.MemoryStorage
	conf  pb.ConfState
	out   []raftapi.ApplyMsg
	cond  *sync.Cond
}

type Packet struct{ B []byte }
type Ack struct{ OK bool }
type saved struct {
	Hard        []byte
	Index, Term uint64
	Seq         int
	Log         [][]byte
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

// Entries and snapshots begin with the number of their command, which hides the no-ops.
func join(seq int, b []byte) []byte { return append(binary.AppendUvarint(nil, uint64(seq)), b...) }
func split(b []byte) (int, []byte)  { s, n := binary.Uvarint(b); return int(s), b[n:] }

func Make(peers []*labrpc.ClientEnd, me int, disk *tester.Persister, applyCh chan raftapi.ApplyMsg) raftapi.Raft {
	rf := &Raft{peers: peers, disk: disk, store: etcd.NewMemoryStorage()}
	rf.cond = sync.NewCond(&rf.mu)
	for p := range peers {
		rf.conf.Voters = append(rf.conf.Voters, uint64(p+1))
	}
	s, hard := saved{Index: 1, Term: 1}, pb.HardState{Term: 1, Commit: 1}
	if b := disk.ReadRaftState(); len(b) > 0 {
		must(labgob.NewDecoder(bytes.NewReader(b)).Decode(zero(&s)))
		must(hard.Unmarshal(s.Hard))
	}
	must(rf.store.ApplySnapshot(pb.Snapshot{Data: join(s.Seq, disk.ReadSnapshot()), Metadata: pb.SnapshotMetadata{Index: s.Index, Term: s.Term, ConfState: rf.conf}}))
	rf.store.SetHardState(hard)
	es := make([]pb.Entry, len(s.Log))
	for i, b := range s.Log {
		must(es[i].Unmarshal(b))
	}
	must(rf.store.Append(es))
	var err error
	rf.node, err = etcd.NewRawNode(&etcd.Config{ID: uint64(me + 1), ElectionTick: 20, HeartbeatTick: 5, Storage: rf.store, Applied: s.Index,
		MaxSizePerMsg: 1 << 20, MaxInflightMsgs: 256, PreVote: guarded, CheckQuorum: guarded, DisableProposalForwarding: true,
		Logger: &etcd.DefaultLogger{Logger: log.New(io.Discard, "", 0)}})
	must(err)
	go func() {
		for range time.Tick(20 * time.Millisecond) {
			rf.do(rf.node.Tick)
		}
	}()
	go func() {
		for {
			rf.mu.Lock()
			for len(rf.out) == 0 {
				rf.cond.Wait()
			}
			m := rf.out[0]
			rf.out = rf.out[1:]
			rf.mu.Unlock()
			applyCh <- m
		}
	}()
	return rf
}

func zero(s *saved) *saved { *s = saved{}; return s }

func (rf *Raft) entries() []pb.Entry {
	lo, _ := rf.store.FirstIndex()
	hi, _ := rf.store.LastIndex()
	es, _ := rf.store.Entries(lo, hi+1, math.MaxUint64)
	return es
}

func (rf *Raft) save() {
	hard, _, _ := rf.store.InitialState()
	snap, _ := rf.store.Snapshot()
	seq, data := split(snap.Data)
	s := saved{Index: snap.Metadata.Index, Term: snap.Metadata.Term, Seq: seq}
	s.Hard, _ = hard.Marshal()
	for _, e := range rf.entries() {
		b, _ := e.Marshal()
		s.Log = append(s.Log, b)
	}
	var b bytes.Buffer
	must(labgob.NewEncoder(&b).Encode(s))
	rf.disk.Save(b.Bytes(), data)
}

func (rf *Raft) do(f func()) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	f()
	for rf.node.HasReady() {
		rd := rf.node.Ready()
		snap := !etcd.IsEmptySnap(rd.Snapshot)
		if snap {
			must(rf.store.ApplySnapshot(rd.Snapshot))
			seq, data := split(rd.Snapshot.Data)
			rf.out = append(rf.out, raftapi.ApplyMsg{SnapshotValid: true, Snapshot: data, SnapshotIndex: seq, SnapshotTerm: int(rd.Snapshot.Metadata.Term)})
		}
		must(rf.store.Append(rd.Entries))
		if !etcd.IsEmptyHardState(rd.HardState) {
			rf.store.SetHardState(rd.HardState)
		}
		if snap || rd.MustSync {
			rf.save()
		}
		for _, m := range rd.Messages {
			rf.send(m)
		}
		for _, e := range rd.CommittedEntries {
			if len(e.Data) > 0 {
				seq, data := split(e.Data)
				var c any
				must(labgob.NewDecoder(bytes.NewReader(data)).Decode(&c))
				rf.out = append(rf.out, raftapi.ApplyMsg{CommandValid: true, Command: c, CommandIndex: seq})
			}
		}
		rf.cond.Signal()
		rf.node.Advance(rd)
	}
}

func (rf *Raft) send(m pb.Message) {
	b, _ := m.Marshal()
	if m.Type == pb.MsgSnap { // a call may take seconds to fail, and the follower is paused until then
		time.AfterFunc(300*time.Millisecond, func() { rf.do(func() { rf.node.ReportSnapshot(m.To, etcd.SnapshotFailure) }) })
	}
	go func() {
		if !rf.peers[m.To-1].Call("Raft.Step", &Packet{b}, &Ack{}) {
			rf.do(func() { rf.node.ReportUnreachable(m.To) })
		}
	}()
}

func (rf *Raft) Step(p *Packet, _ *Ack) {
	var m pb.Message
	must(m.Unmarshal(p.B))
	rf.do(func() { rf.node.Step(m) })
}

func (rf *Raft) Start(c any) (seq, term int, ok bool) {
	rf.do(func() {
		st := rf.node.BasicStatus()
		if term = int(st.Term); st.RaftState != etcd.StateLeader {
			return
		}
		snap, _ := rf.store.Snapshot()
		seq, _ = split(snap.Data)
		for _, e := range rf.entries() {
			if len(e.Data) > 0 {
				seq++
			}
		}
		seq++
		var b bytes.Buffer
		must(labgob.NewEncoder(&b).Encode(&c))
		ok = rf.node.Propose(join(seq, b.Bytes())) == nil
	})
	return
}

func (rf *Raft) GetState() (int, bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	st := rf.node.BasicStatus()
	return int(st.Term), st.RaftState == etcd.StateLeader
}

func (rf *Raft) Snapshot(seq int, data []byte) {
	rf.do(func() {
		for _, e := range rf.entries() {
			if s, _ := split(e.Data); s == seq {
				_, err := rf.store.CreateSnapshot(e.Index, &rf.conf, join(seq, data))
				must(err)
				must(rf.store.Compact(e.Index))
				rf.save()
				return
			}
		}
	})
}

func (rf *Raft) PersistBytes() int { return rf.disk.RaftStateSize() }
func (rf *Raft) Kill()             {}

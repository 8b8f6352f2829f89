package raft

import (
	"errors"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// This file tests the rules for snapshots, also of servers that join late or fall behind. The helpers are in
// rules_test.go.

func compact(t *testing.T, s *Server, data string) {
	t.Helper()
	if err := s.Compact(s.log.applied, []byte(data)); err != nil {
		t.Fatal(err)
	}
}

// A new server can compact before it knows any membership. Its snapshot must not erase the membership of a voter, even
// if an earlier release already saved it to that voter's disk.
func TestSnapshotWithoutMembers(t *testing.T) {
	newcomer, err := New(Config{ID: 4}, Disk{}, 0)
	if err != nil {
		t.Fatal(err)
	}
	give(t, newcomer, Message{Kind: AppendEntries, From: 2, Term: 1, Entries: diskOf(1, 1, 1).Entries, Commit: 2})
	compact(t, newcomer, "state")
	snapshot := newcomer.Effects().Snapshot
	if snapshot == nil || snapshot.Index != 2 {
		t.Fatalf("Compact succeeded, but the snapshot to save is %+v", snapshot)
	}

	// The receiver has a change that never committed, and that the snapshot overwrites.
	disk := diskOf(2, 1)
	disk.Entries = append(disk.Entries, Entry{2, 2, MembershipChange, encodeMembership(nil, Membership{Voters: []ID{2}})})
	receiver := boot(t, Config{}, disk)
	give(t, receiver, Message{Kind: InstallSnapshot, From: 4, Term: 3, Index: 2, LogTerm: 1,
		Members: &snapshot.Members, Data: snapshot.Data, Done: true})
	restarted := boot(t, Config{}, Disk{State: State{Term: 3}, Snapshot: *snapshot})

	want := []ID{1, 2, 3}
	if got := receiver.Snapshot().Members; !slices.Equal(got.Voters, want) {
		t.Errorf("the receiver saves the members %v", got)
	}
	for name, s := range map[string]*Server{"receiver": receiver, "restarted": restarted} {
		if !slices.Equal(s.Members().Voters, want) {
			t.Fatalf("%s: members %v", name, s.Members())
		}
		lead(t, s)
	}
}

// A new server can also receive a snapshot without members. It learns them from the entry that adds it. If it then
// restarts with today's members in its Config, it must not pass them on as the members of that old snapshot.
func TestNewcomerGetsSnapshotWithoutMembers(t *testing.T) {
	s, err := New(Config{ID: 5}, Disk{}, 0)
	if err != nil {
		t.Fatal(err)
	}
	give(t, s, Message{Kind: InstallSnapshot, From: 4, Term: 1, Index: 2, LogTerm: 1, Members: &Membership{}, Done: true})
	if s.Snapshot().Index != 2 || s.Deadline() != Never {
		t.Fatalf("want snapshot 2 and no election timer, got %+v", s.Status())
	}

	joint := Membership{Voters: []ID{3, 4, 5}, Outgoing: []ID{1, 2, 3}}
	entries := []Entry{{3, 1, MembershipChange, encodeMembership(nil, joint)}}
	give(t, s, Message{Kind: AppendEntries, From: 4, Term: 1, Index: 2, LogTerm: 1, Entries: entries})
	if !s.Status().Voter {
		t.Fatalf("the members are %v, want %v", s.Members(), joint)
	}

	disk := Disk{State: State{Term: 1}, Snapshot: s.Snapshot(), Entries: entries}
	s, err = New(Config{ID: 5, Members: Membership{Voters: joint.Voters}}, disk, 0)
	if err != nil {
		t.Fatal(err)
	}
	if !s.Members().Joint() || len(s.Snapshot().Members.Voters) > 0 {
		t.Errorf("after the restart, the members are %v, and %v in the snapshot", s.Members(), s.Snapshot().Members)
	}
}

// A follower never mixes the chunks of two leaders, and keeps its chunks when an older snapshot arrives late.
func TestChunksOfDifferentSnapshots(t *testing.T) {
	s := boot(t, Config{}, Disk{})
	for _, c := range []struct{ term, index, offset, want uint64 }{
		{term: 1, index: 9, offset: 0, want: 2},
		{term: 1, index: 5, offset: 0, want: 0},
		{term: 1, index: 9, offset: 2, want: 4},
		{term: 2, index: 9, offset: 4, want: 0},
	} {
		r := answer(t, s, Message{Kind: InstallSnapshot, From: ID(1 + c.term), Term: c.term, Index: c.index, LogTerm: 1,
			Offset: c.offset, Data: []byte("ab")})
		if r.Offset != c.want {
			t.Errorf("%+v: the follower has %d bytes", c, r.Offset)
		}
	}
}

// compactDuringTransfer returns a leader that sent server 3 a snapshot up to index 1, and then committed and compacted
// the given number of commands of 1 MiB.
func compactDuringTransfer(t *testing.T, cfg Config, commands int) *Server {
	s := boot(t, cfg, Disk{})
	lead(t, s)
	give(t, s, ack(2, s, 1))
	compact(t, s, "old")
	s.Effects()

	command := make([]byte, 1<<20)
	for range commands {
		give(t, s, ack(2, s, s.appendOwn(Command, command)))
		compact(t, s, "new")
	}
	s.Tick(s.Deadline())
	s.Effects()
	return s
}

func TestCompactionDuringTransfer(t *testing.T) {
	// Saved runs of the labs and of the playground rely on the behavior without ChunkedInstall.
	whole := Config{Off: Features{ChunkedInstall: true}}
	for _, c := range []struct {
		name      string
		cfg       Config
		commands  int
		installed bool
		wantKind  MessageKind
		wantIndex uint64
	}{
		{"a slow follower gets the entries", Config{}, 5, true, AppendEntries, 1},
		{"the backlog is limited", Config{}, 70, true, InstallSnapshot, 71},
		{"a returning follower gets the newest snapshot", Config{}, 5, false, InstallSnapshot, 6},
		{"a whole snapshot has no backlog", whole, 5, true, InstallSnapshot, 6},
		{"a whole snapshot is repeated", whole, 5, false, InstallSnapshot, 1},
	} {
		s := compactDuringTransfer(t, c.cfg, c.commands)
		m := give(t, s, Message{Kind: InstallSnapshotReply, From: 3, Term: 1, Index: 1, Round: s.round, Done: c.installed})[0]
		want := Message{To: 3, Kind: c.wantKind, Index: c.wantIndex, LogTerm: 1}
		if d := cmp.Diff(want, Message{To: m.To, Kind: m.Kind, Index: m.Index, LogTerm: m.LogTerm}); d != "" {
			t.Errorf("%s: the next message (-want +got):\n%s", c.name, d)
		}
	}
}

func TestBacklogShrinksAsFollowerCatchesUp(t *testing.T) {
	s := compactDuringTransfer(t, Config{}, 5)
	give(t, s, Message{Kind: InstallSnapshotReply, From: 3, Term: 1, Index: 1, Done: true})
	give(t, s, ack(3, s, 5))
	give(t, s, ack(2, s, propose(t, s, "x")))
	compact(t, s, "newer")
	if b := s.peer(3).backlog; b.base.Index != 5 || b.last() != 7 || b.bytes != memoryOf(b.entries) {
		t.Errorf("the backlog has %d bytes after index %d up to %d, want entries 6 and 7", b.bytes, b.base.Index, b.last())
	}

	give(t, s, ack(3, s, 7))
	if s.peer(3).backlog != nil {
		t.Error("the follower has caught up, but still has a backlog")
	}
}

// Section 7, Figure 13: a server assembles a snapshot from chunks in order. If its log matches the snapshot, it keeps
// the entries after the snapshot. It acknowledges an outdated snapshot without installing it.
func TestInstallSnapshotReceiverRules(t *testing.T) {
	members := Membership{Voters: []ID{1, 2, 3}}
	chunk := func(offset uint64, data string, done bool) Message {
		return Message{Kind: InstallSnapshot, From: 2, Term: 5, Index: 3, LogTerm: 2, Offset: offset,
			Data: []byte(data), Done: done, Members: &members}
	}

	s := boot(t, Config{}, Disk{})
	for _, c := range []struct {
		m    Message
		has  uint64 // the expected Offset of the reply: the bytes of an incomplete snapshot so far
		done bool   // the expected Done of the reply
	}{{chunk(4, "late", true), 0, false}, {chunk(0, "abcd", false), 4, false}, {chunk(0, "abcd", false), 4, false},
		{chunk(4, "", false), 4, false}, {chunk(4, "ef", true), 0, true}, {chunk(0, "abcd", false), 0, true}} {
		if r := answer(t, s, c.m); r.Offset != c.has || r.Done != c.done {
			t.Errorf("chunk at %d: has %d, done %v; want %d, %v", c.m.Offset, r.Offset, r.Done, c.has, c.done)
		}
	}
	if got := string(s.Snapshot().Data); got != "abcdef" {
		t.Errorf("the snapshot's Data = %q, want abcdef", got)
	}
	if d := cmp.Diff(Status{Commit: 3, Applied: 3}, Status{Commit: s.log.commit, Applied: s.log.applied}); d != "" {
		t.Errorf("after the snapshot (-want +got):\n%s", d)
	}

	// This log matches the snapshot at index 3, so entry 4 must be kept.
	s = boot(t, Config{}, diskOf(5, 1, 2, 2, 3))
	m := Message{Kind: InstallSnapshot, From: 2, To: 1, Term: 5, Index: 3, LogTerm: 2, Done: true, Members: &members}
	if err := s.Step(0, &m); err != nil {
		t.Fatal(err)
	}
	fx := s.Effects()
	if !fx.Restore {
		t.Error("Restore = false, want true")
	}
	if len(fx.Append) != 1 || fx.Append[0].Index != 4 {
		t.Errorf("Append = %+v, want only the entry with Index 4", fx.Append)
	}
}

// Figure 13, rule 7: the server discards a log that conflicts with the snapshot.
func TestSnapshotReplacesConflictingLog(t *testing.T) {
	members := Membership{Voters: []ID{1, 2, 3}}
	s := boot(t, Config{}, diskOf(5, 1, 1, 1, 1))
	answer(t, s, Message{Kind: InstallSnapshot, From: 2, Term: 5, Index: 3, LogTerm: 2, Done: true, Members: &members})
	if st := s.Status(); st.First != 4 || st.Last != 3 {
		t.Errorf("log %d..%d, want it empty after 3", st.First, st.Last)
	}
}

// Section 7: if a follower needs entries that were compacted, the leader sends it the snapshot in chunks. If a chunk
// is lost, the reply to the next heartbeat reveals that, and the leader sends the chunk again.
func TestLeaderSendsSnapshotInChunks(t *testing.T) {
	s := boot(t, Config{MaxChunkBytes: 4}, Disk{})
	lead(t, s)
	give(t, s, ack(2, s, 1))
	if err := s.Compact(1, []byte("abcdef")); err != nil {
		t.Fatal(err)
	}
	if err := s.Compact(1, nil); !errors.Is(err, ErrNotApplied) {
		t.Errorf("a second snapshot up to 1: %v", err)
	}

	// The function `only` returns the first message to server 3.
	only := func(out []Message) Message {
		t.Helper()
		for _, m := range out {
			if m.To == 3 {
				return m
			}
		}
		t.Fatalf("no message to server 3 in %+v", out)
		return Message{}
	}
	reply := func(offset uint64, done bool) Message {
		return Message{Kind: InstallSnapshotReply, From: 3, Term: s.term, Index: 1, LogTerm: 1,
			Offset: offset, Done: done, Round: s.round}
	}

	s.peer(3).next = 1 // as if server 3 had reported an empty log
	m := only(s.Effects().Messages)
	first := Message{Kind: InstallSnapshot, Data: []byte("abcd"), Done: false}
	if d := cmp.Diff(first, Message{Kind: m.Kind, Data: m.Data, Done: m.Done}); d != "" {
		t.Fatalf("the first chunk (-want +got):\n%s", d)
	}

	// The first chunk is lost, so server 3 answers the next heartbeat with the offset 0.
	s.Tick(s.Deadline())
	m = only(s.Effects().Messages)
	if len(m.Data) != 0 || m.Done {
		t.Errorf("heartbeat: %+v", m)
	}
	m = only(give(t, s, reply(0, false)))
	if string(m.Data) != "abcd" {
		t.Errorf("lost chunk: %+v", m)
	}

	m = only(give(t, s, reply(4, false)))
	if d := cmp.Diff(Message{Data: []byte("ef"), Done: true}, Message{Data: m.Data, Done: m.Done}); d != "" {
		t.Errorf("the last chunk (-want +got):\n%s", d)
	}
	if m.Members == nil {
		t.Error("the last chunk has Members = nil, want the snapshot's members")
	}

	give(t, s, reply(0, true))
	type progress struct {
		Sending, Streaming bool
		Match              uint64
	}
	p := s.peer(3)
	if d := cmp.Diff(progress{Streaming: true, Match: 1}, progress{p.sending != nil, p.streaming, p.match}); d != "" {
		t.Errorf("server 3 after the snapshot (-want +got):\n%s", d)
	}
}

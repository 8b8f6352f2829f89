package raft

import "testing"

// Callers compare two values of Status with ==, so it must not get a slice or a map.
var _ = Status{} == Status{}

func wantMatch(t *testing.T, s *Server, id ID, want uint64) {
	t.Helper()
	if got, ok := s.MatchIndex(id); !ok || got != want {
		t.Fatalf("MatchIndex(%d) = %d, %v, want %d, true", id, got, ok, want)
	}
}

func wantNoMatch(t *testing.T, s *Server, ids ...ID) {
	t.Helper()
	for _, id := range ids {
		if got, ok := s.MatchIndex(id); ok || got != 0 {
			t.Fatalf("MatchIndex(%d) = %d, %v, want 0, false", id, got, ok)
		}
	}
}

// leaderAt3 returns the leader of the servers 1, 2 and 3. All of them have its log, which ends at index 3.
func leaderAt3(t *testing.T, cfg Config) *Server {
	t.Helper()
	s := boot(t, cfg, diskOf(1, 1, 1))
	lead(t, s)
	give(t, s, ack(2, s, 3))
	give(t, s, ack(3, s, 3))
	return s
}

func changeMembers(t *testing.T, s *Server, voters, learners []ID) {
	t.Helper()
	if err := s.ChangeMembership(s.now, voters, learners); err != nil {
		t.Fatal(err)
	}
	s.Effects()
}

func TestMatchIndexCountsOnlyAcknowledgedEntries(t *testing.T) {
	s := leaderAt3(t, Config{})
	propose(t, s, "x")
	s.Effects()
	give(t, s, ack(2, s, 4))
	wantMatch(t, s, 1, 4)
	wantMatch(t, s, 2, 4)
	wantMatch(t, s, 3, 3)
	wantNoMatch(t, s, None, 4)
}

func TestOnlyLeaderKnowsMatchIndex(t *testing.T) {
	s := boot(t, Config{}, Disk{})
	wantNoMatch(t, s, 1, 2, 3)
	s.Tick(s.Deadline())
	wantNoMatch(t, s, 1, 2, 3)

	s = leaderAt3(t, Config{})
	give(t, s, Message{Kind: AppendEntriesReply, From: 2, Term: 9})
	wantNoMatch(t, s, 1, 2, 3)

	// The acknowledgments of an earlier term do not count.
	lead(t, s)
	wantMatch(t, s, 2, 0)
}

func TestMatchIndexOfLearner(t *testing.T) {
	s := leaderAt3(t, Config{})
	changeMembers(t, s, []ID{1, 2, 3}, []ID{4})
	wantMatch(t, s, 4, 0)
	give(t, s, Message{Kind: AppendEntriesReply, From: 4, Term: s.term, Reject: true, Index: 4})
	wantMatch(t, s, 4, 0)
	for _, index := range []uint64{2, 4} {
		give(t, s, ack(4, s, index))
		wantMatch(t, s, 4, index)
	}

	give(t, s, ack(2, s, 4))
	changeMembers(t, s, []ID{1, 2, 3, 4}, nil)
	wantMatch(t, s, 4, 4)
}

func TestMatchIndexWaitsForWholeSnapshot(t *testing.T) {
	s := leaderAt3(t, Config{MaxChunkBytes: 2})
	if err := s.Compact(3, []byte("abcd")); err != nil {
		t.Fatal(err)
	}
	changeMembers(t, s, []ID{1, 2, 3}, []ID{4})
	give(t, s, Message{Kind: AppendEntriesReply, From: 4, Term: s.term, Reject: true, Index: 4})
	wantMatch(t, s, 4, 0)

	give(t, s, Message{Kind: InstallSnapshotReply, From: 4, Term: s.term, Index: 3, Offset: 2})
	wantMatch(t, s, 4, 0)

	give(t, s, Message{Kind: InstallSnapshotReply, From: 4, Term: s.term, Index: 3, Done: true})
	wantMatch(t, s, 4, 3)
}

func TestRemovedServerHasNoMatchIndex(t *testing.T) {
	s := leaderAt3(t, Config{})
	changeMembers(t, s, []ID{1, 2}, nil)
	wantMatch(t, s, 3, 3) // still a member of C_old,new
	give(t, s, ack(2, s, 4))
	wantNoMatch(t, s, 3)

	// A leader that removes itself leads until C_new is committed.
	give(t, s, ack(2, s, 5))
	changeMembers(t, s, []ID{2}, nil)
	give(t, s, ack(2, s, 6))
	wantNoMatch(t, s, 1)
	wantMatch(t, s, 2, 6)
	give(t, s, ack(2, s, 7))
	wantNoMatch(t, s, 1, 2)
}

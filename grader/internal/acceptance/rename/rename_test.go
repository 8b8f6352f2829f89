package rename

import (
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/internal/dev/testkit"
)

// server is a template for the input and the expected outputs. Each name that should change has three versions between
// « and »: the original name, the meaningless replacement, and the misleading replacement.
const server = `package raft

import (
	"slices"

	"6.5840/labrpc"
	"6.5840/raftapi"
)

type Raft struct {
	Term int
	peer *labrpc.ClientEnd
}

type «RequestVoteArgs T2 AppendEntriesArgs» struct{ «Term F3 LastLogTerm», «LastLogTerm F4 Term» int }
type «RequestVoteReply T5 AppendEntriesReply» struct{ «VoteGranted F6 Success», «late f7 term» bool }
type «AppendEntriesArgs T9 RequestVoteArgs» struct {
	«Header T10 RequestVoteReply»
	«Entries F12 Data» []«LogEntry T13 Snapshot»
}
type «Header T10 RequestVoteReply» struct{ «Epoch F11 Term» int }
type «LogEntry T13 Snapshot» struct {
	«Term F3 LastLogTerm» int
	«Command F14 Index» any
}

// RequestVote stays in this comment.
func (rf *Raft) «RequestVote M1 AppendEntries»(args *«RequestVoteArgs T2 AppendEntriesArgs», reply *«RequestVoteReply T5 AppendEntriesReply») {
	reply.«VoteGranted F6 Success» = args.«Term F3 LastLogTerm» > rf.Term
	rf.peer.Call("Raft.«RequestVote M1 AppendEntries»", &«RequestVoteArgs T2 AppendEntriesArgs»{«LastLogTerm F4 Term»: 1}, reply)
}

func (rf *Raft) «Sync M8 RequestVote»(args *«AppendEntriesArgs T9 RequestVoteArgs», reply *int) {
	*reply = args.«Epoch F11 Term» + args.«Header T10 RequestVoteReply».«Epoch F11 Term»
	_ = raftapi.ApplyMsg{Command: slices.Clone(args.«Entries F12 Data»)[0].«Command F14 Index»}
	rf.peer.Call("Raft."+"«Sync M8 RequestVote»", args, reply)
}

func (rf *Raft) Snapshot(index int, snapshot []byte) {}
`

// version expands the template above. n selects the names: 0 for original, 1 for meaningless and 2 for misleading.
func version(n int) string {
	parts := strings.Split(server, "«")
	for i, part := range parts[1:] {
		names, rest, _ := strings.Cut(part, "»")
		parts[i+1] = strings.Fields(names)[n] + rest
	}
	return strings.Join(parts, "")
}

func TestServer(t *testing.T) {
	testkit.DependOn(t, "labs/kit")
	const other = "package kv\n\ntype RequestVoteArgs struct{ Term int }\n"
	files := fstest.MapFS{"src/raft1/raft.go": {Data: []byte(version(0))}, "src/kv/kv.go": {Data: []byte(other)}}
	for i, style := range []Style{Meaningless, Misleading} {
		got, err := Server(files, style)
		if err != nil {
			t.Fatal(err)
		}
		if d := cmp.Diff(version(i+1), string(got["src/raft1/raft.go"].Data)); d != "" {
			t.Errorf("%s (- want, + got):\n%s", style, d)
		}
		if text := string(got["src/kv/kv.go"].Data); text != other {
			t.Errorf("%s: another package has changed:\n%s", style, text)
		}
	}
}

func TestServerRefusesWhatItCannotRename(t *testing.T) {
	testkit.DependOn(t, "labs/kit")
	const handler = "\ntype Raft struct{}\ntype Args struct{ Term int }\nfunc (*Raft) Vote(a, b *Args) {}\n"
	for _, c := range []struct{ code, want string }{
		{"type Raft struct{}", "no RPC handlers"},
		{"var _ = missing" + handler, "undefined: missing"},
		{`import "example.com/other"; var _ = other.Status().Term` + handler, "can't tell what Term refers to"},
		{"func f() any { type T2 struct{}; var _ T2; return Args{} }" + handler, "Args refers to something else"},
	} {
		_, err := Server(fstest.MapFS{"raft/raft.go": {Data: []byte("package raft\n" + c.code)}}, Meaningless)
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s\ngot the error %v, want %q", c.code, err, c.want)
		}
	}
}

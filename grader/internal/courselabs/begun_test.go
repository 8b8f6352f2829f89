package courselabs

import (
	"maps"
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/submission"
)

// These checkouts have the shape of the course's untouched files, including the parts that the course has written.
var (
	untouched2022 = map[string]string{
		"raft/raft.go": `package raft; type Persister struct{}; func Make() { go tick() }; func (rf *Raft) Snapshot() {}
			func (rf *Raft) GetState() (int, bool) { var term int; return term, false }`,
		"kvraft/client.go": `package kvraft; func (ck *Clerk) Get() string { return "" }
			func (ck *Clerk) Put() { ck.PutAppend() }`,
		"kvraft/test_test.go":   `package kvraft; func (l *opLog) Append() { l.n += 1 }`,
		"shardctrler/client.go": `package shardctrler; func (ck *Clerk) Query() { for !ck.server.Call() {} }`,
		"shardctrler/server.go": `package shardctrler; func (sc *ShardCtrler) Query() {}`,
		"shardkv/client.go":     `package shardkv; func (ck *Clerk) Get() { for !ck.server.Call() {} }`,
		"shardkv/server.go":     `package shardkv; func StartServer() { kv.rf = raft.Make() }`,
	}
	untouched2025 = map[string]string{
		"raft1/raft.go":         `package raft; import "6.5840/tester1"; func Make() {}; func (rf *Raft) Kill() {}`,
		"raft1/server.go":       `package raft; func (rs *server) GetState() { rs.raft.GetState() }`,
		"kvsrv1/server.go":      `package kvsrv; import "6.5840/tester1"; func (kv *KVServer) Get() {}`,
		"kvsrv1/rpc/rpc.go":     `package rpc`,
		"kvsrv1/lock/lock.go":   `package lock; import "6.5840/kvtest1"; func (lk *Lock) Acquire() {}`,
		"kvraft1/server.go":     `package kvraft; func (kv *KVServer) DoOp() any { return nil }`,
		"kvraft1/rsm/rsm.go":    `package rsm; func (r *RSM) Submit() { r.mu.Lock(); defer r.mu.Unlock() }`,
		"kvraft1/rsm/server.go": `package rsm; func (rs *server) Submit() { rs.rsm.Submit() }`,
	}
)

func TestLastBegunLab(t *testing.T) {
	builtins, err := Builtins()
	if err != nil {
		t.Fatal(err)
	}
	var all []*grader.Lab
	for _, b := range builtins {
		all = append(all, b.Open())
	}

	written := map[string]string{
		"raft":        `func (rf *Raft) RequestVote() { rf.votedFor = 1 }`,
		"kvsrv":       `func (ck *Clerk) Get() { ck.call() }`,
		"lock":        `func (lk *Lock) Release() { lk.ck.Put() }`,
		"kvraft":      `func StartKVServer() { go apply() }`,
		"rsm":         `func (r *RSM) Submit() { r.rf.Start() }`,
		"shardctrler": `func (sc *ShardCtrler) Join() { if true {} }`,
		"shardkv":     `func (`,
	}
	for _, test := range []struct {
		checkout      map[string]string
		folders, want string
	}{
		{untouched2022, "", ""},
		{untouched2022, "raft", "raft"},
		{untouched2022, "raft kvraft", "kvraft"},
		{untouched2022, "raft kvraft shardctrler", "shardkv"},
		{untouched2022, "raft shardkv", "shardkv"},
		{untouched2025, "", ""},
		{untouched2025, "kvsrv1", "kvsrv"},
		{untouched2025, "kvsrv1 kvsrv1/lock", "kvlock"},
		{untouched2025, "kvsrv1 kvsrv1/lock raft1", "raft"},
		{untouched2025, "kvsrv1 raft1 kvraft1/rsm", "kvraft"},
	} {
		code := maps.Clone(test.checkout)
		for folder := range strings.FieldsSeq(test.folders) {
			pkg := strings.TrimSuffix(folder[strings.LastIndex(folder, "/")+1:], "1")
			code[folder+"/mine.go"] = "package " + pkg + "\n" + written[pkg]
		}
		files := fstest.MapFS{"src/go.mod": {Data: []byte("module 6.5840")}}
		for name, text := range code {
			files["src/"+name] = &fstest.MapFile{Data: []byte("// A note.\r\n" + strings.ReplaceAll(text, "\n", "\r\n"))}
		}

		// The website and the command must agree.
		contents, err := List(files, all)
		if err != nil {
			t.Fatal(err)
		}
		if contents.LastBegun != test.want {
			t.Errorf("%s with code in %q: List has %q, want %q", contents.Year, test.folders, contents.LastBegun, test.want)
		}

		dir := t.TempDir()
		if err := os.CopyFS(dir, files); err != nil {
			t.Fatal(err)
		}
		got := ""
		if l := openSubmission(builtins, submission.Source{Dir: dir}).LastBegun(); l != nil {
			got = l.Name
		}
		if got != test.want {
			t.Errorf("%s with code in %q: got %q, want %q", contents.Year, test.folders, got, test.want)
		}
	}
}

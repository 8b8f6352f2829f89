package diagnosis

// These tests check that no code is called missing in programs that are merely unusual. Each has a counterpart in which
// the code is really missing. The programs are only parsed, so they need not compile.

import (
	"fmt"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader/explain/internal/timeline"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/dev/golden"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/source/callgraph"
	"github.com/raftlab/raftlab/labs/kit/labgob"
)

// failedRun returns a run of three servers without events. A source in package main is the lab's adapter.
func failedRun(broken check.Property, sources ...string) *FailedRun {
	s := Setting{Violation: &check.Violation{Property: broken, Server: -1}, Timeline: timeline.New(3, 1), Servers: 3}
	for i, source := range sources {
		if strings.HasPrefix(source, "package main") {
			s.Adapter = []byte(source)
		} else {
			s.Files = append(s.Files, callgraph.File{Path: fmt.Sprint(i, ".go"), Data: []byte(source)})
		}
	}
	return NewFailedRun(s)
}

// checkMissing checks that the sentence about missing code is the one in testdata/missing/WANT.txt, or that there is
// none if `want` is empty.
func checkMissing(t *testing.T, r *FailedRun, want string) {
	t.Helper()
	switch c := r.Unwritten(); {
	case (c == nil) != (want == ""):
		t.Errorf("got the cause %+v, want %q", c, want)
	case c != nil:
		golden.Check(t, "testdata/missing/"+want+".txt", c.What.En+"\n"+c.What.Zh+"\n")
	}
}

// sketchedRaft has a trace of every feature up to applying.
const sketchedRaft = `package raft
type VoteArgs struct{ Term int }
type VoteReply struct{ Term int; Granted bool }
type AppendArgs struct{ Term int; Entries []Entry }
func Make(applyCh chan ApplyMsg) *Raft { go rf.elect(); go rf.apply(); return rf }
func (rf *Raft) GetState() (int, bool) { return rf.term, rf.leads }
func (rf *Raft) Start(command any) { rf.add(command) }
func (rf *Raft) RequestVote(args *VoteArgs, reply *VoteReply) { reply.Granted = rf.free }
func (rf *Raft) AppendEntries(args *AppendArgs, reply *AppendReply) { rf.add(args.Entries) }
func (rf *Raft) elect() {
	peer.Call("Raft.RequestVote", &VoteArgs{}, &reply)
	if reply.Granted { rf.role = "leader"; rf.lead() }
}
func (rf *Raft) lead() { peer.Call("Raft.AppendEntries", &AppendArgs{Entries: rf.log}, &reply) }
func (rf *Raft) apply() { rf.applyCh <- ApplyMsg{} }
`

const otherAdapter = `package main
func (s server) Start(command any) { s.rf.PutCommand(command) }
func main() { serve(server{raft.NewPeer(applyCh)}) }
`

// Stages that a run of Raft can reach.
var (
	silent = func(*FailedRun) {}
	asking = func(r *FailedRun) {
		r.Seen = timeline.Elections
		r.Routes = []timeline.Route{{Method: "Raft.RequestVote"}}
	}
	elected = func(r *FailedRun) {
		asking(r)
		r.Seen |= timeline.Voting
	}
	replicating = func(r *FailedRun) {
		elected(r)
		r.Seen |= timeline.Commands
		r.Started = true
		r.Routes = append(r.Routes, timeline.Route{Method: "Raft.AppendEntries"})
	}
)

func TestMissingCodeInRaft(t *testing.T) {
	const (
		noEntries = "Entries: rf.log|"
		noCount   = "if reply.Granted|if rf.won"
		noLead    = "; rf.lead()|"
		otherRPCs = `Call("Raft.RequestVote"|Send("Node.Vote"|Call("Raft.AppendEntries"|Send("Node.Append"`
		renamed   = "Make|NewPeer|Start|PutCommand|ApplyMsg|ApplyCommand"
	)
	alsoSends := func(stage func(*FailedRun), method string) func(*FailedRun) {
		return func(r *FailedRun) {
			stage(r)
			r.Routes = append(r.Routes, timeline.Route{Method: method})
		}
	}

	for _, c := range []struct {
		name    string
		edits   string // pairs of old and new text, separated by |
		added   string // more declarations
		adapter string
		stage   func(*FailedRun)
		want    string
	}{
		{name: "complete", stage: replicating},
		{name: "other names", edits: renamed, adapter: otherAdapter, stage: replicating},
		{name: "other names, no leader", edits: renamed, adapter: otherAdapter, stage: asking},
		{name: "other names, no adapter", edits: renamed, stage: replicating},
		{name: "other names, no entries", edits: renamed + "|" + noEntries, adapter: otherAdapter, stage: replicating,
			want: "entries"},
		{name: "other names, no elections", edits: renamed + "|go rf.elect();|", adapter: otherAdapter, stage: silent,
			want: "elections"},
		{name: "other names, no command", edits: renamed + "|rf.add(command)|", adapter: otherAdapter, stage: replicating,
			want: "append"},
		{name: "other names, no applier", edits: renamed + "|go rf.apply();|", adapter: otherAdapter, stage: replicating,
			want: "applier"},
		{name: "the adapter starts the loop", edits: renamed + "|go rf.elect();|", added: "func (rf *Raft) Run() { rf.elect() }",
			adapter: strings.Replace(otherAdapter, "serve(", "go rf.Run(); serve(", 1), stage: silent},

		{name: "the adapter calls another function too", edits: "func Make|func Defaults() Config {}\nfunc NewPeer|go rf.elect();|",
			adapter: strings.Replace(otherAdapter, "applyCh", "raft.Defaults()", 1), stage: silent, want: "elections"},
		{name: "two constructors", edits: renamed + "|go rf.elect();|", added: "func Restore() *Raft {}",
			adapter: strings.Replace(otherAdapter, "applyCh", "raft.Restore()", 1), stage: silent},
		{name: "another RPC library", edits: renamed + "|" + otherRPCs, adapter: otherAdapter, stage: silent},
		{name: "another RPC library, no code", edits: renamed + "|" + otherRPCs + "|go rf.elect(); go rf.apply();|go rf.loop();",
			added: "func (rf *Raft) loop() {}", adapter: otherAdapter, stage: silent, want: "elections"},

		{name: "computed name of an RPC", edits: `"Raft.RequestVote"|"Raft." + method`, stage: silent,
			added: `func (rf *Raft) unused() { peer.Call("Raft.RequestVote") }`},

		{name: "no counting", edits: noCount, stage: asking, want: "counting"},
		{name: "no counting, but a name like a field", edits: "if reply.Granted|if Id > 0|Granted bool|Granted bool; Id int",
			stage: asking, want: "counting"},
		{name: "vote as a status", edits: "if reply.Granted|if reply.Status == yes|Granted bool|Granted bool; Status int", stage: asking},
		{name: "vote as a request", edits: noCount, stage: alsoSends(asking, "Raft.Tally"),
			added: "func (rf *Raft) Tally(args *VoteReply, _ *Empty) { rf.won = args.Granted }"},

		{name: "no heartbeats", edits: noLead, stage: elected, want: "heartbeats"},
		{name: "one RPC for everything", edits: noLead, stage: func(r *FailedRun) { elected(r); r.LeaderRepeats = true }},

		{name: "no entries, but a name", edits: noEntries + "|Entries []Entry|From string", stage: replicating,
			want: "entries"},
		{name: "entries in another RPC", edits: "rf.add(args.Entries)|rf.wait()", stage: alsoSends(replicating, "Raft.Store"),
			added: "func (rf *Raft) Store(args *AppendArgs, _ *Empty) { rf.add(args.Entries) }"},
	} {
		t.Run(c.name, func(t *testing.T) {
			source := sketchedRaft
			if c.edits != "" {
				source = strings.NewReplacer(strings.Split(c.edits, "|")...).Replace(source)
			}
			r := failedRun(check.Agreement, source+c.added, c.adapter)
			c.stage(r)
			checkMissing(t, r, c.want)
		})
	}
}

func TestMissingPersistenceWithAnAdapter(t *testing.T) {
	for _, c := range []struct {
		parameter, argument string
		seen                timeline.Parts
		want                string
	}{
		{"p *tester.Persister", "e.Persister()", 0, "save"},
		{"p *tester.Persister", "e.Persister()", timeline.Persistence, "restore"},
		{"s Storage", "storage{e.Persister()}", 0, ""},
		{"p *Persister", "openDisk()", timeline.Persistence, ""},
	} {
		r := failedRun(check.DurableTerm, strings.Replace(sketchedRaft, "Make(", "Make("+c.parameter+", ", 1),
			"package main\nfunc main() { serve(raft.Make("+c.argument+", applyCh)) }")
		replicating(r)
		r.Seen |= c.seen
		r.Restarted = true
		checkMissing(t, r, c.want)
	}
}

func TestOnlyARoleIsLabeledAsBecomingLeader(t *testing.T) {
	for statement, want := range map[string]bool{
		`rf.role = "leader"`: true, "rf.role = Leader": true, "rf.hint = args.Leader": false, "rf.hint = leader": false,
	} {
		source := strings.Replace(sketchedRaft, `rf.role = "leader"; rf.lead()`, statement, 1)
		r := failedRun(check.Agreement, source+"const Leader = 2")
		elected(r)
		if got := r.Unwritten().Lines[0].Role.En == "becomes the leader"; got != want {
			t.Errorf("%s: labeled is %t", statement, got)
		}
	}
}

func TestMissingSnapshotTransfer(t *testing.T) {
	for _, c := range []struct{ old, new, want string }{
		{"", "", "snapshot-transfer"},
		{`"Raft.`, `service + ".`, ""},
		{"rf.add(args.Entries)", "rf.add(args.Entries); rf.InstallSnapshot(args.Data)", ""},
	} {
		r := failedRun(check.Recovery, strings.ReplaceAll(sketchedRaft, c.old, c.new))
		replicating(r)
		r.Compacted, r.LeftBehind = true, true
		checkMissing(t, r, c.want)
	}
}

func TestMissingSnapshotTransferExplainsOnlyItsOwnPanic(t *testing.T) {
	for _, c := range []struct{ panic, function, want string }{
		{"index out of range [-1]", "lead", "snapshot-transfer"},
		{"slice bounds out of range [-2:]", "lead.func1", "snapshot-transfer"},
		{"index out of range [-1]", "elect", "snapshot-transfer"}, // calls lead
		{"index out of range [11] with length 3", "lead", ""},
		{"index out of range [-1]", "apply", ""},
		{"index out of range [-1]", "AppendEntries", ""},
	} {
		r := failedRun(check.NoPanic, sketchedRaft)
		replicating(r)
		r.Compacted, r.LeftBehind = true, true
		r.Violation.Found.En = "panic: runtime error: " + c.panic
		r.Violation.Stack = "goroutine 7 [running]:\nlab/raft.(*Raft)." + c.function + "(0x1)\n\t0.go:1\n"
		checkMissing(t, r, c.want)
	}
}

func TestAClerkThatRetriesWithoutALoop(t *testing.T) {
	for body, want := range map[string]string{
		"ck.end.Call()":                             "retry",
		"ck.send()":                                 "retry",
		"if !ck.end.Call() { ck.end.Call() }":       "",
		"if !ck.send() { ck.send() }":               "",
		"try := func() { ck.send() }; try(); try()": "",
		"defer func() { ck.n++ }(); ck.send()":      "retry",
	} {
		t.Run(body, func(t *testing.T) {
			r := failedRun(check.Linearizability, `package kvsrv
				func (ck *Clerk) send() bool { return ck.end.Call() }
				func (ck *Clerk) Put() {`+body+`}`)
			r.Service, r.Servers = true, 1
			r.Operations = []*operation{{Name: "Put", Tries: []*timeline.Try{{Method: "KVServer.Put"}}}}
			checkMissing(t, r, want)
		})
	}
}

// calledService returns a run in which a client has sent a Get to a replicated service.
func calledService(broken check.Property, sources ...string) *FailedRun {
	r := failedRun(broken, sources...)
	r.Service, r.Clients = true, 1
	r.Routes = []timeline.Route{{Method: "KV.Get", From: timeline.Clients, To: 1}}
	return r
}

func TestAServiceThatReachesRaftInItsOwnWay(t *testing.T) {
	const (
		handler = "\nfunc (kv *KV) Get(args *Args, reply *Reply) { kv.log.Propose(args) }"
		reader  = "\nfunc StartServer() { use(m.Command) }"
		library = "\nfunc (l *Log) Propose(op any) { l.rf.Start(op); use((<-l.done).Command) }"
	)
	for name, c := range map[string]struct {
		sources []string
		want    string
	}{
		"not at all":       {[]string{"package kvraft" + handler}, "start"},
		"own package rsm":  {[]string{"package kvraft" + handler, "package rsm" + library}, ""},
		"on top of kvraft": {[]string{"package shardkv" + handler, "package shardctrler" + reader, "package kvraft" + library}, ""},
		"method of Raft":   {[]string{"package kvraft" + handler + reader, "package raft\nfunc (rf *Raft) Propose(op any) {}"}, ""},
	} {
		t.Run(name, func(t *testing.T) { checkMissing(t, calledService(check.Linearizability, c.sources...), c.want) })
	}
}

func TestGroupsThatMoveShardsThroughAClerk(t *testing.T) {
	for body, want := range map[string]string{"": "shard-transfer", "kv.ck.Fetch()": ""} {
		r := failedRun(check.Linearizability, "package shardctrler\nfunc StartServer() {}", `package shardkv
			func (ck *Clerk) Put() { ck.end.Call() }
			func (ck *Clerk) Fetch() { ck.end.Call() }
			func StartServer() { kv.ctrler.Query(); use(Put); `+body+`}`)
		r.Service = true
		r.Operations = []*operation{{Name: "Join"}, {Name: "Put", Begin: 1}, {Name: "Join", Begin: 2}}
		checkMissing(t, r, want)
	}
}

func TestAControllerWithItsOwnRPCForAPhase(t *testing.T) {
	for method, want := range map[string]string{"KV.FreezeShard": "install-shard", "KV.Receive": ""} {
		r := failedRun(check.Linearizability,
			"package shardctrler\nfunc (c *Ctrler) ChangeConfigTo() { shardgrp.Move(); c.Put() }",
			"package shardgrp\nfunc (ck *Clerk) InstallShard() {}")
		r.Operations = []*operation{{Name: "InitConfig"}, {Name: "ChangeConfigTo", Tries: []*timeline.Try{
			{Method: "KV.FreezeShard", Group: 1}, {Method: method, Group: 2},
		}}}
		r.Service = true
		checkMissing(t, r, want)
	}
}

// A clerk that never accepts a reply makes Raft do the work, and fills its log.
func TestEndlessRetriesAreBlamedOnTheClerk(t *testing.T) {
	const minFlood = 30
	for _, c := range []struct {
		answers int
		err     string
		floods  bool
	}{
		{2, "OK", false}, {minFlood, "OK", true}, {minFlood, "ErrVersion", true},
		// A leader that is cut off from the majority gives these replies.
		{minFlood, "ErrWrongLeader", false}, {minFlood, "ErrTimeout", false},
	} {
		answers, floods := c.answers, c.floods
		data, err := labgob.Marshal(struct{ Err string }{c.err})
		if err != nil {
			t.Fatal(err)
		}

		events := timeline.New(3, 1)
		watch := func(rec sim.Record) { events.Watch(&rec) }
		watch(sim.Record{Kind: sim.RecObserve, Status: &sim.Status{Term: 1, Role: sim.Leader}})
		watch(sim.Record{Kind: sim.RecInvoke, Peer: 3, ID: 1, Data: []byte(`Put("k", "v", 0)`)})
		for i := range uint64(answers) {
			request, reply := 2*i+2, 2*i+3
			watch(sim.Record{Kind: sim.RecSend, Node: 3, ID: request, Term: uint64(sim.MsgCall), Name: "KV.Put"})
			watch(sim.Record{Kind: sim.RecReceive, ID: request})
			watch(sim.Record{Kind: sim.RecSend, Peer: 3, ID: reply, Call: request, Term: uint64(sim.MsgReply), Name: "KV.Put", Data: data})
			watch(sim.Record{Kind: sim.RecReceive, Node: 3, ID: reply})
		}
		v := &check.Violation{Property: check.Work, Server: -1}
		if stall := events.StallBehind(v, timeline.NewMessages(nil)); stall != nil {
			v = stall
		}
		r := NewFailedRun(Setting{
			Violation: v, Timeline: events, Messages: timeline.NewMessages(nil),
			Servers: 3, Clients: 1, Service: true, Snapshots: true,
			Files: []callgraph.File{{Data: []byte("package kvraft\nfunc StartKVServer() { rf.Start(m.Command) }")}},
		})

		checkMissing(t, r, either(floods, "", "snapshots"))
		x := events.Explain(v, r.Messages, nil)
		if strings.Contains(x.Conclusion.En, fmt.Sprint(minFlood)) != floods {
			t.Errorf("%d times %s: got %q with the hints %v", answers, c.err, x.Conclusion.En, x.Advice)
		}
	}
}

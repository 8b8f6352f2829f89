package acceptance

// This file tests the diagnosis of unfinished programs. If a feature isn't written yet, the report must name the
// feature and the function to edit, with a hint that starts with "Write this next".

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/labs"
)

// withBody replaces the body of a method, such as "Clerk.Get". `folder` is the name of the package's directory, such
// as "kvsrv1". The old method stays in the file under the name _, so that no import becomes unused.
func (s source) withBody(folder, method, body string) source {
	receiver, name, _ := strings.Cut(method, ".")
	head := regexp.MustCompile(`(?m)^(func \(\w+ \*` + receiver + `\) )` + name + `(\(.*? \{)`)
	return func(t *testing.T) fs.FS {
		files := overlay(t, s(t))
		for file, f := range files {
			if path.Base(path.Dir(file)) == folder && head.Match(f.Data) {
				f.Data = head.ReplaceAll(f.Data, []byte("${1}"+name+"$2\n"+body+"\n}\n\n${1}_$2"))
				return files
			}
		}
		t.Fatalf("%s has no method %s", folder, method)
		return nil
	}
}

// skeleton returns the starter code that "grade init" writes for a lab.
func skeleton(lab string) source {
	return func(t *testing.T) fs.FS {
		files, err := labs.Skeleton(labNamed(t, lab).Files())
		if err != nil {
			t.Fatal(err)
		}
		return files
	}
}

// freshRaft returns a copy of MIT's repository in which the student hasn't written any code yet.
func freshRaft(year string) source {
	return func(t *testing.T) fs.FS {
		archive, err := txtar.ParseFile("testdata/fresh/" + year + ".txtar")
		if err != nil {
			t.Fatal(err)
		}
		files, err := txtar.FS(archive)
		if err != nil {
			t.Fatal(err)
		}
		return files
	}
}

// freshService returns a copy of MIT's repository with a correct Raft, in which the key/value service isn't written
// yet.
func freshService(year string) source {
	return func(t *testing.T) fs.FS { return os.DirFS(withService(t, year, "fresh-"+year).writeSolution(t)) }
}

func fromProgram(program string) source {
	return func(t *testing.T) fs.FS { return programNamed(t, program) }
}

// A diagnosisCase is a program that fails a test, together with the expected explanation.
type diagnosisCase struct {
	name string
	run  string // "LAB PART/TEST", or "LAB PART/TEST reference" to use the reference Raft
	// function is the name of a function that the report must point at. If it is empty, the reported source lines
	// aren't checked.
	function string
	// wantText is a regular expression for the failure's message, conclusion and first hint, joined by spaces.
	wantText string
	files    source
}

// maxSeedsTried limits the search for a failing seed. Most programs fail with the first seed.
const maxSeedsTried = 12

// check finds a failing run of the program, checks its explanation, and returns the failed test.
func (d diagnosisCase) check(t *testing.T) *grader.TestResult {
	words := strings.Fields(d.run)
	s := setup{Dir: ".", Files: d.files(t), Lab: labNamed(t, words[0]).Files(), OnReference: len(words) > 2}
	p := s.mustBuild(t)

	var res *grader.Result
	for seed := uint64(1); res == nil || firstFailed(res) == nil; seed++ {
		if seed > maxSeedsTried {
			t.Fatal("the test passes")
		}
		res = mustGrade(t, p, grader.Spec{Match: regexp.MustCompile("^" + words[1] + "$"), Seed: seed, Seeds: 1})
	}

	failed := firstFailed(res)
	for _, wrong := range checkStatements(t, p, failed) {
		t.Error(wrong)
	}

	o := explain.Options{Causes: true}
	if !s.OnReference {
		s.OnReference = true
		o.OnReference = func() (*grader.Program, error) { return s.build(t) }
	}
	if err := explain.Failures(t.Context(), p, res, o); err != nil {
		t.Fatal(err)
	}
	var shown strings.Builder
	report.New(&shown, report.Options{Hints: 1, Width: 160}).Brief(failed)
	t.Log(&shown)

	f := failed.Failure
	checkCauses(t, p, failed, f.Cause)
	said := f.Message.En + " " + f.Conclusion.En
	if f.Cause == nil && f.KeyHistory != nil {
		for _, row := range f.KeyHistory.Rows {
			said += " " + row.What.En + " " + row.Mark.En
			for _, detail := range row.Details {
				said += " " + detail.En
			}
		}
	}
	if len(f.Hints) > 0 {
		said += " " + f.Hints[0].En
	}
	if !regexp.MustCompile("(?s)" + d.wantText).MatchString(said) {
		t.Errorf("the failure doesn't say %q", d.wantText)
	}
	if d.function != "" && !slices.Contains(functionsOf(f.Cause), d.function) {
		t.Errorf("the cause has lines in %v, but none in %s", functionsOf(f.Cause), d.function)
	}
	return failed
}

func functionsOf(c *grader.Cause) (names []string) {
	for _, l := range quotedLines(c) {
		names = append(names, l.Function)
	}
	return names
}

// checkNextSteps checks that each program is recognized as unfinished, and gets the expected hint about what to write
// next.
func checkNextSteps(t *testing.T, programs []diagnosisCase) {
	t.Parallel()
	for _, d := range programs {
		t.Run(d.name, func(t *testing.T) {
			t.Parallel()
			f := d.check(t).Failure
			if !f.Unfinished || !strings.HasPrefix(f.Hints[0].En, "Write this next: ") {
				t.Error("the failure doesn't say what to write next")
			}
			if f.Property == "Work" {
				t.Error("the run goes on up to the limit for work")
			}
		})
	}
}

func TestNextStepInSkeletons(t *testing.T) {
	kvsrv := source(correctLock)
	shards := source(correctShards2025)
	checkNextSteps(t, []diagnosisCase{
		{"raft", "raft election/initial", "ticker", "No server asks for votes", skeleton("raft")},
		{"kv", "kv service/basic", "ticker", "No server asks for votes.*--raft reference", skeleton("kv")},
		{"kv on reference", "kv service/basic reference", "Get", "package kv sends no RPC", skeleton("kv")},
		{"lock", "lock lock/many", "Acquire", "Acquire doesn't write.*TestAndSet", skeleton("lock")},
		{"kvsrv", "kvsrv basic/many", "Put", "package kvsrv sends no RPC", skeleton("kvlock")},
		{"kvlock", "kvlock mutex/many", "Acquire", "Acquire doesn't write.*Put", skeleton("kvlock")},
		{"shardkv", "shardkv shards/static", "InitConfig", "in InitConfig and Query", skeleton("shardkv")},

		{"raft 2021", "raft election/initial", "", "No server asks for votes", freshRaft("2021")},
		{"raft 2025", "raft agreement/basic", "", "No server asks for votes", freshRaft("2025")},
		{"kvraft 2024", "kvraft service/basic", "PutAppend", "package kvraft sends no RPC", freshService("2024")},
		{"kvraft 2025", "kvraft service/basic", "Get", "package kvraft sends no RPC", freshService("2025")},
		{"rsm 2025", "kvraft rsm/basic reference", "Submit", "Submit never calls Start", freshService("2025")},
		{"kvsrv 2025", "kvsrv basic/many", "Put", "sends no RPC yet in Get and Put",
			kvsrv.withBody("kvsrv1", "Clerk.Get", `return "", 0, rpc.ErrNoKey`).
				withBody("kvsrv1", "Clerk.Put", "return rpc.ErrNoKey")},
		{"kvlock 2025", "kvlock mutex/many", "Acquire", "Acquire doesn't write",
			kvsrv.withBody("lock", "Lock.Acquire", "").withBody("lock", "Lock.Release", "")},
		{"controller 2024", "shardkv controller/basic", "Do", "handler is not written.*Start",
			source(correctShards).withBody("shardctrler", "ShardCtrler.Do", "")},
		{"shardkv 2024", "shardkv shards/static", "Do", "handler is not written.*Start",
			source(correctShards).withBody("shardkv", "ShardKV.Do", "")},
		{"shardkv 2025", "shardkv shards/static reference", "Query", "in InitConfig and Query",
			shards.withBody("shardctrler", "ShardCtrler.InitConfig", "").
				withBody("shardctrler", "ShardCtrler.Query", "return nil")},
	})
}

func TestNextStepInRaft(t *testing.T) {
	raft := folder("correct")
	without := func(method, body string) source { return raft.withBody("raft", "Raft."+method, body) }
	checkNextSteps(t, []diagnosisCase{
		{"elections", "raft election/initial", "ticker", "No server asks for votes", without("ticker", "")},
		{"voting", "raft election/initial", "RequestVote", "handler is not written",
			without("RequestVote", `fmt.Println(rf.me, args)`)},
		{"GetState", "raft election/initial", "GetState", "returns a constant", without("GetState", "return 0, false")},
		{"half of GetState", "raft election/initial", "GetState", "returns a constant",
			without("GetState", "var leads bool\nreturn rf.currentTerm, leads")},
		{"counting", "raft election/initial", "", "never read VoteGranted", raft.with(`!reply\.VoteGranted`, "true")},
		{"heartbeats", "raft election/heartbeats", "becomeLeader", "next: the leader sends heartbeats",
			checkout("y2025").with(`go rf\.heartbeats.*`, "")},
		{"heartbeat handler", "raft election/heartbeats", "AppendEntries", "handler is not written",
			without("AppendEntries", "")},
		{"Start", "raft agreement/basic", "Start", "Start doesn't add", without("Start", "return -1, -1, true")},
		{"sending entries", "raft agreement/basic", "", "carries no log entries",
			raft.with(`\tEntries: .*`, "", `len\(args\.Entries\)`, "0")},
		{"storing entries", "raft agreement/basic", "AppendEntries", "never reads Entries",
			without("AppendEntries", "rf.resetElectionTimer()\nreply.Term = args.Term")},
		{"commit", "raft agreement/basic", "", "doesn't advance commitIndex", raft.with(`rf\.commitIndex = `, "_ = ")},
		{"applier", "raft agreement/basic", "applier", "nothing on applyCh",
			raft.with(`go rf\.applier\(\)`, "").withBody("raft", "Raft.InstallSnapshot", "")},
		{"persist", "raft persistence/all_restart", "persist", "saves nothing", without("persist", "")},
		{"calls of persist", "raft persistence/all_restart", "persist", "nothing calls persist",
			raft.with(`(defer )?rf\.persist\(\)`, "")},
		{"readPersist", "raft persistence/all_restart", "readPersist", "doesn't read its saved state",
			without("readPersist", "")},
		{"Snapshot", "raft compaction/basic", "Snapshot", "Snapshot is not written", without("Snapshot", "")},
		{"sending snapshots", "raft compaction/install", "", "sends no snapshots", without("sendSnapshot", "")},
		{"InstallSnapshot", "raft compaction/install", "InstallSnapshot", "handler is not written",
			without("InstallSnapshot", "")},
	})
}

func TestNextStepInServices(t *testing.T) {
	kvsrv := source(correctLock)
	kvraft := checkout("kvraft2025")
	checkNextSteps(t, []diagnosisCase{
		{"handlers", "kvsrv basic/answers", "", "handler is not written.*reply.Err",
			kvsrv.withBody("kvsrv1", "KVServer.Get", "").withBody("kvsrv1", "KVServer.Put", "")},
		{"retries", "kvsrv faults/retries", "Put", "doesn't retry yet in Put",
			kvsrv.withBody("kvsrv1", "Clerk.Put", `var reply rpc.PutReply
			ck.clnt.Call(ck.server, "KVServer.Put", &rpc.PutArgs{Key: key, Value: value, Version: version}, &reply)
			return reply.Err`)},
		{"Release", "kvlock mutex/many", "Release", "Release doesn't write", kvsrv.withBody("lock", "Lock.Release", "")},
		{"reader", "kvraft rsm/basic reference", "MakeRSM", "Nothing reads the commands", kvraft.with(`go rsm\.reader\(\)`, "")},
		{"call of DoOp", "kvraft rsm/basic reference", "reader", "never calls DoOp", kvraft.with(`rsm\.sm\.DoOp`, "")},
		{"waiting", "kvraft rsm/basic reference", "Submit", "doesn't wait",
			kvraft.with(`r := <-w\.ch`, "r := result{err: rpc.OK}")},
		{"waking", "kvraft rsm/basic reference", "reader", "nothing sends it", kvraft.with(`(\w+)\.ch <- `, "_, _ = $1, ")},
		{"Submit in handlers", "kvraft service/basic reference", "", "don't pass any operation",
			kvraft.with(`kv\.rsm\.Submit\(\*args\)`, "rpc.Err(rpc.ErrWrongLeader), kv.DoOp(*args)")},
		{"DoOp", "kvraft service/basic reference", "DoOp", "DoOp is not written",
			kvraft.withBody("kvraft1", "KVServer.DoOp", "return nil")},
		{"a case of DoOp", "kvraft service/basic reference", "DoOp", "PutArgs, but DoOp has no case",
			kvraft.with(`(?s)case rpc\.PutArgs:.*?PutReply\{Err: rpc\.OK\}`, "")},
		{"taking snapshots", "kvraft rsm_snapshots/snapshot reference", "reader", "takes no snapshots",
			kvraft.with(`(?s)if rsm\.maxraftstate > 0.*?\}`, "")},
		{"Snapshot", "kvraft snapshots/recover reference", "Snapshot", "snapshot is empty",
			kvraft.withBody("kvraft1", "KVServer.Snapshot", "return nil").withBody("kvraft1", "KVServer.Restore", "")},
		{"Restore", "kvraft snapshots/recover reference", "Restore", "Restore is not written",
			kvraft.withBody("kvraft1", "KVServer.Restore", "")},
		{"snapshots from Raft", "kvraft snapshots/install reference", "reader", "doesn't handle snapshots",
			kvraft.with(`if msg\.SnapshotValid \{\s+rsm.*\s+continue\s+\}`, "")},
	})
}

func TestNextStepInShards(t *testing.T) {
	const moves = "shardkv shards/join_leave reference"
	shards := source(correctShards2025)
	old := source(correctShards)

	// Imitate MIT's starter code: give the clerk of a replica group a method FreezeShard that sends no RPC yet.
	// Freezing is the first phase of moving a shard.
	steps := shards.with(`// Move moves a shard`, "func (ck *Clerk) FreezeShard() bool { return true }\n\n$0",
		`if !shardgrp\.Move\(`, "if !shardgrp.MakeClerk(nil, nil).FreezeShard() && !shardgrp.Move(")
	checkNextSteps(t, []diagnosisCase{
		{"clerk", moves, "Put", "asks no group", shards.withBody("shardkv1", "Clerk.Put", `return ""`)},
		{"clerk of a group", moves, "Put", "package shardgrp sends no RPC",
			shards.withBody("shardgrp", "Clerk.Put", `return "", false`)},
		{"ChangeConfigTo", moves, "ChangeConfigTo", "does nothing yet",
			shards.withBody("shardctrler", "ShardCtrler.ChangeConfigTo", "")},
		{"moves", moves, "ChangeConfigTo", "moves no shards", shards.withBody("shardctrler", "ShardCtrler.finish", "").
			withBody("shardctrler", "ShardCtrler.ChangeConfigTo",
				"_, v, _ := sck.Get(current)\nsck.Put(current, next.String(), v)")},
		{"a step of a move", moves, "FreezeShard", "no RPC yet in FreezeShard", steps},
		{"ErrWrongGroup", moves, "DoOp", "no group answers ErrWrongGroup",
			shards.with(`Err: rpc\.ErrWrongGroup`, "Err: rpc.ErrNoKey")},
		{"InitController", "shardkv recovery/unfinished reference", "InitController", "does nothing yet",
			shards.withBody("shardctrler", "ShardCtrler.InitController", "")},
		{"configurations 2024", moves, "StartServer", "don't ask the controller", old.with(`go kv\.lead\(\)`, "")},
		{"moves 2024", moves, "lead", "send each other no shards", old.withBody("shardkv", "ShardKV.ask", "return nil")},
	})
}

// Each of these services has one mistake, and runs on a correct Raft. The report must neither blame Raft nor claim
// that code is unwritten.
func TestCorrectCodeIsNotBlamed(t *testing.T) {
	t.Parallel()
	kvraft := checkout("kvraft2025")
	shards := source(correctShards2025)
	const maybe = "takes effect, but the clerk returns ErrVersion.*must then return ErrMaybe"
	for _, d := range []diagnosisCase{
		{"ErrMaybe in kvsrv", "kvsrv faults/retries", "Put", maybe, fromProgram("bugs-kvsrv/clerk-hides-the-doubt")},
		{"ErrMaybe in kvraft", "kvraft service/unreliable", "Put", maybe, kvraft.with(`again = true`, "")},
		{"ErrMaybe between groups", "shardkv shards/walk", "Put", maybe, shards.with(`maybe \|\| again`, "again")},
		{"clerk changes the error", "kvsrv basic/answers", "Put",
			"returns ErrVersion from Put, but the last reply that it received was ErrNoKey", fromProgram("clerk-changes-the-error")},
		{"clerk changes the value", "kvraft service/basic reference", "Get", "none of its replies contains",
			kvraft.with(`return reply\.Value,`, `return reply.Value + "x",`)},
		{"clerk gives up", "kvsrv faults/retries", "Put", "gives up and returns ErrMaybe.*Requests sent: 2",
			fromProgram("bugs-kvsrv/put-is-sent-twice")},
		{"Submit registers late", "shardkv shards/group_crashes", "Submit",
			"Raft delivers the entry, but Submit never gets the result.*before it has registered", fromProgram("submit-registers-late")},
		{"Submit gives up", "kvraft rsm/leader_partition reference", "", "In all other cases it keeps waiting",
			fromProgram("rsm-gives-up-early")},
		{"shard arrives empty", "shardkv shards/group_crashes reference", "", `→ group \d+ Move\{Step:"install"[^→]* with "`,
			fromProgram("bugs-shardkv/shards-arrive-empty")},
		{"clerk keeps its configuration", "shardkv shards/join_leave reference", "", "which group should serve",
			fromProgram("bugs-shardkv/clerk-keeps-its-configuration")},
		{"ErrMaybe in a lock", "kvlock loss/one", "Acquire", "ErrMaybe. Read the key again",
			fromProgram("bugs-kvlock/own-name-not-recognized")},
		{"no search for the leader", "kvraft service/basic reference", "", "returns ErrWrongLeader.*next server",
			kvraft.with(` && reply\.Err != rpc\.ErrWrongLeader`, "")},
		{"result of another Op", "kvraft rsm/leader_partition reference", "Submit",
			"another operation.*must return ErrWrongLeader",
			fromProgram("submit-takes-any-result")},
		{"lost Op", "kvraft rsm/leader_partition reference", "Submit", "keeps waiting.*GetState",
			kvraft.with(`go rsm\.watch\(\)`, "")},
		{"snapshot not restored", "kvraft rsm_snapshots/snapshot", "MakeRSM", "without restoring it.*ReadSnapshot",
			kvraft.with(`if snapshot := persister.*\s+sm\.Restore.*\s+\}`, "")},
		{"Restore without a snapshot", "kvraft rsm/basic", "MakeRSM", "although there is no snapshot",
			kvraft.with(`; len\(snapshot\) > 0`, "; true")},
		{"first group without shards", "shardkv shards/join_leave reference", "", "Gid1",
			shards.with(`gid == shardcfg\.Gid1`, "false")},
		{"shard checked by the handler", "shardkv shards/join_leave", "", "", fromProgram("shard-checked-by-handler")},
	} {
		t.Run(d.name, func(t *testing.T) {
			t.Parallel()
			f := d.check(t).Failure
			if f.Unfinished {
				t.Error("the mistake is taken for unwritten code")
			}
			if d.wantText == maybe && f.Cause != nil {
				for _, l := range f.Cause.Lines {
					if path.Base(l.File) != "client.go" || path.Base(path.Dir(l.File)) == "shardgrp" {
						t.Errorf("%s is not in the faulty clerk", l.Place())
					}
				}
			}

			texts := slices.Concat(f.Hints, f.Evidence)
			for _, step := range f.Steps {
				if strings.HasSuffix(d.run, " reference") {
					texts = append(texts, step.What)
				}
			}
			for _, text := range texts {
				if aboutRaft.MatchString(text.En) {
					t.Errorf("this points at Raft: %s", text.En)
				}
			}
		})
	}
}

// aboutRaft matches texts that would send a student to look for the bug in Raft.
var aboutRaft = regexp.MustCompile(`your Raft|Raft lab|AppendEntries|leaderCommit|readPersist`)

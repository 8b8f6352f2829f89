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
	"github.com/raftlab/raftlab/grader/internal/acceptance/solutions"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/labs"
)

// withBody replaces the body of a method, such as "Clerk.Get". `folder` is the name of the package's directory, such
// as "kvsrv1". The old method stays in the file under the name _, so that no import becomes unused.
func (s source) withBody(folder, method, body string) source {
	receiver, name, _ := strings.Cut(method, ".")
	head := regexp.MustCompile(`(?m)^(func \(\w+ \*` + receiver + `\) )` + name + `(\(.*? \{)`)
	return func(t *testing.T) fs.FS {
		files := solutions.Overlay(t, s(t))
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
		archive, err := txtar.ParseFile("../../testdata/fresh/" + year + ".txtar")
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
	return func(t *testing.T) fs.FS {
		return os.DirFS(solutions.WithService(t, year, "fresh-"+year).WriteSolution(t))
	}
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
	// wantText is a regular expression for the failure's message, conclusion and first hint, joined by spaces. If the
	// conclusion is the sentence of a cause, its data stands in its place, as in "lowers-term(1, 3, 2)".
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
	if f.Cause != nil && !f.Conclusion.IsZero() && f.Conclusion == f.Cause.What {
		said = f.Message.En + " " + f.Cause.Sentence.Data()
	}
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
		t.Errorf("the failure doesn't say %q, but: %s", d.wantText, said)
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
	kvsrv := source(solutions.Lock)
	shards := source(solutions.Shards2025)
	checkNextSteps(t, []diagnosisCase{
		{"raft", "raft election/initial", "ticker", "no-elections", skeleton("raft")},
		{"kv", "kv service/basic", "ticker", "no-elections.*--raft reference", skeleton("kv")},
		{"kv on reference", "kv service/basic reference", "Get", `no-clerk-rpc\(kv,`, skeleton("kv")},
		{"lock", "lock lock/many", "Acquire", "no-acquire.*TestAndSet", skeleton("lock")},
		{"kvsrv", "kvsrv basic/many", "Put", `no-clerk-rpc\(kvsrv,`, skeleton("kvlock")},
		{"kvlock", "kvlock mutex/many", "Acquire", "no-acquire.*Put", skeleton("kvlock")},
		{"shardkv", "shardkv shards/static", "InitConfig", `no-stored-config\(InitConfig and Query`, skeleton("shardkv")},

		{"raft 2021", "raft election/initial", "", "no-elections", freshRaft("2021")},
		{"raft 2025", "raft agreement/basic", "", "no-elections", freshRaft("2025")},
		{"kvraft 2024", "kvraft service/basic", "PutAppend", `no-clerk-rpc\(kvraft,`, freshService("2024")},
		{"kvraft 2025", "kvraft service/basic", "Get", `no-clerk-rpc\(kvraft,`, freshService("2025")},
		{"rsm 2025", "kvraft rsm/basic reference", "Submit", "no-start-in-submit", freshService("2025")},
		{"kvsrv 2025", "kvsrv basic/many", "Put", `no-clerk-rpc\(\w+, Get and Put`,
			kvsrv.withBody("kvsrv1", "Clerk.Get", `return "", 0, rpc.ErrNoKey`).
				withBody("kvsrv1", "Clerk.Put", "return rpc.ErrNoKey")},
		{"kvlock 2025", "kvlock mutex/many", "Acquire", "no-acquire",
			kvsrv.withBody("lock", "Lock.Acquire", "").withBody("lock", "Lock.Release", "")},
		{"controller 2024", "shardkv controller/basic", "Do", "no-service-handler.*Start",
			source(solutions.Shards2024).withBody("shardctrler", "ShardCtrler.Do", "")},
		{"shardkv 2024", "shardkv shards/static", "Do", "no-service-handler.*Start",
			source(solutions.Shards2024).withBody("shardkv", "ShardKV.Do", "")},
		{"shardkv 2025", "shardkv shards/static reference", "Query", `no-stored-config\(InitConfig and Query`,
			shards.withBody("shardctrler", "ShardCtrler.InitConfig", "").
				withBody("shardctrler", "ShardCtrler.Query", "return nil")},
	})
}

func TestNextStepInRaft(t *testing.T) {
	raft := folder("correct")
	without := func(method, body string) source { return raft.withBody("raft", "Raft."+method, body) }
	checkNextSteps(t, []diagnosisCase{
		{"elections", "raft election/initial", "ticker", "no-elections", without("ticker", "")},
		{"voting", "raft election/initial", "RequestVote", "no-vote-handler",
			without("RequestVote", `fmt.Println(rf.me, args)`)},
		{"GetState", "raft election/initial", "GetState", "no-get-state", without("GetState", "return 0, false")},
		{"half of GetState", "raft election/initial", "GetState", "no-get-state",
			without("GetState", "var leads bool\nreturn rf.currentTerm, leads")},
		{"counting", "raft election/initial", "", `no-vote-count\(VoteGranted`, raft.with(`!reply\.VoteGranted`, "true")},
		{"heartbeats", "raft election/heartbeats", "becomeLeader", "next: the leader sends heartbeats",
			checkout("y2025").with(`go rf\.heartbeats.*`, "")},
		{"heartbeat handler", "raft election/heartbeats", "AppendEntries", "no-append-handler",
			without("AppendEntries", "")},
		{"Start", "raft agreement/basic", "Start", `no-start\(Start\)`, without("Start", "return -1, -1, true")},
		{"sending entries", "raft agreement/basic", "", "no-entries-sent",
			raft.with(`\tEntries: .*`, "", `len\(args\.Entries\)`, "0")},
		{"storing entries", "raft agreement/basic", "AppendEntries", `no-entries-stored\(Entries`,
			without("AppendEntries", "rf.resetElectionTimer()\nreply.Term = args.Term")},
		{"commit", "raft agreement/basic", "", "no-commit", raft.with(`rf\.commitIndex = `, "_ = ")},
		{"applier", "raft agreement/basic", "applier", "no-applier",
			raft.with(`go rf\.applier\(\)`, "").withBody("raft", "Raft.InstallSnapshot", "")},
		{"persist", "raft persistence/all_restart", "persist", `no-persist\(`, without("persist", "")},
		{"calls of persist", "raft persistence/all_restart", "persist", "no-persist-call",
			raft.with(`(defer )?rf\.persist\(\)`, "")},
		{"readPersist", "raft persistence/all_restart", "readPersist", "no-read-persist",
			without("readPersist", "")},
		{"Snapshot", "raft compaction/basic", "Snapshot", "no-log-compaction", without("Snapshot", "")},
		{"sending snapshots", "raft compaction/install", "", "no-snapshots-sent", without("sendSnapshot", "")},
		{"InstallSnapshot", "raft compaction/install", "InstallSnapshot", "no-snapshot-handler",
			without("InstallSnapshot", "")},
	})
}

func TestNextStepInServices(t *testing.T) {
	kvsrv := source(solutions.Lock)
	kvraft := checkout("kvraft2025")
	checkNextSteps(t, []diagnosisCase{
		{"handlers", "kvsrv basic/answers", "", "no-service-handler.*reply.Err",
			kvsrv.withBody("kvsrv1", "KVServer.Get", "").withBody("kvsrv1", "KVServer.Put", "")},
		{"retries", "kvsrv faults/retries", "Put", `no-retries\(Put`,
			kvsrv.withBody("kvsrv1", "Clerk.Put", `var reply rpc.PutReply
			ck.clnt.Call(ck.server, "KVServer.Put", &rpc.PutArgs{Key: key, Value: value, Version: version}, &reply)
			return reply.Err`)},
		{"Release", "kvlock mutex/many", "Release", "no-release", kvsrv.withBody("lock", "Lock.Release", "")},
		{"reader", "kvraft rsm/basic reference", "MakeRSM", "no-apply-reader", kvraft.with(`go rsm\.reader\(\)`, "")},
		{"call of DoOp", "kvraft rsm/basic reference", "reader", "no-do-op-call", kvraft.with(`rsm\.sm\.DoOp`, "")},
		{"waiting", "kvraft rsm/basic reference", "Submit", "no-wait-for-commit",
			kvraft.with(`r := <-w\.ch`, "r := result{err: rpc.OK}")},
		{"waking", "kvraft rsm/basic reference", "reader", "no-result-sent", kvraft.with(`(\w+)\.ch <- `, "_, _ = $1, ")},
		{"Submit in handlers", "kvraft service/basic reference", "", "no-proposals",
			kvraft.with(`kv\.rsm\.Submit\(\*args\)`, "rpc.Err(rpc.ErrWrongLeader), kv.DoOp(*args)")},
		{"DoOp", "kvraft service/basic reference", "DoOp", `no-do-op\(`,
			kvraft.withBody("kvraft1", "KVServer.DoOp", "return nil")},
		{"a case of DoOp", "kvraft service/basic reference", "DoOp", `no-do-op-case\(.*PutArgs\)`,
			kvraft.with(`(?s)case rpc\.PutArgs:.*?PutReply\{Err: rpc\.OK\}`, "")},
		{"taking snapshots", "kvraft rsm_snapshots/snapshot reference", "reader", "no-service-snapshots",
			kvraft.with(`(?s)if rsm\.maxraftstate > 0.*?\}`, "")},
		{"Snapshot", "kvraft snapshots/recover reference", "Snapshot", "no-snapshot-data",
			kvraft.withBody("kvraft1", "KVServer.Snapshot", "return nil").withBody("kvraft1", "KVServer.Restore", "")},
		{"Restore", "kvraft snapshots/recover reference", "Restore", "no-restore",
			kvraft.withBody("kvraft1", "KVServer.Restore", "")},
		{"snapshots from Raft", "kvraft snapshots/install reference", "reader", "no-snapshots-from-raft",
			kvraft.with(`if msg\.SnapshotValid \{\s+rsm.*\s+continue\s+\}`, "")},
	})
}

func TestNextStepInShards(t *testing.T) {
	const moves = "shardkv shards/join_leave reference"
	shards := source(solutions.Shards2025)
	old := source(solutions.Shards2024)

	// Imitate MIT's starter code: give the clerk of a replica group a method FreezeShard that sends no RPC yet.
	// Freezing is the first phase of moving a shard.
	steps := shards.with(`// Move moves a shard`, "func (ck *Clerk) FreezeShard() bool { return true }\n\n$0",
		`if !shardgrp\.Move\(`, "if !shardgrp.MakeClerk(nil, nil).FreezeShard() && !shardgrp.Move(")
	checkNextSteps(t, []diagnosisCase{
		{"clerk", moves, "Put", "no-group-request", shards.withBody("shardkv1", "Clerk.Put", `return ""`)},
		{"clerk of a group", moves, "Put", `no-clerk-rpc\(shardgrp,`,
			shards.withBody("shardgrp", "Clerk.Put", `return "", false`)},
		{"ChangeConfigTo", moves, "ChangeConfigTo", "no-config-change",
			shards.withBody("shardctrler", "ShardCtrler.ChangeConfigTo", "")},
		{"moves", moves, "ChangeConfigTo", "no-shard-moves", shards.withBody("shardctrler", "ShardCtrler.finish", "").
			withBody("shardctrler", "ShardCtrler.ChangeConfigTo",
				"_, v, _ := sck.Get(current)\nsck.Put(current, next.String(), v)")},
		{"a step of a move", moves, "FreezeShard", `no-clerk-rpc\(\w+, FreezeShard`, steps},
		{"ErrWrongGroup", moves, "DoOp", "no-wrong-group",
			shards.with(`Err: rpc\.ErrWrongGroup`, "Err: rpc.ErrNoKey")},
		{"InitController", "shardkv recovery/unfinished reference", "InitController", "no-controller-recovery",
			shards.withBody("shardctrler", "ShardCtrler.InitController", "")},
		{"configurations 2024", moves, "StartServer", "no-config-polling", old.with(`go kv\.lead\(\)`, "")},
		{"moves 2024", moves, "lead", "no-shard-transfer", old.withBody("shardkv", "ShardKV.ask", "return nil")},
	})
}

// Each of these services has one mistake, and runs on a correct Raft. The report must neither blame Raft nor claim
// that code is unwritten.
func TestCorrectCodeIsNotBlamed(t *testing.T) {
	t.Parallel()
	kvraft := checkout("kvraft2025")
	shards := source(solutions.Shards2025)
	const maybe = "hides-maybe.*must then return ErrMaybe"
	for _, d := range []diagnosisCase{
		{"ErrMaybe in kvsrv", "kvsrv faults/retries", "Put", maybe, fromProgram("bugs-kvsrv/clerk-hides-the-doubt")},
		{"ErrMaybe in kvraft", "kvraft service/unreliable", "Put", maybe, kvraft.with(`again = true`, "")},
		{"ErrMaybe between groups", "shardkv shards/walk", "Put", maybe, shards.with(`maybe \|\| again`, "again")},
		{"clerk changes the error", "kvsrv basic/answers", "Put",
			`changes-error\(\d+, ErrVersion, Put, ErrNoKey\)`, fromProgram("clerk-changes-the-error")},
		{"clerk changes the value", "kvraft service/basic reference", "Get", "changes-value",
			kvraft.with(`return reply\.Value,`, `return reply.Value + "x",`)},
		{"clerk gives up", "kvsrv faults/retries", "Put", `gives-up-without-reply\(\d+, 2\)`,
			fromProgram("bugs-kvsrv/put-is-sent-twice")},
		{"Submit registers late", "shardkv shards/group_crashes", "Submit",
			`misses-result\(\d+, Submit\).*before it has registered`, fromProgram("submit-registers-late")},
		{"Submit gives up", "kvraft rsm/leader_partition reference", "", "In all other cases it keeps waiting",
			fromProgram("rsm-gives-up-early")},
		{"shard arrives empty", "shardkv shards/group_crashes reference", "", `→ group \d+ Move\{Step:"install"[^→]* with "`,
			fromProgram("bugs-shardkv/shards-arrive-empty")},
		{"clerk keeps its configuration", "shardkv shards/join_leave reference", "", "which group should serve",
			fromProgram("bugs-shardkv/clerk-keeps-its-configuration")},
		{"ErrMaybe in a lock", "kvlock loss/one", "Acquire", "ErrMaybe. Read the key again",
			fromProgram("bugs-kvlock/own-name-not-recognized")},
		{"no search for the leader", "kvraft service/basic reference", "", `returns-refusal\(\d+, ErrWrongLeader.*next server`,
			kvraft.with(` && reply\.Err != rpc\.ErrWrongLeader`, "")},
		{"result of another Op", "kvraft rsm/leader_partition reference", "Submit",
			"another operation.*must return ErrWrongLeader",
			fromProgram("submit-takes-any-result")},
		{"lost Op", "kvraft rsm/leader_partition reference", "Submit", "waits-while-deposed.*GetState",
			kvraft.with(`go rsm\.watch\(\)`, "")},
		{"snapshot not restored", "kvraft rsm_snapshots/snapshot", "MakeRSM", "skips-restore.*ReadSnapshot",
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

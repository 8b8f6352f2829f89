package steps

// This file tests the verdicts of the exams.

import (
	"cmp"
	"flag"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/learn/repair"
	properties "github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/dev/tier"
)

var answers = flag.String("answers", "testdata/rewrites.txtar", "the answers for TestOtherDesignsPassTheExams")

func examNamed(name string) Exercise {
	return exams()[slices.IndexFunc(exams(), func(s Exercise) bool { return s.Exam[0] == name })]
}

// judgeExam runs the selected tests of the Raft lab, and then the exams' judge.
func judgeExam(t *testing.T, files Files, spec grader.Spec) (*grader.Result, *repair.Verdict) {
	p := compileFor(t, repair.ExamLab(must(grader.OpenLab("raft"))), files)
	res := must(grader.Grade(t.Context(), p, spec, grader.Options{}))
	return res, must(repair.JudgeExam(t.Context(), p, res, grader.Options{}))
}

func takeExam(t *testing.T, s Exercise, files Files) (failed []string) {
	res, v := judgeExam(t, files, grader.Spec{Parts: s.Exam, FailFast: true})
	if v != nil {
		res = v.Result
	}
	failed, _ = failures(res)
	return failed
}

// An exam must need each of its methods. TestChaptersPassTheirExams shows that it passes with all of them.
func TestEachEmptiedMethodFailsItsExam(t *testing.T) {
	for _, s := range exams() {
		for _, name := range tier.Cases(1, s.Rewrite.Methods) {
			t.Run(name, func(t *testing.T) {
				only := Rewrite{Methods: []string{name}}
				if takeExam(t, s, only.emptied(Folder(s.Number, "en"), "en")) == nil {
					t.Error("the exam passes")
				}
			})
		}
	}
}

// withAnswer returns the exam's copy of our solution, in which `code` replaces the exam's methods.
func withAnswer(s Exercise, code string) Files {
	const head = `package raft
import ("bytes"; "time"; "raftlab.example/lab/labgob"; "raftlab.example/lab/raftapi")
var _, _, _, _ = bytes.NewReader, time.Now, labgob.NewDecoder, raftapi.ApplyMsg{}
`
	without := Rewrite{Removed: slices.Concat(s.Rewrite.Methods, s.Rewrite.Removed)}
	files := without.emptied(Folder(s.Number, "en"), "en")
	for _, m := range regexp.MustCompile(`(?m)^//field (?:(\w+)\.)?(.*\n)`).FindAllStringSubmatch(code, -1) {
		open := "type " + cmp.Or(m[1], "Raft") + " struct {\n"
		for name, text := range files {
			files[name] = strings.Replace(text, open, open+m[2], 1)
		}
	}
	files["raft/exam.go"] = head + code
	return files
}

func TestOtherDesignsPassTheExams(t *testing.T) {
	for _, answer := range must(txtar.ParseFile(*answers)).Files {
		t.Run(answer.Name, func(t *testing.T) {
			s := examNamed(path.Base(answer.Name))
			if failed := takeExam(t, s, withAnswer(s, string(answer.Data))); failed != nil {
				t.Errorf("want a pass, got %q", failed)
			}
		})
	}
}

// An answer's design changes the timing of every run, so a script must tolerate a correct server with any seed.
func TestScriptsPassWithOtherSeeds(t *testing.T) {
	for _, answer := range tier.Cases(1, must(txtar.ParseFile(*answers)).Files) {
		t.Run(answer.Name, func(t *testing.T) {
			s := examNamed(path.Base(answer.Name))
			p := compileFor(t, repair.ExamLab(must(grader.OpenLab("raft"))), withAnswer(s, string(answer.Data)))
			spec := grader.Spec{Parts: []string{"rules_" + s.Exam[0]}, Seeds: cmp.Or(*seeds, 10)}
			for _, test := range must(grader.Grade(t.Context(), p, spec, grader.Options{})).Parts[0].Tests {
				if f := test.Failure; f != nil {
					t.Errorf("%s with seed %d: want a pass, got: %s", test.Name, f.Seed, f.Message.En)
				}
				for _, run := range test.Runs {
					if run.WrongSteps != nil || run.Harmless != nil {
						t.Errorf("%s with seed %d: want no broken rule, got %v %v", test.Name, run.Seed, run.WrongSteps, run.Harmless)
					}
				}
			}
		})
	}
}

// A wrongAnswer is our solution with one edit.
type wrongAnswer struct {
	name, old, new string
	want           string // the script that fails, or properties.RaceFreedom
}

const lockedVote = "\trf.mu.Lock()\n\tdefer rf.mu.Unlock()\n\trf.seeTerm(args.Term)\n"

// wrongAnswers maps a quick test of an exam's first part to answers that pass that test.
var wrongAnswers = map[string][]wrongAnswer{
	"election/initial": {
		{"no lock", lockedVote, "\trf.seeTerm(args.Term)\n", properties.RaceFreedom},
		{"votes for an older term", "args.Term < rf.currentTerm || ", "", "old_request"},
		{"an old request restarts the timer", "!rf.upToDate(args) {\n", "!rf.upToDate(args) {\nrf.resetTimer()\n", "old_request"},
		{"a rival restarts the timer", "\tif rf.votedFor == nobody ||", "rf.resetTimer()\nif rf.votedFor == nobody ||", "refused_rival"},
		{"a vote keeps the timer", "rf.resetTimer()\n\t\treply.Vote", "reply.Vote", "granted_votes"},
		{"no term in the reply", "reply.Term = rf.currentTerm\n\tif args.Term <", "if args.Term <", "reply_term"},
		{"forgets the vote", "rf.votedFor = args.CandidateId\n", "", "one_vote"},
		{"always steps down", lockedVote, lockedVote + "if args.Term == rf.currentTerm { rf.role = follower }\n", "leader_stays"},
		{
			"stays leader", lockedVote,
			"rf.mu.Lock()\ndefer rf.mu.Unlock()\nif args.Term > rf.currentTerm { rf.currentTerm, rf.votedFor = args.Term, nobody }\n",
			"newer_term",
		},
	},
	"agreement/basic": {
		{"commits up to its own last entry", "min(args.LeaderCommit, checked)", "min(args.LeaderCommit, max(checked, rf.lastIndex()))", "short_request"},
		{"ignores the reply's term", "rf.seeTerm(reply.Term)\n\tif !rf.still(leader", "if !rf.still(leader", "old_leader"},
		{"an old leader restarts the timer", "if !accepted {\n", "if !accepted {\nrf.resetTimer()\n", "old_heartbeats"},
		{
			"a mismatch keeps the timer", "accepted := rf.follow(args.Term)\n",
			"d := rf.deadline\ndefer func() { if !reply.Success { rf.deadline = d } }()\naccepted := rf.follow(args.Term)\n",
			"refused_entries",
		},
		{
			"a candidate doesn't yield", "accepted := rf.follow(args.Term)\n",
			"stays := rf.still(candidate, args.Term)\naccepted := rf.follow(args.Term)\nif stays { rf.role = candidate }\n",
			"rival_yields",
		},
		{"checks only the length", "!rf.has(args.PrevLogIndex, args.PrevLogTerm)", "args.PrevLogIndex > rf.lastIndex()", "wrong_entries"},
		{"keeps the entries after a conflict", "rf.deleteFrom(index)\n", "rf.log[index] = entry\n", "entries_after_conflict"},
		{"trusts LeaderCommit", "checked := args.PrevLogIndex + len(args.Entries)", "checked := args.LeaderCommit", "short_request"},
		{"always truncates", "for i, entry := range args.Entries", "rf.deleteFrom(args.PrevLogIndex + 1)\nfor i, entry := range args.Entries", "late_requests"},
		{"counts entries twice", "args.PrevLogIndex+len(args.Entries))", "min(rf.nextIndex[peer]-1+len(args.Entries), rf.lastIndex()))", "confirmed_entries"},
		{"lowers matchIndex", "if index > rf.matchIndex[peer] {", "{", "reordered_replies"},
		{"counts old replies", "!rf.still(leader, args.Term)", "rf.role != leader", "old_replies"},
	},
	"persistence/all_restart": {
		{"applies with the lock", "rf.mu.Unlock()\n\trf.applyCh <- msg\n\trf.mu.Lock()", "rf.applyCh <- msg", "slow_service"},
		{"skips entries", "rf.lastApplied++", "rf.lastApplied = max(rf.lastApplied+1, rf.commitIndex-7)", "many_commands"},
		{"loses a vote for S0", "rf.votedFor = state.VotedFor", "if state.VotedFor != 0 { rf.votedFor = state.VotedFor }", "saved_vote"},
		{"commits its whole log", "rf.commitIndex = rf.snapshotIndex", "rf.commitIndex = rf.lastIndex()", "restarted_leader"},
	},
	"compaction/basic": {
		{
			"an old snapshot restarts the timer", "\tif rf.follow(args.Term) {\n", "rf.resetTimer()\nif rf.follow(args.Term) {\n",
			"old_snapshots",
		},
		{
			"a repeated snapshot keeps the timer", "\tif rf.follow(args.Term) {\n",
			"if args.LastIncludedIndex > rf.commitIndex && rf.follow(args.Term) {\n", "snapshot_as_heartbeat",
		},
		{"installs a late snapshot", "if index <= rf.commitIndex {", "if false {", "late_snapshot"},
		{"doesn't wake the applier", "rf.persist()\n\trf.commitUpTo(index)", "rf.persist()\nrf.commitIndex = index", "saved_snapshot"},
		{"ignores the reply's term", "rf.seeTerm(reply.Term)\n\tif rf.still(leader", "if rf.still(leader", "old_leader"},
	},
}

func TestWrongAnswersFailTheirExams(t *testing.T) {
	for _, test := range slices.Sorted(maps.Keys(wrongAnswers)) {
		s := examNamed(path.Dir(test))
		for _, answer := range tier.Cases(2, wrongAnswers[test]) {
			t.Run(s.Exam[0]+"/"+answer.name, func(t *testing.T) {
				files, edits := Folder(s.Number, "en"), 0
				for name, code := range files {
					edits += strings.Count(code, answer.old)
					files[name] = strings.Replace(code, answer.old, answer.new, 1)
				}
				if edits != 1 {
					t.Fatalf("want %q once in the solution, found it %d times", answer.old, edits)
				}

				res, v := judgeExam(t, files, grader.Spec{Match: regexp.MustCompile("^" + test + "$")})
				if v == nil {
					t.Fatalf("want the judge to fail %s, but it has no objection, and %s is %s", answer.want, test, res.Status)
				}
				failed, _ := failures(v.Result)
				t.Log(v.Headline.En, failed)
				found := slices.ContainsFunc(failed, func(f string) bool { return strings.HasPrefix(f, answer.want+":") })
				if v.Result.Status != grader.Failed || (!found && v.Failed.Failure.Property != answer.want) {
					t.Errorf("want a failure of %s, got the status %s with %q", answer.want, v.Result.Status, failed)
				}
			})
		}
	}
}

func TestBrokenRuleFailsAnExamWithItsLine(t *testing.T) {
	s := exams()[0]
	res, v := judgeExam(t, withAnswer(s, `
func (rf *Raft) RequestVote(args *RequestVoteArgs, reply *RequestVoteReply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.seeTerm(args.Term)
	if rf.votedFor == nobody || rf.votedFor == args.CandidateId {
		rf.votedFor = args.CandidateId
		reply.VoteGranted = true
	}
}`), grader.Spec{Parts: s.Exam})
	if v == nil {
		t.Fatalf("got no verdict on the exam; the lab's status is %s", res.Status)
	}
	if v.Result.Status != grader.Failed {
		t.Fatalf("the exam's status is %s, want %s", v.Result.Status, grader.Failed)
	}
	if v.Failed.Failure.Cause == nil {
		t.Fatalf("got no cause for the failure %q", v.Failed.Failure.Message.En)
	}
	for _, line := range v.Failed.Failure.Cause.Lines {
		if line.File == "raft/exam.go" {
			return
		}
	}
	t.Errorf("no line is in the learner's function: %+v", v.Failed.Failure.Cause)
}

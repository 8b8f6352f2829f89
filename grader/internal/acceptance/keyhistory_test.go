package acceptance

// This file tests the history of a failing key and its shard, as a student reads it.

import (
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/dev/tier"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
)

// maxHistoryLines is the length above which a history no longer fits on a screen, in a terminal of 120 columns.
const maxHistoryLines = 22

// markedRules lists the rules whose row gets a mark.
var markedRules = []string{"not-restored", "wrong-restore", "one-replica", "number-goes-back", "older-config"}

// onlyFacts stands for a history that explains a failure without any cause.
const onlyFacts = "facts"

func TestHistoryShowsTheMistake(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		program   string // the name of a fixture, or of a file in testdata/cases
		lab, test string
		seed      uint64
		rule      string   // the rule of the cause, onlyFacts, or "" if the history does not explain the failure
		want      []string // regular expressions for the report, in the order of their appearance
	}{
		{"bugs-shardkv/restore-keeps-old-fields", "shardkv", "shards/walk", 1, "wrong-restore", []string{
			`✗ .* group 1 +server \d (installs|restarts from) the snapshot`, `when it was made: shards\[\d+\]\.Serves=false`,
			`now: .*?Serves=true`, `in Restore .*?decode\(data, &kv.shards\)`,
		}},
		{"bugs-shardkv/confirmed-before-commit", "shardkv", "shards/interrupted", 2, "last-copy", []string{
			`→ group 101 Arrive.*?\(in lead\)`, `group 101 +Old\[\d\]\[\d\] removed`, `Group 101 removes the last copy`,
		}},
		{"bugs-shardkv/old-controllers-obeyed", "shardkv", "fencing/replaced", 1, "number-goes-back", []string{
			`Move\{Step:"freeze" Shard:\d+ Num:4\}`, `✗ .*Num 5→4, .Serves true→false`, `in move .*?s.Num, s.Serves = r.Num, false`,
		}},
		// The value is lost later, but that is only a consequence, and gets no mark.
		{"bugs-shardkv/restore-forgets-the-shards", "shardkv", "shards/group_crashes", 2, "wrong-restore", []string{
			`✗ .* restarts from the snapshot`, `in Restore .*?kv.shards\[i\].Data = saved\[i\].Data`,
		}},
		{"bugs-shardkv/deleted-when-sent", "shardkv", "shards/unreliable", 2, "last-copy", []string{
			`but the reply does not arrive`, `Old\[\d\]\[\d\] removed`, `in Fetch .*?kv.rf.Start\(Command\{Delete: args\}\)`,
		}},
		{"history-install-drops-data", "shardkv", "shards/second_group", 1, onlyFacts, []string{
			`→ group 2 Move\{Step:"install".*? with "`, `goes on without this value`, `decode\(r.Data, &data\)`,
		}},
		{"append-outside-the-log", "shardkv", "shards/snapshot", 1, "one-replica", []string{
			`✗ .*?Data\[`, `Only server \d+ changes`, `in Do .*?\*reply = kv.client\(args\)`,
		}},
		// A leader may cache a configuration, so this row is not called wrong.
		{"history-followers-lack-the-configuration", "shardkv", "shards/join_leave", 1, onlyFacts, []string{
			`Config.Num 0→1.*\(only on server \d\)`, `in change .*?kv.Before, kv.Config = kv.Config, next`,
		}},
		{"bugs-kvraft/2024-a-restart-forgets-the-snapshot", "kvraft", "snapshots/recover", 1, "not-restored", []string{
			`History of key`, `✗ .* restarts from the snapshot`, `now: no such entry`,
		}},
		{"history-old-shard-refused", "shardkv", "shards/snapshot", 3, onlyFacts, []string{
			`sends \d+ equal Fetch requests`,
			`in Fetch .*? false, request's Num=\d.*?Before.Num=\d`,
		}},
		{"history-shard-copied-by-library", "shardkv", "shards/one_clerk", 1, "late-write", []string{
			`still writes to it`,
			`in put .*? false, shards\[\d+\].Serves=true`,
		}},
		{"bugs-shardkv/silent-group-skipped", "shardkv", "recovery/sweep_outage", 1, onlyFacts, []string{
			`Controller \d+ publishes configuration \d, but shard \d+ has not moved`,
			`in move .*?8\*time.Second \{ (│ )?true`,
		}},
		{"bugs-shardkv/lost-race-not-noticed", "shardkv", "fencing/sweep_rival", 1, onlyFacts, []string{
			`a retry, so this means ErrMaybe`,
			`Two configurations have the number`,
			`in ChangeConfigTo`,
		}},
		{"bugs-shardkv/controller-gives-up", "shardkv", "recovery/group_down", 1, onlyFacts, []string{
			`ChangeConfigTo returns, but the published configuration is still`,
			`in move .*? true`,
		}},
		{"bugs-shardkv/clerk-keeps-its-configuration", "shardkv", "shards/join_leave", 1, onlyFacts, []string{
			`to group 101, but client 0 keeps asking group 100`,
			`in do`,
		}},
		{"bugs-shardkv/any-group-answers-reads", "shardkv", "shards/delete", 1, onlyFacts, []string{
			`lacks the key's latest value`,
			`in get`,
		}},
		{"bugs-shardkv/old-shards-kept", "shardkv", "challenges/delete", 1, onlyFacts, []string{
			`group 10\d still holds its data in Old\[`,
			`in Arrive`,
		}},
		{"bugs-kv/table-not-in-snapshot", "kv", "snapshots/done_before", 1, "applied-twice", []string{
			`from a snapshot`,
			`a second time`,
			`in snapshot`,
			`in restore`,
			`len\(clients\)=0`,
		}},
		{"bugs-kv/table-not-restored", "kv", "snapshots/done_before", 1, "wrong-restore", []string{
			`when it was made: clients\[`, `in restore .*?kv.data, kv.applied = data, applied`,
		}},
		{"bugs-kvsrv/last-puts-are-kept", "kvsrv", "basic/memory", 1, onlyFacts, []string{
			`last has grown \d+ times`, `in Put .*?kv.last\[`,
		}},
		{"snapshot-keeps-all-replies", "kvraft", "snapshots/size", 1, onlyFacts, []string{
			`replies holds at least \d+ entries`, `in snapshot .*?e.Encode\(kv.replies\)`,
		}},
		{"bugs-shardkv/lost-join-acknowledged", "shardkv", "controller/concurrent", 3, "", []string{
			`Join\(\d+\) returns`, `answered \{OK:true.*?was not the leader`,
		}},
		// In the next two cases, the servers' variables are right.
		{"clerk-changes-the-error", "kvsrv", "basic/answers", 1, "", []string{`ErrVersion`, `Err:"ErrNoKey"`}},
		{"submit-registers-late", "shardkv", "shards/group_crashes", 5, "", []string{
			`misses-result\(\d+, Submit\)`, `rsm\.go:\d+`, `History of shard`,
		}},
	} {
		t.Run(c.program, func(t *testing.T) {
			t.Parallel()
			p := setup{Dir: ".", Files: fixtureOrCase(t, c.program), Lab: labNamed(t, c.lab).Files()}.mustBuild(t)
			spec := grader.Spec{Match: regexp.MustCompile("^" + c.test + "$"), Seed: c.seed, Seeds: 1}
			result := mustGrade(t, p, spec).Parts[0].Tests[0]
			if result.Failure == nil {
				t.Fatalf("%s passes", c.test)
			}
			findCauses(t, p, result)

			text := briefReport(withIDs(&result), "en")
			t.Log(text)
			rest := strings.Join(strings.Fields(text), " ") // undo the wrapping of lines
			for _, want := range c.want {
				at := regexp.MustCompile(want).FindStringIndex(rest)
				if at == nil {
					t.Fatalf("the report lacks %q, or has it too early", want)
				}
				rest = rest[at[1]:]
			}

			isSize := c.test == "snapshots/size"
			if hints := result.Failure.Hints; isSize && !strings.HasPrefix(hints[0].En, "A snapshot needs only") {
				t.Errorf("got the hint %q for a snapshot that is too large", hints[0].En)
			}

			want := 0
			if slices.Contains(markedRules, c.rule) {
				want = 1
			}
			if got := len(regexp.MustCompile(markedRow).FindAllString(text, -1)); got != want {
				t.Fatalf("%d rows are marked, want %d", got, want)
			}
			if c.rule != "" {
				checkHistory(t, &result, c.rule)
			}
		})
	}
}

// The entry that this deposed leader applies is another client's, so its code doesn't belong to the lost Append.
func TestHistoryQuotesNoForeignEntry(t *testing.T) {
	t.Parallel()
	checkText(t, briefFailure(t, "bugs-kv/reply-by-index-alone", "kv", "faults/sweep"), `no server has stored`, `!no server has stored.*, in change`)
}

func TestHistoryShowsTheLostWriteAndWhatRemovedIt(t *testing.T) {
	t.Parallel()
	checkText(t, briefFailure(t, "bugs-kv/append-as-put", "kv", "service/concurrent"),
		`"<0.0>" is missing.* History of key.* Append\("all", "<0.0>"\) returns`,
		`History of key.* kv/server.go:183`, `!Before the check fails`)
}

func TestHistoryLeavesAnInnocentGetAlone(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		program, lab, test string
		want               []string
	}{
		{"history-write-taken-for-duplicate", "kvraft", "service/answers",
			[]string{`in Do .*?d.Serial\+1 >= args.Serial`, `!kv.data\[args.Key\]`}},
		{"history-writes-never-stored", "kvraft", "service/basic", []string{`args.Kind == "append"`, `!kv.data\[args.Key\]`}},
		{"history-shard-copied-early", "shardkv", "shards/group_crashes",
			[]string{`Group 1 has \S+ when it answers Move, but group 3 goes on without`, `!server.go:\d+, in [gG]et`}},
		{"history-snapshot-in-lower-case", "kvraft", "snapshots/recover", []string{`lacks the key's latest value`, `!│`}},
	} {
		t.Run(c.program, func(t *testing.T) {
			t.Parallel()
			checkText(t, briefFailure(t, c.program, c.lab, c.test), c.want...)
		})
	}
}

func TestFirstHintNamesLowerCaseFields(t *testing.T) {
	t.Parallel()
	_, result := gradeTest(t, fromCase("history-snapshot-in-lower-case"), "kvraft", "snapshots/recover")
	if result.Failure == nil {
		t.Fatal("the test passes")
	}
	checkText(t, result.Failure.Hints[0].En, `lower-case letter: image.data, image.clients, image.applied\.`)
}

// Two controllers make different changes with one number. Much later, a group rightly refuses to install a shard.
func TestHistoryDoesNotBlameARightRefusal(t *testing.T) {
	t.Parallel()
	lab := labNamed(t, "shardkv").Files()
	files := overlaySkeleton(t, lab, fixtureOrCase(t, "history-rival-compares-numbers"))
	p := setup{Dir: ".", Files: files, Lab: lab}.mustBuild(t)
	failed := firstFailed(mustGrade(t, p, grader.Spec{Match: regexp.MustCompile("^fencing/rivals$"), FailFast: true}))
	if failed == nil {
		t.Fatal("the test passes")
	}
	findCauses(t, p, *failed)

	checkText(t, briefReport(failed, "en"), `Two configurations have the number.*\.Num != new\.Num`,
		`!`+markedRow, `!shardgrp/server.go:\d+, in move`)
	for _, row := range failed.Failure.KeyHistory.Rows {
		if strings.HasPrefix(row.What.En, "shards[") && row.Lines != nil && !strings.HasPrefix(row.Lines[0].File, "shardgrp/") {
			t.Errorf("the write %q is attributed to %s", row.What.En, row.Lines[0].Function)
		}
	}
}

func TestHistoryWithoutAMarkLeavesTheCodeToTheCause(t *testing.T) {
	t.Parallel()
	checkText(t, briefText(withIDs(explainedFailure(t, "bugs-kv/read-from-leaders-map", "kv", "faults/lossy"))),
		`answers-without-start.* History of key`, `!History of key.*│`)
}

// markedRow matches the mark of a row in a history. A line that panics has the same mark, before its number.
const markedRow = `✗ +\d+\.\d+ s`

func checkHistory(t *testing.T, result *grader.TestResult, rule string) {
	f := result.Failure
	if (rule == onlyFacts) != (f.Cause == nil) || (f.Cause != nil && f.Cause.Rule != rule) {
		t.Errorf("got the cause %+v, want the rule %s", f.Cause, rule)
	}

	marked := slices.Contains(markedRules, rule)
	if f.KeyHistory.Heading.IsZero() == marked || (f.Cause != nil && f.Cause.IsProven() != marked) {
		t.Errorf("got the heading %q and the cause %+v, want a broken rule: %t", f.KeyHistory.Heading.En, f.Cause, marked)
	}

	for lang, replaced := range map[string]string{"en": "What happened", "zh": "事情经过"} {
		text, title := briefReport(result, lang), f.KeyHistory.Title.In(lang)
		before, history, found := strings.Cut(text, title)
		history, _, _ = strings.Cut(history, "\n\n")
		if !found {
			t.Errorf("want the history's Title %q in the report:\n%s", title, text)
		}
		if strings.Contains(before, replaced) {
			t.Errorf("want no %q before the history:\n%s", replaced, text)
		}
		if strings.Contains(history, "%!") {
			t.Errorf("want no formatting error (%%!) in the history:\n%s", text)
		}
		if n := strings.Count(history, "\n"); n > maxHistoryLines {
			t.Errorf("the history in %s has %d lines, want at most %d", lang, n, maxHistoryLines)
		}
	}

	if text := briefReport(view.WithoutLines(result), "en"); strings.Contains(text, ".go:") {
		t.Errorf("the report shows a source line although the course hides them:\n%s", text)
	}
}

func fixtureOrCase(t *testing.T, name string) fs.FS {
	all := fixtures(t)
	if i := slices.IndexFunc(all, func(f fixture) bool { return f.name == name }); i >= 0 {
		return all[i].files(t)
	}
	return os.DirFS(writeCase(t, name))
}

func briefReport(result *grader.TestResult, lang string) string {
	var b strings.Builder
	report.New(&b, report.Options{Lang: lang, Width: 120}).Brief(result)
	return b.String()
}

// No row is marked in a passing run of a valid service. The test pretends that the last operations on a few keys failed.
func TestValidServicesGetNoMark(t *testing.T) {
	t.Parallel()
	const keysPerRun = 2
	usual := []string{"correct/shardkv-2024", "correct/shardkv-2025", "correct/kvraft-2025", "correct/kv"}
	for _, f := range selectPrograms(t, fixtures(t), tier.All(), usual...) {
		tests := ""
		switch {
		case f.name == "correct/shardkv-2024", strings.HasPrefix(f.name, "designs/shardkv-push"):
			tests = "shards/(interrupted|unreliable)"
		case f.name == "correct/shardkv-2025", strings.HasPrefix(f.name, "designs/shardkv-"):
			tests = "shards/group_crashes|fencing/replaced"
		case f.name == "correct/kvraft-2024", f.name == "correct/kvraft-2025":
			tests = "snapshots/(install|recover)"
		case f.name == "correct/kv":
			tests = "snapshots/(retried|done_before)"
		default:
			continue
		}

		t.Run(f.name, func(t *testing.T) {
			t.Parallel()
			p := setup{Dir: ".", Files: f.files(t), Lab: labNamed(t, f.lab).Files()}.mustBuild(t)
			histories := 0
			spec := grader.Spec{Match: regexp.MustCompile("^(" + tests + ")$"), Seed: *firstFlag, Seeds: 1}
			for _, part := range mustGrade(t, p, spec).Parts {
				for _, result := range part.Tests {
					if result.Failure != nil {
						t.Fatalf("%s fails: %s", result.Name, result.Failure.Message)
					}
					for _, id := range lastOperationsByKey(t, p, &result, keysPerRun) {
						histories += checkNoMark(t, p, result, id)
					}
				}
			}
			if histories == 0 {
				t.Error("no run has a history, so nothing was checked")
			}
		})
	}
}

// checkNoMark explains a passing run as if an operation had failed. It returns 1 if that yields a history, or else 0.
func checkNoMark(t *testing.T, p *grader.Program, result grader.TestResult, operationID uint64) int {
	f := &grader.Failure{Violation: grader.Violation{
		Kind: check.Safety, Property: string(check.Linearizability), Seed: result.Runs[0].Seed,
		Time: result.Runs[0].Virtual, History: []check.Operation{{ID: operationID}}, JudgedOperation: operationID,
	}}
	result.Failure = f
	findCauses(t, p, result)
	if f.Cause != nil {
		t.Errorf("%s/%s: %s\n%s", result.Part, result.Name, f.Cause.What, briefReport(&result, "en"))
	}
	if f.KeyHistory == nil {
		return 0
	}
	for _, row := range f.KeyHistory.Rows {
		// Apart from a finding's sentence, a row's details are phrases.
		hasSentence := slices.ContainsFunc(row.Details, func(d i18n.Text) bool { return strings.HasSuffix(d.En, ".") })
		if !row.Mark.IsZero() || hasSentence {
			t.Errorf("%s/%s: %s\n%s", result.Part, result.Name, row.Mark, briefReport(&result, "en"))
		}
	}
	return 1
}

// lastOperationsByKey returns the ID of the last operation on each of the n keys that a run used last.
func lastOperationsByKey(t *testing.T, p *grader.Program, result *grader.TestResult, n int) (ids []uint64) {
	out, err := p.Run(t.Context(), grader.Run{Part: result.Part, Test: result.Name, Seed: result.Runs[0].Seed})
	if err != nil {
		t.Fatal(err)
	}
	trace := decodeTrace(t, out.Trace)

	seen := map[string]bool{}
	for _, r := range slices.Backward(trace.Records) {
		if call := string(r.Data); r.Kind == sim.RecInvoke && r.Name == "get" && !seen[call] && len(ids) < n {
			seen[call] = true
			ids = append(ids, r.ID)
		}
	}
	return ids
}

package acceptance

// This file produces the stored results, on which package report tests the wording of reports. See package stored.

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"io/fs"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/internal/acceptance/solutions"
	"github.com/raftlab/raftlab/grader/internal/acceptance/stored"
	"github.com/raftlab/raftlab/grader/internal/acceptance/verdicts"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/dev/golden"
	"github.com/raftlab/raftlab/internal/dev/tier"
	"github.com/raftlab/raftlab/labs"
)

// A storedCase is a grading whose result is stored.
type storedCase struct {
	name string
	// row names a planted bug in verdicts.txt, which supplies the program, the lab, a test and the seed. A case without
	// a row sets lab and files.
	row   string
	lab   string
	files source
	// tests is a regular expression for further tests. The report of a single test has more details.
	tests string
	// thorough adds the searches that need another build or many runs: for data races, on the reference Raft, and for
	// the point of no return.
	thorough bool
}

// storedCases covers each lab and each kind of failure. `make reports` grades them all, so prefer short tests.
func storedCases() []storedCase {
	correct := folder("correct")
	skeleton := func(t *testing.T) fs.FS { return overlaySkeleton(t, labs.Raft()) }
	return []storedCase{
		{name: "safety-vote", files: folder("example-bug"), tests: "election/initial|persistence/two_candidates", thorough: true},
		{name: "safety-commit", row: "bugs/commits-old-term"},
		{name: "safety-several-tests", row: "bugs/commit-quorum-too-small", tests: "agreement/(basic|old_leader|half)"},
		{name: "safety-two-mistakes", row: "pairs/old-append-reply-counted+deposed-leader-finishes-rounds",
			tests: "election/initial"},
		{name: "stall-commit", row: "bugs/leader-commit-ignored", tests: "election/initial"},
		{name: "stall-election", row: "bugs/candidate-gives-up"},
		{name: "stall-same-request", row: "bugs/lost-entries-not-sent-again", tests: "agreement/basic"},
		{name: "stall-lower-case", row: "bugs/lower-case-field"},
		{name: "stall-skeleton", files: skeleton, tests: "election/initial|agreement/basic"},
		{name: "deadlock", row: "bugs/lock-held-during-call", tests: "election/initial"},
		{name: "panic", row: "bugs/cut-without-offset", tests: "election/initial"},
		{name: "panic-with-values", files: fromCase("commit-index-not-restored"), tests: "compaction/(all_crash|basic)"},
		{name: "exit", row: "bugs/fatal-on-lost-call"},
		{name: "limit-rpcs", row: "bugs/heartbeats-too-often"},
		{name: "limit-log", row: "bugs/log-not-cut", tests: "election/initial"},
		{name: "advice-timer", row: "bugs/candidate-refuses-leader", tests: "election/initial"},
		{name: "advice-unsaved-vote", files: folder("example-bug"), tests: "election/(initial|reelection)"},
		{name: "race-and-vet", tests: "election/initial", thorough: true, files: correct.with(
			`(GetState\(\) \(int, bool\) \{)\s+rf.mu.Lock\(\)\s+defer rf.mu.Unlock\(\)`, "$1",
			`slices.Clone\((rf.log\[prev\+1-rf.baseIndex:\])\)`, "$1")},
		{name: "build-errors", files: correct.with(`rf\.votedFor = args\.CandidateID`, `rf.votedFor = "me"; rf.missing()`)},
		{name: "build-refused", files: correct.with(`"math/rand(/v2)?"`, "$0\n\t_ \"os/exec\"")},
		{name: "build-partial", lab: "kvraft", tests: "(rsm|service)/basic",
			files: checkout("kvraft2025").with(`func MakeClerk\(`, "var half int = missing\n\n$0")},

		{name: "kv-applied-twice", row: "bugs-kv/no-duplicate-detection-on-reference"},
		{name: "kv-wrong-restore", row: "bugs-kv/table-not-restored"},
		{name: "kv-wrong-answer", row: "bugs-kv/put-version-ignored", thorough: true},
		{name: "kv-stuck-clerk", row: "bugs-kv/clerk-asks-one-server-on-reference"},
		{name: "kv-stuck-raft", lab: "kv", tests: "service/basic", thorough: true,
			files: source(solutions.KV).with(`rf\.applyCh <- msg`, "_ = msg")},
		{name: "lock-two-holders", row: "bugs-kv/set-without-test-on-reference", tests: "lock/one"},
		{name: "kvsrv-missing-maybe", row: "bugs-kvsrv/clerk-hides-the-doubt", tests: "basic/answers"},
		{name: "kvlock-stall", row: "bugs-kvlock/free-has-two-names"},
		{name: "kvraft-stuck-submit", row: "bugs-kvraft/2025-Submit-waits-for-ever-for-an-entry-that-is-lost"},
		{name: "kvraft-panic", row: "bugs-kvraft/2024-the-applier-sends-on-a-channel-that-the-handler-has-closed"},
		{name: "kvraft-slow", lab: "kvraft", files: fromCase("raft-applier-polls"), tests: "service/speed"},
		{name: "kvraft-wrong-alone", lab: "kvraft", files: fromCase("get-drops-its-error"), tests: "snapshots/recover"},
		{name: "shardkv-wrong-error", lab: "shardkv", files: fromCase("frozen-get-returns-maybe"),
			tests: "shards/one_clerk_unreliable"},
		{name: "shardkv-controller", row: "bugs-shardkv/configurations-share-a-map"},
		{name: "shardkv-lost-data", row: "bugs-shardkv/shards-arrive-empty", tests: "shards/init_query"},
		{name: "shardkv-late-write", row: "bugs-shardkv/shards-not-frozen"},
		{name: "shardkv-stall", row: "bugs-shardkv/old-controllers-obeyed"},
	}
}

// TestStoredResultsAreFresh grades each case again, and compares the result with the stored one. With -update, it
// replaces the results that have changed.
func TestStoredResultsAreFresh(t *testing.T) {
	tier.LongTable(t)
	if !golden.SameGo() {
		t.Skipf("the results are for %sx", tableGo)
	}
	t.Parallel()

	for _, c := range storedCases() {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			got := mustEncode(t, c.grade(t))
			want, err := stored.ReadJSON("../../..", c.name)
			switch {
			case bytes.Equal(got, want):
			case *update:
				if err := stored.WriteJSON("../../..", c.name, got); err != nil {
					t.Fatal(err)
				}
			case err != nil:
				t.Errorf("%v; make reports writes it", err)
			default:
				t.Errorf("the result is stale; run make reports (-stored +now):\n%s", golden.Diff(string(want), string(got)))
			}
		})
	}
}

func TestEveryStoredResultHasACase(t *testing.T) {
	names, err := stored.Names("../../..")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range names {
		if !slices.ContainsFunc(storedCases(), func(c storedCase) bool { return c.name == name }) {
			t.Errorf("nothing refreshes %s/%s.*: remove these files", stored.Dir, name)
		}
	}
}

// setup returns the program and the runs of the case.
func (c storedCase) setup(t *testing.T) setup {
	f := fixture{lab: cmp.Or(c.lab, "raft"), files: c.files}
	s := setup{Dir: ".", Seed: 1, Seeds: 1}
	tests := c.tests
	if c.row != "" {
		all := fixtures(t)
		i := slices.IndexFunc(all, func(f fixture) bool { return f.name == c.row })
		part, test, seed, ok := verdicts.Open(t, verdictsFile, false).Row(c.row).Run()
		if i < 0 || !ok {
			t.Fatalf("%s has no run for %s", verdictsFile, c.row)
		}
		f, s.Seed = all[i], seed
		tests += "|" + part + "/" + test
	}

	s.Files, s.Lab, s.OnReference = f.files(t), labNamed(t, f.lab).Files(), f.onReference
	s.Match = regexp.MustCompile("^(" + tests + ")$")
	return s
}

// grade grades the case, and explains the result as the grade command does.
func (c storedCase) grade(t *testing.T) *stored.Grading {
	s := c.setup(t)
	g := new(stored.Grading)
	p, err := s.build(t)
	if err == nil {
		g.Result = mustGrade(t, p, s.spec())
		c.explain(t, s, p, g.Result)
		removeVolatile(g.Result)
	} else if !errors.As(err, &g.BuildError) {
		t.Fatal(err)
	}

	text := mustEncode(t, g)
	g.Files = map[string]string{}
	for name, file := range solutions.Overlay(t, s.Files) {
		if strings.HasSuffix(name, ".go") && bytes.Contains(text, []byte(name)) {
			g.Files[name] = string(file.Data)
		}
	}
	return g
}

func (c storedCase) explain(t *testing.T, s setup, p *grader.Program, res *grader.Result) {
	ctx := t.Context()
	vet := explain.FindingsIn(ctx, p.Lab(), submission.Source{Dir: s.Dir, Files: s.Files}, build.Options{})
	o := explain.Options{Causes: true, Variables: true}
	if c.thorough {
		s.OnReference = true
		o.OnReference = func() (*grader.Program, error) { return s.build(t) }
		o.Vet, o.PointOfNoReturn = vet, true
	}
	if err := explain.Failures(ctx, p, res, o); err != nil {
		t.Fatal(err)
	}
	if !c.thorough {
		return
	}

	if err := grader.FindRaces(ctx, p, res, grader.Options{}); err != nil {
		t.Fatal(err)
	}
	if res.Status == grader.Passed {
		explain.AddFindings(p.Lab(), res, vet)
	}
}

// removeVolatile replaces the fields that change with the machine, or with any edit of the kit or the lab. Otherwise,
// most commits would make all results stale.
func removeVolatile(res *grader.Result) {
	const hash = "0123456789abcdef"
	res.Grader, res.Go = "devel", tableGo+"0"
	res.Module, res.LabHash, res.Hash = hash, hash, hash
	res.Timing = grader.Timing{Build: time.Second, Compile: time.Second, Run: time.Second, Total: 3 * time.Second}
	for _, part := range res.Parts {
		for _, test := range part.Tests {
			for i := range test.Runs {
				run := &test.Runs[i]
				run.Hash, run.Behavior, run.Fuel = hash, hash, 0
			}
		}
	}
}

func mustEncode(t *testing.T, g *stored.Grading) []byte {
	data, err := json.MarshalIndent(g, "", " ")
	if err != nil {
		t.Fatal(err)
	}
	return data
}

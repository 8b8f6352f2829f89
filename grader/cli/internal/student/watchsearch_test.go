package student

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/cli/internal/evidence"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/dev/golden"
	"github.com/raftlab/raftlab/internal/dev/tier"
)

// A searchFolder is a session of grade watch on a copy of a Raft, in the current folder. The test calls the session's
// methods in the watcher's order.
type searchFolder struct {
	*watchSession
	t   *testing.T
	out *strings.Builder
}

func watchCopy(t *testing.T, server string, args ...string) *searchFolder {
	tier.Long(t)
	if !golden.SameGo() {
		t.Skip("with another Go release, other runs fail")
	}
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(filepath.Join("../../../testdata", server))); err != nil {
		t.Fatal(err)
	}
	t.Setenv("LC_ALL", "en_US.UTF-8")
	t.Chdir(dir)
	EvidenceScope = dir

	out := new(strings.Builder)
	c := &Commands{Session: &session.Session{Lang: "en", Stdout: out, Stderr: io.Discard}}
	g := &grading{runFlags: runFlags{seeds: 1}}
	if err := c.readArgs(g, args); err != nil {
		t.Fatal(err)
	}
	s := &watchSession{c: c, g: g, f: &gradeFlags{show: report.Options{Replay: g.replayCommand}}, stdout: out}
	s.subject = &labWatch{watchSession: s}
	t.Cleanup(s.close)
	return &searchFolder{s, t, out}
}

// save replaces a text in a file, and tells the session.
func (s *searchFolder) save(file, old, new string) {
	s.t.Helper()
	code, err := os.ReadFile(file)
	if err != nil || !strings.Contains(string(code), old) {
		s.t.Fatalf("%s lacks %q: %v", file, old, err)
	}
	if err := os.WriteFile(file, []byte(strings.Replace(string(code), old, new, 1)), 0o666); err != nil {
		s.t.Fatal(err)
	}
	s.announce(eventChanged, 0)
}

// pass grades the code, which must pass.
func (s *searchFolder) pass() {
	s.t.Helper()
	if _, err := s.grade(s.t.Context(), nil); err != nil || !s.last.hasPassed() {
		s.t.Fatalf("the grading didn't pass: %v\n%s", err, s.out)
	}
}

// retried tries the last find again, and returns the output.
func (s *searchFolder) retried() string {
	s.out.Reset()
	s.retryFind(s.t.Context())
	return s.out.String()
}

// lastRows returns the screen's bars and the end of its body.
func (s *searchFolder) lastRows(n int) string {
	page := s.subject.page()
	rows := strings.Split(strings.TrimSpace(page.Body), "\n")
	return fmt.Sprintf("[%s]\n%s\n[%s]\n", page.Head, strings.Join(rows[max(0, len(rows)-n):], "\n"), page.Keys)
}

// saveVote repairs the bug of example-bug.
func (s *searchFolder) saveVote() {
	const vote = "rf.votedFor = args.CandidateID\n"
	s.save("raft/election.go", vote, vote+"rf.persist()\n")
}

func TestSearchFindsARareSeed(t *testing.T) {
	g := golden.NewTranscript(t)
	s := watchCopy(t, "example-bug", "persistence/crash_points")
	s.pass()
	s.search(t.Context())
	g.Add("the find, with its command and the points", s.lastRows(10))
	g.Add("grade mentions it after a pass", s.c.evidenceLines(s.g, s.last.program, s.last.res))

	s.c.Lang = "zh"
	g.Add("in Chinese", s.lastRows(5))
	s.c.Lang, s.last.hidden = "en", 3
	g.Add("with hidden tests, only the visible ones have passed", s.lastRows(2))

	s.save("raft/election.go", "package raft", "package raft // edited")
	g.Add("after an edit that repairs nothing", s.retried())
	s.pass()
	g.Add("the pass doesn't replace the find", s.lastRows(4))

	s.saveVote()
	g.Add("after the repair", s.retried())
	s.pass()
	if s.last.find != nil {
		t.Errorf("the find is still shown:\n%s", s.lastRows(10))
	}
}

func TestSearchFindsADataRace(t *testing.T) {
	g := golden.NewTranscript(t)
	// The grading checks only election/duels for races, and that test has fewer servers.
	s := watchCopy(t, "correct", "election/many", "election/duels")
	const getState = "GetState() (int, bool) {\n"
	const unlocked = "\tif len(rf.peers) == 7 {\n\t\treturn rf.currentTerm, rf.role == leader\n\t}\n"
	s.save("raft/raft.go", getState, getState+unlocked)
	s.pass()
	s.search(t.Context())
	g.Add("the find, with its command and the points", s.lastRows(14))
	g.Add("grade mentions it after a pass", s.c.evidenceLines(s.g, s.last.program, s.last.res))

	s.save("raft/raft.go", unlocked, "")
	g.Add("after the repair", s.retried())
}

func TestSearchRetriesAHuntsScript(t *testing.T) {
	g := golden.NewTranscript(t)
	s := watchCopy(t, "example-bug", "election/initial")
	s.pass()
	fd := &finder{c: s.c, g: *s.g, f: s.f, program: s.last.program, onShrink: func() {}}
	found, err := fd.tryHunt(t.Context(), grader.HuntSpec{Seed: 21, First: 12, Scenarios: 1})
	if found == nil {
		t.Fatalf("no find: %v", err)
	}
	s.showFind(t.Context(), found)
	g.Add("the find, with its script and the points", s.lastRows(9))
	if fails, err := fd.scenarioFails(t.Context(), found); !fails || err != nil {
		t.Errorf("the whole scenario doesn't confirm the find: %v", err)
	}

	s.save("raft/raft.go", "electionTimeoutMax = 800", "electionTimeoutMax = 700")
	g.Add("after an edit that only changes the timing", s.retried())
	s.pass()
	g.Add("the command has the seed that fails now", s.lastRows(4))

	s.saveVote()
	g.Add("after the repair", s.retried())
	s.pass()
	fd.program = s.last.program
	if fails, err := fd.scenarioFails(t.Context(), found); fails || err != nil {
		t.Errorf("the whole scenario fails after the repair: %v", err)
	}
}

func TestSearchHuntsOnlyInAWholeLab(t *testing.T) {
	s := watchCopy(t, "correct")
	program, err := s.g.build(t.Context(), quietProgress())
	if err != nil {
		t.Fatal(err)
	}
	defer program.Close()

	res := new(grader.Result)
	for i, part := range s.g.lab.Parts {
		test := grader.TestResult{Name: part.Tests[0].Name, Runs: make([]grader.RunResult, 1)}
		res.Parts = append(res.Parts, grader.PartResult{Name: part.Name, Tests: []grader.TestResult{test}})
		plan, _ := s.g.planSearch(program, res, searchWork)
		if hunts, want := plan.hunt.count > 0, i == len(s.g.lab.Parts)-1; hunts != want {
			t.Errorf("with the parts up to %s, hunts = %v, want %v", part.Name, hunts, want)
		}
	}

	s.g.spec.Match = regexp.MustCompile("a")
	if plan, _ := s.g.planSearch(program, res, searchWork); plan.hunt.count > 0 {
		t.Error("a selection of single tests has a hunt")
	}
}

func TestOnlyALabsPassStartsASearch(t *testing.T) {
	passed, failed := watchResult{res: result()}, watchResult{res: result("a")}
	for name, c := range map[string]struct {
		subject    watchSubject
		last       watchResult
		json, want bool
	}{
		"a pass":         {subject: new(labWatch), last: passed, want: true},
		"a failure":      {subject: new(labWatch), last: failed},
		"a passed retry": {subject: new(labWatch), last: watchResult{res: result(), retried: true}},
		"no build":       {subject: new(labWatch)},
		"--json":         {subject: new(labWatch), last: passed, json: true},
		"a step":         {subject: new(exerciseWatch), last: passed},
		"an exam":        {subject: new(examWatch), last: passed},
		"the finale":     {subject: new(finaleWatch), last: passed},
	} {
		s := &watchSession{c: &Commands{Session: &session.Session{JSON: c.json}}, subject: c.subject, last: c.last}
		if got := s.searches(); got != c.want {
			t.Errorf("%s: searches = %v, want %v", name, got, c.want)
		}
	}
}

// The test interrupts real runs by the clock, so each execution tries other moments.
func TestInterruptionsAndWorkersChangeNoSearch(t *testing.T) {
	s := watchCopy(t, "example-bug", "election/initial", "persistence/crash_points")
	s.pass()
	plan, _ := s.g.planSearch(s.last.program, s.last.res, searchWork/100)
	plan.hunt = searchTask{evidence.Hunt, []searchSeries{{"21", 1}}, 0, 8 * searchRounds}

	run := func(ctx context.Context, store evidence.Store, workers int) *find {
		fd := &finder{c: s.c, g: *s.g, f: s.f, program: s.last.program, onShrink: func() {}}
		fd.g.workers = workers
		return (&search{plan: plan, try: fd.try, store: store}).run(ctx, 0, func(searchProgress) {})
	}

	whole, pieces := evidence.Open(t.TempDir(), "key"), evidence.Open(t.TempDir(), "key")
	want := run(t.Context(), whole, 1)
	for i := range 10 {
		ctx, cancel := context.WithTimeout(t.Context(), time.Duration(i)*30*time.Millisecond)
		run(ctx, pieces, 1+i%3)
		cancel()
	}
	got := run(t.Context(), pieces, 4)

	if want == nil || got == nil || got.command != want.command {
		t.Errorf("the interrupted searches find %+v, and the whole one %+v", got, want)
	}
	if d := cmp.Diff(whole.Read(), pieces.Read()); d != "" {
		t.Errorf("the counts differ (-whole +interrupted):\n%s", d)
	}
}

func TestSearchStatus(t *testing.T) {
	lab, err := grader.OpenLab("raft")
	if err != nil {
		t.Fatal(err)
	}
	whole := &search{plan: searchPlan{hunt: searchTask{count: 1}}}
	noDetector := &search{plan: whole.plan, errs: map[evidence.Method]error{evidence.Races: errors.New("too many probes")}}

	g := golden.NewTranscript(t)
	for _, lang := range []string{"en", "zh"} {
		c, all := &Commands{Session: &session.Session{Lang: lang}}, &grading{lab: lab}
		g.Add(lang+": at the start", c.searchStatus(searchProgress{total: 100, left: 100}, 0))
		g.Add(lang+": after a minute", c.searchStatus(searchProgress{100, 80, 20}, time.Minute))
		g.Add(lang+": a later command goes on", c.searchStatus(searchProgress{100, 20, 20}, time.Minute))
		g.Add(lang+": almost done", c.searchStatus(searchProgress{100, 0.5, 99.5}, 5*time.Minute))
		g.Add(lang+": at the end", c.searchEnded(all, whole, true))
		g.Add(lang+": without a terminal", c.searchEnded(all, whole, false))
		g.Add(lang+": the race detector doesn't work", c.searchEnded(all, noDetector, true))
		onePart := &grading{lab: lab, spec: grader.Spec{Parts: []string{"election"}}}
		g.Add(lang+": one part", c.searchEnded(onePart, new(search), true))
	}
}

func TestEvidenceSummary(t *testing.T) {
	finished := evidenceSummary{
		course: testRuns{28, 260}, extra: testRuns{70, 70}, inCourse: true, hasMoreSeeds: true,
		raceTests: 98, checked: 98, scenarios: 3900,
	}
	g := golden.NewTranscript(t)
	for _, lang := range []string{"en", "zh"} {
		c := &Commands{Session: &session.Session{Lang: lang}}
		add := func(name string, s evidenceSummary) { g.Add(lang+": "+name, c.formatSummary(s)) }
		add("a finished search in a checkout", finished)
		add("--seeds outside a checkout", evidenceSummary{course: testRuns{98, 20}, hasMoreSeeds: true, raceTests: 98})
		add("one test", evidenceSummary{course: testRuns{1, 5000}, hasMoreSeeds: true, raceTests: 1})
		add("only a hunt", evidenceSummary{course: testRuns{98, 1}, raceTests: 98, scenarios: 1})
		add("some race checks", evidenceSummary{course: testRuns{39, 1}, raceTests: 39, checked: 12, cut: 2})
		add("a failure", evidenceSummary{find: "grade replay hunt-1-86.star"})
		add("a data race", evidenceSummary{find: "grade race election/many", isRace: true})

		if got := c.formatSummary(evidenceSummary{course: testRuns{98, 1}, raceTests: 98}); got != "" {
			t.Errorf("a default grading has the summary %q, want none", got)
		}
	}
}

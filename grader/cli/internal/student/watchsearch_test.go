package student

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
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

	s.save("raft/raft.go", unlocked, "")
	g.Add("after the repair", s.retried())
}

func TestSearchRetriesAHuntsScript(t *testing.T) {
	g := golden.NewTranscript(t)
	s := watchCopy(t, "example-bug", "election/initial")
	s.pass()
	fd := &finder{c: s.c, g: *s.g, f: s.f, program: s.last.program, onShrink: func() {}}
	found, err := fd.tryHunt(t.Context(), t.Context(), grader.HuntSpec{Seed: 21, First: 12, Scenarios: 1})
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
		plan, _ := s.g.planSearch(program, res)
		if want := i == len(s.g.lab.Parts)-1; plan.hunts != want {
			t.Errorf("with the parts up to %s, hunts = %v, want %v", part.Name, plan.hunts, want)
		}
	}

	s.g.spec.Match = regexp.MustCompile("a")
	if plan, _ := s.g.planSearch(program, res); plan.hunts {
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

func TestSearchStatus(t *testing.T) {
	lab, err := grader.OpenLab("raft")
	if err != nil {
		t.Fatal(err)
	}
	whole := searchPlan{tests: make([]passedTest, 98), checksRaces: true, hunts: true}
	onePart := searchPlan{tests: make([]passedTest, 13), checksRaces: true}
	progress := func(races, seeds, scenarios int) searchProgress {
		return searchProgress{reached: [...]int{races, seeds, scenarios}}
	}
	noHunt, noDetector := progress(98, 9, 0), progress(0, 30, 1450)
	noHunt.errs[byHunt] = grader.ErrNoTests
	noDetector.errs[byRaces] = errors.New("the program needs too many probes")

	g := golden.NewTranscript(t)
	for _, lang := range []string{"en", "zh"} {
		s := searchStatus{&Commands{Session: &session.Session{Lang: lang}}, &grading{lab: lab}, whole}
		g.Add(lang+": at the start", s.running(searchProgress{}))
		g.Add(lang+": after a round", s.running(progress(40, 2, 50)))
		g.Add(lang+": at the end", s.ended(progress(98, 30, 1450)))
		g.Add(lang+": a lab without a hunt", s.ended(noHunt))
		g.Add(lang+": the race detector doesn't work", s.ended(noDetector))
		s.plan, s.g.spec.Parts = onePart, []string{"election"}
		g.Add(lang+": one part", s.ended(progress(13, 900, 0)))
	}
}

package student

// This file tells the student after a pass how much the same code has been tested so far, or what a search has found
// in it.

import (
	"cmp"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/cli/internal/evidence"
)

// evidenceLines sums up the stored evidence for the tests of the visible result res. It returns "" unless res has
// passed, and there is more to tell than the runs of a default grading.
func (c *Commands) evidenceLines(g *grading, p *grader.Program, res *grader.Result) string {
	// A find's command would give a secret seed away.
	if c.JSON || g.usesSecretSeed() || res.Status != grader.Passed {
		return ""
	}
	record := g.evidenceStore(p).Read()
	record.Merge(g.recordOf(res))
	return c.formatSummary(g.summarize(p, res, &record))
}

// An evidenceSummary is the evidence for the selected tests.
type evidenceSummary struct {
	// find is the command that repeats a find, or "".
	find   string
	isRace bool // the find is a data race

	course, extra testRuns // if the code isn't from MIT's course, all tests are in `course`
	inCourse      bool
	hasMoreSeeds  bool // a group of tests has passed more seeds than a default grading runs

	raceTests, checked, cut int // the tests that the race detector can check, has checked, and has checked only in part
	scenarios               int
}

// testRuns tells how many seeds each test of a group has passed, at least.
type testRuns struct{ tests, runs int }

func (t *testRuns) add(runs int) {
	if t.tests == 0 || runs < t.runs {
		t.runs = runs
	}
	t.tests++
}

func (g *grading) summarize(p *grader.Program, res *grader.Result, r *evidence.Record) (s evidenceSummary) {
	tests := g.searchedTests(res)
	var usualCourse, usualExtra testRuns
	for _, t := range tests {
		group, usual := &s.course, &usualCourse
		if isExtraTest(t) {
			group, usual = &s.extra, &usualExtra
		}
		group.add(r.Set(evidence.Passed, evidence.Series{Method: evidence.Seeds, Name: t.ID()}).Len())
		usual.add(g.defaultSeeds(p, t))
		s.inCourse = s.inCourse || (t.InCourse != nil && *t.InCourse)

		if p.Lab().HasUnitTests(t.Part) {
			continue
		}
		s.raceTests++
		switch races := (evidence.Series{Method: evidence.Races, Name: t.ID()}); {
		case r.Set(evidence.Passed, races) != nil:
			s.checked++
		case r.Set(evidence.Cut, races) != nil:
			s.checked++
			s.cut++
		}
	}
	s.hasMoreSeeds = s.course.runs > usualCourse.runs || s.extra.runs > usualExtra.runs

	// The report's own races contradict a clean check, which used other runs.
	if len(res.Races()) > 0 {
		s.checked, s.cut = 0, 0
	}

	// Like the search, the summary of a few tests leaves out scenarios, which need the whole lab.
	hunts := r.Runs[evidence.Passed][evidence.Hunt] != nil || r.Runs[evidence.Failed][evidence.Hunt] != nil
	hunts = hunts && g.hunts(p, res)
	if hunts {
		for _, hunt := range r.Series(evidence.Passed, evidence.Hunt) {
			s.scenarios += r.Set(evidence.Passed, hunt).Len()
		}
	}
	s.find, s.isRace = g.firstFind(tests, hunts, r)
	if s.isRace && len(res.Races()) > 0 {
		s.find, s.isRace = "", false // the report already shows a race, with the command that lists them all
	}
	return s
}

// defaultSeeds returns the number of seeds that t gets without --seeds.
func (g *grading) defaultSeeds(p *grader.Program, t *grader.TestResult) int {
	if test, err := p.Lab().Test(t.Part, t.Name); err == nil && g.seeds > 0 {
		return test.Seeds
	}
	return len(t.Runs)
}

// firstFind returns the command that repeats a find in r, or "". Failures come before data races.
func (g *grading) firstFind(tests []*grader.TestResult, hunts bool, r *evidence.Record) (command string, isRace bool) {
	firstIn := func(m evidence.Method) (t *grader.TestResult, seed uint64) {
		for _, t := range tests {
			if failed := r.Set(evidence.Failed, evidence.Series{Method: m, Name: t.ID()}); failed != nil {
				return &grader.TestResult{Part: t.Part, Name: t.Name}, failed[0].First
			}
		}
		return nil, 0
	}

	if t, seed := firstIn(evidence.Seeds); t != nil {
		return g.replayCommand(t, seed), false
	}
	if failed := r.Series(evidence.Failed, evidence.Hunt); hunts && failed != nil {
		seed, scenario := failed[0].HuntSeed(), int(r.Set(evidence.Failed, failed[0])[0].First)
		return g.scenarioCommand(seed, scenario, r.Scripts[huntFileName(seed, scenario)]), false
	}
	if t, seed := firstIn(evidence.Races); t != nil {
		return g.withFlags(grader.Race{Test: t.ID(), Seed: seed}.Command()), true
	}
	return "", false
}

// scenarioCommand returns the command that repeats a failing scenario, whose script was saved in `file`.
func (g *grading) scenarioCommand(seed uint64, scenario int, file string) string {
	if _, err := os.Stat(file); err != nil {
		return g.huntCommand(seed, scenario)
	}
	if dir, err := os.Getwd(); err == nil {
		if short, err := filepath.Rel(dir, file); err == nil && filepath.IsLocal(short) {
			file = short
		}
	}

	replay := *g
	replay.seed, replay.seeds = 0, 0 // the flags select the seeds of tests, and not of scripts
	var dirs []string
	if dir := cmp.Or(g.courseDir, g.dir); dir != "" {
		dirs = []string{g.archive.userPath(dir)}
	}
	return replay.fileReplayCommand(file, dirs)(nil, 0)
}

func (c *Commands) formatSummary(s evidenceSummary) string {
	switch {
	case s.find != "" && s.isRace:
		return c.Tr("An earlier run found a data race in this code. To see it:\n  %s\n",
			"之前的运行在这份代码中发现了数据竞争。要查看它：\n  %s\n", s.find)
	case s.find != "":
		return c.Tr("An earlier run found a rare failure in this code. To repeat it:\n  %s\n",
			"之前的运行在这份代码中发现了罕见的失败。要重现它：\n  %s\n", s.find)
	case !s.hasMoreSeeds && s.checked == 0 && s.scenarios == 0:
		return ""
	}

	// Each English sentence of the second line begins with a space.
	second := c.formatRaceCheck(s) + c.formatScenarios(s.scenarios)
	if s.inCourse {
		second += c.Tr(" Also run go test once.", "请再运行一次 go test。")
	}
	if second == "" {
		return c.formatRuns(s) + "\n"
	}
	return c.formatRuns(s) + "\n" + strings.TrimSpace(second) + "\n"
}

func (c *Commands) formatRuns(s evidenceSummary) string {
	first, others := s.course, s.extra
	if first.tests == 0 {
		first, others = s.extra, testRuns{}
	}

	runs := c.Tr("%s simulated runs", "%s 次模拟运行", withCommas(first.runs))
	if first.runs == 1 {
		runs = c.Tr("1 simulated run", "1 次模拟运行")
	}

	var text string
	switch {
	case first.tests == 1 && others.tests == 0:
		text = c.Tr("This test: %s, no failure.", "这项测试：%s，没有失败。", runs)
	case first.tests == 1:
		text = c.Tr("Your course's test: %s, no failure.", "你的课程的测试：%s，没有失败。", runs)
	case s.inCourse:
		text = c.Tr("Your course's %d tests: %s each, no failure.", "你的课程的 %d 项测试：各 %s，没有失败。", first.tests, runs)
	default:
		text = c.Tr("These %d tests: %s each, no failure.", "这 %d 项测试：各 %s，没有失败。", first.tests, runs)
	}
	if others.tests > 0 {
		text += c.Tr(" Extra: %s each.", "额外测试：各 %s 次。", withCommas(others.runs))
	}
	return text
}

func (c *Commands) formatRaceCheck(s evidenceSummary) string {
	tests := c.Tr("every test", "每项测试")
	if s.checked < s.raceTests {
		tests = c.Tr("%d of %d tests", "%d/%d 项测试", s.checked, s.raceTests)
	}

	switch {
	case s.checked == 0:
		return ""
	case s.cut > 0:
		return c.Tr(" Race check: %s, %d only in part.", "竞争检查：%s，其中 %d 项只查了一部分。", tests, s.cut)
	}
	return c.Tr(" Race check: %s.", "竞争检查：%s。", tests)
}

func (c *Commands) formatScenarios(n int) string {
	switch n {
	case 0:
		return ""
	case 1:
		return c.Tr(" Random faults: 1 scenario.", "随机故障：1 个场景。")
	}
	return c.Tr(" Random faults: %s scenarios.", "随机故障：%s 个场景。", withCommas(n))
}

// withCommas formats a number as in "12,000".
func withCommas(n int) string {
	digits := strconv.Itoa(n)
	for i := len(digits) - 3; i > 0; i -= 3 {
		digits = digits[:i] + "," + digits[i:]
	}
	return digits
}

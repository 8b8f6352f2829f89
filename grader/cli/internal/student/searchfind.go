package student

// This file reports what a search has found, and how far it has got.

import (
	"math"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/cli/internal/evidence"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/i18n"
)

// A find is a bug that a search has found in code that passed its tests.
type find struct {
	method     evidence.Method
	test       *grader.TestResult // the explained failure, or a passed test that has only its data races
	seed       uint64             // the test's seed; not for a hunt
	command    string             // repeats the failure; a data race has its own command
	isRepeated bool               // it was found in earlier code, and is still there

	// The remaining fields are set only for a hunt.
	huntSeed uint64
	scenario int
	script   *grader.Reproducer
	file     string // the saved script, or "" if it couldn't be written
	reseeded bool   // the script fails with another seed than the one in the file
}

// failure returns the failed test, or nil for a data race.
func (f *find) failure() *grader.TestResult {
	if f.test.Failure == nil {
		return nil
	}
	return f.test
}

// replayCommand implements report.Options.Replay.
func (f *find) replayCommand(*grader.TestResult, uint64) string { return f.command }

// on returns a version of p that has the find's test.
func (f *find) on(p *grader.Program) (*grader.Program, error) {
	if f.script == nil {
		return p, nil
	}
	p, _, err := f.script.On(p)
	return p, err
}

// formatFind returns the report on r.find. `rows` is the room on the screen, or 0.
func (c *Commands) formatFind(g *grading, r *watchResult, o report.Options, rows int) string {
	f := r.find
	var b, last strings.Builder
	o.Ending = &report.Ending{
		Out: &last, Rows: rows, Summary: c.summarizeFind(g, r),
		ShowsEvents: f.method == evidence.Hunt, // only the event log tells which faults the scenario contains
	}

	res := explain.Alone(f.test)
	if f.failure() != nil {
		res.Status = grader.Failed
		o.Ending.ReplayPurpose = i18n.New("repeat", "重现")
	}
	report.New(&b, o).Result(res)
	return b.String() + last.String()
}

// summarizeFind says where r.find comes from, and what it means for the points.
func (c *Commands) summarizeFind(g *grading, r *watchResult) string {
	f := r.find
	var origin string
	switch {
	case f.isRepeated:
		origin = c.Tr("The last find is still there.", "上次发现的问题仍然存在。")
	case f.method == evidence.Races:
		origin = c.Tr("Found by the race detector.", "由竞争检测器发现。")
	case f.method == evidence.Seeds:
		origin = c.Tr("Found with another seed.", "换用其他种子时发现。")
	default:
		origin = c.Tr("Found by a hunt, in scenario %d.", "由 hunt 在第 %d 个场景中发现。", f.scenario)
	}
	if r.res == nil { // the tests have yet to run on this code
		return origin
	}

	points := c.Tr(" The tests passed, and the points stand.", "测试都已通过，得分不变。")
	if r.hidden > 0 {
		points = c.Tr(" The visible tests passed, and their points stand.", "可见的测试都已通过，得分不变。")
	}
	canCostPoints := f.method == evidence.Seeds || (f.method == evidence.Races && g.enforcesAdvice())
	if canCostPoints {
		points += c.Tr(" A grading with other seeds can lose points for this.", "但如果评分时换用其他种子，就可能因此丢分。")
	}
	return origin + points
}

// findHeadline is the top row of the screen that shows r.find.
func (c *Commands) findHeadline(r *watchResult) string {
	what := c.Tr("FOUND a rare failure", "发现罕见的失败")
	if r.find.method == evidence.Races {
		what = c.Tr("FOUND a data race", "发现数据竞争")
	}
	if r.res == nil {
		return what + c.Tr("  testing the new code", "  正在测试新的代码")
	}
	return what + c.Tr("  the tests passed  points: %.4g/%.4g", "  测试已通过  得分：%.4g/%.4g", r.res.Points, r.res.Max)
}

// searchStatus describes a search in progress. `elapsed` is the wall time that p.worked has taken.
func (c *Commands) searchStatus(p searchProgress, elapsed time.Duration) string {
	text := c.Tr("Searching for rare bugs: %d%%", "正在查找罕见的错误：%d%%", int(100*(p.total-p.left)/p.total))
	if p.worked < p.total/searchRounds { // too little for an estimate
		return text
	}

	switch minutes := math.Round(elapsed.Minutes() * p.left / p.worked); minutes {
	case 0:
		return text + c.Tr(", less than a minute left", "，还需不到一分钟")
	case 1:
		return text + c.Tr(", about a minute left", "，还需约 1 分钟")
	default:
		return text + c.Tr(", about %.0f minutes left", "，还需约 %.0f 分钟", minutes)
	}
}

// searchEnded describes a search that has found nothing, and wasn't interrupted.
func (c *Commands) searchEnded(g *grading, s *search, hasKeys bool) string {
	text := c.Tr("The search has finished, and found nothing new.", "查找已完成，没有新的发现。")
	for _, check := range []struct {
		method  evidence.Method
		command string
	}{{evidence.Races, "grade race"}, {evidence.Seeds, "grade soak"}, {evidence.Hunt, "grade hunt"}} {
		if s.errs[check.method] != nil {
			text = c.Tr("The search found nothing new, but one check ended with an error (see %s).",
				"查找没有新的发现，但有一项检查因出错而中止（原因请运行 %s）。", g.withFlags(check.command))
			break
		}
	}

	if hasKeys {
		text += c.Tr(" Press c to search longer.", "按 c 继续查找。")
	}
	isPartial := s.plan.hunt.count == 0 && (g.spec.Match != nil || len(g.spec.Parts) > 0)
	if isPartial && g.course == nil {
		text += c.Tr(" For the whole lab: %s", "查找整个实验：%s", g.withFlags("grade watch"))
	}
	return text
}

package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/script"
)

// Result writes the report of a grading. It shows in detail what to fix first, and a line
// for each other reason why tests fail. A verbose report shows all tests and all failures.
func (r *Report) Result(res *grader.Result) {
	tests := 0
	for i := range res.Parts {
		for k := range res.Parts[i].Tests {
			tests++
			if r.o.Verbose {
				r.Test(&res.Parts[i].Tests[k])
			}
		}
	}
	groups := groupFailures(res)
	if !r.o.Verbose && tests > 1 && len(groups) > 0 {
		r.summary(res, groups)
		return
	}
	for _, t := range slices.Concat(groups...) {
		r.Failure(t)
	}
	if r.o.Budgets || r.o.Verbose {
		r.budgets(res)
	}
	if r.o.Verbose {
		r.unread(res, groups)
	}
	r.warnings(res)
	r.advice(res)
	r.points(res)
	r.remarks(res)
	if r.o.Verbose {
		r.origin(res)
	}
	r.verdict(res)
	r.release(res)
}

// unread says what could not be read in the program, and which checks were therefore off.
func (r *Report) unread(res *grader.Result, groups [][]*grader.TestResult) {
	all := slices.Clone(res.Unread)
	for _, t := range slices.Concat(groups...) {
		for _, gap := range t.Failure.Unread {
			if !slices.Contains(all, gap) {
				all = append(all, gap)
			}
		}
	}
	if len(all) > 0 {
		r.section(r.m.unread, "")
	}
	for _, gap := range all {
		r.text("    ", r.in(gap), r.p.plain)
	}
}

// remarks writes what else a reader has to know about the points.
func (r *Report) remarks(res *grader.Result) {
	for _, mistake := range res.Undeclared() {
		r.printf("\n")
		r.text("  ", r.in(mistake), r.p.engine)
	}
	r.sameMistakes(res)
	r.early(res)
	r.undecided(res)
	r.busyLoops(res)
}

// partsDone names the first part that fails, and the parts before it.
func (r *Report) partsDone(res *grader.Result) {
	var done []string
	for _, p := range res.Parts {
		switch p.Status {
		case grader.Passed:
			done = append(done, p.Name)
		case grader.Failed:
			if len(done) > 0 {
				r.text("  ", fmt.Sprintf(r.m.partsDone, strings.Join(done, r.m.comma), p.Name), r.p.bold)
			}
			return
		}
	}
}

// points writes the table of the parts.
func (r *Report) points(res *grader.Result) {
	if len(res.Parts) == 0 && len(res.Further) > 0 {
		r.printf("\n")
		r.tally(res)
		return
	}
	rows := [][]string{{r.m.part, "", r.m.tests, r.m.points}}
	parts := slices.DeleteFunc(slices.Clone(res.Parts), func(p grader.PartResult) bool {
		return p.Status == grader.Absent && !r.o.Verbose
	})
	for _, p := range parts {
		if p.Status == grader.Absent {
			rows = append(rows, []string{p.Name, p.Title.In(r.o.Lang), r.m.absent, ""})
			continue
		}
		name := p.Name
		if p.Course != "" {
			name += " " + p.Course
		}
		tests, points := r.score(countTests(p), p.Points, p.Max)
		rows = append(rows, []string{name, p.Title.In(r.o.Lang), tests, points})
	}
	if len(parts) > 1 {
		tests, points := r.score(countTests(res.Parts...), res.Points, res.Max)
		rows = append(rows, []string{r.m.total, "", tests, points})
	}
	w := columns(rows)
	r.printf("\n")
	for i, row := range rows {
		style := r.p.plain
		switch {
		case i == 0:
			style = r.p.dim
		case i > len(parts):
			style = r.p.bold
		case parts[i-1].Status == grader.Absent, parts[i-1].Status == grader.Skipped:
			style = r.p.dim
		case parts[i-1].Status == grader.Passed:
			style = r.p.good
		case parts[i-1].Status == grader.Failed:
			style = r.p.bad
		}
		r.printf("  %s  %s  %s  %s\n", style(pad(row[0], w[0])), r.p.dim(pad(row[1], w[1])), padLeft(row[2], w[2]), style(padLeft(row[3], w[3])))
	}
	r.tally(res)
}

// testCount counts tests.
type testCount struct{ passed, ran, skipped int }

func countTests(parts ...grader.PartResult) (c testCount) {
	for _, p := range parts {
		for _, t := range p.Tests {
			if t.Status == grader.Skipped {
				c.skipped++
				continue
			}
			c.ran++
			if t.Status == grader.Passed {
				c.passed++
			}
		}
	}
	return c
}

// score returns the last two cells of a row in the table. Points are unknown if tests were skipped.
func (r *Report) score(c testCount, points, most float64) (string, string) {
	tests := fmt.Sprintf("%d/%d", c.passed, c.ran)
	if c.skipped == 0 {
		return tests, number(points) + "/" + number(most)
	}
	if c.ran == 0 {
		tests = ""
	}
	return tests, fmt.Sprintf(r.m.leftOver, c.skipped)
}

// failed returns the headline of a failing grading.
func (r *Report) failed(res *grader.Result) string {
	if c := countTests(res.Parts...); c.skipped > 0 {
		return fmt.Sprintf(r.m.stopped, c.ran, c.ran+c.skipped)
	}
	return fmt.Sprintf(r.m.someFailed, number(res.Points), number(res.Max))
}

// early says which tests were skipped because they need code from a later part.
func (r *Report) early(res *grader.Result) {
	for _, p := range res.Parts {
		if p.SkippedTests > 0 {
			r.printf("\n")
			r.text("  ", fmt.Sprintf(r.m.early, p.SkippedTests, p.Name), r.p.dim)
		}
	}
}

// undecided names the runs where a history was too long to check for linearizability.
func (r *Report) undecided(res *grader.Result) {
	runs := 0
	first := ""
	for _, p := range res.Parts {
		for _, t := range p.Tests {
			for _, run := range t.Runs {
				if len(run.Undecided) == 0 {
					continue
				}
				runs++
				if first == "" {
					first = fmt.Sprintf("%s/%s, seed %d: %q", t.Part, t.Name, run.Seed, run.Undecided)
				}
			}
		}
	}
	if runs > 0 {
		r.printf("\n")
		r.text("  ", fmt.Sprintf(r.m.undecided, runs, first), r.p.engine)
	}
}

func namesBusyLoop(v grader.HarmlessViolation) bool {
	return v.Property == check.NoBusyLoop && v.Cause != nil
}

// busyLoops names the lines of busy loops, unless a failure or advice already does.
func (r *Report) busyLoops(res *grader.Result) {
	var lines []string
	for _, p := range res.Parts {
		for _, t := range p.Tests {
			if t.Failure != nil && t.Failure.Property == string(check.NoBusyLoop) {
				return
			}
			for _, run := range t.Runs {
				if t.Status == grader.Passed && slices.ContainsFunc(run.Harmless, namesBusyLoop) {
					return
				}
				for _, line := range run.BusyLoops {
					if line != "" && !slices.Contains(lines, line) {
						lines = append(lines, line)
					}
				}
			}
		}
	}
	if len(lines) > 0 {
		r.printf("\n")
		r.text("  ", fmt.Sprintf(r.m.busy, strings.Join(lines, ", ")), r.p.engine)
	}
}

func columns(rows [][]string) []int {
	w := make([]int, len(rows[0]))
	for _, row := range rows {
		for i, c := range row {
			w[i] = max(w[i], width(c))
		}
	}
	return w
}

// origin says how the code was recognized and built, for a verbose report.
func (r *Report) origin(res *grader.Result) {
	r.printf("\n")
	if res.Edition != "" {
		r.text("  ", fmt.Sprintf(r.m.recognised, clean(res.Edition)+": "+r.in(res.EditionReason)), r.p.dim)
	}
	for _, f := range res.SkippedFiles {
		r.text("  ", fmt.Sprintf(r.m.leftOut, clean(f.File), r.in(f.Reason)), r.p.dim)
	}
	if res.Module != "" {
		r.text("  ", fmt.Sprintf(r.m.moduleIs, res.Go, brief(res.Module)), r.p.dim)
	}
	if !r.o.HideSeeds {
		r.text("  ", fmt.Sprintf(r.m.traceIs, res.Seed, brief(res.LabHash), brief(res.Hash)), r.p.dim)
	}
	if res.Timing.Total > 0 {
		r.text("  ", fmt.Sprintf(r.m.tookParts, seconds(res.Timing.Build), seconds(res.Timing.Compile), seconds(res.Timing.Run)), r.p.dim)
	}
}

// verdict writes the last lines. They are the first ones that a tired reader sees.
func (r *Report) verdict(res *grader.Result) {
	r.printf("\n")
	if res.Edition != "" && res.Edition != "raftlab" {
		r.text("  ", clean(fmt.Sprintf(r.m.labOf, res.Lab, res.Edition)), r.p.dim)
	}
	if res.Raft.IsReference() {
		r.text("  ", r.m.onCore, r.p.dim)
	}

	took := ""
	if !isStored(res) {
		took = "  " + seconds(res.Timing.Total)
		if n := res.Timing.Known; n > 0 && r.o.Verbose {
			took += fmt.Sprintf(r.m.known, n)
		}
		took = r.p.dim(took)
	}
	switch res.Status {
	case grader.Passed:
		r.printf("  %s%s\n", r.p.good(fmt.Sprintf(r.m.allPassed, number(res.Points), number(res.Max))), took)
		r.raceReminder(res)
		return
	case grader.Failed:
		r.printf("  %s%s\n", r.p.bad(r.failed(res)), took)
	default:
		r.printf("  %s%s\n", r.p.engine(r.m.notSet), took)
	}
	tests := countTests(res.Parts...)
	if tests.skipped > 0 {
		r.text("  ", r.m.stoppedWhy, r.p.plain)
	}
	failed := failingTests(res)
	if len(failed) == 0 || tests.ran == 1 {
		return
	}
	if r.o.WholeParts {
		r.partsDone(res)
	}
	if r.o.Verbose {
		r.text("  ", fmt.Sprintf(r.m.counts, len(failed), tests.ran, r.kinds(failed)), r.p.plain)
	} else {
		r.text("  ", fmt.Sprintf(r.m.showAll, len(failed), tests.ran), r.p.plain)
	}
}

// kinds counts failures by kind, the most serious first.
func (r *Report) kinds(failed []*grader.TestResult) string {
	order := []check.Kind{check.Safety, check.Liveness, check.Budget, check.Fault, check.Engine}
	count := map[check.Kind]int{}
	for _, t := range failed {
		count[t.Failure.Kind]++
	}
	var out []string
	for _, k := range order {
		if count[k] > 0 {
			word, _, _ := r.kind(k)
			out = append(out, fmt.Sprintf("%d %s", count[k], word))
		}
	}
	return strings.Join(out, r.m.comma)
}

func brief(hash string) string { return hash[:min(12, len(hash))] }

func seconds(d time.Duration) string { return fmt.Sprintf("%.1f s", d.Seconds()) }

// budgets writes the highest use of each limit, over all runs of a test.
func (r *Report) budgets(res *grader.Result) {
	r.printf("\n  %s\n", r.p.bold(r.m.budgets))
	rows := [][]string{{r.m.tests, r.m.budgetName, r.m.used, r.m.limit}}
	var share []float64
	for _, p := range res.Parts {
		for _, t := range p.Tests {
			var worst []script.Measurement
			for _, run := range t.Runs {
				for _, b := range run.Budgets {
					i := slices.IndexFunc(worst, func(w script.Measurement) bool { return w.Name == b.Name })
					switch {
					case i < 0:
						worst = append(worst, b)
					case cmp.Compare(b.Used*worst[i].Limit, worst[i].Used*b.Limit) > 0:
						worst[i] = b
					}
				}
			}
			for _, b := range worst {
				rows = append(rows, []string{t.Part + "/" + t.Name, r.in(b.Name), number(b.Used), number(b.Limit) + " " + r.in(b.Unit)})
				share = append(share, b.Used/b.Limit)
			}
		}
	}
	if len(share) == 0 {
		r.printf("    %s\n", r.p.dim(r.m.noBudgets))
		return
	}
	w := columns(rows)
	room := max(12, r.o.Width-4-w[0]-2-2-w[2]-2-w[3])
	for i, row := range rows {
		style := r.p.plain
		switch {
		case i == 0:
			style = r.p.dim
		case share[i-1] > 1:
			style = r.p.budget
		}
		r.printf("    %s  %s  %s  %s\n", pad(row[0], w[0]), pad(cut(row[1], room), min(w[1], room)), style(padLeft(row[2], w[2])), r.p.dim(row[3]))
	}
}

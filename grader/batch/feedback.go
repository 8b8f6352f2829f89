package batch

// This file writes the text report that a student receives. It uses the course's points, and omits the tests and seeds
// that the course file hides.

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/grader/internal/export"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/i18n"
)

// feedbackHints is the number of hints that students see, unless the course file sets it.
const feedbackHints = 1

// maxNameLength is the number of characters after which reports cut a student's name.
const maxNameLength = 200

// displayName returns the student's name, or the ID if the name is unknown. An ID never changes, so it may still
// contain a name that the student no longer uses.
func (g *Grade) displayName() string {
	// Students choose their names, which must not move a terminal's cursor or reverse the text that follows.
	name := strings.Map(func(r rune) rune {
		if unicode.In(r, unicode.Cc, unicode.Bidi_Control, unicode.Zl, unicode.Zp) {
			return ' '
		}
		return r
	}, fmt.Sprintf("%.*s", maxNameLength, g.Name))
	return cmp.Or(strings.TrimSpace(name), g.ID)
}

// onlyDueParts returns the grade without the tests of the parts that aren't due yet.
func (g *Grade) onlyDueParts() *Grade {
	if g.partsNotDue == nil {
		return g
	}
	due := *g
	early := func(t TestGrade) bool { return slices.Contains(g.partsNotDue, t.Part) }
	due.Tests = slices.DeleteFunc(slices.Clone(g.Tests), early)
	due.extraTests = slices.DeleteFunc(slices.Clone(g.extraTests), early)
	due.Steps = append(slices.Clip(g.Steps), i18n.Sprintf(
		"Not due yet, and not shown below: %s. The total includes their points so far.",
		"尚未截止，下面不显示：%s。总分已包含这些部分目前的得分。", strings.Join(g.partsNotDue, ", ")))
	return &due
}

// feedbackText returns the feedback as plain text.
func (g *Grade) feedbackText(v visibility) []byte {
	g = g.onlyDueParts()
	var b bytes.Buffer
	fmt.Fprintf(&b, "%s\n", g.displayName())
	if g.Excused {
		b.WriteString(export.ExcusedNotice().In(v.lang) + "\n")
	} else if g.Verdict != verdict.Ungraded {
		b.WriteString(i18n.Sprintf("%s of %s points", "%s 分（满分 %s）", twoDecimals(g.Final), twoDecimals(g.Max)).In(v.lang))
		if g.deductedDays > 0 {
			b.WriteString("  (" + export.LateDeduction(g.Points, g.deductedDays).In(v.lang) + ")")
		}
		b.WriteByte('\n')
	}
	for _, line := range g.otherSteps() {
		b.WriteString(line.In(v.lang) + "\n")
	}
	if scaled := g.scaledPoints(); !scaled.IsZero() {
		b.WriteString(scaled.In(v.lang) + "\n")
	}
	b.WriteByte('\n')

	if g.rejectedAttempt != nil {
		b.Write(append(g.explainRejectedAttempt(v), '\n'))
	}
	if g.record.Result == nil || g.isIncomplete() {
		b.Write(g.explainNoResult(v))
	} else {
		b.Write(g.explainResult(v))
	}
	return b.Bytes()
}

// scaledPoints converts the grade to the assignment's maximum in the LMS, where the student sees it next to the
// feedback. It returns the zero value if the maximum is the same.
func (g *Grade) scaledPoints() i18n.Text {
	scale := g.lmsScale
	if scale.Max == 0 || g.Excused || g.Verdict == verdict.Ungraded {
		return i18n.Text{}
	}
	points := lms.Points{Points: g.Final, Max: g.Max}.ScaledTo(scale.Max)
	return i18n.Sprintf("On the scale of %s, that is %s of %s points.", "按 %s 的满分换算，是 %s 分（满分 %s）。",
		scale.System, twoDecimals(points), twoDecimals(scale.Max))
}

// explainResult returns the report of the tests that the reader may see.
func (g *Grade) explainResult(v visibility) []byte {
	var b bytes.Buffer
	o := v.options()
	o.Verbose = false // one bug can fail 30 tests, so show each reason only once
	shown, hidden := g.resultBelowSteps(v.hideTests)
	// After a penalty or an exception, the sum of the tests would contradict the grade at the top.
	o.HideTotal = g.Excused || (g.Verdict != verdict.Ungraded && (shown.Points != g.Final || shown.Max != g.Max))
	useNamesOfYear(shown, g.lab, g.record.Spec.Year)
	if e := g.unlistedBuildError(shown); e != nil {
		report.New(&b, withCodeOf(g.record, o)).Error(e)
	}
	report.New(&b, o).Result(shown)

	if hidden > 0 {
		b.WriteString("\n" + g.explainHiddenTests(shown, hidden).In(v.lang) + "\n")
	}
	// Name the Go release unless the report did so, which happens for a failure whose seed is shown.
	if shown.Status != grader.Failed || o.HideSeeds {
		b.WriteString("\n" + i18n.Sprintf("Graded with %s. Use the same Go release to reproduce a run.",
			"评分使用的是 %s。要重现某次运行，请使用相同的 Go 版本。", g.record.Spec.Go).In(v.lang) + "\n")
	}
	return b.Bytes()
}

// explainHiddenTests says that n tests are hidden, and why the score at the top of the feedback differs from the points
// of the visible tests.
func (g *Grade) explainHiddenTests(shown *grader.Result, n int) i18n.Text {
	count := i18n.Sprintf("%d tests are hidden until submissions close.", "有 %d 项测试在停止接受提交之后才显示。", n)
	if n == 1 {
		count = i18n.New("1 test is hidden until submissions close.", "有 1 项测试在停止接受提交之后才显示。")
	}
	if g.Verdict == verdict.Ungraded || g.Excused {
		return count // the feedback has no score
	}

	scope := i18n.New("The table and the verdict above cover only the visible tests.", "上面的表格和结论只统计可见的测试。")
	if shown.Status == grader.Failed && len(shown.Parts) == 1 { // the report of a single failing part has no table
		scope = i18n.New("The verdict above covers only the visible tests.", "上面的结论只统计可见的测试。")
	}
	return i18n.Sprintf("%v %v\nThe score at the top also includes the hidden tests.",
		"%v%v\n开头的总分还包含隐藏的测试。", count, scope)
}

// otherSteps returns the lines that explain how the grade was calculated, for printing below the total. It omits the
// line about the late penalty if the line with the total already explains the penalty.
func (g *Grade) otherSteps() []i18n.Text {
	if g.deductedDays > 0 && !g.hasPersonalPoints() {
		return g.Steps[:len(g.Steps)-1]
	}
	return g.Steps
}

// explainRejectedAttempt explains why the last attempt has no result, or only a partial one.
func (g *Grade) explainRejectedAttempt(v visibility) []byte {
	if e := g.rejectedAttempt.buildError(); e != nil {
		head := i18n.New("The last attempt could be tested only in part:", "最后一次提交只能运行部分测试：")
		b := bytes.NewBufferString(head.In(v.lang) + "\n")
		report.New(b, withCodeOf(g.rejectedAttempt.record, v.options())).Error(e)
		return b.Bytes()
	}

	head := i18n.New("The last attempt could not be tested:", "最后一次提交无法测试：")
	return append([]byte(head.In(v.lang)+"\n"), g.rejectedAttempt.explainNoResult(v)...)
}

// explainNoResult explains why there is no complete result, for example with the compiler's errors.
func (g *Grade) explainNoResult(v visibility) []byte {
	if g.isIncomplete() {
		head := i18n.New("There is no grade yet, because a test has a bug. Please tell your instructor.",
			"有测试存在缺陷，所以暂时没有成绩。请告知老师。")
		return append([]byte(head.In(v.lang)+"\n"), g.explainResult(v)...)
	}

	var b bytes.Buffer
	machineFailed := g.record.Verdict == verdict.Ungraded && !g.record.Unrecognized
	if len(g.record.Problems) > 0 && !machineFailed {
		kind := submission.Compile
		problems := g.record.Problems
		switch {
		case g.Verdict == verdict.Refused:
			kind = submission.Refused
		case g.Verdict == verdict.SlowBuild:
			kind = submission.TooSlow
		case g.record.Unsupported:
			kind = submission.Unsupported
		case g.Verdict == verdict.Nothing, g.record.Unrecognized:
			kind = submission.Usage
			problems = slices.Clone(problems)
			// The stored advice is written for someone who runs the command "grade". Replace it with advice on how to
			// submit.
			for i := range problems {
				problems[i].Advice = i18n.New(
					"Submit only the folder with your lab's code, as a folder, a zip or a tar.gz.",
					"请只提交装有实验代码的文件夹，可以直接提交，也可以打包成 zip 或 tar.gz。")
			}
		}
		o := withCodeOf(g.record, v.options())
		report.New(&b, o).Error(&submission.Error{Kind: kind, Problems: problems, More: g.record.More})
		return b.Bytes()
	}
	// The grader's own error can name the test and the seed of the run in which it happened.
	hasSecrets := !v.showSeeds || (v.hideTests && len(g.course.Feedback.Hidden) > 0)
	if machineFailed && hasSecrets {
		return []byte(g.Verdict.Text().In(v.lang) + "\n")
	}
	fmt.Fprintf(&b, "%s: %s\n", g.Verdict.Text().In(v.lang), g.record.Reason.In(v.lang))
	if !g.record.Advice.IsZero() {
		fmt.Fprintf(&b, "%s\n", g.record.Advice.In(v.lang))
	}
	return b.Bytes()
}

// resultBelowSteps is like cappedResult, but omits the notes that the top of the feedback already has in g.Steps.
func (g *Grade) resultBelowSteps(hideTests bool) (*grader.Result, int) {
	shown, hidden := g.cappedResult(hideTests)
	shown.PointNotes = slices.DeleteFunc(shown.PointNotes, func(note i18n.Text) bool { return slices.Contains(g.Steps, note) })
	return shown, hidden
}

// cappedResult is like visibleResult, but also applies the caps for the safety violations in the visible tests.
func (g *Grade) cappedResult(hideTests bool) (*grader.Result, int) {
	c := g.course
	shown, hidden := g.visibleResult(hideTests)

	var tests []TestGrade
	for _, t := range g.testsIn(shown) {
		if !hideTests || !t.Hidden {
			tests = append(tests, g.visibleTest(t, hideTests))
		}
	}
	for i := range shown.Parts {
		p := &shown.Parts[i]
		p.Points, _ = c.cappedPoints(tests, []string{p.Name})
	}
	total, caps := c.cappedSum(tests, g.Max)
	shown.Points = total
	shown.PointNotes = append(shown.PointNotes, caps...)
	return shown, hidden
}

// testsIn returns g.Tests with points only for the tests that res lists. A test with full marks has points even if the
// command line didn't select it.
func (g *Grade) testsIn(res *grader.Result) []TestGrade {
	listed := make(map[string]bool)
	for _, p := range res.Parts {
		for _, t := range p.Tests {
			listed[t.ID()] = true
		}
	}

	tests := slices.Clone(g.Tests)
	for i := range tests {
		if t := &tests[i]; !listed[t.ID()] {
			t.Points, t.floorPoints = 0, 0
		}
	}
	return tests
}

// visibleResult returns the test results, scored with the points from the course file. It omits the tests that the
// instructor dropped. If hideTests is set, it also omits the hidden tests and returns their number. g.record.Result
// must not be nil.
func (g *Grade) visibleResult(hideTests bool) (*grader.Result, int) {
	res := *g.record.Result
	res.Parts = nil
	res.Points = 0
	res.Max = 0
	res.Further = g.visibleExtraTests(hideTests)

	grades := make(map[string]TestGrade, len(g.Tests))
	for _, t := range g.Tests {
		grades[t.ID()] = g.visibleTest(t, hideTests)
	}

	hidden := 0
	for _, p := range g.record.Result.Parts {
		part := p
		part.Tests = []grader.TestResult{}
		part.Points = 0
		part.Max = 0

		for _, t := range p.Tests {
			tg, counts := grades[t.ID()]
			// If the lab's parts have separate deadlines, this test's grade may come from another of the student's
			// submissions than g.record. The test may not have run for that submission.
			ran := tg.result != nil || tg.FullMarks
			if !counts || !ran {
				continue
			}

			inCourse := t.InCourse // whether MIT's lab has this test; tg.result may lack the field
			if g.extraTests != nil {
				inCourse = new(true) // the tests that MIT's lab lacks were moved to res.Further
			}
			if tg.FullMarks {
				t = *withoutWaiver(&t)
				t.Status = grader.Passed
				t.Failure = nil
				t.BuildError = nil
				t.Races = nil
				if g.course.Feedback.HideLines {
					t = *view.WithoutLines(&t)
				}
			} else {
				t = *tg.result
			}
			if hideTests && tg.Hidden {
				hidden++
				continue
			}

			t.Points = tg.Points
			t.FloorPoints = tg.floorPoints
			t.Max = tg.Max
			t.InCourse = inCourse
			part.Points = part.Points + t.Points
			part.Max = part.Max + t.Max
			part.Tests = append(part.Tests, t)
		}

		part.Points = round(part.Points)
		part.Max = round(part.Max)
		if len(part.Tests) > 0 || part.Status == grader.Absent {
			res.Parts = append(res.Parts, part)
		}
		res.Points = round(res.Points + part.Points)
		res.Max = round(res.Max + part.Max)
	}

	// Result.Only derives the statuses and the notes anew, for the course's points and the visible tests.
	summed := res.Only(everyTest)
	res.Status = summed.Status
	if res.Status == grader.Passed && g.buildError() != nil {
		res.Status = grader.Failed // the tests that need the broken package are hidden, or have full marks
	}
	res.PointNotes = summed.PointNotes
	for i := range res.Parts {
		res.Parts[i].Status = summed.Parts[i].Status
	}
	if g.course.Feedback.HideLines || res.Status != grader.Passed {
		res.Vet = nil
	}
	return &res, hidden
}

func everyTest(*grader.TestResult) bool { return true }

package batch

// This file explains to the instructor how one student's grade was calculated (--explain).

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/i18n"
)

// Explain returns lines of text for the instructor that list a student's attempts and show the calculation from the
// test points to the final grade. b must come from MakeGradeBook or Report.
func (b *GradeBook) Explain(name string) ([]i18n.Text, error) {
	s, err := findStudent(b.folder.Roster, name)
	if err != nil {
		return nil, err
	}

	lines := []i18n.Text{i18n.Verbatim(formatStudents(s))}
	if len(s.Mates) > 1 {
		lines = append(lines, i18n.Sprintf("Team %s: %s", "小组 %s：%s", s.Team, formatStudents(s.Mates...)))
	}

	g := &Grade{Verdict: verdict.Ungraded}
	if i := slices.IndexFunc(b.Students, func(g *Grade) bool { return g.student == s }); i >= 0 {
		g = b.Students[i]
	}

	lines = append(lines, i18n.Sprintf("Attempts: %d (* counts)", "提交次数：%d（* 表示计分）", len(s.Attempts)))
	for i, a := range s.Attempts {
		mark := " "
		when := i18n.New("time unknown", "时间未知")
		worth := verdict.Ungraded.Text()
		if g.partsOf(a) != nil {
			mark = "*"
		}
		if text := b.formatAttemptTime(g, a); text != "" {
			when = i18n.Verbatim(text)
		}
		if x := b.score(s, a); x != nil && x.Verdict == verdict.Graded {
			worth = i18n.Sprintf("%s points", "%s 分", twoDecimals(x.Points))
		} else if x != nil {
			worth = x.Verdict.Text()
		}

		cells := []i18n.Text{i18n.Verbatim(fmt.Sprintf("%s %d  %s", mark, i+1, a.Label)), when, worth, describeOrigin(s, a)}
		if len(a.Team) > 1 {
			cells = append(cells, i18n.Sprintf("team: %s", "小组：%s", formatStudents(a.Team...)))
		}
		lines = append(lines, i18n.Join(cells, i18n.Verbatim("  ")))
	}

	switch {
	case s.Removed:
		return append(lines, i18n.New("Removed from the results.", "已从结果中删除。")), nil
	case g.Excused:
		lines = append(lines, i18n.Sprintf("Final grade: excused (%v)", "最终成绩：免修（%v）", b.folder.whyExcused(g)))
		return append(lines, b.privateReasons(s)...), nil
	case b.folder.needsRepacking(g):
		return append(lines, i18n.Sprintf("There is no grade: %v. %v.", "没有成绩：%v。%v。", g.Reason, repackRemedy)), nil
	case g.isIncomplete():
		return append(lines, i18n.Sprintf("There is no grade: %v. %v.", "没有成绩：%v。%v。", g.Reason, incompleteRemedy)), nil
	case g.isUnsupported():
		return append(lines, i18n.Sprintf("There is no grade: %v", "没有成绩：%v", g.Reason)), nil
	case g.Verdict == verdict.Ungraded && g.record != nil && g.record.Unrecognized:
		return append(lines, i18n.Sprintf(
			"There is no grade, because it is unclear which code to grade: %v",
			"无法确定该评哪些代码，所以没有成绩：%v", g.Reason)), nil
	case g.Verdict == verdict.Ungraded:
		return append(lines, i18n.New("There is no grade yet. Run the batch again.", "还没有成绩。请重新运行批次。")), nil
	}

	lines = append(lines, i18n.Sprintf(
		"Tests: %s of %s points",
		"测试：%s 分（满分 %s）", twoDecimals(g.Points), twoDecimals(g.Max)))
	if g.record.Result != nil {
		detailed, err := b.withDetails(g)
		if err != nil {
			return nil, err
		}
		shown, _ := detailed.visibleResult(false)
		notes := shown.PointNotes
		shown.PointNotes = nil // each note gets a separate line
		tallyIn := func(lang string) string { return strings.ReplaceAll(report.Tally(shown, lang), "\n", "\n  ") }
		if tally := i18n.New(tallyIn("en"), tallyIn("zh")); tally.En != "" {
			lines = append(lines, i18n.Verbatim("  ").Add(tally))
		}
		for _, note := range notes {
			lines = append(lines, i18n.Verbatim("  ").Add(note))
		}
		if g.extraTests != nil {
			lines = append(lines, i18n.New("  Extra tests cost no points.", "  额外测试不计分。"))
		}
	}
	for _, step := range g.Steps {
		lines = append(lines, i18n.Verbatim("  ").Add(step))
	}
	lines = append(lines, i18n.Sprintf("Final grade: %s", "最终成绩：%s", twoDecimals(g.Final)))
	if points := b.folder.countedPoints(g); points != g.Final {
		lines = append(lines, i18n.Sprintf("The grade was edited in the grade book, so it counts as %s",
			"成绩在成绩册里被改过，所以按 %s 分计算", twoDecimals(points)))
	}
	return append(lines, b.privateReasons(s)...), nil
}

// privateReasons tells why the instructor made an exception, such as an extension. It includes current and former
// teammates, because their exceptions can affect the student's grade too.
func (b *GradeBook) privateReasons(s *roster.Student) (lines []i18n.Text) {
	for _, m := range b.folder.Students {
		shared := slices.ContainsFunc(s.Attempts, func(a *roster.Attempt) bool { return slices.Contains(a.Team, m) })
		if r := b.folder.exceptions[m]; r != nil && (shared || slices.Contains(s.Mates, m)) {
			lines = append(lines, i18n.Sprintf(
				"Private reason for the exception of %s: %s",
				"%s 的例外原因（不公开）：%s", formatStudents(m), r.Reason))
		}
	}
	return lines
}

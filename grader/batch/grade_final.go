package batch

// This file computes a student's final grade from the test results of their submissions ("attempts"). It caps the
// points of code that violates a safety property, applies the late penalty, and chooses the attempt that counts for
// each deadline. Each adjustment adds a line of explanation to Grade.Steps.

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader/batch/internal/policy"
	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/lab/script"
)

// A deadlineGroup is a set of lab parts that a student must submit by the same deadline. All of them are graded from
// the same submission ("attempt"). A course with a single deadline has a single group.
type deadlineGroup struct {
	parts           []string        // part names in the lab's order; never empty
	regularDeadline time.Time       // the deadline without extensions; zero without a deadline
	deadlines       []time.Time     // for each attempt, the deadline including its team's extensions
	chosenAttempt   *roster.Attempt // the attempt that the instructor chose to count, or nil
}

// deadlineGroups sorts the graded parts of the lab into groups. Two parts share a group if they have the same
// deadlines, and the instructor picked the same submission for both, or for neither.
func (f *folder) deadlineGroups(s *roster.Student, attempts []*Grade) (all []deadlineGroup) {
	last := attempts[len(attempts)-1]
	for _, p := range last.lab.Parts {
		if !slices.ContainsFunc(last.Tests, func(t TestGrade) bool { return t.Part == p.Name }) {
			continue
		}
		next := deadlineGroup{regularDeadline: f.assignment.deadline(p), chosenAttempt: f.chosenAttemptForPart(s, p)}
		for _, a := range attempts {
			next.deadlines = append(next.deadlines, f.attemptDeadline(s, a.attempt, p))
		}

		i := slices.IndexFunc(all, func(x deadlineGroup) bool {
			return x.regularDeadline.Equal(next.regularDeadline) &&
				slices.EqualFunc(x.deadlines, next.deadlines, time.Time.Equal) &&
				x.chosenAttempt == next.chosenAttempt
		})
		if i < 0 {
			i = len(all)
			all = append(all, next)
		}
		all[i].parts = append(all[i].parts, p.Name)
	}
	return all
}

// finalGrade returns a student's grade. `attempts` contains the test points of each submission that can count, from
// oldest to newest. finalGrade caps the points for safety violations, applies the late penalty, and chooses among the
// submissions. Last, it applies the exceptions that the instructor made for this student.
func (f *folder) finalGrade(s *roster.Student, attempts []*Grade) *Grade {
	c := f.course
	last := attempts[len(attempts)-1]

	// A submission is Unrecognized if the grader could not tell which of its code to grade. Grading it again won't
	// help. So that the student still gets a grade, ignore such a submission if there is a later one, or if the
	// instructor set the points by hand.
	attempts = slices.DeleteFunc(attempts, func(a *Grade) bool { return a.record.Unrecognized && a != last })
	if r := f.exceptions[s]; last.record.Unrecognized && r != nil && r.Points != nil {
		last.Verdict = verdict.Nothing
	}
	// A submission that takes down every machine, or breaks a test's script, may never get a verdict. Points that are set
	// by hand don't need one.
	for _, a := range attempts {
		switch r := f.exceptions[s]; {
		case r == nil || r.Points == nil:
		case a.isIncomplete():
			a.Verdict = verdict.Graded
		case a.Verdict == verdict.Ungraded && a.record.MachineDependent:
			a.Verdict = verdict.Crashed
		}
	}

	groups := f.deadlineGroups(s, attempts)
	for k, a := range attempts {
		for _, group := range groups {
			a.deadlines = append(a.deadlines, group.deadlines[k])
		}
		if at, ok := c.resolveTime(a.stamp(), a.deadlines...); ok {
			a.Submitted = at
		}
		a.student = s
		// An ungraded attempt could turn out to be the one that counts, so the student has no grade yet.
		if a.Verdict == verdict.Ungraded {
			return a
		}
	}

	choices := c.chooseAttempts(groups, attempts, c.freeDays(s))
	g := combineAttempts(attempts, groups, choices)
	withCode := f.attemptsWithCode(s)
	for i, a := range s.Attempts {
		if !slices.Contains(withCode, a) && a != g.attempt {
			g.Steps = append(g.Steps, i18n.Sprintf(
				"upload %d has no Go code, so it doesn't count",
				"第 %d 次上传没有 Go 代码，不计入", i+1))
		}
	}

	for i, choice := range choices {
		c.addGroupPoints(g, groups[i], choice, attempts[choice.Attempt], len(groups) > 1)
	}
	// A safety violation can cap the total. If all parts form one group, attemptOptions already applied that cap,
	// before the late penalty. Otherwise apply it now.
	if final, step := c.cappedTotal(g.Tests, g.Final, g.Max); len(groups) > 1 {
		g.Final = final
		g.Steps = append(g.Steps, step...)
	}
	// With several deadlines, the last attempt may count only for the parts that build. Then g lacks its error.
	isErrorReplaced := last.buildError() != nil && (last.Key != g.Key || g.buildError() == nil)
	if (last.Verdict != verdict.Graded && last.Key != g.Key) || isErrorReplaced {
		g.rejectedAttempt = last
	}

	g.teamFinal = g.Final
	g.teamSteps = len(g.Steps)
	f.applyExceptions(g)
	if len(choices) == 1 && g.penalized && g.Final == round(g.Points*c.latePolicy().Kept(g.LateDays)) {
		g.deductedDays = g.LateDays
	}
	return g
}

// attemptOptions returns the submissions that can count for a group of lab parts, each with its points and its days of
// lateness. The points of a part with a safety violation are capped. If isOnlyGroup is set, so is their total.
func (c *Course) attemptOptions(group deadlineGroup, attempts []*Grade, isOnlyGroup bool) (all []policy.Option) {
	for k, a := range attempts {
		points, _ := c.cappedPoints(a.Tests, group.parts)
		if isOnlyGroup {
			points, _ = c.cappedSum(a.Tests, a.Max)
		}
		o := policy.Option{Attempt: k, Points: points, Days: c.latePolicy().Days(group.deadlines[k], a.Submitted)}
		if group.chosenAttempt != nil && group.chosenAttempt == a.attempt {
			return []policy.Option{o}
		}
		// A submission that is on time replaces all earlier ones, unless the course is set to count the best
		// submission.
		if o.Days == 0 && c.Attempts != bestAttempt {
			all = nil
		}
		all = append(all, o)
	}
	return all
}

// chooseAttempts returns the attempt that counts for each group of parts, so that the total is as high as possible.
//
// A safety violation in one group can cap the total of all groups. The function therefore compares two selections: the
// best among all attempts, and the best among the attempts without a violation.
func (c *Course) chooseAttempts(groups []deadlineGroup, attempts []*Grade, freeDays int) []policy.Choice {
	var all, safe [][]policy.Option
	for _, group := range groups {
		options := c.attemptOptions(group, attempts, len(groups) == 1)
		all = append(all, options)
		safe = append(safe, slices.DeleteFunc(slices.Clone(options), func(o policy.Option) bool {
			return slices.ContainsFunc(attempts[o.Attempt].Tests, func(t TestGrade) bool {
				return t.violatesSafety() && slices.Contains(group.parts, t.Part)
			})
		}))
	}

	best := c.latePolicy().Choose(all, freeDays)
	isEmpty := func(o []policy.Option) bool { return len(o) == 0 }
	if c.Safety.TotalCap == nil || len(groups) == 1 || slices.ContainsFunc(safe, isEmpty) {
		return best
	}

	total := func(choices []policy.Choice) (sum float64) {
		for _, choice := range choices {
			sum += choice.Final
		}
		g := combineAttempts(attempts, groups, choices)
		sum, _ = c.cappedTotal(g.Tests, round(sum), g.Max)
		return sum
	}
	if other := c.latePolicy().Choose(safe, freeDays); total(other) > total(best) {
		return other
	}
	return best
}

// combineAttempts merges the chosen submissions into one Grade. choices[i] selects the submission that provides the
// test results for the lab parts in groups[i]. The other fields come from the latest chosen submission. Final is left
// at 0, for addGroupPoints to fill in.
func combineAttempts(attempts []*Grade, groups []deadlineGroup, choices []policy.Choice) *Grade {
	var g Grade
	for k, a := range attempts {
		counts := len(choices) == 0 || slices.ContainsFunc(choices, func(c policy.Choice) bool { return c.Attempt == k })
		// An attempt without test results, such as one that doesn't compile, must not hide the results of another.
		if counts && (a.Verdict == verdict.Graded || g.Verdict != verdict.Graded) {
			g = *a
		}
	}

	if len(groups) > 1 {
		g.Tests = nil
		g.Points = 0
		for _, p := range g.lab.Parts {
			for i, group := range groups {
				for _, t := range attempts[choices[i].Attempt].Tests {
					if t.Part == p.Name && slices.Contains(group.parts, p.Name) {
						g.Tests = append(g.Tests, t)
						g.Points = g.Points + t.Points
					}
				}
			}
		}
	}

	g.Points = round(g.Points)
	g.Final = 0
	return &g
}

// addGroupPoints adds the points for one group of lab parts to g.Final, and explains them in g.Steps. `a` is the
// submission that counts for these parts. If `several` is true, there are other groups too, so each explanation starts
// with the names of the parts.
func (c *Course) addGroupPoints(g *Grade, group deadlineGroup, choice policy.Choice, a *Grade, several bool) {
	g.Final = round(g.Final + choice.Final)
	g.LateDays = g.LateDays + choice.Days
	g.freeDaysUsed += choice.Free
	for _, part := range group.parts {
		points, _ := c.cappedPoints(a.Tests, []string{part})
		kept := partPoints{
			Final:           round(points * c.latePolicy().Kept(choice.Days-choice.Free)),
			WithoutFreeDays: round(points * c.latePolicy().Kept(choice.Days)),
		}
		g.countedParts = append(g.countedParts, countedPart{name: part, attempt: a.attempt, points: kept})
	}

	step := func(t i18n.Text) {
		if several {
			t = i18n.Sprintf("%s: %s", "%s：%s", strings.Join(group.parts, ", "), t)
		}
		g.Steps = append(g.Steps, t)
	}
	if all := g.student.Attempts; len(all) > 1 {
		points, _ := new(Course).cappedPoints(a.Tests, group.parts) // an empty course has no caps
		text := i18n.Sprintf("attempt %d counts, with %s points", "第 %d 次提交计分，得 %s 分",
			slices.Index(all, a.attempt)+1, twoDecimals(points))
		// The grader may not have seen all of the student's uploads, so its "attempt 2" may be the student's third.
		// Add the time to make clear which one is meant.
		if !several && !a.Submitted.IsZero() {
			text = text.Add(i18n.Sprintf(" (submitted %s)", "（提交于 %s）", c.formatTime(a.Submitted)))
		}
		step(text)
	}

	points, caps := c.cappedPoints(a.Tests, group.parts)
	g.Steps = append(g.Steps, caps...)
	_, caps = c.cappedTotal(a.Tests, points, a.Max)
	if !several {
		g.Steps = append(g.Steps, caps...)
	}

	if due := group.deadlines[choice.Attempt]; !due.Equal(group.regularDeadline) {
		g.Extension = laterTime(g.Extension, due)
		step(i18n.Sprintf("extension until %s", "延期至 %s", c.formatTime(due)))
	}
	if choice.Free > 0 {
		step(i18n.Sprintf("free late days used: %d of %d", "已使用免罚迟交天数：%d 天，共 %d 天", choice.Free, c.freeDays(g.student)))
	}
	if choice.Final < choice.Points {
		g.penalized = true
		days := i18n.Sprintf("%d days late", "迟交 %d 天", choice.Days)
		if choice.Days == 1 {
			days = i18n.New("1 day late", "迟交 1 天")
		}
		step(formatChange(days, choice.Points, choice.Final))
	}
}

// formatChange returns a text such as "2 days late: 80 → 64".
func formatChange(why i18n.Text, before, after float64) i18n.Text {
	return i18n.Sprintf("%s: %s → %s", "%s：%s → %s", why, twoDecimals(before), twoDecimals(after))
}

func (t TestGrade) violatesSafety() bool { return t.unsafe }

// cappedPoints sums the points of the given lab parts. A part with a safety violation earns at most the percentage in
// the course setting safety.part_cap. `steps` has a line of explanation for each part that was capped.
func (c *Course) cappedPoints(tests []TestGrade, parts []string) (sum float64, steps []i18n.Text) {
	for _, part := range parts {
		points := 0.0
		maxPoints := 0.0
		unsafe := false
		for _, t := range tests {
			if t.Part == part {
				points += t.Points
				maxPoints += t.Max
				unsafe = unsafe || t.violatesSafety()
			}
		}

		if limit := c.Safety.PartCap; unsafe && limit != nil && round(points) > round(maxPoints**limit/100) {
			why := i18n.Sprintf("a safety violation caps %s at %g%%", "违反安全性，%s 最多得 %g%%", part, *limit)
			capped := maxPoints * *limit / 100
			steps = append(steps, formatChange(why, points, capped))
			points = capped
		}
		sum += points
	}
	return round(sum), steps
}

// cappedSum returns the total of one submission's tests before any late penalty. maxPoints is the maximum of the
// parts that the course grades. `steps` has a line of explanation for each cap that lowers the total.
func (c *Course) cappedSum(tests []TestGrade, maxPoints float64) (total float64, steps []i18n.Text) {
	var parts []string
	for _, t := range tests {
		parts = append(parts, t.Part)
	}
	sum, partCaps := c.cappedPoints(tests, slices.Compact(parts))
	total, totalCap := c.cappedTotal(tests, sum, maxPoints)
	return total, append(partCaps, totalCap...)
}

// cappedTotal limits `points` to a percentage of maxPoints (the course setting safety.total_cap) if any test found a
// safety violation. If that lowers the points, it also returns a line of explanation.
func (c *Course) cappedTotal(tests []TestGrade, points, maxPoints float64) (float64, []i18n.Text) {
	limit := c.Safety.TotalCap
	if limit == nil || points <= round(maxPoints**limit/100) || !slices.ContainsFunc(tests, TestGrade.violatesSafety) {
		return points, nil
	}

	left := round(maxPoints * *limit / 100)
	why := i18n.Sprintf("a safety violation caps the total at %g%%", "违反安全性，总分最多得 %g%%", *limit)
	return left, []i18n.Text{formatChange(why, points, left)}
}

// applyExceptions applies the student's settings "points" and "adjust" to g.Final, and describes all of the student's
// exceptions in g.Exceptions.
func (f *folder) applyExceptions(g *Grade) {
	r := f.exceptions[g.student]
	if r == nil {
		return
	}

	note := func(t i18n.Text) { g.Exceptions = append(g.Exceptions, i18n.Sprintf("%s: %s", "%s：%s", t, r.Reason)) }
	for _, due := range append(slices.SortedFunc(maps.Values(r.deadlines), time.Time.Compare), r.due) {
		if !due.IsZero() {
			note(i18n.Sprintf("extension until %s", "延期至 %s", f.course.formatTime(due)))
		}
	}
	if r.Excused {
		note(excusedText)
	}
	if r.Attempt != "" {
		note(i18n.Sprintf("submission %s", "提交 %s", r.Attempt))
	}
	for _, t := range r.describeCorrections(f.course) {
		note(t)
	}

	var step i18n.Text
	switch before := g.Final; {
	case r.Points != nil:
		g.Final = *r.Points
		step = i18n.Sprintf("%s points instead of %s", "%s 分，而不是 %s 分", twoDecimals(g.Final), twoDecimals(before))
	case r.Adjust != 0:
		g.Final = max(0, round(before+r.Adjust))
		step = formatChange(i18n.Sprintf("adjusted by %s", "调整 %s 分", fmt.Sprintf("%+g", r.Adjust)), before, g.Final)
	default:
		return
	}
	g.Steps = append(g.Steps, step)
	note(step)
}

var excusedText = i18n.New("excused", "免修")

// excuse takes away a grade's points, with their penalty and their free late days. The test results stay, as feedback.
func (g *Grade) excuse() {
	g.Excused = true
	g.Points, g.Final, g.teamFinal = 0, 0, 0
	g.Steps, g.teamSteps = nil, 0
	g.LateDays, g.deductedDays, g.freeDaysUsed, g.penalized = 0, 0, 0, false
}

// countedPoints returns the points that count in a course's totals: those of an edit in the LMS, on the lab's scale, or
// else g.Final.
func (f *folder) countedPoints(g *Grade) float64 {
	for _, system := range uploadSystems {
		edit := f.lmsStates[g.ID].Edits[system]
		points, err := strconv.ParseFloat(edit.Grade, 64)
		// An edit that equals the calculated grade must not round it.
		if err == nil && !edit.Unexplained && points != (lms.Points{Points: g.Final, Max: g.Max}).ScaledTo(edit.Max) {
			return round(points * g.Max / edit.Max)
		}
	}
	return g.Final
}

// hasPersonalPoints reports whether the instructor set or adjusted this student's points.
func (g *Grade) hasPersonalPoints() bool { return len(g.Steps) > g.teamSteps }

// chosenAttemptForPart returns the attempt that the instructor chose for one part of a student's grade, or nil.
func (f *folder) chosenAttemptForPart(s *roster.Student, p *script.Part) *roster.Attempt {
	isForPart := func(c partChoice) bool { return f.assignment.namesPart(c.part, p) }
	if i := slices.IndexFunc(f.partChoices[s], isForPart); i >= 0 {
		return f.partChoices[s][i].attempt
	}
	isTeammate := func(m *roster.Student) bool { return f.assignment.areTeammatesFor(s, m, p) }
	return cmp.Or(f.ownChoice(s), f.teammateChoice(s, isTeammate))
}

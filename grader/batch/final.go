package batch

import (
	"slices"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader/batch/internal/policy"
	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/i18n"
)

// An installment is the parts that a student has to submit by one deadline.
type installment struct {
	parts   []string        // in the lab's order; at least one
	regular time.Time       // the deadline without extensions; zero without a deadline
	dues    []time.Time     // for each attempt, with the extensions of its team
	chosen  *roster.Attempt // by the instructor, or nil
}

// installments groups the graded parts that have the same deadlines and the same chosen attempt.
func (f *folder) installments(s *roster.Student, attempts []*Grade) (all []installment) {
	last := attempts[len(attempts)-1]
	for _, p := range last.lab.Parts {
		if !slices.ContainsFunc(last.Tests, func(t TestGrade) bool { return t.Part == p.Name }) {
			continue
		}
		next := installment{regular: f.course.deadline(p), chosen: f.chosenFor(s, p)}
		for _, a := range attempts {
			next.dues = append(next.dues, f.dueOf(s, a.attempt, p))
		}
		i := slices.IndexFunc(all, func(x installment) bool {
			return x.regular.Equal(next.regular) && slices.EqualFunc(x.dues, next.dues, time.Time.Equal) && x.chosen == next.chosen
		})
		if i < 0 {
			i = len(all)
			all = append(all, next)
		}
		all[i].parts = append(all[i].parts, p.Name)
	}
	return all
}

// conclude returns a student's grade. attempts are those that can count, with the points of their tests.
// The steps are: caps for safety, the late penalty, the choice of attempts, and personal exceptions.
func (f *folder) conclude(s *roster.Student, attempts []*Grade) *Grade {
	c := f.course
	last := attempts[len(attempts)-1]
	// An unknown layout stays unknown, so it must not hold back a later attempt or the instructor's points.
	attempts = slices.DeleteFunc(attempts, func(a *Grade) bool { return a.record.Unrecognized && a != last })
	if r := f.rules[s]; last.record.Unrecognized && r != nil && r.Points != nil {
		last.Verdict = Nothing
	}
	installments := f.installments(s, attempts)
	for k, a := range attempts {
		for _, inst := range installments {
			a.dues = append(a.dues, inst.dues[k])
		}
		if at, ok := c.place(a.stamp(), a.dues...); ok {
			a.Submitted = at
		}
		a.student = s
		if a.Verdict == Ungraded { // it could be the one that counts
			return a
		}
	}
	choices := c.choose(installments, attempts)
	g := combine(attempts, installments, choices)
	withCode := f.withCode(s)
	for i, a := range s.Attempts {
		if !slices.Contains(withCode, a) && a != g.attempt {
			g.Steps = append(g.Steps, i18n.Sprintf("upload %d has no Go code, so it doesn't count", "第 %d 次上传没有 Go 代码，不计入", i+1))
		}
	}
	for i, choice := range choices {
		c.count(g, installments[i], choice, attempts[choice.Attempt], len(installments) > 1)
	}
	// With one installment, options has already capped the total, before the late penalty.
	if final, step := c.cappedTotal(g.Tests, g.Final, g.Max); len(installments) > 1 {
		g.Final = final
		g.Steps = append(g.Steps, step...)
	}
	if last.Verdict != Graded && last.Key != g.Key {
		g.rejected = last
	}
	g.teamFinal = g.Final
	g.teamSteps = len(g.Steps)
	f.except(g)
	if len(choices) == 1 && g.penalized && g.Final == round(g.Points*c.late().Kept(g.LateDays)) {
		g.deductedDays = g.LateDays
	}
	return g
}

// options returns the attempts that can count for an installment, with their points after the caps.
func (c *Course) options(inst installment, attempts []*Grade, only bool) (all []policy.Option) {
	for k, a := range attempts {
		points, _ := c.capped(a.Tests, inst.parts)
		if only {
			points, _ = c.cappedTotal(a.Tests, points, a.Max)
		}
		o := policy.Option{Attempt: k, Points: points, Days: c.late().Days(inst.dues[k], a.Submitted)}
		if inst.chosen != nil && inst.chosen == a.attempt {
			return []policy.Option{o}
		}
		if o.Days == 0 && c.Attempts != bestAttempt { // it replaces the earlier ones
			all = nil
		}
		all = append(all, o)
	}
	return all
}

// choose returns the attempt that counts for each installment. One unsafe attempt can cap the total, so the best
// choice is either the best of all attempts, or the best of the safe ones.
func (c *Course) choose(installments []installment, attempts []*Grade) []policy.Choice {
	var all, safe [][]policy.Option
	for _, inst := range installments {
		options := c.options(inst, attempts, len(installments) == 1)
		all = append(all, options)
		safe = append(safe, slices.DeleteFunc(slices.Clone(options), func(o policy.Option) bool {
			return slices.ContainsFunc(attempts[o.Attempt].Tests, func(t TestGrade) bool { return t.unsafe() && slices.Contains(inst.parts, t.Part) })
		}))
	}
	best := c.late().Choose(all)
	if c.Safety.TotalCap == nil || len(installments) == 1 || slices.ContainsFunc(safe, func(o []policy.Option) bool { return len(o) == 0 }) {
		return best
	}
	total := func(choices []policy.Choice) (sum float64) {
		for _, choice := range choices {
			sum += choice.Final
		}
		g := combine(attempts, installments, choices)
		sum, _ = c.cappedTotal(g.Tests, round(sum), g.Max)
		return sum
	}
	if other := c.late().Choose(safe); total(other) > total(best) {
		return other
	}
	return best
}

// combine returns the latest attempt that counts, with each installment's tests from the attempt chosen for it.
func combine(attempts []*Grade, installments []installment, choices []policy.Choice) *Grade {
	var g Grade
	for k, a := range attempts {
		counts := len(choices) == 0 || slices.ContainsFunc(choices, func(c policy.Choice) bool { return c.Attempt == k })
		// An attempt that didn't run must not hide the results of one that did.
		if counts && (a.Verdict == Graded || g.Verdict != Graded) {
			g = *a
		}
	}
	if len(installments) > 1 {
		g.Tests, g.Points = nil, 0
		for _, p := range g.lab.Parts {
			for i, inst := range installments {
				for _, t := range attempts[choices[i].Attempt].Tests {
					if t.Part == p.Name && slices.Contains(inst.parts, p.Name) {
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

// count adds the points of an installment to a grade, and explains them. a is the attempt that was chosen.
func (c *Course) count(g *Grade, inst installment, choice policy.Choice, a *Grade, several bool) {
	g.Final = round(g.Final + choice.Final)
	g.LateDays = g.LateDays + choice.Days
	for _, part := range inst.parts {
		points, _ := c.capped(a.Tests, []string{part})
		kept := partPoints{round(points * c.late().Kept(choice.Days-choice.Free)), round(points * c.late().Kept(choice.Days))}
		g.counted = append(g.counted, countedPart{part, a.attempt, kept})
	}
	step := func(t i18n.Text) {
		if several {
			t = i18n.Sprintf("%s: %s", "%s：%s", strings.Join(inst.parts, ", "), t)
		}
		g.Steps = append(g.Steps, t)
	}
	if all := g.student.Attempts; len(all) > 1 {
		points, _ := new(Course).capped(a.Tests, inst.parts) // an empty course has no caps
		text := i18n.Sprintf("attempt %d counts, with %s points", "第 %d 次提交计分，得 %s 分",
			slices.Index(all, a.attempt)+1, twoDecimals(points))
		// The folder may lack some uploads, so the student may count them differently.
		if !several && !a.Submitted.IsZero() {
			text = text.Add(i18n.Sprintf(" (submitted %s)", "（提交于 %s）", c.clock(a.Submitted)))
		}
		step(text)
	}
	points, caps := c.capped(a.Tests, inst.parts)
	g.Steps = append(g.Steps, caps...)
	_, caps = c.cappedTotal(a.Tests, points, a.Max)
	if !several {
		g.Steps = append(g.Steps, caps...)
	}
	if due := inst.dues[choice.Attempt]; !due.Equal(inst.regular) {
		g.Extension = later(g.Extension, due)
		step(i18n.Sprintf("extension until %s", "延期至 %s", c.clock(due)))
	}
	if choice.Free > 0 {
		step(i18n.Sprintf("free late days used: %d of %d", "已使用免罚迟交天数：%d 天，共 %d 天", choice.Free, c.Late.FreeDays))
	}
	if choice.Final < choice.Points {
		g.penalized = true
		days := i18n.Sprintf("%d days late", "迟交 %d 天", choice.Days)
		if choice.Days == 1 {
			days = i18n.New("1 day late", "迟交 1 天")
		}
		step(arrow(days, choice.Points, choice.Final))
	}
}

func arrow(why i18n.Text, before, after float64) i18n.Text {
	return i18n.Sprintf("%s: %s → %s", "%s：%s → %s", why, twoDecimals(before), twoDecimals(after))
}

// unsafe reports whether the test failed because a safety property was violated.
func (t TestGrade) unsafe() bool {
	return t.result != nil && t.result.Failure != nil && t.result.Failure.Kind == check.Safety
}

// capped returns the points of some parts after the cap for each, and a step for each cap that costs points.
func (c *Course) capped(tests []TestGrade, parts []string) (sum float64, steps []i18n.Text) {
	for _, part := range parts {
		points := 0.0
		most := 0.0
		unsafe := false
		for _, t := range tests {
			if t.Part == part {
				points, most, unsafe = points+t.Points, most+t.Max, unsafe || t.unsafe()
			}
		}
		if limit := c.Safety.PartCap; unsafe && limit != nil && round(points) > round(most**limit/100) {
			why := i18n.Sprintf("a safety violation caps %s at %g%%", "违反安全性，%s 最多得 %g%%", part, *limit)
			points, steps = most**limit/100, append(steps, arrow(why, points, most**limit/100))
		}
		sum += points
	}
	return round(sum), steps
}

// cappedTotal is like capped, for the cap on all points.
func (c *Course) cappedTotal(tests []TestGrade, points, most float64) (float64, []i18n.Text) {
	limit := c.Safety.TotalCap
	if limit == nil || points <= round(most**limit/100) || !slices.ContainsFunc(tests, TestGrade.unsafe) {
		return points, nil
	}
	left := round(most * *limit / 100)
	why := i18n.Sprintf("a safety violation caps the total at %g%%", "违反安全性，总分最多得 %g%%", *limit)
	return left, []i18n.Text{arrow(why, points, left)}
}

package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
)

// advice lists the waste that passing tests have measured, and each kind of wrong step and of harmless violation
// that no failure shows. It ends with the failures that cost no points.
func (r *Report) advice(res *grader.Result) {
	tests := allTests(res)
	a := newAdviser(r.o.Lang, tests...)
	for _, t := range tests {
		if t.Failure != nil {
			a.said[t.Failure.Property] = true
		}
		for _, run := range t.Runs {
			for _, step := range run.WrongSteps {
				if run.Status == grader.Failed {
					a.said[string(step.Rule)] = true
				}
			}
		}
	}
	first := true
	for _, t := range tests {
		for _, line := range a.advise(&t) {
			if first {
				r.section(r.m.adviceHead, "")
				first = false
			}
			r.text("    ", t.Part+"/"+t.Name+": "+line, r.p.plain)
		}
	}
	r.further(res)
}

// sameMistakes counts the tests that keep their points because another test has lost points for their mistake.
func (r *Report) sameMistakes(res *grader.Result) {
	count := 0
	var paidBy []string
	for _, t := range allTests(res) {
		if t.SameMistakeAs == "" {
			continue
		}
		count++
		if !slices.Contains(paidBy, t.SameMistakeAs) {
			paidBy = append(paidBy, t.SameMistakeAs)
		}
	}
	if count > 0 {
		r.text("  ", clean(fmt.Sprintf(r.m.sameMistakeCount, strings.Join(paidBy, r.m.comma), count)), r.p.plain)
	}
}

// allTests returns the tests of all parts, and then those that have no points.
func allTests(res *grader.Result) []grader.TestResult {
	var tests []grader.TestResult
	for _, p := range res.Parts {
		tests = append(tests, p.Tests...)
	}
	return append(tests, res.Further...)
}

// Advice returns a sentence for each limit that a test has exceeded although it has passed, and for
// each kind of wrong step and of harmless violation in its runs.
func Advice(t *grader.TestResult, lang string) []string {
	lines := newAdviser(lang, *t).advise(t)
	if t.SameMistakeAs != "" {
		lines = append(lines, clean(fmt.Sprintf(messagesIn(lang).sameMistake, t.SameMistakeAs)))
	}
	return lines
}

// An adviser mentions each kind of step once, with the run that has its lines if there is one.
type adviser struct {
	lang          string
	said, located map[string]bool // by rule or property
}

func newAdviser(lang string, tests ...grader.TestResult) *adviser {
	a := &adviser{lang, map[string]bool{}, map[string]bool{}}
	for _, t := range tests {
		for _, run := range t.Runs {
			for _, c := range run.Causes {
				a.located[c.Rule] = a.located[c.Rule] || t.Status == grader.Passed
			}
			for _, v := range run.Harmless {
				if v.Cause != nil && t.Status == grader.Passed {
					a.located[string(v.Property)] = true
				}
			}
		}
	}
	return a
}

func (a *adviser) advise(t *grader.TestResult) (lines []string) {
	if t.Status != grader.Passed {
		return nil
	}
	m := messagesIn(a.lang)
	for _, b := range t.Advice() {
		lines = append(lines, clean(fmt.Sprintf(m.adviceLine, b.Name.In(a.lang), number(b.Used), b.Unit.In(a.lang), number(b.Limit))))
	}
	say := func(rule, text string) {
		if !a.said[rule] {
			a.said[rule], lines = true, append(lines, clean(text))
		}
	}
	for _, run := range t.Runs {
		for _, v := range run.Harmless {
			if v.Cause != nil || !a.located[string(v.Property)] {
				say(string(v.Property), m.harmless(v, a.lang))
			}
		}
		for _, step := range run.WrongSteps {
			rule, text := string(step.Rule), fmt.Sprintf(m.harmlessStep, step.What.In(a.lang), clock(step.Time))
			if i := slices.IndexFunc(run.Causes, func(c grader.Cause) bool { return c.Rule == rule }); i >= 0 {
				say(rule, text+m.see(run.Causes[i]))
			} else if !a.located[rule] {
				say(rule, text)
			}
		}
		for _, c := range run.Causes { // the others are about waste
			say(c.Rule, c.What.In(a.lang)+m.see(c))
		}
	}
	return lines
}

// harmless says what has happened, what was expected, and where to look.
func (m *messages) harmless(v grader.HarmlessViolation, lang string) string {
	text := fmt.Sprintf(m.harmlessAt, v.Message.In(lang), clock(v.Time))
	if !v.Expected.IsZero() {
		text += fmt.Sprintf(m.harmlessExpected, v.Expected.In(lang))
	}
	c := v.Cause
	if c == nil {
		return text
	}
	if !c.What.IsZero() {
		return text + fmt.Sprintf(m.nextSentence, c.What.In(lang)) + m.see(*c)
	}
	// The lines come from a stack. The loop, or the call of Lock, can be any of them.
	text += m.see(*c)
	for _, line := range c.Lines[min(1, len(c.Lines)):] {
		text += fmt.Sprintf(m.alsoSee, line.Place(), line.Function, line.Role.In(lang))
	}
	return text
}

// see returns a sentence with the first line of a cause, to follow another sentence.
func (m *messages) see(c grader.Cause) string {
	if len(c.Lines) == 0 {
		return ""
	}
	return fmt.Sprintf(m.seeLine, c.Lines[0].Place(), cmp.Or(c.Lines[0].Function, "package"))
}

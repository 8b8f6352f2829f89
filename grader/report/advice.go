package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
)

// writeAdvice lists the waste that passing tests have measured, and each kind of wrong step and of harmless violation
// that no failure shows. It ends with the failures that cost no points.
func (r *Report) writeAdvice(res *grader.Result) {
	tests := allTests(res)
	a := newAdviser(r.opts.Lang, tests...)
	for _, t := range tests {
		if t.Failure != nil {
			a.reported[t.Failure.Property] = true
		}
		for _, run := range t.Runs {
			for _, step := range run.WrongSteps {
				if run.Status == grader.Failed {
					a.reported[string(step.Rule)] = true
				}
			}
		}
	}
	first := true
	for _, t := range tests {
		for _, line := range a.advise(&t) {
			if first {
				r.writeSection(r.msg.adviceHead, "")
				first = false
			}
			r.writeText("    ", t.Part+"/"+t.Name+": "+line, r.style.plain)
		}
	}
	r.writeExtraFailures(res)
}

// writeSameMistakes counts the tests that keep their points because another test has lost points for their mistake.
func (r *Report) writeSameMistakes(res *grader.Result) {
	count := 0
	var penalized []string
	for _, t := range allTests(res) {
		if t.SameMistakeAs == "" {
			continue
		}
		count++
		if !slices.Contains(penalized, t.SameMistakeAs) {
			penalized = append(penalized, t.SameMistakeAs)
		}
	}
	if count > 0 {
		r.writeText("  ", sanitize(fmt.Sprintf(r.msg.sameMistakeCount, strings.Join(penalized, r.msg.comma), count)), r.style.plain)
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
		lines = append(lines, sanitize(fmt.Sprintf(messagesIn(lang).sameMistake, t.SameMistakeAs)))
	}
	return lines
}

// An adviser mentions each kind of step once, with the run that has its lines if there is one.
type adviser struct {
	lang                  string
	reported, hasLocation map[string]bool // by rule or property
}

func newAdviser(lang string, tests ...grader.TestResult) *adviser {
	a := &adviser{lang, map[string]bool{}, map[string]bool{}}
	for _, t := range tests {
		for _, run := range t.Runs {
			for _, c := range run.Causes {
				a.hasLocation[c.Rule] = a.hasLocation[c.Rule] || t.Status == grader.Passed
			}
			for _, v := range run.Harmless {
				if v.Cause != nil && t.Status == grader.Passed {
					a.hasLocation[string(v.Property)] = true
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
		lines = append(lines, sanitize(fmt.Sprintf(m.adviceLine, b.Name.In(a.lang), formatNumber(b.Used), b.Unit.In(a.lang), formatNumber(b.Limit))))
	}
	addOnce := func(rule, text string) {
		if !a.reported[rule] {
			a.reported[rule], lines = true, append(lines, sanitize(text))
		}
	}
	for _, run := range t.Runs {
		for _, v := range run.Harmless {
			if v.Cause != nil || !a.hasLocation[string(v.Property)] {
				addOnce(string(v.Property), m.describeHarmless(v, a.lang))
			}
		}
		for _, step := range run.WrongSteps {
			rule, text := string(step.Rule), fmt.Sprintf(m.harmlessStep, step.What.In(a.lang), formatTime(step.Time))
			if i := slices.IndexFunc(run.Causes, func(c grader.Cause) bool { return c.Rule == rule }); i >= 0 {
				addOnce(rule, text+m.formatSeeLine(run.Causes[i]))
			} else if !a.hasLocation[rule] {
				addOnce(rule, text)
			}
		}
		for _, c := range run.Causes { // the others are about waste
			addOnce(c.Rule, c.What.In(a.lang)+m.formatSeeLine(c))
		}
	}
	return lines
}

// describeHarmless says what has happened, what was expected, and where to look.
func (m *messages) describeHarmless(v grader.HarmlessViolation, lang string) string {
	text := fmt.Sprintf(m.harmlessAt, v.Message.In(lang), formatTime(v.Time))
	if !v.Expected.IsZero() {
		text += fmt.Sprintf(m.harmlessExpected, v.Expected.In(lang))
	}
	c := v.Cause
	if c == nil {
		return text
	}
	if !c.What.IsZero() {
		return text + fmt.Sprintf(m.nextSentence, c.What.In(lang)) + m.formatSeeLine(*c)
	}
	// The lines come from a stack. The loop, or the call of Lock, can be any of them.
	text += m.formatSeeLine(*c)
	for _, line := range c.Lines[min(1, len(c.Lines)):] {
		text += fmt.Sprintf(m.alsoSee, line.Place(), line.Function, line.Role.In(lang))
	}
	return text
}

// formatSeeLine returns a sentence with the first line of a cause, to follow another sentence.
func (m *messages) formatSeeLine(c grader.Cause) string {
	if len(c.Lines) == 0 {
		return ""
	}
	return fmt.Sprintf(m.seeLine, c.Lines[0].Place(), cmp.Or(c.Lines[0].Function, "package"))
}

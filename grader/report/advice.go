package report

// This file writes advice: remarks that cost no points. A passing test gets advice if the program exceeded an
// efficiency limit, did something that Raft forbids without causing damage, or violated a property that doesn't fail
// the run.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
)

// writeAdvice writes the advice for all passing tests. Then it lists the failures of the extra tests, which MIT's lab
// lacks and which cost no points here.
func (r *Report) writeAdvice(res *grader.Result) {
	tests := allTests(res)
	a := newAdviser(r.opts.Lang, tests...)

	// A mistake that also appears in a failing run needs no advice.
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

// writeSameMistakes writes how many tests kept their points because another test already lost points for the same
// mistake.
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
		text := fmt.Sprintf(r.msg.sameMistakeCount, strings.Join(penalized, r.msg.comma), count)
		r.writeText("  ", sanitize(text), r.style.plain)
	}
}

// allTests returns the tests of all parts, followed by the extra tests that carry no points.
func allTests(res *grader.Result) []grader.TestResult {
	var tests []grader.TestResult
	for _, p := range res.Parts {
		tests = append(tests, p.Tests...)
	}
	return append(tests, res.Further...)
}

// Advice returns remarks about a passing test. They cost no points. There is one remark for each efficiency limit that
// the program exceeded, such as the number of RPCs, and one for each rule or property that it broke without failing
// the test.
func Advice(t *grader.TestResult, lang string) []string {
	lines := newAdviser(lang, *t).advise(t)
	if t.SameMistakeAs != "" {
		lines = append(lines, sanitize(fmt.Sprintf(messagesIn(lang).sameMistake, t.SameMistakeAs)))
	}
	return lines
}

// An adviser produces the advice for a set of tests. It mentions each kind of mistake only once, and prefers a run in
// which the source lines of the mistake are known.
type adviser struct {
	lang string

	// Both maps are keyed by the name of a rule or a property.
	reported    map[string]bool // the mistake was already mentioned
	hasLocation map[string]bool // a passing test found the source lines of the mistake
}

func newAdviser(lang string, tests ...grader.TestResult) *adviser {
	a := &adviser{lang: lang, reported: map[string]bool{}, hasLocation: map[string]bool{}}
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

// advise returns the advice for t, except for mistakes that were already mentioned. It returns nil unless t passed.
func (a *adviser) advise(t *grader.TestResult) (lines []string) {
	if t.Status != grader.Passed {
		return nil
	}

	m := messagesIn(a.lang)
	for _, b := range t.Advice() {
		text := fmt.Sprintf(m.adviceLine, b.Name.In(a.lang), formatNumber(b.Used), b.Unit.In(a.lang), formatNumber(b.Limit))
		lines = append(lines, sanitize(text))
	}

	addOnce := func(rule, text string) {
		if !a.reported[rule] {
			a.reported[rule] = true
			lines = append(lines, sanitize(text))
		}
	}
	for _, run := range t.Runs {
		for _, v := range run.Harmless {
			if v.Cause != nil || !a.hasLocation[string(v.Property)] {
				addOnce(string(v.Property), m.describeHarmless(v, a.lang))
			}
		}

		for _, step := range run.WrongSteps {
			rule := string(step.Rule)
			text := fmt.Sprintf(m.harmlessStep, step.What.In(a.lang), formatTime(step.Time))
			if i := slices.IndexFunc(run.Causes, func(c grader.Cause) bool { return c.Rule == rule }); i >= 0 {
				addOnce(rule, text+m.formatSeeLine(run.Causes[i]))
			} else if !a.hasLocation[rule] {
				addOnce(rule, text)
			}
		}

		// run.Causes also describes wasted messages. Add those remarks. addOnce skips the other causes, which the loop
		// above already added.
		for _, c := range run.Causes {
			addOnce(c.Rule, c.What.In(a.lang)+m.formatSeeLine(c))
		}
	}
	return lines
}

// describeHarmless describes a violation that didn't fail its run: the event, the expected behavior, and the source
// lines if they are known.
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

	// A cause without a description takes its lines from a stack trace. The faulty loop or call of Lock can be in any
	// frame, so list them all.
	text += m.formatSeeLine(*c)
	for _, line := range c.Lines[min(1, len(c.Lines)):] {
		text += fmt.Sprintf(m.alsoSee, line.Place(), line.Function, line.Role.In(lang))
	}
	return text
}

// formatSeeLine returns a sentence such as " See raft.go:42, in Start." for the first source line of c, or "" if c has
// no lines. The result can be appended directly to another sentence.
func (m *messages) formatSeeLine(c grader.Cause) string {
	if len(c.Lines) == 0 {
		return ""
	}
	return fmt.Sprintf(m.seeLine, c.Lines[0].Place(), cmp.Or(c.Lines[0].Function, "package"))
}

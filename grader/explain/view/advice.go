package view

// This file finds the remarks that cost no points, and selects the ones that a report shows. The terminal's
// report, the export formats and the website share it.
//
// A passing test gets advice if the program exceeded an efficiency limit, did something that Raft forbids without
// causing damage, or violated a property that doesn't fail the run. The texts can contain a program's output, so the
// caller must make them safe to print.

import (
	"cmp"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/wording"
)

// AdviceHeading returns the title of a report's section with advice.
func AdviceHeading() i18n.Text { return i18n.New("Advice (costs no points)", "建议（不扣分）") }

// SameMistake returns the remark for a test that kept its points because the named test lost points for the same
// mistake.
func SameMistake(penalized string) i18n.Text {
	return i18n.Sprintf("This test shows the same mistake as %s, which already lost points for it.",
		"这个测试暴露的错误与 %s 相同，那个测试已经为此扣分。", penalized)
}

// An AdviceItem is one piece of advice in a report.
type AdviceItem struct {
	Test string    `json:"test"` // "part/test"
	Text i18n.Text `json:"text"`
	// Code is the code that ran, if it is known.
	Code []Quote `json:"code,omitempty"`

	// Title is the first sentence of Text, and Detail is the rest without its places.
	Title  i18n.Text `json:"-"`
	Detail i18n.Text `json:"detail,omitzero"`
	// Line is the place, or nil. Where describes it. Without a place, Where names the function of Code.
	Line  *Line     `json:"-"`
	Where i18n.Text `json:"-"`
	// Seed is the seed of a run of Test that shows the mistake.
	Seed uint64 `json:"-"`
	// BreaksRule is set if a server did something that Raft forbids, as opposed to wasting messages, for example.
	BreaksRule bool `json:"-"`
}

// AdviceItems returns the advice that the report of res shows, including that of the extra tests without points.
func AdviceItems(res *grader.Result) (items []AdviceItem) {
	var tests []grader.TestResult
	for _, p := range res.Parts {
		tests = append(tests, p.Tests...)
	}
	tests = append(tests, res.Further...)

	findings := make([]Advice, len(tests))
	for i := range tests {
		findings[i] = FindAdvice(&tests[i])
	}
	for i, remarks := range selectRemarks(findings) {
		for _, r := range remarks {
			item := AdviceItem{Test: tests[i].ID(), Text: r.text(), Title: r.title, Detail: r.detail}
			if r.isLocated() {
				item.Line, item.Where, item.Code = PlaceLine(r.cause.Place), where(r.cause), CauseCode(r.cause)
			}
			item.Seed, item.BreaksRule = r.seed, r.breaksRule
			items = append(items, item)
		}
	}
	return items
}

// Advice holds what the runs of one test contribute to the advice.
type Advice struct {
	remarks []remark
	failed  []string // the rules and properties that were broken in failing runs, and the failure's key
}

// A remark is one piece of advice.
type remark struct {
	title, detail i18n.Text     // whole sentences; the detail may be empty
	mistake       string        // the name of the broken rule or property, or of the exceeded limit
	cause         *grader.Cause // nil unless the source lines of the mistake are known
	seed          uint64
	breaksRule    bool
}

func (r remark) isLocated() bool { return r.cause != nil }

// key identifies the mistake behind a remark. A broken rule and the violation that follows from it have the same key.
func (r remark) key() string {
	if !r.isLocated() {
		return r.mistake
	}
	return cmp.Or(CauseKey(r.cause), r.mistake)
}

// FindAdvice returns the findings of t. They include remarks only if t passed.
func FindAdvice(t *grader.TestResult) Advice {
	var f Advice
	if t.Failure != nil {
		f.failed = append(f.failed, t.Failure.Property)
		if key := MistakeKey(t.Failure); key != "" {
			f.failed = append(f.failed, key)
		}
		for _, listed := range Findings(t.Failure) {
			f.failed = append(f.failed, CauseKey(listed.Cause))
		}
	}
	for _, run := range t.Runs {
		for _, step := range run.WrongSteps {
			if run.Status == grader.Failed {
				f.failed = append(f.failed, string(step.Rule))
			}
		}
	}
	if t.Status != grader.Passed {
		return f
	}

	for _, b := range t.Advice() {
		if b.Advice == check.Work {
			continue // a number of loop iterations tells a student neither where to look nor what to run
		}
		title := i18n.Sprintf("%v: %s %v. Aim for at most %s.", "%v：%s %v。建议不超过 %s。",
			b.Name, wording.Number(b.Used), b.Unit, wording.Number(b.Limit))
		worst := slices.IndexFunc(t.Runs, func(run grader.RunResult) bool { return slices.Contains(run.Budgets, b) })
		f.add(remark{title: title, mistake: b.Name.En}, t.Runs[worst].Seed)
	}
	for i := range t.Runs {
		f.addRun(&t.Runs[i])
	}
	return f
}

// addRun adds a remark for each mistake in a run of a passing test.
func (f *Advice) addRun(run *grader.RunResult) {
	for _, v := range run.Harmless {
		f.add(describeHarmless(v), run.Seed)
	}

	for _, step := range run.WrongSteps {
		r := remark{mistake: string(step.Rule), breaksRule: true, title: step.What, detail: i18n.Sprintf(
			"That happened at %s. It breaks a rule of Raft, although it caused no failure in this run.",
			"这发生在 %s。这违反了 Raft 的规则，只是这次运行没有造成后果。", wording.Time(step.Time))}
		if i := slices.IndexFunc(run.Causes, func(c grader.Cause) bool { return c.Rule == r.mistake }); i >= 0 {
			r.cause = &run.Causes[i]
		}
		f.add(r, run.Seed)
	}

	// run.Causes also describes wasted messages and polling. f.add skips the causes that the loop above added.
	for _, c := range run.Causes {
		f.add(remark{title: c.What, mistake: c.Rule, cause: &c}, run.Seed)
	}
}

// add adds r, which is about the run with the given seed, unless an earlier remark describes the mistake equally well.
func (f *Advice) add(r remark, seed uint64) {
	r.seed, r.detail = seed, joinSentences(r.detail, Missing(r.cause))
	same := func(earlier remark) bool {
		return earlier.mistake == r.mistake && earlier.isLocated() == r.isLocated() && earlier.key() == r.key()
	}
	if !slices.ContainsFunc(f.remarks, same) {
		f.remarks = append(f.remarks, r)
	}
}

// Lines returns the advice for a test that is shown on its own.
func (f Advice) Lines(lang string) []string {
	return SelectAdvice([]Advice{{remarks: f.remarks}}, lang)[0]
}

// SelectAdvice is like selectRemarks, for one language.
func SelectAdvice(tests []Advice, lang string) [][]string {
	lines := make([][]string, len(tests))
	for i, remarks := range selectRemarks(tests) {
		for _, r := range remarks {
			lines[i] = append(lines[i], r.text().In(lang))
		}
	}
	return lines
}

// selectRemarks returns the advice for each test of a report. It mentions each mistake once, and prefers a run
// in which the source lines of the mistake are known. A mistake that also appears in a failing run gets no advice.
func selectRemarks(tests []Advice) [][]remark {
	reported := map[string]bool{}
	located := map[string]bool{}
	for _, t := range tests {
		for _, name := range t.failed {
			reported[name] = true
		}
		for _, r := range t.remarks {
			located[r.mistake] = located[r.mistake] || r.isLocated()
		}
	}

	lines := make([][]remark, len(tests))
	for i, t := range tests {
		for _, r := range t.remarks {
			// The key of a remark without lines is its bare rule, which may be any mistake that breaks the rule.
			if reported[r.key()] || (located[r.mistake] && !r.isLocated()) {
				continue
			}
			reported[r.key()] = true
			lines[i] = append(lines[i], r)
		}
	}
	return lines
}

// describeHarmless describes a violation that didn't fail its run.
func describeHarmless(v grader.HarmlessViolation) remark {
	r := remark{mistake: string(v.Property), cause: v.Cause}
	r.title = i18n.Sprintf("%v (at %s).", "%v（发生在 %s）。", v.Message, wording.Time(v.Time))
	if !v.Expected.IsZero() {
		r.detail = i18n.Sprintf("Expected: %v.", "期望：%v。", v.Expected)
	}
	if v.Cause != nil {
		r.detail = joinSentences(r.detail, v.Cause.What)
	}
	return r
}

// text returns the whole remark as a paragraph, with places instead of quoted code.
func (r remark) text() i18n.Text {
	text := joinSentences(r.title, r.detail)
	if !r.isLocated() || where(r.cause).IsZero() {
		return text
	}

	text = text.Add(i18n.Sprintf(" See %v.", "请看 %v。", where(r.cause)))
	if lines := CauseLines(r.cause); lines != nil && (r.cause.What.IsZero() || r.cause.Stack != "") {
		// The faulty loop or call of Lock can be in any frame of a stack trace.
		for _, l := range lines[1:] {
			text = text.Add(i18n.Sprintf(" Also see %v (%v).", "另见 %v（%v）。", l.Where(), l.Note))
		}
	}
	return text
}

// where names the place of c, or else the function of its omission or of its quoted code.
func where(c *grader.Cause) i18n.Text {
	switch {
	case c.Place != nil:
		return PlaceLine(c.Place).Where()
	case c.Omission != nil:
		return InFunction(c.Omission.File, c.Omission.Function)
	case len(c.Lines) > 0 && (c.Is(grader.CauseStop) || c.Rule == string(check.NoBusyLoop)):
		return CauseLines(c)[0].Where() // the goroutine that spins or polls was seen at this very line
	case len(c.Lines) > 0:
		return InFunction(c.Lines[0].File, c.Lines[0].Function)
	}
	return i18n.Text{}
}

func joinSentences(a, b i18n.Text) i18n.Text {
	if a.IsZero() || b.IsZero() {
		return cmp.Or(a, b)
	}
	return i18n.Sprintf("%v %v", "%v%v", a, b)
}

// WithoutBookkeeping returns a copy of res without the notes about latent mistakes and a part's floor, which help
// nobody to debug. The notes about an instructor's caps remain.
func WithoutBookkeeping(res *grader.Result) *grader.Result {
	derived := res.Only(func(*grader.TestResult) bool { return true }).PointNotes
	short := *res
	short.PointNotes = slices.DeleteFunc(slices.Clone(res.PointNotes), func(note i18n.Text) bool {
		return slices.Contains(derived, note)
	})
	return &short
}

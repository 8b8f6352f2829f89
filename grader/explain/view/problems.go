package view

// This file turns a result into its list of failures and warnings, which the terminal, the feedback and the website
// all show.

import (
	"cmp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
)

// A ProblemKind classifies a problem.
type ProblemKind string

const (
	KindFailure   ProblemKind = "failure"
	KindPanic     ProblemKind = "panic"
	KindUnwritten ProblemKind = "unwritten" // all code that the student has yet to write
	KindRace      ProblemKind = "race"
	KindAdvice    ProblemKind = "advice"
)

// A Problem is a row of the list: a failure or a warning. Its texts can contain a program's output, so the caller must
// make them safe to print.
type Problem struct {
	Kind ProblemKind `json:"kind"`
	// Name names the test of a failure's row, as the student's course does if it has that test. A warning has none.
	Name string `json:"name,omitempty"`
	// Title is the message of the failed check, or the warning.
	Title i18n.Text `json:"title"`
	// Note tells in one sentence what went wrong in the named test. It is empty if that is unknown.
	Note i18n.Text `json:"note,omitzero"`
	// IsNoteRepeated is set if the explanation of Example has Note as a sentence. A page then shows it only there.
	IsNoteRepeated bool `json:"isNoteRepeated,omitempty"`
	// Effect is a phrase such as "same step in 5 more tests". It is empty for a failure that is alone in its row.
	Effect i18n.Text `json:"effect,omitzero"`
	// Line is the problem's place, or nil. Where describes it, as in "raft/raft.go:42, in Start". For missing code,
	// Where has only the file and the function.
	Line  *Line     `json:"line,omitempty"`
	Where i18n.Text `json:"where,omitzero"`
	// Tests names the tests of the row, as "part/test". The first one is the test that the row is named after.
	Tests []string `json:"tests"`

	// Exactly one of the remaining fields is set. It has the material for an explanation.
	Example *grader.TestResult `json:"-"`
	Race    *grader.Race       `json:"race,omitempty"`
	Advice  *AdviceItem        `json:"advice,omitempty"`
}

// Problems lists the failures of res in the order in which to fix them, and then its warnings. Each failed test is in
// exactly one row. The list is never nil.
func Problems(res *grader.Result) []Problem {
	problems := []Problem{}
	for _, tests := range Groups(res) {
		problems = append(problems, FailureProblem(tests...))
	}
	for _, tests := range ExtraGroups(res) {
		p := FailureProblem(tests...)
		p.Effect = costsNothing(p.Effect)
		problems = append(problems, p)
	}

	// A course file can make data races fail a test.
	racesCount := slices.ContainsFunc(FailingTests(res), func(t *grader.TestResult) bool {
		return t.Failure.Property == check.RaceFreedom
	})
	for _, race := range res.Races() {
		p := RaceProblem(race)
		if !racesCount {
			p.Effect = costsNothing(p.Effect)
		}
		problems = append(problems, p)
	}

	items := AdviceItems(res)
	slices.SortStableFunc(items, func(a, b AdviceItem) int {
		return cmp.Or(trueFirst(a.BreaksRule, b.BreaksRule), trueFirst(a.Code != nil, b.Code != nil))
	})
	for _, item := range items {
		p := Problem{Kind: KindAdvice, Title: item.Title, Tests: []string{item.Test}, Advice: &item}
		p.Effect = costsNothing(seenIn(item.Test))
		p.Line, p.Where = item.Line, item.Where
		problems = append(problems, p)
	}
	return problems
}

// FailureProblem returns the row of some failed tests, such as one of the [Groups]. It is named after the first.
func FailureProblem(tests ...*grader.TestResult) Problem {
	f := tests[0].Failure
	p := Problem{Kind: KindFailure, Name: shortName(tests[0]), Title: f.Message, Effect: describeOthers(tests), Example: tests[0]}
	p.setLine(PlaceLine(PlaceOf(f)))
	if f.Cause != nil && f.Cause.Omission != nil {
		p.Where = InFunction(f.Cause.Omission.File, f.Cause.Omission.Function)
	}
	if caller := Caller(f); caller != "" && p.Line != nil {
		p.Where = i18n.Sprintf("%v, called from %s", "%v，调用自 %s", p.Where, caller)
	}

	var unwrittenParts []string
	for _, t := range tests {
		p.Tests = append(p.Tests, t.ID())
		if t.Failure.Unfinished {
			unwrittenParts = append(unwrittenParts, t.Part)
		}
	}

	switch {
	case f.Unfinished:
		parts := strings.Join(slices.Compact(unwrittenParts), ", ")
		p.Kind = KindUnwritten
		p.Note = i18n.Sprintf("Tests of %s need code that is missing", "%s 的测试需要的代码还没有写", parts)
	case len(f.Also) > 0:
		p.Note, p.IsNoteRepeated = ListHeading(f), true
		p.Line, p.Where = nil, listPlaces(f)
		return p
	case Title(f) != f.Message:
		p.Note = Title(f)
	case HasSentence(f) && HasLines(f):
		p.Note = f.Cause.What // the place belongs to this sentence, and not to the message
	case isPanic(f):
		p.Kind = KindPanic
	}
	p.IsNoteRepeated = HasSentence(f) && p.Note == f.Cause.What
	return p
}

// describeOthers tells what the other tests of a row share with the first one.
func describeOthers(tests []*grader.TestResult) i18n.Text {
	var sameStep, sameCheck, wrongResult, unwritten int
	for _, t := range tests[1:] {
		switch {
		case tests[0].Failure.Unfinished:
			unwritten++
		case t.Failure.Cause.IsProven():
			sameStep++
		case t.Failure.Property != tests[0].Failure.Property: // such as Stale Read in a row of Lost Update
			wrongResult++
		default:
			sameCheck++
		}
	}

	var phrases []i18n.Text
	if unwritten > 0 {
		phrases = append(phrases, i18n.Sprintf("unfinished parts fail %v", "未完成的部分%v失败", moreTests(unwritten)))
	}
	if sameStep > 0 {
		phrases = append(phrases, i18n.Sprintf("same step in %v", "%v出现同样的步骤", moreTests(sameStep)))
	}
	if sameCheck > 0 {
		phrases = append(phrases, i18n.Sprintf("same check fails in %v", "%v未通过同一项检查", moreTests(sameCheck)))
	}
	if wrongResult > 0 {
		phrases = append(phrases, i18n.Sprintf("other wrong results in %v", "%v也得到了错误的结果", moreTests(wrongResult)))
	}

	text := i18n.Join(phrases, i18n.New("; ", "；"))
	if i := slices.IndexFunc(tests, IsInCourse); i > 0 {
		return i18n.Sprintf("%v, including %s", "%v，包括 %s", text, shortName(tests[i]))
	}
	return text
}

func moreTests(n int) i18n.Text {
	if n == 1 {
		return i18n.New("1 more test", "另有 1 项测试")
	}
	return i18n.Sprintf("%d more tests", "另有 %d 项测试", n)
}

// RaceProblem returns the problem of a data race.
func RaceProblem(race grader.Race) Problem {
	p := Problem{Kind: KindRace, Title: race.Title(), Effect: seenIn(race.Test), Tests: []string{race.Test}, Race: &race}
	if race.Sides() != nil {
		p.setLine(new(RaceLine(race, 0)))
	}
	return p
}

func (p *Problem) setLine(l *Line) {
	if l != nil {
		p.Line = l
		p.Where = l.Where()
	}
}

func seenIn(test string) i18n.Text { return i18n.Sprintf("in %s", "见于 %s", test) }

func costsNothing(effect i18n.Text) i18n.Text {
	if effect.IsZero() {
		return i18n.New("costs no points", "不扣分")
	}
	return i18n.Sprintf("%v; costs no points", "%v；不扣分", effect)
}

func shortName(t *grader.TestResult) string { return cmp.Or(t.MITName, t.ID()) }

package ranking

// This file turns a result into its list of problems, which the terminal, the feedback and the website all show.

import (
	"cmp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/internal/explain/advice"
	"github.com/raftlab/raftlab/internal/explain/mistake"
	"github.com/raftlab/raftlab/internal/explain/opening"
	"github.com/raftlab/raftlab/internal/facts/propertyname"
)

// A Kind classifies a problem.
type Kind string

const (
	Failure   Kind = "failure"
	Panic     Kind = "panic"
	Unwritten Kind = "unwritten" // all code that the student has yet to write
	Race      Kind = "race"
	Advice    Kind = "advice"
)

// A Problem is one thing for the student to fix. Its texts can contain a program's output, so the caller must make them
// safe to print.
type Problem struct {
	Kind  Kind      `json:"kind"`
	Title i18n.Text `json:"title"`
	// IsTitleRepeated is set if the explanation of Example has Title as a sentence. A page then shows it only there.
	IsTitleRepeated bool `json:"isTitleRepeated,omitempty"`
	// Effect is a phrase such as "fails 8 tests, including TestBackup3B".
	Effect i18n.Text `json:"effect"`
	// Note is a further sentence for the problem's row. Most problems have none.
	Note i18n.Text `json:"note,omitzero"`
	// IsNoteRepeated is set if the explanation of Example has Note as a sentence.
	IsNoteRepeated bool `json:"isNoteRepeated,omitempty"`
	// Line is where to start reading, or nil. Where describes it, as in "raft/raft.go:42, in Start".
	Line  *opening.Line `json:"line,omitempty"`
	Where i18n.Text     `json:"where,omitzero"`
	// Tests names the tests that show the problem, as "part/test". The first one is the best example.
	Tests []string `json:"tests"`

	// Exactly one of the remaining fields is set. It has the material for an explanation.
	Example *grader.TestResult `json:"-"`
	Race    *grader.Race       `json:"race,omitempty"`
	Advice  *advice.Item       `json:"advice,omitempty"`
}

// Problems lists the problems of res in the order in which to fix them. Each failed test either belongs to exactly one
// problem with an Example, or is among the [Unexplained]. The list is never nil.
func Problems(res *grader.Result) []Problem {
	problems, _ := splitFailures(res)

	// A course file can make data races fail a test.
	racesCount := slices.ContainsFunc(FailingTests(res), func(t *grader.TestResult) bool {
		return t.Failure.Property == propertyname.RaceFreedom
	})
	for _, race := range res.Races() {
		p := RaceProblem(race)
		if !racesCount {
			p.Effect = costsNothing(p.Effect)
		}
		problems = append(problems, p)
	}

	items := advice.Items(res)
	slices.SortStableFunc(items, func(a, b advice.Item) int {
		return cmp.Or(trueFirst(a.BreaksRule, b.BreaksRule), trueFirst(a.Line != nil, b.Line != nil))
	})
	for _, item := range items {
		p := Problem{Kind: Advice, Title: item.Title, Tests: []string{item.Test}, Advice: &item}
		p.Effect = costsNothing(seenIn(item.Test))
		p.setLine(item.Line)
		problems = append(problems, p)
	}
	return problems
}

// Unexplained returns the failed tests of res that belong to no problem, because nothing is known about their causes.
// They may fail for one of the problems, or for another reason. The test to fix first is never among them.
func Unexplained(res *grader.Result) []*grader.TestResult {
	_, tests := splitFailures(res)
	return tests
}

// UnexplainedNames returns the names of the [Unexplained] tests, as "part/test".
func UnexplainedNames(res *grader.Result) (names []string) {
	for _, t := range Unexplained(res) {
		names = append(names, fullName(t))
	}
	return names
}

// splitFailures returns the problems that fail tests, including extra tests, and the tests that belong to none.
func splitFailures(res *grader.Result) (problems []Problem, unexplained []*grader.TestResult) {
	problems = []Problem{}
	add := func(groups [][]*grader.TestResult, areExtra bool) {
		failing := slices.Concat(groups...)
		for _, tests := range groups {
			if len(problems) > 0 && !isExplained(tests[0].Failure, failing) {
				unexplained = append(unexplained, tests...)
				continue
			}
			p := failureProblem(tests, len(problems) == 0 && !areExtra)
			if areExtra {
				p.Effect = costsNothing(p.Effect)
			}
			problems = append(problems, p)
		}
	}
	add(Groups(res), false)
	add(ExtraGroups(res), true)
	return problems, unexplained
}

// failureProblem returns the problem of one of the [Groups].
func failureProblem(tests []*grader.TestResult, isFirst bool) Problem {
	f := tests[0].Failure
	p := Problem{Kind: Failure, Title: f.Title(), Effect: describeEffect(tests, isFirst), Example: tests[0]}
	p.setLine(opening.Of(f).Line)
	if caller := mistake.Caller(f); caller != "" {
		p.Where = i18n.Sprintf("%v, called from %s", "%v，调用自 %s", p.Where, caller)
	}

	var unwrittenParts []string
	for _, t := range tests {
		p.Tests = append(p.Tests, fullName(t))
		if t.Failure.Unfinished {
			unwrittenParts = append(unwrittenParts, t.Part)
		}
	}

	panicked := slices.IndexFunc(tests, func(t *grader.TestResult) bool { return isPanic(t.Failure) })
	switch {
	case f.Unfinished:
		parts := strings.Join(slices.Compact(unwrittenParts), ", ")
		p.Kind = Unwritten
		p.Title = i18n.Sprintf("Tests of %s need code that is missing", "%s 的测试需要的代码还没有写", parts)
	case panicked == 0 && p.Title == f.Message:
		p.Kind = Panic
	case panicked >= 0 && tests[panicked].Failure.Code != "":
		t := tests[panicked]
		p.Note = i18n.Sprintf("%s ends with a panic at %s.", "%s 最后在 %s 处发生 panic。", fullName(t), t.Failure.Code)
	case !isFirst && p.Title == f.Message && HasSentence(f) && HasLines(f):
		p.Note = f.Cause.What // the place belongs to this sentence, and not to the title
		p.IsNoteRepeated = true
	}
	p.IsTitleRepeated = p.Title == f.Message || (f.Cause != nil && p.Title == f.Cause.What)
	return p
}

// describeEffect counts the tests of a group. It makes no promise for the tests that only look similar. It also names a
// test that the student can run, except for the first problem, whose explanation does that.
func describeEffect(tests []*grader.TestResult, isFirst bool) i18n.Text {
	certain := slices.DeleteFunc(slices.Clone(tests), func(t *grader.TestResult) bool {
		return Reason(t.Failure) != Reason(tests[0].Failure)
	})
	if mistake.Key(tests[0].Failure) == "" {
		certain = tests[:1]
	}
	named := certain[max(0, slices.IndexFunc(certain, IsInCourse))]
	name := cmp.Or(named.MITName, fullName(named))
	if len(tests) == 1 {
		return i18n.Sprintf("fails %s", "%s 失败", name)
	}

	effect := i18n.Sprintf("fails %d tests", "%d 项测试失败", len(tests))
	if len(certain) < len(tests) {
		effect = i18n.Sprintf("%d tests fail similarly", "%d 项测试以相似的方式失败", len(tests))
	}
	if isFirst {
		return effect
	}
	return i18n.Sprintf("%v, including %s", "%v，包括 %s", effect, name)
}

// RaceProblem returns the problem of a data race.
func RaceProblem(race grader.Race) Problem {
	p := Problem{Kind: Race, Title: race.Title(), Effect: seenIn(race.Test), Tests: []string{race.Test}, Race: &race}
	if race.Sides() != nil {
		p.setLine(new(opening.RaceLine(race, 0)))
	}
	return p
}

func (p *Problem) setLine(l *opening.Line) {
	if l != nil {
		p.Line = l
		p.Where = l.Where()
	}
}

func seenIn(test string) i18n.Text { return i18n.Sprintf("in %s", "见于 %s", test) }

func costsNothing(effect i18n.Text) i18n.Text {
	return i18n.Sprintf("%v; costs no points", "%v；不扣分", effect)
}

func fullName(t *grader.TestResult) string { return t.Part + "/" + t.Name }

package batch

// This file checks the rules for points on random results and course files.

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/grader/internal/export"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/check"
)

// A pointsCase is a random course, with a random outcome for each test.
type pointsCase struct {
	*testing.T
	program  *grader.Program
	course   Course
	tests    []string                   // in the lab's order
	outcomes map[string]*grader.Outcome // by test
}

func forRandomCases(t *testing.T, property func(c pointsCase)) {
	const tests = `
def t(c):
    pass
[test(t, name = n, like = "TestBackupB", seeds = 1) for n in %q.elems()]
[test(t, name = n, seeds = 1) for n in "defg".elems()]
test(t, name = "h", points = 3, seeds = 1)`
	lab, err := grader.ReadLab(fstest.MapFS{
		"lab.star": {Data: []byte(`lab(name = "l", parts = ["p.star", "q.star"], only_harm = True)`)},
		"p.star":   {Data: fmt.Appendf(nil, `part("p", also = ["3B"], points = 20)`+tests, "abc")},
		"q.star":   {Data: fmt.Appendf(nil, `part("q", also = ["3B"], points = 15)`+tests, "a")},
	})
	if err != nil {
		t.Fatal(err)
	}

	program := explain.Watch(grader.Reference(lab))
	for seed := range uint64(300) {
		rng := rand.New(rand.NewPCG(seed, 0))
		c := pointsCase{T: t, program: program, outcomes: make(map[string]*grader.Outcome)}
		for _, p := range lab.Parts {
			for _, test := range p.Tests {
				c.tests = append(c.tests, test.Names()[0])
				c.outcomes[test.Names()[0]] = randomOutcome(rng)
			}
		}
		c.course = randomCourse(rng, c.tests)
		property(c)
		if t.Failed() {
			t.Fatalf("seed %d, with the settings %+v and the points %v", seed, c.course.Tests, c.course.Points)
		}
	}
}

func randomOutcome(rng *rand.Rand) *grader.Outcome {
	passed := grader.RunResult{Seed: 1, Status: grader.Passed}
	if rng.IntN(3) == 0 {
		passed.Harmless = []grader.HarmlessViolation{{Property: check.NoBusyLoop}}
	}
	if rng.IntN(3) == 0 {
		return &grader.Outcome{Run: passed}
	}

	kind := []check.Kind{check.Safety, check.Fault, check.Liveness}[rng.IntN(3)]
	out := &grader.Outcome{Run: grader.RunResult{Seed: 1, Status: grader.Failed}, Failure: &grader.Failure{
		Violation: grader.Violation{Kind: kind},
	}}
	if rng.IntN(2) == 0 {
		out.Latent = &grader.LatentMistake{Kind: fmt.Sprint(rng.IntN(2)), Passed: passed}
	}
	return out
}

func randomCourse(rng *rand.Rand, tests []string) Course {
	some := func() []string {
		return slices.DeleteFunc(slices.Concat(tests, []string{"p", "q"}), func(string) bool { return rng.IntN(12) > 0 })
	}
	c := Course{Points: make(map[string]float64), Tests: TestRules{Drop: some(), FullMarks: some(), EnforceAdvice: some()}}
	for _, name := range some() {
		c.Points[name] = float64(rng.IntN(10))
	}
	if rng.IntN(4) == 0 {
		c.Edition, c.Tests.Further = "6.5840-2024", extraAdvice
	}
	if rng.IntN(4) == 0 {
		c.Safety.PartCap = new(50.0)
	}
	if rng.IntN(4) == 0 {
		c.Safety.TotalCap = new(40.0)
	}
	return c
}

// verdict returns the result without a course file, in the way that the website gets it.
func (c pointsCase) verdict() *grader.Result {
	var outcomes []*grader.Outcome
	for _, name := range c.tests {
		if part, _, _ := strings.Cut(name, "/"); c.course.Parts == nil || slices.Contains(c.course.Parts, part) {
			outcomes = append(outcomes, c.outcomes[name])
		}
	}
	res, err := c.program.Verdict(grader.Spec{Parts: c.course.Parts}, outcomes)
	if err != nil {
		c.Fatal(err)
	}
	return res
}

func (c pointsCase) scored() *grader.Result {
	res, _ := c.course.Apply(c.program.Lab(), c.verdict(), time.Time{})
	return res
}

// pointsTolerance allows for rounding each part to four decimals.
const pointsTolerance = 3e-4

func (c pointsCase) wantEqual(what string, got, want float64) {
	if !(math.Abs(got-want) < pointsTolerance) {
		c.Errorf("%s: got %g points, want %g", what, got, want)
	}
}

func TestFullMarksNeverLowerAGrade(t *testing.T) {
	forRandomCases(t, func(c pointsCase) {
		before := c.scored().Points
		for _, name := range append(c.tests, "p", "q") {
			more := c
			more.course.Tests.FullMarks = append([]string{name}, c.course.Tests.FullMarks...)
			if after := more.scored().Points; after < before-pointsTolerance {
				c.Errorf("full marks for %s: %g → %g", name, before, after)
			}
		}
	})
}

func TestPassingOneMoreTestNeverCostsPoints(t *testing.T) {
	forRandomCases(t, func(c pointsCase) {
		before := c.scored().Points
		for _, name := range c.tests {
			better := c
			better.outcomes = maps.Clone(c.outcomes)
			better.outcomes[name] = &grader.Outcome{Run: grader.RunResult{Seed: 1, Status: grader.Passed}}
			if after := better.scored().Points; after < before-pointsTolerance {
				c.Errorf("passing %s: %g → %g", name, before, after)
			}
		}
	})
}

func TestANeutralSettingChangesNothing(t *testing.T) {
	forRandomCases(t, func(c pointsCase) {
		c.course.Points = nil
		before := c.scored()
		for _, p := range before.Parts {
			points := map[string]float64{p.Name: p.Max, "3B": before.Max}
			for _, test := range p.Tests {
				points[p.Name+"/"+test.Name] = test.Max
			}
			for name, n := range points {
				c.course.Points = map[string]float64{name: n}
				c.wantEqual("the same points for "+name, c.scored().Points, before.Points)
			}
		}

		c.course = Course{}
		got, want := c.scored(), c.verdict()
		c.wantEqual("an empty course file", got.Points, want.Points)
		if !slices.Equal(got.PointNotes, want.PointNotes) {
			c.Errorf("an empty course file has the notes %q, want %q", got.PointNotes, want.PointNotes)
		}
	})
}

func TestAPartEarnsTheSameAlone(t *testing.T) {
	forRandomCases(t, func(c pointsCase) {
		c.course.Safety.TotalCap = nil // this cap is meant to span the parts
		for _, p := range c.scored().Parts {
			c.course.Parts = []string{p.Name}
			c.wantEqual(p.Name+" alone", c.scored().Points, p.Points)
		}
	})
}

// The other properties would also hold if a latent mistake failed all its tests, or none.
func TestALatentMistakeFailsExactlyOneTestOfAPart(t *testing.T) {
	forRandomCases(t, func(c pointsCase) {
		c.course.Tests.EnforceAdvice = nil // enforced advice fails every test that has it
		for _, p := range c.scored().Parts {
			failed := make(map[string][]string) // by mistake
			for _, test := range p.Tests {
				if test.Status == grader.Failed {
					failed[test.Mistake] = append(failed[test.Mistake], p.Name+"/"+test.Name)
				}
			}

			for _, test := range p.Tests {
				name := p.Name + "/" + test.Name
				latent := c.outcomes[name].Latent
				if latent == nil || slices.Contains(c.course.Tests.FullMarks, name) || slices.Contains(c.course.Tests.FullMarks, p.Name) {
					continue
				}
				if want := cmp.Or(test.SameMistakeAs, name); !slices.Equal(failed[latent.Kind], []string{want}) {
					c.Errorf("the mistake of %s fails %q, want only %s", name, failed[latent.Kind], want)
				}
			}
		}
	})
}

func TestTheExplanationAddsUp(t *testing.T) {
	added := regexp.MustCompile(`([\d.]+) points to \w \(([\d.]+) → ([\d.]+)\)`)
	capped := regexp.MustCompile(`%: ([\d.]+) → ([\d.]+)`)
	number := func(s string) float64 {
		f, _ := strconv.ParseFloat(s, 64)
		return f
	}

	forRandomCases(t, func(c pointsCase) {
		res := c.scored()
		sum, spared := 0.0, 0
		for _, test := range testsOf(res) {
			if test.Status == grader.Passed {
				sum += test.Max
			}
			if test.Status == grader.Passed && test.Waived != nil {
				spared++
			}
			if test.Points < 0 || test.Points > test.Max {
				c.Errorf("%s has %g of %g points", test.Name, test.Points, test.Max)
			}
		}

		notes := report.Tally(res, "en")
		for _, m := range added.FindAllStringSubmatch(notes, -1) {
			c.wantEqual(m[0], number(m[2])+number(m[1]), number(m[3]))
			sum += number(m[1])
		}
		for _, m := range capped.FindAllStringSubmatch(notes, -1) {
			sum -= number(m[1]) - number(m[2])
		}
		if math.Abs(sum-res.Points) > 0.031 { // the notes on each part and on the total have two decimals
			c.Errorf("the passed tests and %q add up to %g points, want %g", notes, sum, res.Points)
		}
		if says := strings.Contains(notes, " of the passing tests kept"); (says || spared > 0) &&
			!strings.Contains(notes, fmt.Sprint(spared, " of the passing tests kept")) {
			c.Errorf("%d tests kept their points, but the notes are %q", spared, notes)
		}
	})
}

func TestAllReportsHaveTheSamePointsAndNotes(t *testing.T) {
	forRandomCases(t, func(c pointsCase) {
		res, want := c.verdict(), c.scored()
		if len(want.Parts) == 0 {
			return
		}
		g := gradeOf(&c.course, c.program.Lab(), Entry{}, &Record{Verdict: verdict.Graded, Result: res, Spec: Spec{Rules: res.Rules}})
		v := visibility{lang: "en"}

		var terminal, markdown, gradescope bytes.Buffer
		var uploaded struct {
			Score  float64
			Output string
		}
		report.New(&terminal, v.options()).Result(want)
		for _, err := range []error{
			export.WriteMarkdown(&markdown, g.sheet("", v)), export.WriteGradescope(&gradescope, g.sheet("", v)),
			json.Unmarshal(gradescope.Bytes(), &uploaded),
		} {
			if err != nil {
				c.Fatal(err)
			}
		}

		c.wantEqual("the batch", g.Final, want.Points)
		c.wantEqual("Gradescope", uploaded.Score, want.Points)
		for _, p := range want.Parts {
			if points := twoDecimals(p.Points) + "/" + twoDecimals(p.Max); !strings.Contains(markdown.String(), points) {
				c.Errorf("want the points %s of the part %s in:\n%s", points, p.Name, &markdown)
			}
		}
		for _, text := range []string{terminal.String(), markdown.String(), uploaded.Output, string(g.feedbackText(v))} {
			plain := strings.ReplaceAll(strings.Join(strings.Fields(text), " "), `\`, "")
			for _, note := range want.PointNotes {
				if strings.Count(plain, note.En) != 1 {
					c.Errorf("want %q once in:\n%s", note, text)
				}
			}
		}
	})
}

func TestAnOutlineEarnsTheSamePoints(t *testing.T) {
	forRandomCases(t, func(c pointsCase) {
		grade := func(res *grader.Result) *Grade {
			return gradeOf(&c.course, c.program.Lab(), Entry{}, &Record{Verdict: verdict.Graded, Result: res, Spec: Spec{Rules: res.Rules}})
		}
		whole, outline := indentedJSON(grade(c.verdict())), indentedJSON(grade(c.verdict().Outline()))
		if !bytes.Equal(whole, outline) {
			c.Errorf("the outline has the grade\n%s\nexpected\n%s", outline, whole)
		}
	})
}

package batch

// This file compares the fields of a stored result, "was", with those of a new one, "is".

import (
	"cmp"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/lab/score"
)

// differences has one line for each field that differs.
type differences []string

func (d *differences) add(format string, args ...any) { *d = append(*d, fmt.Sprintf(format, args...)) }

// compare adds a line if the two values differ. `what` names the field.
func (d *differences) compare(what string, was, is any) {
	if was != is {
		d.add("%s: the record says %v, graded again it is %v", what, was, is)
	}
}

// ofRuns returns the list for the differences that other runs would explain. With another release, it is discarded.
func (v *Verification) ofRuns() *differences {
	if v.Releases != nil {
		return new(differences)
	}
	return &v.ofDetails
}

// comparePoints compares points, but tolerates the rounding in the output of "grade --course". The points of a
// Record must match exactly.
func (v *Verification) comparePoints(what string, was, is float64) {
	if v.lab == nil || round(was) != round(is) {
		v.ofGrade.compare(what, was, is)
	}
}

func (v *Verification) compareRecords(lab *grader.Lab, course *Course, was, is *Record) {
	v.Releases = otherReleases(was.Spec.Grader, was.Spec.Go, is.Spec.Grader, is.Spec.Go)
	v.Stored, v.Regraded = sumOf(was.Result), sumOf(is.Result)
	v.ofGrade.compare("verdict", was.Verdict, is.Verdict)
	v.ofRuns().compare("reason", was.Reason.En, is.Reason.En) // another grader or compiler may word it differently
	if was.Result != nil && is.Result != nil {
		v.compareResult(was.Result, is.Result)
		if v.Left > 0 {
			v.ofGrade.add("tests: graded again there are %d more than the record has", v.Left)
		}
		v.compareScoredFacts(lab, course, was.Result, is.Result)
	}
	if v.conclude().Answer == Identical && len(v.Other) == 0 {
		// With the same grader, lab and Go release, all other fields must be equal too.
		v.compareJSON("", decodeJSON(was.JSON()), decodeJSON(is.JSON()))
		v.ComparedTexts = true
	}
}

func sumOf(res *grader.Result) Sum {
	if res == nil {
		return Sum{}
	}
	return Sum{round(res.Points), round(res.Max)}
}

// compareScoredFacts compares the fields that can change a grade, and that compareResult leaves out. The course is nil
// if it is unknown.
func (v *Verification) compareScoredFacts(lab *grader.Lab, course *Course, was, is *grader.Result) {
	v.ofGrade.compare("rules for points", was.Rules, is.Rules)
	v.ofGrade.compare("course year", was.Edition, is.Edition)
	// The grade book doesn't read Further, so a safety violation there would escape the course's cap.
	v.ofGrade.compare("tests outside the parts", len(was.Further), len(is.Further))

	// With other runs, an honest result can differ in the facts below, for example by a data race. That is another
	// grade only if the course turns the fact into points.
	facts := &v.ofGrade
	if course != nil {
		facts = v.ofRuns()
		v.compareCoursePoints(course.scoreResult(lab, was), course.scoreResult(lab, is))
	}

	isUnsafe := func(t *grader.TestResult) bool {
		failure := cmp.Or(t.Failure, t.Waived)
		return failure != nil && failure.Kind == check.Safety
	}
	hasAdvice := func(t *grader.TestResult) bool { return lab.EnforceAdvice(asPassed(t)).Status == grader.Failed }
	again := make(map[string]*grader.TestResult)
	for _, t := range testsInParts(is) {
		again[t.ID()] = &t
	}
	for _, t := range testsInParts(was) {
		name := t.ID()
		a, b := &t, again[name]
		if b == nil {
			continue // compareTest has reported it
		}
		v.ofGrade.compare(name+": doesn't build", a.BuildError != nil, b.BuildError != nil)
		facts.compare(name+": violates safety", isUnsafe(a), isUnsafe(b))
		facts.compare(name+": latent mistake", cmp.Or(a.Mistake, "none"), cmp.Or(b.Mistake, "none"))
		facts.compare(name+": has advice that a course can enforce", hasAdvice(a), hasAdvice(b))
		facts.compare(name+": counts toward the floor", a.SetsFloor, b.SetsFloor)
	}
}

// compareCoursePoints compares what a course makes of each test: its points, and whether it brings on a cap.
func (v *Verification) compareCoursePoints(was, is *Grade) {
	v.ofGrade.compare("tests in the course", len(was.Tests), len(is.Tests))
	hasCaps := was.course.Safety != SafetyRules{}
	for i := range min(len(was.Tests), len(is.Tests)) {
		a, b := was.Tests[i], is.Tests[i]
		name := b.ID()
		v.ofGrade.compare(name+": points in the course", round(a.Points), round(b.Points))
		if hasCaps {
			v.ofGrade.compare(name+": caps the points", a.unsafe, b.unsafe)
		}
	}
}

// checkTotal checks the total that includes hidden tests. The result doesn't name these tests, so the total can be
// confirmed only if it covers the whole lab. A total of some parts could be that of any other parts.
func (v *Verification) checkTotal(was, all *grader.Result) {
	course := new(Course)
	if was.Further != nil {
		course = extraTestsAsAdvice(was.Edition)
	}
	switch earned, _ := course.Apply(v.lab, all, time.Time{}); {
	case round(was.Total.Points) > round(earned.Points):
		v.ofGrade.add("total with the hidden tests: the record says %v, but all tests together earn only %v",
			was.Total.Points, earned.Points)
	case (Sum{round(was.Total.Points), round(was.Total.Max)}) != sumOf(earned):
		v.UnconfirmedTotal = true
	}
}

// extraTestsAsAdvice returns a course of the given year with tests.further = "advice".
func extraTestsAsAdvice(year string) *Course {
	return &Course{Edition: year, Tests: TestRules{Further: extraAdvice}}
}

// decodeJSON decodes valid JSON into maps, slices and scalars.
func decodeJSON(b []byte) (value any) {
	if err := json.Unmarshal(b, &value); err != nil {
		panic(err) // it was encoded a moment ago
	}
	return value
}

// compareJSON records a difference for each field in which two decoded JSON values differ. The path locates the values
// in the whole document, as in ".result.parts[0]".
func (v *Verification) compareJSON(path string, was, is any) {
	if a, ok := was.(map[string]any); ok {
		if b, ok := is.(map[string]any); ok {
			for _, k := range keysOfBoth(a, b) {
				v.compareJSON(path+"."+k, a[k], b[k])
			}
			return
		}
	}

	if a, ok := was.([]any); ok {
		if b, ok := is.([]any); ok && len(a) == len(b) {
			for i := range a {
				v.compareJSON(fmt.Sprintf("%s[%d]", path, i), a[i], b[i])
			}
			return
		}
	}

	if !reflect.DeepEqual(was, is) {
		v.ofDetails.add("%s: the record says %s, graded again it is %s",
			strings.TrimPrefix(path, "."), formatShort(was), formatShort(is))
	}
}

// formatShort formats a JSON value on one line, shortened if necessary.
func formatShort(x any) string {
	s := strings.ToValidUTF8(fmt.Sprint(x), "?")
	if len(s) > 80 {
		s = strings.ToValidUTF8(s[:80], "") + "…"
	}
	return s
}

// compareResult compares the stored result `was` with the new result `all`: the WebAssembly module, the seeds, each
// test and the totals. A test that is missing from the stored result is no difference, because "grade --run" skips
// tests. It is only counted in v.Left.
func (v *Verification) compareResult(was, all *grader.Result) {
	v.ofRuns().compare("module", was.Module, all.Module) // the grader's kit and Go's runtime are compiled into it
	v.ofDetails.compare("first seed", was.Seed, all.Seed)
	v.ofDetails.compare("seeds of each test", was.Seeds, all.Seeds)

	had := make(map[string]bool)
	for _, p := range was.Parts {
		for _, t := range p.Tests {
			if t.Part != p.Name {
				v.ofGrade.add("%s/%s: it is listed under the part %s", t.Part, t.Name, p.Name)
			}
		}
	}
	for _, t := range testsOf(was) {
		had[t.ID()] = true
	}

	is := all.Only(func(t *grader.TestResult) bool {
		if had[t.ID()] {
			return true
		}
		v.Left++
		return false
	})
	if was.Further != nil && v.lab != nil {
		is = v.compareExtraTests(was, is)
	} else {
		is = withFloorsOf(was, is)
	}
	v.regraded = is
	v.Stored, v.Regraded = sumOf(was), sumOf(is)
	v.Was, v.Is = was.Hash, is.Hash

	tests := make(map[string]*grader.TestResult)
	parts := make(map[string]*grader.PartResult)
	for i := range is.Parts {
		parts[is.Parts[i].Name] = &is.Parts[i]
		for k := range is.Parts[i].Tests {
			t := &is.Parts[i].Tests[k]
			tests[t.ID()] = t
		}
	}

	for i := range was.Parts {
		p := &was.Parts[i]
		for k := range p.Tests {
			v.compareTest(&p.Tests[k], tests[p.Tests[k].ID()])
		}
		again := parts[p.Name]
		if again == nil {
			// None of the part's tests is in the result, so it has no points. But it does exist in the course year.
			again = &grader.PartResult{Status: p.Status}
			v.ofGrade.compare(p.Name+": absent from the course year", p.Status == grader.Absent, false)
		}
		v.ofGrade.compare(p.Name+": status", p.Status, again.Status)
		v.comparePoints(p.Name+": points", p.Points, again.Points)
		v.comparePoints(p.Name+": maximum points", p.Max, again.Max)
	}
	v.ofRuns().compare("hash of all traces", was.Hash, is.Hash)

	// "grade --course" rounds the points of each part before adding them up, so accept that total too.
	var points, most float64
	for _, p := range is.Parts {
		points = round(points + round(p.Points))
		most = round(most + round(p.Max))
	}
	if v.lab == nil || was.Points != points {
		v.comparePoints("points", was.Points, is.Points)
	}
	if v.lab == nil || was.Max != most {
		v.comparePoints("maximum points", was.Max, is.Max)
	}
	// "grade --course" fails for a build error even if it hides all the tests that have it.
	if was.Status == grader.Failed && is.Status == grader.Passed && v.isPartial {
		return
	}
	v.ofGrade.compare("status", was.Status, is.Status)
}

// withFloorsOf returns a copy of `is` that has a floor only in the parts in which `was` has one. A stored result can
// lack the floor, for example if it has only some of a part's tests. That is no sign of a forgery, because the floor
// only adds points. Each floor is computed from the tests that `is` still has, because a course file may have dropped
// the others.
func withFloorsOf(was, is *grader.Result) *grader.Result {
	res := is.Only(everyTest)
	for _, p := range res.Parts {
		var tests []score.Test
		for _, t := range p.Tests {
			tests = append(tests, factsOf(&t, t.Max))
		}
		isRaised := func(t grader.TestResult) bool { return t.Part == p.Name && t.FloorPoints > 0 }
		for i, s := range score.Part(tests, score.Policy{NoFloor: !slices.ContainsFunc(testsOf(was), isRaised)}) {
			p.Tests[i].Points = s.Points
			p.Tests[i].FloorPoints = s.Floor
		}
	}
	return res.Only(everyTest) // adds up the points again
}

// compareExtraTests handles a stored result that was graded with tests.further = "advice". With that setting,
// raftlab's extra tests (those not in MIT's lab) have no points, and are listed in Result.Further. The function
// compares these tests. It returns the new result with the same setting applied, so that the remaining points are
// comparable.
func (v *Verification) compareExtraTests(was, is *grader.Result) *grader.Result {
	is.Rules = was.Rules
	is, _ = extraTestsAsAdvice(was.Edition).Apply(v.lab, is, time.Time{})
	for _, t := range was.Further {
		var again *grader.TestResult
		sameTest := func(x grader.TestResult) bool { return x.Part == t.Part && x.Name == t.Name }
		if i := slices.IndexFunc(is.Further, sameTest); i >= 0 {
			again = &is.Further[i]
		}
		v.compareTest(&t, again)
	}
	return is
}

// compareTest compares the stored and the new result of one test. The new result is nil if the test no longer exists.
func (v *Verification) compareTest(was, is *grader.TestResult) {
	name := was.ID()
	if is == nil {
		v.ofGrade.add("%s: it is in the record, but not in the new grading", name)
		return
	}

	if was.Status != is.Status {
		v.ChangedTests = append(v.ChangedTests, ChangedTest{name, was.Status, is.Status})
	}
	v.comparePoints(name+": points", was.Points, is.Points)
	v.comparePoints(name+": maximum points", was.Max, is.Max)

	runs := v.ofRuns()
	runs.compare(name+": runs", len(was.Runs), len(is.Runs))
	for r := range min(len(was.Runs), len(is.Runs)) {
		a := &was.Runs[r]
		b := &is.Runs[r]
		runs.compare(fmt.Sprintf("%s, run %d: seed", name, r+1), a.Seed, b.Seed)
		runs.compare(fmt.Sprintf("%s, seed %d: status", name, b.Seed), a.Status, b.Status)
		runs.compare(fmt.Sprintf("%s, seed %d: trace hash", name, b.Seed), a.Hash, b.Hash)
	}

	property := func(t *grader.TestResult) string {
		if t.Failure == nil {
			return "none"
		}
		return fmt.Sprint(t.Failure.Property)
	}
	runs.compare(name+": violated property", property(was), property(is))
}

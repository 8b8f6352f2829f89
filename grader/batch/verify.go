package batch

// This file implements "grade batch verify". Grading is deterministic, so a stored result can be checked by grading
// the submission again and comparing the two. Throughout the file, "was" is the stored value and "is" the new value.

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/course/intake"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/lab/score"
)

// Verification is the comparison of a stored result with a new grading of the same submission.
type Verification struct {
	Same        bool     `json:"same"`
	Differences []string `json:"differences,omitempty"`
	// ComparedTexts is set if the explanations, the messages and all other fields were compared too. That is possible
	// only for a stored batch result with the same grader, lab and Go release.
	ComparedTexts bool `json:"comparedTexts"`
	// Was and Is are hashes over the events of all runs: Was for the stored result, and Is for the new result.
	Was string `json:"was,omitempty"`
	Is  string `json:"is,omitempty"`
	// Other lists the changes of the grader, the Go release or the lab since the stored result. These changes can
	// cause harmless entries in Differences. After a change of version, it also lists the module's new hash.
	Other []string `json:"other,omitempty"`
	// Left is the number of tests that ran now but are missing from the stored result.
	Left int `json:"left,omitempty"`
	// Interpreted contains the outcome of each failing run in the WebAssembly interpreter. The method Interpret sets
	// it. It does not affect the field Same.
	Interpreted []InterpretedRun `json:"interpreted,omitzero"`

	// lab is set only when verifying the output of "grade --json". That output may have been adjusted by a course
	// file, for example by rounding the points. lab is nil when verifying a Record, whose points are never adjusted.
	lab *grader.Lab
	// isPartial is set along with lab, if some of the lab's tests need a package that doesn't build.
	isPartial bool
	// isOtherBuild is set if the stored result is from another version of the grader or of Go. Both are compiled into
	// the module, so even an honest result then has another module.
	isOtherBuild bool
}

// Verify grades the submission of the stored result r again, with the same seeds and resource limits. It compares the
// new result with r.
func Verify(ctx context.Context, command []string, r *Record, files *intake.Files, lab *grader.Lab,
	goRelease string) (*Verification, error) {
	v := &Verification{}
	j, err := repeatJob(r, files, lab, goRelease)
	if err != nil {
		return nil, err
	}

	note := func(what, was, is string) {
		if was != is {
			v.Other = append(v.Other, fmt.Sprintf("%s: the record says %s, this is %s", what, was, is))
		}
	}
	note("grader", r.Spec.Grader, j.Spec.Grader)
	note("tests of the lab", r.Spec.Hash, j.Spec.Hash)
	note("Go", r.Spec.Go, j.Spec.Go)
	if files.Hash() != r.Submission {
		v.Differences = append(v.Differences,
			fmt.Sprintf("the submission differs: the record says %s, this is %s", r.Submission, files.Hash()))
	}

	reply, err := Attempt(ctx, command, j)
	if err != nil {
		return nil, err
	}
	again, err := ParseRecord(reply.Record)
	if err != nil {
		return nil, err
	}
	if again.Verdict == verdict.Ungraded && !again.Unrecognized {
		return nil, fmt.Errorf("%w: %s", grader.ErrEngine, again.Reason.En)
	}

	v.compareRecords(lab, r, again)
	v.Same = len(v.Differences) == 0
	return v, nil
}

// repeatJob returns the job that grades a submission with the settings of the stored result r, but with this grader and
// the given lab. If goRelease is "", the job keeps the Go release of r.
func repeatJob(r *Record, files *intake.Files, lab *grader.Lab, goRelease string) (*Job, error) {
	spec := r.Spec
	spec.Grader = Version()
	spec.Hash = lab.Hash
	spec.Lab = lab.Name
	spec.Go = cmp.Or(goRelease, spec.Go)

	packed, err := packLab(lab)
	return &Job{Key: spec.Key(files.Hash()), Submission: files.Hash(), Spec: spec, Zip: files.Zip(), Lab: packed}, err
}

// VerifyResult is like Verify, but checks the output of "grade --json".
func VerifyResult(ctx context.Context, program *grader.Program, was *grader.Result) (*Verification, error) {
	spec := grader.Spec{Seed: was.Seed, Seeds: was.Seeds}
	for _, p := range was.Parts {
		spec.Parts = append(spec.Parts, p.Name)
	}
	for _, t := range was.Further {
		spec.Parts = append(spec.Parts, t.Part)
	}
	is, err := grader.Grade(ctx, program, spec, grader.Options{})
	if err != nil {
		return nil, err
	}

	v := compareResults(program, was, is)
	if v.Same || v.Left == 0 || !sharesMistakes(is) {
		return v, nil
	}

	// A mistake that shows up in several tests costs points only in one of them, so the points depend on which
	// tests run. The stored result has fewer tests than we just ran, perhaps because of --run. Try again with exactly
	// its tests.
	spec.Match = testPattern(was)
	is, err = grader.Grade(ctx, program, spec, grader.Options{})
	if err != nil {
		return nil, err
	}
	narrowed := compareResults(program, was, is)
	narrowed.Left = v.Left
	return narrowed, nil
}

func compareResults(program *grader.Program, was, is *grader.Result) *Verification {
	v := &Verification{lab: program.Lab(), isOtherBuild: was.Grader != is.Grader || was.Go != is.Go}
	tests, _ := program.Tests(grader.Spec{}) // after an error, the statuses must match exactly
	v.isPartial = slices.ContainsFunc(tests, func(t grader.TestResult) bool { return t.BuildError != nil })

	if was.Grader != is.Grader {
		v.Other = append(v.Other, fmt.Sprintf("grader: the result says %s, this is %s", was.Grader, is.Grader))
	}
	if was.LabHash != is.LabHash {
		v.Other = append(v.Other,
			fmt.Sprintf("tests of the lab: the result says %.12s, these are %.12s", was.LabHash, is.LabHash))
	}
	if was.Go != is.Go {
		v.Other = append(v.Other, fmt.Sprintf("Go: the result says %s, this is %s", was.Go, is.Go))
	}
	v.compareResult(was, is)
	v.Same = len(v.Differences) == 0
	return v
}

// testPattern returns a pattern that matches exactly the tests of a result.
func testPattern(res *grader.Result) *regexp.Regexp {
	var names []string
	for _, t := range testsOf(res) {
		names = append(names, regexp.QuoteMeta(t.Part+"/"+t.Name))
	}
	return regexp.MustCompile("^(" + strings.Join(names, "|") + ")$")
}

// sharesMistakes reports whether a test kept its points because another test already failed for the same mistake.
func sharesMistakes(res *grader.Result) bool {
	return slices.ContainsFunc(testsOf(res), func(t grader.TestResult) bool { return t.SameMistakeAs != "" })
}

func testsOf(res *grader.Result) []grader.TestResult {
	return slices.Concat(res.Further, testsInParts(res))
}

// compareValue adds a line to v.Differences if the stored value `was` differs from the new value `is`. `what` names
// the field.
func (v *Verification) compareValue(what string, was, is any) {
	if was != is {
		v.Differences = append(v.Differences, fmt.Sprintf("%s: the record says %v, graded again it is %v", what, was, is))
	}
}

// comparePoints is like compareValue, but tolerates the rounding in the output of "grade --course". The points of a
// Record must match exactly.
func (v *Verification) comparePoints(what string, was, is float64) {
	if v.lab == nil || round(was) != round(is) {
		v.compareValue(what, was, is)
	}
}

func (v *Verification) compareRecords(lab *grader.Lab, was, is *Record) {
	v.isOtherBuild = was.Spec.Grader != is.Spec.Grader || was.Spec.Go != is.Spec.Go
	v.compareValue("verdict", was.Verdict, is.Verdict)
	if was.Spec.Grader == is.Spec.Grader { // another release may word the same reason differently
		v.compareValue("reason", was.Reason.En, is.Reason.En)
	}
	if was.Result != nil && is.Result != nil {
		v.compareResult(was.Result, is.Result)
		if v.Left > 0 {
			v.Differences = append(v.Differences,
				fmt.Sprintf("tests: graded again there are %d more than the record has", v.Left))
		}
		v.compareScoredFacts(lab, was.Result, is.Result)
	}
	if len(v.Differences) == 0 && len(v.Other) == 0 {
		// With the same grader, lab and Go release, all other fields must be equal too.
		v.compareJSON("", decodeJSON(was.JSON()), decodeJSON(is.JSON()))
		v.ComparedTexts = true
	}
}

// compareScoredFacts compares the fields that can change a grade, and that compareResult leaves out. They must be equal
// even in the record of another release, because a forger could claim any release.
func (v *Verification) compareScoredFacts(lab *grader.Lab, was, is *grader.Result) {
	v.compareValue("rules for points", was.Rules, is.Rules)
	v.compareValue("course year", was.Edition, is.Edition)
	// The grade book doesn't read Further, so a safety violation there would escape the course's cap.
	v.compareValue("tests outside the parts", len(was.Further), len(is.Further))

	isUnsafe := func(t *grader.TestResult) bool {
		failure := cmp.Or(t.Failure, t.Waived)
		return failure != nil && failure.Kind == check.Safety
	}
	hasAdvice := func(t *grader.TestResult) bool { return lab.EnforceAdvice(asPassed(t)).Status == grader.Failed }
	again := make(map[string]*grader.TestResult)
	for _, t := range testsInParts(is) {
		again[t.Part+"/"+t.Name] = &t
	}
	for _, t := range testsInParts(was) {
		name := t.Part + "/" + t.Name
		a, b := &t, again[name]
		if b == nil {
			continue // compareTest has reported it
		}
		v.compareValue(name+": violates safety", isUnsafe(a), isUnsafe(b))
		v.compareValue(name+": latent mistake", cmp.Or(a.Mistake, "none"), cmp.Or(b.Mistake, "none"))
		v.compareValue(name+": has advice that a course can enforce", hasAdvice(a), hasAdvice(b))
		v.compareValue(name+": counts toward the floor", a.SetsFloor, b.SetsFloor)
		v.compareValue(name+": doesn't build", a.BuildError != nil, b.BuildError != nil)
	}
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
		v.Differences = append(v.Differences, fmt.Sprintf("%s: the record says %s, graded again it is %s",
			strings.TrimPrefix(path, "."), formatShort(was), formatShort(is)))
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
	if v.isOtherBuild && was.Module != all.Module {
		v.Other = append(v.Other, fmt.Sprintf("module: the record says %.12s, this is %.12s", was.Module, all.Module))
	} else {
		v.compareValue("module", was.Module, all.Module)
	}
	v.compareValue("first seed", was.Seed, all.Seed)
	v.compareValue("seeds of each test", was.Seeds, all.Seeds)

	had := make(map[string]bool)
	for _, p := range was.Parts {
		for _, t := range p.Tests {
			if t.Part != p.Name {
				v.Differences = append(v.Differences,
					fmt.Sprintf("%s/%s: it is listed under the part %s", t.Part, t.Name, p.Name))
			}
		}
	}
	for _, t := range testsOf(was) {
		had[t.Part+"/"+t.Name] = true
	}

	is := all.Only(func(t *grader.TestResult) bool {
		if had[t.Part+"/"+t.Name] {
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
	v.Was, v.Is = was.Hash, is.Hash

	tests := make(map[string]*grader.TestResult)
	parts := make(map[string]*grader.PartResult)
	for i := range is.Parts {
		parts[is.Parts[i].Name] = &is.Parts[i]
		for k := range is.Parts[i].Tests {
			t := &is.Parts[i].Tests[k]
			tests[t.Part+"/"+t.Name] = t
		}
	}

	for i := range was.Parts {
		p := &was.Parts[i]
		for k := range p.Tests {
			v.compareTest(&p.Tests[k], tests[p.Tests[k].Part+"/"+p.Tests[k].Name])
		}
		if again := parts[p.Name]; again != nil {
			v.compareValue(p.Name+": status", p.Status, again.Status)
			v.comparePoints(p.Name+": points", p.Points, again.Points)
			v.comparePoints(p.Name+": maximum points", p.Max, again.Max)
		}
	}
	v.compareValue("hash of all traces", was.Hash, is.Hash)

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
	v.compareValue("status", was.Status, is.Status)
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
	course := &Course{Profile: was.Edition, Tests: TestRules{Further: extraAdvice}}
	is.Rules = was.Rules
	is, _ = course.Apply(v.lab, is, time.Time{})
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
	name := was.Part + "/" + was.Name
	if is == nil {
		v.Differences = append(v.Differences, name+": it is in the record, but not in the new grading")
		return
	}

	v.compareValue(name+": status", was.Status, is.Status)
	v.comparePoints(name+": points", was.Points, is.Points)
	v.comparePoints(name+": maximum points", was.Max, is.Max)
	v.compareValue(name+": runs", len(was.Runs), len(is.Runs))
	for r := range min(len(was.Runs), len(is.Runs)) {
		a := &was.Runs[r]
		b := &is.Runs[r]
		v.compareValue(fmt.Sprintf("%s, run %d: seed", name, r+1), a.Seed, b.Seed)
		v.compareValue(fmt.Sprintf("%s, seed %d: status", name, b.Seed), a.Status, b.Status)
		v.compareValue(fmt.Sprintf("%s, seed %d: trace hash", name, b.Seed), a.Hash, b.Hash)
	}

	property := func(t *grader.TestResult) string {
		if t.Failure == nil {
			return "none"
		}
		return fmt.Sprint(t.Failure.Property)
	}
	v.compareValue(name+": violated property", property(was), property(is))
}

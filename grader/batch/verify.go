package batch

// This file implements "grade batch verify". Grading is deterministic, so a stored result can be checked by grading
// the submission again and comparing the two. Throughout the file, "was" is the stored value and "is" the new value.
//
// Another release of grade or Go gives other runs from the same seed, so the runs are compared only with the recorded
// releases. But a forger can record any release. So everything that can change a grade is compared in every case, and
// the releases only choose between the answers Identical and SameGrade.

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/course/intake"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
)

// An Answer tells whether a stored result and a new grading of the same submission agree.
type Answer string

const (
	// Identical means that the same releases of grade and Go have repeated every run.
	Identical Answer = "identical"
	// SameGrade means that each test has the same verdict and points, but that the runs differ or weren't compared.
	SameGrade Answer = "same grade"
	// AnotherGrade means that a verdict differs, or points, or a fact from which the course calculates points.
	AnotherGrade Answer = "another grade"
)

// Verification is the comparison of a stored result with a new grading of the same submission.
type Verification struct {
	Answer Answer `json:"answer"`
	// Same is set if there are no Differences. With the answer SameGrade, it is false if the runs should have been the
	// same too.
	Same bool `json:"same"`
	// Stored and Regraded are the sums of the two gradings. They count only the tests that the stored result has.
	Stored   Sum `json:"stored"`
	Regraded Sum `json:"regraded"`
	// ChangedTests lists the tests that have another verdict now.
	ChangedTests []ChangedTest `json:"changedTests,omitempty"`
	// Differences lists all differences: first the ChangedTests, then the others that affect the grade, then the rest.
	Differences []string `json:"differences,omitempty"`
	// Releases is set if the stored result is from another release of grade or Go. No runs were compared then.
	Releases *Releases `json:"releases,omitempty"`
	// ComparedTexts is set if the explanations, the messages and all other fields were compared too. That is possible
	// only for a stored batch result with the same grader, lab and Go release.
	ComparedTexts bool `json:"comparedTexts"`
	// Was and Is are hashes over the events of all runs: Was for the stored result, and Is for the new result.
	Was string `json:"was,omitempty"`
	Is  string `json:"is,omitempty"`
	// Other lists the changes of the grader, the Go release or the lab since the stored result.
	Other []string `json:"other,omitempty"`
	// Left is the number of tests that ran now but are missing from the stored result.
	Left int `json:"left,omitempty"`
	// UnconfirmedTotal is set if the stored result has a total with hidden tests that may be true or forged. It does not
	// affect the field Same.
	UnconfirmedTotal bool `json:"unconfirmedTotal,omitempty"`
	// Interpreted contains the outcome of each failing run in the WebAssembly interpreter. The method Interpret sets
	// it. It does not affect the field Same.
	Interpreted []InterpretedRun `json:"interpreted,omitzero"`

	// lab is set only when verifying the output of "grade --json". That output may have been adjusted by a course
	// file, for example by rounding the points. lab is nil when verifying a Record, whose points are never adjusted.
	lab *grader.Lab
	// isPartial is set along with lab, if some of the lab's tests need a package that doesn't build.
	isPartial bool
	// regraded is the new result, without the tests that the stored result lacks. It is nil if no test ran.
	regraded *grader.Result
	// ofGrade and ofDetails are the differences, apart from ChangedTests, that can and can't change a grade.
	ofGrade, ofDetails differences
}

// A Sum adds up the tests in a result. Both fields are 0 if no test ran.
type Sum struct {
	Points float64 `json:"points"`
	Max    float64 `json:"max"`
}

// A ChangedTest is a test whose stored verdict, Was, is not that of the new grading.
type ChangedTest struct {
	Name string        `json:"name"` // part/test
	Was  grader.Status `json:"was"`
	Is   grader.Status `json:"is"`
}

// conclude sets the answer from the differences that were found.
func (v *Verification) conclude() *Verification {
	var verdicts differences
	for _, t := range v.ChangedTests {
		verdicts.compare(t.Name+": status", t.Was, t.Is)
	}
	v.Differences = slices.Concat(verdicts, v.ofGrade, v.ofDetails)
	v.Same = len(v.Differences) == 0

	switch {
	case len(v.ChangedTests) > 0 || len(v.ofGrade) > 0:
		v.Answer = AnotherGrade
	case v.Same && v.Releases == nil:
		v.Answer = Identical
	default:
		v.Answer = SameGrade
	}
	return v
}

// Verify grades the submission of the stored result r again, with the same seeds and resource limits. It compares the
// new result with r. The course is the one that r was graded for. If it is nil, every difference that could matter in
// some course is another grade.
func Verify(ctx context.Context, command []string, r *Record, files *intake.Files, lab *grader.Lab, course *Course,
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
	v.ofDetails.compare("submission", r.Submission, files.Hash())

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

	v.compareRecords(lab, course, r, again)
	return v.conclude(), nil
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
	if was.Total != nil {
		spec.Parts = nil // the hidden tests may be in any part
	}
	all, err := grader.Grade(ctx, program, spec, grader.Options{})
	if err != nil {
		return nil, err
	}

	v := compareResults(program, was, all, all)
	if v.Same || v.Left == 0 || !sharesMistakes(all) {
		return v, nil
	}

	// A mistake that shows up in several tests costs points only in one of them, so the points depend on which
	// tests run. The stored result has fewer tests than we just ran, perhaps because of --run. Try again with exactly
	// its tests.
	spec.Match = testPattern(was)
	is, err := grader.Grade(ctx, program, spec, grader.Options{})
	if err != nil {
		return nil, err
	}
	narrowed := compareResults(program, was, is, all)
	narrowed.Left = v.Left
	return narrowed, nil
}

// compareResults compares the output of "grade --json" with the new result `is`. `all` is a new result that also has
// the tests which may have been hidden.
func compareResults(program *grader.Program, was, is, all *grader.Result) *Verification {
	v := &Verification{lab: program.Lab(), Releases: otherReleases(was.Grader, was.Go, is.Grader, is.Go)}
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
	if was.Total != nil {
		v.checkTotal(was, all)
	}
	return v.conclude()
}

// testPattern returns a pattern that matches exactly the tests of a result.
func testPattern(res *grader.Result) *regexp.Regexp {
	var names []string
	for _, t := range testsOf(res) {
		names = append(names, regexp.QuoteMeta(t.ID()))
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

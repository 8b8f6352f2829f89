package batch

import (
	"encoding/json"
	"io/fs"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/internal/course/intake"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/dev/testkit"
	"github.com/raftlab/raftlab/internal/dev/tier"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/lab/script"
)

// gradeExampleBug grades a server with a planted bug, and returns the result in the form in which it is stored.
func gradeExampleBug(t *testing.T) *Record {
	t.Helper()
	release, err := Prepare(t.Context(), nil, "", true)
	if err != nil {
		t.Fatal(err)
	}
	lab, err := OpenLab("")
	if err != nil {
		t.Fatal(err)
	}

	course := shortCourse()
	course.Parts = []string{"persistence"}
	spec, err := NewSpec(course, lab, release)
	if err != nil {
		t.Fatal(err)
	}
	files, err := intake.ReadSubmission("../testdata/example-bug")
	if err != nil {
		t.Fatal(err)
	}
	res := grade(t, lab, files.FS(), grader.Spec{Parts: spec.Parts, Seed: spec.Seed, Seeds: spec.Seeds})
	return newRecord(&spec, files.Hash()).setOutcome(res, nil)
}

func grade(t *testing.T, lab *grader.Lab, files fs.FS, spec grader.Spec) *grader.Result {
	t.Helper()
	tier.Long(t)
	program, err := explain.Build(t.Context(), lab, submission.Source{Dir: ".", Files: files},
		build.Options{ModuleDir: testkit.ModuleCache(t)})
	if err != nil {
		t.Fatal(err)
	}
	defer program.Close()
	res, err := grader.Grade(t.Context(), program, spec, grader.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return res
}

// cloneRecord returns a deep copy of a record.
func cloneRecord(t *testing.T, r *Record) *Record {
	t.Helper()
	out, err := ParseRecord(r.JSON())
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// Verification detects every alteration of a result and names the altered field.
func TestTamperedResultsAreFound(t *testing.T) {
	r := gradeExampleBug(t)
	failed := -1
	for i, test := range r.Result.Parts[0].Tests {
		if test.Status == grader.Failed {
			failed = i
		}
	}
	if failed < 0 {
		t.Fatal("the planted bug was not found")
	}
	bad := func(r *Record) *grader.TestResult { return &r.Result.Parts[0].Tests[failed] }

	lab, err := OpenLab("")
	if err != nil {
		t.Fatal(err)
	}
	compare := func(course *Course, was *Record) *Verification {
		v := &Verification{}
		v.compareRecords(lab, course, was, cloneRecord(t, r))
		return v.conclude()
	}
	if v := compare(nil, cloneRecord(t, r)); v.Answer != Identical || !v.ComparedTexts {
		t.Fatalf("untouched: %+v", v)
	}

	// asOlder returns an altered record that claims to be from another Go release, which built another module.
	asOlder := func(alter func(r *Record)) *Record {
		old := cloneRecord(t, r)
		old.Spec.Go, old.Result.Go, old.Result.Module = "go1.26.8", "go1.26.8", strings.Repeat("1", 64)
		alter(old)
		return old
	}
	if v := compare(nil, asOlder(func(*Record) {})); v.Answer != SameGrade || !v.Same || v.ComparedTexts {
		t.Errorf("an honest record of another release: %+v", v)
	}
	// Another release may differ in these fields, none of which can change a grade.
	harmless := []string{
		"the module", "the grader", "the Go release", "the lab's hash", "another explanation", "a measured number",
		"a trace hash", "the hash of all", "a run's seed", "a run that passed after all", "a run that is left out",
		"another property",
	}
	// These matter only in a course that has caps, enforces advice, or gives the tests other points.
	harmlessByDefault := append([]string{"a milder kind of failure", "a latent mistake", "another floor", "advice"},
		harmless...)
	strict := &Course{Safety: SafetyRules{TotalCap: new(50.0)}, Tests: TestRules{EnforceAdvice: []string{"persistence"}}}

	for _, c := range []struct {
		name  string
		alter func(r *Record)
		want  string
	}{
		{"a trace hash", func(r *Record) { r.Result.Parts[0].Tests[0].Runs[0].Hash = strings.Repeat("0", 64) }, "trace hash: the record says 000"},
		{"the hash of all", func(r *Record) { r.Result.Hash = strings.Repeat("0", 64) }, "hash of all traces: the record says 000"},
		{"the module", func(r *Record) { r.Result.Module = strings.Repeat("0", 64) }, "module: the record says 000"},
		{"the first seed", func(r *Record) { r.Result.Seed = 7 }, "first seed: the record says 7, graded again it is 1"},
		{"the number of seeds", func(r *Record) { r.Result.Seeds = 7 }, "seeds of each test: the record says 7"},
		{"a run's seed", func(r *Record) { r.Result.Parts[0].Tests[0].Runs[0].Seed = 7 }, "run 1: seed: the record says 7"},
		{"the grader", func(r *Record) { r.Result.Grader = "v9" }, "result.grader: the record says v9"},
		{"the Go release", func(r *Record) { r.Result.Go = "go9" }, "result.go: the record says go9"},
		{"the lab's hash", func(r *Record) { r.Result.LabHash = "0" }, "result.labHash: the record says 0"},
		{"all points", func(r *Record) { r.Result.Points += 5 }, "points: the record says "},
		{"a test's points", func(r *Record) { bad(r).Points = 3 }, "points: the record says 3, graded again it is 0"},
		{"a test's maximum points", func(r *Record) { bad(r).Max = 0.5 }, "maximum points: the record says 0.5"},
		{"a part's points", func(r *Record) { r.Result.Parts[0].Points = 99 }, "persistence: points: the record says 99"},
		{"a test that passed after all", func(r *Record) { bad(r).Status, bad(r).Failure = grader.Passed, nil }, "status: the record says passed, graded again it is failed"},
		{"a run that passed after all", func(r *Record) { bad(r).Runs[0].Status = grader.Passed }, "status: the record says passed"},
		{"another property", func(r *Record) { bad(r).Failure.Property = "No Panic" }, "violated property: the record says No Panic"},
		{"a milder kind of failure", func(r *Record) { bad(r).Failure.Kind = check.Liveness }, "violates safety: the record says false"},
		{"a latent mistake", func(r *Record) { bad(r).Mistake = "x" }, "latent mistake: the record says x"},
		{"another floor", func(r *Record) { bad(r).SetsFloor = !bad(r).SetsFloor }, "counts toward the floor"},
		{"a build error", func(r *Record) { bad(r).BuildError = &submission.Error{} }, "doesn't build: the record says true"},
		{"advice", func(r *Record) {
			run := &r.Result.Parts[0].Tests[0].Runs[0]
			run.Budgets = append(run.Budgets, script.Measurement{Used: 2, Limit: 1, Advice: "RPC Budget"})
		}, "advice that a course can enforce: the record says true"},
		{"a failure that is moved to the extra tests", func(r *Record) {
			r.Result.Further = append(r.Result.Further, *bad(r))
			r.Result.Parts[0].Tests = slices.Delete(r.Result.Parts[0].Tests, failed, failed+1)
		}, "tests outside the parts: the record says 1"},
		{"older rules", func(r *Record) { r.Result.Rules = 0 }, "rules for points: the record says 0"},
		{"another year", func(r *Record) { r.Result.Edition = "6.824-2020" }, "course year: the record says 6.824-2020"},
		{"another explanation", func(r *Record) { bad(r).Failure.Message.En += "!" }, "failure.message.en: the record says"},
		{"a measured number", func(r *Record) { r.Result.Parts[0].Tests[0].Runs[0].RPCs++ }, "rpcs: the record says"},
		{"a test that is left out", func(r *Record) {
			p := &r.Result.Parts[0]
			p.Tests = append(p.Tests[:failed:failed], p.Tests[failed+1:]...)
		}, "tests: graded again there are 1 more than the record has"},
		{"a run that is left out", func(r *Record) { bad(r).Runs = nil }, "runs: the record says 0"},
		{"a test that is there twice", func(r *Record) {
			p := &r.Result.Parts[0]
			p.Tests = append(p.Tests, p.Tests[0])
			p.Points += p.Tests[0].Points
		}, "persistence: points: the record says"},
		{"a test that there is not", func(r *Record) { bad(r).Name = "easy" }, "persistence/easy: it is in the record, but not in the new grading"},
		{"a part that there is not", func(r *Record) {
			r.Result.Parts = append(r.Result.Parts, grader.PartResult{Name: "snapshot", Status: grader.Passed, Points: 9})
		}, "snapshot: points: the record says 9"},
		{"a part that is excused", func(r *Record) {
			r.Result.Parts = append(r.Result.Parts, grader.PartResult{Name: "snapshot", Status: grader.Absent})
		}, "snapshot: absent from the course year"},
		{"a verdict", func(r *Record) { r.Verdict, r.Result, r.Reason = verdict.NoBuild, nil, i18n.Verbatim("x") }, "verdict: the record says does not build, graded again it is graded"},
	} {
		altered := cloneRecord(t, r)
		c.alter(altered)
		if v := compare(nil, altered); v.Same || !strings.Contains(strings.Join(v.Differences, "\n"), c.want) {
			t.Errorf("%s: %q, expected %q", c.name, v.Differences, c.want)
		}

		if v := compare(nil, asOlder(c.alter)); v.Same != slices.Contains(harmless, c.name) {
			t.Errorf("%s, in a record of another release: %q", c.name, v.Differences)
		}
		if v := compare(new(Course), asOlder(c.alter)); v.Same != slices.Contains(harmlessByDefault, c.name) {
			t.Errorf("%s, in a record of another release, with the default course: %q", c.name, v.Differences)
		}
		if c.name == "a milder kind of failure" || c.name == "advice" {
			if v := compare(strict, asOlder(c.alter)); v.Answer != AnotherGrade {
				t.Errorf("%s, in a record of another release, with a strict course: %s", c.name, v.Answer)
			}
		}
	}
}

// The key of a stored result is derived from the submission and the test settings (Spec). So ParseRecord must notice
// if either was altered.
func TestARecordsKeyCoversWhatDecides(t *testing.T) {
	spec := Spec{Grader: "v1", Go: "go1.26.1", Lab: "raft", Hash: "h", Seed: 1, Limits: DefaultLimits()}
	r := newRecord(&spec, "s")
	r.Verdict = verdict.Nothing
	if _, err := ParseRecord(r.JSON()); err != nil {
		t.Fatal(err)
	}

	var paths []string
	var walk func(path string, x any, set func(any))
	bytesOf := func() map[string]any {
		var m map[string]any
		if err := json.Unmarshal(r.JSON(), &m); err != nil {
			t.Fatal(err)
		}
		return m
	}
	top := bytesOf()

	// walk alters each scalar within the JSON value x in turn, and checks that the record is rejected. The callback
	// `set` replaces x in the decoded record.
	walk = func(path string, x any, set func(any)) {
		if m, ok := x.(map[string]any); ok {
			for k := range m {
				walk(path+"."+k, m[k], func(v any) { m[k] = v })
			}
			return
		}

		paths = append(paths, path)
		if n, ok := x.(float64); ok {
			set(n + 1)
		} else {
			set("another")
		}
		b, err := json.Marshal(top)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := ParseRecord(b); err == nil || !strings.Contains(err.Error(), "altered") {
			t.Errorf("%s altered: %v", path, err)
		}
		set(x)
	}

	walk("spec", top["spec"], func(any) {})
	walk("submission", top["submission"], func(v any) { top["submission"] = v })
	if len(paths) < 10 {
		t.Errorf("only %q were tried", paths)
	}
}

// The output of "grade --json" may contain only some of the tests. Verification compares these tests and their totals.
func TestVerifyPartOfAResult(t *testing.T) {
	files := os.DirFS("../testdata/correct")
	lab, err := OpenLab("")
	if err != nil {
		t.Fatal(err)
	}
	all := grade(t, lab, files, grader.Spec{Parts: []string{"election"}, Seeds: 1})
	first := all.Parts[0].Tests[0].Name
	some := all.Only(func(t *grader.TestResult) bool { return t.Name == first })

	v := &Verification{}
	v.compareResult(some, all)
	if len(v.conclude().Differences) > 0 {
		t.Errorf("Differences = %q, want none", v.Differences)
	}
	if want := len(all.Parts[0].Tests) - 1; v.Left != want {
		t.Errorf("Left = %d, want %d", v.Left, want)
	}
	if some.Points == all.Points {
		t.Errorf("one test has Points = %g, want other points than all tests", some.Points)
	}
	if some.Hash == all.Hash {
		t.Errorf("one test has Hash = %s, want another hash than all tests", some.Hash)
	}

	// Verification must notice if the partial result claims the points of all tests.
	some.Points = all.Points
	v.compareResult(some, all)
	if len(v.conclude().Differences) != 1 {
		t.Errorf("%q", v.Differences)
	}
}

// Course.Apply rounds points to four decimals. Verification must tolerate that, but detect a change of 0.001.
func TestVerifyAllowsForACoursesRounding(t *testing.T) {
	lab, err := OpenLab("")
	if err != nil {
		t.Fatal(err)
	}
	all := resultFailing(lab)
	for n := 1; n <= 5; n++ { // the first n tests of each part
		seen := make(map[string]int)
		is := all.Only(func(t *grader.TestResult) bool { seen[t.Part]++; return seen[t.Part] <= n })
		was, _ := new(Course).Apply(lab, is, time.Time{})
		v := &Verification{lab: lab}
		v.compareResult(was, is)
		if len(v.conclude().Differences) > 0 {
			t.Fatalf("%d tests of each part: %q", n, v.Differences)
		}

		was.Points += 0.001
		was.Parts[0].Points += 0.001
		v.compareResult(was, is)
		if len(v.conclude().Differences) != 2 {
			t.Errorf("%d tests of each part, with altered points: %q", n, v.Differences)
		}
	}
}

// A forger can claim any release. The changed verdict must come first, however many runs precede it.
func TestVerifyAnswers(t *testing.T) {
	p := floorProgram(t, "only_harm = True")
	otherRuns := func(res *grader.Result) { res.Hash, res.Parts[0].Tests[0].Runs[0].Hash = "0", "0" }
	otherGo := func(res *grader.Result) { res.Go = "go1.26.8" }
	otherGrader := func(res *grader.Result) { res.Grader = "v0.12.0" }
	forgePass := func(res *grader.Result) { res.Parts[0].Tests[2].Status = grader.Passed }
	forgePoints := func(res *grader.Result) { res.Points++ }
	total := func(more float64) func(*grader.Result) {
		return func(res *grader.Result) {
			all := res.Points
			*res = *res.Only(func(t *grader.TestResult) bool { return t.Name == "a" })
			res.Total = &grader.Total{Points: all + more}
		}
	}

	type edits = []func(*grader.Result)
	for _, c := range []struct {
		name  string
		edits edits
		want  Answer
		same  bool
		first string
	}{
		{"untouched", nil, Identical, true, ""},
		{"another Go", edits{otherGo, otherRuns}, SameGrade, true, ""},
		{"another grader", edits{otherGrader, otherRuns}, SameGrade, true, ""},
		{"other runs with the same releases", edits{otherRuns}, SameGrade, false, "p/a, seed 1: trace hash"},
		{"a forged pass", edits{otherRuns, forgePass}, AnotherGrade, false, "p/c: status"},
		{"a forged pass and Go", edits{otherGo, otherRuns, forgePass}, AnotherGrade, false, "p/c: status"},
		{"forged points and grader", edits{otherGrader, otherRuns, forgePoints}, AnotherGrade, false, "points"},
		{"a total with hidden tests", edits{total(0)}, Identical, true, ""},
		{"a forged total and Go", edits{otherGo, total(1)}, AnotherGrade, false, "total with the hidden tests"},
	} {
		res := mustGrade(t, p, grader.Spec{})
		for _, edit := range c.edits {
			edit(res)
		}
		v, err := VerifyResult(t.Context(), p, res)
		if err != nil {
			t.Fatal(err)
		}
		if v.Answer != c.want || v.Same != c.same || !strings.HasPrefix(strings.Join(v.Differences, "\n"), c.first) {
			t.Errorf("%s: %s, %q; expected %s, first %q", c.name, v.Answer, v.Differences, c.want, c.first)
		}
	}
}

// A forger whose hidden test fails can report the total of other tests, which the code passes.
func TestVerifyConfirmsOnlyTheTotalOfTheWholeLab(t *testing.T) {
	p := floorProgram(t, "only_harm = True")
	all := mustGrade(t, p, grader.Spec{})
	for total, want := range map[grader.Total]bool{
		{Points: all.Points, Max: all.Max}:    false,
		{Points: all.Points, Max: all.Points}: true,
	} {
		res := all.Only(func(t *grader.TestResult) bool { return t.Name == "a" })
		res.Total = &total
		v, err := VerifyResult(t.Context(), p, res)
		if err != nil {
			t.Fatal(err)
		}
		if !v.Same || v.UnconfirmedTotal != want {
			t.Errorf("%+v: UnconfirmedTotal = %t, want %t; differences: %q", total, v.UnconfirmedTotal, want, v.Differences)
		}
	}
}

func TestRevisionOfARelease(t *testing.T) {
	for release, want := range map[string]string{
		"v0.15.0":                                  "v0.15.0",
		"v0.0.0-20261201101500-19d720721abc":       "19d720721abc",
		"v0.15.1-0.20261201101500-19d720721abc":    "19d720721abc",
		"devel-19d720721abc+0123456789ab":          "19d720721abc",
		"v0.0.0-20261201101500-19d720721abc+dirty": "",
		"devel+0123456789ab":                       "",
		"v0.15.0; rm -r results":                   "",
		"--orphan":                                 "",
	} {
		if got := revisionOf(release); got != want {
			t.Errorf("revisionOf(%q) = %q, want %q", release, got, want)
		}
	}
}

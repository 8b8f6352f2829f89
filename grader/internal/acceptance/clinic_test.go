package acceptance

// This file tests the bug clinic (labs/clinic), a set of debugging puzzles called cases. Each case shows a learner a
// failing run of a buggy server, and offers several fixes to choose from.

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/json"
	"errors"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/recording"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/grader/internal/learn/casestudy"
	"github.com/raftlab/raftlab/grader/internal/learn/clinic"
	"github.com/raftlab/raftlab/grader/internal/learn/repair"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/dev/corpus"
	"github.com/raftlab/raftlab/internal/dev/golden"
	"github.com/raftlab/raftlab/internal/dev/tier"
)

// The buggy server of each clinic case must violate the expected property, and the stored study must describe its run.
// With -update, this test records the runs that the website plays, with their studies and logs.
func TestClinicRuns(t *testing.T) {
	t.Parallel()
	for _, c := range clinicCases(t) {
		t.Run(c.Name, func(t *testing.T) {
			code, err := c.Code()
			if err != nil {
				t.Fatal(err)
			}

			o := clinicSetup(t, c, code)
			o.Seeds = 1
			program := o.mustBuild(t)
			res, err := grader.Grade(t.Context(), program, o.spec(), grader.Options{})
			if err != nil {
				t.Fatal(err)
			}

			test := &res.Parts[0].Tests[0]
			if test.Failure == nil {
				t.Fatalf("%s passes, expected a failure", c.Test)
			}

			if test.Failure.Property != c.Property {
				t.Errorf("%s breaks %s, expected %s", c.Test, test.Failure.Property, c.Property)
			}
			if !golden.SameGo() {
				return // this run has other times and leaders than the stored one
			}

			if *update {
				recordFailure(t, "../../../labs/clinic/runs/"+c.Name+".run", program, test)
			}
			checkStudy(t, c, program, grader.Run{Part: test.Part, Test: test.Name, Seed: c.Seed})
			checkLog(t, c, program, test)
			checkClue(t, c, program, test)
		})
	}
}

// checkLog compares the stored log of a case with its run. The file has one line for each row.
func checkLog(t *testing.T, c clinic.Case, program *grader.Program, test *grader.TestResult) {
	log, err := casestudy.LogOf(t.Context(), program, test)
	if err != nil {
		t.Fatal(err)
	}
	for i, row := range log.Rows {
		isCause := row.Kind == recording.FailureRow && i < len(log.Rows)-1
		if isCause || row.IsMarked || row.File != "" {
			t.Errorf("the row %+v gives away an answer", row)
		}
	}

	data, err := json.Marshal(log)
	if err != nil {
		t.Fatal(err)
	}
	text := strings.ReplaceAll(string(data), `{"Kind":`, "\n"+`{"Kind":`) + "\n"
	golden.Check(t, "../learn/casestudy/logs/"+c.Name+".json", text)
}

// checkClue checks that the timeline which grade clinic exports has an event that matches Case.Clue.
func checkClue(t *testing.T, c clinic.Case, program *grader.Program, test *grader.TestResult) {
	if err := casestudy.AddWrongStep(t.Context(), program, test, c.Event); err != nil {
		t.Fatal(err)
	}
	var steps []string
	for _, s := range test.Failure.Steps {
		steps = append(steps, s.What.En)
	}
	if len(c.Clue.Find(steps)) == 0 {
		t.Errorf("no step matches %+v:\n%s", c.Clue, strings.Join(steps, "\n"))
	}
}

// checkStudy compares the stored study of a case with its run.
func checkStudy(t *testing.T, c clinic.Case, program *grader.Program, run grader.Run) {
	rec, err := recording.New(t.Context(), program, run, 0)
	if err != nil {
		t.Fatal(err)
	}
	study, err := casestudy.Of(t.Context(), &c, rec)
	if err != nil {
		t.Fatal(err)
	}
	checkEvents(t, study, rec.Test.Failure.Cause)

	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetIndent("", " ")
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(study); err != nil {
		t.Fatal(err)
	}
	golden.Check(t, "../learn/casestudy/studies/"+c.Name+".json", text.String())
}

// checkEvents checks that the answer is the first forbidden event, and that the grader's diagnosis agrees with it.
func checkEvents(t *testing.T, study *casestudy.Study, cause *grader.Cause) {
	answer := study.Events[study.Answer]
	if !answer.Allowed.IsZero() {
		t.Errorf("the answer %q is allowed: %s", answer.Key, answer.Allowed.En)
	}
	for _, e := range study.Events[:study.Answer] {
		if e.Allowed.IsZero() {
			t.Errorf("%q comes before the answer, and has no reason why it is allowed", e.Key)
		}
	}

	if cause == nil {
		t.Fatal("the grader finds no cause")
	}
	// The grader may name a later step than the clinic, such as the second vote instead of forgetting the first.
	if cause.Kind == grader.CauseWrong && (cause.Server != answer.Server || cause.Time < answer.Time) {
		t.Errorf("the answer is %q at %d, but the cause is on server %d at %d: %s",
			answer.Key, answer.Time, cause.Server, cause.Time, cause.What.En)
	}
}

// The clinic must accept the correct fix of each case, and the wrong fixes must fail the case's own test.
func TestClinicFixes(t *testing.T) {
	t.Parallel()
	// Cases that break the same function have the same repaired code, which needs to run the whole lab only once.
	judged := map[string]bool{}
	for i, c := range clinicCases(t) {
		t.Run(c.Name, func(t *testing.T) {
			for _, f := range c.Fixes {
				fixed := editCase(t, c, c.Broken+"\n", f.Code+"\n")
				if !f.Correct && failureOf(t, clinicSetup(t, c, fixed)) == nil {
					t.Errorf("%s passes with the wrong fix\n%s", c.Test, f.Code)
				}
				if f.Correct && !judged[fixed] && (i == 0 || tier.All()) {
					judged[fixed] = true
					checkRepair(t, c, fixed, repaired)
				}
			}
		})
	}
}

// Each case must accept a correct repair that it doesn't offer, and refuse repairs that only satisfy its own test.
func TestClinicRepairs(t *testing.T) {
	t.Parallel()
	archive, err := txtar.ParseFile("../../../labs/clinic/testdata/repairs.txtar")
	if err != nil {
		t.Fatal(err)
	}

	// Each repair takes a whole grading, so "make check" tries only the first one for each kind of verdict.
	untried := map[string]bool{repaired: true, "Race Freedom": true, "Election Safety": true, "term-unsaved": true}
	for _, c := range clinicCases(t) {
		hasCorrect := false
		for _, f := range archive.Files {
			if !strings.HasPrefix(f.Name, c.Name[:2]+"/") {
				continue
			}
			want := path.Base(f.Name)
			hasCorrect = hasCorrect || want == repaired
			if !untried[want] && !tier.All() {
				continue
			}
			delete(untried, want)

			old, replacement, ok := strings.Cut(string(f.Data), "=>\n")
			if !ok {
				old, replacement = c.Broken+"\n", string(f.Data)
			}
			t.Run(path.Dir(f.Name), func(t *testing.T) { checkRepair(t, c, editCase(t, c, old, replacement), want) })
		}
		if !hasCorrect {
			t.Errorf("repairs.txtar has no correct repair for %s", c.Name)
		}
	}
	for verdict := range untried {
		t.Errorf("repairs.txtar has no repair with the verdict %s", verdict)
	}
}

// repaired is the expectation that the clinic accepts a repair.
const repaired = "repaired"

// checkRepair checks the clinic's verdict on code. `want` is the constant repaired, or the property that must fail.
func checkRepair(t *testing.T, c clinic.Case, code, want string) {
	t.Helper()
	s := clinicSetup(t, c, code)
	s.WithScripts = true
	program := s.mustBuild(t)
	res, err := grader.Grade(t.Context(), program, grader.Spec{Parts: repair.LabParts(program.Lab())}, grader.Options{})
	if err != nil {
		t.Fatal(err)
	}
	own := res.Only(func(test *grader.TestResult) bool { return test.ID() == c.Test })
	if f := firstFailure(own); f != nil {
		t.Fatalf("the case's own test fails: %s", f.Message.En)
	}

	file := "raft/" + c.Name + ".go"
	v, err := repair.Judge(t.Context(), program, res, repair.Task{File: file, Test: c.Test}, grader.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if v.Failed == nil {
		if want != repaired || v.Result.Status != grader.Passed {
			t.Errorf("the repair is accepted with the status %s, expected %s", v.Result.Status, want)
		}
		return
	}

	f := v.Failed.Failure
	if f.Property != want || v.Result.Status != grader.Failed {
		t.Errorf("%s breaks %s with the status %s, expected %s: %s",
			v.Failed.Name, f.Property, v.Result.Status, want, f.Message.En)
	}
	for _, line := range quotedLines(f.Cause) {
		if line.File != file {
			t.Errorf("the cause quotes the hidden line %s", line.Place())
		}
	}
}

// A failed repair is explained with the learner's own lines, and with no line if the hidden code panics later.
func TestClinicExplainsFailedRepairs(t *testing.T) {
	t.Parallel()
	const vote = "rf.votedFor = args.CandidateID\nreply.VoteGranted = true\n"
	for _, tc := range []struct {
		name       string
		number     int
		test, code string
		wantFocus  string // the line that the editor opens
		wantsNeeds bool
	}{
		{"panic in a hidden helper", 4, "", "_ = rf.entry(5).Term\n" + vote, "raft/04-forgotten-vote.go:19", false},
		{"deadlock", 4, "", "rf.mu.Lock()\n" + vote, "raft/04-forgotten-vote.go:19", false},
		{"commitIndex below the snapshot", 11, "compaction/walk", "rf.commitIndex = 0\n", "", true},
	} {
		t.Run(tc.name, func(t *testing.T) {
			c := clinicCases(t)[tc.number-1]
			code := editCase(t, c, c.Broken+"\n", tc.code)
			task := repair.Task{File: "raft/" + c.Name + ".go", Test: c.Test, Needs: c.Needs}
			c.Test = cmp.Or(tc.test, c.Test)
			s := clinicSetup(t, c, code)
			s.WithScripts = true
			program := s.mustBuild(t)
			res, err := grader.Grade(t.Context(), program, s.spec(), grader.Options{})
			if err != nil || res.Status != grader.Failed {
				t.Fatalf("%s must fail (%v)", c.Test, err)
			}
			v, err := repair.Judge(t.Context(), program, res, task, grader.Options{})
			if err != nil {
				t.Fatal(err)
			}

			o := view.OpeningOf(v.Failed.Failure)
			if got := view.Focus(v.Failed.Failure, o.Code); got != tc.wantFocus {
				t.Errorf("the explanation points to %q, expected %q", got, tc.wantFocus)
			}
			if got := slices.Contains(o.Notes, c.Needs); got != tc.wantsNeeds {
				t.Errorf("the notes %v have the needs of the hidden code: %t, expected %t", o.Notes, got, tc.wantsNeeds)
			}
		})
	}
}

// editCase returns the learner's file of a case after one replacement.
func editCase(t *testing.T, c clinic.Case, old, replacement string) string {
	t.Helper()
	code, err := c.Code()
	if err != nil || !strings.Contains(code, old) {
		t.Fatalf("the code of %s lacks %q (%v)", c.Name, old, err)
	}
	return strings.Replace(code, old, replacement, 1)
}

func clinicCases(t *testing.T) []clinic.Case {
	t.Helper()
	cases, err := clinic.Load()
	if err != nil {
		t.Fatal(err)
	}
	return cases
}

// clinicSetup returns a setup that runs the case's test on a server with the given code.
func clinicSetup(t *testing.T, c clinic.Case, code string) setup {
	t.Helper()
	files, err := c.Server(code)
	if err != nil {
		t.Fatal(err)
	}
	return setup{Dir: ".", Files: files, Match: regexp.MustCompile("^" + c.Test + "$"), Seed: c.Seed}
}

// recordFailure writes the failed run of a test to a file that the website can play.
func recordFailure(t *testing.T, file string, program *grader.Program, test *grader.TestResult) {
	t.Helper()
	rec, err := recording.New(t.Context(), program, grader.Run{Part: test.Part, Test: test.Name, Seed: test.Failure.Seed}, 0)
	if err != nil {
		t.Fatal(err)
	}
	trace, err := rec.Outcome.Trace.Encode()
	if err != nil {
		t.Fatal(err)
	}
	variables, err := rec.VariablesWithLogs(t.Context())
	if err != nil {
		t.Fatal(err)
	}

	page := report.ReplayPage{Test: test, Run: &rec.Outcome.Run, Trace: trace, Variables: variables}
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	if err := errors.Join(page.WriteJSON(z), z.Close(), os.WriteFile(file, b.Bytes(), 0o666)); err != nil {
		t.Fatal(err)
	}
}

// bugsIn returns the planted bugs in a folder of testdata.
func bugsIn(t *testing.T, folder string) []corpus.Bug {
	t.Helper()
	bugs, err := corpus.Load(os.DirFS("../../testdata/" + folder))
	if err != nil {
		t.Fatal(err)
	}
	return bugs
}

// bugNamed returns the planted bug testdata/bugs/NAME.txtar.
func bugNamed(t *testing.T, name string) corpus.Bug {
	t.Helper()
	data, err := os.ReadFile("../../testdata/bugs/" + name + ".txtar")
	if err != nil {
		t.Fatal(err)
	}
	b, err := corpus.Parse(name, data)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

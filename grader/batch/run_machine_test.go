package batch

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/i18n"
)

// An ending fills in the record of a fake grading. It is also an Executor that ends every grading in this way.
type ending func(*Record)

func (e ending) Grade(_ context.Context, keys []string, job func(string) (*Job, error), done func(string, *Reply) error) error {
	for _, key := range keys {
		j, err := job(key)
		if err != nil {
			return err
		}
		r := newRecord(&j.Spec, j.Submission)
		e(r)
		if err := done(key, &Reply{Record: r.JSON()}); err != nil {
			return err
		}
	}
	return nil
}

func buildFails(kind submission.Kind, cause error, reason string) ending {
	problems := []submission.Problem{{Reason: i18n.Verbatim(reason)}}
	return func(r *Record) { r.setOutcome(nil, &submission.Error{Kind: kind, Cause: cause, Problems: problems}) }
}

var (
	machineFails = buildFails(submission.Internal, nil, "the disk is full")
	reachesLimit = buildFails(submission.TooSlow, nil, "compiling took too long")
)

// A machineCase is a results folder with the single student Ada.
type machineCase struct {
	*testing.T
	o      Options
	passes ending
}

func newMachineCase(t *testing.T) *machineCase {
	dir := t.TempDir()
	writeFile(t, filepath.Join(dir, "ada.zip"), submissionZip(t, "package raft\n"))
	class, err := FindStudents([]string{dir})
	if err != nil {
		t.Fatal(err)
	}
	c := &machineCase{T: t, o: mockOptions(t, t.TempDir())}
	c.o.Class = class

	part := c.o.Lab.Parts[0]
	test := grader.TestResult{Part: part.Name, Name: part.Tests[0].Name, Status: grader.Passed, Points: 1, Max: 1}
	c.passes = func(r *Record) {
		parts := []grader.PartResult{{Name: part.Name, Status: grader.Passed, Tests: []grader.TestResult{test}}}
		r.setOutcome(&grader.Result{Status: grader.Passed, Parts: parts}, nil)
	}
	return c
}

// run runs a batch whose gradings have the given ending. It checks Ada's verdict afterwards, and that unresolved.txt
// has one entry that contains the text `listed`, or no entry if that text is "".
func (c *machineCase) run(regrade Regrade, e ending, want verdict.Verdict, listed string) (*Summary, *Grade) {
	c.Helper()
	c.o.Regrade, c.o.Executor = regrade, e
	s, err := Run(c.Context(), c.o)
	if err != nil {
		c.Fatal(err)
	}
	b, err := Report(c.o.Store, c.o.Course, c.o.Lab, time.Now(), nil)
	if err != nil {
		c.Fatal(err)
	}

	g := b.Students[0]
	if g.Verdict != want || len(b.Unresolved) != min(len(listed), 1) || !strings.Contains(fmt.Sprint(b.Unresolved), listed) {
		c.Fatalf("%s with the notes %v, expected %s with %q", g.Verdict, b.Unresolved, want, listed)
	}
	return s, g
}

// A verdict that depends on the machine is listed, and stays until a regrade with the same settings repeats it. That
// includes the verdicts that earlier releases stored.
func TestMachineDependentVerdictIsRepeated(t *testing.T) {
	released := func(v verdict.Verdict, reason string) ending {
		return func(r *Record) { r.reject(&verdict.Rejection{Verdict: v, Reason: i18n.Verbatim(reason)}) }
	}
	for _, test := range []struct {
		name    string
		first   ending
		verdict verdict.Verdict
	}{
		{"slow build", reachesLimit, verdict.SlowBuild},
		{"compiler gave up", buildFails(submission.Compile, context.Canceled, "out of memory"), verdict.NoBuild},
		{"released killed linker", released(verdict.NoBuild, "the Go compiler gave up on this code: signal: killed"), verdict.NoBuild},
		{"released out of memory", released(verdict.OutOfSpace, ""), verdict.OutOfSpace},
	} {
		t.Run(test.name, func(t *testing.T) {
			const listed = "can depend on the machine: ada"
			c := newMachineCase(t)
			c.run(KeepResults, test.first, test.verdict, listed)
			c.run(KeepResults, c.passes, test.verdict, listed)
			c.run(AcceptRegrade, machineFails, test.verdict, listed)

			for _, step := range []struct {
				regrade Regrade
				verdict verdict.Verdict
				listed  string
			}{{PreviewRegrade, test.verdict, listed}, {AcceptRegrade, verdict.Graded, ""}} {
				s, _ := c.run(step.regrade, c.passes, step.verdict, step.listed)
				if s.Verdicts[step.verdict] != 1 {
					t.Errorf("--regrade=%s: Verdicts = %v, want one %q", step.regrade, s.Verdicts, step.verdict)
				}
				if len(s.Changes) != 1 {
					t.Errorf("--regrade=%s: Changes = %+v, want one", step.regrade, s.Changes)
					continue
				}
				if s.Changes[0].After == 0 {
					t.Errorf("--regrade=%s: the change has After = 0, want some points", step.regrade)
				}
				if got, want := s.Changes[0].Reason.En, "graded again"; got != want {
					t.Errorf("--regrade=%s: the change has Reason = %q, want %q", step.regrade, got, want)
				}
			}
		})
	}
}

func TestMachineDependentVerdictCanBeConfirmed(t *testing.T) {
	c := newMachineCase(t)
	c.run(KeepResults, reachesLimit, verdict.SlowBuild, "--confirm")
	c.o.Course.Confirm = []string{"ada"}
	c.run(KeepResults, c.passes, verdict.SlowBuild, "")
}

// An ordinary compile error is the same on every machine, so it is neither listed nor repeated.
func TestCompileErrorIsSettled(t *testing.T) {
	c := newMachineCase(t)
	c.run(KeepResults, buildFails(submission.Compile, nil, "undefined: x"), verdict.NoBuild, "")
	c.run(AcceptRegrade, c.passes, verdict.NoBuild, "")
}

func TestMachineDependentVerdictKeepsTestResults(t *testing.T) {
	c := newMachineCase(t)
	c.run(KeepResults, c.passes, verdict.Graded, "")
	c.o.Course.Seeds.Count++
	c.run(AcceptRegrade, reachesLimit, verdict.Graded, "keeps its earlier result")
	c.run(AcceptRegrade, c.passes, verdict.Graded, "")
}

// A merge prefers a completed grading to a verdict that depends on the machine, whichever folder has it.
func TestMergePrefersCompletedGrading(t *testing.T) {
	good, bad := newMachineCase(t), newMachineCase(t)
	bad.o.Class = good.o.Class
	good.run(KeepResults, good.passes, verdict.Graded, "")
	bad.run(KeepResults, reachesLimit, verdict.SlowBuild, "ada")

	a, b := good.o.Store.Dir(), bad.o.Store.Dir()
	for _, dirs := range [][]string{{a, b}, {b, a}} {
		store := mockOptions(t, t.TempDir()).Store
		if _, err := Merge(store, dirs); err != nil {
			t.Fatal(err)
		}
		if book, err := MakeGradeBook(store, good.o.Course, good.o.Lab); err != nil || book.Students[0].Verdict != verdict.Graded {
			t.Errorf("%+v, %v", book, err)
		}
	}
}

// If nothing shows that the code caused a failure, the submission is "not graded" instead of getting 0 points. The next
// batch tries again.
func TestMachineFailureIsNotGraded(t *testing.T) {
	c := newMachineCase(t)
	c.run(KeepResults, machineFails, verdict.Ungraded, "ada (the disk is full)")
	feedback, err := os.ReadFile(filepath.Join(c.o.Store.Dir(), "students", "ada", "feedback.txt"))
	if err != nil || !strings.Contains(string(feedback), "not graded: the disk is full") {
		t.Errorf("the feedback is %q, %v", feedback, err)
	}
	c.run(KeepResults, c.passes, verdict.Graded, "")
}

// The instructor can settle a submission that no machine manages to grade.
func TestPointsSettleAnUngradedSubmission(t *testing.T) {
	c := newMachineCase(t)
	c.run(KeepResults, machineFails, verdict.Ungraded, "set the student's points")

	course, err := ParseCourse("grade.toml", []byte("[students.ada]\npoints = 3\nreason = \"read by hand\"\n"))
	if err != nil {
		t.Fatal(err)
	}
	c.o.Course = course
	if _, g := c.run(KeepResults, machineFails, verdict.Crashed, ""); g.Final != 3 {
		t.Errorf("%g points", g.Final)
	}
}

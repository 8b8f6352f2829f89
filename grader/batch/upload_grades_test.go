package batch

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/course/intake"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/internal/dev/golden"
)

// update rewrites the golden files, what is expected in testdata/uploads, and the verdicts on hostile submissions.
var update = golden.Update

// passingExecutor is a fake Executor that awards all points, or 96.28% if the code contains the word "bug". Code that
// contains the word "machine" gets the verdict Ungraded.
type passingExecutor struct{ lab *grader.Lab }

func (p passingExecutor) Grade(_ context.Context, keys []string, job func(string) (*Job, error), done func(string, *Reply) error) error {
	for _, key := range keys {
		j, err := job(key)
		if err != nil {
			return err
		}
		f, err := intake.Unpack("zip", j.Zip)
		if err != nil {
			return err
		}
		code := intake.Contents(f, "lab/raft/raft.go")
		rec := newRecord(&j.Spec, j.Submission)
		if bytes.Contains(code, []byte("machine")) {
			if err := done(key, &Reply{Record: rec.reject(&verdict.Rejection{Verdict: verdict.Ungraded}).JSON()}); err != nil {
				return err
			}
			continue
		}

		share := 1.0
		if bytes.Contains(code, []byte("bug")) {
			share = 0.9628
		}
		res := &grader.Result{Lab: p.lab.Name}
		for _, part := range p.lab.Parts {
			r := grader.PartResult{Name: part.Name, Status: grader.Passed}
			for _, t := range part.Tests {
				r.Tests = append(r.Tests, grader.TestResult{Part: part.Name, Name: t.Name, Status: grader.Passed, Points: share * t.Points, Max: t.Points})
			}
			res.Parts = append(res.Parts, r)
		}
		rec.Verdict = verdict.Graded
		rec.Result = res
		if err := done(key, &Reply{Record: rec.JSON()}); err != nil {
			return err
		}
	}
	return nil
}

// longAfterDeadlines is a time at which no student in any test can still submit.
var longAfterDeadlines = time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)

// gradeClass runs a batch with passingExecutor. It returns a text with the grades, the notes, and each upload file
// with its changes. If rows wait, it names their students, and shows the files after --confirm all.
func gradeClass(t testing.TB, course *Course, out string, args ...string) string {
	t.Helper()
	o := mockOptions(t, out)
	class, err := course.FindStudents(args)
	if err == nil {
		err = (&folder{course: course}).checkUpload(class.Books)
	}
	if err != nil {
		return "error: " + strings.ReplaceAll(err.Error(), filepath.Dir(args[0])+string(filepath.Separator), "") + "\n"
	}

	o.Class = class
	o.Course = course
	o.Executor = passingExecutor{o.Lab}
	if _, err := Run(t.Context(), o); err != nil {
		t.Fatal(err)
	}
	b, err := Report(o.Store, course, o.Lab, longAfterDeadlines, nil)
	if err != nil {
		t.Fatal(err)
	}

	var s strings.Builder
	for _, g := range b.Students {
		if g.Excused {
			fmt.Fprintf(&s, "%s: %s, excused\n", g.ID, g.Name)
			continue
		}
		fmt.Fprintf(&s, "%s: %s, %s, %g points", g.ID, g.Name, g.Verdict, g.Final)
		if !g.Submitted.IsZero() {
			fmt.Fprintf(&s, ", %s, %d days late", g.Submitted.Format(time.RFC3339), g.LateDays)
		}
		s.WriteByte('\n')
	}
	for _, n := range b.Notes {
		fmt.Fprintf(&s, "note: %s\n", n.En)
	}
	if b.Waiting.Students != nil {
		fmt.Fprintf(&s, "waiting until --confirm all: %s\n", strings.Join(b.Waiting.Students, ", "))
		confirmed := *course
		confirmed.Confirm = []string{everyone}
		b, err = Report(o.Store, &confirmed, o.Lab, longAfterDeadlines, nil)
		if err != nil {
			t.Fatal(err)
		}
	}
	if b.Waiting.Students != nil {
		fmt.Fprintf(&s, "still waiting: %s\n", strings.Join(b.Waiting.Students, ", "))
	}
	for _, u := range b.Uploads {
		fmt.Fprintf(&s, "\n%s, %s\n", u.File, u.Assignment)
		for _, c := range u.Students {
			fmt.Fprintf(&s, "%s: %s, %q -> %q\n", c.ID, c.Outcome, c.Old, c.New)
		}
		csv, err := os.ReadFile(filepath.Join(out, u.File))
		if err != nil {
			t.Fatal(err)
		}
		s.Write(csv)
	}
	return s.String()
}

// TestUploadCases grades the classes in testdata/uploads. Each txtar archive contains a list of submissions, any
// rosters and grade books, the course file, and the expected output of gradeClass.
func TestUploadCases(t *testing.T) {
	cases, err := filepath.Glob("testdata/uploads/*.txtar")
	if err != nil || len(cases) == 0 {
		t.Fatal("no cases", err)
	}
	for _, name := range cases {
		t.Run(strings.TrimSuffix(filepath.Base(name), ".txtar"), func(t *testing.T) {
			a, err := txtar.ParseFile(name)
			if err != nil {
				t.Fatal(err)
			}

			dir, want := t.TempDir(), ""
			course := &Course{ReplaceGrades: strings.Contains(string(a.Comment), "--replace-grades")}
			args := []string{filepath.Join(dir, "submissions")}
			for _, f := range a.Files {
				switch {
				case f.Name == "want":
					want = string(f.Data)
				case f.Name == "course.toml":
					replace := course.ReplaceGrades
					course, err = ParseCourse(f.Name, f.Data)
					if err != nil {
						t.Fatal(err)
					}
					course.ReplaceGrades = replace
				case f.Name == "submissions":
					for s := range strings.Lines(string(f.Data)) {
						s = strings.TrimSpace(s)
						writeFile(t, filepath.Join(args[0], s), submissionZip(t, "package raft // "+s+"\n"))
					}
				default:
					writeFile(t, filepath.Join(dir, f.Name), f.Data)
					if !strings.HasPrefix(f.Name, "submissions/") {
						args = append(args, filepath.Join(dir, f.Name))
					}
				}
			}

			got := gradeClass(t, course, t.TempDir(), args...)
			if *update {
				a.Files[len(a.Files)-1].Data = []byte(got) // "want" is the last file
				writeFile(t, name, txtar.Format(a))
			} else if got != want {
				t.Errorf("got:\n%s\nexpected:\n%s", got, want)
			}
		})
	}
}

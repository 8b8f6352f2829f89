package gradescope

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	code "github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/i18n"
)

// A mock imitates Gradescope for one student's assignment. It follows these files in docs/ of
// https://github.com/gradescope/autograder_samples, at commit af5dee4c (January 2025):
//
//   - submission_metadata.md: each previous submission has a time, a score and autograder_error. Only the
//     latest has results. A rerun keeps created_at.
//   - specs.md: results.json needs a score, and may store extra_data. A test with the visibility after_due_date
//     appears after the late due date, and one with after_published when the instructor publishes the grades.
//   - troubleshooting.md: a run that times out scores 0. A run without valid results.json has failed.
//   - getting_started.md: an instructor can rerun the autograder on a submission.
//
// Those files don't specify the order of previous_submissions, or its contents during a rerun. A test chooses both
// with the fields shuffle and listsAll.
type mock struct {
	t          *testing.T
	lab        *grader.Lab
	course     string // the contents of grade.toml
	due, users string // for submission_metadata.json: due_date, and the elements of users as JSON

	root string    // the autograder's folder, which has the unpacked zip in source/; "" is a folder without files
	now  time.Time // the autograder's clock

	shuffle  func(n int, swap func(i, j int)) // reorders previous_submissions; nil keeps the oldest first
	listsAll bool                             // in a rerun, previous_submissions lists even the current and later ones

	submissions []*submission
}

type submission struct {
	at      time.Time
	code    string // the names of the parts that pass, separated by spaces, or one of the constants below
	results []byte // the contents of results.json, or nil if none was written
	failed  bool   // Gradescope's field autograder_error
	score   float64
	output  string
}

// These values of submission.code stand for submissions whose tests don't run to completion.
const (
	noBuild       = "doesn't build"
	refused       = "is refused"
	unknownLayout = "has an unknown layout"
	newerGo       = "asks for a newer Go"
	rarFile       = "is a rar file"
	graderError   = "makes the grader fail"
	breaksScript  = "one two three and breaks the script of the last part"
	crashes       = "crashes the autograder"
	timesOut      = "times out"
	stillRunning  = "is still running"
)

func newMock(t *testing.T, lab *grader.Lab, course string) *mock {
	return &mock{t: t, lab: lab, course: course, users: `{"email": "ana@example.org", "id": 1, "name": "Ana Arden"}`}
}

// october returns 10:00 UTC on the given day of October 2026. Days above 31 continue into November.
func october(day int) time.Time { return time.Date(2026, 10, day, 10, 0, 0, 365935000, time.UTC) }

// queueTime is the time between a submission and the start of its autograder.
const queueTime = 5 * time.Minute

func (g *mock) submit(at time.Time, code string) *submission {
	g.t.Helper()
	s := &submission{at: at, code: code}
	g.submissions = append(g.submissions, s)
	g.now = at.Add(queueTime)
	g.run(s)
	return s
}

// rerunAll reruns the autograder on each submission, oldest first.
func (g *mock) rerunAll() {
	g.t.Helper()
	for _, s := range g.submissions {
		g.run(s)
	}
}

// metadata returns submission_metadata.json for a submission.
func (g *mock) metadata(s *submission) []byte {
	stamp := func(t time.Time) string {
		return t.In(time.FixedZone("", -7*3600)).Format("2006-01-02T15:04:05.000000-07:00")
	}

	listed := g.submissions[:slices.Index(g.submissions, s)]
	if g.listsAll && len(listed) < len(g.submissions)-1 {
		listed = g.submissions
	}

	previous := []map[string]any{}
	for i, p := range listed {
		entry := map[string]any{"submission_time": stamp(p.at), "score": p.score, "autograder_error": p.failed}
		if p.code == stillRunning {
			entry["score"] = nil
		}
		if i == len(listed)-1 {
			entry["results"] = json.RawMessage(p.results)
		}
		previous = append(previous, entry)
	}
	if g.shuffle != nil {
		g.shuffle(len(previous), func(i, j int) { previous[i], previous[j] = previous[j], previous[i] })
	}

	b, err := json.Marshal(map[string]any{
		"id": 100 + slices.Index(g.submissions, s), "created_at": stamp(s.at), "submission_method": "upload",
		"assignment":           map[string]any{"due_date": g.due, "late_due_date": nil, "total_points": "100.0"},
		"users":                json.RawMessage("[" + g.users + "]"),
		"previous_submissions": previous,
	})
	must(g.t, err)
	return b
}

// run runs the autograder on a submission, and replaces its results.
func (g *mock) run(s *submission) {
	t := g.t
	t.Helper()
	var meta metadata
	must(t, json.Unmarshal(g.metadata(s), &meta))
	*s = submission{at: s.at, code: s.code, failed: s.code == crashes}
	if s.code == crashes || s.code == timesOut || s.code == stillRunning {
		return
	}

	file := filepath.Join(t.TempDir(), "grade.toml")
	must(t, os.WriteFile(file, []byte(g.course), 0o666))
	course, err := loadCourse(file, &meta)
	must(t, err)
	store, err := batch.OpenStore(t.TempDir())
	must(t, err)
	upload := t.TempDir()
	if s.code == rarFile {
		must(t, os.WriteFile(filepath.Join(upload, "lab.rar"), []byte("Rar!"), 0o666))
	}
	_, err = batch.Run(t.Context(), batch.Options{Class: &batch.Class{Students: meta.students(upload)},
		Course: course, Lab: g.lab, Store: store, Executor: executor{g.lab, s.code}})
	must(t, err)

	b, err := buildResults(store, course, g.lab, &meta, &Options{Root: cmp.Or(g.root, t.TempDir()), Now: g.now})
	_, s.failed = errors.AsType[*ErrNotGraded](err)
	if s.failed {
		return
	}
	must(t, err)

	var results struct {
		Score  *float64
		Output string
	}
	must(t, json.Unmarshal(b, &results))
	if results.Score == nil {
		t.Fatalf("results.json has no score:\n%s", b)
	}
	s.results, s.score, s.output = b, *results.Score, results.Output
}

// shown returns the texts of s that the student sees if Gradescope shows the tests with the given visibilities.
func (s *submission) shown(t *testing.T, visibilities ...string) string {
	var results struct {
		Tests []struct{ Name, Output, Visibility string }
	}
	must(t, json.Unmarshal(s.results, &results))

	text := s.output
	for _, test := range results.Tests {
		if slices.Contains(visibilities, test.Visibility) {
			text += "\n" + test.Name + "\n" + test.Output
		}
	}
	return text
}

// An executor is a fake batch.Executor. Instead of running tests, it makes up the result that submission.code
// describes.
type executor struct {
	lab  *grader.Lab
	code string
}

func (e executor) Grade(_ context.Context, keys []string, job func(string) (*batch.Job, error), done func(string, *batch.Reply) error) error {
	if len(keys) == 0 {
		return nil
	}
	j, err := job(keys[0])
	if err != nil {
		return err
	}

	r := batch.Record{Format: batch.RecordFormat, Key: j.Key, Submission: j.Submission, Spec: j.Spec, Reason: i18n.Verbatim(e.code)}
	switch e.code {
	case noBuild:
		r.Verdict = verdict.NoBuild
	case refused:
		r.Verdict = verdict.Refused
	case newerGo:
		r.Verdict, r.Unrecognized, r.Unsupported = verdict.Ungraded, true, true
		r.Problems = []code.Problem{{File: "src/go.mod", Reason: r.Reason}}
	case unknownLayout, graderError:
		r.Verdict = verdict.Ungraded
		r.Unrecognized = e.code == unknownLayout
	default:
		r.Verdict, r.Reason, r.Result = verdict.Graded, i18n.Text{}, e.result(j.Spec)
	}
	return done(j.Key, &batch.Reply{Record: r.JSON()})
}

func (e executor) result(spec batch.Spec) *grader.Result {
	res := &grader.Result{Edition: "raftlab"}
	for _, part := range e.lab.ForEdition(res.Edition).Parts {
		if len(spec.Parts) > 0 && !slices.Contains(spec.Parts, part.Name) {
			continue
		}

		r := grader.PartResult{Name: part.Name}
		for _, t := range part.Tests {
			x := grader.TestResult{Part: part.Name, Name: t.Name, Status: grader.Passed, Points: 1, Max: 1}
			if !slices.Contains(strings.Fields(e.code), part.Name) {
				x.Status = grader.Failed
				x.Points = 0
				x.Failure = &grader.Failure{
					Violation: grader.Violation{Seed: spec.Seed, Replay: fmt.Sprint("grade --seed ", spec.Seed)},
				}
			}
			if e.code == breaksScript && x.Failure != nil {
				x.Status, res.Status = grader.NotGraded, grader.NotGraded
				x.Failure.Message = i18n.Verbatim(part.Name + " was not graded")
			}
			r.Tests = append(r.Tests, x)
		}
		res.Parts = append(res.Parts, r)
	}
	return res
}

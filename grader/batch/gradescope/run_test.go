package gradescope

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch"
)

// passes is an Executor for which only the tests of some parts pass.
type passes struct {
	lab   *grader.Lab
	parts string
}

func (p passes) Grade(_ context.Context, keys []string, job func(string) (*batch.Job, error), done func(string, *batch.Reply) error) error {
	j, err := job(keys[0])
	if err != nil {
		return err
	}
	res := &grader.Result{}
	for _, part := range p.lab.Parts[:2] {
		r := grader.PartResult{Name: part.Name}
		for _, t := range part.Tests {
			x := grader.TestResult{Part: part.Name, Name: t.Name, Status: grader.Passed, Points: 1, Max: 1}
			if !strings.Contains(p.parts, part.Name) {
				x.Status, x.Points, x.Failure = grader.Failed, 0, &grader.Failure{Seed: j.Spec.Seed}
			}
			r.Tests = append(r.Tests, x)
		}
		res.Parts = append(res.Parts, r)
	}
	r := batch.Record{Format: batch.RecordFormat, Key: j.Key, Submission: j.Submission, Spec: j.Spec, Verdict: batch.Graded, Result: res}
	return done(j.Key, &batch.Reply{Record: r.JSON()})
}

// A first submission passes only election on 1 October. The second passes only agreement, two days late.
func TestAutograderFollowsTheCourseFile(t *testing.T) {
	const common = `parts = ["election", "agreement"]
points = {election = 50, agreement = 50}
due = 2026-10-10T12:00:00Z
late.per_day = 10
seeds.first = 987654321
feedback = {hide_seeds = true, hidden = ["agreement"]}
`
	const ana = `{"name": "Ana Arden", "email": "ana@example.org", "sid": 17}`
	const team = ana + `, {"name": "Ben Brook", "sid": null}`
	lab, err := batch.OpenLab("")
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		rule, users string
		score       float64
		visibility  string
	}{
		{"", ana, 40, "after_due_date"},
		{"", ana + `, {"assignment": {"due_date": "2026-10-13T12:00:00Z"}}`, 50, "after_due_date"},
		{"attempts = 'best'", team, 50, "after_due_date"},
		{"deadlines.election = 2026-10-01T12:00:00Z", ana, 90, "after_published"},
		{"late.free_days = 1", ana, 45, "after_published"},
		{"students.'Ben Brook' = {due = 2026-10-13T12:00:00Z, reason = 'private'}", team, 50, "after_published"},
		{"students.'ana@example.org' = {points = 80, reason = 'private'}", ana, 80, "after_due_date"},
		{"students.17 = {adjust = 5, reason = 'private'}", ana, 45, "after_due_date"},
		{"students.17 = {adjust = 5, reason = 'private'}", team, 40, "after_due_date"},
	} {
		submit := func(parts, day, previous string) string {
			var meta metadata
			file := filepath.Join(t.TempDir(), "grade.toml")
			text := fmt.Sprintf(`{"created_at": "2026-10-%sT10:00:00Z", "assignment": {"due_date": "2026-10-10T12:00:00Z"},
				"users": [%s], "previous_submissions": [%s]}`, day, c.users, previous)
			must(t, cmp.Or(json.Unmarshal([]byte(text), &meta), os.WriteFile(file, []byte(common+c.rule), 0o666)))
			course, err := courseIn(file, &meta)
			must(t, err)
			store, err := batch.OpenStore(t.TempDir())
			must(t, err)
			_, err = batch.Run(t.Context(), batch.Options{Class: &batch.Class{Students: meta.students(t.TempDir())},
				Course: course, Lab: lab, Store: store, Executor: passes{lab, parts}})
			must(t, err)
			b, err := result(store, course, lab, &meta, &Options{})
			must(t, err)
			return string(b)
		}
		got := submit("agreement", "12",
			`{"results": null}, {"submission_time": "2026-10-01T10:00:00Z", "results": `+submit("election", "01", "")+"}")
		var results struct{ Score float64 }
		must(t, json.Unmarshal([]byte(got), &results))
		if results.Score != c.score || !strings.Contains(got, c.visibility) {
			t.Errorf("%s: score %g, expected %g and %s", c.rule, results.Score, c.score, c.visibility)
		}
		if strings.Contains(got, "987654321") || strings.Contains(got, "private") {
			t.Errorf("%s: the result has a secret:\n%s", c.rule, got)
		}
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

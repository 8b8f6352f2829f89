package gradescope

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader/batch"
)

// Each case grades the same two submissions with different course settings. The first submission is on time, and
// passes only the part "election". The second is two days late, and passes only the part "agreement".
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
		g := newMock(t, lab, common+c.rule)
		g.due = "2026-10-10T12:00:00Z"
		g.users = c.users
		g.submit(october(1), "election")
		s := g.submit(october(12), "agreement")

		got := string(s.results)
		if s.score != c.score || !strings.Contains(got, c.visibility) {
			t.Errorf("%s: score %g, expected %g and %s", c.rule, s.score, c.score, c.visibility)
		}

		// The results must not reveal the seed or the instructor's reasons. That includes the compressed data about
		// earlier submissions.
		var results struct {
			Extra extraData `json:"extra_data"`
		}
		must(t, json.Unmarshal(s.results, &results))
		earlier, err := json.Marshal(unpackHistory(results.Extra.Earlier))
		must(t, err)
		got += string(earlier)
		if strings.Contains(got, "987654321") || strings.Contains(got, "private") {
			t.Errorf("%s: the result has a secret:\n%s", c.rule, got)
		}
	}
}

func TestStudentIsToldToRepackARarFile(t *testing.T) {
	lab, err := batch.OpenLab("")
	must(t, err)
	for _, course := range []string{"", "attempts = 'best'"} {
		s := newMock(t, lab, course).submit(october(1), rarFile)
		if s.failed || !strings.Contains(string(s.results), "as a plain zip") {
			t.Errorf("%q: %s", course, s.results)
		}
	}
}

func TestStudentIsToldToChangeTheGoLine(t *testing.T) {
	lab, err := batch.OpenLab("")
	must(t, err)
	s := newMock(t, lab, "").submit(october(1), newerGo)
	if s.failed || !strings.Contains(string(s.results), newerGo) {
		t.Errorf("%s", s.results)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

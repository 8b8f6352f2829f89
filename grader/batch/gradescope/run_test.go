package gradescope

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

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
	}{
		{"", ana, 40},
		{"", ana + `, {"assignment": {"due_date": "2026-10-13T12:00:00Z"}}`, 50},
		{"attempts = 'best'", team, 50},
		{"deadlines.election = 2026-10-01T12:00:00Z", ana, 90},
		{"late.free_days = 1", ana, 45},
		{"students.'Ben Brook' = {due = 2026-10-13T12:00:00Z, reason = 'private'}", team, 50},
		{"students.'ana@example.org' = {points = 80, reason = 'private'}", ana, 80},
		{"students.17 = {adjust = 5, reason = 'private'}", ana, 45},
		{"students.17 = {adjust = 5, reason = 'private'}", team, 40},
	} {
		g := newMock(t, lab, common+c.rule)
		g.due = "2026-10-10T12:00:00Z"
		g.users = c.users
		g.submit(october(1), "election")
		s := g.submit(october(12), "agreement")

		if s.score != c.score {
			t.Errorf("%s: score %g, expected %g", c.rule, s.score, c.score)
		}
		if !strings.Contains(s.shown(t, "after_published"), "agreement/") {
			t.Errorf("%s: expected the hidden tests once the grades are published:\n%s", c.rule, s.results)
		}

		// Only the entry for the published grades may have the seed, and nothing may have the instructor's reasons. That
		// includes the compressed data about earlier submissions.
		var results struct {
			Extra extraData `json:"extra_data"`
		}
		must(t, json.Unmarshal(s.results, &results))
		earlier, err := json.Marshal(unpackHistory(results.Extra.Earlier))
		must(t, err)
		got := string(s.results) + string(earlier)
		if strings.Count(got, "987654321") != 1 || !strings.Contains(s.shown(t, "after_published"), "987654321") || strings.Contains(got, "private") {
			t.Errorf("%s: the result has a secret:\n%s", c.rule, got)
		}
	}
}

// Gradescope may accept work for longer than the course file says, so the autograder must never reveal a secret itself.
func TestOnlyGradescopeRevealsSecrets(t *testing.T) {
	t.Setenv("LAB_SEED", "987654321")
	const common = `parts = ["election", "agreement"]
points = {election = 50, agreement = 50}
seeds.first_env = "LAB_SEED"
feedback.hidden = ["agreement/basic"]
`
	lab, err := batch.OpenLab("")
	must(t, err)
	due := october(10)

	for _, c := range []struct {
		name, rules string
		submitted   time.Time
		score       float64
	}{
		{"early", "late.per_day = 10", due.Add(-time.Hour), 50},
		{"on time, but graded after the deadline", "late.per_day = 100", due.Add(-time.Minute), 50},
		{"a minute late", "late.per_day = 10", due.Add(time.Minute), 45},
		{"after the last late day", "late.per_day = 10\nattempts = 'best'", october(30), 0},
		{"late without a penalty", "", october(30), 50},
	} {
		g := newMock(t, lab, common+c.rules) // the only deadline is Gradescope's
		g.due = due.Format(time.RFC3339Nano)
		s := g.submit(c.submitted, "election")
		if s.score != c.score {
			t.Errorf("%s: score %g, expected %g", c.name, s.score, c.score)
		}

		for _, stage := range []struct {
			visibilities []string
			test, seed   bool
		}{
			{[]string{"visible"}, false, false},
			{[]string{"visible", "after_due_date"}, false, false},
			{[]string{"visible", "after_due_date", "after_published"}, true, true},
		} {
			text := s.shown(t, stage.visibilities...)
			test, seed := strings.Contains(text, "agreement/basic:"), strings.Contains(text, "987654321")
			if test != stage.test || seed != stage.seed {
				t.Errorf("%s, %v: the hidden test is shown: %v, and the seed: %v; expected %v and %v",
					c.name, stage.visibilities, test, seed, stage.test, stage.seed)
			}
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

package batch

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/grader/internal/export"
)

// Students see hidden tests only once work earns no points any more.
func TestFeedbackHidesUntilTheDeadline(t *testing.T) {
	subs := t.TempDir()
	out := t.TempDir()
	if err := os.CopyFS(filepath.Join(subs, "bob"), os.DirFS("../testdata/example-bug")); err != nil {
		t.Fatal(err)
	}
	class, err := FindStudents([]string{subs})
	if err != nil {
		t.Fatal(err)
	}

	o := options(t, class.Students, out)
	o.Player = true
	o.Course.Due.Time = time.Date(2026, 10, 1, 0, 0, 0, 0, time.UTC)
	o.Course.Feedback = FeedbackRules{Lang: "zh", Hidden: []string{"election/two_cand*", "election/voter_*", "persistence/copies", "persistence/walk"}}
	o.Course.Late.PerDay = 100
	o.Course.Parts = []string{"persistence"}
	o.Course.Points = map[string]float64{"persistence": 40}
	if _, err := Run(t.Context(), o); err != nil {
		t.Fatal(err)
	}

	for _, x := range []struct {
		now   time.Time
		shown bool
	}{{o.Course.Due.Add(-time.Hour), false}, {o.Course.Due.Add(time.Hour), true}} {
		if _, err := Report(o.Store, o.Course, o.Lab, x.now, export.Formats()); err != nil {
			t.Fatal(err)
		}
		b, err := os.ReadFile(filepath.Join(out, "students", "bob", "feedback.txt"))
		if err != nil {
			t.Fatal(err)
		}
		text := string(b)
		if strings.Contains(text, "two_candidates") != x.shown {
			t.Errorf("at %v, want shown %v:\n%s", x.now, x.shown, text)
		}
		// The Chinese texts mean "out of 40" and "shown only after submissions close".
		if !strings.Contains(text, "满分 40）\n") || strings.Contains(text, "停止接受提交之后才显示") == x.shown {
			t.Errorf("at %v:\n%s", x.now, text)
		}
		page, err := os.ReadFile(filepath.Join(out, "students", "bob", "feedback.html"))
		if err != nil {
			t.Fatal(err)
		}
		for _, secret := range []string{"two_candidates", `id="raftlab-trace"`} {
			if strings.Contains(string(page), secret) != x.shown {
				t.Errorf("at %v, the page has %s: %v, want %v", x.now, secret, !x.shown, x.shown)
			}
		}
	}
}

func TestFeedbackShowsTheNameAsWritten(t *testing.T) {
	for name, want := range map[string]string{
		`Robert "Bob" Müller Jr.`: `Robert "Bob" Müller Jr.`,
		"A/B: <C>?":               "A/B: <C>?",
		"Eve\x1b[2J\n\u202eevil":  "Eve [2J  evil",
		"":                        "bob",
	} {
		g := &Grade{Entry: Entry{Student: Student{ID: "bob", Name: name}}, Verdict: verdict.Nothing, record: &Record{}, course: &Course{}}
		if got, _, _ := strings.Cut(string(g.feedbackText(visibility{lang: "en"})), "\n"); got != want {
			t.Errorf("the feedback for %q begins with %q, expected %q", name, got, want)
		}
	}
}

// Feedback mentions a deduction only if lateness cost points.
func TestFeedbackOnLateSubmissions(t *testing.T) {
	lab, err := OpenLab("")
	if err != nil {
		t.Fatal(err)
	}
	due := time.Date(2026, 10, 1, 0, 0, 0, 0, time.UTC)
	test := lab.Parts[0].Tests[0]
	r := &Record{Verdict: verdict.Graded, Result: &grader.Result{Parts: []grader.PartResult{{Name: test.Part.Name, Tests: []grader.TestResult{
		{Part: test.Part.Name, Name: test.Name, Status: grader.Passed, Points: test.Points, Max: test.Points}}}}}}

	replaced := 3.0
	for _, c := range []struct {
		perDay float64
		points *float64 // the final points that the instructor sets, or nil
		want   string
	}{{0, nil, ""}, {50, nil, "before the deduction for 1 late day)"}, {50, &replaced, ""}} {
		course := &Course{Due: Time{due}, Late: LateRules{PerDay: c.perDay}, Students: map[string]*StudentRules{"ann": {Points: c.points}}}
		g := gradeOf(course, lab, Entry{Student: Student{ID: "ann", Submitted: due.Add(time.Hour)}}, r)
		text := string(g.feedbackText(visibility{lang: "en"}))
		if g.LateDays != 1 {
			t.Errorf("%g%% a day: LateDays = %d, want 1", c.perDay, g.LateDays)
		}
		if !strings.Contains(text, c.want) {
			t.Errorf("%g%% a day: want %q in the feedback:\n%s", c.perDay, c.want, text)
		}
		if got, want := strings.Contains(text, "deduction"), c.want != ""; got != want {
			t.Errorf("%g%% a day: the feedback mentions a deduction: %v, want %v:\n%s", c.perDay, got, want, text)
		}
	}
}

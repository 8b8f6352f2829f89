package batch

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/raftlab/raftlab/internal/lab/script"
)

// Results are cached under a key, so a submission is graded again if its key changes. A setting that affects how the
// tests run must change the key. A setting that affects only points or feedback must not.
func TestWhatTheCourseFileChanges(t *testing.T) {
	lab, err := OpenLab("")
	if err != nil {
		t.Fatal(err)
	}
	key := func(text string) string {
		t.Helper()
		c, err := ParseCourse("grade.toml", []byte(text))
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		s, err := NewSpec(c, lab, "go1.26.0")
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		return s.Key("x")
	}

	t.Setenv("COURSE_SEED", "4711")
	base := key("")
	seen := map[string]string{base: ""}
	for _, text := range []string{
		`parts = ["election"]`, `edition = "6.5840-2024"`, `raft = "reference"`, "[seeds]\nfirst = 3", "[seeds]\nfirst_env = \"COURSE_SEED\"", "[seeds]\ncount = 2",
		"[limits]\nwork = 10", "[limits]\ncpu = \"1m\"", "[limits]\ntime = \"1m\"", "[limits]\nmemory = \"1GiB\"",
	} {
		k := key(text)
		if other, there := seen[k]; there {
			t.Errorf("%q has the key of %q", text, other)
		}
		seen[k] = text
	}

	const due = "due = 2026-10-01T00:00:00Z\n"
	for _, text := range []string{
		`title = "x"`, `lab = "raft"`, `raft = "submitted"`, due, "[points]\nelection = 3", due + "[late]\ngrace = \"1h\"\nper_day = 10\nmax_days = 2",
		"[feedback]\nlang = \"zh\"", "[feedback]\nhints = 0", due + "[feedback]\nhidden = [\"election\"]", "[feedback]\nhide_seeds = true", "[seeds]\nfirst = 1",
	} {
		if key(text) != base {
			t.Errorf("%q has another key", text)
		}
	}

	if key("parts = [\"3A\"]") != key("parts = [\"election\"]") {
		t.Error("a part's two names have two keys")
	}
}

// An instructor can set the first seed in an environment variable. A number is used as it is, and any other text is
// hashed to a large number.
func TestFirstSeed(t *testing.T) {
	seen := make(map[uint64]string)
	for _, c := range []struct {
		rules SeedRules
		env   string
		want  uint64 // 0 means any large seed
		err   string
	}{
		{SeedRules{}, "", 1, ""},
		{SeedRules{First: 12}, "", 12, ""},
		{SeedRules{FirstEnv: "S"}, " 4711\n", 4711, ""},
		{SeedRules{FirstEnv: "S"}, "18446744073709551615", 1<<64 - 1, ""},
		{SeedRules{FirstEnv: "S"}, "c0ffee00c0ffee00c0ffee00c0ffee00", 0, ""},
		{SeedRules{FirstEnv: "S"}, "c0ffee00c0ffee00c0ffee00c0ffee01", 0, ""},
		{SeedRules{FirstEnv: "S"}, "98446744073709551615", 0, ""}, // more than 64 bits
		{SeedRules{FirstEnv: "S"}, "", 0, "must contain a number"},
		{SeedRules{FirstEnv: "S"}, "0", 0, "must contain a number"},
		{SeedRules{FirstEnv: "S"}, "fifteen letters", 0, "at least 16 characters"},
	} {
		got, err := c.rules.FirstSeed(func(name string) string { return map[string]string{"S": c.env}[name] })
		switch {
		case c.err != "":
			isSecret := c.env != "" && c.env != "0"
			if err == nil || !strings.Contains(err.Error(), c.err) || (isSecret && strings.Contains(err.Error(), c.env)) {
				t.Errorf("%q: %v, expected %s and not the value", c.env, err, c.err)
			}
		case err != nil || (c.want != 0 && got != c.want):
			t.Errorf("%+v, %q: %d %v, expected %d", c.rules, c.env, got, err, c.want)
		case c.want == 0 && (got < 1<<32 || got >= 1<<53):
			t.Errorf("%q: the seed %d, expected a wide one of 53 bits", c.env, got)
		}
		if other, there := seen[got]; there && c.err == "" {
			t.Errorf("%q and %q give one seed", c.env, other)
		}
		seen[got] = c.env
	}
}

// The students' view of hidden tests and seeds depends on the course file and the time.
func TestWhatStudentsMaySee(t *testing.T) {
	due := time.Date(2026, 10, 1, 0, 0, 0, 0, time.UTC)
	head := fmt.Sprintf("due = %s\nlate.per_day = 100\n", due.Format(time.RFC3339))
	const secret = "seeds.first_env = 'SEED'\n"
	for _, x := range []struct {
		text string
		// The expected views at and after the deadline, as {lang, hints, hideTests, showSeeds}.
		before, after visibility
	}{
		{head, visibility{"en", 1, true, true}, visibility{"en", 1, false, true}},
		{"", visibility{"en", 1, true, true}, visibility{"en", 1, true, true}},
		{head + "[feedback]\nlang = \"zh\"\nhints = 0", visibility{"zh", 0, true, true}, visibility{"zh", 0, false, true}},
		{head + "[feedback]\nhide_seeds = true", visibility{"en", 1, true, false}, visibility{"en", 1, false, true}},
		{"[feedback]\nhide_seeds = true", visibility{"en", 1, true, false}, visibility{"en", 1, true, false}},
		{head + secret, visibility{"en", 1, true, false}, visibility{"en", 1, false, true}},
		{head + secret + "feedback.hide_seeds = false", visibility{"en", 1, true, true}, visibility{"en", 1, false, true}},
		{"due = 2026-10-01T00:00:00Z\n" + secret, visibility{"en", 1, true, false}, visibility{"en", 1, true, false}},
	} {
		c, err := ParseCourse("grade.toml", []byte(x.text))
		if err != nil {
			t.Fatal(err)
		}
		if got := c.studentView(c.isClosed(due)); got != x.before {
			t.Errorf("%q before: %+v", x.text, got)
		}
		if got := c.studentView(c.isClosed(due.Add(time.Second))); got != x.after {
			t.Errorf("%q after: %+v", x.text, got)
		}
	}

	c := &Course{Feedback: FeedbackRules{Hidden: []string{"persistence", "election/two_*"}}}
	a := c.assignmentFor(mustOpenLab(t, "raft"))
	for name, want := range map[[2]string]bool{
		{"persistence", "x"}: true, {"election", "two_candidates"}: true, {"election", "initial"}: false, {"agreement", "two_x"}: false,
	} {
		if a.matchesTest(c.Feedback.Hidden, &script.Test{Part: &script.Part{Name: name[0]}, Name: name[1]}) != want {
			t.Errorf("%v is hidden: %v", name, !want)
		}
	}
}

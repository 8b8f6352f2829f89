package batch

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
)

// Each case is a course file and the beginning of the expected error, or "" if the file is valid.
func TestCourseFile(t *testing.T) {
	for _, c := range []struct{ text, want string }{
		{"", ""},
		{"title = 'Lab 3'\ndue = \"2026-10-01T23:59:00-04:00\"\n[late]\nper_day = 10\ngrace = \"10m\"\n", ""},
		{"[points]\nelection = 30\n\"agreement/basic\" = 2.5\n[limits]\nmemory = \"2GiB\"\ncpu = \"90s\"\n", ""},
		{"\ndeu = 1\n", "x.toml:2: unknown setting deu; expected one of title"},
		{"[late]\nper_day = 1\nperday = 2\n", "x.toml:3: unknown setting late.perday; expected one of grace"},
		{"late = {perday = 2}\n", "x.toml:1: unknown setting late.perday; expected one of grace"},
		{"[students]\nann = {why = 1}\n", "x.toml:2: unknown setting students.ann.why; expected one of due"},
		{"[students.ann]\nwhy = 1\n", "x.toml:2: unknown setting students.ann.why; expected one of due, points, reason"},
		{"[\"\"]\nx = 1\n", "x.toml:1: unknown setting ; expected one of title"},
		{"edition = \"6.5840-1999\"\n", "x.toml:1: edition: expected one of"},
		{"[seeds]\nfirst = \"one\"\n", "x.toml:2: "},
		{"time_zone = 'New York'", "x.toml:1: time_zone: expected a time zone"},
		{"time_zone = 'UTC'\ndue = 2026-10-01", "x.toml:2: due: 2026-10-01 has no time of day"},
		{"[deadlines]\nelection = 2026-10-01T12:00:00", "x.toml:2: deadlines.election: expected a time with a time zone"},
		{"attempts = 'first'", "x.toml:1: attempts: expected one of last, best"},
		{"folder = '../x'", "x.toml:1: folder: expected a folder inside"},
		{"[safety]\npart_cap = nan", "x.toml:2: safety.part_cap: expected a number from 0 to 100"},
		{"[students.ann]\npoints = 1\nadjust = 1", "x.toml:1: students.ann: set either"},
		{"[seeds\n", "x.toml:1: "},
		{"due = \"tomorrow\"\n", "x.toml:1: due: expected a time with a time zone"},
		{"[late]\nper_day = 120\n", "x.toml:2: late.per_day: expected a number from 0 to 100"},
		{"[late]\nper_day = 20\n", "x.toml:2: late.per_day: a late policy needs a deadline"},
		{"[feedback]\nlang = \"fr\"\n", "x.toml:2: feedback.lang: expected one of en, zh"},
		{"[limits]\nmemory = \"lots\"\n", "x.toml:2: limits.memory: expected a size of at least"},
		{"[limits]\ntime = \"-3s\"\n", "x.toml:2: limits.time: expected a duration"},
		{"[points]\nelection = -1\n", "x.toml:2: points.election: points can't be -1"},
		{"[seeds]\nfirst = 3\nfirst_env = \"SEED\"\n", "x.toml:3: seeds.first_env"},
		{"[feedback]\nhidden = [\"[\"]\n", "x.toml"},
		{"modules = [\"go.uber.org/zap@v1.27.0\"]\n", ""},
		{"\nmodules = [\"go.uber.org/zap\"]\n", "x.toml:2: modules: expected a module with its version"},
	} {
		_, err := ParseCourse("x.toml", []byte(c.text))
		switch {
		case c.want == "" && err != nil:
			t.Errorf("%q: %v", c.text, err)
		case c.want != "" && (err == nil || !strings.HasPrefix(err.Error(), c.want)):
			t.Errorf("%q: %v, expected %s", c.text, err, c.want)
		}
	}
}

// Only the results folder's copy of a course file may have the old names of settings.
func TestStoredCourseWithOldNames(t *testing.T) {
	const rest = "\nlab = 'kv'\ndue = 2026-10-01T23:59:00+02:00\n[points]\n'faults/walk' = 3\n"
	for _, x := range []struct {
		text, year string
		raft       grader.Raft
	}{
		{"profile = '6.5840-2024'\nraft = 'core'", "6.5840-2024", grader.ReferenceRaft},
		{"Profile = '6.5840-2024'\nEdition = 'raftlab'", "raftlab", ""},
		{"Raft = 'own'", "", grader.SubmittedRaft},
	} {
		if _, err := ParseCourse("x.toml", []byte(x.text+rest)); err == nil {
			t.Errorf("%q: got no error for a maintained file", x.text)
		}
		c, err := ReadStore(t.TempDir()).storedCourse(&ledger.Course{Source: "x.toml", Text: x.text + rest})
		if err != nil {
			t.Fatal(err)
		}
		got := fmt.Sprintf("%s %s %v %v", c.Edition, c.Raft, c.Due.UTC(), c.Points)
		if want := fmt.Sprintf("%s %s 2026-10-01 21:59:00 +0000 UTC map[faults/walk:3]", x.year, x.raft); got != want {
			t.Errorf("%q: got %s, want %s", x.text, got, want)
		}
	}
}

func FuzzParseCourse(f *testing.F) {
	f.Add([]byte("[points]\nelection = 30\n"))
	f.Fuzz(func(t *testing.T, b []byte) {
		c, err := ParseCourse("x.toml", b)
		if (c == nil) == (err == nil) {
			t.Fatalf("course %v, error %v", c, err)
		}
	})
}

// Each case is a roster and a part of the expected error, or "" if the roster is valid.
func TestRoster(t *testing.T) {
	for _, c := range []struct{ text, want string }{
		{"student,path\nann,a\nbob,b.zip\n", ""},
		{"\ufeffStudent,Path,submitted\nann,a,2026-10-01T23:00:00Z\n", ""},
		{"student,path,commit,folder\nann,a,HEAD,lab3\n", ""},
		{"", "the file is empty"},
		{"one,two\nann,a\n", `the column "student" is missing`},
		{"student,path,section\nann,a,B\n", ""},
		{"student,path\nann\n", ""},
		{"student\nann\n", ""},
		{"path\nann\n", `the column "student" is missing`},
		{"student,path,path\n", "twice"},
		{"student,path\n../ann,a\n", "line 2: the student"},
		{"student,name\nann,Lee, Ann\n", "line 2 has 3 cells, but there are 2 columns"},
		{"student,path,submitted\nann,a,yesterday\n", "line 2: expected a time"},
		{"student,path,commit,folder\nann,a,HEAD,../x\n", "line 2: expected a folder inside"},
	} {
		_, err := parseRoster(strings.NewReader(c.text), ".")
		switch {
		case c.want == "" && err != nil:
			t.Errorf("%q: %v", c.text, err)
		case c.want != "" && (err == nil || !strings.Contains(err.Error(), c.want)):
			t.Errorf("%q: %v, expected %s", c.text, err, c.want)
		}
	}
}

func TestFindStudents(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{"ann/raft.go", "bob.zip", "cy.tar.gz", ".hidden/x", "notes.txt"} {
		p := filepath.Join(dir, name)
		os.MkdirAll(filepath.Dir(p), 0o777)
		os.WriteFile(p, nil, 0o666)
	}

	class, err := FindStudents([]string{dir})
	if err != nil {
		t.Fatal(err)
	}
	var ids []string
	for _, s := range class.Students {
		ids = append(ids, s.ID)
	}
	if d := cmp.Diff([]string{"ann", "bob", "cy"}, ids); d != "" {
		t.Errorf("the IDs of Students (-want +got):\n%s", d)
	}
	if len(class.Unused) != 1 {
		t.Errorf("Unused = %v, want one file", class.Unused)
	}

	if _, err = FindStudents([]string{filepath.Join(dir, "ann")}); err == nil || !strings.Contains(err.Error(), "it is a submission") {
		t.Errorf("a submission instead of a folder of them: %v", err)
	}
	if _, err = FindStudents([]string{dir, filepath.Join(dir, "bob.zip")}); err == nil || !strings.Contains(err.Error(), "two submissions") {
		t.Errorf("a student twice: %v", err)
	}
}

func TestSafeID(t *testing.T) {
	for in, want := range map[string]string{
		"ann": "ann", "Ann Lee": "Ann Lee", "李明": "李明", "../x": "_.._x", "a/b": "a_b", "-rf": "_-rf", "nul": "_nul", "CON.txt": "_CON.txt", "a\x1b[2J": "a_[2J", "x.": "x", "\xff": "_",
	} {
		if got := roster.SafeID(in); got != want {
			t.Errorf("roster.SafeID(%q) = %q, expected %q", in, got, want)
		}
	}
}

// The course's points and late policy are applied to a stored result. "3A" is an alias of the part "election".
func TestPointsAndLateness(t *testing.T) {
	lab, err := OpenLab("")
	if err != nil {
		t.Fatal(err)
	}
	due, _ := parseTime("2026-10-01T12:00:00Z")
	c := &Course{Due: Time{due}, Points: map[string]float64{"3A": 40, "agreement/basic": 7}, Late: LateRules{Grace: Duration{time.Hour}, PerDay: 25, MaxDays: 3}}
	if err := c.Validate("x.toml", lab); err != nil {
		t.Fatal(err)
	}

	if err := (&Course{Points: map[string]float64{"elektion": 1}}).Validate("x.toml", lab); err == nil {
		t.Error("points of a part that is not there were taken")
	}
	for pattern, ok := range map[string]bool{"election": true, "election/two_*": true, "elektion": false, "election/nothing": false, "*": true} {
		if err := (&Course{Feedback: FeedbackRules{Hidden: []string{pattern}}}).Validate("x.toml", lab); (err == nil) != ok {
			t.Errorf("hidden %q: %v", pattern, err)
		}
	}

	res := &grader.Result{}
	for _, p := range lab.Parts {
		pr := grader.PartResult{Name: p.Name}
		for _, tt := range p.Tests {
			pr.Tests = append(pr.Tests, grader.TestResult{Part: p.Name, Name: tt.Name, Status: grader.Passed, Points: tt.Points, Max: tt.Points})
		}
		res.Parts = append(res.Parts, pr)
	}
	r := &Record{Verdict: verdict.Graded, Result: res}

	for _, k := range []struct {
		late time.Duration
		days int
		left float64 // the fraction of the points that remains after the penalty
	}{{-time.Hour, 0, 1}, {30 * time.Minute, 0, 1}, {61 * time.Minute, 1, 0.75}, {25 * time.Hour, 1, 0.75}, {26 * time.Hour, 2, 0.5}, {74 * time.Hour, 4, 0}} {
		g := gradeOf(c, lab, Entry{Student: Student{Submitted: due.Add(k.late)}}, r)
		election := 0.0
		for _, tg := range g.Tests {
			if tg.Part == "election" {
				election += tg.Points
			}
		}
		type totals struct {
			Election, Points, Final float64
			LateDays                int
		}
		want := totals{Election: 40, Points: g.Max, Final: round(g.Points * k.left), LateDays: k.days}
		if d := cmp.Diff(want, totals{round(election), g.Points, g.Final, g.LateDays}); d != "" {
			t.Errorf("%v late (-want +got):\n%s", k.late, d)
		}
	}
}

// Text from a student cannot become a formula in the instructor's spreadsheet.
func TestCellsAreNoFormulas(t *testing.T) {
	for in, want := range map[string]string{
		"=cmd|' /C calc'!A0": "'=cmd|' /C calc'!A0", "+1": "'+1", "-1+1": "'-1+1", "@SUM(A1)": "'@SUM(A1)", " =1": "' =1",
		"\t=1": "' =1", "\r=1": "' =1", "＝1": "'＝1", "plain": "plain", "a\nb": "a b", "\x1b[31m": " [31m", "": "",
		"O'Brien; =8+8": "O'Brien;' =8+8",
	} {
		if got := safeCell(in); got != want {
			t.Errorf("cell(%q) = %q, expected %q", in, got, want)
		}
	}
}

func TestCourseMayEncodeANameInTwoWays(t *testing.T) {
	const rules = "']\nadjust = 1\nreason = 'bonus'\n"
	c, err := ParseCourse("c.toml", []byte("[students.'Zo\u00e9"+rules+"[students.'Zoe\u0301"+rules))
	if err != nil || len(c.Students) != 1 {
		t.Error(c, err)
	}
}

func TestCourseErrorsNameTheFirstWrongSetting(t *testing.T) {
	for text, want := range map[string]string{
		"late.per_day = inf":                      "late.per_day: expected a number",
		"limits.work = inf":                       "limits.work: expected a number",
		"late.max_days = 2":                       "late.max_days: a late policy needs",
		"late.free_days = 2":                      "late.free_days: a late policy needs",
		"points = {c = -1, a = -1, b = -1}":       "points.a:",
		"students = {b.adjust = 1, a.adjust = 1}": "students.a:",
	} {
		for range 20 { // the error must not depend on map iteration order
			if _, err := ParseCourse("c.toml", []byte(text)); err == nil || !strings.Contains(err.Error(), want) {
				t.Fatalf("%s: %v, expected %q", text, err, want)
			}
		}
	}
}

package semester

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/grader/internal/course/coursefile"
	"github.com/raftlab/raftlab/internal/i18n"
)

func write(t *testing.T, name, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(name), 0o777); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(name, []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
}

func TestIsCourse(t *testing.T) {
	for files, want := range map[string]bool{
		"semester.toml roster.csv lab3/grade.toml":                true,
		"semester.toml lab3/grade.toml lab3/week1/ada/raft.go":    true, // Read asks for the roster
		"Semester.toml.txt roster.xlsx lab3/grade.toml":           true, // Read names the misspelled file
		"roster.csv ada/grade.toml":                               false,
		"roster.csv ada/grade.toml ada/semester.toml":             false,
		"roster.csv semester.toml/raft.go":                        false,
		"semester.toml ada/grade.toml ada/raft/raft.go":           false,
		"semester.toml ada/grade.toml ada/src/raft/raft.go":       false,
		"semester.toml ada/lab/raft/raft.go":                      false,
		"semester.toml ada.zip":                                   false,
		"semester.toml ada_812_9034_raft.go":                      false,
		"ada_812_9034_semester.toml ada_812_9035_roster.csv":      false,
		"semester.toml Ada_1_assignsubmission_file/grade.toml":    false,
		"semester.toml ada_812_9035_roster.csv ada/raft/raft.go ": false,
	} {
		dir := t.TempDir()
		for name := range strings.FieldsSeq(files) {
			write(t, filepath.Join(dir, name), "")
		}
		if got := IsCourse(dir); got != want {
			t.Errorf("IsCourse = %v for the files %s, expected %v", got, files, want)
		}
	}
}

func TestCompareNames(t *testing.T) {
	want := []string{"2026-9-30", "2026-10-01", "week1", "Week2", "week2-ada", "week09", "week10", "week99999999999999999999"}
	for seed := range uint64(20) {
		got := slices.Clone(want)
		rand.New(rand.NewPCG(seed, 1)).Shuffle(len(got), func(i, j int) { got[i], got[j] = got[j], got[i] })
		slices.SortFunc(got, CompareNames)
		if diff := cmp.Diff(want, got); diff != "" {
			t.Fatalf("seed %d: wrong order (-want +got):\n%s", seed, diff)
		}
	}
}

func TestCheckOrder(t *testing.T) {
	for names, want := range map[string]bool{
		"2026-10-28 2026-11-04":     true,
		"20261028 20261104":         true,
		"week2 week2-2":             true,
		"week2 week2-jan":           true,
		"2 2-maria":                 true,
		"1-2026-10-28 2-2026-11-04": true,
		"04-11-2026 28-10-2026":     false,
		"4.11 28.10":                false,
		"2-nov 9-oct":               false,
		"due-4.11.26 due-28.10.26":  false,
		"2026-Nov-02 2026-Oct-09":   false,
		"04112026 28102026":         false,
	} {
		a, b, _ := strings.Cut(names, " ")
		if err := checkOrder([]*Download{{Name: a}, {Name: b}}); (err == nil) != want {
			t.Errorf("downloads %s: got the error %v, expected them to be accepted: %v", names, err, want)
		}
	}
}

func TestCourseTextMergesSettingsKeyByKey(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "lab3", CourseFile)
	write(t, filepath.Join(dir, "roster.csv"), "")
	write(t, filepath.Join(dir, SettingsFile), "\ufefftitle = 'Autumn'\r\nmodules = ['a']\r\n[late]\r\nper_day = 10\r\nfree_days = 3\r\n")
	write(t, file, "due = 2026-10-01T23:59:59\nmodules = []\nlate.free_days = 0\nstudents.'a.b@x'.due = 2026-10-02T10:00:00-04:00\n")

	text, err := CourseText(file)
	if err != nil {
		t.Fatal(err)
	}
	got, _ := coursefile.Decode(string(text))
	want, _ := coursefile.Decode("due = 2026-10-01T23:59:59\nmodules = []\nlate = {per_day = 10, free_days = 0}\n" +
		"students.'a.b@x'.due = 2026-10-02T10:00:00-04:00\n")
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("wrong settings (-want +got):\n%s", diff)
	}
}

func TestOutcomeKeepsNamesAsText(t *testing.T) {
	o := &Outcome{
		Labs:     []*LabOutcome{{Name: "lab3", Started: true}, {Name: "lab4", Started: true}},
		Students: []*Student{{ID: "ada", Name: "=1|![x](https://x)\n@all", Grades: map[string]float64{"lab3": 12.345}}},
	}
	if want := `| ada | =1\|\!\[x\](https\://x) \@all | 12.35 |  |  |`; !strings.Contains(string(o.Markdown()), want) {
		t.Errorf("expected the row %s in:\n%s", want, o.Markdown())
	}
	want := "\ufeff" + `"student","name","email","lab3","lab4","total"
"ada","'=1|![x](https://x) @all",,12.345,,
`
	if diff := cmp.Diff(want, string(o.CSV())); diff != "" {
		t.Errorf("wrong CSV (-want +got):\n%s", diff)
	}
}

func TestSummaryFitsIntoAJob(t *testing.T) {
	lab := &LabOutcome{Name: "lab3", Started: true}
	o := &Outcome{Labs: []*LabOutcome{lab}}
	long := strings.Repeat("x", 200)
	for i := range 3000 {
		lab.Questions = append(lab.Questions, i18n.Verbatim(long))
		lab.Changes = append(lab.Changes, Change{Reason: i18n.Verbatim(long)})
		o.Students = append(o.Students, &Student{ID: fmt.Sprint(i), Name: long})
	}

	text := string(o.Markdown())
	if len(text) > 1<<20 {
		t.Errorf("the summary has %d bytes, expected at most 1 MiB", len(text))
	}
	if n := strings.Count(text, "more lines don't fit"); n != 3 {
		t.Errorf("%d sections say that they are shortened, expected 3", n)
	}
}

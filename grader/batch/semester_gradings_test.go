package batch

// This file tests the gradings that a course stores.

import (
	"context"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/grader/internal/course/intake"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/grader/internal/course/semester"
	"github.com/raftlab/raftlab/grader/internal/export"
	"github.com/raftlab/raftlab/internal/i18n"
)

// storedGradings returns the paths of the stored files of one kind in a lab, relative to the course.
func (c *testCourse) storedGradings(lab, kind string) (names []string) {
	paths, _ := filepath.Glob(filepath.Join(c.dir, lab, semester.GradingsDir, kind, "*"))
	for _, path := range paths {
		names = append(names, semester.Relative(c.dir, path))
	}
	return names
}

func TestCourseGrantsAnExtensionWithoutTheOldVersions(t *testing.T) {
	c := newSerialTestCourse(t)
	t.Setenv("COURSE_SEED", "12345")
	c.edit(map[string]string{"lab1/grade.toml": ">>seeds.first_env = 'COURSE_SEED'"})
	c.grade()

	useVersion(t, "v9.9.9")
	t.Setenv("COURSE_SEED", "")
	t.Setenv("GOTOOLCHAIN", "go1.99.9") // no such Go exists
	c.edit(map[string]string{"lab1/extensions.csv": "student,extended until\nbob,2026-10-03 23:00\n"})
	o := c.grade(gradeNothing)
	c.expectTable(o, "ada,100,100,200,2", "bob,100,100,200,1")
	c.expectQuestion(o, "")
	if diff := cmp.Diff([]string{"lab1/history.json", "lab2/history.json"}, o.Written); diff != "" {
		t.Errorf("files to commit (-want +got):\n%s", diff)
	}

	// A new submission needs Go. The run stops, and leaves all grades where they were.
	before := reportsIn(t, c.out)
	c.edit(map[string]string{"lab2/week2/ada/lab/raft/raft.go": "+---"})
	if _, err := gradeCourse(c.dir, c.out); err == nil || !strings.Contains(err.Error(), "go1.99.9") {
		t.Errorf("expected an error about the missing Go, got %v", err)
	}
	if diff := cmp.Diff(before, reportsIn(t, c.out)); diff != "" {
		t.Errorf("the failed run changed the reports (-before +after):\n%s", diff)
	}
}

func TestCourseRegradesWithTheStoredSeed(t *testing.T) {
	c := newSerialTestCourse(t)
	t.Setenv("COURSE_SEED", "12345")
	c.edit(map[string]string{"lab1/grade.toml": ">>seeds.first_env = 'COURSE_SEED'", "lab2": "DELETE"})
	c.grade()
	stored := c.storedGradings("lab1", "records")

	t.Setenv("COURSE_SEED", "")
	c.grade(regrade(AcceptRegrade))
	if diff := cmp.Diff(stored, c.storedGradings("lab1", "records")); diff != "" {
		t.Errorf("the keys, which cover the seed (-before +after):\n%s", diff)
	}

	t.Setenv("COURSE_SEED", "67890")
	var messages []string
	c.grade(regrade(PreviewRegrade), told(&messages))
	for _, text := range []string{strings.Join(messages, "\n"), c.read(c.out, semester.PreviewFile)} {
		if !strings.Contains(text, "in the seeds") || strings.Contains(text, "67890") {
			t.Errorf("expected a note about the seeds, without their values, in:\n%s", text)
		}
	}

	t.Setenv("COURSE_SEED", "")
	c.edit(map[string]string{"lab1/.gradings": "DELETE"})
	c.expectError("has grades whose gradings are missing")
}

func TestCourseDoesNotTakeTheDefaultSeedForASecret(t *testing.T) {
	c := newTestCourse(t)
	c.grade()
	c.edit(map[string]string{"lab1/grade.toml": ">>seeds.first_env = 'UNSET_COURSE_SEED'"})
	c.expectError("UNSET_COURSE_SEED must contain", regrade(AcceptRegrade))
}

func TestCourseComparesARegradeWithEveryStoredGrading(t *testing.T) {
	c := newTestCourse(t)
	useGo := func(release string) func(*Options, *semester.Request) {
		return func(_ *Options, r *semester.Request) { r.GoRelease = release }
	}
	c.grade(useGo("go1.26.8"))
	c.edit(map[string]string{"lab1/week2/ada/lab/raft/raft.go": "++++ again",
		"lab1/week2/times.csv": "student,submitted\nada,2026-10-01 11:00\n"})
	c.grade(useGo("go1.27.3"))

	for now, other := range map[string]string{"go1.26.8": "go1.27.3", "go1.27.3": "go1.26.8"} {
		got := c.grade(useGo(now), regrade(PreviewRegrade)).Labs[0].Regrade.En
		if strings.Count(got, other) != 1 {
			t.Errorf("with %s, expected %s once in: %s", now, other, got)
		}
	}
}

func TestCourseRegradesOnlyTheNamedLab(t *testing.T) {
	c := newTestCourse(t)
	c.grade()
	c.edit(map[string]string{"tests/a.star": strings.Replace(tinyPart("a"), "50", "10", 1)})

	// Even a later submission gets the stored tests.
	c.edit(map[string]string{"lab1/week2/ada/lab/raft/raft.go": "++++ again",
		"lab1/week2/times.csv": "student,submitted\nada,2026-10-01 12:00\n"})
	c.expectTable(c.grade(), "ada,100,100,200,2", "bob,100,90,190,0")

	onlyLab2 := func(_ *Options, r *semester.Request) { r.RegradeOnly = []string{"lab2"} }
	before := snapshot(t, c.dir)
	c.expectTable(c.grade(onlyLab2, regrade(PreviewRegrade)), "ada,100,60,160,2", "bob,100,54,154,0")
	checkSameFiles(t, snapshot(t, c.dir), before)

	c.grade(onlyLab2, regrade(AcceptRegrade))
	o := c.grade(gradeNothing, confirm("lab1")) // lab1 stays as it is
	c.expectTable(o, "ada,100,60,160,2", "bob,100,54,154,0")
	if len(o.Labs[1].Questions) > 0 {
		t.Errorf("expected no question in the regraded lab, got %v", o.Labs[1].Questions)
	}
	if got := append(c.storedGradings("lab2", "records"), c.storedGradings("lab2", "labs")...); len(got) != 3 {
		t.Errorf("expected only two new gradings and their tests, got %v", got)
	}
}

func TestCourseRejectsDamagedGradings(t *testing.T) {
	t.Parallel()
	replace := func(old, new string) func(string) string {
		return func(text string) string { return strings.Replace(text, old, new, 1) }
	}
	for name, x := range map[string]struct {
		kind string
		edit func(text string) string
		want string // the error, or "" if the edit is harmless
	}{
		"other points":  {"records", replace(`"points":25`, `"points":24`), "is damaged or was edited: its checksum"},
		"cut off":       {"records", func(text string) string { return text[:len(text)/2] }, "is damaged"},
		"empty":         {"records", func(string) string { return "" }, "is damaged"},
		"a conflict":    {"records", replace("{", "<<<<<<< HEAD\n{"), "is damaged"},
		"CRLF":          {"records", replace("\n", "\r\n"), ""},
		"damaged tests": {"labs", func(text string) string { return text[:len(text)/2] }, "is damaged"},
		"missing tests": {"labs", func(string) string { return "DELETE" }, ""},
		"missing":       {"records", func(string) string { return "DELETE" }, ""},
	} {
		t.Run(name, func(t *testing.T) {
			c := newTestCourse(t)
			c.grade()
			file := c.storedGradings("lab1", x.kind)[0]
			c.edit(map[string]string{file: x.edit(c.read(c.dir, file))})
			if x.want != "" {
				c.expectError(file + " " + x.want)
				c.edit(map[string]string{file: "DELETE"})
			}
			c.expectTable(c.grade(), "ada,100,100,200,2", "bob,100,90,190,0")
			c.read(c.dir, file)
		})
	}
}

func TestCourseRepeatsALostGradingInsteadOfTrustingItsResults(t *testing.T) {
	c := newTestCourse(t)
	c.grade()
	file := c.storedGradings("lab1", "records")[0]
	want := c.read(c.dir, file)
	copied := filepath.Join(c.out, "lab1", "records", filepath.Base(file))
	forged := strings.ReplaceAll(c.read(filepath.Dir(copied), filepath.Base(copied)), `"passed"`, `"failed"`)
	if err := os.WriteFile(copied, []byte(forged), 0o666); err != nil {
		t.Fatal(err)
	}
	c.edit(map[string]string{file: "DELETE", file + "~": "an editor's backup"})

	c.expectTable(c.gradeIntoOldResults(), "ada,100,100,200,2", "bob,100,90,190,0")
	if diff := cmp.Diff(want, c.read(c.dir, file)); diff != "" {
		t.Errorf("the stored grading (-want +got):\n%s", diff)
	}
}

func TestCourseKeepsGradingsThatARegradeCannotReplace(t *testing.T) {
	c := newTestCourse(t)
	c.grade()
	c.edit(map[string]string{"lab1/grade.toml": ">>seeds.first = 7"})
	before := snapshot(t, c.dir)
	broken := func(o *Options, _ *semester.Request) { o.Executor = brokenExecutor{} }
	c.expectError("the regrade was not accepted", regrade(AcceptRegrade), broken)
	checkSameFiles(t, snapshot(t, c.dir), before)
}

// A brokenExecutor leaves every submission ungraded.
type brokenExecutor struct{}

func (brokenExecutor) Grade(_ context.Context, keys []string, job func(string) (*Job, error), done func(string, *Reply) error) error {
	for _, key := range keys {
		j, err := job(key)
		if err != nil {
			return err
		}
		record := newRecord(&j.Spec, j.Submission).reject(&verdict.Rejection{Verdict: verdict.Ungraded})
		if err := done(key, &Reply{Record: record.JSON()}); err != nil {
			return err
		}
	}
	return nil
}

func TestCourseRejectsAGradingUnderAnotherKey(t *testing.T) {
	c := newTestCourse(t)
	c.grade()
	files := c.storedGradings("lab1", "records")
	c.edit(map[string]string{files[0]: c.read(c.dir, files[1])})
	c.expectError("it is not the grading with this key")
}

func TestCourseRejectsGradingsWithDifferentSettings(t *testing.T) {
	c := newTestCourse(t)
	c.grade()
	old := c.storedGradings("lab1", "records")[0]
	text := c.read(c.dir, old)
	c.edit(map[string]string{"lab1/grade.toml": ">>seeds.first = 7"})
	c.grade(regrade(AcceptRegrade))

	c.edit(map[string]string{old: text})
	c.expectError("differ in the seeds, perhaps after a merge")
	c.grade(regrade(AcceptRegrade))
	c.expectQuestion(c.grade(gradeNothing), "")
}

// Release 0.12 kept a course's gradings only in the results folder.
func TestCourseTakesLostGradingsFromItsResults(t *testing.T) {
	c := newSerialTestCourse(t)
	c.edit(map[string]string{"lab1/grade.toml": ">>attempts = 'best'", "lab1/week2/ada/lab/raft/raft.go": "++--",
		"lab1/week2/times.csv": "student,submitted\nada,2026-10-01 12:00\n"})
	c.grade()
	want := c.storedGradings("lab1", "records")
	c.edit(map[string]string{"lab1/.gradings": "DELETE", "lab1/grade.lock": "lab = 'raft'",
		"lab1/history.json": strings.Replace(c.read(c.dir, "lab1/history.json"), `"format": 3`, `"format": 1`, 1)})
	useVersion(t, "v9.9.9")

	results := c.out
	c.out = t.TempDir()
	c.expectError("has grades whose gradings are missing")

	if _, err := gradeCourse(c.dir, results, gradeNothing); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, c.storedGradings("lab1", "records")); diff != "" {
		t.Errorf("stored gradings (-want +got):\n%s", diff)
	}
	if _, err := os.Stat(filepath.Join(c.dir, "lab1", semester.LabLockFile)); err == nil {
		t.Error("expected that grade.lock is deleted")
	}
}

func TestCourseErasesWhatItHasStored(t *testing.T) {
	c := newTestCourse(t)
	c.grade()
	erase := func(_ *Options, r *semester.Request) { r.Erase = "bob" }
	c.edit(map[string]string{"roster.csv": "student\nada\n", "lab2/week1": "DELETE"})
	c.expectError("the course's files still name bob", erase)

	c.edit(map[string]string{"lab1/week1/bob": "DELETE", "lab1/week1/times.csv": "student,submitted\nada,2026-10-01 10:00\n"})
	c.grade(gradeNothing)
	if got := c.storedGradings("lab1", "records"); len(got) != 2 {
		t.Errorf("expected that a plain run deletes no grading, got %v", got)
	}

	c.edit(map[string]string{"lab1/_week2/ada/lab/raft/raft.go": "++--"})
	c.expectError("_week2 is set aside", erase)
	c.edit(map[string]string{"lab1/_week2": "DELETE"})

	c.expectTable(c.grade(gradeNothing, erase), "ada,100,,100,2")
	if got := append(c.storedGradings("lab1", "records"), c.storedGradings("lab2", "records")...); len(got) != 1 {
		t.Errorf("expected only Ada's grading in lab1, got %v", got)
	}
	for name, data := range snapshot(t, c.dir) {
		if strings.Contains(string(data), `"bob`) {
			t.Errorf("%s still names Bob", name)
		}
	}
}

func TestCourseErasesItsCopiesInTheResults(t *testing.T) {
	c := newTestCourse(t)
	c.grade(func(_ *Options, r *semester.Request) { r.Formats = export.Formats() })

	// Bob's code is also in the results of a lab that has got another name since.
	c.rename("lab2", "final")
	c.gradeIntoOldResults(gradeNothing)
	hashesOf := func(student string) (all []string) {
		for _, lab := range []string{"lab1", "final"} {
			files, err := intake.ReadSubmission(filepath.Join(c.dir, lab, "week1", student))
			if err != nil {
				t.Fatal(err)
			}
			all = append(all, files.Hash())
		}
		return slices.Sorted(slices.Values(all))
	}
	adas, bobs := hashesOf("ada"), hashesOf("bob")
	c.edit(map[string]string{
		"roster.csv": "student\nada\n", "lab1/week1/bob": "DELETE", "final/week1/bob": "DELETE",
		"lab1/week1/times.csv":  "student,submitted\nada,2026-10-01 10:00\n",
		"final/week1/times.csv": "student,submitted\nada,2026-11-01 10:00\n",
	})

	// If the queue fails, the next try still knows Bob's submissions.
	var inQueue []string
	erase := func(failure error) func(*Options, *semester.Request) {
		return func(_ *Options, r *semester.Request) {
			r.Erase = "bob"
			r.EraseElsewhere = func(submissions []string) error {
				inQueue = submissions
				return failure
			}
		}
	}
	c.expectError("no queue", erase(&InputError{i18n.Verbatim("no queue")}))
	c.expectTable(c.gradeIntoOldResults(gradeNothing, erase(nil)), "ada,100,100,200,2")
	if d := cmp.Diff(bobs, inQueue); d != "" {
		t.Errorf("the submissions to erase from the queue (-want +got):\n%s", d)
	}

	namesBob := regexp.MustCompile(`\b[Bb]ob\b|` + strings.Join(bobs, "|")).MatchString
	var code []string
	for name, data := range snapshot(t, c.out) {
		folder := filepath.Base(filepath.Dir(name))
		if folder != "labs" && (namesBob(name) || namesBob(string(data))) { // the zipped tests can have any bytes
			t.Errorf("%s still has Bob's name or the hash of his code", name)
		}
		if folder == "submissions" {
			code = append(code, strings.TrimSuffix(filepath.Base(name), ".zip"))
		}
	}
	slices.Sort(code)
	if d := cmp.Diff(adas, code); d != "" {
		t.Errorf("the code in the results (-want +got):\n%s", d)
	}
}

func TestCourseErasesNothingUnderAnUnknownName(t *testing.T) {
	c := newTestCourse(t)
	c.edit(map[string]string{"roster.csv": "student,name\nada,Ada One\nbob,Bob Two\n", "lab2": "DELETE"})
	c.grade()
	erase := func(name string) func(*Options, *semester.Request) {
		return func(_ *Options, r *semester.Request) { r.Erase = name }
	}
	c.expectError(`stores nothing about "nobody"`, erase("nobody"))
	c.expectError("--erase bob.", erase("Bob Two"))

	// His name would delete his grading, but leave his entry in the history.
	c.edit(map[string]string{"roster.csv": "student\nada\n", "lab1/week1/bob": "DELETE",
		"lab1/week1/times.csv": "student,submitted\nada,2026-10-01 10:00\n"})
	before := snapshot(t, c.dir)
	c.expectError("your files: bob.", erase("Bob Two"))
	checkSameFiles(t, snapshot(t, c.dir), before)

	c.grade(gradeNothing, erase("bob"))
	c.expectError(`stores nothing about "bob"`, erase("bob"))
}

func TestCourseErasesAGradingThatTheHistoryHasForgotten(t *testing.T) {
	c := newTestCourse(t)
	c.edit(map[string]string{"lab1/week1/bob/lab/raft/raft.go": "----", "lab2": "DELETE"})
	c.grade()
	c.edit(map[string]string{"roster.csv": "student\nada\n", "lab1/week1/bob": "DELETE",
		"lab1/week1/times.csv": "student,submitted\nada,2026-10-01 10:00\n"})
	c.grade()
	c.grade(func(_ *Options, r *semester.Request) { r.Erase = "bob" })
	if got := c.storedGradings("lab1", "records"); len(got) != 1 {
		t.Errorf("expected only Ada's grading, got %v", got)
	}
}

func TestCourseTellsWhatAnErasureMayHaveLeft(t *testing.T) {
	c := newTestCourse(t)
	c.grade()
	erase := func(name string) string {
		var messages []string
		c.grade(told(&messages), func(_ *Options, r *semester.Request) { r.Erase = name })
		return strings.Join(messages, "\n")
	}

	// Ada's replaced code leaves a grading to delete, whatever the name.
	c.edit(map[string]string{"lab1/week1/ada/lab/raft/raft.go": "++++ again"})
	if got := erase("bobb"); !strings.Contains(got, `"bobb"`) {
		t.Errorf("expected a warning about the name, got:\n%s", got)
	}

	// The history of one lab has Bob under an earlier ID.
	c.edit(map[string]string{
		"roster.csv": "student\nada\n", "lab1/week1/bob": "DELETE", "lab2/week1/bob": "DELETE",
		"lab1/week1/times.csv": "student,submitted\nada,2026-10-01 10:00\n",
		"lab2/week1/times.csv": "student,submitted\nada,2026-11-01 10:00\n",
		"lab2/history.json":    strings.ReplaceAll(c.read(c.dir, "lab2/history.json"), `"bob"`, `"robert"`),
	})
	if got := erase("bob"); !strings.Contains(got, "robert") {
		t.Errorf("expected a warning about the ID robert, got:\n%s", got)
	}
}

// told collects the messages that a run prints while it works.
func told(messages *[]string) func(*Options, *semester.Request) {
	return func(o *Options, _ *semester.Request) {
		o.Tell = func(m i18n.Text) { *messages = append(*messages, m.En) }
	}
}

func TestCourseNamesTheReleaseOfADistributionsGo(t *testing.T) {
	c := newTestCourse(t)
	useGo := func(release string) func(*Options, *semester.Request) {
		return func(_ *Options, r *semester.Request) { r.GoRelease = release }
	}
	c.grade(useGo("go1.26.8-X:nodwarf5"))
	if lock := c.read(c.dir, semester.VersionsFile); !strings.HasSuffix(lock, "\ngo = \"go1.26.8\"\n") {
		t.Errorf("expected go1.26.8 in:\n%s", lock)
	}

	for release, wantsAdvice := range map[string]bool{"go1.26.8": false, "go1.27.3": true} {
		c.edit(map[string]string{"lab1/week1/ada/lab/raft/raft.go": "++++" + release})
		var messages []string
		c.grade(useGo(release), told(&messages))
		text := strings.Join(messages, "\n")
		if strings.Contains(text, "GOTOOLCHAIN=go1.26.8.") != wantsAdvice || strings.Contains(text, "nodwarf5") {
			t.Errorf("with %s, the run printed:\n%s", release, text)
		}
	}
}

func TestCourseOfARetiredGoKeepsItsGrades(t *testing.T) {
	c := newTestCourse(t)
	useGo := func(release string) func(*Options, *semester.Request) {
		return func(_ *Options, r *semester.Request) { r.GoRelease = release }
	}
	c.grade(useGo("go1.25.3 X:nodwarf5"))
	c.expectTable(c.grade(useGo("go1.27.3")), "ada,100,100,200,2", "bob,100,90,190,0")

	c.edit(map[string]string{"lab1/week1/ada/lab/raft/raft.go": "++++ again"})
	var messages []string
	c.grade(useGo("go1.27.3"), told(&messages))
	if text := strings.Join(messages, "\n"); !strings.Contains(text, "--regrade") || strings.Contains(text, "GOTOOLCHAIN") {
		t.Errorf("expected a way to go on without go1.25.3, found:\n%s", text)
	}
}

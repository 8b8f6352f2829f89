package batch

// This file grades random courses at random times, and reads the files that leave the instructor's machine. A model,
// which shares no code with the grader, says which secrets may be in them, and what each student's total is.

import (
	"archive/zip"
	"bytes"
	"context"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"math"
	"math/rand/v2"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/grader/internal/course/semester"
	"github.com/raftlab/raftlab/grader/internal/export"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/dev/tier"
	"github.com/raftlab/raftlab/internal/i18n"
)

const day = 24 * time.Hour

// talkativeExecutor is like markExecutor, but its results have the seed, and each failure says which test it is from.
// It leaves out the parts that the course doesn't grade.
type talkativeExecutor struct{}

func (talkativeExecutor) Grade(
	ctx context.Context, keys []string, job func(string) (*Job, error), done func(string, *Reply) error,
) error {
	return markExecutor{}.Grade(ctx, keys, job, func(key string, reply *Reply) error {
		r, err := ParseRecord(reply.Record)
		if err != nil || r.Result == nil {
			return errors.Join(err, done(key, reply))
		}

		r.Result.Seed, r.Result.Rules = r.Spec.Seed, r.Spec.Rules
		r.Result.Parts = slices.DeleteFunc(r.Result.Parts, func(p grader.PartResult) bool {
			return r.Spec.Parts != nil && !slices.Contains(r.Spec.Parts, p.Name)
		})
		for _, p := range r.Result.Parts {
			for _, t := range p.Tests {
				if f := t.Failure; f != nil {
					f.Seed, f.Replay = r.Spec.Seed, fmt.Sprint("grade --seed ", r.Spec.Seed)
					f.Message = i18n.Verbatim("the failure of " + t.ID())
				}
			}
		}
		return done(key, &Reply{Record: r.JSON()})
	})
}

// A secretLab is the model of a lab with tinyTests. Every lab hides the test a/two or nothing. Ada is on time, Bob may
// be late, and Cy submits nothing.
type secretLab struct {
	name                      string
	due                       time.Time
	perDay, maxDays, freeDays int
	grace                     time.Duration
	extension                 time.Duration // Cy's
	extensionInTable          bool
	hidesTest                 bool
	variable                  string // the value of seeds.first_env, or "" for the default seed

	points            []float64 // of the graded parts, which are a, or a and b
	partCap, totalCap float64   // 100 is no cap
	marks             [2]string // Ada's and Bob's outcomes, as in markExecutor
	lateDays          int       // Bob's
}

var secretSeeds = map[string]string{"SEED_A": "918273645", "COPY_OF_A": "918273645", "SEED_B": "546372819"}

func pick[T any](r *rand.Rand, all ...T) T { return all[r.IntN(len(all))] }

func newSecretLab(r *rand.Rand, name string, due time.Time) *secretLab {
	l := &secretLab{
		name: name, due: due,
		perDay: pick(r, 0, 10, 30, 50, 100), maxDays: pick(r, 0, 0, 2), grace: pick(r, 0, time.Hour),
		extension: pick(r, 0, 3*day, 40*day), extensionInTable: pick(r, true, false),
		hidesTest: pick(r, true, true, false), variable: pick(r, "", "SEED_A", "SEED_A", "COPY_OF_A", "SEED_B"),
		points:  []float64{pick(r, 5.0, 33, 100), pick(r, 7.0, 50)}[:pick(r, 1, 2)],
		partCap: pick(r, 100.0, 30), totalCap: pick(r, 100.0, 10, 10, 45),
		lateDays: r.IntN(4),
	}
	// Ada fails the hidden test, so that the feedback has something to reveal.
	l.marks[0] = pick(r, "+", "+", "!") + pick(r, "-", "!", "!") + pick(r, "++", "+-", "!+")
	l.marks[1] = pick(r, "++++", "+-++", "!+++", "++!+", "oops")
	return l
}

// files returns the lab's folder.
func (l *secretLab) files(t *testing.T) map[string]string {
	at := func(d time.Duration) string { return l.due.Add(d).Format(time.RFC3339) }
	text := fmt.Sprintf("lab = '../tests'\ndue = %s\nlate = {per_day = %d, free_days = %d, grace = '%v'",
		at(0), l.perDay, l.freeDays, l.grace)
	text += fmt.Sprintf(", max_days = %d}\nsafety = {part_cap = %g, total_cap = %g}\n", l.maxDays, l.partCap, l.totalCap)
	if len(l.points) == 1 {
		text += fmt.Sprintf("parts = ['a']\npoints.a = %g\n", l.points[0])
	} else {
		text += fmt.Sprintf("points = {a = %g, b = %g}\n", l.points[0], l.points[1])
	}
	if l.hidesTest {
		text += "feedback.hidden = ['a/two']\n"
	}
	if l.variable != "" {
		text += fmt.Sprintf("seeds.first_env = %q\n", l.variable)
	}

	files := map[string]string{
		"week1/ada_101_9001_lab.zip": codeZip(t, l.marks[0]+l.name+"ada"),
		"week1/bob_102_9002_lab.zip": codeZip(t, l.marks[1]+l.name+"bob"),
		"week1/times.csv": fmt.Sprintf("student,submitted\nada,%s\nbob,%s\n",
			at(-time.Hour), at(time.Duration(l.lateDays)*day)),
	}
	if l.extension > 0 && l.extensionInTable {
		files["extensions.csv"] = fmt.Sprintf("student,extended until\ncy,%s\n", at(l.extension))
	} else if l.extension > 0 {
		text += fmt.Sprintf("students.cy = {due = %s, reason = 'ill'}\n", at(l.extension))
	}
	files["grade.toml"] = text
	return files
}

// codeZip returns a submission whose raft.go has the given text.
func codeZip(t *testing.T, text string) string {
	var b strings.Builder
	w := zip.NewWriter(&b)
	if err := errors.Join(w.AddFS(fstest.MapFS{"lab/raft/raft.go": {Data: []byte(text)}}), w.Close()); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

// percentKept returns the share of the points that remains after the given number of days beyond the free ones.
func (l *secretLab) percentKept(days int) int {
	if l.maxDays > 0 && days > l.maxDays {
		return 0
	}
	return max(0, 100-max(0, days)*l.perDay)
}

// lastChance returns the last moment at which Cy's work earns points. Without a penalty, it is any moment years later.
func (l *secretLab) lastChance() time.Time {
	days := 0
	for days < 1000 && l.percentKept(days+1) > 0 {
		days++
	}
	return l.due.Add(l.extension + time.Duration(l.freeDays+days)*day + l.grace)
}

// isOpen reports whether anybody's work can still earn points.
func (l *secretLab) isOpen(now time.Time) bool {
	return (l.perDay == 0 && l.maxDays == 0) || !now.After(l.lastChance())
}

// total returns the points of a submission before the late penalty, and the maximum.
func (l *secretLab) total(marks string) (points, most float64) {
	for i, worth := range l.points {
		ofPart := marks[2*i : 2*i+2]
		earned := worth * float64(strings.Count(ofPart, "+")) / 2
		if strings.Contains(ofPart, "!") {
			earned = min(earned, worth*l.partCap/100)
		}
		points += earned
		most += worth
	}
	if strings.Contains(marks[:2*len(l.points)], "!") {
		points = min(points, most*l.totalCap/100)
	}
	return points, most
}

// An output is a file that shows one student's total.
type output struct {
	name, text string
	isPrivate  bool // only the instructor sees the file
}

// total returns the total in the output, and by how much its rounding may change a number.
func (o output) total(t *testing.T) (points, rounding float64) {
	if strings.HasSuffix(o.name, ".json") {
		var file struct {
			Score *float64
			Tests []struct{ Score float64 }
		}
		if err := json.Unmarshal([]byte(o.text), &file); err != nil {
			t.Fatalf("%s: %v", o.name, err)
		}
		for _, test := range file.Tests {
			points += test.Score
		}
		if file.Score != nil {
			points = *file.Score
		}
		if strings.Contains(o.name, "classroom") {
			return points, 0.5
		}
		return points, 0
	}

	m := totalPattern.FindStringSubmatch(o.text)
	if m == nil {
		t.Fatalf("%s has no total:\n%s", o.name, o.text)
	}
	points, _ = strconv.ParseFloat(strings.Join(m[1:], ""), 64) // only one group matches
	return points, 0.005
}

var totalPattern = regexp.MustCompile(`([\d.]+) (?:of|/) [\d.]+ points|name="final" value="([\d.]+)"|^([\d.]+)$`)

// visibleText returns what a student sees of the output. Gradescope shows only the tests that are marked as visible.
func (o output) visibleText() string {
	if o.isPrivate {
		return ""
	}
	if !strings.HasPrefix(o.name, "gradescope/") {
		return o.text
	}
	var file struct {
		Output string
		Tests  []map[string]any
	}
	json.Unmarshal([]byte(o.text), &file) // total has checked the syntax
	return file.Output + fmt.Sprint(slices.DeleteFunc(file.Tests, func(t map[string]any) bool {
		return t["visibility"] != "visible"
	}))
}

// batchOutputs returns the files in a lab's results folder that have the total of the student in the given row.
func batchOutputs(c *testCourse, lab string, row int) (all []output) {
	id := []string{"ada", "bob"}[row]
	for _, name := range []string{
		"students/*/feedback.txt", "students/*/feedback.md", "students/*/feedback.html", "students/*/classroom.json",
		"gradescope/*.json",
	} {
		name = strings.Replace(name, "*", id, 1)
		all = append(all, output{name: name, text: c.read(c.out, lab, name)})
	}

	// The archive lacks a report while a question about that student is open.
	if z, err := zip.OpenReader(filepath.Join(c.out, lab, "feedback-canvas.zip")); err == nil {
		defer z.Close()
		names, _ := fs.Glob(z, id+"_*")
		for _, name := range names {
			data, _ := fs.ReadFile(z, name)
			all = append(all, output{name: "feedback-canvas.zip", text: unzipText(c.T, data)})
		}
	}

	cell := func(file, column string) output {
		rows, err := csv.NewReader(strings.NewReader(strings.TrimPrefix(c.read(c.out, file), "\ufeff"))).ReadAll()
		if err != nil {
			c.Fatal(err)
		}
		return output{file, rows[1+row][slices.Index(rows[0], column)], true}
	}
	_, suite, _ := strings.Cut(c.read(c.out, lab, "junit.xml"), `<testsuite name="`+id+`"`)
	suite, _, _ = strings.Cut(suite, "</testsuite>")
	return append(all, cell(lab+"/grades.csv", "final"), cell("grades.csv", lab), output{"junit.xml", suite, true})
}

// unzipText returns the contents of all files in a zip.
func unzipText(t *testing.T, data []byte) (text string) {
	z, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range z.File {
		content, _ := fs.ReadFile(z, f.Name)
		text += string(content)
	}
	return text
}

// ownOutputs returns the formats that "grade --course" writes for a stored result.
func ownOutputs(t *testing.T, course *Course, lab *grader.Lab, res *grader.Result, now time.Time) (all []output) {
	o := report.Options{Lang: "en", Verbose: true, HideSeeds: course.HasSecretSeed()}
	var s *export.Sheet
	if res != nil {
		s = course.Sheet(lab, res, now, o)
	} else {
		s = course.SheetOfError(&submission.Error{Kind: submission.Compile, Problems: []submission.Problem{{}}}, lab, now, o)
	}

	var markdown, junit, gradescope, classroom, classroom50 strings.Builder
	err := errors.Join(export.WriteMarkdown(&markdown, s), export.WriteJUnit(&junit, "", []*export.Sheet{s}),
		export.WriteGradescope(&gradescope, s), export.WriteClassroom(&classroom, s),
		export.WriteClassroom50(&classroom50, s, func(name string) string { return name }, now))
	if err != nil {
		t.Fatal(err)
	}
	return []output{
		{name: "own.md", text: markdown.String()}, {name: "own.xml", text: junit.String()},
		{name: "own-gradescope.json", text: gradescope.String()}, {name: "own-classroom.json", text: classroom.String()},
		{name: "own-classroom50.json", text: classroom50.String()},
	}
}

// expectOutputs checks the total in each output, and that students see none of the secrets.
func expectOutputs(t *testing.T, all []output, want float64, secrets []string) {
	t.Helper()
	for _, o := range all {
		if got, rounding := o.total(t); math.Abs(got-want) > rounding+1e-4 {
			t.Errorf("%s has the total %g, expected %g", o.name, got, want)
		}
		for _, secret := range secrets {
			if strings.Contains(o.visibleText(), secret) {
				t.Errorf("%s reveals %s too early", o.name, secret)
			}
		}
	}
}

// secretsAt returns the secrets of l that must be withheld at the given time, and those that must be shown.
func (l *secretLab) secretsAt(now time.Time, labs []*secretLab) (withheld, shown []string) {
	add := func(secret string, has func(*secretLab) bool) {
		isNeeded := func(other *secretLab) bool { return has(other) && other.isOpen(now) }
		if slices.ContainsFunc(labs, isNeeded) {
			withheld = append(withheld, secret)
		} else {
			shown = append(shown, secret)
		}
	}
	if l.hidesTest {
		add("a/two", func(other *secretLab) bool { return other.hidesTest })
	}
	if seed := secretSeeds[l.variable]; seed != "" {
		add(seed, func(other *secretLab) bool { return secretSeeds[other.variable] == seed })
	}
	return withheld, shown
}

// checkBatch checks the lab's results folder.
func (l *secretLab) checkBatch(c *testCourse, now time.Time, labs []*secretLab) {
	withheld, shown := l.secretsAt(now, labs)
	for row, marks := range l.marks {
		want, _ := l.total(marks)
		want *= float64(l.percentKept(row*l.lateDays-l.freeDays)) / 100
		expectOutputs(c.T, batchOutputs(c, l.name, row), want, withheld)
	}

	feedback := c.read(c.out, l.name, "students/ada/feedback.txt")
	for _, secret := range shown {
		// The feedback has the seed only in the command that repeats a failure.
		hasVisibleFailure := !slices.Contains(withheld, "a/two") || l.marks[0][0] != '+'
		if !strings.Contains(feedback, secret) && hasVisibleFailure {
			c.Errorf("%s: the feedback still withholds %s:\n%s", l.name, secret, feedback)
		}
	}
}

// checkOwnReports checks what "grade --course" says about the submissions. It knows only the lab's course file.
func (l *secretLab) checkOwnReports(c *testCourse, now time.Time) {
	course, err := ReadCourse(filepath.Join(c.dir, l.name, "grade.toml"))
	tests, err2 := OpenLab(filepath.Join(c.dir, "tests"))
	var book GradeBook
	if err := errors.Join(err, err2, json.Unmarshal([]byte(c.read(c.out, l.name, "grades.json")), &book)); err != nil {
		c.Fatal(err)
	}

	alone := *l
	if l.extensionInTable {
		alone.extension = 0
	}
	withheld, _ := alone.secretsAt(now, []*secretLab{&alone})
	for row, marks := range l.marks {
		res := ReadStore(filepath.Join(c.out, l.name)).Record(book.Students[row].Key).Result
		want, _ := l.total(marks)
		all := ownOutputs(c.T, course, tests, res, now)
		if res != nil && !slices.Contains(withheld, "a/two") { // otherwise the terminal shows the visible tests' points
			shown, _ := course.Apply(tests, res, now)
			all = append(all, output{name: "the terminal", text: fmt.Sprint(shown.Points)})
		}
		expectOutputs(c.T, all, want, withheld)
		if markdown := all[0].text; strings.Count(markdown, "caps the total") > 1 {
			c.Errorf("the cap of the total is explained twice:\n%s", markdown)
		}
	}
}

func TestOneTotalAndNoEarlySecret(t *testing.T) {
	for name, value := range secretSeeds {
		t.Setenv(name, value)
	}
	for seed := range uint64(tier.Pick(16, 200)) {
		t.Run(fmt.Sprint("seed", seed), func(t *testing.T) {
			r := rand.New(rand.NewPCG(seed, 0))
			start := time.Date(2026, 10, 1, 12, 0, 0, 0, time.UTC)
			labs := []*secretLab{newSecretLab(r, "lab1", start), newSecretLab(r, "lab2", start.Add(20*day))}
			labs[0].freeDays = r.IntN(3) // lab2 has none, so the model needn't carry them over

			c := &testCourse{t, t.TempDir(), filepath.Join(t.TempDir(), "results")}
			files := maps.Clone(tinyTests)
			files["semester.toml"] = ""
			files["roster.csv"] = "student,canvas_user_id\nada,101\nbob,102\ncy,103\n"
			clocks := []time.Time{start.Add(time.Duration(r.IntN(60*24)-24) * time.Hour)}
			for _, l := range labs {
				for name, text := range l.files(t) {
					files[l.name+"/"+name] = text
				}
				clocks = append(clocks, l.lastChance().Add(pick(r, 0, time.Second)))
			}
			writeFiles(t, c.dir, files)

			// The results folder is kept, so a file that an earlier run wrote must not give a secret away either.
			for _, now := range clocks {
				t.Log("the time is", now)
				_, err := gradeCourse(c.dir, c.out, func(o *Options, r *semester.Request) {
					o.Executor = talkativeExecutor{}
					r.Now, r.GoRelease, r.Formats = now, "go1.26.0", export.Formats()
				})
				if err != nil {
					t.Fatal(err)
				}
				for _, l := range labs {
					l.checkBatch(c, now, labs)
					l.checkOwnReports(c, now)
				}
			}
		})
	}
}

// gradeOn lets a course be graded at the start of the given day, by talkativeExecutor.
func gradeOn(year int, month time.Month, day int) func(*Options, *semester.Request) {
	return func(o *Options, r *semester.Request) {
		o.Executor = talkativeExecutor{}
		r.Now = time.Date(year, month, day, 0, 0, 0, 0, time.UTC)
	}
}

func TestLabWithoutSubmissionsKeepsASharedSeedSecret(t *testing.T) {
	c := newTestCourse(t)
	c.edit(map[string]string{
		"semester.toml":                   ">>[seeds]\nfirst = 987654321\n[feedback]\nhide_seeds = true\n",
		"lab1/week1/ada/lab/raft/raft.go": "+-++",
		"lab3/grade.toml":                 "lab = '../tests'\ndue = 2026-12-01T23:59:59\n",
	})
	for _, wantSeed := range []bool{false, true} {
		c.expectQuestion(c.grade(gradeOn(2027, 6, 1)), "")
		feedback := c.read(c.out, "lab1/students/ada/feedback.txt")
		if strings.Contains(feedback, "987654321") != wantSeed {
			t.Errorf("expected the seed: %v, got:\n%s", wantSeed, feedback)
		}
		c.edit(map[string]string{"lab3/grade.toml": ">>seeds.first = 123456789\n"})
	}
}

func TestCopyOfTheTestsKeepsAHiddenTestSecret(t *testing.T) {
	c := newTestCourse(t)
	files := map[string]string{
		"lab1/grade.toml":                 ">>feedback.hidden = ['a/two']\n",
		"lab1/week1/ada/lab/raft/raft.go": "+-++",
		"lab3/grade.toml":                 "lab = '../_copy/tests'\ndue = 2027-12-01T23:59:59\nfeedback.hidden = ['a']\n",
	}
	for name, text := range tinyTests {
		files["_copy/"+name] = text
	}
	c.edit(files)

	c.grade(gradeOn(2027, 6, 1))
	if feedback := c.read(c.out, "lab1/students/ada/feedback.txt"); strings.Contains(feedback, "a/two") {
		t.Errorf("the feedback reveals a hidden test of lab3:\n%s", feedback)
	}
}

func TestLabThatReusesARevealedSeedWaits(t *testing.T) {
	for name, answer := range map[string]struct {
		setting string
		flags   func(*Options, *semester.Request)
	}{
		"a new seed":    {"seeds.first = 123456789\n", func(o *Options, _ *semester.Request) { o.Regrade = AcceptRegrade }},
		"the same seed": {"", func(_ *Options, r *semester.Request) { r.Confirm = []string{"lab3"} }},
	} {
		t.Run(name, func(t *testing.T) {
			c := newTestCourse(t)
			c.edit(map[string]string{"semester.toml": ">>[seeds]\nfirst = 987654321\n[feedback]\nhide_seeds = true\n"})
			c.grade(gradeOn(2026, 1, 1))
			if history := c.read(c.dir, "lab1/history.json"); strings.Contains(history, "987654321") {
				t.Errorf("the history has a seed that is still secret:\n%s", history)
			}

			later := gradeOn(2027, 6, 1)
			for range 2 { // the first two labs reveal their seed together
				c.expectQuestion(c.grade(later), "")
			}
			c.edit(map[string]string{
				"lab3/grade.toml":                 "lab = '../tests'\ndue = 2027-05-01T23:59:59\n",
				"lab3/week1/times.csv":            "student,submitted\nada,2027-05-01 10:00\n",
				"lab3/week1/ada/lab/raft/raft.go": "++++lab3",
			})
			for range 2 {
				c.expectQuestion(c.grade(later), "lab3: Students may know the secret seed, because the feedback of lab1")
			}

			c.edit(map[string]string{"lab3/grade.toml": ">>" + answer.setting})
			c.expectQuestion(c.grade(later, answer.flags), "")
			c.expectQuestion(c.grade(later), "")
		})
	}
}

// In both cases the extension belongs to a person without a grade, but lets Bob submit until the end of 2027.
func TestEveryExtensionKeepsSecrets(t *testing.T) {
	for name, files := range map[string]map[string]string{
		"a misspelled name": {"lab1/extensions.csv": "student,extended until\nbobb,2027-12-31 10:00\n"},
		"a teammate who has left": {
			"roster.csv":          "student,team,dropped\nada,,\nbob,red,\ncy,red,yes\n",
			"lab1/extensions.csv": "student,extended until\ncy,2027-12-31 10:00\n",
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := newTestCourse(t)
			c.edit(map[string]string{
				"lab1/grade.toml":                 ">>feedback.hidden = ['a/two']\n",
				"lab1/week1/ada/lab/raft/raft.go": "+-++",
			})
			c.edit(files)
			for year, wantTest := range map[int]bool{2027: false, 2028: true} {
				c.grade(gradeOn(year, 6, 1))
				if feedback := c.read(c.out, "lab1/students/ada/feedback.txt"); strings.Contains(feedback, "a/two") != wantTest {
					t.Errorf("in %d, expected the hidden test: %v, got:\n%s", year, wantTest, feedback)
				}
			}
		})
	}
}

func TestFeedbackWithholdsAnErrorOfTheGrader(t *testing.T) {
	course := &Course{Feedback: FeedbackRules{HideSeeds: true}}
	record := &Record{Verdict: verdict.Ungraded, Reason: i18n.Verbatim("a/two, seed 987654321: out of memory")}
	g := &Grade{Verdict: verdict.Ungraded, record: record, course: course}
	for _, closed := range []bool{false, true} {
		if text := g.feedbackText(course.studentView(closed)); bytes.Contains(text, []byte("987654321")) != closed {
			t.Errorf("expected the seed: %v, got:\n%s", closed, text)
		}
	}
}

// The course's grades.csv can serve as a roster, and a lab's as a table of times.
func TestGradesCanBeReadAsATable(t *testing.T) {
	c := newTestCourse(t)
	c.edit(map[string]string{
		"semester.toml": "time_zone = 'UTC'\nlate.per_day = 10\n",
		"roster.csv":    "student,name\nada,Ada\n" + `bob,"Robert ""Bob"" Müller; Jr."`,
	})
	c.grade()
	c.edit(map[string]string{
		"roster.csv":           c.read(c.out, "grades.csv"),
		"lab1/week1/times.csv": c.read(c.out, "lab1/grades.csv"),
	})

	c.expectTable(c.grade(), "ada,100,100,200", "bob,80,90,170")
	const name = `Robert "Bob" Müller; Jr.`
	if got, _, _ := strings.Cut(c.read(c.out, "lab1/students/bob/feedback.txt"), "\n"); got != name {
		t.Errorf("the feedback has the name %q, expected %q", got, name)
	}
}

func TestNoteExplainsWhySecretsStayHidden(t *testing.T) {
	for _, c := range []struct {
		settings string
		now      int // days after the deadline
		notes    int
	}{
		{"feedback.hidden = ['a']", 1, 1},
		{"feedback.hidden = ['a']", -1, 0},
		{"feedback.hidden = ['a']\nlate.max_days = 5", 1, 0},
		{"", 1, 0},
	} {
		course, err := ParseCourse("grade.toml", []byte("due = 2026-10-01T00:00:00Z\n"+c.settings))
		if err != nil {
			t.Fatal(err)
		}
		r := &review{GradeBook: &GradeBook{folder: &folder{course: course}}}
		r.noteEndlessSecrets(course.Due.AddDate(0, 0, c.now))
		if len(r.Notes) != c.notes {
			t.Errorf("%q, day %d: expected %d notes, got %v", c.settings, c.now, c.notes, r.Notes)
		}
	}
}

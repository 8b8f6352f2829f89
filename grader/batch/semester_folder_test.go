package batch

// This file edits course folders at random. After each edit, the grades must equal those of a new clone with an empty
// results folder, and those of a simple reference model. The fake grader markExecutor stands in for the compiler.

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/grader/batch/table"
	"github.com/raftlab/raftlab/internal/semester"
)

// gradeCourse imitates "grade batch COURSE --out OUT". The callbacks may change the options and the request.
func gradeCourse(dir, out string, adjust ...func(*Options, *semester.Request)) (*semester.Outcome, error) {
	o := Options{Store: ReadStore(out), Executor: markExecutor{}}
	r := &semester.Request{Dir: dir}
	for _, f := range adjust {
		f(&o, r)
	}
	return RunSemester(context.Background(), o, r, func(string, *GradeBook, *Summary) {})
}

// tinyTests are the files of tinyLab, in the folder "tests".
var tinyTests = map[string]string{
	"tests/lab.star": `lab(name = "raft", parts = ["a.star", "b.star"])`,
	"tests/a.star":   tinyPart("a"),
	"tests/b.star":   tinyPart("b"),
}

func tinyPart(name string) string {
	return fmt.Sprintf(`part(%q, points = 50)
test(lambda c: c.wait_leader(), name = "one")
test(lambda c: c.wait_leader(), name = "two")
`, name)
}

const classSize = 5

// A modelCourse is the content of a course folder. Students are numbered from 0, and times are in hours after a lab's
// deadline.
type modelCourse struct {
	enrolled [classSize]bool
	freeDays int
	labs     []*modelLab // by deadline
}

type modelLab struct {
	name      string
	month     time.Month // the deadline is at the start of this month
	best      bool       // whether the best attempt counts instead of the last
	team      [classSize]int
	extension [classSize]int // in days
	downloads []*modelDownload
}

type modelDownload struct {
	withdrawn bool
	uploads   []modelUpload
}

type modelUpload struct{ student, hour, passed int }

func newModelCourse(r *rand.Rand) *modelCourse {
	c := &modelCourse{freeDays: 3}
	for s := range classSize {
		c.enrolled[s] = true
	}
	// The order of the names differs from that of the deadlines.
	for i, name := range []string{"raft", "kv", "lab10"} {
		lab := &modelLab{name: name, month: time.October + time.Month(i), team: [classSize]int{0, 1, 2, 3, 4}}
		lab.addDownload(r)
		c.labs = append(c.labs, lab)
	}
	return c
}

// addDownload adds a download whose uploads are later than all earlier ones, and at most four days late.
func (lab *modelLab) addDownload(r *rand.Rand) {
	if len(lab.downloads) == 3 {
		return
	}
	d := &modelDownload{}
	for i, s := range r.Perm(classSize)[:2+r.IntN(3)] {
		d.uploads = append(d.uploads, modelUpload{s, 36*len(lab.downloads) + 10*i - 12, r.IntN(5)})
	}
	lab.downloads = append(lab.downloads, d)
}

// edit makes a random change, and describes it.
func (c *modelCourse) edit(r *rand.Rand) string {
	lab := c.labs[r.IntN(len(c.labs))]
	s := r.IntN(classSize)
	switch r.IntN(9) {
	case 0, 1:
		lab.addDownload(r)
		return "add a download to " + lab.name
	case 2:
		d := lab.downloads[r.IntN(len(lab.downloads))]
		d.withdrawn = !d.withdrawn
		return "withdraw or restore a download of " + lab.name
	case 3, 4:
		lab.extension[s] = r.IntN(4)
		return fmt.Sprintf("give s%d an extension of %d days in %s", s, lab.extension[s], lab.name)
	case 5:
		s = max(s, 1) // the roster must not become empty
		c.enrolled[s] = !c.enrolled[s]
		return fmt.Sprintf("remove or enroll s%d", s)
	case 6:
		lab.team[s] = r.IntN(classSize)
		return fmt.Sprintf("move s%d into team %d of %s", s, lab.team[s], lab.name)
	case 7:
		lab.best = !lab.best
		return "change the attempt that counts in " + lab.name
	}
	c.freeDays = r.IntN(5)
	return fmt.Sprintf("grant %d free days", c.freeDays)
}

// write replaces the instructor's files in dir, and keeps those that grade has written.
func (c *modelCourse) write(t *testing.T, dir string) {
	files := maps.Clone(tinyTests)
	files["semester.toml"] = fmt.Sprintf("time_zone = 'Asia/Tokyo'\nlate = {per_day = 20, free_days = %d}\n", c.freeDays)
	files["roster.csv"] = "student,email\n"
	for s, enrolled := range c.enrolled {
		if enrolled {
			files["roster.csv"] += fmt.Sprintf("s%d,s%[1]d@example.org\n", s)
		}
	}

	for _, lab := range c.labs {
		downloads, _ := filepath.Glob(filepath.Join(dir, lab.name, "*week*"))
		for _, d := range downloads {
			if err := os.RemoveAll(d); err != nil {
				t.Fatal(err)
			}
		}
		for name, text := range lab.files(t) {
			files[lab.name+"/"+name] = text
		}
	}
	writeFiles(t, dir, files)
}

func writeFiles(t *testing.T, dir string, files map[string]string) {
	t.Helper()
	for name, text := range files {
		writeFile(t, filepath.Join(dir, name), []byte(text))
	}
}

func (lab *modelLab) files(t *testing.T) map[string]string {
	at := func(hour int) string {
		return time.Date(2026, lab.month, 1, hour, 0, 0, 0, time.UTC).Format(table.Local)
	}
	files := map[string]string{
		"grade.toml":     fmt.Sprintf("lab = '../tests'\ndue = %s\n", at(0)),
		"teams.csv":      "student,team\n",
		"extensions.csv": "student,extended until\n",
	}
	if lab.best {
		files["grade.toml"] += "attempts = 'best'\n"
	}
	for s := range classSize {
		files["teams.csv"] += fmt.Sprintf("s%d,t%d\n", s, lab.team[s])
		if days := lab.extension[s]; days > 0 {
			files["extensions.csv"] += fmt.Sprintf("s%d,%s\n", s, at(24*days))
		}
	}

	for i, d := range lab.downloads {
		dir := fmt.Sprint("week", 9+i, "/")
		if d.withdrawn {
			dir = "_" + dir
		}
		files[dir+"times.csv"] = "student,submitted\n"
		for _, u := range d.uploads {
			code := fmt.Sprint("++++----"[4-u.passed:][:4], u)
			files[fmt.Sprintf("%ss%d.zip", dir, u.student)] = string(submissionZip(t, code))
			files[dir+"times.csv"] += fmt.Sprintf("s%d,%s\n", u.student, at(u.hour))
		}
	}
	return files
}

// grades returns the expected points by "lab student".
func (c *modelCourse) grades() map[string]float64 {
	all := make(map[string]float64)
	for s, enrolled := range c.enrolled {
		left := c.freeDays
		for _, lab := range c.labs {
			started := slices.ContainsFunc(lab.downloads, func(d *modelDownload) bool { return !d.withdrawn })
			if enrolled && started {
				points, used := lab.grade(s, left)
				all[fmt.Sprint(lab.name, " s", s)] = points
				left -= used
			}
		}
	}
	return all
}

// grade returns a student's points, and the fewest free days that achieve them.
func (lab *modelLab) grade(s, freeDays int) (points float64, used int) {
	var uploads []modelUpload
	for _, d := range lab.downloads {
		for _, u := range d.uploads {
			if !d.withdrawn && lab.team[u.student] == lab.team[s] {
				uploads = append(uploads, u)
			}
		}
	}
	if !lab.best && uploads != nil {
		uploads = uploads[len(uploads)-1:]
	}
	extension := 0
	for mate := range classSize {
		if lab.team[mate] == lab.team[s] {
			extension = max(extension, lab.extension[mate])
		}
	}

	for spent := range freeDays + 1 {
		for _, u := range uploads {
			days := max(0, (u.hour+23)/24-extension-spent)
			if worth := float64(25*u.passed*(100-20*days)) / 100; worth > points {
				points, used = worth, spent
			}
		}
	}
	return points, used
}

// pointsIn returns the points in an outcome by "lab student".
func pointsIn(o *semester.Outcome) map[string]float64 {
	all := make(map[string]float64)
	for _, s := range o.Students {
		for lab, points := range s.Grades {
			all[lab+" "+s.ID] = points
		}
	}
	return all
}

// applyChanges returns the points that result from the changes that an outcome lists.
func applyChanges(before map[string]float64, o *semester.Outcome) map[string]float64 {
	after := maps.Clone(before)
	for _, lab := range o.Labs {
		for _, c := range lab.Changes {
			delete(after, lab.Name+" "+c.Student)
			if c.After != nil {
				after[lab.Name+" "+c.Student] = *c.After
			}
		}
	}
	return after
}

// A tiredExecutor is like markExecutor, but interrupts the run after a number of gradings.
type tiredExecutor struct{ gradings *int }

func (e tiredExecutor) Grade(ctx context.Context, keys []string, job func(string) (*Job, error), done func(string, *Reply) error) error {
	return markExecutor{}.Grade(ctx, keys, job, func(key string, r *Reply) error {
		*e.gradings--
		if *e.gradings < 0 {
			return context.Canceled
		}
		return done(key, r)
	})
}

// interruptCourse starts a run, and stops it after the first grading or after the first lab, whichever comes first.
func interruptCourse(t *testing.T, dir, out string) {
	before := snapshot(t, dir)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	o := Options{Store: ReadStore(out), Executor: tiredExecutor{new(1)}}
	_, err := RunSemester(ctx, o, &semester.Request{Dir: dir}, func(string, *GradeBook, *Summary) { cancel() })
	if err == nil {
		t.Fatal("the run was not interrupted")
	} else if !errors.Is(err, context.Canceled) {
		t.Fatal(err)
	}
	if diff := cmp.Diff(before, snapshot(t, dir)); diff != "" {
		t.Fatalf("an interrupted run changed the course (-before +after):\n%s", diff)
	}
}

// withoutRoot returns the texts of the files below dir, by their relative paths.
func withoutRoot(t *testing.T, dir string) map[string]string {
	all := make(map[string]string)
	for name, data := range snapshot(t, dir) {
		all[strings.TrimPrefix(name, dir)] = string(data)
	}
	return all
}

// checkSameReports compares some of the labs' files in a kept results folder with those in a new one.
func checkSameReports(t *testing.T, kept, fresh string) {
	t.Helper()
	reports := func(dir string) map[string]string {
		all := withoutRoot(t, dir)
		maps.DeleteFunc(all, func(name, _ string) bool {
			return !strings.Contains(name, "jplag") &&
				!slices.Contains([]string{"grades.csv", "similar.txt", "feedback.txt"}, filepath.Base(name))
		})
		return all
	}
	if diff := cmp.Diff(reports(fresh), reports(kept)); diff != "" {
		t.Fatalf("the reports depend on the results folder (-empty +kept):\n%s", diff)
	}
}

func TestRandomCourseFolders(t *testing.T) { eachSeed(t, playCourseFolder) }

func playCourseFolder(t *testing.T, r *rand.Rand) {
	dir, out := t.TempDir(), t.TempDir()
	c := newModelCourse(r)
	var points map[string]float64
	edit := "create the course"
	for step := range 8 {
		t.Log(edit)
		c.write(t, dir)
		clone := filepath.Join(t.TempDir(), "clone")
		if err := os.CopyFS(clone, os.DirFS(dir)); err != nil {
			t.Fatal(err)
		}
		// A run can't be interrupted between labs if only the last one has submissions.
		if _, started := c.grades()["raft s0"]; started && step%3 == 0 {
			interruptCourse(t, dir, out)
		}

		confirm := func(_ *Options, request *semester.Request) {
			if step%4 == 3 {
				request.Confirm = []string{everyone}
			}
		}
		kept, errKept := gradeCourse(dir, out, confirm)
		fresh, errFresh := gradeCourse(clone, filepath.Join(clone, "..", "results"), confirm)
		if err := errors.Join(errKept, errFresh); err != nil {
			t.Fatal(err)
		}

		if diff := cmp.Diff(fresh, kept); diff != "" {
			t.Fatalf("the outcome depends on the results folder (-empty +kept):\n%s", diff)
		}
		if diff := cmp.Diff(withoutRoot(t, clone), withoutRoot(t, dir)); diff != "" {
			t.Fatalf("the files to commit depend on the results folder (-empty +kept):\n%s", diff)
		}
		checkSameReports(t, out, filepath.Join(clone, "..", "results"))
		if diff := cmp.Diff(c.grades(), pointsIn(kept)); diff != "" {
			t.Fatalf("wrong grades (-model +got):\n%s", diff)
		}
		if step > 0 {
			if diff := cmp.Diff(pointsIn(kept), applyChanges(points, kept)); diff != "" {
				t.Fatalf("the listed changes don't lead to the new grades (-new +listed):\n%s", diff)
			}
		}
		points = pointsIn(kept)
		edit = c.edit(r)
	}

	// Without an edit, a run grades nothing, and leaves nothing to commit.
	again, err := gradeCourse(dir, out, func(o *Options, _ *semester.Request) { o.Executor = tiredExecutor{new(0)} })
	if err != nil {
		t.Fatal(err)
	}
	if again.Written != nil {
		t.Errorf("a repeated run changed %v, expected no change", again.Written)
	}
}

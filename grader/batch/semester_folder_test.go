package batch

// This file edits course folders and damages their results at random. After each edit, the grades and the reports must
// equal those of a new clone with an empty results folder, and the grades those of a simple reference model. The fake
// grader markExecutor stands in for the compiler.

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/course/semester"
	"github.com/raftlab/raftlab/grader/internal/course/table"
	"github.com/raftlab/raftlab/grader/internal/export"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
)

// downloadedExport is the name, relative to a test's course, of the export from Canvas that each run is given.
const downloadedExport = "../export.csv"

// gradeCourse imitates "grade batch COURSE --out OUT", with downloadedExport if that exists. The callbacks may change the
// options and the request.
func gradeCourse(dir, out string, adjust ...func(*Options, *semester.Request)) (*semester.Outcome, error) {
	o := Options{Store: ReadStore(out), Executor: markExecutor{}}
	r := &semester.Request{Dir: dir}
	if _, err := os.Stat(filepath.Join(dir, downloadedExport)); err == nil {
		r.Exports = []string{filepath.Join(dir, downloadedExport)}
	}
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
	enrolled [classSize]bool // the others have left, and are marked in the roster
	freeDays int
	labs     []*modelLab // by deadline
	exports  []string    // the file that write has saved for the commands, if a lab uses Canvas

	// The remaining fields change the reports, but no grade.
	names          [classSize]string
	afterDeadlines bool
	fewerFormats   bool
	goRelease      string
	interviews     bool // a clone lacks them, so only the tests of a single results folder set this
}

type modelLab struct {
	name      string
	month     time.Month // the deadline is at the start of this month
	best      bool       // whether the best attempt counts instead of the last
	team      [classSize]int
	extension [classSize]int // in days
	downloads []*modelDownload
	canvas    bool   // whether the uploads are named as in a download from Canvas
	exported  string // the grade that the export of the grade book has for everyone
	settings  string // further lines of the course file, which change no grade
}

type modelDownload struct {
	withdrawn bool
	uploads   []modelUpload
}

type modelUpload struct {
	student, hour, passed int
	delay                 int // the hours that the current table of times adds to `hour`
}

func newModelCourse(r *rand.Rand) *modelCourse {
	c := &modelCourse{freeDays: 3}
	for s := range classSize {
		c.enrolled[s] = true
	}
	// The order of the names differs from that of the deadlines.
	for i, name := range []string{"raft", "kv", "lab10"} {
		lab := &modelLab{name: name, month: time.October + time.Month(i), team: [classSize]int{0, 1, 2, 3, 4}}
		lab.canvas = i == 0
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
		d.uploads = append(d.uploads, modelUpload{s, 36*len(lab.downloads) + 10*i - 12, r.IntN(5), 0})
	}
	lab.downloads = append(lab.downloads, d)
}

// edit makes a random change, and describes it.
func (c *modelCourse) edit(r *rand.Rand) string {
	lab := c.labs[r.IntN(len(c.labs))]
	s := r.IntN(classSize)
	switch r.IntN(12) {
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
	case 8, 9:
		// Only the very first upload becomes earlier, and the very last one later, so their order stays the same.
		lab.downloads[0].uploads[0].delay = -24 * r.IntN(2)
		if len(lab.downloads) == 3 {
			uploads := lab.downloads[2].uploads
			uploads[len(uploads)-1].delay = 24 * r.IntN(2)
		}
		return "replace the table of times in " + lab.name
	case 10:
		lab.exported = fmt.Sprint(25 * r.IntN(5))
		return "replace the export of the grade book in " + lab.name
	}
	c.freeDays = r.IntN(5)
	return fmt.Sprintf("grant %d free days", c.freeDays)
}

// editReports makes a random change that affects no grade, and describes it.
func (c *modelCourse) editReports(r *rand.Rand) string {
	switch r.IntN(8) {
	case 0:
		c.afterDeadlines = !c.afterDeadlines
		return "change the date"
	case 1:
		c.fewerFormats = !c.fewerFormats
		return "change the formats"
	case 2:
		s := r.IntN(classSize)
		c.names[s] = fmt.Sprintf("Ada %c", 'A'+rune(s)+5*r.Int32N(2))
		return fmt.Sprintf("rename s%d", s)
	case 3:
		return "keep the settings"
	}

	lab := c.labs[r.IntN(len(c.labs))]
	lab.settings = ""
	for _, line := range []string{
		"title = 'Raft'", "feedback.lang = 'zh'", "feedback.hints = 2", "feedback.hidden = ['b/two']",
		"feedback.hide_seeds = true", "feedback.hide_lines = true", "safety.part_cap = 50",
	} {
		if r.IntN(4) == 0 {
			lab.settings += line + "\n"
		}
	}
	return fmt.Sprintf("set %q in %s", lab.settings, lab.name)
}

// adjust sets the options of a run.
func (c *modelCourse) adjust(o *Options, r *semester.Request) {
	o.Executor, o.Player = tracingExecutor{interviews: c.interviews}, true
	r.GoRelease, r.Exports = c.goRelease, c.exports
	r.Formats = []export.Format{export.JUnit, export.Markdown}
	if !c.fewerFormats {
		r.Formats = append(r.Formats, export.Gradescope, export.Classroom, export.Summary, export.Annotations)
	}
	if c.afterDeadlines {
		r.Now = time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	}
}

// write replaces the instructor's files in dir, and keeps those that grade has written.
func (c *modelCourse) write(t *testing.T, dir string) {
	files := maps.Clone(tinyTests)
	files["semester.toml"] = fmt.Sprintf("time_zone = 'Asia/Tokyo'\nlate = {per_day = 20, free_days = %d}\n", c.freeDays)
	files["roster.csv"] = "student,email,name,dropped\n"
	for s, enrolled := range c.enrolled {
		files["roster.csv"] += fmt.Sprintf("s%d,s%[1]d@example.org,%s,%v\n", s, c.names[s], !enrolled)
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
	// An export that is saved again counts as a new one.
	if old, _ := os.ReadFile(filepath.Join(dir, downloadedExport)); c.export() != string(old) {
		files[downloadedExport] = c.export()
		c.exports = []string{filepath.Join(dir, downloadedExport)}
	}
	writeFiles(t, dir, files)
}

// export returns the export from Canvas, or "" if no lab uses Canvas.
func (c *modelCourse) export() string {
	var header, points, grades string
	for _, lab := range c.labs {
		if lab.canvas {
			header, points, grades = header+fmt.Sprintf(",%s (%d)", lab.name, lab.month), points+",100", grades+","+lab.exported
		}
	}
	if header == "" {
		return ""
	}
	text := "Student,ID,SIS Login ID,Section" + header + "\nPoints Possible,,," + points + "\n"
	for s := range classSize {
		text += fmt.Sprintf("s%d,%d,s%[1]d,A%[3]s\n", s, 100+s, grades)
	}
	return text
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
		"grade.toml":     fmt.Sprintf("lab = '../tests'\ndue = %s\n", at(0)) + lab.settings,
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
			code := fmt.Sprint("++++----"[4-u.passed:][:4], u.student, u.hour)
			name := fmt.Sprintf("s%d.zip", u.student)
			if lab.canvas {
				name = fmt.Sprintf("s%d_%d_%d_lab.zip", u.student, 100+u.student, 9000+u.hour)
			}
			files[dir+name] = string(submissionZip(t, code))
			files[dir+"times.csv"] += fmt.Sprintf("s%d,%s\n", u.student, at(u.hour+u.delay))
		}
	}
	return files
}

// grades returns the expected points and the free days that they use, by "lab student".
func (c *modelCourse) grades() (all map[string]float64, days map[string]int) {
	all, days = make(map[string]float64), make(map[string]int)
	for s, enrolled := range c.enrolled {
		left := c.freeDays
		for _, lab := range c.labs {
			started := slices.ContainsFunc(lab.downloads, func(d *modelDownload) bool { return !d.withdrawn })
			if enrolled && started {
				points, used := lab.grade(s, left)
				all[fmt.Sprint(lab.name, " s", s)] = points
				days[fmt.Sprint(lab.name, " s", s)] = used
				left -= used
			}
		}
	}
	return all, days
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
			days := max(0, (u.hour+u.delay+23)/24-extension-spent)
			if worth := float64(25*u.passed*(100-20*days)) / 100; worth > points {
				points, used = worth, spent
			}
		}
	}
	return points, used
}

// useVersion imitates another version of grade until the end of a test, which must not be parallel.
func useVersion(t *testing.T, version string) {
	original := Version
	t.Cleanup(func() { Version = original })
	Version = func() string { return version }
}

// pointsIn returns the calculated points in an outcome by "lab student". Its labs have 100 points in the LMS too.
func pointsIn(o *semester.Outcome) map[string]float64 {
	all := make(map[string]float64)
	for _, s := range o.Students {
		for lab, points := range s.Grades {
			all[lab+" "+s.ID] = points
		}
	}
	for _, lab := range o.Labs {
		for _, kept := range lab.Kept {
			all[lab.Name+" "+kept.Student], _ = table.Number(kept.New)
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

// A tracingExecutor is like markExecutor, but adds the hints and traces from which a report makes its pages.
type tracingExecutor struct{ interviews bool }

func (e tracingExecutor) Grade(
	ctx context.Context, keys []string, job func(string) (*Job, error), done func(string, *Reply) error,
) error {
	return markExecutor{}.Grade(ctx, keys, job, func(key string, reply *Reply) error {
		r, err := ParseRecord(reply.Record)
		if err != nil {
			return err
		} else if r.Result == nil {
			return done(key, reply)
		}
		var trace bytes.Buffer
		if err := sim.NewRecorder(true).WriteTrace(&trace, sim.Header{}); err != nil {
			return err
		}

		last := &r.Result.Parts[1].Tests[1]
		last.Runs = []grader.RunResult{{Seed: 1, Status: last.Status, Hash: r.Submission}}
		if e.interviews {
			reply.Interview = &Interview{Test: "b/two", Result: last, Trace: trace.Bytes()}
		}
		if f := last.Failure; f != nil {
			f.Seed, f.Hints = 1, []i18n.Text{i18n.New("first", "第一"), i18n.New("second", "第二")}
			reply.Trace, reply.TraceTest, reply.TraceSeed = trace.Bytes(), "b/two", 1
		}
		reply.Record = r.JSON()
		return done(key, reply)
	})
}

// A tiredExecutor is like tracingExecutor, but interrupts the run after a number of gradings.
type tiredExecutor struct{ gradings *int }

func (e tiredExecutor) Grade(ctx context.Context, keys []string, job func(string) (*Job, error), done func(string, *Reply) error) error {
	return tracingExecutor{}.Grade(ctx, keys, job, func(key string, r *Reply) error {
		*e.gradings--
		if *e.gradings < 0 {
			return context.Canceled
		}
		return done(key, r)
	})
}

// interruptCourse starts a regrade, and stops it during the first lab.
func interruptCourse(t *testing.T, dir, out string) {
	course, reports := snapshot(t, dir), reportsIn(t, out)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	o := Options{Store: ReadStore(out), Executor: tiredExecutor{new(1)}, Player: true, Regrade: AcceptRegrade}
	o.Progress = func(p Progress) {
		if p.Stage == "grade" {
			cancel()
		}
	}
	_, err := RunSemester(ctx, o, &semester.Request{Dir: dir}, func(string, *GradeBook, *Summary) {})
	if !errors.Is(err, context.Canceled) {
		t.Fatalf("expected an interrupted run, got the error %v", err)
	}

	isLock := func(name string, _ []byte) bool { return filepath.Base(filepath.Dir(name)) == semester.LockDir }
	if diff := cmp.Diff(course, snapshot(t, dir), cmpopts.IgnoreMapEntries(isLock)); diff != "" {
		t.Fatalf("an interrupted run changed the course (-before +after):\n%s", diff)
	}
	after := reportsIn(t, out)
	delete(after, ".gitignore")
	delete(reports, ".gitignore")
	if diff := cmp.Diff(reports, after); diff != "" {
		t.Fatalf("an interrupted run changed the reports (-before +after):\n%s", diff)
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

// reportsIn returns the files in a course's results that follow from the course alone, by their relative paths. That
// leaves out the stored gradings, and the files that have the path of the course. Long texts are replaced by a hash.
func reportsIn(t *testing.T, dir string) map[string]string {
	all := make(map[string]string)
	for name, data := range snapshot(t, dir) {
		name = semester.Relative(dir, name)
		_, inLab, _ := strings.Cut(name, "/")
		top, _, _ := strings.Cut(inLab, "/")
		switch {
		case slices.Contains(semester.CacheFolders, top), top == "facts", top == memoDir:
		case filepath.Base(name) == semester.MarkerFile, name == ".lock":
		case len(data) > 20_000:
			all[name] = fmt.Sprintf("%x", sha256.Sum256(data))
		default:
			all[name] = string(data)
		}
	}
	return all
}

// damageReports deletes or edits a few random reports and memos of the labs. An edit keeps the file's size.
func damageReports(t *testing.T, r *rand.Rand, dir string) {
	memos, _ := fs.Glob(os.DirFS(dir), "*/"+memoDir+"/*")
	for _, name := range append(slices.Sorted(maps.Keys(reportsIn(t, dir))), memos...) {
		if !strings.Contains(name, "/") || r.IntN(25) > 0 {
			continue
		}
		t.Log("damage", name)
		name = filepath.Join(dir, name)
		data, err := os.ReadFile(name)
		if len(data) > 0 && r.IntN(2) == 0 {
			data[r.IntN(len(data))] ^= 1
			writeFile(t, name, data)
		} else if err := errors.Join(err, os.Remove(name)); err != nil {
			t.Fatal(err)
		}
	}
}

// gradeAndList is like gradeCourse, but also returns each lab's list of files and its notes, which the command prints.
func gradeAndList(dir, out string, c *modelCourse, confirm []string) (*semester.Outcome, map[string]string, error) {
	o := Options{Store: ReadStore(out)}
	r := &semester.Request{Dir: dir, Confirm: confirm}
	c.adjust(&o, r)
	printed := make(map[string]string)
	outcome, err := RunSemester(context.Background(), o, r, func(lab string, b *GradeBook, _ *Summary) {
		printed[lab] = fmt.Sprint(b.Files, b.Notes)
	})
	return outcome, printed, err
}

// The test isn't parallel, because it replaces Version.
func TestRandomCourseFolders(t *testing.T) {
	for seed := range uint64(semesterCount()) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) { playCourseFolder(t, rand.New(rand.NewPCG(seed, 1))) })
	}
}

// checkListed checks that an outcome has a line for each student whose use of free days has changed, and a question for
// each grade that has fallen.
func checkListed(t *testing.T, o *semester.Outcome, oldDays, days map[string]int) {
	t.Helper()
	for _, lab := range o.Labs {
		for _, s := range o.Students {
			old, known := oldDays[lab.Name+" "+s.ID]
			isListed := slices.ContainsFunc(lab.Changes, func(c semester.Change) bool { return c.Student == s.ID })
			if now := days[lab.Name+" "+s.ID]; known && old != now && !isListed {
				t.Errorf("%s uses %d free days in %s instead of %d, but isn't listed", s.ID, now, lab.Name, old)
			}
		}
		for _, c := range lab.Changes {
			hasFallen := c.Before != nil && c.After != nil && *c.After < *c.Before
			if hasFallen && !strings.Contains(fmt.Sprint(lab.Questions), c.Student+" (") {
				t.Errorf("the grade of %s in %s has fallen without a question", c.Student, lab.Name)
			}
		}
	}
}

// checkUploadedRows checks that each row of the upload for Canvas has the grade of the model.
func checkUploadedRows(t *testing.T, out string, want map[string]float64) {
	t.Helper()
	data, _ := os.ReadFile(filepath.Join(out, "raft", "grades-canvas.csv")) // the lab may have no submissions
	for line := range strings.Lines(string(data)) {
		cells := strings.Split(strings.TrimSpace(line), ",")
		points, isGraded := want["raft "+cells[0]]
		if len(cells[0]) == 2 && (!isGraded || cells[len(cells)-1] != formatNumber(points)) {
			t.Errorf("the upload has the row %q, but the grade is %v", line, points)
		}
	}
}

func playCourseFolder(t *testing.T, r *rand.Rand) {
	dir, out := t.TempDir(), t.TempDir()
	c := newModelCourse(r)
	var points map[string]float64
	var days map[string]int
	graded := make(map[string]string) // the key of each result that has counted, by lab and submission
	for step := range 8 {
		if step > 0 {
			t.Log(c.edit(r) + "; " + c.editReports(r))
		}
		if r.IntN(3) == 0 {
			useVersion(t, fmt.Sprint("v1.", step))
			c.goRelease = fmt.Sprint("go1.26.", r.IntN(3))
			t.Log("upgrade to", Version(), c.goRelease)
		}
		c.write(t, dir)
		want, wantDays := c.grades()
		clone := filepath.Join(t.TempDir(), "clone")
		if err := os.CopyFS(clone, os.DirFS(dir)); err != nil {
			t.Fatal(err)
		}
		if step%3 == 0 && len(want) > 0 {
			interruptCourse(t, dir, out)
		}

		if step%2 == 0 {
			damageReports(t, r, out)
		}

		var confirm []string
		if step%4 == 3 {
			confirm = []string{everyone}
		}
		empty := filepath.Join(clone, "..", "results")
		kept, keptLists, errKept := gradeAndList(dir, out, c, confirm)
		fresh, freshLists, errFresh := gradeAndList(clone, empty, c, confirm)
		if err := errors.Join(errKept, errFresh); err != nil {
			t.Fatal(err)
		}

		if diff := cmp.Diff(fresh, kept, cmpopts.IgnoreFields(semester.LabOutcome{}, "NoNews")); diff != "" {
			t.Fatalf("the outcome depends on the results folder (-empty +kept):\n%s", diff)
		}
		if diff := cmp.Diff(withoutRoot(t, clone), withoutRoot(t, dir)); diff != "" {
			t.Fatalf("the files to commit depend on the results folder (-empty +kept):\n%s", diff)
		}
		if diff := cmp.Diff(reportsIn(t, empty), reportsIn(t, out)); diff != "" {
			t.Fatalf("the reports depend on the results folder (-empty +kept):\n%s", diff)
		}
		if diff := cmp.Diff(freshLists, keptLists); diff != "" {
			t.Fatalf("the printed lists depend on the results folder (-empty +kept):\n%s", diff)
		}
		if diff := cmp.Diff(want, pointsIn(kept)); diff != "" {
			t.Fatalf("wrong grades (-model +got):\n%s", diff)
		}
		if step > 0 {
			if diff := cmp.Diff(pointsIn(kept), applyChanges(points, kept)); diff != "" {
				t.Fatalf("the listed changes don't lead to the new grades (-new +listed):\n%s", diff)
			}
		}
		checkListed(t, kept, days, wantDays)
		checkUploadedRows(t, out, want)
		for _, lab := range c.labs {
			h, err := readHistory(filepath.Join(dir, lab.name, semester.HistoryFile))
			if err != nil {
				t.Fatal(err)
			}
			for submission, key := range h.gradings() {
				if old, ok := graded[lab.name+submission]; ok && old != key {
					t.Fatalf("a submission in %s was graded again without a regrade", lab.name)
				}
				graded[lab.name+submission] = key
			}
		}
		points, days = want, wantDays
	}

	// Without an edit, a run grades nothing, and leaves nothing to commit, even after an upgrade.
	useVersion(t, "v2.0")
	c.goRelease = "go1.27.0"
	before := withoutRoot(t, dir)
	again, err := gradeCourse(dir, out, c.adjust, gradeNothing)
	if err != nil {
		t.Fatal(err)
	}
	if again.Written != nil {
		t.Errorf("a repeated run changed %v, expected no change (-before +after):\n%s",
			again.Written, cmp.Diff(before, withoutRoot(t, dir)))
	}
}

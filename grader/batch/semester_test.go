package batch

// This file generates random semesters, runs their batch commands, and compares the grades with a simple reference
// model. It also contains the fake lab and grader that many other tests use, so that nothing has to be compiled.

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/course/intake"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/grader/internal/course/table"
	"github.com/raftlab/raftlab/grader/internal/export"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
)

var semesters = flag.Int("semesters", 6, "play this many random semesters; with -short, only one")

// tinyLab returns a lab with the parts "a" and "b", each with two tests of 25 points.
func tinyLab() (*grader.Lab, error) {
	files := fstest.MapFS{"lab.star": {Data: []byte(`lab(name = "raft", title = "Tiny", parts = ["a.star", "b.star"])`)}}
	for _, part := range []string{"a", "b"} {
		text := fmt.Sprintf("part(%q, title = \"A part\", points = 50)\n", part)
		for _, test := range []string{"one", "two"} {
			text += fmt.Sprintf("def %s(c):\n    \"\"\"A test.\"\"\"\n    c.wait_leader()\ntest(%[1]s, title = \"a test\")\n", test)
		}
		files[part+".star"] = &fstest.MapFile{Data: []byte(text)}
	}
	return grader.ReadLab(files)
}

// markExecutor is a fake Executor for tinyLab. The first four characters of raft.go, such as "++-!", give the outcomes
// of the four tests: + passes, - fails, and ! violates safety. Any other character is a build error. If the course
// file sets folder = "elsewhere", the executor pretends that it can't find the lab's code in any submission.
type markExecutor struct{}

func (markExecutor) Grade(_ context.Context, keys []string, job func(string) (*Job, error), done func(string, *Reply) error) error {
	for _, key := range keys {
		j, err := job(key)
		if err != nil {
			return err
		}
		files, err := intake.Unpack("zip", j.Zip)
		if err != nil {
			return err
		}

		r := newRecord(&j.Spec, j.Submission)
		r.Verdict = verdict.Graded
		r.Result = &grader.Result{Parts: []grader.PartResult{{Name: "a"}, {Name: "b"}}}
		code := intake.Contents(files, "lab/raft/raft.go")
		if code == nil {
			r.Verdict = verdict.Nothing
			r.Result = nil
		}
		if j.Spec.Folder == "elsewhere" {
			r.Verdict = verdict.Ungraded
			r.Result = nil
			r.Unrecognized = true
			code = nil
		}

		for i, mark := range code[:min(4, len(code))] {
			p := &r.Result.Parts[i/2]
			t := grader.TestResult{Part: p.Name, Name: []string{"one", "two"}[i%2], Status: grader.Passed, Points: 25, Max: 25}
			if kind, fails := map[byte]check.Kind{'-': check.Liveness, '!': check.Safety}[mark]; fails {
				t.Status = grader.Failed
				t.Points = 0
				t.Failure = &grader.Failure{Violation: grader.Violation{Kind: kind}}
			} else if mark != '+' {
				r.Verdict = verdict.NoBuild
				r.Result = nil
				break
			}
			p.Tests = append(p.Tests, t)
		}
		if err := done(key, &Reply{Record: r.JSON()}); err != nil {
			return err
		}
	}
	return nil
}

// runCommand imitates "grade batch" with the fake grader markExecutor. The parameter `out` is the results folder. The
// command's messages are prepended to the Notes of the result.
//
// An argument that ends in .toml is the course file. Flags have the form --name=value. The flag --merge merges another
// results folder. The flag --on sets the current date, and enables the Markdown reports.
func runCommand(out string, args ...string) (*GradeBook, error) {
	store, err := OpenStore(out)
	if err != nil {
		return nil, err
	}
	var told []i18n.Text
	tell := func(m i18n.Text) { told = append(told, m) }
	store, unlock, err := store.Lock(context.Background(), tell)
	if err != nil {
		return nil, err
	}
	defer unlock()

	flags := make(map[string][]string)
	for _, arg := range args {
		name, value, _ := strings.Cut(arg, "=")
		if strings.HasSuffix(arg, ".toml") {
			name, value = "--course", arg
		} else if !strings.HasPrefix(arg, "--") {
			name, value = "", arg
		}
		flags[name] = append(flags[name], value)
	}

	o := Options{Store: store, Executor: markExecutor{}, Tell: tell, Withdraw: flags["--withdraw"], Remove: flags["--remove"], OnlyThese: flags["--only-these"] != nil}
	o.Regrade = Regrade(strings.Join(flags["--regrade"], ""))
	var now time.Time
	var formats []export.Format
	if day := flags["--on"]; day != nil {
		now, _ = time.Parse(time.DateOnly, day[0])
		formats = []export.Format{export.Summary, export.Markdown}
	}

	o.Lab, err = tinyLab()
	if err == nil && flags["--merge"] != nil {
		_, err = Merge(store, flags["--merge"])
	}
	if err == nil && flags["--erase"] != nil {
		err = store.Erase(flags["--erase"][0], o.Lab, func(i18n.Text) bool { return true })
	}
	if err == nil && flags["--course"] != nil {
		o.Course, err = ReadCourse(flags["--course"][0])
	} else if err == nil {
		o.Course, err = store.Course()
	}
	if err == nil && flags[""] != nil {
		o.Class, err = FindStudents(flags[""])
	}
	if err == nil {
		o.Course.Confirm = flags["--confirm"]
		o.Course.ReplaceGrades = flags["--replace-grades"] != nil
		o.Course.ReplaceOnly = flags["--replace-only"]
		_, err = Run(context.Background(), o)
	}
	if err != nil {
		return nil, err
	}

	b, err := Report(store, o.Course, o.Lab, now, formats)
	if err == nil {
		b.Notes = append(told, b.Notes...)
	}
	return b, err
}

// These types are a simple model of the grading rules, which predicts the grades that the real code must give.
// Students are numbered from 0, and a team has the number of its first member.
type (
	// A modelAttempt is one submission. `hour` is its time, in hours after the first deadline. `a` and `b` are its
	// points in the two parts. `half` is 0 in the first half of the semester, and 1 in the second.
	modelAttempt struct{ student, hour, a, b, half int }
	model        struct {
		team     [2][]int // each student's team, in each half of the semester
		extended int      // the student with an extension until two days after the last deadline
		allParts bool     // whether the extension also covers the first part
		best     bool     // whether the best attempt counts instead of the last
		due      [2]int   // the deadlines of the two parts, in hours
	}
)

// isInTeamOf reports whether a student was in the team that made an attempt.
func (m *model) isInTeamOf(student int, x modelAttempt) bool {
	return m.team[x.half][student] == m.team[x.half][x.student]
}

// sharesExtension reports whether the extension of the student m.extended also applies to the given student, for the
// deadline `due`. It does if the two submitted as a team for that deadline, or if neither submitted for it. Each
// attempt counts toward the closest deadline.
func (m *model) sharesExtension(student, due int, given []modelAttempt) bool {
	middle := (m.due[0] + m.due[1]) / 2
	apart := false
	for _, x := range given {
		if (due == m.due[0] && x.hour <= middle) || (due == m.due[1] && x.hour >= middle) {
			if m.isInTeamOf(student, x) && m.isInTeamOf(m.extended, x) {
				return true
			}
			apart = apart || m.isInTeamOf(student, x) || m.isInTeamOf(m.extended, x)
		}
	}
	return !apart
}

// grade returns a student's final points and number of attempts. The slice `given` contains the attempts of the whole
// class, in the order of submission.
func (m *model) grade(student int, given []modelAttempt) (final float64, attempts int) {
	all := given
	given = slices.DeleteFunc(slices.Clone(all), func(x modelAttempt) bool { return !m.isInTeamOf(student, x) })

	// worth returns the student's points for one deadline. Each late day costs 20%, and a part of a day counts as a
	// day.
	worth := func(due int, points func(modelAttempt) int) (most float64) {
		for _, x := range given {
			late := x.hour - due
			if m.isInTeamOf(m.extended, x) && (due == m.due[1] || m.allParts) && m.sharesExtension(student, due, all) {
				late = x.hour - m.due[1] - 48
			}
			days := max(0, (late+23)/24)
			if !m.best && (days == 0 || m.due[0] == m.due[1]) {
				most = 0
			}
			most = max(most, float64(points(x)*max(0, 100-20*days))/100)
		}
		return most
	}

	if m.due[0] == m.due[1] {
		return worth(m.due[0], func(x modelAttempt) int { return x.a + x.b }), len(given)
	}
	return worth(m.due[0], func(x modelAttempt) int { return x.a }) + worth(m.due[1], func(x modelAttempt) int { return x.b }), len(given)
}

// A randomSemester is a random class, with the files that Canvas or Moodle would export for it.
type randomSemester struct {
	model
	start    []string         // the paths of the course file and the roster
	commands [][]string       // the arguments of each command: submissions, their times, and perhaps new teams
	attempts [][]modelAttempt // the attempts that each command passes
}

// newSemester generates a random semester. If regroup is set, the teams change in its second half.
func newSemester(t *testing.T, r *rand.Rand, regroup bool) *randomSemester {
	const students = 6
	s := &randomSemester{model: model{extended: r.IntN(students), best: r.IntN(2) == 0, due: [2]int{0, 72 * r.IntN(2)}}}
	dir := t.TempDir()
	moodle := r.IntN(2) == 0
	file := func(name, text string) string {
		writeFile(t, filepath.Join(dir, name), []byte(text))
		return filepath.Join(dir, name)
	}
	at := func(hour int) string { return time.Date(2026, 10, 1, hour, 0, 0, 0, time.UTC).Format(table.Local) }
	// Six students share four names, so that some names are ambiguous.
	name := func(i int) string { return []string{"Wei Zhang", "Ana Arden", "Ben Brook", "Cy Cole"}[i%4] }

	extension := "due = " + at(s.due[1]+48)
	s.allParts = s.due[0] != s.due[1] && s.extended%3 > 0
	if s.allParts {
		extension += ", deadlines.a = " + at(s.due[1]+48)
	}
	course := fmt.Sprintf("time_zone = 'UTC'\ndue = %s\nlate.per_day = 20\nstudents.'%d@example.org' = {%s, reason = 'ill'}\n",
		at(s.due[1]), s.extended, extension)
	if s.best {
		course += "attempts = 'best'\n"
	}
	if s.due[0] != s.due[1] {
		course += "deadlines.a = " + at(0)
	}

	// The function `list` forms random teams, writes them to a roster file, and returns its path. The teams apply from
	// the first half of the semester on (half = 0), or only in the second (half = 1).
	list := func(half int) string {
		text := "student,name,email,team,section\n"
		var team []int
		for i := range students {
			team = append(team, i)
			if i > 0 && r.IntN(3) == 0 {
				team[i] = team[r.IntN(i)]
			}
			text += fmt.Sprintf("%d,%s,%d@example.org,t%d,Monday\n", 100+i, name(i), i, team[i])
		}
		s.team[half], s.team[1] = team, team
		return file(fmt.Sprint("class", half, ".csv"), text)
	}
	s.start = []string{file("grade.toml", course), list(0)}

	// Generate six folders of submissions, as downloaded from Canvas or Moodle. In each, two random students make a
	// new attempt.
	latest := make(map[int]modelAttempt)
	hour := -40
	for n := range 6 {
		var all []modelAttempt
		whole := r.IntN(2) == 0 // the download also repeats earlier attempts
		for k, i := range r.Perm(students) {
			if k < 2 {
				hour += 1 + r.IntN(30)
				latest[i] = modelAttempt{i, hour, 25 * r.IntN(3), 25 * r.IntN(3), n / 3}
			}
			if x, ok := latest[i]; ok && (k < 2 || whole) {
				all = append(all, x)
			}
		}

		times := map[bool]string{false: "email,submitted\n", true: "Identifier,Full name,Email address,Grade,Last modified (submission)\n"}[moodle]
		for _, x := range all {
			i := x.student
			path := fmt.Sprintf("%s_%d_%d_lab.zip", table.Fold(name(i)), 100+i, 9000+x.hour)
			row := fmt.Sprintf("%d@example.org", i)
			if moodle {
				path = fmt.Sprintf("%s_%d_assignsubmission_file/lab.zip", name(i), 100+i)
				row = fmt.Sprintf("Participant %d,%s,%s,", 100+i, name(i), row)
			}
			// The code starts with "--", "-+" or "++" for each part, which earns 0, 25 or 50 points from markExecutor.
			file(fmt.Sprint(n, "/", path), string(submissionZip(t, fmt.Sprint("--++"[x.a/25:][:2], "--++"[x.b/25:][:2], x))))
			times += row + "," + at(x.hour) + "\n"
		}
		s.commands = append(s.commands, []string{filepath.Join(dir, fmt.Sprint(n)), file(fmt.Sprint(n, ".csv"), times)})
		s.attempts = append(s.attempts, all)
		if regroup && n == 3 {
			s.commands[n] = append(s.commands[n], list(1))
		}
	}
	return s
}

// compare compares a grade book with the reference model. The slice `done` lists the indexes of the commands that have
// run.
func (s *randomSemester) compare(b *GradeBook, done []int) error {
	return s.compareSome(b, done, func(*Grade) bool { return true })
}

func (s *randomSemester) compareSome(b *GradeBook, done []int, matters func(*Grade) bool) error {
	var given []modelAttempt
	for _, n := range done {
		given = append(given, s.attempts[n]...)
	}
	slices.SortFunc(given, func(x, y modelAttempt) int { return x.hour - y.hour })
	given = slices.Compact(given)

	if len(b.Students) != len(s.team[0]) {
		return fmt.Errorf("%d students, expected %d", len(b.Students), len(s.team[0]))
	}
	for i, g := range b.Students {
		if final, n := s.grade(i, given); matters(g) && (g.Final != final || len(g.student.Attempts) != n) {
			return fmt.Errorf("after the commands %v, %s has %g points and %d attempts, expected %g and %d\n%+v\n%v",
				done, g.ID, g.Final, len(g.student.Attempts), final, n, s.model, given)
		}
	}
	return nil
}

// The grades must equal those of model.grade, which depend only on what was submitted. That holds even if "grade
// batch" commands are reordered, repeated, concurrent, killed, or run in another folder that is merged later.
func TestRandomSemesters(t *testing.T) { eachSeed(t, playSemester) }

func semesterCount() int {
	if testing.Short() {
		return 1
	}
	return *semesters
}

func eachSeed(t *testing.T, play func(*testing.T, *rand.Rand)) {
	t.Parallel()
	for seed := range uint64(semesterCount()) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			play(t, rand.New(rand.NewPCG(seed, 1)))
		})
	}
}

func playSemester(t *testing.T, r *rand.Rand) {
	s := newSemester(t, r, false)
	out := t.TempDir()
	must := func(b *GradeBook, err error) *GradeBook {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return b
	}

	begin := time.Now()
	b := must(runCommand(out, s.start...))
	took := time.Since(begin)

	var done []int
	for range 8 {
		n := r.IntN(len(s.commands))
		other := r.IntN(len(s.commands))
		before := b.finalPoints()
		switch r.IntN(4) {
		case 0: // run one command, and check the changes that it reports
			b = must(runCommand(out, s.commands[n]...))
			for _, c := range b.Changes {
				before[c.Student] = c.After
			}
			if !maps.Equal(before, b.finalPoints()) {
				t.Errorf("the changes %v lead to %v, not to %v", b.Changes, before, b.finalPoints())
			}
		case 1: // run two commands concurrently
			var both errgroup.Group
			for _, n := range []int{n, other} {
				both.Go(func() error {
					_, err := runCommand(out, s.commands[n]...)
					return err
				})
			}
			must(nil, both.Wait())
			b = must(runCommand(out))
			done = append(done, other)
		case 2: // kill a command at a random time
			must(nil, runAndKill(time.Duration(r.Float64()*float64(took)), out, s.commands[n]))
			b = must(runCommand(out))
			// A killed command takes effect completely or not at all. If it had no effect, repeat it.
			if s.compare(b, done) == nil {
				b = must(runCommand(out, s.commands[n]...))
			}
		case 3: // run a command in an assistant's folder, and merge that folder
			assistant := t.TempDir()
			must(runCommand(assistant, slices.Concat(s.start, s.commands[n])...))
			_, err := Merge(ReadStore(out), []string{assistant})
			must(nil, err)
			b = must(runCommand(out))
		}
		done = append(done, n)
		must(nil, s.compare(b, done))
	}

	// Repeating commands must not change any file, except for the memo that has the times of the others.
	must(runCommand(out, s.commands[done[0]]...))
	before := snapshot(t, out)
	must(runCommand(out, s.start...))
	must(runCommand(out, s.commands[done[0]]...))
	after, times := snapshot(t, out), newCache(out).files.file
	delete(before, times)
	delete(after, times)
	checkSameFiles(t, after, before)
}

// runAndKill runs a command in another process, and kills it some time after it has started up.
func runAndKill(after time.Duration, out string, args []string) error {
	cmd := exec.Command(os.Args[0], append([]string{"run-one-command", out}, args...)...)
	started, err := cmd.StdoutPipe()
	if err := cmp.Or(err, cmd.Start()); err != nil {
		return err
	}
	_, err = started.Read(make([]byte, 1))
	defer time.AfterFunc(after, func() { cmd.Process.Kill() }).Stop()
	cmd.Wait()
	return err
}

// snapshot returns the contents of all files below dir, by path.
func snapshot(t *testing.T, dir string) map[string][]byte {
	all := make(map[string][]byte)
	if err := filepath.WalkDir(dir, func(name string, e os.DirEntry, err error) error {
		if err == nil && !e.IsDir() {
			all[name], err = os.ReadFile(name)
		}
		return err
	}); err != nil {
		t.Fatal(err)
	}
	return all
}

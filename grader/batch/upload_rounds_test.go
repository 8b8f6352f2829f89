package batch

// This file plays random rounds of exports, gradings and uploads against the models of Canvas and Moodle. A failure
// begins with its kind, such as "grade:" or "report:".

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/raftlab/raftlab/grader/internal/course/semester"
)

var uploadSeeds = flag.Int("uploads", 60, "play the rounds of uploads with this many seeds; with -short, a fifth of them")

// TestUploadRounds checks what the LMS has after each upload of an instructor who does only what the output says. An
// upload undoes no edit, and gives no 0 to a student with work. After a tidy command, every grade and report is right, was
// edited by hand, or belongs to a student whom unresolved.txt names. In an ordinary class, which has no groups and no
// unusual settings, that file names nobody without a cause.
//
// A course has several labs, which begin in different rounds. They share the free late days, and Canvas's export. With
// Canvas, untidy commands come between the tidy ones (upload_rounds_canvas_test.go).
func TestUploadRounds(t *testing.T) {
	seeds := *uploadSeeds
	if testing.Short() {
		seeds /= 5
	}
	for seed := range uint64(seeds) {
		t.Run(fmt.Sprint("seed", seed), func(t *testing.T) {
			t.Parallel()
			p := newUploadPlay(t, seed)
			for p.round = 1; p.round <= 4 && !t.Failed(); p.round++ {
				p.playRound()
			}
		})
	}
}

// An uploadPlay is a class, its LMS, and an instructor who follows the guide, and confirms no question.
type uploadPlay struct {
	t      *testing.T
	random *rand.Rand
	system string // "canvas" or "moodle"
	labs   []*labPlay

	dir       string
	isCourse  bool
	hasGroups bool
	lacksTeam bool // the roster omits the team of a group's member
	ordinary  bool
	isUntidy  bool
	zone      string   // the course's time zone
	inputs    []string // the newest files, for a batch without a course
	round     int
	now       time.Time
	freeDays  int

	downloads string // the folder with the exports from Canvas
	exports   []*savedExport
	savedAt   time.Time // of the last export
	// shownEdits has the edits that an export has shown to a command.
	shownEdits    map[*lmsUser]string
	skippedUpload bool // a report may count as delivered, although it isn't

	// These fields have the results of the last command.
	uploads map[string][]*Upload // those that it asks for, by lab
	outcome *semester.Outcome    // nil without a course

	// mayAsk has the user IDs of the students who have given cause for a question, such as a lowered grade.
	mayAsk map[int]bool
}

func newUploadPlay(t *testing.T, seed uint64) *uploadPlay {
	r := rand.New(rand.NewPCG(seed, 0))
	p := &uploadPlay{
		t: t, random: r, dir: t.TempDir(), isCourse: r.IntN(3) > 0, hasGroups: r.IntN(3) == 0, zone: "America/New_York",
		system: []string{"canvas", "canvas", "moodle"}[seed%3], mayAsk: make(map[int]bool),
		now:       time.Date(2026, 10, 1, 0, 0, 0, 0, time.UTC),
		downloads: t.TempDir(), savedAt: time.Now().Add(-10 * time.Minute), shownEdits: make(map[*lmsUser]string),
	}
	p.isUntidy = p.system == "canvas" && r.IntN(4) > 0
	p.ordinary = !p.hasGroups
	labs := 1
	if p.isCourse {
		labs = 2 + r.IntN(2)
	}
	// After an excused lab, teammates would have different free days, and the model has only one grade for a team.
	if !p.isCourse || !p.hasGroups {
		p.freeDays = []int{0, 3}[r.IntN(2)]
	}
	t.Logf("course: %v, groups: %v, free days: %d", p.isCourse, p.hasGroups, p.freeDays)
	for range labs {
		p.addLab()
	}

	writeFiles(t, p.dir, tinyTests)
	p.write("semester.toml", nil)
	p.writeRoster()
	return p
}

func (p *uploadPlay) addLab() {
	r := p.random
	lab := &labPlay{
		lmsClass: &lmsClass{T: p.t}, uploadPlay: p, number: len(p.labs) + 1,
		appeals: make(map[*lmsUser]int), edits: make(map[*lmsUser]string), comments: make(map[*lmsUser]string),
		best: make(map[*lmsUser]float64), extensions: make(map[*lmsUser]int), automatic: make(map[*lmsUser]bool),
		excuses: make(map[*lmsUser]bool), hadZero: make(map[*lmsUser]bool),
	}
	lab.due = time.Date(2026, 10, 1+2*len(p.labs), 23, 59, 0, 0, p.location(p.zone))
	if p.labs != nil {
		lab.previous = p.labs[len(p.labs)-1]
	}
	p.labs = append(p.labs, lab)
	for i, name := range []string{"Ada Adler", "Bob Brandt", "Cyd Castro", "Dev Dorsey", "Eve Engel", "Fay Fuchs"} {
		u := &lmsUser{id: 812 + i}
		u.first, u.last, _ = strings.Cut(name, " ")
		if p.hasGroups {
			u.group = []string{"Red", "Team_1", "R&D"}[i/2]
		}
		lab.users = append(lab.users, u)
	}

	if p.system == "canvas" {
		lab.lms = &canvasModel{lab.lmsClass, fmt.Sprintf("Lab %d (7%[1]d)", lab.number), r.IntN(3) == 0}
	} else {
		m := &moodleModel{lmsClass: lab.lmsClass, profile: lab.due.Location(), now: lab.due.AddDate(0, 0, 9)}
		m.site = p.location([]string{p.zone, "Europe/Berlin"}[r.IntN(2)])
		m.decimals = []int{2, 2, 0}[r.IntN(3)]
		m.reopens = !p.hasGroups && r.IntN(4) == 0
		if r.IntN(5) == 0 {
			// Moodle may then skip rows. The instructor notices that by the number of updated grades.
			m.profile = p.location([]string{"Europe/Berlin", "Pacific/Honolulu"}[r.IntN(2)])
			m.allowsNewer = true
		}
		p.ordinary = p.ordinary && !m.reopens && !m.allowsNewer
		lab.lms = m
	}
	p.t.Logf("%s: %+v", lab.name(), lab.lms)
}

func (p *uploadPlay) location(name string) *time.Location {
	zone, err := time.LoadLocation(name)
	if err != nil {
		p.t.Fatal(err)
	}
	return zone
}

func (p *uploadPlay) write(name string, data []byte) string {
	path := filepath.Join(p.dir, name)
	writeFile(p.t, path, data)
	return path
}

// writeRoster lists the students. Moodle's worksheet has the teams. For Canvas, the roster may lack one or all.
func (p *uploadPlay) writeRoster() {
	users := p.labs[0].users
	rows := [][]string{{"name", "email"}}
	for _, u := range users {
		rows = append(rows, []string{u.name(), u.first + "@example.org"})
	}
	if p.system == "canvas" {
		rows[0] = []string{"name", "canvas_user_id", "team"}
		lacks := []int{-1, -1, p.random.IntN(len(users)), len(users)}[p.random.IntN(4)]
		for i, u := range users {
			rows[i+1] = []string{u.name(), strconv.Itoa(u.id), u.group}
			if lacks == i || lacks == len(users) {
				rows[i+1][2], p.lacksTeam = "", p.hasGroups
			}
		}
	}
	if p.system == "canvas" && !p.hasGroups && p.random.IntN(2) == 0 {
		return // the export lists the students
	}
	p.t.Logf("roster: %q", rows)
	p.write("roster.csv", csvOf(rows))
}

// startedLabs returns the labs that have begun in this round or earlier.
func (p *uploadPlay) startedLabs() []*labPlay { return p.labs[:min(p.round, len(p.labs))] }

func (p *uploadPlay) playRound() {
	p.t.Log("round ", p.round)
	for _, lab := range p.startedLabs() {
		lab.playChanges()
	}
	p.advanceClock()
	for range 2 {
		if !p.isUntidy {
			break
		}
		// A new lab needs its first download. Later ones may be stale.
		for _, lab := range p.startedLabs() {
			if lab.number == p.round || p.random.IntN(2) == 0 {
				lab.fetch()
			}
		}
		p.playUntidyCommand()
		if lab := p.labs[0]; p.random.IntN(3) == 0 {
			lab.editAny(lab.anyUser())
		}
	}

	for _, lab := range p.startedLabs() {
		lab.fetch()
	}
	var export *savedExport
	if p.system == "canvas" {
		export = p.saveExport()
	}
	p.grade(export)
	for _, lab := range p.startedLabs() {
		lab.uploadAndCheck()
	}
}

// advanceClock moves to a midnight at least two days later, after all submissions.
func (p *uploadPlay) advanceClock() {
	p.now = p.now.AddDate(0, 0, 2)
	for _, lab := range p.labs {
		for slices.ContainsFunc(lab.users, func(u *lmsUser) bool { return u.work != nil && u.work.at.After(p.now) }) {
			p.now = p.now.AddDate(0, 0, 1)
		}
	}
	p.t.Log("it is ", p.now)
}

func (p *uploadPlay) uploadAll() {
	for _, lab := range p.startedLabs() {
		lab.upload()
	}
}

// grade runs a batch, which is given an export from Canvas unless that is nil.
func (p *uploadPlay) grade(export *savedExport) {
	if err := p.tryToGrade(export); err != nil {
		p.t.Fatal("error: ", err)
	}
}

func (p *uploadPlay) tryToGrade(export *savedExport) (err error) {
	for _, lab := range p.startedLabs() {
		lab.writeSettings()
	}
	var exports []string
	if export != nil {
		exports = []string{export.path}
	}

	p.uploads = make(map[string][]*Upload)
	if p.isCourse {
		o := Options{Store: ReadStore(filepath.Join(p.dir, "results")), Executor: markExecutor{}}
		r := &semester.Request{Dir: p.dir, Exports: exports, Now: p.now}
		p.outcome, err = RunSemester(p.t.Context(), o, r, func(lab string, b *GradeBook, _ *Summary) { p.uploads[lab] = b.Uploads })
		for i := 0; err == nil && i < len(p.outcome.Labs); i++ {
			if lab := p.outcome.Labs[i]; lab.NoNews {
				delete(p.uploads, lab.Name) // the output says that nothing has changed
			}
		}
	} else {
		var b *GradeBook
		b, err = runCommand(p.labs[0].results(), slices.Concat(p.inputs, exports, []string{"--on=" + p.now.Format(time.DateOnly)})...)
		if err == nil {
			p.uploads[p.labs[0].name()], p.inputs = b.Uploads, nil
		}
	}

	if err == nil && export != nil {
		for u, grade := range export.edits {
			// A copy of an old export can show an edit that the teacher has changed since. Only the current one counts.
			if u.grade == grade {
				p.shownEdits[u] = grade
			}
		}
	}
	return err
}

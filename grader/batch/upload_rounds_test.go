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

// TestUploadRounds checks what the LMS has after each upload of an instructor who passes no flag. An upload undoes no
// edit, and delivers no wrong grade. Every grade and report is right, was edited by hand, or belongs to a student whom
// unresolved.txt names. In an ordinary class, which has no groups and no unusual settings, that file names nobody
// without a cause.
//
// A course has several labs, which begin in different rounds. They share the free late days, and Canvas's export.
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

// An exportPlace is where an instructor saves the exports from Canvas. Some guide has suggested each of them.
type exportPlace int

const (
	inNewestLab  exportPlace = iota // over the lab's earlier export
	asRoster                        // unless the roster has the teams
	inCourse                        // over the earlier export
	underOwnName                    // in the course, next to the earlier exports
	inDownload                      // of the newest lab
	anywhere                        // in another place each time
)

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
	place     exportPlace
	exports   []string // the contents of the exports from Canvas so far
	zone      string   // the course's time zone
	inputs    []string // the newest files, for a batch without a course
	round     int
	mustFetch bool // the LMS has changed in a way that calls for new files
	now       time.Time
	freeDays  int

	// mayAsk has the user IDs of the students who have given cause for a question, such as a lowered grade.
	mayAsk map[int]bool
}

func newUploadPlay(t *testing.T, seed uint64) *uploadPlay {
	r := rand.New(rand.NewPCG(seed, 0))
	p := &uploadPlay{
		t: t, random: r, dir: t.TempDir(), isCourse: r.IntN(3) > 0, hasGroups: r.IntN(3) == 0, zone: "America/New_York",
		system: []string{"canvas", "canvas", "moodle"}[seed%3], mayAsk: make(map[int]bool),
		now: time.Date(2026, 10, 1, 0, 0, 0, 0, time.UTC),
	}
	p.ordinary = !p.hasGroups
	labs := 1
	if p.isCourse {
		labs, p.place = 2+r.IntN(2), exportPlace(r.IntN(int(anywhere)+1))
	}
	// After an excused lab, teammates would have different free days, and the model has only one grade for a team.
	if !p.isCourse || !p.hasGroups {
		p.freeDays = []int{0, 3}[r.IntN(2)]
	}
	t.Logf("course: %v, groups: %v, free days: %d, place: %d", p.isCourse, p.hasGroups, p.freeDays, p.place)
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
		excuses: make(map[*lmsUser]bool),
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
	if p.system == "canvas" && !p.hasGroups && (p.place == asRoster || p.random.IntN(2) == 0) {
		rows = p.canvasExport()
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
	// Moodle needs a new worksheet for each upload. For Canvas, an appeal alone needs no new export.
	fetches := p.mustFetch || p.system == "moodle" || p.random.IntN(2) == 0
	if fetches {
		p.fetchAll()
	}
	p.grade()
	for _, lab := range p.startedLabs() {
		lab.uploadAndCheck(fetches)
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

// fetchAll saves a new download for each lab. It saves the export from Canvas only once.
func (p *uploadPlay) fetchAll() {
	p.mustFetch = false
	for _, lab := range p.startedLabs() {
		lab.fetch()
	}
	if p.system != "canvas" {
		return
	}

	place := p.place
	if place == anywhere {
		place = exportPlace(p.random.IntN(int(anywhere)))
	}
	newest := p.startedLabs()[len(p.startedLabs())-1].name()
	name := newest + "/book.csv"
	switch {
	case place == asRoster && !p.hasGroups:
		name = "roster.csv"
	case place == inCourse:
		name = "gradebook.csv"
	case place == underOwnName:
		name = p.now.Format("2006-01-02T1504") + "_Grades-CS_101.csv"
	case place == inDownload:
		name = fmt.Sprintf("%s/week%d/book.csv", newest, p.round)
	}
	export := csvOf(p.canvasExport())
	p.t.Logf("new export in %s:\n%s", name, export)
	p.inputs = append(p.inputs, p.write(name, export))

	// If the grades have returned to an earlier state, the export looks like a copy of an outdated one.
	if i := slices.Index(p.exports, string(export)); i >= 0 && p.exports[len(p.exports)-1] != string(export) {
		p.ordinary = false
	}
	p.exports = append(p.exports, string(export))
}

// canvasExport has a column for each lab, even if it hasn't begun.
func (p *uploadPlay) canvasExport() [][]string {
	rows := p.labs[0].lms.export()
	for _, lab := range p.labs[1:] {
		for i, row := range lab.lms.export() {
			rows[i] = slices.Insert(rows[i], len(rows[i])-1, row[len(row)-2]) // the last column is the total
		}
	}
	return rows
}

// grade runs a batch.
func (p *uploadPlay) grade() {
	for _, lab := range p.startedLabs() {
		lab.writeSettings()
	}
	var err error
	if p.isCourse {
		_, err = gradeCourse(p.dir, filepath.Join(p.dir, "results"), func(_ *Options, r *semester.Request) { r.Now = p.now })
	} else {
		_, err = runCommand(p.labs[0].results(), append(p.inputs, "--on="+p.now.Format(time.DateOnly))...)
	}
	if err != nil {
		p.t.Fatal("error: ", err)
	}
	p.inputs = nil
}

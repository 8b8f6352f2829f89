package batch

// This file plays random rounds of exports, gradings and uploads against the models of Canvas and Moodle. A failure
// begins with its kind, such as "grade:" or "report:".

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"flag"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/raftlab/raftlab/grader/internal/course/semester"
)

var uploadSeeds = flag.Int("uploads", 40, "play the rounds of uploads with this many seeds; with -short, a fifth of them")

// TestUploadRounds checks what the LMS has after each upload of an instructor who passes no flag. An upload delivers no
// wrong grade. Every grade and report is right, was edited by hand, or belongs to a student whom unresolved.txt names.
// In an ordinary class, which has no groups and no unusual settings, that file names nobody without a cause.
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
	*lmsClass
	random *rand.Rand
	lms    lmsModel
	system string // "canvas" or "moodle"

	dir       string
	isCourse  bool
	ordinary  bool
	zone      string   // the course's time zone
	inputs    []string // the newest files, for a batch without a course
	round     int
	mustFetch bool // the LMS has changed in a way that calls for new files
	now       time.Time
	freeDays  int

	appeals    map[*lmsUser]int    // the points in the course file
	extensions map[*lmsUser]int    // in days
	edits      map[*lmsUser]string // the grades that a teacher has typed
	comments   map[*lmsUser]string // the comments that a teacher has written
	automatic  map[*lmsUser]bool   // Canvas has given a 0 for missing work
	best       map[*lmsUser]float64

	// The instructor's mistakes, which last until a round corrects them.
	wrongHeader bool     // the column of the extensions has a name that grade doesn't know
	misspelled  *lmsUser // in the table of extensions
	untimed     *lmsUser // missing from the table of times

	// mayAsk has the students who have given cause for a question, such as a lowered grade.
	mayAsk map[*lmsUser]bool
}

func newUploadPlay(t *testing.T, seed uint64) *uploadPlay {
	r := rand.New(rand.NewPCG(seed, 0))
	p := &uploadPlay{
		lmsClass: &lmsClass{T: t}, random: r, dir: t.TempDir(), isCourse: r.IntN(2) == 0, ordinary: true,
		zone: "America/New_York", appeals: make(map[*lmsUser]int), edits: make(map[*lmsUser]string),
		comments: make(map[*lmsUser]string), best: make(map[*lmsUser]float64),
		extensions: make(map[*lmsUser]int), automatic: make(map[*lmsUser]bool),
		mayAsk: make(map[*lmsUser]bool), freeDays: []int{0, 0, 3}[r.IntN(3)],
	}
	p.due = time.Date(2026, 10, 1, 23, 59, 0, 0, p.location(p.zone))
	p.now = time.Date(2026, 10, 1, 0, 0, 0, 0, time.UTC)
	hasGroups := r.IntN(2) == 0
	for i, name := range []string{"Ada Adler", "Bob Brandt", "Cyd Castro", "Dev Dorsey", "Eve Engel", "Fay Fuchs"} {
		u := &lmsUser{id: 812 + i}
		u.first, u.last, _ = strings.Cut(name, " ")
		if hasGroups {
			u.group = []string{"Red", "Team_1", "R&D"}[i/2]
		}
		p.users = append(p.users, u)
	}
	p.ordinary = !hasGroups

	if seed%2 == 0 {
		p.system, p.lms = "canvas", &canvasModel{p.lmsClass, r.IntN(3) == 0}
	} else {
		m := &moodleModel{lmsClass: p.lmsClass, profile: p.due.Location(), now: p.due.AddDate(0, 0, 9)}
		m.site = p.location([]string{p.zone, "Europe/Berlin"}[r.IntN(2)])
		m.decimals = []int{2, 2, 0}[r.IntN(3)]
		m.reopens = !hasGroups && r.IntN(4) == 0
		if r.IntN(5) == 0 {
			// Moodle may then skip rows. The instructor notices that by the number of updated grades.
			m.profile = p.location([]string{"Europe/Berlin", "Pacific/Honolulu"}[r.IntN(2)])
			m.allowsNewer = true
		}
		p.ordinary = p.ordinary && !m.reopens && !m.allowsNewer
		p.system, p.lms = "moodle", m
	}
	t.Logf("course: %v, groups: %v, free days: %d, LMS: %+v", p.isCourse, hasGroups, p.freeDays, p.lms)

	writeFiles(t, p.dir, tinyTests)
	p.write("semester.toml", nil)
	p.writeRoster()
	return p
}

func (p *uploadPlay) location(name string) *time.Location {
	zone, err := time.LoadLocation(name)
	if err != nil {
		p.Fatal(err)
	}
	return zone
}

func (p *uploadPlay) write(name string, data []byte) string {
	path := filepath.Join(p.dir, name)
	writeFile(p.T, path, data)
	return path
}

// writeRoster lists the students. Moodle's worksheet has the teams. For Canvas, the roster may lack one or all.
func (p *uploadPlay) writeRoster() {
	rows := [][]string{{"name", "email"}}
	for _, u := range p.users {
		rows = append(rows, []string{u.name(), u.first + "@example.org"})
	}
	if p.system == "canvas" {
		rows[0] = []string{"name", "canvas_user_id", "team"}
		lacks := []int{-1, -1, p.random.IntN(len(p.users)), len(p.users)}[p.random.IntN(4)]
		for i, u := range p.users {
			rows[i+1] = []string{u.name(), strconv.Itoa(u.id), u.group}
			if lacks == i || lacks == len(p.users) {
				rows[i+1][2] = ""
			}
		}
	}
	p.Logf("roster: %q", rows)
	p.write("roster.csv", csvOf(rows))
}

func (p *uploadPlay) anyUser() *lmsUser { return p.users[p.random.IntN(len(p.users))] }

func (p *uploadPlay) playRound() {
	p.Log("round ", p.round)
	if p.round == 1 {
		p.submitFirst()
	}
	if p.random.IntN(2) == 0 {
		p.correctMistakes()
	}
	for range p.random.IntN(4) {
		p.change()
	}
	p.advanceClock()
	// Moodle needs a new worksheet for each upload. For Canvas, an appeal alone needs no new export.
	fetches := p.mustFetch || p.system == "moodle" || p.random.IntN(2) == 0
	if fetches {
		p.fetch()
	}
	questions := p.grade()
	p.Logf("questions:\n%s", questions)

	// An assistant edits a grade while the batch runs. Nothing else has changed for this student's group.
	var raced []*lmsUser
	u := p.anyUser()
	isPending := func(x *lmsUser) bool { return !sameGrade(x.grade, p.rightGrade(x)) || x.ungraded }
	if fetches && p.ordinary && !isPending(u) {
		p.edit(u)
		raced = p.groupOf(u)
	}

	before := make(map[*lmsUser]lmsUser)
	for _, u := range p.users {
		before[u] = *u
	}
	p.upload()
	ids := p.studentIDs()
	isNamed := func(u *lmsUser) bool {
		return regexp.MustCompile(`(?i)` + u.last + `|\b` + regexp.QuoteMeta(cmp.Or(ids[u], u.last)) + `\b`).MatchString(questions)
	}
	for _, u := range p.users {
		newReports := u.reports[len(before[u].reports):]
		p.checkWithoutExcuse(u, newReports)
		if !isNamed(u) || u.grade != before[u].grade {
			p.checkGrade(u)
		}
		// A group shares its report, so a question about any member covers it.
		if (!slices.ContainsFunc(p.groupOf(u), isNamed) || len(newReports) > 0) && !slices.Contains(raced, u) {
			p.checkReport(u, len(newReports) > 0)
		}
		if p.ordinary && isNamed(u) && !p.mayAsk[u] && !p.wrongHeader && p.misspelled == nil {
			p.Errorf("question: %s is named without a cause", u.name())
		}
	}
	if p.ordinary && questions != "" && len(p.mayAsk) == 0 && !p.wrongHeader && p.misspelled == nil {
		p.Error("question: an ordinary class gets one")
	}
}

// advanceClock moves to a midnight at least two days later, after all submissions.
func (p *uploadPlay) advanceClock() {
	p.now = p.now.AddDate(0, 0, 2)
	for slices.ContainsFunc(p.users, func(u *lmsUser) bool { return u.work != nil && u.work.at.After(p.now) }) {
		p.now = p.now.AddDate(0, 0, 1)
	}
	p.Log("it is ", p.now)
}

func (p *uploadPlay) correctMistakes() {
	p.Log("the tables are corrected")
	p.mustFetch = p.mustFetch || p.untimed != nil
	p.wrongHeader, p.misspelled, p.untimed = false, nil, nil
}

// submitFirst lets most students submit. Canvas's policy for missing work may give 0 to the others.
func (p *uploadPlay) submitFirst() {
	for i, u := range p.users {
		if i == 0 || p.random.IntN(3) > 0 {
			p.submit(u)
		}
	}
	if p.system == "canvas" && p.random.IntN(3) == 0 {
		for _, u := range p.users {
			if u.work == nil {
				u.grade, p.mayAsk[u] = "0", true
				p.automatic[u] = true
			}
		}
	}
}

// submit adds a submission that is newer than all others. Only those of the first round can be on time.
func (p *uploadPlay) submit(u *lmsUser) {
	last := &lmsWork{id: 9000, at: p.due.Add(-2 * time.Hour)}
	for _, x := range p.users {
		if x.work != nil && x.work.id > last.id {
			last = x.work
		}
	}
	w := &lmsWork{id: last.id + 1, at: last.at.Add(time.Minute)}
	if w.at.Before(p.due) && (p.round > 1 || p.random.IntN(5) == 0) {
		w.at = p.due.Add(3 * time.Hour)
	} else if w.at.After(p.due) {
		w.at = w.at.Add(time.Duration(p.random.IntN(2)) * 8 * time.Hour)
	}
	passed := 1 + p.random.IntN(4)
	w.code = fmt.Sprint(strings.Repeat("+", passed), strings.Repeat("-", 4-passed), w.id)

	for _, mate := range p.groupOf(u) {
		mate.work, mate.reopened = w, false
	}
	p.mustFetch = true
	p.Logf("%s submits %s at %v", u.name(), w.code, w.at)
}

// change makes something happen between two uploads.
func (p *uploadPlay) change() {
	u := p.anyUser()
	switch p.random.IntN(11) {
	case 0, 1:
		p.submit(u)
	case 2, 3:
		p.appeals[u] = []int{0, 60, 76}[p.random.IntN(3)]
		p.Logf("%s gets %d points", u.name(), p.appeals[u])
	case 4, 5:
		clear(p.appeals)
		p.Log("the appeals are withdrawn")
	case 6:
		if !u.ungraded {
			p.edit(u)
		}
	case 7:
		if m, ok := p.lms.(*moodleModel); ok {
			u.comment, u.modified = `See <a href="notes">my notes</a>`, m.now
			p.comments[u] = u.comment
			p.Logf("%s gets a comment", u.name())
		}
	case 8, 9:
		p.extend(u)
	case 10:
		if p.system == "canvas" && p.round > 1 && p.untimed == nil {
			p.submit(u)
			p.untimed, p.mayAsk[u] = u, true
			p.Logf("%s has no time", u.name())
		}
	}
}

// extend grants an extension that ends soon, or one that outlasts all rounds. The instructor may enter it wrongly.
func (p *uploadPlay) extend(u *lmsUser) {
	p.extensions[u] = max(p.extensions[u], []int{3, 30}[p.random.IntN(2)])
	p.Logf("%s gets %d more days", u.name(), p.extensions[u])
	if u.work == nil && p.round > 1 {
		p.mayAsk[u] = true // the LMS may have our 0
	}
	switch p.random.IntN(6) {
	case 0:
		p.wrongHeader = true
	case 1:
		p.misspelled = u
	}
}

// writeExtensions writes the table of extensions, and returns its path.
func (p *uploadPlay) writeExtensions() string {
	rows := [][]string{{"name", "extended until"}}
	if p.wrongHeader {
		rows[0][1] = "new due date"
	}
	for _, u := range p.users {
		name := u.name()
		if u == p.misspelled {
			name = "Zed Zorn"
		}
		if days := p.extensions[u]; days > 0 {
			rows = append(rows, []string{name, p.due.AddDate(0, 0, days).Format(time.RFC3339)})
		}
	}
	p.Logf("extensions: %q", rows)
	return p.write("lab1/extensions.csv", csvOf(rows))
}

// edit types a grade into the LMS that no upload has.
func (p *uploadPlay) edit(u *lmsUser) {
	grade := "41"
	if p.system == "canvas" && p.random.IntN(3) == 0 {
		grade = "EX"
	}
	p.lms.setGrade(u, grade)
	for _, mate := range p.groupOf(u) {
		if mate.grade == grade {
			p.edits[mate] = grade
		}
	}
	p.mustFetch = true
	p.Logf("%s gets %s by hand", u.name(), grade)
}

// fetch saves a new export and a new download.
func (p *uploadPlay) fetch() {
	p.Log("new export and download")
	p.mustFetch = false
	week := fmt.Sprintf("lab1/week%d/", p.round)
	p.inputs = nil
	var files []member
	download := p.lms.download()
	for _, name := range slices.Sorted(maps.Keys(download)) {
		files = append(files, member{name, string(submissionZip(p.T, download[name].code)), 0})
	}
	if files != nil {
		p.inputs = append(p.inputs, p.write(week+"submissions.zip", zipped(p.T, files...)))
	}
	if p.system == "moodle" {
		p.inputs = append(p.inputs, p.write(week+"worksheet.csv", csvOf(p.lms.export())))
		return
	}

	times := [][]string{{"canvas_user_id", "submitted"}}
	for _, u := range p.users {
		if u.work != nil && (p.untimed == nil || u.work != p.untimed.work) {
			times = append(times, []string{strconv.Itoa(u.id), u.work.at.Format(time.RFC3339)})
		}
	}
	p.inputs = append(p.inputs, p.write(week+"times.csv", csvOf(times)), p.write("lab1/book.csv", csvOf(p.lms.export())))
	if p.users[0].group != "" {
		p.inputs = append(p.inputs, filepath.Join(p.dir, "roster.csv"))
	}
}

// grade runs a batch, and returns unresolved.txt.
func (p *uploadPlay) grade() string {
	settings := fmt.Sprintf("lab = '../tests'\ntime_zone = %q\ndue = 2026-10-01T23:59:59\nlate = {per_day = 10, free_days = %d}\n",
		p.zone, p.freeDays)
	for _, u := range p.users {
		if points, ok := p.appeals[u]; ok {
			settings += fmt.Sprintf("students.%q = {points = %d, reason = 'appeal'}\n", u.name(), points)
		}
		// A mistake in the extensions lowers a grade for a while, or leaves a wrong 0.
		if p.points(u) < p.best[u] || (p.extensions[u] > 0 && (p.wrongHeader || u == p.misspelled)) {
			p.mayAsk[u] = true
		}
		p.best[u] = max(p.best[u], p.points(u))
	}
	p.inputs = append(p.inputs, p.write("lab1/grade.toml", []byte(settings)))
	if len(p.extensions) > 0 {
		p.inputs = append(p.inputs, p.writeExtensions())
	}

	results := filepath.Join(p.dir, "results")
	var err error
	if p.isCourse {
		_, err = gradeCourse(p.dir, results, func(_ *Options, r *semester.Request) { r.Now = p.now })
	} else {
		results = filepath.Join(results, "lab1")
		_, err = runCommand(results, append(p.inputs, "--on="+p.now.Format(time.DateOnly))...)
	}
	if err != nil {
		p.Fatal("error: ", err)
	}
	p.inputs = nil
	questions, _ := os.ReadFile(filepath.Join(results, "unresolved.txt")) // it is missing if no question is open
	return string(questions)
}

// studentIDs returns the names in the first column of grades.csv. Some are numbers, or come from a group's file.
func (p *uploadPlay) studentIDs() map[*lmsUser]string {
	data, err := os.ReadFile(filepath.Join(p.dir, "results", "lab1", "grades.csv"))
	if err != nil {
		p.Fatal(err)
	}
	rows, err := csv.NewReader(bytes.NewReader(bytes.TrimPrefix(data, []byte("\ufeff")))).ReadAll()
	if err != nil {
		p.Fatal(err)
	}

	ids := make(map[*lmsUser]string)
	for _, u := range p.users {
		if i := slices.IndexFunc(rows, func(row []string) bool { return strings.Contains(row[1], u.last) }); i >= 0 {
			ids[u] = rows[i][0]
		}
	}
	return ids
}

// upload imports the grades, and then the feedback.
func (p *uploadPlay) upload() {
	results := filepath.Join(p.dir, "results", "lab1")
	if data, err := os.ReadFile(filepath.Join(results, "grades-"+p.system+".csv")); err == nil {
		p.Logf("upload:\n%.1000s", data)
		rows, err := csv.NewReader(bytes.NewReader(data)).ReadAll()
		if err != nil {
			p.Fatal(err)
		}
		p.lms.importGrades(rows)
	}
	if data, err := os.ReadFile(filepath.Join(results, "feedback-"+p.system+".zip")); err == nil {
		p.lms.importFeedback(unzipped(p.T, data))
	}
}

// lastFreeMoment returns the time until which a student's group can submit without a penalty.
func (p *uploadPlay) lastFreeMoment(u *lmsUser) time.Time {
	days := 0
	for _, mate := range p.groupOf(u) {
		days = max(days, p.extensions[mate])
	}
	return p.due.AddDate(0, 0, days+p.freeDays)
}

// teamPoints returns the points of a student's last submission, out of 100.
func (p *uploadPlay) teamPoints(u *lmsUser) float64 {
	if u.work == nil {
		return 0
	}
	lateDays := max(0, math.Ceil(u.work.at.Sub(p.lastFreeMoment(u)).Hours()/24))
	return (25 - 2.5*lateDays) * float64(strings.Count(u.work.code, "+"))
}

// points returns the student's points according to the course's rules, out of 100.
func (p *uploadPlay) points(u *lmsUser) float64 {
	if points, ok := p.appeals[u]; ok {
		return float64(points)
	}
	return p.teamPoints(u)
}

func (p *uploadPlay) rightGrade(u *lmsUser) string {
	if _, hasAppeal := p.appeals[u]; u.work == nil && !hasAppeal && p.now.Before(p.lastFreeMoment(u)) {
		if p.automatic[u] && u.grade == "0" {
			return "0" // Canvas's policy has decided that
		}
		return p.edits[u]
	}
	return cmp.Or(p.edits[u], formatNumber(p.points(u)*lmsMax/100))
}

func (p *uploadPlay) checkGrade(u *lmsUser) {
	if !sameGrade(u.grade, p.rightGrade(u)) {
		p.Errorf("grade: %s has %q, expected %s", u.name(), u.grade, p.rightGrade(u))
	}
}

// checkWithoutExcuse checks what no question can excuse.
func (p *uploadPlay) checkWithoutExcuse(u *lmsUser, newReports []string) {
	if want := p.comments[u]; want != "" && u.comment != want {
		p.Errorf("comment: %s has %q, expected the teacher's", u.name(), u.comment)
	}
	for _, report := range newReports {
		if owner := p.ownerOf(report); owner != nil && owner != u {
			p.Errorf("privacy: %s receives the report of %s", u.name(), owner.name())
		}
	}
}

// ownerOf returns the student whose name is the title of a report, or nil for a team's report.
func (p *uploadPlay) ownerOf(report string) *lmsUser {
	title, _, _ := strings.Cut(report, "\n")
	for _, u := range p.users {
		if title == u.name() || title == u.last+", "+u.first {
			return u
		}
	}
	return nil
}

var reportedPoints = regexp.MustCompile(`([\d.]+) of 100 points`)

// checkReport checks that the student's newest report explains the grade. isNew tells whether it came in this round.
func (p *uploadPlay) checkReport(u *lmsUser, isNew bool) {
	if len(u.reports) == 0 {
		if u.work != nil && p.edits[u] == "" {
			p.Errorf("report: %s has none", u.name())
		}
		return
	}
	report := u.reports[len(u.reports)-1]
	isPersonal := p.ownerOf(report) != nil
	if p.edits[u] != "" {
		if isNew && isPersonal {
			p.Errorf("report: %s gets one, although the grade %s stays", u.name(), u.grade)
		}
		return
	}

	want := p.teamPoints(u)
	if isPersonal {
		want = p.points(u)
	}
	if got := reportedPoints.FindStringSubmatch(report); got == nil || got[1] != formatNumber(want) {
		p.Errorf("report: %s has %.60q, expected %g points", u.name(), report, want)
	}
	if got := reportedPoints.FindStringSubmatch(u.comment); got != nil && got[1] != formatNumber(p.points(u)) {
		p.Errorf("report: the comment of %s has %s, expected %g", u.name(), got[0], p.points(u))
	}
}

package batch

// This file plays one lab of TestUploadRounds: what students and teachers do in it, and which grades are right.

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"fmt"
	"maps"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// A labPlay is one lab of an uploadPlay, with its assignment in the LMS.
type labPlay struct {
	*lmsClass
	*uploadPlay
	lms      lmsModel
	number   int // the lab begins in this round
	previous *labPlay

	appeals    map[*lmsUser]int    // the points in the course file
	excuses    map[*lmsUser]bool   // in the course file
	extensions map[*lmsUser]int    // in days
	edits      map[*lmsUser]string // the grades that a teacher has typed
	comments   map[*lmsUser]string // the comments that a teacher has written
	automatic  map[*lmsUser]bool   // Canvas has given a 0 for missing work
	hadZero    map[*lmsUser]bool   // an appeal has given 0 points
	best       map[*lmsUser]float64

	// The instructor's mistakes, which last until a round corrects them.
	wrongHeader bool     // the column of the extensions has a name that grade doesn't know
	misspelled  *lmsUser // in the table of extensions
	untimed     *lmsUser // missing from the table of times
}

func (p *labPlay) name() string { return fmt.Sprint("lab", p.number) }

func (p *labPlay) results() string { return filepath.Join(p.dir, "results", p.name()) }

func (p *labPlay) hasMistake() bool { return p.wrongHeader || p.misspelled != nil }

func (p *labPlay) anyUser() *lmsUser { return p.users[p.random.IntN(len(p.users))] }

// playChanges makes everything happen that precedes a round's grading.
func (p *labPlay) playChanges() {
	p.Log(p.name())
	if p.round == p.number {
		p.submitFirst()
	}
	if p.random.IntN(2) == 0 {
		p.correctMistakes()
	}
	for range p.random.IntN(4) {
		p.change()
	}
}

// uploadAndCheck uploads the lab's files after a tidy command, and checks the LMS.
func (p *labPlay) uploadAndCheck() {
	data, _ := os.ReadFile(filepath.Join(p.results(), "unresolved.txt")) // it is missing if no question is open
	questions := string(data)
	p.Logf("questions in %s:\n%s", p.name(), questions)

	// An assistant edits a grade while the batch runs. Nothing else has changed for this student's group.
	var raced []*lmsUser
	u := p.anyUser()
	isPending := func(x *lmsUser) bool { return !sameGrade(x.grade, p.rightGrade(x)) || x.ungraded }
	if p.ordinary && !isPending(u) && !p.isExcused(u) {
		p.edit(u, "41")
		raced = p.groupOf(u)
	}

	before := make(map[*lmsUser]lmsUser)
	for _, u := range p.users {
		before[u] = *u
	}
	p.upload()
	ids := p.studentIDs()
	expectsNoQuestion := p.ordinary && !slices.ContainsFunc(p.labs, (*labPlay).hasMistake)
	isNamed := func(u *lmsUser) bool {
		return regexp.MustCompile(`(?i)` + u.last + `|\b` + regexp.QuoteMeta(cmp.Or(ids[u], u.last)) + `\b`).MatchString(questions)
	}
	for _, u := range p.users {
		newReports := u.reports[len(before[u].reports):]
		if !isNamed(u) && !slices.Contains(raced, u) {
			p.checkTotal(u, ids[u])
		}
		if !isNamed(u) || u.grade != before[u].grade {
			p.checkGrade(u)
		}
		// A group shares its report, so a question about any member covers it.
		isDue := !slices.ContainsFunc(p.groupOf(u), isNamed) && !p.skippedUpload
		if (isDue || len(newReports) > 0) && !slices.Contains(raced, u) {
			p.checkReport(u, len(newReports) > 0)
		}
		if expectsNoQuestion && isNamed(u) && !p.mayAsk[u.id] {
			p.Errorf("question: %s is named without a cause", u.name())
		}
	}
	if expectsNoQuestion && questions != "" && len(p.mayAsk) == 0 {
		p.Error("question: an ordinary class gets one")
	}
}

func (p *labPlay) correctMistakes() {
	p.Log("the tables are corrected")
	p.wrongHeader, p.misspelled, p.untimed = false, nil, nil
}

// submitFirst lets most students submit. Canvas's policy for missing work may give 0 to the others.
func (p *labPlay) submitFirst() {
	for i, u := range p.users {
		if i == 0 || p.random.IntN(3) > 0 {
			p.submit(u)
		}
	}
	if p.system == "canvas" && p.random.IntN(3) == 0 {
		for _, u := range p.users {
			if u.work == nil {
				u.grade, p.mayAsk[u.id] = "0", true
				p.automatic[u] = true
			}
		}
	}
}

// submit adds a submission that is newer than all others. Only those of the lab's first round can be on time.
func (p *labPlay) submit(u *lmsUser) {
	last := &lmsWork{id: 9000 + 100*p.number, at: p.due.Add(-2 * time.Hour)}
	for _, x := range p.users {
		if x.work != nil && x.work.id > last.id {
			last = x.work
		}
	}
	w := &lmsWork{id: last.id + 1, at: last.at.Add(time.Minute)}
	if w.at.Before(p.due) && (p.round > p.number || p.random.IntN(5) == 0) {
		w.at = p.due.Add(3 * time.Hour)
	} else if w.at.After(p.due) {
		w.at = w.at.Add(time.Duration(p.random.IntN(2)) * 8 * time.Hour)
	}
	passed := 1 + p.random.IntN(4)
	w.code = fmt.Sprint(strings.Repeat("+", passed), strings.Repeat("-", 4-passed), w.id)

	for _, mate := range p.groupOf(u) {
		mate.work, mate.reopened = w, false
	}
	p.Logf("%s submits %s at %v", u.name(), w.code, w.at)
}

// change makes something happen between two uploads.
func (p *labPlay) change() {
	u := p.anyUser()
	switch p.random.IntN(12) {
	case 0, 1:
		p.submit(u)
	case 2, 3:
		p.appeals[u] = []int{0, 60, 76}[p.random.IntN(3)]
		if p.edits[u] == "0" {
			p.appeals[u] = 60 // a grade that equals ours when an export first shows it counts as uploaded
		}
		p.hadZero[u] = p.hadZero[u] || p.appeals[u] == 0
		p.Logf("%s gets %d points", u.name(), p.appeals[u])
	case 4, 5:
		clear(p.appeals)
		p.Log("the appeals are withdrawn")
	case 6:
		p.editAny(u)
	case 7:
		if m, ok := p.lms.(*moodleModel); ok {
			u.comment, u.modified = `See <a href="notes">my notes</a>`, m.now
			p.comments[u] = u.comment
			p.Logf("%s gets a comment", u.name())
		}
	case 8, 9:
		p.extend(u)
	case 10:
		if p.system == "canvas" && p.round > p.number && p.untimed == nil {
			p.submit(u)
			p.untimed, p.mayAsk[u.id] = u, true
			p.Logf("%s has no time", u.name())
		}
	case 11:
		if p.edits[u] == "" {
			p.excuses[u] = true
			p.mayAsk[u.id] = p.mayAsk[u.id] || p.system == "moodle" // which may have our grade, and has no EX
			p.Logf("%s is excused in the course file", u.name())
		}
	}
}

// extend grants an extension that ends soon, or one that outlasts all rounds. The instructor may enter it wrongly.
func (p *labPlay) extend(u *lmsUser) {
	if c, ok := p.lms.(*canvasModel); ok && c.individually && p.lacksTeam {
		return // no file shows that the extension has to apply to a teammate
	}
	p.extensions[u] = max(p.extensions[u], []int{3, 30}[p.random.IntN(2)])
	p.Logf("%s gets %d more days", u.name(), p.extensions[u])
	switch p.random.IntN(6) {
	case 0:
		p.wrongHeader = true
	case 1:
		p.misspelled = u
	}
}

// writeExtensions writes the table of extensions, and returns its path.
func (p *labPlay) writeExtensions() string {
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
	return p.write(p.name()+"/extensions.csv", csvOf(rows))
}

// editAny lets a teacher excuse a student, raise a grade, or give a 0 for copying.
func (p *labPlay) editAny(u *lmsUser) {
	// Nothing can tell a 0 for copying from the 0 of our last upload.
	hadZero := slices.ContainsFunc(p.groupOf(u), func(mate *lmsUser) bool { return p.hadZero[mate] })
	switch kind := p.random.IntN(3); {
	case kind == 0 && p.system == "canvas":
		p.edit(u, "EX")
	case u.ungraded:
	case kind == 1 && !hadZero && p.system == "canvas":
		p.edit(u, "0")
	default:
		p.edit(u, "41")
	}
}

// edit types a grade into the LMS. If the calculated grade changes afterwards, that is a question.
func (p *labPlay) edit(u *lmsUser, grade string) {
	p.lms.setGrade(u, grade)
	for _, mate := range p.groupOf(u) {
		if mate.grade == grade {
			p.edits[mate], p.mayAsk[mate.id] = grade, true
		}
	}
	p.Logf("%s gets %s by hand", u.name(), grade)
}

// fetch saves a new download, with its worksheet or its times.
func (p *labPlay) fetch() {
	week := fmt.Sprintf("%s/week%d/", p.name(), p.round)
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
	p.inputs = append(p.inputs, p.write(week+"times.csv", csvOf(times)))
	if p.users[0].group != "" {
		p.inputs = append(p.inputs, filepath.Join(p.dir, "roster.csv"))
	}
}

// writeSettings writes the course file and the extensions.
func (p *labPlay) writeSettings() {
	settings := fmt.Sprintf("lab = '../tests'\nassignment = 'Lab %d'\ntime_zone = %q\ndue = %sT23:59:59\n",
		p.number, p.zone, p.due.Format(time.DateOnly))
	settings += fmt.Sprintf("late = {per_day = 10, free_days = %d}\n", p.freeDays)
	for _, u := range p.users {
		if p.excuses[u] {
			settings += fmt.Sprintf("students.%q = {excused = true, reason = 'ill'}\n", u.name())
		} else if points, ok := p.appeals[u]; ok {
			settings += fmt.Sprintf("students.%q = {points = %d, reason = 'appeal'}\n", u.name(), points)
		}
		// A mistake in the extensions lowers a grade for a while.
		if p.points(u) < p.best[u] || (p.extensions[u] > 0 && (p.wrongHeader || u == p.misspelled)) {
			p.mayAsk[u.id] = true
		}
		p.best[u] = max(p.best[u], p.points(u))
	}
	p.inputs = append(p.inputs, p.write(p.name()+"/grade.toml", []byte(settings)))
	if len(p.extensions) > 0 {
		p.inputs = append(p.inputs, p.writeExtensions())
	}
}

// studentIDs returns the names in the first column of grades.csv. Some are numbers, or come from a group's file.
func (p *labPlay) studentIDs() map[*lmsUser]string {
	data, err := os.ReadFile(filepath.Join(p.results(), "grades.csv"))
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

// upload imports the grades and then the feedback, if the last command has asked for that. It checks what no question can
// excuse.
func (p *labPlay) upload() {
	before := make(map[*lmsUser]lmsUser)
	for _, u := range p.users {
		before[u] = *u
	}
	files := p.uploads[p.name()]
	if files == nil {
		return
	}
	if p.system == "canvas" && !p.passesPreview(files[0]) {
		p.skippedUpload = true
		return
	}

	p.Logf("upload:\n%.1000s", files[0].CSV)
	data, err := os.ReadFile(filepath.Join(p.results(), files[0].File))
	rows, parseErr := csv.NewReader(bytes.NewReader(data)).ReadAll()
	if err := cmp.Or(err, parseErr); err != nil {
		p.Fatal(err)
	}
	p.lms.importGrades(rows)
	if data, err := os.ReadFile(filepath.Join(p.results(), "feedback-"+p.system+".zip")); err == nil {
		p.lms.importFeedback(unzipped(p.T, data))
	}

	for _, u := range p.users {
		p.checkWithoutExcuse(u, u.reports[len(before[u].reports):])
		isZero := sameGrade(u.grade, "0") && !sameGrade(before[u].grade, "0")
		if isZero && !slices.ContainsFunc(p.groupOf(u), func(mate *lmsUser) bool { return p.hadZero[mate] }) {
			p.Errorf("zero: %s gets a 0 in %s that nobody has asked for", u.name(), p.name())
		}
	}
}

func (p *labPlay) isExcused(u *lmsUser) bool { return p.edits[u] == "EX" || p.excuses[u] }

// freeDaysOf returns the free late days with which a student starts the lab.
func (p *labPlay) freeDaysOf(u *lmsUser) int {
	earlier := p.previous
	if earlier == nil {
		return p.freeDays
	}
	u = earlier.user(strconv.Itoa(u.id))
	left := earlier.freeDaysOf(u)
	if u.work == nil || earlier.isExcused(u) {
		return left
	}
	lateDays := max(0, math.Ceil(u.work.at.Sub(earlier.deadline(u)).Hours()/24))
	return max(0, left-int(lateDays))
}

// lastFreeMoment returns the time until which a student's group can submit without a penalty.
func (p *labPlay) lastFreeMoment(u *lmsUser) time.Time {
	return p.deadline(u).AddDate(0, 0, p.freeDaysOf(u))
}

// deadline returns the deadline of a student's group, with its extensions.
func (p *labPlay) deadline(u *lmsUser) time.Time {
	days := 0
	for _, mate := range p.groupOf(u) {
		days = max(days, p.extensions[mate])
	}
	return p.due.AddDate(0, 0, days)
}

// teamPoints returns the points of a student's last submission, out of 100.
func (p *labPlay) teamPoints(u *lmsUser) float64 {
	if u.work == nil {
		return 0
	}
	lateDays := max(0, math.Ceil(u.work.at.Sub(p.lastFreeMoment(u)).Hours()/24))
	return (25 - 2.5*lateDays) * float64(strings.Count(u.work.code, "+"))
}

// points returns the student's points according to the course's rules, out of 100.
func (p *labPlay) points(u *lmsUser) float64 {
	if points, ok := p.appeals[u]; ok {
		return float64(points)
	}
	return p.teamPoints(u)
}

func (p *labPlay) rightGrade(u *lmsUser) string {
	if p.excuses[u] && p.system == "canvas" {
		return cmp.Or(p.edits[u], "EX")
	} else if p.excuses[u] {
		return p.edits[u]
	}
	if _, hasAppeal := p.appeals[u]; u.work == nil && !hasAppeal {
		if u.grade == "0" && (p.automatic[u] || p.hadZero[u]) {
			return "0" // from Canvas's policy, or from a withdrawn appeal
		}
		return p.edits[u]
	}
	return cmp.Or(p.edits[u], formatNumber(p.points(u)*lmsMax/100))
}

func (p *labPlay) checkGrade(u *lmsUser) {
	if !sameGrade(u.grade, p.rightGrade(u)) {
		p.Errorf("grade: %s has %q in %s, expected %s", u.name(), u.grade, p.name(), p.rightGrade(u))
	}
}

// checkTotal checks that a course counts an edited grade.
func (p *labPlay) checkTotal(u *lmsUser, id string) {
	edit, err := strconv.ParseFloat(p.edits[u], 64)
	if p.outcome == nil || err != nil || p.excuses[u] || u.grade != p.edits[u] || u.reopened {
		return
	}
	for _, s := range p.outcome.Students {
		if got := s.Grades[p.name()]; s.ID == id && got != edit*100/lmsMax {
			p.Errorf("total: the course counts %g for %s in %s, expected the teacher's %g of %d", got, u.name(), p.name(), edit, lmsMax)
		}
	}
}

// checkWithoutExcuse checks what no question can excuse.
func (p *labPlay) checkWithoutExcuse(u *lmsUser, newReports []string) {
	// In Canvas, a row for one member replaces the grade of a whole group, about which grade can only ask.
	if want := p.edits[u]; want != "" && u.group == "" && u.grade != want {
		p.Errorf("edit: %s has %q in %s, expected the teacher's %s", u.name(), u.grade, p.name(), want)
	}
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
func (p *labPlay) ownerOf(report string) *lmsUser {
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
func (p *labPlay) checkReport(u *lmsUser, isNew bool) {
	if len(u.reports) == 0 {
		if u.work != nil && p.edits[u] == "" && !p.excuses[u] {
			p.Errorf("report: %s has none", u.name())
		}
		return
	}
	report := u.reports[len(u.reports)-1]
	isPersonal := p.ownerOf(report) != nil
	if p.edits[u] != "" || p.excuses[u] {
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

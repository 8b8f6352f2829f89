package batch

// This file writes the CSV files with which the instructor uploads the grades to a learning management system (LMS),
// either Canvas or Moodle. It fills in the grade books that the instructor exported from the LMS, or creates a new
// grade book if there is no export. Existing grades in the LMS are replaced only on request.

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch/lms"
	"github.com/raftlab/raftlab/grader/batch/table"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/internal/class/disk"
	"github.com/raftlab/raftlab/internal/class/ledger"
	"github.com/raftlab/raftlab/internal/class/roster"
)

// Count returns the number of students with the outcome o.
func (u *Upload) Count(o lms.Outcome) (n int) {
	for _, s := range u.Students {
		if s.Outcome == o {
			n++
		}
	}
	return n
}

// CheckUpload returns an error if the grades could not be uploaded, for example because a student who submitted would
// get no points. Call it before grading, which can take hours. It returns only a warning if it can't tell which column
// of the grade book is the assignment, and the course file names none.
//
// [Run] performs the same check, and also considers the files that were added to the results folder earlier.
func (c *Class) CheckUpload(course *Course, lab *grader.Lab) (warning i18n.Text, err error) {
	return checkUpload(course.buildRoster(ledger.Log{c.trialEntry()}, nil), c.Books, course, lab)
}

// checkUpload implements CheckUpload. The slice `books` contains only the newly passed grade books, not those that the
// results folder already has.
func checkUpload(r *roster.Roster, books []*lms.GradeBook, course *Course, lab *grader.Lab) (warning i18n.Text, err error) {
	for _, book := range books {
		if !slices.Contains(uploadSystems, book.System) {
			continue
		}
		noGrades := make([]*lms.Grade, len(book.People()))
		_, err := book.Upload(course.Assignment, course.assignmentNames(lab.Name), noGrades, false)
		var choose *lms.ColumnError
		switch {
		case errors.As(err, &choose) && choose.Wanted == "":
			warning = i18n.Sprintf("There will be no file for upload: %v", "不会有可以上传的文件：%v", choose)
		case err != nil:
			return warning, i18n.Errorf("%s: %v", "%s：%v", book.System, err)
		}
	}

	if len(books) > 0 {
		_, err = findUnmatched(r, course)
	}
	return warning, err
}

// assignmentNames returns the column names under which a grade book may list the assignment. They are used if the
// course file doesn't set "assignment".
func (c *Course) assignmentNames(lab string) []string { return []string{c.Title, lab} }

// An uploader builds the CSV files with grades for an LMS. It lives for one call of the function Report.
type uploader struct {
	*review
	now        time.Time
	grades     map[*roster.Student]*Grade
	selected   map[*roster.Student]bool // the students that Course.ReplaceOnly names
	replaceAll bool                     // whether Course.ReplaceOnly contains "all"

	histories map[string]uploadHistory // by student ID
	// These two maps describe the grades that someone may have entered in the LMS by hand. The upload keeps the grades
	// in `edited` ("85 ≠ 80"), and replaces the grades in `overwritten` ("85 → 80").
	edited, overwritten map[*roster.Student]string
	// keptPoints has the points from earlier uploads that stay in the LMS, although the student now has no submission.
	keptPoints map[bookRow]float64
	reopened   map[*roster.Student]string // the grades that are left out, because they would use up an attempt in Moodle
	oldReports map[*roster.Student]string // the changed grades whose comment in Moodle has an earlier report

	// withoutZero is the set of students who have no submission, but get no 0 while a question about that is open.
	withoutZero map[*roster.Student]bool
	failed      []lms.System // the systems for which an upload file could not be built
}

// writeUploads writes the upload files for Canvas and Moodle, sets r.Uploads, and deletes outdated upload files. It
// returns the uploader, so that checkUploads can report the problems that were found.
func (r *review) writeUploads(past *pastBook, now time.Time) (*uploader, error) {
	b, s := r.GradeBook, r.folder.store
	u := &uploader{
		review: r, now: now, histories: s.uploadHistories(b.folder, r.storedStates, past),
		withoutZero: make(map[*roster.Student]bool), keptPoints: make(map[bookRow]float64),
		grades: make(map[*roster.Student]*Grade), selected: make(map[*roster.Student]bool),
		edited: make(map[*roster.Student]string), overwritten: make(map[*roster.Student]string),
		reopened: make(map[*roster.Student]string), oldReports: make(map[*roster.Student]string),
	}
	b.getsReport = make(map[bookRow]bool)
	for _, g := range b.Students {
		u.grades[g.student] = g
	}
	for _, name := range b.folder.course.ReplaceOnly {
		student, _ := b.folder.Find(name) // unknown names were already rejected, so nil means "all"
		if student == nil {
			u.replaceAll = true
		} else {
			u.selected[student] = true
		}
	}

	matchErr := u.checkUnmatched()
	u.checkUnknownGroups()
	for _, system := range uploadSystems {
		u.addUploads(system, matchErr)
	}

	for _, file := range b.Uploads {
		b.listFile(file.File)
		if err := disk.Write(filepath.Join(s.dir, file.File), file.CSV); err != nil {
			return nil, err
		}
	}

	return u, s.removeOutdatedUploads(u)
}

// removeOutdatedUploads deletes the upload files that this command didn't write. If a file for an LMS could not be
// built, the earlier files for that LMS stay, and a warning names them.
func (s *Store) removeOutdatedUploads(u *uploader) error {
	entries, err := os.ReadDir(s.dir)
	var kept []string
	for _, e := range entries {
		failed := func(system lms.System) bool { return strings.HasPrefix(e.Name(), uploadStem(system)) }
		switch {
		case !isUpload(e.Name()) || slices.Contains(u.Files, e.Name()):
		case slices.ContainsFunc(u.failed, failed) && !u.options.ownsFolder:
			kept = append(kept, e.Name())
		default:
			err = cmp.Or(err, disk.Remove(filepath.Join(s.dir, e.Name())))
		}
	}

	if kept != nil {
		u.addUnresolved(i18n.Sprintf("An earlier command wrote %s, so its grades may be out of date",
			"%s 是之前的命令写出的，其中的成绩可能已经过时", strings.Join(kept, ", ")))
	}
	return err
}

// uploadStem returns the start of the names of all upload files for an LMS.
func uploadStem(system lms.System) string { return "grades-" + strings.ToLower(string(system)) }

var isUpload = regexp.MustCompile(`^grades-(canvas|moodle)(-selected)?(-book\d+)?\.csv$`).MatchString

// addUploads adds the files for one LMS to u.Uploads. matchErr is not nil if a student may be listed under another
// name, and would wrongly get 0 points. The instructor then gets a note instead of the files.
func (u *uploader) addUploads(system lms.System, matchErr error) {
	stem := uploadStem(system)
	books := booksOf(u.folder.Roster, system)
	exported := books != nil
	if !exported {
		b := u.createBook(system)
		if b.students == nil {
			return
		}
		books = []lmsBook{b}
	}

	var all, selected []*Upload
	refilled := false
	for _, b := range books {
		grades, err := u.decideGrades(b)
		err = cmp.Or(err, matchErr)
		if err != nil {
			u.failed = append(u.failed, system)
		}
		if err != nil && all == nil {
			u.addUnresolved(i18n.Sprintf("%s was not written: %v", "没有写出 %s：%v", stem+".csv", err))
			return
		} else if err != nil {
			u.addUnresolved(i18n.Sprintf("%s lacks the students of an older grade book, such as %s: %v",
				"%s 缺少较早的成绩册里的学生，例如 %s：%v", stem+".csv", b.students[0].ID, err))
			continue
		}

		file := u.buildFile(b, grades)
		refilled = u.record(b, file) || refilled
		if exported && system == lms.Canvas {
			u.checkAssignment(file)
		}
		all = addUpload(all, file, stem)

		// The students whose grades the instructor chose to replace (Course.ReplaceOnly) also get a separate file.
		for i, s := range b.students {
			if !u.selected[s] {
				grades[i] = nil
			}
		}
		if file := u.buildFile(b, grades); file.Students != nil {
			selected = addUpload(selected, file, stem+"-selected")
		}
	}

	if refilled || (exported && !books[0].inLastInput) {
		u.Notes = append(u.Notes, oldExportNotes[system])
	}
	u.notePoints(all[0], exported)
	if system == lms.Canvas {
		u.checkGroupGrades(all)
	}
	u.Uploads = slices.Concat(u.Uploads, all, selected)
}

// oldExportNotes warn that an export may no longer show the grades in the LMS.
var oldExportNotes = map[lms.System]i18n.Text{
	lms.Canvas: i18n.New(
		"There is no new export of the grade book of Canvas, so the upload can overwrite grades that were entered there "+
			"since an earlier batch. If there are any, export the grade book again",
		"没有新导出的 Canvas 成绩册，所以上传可能覆盖之前的批次以后在那里录入的成绩。如果有这样的成绩，请重新导出成绩册"),
	lms.Moodle: i18n.New(
		"There is no new worksheet, and Moodle skips the students who got a grade or feedback since its download. "+
			"If you have uploaded an earlier file, download the submissions and the worksheet again",
		"没有新的评分表，而 Moodle 会跳过在它下载之后得到过成绩或反馈的学生。如果你上传过之前的文件，请重新下载提交和评分表"),
}

// createBook returns a new grade book with the students who submitted through an LMS. It has no students if the LMS
// was not used, or if the download contains no user IDs.
func (u *uploader) createBook(system lms.System) (b lmsBook) {
	var people []lms.Person
	byNumber := make(map[string]*roster.Student)
	for _, g := range u.Students {
		// The attempt that counts may be an emailed or repacked file, so also look at the others.
		usedSystem := g.System == system ||
			slices.ContainsFunc(g.student.Attempts, func(a *roster.Attempt) bool { return a.System == system })
		if number := g.student.Numbers[system]; usedSystem && number != "" {
			people = append(people, lms.Person{ID: g.ID, Name: g.Name, Email: g.Email, Number: number})
			byNumber[number] = cmp.Or(byNumber[number], g.student)
		}
	}

	c := u.folder.course
	b.GradeBook = lms.NewGradeBook(system, cmp.Or(c.Assignment, c.Title, u.Lab), people)
	for _, p := range b.People() {
		b.students = append(b.students, byNumber[p.Number])
	}
	return b
}

// addUpload adds `file` to a list of upload files. If a listed file has the same header, the new rows are merged into
// that file. Otherwise `file` is appended, with a name that starts with the given stem.
func addUpload(all []*Upload, file *Upload, stem string) []*Upload {
	for _, listed := range all {
		head := uploadHead.Find(listed.CSV)
		if listed.Max == file.Max && bytes.HasPrefix(file.CSV, head) {
			listed.CSV = append(file.CSV, listed.CSV[len(head):]...)
			listed.Students = append(file.Students, listed.Students...)
			return all
		}
	}

	file.File = stem + ".csv"
	if all != nil {
		file.File = fmt.Sprintf("%s-book%d.csv", stem, len(all)+1)
	}
	return append(all, file)
}

// uploadHead matches the header rows of an upload file.
var uploadHead = regexp.MustCompile(`^.*\n(Points Possible,.*\n)?`)

// decideGrades returns the grade to upload for each row of the grade book b, or nil for the rows to leave out.
func (u *uploader) decideGrades(b lmsBook) ([]*lms.Grade, error) {
	c := u.folder.course
	grades := make([]*lms.Grade, len(b.students))
	for i, s := range b.students {
		// If the grader itself failed, the student is not at fault, so upload no grade instead of 0.
		if g := u.grades[s]; g != nil && g.Verdict != Ungraded {
			// Submitted makes the old grade replaceable. decideZero clears it where necessary.
			grades[i] = &lms.Grade{Points: lms.Points{Points: g.Final, Max: g.Max}, Submitted: true, Number: s.Numbers[b.System]}
		}
	}

	// A trial upload compares the new grades with the export.
	trial, err := b.Upload(c.Assignment, c.assignmentNames(u.Lab), grades, false)
	if err != nil {
		return nil, err
	}
	u.dropRepeatedRows(b, trial.Changes, grades)
	statuses := roster.WorksheetColumn(b.GradeBook, "Status")
	for i, p := range b.People() {
		if s := b.students[i]; grades[i] != nil {
			status := roster.MoodleStatus(statuses[p.Number])
			old := oldGrade{trial.Changes[i], assignmentKey(b.System, trial.Assignment, s), status}
			grades[i] = u.decideRow(b, s, grades[i], old)
		}
	}
	return grades, nil
}

// dropRepeatedRows leaves one grade for a student with several rows, as when the exports of two sections were pasted
// together. It prefers a row with an old grade. If the old grades differ, the one in the LMS is unknown, so the student
// gets no row and the instructor a warning.
func (u *uploader) dropRepeatedRows(b lmsBook, old []lms.Change, grades []*lms.Grade) {
	people := b.People()
	rows := make(map[string][]int) // by user ID
	for i, p := range people {
		rows[p.Number] = append(rows[p.Number], i)
	}
	for i, s := range b.students {
		same := rows[people[i].Number]
		if people[i].Number == "" || grades[i] == nil || len(same) == 1 || same[0] != i {
			continue
		}

		chosen, grade := i, grades[i]
		var cells []string
		for _, k := range same {
			grades[k] = nil
			if cell := normalizeGrade(old[k].Old); old[k].Outcome != lms.New && !slices.Contains(cells, cell) {
				chosen, cells = k, append(cells, cell)
			}
		}
		if len(cells) <= 1 || u.replaceAll || u.selected[s] {
			grades[chosen] = grade
			continue
		}
		u.addUnresolved(i18n.Sprintf(
			"The upload leaves out %s, who has several rows with different grades in the grade book (%s). Export the grade book again",
			"上传文件不含 %s，因为该学生在成绩册里有多行，而且成绩不同（%s）。请重新导出成绩册", people[i].Name, strings.Join(cells, ", ")))
	}
}

// normalizeGrade returns "40" for the cell "40.00", and leaves other text as it is.
func normalizeGrade(cell string) string {
	if n, ok := table.Number(cell); ok {
		return formatNumber(n)
	}
	return cell
}

// buildFile returns the upload file with the result of decideGrades.
func (u *uploader) buildFile(b lmsBook, grades []*lms.Grade) *Upload {
	c := u.folder.course
	book := withOffsets(*b.GradeBook, c.zone)
	out, _ := book.Upload(c.Assignment, c.assignmentNames(u.Lab), grades, false) // the trial upload has succeeded

	file := &Upload{System: b.System, Upload: *out}
	for i, change := range out.Changes {
		if s := b.students[i]; change.Outcome != "" {
			file.Students = append(file.Students, StudentChange{ID: s.ID, Change: change, Nothing: !u.grades[s].hasWork()})
		}
	}
	slices.SortStableFunc(file.Students, func(x, y StudentChange) int { return strings.Compare(x.ID, y.ID) })
	return file
}

// withOffsets returns a copy of a worksheet in which each grade's time includes the UTC offset of `zone`, if that is set.
// Moodle writes that time in the user's zone, but would read it in the site's zone, and then skip the row as outdated.
func withOffsets(book lms.GradeBook, zone *time.Location) *lms.GradeBook {
	col := roster.WorksheetIndex(&book, "Last modified (grade)")
	book.Rows = slices.Clone(book.Rows)
	for i, row := range book.Rows {
		if zone == nil || col < 0 || col >= len(row) {
			continue
		}
		_, local, _ := table.Time(row[col]) // "" for a cell such as "-"
		if at, err := time.ParseInLocation(table.Local, local, zone); err == nil {
			book.Rows[i] = slices.Concat(row[:col], []string{at.Format(time.RFC3339)}, row[col+1:])
		}
	}
	return &book
}

// decideRow returns a version of `grade` to upload for a student, or nil.
func (u *uploader) decideRow(b lmsBook, s *roster.Student, grade *lms.Grade, old oldGrade) *lms.Grade {
	h := u.histories[s.ID]
	switch {
	case old.status.IsReopened() && !u.selected[s]:
		// The row would grade the new, empty attempt, after which Moodle may open the next one.
		if all := h[b.System]; len(all) == 0 || formatNumber(all[len(all)-1].Points) != old.New {
			u.reopened[s] = old.New
		}
		return nil
	case old.Outcome == lms.Unchanged && !u.withoutZero[s]:
		grade.Replace = u.selected[s] || h.mayDiffer(b, old.Change)
	case !u.grades[s].hasWork() || u.withoutZero[s]:
		return u.decideZero(b, s, grade, old)
	case old.Outcome == lms.Kept && !old.Final:
		grade.Replace = u.decideReplacement(b, s, old)
	}
	return grade
}

// hasWork reports whether the student submitted something, or has points from the course file.
func (g *Grade) hasWork() bool { return g.Path != "" || g.hasPersonalPoints() }

// An oldGrade describes a student's cell in an exported grade book.
type oldGrade struct {
	lms.Change
	assignment string // the result of assignmentKey
	status     roster.MoodleStatus
}

// decideZero returns the grade to upload for a student who has no submission: a version of `zero`, or nil. If the LMS
// keeps points from an earlier upload, it adds them to u.keptPoints.
func (u *uploader) decideZero(b lmsBook, s *roster.Student, zero *lms.Grade, old oldGrade) *lms.Grade {
	if old.Outcome == lms.Kept && !old.Final && !u.withoutZero[s] && u.mayReplaceWithZero(b, s, old) {
		zero.Replace = u.decideReplacement(b, s, old)
		if zero.Replace && !u.selected[s] && u.histories[s.ID].provenance(b, old.assignment, old.Old) != fromUpload {
			u.overwritten[s] = old.Old + " → " + old.New // even with --replace-grades=all
		}
	} else if (u.withoutZero[s] && old.Outcome != lms.Kept) || u.now.Before(u.grades[s].Extension) {
		zero = nil
	} else {
		zero.Submitted = false
	}

	if old.Outcome == lms.Kept && (zero == nil || !zero.Replace) {
		u.keptPoints[bookRow{s, b.System}] = u.histories[s.ID].pointsInLMS(b, old.Old)
	}
	return zero
}

// mayReplaceWithZero reports whether the upload may replace the grade in the LMS of a student who has no submission.
// Such a grade was usually entered by hand, for example after an oral exam, so even --replace-grades=all keeps it. The
// exceptions are a student whom the instructor names, and a grade from a recent upload file, for example because the
// student was in the wrong team.
func (u *uploader) mayReplaceWithZero(b lmsBook, s *roster.Student, old oldGrade) bool {
	h := u.histories[s.ID]
	if u.selected[s] || h.wroteRecently(b, old.assignment, old.Old) {
		return true
	}
	if h.hasPoints(b.System) && h.pointsInLMS(b, old.Old) == 0 {
		u.edited[s] = old.Old + " ≠ " + old.New
	}
	return false
}

// decideReplacement reports whether the upload replaces a student's existing grade in the LMS. If the grade may have
// been entered by hand, and Course.ReplaceOnly doesn't cover the student, it adds the student to u.edited or
// u.overwritten.
func (u *uploader) decideReplacement(b lmsBook, s *roster.Student, change oldGrade) bool {
	if u.selected[s] || u.replaceAll {
		return true
	}

	replace := u.folder.course.ReplaceGrades
	switch from := u.histories[s.ID].provenance(b, change.assignment, change.Old); {
	case from == editedInLMS:
		u.edited[s] = change.Old + " ≠ " + change.New
		return false
	case from == uncertain && replace:
		u.overwritten[s] = change.Old + " → " + change.New
	}
	return replace
}

// record adds the grades in an upload file to the histories, and decides who gets a report. It returns true if an
// earlier batch already wrote different grades into the same export b. The instructor probably uploaded those grades,
// so b no longer shows what the LMS contains.
func (u *uploader) record(b lmsBook, file *Upload) (refilled bool) {
	filled, differs := false, false
	comments := roster.WorksheetColumn(b.GradeBook, "Feedback comments")
	for i, p := range b.People() {
		s, change := b.students[i], file.Changes[i]
		if u.grades[s] == nil || u.grades[s].Verdict == Ungraded {
			continue
		}
		h := u.histories[s.ID]
		filled = filled || slices.ContainsFunc(h[b.System], func(w writtenGrade) bool { return w.Export == b.exportID })
		if change.Outcome != "" {
			differs = h.add(b, assignmentKey(b.System, file.Assignment, s), change) || differs
		}

		// A report would contradict a grade that stays. A student without a submission needs a report only in Moodle,
		// where it replaces the report on points that were uploaded earlier.
		hasNewGrade := change.Outcome != "" && change.Outcome != lms.Kept
		needsReport := u.grades[s].Path != "" || (b.System == lms.Moodle && h.hasPoints(b.System))
		row := bookRow{s, b.System}
		u.getsReport[row] = u.getsReport[row] || (hasNewGrade && needsReport)
		if change.Outcome == lms.Changed && reportInComment.MatchString(comments[p.Number]) {
			u.oldReports[s] = change.Old + " → " + change.New
		}
	}
	return filled && differs
}

// reportInComment matches the reports that the releases up to 0.13 uploaded as comments to Moodle. The export
// drops the line break after the name, as in "Ada Lovelace15 of 20 points". A teacher's own "8 of 10 points" differs.
var reportInComment = regexp.MustCompile(`\pL\d[\d.]* (of [\d.]+ points|分（满分)`)

// notePoints adds a note if the assignment's maximum points in the LMS are unknown, or differ from the lab's maximum.
// It also adds a note if the upload will create a new assignment.
func (b *GradeBook) notePoints(file *Upload, exported bool) {
	switch {
	case len(b.Students) == 0:
	case file.Max > 0 && file.Max != b.Students[0].Max:
		b.Notes = append(b.Notes, i18n.Sprintf(
			"%s gives %s points for this assignment, so the grades are scaled from %s points",
			"%s 中这项作业的满分是 %s 分，所以成绩已从 %s 分按比例换算", file.System, formatNumber(file.Max), formatNumber(b.Students[0].Max)))
	case file.Max == 0 && exported:
		b.Notes = append(b.Notes, i18n.Sprintf(
			"The grade book of %s doesn't say how many points the assignment has. The grades are out of %s",
			"%s 的成绩册没有说明作业的满分。这些成绩的满分是 %s 分", file.System, formatNumber(b.Students[0].Max)))
	}
	if !exported && file.System == lms.Canvas {
		b.Notes = append(b.Notes, i18n.Sprintf(
			"Canvas will create a new assignment %q from %s. To fill an existing one, add the exported grade book",
			"Canvas 会用 %[2]s 新建一项作业 %[1]q。要写入已有的作业，请添加导出的成绩册", file.Assignment, "grades-canvas.csv"))
	}
}

package batch

// This file writes the CSV files with which the instructor uploads the grades to a learning management system (LMS),
// either Canvas or Moodle. It fills in the grade books that the instructor exported from the LMS. Without an
// export there is no upload, because only the export has the assignment's maximum, and the grades that must stay.
//
// The uploads are drafted with all grades, because some questions are about the files as a whole. They are written only
// after the last question, without the rows that any question puts in doubt.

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

	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/grader/internal/course/table"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/safewrite"
)

// Counts returns how many grades the upload adds and changes, how many it keeps although they differ, and how many are
// the same already.
func (u *Upload) Counts() (added, changed, kept, same int) {
	count := make(map[lms.Outcome]int)
	for _, s := range u.Students {
		count[s.Outcome]++
	}
	return count[lms.New], count[lms.Changed], count[lms.Kept], count[lms.Unchanged]
}

// checkUpload returns an error if the grades could not be uploaded, for example because a student who submitted would
// get no points. The slice `books` contains only the newly passed grade books, not those that the results folder
// already has.
func checkUpload(r *roster.Roster, books []*lms.GradeBook, course *Course) (err error) {
	for _, book := range books {
		if !slices.Contains(uploadSystems, book.System) {
			continue
		}
		noGrades := make([]*lms.Grade, len(book.People()))
		_, err := book.Upload(course.Assignment, noGrades, false)
		var choose *lms.ColumnError
		switch {
		case errors.As(err, &choose) && choose.Wanted == "":
			// The course file chooses no column. The grading can go on, and Report guesses one, or asks.
		case err != nil:
			return i18n.Errorf("%s: %v", "%s：%v", book.System, err)
		}
	}

	if len(books) > 0 {
		_, err = findUnmatched(r, course)
	}
	return err
}

// An uploader builds the CSV files with grades for an LMS. It lives for one call of the function Report.
type uploader struct {
	*review
	now        time.Time
	grades     map[*roster.Student]*Grade
	selected   map[*roster.Student]bool // the students that Course.ReplaceOnly names
	replaceAll bool                     // whether Course.ReplaceOnly contains "all"

	past      *pastBook                // the previous grade book, or nil
	histories map[string]uploadHistory // by student ID
	drafts    map[lms.System][]*draft  // one for each grade book of an LMS, the newest first

	// These three maps describe the grades that someone may have entered in the LMS by hand. The upload keeps the grades
	// in `edited` and `unexplained` ("85 ≠ 80"), and replaces the grades in `overwritten` ("85 → 80").
	edited, unexplained, overwritten map[*roster.Student]string
	// keptPoints has the points from earlier uploads that stay in the LMS, although the student now has no submission.
	keptPoints    map[bookRow]float64
	reopened      map[*roster.Student]string // the grades that are left out, because they would use up an attempt in Moodle
	gradedExcused map[*roster.Student]string // the LMS that may have a grade for an excused student, and has no EX
	oldReports    map[*roster.Student]string // the changed grades whose comment in Moodle has an earlier report

	notDue     map[*roster.Student]bool   // the students who get no 0 yet, because they can still submit
	earlyZeros map[*roster.Student]string // the LMS in which such a student may have a 0 from an earlier upload
	released   map[*roster.Student]bool   // the students in doubt whose rows don't wait (see pastBook.hasDoubtedRow)
}

// A draft is the upload for one grade book, before the rows in doubt are held back.
type draft struct {
	book       lmsBook
	assignment string       // the result of assignmentIn
	grades     []*lms.Grade // by the book's rows; nil for a row to leave out
	file       *Upload
}

// draftUploads drafts the upload files for Canvas and Moodle, and asks the questions about them.
func (r *review) draftUploads(past *pastBook, now time.Time) *uploader {
	f := r.folder
	u := &uploader{
		review: r, now: now, past: past, histories: f.store.uploadHistories(f, r.storedStates, past),
		drafts: make(map[lms.System][]*draft), keptPoints: make(map[bookRow]float64),
		grades: make(map[*roster.Student]*Grade), selected: make(map[*roster.Student]bool),
		edited: make(map[*roster.Student]string), overwritten: make(map[*roster.Student]string),
		reopened: make(map[*roster.Student]string), oldReports: make(map[*roster.Student]string),
		unexplained: make(map[*roster.Student]string), earlyZeros: make(map[*roster.Student]string),
		notDue: make(map[*roster.Student]bool), released: make(map[*roster.Student]bool),
		gradedExcused: make(map[*roster.Student]string),
	}
	for _, g := range r.Students {
		u.grades[g.student] = g
	}
	for _, name := range f.course.ReplaceOnly {
		students, _ := f.FindAll(name) // ambiguous names were already rejected
		for _, s := range students {
			u.selected[s] = true
		}
		if name == everyone && students == nil {
			u.replaceAll = true
		}
	}

	matchErr := u.checkUnmatched()
	u.checkUnknownGroups()
	for _, system := range uploadSystems {
		if u.draftFiles(system, matchErr) {
			u.checkOmittedGrades(system)
		}
	}
	u.checkGroupGrades(u.draftedRows(lms.Canvas))
	u.checkOldGrades()
	return u
}

// draftedRows returns the changes in all drafts for an LMS.
func (u *uploader) draftedRows(system lms.System) (all []StudentChange) {
	for _, d := range u.drafts[system] {
		all = append(all, d.file.Students...)
	}
	return all
}

// write writes the upload files without the rows in doubt, and deletes the outdated files. It sets u.Uploads and
// u.Waiting, and adds the written grades to u.states. No question may be asked afterwards.
func (u *uploader) write() error {
	u.getsReport, u.hasReport = make(map[bookRow]bool), make(map[bookRow]bool)
	u.keepReports()
	for _, system := range uploadSystems {
		if u.drafts[system] != nil {
			u.addUploads(system)
		}
	}
	for _, g := range u.Students {
		g.reportWaits = u.waits(g.student)
	}
	u.noteRows()
	for id, history := range u.histories {
		if len(history) > 0 {
			state := u.states[id]
			state.Uploads = history
			u.states[id] = state
		}
	}

	dir := u.folder.store.dir
	for _, file := range u.Uploads {
		u.listFile(file.File)
		if err := safewrite.Write(filepath.Join(dir, file.File), file.CSV); err != nil {
			return err
		}
	}

	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		if isUpload(e.Name()) && !slices.Contains(u.Files, e.Name()) {
			err = cmp.Or(err, safewrite.Remove(filepath.Join(dir, e.Name())))
		}
	}
	return err
}

// noteRows names the students who get no 0 yet, and those whose grades --replace-grades replaces although we didn't
// upload them. Neither needs an answer.
func (u *uploader) noteRows() {
	var notDue, replaced []string
	for _, g := range u.Students {
		if u.notDue[g.student] {
			notDue = append(notDue, formatStudents(g.student))
		}
		if change := u.overwritten[g.student]; change != "" && !g.reportWaits {
			replaced = append(replaced, formatStudents(g.student)+" ("+change+")")
		}
	}
	if notDue != nil {
		u.Notes = append(u.Notes, i18n.Sprintf("The upload has no 0 yet for the students who can still submit without a penalty: %s",
			"这些学生现在提交仍不扣分，所以上传文件暂时不给他们 0 分：%s", joinFirstTen(notDue)))
	}
	if replaced != nil {
		u.Notes = append(u.Notes, i18n.Sprintf(
			"The upload replaces grades that someone may have entered in the grade book: %s. "+
				"To keep one, set the student's points in the course file, or name only the others: --replace-grades=STUDENTS",
			"上传会替换一些可能是手工录入成绩册的成绩：%s。"+
				"要保留某个成绩，请在课程文件里设置该学生的 points，或只列出其他学生：--replace-grades=STUDENTS", strings.Join(replaced, ", ")))
	}
}

// uploadStem returns the start of the names of all upload files for an LMS.
func uploadStem(system lms.System) string { return "grades-" + strings.ToLower(string(system)) }

var isUpload = regexp.MustCompile(`^grades-(canvas|moodle)(-selected)?(-book\d+)?\.csv$`).MatchString

// draftFiles adds the drafts for one LMS to u.drafts, and reports whether that succeeded for all its grade books.
// matchErr is not nil if a student may be listed under another name, and would wrongly get 0 points. The instructor then
// gets a question instead of the files.
func (u *uploader) draftFiles(system lms.System, matchErr error) (complete bool) {
	name := uploadStem(system) + ".csv"
	books := booksOf(u.folder.Roster, system)
	if books == nil {
		u.noteMissingExport(system)
		return true
	}

	complete = true
	for i, b := range books {
		assignment := u.folder.assignmentIn(b.export)
		grades, err := u.decideGrades(b, assignment)
		err = cmp.Or(err, matchErr)
		if err != nil && i == 0 {
			u.askAboutClass(i18n.Sprintf("%s was not written: %v", "未能生成 %s：%v", name, err))
			return false
		} else if err != nil {
			u.askAbout(b.students, i18n.Sprintf("%s lacks the students of an older grade book, such as %s: %v",
				"%s 缺少较早的成绩册里的学生，例如 %s：%v", name, b.students[0].ID, err))
			complete = false
			continue
		}

		d := &draft{book: b, assignment: assignment, grades: grades}
		d.file = u.buildFile(d)
		u.drafts[system] = append(u.drafts[system], d)
		u.findOldReports(d)
		if system == lms.Canvas {
			u.checkAssignment(d.file)
		}
	}
	return complete
}

// addUploads turns the drafts for one LMS into files, and adds them to u.Uploads.
func (u *uploader) addUploads(system lms.System) {
	stem := uploadStem(system)
	var all, selected []*Upload
	refilled := false
	for _, d := range u.drafts[system] {
		u.holdBack(d)
		file := u.buildFile(d)
		u.decideReports(d.book, file)
		refilled = u.record(d.book, file) || refilled
		all = addUpload(all, file, stem)

		// The students whose grades the instructor chose to replace (Course.ReplaceOnly) also get a separate file.
		for i, s := range d.book.students {
			if !u.selected[s] {
				d.grades[i] = nil
			}
		}
		if file := u.buildFile(d); file.Students != nil {
			selected = addUpload(selected, file, stem+"-selected")
		}
	}

	if refilled || !u.drafts[system][0].book.export.InLast {
		u.Notes = append(u.Notes, oldExportNotes[system])
	}
	u.notePoints(all[0])
	u.Uploads = slices.Concat(u.Uploads, all, selected)
}

// oldExportNotes warn that an export may no longer show the grades in the LMS.
var oldExportNotes = map[lms.System]i18n.Text{
	lms.Canvas: i18n.New(
		"There is no new export of the grade book of Canvas, so the upload can overwrite grades that were entered there "+
			"since an earlier batch. If there are any, export the grade book again",
		"没有新导出的 Canvas 成绩册，所以上传可能覆盖上次上传之后在 Canvas 里录入的成绩。如果有这样的成绩，请重新导出成绩册"),
	lms.Moodle: i18n.New(
		"There is no new worksheet, and Moodle skips the students who got a grade or feedback since its download. "+
			"If you have uploaded an earlier file, download the submissions and the worksheet again",
		"没有新的评分表，而 Moodle 会跳过在它下载之后得到过成绩或反馈的学生。如果你上传过之前的文件，请重新下载提交和评分表"),
}

// noteMissingExport explains why there is no upload, if students submitted through an LMS.
func (u *uploader) noteMissingExport(system lms.System) {
	isFromSystem := func(a *roster.Attempt) bool { return a.System == system }
	if slices.ContainsFunc(u.Students, func(g *Grade) bool { return slices.ContainsFunc(g.student.Attempts, isFromSystem) }) {
		u.Notes = append(u.Notes, missingExportNotes[system])
	}
}

var missingExportNotes = map[lms.System]i18n.Text{
	lms.Canvas: i18n.New("To get a file of grades for Canvas, add the export of its grade book",
		"要得到可上传到 Canvas 的成绩文件，请添加从 Canvas 导出的成绩册"),
	lms.Moodle: i18n.New("To get a file of grades for Moodle, add the assignment's grading worksheet",
		"要得到可上传到 Moodle 的成绩文件，请添加这项作业的评分表"),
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
func (u *uploader) decideGrades(b lmsBook, assignment string) ([]*lms.Grade, error) {
	grades := make([]*lms.Grade, len(b.students))
	for i, s := range b.students {
		// If the grader itself failed, the student is not at fault, so upload no grade instead of 0.
		if g := u.grades[s]; g != nil && g.Verdict != verdict.Ungraded && !s.Left {
			// Submitted makes the old grade replaceable. decideZero clears it where necessary.
			grades[i] = &lms.Grade{Points: lms.Points{Points: g.Final, Max: g.Max}, Submitted: true, Number: s.Numbers[b.System]}
			grades[i].Excused = g.Excused
		}
	}

	// A trial upload compares the new grades with the export.
	trial, err := b.Upload(assignment, grades, false)
	if err != nil {
		return nil, err
	}
	if trial.Max <= 0 {
		return nil, i18n.Errorf(
			"the grade book doesn't say how many points the assignment has. Set its points in %s, and export it again",
			"成绩册没有说明作业的满分。请在 %s 里设置满分，再重新导出", b.System)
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
		u.askAbout([]*roster.Student{s}, i18n.Sprintf(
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

// buildFile returns the upload file with a draft's grades.
func (u *uploader) buildFile(d *draft) *Upload {
	b := d.book
	book := withOffsets(*b.GradeBook, u.folder.course.zone)
	out, _ := book.Upload(d.assignment, d.grades, false) // the trial upload has succeeded

	file := &Upload{System: b.System, Upload: *out}
	for i, change := range out.Changes {
		if s := b.students[i]; change.Outcome != "" {
			file.Students = append(file.Students,
				StudentChange{ID: s.ID, Change: change, Nothing: !u.grades[s].hasWork(), Doubted: u.released[s]})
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

// record adds the grades in an upload file to the histories. It returns true if an
// earlier batch already wrote different grades into the same export b. The instructor probably uploaded those grades,
// so b no longer shows what the LMS contains.
func (u *uploader) record(b lmsBook, file *Upload) (refilled bool) {
	filled, differs := false, false
	for i, s := range b.students {
		change := file.Changes[i]
		if u.grades[s] == nil || u.grades[s].Verdict == verdict.Ungraded {
			continue
		}
		h := u.histories[s.ID]
		filled = filled || slices.ContainsFunc(h[b.System], func(w writtenGrade) bool { return w.Export == b.exportID })
		if change.Outcome != "" {
			differs = h.add(b, assignmentKey(b.System, file.Assignment, s), change) || differs
		}
	}
	return filled && differs
}

// notePoints tells the instructor and the students if the assignment's maximum in the LMS differs from the lab's.
func (b *GradeBook) notePoints(file *Upload) {
	if len(b.Students) == 0 || file.Max == b.Students[0].Max {
		return
	}
	b.Notes = append(b.Notes, i18n.Sprintf(
		"%s gives %s points for this assignment, so the grades are scaled from %s points",
		"%s 中这项作业的满分是 %s 分，所以成绩已从 %s 分按比例换算", file.System, formatNumber(file.Max), formatNumber(b.Students[0].Max)))
	for _, g := range b.Students {
		if g.student.Numbers[file.System] != "" {
			g.lmsScale = lmsScale{file.System, file.Max}
		}
	}
}

package batch

// This file writes the CSV files with which the instructor uploads the grades to a learning management system (LMS),
// either Canvas or Moodle. It fills in the grade books that the instructor exported from the LMS. Without an
// export there is no upload, because only the export has the assignment's maximum, and the grades that must stay.
//
// Moodle skips the rows of a worksheet that are outdated, so every command writes its upload. For Canvas, only a command
// that is given an export does (input_export.go). The others still draft one from the stored export, to ask the same
// questions.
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
	"github.com/raftlab/raftlab/grader/internal/course/semester"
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

// HasRows reports whether the upload changes any grade.
func (u *Upload) HasRows() bool { return slices.ContainsFunc(u.Students, StudentChange.HasRow) }

// checkUpload returns an error if the grades could not be uploaded with the grade books that a command was given.
func (f *folder) checkUpload(books []*lms.GradeBook) error {
	for _, book := range books {
		if !slices.Contains(uploadSystems, book.System) {
			continue
		}
		column, _ := f.course.chooseColumn(book, "", uploadedColumn(f.storedStates))
		_, err := book.Upload(cmp.Or(column, f.course.Assignment), make([]*lms.Grade, len(book.People())))
		// If the course file chooses no column, the grading can go on, and Report asks.
		if choose, _ := errors.AsType[*lms.ColumnError](err); err != nil && (choose == nil || choose.Wanted != "") {
			return i18n.Errorf("%s: %v", "%s：%v", book.System, err)
		}
	}
	return nil
}

// An uploader builds the CSV files with grades for an LMS. It lives for one call of the function Report.
type uploader struct {
	*review
	now    time.Time
	grades map[*roster.Student]*Grade
	past   *pastBook               // the previous grade book, or nil
	drafts map[lms.System][]*draft // one for each grade book of an LMS, the newest first

	// These maps have the subjects of the questions in checkRows, such as "85 ≠ 80".
	unexplained, staleGrades, reopened, gradedExcused, oldReports map[*roster.Student]string
	newEdits, overwritten                                         []string // students with their grades, for notes

	missing  map[*roster.Student]bool // the students who have no submission, and no grade in the LMS
	released map[*roster.Student]bool // the students in doubt whose rows don't wait (see pastBook.hasDoubtedRow)
}

// A draft is the upload for one grade book, before the rows in doubt are held back.
type draft struct {
	book   lmsBook
	column string       // the header in Canvas
	rows   []*uploadRow // by the book's rows; nil if the row is nobody's, or the student has no grade
	grades []*lms.Grade // likewise; nil for a row to leave out
	file   *Upload
}

// draftUploads drafts the upload files for Canvas and Moodle, and asks the questions about them.
func (r *review) draftUploads(past *pastBook, now time.Time) *uploader {
	u := &uploader{
		review: r, now: now, past: past, drafts: make(map[lms.System][]*draft), grades: make(map[*roster.Student]*Grade),
		unexplained: make(map[*roster.Student]string), staleGrades: make(map[*roster.Student]string),
		reopened: make(map[*roster.Student]string), gradedExcused: make(map[*roster.Student]string),
		oldReports: make(map[*roster.Student]string),
		missing:    make(map[*roster.Student]bool), released: make(map[*roster.Student]bool),
	}
	for _, g := range r.Students {
		u.grades[g.student] = g
	}
	r.folder.rebuildUploads(past)

	u.checkUnmatched()
	u.checkUnknownGroups()
	for _, system := range uploadSystems {
		u.draftFiles(system)
	}
	u.checkGroupGrades()
	u.checkRows()
	return u
}

// write writes the upload files without the rows in doubt, and deletes the outdated files. It sets u.Uploads and
// u.Waiting, and adds the written grades to u.states. No question may be asked afterwards.
func (u *uploader) write() error {
	u.getsReport, u.hasReport = make(map[bookRow]bool), make(map[bookRow]bool)
	given := u.folder.store.export
	u.NeedsExport = (u.drafts[lms.Canvas] != nil || u.submittedThrough(lms.Canvas)) && (given == nil || !given.isRecent)
	for _, system := range uploadSystems {
		if u.drafts[system] != nil && !(system == lms.Canvas && u.NeedsExport) {
			u.addUploads(system)
		}
	}
	for _, g := range u.Students {
		g.reportWaits = u.waits(g.student)
	}
	u.storeStates()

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

// storeStates adds to u.states what the next command must know about the LMS.
func (u *uploader) storeStates() {
	for id, known := range u.folder.lmsStates {
		if state := u.states[id]; !known.isEmpty() {
			state.lmsState = known
			u.states[id] = state
		}
	}
	if class, export := u.states[wholeClass], u.folder.currentExport(); export.Hash != "" {
		class.Export = export
		u.states[wholeClass] = class
	}
}

// uploadStem returns the start of the names of all upload files for an LMS.
func uploadStem(system lms.System) string { return "grades-" + strings.ToLower(string(system)) }

// isUpload matches the names of the upload files. Releases up to 0.16 also wrote those with "-selected".
var isUpload = regexp.MustCompile(`^grades-(canvas|moodle)(-selected)?(-book\d+)?\.csv$`).MatchString

// uploadBooks returns the grade books that get an upload. Moodle can have a worksheet for each group of students.
func (f *folder) uploadBooks(system lms.System) []lmsBook {
	books := booksOf(f.Roster, system)
	if system == lms.Canvas && books != nil {
		books[0].isNew = f.store.export.replaces(f.storedStates[wholeClass].Export)
		return books[:1]
	}
	return books
}

// draftFiles adds the drafts for one LMS to u.drafts.
func (u *uploader) draftFiles(system lms.System) {
	name := uploadStem(system) + ".csv"
	books := u.folder.uploadBooks(system)
	if books == nil && system == lms.Moodle && u.submittedThrough(system) {
		u.Notes = append(u.Notes, i18n.New("To get a file of grades for Moodle, add the assignment's grading worksheet",
			"要得到可上传到 Moodle 的成绩文件，请添加这项作业的评分表"))
	}

	for i, b := range books {
		column, isGuess := u.folder.columnIn(b.export)
		d := &draft{book: b, column: cmp.Or(column, u.folder.course.Assignment, uploadedColumn(u.folder.storedStates))}
		if err := u.decideGrades(d); err != nil && i == 0 {
			u.askAboutClass(i18n.Sprintf("%s was not written: %v", "未能生成 %s：%v", name, err))
			return
		} else if err != nil {
			u.askAbout(b.students, i18n.Sprintf("%s lacks the students of an older grade book, such as %s: %v",
				"%s 缺少较早的成绩册里的学生，例如 %s：%v", name, b.students[0].ID, err))
			continue
		}

		d.file = u.buildFile(d)
		u.drafts[system] = append(u.drafts[system], d)
		u.findOldReports(d)
		if system == lms.Canvas {
			u.checkAssignment(d.file, isGuess)
		}
		if i == 0 {
			u.notePoints(d.file)
		}
		for _, s := range d.file.Students {
			if s.IsKept() {
				u.kept = append(u.kept, semester.KeptGrade{Student: s.ID, Old: s.Old, New: s.New})
			}
		}
	}
}

// submittedThrough reports whether any student has an attempt from an LMS.
func (b *GradeBook) submittedThrough(system lms.System) bool {
	isFromSystem := func(a *roster.Attempt) bool { return a.System == system }
	return slices.ContainsFunc(b.Students, func(g *Grade) bool { return slices.ContainsFunc(g.student.Attempts, isFromSystem) })
}

// addUploads turns the drafts for one LMS into files, and adds them to u.Uploads.
func (u *uploader) addUploads(system lms.System) {
	var all []*Upload
	isRefilled := false
	for _, d := range u.drafts[system] {
		u.holdBack(d)
		file := u.buildFile(d)
		u.decideReports(d, file)
		isRefilled = d.record(file) || isRefilled
		all = addUpload(all, file, uploadStem(system))
	}
	u.Uploads = append(u.Uploads, all...)

	if system == lms.Moodle && (isRefilled || !u.drafts[system][0].book.export.InLast) {
		u.Notes = append(u.Notes, i18n.New(
			"There is no new worksheet, and Moodle skips the students who got a grade or feedback since its download. "+
				"If you have uploaded an earlier file, download the submissions and the worksheet again",
			"没有新的评分表，而 Moodle 会跳过在它下载之后得到过成绩或反馈的学生。如果你上传过之前的文件，请重新下载提交和评分表"))
	}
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

// decideGrades sets d.rows and d.grades.
func (u *uploader) decideGrades(d *draft) error {
	b := d.book
	d.rows, d.grades = make([]*uploadRow, len(b.students)), make([]*lms.Grade, len(b.students))
	for i, s := range b.students {
		// If the grader itself failed, the student is not at fault, so upload no grade instead of 0.
		if g := u.grades[s]; g != nil && g.Verdict != verdict.Ungraded && !s.Left {
			d.grades[i] = &lms.Grade{Points: lms.Points{Points: g.Final, Max: g.Max}, Number: s.Numbers[b.System], Excused: g.Excused}
		}
	}

	// A trial upload compares the new grades with the export.
	trial, err := b.Upload(d.column, d.grades)
	if err != nil {
		return err
	}
	if trial.Max <= 0 {
		return i18n.Errorf(
			"the grade book doesn't say how many points the assignment has. Set its points in %s, and export it again",
			"成绩册没有说明作业的满分。请在 %s 里设置满分，再重新导出", b.System)
	}
	u.dropRepeatedRows(b, trial.Changes, d.grades)
	statuses := roster.WorksheetColumn(b.GradeBook, "Status")
	for i, p := range b.People() {
		if s := b.students[i]; d.grades[i] != nil {
			g := u.grades[s]
			d.rows[i] = &uploadRow{
				Grade: g, Change: trial.Changes[i], book: b, assignment: assignmentKey(b.System, trial.Assignment, s),
				max: trial.Max, state: u.folder.lmsStateOf(s.ID), isMissing: g.Path == "" && g.Final == 0 && !u.folder.setsPoints(g),
			}
			d.grades[i] = u.decideRow(d.rows[i], d.grades[i], roster.MoodleStatus(statuses[p.Number]))
		}
	}
	return nil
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
			if cell := lms.NormalizeGrade(b.System, old[k].Old); old[k].Outcome != lms.New && !slices.Contains(cells, cell) {
				chosen, cells = k, append(cells, cell)
			}
		}
		if len(cells) <= 1 || u.folder.replaced[s.ID] {
			grades[chosen] = grade
			continue
		}
		u.askAbout([]*roster.Student{s}, i18n.Sprintf(
			"The upload leaves out %s, who has several rows with different grades in the grade book (%s). Export the grade book again",
			"上传文件不含 %s，因为该学生在成绩册里有多行，而且成绩不同（%s）。请重新导出成绩册", people[i].Name, strings.Join(cells, ", ")))
	}
}

// buildFile returns the upload file with a draft's grades.
func (u *uploader) buildFile(d *draft) *Upload {
	b := d.book
	book := withOffsets(*b.GradeBook, u.folder.course.zone)
	out, _ := book.Upload(d.column, d.grades) // the trial upload has succeeded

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

// record adds the grades in an upload file to the students' histories. It returns true if an earlier command has written
// different grades into the same worksheet. The instructor probably uploaded those, so the worksheet is outdated.
func (d *draft) record(file *Upload) (isRefilled bool) {
	wasFilled, differs := false, false
	for i, r := range d.rows {
		if r == nil {
			continue
		}
		written := r.written()
		wasFilled = wasFilled || slices.ContainsFunc(written, func(w writtenGrade) bool { return w.Export == d.book.hash })

		// An exported grade that equals ours counts as our last upload. That needs a newer export than our last file, which
		// may have been uploaded since.
		change := file.Changes[i]
		isCurrent := len(written) == 0 || d.book.isNewerThan(written[len(written)-1].Export)
		isOurs := change.Outcome == lms.Unchanged && !r.Excused && !r.isEdited() && isCurrent
		if change.HasRow() || isOurs {
			differs = differs || len(written) == 0 || written[len(written)-1].cell() != change.New
			r.record(change.New, d.book.worksheetHash())
		}
	}
	return wasFilled && differs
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

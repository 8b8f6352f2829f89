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

// namesColumn reports whether a column in Canvas's grade book, such as "Raft lab (77)", is certainly the assignment
// that is being graded. It is not enough that the column mentions the lab's name, as "Raft paper questions (70)" does.
func (c *Course) namesColumn(column, lab string) bool {
	i := strings.LastIndexAny(column, "(（")
	if i < 0 {
		return false
	}

	name := table.Fold(column[:i])
	number := table.Fold(column[i:])
	if c.Assignment != "" {
		return slices.Contains([]string{name, number, name + number}, table.Fold(c.Assignment))
	}
	defaults := []string{table.Fold(c.Title), table.Fold(lab), table.Fold(lab + " lab"), table.Fold(lab + " 实验")}
	return slices.Contains(defaults, name)
}

// An uploader builds the CSV files with grades for an LMS. It lives for one call of the function Report.
type uploader struct {
	*GradeBook
	view       view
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
	// assumedColumns lists the Canvas assignments that receive the grades, although their names only partly match the
	// expected name.
	assumedColumns []string

	unmatched []unmatchedStudent // the students who submitted, but have no row to fill in
	// mayHaveSubmitted is the set of students without a submission who could be one of the unmatched students.
	mayHaveSubmitted map[*roster.Student]bool
	failed           []lms.System // the systems for which an upload file could not be built
}

// writeUploads writes the upload files for Canvas and Moodle, sets r.Uploads, and deletes outdated upload files. It
// returns the uploader, so that checkUploads can report the problems that were found.
func (r *review) writeUploads(past *pastBook, now time.Time) (*uploader, error) {
	b, s := r.GradeBook, r.folder.store
	u := &uploader{
		GradeBook: b, view: b.folder.studentView(now), now: now, histories: s.uploadHistories(b.folder, r.storedStates, past),
		mayHaveSubmitted: make(map[*roster.Student]bool), keptPoints: make(map[bookRow]float64),
		grades: make(map[*roster.Student]*Grade), selected: make(map[*roster.Student]bool),
		edited: make(map[*roster.Student]string), overwritten: make(map[*roster.Student]string),
	}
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

	unmatched, matchErr := findUnmatched(b.folder.Roster, b.folder.course)
	if matchErr == nil {
		u.unmatched = unmatched
	}
	for _, missing := range u.unmatched {
		for _, row := range missing.possibleRows {
			if !r.isConfirmed(missing.ID, unmatchedNote, missing.subject()) {
				u.mayHaveSubmitted[row.Student] = true
			}
		}
	}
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
	c := u.folder.course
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

	unknownGroups := system == lms.Canvas && u.noteGroups(books)
	var all, selected []*Upload
	refilled := false
	for _, b := range books {
		b = u.withoutRepeatedRows(b)
		if len(b.students) == 0 && all != nil {
			continue
		}
		file, err := u.fill(b, unknownGroups)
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

		refilled = u.addToHistories(b, file) || refilled
		assumed := exported && system == lms.Canvas && !c.namesColumn(file.Assignment, u.Lab)
		if assumed && !slices.Contains(u.assumedColumns, file.Assignment) {
			u.assumedColumns = append(u.assumedColumns, file.Assignment)
		}
		all = addUpload(all, file, stem)

		// The students whose grades the instructor chose to replace (Course.ReplaceOnly) also get a separate file.
		// u.fill is not expected to fail for their rows, because it just succeeded for all rows.
		b = b.filter(func(s *roster.Student) bool { return u.selected[s] })
		if len(b.students) > 0 {
			if file, err := u.fill(b, unknownGroups); err == nil {
				selected = addUpload(selected, file, stem+"-selected")
			}
		}
	}

	if refilled || (exported && !books[0].inLastInput) {
		u.Notes = append(u.Notes, i18n.Sprintf(
			"There is no new export of the grade book of %s, so the upload can overwrite grades that were entered there since an earlier batch. If there are any, export the grade book again",
			"没有新导出的 %s 成绩册，所以上传可能覆盖之前的批次以后在那里录入的成绩。如果有这样的成绩，请重新导出成绩册", system))
	}
	u.notePoints(all[0], exported)
	u.Uploads = slices.Concat(u.Uploads, all, selected)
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

// fill enters the new grades into the grade book b, and returns the resulting upload file. If unknownGroups is set,
// students without a submission get no grade, because they may have submitted with a group.
func (u *uploader) fill(b lmsBook, unknownGroups bool) (*Upload, error) {
	c := u.folder.course
	grades := make([]*lms.Grade, len(b.students))
	for i, s := range b.students {
		g := u.grades[s]
		// If the grader itself failed, the student is not at fault, so upload no grade instead of 0.
		if g == nil || g.Verdict == Ungraded {
			continue
		}
		// Submitted makes the old grade replaceable. The second loop clears it where necessary.
		grades[i] = &lms.Grade{Points: lms.Points{Points: g.Final, Max: g.Max}, Submitted: true, Number: s.Numbers[b.System]}
		// The comment of an earlier upload would explain points that the student no longer has.
		if b.System == lms.Moodle && (g.Path != "" || u.histories[s.ID].hasPoints(b.System)) {
			grades[i].Comment = string(g.feedbackText(u.view))
		}
	}

	// Build the upload twice. The first pass finds the existing grades that differ from the new ones, so that the loop
	// can decide which of them to replace.
	out, err := b.Upload(c.Assignment, c.assignmentNames(u.Lab), grades, false)
	if err != nil {
		return nil, err
	}
	for i, change := range out.Changes {
		s := b.students[i]
		switch {
		case grades[i] == nil:
		case !u.grades[s].hasWork():
			grades[i] = u.decideZero(b, s, grades[i], oldGrade{change, assignmentKey(b.System, out.Assignment, s)}, unknownGroups)
		case change.Outcome == lms.Kept && !change.Final:
			grades[i].Replace = u.decideReplacement(b, s, oldGrade{change, assignmentKey(b.System, out.Assignment, s)})
		}
	}

	out, err = b.Upload(c.Assignment, c.assignmentNames(u.Lab), grades, false)
	if err != nil {
		return nil, err
	}

	file := &Upload{System: b.System, Upload: *out}
	if u.options.omitsCopiedRows {
		isCalculated := func(i int) bool { return grades[i] != nil && out.Changes[i].Outcome != lms.Kept }
		var calculated []*lms.Grade
		for i, grade := range grades {
			if isCalculated(i) {
				calculated = append(calculated, grade)
			}
		}
		rows, err := b.Only(isCalculated).Upload(c.Assignment, c.assignmentNames(u.Lab), calculated, false)
		if err != nil {
			return nil, err
		}
		file.CSV = rows.CSV
	}

	for i, change := range out.Changes {
		if change.Outcome != "" {
			file.Students = append(file.Students, StudentChange{
				ID: b.students[i].ID, Change: change, Nothing: !u.grades[b.students[i]].hasWork(),
			})
		}
	}
	slices.SortStableFunc(file.Students, func(x, y StudentChange) int { return strings.Compare(x.ID, y.ID) })
	return file, nil
}

// hasWork reports whether the student submitted something, or has points from the course file.
func (g *Grade) hasWork() bool { return g.Path != "" || g.hasPersonalPoints() }

// An oldGrade describes a student's cell in an exported grade book.
type oldGrade struct {
	lms.Change
	assignment string // the result of assignmentKey
}

// decideZero returns the grade to upload for a student who has no submission: a version of `zero`, or nil. If the LMS
// keeps points from an earlier upload, it adds them to u.keptPoints.
func (u *uploader) decideZero(b lmsBook, s *roster.Student, zero *lms.Grade, old oldGrade, unknownGroups bool) *lms.Grade {
	// The student may have submitted with a group, or under another name.
	mayHaveSubmitted := unknownGroups || u.mayHaveSubmitted[s]
	if old.Outcome == lms.Kept && !old.Final && !mayHaveSubmitted && u.mayReplaceWithZero(b, s, old) {
		zero.Replace = u.decideReplacement(b, s, old)
		if zero.Replace && !u.selected[s] && u.histories[s.ID].provenance(b, old.assignment, old.Old) != fromUpload {
			u.overwritten[s] = old.Old + " → " + old.New // even with --replace-grades=all
		}
	} else if mayHaveSubmitted || u.now.Before(u.grades[s].Extension) {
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

// addToHistories records, for each student, the grade that an upload file contains. It returns true if an earlier
// batch already wrote different grades into the same export b. The instructor probably uploaded those grades, so b no
// longer shows what the LMS contains.
func (u *uploader) addToHistories(b lmsBook, file *Upload) (refilled bool) {
	filled := slices.ContainsFunc(file.Students, func(s StudentChange) bool {
		return slices.ContainsFunc(u.histories[s.ID][b.System], func(w writtenGrade) bool { return w.Export == b.exportID })
	})
	byID := make(map[string]*roster.Student)
	for _, s := range b.students {
		if s != nil {
			byID[s.ID] = s
		}
	}
	for _, s := range file.Students {
		differs := u.histories[s.ID].add(b, assignmentKey(b.System, file.Assignment, byID[s.ID]), s.Change)
		refilled = refilled || (filled && differs)
	}
	return refilled
}

// noteGroups detects that students may have submitted on Canvas in groups that the grader doesn't know. It adds a note
// and returns true if both of these are true:
//   - A file's name doesn't resemble the name of its submitter, who is in no known team. It may be a group's name.
//   - Some students have no file. They may be the group's other members.
func (u *uploader) noteGroups(books []lmsBook) bool {
	example := ""
	var without []string
	for _, b := range books {
		for _, s := range b.students {
			switch g := u.grades[s]; {
			case g == nil:
			case g.Path == "":
				without = append(without, formatStudents(g.student))
			case example == "" && g.Group == "" && g.hasOtherFileName():
				example = g.attempt.ID + " (" + g.Name + ")"
			}
		}
	}
	if example == "" || len(without) == 0 {
		return false
	}

	slices.Sort(without)
	u.Notes = append(u.Notes, i18n.Sprintf(
		"Some file names don't match the students in the grade book, such as %s. If they are from groups, add a roster with the "+
			"columns name and group. Students without a file get no grade until then: %s",
		"有些文件的名称与成绩册里的学生不同，例如 %s。如果它们来自小组，请添加带有 name 和 group 两列的学生名单。在此之前，没有文件的学生不会得到成绩：%s",
		example, joinFirstTen(without)))
	return true
}

// hasOtherFileName reports whether the student's file from Canvas seems to be named after someone else, such as a
// group. g.attempt must not be nil.
func (g *Grade) hasOtherFileName() bool {
	identified := g.System == lms.Canvas && g.attempt.Number != "" && g.Name != ""
	return identified && !roster.Resembles(g.attempt.ID, g.Name)
}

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

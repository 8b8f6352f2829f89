package batch

// This file grades a course folder, whose layout package semester describes. It treats each lab as an ordinary results
// folder, but replaces that folder's ledger in every run with one that follows from the lab's files.
//
// A run has three stages. It reads and checks all labs, so that a mistake in the last lab is reported before hours of
// grading. It then grades the new submissions. Only when nothing slow is left does it replace the reports, and write
// into the course. A run that stops earlier leaves all grades as they were, and the next run still lists all changes.

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"syscall"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/course/semester"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/safewrite"
	"github.com/raftlab/raftlab/internal/sandbox/gorelease"
)

// RunSemester implements "grade batch COURSE". It grades all labs of a course folder, and writes their results into
// subfolders of o.Store. It is exported only for that command, so its arguments may change in any release.
//
// The course's files take the place of the options that describe a class, its settings and its shards. The function
// `done` receives the grades of each lab that has submissions. In a preview of a regrade, these grades are not stored.
func RunSemester(
	ctx context.Context, o Options, r *semester.Request, done func(lab string, book *GradeBook, s *Summary),
) (*semester.Outcome, error) {
	o.Workers = cmp.Or(max(o.Workers, 0), runtime.GOMAXPROCS(0))
	s := &semesterRun{o: o, request: r, canvasFiles: make(map[string]string), tests: make(map[string]*grader.Lab)}
	unlockCourse, err := s.openCourse(ctx)
	if err != nil {
		return nil, err
	}
	defer unlockCourse()
	unlockResults, err := s.openResults(ctx)
	if err != nil {
		return nil, err
	}
	defer unlockResults()

	if err := s.readCourse(); err != nil {
		return nil, asInputError(err)
	}
	if err := s.claimResults(); err != nil {
		return nil, err
	}
	for _, lab := range s.labs {
		if err := lab.read(ctx); err != nil {
			return nil, err
		}
		if err := lab.checkRenamed(); err != nil {
			return nil, err
		}
	}
	if err := s.checkNames(); err != nil {
		return nil, asInputError(err)
	}
	if err := s.checkErasure(); err != nil {
		return nil, err
	}
	s.goRelease = r.GoRelease
	if s.goRelease == "" {
		s.goRelease, s.goErr = Prepare(ctx, o.Command, o.GoCache, false)
	}
	for _, lab := range s.startedLabs() {
		if err := lab.chooseSettings(); err != nil {
			return nil, err
		}
	}
	if err := s.erase(); err != nil {
		return nil, err
	}

	for _, lab := range s.startedLabs() {
		if err := cmp.Or(lab.gradeSubmissions(ctx), context.Cause(ctx)); err != nil {
			return nil, err
		}
	}

	// Each lab starts with the free late days that the previous one leaves.
	for _, lab := range s.labs {
		if err := lab.report(done); err != nil {
			return nil, err
		}
	}
	out, err := s.finish()
	if err != nil {
		return nil, err
	}
	s.show(out)
	return out, nil
}

// semesterRun is the state of one RunSemester.
type semesterRun struct {
	o       Options
	request *semester.Request
	course  *semester.Course
	shared  *Course // the settings in semester.toml
	roster  *courseRoster
	history *courseHistory
	labs    []*labRun // in the order in which they use the free late days

	export        *canvasFile  // nil if the course has none
	exportData    []byte       // the contents of its file
	given         *givenExport // nil unless the command was given that file
	unusedExports []string     // the paths of the other exports in the course
	forgotStudent bool         // --erase has deleted someone from `history`

	goRelease string // the Go release on this machine
	goErr     error  // the reason why this machine has no usable Go, or nil

	canvasFiles map[string]string // the first lab that has each file from Canvas, by the file's name

	tests map[string]*grader.Lab // the results of openLab, by name
}

// openLab is like OpenLab. It caches the result, because several labs of a course may use the same tests.
func (s *semesterRun) openLab(name string) (tests *grader.Lab, err error) {
	if s.tests[name] == nil {
		s.tests[name], err = OpenLab(name)
	}
	return s.tests[name], err
}

func (s *semesterRun) isPreview() bool { return s.o.Regrade == PreviewRegrade }

// tell shows a message to the instructor while the run continues.
func (s *semesterRun) tell(message i18n.Text) {
	if s.o.Tell != nil {
		s.o.Tell(message)
	}
}

// output returns the path of a file at the top of the results folder.
func (s *semesterRun) output(name string) string { return filepath.Join(s.o.Store.dir, name) }

func (s *semesterRun) historyPath() string { return filepath.Join(s.request.Dir, semester.HistoryFile) }

// relative returns the path of a file within the course. It is the same in every clone.
func (s *semesterRun) relative(path string) string { return semester.Relative(s.request.Dir, path) }

// asInputError marks err as a mistake in the course's files, unless it is nil, already marked, or a full disk.
func asInputError(err error) error {
	if err == nil || errors.As(err, new(*CourseError)) || errors.Is(err, syscall.ENOSPC) {
		return err
	}
	return &InputError{i18n.Message(err)}
}

// openCourse locks the course, and reads its layout.
func (s *semesterRun) openCourse(ctx context.Context) (unlock func(), err error) {
	course, results := s.request.Dir, s.o.Store.dir
	if err := semester.CheckResults(course, results); err != nil {
		return nil, asInputError(err)
	}
	// Check the layout before creating anything. If the folder turns out to hold submissions and not a course, a
	// results folder inside it would be taken for a student's.
	if _, err := semester.Read(course, results); err != nil {
		return nil, asInputError(err)
	}

	unlock, err = lockCourse(ctx, course, s.tell)
	if err != nil {
		return nil, errCannotLock(semester.Name(course), err)
	}
	safewrite.Sweep(course) // "git add -A" would take what a killed run has left
	// The instructor may have added a download while this run waited.
	s.course, err = semester.Read(course, results)
	if err != nil {
		unlock()
		return nil, asInputError(err)
	}
	return unlock, nil
}

// lockCourse waits until no other run uses the course in dir. Every run writes gradings and histories into the course,
// whatever its results folder is.
//
// The lock is a separate file, because Windows can't lock a folder, and lets nobody else read a locked file. That file
// is never removed, because another run may be waiting for it.
func lockCourse(ctx context.Context, dir string, notify func(i18n.Text)) (unlock func(), err error) {
	lock := folderLock{dir: semester.Name(dir), file: semester.LockFile, notify: notify}
	err = safewrite.WriteOnce(filepath.Join(dir, semester.LockDir, ".gitignore"), []byte("*\n"))
	if err == nil {
		unlock, err = lock.acquire(ctx)
	}
	if !errors.Is(err, fs.ErrPermission) && !errors.Is(err, syscall.EROFS) {
		return unlock, err
	}

	// The course is read-only, which is enough to preview a regrade, or to write the reports into another folder.
	lock.readOnly = true
	unlock, err = lock.acquire(ctx)
	if errors.Is(err, fs.ErrNotExist) {
		return func() {}, nil // no run has ever locked this course, so there is none to wait for
	}
	return unlock, err
}

// openResults creates and locks the top of the results folder. The course's lock doesn't cover that folder, because two
// clones of a course may share it.
func (s *semesterRun) openResults(ctx context.Context) (unlock func(), err error) {
	dir := s.o.Store.dir
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return nil, asInputError(errCreateResults(dir, err))
	}
	// The results can contain a secret seed, and must not be committed along with the course.
	if err := safewrite.WriteOnce(s.output(".gitignore"), []byte("*\n")); err != nil {
		return nil, asInputError(errCreateResults(dir, err))
	}
	_, unlock, err = s.o.Store.lock(ctx, s.o.Tell)
	return unlock, err
}

// claimResults marks the top of the results folder, after which no other kind of batch can use it. So it is called
// only once the course has turned out to be one.
func (s *semesterRun) claimResults() error {
	dir := s.o.Store.dir
	marker := cmp.Or(semester.ReadMarker(dir), &semester.Marker{})
	return s.mark(dir, *marker)
}

// mark records that a folder has results of this course.
func (s *semesterRun) mark(dir string, m semester.Marker) error {
	m.Course = semester.Relative(dir, s.request.Dir)
	return safewrite.Write(filepath.Join(dir, semester.MarkerFile), indentedJSON(m))
}

// readCourse reads the settings and the roster, and puts the labs in order.
func (s *semesterRun) readCourse() (err error) {
	s.shared, err = readSharedSettings(filepath.Join(s.request.Dir, semester.SettingsFile))
	if err != nil {
		return err
	}

	for _, files := range s.course.Labs {
		lab, err := s.newLabRun(files)
		if err != nil {
			return err
		}
		s.labs = append(s.labs, lab)
	}
	// The sort is stable, so labs with the same first deadline stay in the order of their names.
	slices.SortStableFunc(s.labs, func(a, b *labRun) int { return a.firstDeadline().Compare(b.firstDeadline()) })

	s.history, err = readCourseHistory(s.historyPath())
	if err != nil {
		return err
	}
	// If an export still has the student, readRoster adds them again, and checkErasure stops the run.
	for _, name := range s.erasedNames() {
		s.forgotStudent = s.history.forget(name) || s.forgotStudent
	}
	s.roster, err = s.readRoster()
	return err
}

// firstDeadline returns the lab's earliest deadline without extensions, or a time after all deadlines if it has none.
func (l *labRun) firstDeadline() time.Time {
	return append(l.course.allDeadlines(), time.Date(10_000, 1, 1, 0, 0, 0, 0, time.UTC))[0]
}

// startedLabs returns the labs that have submissions.
func (s *semesterRun) startedLabs() []*labRun {
	return slices.DeleteFunc(slices.Clone(s.labs), func(l *labRun) bool { return !l.outcome.Started })
}

// checkNames returns an error if --confirm or --replace-grades names a student whom no lab knows.
func (s *semesterRun) checkNames() error {
	r := s.request
	for _, value := range slices.Concat(r.Confirm, r.ReplaceOnly) {
		lab, name := s.course.Scope(value)
		knows := func(l *labRun) bool {
			return (lab == "" || lab == l.files.Name) && slices.Contains(l.requestedNames(), name)
		}
		// An empty value, as in "--confirm ada,", names neither a lab nor a student, and must not stand for all.
		if value == "" || (name != "" && name != everyone && !slices.ContainsFunc(s.labs, knows)) {
			return errUnknownStudent(value)
		}
	}
	return s.course.CheckReplacements(r.ReplaceOnly)
}

// finish writes the gradings, the histories, and the files for the whole semester.
func (s *semesterRun) finish() (*semester.Outcome, error) {
	out := &semester.Outcome{Title: s.shared.Title, Lang: s.shared.Feedback.Lang, Preview: s.isPreview()}
	out.Students = s.roster.table(s.labs)
	for _, lab := range s.labs {
		out.Labs = append(out.Labs, lab.outcome)
	}
	for _, path := range slices.Concat(s.course.SetAside, s.unusedExports) {
		out.SetAside = append(out.SetAside, s.relative(path))
	}
	if out.Preview {
		return out, safewrite.Write(s.output(semester.PreviewFile), out.Markdown())
	}

	written, err := s.writeIntoCourse()
	if err != nil {
		return nil, err
	}
	for _, path := range written {
		out.Written = append(out.Written, s.relative(path))
	}

	var marker semester.Marker
	for _, lab := range s.startedLabs() {
		marker.Labs = append(marker.Labs, lab.files.Name)
	}
	_, err = keptFile{s.output(semester.QuestionsFile), out.QuestionsText()}.write()
	return out, cmp.Or(err, s.mark(s.o.Store.dir, marker), safewrite.Write(s.output(semester.GradesFile), out.CSV()),
		safewrite.Write(s.output(semester.SummaryFile), out.Markdown()), safewrite.Remove(s.output(semester.PreviewFile)),
		s.removeOutdatedLabs())
}

// writeIntoCourse updates the files that grade keeps in the course folder, and returns the paths that have changed.
func (s *semesterRun) writeIntoCourse() (written []string, err error) {
	var files []keptFile
	for _, l := range s.labs {
		// A lab whose downloads are withdrawn keeps its gradings, in case they return.
		if !l.outcome.Started && s.request.Erase == "" {
			continue
		}
		changed, err := l.writeGradings()
		if err != nil {
			return nil, err
		}
		if changed {
			written = append(written, l.path(semester.GradingsDir))
		}
		files = append(files, keptFile{path: l.path(semester.LabLockFile)})
	}

	// With other line endings in a clone, a student's folder would be another submission, and lose its grading.
	attributes := filepath.Join(s.request.Dir, ".gitattributes")
	if _, err := os.Lstat(attributes); errors.Is(err, fs.ErrNotExist) && written != nil {
		files = append(files, keptFile{attributes, []byte(semester.GitAttributes)})
	}

	// The lock tells a CI job what to install. It follows the versions that stored the newest gradings, so a run that
	// only grants an extension doesn't change it. CI jobs read it with tools such as sed, and expect double quotes.
	lock := filepath.Join(s.request.Dir, semester.VersionsFile)
	_, missing := os.Stat(lock)
	if s.goErr == nil && (written != nil || missing != nil || len(s.startedLabs()) == 0) {
		const text = "# grade batch writes this file. Commit it. CI jobs install these versions.\ngrade = %q\ngo = %q\n"
		files = append(files, keptFile{lock, fmt.Appendf(nil, text, Version(), gorelease.Name(s.goRelease))})
	}

	if err := s.saveBaselines(); err != nil {
		return nil, err
	}
	for _, l := range s.labs {
		if l.history.exists() {
			files = append(files, keptFile{l.path(semester.HistoryFile), indentedJSON(l.history)})
		}
	}
	if s.given != nil {
		s.history.Export = s.given.exportStamp
	}
	if s.export != nil {
		files = append(files, keptFile{s.exportPath(), s.exportData})
	}
	if s.export != nil || s.forgotStudent {
		s.history.Format = courseHistoryFormat
		files = append(files, keptFile{s.historyPath(), indentedJSON(s.history)})
	}
	for _, file := range files {
		changed, err := file.write()
		if err != nil {
			return nil, err
		}
		if changed {
			written = append(written, file.path)
		}
	}
	return written, nil
}

// removeOutdatedLabs deletes the reports of the labs that were renamed, deleted, or have lost their submissions.
// Otherwise the instructor might upload their old grades. The gradings stay, in case such a lab returns.
func (s *semesterRun) removeOutdatedLabs() error {
	entries, err := os.ReadDir(s.o.Store.dir)
	for _, e := range entries {
		dir := s.output(e.Name())
		// The names aren't compared, because a file system may ignore their case.
		isCurrent := func(l *labRun) bool { return isSameFile(l.store.dir, dir) }
		if e.IsDir() && semester.ReadMarker(dir) != nil && !slices.ContainsFunc(s.startedLabs(), isCurrent) {
			err = cmp.Or(err, removeDerivedFiles(dir))
		}
	}
	return err
}

// removeDerivedFiles deletes everything that a batch wrote into a lab's results folder, except for the gradings.
func removeDerivedFiles(dir string) error {
	return removeReports(dir, "facts", "students", "gradescope", "interviews", "batch.json", "highest.json",
		"grades.json", "grades.previous.json")
}

// A keptFile is a file that grade writes, with its new contents.
type keptFile struct {
	path string
	data []byte // nil if the file must not exist
}

// write replaces or removes the file, and reports whether that changed anything.
func (f keptFile) write() (changed bool, err error) {
	// On Windows, Git may have changed the line endings, which is no reason for another commit.
	old, _ := os.ReadFile(f.path)
	if bytes.Equal(old, f.data) || bytes.Equal(bytes.ReplaceAll(old, []byte("\r\n"), []byte("\n")), f.data) {
		return false, nil
	}

	if f.data == nil {
		err = safewrite.Remove(f.path)
	} else {
		err = safewrite.Write(f.path, f.data)
	}
	if err != nil {
		return false, i18n.Errorf("cannot write %s: %v", "无法写入 %s：%v", f.path, err)
	}
	return true, nil
}

package batch

// This file grades a course folder, whose layout package semester describes. It treats each lab as an ordinary results
// folder, but replaces that folder's ledger in every run with one that follows from the lab's files.
//
// A run has three stages. It reads and checks all labs, so that a mistake in the last lab is reported before hours of
// grading. It then grades the labs in order, because each starts with the free late days that the previous one leaves.
// Only at the end does it write into the course. An interrupted run therefore changes neither a lock nor a history, and
// the next run still lists all changed grades.

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"time"

	"github.com/raftlab/raftlab/grader/batch/internal/disk"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/internal/semester"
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
	s := &semesterRun{o: o, request: r}
	unlock, err := s.openResults(ctx)
	if err != nil {
		return nil, err
	}
	defer unlock()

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
	}
	if err := s.checkNames(); err != nil {
		return nil, asInputError(err)
	}
	if err := s.chooseSettings(ctx); err != nil {
		return nil, err
	}

	for _, lab := range s.labs {
		if err := cmp.Or(context.Cause(ctx), lab.run(ctx, done)); err != nil {
			s.discardReports()
			return nil, err
		}
	}
	outcome, err := s.finish()
	if err != nil {
		s.discardReports()
	}
	return outcome, err
}

// discardReports deletes the reports of a failed run. No history or lock records their grades, so nobody may upload them.
func (s *semesterRun) discardReports() {
	for _, lab := range s.labs {
		if lab.rebuilt {
			removeDerivedFiles(lab.store.dir) // the caller reports the earlier error
		}
	}
}

// semesterRun is the state of one RunSemester.
type semesterRun struct {
	o       Options
	request *semester.Request
	course  *semester.Course
	shared  *Course // the settings in semester.toml
	roster  *courseRoster
	labs    []*labRun // in the order in which they use the free late days

	version   string // the version of grade, as semester.lock spells it
	goRelease string // the Go release that the gradings use
	goErr     error  // the reason why this machine has no usable Go, or nil
}

func (s *semesterRun) isPreview() bool { return s.o.Regrade == PreviewRegrade }

// output returns the path of a file at the top of the results folder.
func (s *semesterRun) output(name string) string { return filepath.Join(s.o.Store.dir, name) }

// relative returns the path of a file within the course. It is the same in every clone.
func (s *semesterRun) relative(path string) string { return semester.Relative(s.request.Dir, path) }

// asInputError marks err as a mistake in the course's files, unless it is nil or already marked.
func asInputError(err error) error {
	if err == nil || errors.As(err, new(*CourseError)) {
		return err
	}
	return &InputError{i18n.Message(err)}
}

// openResults creates and locks the top of the results folder.
func (s *semesterRun) openResults(ctx context.Context) (unlock func(), err error) {
	dir := s.o.Store.dir
	if err := semester.CheckResults(s.request.Dir, dir); err != nil {
		return nil, asInputError(err)
	}
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return nil, asInputError(errCreateResults(dir, err))
	}
	_, unlock, err = s.o.Store.lock(ctx, s.o.Tell)
	if err != nil {
		return nil, err
	}

	// If this run fails, a CI job must not show the summary of an earlier run.
	outdated := []string{semester.PreviewFile}
	if !s.isPreview() {
		outdated = append(outdated, semester.SummaryFile, semester.GradesFile, semester.QuestionsFile)
	}
	for _, name := range outdated {
		err = cmp.Or(err, disk.Remove(s.output(name)))
	}
	if err != nil {
		unlock()
		return nil, err
	}
	return unlock, nil
}

// claimResults marks the top of the results folder, after which no other kind of batch can use it. So it is called
// only once the course has turned out to be one.
func (s *semesterRun) claimResults() error {
	dir := s.o.Store.dir
	marker := cmp.Or(semester.ReadMarker(dir), &semester.Marker{})
	// The results can contain a secret seed, and must not be committed along with the course.
	return cmp.Or(s.mark(dir, *marker), disk.WriteOnce(s.output(".gitignore"), []byte("*\n")))
}

// mark records that a folder has results of this course.
func (s *semesterRun) mark(dir string, m semester.Marker) error {
	m.Course = semester.Relative(dir, s.request.Dir)
	return disk.Write(filepath.Join(dir, semester.MarkerFile), indentedJSON(m))
}

// readCourse reads the layout, the settings and the roster, and puts the labs in order.
func (s *semesterRun) readCourse() (err error) {
	s.course, err = semester.Read(s.request.Dir, s.o.Store.dir)
	if err != nil {
		return err
	}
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
			return (lab == "" || lab == l.files.Name) && slices.Contains(slices.Concat(l.course.Confirm, l.course.ReplaceOnly), name)
		}
		// An empty value, as in "--confirm ada,", names neither a lab nor a student, and must not stand for all.
		if value == "" || (name != "" && name != everyone && !slices.ContainsFunc(s.labs, knows)) {
			return errUnknownStudent(value)
		}
	}
	return s.course.CheckReplacements(r.ReplaceOnly)
}

// finish writes the locks, the histories, and the files for the whole semester.
func (s *semesterRun) finish() (*semester.Outcome, error) {
	out := &semester.Outcome{Title: s.shared.Title, Lang: s.shared.Feedback.Lang, Preview: s.isPreview()}
	out.Students = s.roster.table(s.labs)
	for _, lab := range s.labs {
		out.Labs = append(out.Labs, lab.outcome)
	}
	for _, path := range s.course.SetAside {
		out.SetAside = append(out.SetAside, s.relative(path))
	}
	if out.Preview {
		return out, disk.Write(s.output(semester.PreviewFile), out.Markdown())
	}

	if err := s.removeOutdatedLabs(); err != nil {
		return nil, err
	}
	var marker semester.Marker
	for _, lab := range s.startedLabs() {
		marker.Labs = append(marker.Labs, lab.files.Name)
	}
	err := cmp.Or(s.mark(s.o.Store.dir, marker), disk.Write(s.output(semester.GradesFile), out.CSV()))
	if text := out.QuestionsText(); text != nil {
		err = cmp.Or(err, disk.Write(s.output(semester.QuestionsFile), text))
	}
	if err != nil {
		return nil, err
	}

	for _, file := range append(s.locks(), s.histories()...) {
		changed, err := file.write()
		if err != nil {
			return nil, err
		}
		if changed {
			out.Written = append(out.Written, s.relative(file.path))
		}
	}
	return out, disk.Write(s.output(semester.SummaryFile), out.Markdown())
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

func isSameFile(a, b string) bool {
	infoA, errA := os.Stat(a)
	infoB, errB := os.Stat(b)
	return errA == nil && errB == nil && os.SameFile(infoA, infoB)
}

// removeDerivedFiles deletes everything that a batch wrote into a lab's results folder, except for the gradings.
func removeDerivedFiles(dir string) error {
	others := []string{"facts", "students", "gradescope", "interviews", "batch.json", "highest.json", "grades.json",
		"grades.previous.json", stampsFile}
	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		if name := e.Name(); isReport(name) || isUpload(name) || slices.Contains(others, name) {
			err = cmp.Or(err, os.RemoveAll(filepath.Join(dir, name)))
		}
	}
	return err
}

// A keptFile is a file that grade keeps in the course folder, with its new contents.
type keptFile struct {
	path string
	data []byte
}

// write replaces the file, and reports whether its contents changed.
func (f keptFile) write() (changed bool, err error) {
	// On Windows, Git may have changed the line endings, which is no reason for another commit.
	if old, _ := readKeptFile(f.path); bytes.Equal(old, f.data) {
		return false, nil
	}
	if err := disk.Write(f.path, f.data); err != nil {
		return false, i18n.Errorf("cannot write %s: %v", "无法写入 %s：%v", f.path, err)
	}
	return true, nil
}

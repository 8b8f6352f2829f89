package batch

// This file reads and grades one lab of a course.

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/grader/internal/course/semester"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/lab/script"
)

// A labRun is the state of one lab during RunSemester.
type labRun struct {
	semester *semesterRun
	files    *semester.Lab
	course   *Course // the lab's course file, with the shared settings
	history  *history
	baseline *history // the grades that the list of changes starts from; see readBaseline
	lastName string   // the name of the lab's folder when its history was written
	outcome  *semester.LabOutcome
	tables   map[string]*Class // the results of readTable, by path

	// revealedEarlier is history.RevealedSeed as it was before this run.
	revealedEarlier uint64

	// The remaining fields are set only if the lab has submissions.
	store   *Store
	batch   *batchRun         // does the gradings; its folder `old` describes the stored ones
	inputs  []*ledger.Input   // the oldest first, without the roster
	removal ledger.Entry      // removes the people who have left the course, or aren't in the roster
	spec    Spec              // the lab's tests and settings, and the versions of one of its gradings
	kept    map[string]string // the keys of the gradings that the course stores, by submission
	keys    map[string]string // the keys of the results that this run needs, by submission
	renewed bool              // a regrade gives the lab other versions or settings
	column  string            // the header of the lab's assignment in Canvas, or "" if it is unknown
	folder  *folder           // the class from which `grades` was calculated
	grades  map[string]*Grade // by the IDs in the roster
}

func (s *semesterRun) newLabRun(files *semester.Lab) (l *labRun, err error) {
	l = &labRun{semester: s, files: files, outcome: &semester.LabOutcome{Name: files.Name}, tables: make(map[string]*Class)}
	name := l.path(semester.CourseFile)
	l.course, err = ReadCourse(name)
	if err != nil {
		return nil, err
	}
	// If the submissions chose the lab, a student could get other tests by deleting a folder.
	if l.course.Lab == "" {
		return nil, &CourseError{File: name, Key: "lab", Msg: i18n.New(
			`each lab of a course must name its tests. Add a line such as lab = "raft" at the top`,
			`课程里的每个实验都必须写明所用的测试。请在文件开头加上一行，例如 lab = "raft"`)}
	}
	l.course.labFolder = files.Name
	l.history, err = readHistory(l.path(semester.HistoryFile))
	if err != nil {
		return nil, err
	}
	l.baseline = l.readBaseline()
	l.revealedEarlier = l.history.RevealedSeed
	l.lastName = cmp.Or(l.history.Lab, files.Name)
	if l.isCopy() {
		return nil, l.errCopied()
	}
	l.history.Lab = files.Name
	return l, nil
}

// isCopy reports whether the lab's history has another name, and the course still has the lab of that name. That lab
// may be set aside, or renamed too.
func (l *labRun) isCopy() bool {
	if l.lastName == l.files.Name {
		return false
	}
	s := l.semester
	hasName := func(other *semester.Lab) bool { return other.Name == l.lastName }
	hadName := func(other *labRun) bool { return other.lastName == l.lastName }
	isSetAside := slices.Contains(s.course.SetAside, filepath.Join(s.course.Dir, "_"+l.lastName))
	return isSetAside || slices.ContainsFunc(s.course.Labs, hasName) || slices.ContainsFunc(s.labs, hadName)
}

// checkRenamed returns an error if the lab's history has another name, and a submission that it has graded is missing.
// A renamed lab keeps its downloads. A copy gets new ones, and its original may be gone, as in last year's course.
func (l *labRun) checkRenamed() error {
	if l.lastName == l.files.Name {
		return nil
	}
	for submission := range l.history.gradings() {
		if !l.outcome.Started || !hasKey(l.batch.submissions, submission) {
			return asInputError(l.errCopied())
		}
	}
	return nil
}

func (l *labRun) errCopied() error {
	return i18n.Errorf(
		"%s has the grades and confirmations of %s. If you copied that lab, delete this file and %s. "+
			"If you renamed it, write \"lab\": %q in this file",
		"%s 里是 %s 的成绩和确认。如果这个实验是复制来的，请删除这个文件和 %s；如果只是改了名，请在这个文件里写 \"lab\": %q",
		l.path(semester.HistoryFile), l.lastName, l.path(semester.GradingsDir), l.files.Name)
}

// path returns the path of a file in the lab's folder of the course.
func (l *labRun) path(name string) string { return filepath.Join(l.files.Dir, name) }

// inputError returns a mistake in the lab's files with the lab's name.
func (l *labRun) inputError(err error) error {
	return asInputError(i18n.Errorf("%s: %v", "%s：%v", l.files.Name, err))
}

// read stores the lab's submissions, derives its class, and returns an error if the files are ambiguous.
func (l *labRun) read(ctx context.Context) error {
	inputs, err := l.findInputs()
	if err != nil {
		return asInputError(err)
	}
	l.outcome.LargeFiles = l.semester.course.LargeFiles(l.files)
	l.outcome.Started = slices.ContainsFunc(inputs, func(in *ledger.Input) bool { return len(in.Attempts) > 0 })
	if !l.outcome.Started {
		return l.applyRequest()
	}

	if err := l.openResults(); err != nil {
		return err
	}
	if in := l.exportInput(inputs); in != nil {
		inputs = append(inputs, in)
	}
	if err := l.readInputs(ctx, inputs); err != nil {
		return err
	}
	if err := l.deriveClass(); err != nil {
		return err
	}

	b := l.batch
	if err := checkWorksheets(b.updated.Books); err != nil {
		return asInputError(err)
	}

	l.history.followRenames(b.updated.Roster)
	l.baseline.followRenames(b.updated.Roster)
	// The upload is based on the newest worksheet. An export from Canvas serves all labs, so if it doesn't suit one of
	// them, that lab asks a question instead of stopping the others.
	if books := booksOf(b.updated.Roster, lms.Moodle); books != nil {
		b.o.Class.Books = append(b.o.Class.Books, books[0].GradeBook)
	}
	if err := b.checkInput(); err != nil {
		return l.inputError(err)
	}
	return l.applyRequest()
}

// deriveClass builds l.batch.updated from the lab's inputs. It removes the people who aren't enrolled in the course, and
// records them in l.removal.
func (l *labRun) deriveClass() (err error) {
	b := l.batch
	b.updated, err = l.derive()
	if err != nil {
		return err
	}
	l.removal = l.semester.roster.removal(b.updated.Roster, l.history)
	if l.removal.Removed != nil {
		b.updated, err = l.derive()
	}
	return err
}

// derive builds the lab's class from its ledger.
func (l *labRun) derive() (*folder, error) {
	f, err := l.store.derive(l.ledger(), l.course)
	for s := range l.semester.roster.leavers(f.Roster) {
		s.Left = true
	}
	states := l.storedStates()
	l.history.rememberExcuses(f, states)
	f.recall(states)
	return f, err
}

// addResults updates l.batch.updated after l.keys has changed.
func (l *labRun) addResults() (err error) {
	b := l.batch
	if b.updated.rosterUsesResults {
		b.updated, err = l.derive()
		return err
	}
	clear(b.updated.hasCodeCache)
	return b.updated.setLog(l.ledger())
}

// openResults opens the lab's tests and its results folder.
func (l *labRun) openResults() (err error) {
	o := l.semester.o
	o.Course, o.CourseFile, o.Class = l.course, l.path(semester.CourseFile), &Class{}
	if only := l.semester.request.RegradeOnly; only != nil && !slices.Contains(only, l.files.Name) {
		o.Regrade = KeepResults
	}
	o.Lab, err = l.openTests(&o)
	if err != nil {
		return err
	}

	dir := l.semester.output(l.files.Name)
	if err := semester.CheckLabResults(dir); err != nil {
		return asInputError(err)
	}
	if err := l.semester.mark(dir, semester.Marker{Lab: l.files.Name}); err != nil {
		return err
	}
	// The store counts as locked, because the run holds the lock of the course's results. Its only message would be to
	// pass late-days.csv on, so it gets no callback.
	l.store = &Store{dir: dir, cache: newCache(dir), ofCourse: true, export: l.semester.given}
	if err := l.store.createFolders(); err != nil {
		return err
	}

	o.Store = l.store
	empty := &folder{store: l.store, recordKeys: make(map[string][]string), hasCodeCache: make(map[string]bool)}
	l.batch = &batchRun{o: &o, lab: o.Lab, old: empty, submissions: make(map[string]*verdict.Rejection)}
	return nil
}

// openTests opens the tests that the course file names. Only a first grading and a regrade need those, so other runs
// fall back to the lab's stored tests.
func (l *labRun) openTests(o *Options) (*grader.Lab, error) {
	tests, err := l.semester.openLab(l.course.Lab)
	if err == nil {
		return tests, nil
	}
	if !errors.As(err, new(*script.Error)) {
		err = &CourseError{File: o.CourseFile, Key: "lab", Msg: i18n.Message(err)}
	}

	stored := l.storedTests()
	if stored == nil || o.Regrade != KeepResults {
		return nil, err
	}
	l.semester.tell(i18n.Sprintf("%s uses its stored tests. Before a regrade, correct this: %v",
		"%s 使用已保存的测试。重新评分之前，请先改正：%v", l.files.Name, i18n.Message(err)))
	return stored, nil
}

// applyRequest copies --confirm and --replace-grades to the lab's settings. It leaves out the names that the lab doesn't
// know, because someone who isn't in the roster may appear in only one lab.
func (l *labRun) applyRequest() error {
	r := l.semester.request
	c := l.course
	c.ReplaceGrades = r.ReplaceGrades
	for i, value := range slices.Concat(r.Confirm, r.ReplaceOnly) {
		isConfirmation := i < len(r.Confirm)
		lab, name := l.semester.course.Scope(value)
		if lab != "" && lab != l.files.Name {
			continue
		}
		known, err := l.knows(name)
		switch {
		case err != nil:
			return l.inputError(err)
		case isConfirmation && known:
			c.Confirm = append(c.Confirm, cmp.Or(name, everyone))
		case !isConfirmation && name == "":
			c.ReplaceGrades = true
		case !isConfirmation && known && !isQuestionID(name):
			c.ReplaceOnly = append(c.ReplaceOnly, name)
		}
	}
	return nil
}

// knows reports whether a name stands for students in the lab, or may stand for one of its questions.
func (l *labRun) knows(name string) (bool, error) {
	switch {
	case name == "" || name == everyone || isQuestionID(name):
		return true, nil
	case !l.outcome.Started:
		return hasKey(l.history.Students, name), nil
	}
	students, err := l.batch.updated.FindAll(name)
	return students != nil, err
}

// requestedNames returns the names after --confirm and --replace-grades that the lab knows.
func (l *labRun) requestedNames() []string {
	return slices.Concat(l.course.Confirm, l.course.ReplaceOnly)
}

// ledger returns the lab's ledger. The entries have no times, so that the ledger follows from the files alone.
func (l *labRun) ledger() (log ledger.Log) {
	entries := []ledger.Entry{{Input: l.semester.roster.input()}}
	for _, in := range l.inputs {
		entries = append(entries, ledger.Entry{Input: in})
	}
	entries = append(entries, l.removal)
	if l.keys != nil {
		results := &ledger.Results{Spec: indentedJSON(l.spec), Keys: maps.Clone(l.keys), NamesByYear: true, LabNamed: true}
		entries = append(entries, ledger.Entry{Results: results})
	}

	for _, e := range entries {
		log = log.Add(e, time.Time{})
	}
	return log
}

func (l *labRun) isRegraded() bool { return l.batch.o.Regrade != KeepResults }

// chooseSettings reads the stored gradings, validates the course file, and chooses the Spec for new gradings.
func (l *labRun) chooseSettings() (err error) {
	b := l.batch
	l.kept = make(map[string]string)
	if err := l.readGradings(); err != nil {
		return err
	}

	var year, goRelease string
	stored := b.old.spec
	b.keepResults = stored != nil && !l.isRegraded()
	if b.keepResults {
		l.spec = *stored
		year, goRelease = l.spec.Year, l.spec.Go
		err = l.useStoredTests()
	} else {
		clear(l.kept)
		b.old.spec = nil
		goRelease = l.semester.goRelease
		if l.semester.goErr != nil {
			return l.semester.goErr
		}
		year, err = b.chooseAssignment()
	}
	if err != nil {
		return l.inputError(err)
	}

	if err := b.buildAssignment(year); err != nil {
		return err
	}
	_, givenErr := l.course.givenCode(b.lab) // the comparison of code needs it only after the grading
	b.packedLab, err = packLab(b.lab)
	if err := cmp.Or(givenErr, err); err != nil {
		return err
	}
	if b.keepResults {
		err = b.chooseSettings(goRelease)
	} else {
		// If the variable with the secret seed is unset, a regrade takes the seed from the stored gradings. But if they
		// have the default seed, the instructor has added the variable since, and students know that seed.
		withSecret := stored
		if stored != nil && stored.Seed == 1 {
			withSecret = nil
		}
		b.spec, err = b.assignment.wantedSpec(goRelease, withSecret)
		b.wantedSpec, l.spec = b.spec, b.spec
	}
	if err != nil && stored == nil && !l.isRegraded() {
		// A clone without its gradings has lost the secret seed too. The advice to create a secret would mislead.
		return cmp.Or(asInputError(l.checkLostGradings()), err)
	} else if err != nil {
		return err
	}
	b.spec.Go = cmp.Or(l.semester.goRelease, goRelease)

	if l.isRegraded() {
		l.announceRegrade(stored)
		return nil
	}
	return asInputError(cmp.Or(l.checkMixedGradings(), l.checkLostGradings()))
}

// announceRegrade tells how l.spec differs from the stored gradings. It does so before the grading starts, so that the
// instructor can stop a regrade with the wrong seed. `stored` is the Spec of one grading, or nil if there are none.
func (l *labRun) announceRegrade(stored *Spec) {
	if stored == nil {
		l.renewed = true
		return
	}

	// A later submission may have been graded with other versions, and a merge can even mix settings.
	changes := stored.changes(&l.spec)
	for _, key := range l.storedKeys() {
		for _, change := range l.store.outline(key).Spec.changes(&l.spec) {
			if !slices.Contains(changes, change) {
				changes = append(changes, change)
			}
		}
	}
	l.renewed = changes != nil
	if l.renewed {
		l.outcome.Regrade = i18n.Sprintf("%s: the regrade differs from the stored gradings in %v.",
			"%s：这次重新评分与保存的评分记录在这些方面不同：%v。", l.files.Name, i18n.Join(changes, comma))
	} else {
		l.outcome.Regrade = i18n.Sprintf("%s: the regrade has the same tests, seeds, settings and versions as the stored gradings.",
			"%s：这次重新评分的测试、种子、设置和版本都与保存的评分记录相同。", l.files.Name)
	}
	l.batch.notify(l.outcome.Regrade)
}

// useStoredTests makes new submissions get the tests of the stored gradings.
func (l *labRun) useStoredTests() (err error) {
	b := l.batch
	b.old.course = l.course
	b.old.log = ledger.Log{{Results: &ledger.Results{NamesByYear: true}}}
	switch {
	case l.spec.Lab != b.lab.Name:
		return i18n.Errorf("its gradings are for the lab %s, but its tests are now those of %s. To grade it again: %s",
			"它的评分记录属于实验 %s，而现在的测试属于 %s。要重新评分：%s", l.spec.Lab, b.lab.Name, l.regradeCommand())
	case l.spec.Hash != b.lab.Hash:
		b.lab, err = l.store.Lab(l.spec.Hash)
	}
	if errors.Is(err, fs.ErrNotExist) {
		return i18n.Errorf("its tests are missing from %s. Restore that folder from Git, or grade the lab again: %s",
			"%s 里缺少它的测试。请从 Git 恢复该文件夹，或重新为这个实验评分：%s", l.path(semester.GradingsDir), l.regradeCommand())
	}
	return err
}

// gradeSubmissions makes sure that all submissions that can count have a result, and sets l.keys and l.kept.
//
// A result can change which attempts count. For example, a repacked copy inherits the time of an upload that couldn't be
// graded. So the function starts with each student's last submission in each download, as separate commands would, and
// adds more until no other submission can count.
func (l *labRun) gradeSubmissions(ctx context.Context) error {
	b := l.batch
	l.keys = make(map[string]string)
	for needed := l.lastSubmissions(); len(needed) > 0; {
		if err := l.grade(ctx, needed); err != nil {
			return err
		}
		if err := l.addResults(); err != nil {
			return err
		}
		needed = slices.DeleteFunc(b.neededGradings(), func(g *grading) bool {
			return l.keys[g.submission] != "" || g.submission == rejectionHash(g.student, verdict.Nothing)
		})
	}

	for submission, key := range l.keys {
		if l.kept[submission] == "" {
			l.keep([]string{key})
		}
	}
	if b.old.spec == nil {
		clear(l.kept) // no submission has run yet
	}
	return l.checkSuccessors()
}

// lastSubmissions returns each student's last submission in each input.
func (l *labRun) lastSubmissions() (all []*grading) {
	listed := make(map[string]bool)
	for _, in := range l.inputs {
		last := make(map[string]string) // by Person.Key
		for _, a := range in.Attempts {
			last[a.Key()] = a.Submission
		}
		for _, a := range in.Attempts {
			if hash := a.Submission; last[a.Key()] == hash && !listed[hash] {
				listed[hash] = true
				all = append(all, &grading{key: l.batch.spec.Key(hash), submission: hash, student: a.ID})
			}
		}
	}
	return all
}

// grade adds the given submissions to l.keys, and grades those that have no result yet.
func (l *labRun) grade(ctx context.Context, needed []*grading) error {
	b := l.batch
	recorded := l.history.gradings()
	var todo []*grading
	for _, g := range needed {
		// If the course has lost a grading, the copy in the results has no checksum to prove that it is the same.
		isLost := recorded[g.submission] == g.key && !l.isRegraded()
		switch rejection := b.submissions[g.submission]; {
		case rejection != nil:
			record := newRecord(&l.spec, g.submission).rejectNew(rejection)
			g.key = record.Key
			if err := l.store.Put(g.key, &Reply{Record: record.JSON()}); err != nil {
				return err
			}
		case l.kept[g.submission] != "":
			g.key = l.kept[g.submission]
			b.reused++
		case b.canReuse(l.store.outline(g.key)) && !isLost && !l.lacksInterview(g.key):
			b.reused++
		default:
			todo = append(todo, g)
		}
		l.keys[g.submission] = g.key
	}
	if todo == nil {
		return nil
	}
	if l.semester.goErr != nil {
		return l.semester.goErr
	}

	b.notify(i18n.Sprintf("%s: submissions to grade: %d", "%s：待评的提交：%d 份", l.files.Name, len(todo)))
	b.warnOfOtherGo(l.files.Name, l.spec.Go, b.spec.Go)
	return b.gradeAll(ctx, todo)
}

// lacksInterview reports whether a regrade must repeat a grading to get its interview, which the course doesn't store.
// The file in costs/ shows that the grading ran in this results folder, and was not just copied from the course.
func (l *labRun) lacksInterview(key string) bool {
	_, err := os.Stat(l.store.path("costs", key, ".json"))
	return err != nil && l.isRegraded() && l.batch.o.Player
}

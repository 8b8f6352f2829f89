package batch

// This file grades one lab of a course, and rebuilds the lab's results folder.

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/script"
	"github.com/raftlab/raftlab/internal/semester"
)

// A labRun is the state of one lab during RunSemester.
type labRun struct {
	semester *semesterRun
	files    *semester.Lab
	course   *Course // the lab's course file, with the shared settings
	history  *history
	outcome  *semester.LabOutcome

	// The remaining fields are set only if the lab has submissions.
	store    *Store
	batch    *batchRun          // does the gradings; its folder `old` is empty
	inputs   []*ledger.Input    // the oldest first, without the roster
	removal  ledger.Entry       // removes the people who aren't in the roster
	lock     *labLock           // the contents of grade.lock, or nil
	regraded bool               // the versions or the settings differ from the locks
	rebuilt  bool               // this run has begun to replace the reports
	points   map[string]float64 // the final points, by the IDs in the roster
}

func (s *semesterRun) newLabRun(files *semester.Lab) (l *labRun, err error) {
	l = &labRun{semester: s, files: files, outcome: &semester.LabOutcome{Name: files.Name}}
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
	l.history, err = readHistory(l.path(semester.HistoryFile))
	if err != nil {
		return nil, err
	}
	if was := l.history.Lab; was != "" && was != files.Name {
		return nil, i18n.Errorf(
			"%s has the grades and confirmations of %s. If you copied that lab, delete this file and %s. "+
				"If you renamed it, write \"lab\": %q in this file",
			"%s 里是 %s 的成绩和确认。如果这个实验是复制来的，请删除这个文件和 %s；如果只是改了名，请在这个文件里写 \"lab\": %q",
			l.path(semester.HistoryFile), was, l.path(semester.LabLockFile), files.Name)
	}
	l.history.Lab = files.Name
	return l, nil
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
	l.outcome.Started = slices.ContainsFunc(inputs, func(in *ledger.Input) bool { return len(in.Attempts) > 0 })
	if !l.outcome.Started {
		return l.applyRequest()
	}

	if err := l.openResults(); err != nil {
		return err
	}
	if err := l.readInputs(ctx, inputs); err != nil {
		return err
	}
	l.removal = l.semester.roster.strangers(l.course.buildRoster(l.ledger(nil), nil))
	b := l.batch
	b.updated, err = l.store.derive(l.ledger(nil), l.course)
	if err != nil {
		return err
	}

	if err := checkExports(b.updated.Books); err != nil {
		return asInputError(err)
	}

	l.history.followRenames(b.updated.Roster)
	if books := b.updated.Books; books != nil {
		b.o.Class.Books = append(b.o.Class.Books, books[0].Book) // the upload is based on the newest export
	}
	if err := b.checkInput(); err != nil {
		return l.inputError(err)
	}
	return l.applyRequest()
}

// openResults opens the lab's tests and its results folder.
func (l *labRun) openResults() (err error) {
	o := l.semester.o
	o.Course, o.CourseFile, o.Class = l.course, l.path(semester.CourseFile), &Class{}
	o.Lab, err = OpenLab(l.course.Lab)
	if err != nil && !errors.As(err, new(*script.Error)) {
		return &CourseError{File: o.CourseFile, Key: "lab", Msg: i18n.Message(err)}
	} else if err != nil {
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
	l.store = &Store{dir: dir, records: new(sync.Map), inCourse: true, reviewCourse: l.review}
	if err := l.store.createFolders(); err != nil {
		return err
	}

	o.Store = l.store
	empty := &folder{store: l.store, recordKeys: make(map[string][]string), hasCodeCache: make(map[string]bool)}
	l.batch = &batchRun{o: &o, lab: o.Lab, old: empty,
		byKey: make(map[string]*grading), submissions: make(map[string]*Rejection)}
	return nil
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
		case isConfirmation && (known || l.history.Students[name].Review.Uploads != nil):
			// A question can be about the uploaded grade of someone whom no file names any more.
			c.Confirm = append(c.Confirm, cmp.Or(name, everyone))
		case !isConfirmation && name == "":
			c.ReplaceGrades = true
		case !isConfirmation && known:
			c.ReplaceOnly = append(c.ReplaceOnly, name)
		}
	}
	return nil
}

// knows reports whether a name stands for a student in the lab, or for all of them.
func (l *labRun) knows(name string) (bool, error) {
	switch {
	case name == "" || name == everyone:
		return true, nil
	case !l.outcome.Started:
		return hasKey(l.history.Students, name), nil
	}
	s, err := l.batch.updated.Find(name)
	return s != nil, err
}

// ledger returns the lab's ledger. `keys` has the keys of the stored results that count, by submission. It is nil until
// the settings are chosen. The entries have no times, so that the ledger follows from the files alone.
func (l *labRun) ledger(keys map[string]string) (log ledger.Log) {
	entries := []ledger.Entry{{Input: l.semester.roster.input()}}
	for _, in := range l.inputs {
		entries = append(entries, ledger.Entry{Input: in})
	}
	entries = append(entries, l.removal)
	if keys != nil {
		results := &ledger.Results{Spec: indentedJSON(l.batch.spec), Keys: keys, NamesByYear: true, LabNamed: true}
		entries = append(entries, ledger.Entry{Results: results})
	}

	for _, e := range entries {
		log = log.Add(e, time.Time{})
	}
	return log
}

// run grades the lab, writes its reports, and passes the remaining free late days on.
func (l *labRun) run(ctx context.Context, done func(lab string, book *GradeBook, s *Summary)) error {
	if !l.outcome.Started {
		l.withdrawGrades()
		return nil
	}
	if err := l.gradeSubmissions(ctx); err != nil {
		return err
	}

	b := l.batch
	if b.updated.anyResult() != nil {
		l.lock = newLabLock(&b.spec)
	}
	book, err := l.report()
	if err != nil {
		return err
	}
	l.recordGrades(book)
	l.points = l.semester.roster.gradesIn(book)
	l.semester.roster.spendFreeDays(l.files.Name, book)

	summary := &Summary{Students: len(book.Students), Distinct: len(b.updated.recordKeys), Reused: b.reused,
		Graded: len(b.byKey), Verdicts: make(map[Verdict]int), Changes: book.Changes}
	for _, g := range book.Students {
		summary.Verdicts[g.Verdict]++
	}
	done(l.files.Name, book, summary)

	// A large class needs gigabytes for its results, so release them before the next lab.
	l.store.records.Clear()
	l.batch, l.inputs = nil, nil
	return nil
}

// gradeSubmissions makes sure that all submissions that can count have a result, and sets l.batch.updated.
//
// A result can change which attempts count. For example, a repacked copy inherits the time of an upload that couldn't be
// graded. So the ledger must list the same results whether or not the folder has others from earlier runs. It starts
// with each student's last submission in each download, and adds more until no other submission can count.
func (l *labRun) gradeSubmissions(ctx context.Context) (err error) {
	b := l.batch
	keys := make(map[string]string)
	for needed := l.lastSubmissions(); len(needed) > 0; {
		for _, g := range needed {
			keys[g.submission] = g.key
		}
		if err := l.grade(ctx, needed); err != nil {
			return err
		}

		b.updated, err = l.store.derive(l.ledger(maps.Clone(keys)), l.course)
		if err != nil {
			return err
		}
		needed = slices.DeleteFunc(b.neededGradings(), func(g *grading) bool {
			_, listed := keys[g.submission]
			return listed || g.submission == rejectionHash(g.student, Nothing)
		})
	}
	return nil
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

// grade stores a result for each of the given submissions that has none yet.
func (l *labRun) grade(ctx context.Context, needed []*grading) error {
	b := l.batch
	l.store.preload(needed)
	var todo []*grading
	for _, g := range needed {
		switch rejection := b.submissions[g.submission]; {
		case rejection != nil:
			record := newRecord(&b.spec, g.submission).rejectNew(rejection)
			if err := l.store.Put(g.key, &Reply{Record: record.JSON()}); err != nil {
				return err
			}
		case b.canReuse(l.store.Record(g.key)):
			b.reused++
		default:
			todo = append(todo, g)
			b.byKey[g.key] = g
		}
	}
	if todo == nil {
		return nil
	}
	if l.semester.goErr != nil {
		return l.semester.goErr
	}

	b.notify(i18n.Sprintf("%s: submissions to grade: %d", "%s：待评的提交：%d 份", l.files.Name, len(todo)))
	if b.o.Executor == nil {
		b.progress(Progress{Stage: "prepare"})
		if _, err := Prepare(ctx, b.o.Command, b.o.GoCache, true); err != nil {
			return err
		}
	}
	b.done, b.total = 0, len(todo)
	return b.gradeAll(ctx, todo)
}

// report computes the lab's grades and their changes. Unless the run is a preview, it also rebuilds the results folder.
func (l *labRun) report() (*GradeBook, error) {
	b := l.batch
	book := b.updated.gradeBook(b.lab)
	if l.semester.isPreview() {
		book.Changes = book.changesSince(l.history.pastBook())
		return book, nil
	}

	l.history.acceptReductions(book, l.regraded)
	l.rebuilt = true
	err := cmp.Or(l.store.putLab(b.lab.Hash, b.packedLab), l.history.restoreIn(l.store), removeUploads(l.store.dir))
	if err != nil {
		return nil, err
	}
	// The manifest goes first. Without a ledger next to it, a reader would advise restoring a backup.
	for _, name := range []string{filepath.Join(l.store.dir, "batch.json"), l.store.ledgerDir()} {
		if err := os.RemoveAll(name); err != nil {
			return nil, err
		}
	}
	if err := b.updated.log.Save(l.store.ledgerDir()); err != nil {
		return nil, err
	}

	book, err = Report(l.store, l.course, b.lab, l.semester.request.Now, l.semester.request.Formats)
	if errors.As(err, new(*InputError)) {
		return nil, l.inputError(err)
	} else if err != nil {
		return nil, err
	}

	before := l.history.lastUploads()
	err = l.history.takeReviewFrom(l.store)
	l.outcome.SameUploads = repeatsUploads(book, before, l.history.lastUploads())
	l.outcome.Kept = keptGrades(book)
	return book, err
}

package batch

import (
	"archive/zip"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/gofrs/flock"

	"github.com/raftlab/raftlab/grader/batch/internal/disk"
	"github.com/raftlab/raftlab/grader/batch/internal/intake"
	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/i18n"
)

// InputError means that the instructor must change or add something. The grades are as they were.
type InputError struct{ Msg i18n.Text }

func (e *InputError) Error() string { return e.Msg.En }

// Message returns the error in both languages.
func (e *InputError) Message() i18n.Text { return e.Msg }

// Lock waits until no other command uses the folder, and returns a Store to use until unlock. Run, Merge
// and Report lock the folder themselves, so only a sequence of them needs Lock. A lock ends with its
// process. tell gets the messages of Lock and Merge, and may be nil.
func (s *Store) Lock(ctx context.Context, notify func(i18n.Text)) (locked *Store, unlock func(), err error) {
	if s.records != nil { // the caller already has the lock
		return s, func() {}, nil
	}
	if notify == nil {
		notify = func(i18n.Text) {}
	}
	lock := flock.New(filepath.Join(s.dir, ".lock"), flock.SetPermissions(0o666), flock.SetFlag(os.O_CREATE|os.O_RDWR))
	switch ok, err := lock.TryLock(); {
	case errors.Is(err, errors.ErrUnsupported), errors.Is(err, syscall.ENOLCK):
		notify(i18n.Sprintf("The file system of %s has no locks. Run one command at a time.",
			"%s 所在的文件系统不支持加锁。请一次只运行一条命令。", s.dir))
	case err != nil:
		return nil, nil, i18n.Errorf("cannot lock %s: %v", "无法锁定 %s：%v", s.dir, intake.Cause(err))
	case !ok:
		notify(i18n.Sprintf("Waiting for another command that uses %s.", "正在等待另一条使用 %s 的命令结束。", s.dir))
		if _, err := lock.TryLockContext(ctx, 20*time.Millisecond); err != nil {
			return nil, nil, err
		}
	}
	return &Store{dir: s.dir, records: new(sync.Map), notify: notify}, func() { lock.Close() }, nil
}

func (s *Store) ledgerDir() string { return filepath.Join(s.dir, "facts") }

// readLedger returns the folder's facts. If an earlier release wrote batch.json, that is one of them.
func (s *Store) readLedger() (ledger.Log, error) {
	log, err := ledger.Read(s.ledgerDir())
	if err != nil {
		return nil, err
	}
	if len(log) > 0 && s.hasDerivedManifest() {
		return log, nil
	}
	m, err := s.Manifest()
	restatesFacts := err == nil && m.Derived && len(log) > 0
	if errors.Is(err, fs.ErrNotExist) || restatesFacts {
		return log, nil
	}
	if err != nil {
		return nil, err
	}
	if m.Derived {
		return nil, ledger.Missing(s.ledgerDir())
	}
	return s.importManifest(log, m), nil
}

// hasDerivedManifest reports whether batch.json looks exactly as save writes it. That is much faster than parsing it.
func (s *Store) hasDerivedManifest() bool {
	b, _ := os.ReadFile(filepath.Join(s.dir, "batch.json")) // Manifest reports errors
	return bytes.HasPrefix(b, fmt.Appendf(nil, "{\n  \"format\": %d,", RecordFormat)) && bytes.HasSuffix(b, []byte("\"derived\": true\n}\n"))
}

// folder is what follows from the facts of a results folder and a course.
type folder struct {
	*roster.Roll
	store        *Store
	log          ledger.Log          // all facts, including withdrawn inputs and facts that are not saved yet
	course       *Course             // never nil
	spec         *Spec               // nil before the first batch
	recordKeys   map[string][]string // see ledger.Log.Results
	hasCodeCache map[string]bool     // caches hasCode

	exceptions   map[*roster.Student]*StudentRules // only of students who are not removed
	partChoices  map[*roster.Student][]partChoice  // see applyCorrections
	unknownNames []string                          // names in the course file that fit no student
}

// open derives the state of the folder from its stored facts.
func (s *Store) open(c *Course) (*folder, error) {
	log, err := s.readLedger()
	if err != nil {
		return nil, err
	}
	return s.derive(log, c)
}

// openGraded is like open, but fails for a folder that has had no batch.
func (s *Store) openGraded(c *Course) (*folder, error) {
	f, err := s.open(c)
	if err == nil && f.spec == nil {
		return nil, i18n.Errorf("%s is not a results folder of grade batch: %v", "%s 不是 grade batch 的结果文件夹：%v", s.dir, fs.ErrNotExist)
	}
	return f, err
}

func (s *Store) derive(log ledger.Log, c *Course) (*folder, error) {
	f := &folder{Roll: c.buildRoster(log), store: s, course: c, hasCodeCache: make(map[string]bool)}
	f.findExceptions()
	return f, f.setLog(log)
}

func (c *Course) buildRoster(log ledger.Log) *roster.Roll {
	var same [][2]string
	for _, name := range slices.Sorted(maps.Keys(c.Students)) {
		if other := c.Students[name].SameAs; other != "" {
			same = append(same, [2]string{name, other})
		}
	}
	return roster.Build(log, roster.Options{Groups: c.Groups, Same: same, Time: func(s ledger.Stamp) time.Time {
		at, _ := c.resolveTime(s)
		return at
	}})
}

// setLog replaces the facts with ones that have the same students and attempts.
func (f *folder) setLog(log ledger.Log) error {
	spec, keys := log.Results()
	f.log, f.recordKeys = log, keys
	if spec == nil {
		return nil
	}
	f.spec = new(Spec)
	return json.Unmarshal(spec, f.spec)
}

// enrolledStudents returns the students who were not removed.
func enrolledStudents(r *roster.Roll) []*roster.Student {
	return slices.DeleteFunc(slices.Clone(r.Students), func(s *roster.Student) bool { return s.Removed })
}

// finalRecord returns the final record that counts for a submission, or nil.
func (f *folder) finalRecord(submission string) *Record {
	for _, key := range f.recordKeys[submission] {
		if r := f.store.Record(key); r != nil && r.Verdict.Final() {
			return r
		}
	}
	return nil
}

// entry returns a student with one of their attempts, or with none, and its record if that exists.
func (f *folder) entry(s *roster.Student, a *roster.Attempt) (Entry, *Record) {
	e := Entry{Student: studentOf(s, a), Submission: rejectionHash(s.ID, Nothing)}
	if a != nil {
		e.Submission = a.Submission
	}
	e.Key = f.spec.Key(e.Submission)
	r := f.finalRecord(e.Submission)
	if r == nil && a == nil {
		r = newRecord(f.spec, e.Submission).reject(nothingSubmitted())
	}
	for _, key := range append([]string{e.Key}, f.recordKeys[e.Submission]...) {
		if r == nil {
			r = f.store.Record(key)
		}
	}
	if r != nil {
		e.Key = r.Key
	}
	return e, r
}

// candidates returns the attempts that can count for a student. Without any, it returns one that is nil.
func (f *folder) candidates(s *roster.Student) []*roster.Attempt {
	switch chosen := f.chosenAttempt(s); {
	case len(s.Attempts) == 0:
		return []*roster.Attempt{nil}
	case chosen != nil && f.choiceCoversAllParts(s, chosen):
		return []*roster.Attempt{chosen}
	case f.course.Attempts == bestAttempt || len(f.course.deadlines) > 0:
		return f.attemptsWithCode(s)
	}
	all := f.attemptsWithCode(s)
	return all[len(all)-1:]
}

// attemptsWithCode returns a student's attempts without uploads such as a write-up, unless the instructor has chosen
// one of them, or there is nothing else.
func (f *folder) attemptsWithCode(s *roster.Student) []*roster.Attempt {
	if len(s.Attempts) < 2 {
		return s.Attempts
	}
	all := slices.DeleteFunc(slices.Clone(s.Attempts), func(a *roster.Attempt) bool {
		return !f.hasCode(a.Submission) && !slices.ContainsFunc(f.partChoices[s], func(c partChoice) bool { return c.attempt == a })
	})
	if len(all) == 0 {
		return s.Attempts
	}
	return all
}

// hasCode reports whether a submission has a Go file. An archive that can't be read may have one.
func (f *folder) hasCode(submission string) bool {
	has, known := f.hasCodeCache[submission]
	if known {
		return has
	}
	z, err := zip.OpenReader(f.store.path("submissions", submission, ".zip"))
	if err == nil {
		defer z.Close()
		has = slices.ContainsFunc(z.File, func(file *zip.File) bool { return isGoFile(file.Name) })
	}
	if !has { // a record takes much longer to read
		has = err != nil
		if r := f.finalRecord(submission); r != nil {
			has = r.Verdict != Nothing
		}
	}
	f.hasCodeCache[submission] = has
	return has
}

func isGoFile(name string) bool {
	return filepath.Ext(name) == ".go" && !strings.HasSuffix(name, "_test.go")
}

// manifest lists the students with their latest attempts that can count.
func (f *folder) manifest() *Manifest {
	m := &Manifest{Format: RecordFormat, Derived: true, Course: f.course.Title, Lab: f.spec.Lab, LabHash: f.spec.Hash,
		Spec: *f.spec, Class: &Class{}}
	if in := f.Last; in != nil {
		m.Class = &Class{Systems: in.Systems, Unused: in.Unused, Notes: in.Notes}
	}
	for _, system := range uploadSystems {
		for _, b := range slices.Backward(booksOf(f.Roll, system)) {
			m.Class.Books = append(m.Class.Books, b.GradeBook)
		}
	}
	for _, s := range enrolledStudents(f.Roll) {
		all := f.candidates(s)
		e, _ := f.entry(s, all[len(all)-1])
		m.Entries = append(m.Entries, e)
	}
	return m
}

// save stores the new facts, and then batch.json, which other programs and earlier releases read.
func (f *folder) save() error {
	if err := f.log.Save(f.store.ledgerDir()); err != nil || f.spec == nil {
		return err
	}
	for _, s := range enrolledStudents(f.Roll) {
		if len(s.Attempts) > 0 {
			continue
		}
		if e, r := f.entry(s, nil); f.store.Record(e.Key) == nil {
			if err := f.store.Put(e.Key, &Reply{Record: r.JSON()}); err != nil {
				return err
			}
		}
	}
	return disk.Write(filepath.Join(f.store.dir, "batch.json"), indentedJSON(f.manifest()))
}

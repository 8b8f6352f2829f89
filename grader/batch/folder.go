package batch

// This file derives the state of a results folder from its ledger. Every command rebuilds the students, teams and
// attempts in this way.

import (
	"encoding/json"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/safewrite"
)

// findStudent is like r.Find, but returns an error for an unknown name.
func findStudent(r *roster.Roster, name string) (*roster.Student, error) {
	s, err := r.Find(name)
	if s == nil && err == nil {
		err = errUnknownStudent(name)
	}
	return s, err
}

func errUnknownStudent(name string) error {
	return i18n.Errorf("there is no student %q. Write the name as in grades.csv", "没有学生 %q。请使用 grades.csv 里的名称", name)
}

// formatStudents returns a sorted list of student IDs for a message. A numeric ID is shown with the student's name, as
// in "Ada Lovelace [812]".
func formatStudents(all ...*roster.Student) string {
	var names []string
	for _, s := range all {
		name := s.ID
		if s.Name != "" && strings.Trim(s.ID, "0123456789") == "" {
			name = roster.SafeID(s.Name) + " [" + s.ID + "]"
		}
		names = append(names, name)
	}
	slices.Sort(names)
	return strings.Join(names, ", ")
}

// joinIDs returns the students' IDs, sorted and separated by commas. Equal teams yield equal strings.
func joinIDs(all []*roster.Student) string {
	var names []string
	for _, s := range all {
		names = append(names, s.ID)
	}
	slices.Sort(names)
	return strings.Join(names, ", ")
}

// ambiguityError returns an *InputError if a name, a group or an exception is ambiguous, or if --confirm or
// --replace-grades names an unknown student. Otherwise it returns nil.
func (f *folder) ambiguityError() error {
	if len(f.Questions) > 0 {
		return &InputError{i18n.Join(f.Questions[:min(5, len(f.Questions))], i18n.Verbatim("\n"))}
	}

	confirmed := slices.DeleteFunc(slices.Clone(f.course.Confirm), isQuestionID)
	for _, name := range slices.Concat(f.course.ReplaceOnly, confirmed) {
		students, err := f.FindAll(name)
		if students == nil && err == nil {
			err = errUnknownStudent(name)
		}
		if err != nil && name != everyone {
			return &InputError{i18n.Message(err)}
		}
	}
	return nil
}

// A folder is the in-memory state of a results folder. It is computed from the log of all inputs (the ledger) and the
// course file.
type folder struct {
	*roster.Roster
	store        *Store
	log          ledger.Log          // all entries, including withdrawn inputs and unsaved entries
	course       *Course             // never nil
	assignment   *assignment         // nil until openAssignment is called
	spec         *Spec               // the current tests and settings; nil before the first batch
	recordKeys   map[string][]string // by submission hash: the keys of its stored results, the preferred one first
	hasCodeCache map[string]bool     // by submission hash
	// rosterUsesResults is set if building the Roster consulted a grading result, so that new results require a rebuild.
	// For example, a zip inherits the submission time of a rar file only if the rar file couldn't be graded.
	rosterUsesResults bool

	exceptions   map[*roster.Student]*StudentRules // from the course file, without removed students
	partChoices  map[*roster.Student][]partChoice  // the attempts that the instructor chose for single parts
	unknownNames []string                          // names in the course file that match no student

	// recall sets these fields. All maps are keyed by student ID.
	storedStates        map[string]reviewState // before this command
	lmsStates           map[string]lmsState    // the uploader updates them
	confirmed, replaced map[string]bool        // the students whom --confirm and --replace-grades name

	// excusedInLMS has the students whose grade in Canvas is EX or N/A. It is set by gradeBook.
	excusedInLMS map[*roster.Student]bool

	neededElsewhere secrets // withheld even if the lab is closed, because an open lab of the course shares them
}

// open computes the state of the results folder from its stored log of inputs.
func (s *Store) open(c *Course) (*folder, error) {
	log, err := s.readLedger()
	if err != nil {
		return nil, err
	}
	f, err := s.derive(log, c)
	states, _ := s.readReviewStates() // the commands that replace the file report the error
	f.recall(states)
	return f, err
}

// openGraded is like open, but fails if no batch has run in the folder.
func (s *Store) openGraded(c *Course) (*folder, error) {
	f, err := s.open(c)
	if err == nil && f.spec == nil {
		return nil, i18n.Errorf(
			"%s is not a results folder of grade batch: %v",
			"%s 不是 grade batch 的结果文件夹：%v", s.dir, fs.ErrNotExist)
	}
	return f, err
}

// derive computes the state of the results folder from the given log of inputs, which need not be saved yet.
func (s *Store) derive(log ledger.Log, c *Course) (*folder, error) {
	f := &folder{store: s, course: c, hasCodeCache: make(map[string]bool)}
	err := f.setLog(log)

	f.Roster = c.buildRoster(log, func(submission string) bool {
		f.rosterUsesResults = true
		return f.isUnusable(submission)
	})
	f.findExceptions()
	return f, err
}

// setLog replaces the ledger and updates f.recordKeys and f.spec. It does not rebuild the roster, so the new ledger
// must yield the same students and attempts as the old one.
func (f *folder) setLog(log ledger.Log) error {
	spec, keys := log.Results()
	f.log = log
	f.recordKeys = keys
	if spec == nil {
		return nil
	}
	f.spec = new(Spec)
	return json.Unmarshal(spec, f.spec)
}

// finalRecord returns the stored result that counts for the submission with the given hash, or nil. A grading that
// could not be completed (verdict Ungraded) never counts. A regrade whose verdict is MachineDependent doesn't replace
// earlier test results.
func (f *folder) finalRecord(submission string) *Record {
	var fallback *Record
	for _, key := range f.recordKeys[submission] {
		switch r := f.store.outline(key); {
		case r.certainty() == noVerdict:
		case r.Verdict == verdict.Graded, r.certainty() == onEveryMachine, fallback == nil && !r.MachineDependent:
			return r
		case fallback == nil:
			fallback = r
		}
	}
	return fallback
}

// entry returns two things for a student's attempt: its Entry for the file batch.json, and its stored result. The
// result is nil if the attempt is not graded yet. Pass a nil attempt for a student who submitted nothing.
func (f *folder) entry(s *roster.Student, a *roster.Attempt) (Entry, *Record) {
	e := Entry{Student: studentOf(s, a)}
	if a != nil {
		e.Submission = a.Submission
	} else {
		e.Submission = rejectionHash(s.ID, verdict.Nothing)
	}

	if r := f.finalRecord(e.Submission); r != nil {
		e.Key = r.Key
		return e, r
	}

	e.Key = f.spec.Key(e.Submission)
	if a == nil {
		return e, newRecord(f.spec, e.Submission).reject(nothingSubmitted())
	}
	// If no grading was completed, fall back to a stored result with the verdict Ungraded.
	for _, key := range append([]string{e.Key}, f.recordKeys[e.Submission]...) {
		if r := f.store.outline(key); r != nil {
			e.Key = r.Key
			return e, r
		}
	}
	return e, nil
}

// candidates returns the attempts that can count for a student's grade, from oldest to newest. For a student without
// attempts, it returns a single nil element.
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

// attemptsWithCode returns a student's attempts, except for uploads without Go code, such as a write-up. Such an
// upload stays in the list if the instructor explicitly chose it for a part of the lab, or if the list would be empty.
func (f *folder) attemptsWithCode(s *roster.Student) []*roster.Attempt {
	if len(s.Attempts) < 2 {
		return s.Attempts
	}
	all := slices.DeleteFunc(slices.Clone(s.Attempts), func(a *roster.Attempt) bool {
		return !f.hasCode(a.Submission) &&
			!slices.ContainsFunc(f.partChoices[s], func(c partChoice) bool { return c.attempt == a })
	})
	if len(all) == 0 {
		return s.Attempts
	}
	return all
}

// hasCode reports whether a submission contains a Go file. An unreadable archive is assumed to contain one.
func (f *folder) hasCode(submission string) bool {
	has, known := f.hasCodeCache[submission]
	if known {
		return has
	}

	has, err := f.store.hasGoFile(submission)
	// If the archive is unreadable or has no Go file, let the stored result decide. It is consulted last, because it
	// takes much longer to read.
	if !has {
		has = err != nil
		if r := f.finalRecord(submission); r != nil {
			has = r.Verdict != verdict.Nothing
		}
	}

	f.hasCodeCache[submission] = has
	return has
}

// isUnusable reports whether a submission couldn't be opened, has no Go code, or leaves open which code to grade.
func (f *folder) isUnusable(submission string) bool {
	if !f.store.hasSubmission(submission) || !f.hasCode(submission) {
		return true
	}
	return f.finalRecord(submission) == nil && slices.ContainsFunc(f.recordKeys[submission], func(key string) bool {
		r := f.store.outline(key)
		return r != nil && r.Unrecognized
	})
}

// manifest returns the contents of batch.json: each enrolled student with the latest attempt that can count.
func (f *folder) manifest() *Manifest {
	m := &Manifest{Format: RecordFormat, Derived: true, Course: f.course.Title, Lab: f.spec.Lab, LabHash: f.spec.Hash,
		Spec: *f.spec, Class: &Class{}}
	if in := f.Last; in != nil {
		m.Class = &Class{Systems: in.Systems, Unused: in.Unused, Notes: in.Notes}
	}
	for _, system := range uploadSystems {
		for _, b := range slices.Backward(booksOf(f.Roster, system)) {
			m.Class.Books = append(m.Class.Books, b.GradeBook)
		}
	}

	for _, s := range enrolledStudents(f.Roster) {
		all := f.candidates(s)
		e, _ := f.entry(s, all[len(all)-1])
		m.Entries = append(m.Entries, e)
	}
	return m
}

// save writes the new entries of f.log to disk. It then rewrites batch.json, for other programs.
func (f *folder) save() error {
	if err := f.log.Save(f.store.ledgerDir()); err != nil || f.spec == nil {
		return err
	}

	// batch.json refers to a stored result for every student, so create one for each student who submitted nothing.
	for _, s := range enrolledStudents(f.Roster) {
		if len(s.Attempts) > 0 {
			continue
		}
		if e, r := f.entry(s, nil); f.store.outline(e.Key) == nil {
			if err := f.store.Put(e.Key, &Reply{Record: r.JSON()}); err != nil {
				return err
			}
		}
	}

	return safewrite.Write(filepath.Join(f.store.dir, "batch.json"), indentedJSON(f.manifest()))
}

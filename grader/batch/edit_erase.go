package batch

// This file implements --erase, which deletes one student's data from a results folder for good. The folder's ledger
// (its log of inputs) is normally append-only, so erasing has to rewrite every entry.

import (
	"cmp"
	"context"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/pelletier/go-toml/v2"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/internal/course/coursefile"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/grader/internal/course/table"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/safewrite"
	"github.com/raftlab/raftlab/internal/shell"
)

// Erase removes a student's names, table rows, exceptions, code and results from every file of the folder. It first
// passes a warning to the callback `ask`, and continues only if the answer is true. Code that also counts for
// teammates is kept. Erase fails if another student's grade would change. It also deletes the class-wide reports, so
// call [Report] next.
func (s *Store) Erase(name string, lab *grader.Lab, ask func(warning i18n.Text) bool) error {
	return s.EraseEverywhere(name, lab, ask, nil)
}

// EraseEverywhere is like [Store.Erase], but also erases the copies that an [Executor] keeps. It first calls
// eraseCopies, unless it is nil, with the hashes of the submissions that the folder is about to forget. If that fails,
// the folder stays unchanged, so the command can be repeated.
func (s *Store) EraseEverywhere(
	name string, lab *grader.Lab, ask func(warning i18n.Text) bool, eraseCopies func(submissions []string) error,
) error {
	s, unlock, err := s.Lock(context.Background(), nil)
	if err != nil {
		return err
	}
	defer unlock()

	course, err := s.Course()
	if err != nil {
		return err
	}
	old, err := s.openGraded(course)
	if err != nil {
		return err
	}

	e, err := newEraser(old, name)
	if err != nil {
		return err
	}
	now, err := e.erasedFolder()
	if err != nil {
		return err
	}
	if err := e.checkOtherGrades(now, lab); err != nil {
		return err
	}

	if !ask(e.warning()) {
		return &InputError{i18n.New("nothing was erased, because the answer was not yes", "回答不是 yes，所以没有抹除任何内容")}
	}

	if eraseCopies != nil {
		if err := eraseCopies(e.erasedSubmissions(now)); err != nil {
			return err
		}
	}

	// Save the ledger last. If the command is interrupted before that, a retry still finds the student.
	if err := cmp.Or(e.removePastGrades(), s.removeFiles(now, e.student.ID)); err != nil {
		return err
	}
	return now.save()
}

// An eraser removes one student from the ledger of a results folder.
type eraser struct {
	*folder
	fullRoster    *roster.Roster  // a roster built from all input files, even withdrawn or corrected ones
	student       *roster.Student // from the folder's roster if possible, otherwise from fullRoster
	personKeys    map[string]bool // the student's Person.Key in each file that mentions them
	names         *redactor
	teamAttempts  []*roster.Attempt // the attempts under the student's name that count for others
	soloGroupKeys map[string]bool   // the attempts, by groupKey, that the student made as a group of one
}

func newEraser(f *folder, name string) (*eraser, error) {
	e := &eraser{
		folder:     f,
		fullRoster: f.course.buildRoster(f.log.Everything(), nil),
		personKeys: make(map[string]bool),
	}
	var err error
	e.student, err = e.find(name)
	if err != nil {
		return nil, err
	}

	persons := f.Persons(e.student)
	attempts := e.student.Attempts
	if s := e.fullRoster.StudentOf(&e.student.Ref); s != nil {
		persons = append(persons, e.fullRoster.Persons(s)...)
		attempts = slices.Concat(attempts, s.Attempts)
	}
	// fullRoster also uses the files that the instructor withdrew. A wrong file may have mixed up the student with
	// other people, who must not be erased.
	persons = slices.DeleteFunc(persons, func(p ledger.Person) bool {
		return f.StudentOf(&p) != nil && f.StudentOf(&p) != e.student
	})
	for _, p := range persons {
		e.personKeys[p.Key()] = true
	}
	e.names = newRedactor(e.student.ID, persons, f.store.dir)

	e.teamAttempts = e.findTeamAttempts()
	e.soloGroupKeys = e.findSoloGroupKeys(attempts)
	return e, nil
}

// findTeamAttempts returns the attempts that are filed under the student's name, and that count for others. They need
// not count for the student, because a clone keeps its founder's name after the founder has moved to another team.
func (e *eraser) findTeamAttempts() (all []*roster.Attempt) {
	for _, s := range e.Students {
		for _, a := range s.Attempts {
			if s != e.student && a.Author() == e.student && !a.MemberCopy && !slices.Contains(all, a) {
				all = append(all, a)
			}
		}
	}
	return all
}

// findSoloGroupKeys takes the student's attempts, and returns the groupKey of those that are filed under another name,
// but count for nobody else. That name is a group's, or that of the founder of a repository.
func (e *eraser) findSoloGroupKeys(attempts []*roster.Attempt) map[string]bool {
	keys := make(map[string]bool)
	for _, a := range attempts {
		founderLeft := !a.TeamSet && !slices.Contains(a.Team, a.Author())
		if len(a.Team) != 1 || (a.Author() != nil && !founderLeft) {
			continue
		}
		keys[groupKey(a.ID, a.Submission)] = true
		// An earlier command may have read the clone's checked-out files. Without the commit, they would count again.
		if a.WorkTree != "" {
			keys[groupKey(a.ID, a.WorkTree)] = true
		}
	}

	for _, s := range e.Students {
		for _, a := range s.Attempts {
			if s != e.student {
				delete(keys, groupKey(a.ID, a.Submission))
			}
		}
	}
	return keys
}

// find looks up a student by name. It also finds removed students, and students who appear only in withdrawn or
// corrected files.
func (e *eraser) find(name string) (*roster.Student, error) {
	if s, err := e.findAnyone(name); s != nil || err != nil {
		return s, err
	}

	s, err := findStudent(e.fullRoster, name)
	if err != nil {
		return nil, err
	}
	for _, p := range e.fullRoster.Persons(s) {
		if other := e.StudentOf(&p); other != nil {
			return nil, i18n.Errorf(
				"%q is only in a withdrawn or corrected file, where it seems to mean %s. To erase that student, write %s",
				"%q 只出现在已撤回或已更正的文件里，在那里似乎是指 %s。要抹除这名学生，请写 %s",
				name, other.ID, shell.Quote(other.ID))
		}
	}
	return s, nil
}

// groupKey returns a key that is equal for attempts with the same code and the same group name.
func groupKey(name, submission string) string { return table.Fold(name) + "\x00" + submission }

// owns reports whether an attempt was submitted under the erased student's name, or by a group with no other member.
func (e *eraser) owns(a ledger.Attempt) bool {
	return e.isStudent(&a.Person) || e.soloGroupKeys[groupKey(a.ID, a.Submission)]
}

func (e *eraser) isStudent(p *ledger.Person) bool { return e.personKeys[p.Key()] }

// namesStudent reports whether a value from a file, such as an ID or an email address, refers to the erased student.
func (e *eraser) namesStudent(name any) bool {
	text, _ := name.(string)
	s, _ := e.Find(text)
	if s == nil {
		s, _ = e.fullRoster.Find(text)
	}
	return s != nil && e.isStudent(&s.Ref)
}

// erasedFolder returns the state of the folder without the student. It writes nothing.
func (e *eraser) erasedFolder() (*folder, error) {
	now, err := e.rewrite(ledger.Entry{})
	if err != nil {
		return nil, err
	}

	// Students with the same name get IDs such as "Bob" and "Bob 517". Erasing the first could shorten the second ID
	// to "Bob". Exceptions and file names refer to IDs, so record in the ledger every ID that would otherwise change.
	namesakes := make(map[string]ledger.Person)
	for _, s := range e.Students {
		if after := e.studentAfter(now, s); s != e.student && after != nil && after.ID != s.ID {
			namesakes[s.ID] = s.Ref
		}
	}
	if len(namesakes) == 0 {
		return now, nil
	}
	return e.rewrite(ledger.Entry{Namesakes: namesakes})
}

// studentAfter finds s in `now`, the folder after the erasure, or returns nil.
func (e *eraser) studentAfter(now *folder, s *roster.Student) *roster.Student {
	if after := now.StudentOf(&s.Ref); after != nil {
		return after
	}
	// s.Ref may come from the name of a clone whose code counted only for the erased student.
	for _, p := range e.Persons(s) {
		if after := now.StudentOf(&p); after != nil {
			return after
		}
	}
	return nil
}

// rewrite removes the student from a copy of each ledger entry, appends the entry `next`, and returns the resulting
// folder.
func (e *eraser) rewrite(next ledger.Entry) (*folder, error) {
	index := 0
	gone := e.ownSubmissions()
	sources := e.names.redactSources(e.log, e.owns)

	var failure error
	log := e.log.Rewrite(next, func(entry *ledger.Entry) {
		if entry.Input != nil {
			e.removeFromInput(entry, index)
		}
		e.names.redact(entry, sources)
		if entry.Course != nil {
			course := *entry.Course
			text, err := e.redactCourse(course.Text)
			course.Text = text
			course.Source = e.names.redactPath(course.Source, "")
			entry.Course = &course
			failure = cmp.Or(failure, err)
		}
		if entry.Results != nil {
			results := *entry.Results
			results.Keys = maps.Clone(results.Keys)
			entry.Results = &results
			maps.DeleteFunc(results.Keys, func(submission, _ string) bool { return gone[submission] })
		}
		for _, list := range []*[]ledger.Person{&entry.Removed, &entry.Restored} {
			*list = slices.DeleteFunc(slices.Clone(*list), func(p ledger.Person) bool { return e.isStudent(&p) })
		}
		entry.Namesakes = maps.Clone(entry.Namesakes)
		maps.DeleteFunc(entry.Namesakes, func(_ string, p ledger.Person) bool { return e.isStudent(&p) })
		index++
	}, time.Now())
	if failure != nil {
		return nil, failure
	}

	course := &Course{}
	if all, _ := log.Courses(); len(all) > 0 {
		course, failure = e.store.storedCourse(all[0])
		if failure != nil {
			return nil, failure
		}
	}
	return e.store.derive(log, course)
}

// ownSubmissions maps the hash of each submission to whether it belongs only to the student.
func (e *eraser) ownSubmissions() map[string]bool {
	own := map[string]bool{rejectionHash(e.student.ID, verdict.Nothing): true}
	for _, a := range e.log.Attempts() {
		if before, known := own[a.Submission]; before || !known {
			own[a.Submission] = e.owns(*a)
		}
	}
	for _, a := range e.teamAttempts {
		own[a.Submission] = false
	}
	return own
}

// erasedSubmissions returns the hashes of the submissions that `now`, the folder after the erasure, no longer needs.
// Besides the student's own, they include all stored code that no ledger entry refers to, by any author. Such code
// was only passed to the preview of a regrade, so its author is unknown, and removeFiles deletes it too.
func (e *eraser) erasedSubmissions(now *folder) []string {
	all := e.ownSubmissions()
	files, _ := os.ReadDir(filepath.Join(e.store.dir, "submissions")) // removeFiles reports an unreadable folder
	for _, file := range files {
		all[strings.TrimSuffix(file.Name(), ".zip")] = true
	}

	needed := referencedHashes(now.log, now.spec)
	return slices.DeleteFunc(slices.Sorted(maps.Keys(all)), func(hash string) bool { return needed[hash] || !isKey(hash) })
}

// removeFromInput removes the student from the submissions and tables of a ledger entry. `index` is the entry's index
// in the ledger. If the student submitted an attempt for a team, a teammate becomes its author.
func (e *eraser) removeFromInput(entry *ledger.Entry, index int) {
	in := entry.Input.Without(e.isStudent)
	in.Attempts = slices.DeleteFunc(in.Attempts, e.owns)
	in.Unused = slices.DeleteFunc(slices.Clone(in.Unused), func(u lms.Unused) bool {
		return e.names.MatchString(u.Path + " " + u.Reason.En)
	})
	in.Notes = slices.DeleteFunc(slices.Clone(in.Notes), func(t i18n.Text) bool { return e.names.MatchString(t.En) })

	for _, a := range slices.Backward(e.teamAttempts) {
		if a.EntryIndex() != index {
			continue
		}
		teammate := a.Team[slices.IndexFunc(a.Team, func(s *roster.Student) bool { return s != e.student })]
		in.Attempts = slices.Insert(in.Attempts, 0, ledger.Attempt{
			Person: teammate.Ref, Source: a.Source, Submission: a.Submission,
			Submitted: a.When(), Late: a.Late, Path: erasedMarker,
			// The other members may share the attempt through its repository and commit.
			ClonedFrom: a.Repository(), Commit: a.Commit, Commits: a.Commits,
		})
		// If the teammate was removed from the class, a new attempt under their name would enroll them again. So
		// repeat the removal.
		if teammate.Removed {
			entry.Removed = append(slices.Clip(entry.Removed), teammate.Ref)
		}
	}

	entry.Input = in
	if len(in.Attempts)+len(in.Tables) == 0 {
		entry.Input = nil
	}
}

// redactCourse returns the text of a course file without the student. A file that mentions the student is encoded
// again, and loses its comments.
func (e *eraser) redactCourse(text string) (string, error) {
	settings, err := coursefile.Decode(text)
	if err != nil {
		return "", err
	}

	students, _ := settings["students"].(map[string]any)
	before := len(students)
	maps.DeleteFunc(students, func(name string, _ any) bool { return e.namesStudent(name) })
	changed := len(students) < before || e.names.MatchString(text)
	for _, rules := range students {
		rules, _ := rules.(map[string]any)
		if reason, ok := rules["reason"].(string); ok {
			rules["reason"] = e.names.ReplaceAllString(reason, "${1}"+erasedMarker+"${2}")
		}
		teams, _ := rules["team"].(map[string]any)
		for label, team := range teams {
			members, _ := team.([]any)
			changed = changed || slices.ContainsFunc(members, e.namesStudent)
			teams[label] = slices.DeleteFunc(members, e.namesStudent)
		}
	}

	if !changed {
		return text, nil
	}
	data, err := toml.Marshal(settings)
	return string(data), err
}

// checkOtherGrades returns an error if erasing the student would change another grade or add a student. The parameter
// `now` is the folder after the erasure.
func (e *eraser) checkOtherGrades(now *folder, lab *grader.Lab) error {
	for _, s := range enrolledStudents(now.Roster) {
		if before := e.StudentOf(&s.Ref); before == nil || before.Removed {
			return &InputError{i18n.Sprintf(
				"erasing %s would add %s to the grades. First withdraw the files with that name, or pass a roster that lists its members",
				"抹除 %s 会让 %s 出现在成绩里。请先撤回含有这个名称的文件，或给出列有其成员的学生名单", e.student.ID, s.ID)}
		}
	}

	after := make(map[*roster.Student]float64)
	for _, g := range now.gradeBook(lab).Students {
		after[g.student] = g.Final
	}
	var changes []string
	for _, g := range e.gradeBook(lab).Students {
		if final := after[e.studentAfter(now, g.student)]; g.student != e.student && final != g.Final {
			changes = append(changes, g.ID+" ("+formatNumber(g.Final)+" → "+formatNumber(final)+")")
		}
	}
	if changes != nil {
		return &InputError{i18n.Sprintf(
			"erasing %s would change other grades: %s. First give these students the team's extensions and corrections under their own names in the course file",
			"抹除 %s 会改变别人的成绩：%s。请先在课程文件里，把小组的延期和更正写到这些学生自己的名下", e.student.ID, strings.Join(changes, ", "))}
	}
	return now.ambiguityError()
}

func (e *eraser) warning() i18n.Text {
	who := e.student.ID
	if detail := cmp.Or(e.student.Email, e.student.Number); detail != "" {
		who += " (" + detail + ")"
	}
	text := i18n.Sprintf(
		"This erases %s from every file in %s, and can't be undone. It doesn't change your downloads, tables, course file or backups.",
		"即将从 %[2]s 的所有文件里抹除 %[1]s，无法撤销。你的下载文件、表格、课程文件和备份不会改变。", who, e.store.dir)

	own := e.ownSubmissions()
	isShared := func(a *roster.Attempt) bool { return !own[a.Submission] }
	if e.teamAttempts != nil || slices.ContainsFunc(e.student.Attempts, isShared) {
		text = text.Add(i18n.New(
			" Code that also counts for others stays, even if it contains the name.",
			"别人也在使用的代码会保留，即使其中写有该学生的名字。"))
	}
	return text
}

// removePastGrades removes the student from the files that remember earlier grades: highest.json, grades.json and
// grades.previous.json. The last two are also reduced to the fields of the type pastGrade, because their notes and
// paths can mention the student.
func (e *eraser) removePastGrades() error {
	s := e.store
	states, err := s.readReviewStates()
	maps.DeleteFunc(states, func(id string, _ reviewState) bool { return e.namesStudent(id) })
	if err == nil && states != nil {
		err = s.writeReviewStates(states)
	}

	for _, name := range []string{"grades.json", "grades.previous.json"} {
		past := s.readPastBook(name)
		if past == nil {
			err = cmp.Or(err, safewrite.Remove(filepath.Join(s.dir, name)))
			continue
		}
		past.Students = slices.DeleteFunc(past.Students, func(g pastGrade) bool { return e.namesStudent(g.ID) })
		err = cmp.Or(err, safewrite.Write(filepath.Join(s.dir, name), indentedJSON(past)))
	}
	return err
}

// removeFiles deletes the student's feedback and all class-wide reports. It also deletes the submissions and results
// that `erased`, the folder after the erasure, no longer refers to.
func (s *Store) removeFiles(erased *folder, student string) (err error) {
	safewrite.Purge(s.dir)
	s.cache = newCache(s.dir) // a later report would otherwise write the student's outlines into a memo again
	needed := referencedHashes(erased.log, erased.spec)
	for _, kind := range []string{"records", "submissions", "traces", "costs"} {
		entries, failure := os.ReadDir(filepath.Join(s.dir, kind))
		err = cmp.Or(err, failure)
		for _, e := range entries {
			if key, _, _ := strings.Cut(e.Name(), "."); isKey(key) && !needed[key] {
				err = cmp.Or(err, os.Remove(filepath.Join(s.dir, kind, e.Name())))
			}
		}
	}

	ownFiles := []string{"students/" + student, "gradescope/" + student + ".json", "interviews/" + student + ".html"}
	for _, name := range ownFiles {
		err = cmp.Or(err, os.RemoveAll(filepath.Join(s.dir, filepath.FromSlash(name))))
	}

	return cmp.Or(err, removeReports(s.dir))
}

// removeReports deletes the class-wide reports, the upload files, the stamps and the memos in a results folder, and the
// entries with the names in `others`.
func removeReports(dir string, others ...string) error {
	others = append(others, stampsFile, memoDir)
	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		if name := e.Name(); isReport(name) || isUpload(name) || slices.Contains(others, name) {
			err = cmp.Or(err, os.RemoveAll(filepath.Join(dir, name)))
		}
	}
	return err
}

// isReport matches the names of the class-wide files and folders that Report writes. It doesn't match the grade files
// for Canvas and Moodle (isUpload), or the files that removePastGrades rewrites.
var isReport = regexp.MustCompile(`^(jplag|(grades|attempts|inputs|late-days)\.csv|similar\.(json|txt)|` +
	`feedback-(canvas|moodle)\.zip|report\.html|junit\.xml|summary\.md|(annotations|unresolved)\.txt)$`).MatchString

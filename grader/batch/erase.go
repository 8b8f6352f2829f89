package batch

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
	"github.com/raftlab/raftlab/grader/batch/internal/roll"
	"github.com/raftlab/raftlab/grader/batch/lms"
	"github.com/raftlab/raftlab/grader/i18n"
)

// erased stands for a name or a path that is gone.
const erased = "(erased)"

// Erase removes a student's names, rows, exceptions, code and results from every file of the folder, if ask
// agrees to a warning. Code that counts for teammates stays theirs. Erase fails if another grade would
// change. It also removes the reports on the class, so call Report next.
func (s *Store) Erase(name string, lab *grader.Lab, ask func(warning i18n.Text) bool) error {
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
	now, err := e.result()
	if err != nil {
		return err
	}
	if err := e.check(now, lab); err != nil {
		return err
	}
	if !ask(e.warning()) {
		return &InputError{i18n.New("nothing was erased, because the answer was not yes", "回答不是 yes，所以没有抹除任何内容")}
	}
	// The facts come last. Until then, the same command finds the student again.
	if err := s.removeFiles(now, e.student.ID); err != nil {
		return err
	}
	return now.save()
}

// An eraser rewrites the facts of a folder without one student.
type eraser struct {
	*folder
	everything *roll.Roll      // with the files that are withdrawn or corrected
	student    *roll.Student   // of the folder if it has them, or else of everything
	keys       map[string]bool // each Person.Key that means the student
	names      *regexp.Regexp  // matches them in free text
	shared     []*roll.Attempt // which the student submitted for a team
}

func newEraser(f *folder, name string) (*eraser, error) {
	e := &eraser{folder: f, everything: f.course.roll(f.log.Everything()), keys: make(map[string]bool)}
	var err error
	if e.student, err = f.Find(name); e.student == nil && err == nil {
		e.student, err = findStudent(e.everything, name)
	}
	if err != nil {
		return nil, err
	}
	persons := f.Persons(e.student)
	if e.everything.Of(&e.student.Ref) != nil {
		persons = append(persons, e.everything.Persons(e.everything.Of(&e.student.Ref))...)
	}
	names := []string{regexp.QuoteMeta(e.student.ID)}
	for _, p := range persons {
		if other := f.Of(&p); other != nil && other != e.student { // a wrong table has linked them
			continue
		}
		e.keys[p.Key()] = true
		for _, name := range append([]string{p.ID, p.Name, p.Email}, p.Names...) {
			if name != "" {
				names = append(names, regexp.QuoteMeta(name))
			}
		}
	}
	slices.SortFunc(names, func(a, b string) int { return len(b) - len(a) })
	e.names = regexp.MustCompile(`(?i)(^|[^\p{Latin}\d])(?:` + strings.Join(names, "|") + `)($|[^\p{Latin}\d])`)
	for _, a := range e.student.Attempts {
		if a.Author() == e.student && !a.Own && len(a.Team) > 1 && f.Of(&e.student.Ref) == e.student {
			e.shared = append(e.shared, a)
		}
	}
	return e, nil
}

func (e *eraser) isStudent(p *ledger.Person) bool { return e.keys[p.Key()] }

// means reports whether a name in a course file means the student.
func (e *eraser) means(name any) bool {
	text, _ := name.(string)
	s, _ := e.Find(text)
	if s == nil {
		s, _ = e.everything.Find(text)
	}
	return s != nil && e.isStudent(&s.Ref)
}

// result returns the folder without the student.
func (e *eraser) result() (*folder, error) {
	index, gone := 0, e.ownSubmissions()
	var failure error
	log := e.log.Rewrite(func(f *ledger.Fact) {
		if f.Input != nil {
			f.Input = e.input(f.Input, index)
		}
		if f.Course != nil {
			course := *f.Course
			text, err := e.courseText(course.Text)
			course.Text, f.Course, failure = text, &course, cmp.Or(failure, err)
		}
		if f.Results != nil {
			results := *f.Results
			results.Keys, f.Results = maps.Clone(results.Keys), &results
			maps.DeleteFunc(results.Keys, func(submission, _ string) bool { return gone[submission] })
		}
		for _, list := range []*[]ledger.Person{&f.Removed, &f.Restored} {
			*list = slices.DeleteFunc(slices.Clone(*list), func(p ledger.Person) bool { return e.isStudent(&p) })
		}
		index++
	}, time.Now())
	if failure != nil {
		return nil, failure
	}
	course := &Course{}
	if all, _ := log.Courses(); len(all) > 0 {
		if course, failure = e.store.storedCourse(all[0]); failure != nil {
			return nil, failure
		}
	}
	return e.store.derive(log, course)
}

// ownSubmissions returns the hashes of the code that belongs to nobody else.
func (e *eraser) ownSubmissions() map[string]bool {
	own := map[string]bool{rejectionHash(e.student.ID, Nothing): true}
	for _, f := range e.log {
		for _, file := range f.Input.Files() {
			for _, a := range file.Attempts {
				if before, known := own[a.Submission]; before || !known {
					own[a.Submission] = e.isStudent(&a.Person)
				}
			}
		}
	}
	for _, a := range e.shared {
		own[a.Submission] = false
	}
	return own
}

// input returns the input of a fact without the student. A teammate becomes the author of a shared attempt.
func (e *eraser) input(in *ledger.Input, fact int) *ledger.Input {
	out := in.Without(e.isStudent)
	out.Unused = slices.DeleteFunc(slices.Clone(in.Unused), func(u lms.Unused) bool { return e.names.MatchString(u.Path + " " + u.Reason.En) })
	out.Notes = slices.DeleteFunc(slices.Clone(in.Notes), func(t i18n.Text) bool { return e.names.MatchString(t.En) })
	for _, a := range slices.Backward(e.shared) {
		if a.Fact() != fact {
			continue
		}
		heir := a.Team[slices.IndexFunc(a.Team, func(s *roll.Student) bool { return s != e.student })]
		kept := ledger.Attempt{Person: heir.Ref, Source: a.Source, Submission: a.Submission, Submitted: a.When(), Late: a.Late, Path: erased}
		if e.names.MatchString(a.Source) {
			kept.Source = erased
		}
		out.Attempts = slices.Insert(out.Attempts, 0, kept)
	}
	if len(out.Attempts)+len(out.Tables) == 0 {
		return nil
	}
	return out
}

// courseText returns a course file without the student. If it changes, it loses its comments.
func (e *eraser) courseText(text string) (string, error) {
	settings, err := decodeCourse(text)
	if err != nil {
		return "", err
	}
	students, _ := settings["students"].(map[string]any)
	before := len(students)
	maps.DeleteFunc(students, func(name string, _ any) bool { return e.means(name) })
	changed := len(students) < before || e.names.MatchString(text)
	for _, rules := range students {
		rules, _ := rules.(map[string]any)
		if reason, ok := rules["reason"].(string); ok {
			rules["reason"] = e.names.ReplaceAllString(reason, "${1}"+erased+"${2}")
		}
		teams, _ := rules["team"].(map[string]any)
		for label, team := range teams {
			members, _ := team.([]any)
			changed = changed || slices.ContainsFunc(members, e.means)
			teams[label] = slices.DeleteFunc(members, e.means)
		}
	}
	if !changed {
		return text, nil
	}
	data, err := toml.Marshal(settings)
	return string(data), err
}

// check returns an error if another student's grade is different in the folder without the student.
func (e *eraser) check(now *folder, lab *grader.Lab) error {
	after := make(map[*roll.Student]float64)
	for _, g := range now.gradeBook(lab).Students {
		after[g.student] = g.Final
	}
	var changes []string
	for _, g := range e.gradeBook(lab).Students {
		if final := after[now.Of(&g.student.Ref)]; g.student != e.student && final != g.Final {
			changes = append(changes, g.ID+" ("+number(g.Final)+" → "+number(final)+")")
		}
	}
	if changes != nil {
		return &InputError{i18n.Sprintf(
			"erasing %s would change other grades: %s. First give these students the team's extensions and corrections under their own names in the course file",
			"抹除 %s 会改变别人的成绩：%s。请先在课程文件里，把小组的延期和更正写到这些学生自己的名下", e.student.ID, strings.Join(changes, ", "))}
	}
	return now.unanswered()
}

func (e *eraser) warning() i18n.Text {
	who := e.student.ID
	if detail := cmp.Or(e.student.Email, e.student.Number); detail != "" {
		who += " (" + detail + ")"
	}
	text := i18n.Sprintf("This erases %s from every file in %s, and can't be undone. It doesn't change your downloads, tables, course file or backups.",
		"即将从 %[2]s 的所有文件里抹除 %[1]s，无法撤销。你的下载文件、表格、课程文件和备份不会改变。", who, e.store.dir)
	own := e.ownSubmissions()
	if slices.ContainsFunc(e.student.Attempts, func(a *roll.Attempt) bool { return !own[a.Submission] }) {
		text = text.Add(i18n.New(" Code that also counts for others stays, even if it contains the name.", "别人也在使用的代码会保留，即使其中写有该学生的名字。"))
	}
	return text
}

// removeFiles removes the code and the records that the facts of f don't need, and each report that can name a student.
func (s *Store) removeFiles(f *folder, student string) error {
	peaks, err := s.peaks()
	if delete(peaks, student); err == nil && peaks != nil {
		err = s.writePeaks(peaks)
	}
	s.sweep(0)
	needed := referenced(f.log, f.spec)
	for _, kind := range []string{"records", "submissions", "traces", "costs"} {
		entries, failure := os.ReadDir(filepath.Join(s.dir, kind))
		err = cmp.Or(err, failure)
		for _, e := range entries {
			if key, _, _ := strings.Cut(e.Name(), "."); isKey(key) && !needed[key] {
				err = cmp.Or(err, os.Remove(filepath.Join(s.dir, kind, e.Name())))
				s.records.Delete(key)
			}
		}
	}
	for _, name := range []string{"students/" + student, "gradescope/" + student + ".json", "interviews/" + student + ".html"} {
		err = cmp.Or(err, os.RemoveAll(filepath.Join(s.dir, filepath.FromSlash(name))))
	}
	entries, failure := os.ReadDir(s.dir)
	for _, e := range entries {
		if isReport(e.Name()) || isUpload(e.Name()) {
			err = cmp.Or(err, os.RemoveAll(filepath.Join(s.dir, e.Name())))
		}
	}
	return cmp.Or(err, failure)
}

// isReport matches the files and folders that Report writes about the whole class, except uploads.
var isReport = regexp.MustCompile(`^(jplag|(grades|attempts|inputs)\.csv|(grades|grades\.previous|similar)\.json|` +
	`feedback-(canvas|moodle)\.zip|report\.html|junit\.xml|summary\.md|(annotations|unresolved)\.txt)$`).MatchString

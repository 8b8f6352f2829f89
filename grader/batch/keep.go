package batch

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch/lms"
	"github.com/raftlab/raftlab/grader/i18n"
)

// A results folder keeps the tests and settings of its first batch, so that all students of a
// class are judged in the same way. A result stays until the student submits other code, or until
// the instructor asks for Regrade.

// Regrade says whether to grade again what has a result.
type Regrade string

const (
	KeepResults Regrade = "" // grade only what has no result
	// PreviewRegrade grades everyone with the current tests and settings and lists the grades
	// that would change. The old results stay in use.
	PreviewRegrade Regrade = "preview"
	// AcceptRegrade does the same and then uses the new results.
	AcceptRegrade Regrade = "accept"
)

// Change is a grade that a regrade changes.
type Change struct {
	Student string  `json:"student"`
	Before  float64 `json:"before"`
	After   float64 `json:"after"`
}

// handedIn is a submission of a student, or of anyone if the student is "".
type handedIn struct{ student, submission string }

// openResults reads what earlier batches left in the results folder, and chooses the lab.
func (b *batch) openResults() error {
	o := b.o
	b.lab = o.Lab
	old, err := o.Store.Manifest()
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	b.old = old
	if o.Regrade != KeepResults {
		return nil
	}
	results, graded := make(map[handedIn]*Spec), false
	for _, e := range old.Entries {
		if r := o.Store.Record(e.Key); r != nil && r.Verdict.Final() {
			results[handedIn{e.ID, e.Submission}] = &r.Spec
			results[handedIn{"", e.Submission}] = &r.Spec
			graded = graded || r.Verdict == Graded
		}
	}
	if !graded { // perhaps because of a mistake in the lab
		return nil
	}
	b.results = results
	if old.Lab != o.Lab.Name {
		return i18n.Errorf(
			"%s has results of the lab %s, and this is the lab %s. Name another folder for the results",
			"%s 里是实验 %s 的结果，而这次是实验 %s。请给出另一个结果文件夹", o.Store.dir, old.Lab, o.Lab.Name)
	}
	if old.LabHash == o.Lab.Hash {
		return nil
	}
	lab, err := o.Store.Lab(old.LabHash)
	if err == nil {
		b.lab = lab
	} else if !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// keep combines this batch with earlier ones in the same results folder, because grading one student
// again must not remove anyone else from the grade book. It returns the students whose submissions are
// to be read, and puts the others into the manifest with their results.
//
// A student of an earlier batch keeps the ID. The first of these cases applies:
//
//	this batch has a submission of the student    it counts
//	this batch has one of another group member    it counts for the student, too
//	everyone is graded again                      the stored submission is read
//	otherwise, or if nothing is stored            the result stays
func (b *batch) keep(students []Student) []Student {
	find := func(e *Entry) *Student { // in this batch
		for i, s := range students {
			numbered := s.Number != "" && e.Number != "" && s.System == e.System
			// Moodle gives people another number in each assignment.
			other := numbered && s.Number != e.Number && s.System == lms.Canvas
			if numbered && s.Number == e.Number || !other && strings.EqualFold(s.ID, e.ID) {
				return &students[i]
			}
		}
		return nil
	}
	groups := make(map[string]*Student) // with a new submission, if this batch doesn't say who is in them
	for _, e := range b.old.Entries {
		if now := find(&e); now != nil && now.Path != "" && now.Group == "" && e.Group != "" {
			groups[e.Group] = now
		}
	}

	var read []Student
	again := make(map[*Student]bool) // students of this batch who were in an earlier one
	reused := make(map[string]bool)  // keys of their results that stay
	for _, e := range b.old.Entries {
		now, submitted := find(&e), groups[e.Group]
		if now != nil {
			again[now] = true
			e.describe(*now)
			if now.Path != "" {
				submitted = now
				e.System, e.Number = now.System, now.Number
			}
		}
		stored := b.o.Store.path("submissions", e.Submission, ".zip")
		_, err := os.Stat(stored)
		switch {
		case submitted != nil:
			e.share(submitted)
			read = append(read, e.Student)
		case b.o.Regrade != KeepResults && (err == nil || e.Path == ""): // without a Path, there is nothing to store
			e.stored = stored
			read = append(read, e.Student)
		default:
			b.m.Entries = append(b.m.Entries, e)
			if now == nil {
				b.kept++
			} else if e.Path != "" {
				reused[e.Key] = true
			}
		}
	}
	b.reused = len(reused)
	for i, s := range students {
		if again[&students[i]] {
			continue
		}
		if slices.ContainsFunc(b.old.Entries, func(e Entry) bool { return strings.EqualFold(s.ID, e.ID) }) {
			s.ID = safeID(s.ID + " " + s.Number)
		}
		read = append(read, s)
	}
	if b.old.Class != nil {
		b.m.Class = b.m.Class.withBooks(b.old.Class.Books)
	}
	return read
}

// keepSettings replaces the settings of the course file with those of the results folder.
func (b *batch) keepSettings() {
	b.wanted = b.spec
	if b.results == nil {
		return
	}
	b.spec = b.old.Spec.settings()
	b.spec.Grader, b.spec.Go, b.spec.Lab, b.spec.Hash = b.wanted.Grader, b.wanted.Go, b.lab.Name, b.lab.Hash
}

// specFor returns the Spec of the result that a submission already has, or the one for new gradings.
// Equal submissions get the same result.
func (b *batch) specFor(student, submission string) *Spec {
	return cmp.Or(b.results[handedIn{student, submission}], b.results[handedIn{"", submission}], &b.spec)
}

// tellKept says which results a regrade could change, and why.
func (b *batch) tellKept() {
	if b.o.Tell == nil {
		return
	}
	kept, lost := 0, false
	var why []i18n.Text
	for _, e := range b.m.Entries {
		spec := b.results[handedIn{e.ID, e.Submission}]
		if spec == nil || spec.Key("") == b.wanted.Key("") {
			continue
		}
		kept++
		lost = lost || spec.Hash != b.lab.Hash
		for _, c := range spec.changes(&b.wanted) {
			if !slices.Contains(why, c) {
				why = append(why, c)
			}
		}
	}
	if kept == 0 {
		return
	}
	b.o.Tell(i18n.Sprintf(
		"Students who keep their results: %d. Changed since then: %s.",
		"保留原有结果的学生：%d 名。此后有变化的是：%s。", kept, i18n.Join(why, i18n.New(", ", "、"))))
	if lost {
		b.o.Tell(i18n.New(
			"Their tests are not in the results folder, so new submissions are graded with others.",
			"结果文件夹里没有他们的测试，所以新的提交使用别的测试评分。"))
	} else {
		b.o.Tell(i18n.New(
			"New submissions are graded with the same tests and settings as theirs.",
			"新的提交使用与他们相同的测试和设置评分。"))
	}
	if moved := b.movedTests(); len(moved) > 0 {
		b.o.Tell(i18n.Sprintf(
			"Their results count tests in a part that doesn't ask for the necessary code yet, so correct work may "+
				"have lost points: %s. A regrade would correct that.",
			"在他们的结果里，有些测试需要后面部分的代码，却计入了前面的部分，所以正确的作业也可能被扣分：%s。重新评分可以纠正这一点。",
			few(moved)))
	}
	b.o.Tell(i18n.New(
		"To see which grades would change if you grade everyone again, add --regrade.",
		"想知道重新为所有人评分会改变哪些成绩，请加上 --regrade。"))
}

// movedTests returns the tests of the kept results that count in a later part today.
func (b *batch) movedTests() []string {
	var kept *grader.Result
	for _, e := range b.old.Entries {
		if r := b.o.Store.Record(e.Key); r != nil && r.Result != nil {
			kept = r.Result
			break
		}
	}
	var moved []string
	for _, p := range b.o.Lab.Parts {
		for _, t := range p.Tests {
			if t.MovedFrom == nil || kept == nil {
				continue
			}
			counted := kept.Only(func(x *grader.TestResult) bool { return x.Part == t.MovedFrom.Name && x.Name == t.Name })
			if counted.Max > 0 {
				moved = append(moved, t.MovedFrom.Name+"/"+t.Name)
			}
		}
	}
	return moved
}

// settings returns the part of a Spec that the instructor chooses: all but the versions of the
// grader and of Go.
func (s Spec) settings() Spec {
	s.Grader, s.Go = "", ""
	if s.Raft == "core" { // its name in format 1
		s.Raft = grader.ReferenceRaft
	}
	return s
}

// changes lists what differs between two Specs, without the values of seeds, which may be secret.
func (s *Spec) changes(now *Spec) []i18n.Text {
	a, b := s.settings(), now.settings()
	var list []i18n.Text
	for _, c := range []struct {
		en, zh   string
		was, now any
	}{
		{"the tests of the lab", "实验的测试", a.Hash, b.Hash},
		{"the parts", "评分的部分", fmt.Sprint(a.Parts), fmt.Sprint(b.Parts)},
		{"the edition", "课程年份", a.Profile, b.Profile},
		{"the Raft below the service", "服务所用的 Raft", a.Raft, b.Raft},
		{"the modules", "允许的模块", fmt.Sprint(a.Modules), fmt.Sprint(b.Modules)},
		{"the seeds", "种子", [2]any{a.Seed, a.Seeds}, [2]any{b.Seed, b.Seeds}},
		{"the limits", "限额", a.Limits, b.Limits},
	} {
		if c.was != c.now {
			list = append(list, i18n.New(c.en, c.zh))
		}
	}
	if s.Grader != now.Grader {
		list = append(list, i18n.Sprintf("grade (%s, now %s)", "grade（原为 %s，现为 %s）", s.Grader, now.Grader))
	}
	if s.Go != now.Go {
		list = append(list, i18n.Sprintf("Go (%s, now %s)", "Go（原为 %s，现为 %s）", s.Go, now.Go))
	}
	return list
}

// finishRegrade lists the grades that change and, if the instructor accepts them, uses the new
// results. A student whose new grading failed keeps the old result.
func (b *batch) finishRegrade() ([]Change, error) {
	s := b.o.Store
	if b.old != nil {
		for i, e := range b.m.Entries {
			if r := s.Record(e.Key); r != nil && r.Verdict.Final() {
				continue
			}
			k := slices.IndexFunc(b.old.Entries, func(o Entry) bool { return o.ID == e.ID && o.Submission == e.Submission })
			if k >= 0 {
				b.m.Entries[i].Key = b.old.Entries[k].Key
			}
		}
	}
	changes := b.changes()
	if b.o.Regrade == PreviewRegrade && b.old != nil {
		b.m = *b.old
		return changes, nil
	}
	return changes, s.putManifest(&b.m)
}

// changes compares the final points of the old results with the new ones.
func (b *batch) changes() []Change {
	if b.old == nil {
		return nil
	}
	before := b.o.Store.gradeBook(b.old, b.o.Course, b.o.Lab).finals()
	var list []Change
	for id, after := range b.o.Store.gradeBook(&b.m, b.o.Course, b.o.Lab).finals() {
		if was, ok := before[id]; ok && was != after {
			list = append(list, Change{id, was, after})
		}
	}
	slices.SortFunc(list, func(x, y Change) int { return strings.Compare(x.Student, y.Student) })
	return list
}

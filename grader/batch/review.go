package batch

// This file collects the notes that ask the instructor to check a grade before uploading it. The checks themselves are
// mostly in the other review_*.go files. The file highest.json in the results folder remembers which notes the
// instructor confirmed, and each student's best grade so far.

import (
	"maps"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/internal/i18n"
)

// A review collects the open questions about grades that may be wrong, during one call of Report. Each question is asked
// again after every command, until the instructor fixes its cause or accepts it with --confirm. Meanwhile, the uploads
// leave out the students whom it may affect.
type review struct {
	*GradeBook
	states  map[string]reviewState   // by student ID, after this command
	inDoubt map[*roster.Student]bool // the students whose grades an open question may affect
}

// newReview starts a review with the confirmations that b's folder has recalled.
func (b *GradeBook) newReview() *review {
	r := &review{GradeBook: b, states: make(map[string]reviewState), inDoubt: make(map[*roster.Student]bool)}
	r.noteUnknownAnswers()
	return r
}

// wasAsked reports whether the previous command has shown a warning, or found it confirmed.
func (r *review) wasAsked(studentID, noteID, subject string) bool {
	return hasKey(r.folder.storedStates[studentID].Notes, noteKey(noteID, subject))
}

// updateConfirmation records that the warning noteID applies to a student, and reports whether the instructor accepted
// it, now or earlier. `subject` names what the warning is about, such as "teams.csv". The flag --confirm accepts only
// warnings that an earlier command showed, so that none is accepted unseen.
func (r *review) updateConfirmation(studentID, noteID, subject string) bool {
	isConfirmed := r.folder.isConfirmed(studentID, noteID, subject)
	r.setConfirmation(studentID, noteKey(noteID, subject), isConfirmed)
	return isConfirmed
}

func (r *review) setConfirmation(studentID, key string, isConfirmed bool) {
	state := r.states[studentID]
	if state.Notes == nil {
		state.Notes = make(map[string]bool)
	}
	state.Notes[key] = isConfirmed
	r.states[studentID] = state
}

// noteAssumption adds a question that lists the students whose grades rest on an unconfirmed assumption.
func (r *review) noteAssumption(noteID string, message, remedy i18n.Text, subjectOf subjectFunc) {
	open, q := r.unconfirmed(noteID, subjectOf)
	r.noteStudents(message, remedy.Add(q.hint()), open)
}

// noteWiderAssumption is like noteAssumption, for an assumption that may also affect the students whom othersOf returns
// for the listed ones.
func (r *review) noteWiderAssumption(
	noteID string, message, remedy i18n.Text, subjectOf subjectFunc, othersOf func([]*roster.Student) []*roster.Student,
) {
	open, q := r.unconfirmed(noteID, subjectOf)
	if listed, list := r.listStudents(open); listed != nil {
		r.askAbout(append(listed, othersOf(listed)...), i18n.Sprintf("%s: %s. %s", "%s：%s。%s", message, list, remedy.Add(q.hint())))
	}
}

// unconfirmed records that a question applies to the students for whom subjectOf returns a nonempty text. It returns a
// subjectFunc for those among them whose question is still open, and that question.
func (r *review) unconfirmed(noteID string, subjectOf subjectFunc) (open subjectFunc, q *question) {
	q = r.newQuestion()
	subjects := make(map[*Grade]string)
	for _, g := range r.Students {
		if text := subjectOf(g); text != "" && !g.student.IsTest && q.lists(g.ID, noteID, text) {
			subjects[g] = text
		}
	}
	return func(g *Grade) string { return subjects[g] }, q
}

// keepConfirmations is for a warning that this command doesn't show. It copies the warning's stored state to the new
// state. Otherwise the grader would forget that the instructor accepted the warning.
func (r *review) keepConfirmations(noteID string, subjectOf subjectFunc) {
	for _, g := range r.Students {
		text := subjectOf(g)
		if r.wasAsked(g.ID, noteID, text) {
			r.updateConfirmation(g.ID, noteID, text)
		}
	}
}

// keepNotesOfUngraded keeps the confirmations of the students who have no result on this machine. Their questions
// can't be asked now, and return with the result.
func (r *review) keepNotesOfUngraded() {
	for _, g := range r.Students {
		stored := r.folder.storedStates[g.ID].Notes
		if g.Verdict != verdict.Ungraded || len(stored) == 0 {
			continue
		}
		state := r.states[g.ID]
		notes := maps.Clone(stored)
		maps.Copy(notes, state.Notes)
		state.Notes = notes
		r.states[g.ID] = state
	}
}

// noteStudents adds a question that lists the students for whom subjectOf returns a nonempty text. It doesn't check for
// --confirm, so it suits problems that must be fixed, such as a missing submission time.
func (r *review) noteStudents(message, remedy i18n.Text, subjectOf subjectFunc) {
	if students, list := r.listStudents(subjectOf); students != nil {
		r.askAbout(students, i18n.Sprintf("%s: %s. %s", "%s：%s。%s", message, list, remedy))
	}
}

// listStudents returns the students for whom subjectOf returns a nonempty text, and a list of them with these texts.
func (r *review) listStudents(subjectOf subjectFunc) (students []*roster.Student, list i18n.Text) {
	var items []i18n.Text
	for _, g := range r.Students {
		text := subjectOf(g)
		if text == "" || g.student.IsTest {
			continue
		}
		students = append(students, g.student)

		// If the text is a list of submission IDs, put the word "attempt" before it. subjectOf can't add that word
		// itself: confirmations are stored under a hash of its text, so changing the text would lose them.
		first, _, _ := strings.Cut(text, " ")
		if g.student.Attempt(strings.TrimSuffix(first, ",")) != nil {
			items = append(items, i18n.Sprintf("%s (attempt %s)", "%s（提交 %s）", formatStudents(g.student), text))
		} else {
			items = append(items, i18n.Sprintf("%s (%s)", "%s（%s）", formatStudents(g.student), text))
		}
	}
	return students, i18n.Join(items, comma)
}

// noteGrades adds informational notes, which need no confirmation.
func (b *GradeBook) noteGrades(past *pastBook) {
	var penalized []string
	releases := make(map[string]bool)
	late := false
	for _, g := range b.Students {
		late = late || g.Late || g.LateDays > 0 || !g.Extension.IsZero()
		if g.penalized {
			penalized = append(penalized, formatStudents(g.student))
		}
		if g.Verdict == verdict.Graded {
			releases[g.record.Spec.Go] = true
		}
	}

	if penalized != nil {
		b.Notes = append(b.Notes, i18n.Sprintf("Late penalty: %s", "迟交扣分：%s", joinFirstTen(penalized)))
	}

	b.noteUnbuilt()

	if late && b.folder.course.hasLatePenalty() && booksOf(b.folder.Roster, lms.Canvas) != nil {
		note := i18n.New("Turn off the late policy in Canvas before you upload, or it deducts for lateness a second time",
			"上传前请关闭 Canvas 的迟交规则，否则它会再扣一次分")
		if perDay := b.folder.course.Late.PerDay; perDay > 0 {
			note = note.Add(i18n.Sprintf(
				". The penalties differ: per_day takes %g%% of the points that a student has earned, while Canvas takes its percentage of the possible points",
				"。两者的算法不同：per_day 每天扣学生所得分数的 %g%%，而 Canvas 按满分的百分比扣分", perDay))
		}
		b.noteOnce(note, past)
	}

	if len(releases) > 1 {
		b.Notes = append(b.Notes, i18n.Sprintf(
			"The results come from several Go releases: %s. To use one for everyone, add --regrade",
			"这些结果来自不同的 Go 版本：%s。要对所有人使用同一个版本，请加上 --regrade", joinFirstTen(slices.Sorted(maps.Keys(releases)))))
	}
}

// noteOnce adds a note that the instructor needs to read only once. If the previous grade book had the same note, the
// note is also listed in b.Repeated. The previous grade book may be nil.
func (b *GradeBook) noteOnce(note i18n.Text, past *pastBook) {
	b.Notes = append(b.Notes, note)
	if past != nil && slices.Contains(past.notes, note) {
		b.Repeated = append(b.Repeated, note)
	}
}

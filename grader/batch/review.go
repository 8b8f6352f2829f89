package batch

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/batch/lms"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/internal/coursefile"
)

// A review collects what the instructor has to decide. Each note stays until its remedy or --confirm ends it.
type review struct {
	*GradeBook
	storedStates, states map[string]reviewState // before and after this command
	confirmedIDs         map[string]bool        // the IDs in Course.Confirm
}

// wholeClass is the key of the peak with the confirmed settings. No student has this ID.
const wholeClass = ""

// review fills b.Unresolved, and stores the peaks and the confirmations. past is the last grade book.
func (s *Store) review(b *GradeBook, uploads *uploader, lab *grader.Lab, past *pastBook, now time.Time) error {
	old, err := s.readReviewStates()
	if err != nil {
		return err
	}
	r := &review{b, old, make(map[string]reviewState), make(map[string]bool)}
	for _, name := range b.folder.course.Confirm {
		if student, _ := b.folder.Find(name); student != nil { // unanswered has checked it
			r.confirmedIDs[student.ID] = true
		}
	}
	r.checkLoweredGrades(past)
	r.checkUploads(uploads)
	r.checkSettings(lab, now)
	r.checkPeople()
	r.checkUnreadable()
	r.checkAttempts()
	r.checkTimes()
	r.checkClones()
	r.checkParts()
	return s.writeReviewStates(r.states)
}

func (r *review) confirms(id string) bool {
	return r.confirmedIDs[id] || slices.Contains(r.folder.course.Confirm, everyone)
}

// updateConfirmation reports whether the instructor has accepted a note about a student and a subject, and remembers
// that. Only a note that an earlier command has shown can be confirmed. id is the student's ID.
func (r *review) updateConfirmation(studentID, noteID, subject string) bool {
	key := noteKey(noteID, subject)
	state := r.states[studentID]
	accepted, shown := r.storedStates[studentID].Notes[key]
	if state.Notes == nil {
		state.Notes = make(map[string]bool)
	}
	state.Notes[key], r.states[studentID] = accepted || (shown && r.confirms(studentID)), state
	return state.Notes[key]
}

// noteKey returns the key of a note in peak.Notes. It doesn't depend on the note's wording.
func noteKey(noteID, subject string) string {
	name := cmp.Or(releasedNoteNames[noteID], noteID)
	return ledger.Hash([]byte(name + subject))[:12]
}

var confirmHint = i18n.New(". If it is right: --confirm all", "。确认无误：--confirm all")

// noteAssumption lists the students whose grades rest on a guess that nobody has confirmed.
func (r *review) noteAssumption(noteID string, message, remedy i18n.Text, subjectOf subjectFunc) {
	r.noteStudents(message, remedy.Add(confirmHint), func(g *Grade) string {
		if text := subjectOf(g); text != "" && !r.updateConfirmation(g.ID, noteID, text) {
			return text
		}
		return ""
	})
}

// keepConfirmations is for a guess that this command doesn't list, but that an earlier one may have listed.
func (r *review) keepConfirmations(noteID string, subjectOf subjectFunc) {
	for _, g := range r.Students {
		text := subjectOf(g)
		if _, shown := r.storedStates[g.ID].Notes[noteKey(noteID, text)]; shown {
			r.updateConfirmation(g.ID, noteID, text)
		}
	}
}

// noteStudents lists the students whose grades lack information. That can't be confirmed.
func (r *review) noteStudents(message, remedy i18n.Text, subjectOf subjectFunc) {
	var students []i18n.Text
	for _, g := range r.Students {
		text := subjectOf(g)
		if text == "" {
			continue
		}

		// Confirmations are stored by subject, so the word that explains an ID is only added here.
		first, _, _ := strings.Cut(text, " ")
		if g.student.Attempt(strings.TrimSuffix(first, ",")) != nil {
			students = append(students, i18n.Sprintf("%s (attempt %s)", "%s（提交 %s）", formatStudents(g.student), text))
		} else {
			students = append(students, i18n.Sprintf("%s (%s)", "%s（%s）", formatStudents(g.student), text))
		}
	}
	if students != nil {
		r.addUnresolved(i18n.Sprintf("%s: %s. %s", "%s：%s。%s", message, i18n.Join(students, comma), remedy))
	}
}

// noteFinding adds a finding that the instructor can confirm, unless it is empty.
func (r *review) noteFinding(f coursefile.Finding) {
	if len(f.Keys) > 0 {
		r.addUnresolved(f.Message().Add(confirmHint))
	}
}

func (r *review) addUnresolved(note i18n.Text) {
	r.Notes = append(r.Notes, note)
	r.Unresolved = append(r.Unresolved, note)
}

// noteGrades adds the notes about the grades that need no decision.
func (b *GradeBook) noteGrades(past *pastBook) {
	var penalized []string
	releases := make(map[string]bool)
	late := false
	for _, g := range b.Students {
		late = late || g.Late || g.LateDays > 0 || !g.Extension.IsZero()
		if g.penalized {
			penalized = append(penalized, formatStudents(g.student))
		}
		if g.Verdict == Graded {
			releases[g.record.Spec.Go] = true
		}
	}
	if penalized != nil {
		b.Notes = append(b.Notes, i18n.Sprintf("Late penalty: %s", "迟交扣分：%s", joinFirstTen(penalized)))
	}
	if late && b.folder.course.hasLatePenalty() && slices.ContainsFunc(b.Uploads, func(u *Upload) bool { return u.System == lms.Canvas }) {
		note := i18n.New("Turn off the late policy in Canvas before you upload, or it deducts for lateness a second time",
			"上传前请关闭 Canvas 的迟交规则，否则它会再扣一次分")
		if perDay := b.folder.course.Late.PerDay; perDay > 0 {
			note = note.Add(i18n.Sprintf(". The penalties differ: per_day takes %g%% of the points that a student has earned, while Canvas takes its percentage of the possible points",
				"。两者的算法不同：per_day 每天扣学生所得分数的 %g%%，而 Canvas 按满分的百分比扣分", perDay))
		}
		b.noteOnce(note, past)
	}
	if len(releases) > 1 {
		b.Notes = append(b.Notes, i18n.Sprintf("The results come from several Go releases: %s. To use one for everyone, add --regrade",
			"这些结果来自不同的 Go 版本：%s。要对所有人使用同一个版本，请加上 --regrade", joinFirstTen(slices.Sorted(maps.Keys(releases)))))
	}
}

// noteOnce adds a note that needs to be read only once. past is the last grade book, or nil.
func (b *GradeBook) noteOnce(note i18n.Text, past *pastBook) {
	b.Notes = append(b.Notes, note)
	if past != nil && slices.Contains(past.notes, note) {
		b.Repeated = append(b.Repeated, note)
	}
}

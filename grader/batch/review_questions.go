package batch

// This file gives each open question an ID, such as q-3fa9c2. The flag --confirm with that ID closes only that
// question, whereas a student's name or "all" closes every question about those students.

import (
	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/internal/course/semester"
	"github.com/raftlab/raftlab/internal/i18n"
)

// A question collects the warnings that one entry of unresolved.txt lists, such as one for each of three students.
type question struct {
	review *review
	open   []warning
}

// A warning is the unit that an instructor confirms.
type warning struct {
	studentID string // or wholeClass
	key       string // in reviewState.Asked
	detail    string // tells the warning from an earlier one with the same key
}

func (r *review) newQuestion() *question { return &question{review: r} }

// lists records that the warning noteID applies to a student, and reports whether it is still open. The question then
// includes it. `subject` names what the warning is about, such as "teams.csv".
func (q *question) lists(studentID, noteID, subject string) bool {
	if q.review.updateConfirmation(studentID, noteID, subject) {
		return false
	}
	q.open = append(q.open, warning{studentID: studentID, key: noteKey(noteID, subject)})
	return true
}

// flag returns the flag that closes the question, and stores which warnings it will accept. So a warning that joins the
// question in the meantime stays open.
func (q *question) flag() string {
	var parts []string
	for _, w := range q.open {
		parts = append(parts, w.studentID, w.key, w.detail)
	}
	id := questionID(parts)

	for _, w := range q.open {
		state := q.review.states[w.studentID]
		if state.Asked == nil {
			state.Asked = make(map[string]string)
		}
		state.Asked[w.key] = id
		q.review.states[w.studentID] = state
	}
	return confirmFlag(q.review.options.confirmScope, id)
}

// hint returns the flag as the last sentence of the question.
func (q *question) hint() i18n.Text {
	return i18n.Sprintf(". If it is right: %s", "。确认无误：%s", q.flag())
}

// questionID derives an ID from everything that a question asks about. It is the same in every clone, and a flag from
// the shell's history can't close a later question about other students or files.
func questionID(parts []string) string {
	var data []byte
	for _, part := range parts {
		data = append(append(data, part...), 0)
	}
	return "q-" + ledger.Hash(data)[:6]
}

// confirmFlag returns the flag that closes a question. lab is "" outside a course.
func confirmFlag(lab, id string) string {
	if lab != "" {
		id = semester.ScopedNames(lab, []string{id})
	}
	return "--confirm " + id
}

// noteUnknownAnswers names the IDs after --confirm that close nothing. That is no error, so that a command can be
// repeated.
func (r *review) noteUnknownAnswers() {
	asked := make(map[string]bool)
	for _, state := range r.folder.storedStates {
		for _, id := range state.Asked {
			asked[id] = true
		}
	}
	for _, id := range r.folder.course.Confirm {
		if isQuestionID(id) && !asked[id] {
			r.Notes = append(r.Notes, i18n.Sprintf(
				"--confirm %s has no effect, because the last run left no such question open",
				"--confirm %s 没有效果，因为上一次运行没有留下这个问题", id))
		}
	}
}

package batch

// This file reads and writes a lab's history.json, which remembers what can't be calculated from the course's other
// files: the last grades, the confirmations, the grades that were written for upload, and the edits in the LMS.
//
// An ordinary results folder keeps these facts in grades.json and highest.json. A course reads neither file, so the
// changed grades and the open questions are the same whether the results folder is new or old.

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/grader/internal/course/semester"
	"github.com/raftlab/raftlab/internal/i18n"
)

// A history is the content of history.json. The file is indented and sorted, and contains no time of a run. It changes
// only where a fact does, so Git can merge the runs of two assistants.
type history struct {
	Format int    `json:"format"`
	Lab    string `json:"lab"` // the name of the lab's folder, which reveals a history that was copied from another lab
	// RevealedSeed is the last seed that the lab's feedback has shown, or 0. The default seed doesn't count. A seed that
	// is still secret never gets here.
	RevealedSeed uint64 `json:"revealedSeed,omitempty"`
	// Class has the notes that concern no single student, in the form of reviewState.Notes.
	Class map[string]bool `json:"class,omitempty"`
	// Asked has the questions that show these notes, in the form of reviewState.Asked.
	Asked    map[string]string         `json:"asked,omitempty"`
	Students map[string]studentHistory `json:"students"` // by ID
}

type studentHistory struct {
	Email  string         `json:"email,omitempty"` // recognizes the student if the ID changes
	Grade  *recordedGrade `json:"grade,omitempty"` // nil if the student had no grade
	Review reviewState    `json:"review,omitzero"`
}

// gradings returns the keys of the test results behind the recorded grades, by submission.
func (h *history) gradings() map[string]string {
	keys := make(map[string]string)
	for _, id := range slices.Sorted(maps.Keys(h.Students)) {
		if g := h.Students[id].Grade; g != nil && g.Verdict == verdict.Graded {
			keys[g.Submission] = g.Key
		}
	}
	return keys
}

// followRenames moves each student's history to their current ID. An ID changes if the instructor corrects the roster,
// or if a namesake joins or leaves. Without the history, an upload could replace a grade that was edited in the LMS.
func (h *history) followRenames(class *roster.Roster) {
	moved := make(map[string]studentHistory)
	for _, id := range slices.Sorted(maps.Keys(h.Students)) {
		entry := h.Students[id]
		s := entry.findStudent(class, id)

		// Two entries can lead to one student, for example after same_as. The entry under the current ID then counts.
		if s != nil && !hasKey(h.Students, s.ID) && !hasKey(moved, s.ID) {
			id = s.ID
		}
		moved[id] = entry
	}
	h.Students = moved
}

// findStudent returns the student whose history is stored under an ID that may have changed since, or nil.
func (entry studentHistory) findStudent(class *roster.Roster, id string) *roster.Student {
	s, _ := class.Find(cmp.Or(entry.Email, id)) // an ambiguous name finds nobody
	if s == nil && entry.Email != "" {
		s, _ = class.FindRemoved(entry.Email)
	}
	if s == nil {
		s, _ = class.Find(id)
	}
	return s
}

// pastBook returns the recorded grades, or nil if the lab has no history.
func (h *history) pastBook() *pastBook {
	if !h.exists() {
		return nil
	}
	past := &pastBook{}
	for _, id := range slices.Sorted(maps.Keys(h.Students)) {
		if g := h.Students[id].Grade; g != nil {
			past.Students = append(past.Students, pastGrade{
				ID: id, Key: g.Key, Submission: g.Submission, Verdict: g.Verdict, Submitted: g.Submitted,
				Points: g.Points, Max: g.Max, Final: g.Final, Excused: g.Excused, Steps: g.Steps,
			})
		}
	}
	return past
}

// storedStates returns the best grades, the confirmations, the uploads and the edits with which the run starts.
func (l *labRun) storedStates() map[string]reviewState {
	h := l.history
	states := map[string]reviewState{wholeClass: {Notes: h.Class, Asked: h.Asked, Export: l.semester.history.Export}}
	for id, entry := range h.Students {
		states[id] = entry.Review
	}
	return states
}

// acceptReductions lets a grade that the instructor has lowered on purpose count as the best one, so that it causes no
// question.
func (h *history) acceptReductions(b *GradeBook, regraded bool) {
	states := b.folder.storedStates
	for _, g := range b.Students {
		if was := h.Students[g.ID].Grade; was != nil && g.Verdict != verdict.Ungraded {
			states[g.ID] = states[g.ID].acceptReduction(was, g, regraded)
		}
	}
}

// setReviewStates stores the states with which a review has ended.
func (h *history) setReviewStates(states map[string]reviewState) {
	h.Class, h.Asked = states[wholeClass].Notes, states[wholeClass].Asked
	for _, id := range slices.Concat(slices.Collect(maps.Keys(h.Students)), slices.Collect(maps.Keys(states))) {
		entry := h.Students[id]
		entry.Review = states[id]
		h.Students[id] = entry
	}
	delete(h.Students, wholeClass)
}

// timeChanges describes how the times of a student's submissions and the use of free days have changed. Either can cost
// points in a later lab, even if this lab's points stay the same.
func (h *history) timeChanges(c *Course, was, is *recordedGrade) (all []i18n.Text) {
	format := func(at time.Time) string {
		if at.IsZero() {
			return "?"
		}
		return c.formatTime(at)
	}
	for _, label := range slices.Sorted(maps.Keys(is.Times)) {
		if old, known := was.Times[label]; known && !old.Equal(is.Times[label]) {
			all = append(all, i18n.Sprintf("time of attempt %s: %s → %s", "提交 %s 的时间：%s → %s",
				label, format(old), format(is.Times[label])))
		}
	}
	if all == nil && was.Submission == is.Submission && !was.Submitted.Equal(is.Submitted) {
		all = append(all, i18n.Sprintf("submission time: %s → %s", "提交时间：%s → %s", format(was.Submitted), format(is.Submitted)))
	}

	if was.Final == is.Final && was.UsedDays != is.UsedDays && h.hasUsedDays() {
		all = append(all, i18n.Sprintf("free late days used: %d → %d", "已使用免罚迟交天数：%d → %d", was.UsedDays, is.UsedDays))
	}
	return all
}

// recordGrades adds a lab's changes and questions to its outcome, and replaces the grades in its history.
func (l *labRun) recordGrades(b *GradeBook) {
	h := l.history
	now := make(map[string]*recordedGrade)
	for _, g := range b.Students {
		if g.Verdict == verdict.Ungraded {
			l.outcome.Ungraded = append(l.outcome.Ungraded, g.ID)
		} else {
			now[g.ID] = b.recordOf(g)
		}
	}

	for _, g := range b.Students {
		was, is := l.baseline.Students[g.ID].Grade, now[g.ID]
		if was == nil || is == nil || was.Excused || is.Excused {
			continue
		}
		reasons := l.baseline.timeChanges(b.folder.course, was, is)
		i, listed := slices.BinarySearchFunc(b.Changes, g.ID, func(c Change, id string) int { return cmp.Compare(c.Student, id) })
		if listed {
			reasons = append(reasons, b.Changes[i].Reason)
		} else if reasons != nil {
			b.Changes = slices.Insert(b.Changes, i, Change{Student: g.ID, Before: was.Final, After: is.Final})
		} else {
			continue
		}

		if was.FreeDays != is.FreeDays && was.LateDays+is.LateDays > 0 {
			// The cause may lie in an earlier lab, which the steps of this lab's calculation can't show.
			reasons = slices.Insert(reasons, 0, i18n.Sprintf("free late days at the start of this lab: %d → %d",
				"本实验开始时的免罚迟交天数：%d → %d", was.FreeDays, is.FreeDays))
		}
		b.Changes[i].Reason = i18n.Join(reasons, semicolon)
	}

	for i := range b.Changes {
		c := &b.Changes[i]
		if s, _ := b.folder.Find(c.Student); c.Gone && (s == nil || s.Removed) {
			c.Reason = i18n.New("no longer in the course", "已不在课程里")
		}
		was := l.baseline.Students[c.Student].Grade
		l.outcome.Changes = append(l.outcome.Changes, changeBetween(c.Student, was, now[c.Student], c.Reason))
	}
	l.outcome.Compared = h.exists()
	l.outcome.Questions = b.Unresolved

	h.Format = historyFormat
	for _, s := range b.folder.Students {
		entry := h.Students[s.ID]
		entry.Email = cmp.Or(s.Email, entry.Email)
		h.Students[s.ID] = entry
	}
	h.setGrades(now)
}

// withdrawGrades handles a lab without submissions. If it had grades before, they are listed as changes. The
// loss is also an open question until it is confirmed, because a download may be missing by mistake.
func (l *labRun) withdrawGrades() {
	h := l.history
	lost := h.withBestGrade()
	answers := []string{everyone, questionID(lost)}
	for id, entry := range h.Students {
		isConfirmed := func(name string) bool { return name == id || slices.Contains(answers, name) }
		// An entry without a grade means that an earlier run has already shown the question.
		if entry.Grade == nil && slices.ContainsFunc(l.course.Confirm, isConfirmed) {
			entry.Review.Final, entry.Review.Parts = 0, nil
			h.Students[id] = entry
		}
	}
	lost = h.withBestGrade()

	for _, id := range slices.Sorted(maps.Keys(l.baseline.Students)) {
		if was := l.baseline.Students[id].Grade; was != nil {
			why := i18n.New("the lab has no submissions", "这个实验没有任何提交")
			l.outcome.Changes = append(l.outcome.Changes, changeBetween(id, was, nil, why))
		}
	}
	if lost != nil {
		l.outcome.Questions = []i18n.Text{i18n.Sprintf(
			"The lab has no submissions any more, so these students have lost their grades: %s. "+
				"Restore the download, and commit it. If you have withdrawn it on purpose: %s",
			"这个实验已经没有任何提交，所以这些学生失去了成绩：%s。请恢复下载的文件并提交（commit）。如果是有意撤回的：%s",
			joinFirstTen(lost), confirmFlag(l.files.Name, questionID(lost)))}
	}
	l.outcome.Compared = h.exists()
	h.setGrades(nil)
}

// withBestGrade returns the sorted IDs of the students who have had points, and whose loss of them isn't confirmed.
func (h *history) withBestGrade() (ids []string) {
	for _, id := range slices.Sorted(maps.Keys(h.Students)) {
		if h.Students[id].Review.Final > 0 {
			ids = append(ids, id)
		}
	}
	return ids
}

// setGrades replaces all grades, and forgets the students about whom nothing is left to remember.
func (h *history) setGrades(grades map[string]*recordedGrade) {
	for id, entry := range h.Students {
		entry.Grade = grades[id]
		h.Students[id] = entry
		if r := entry.Review; entry.Grade == nil && r.Final == 0 && len(r.Notes) == 0 && r.isEmpty() {
			delete(h.Students, id)
		}
	}
}

func changeBetween(student string, was, is *recordedGrade, reason i18n.Text) semester.Change {
	c := semester.Change{Student: student, Reason: reason}
	c.WasExcused, c.Excused = was != nil && was.Excused, is != nil && is.Excused
	if was != nil && !was.Excused {
		c.Before = &was.Final
	}
	if is != nil && !is.Excused {
		c.After = &is.Final
	}
	return c
}

package batch

// This file warns the instructor when a command lowers a grade. That is often a mistake in the input, such as a roster
// that has lost its extensions, so the warning repeats until the grade recovers or the instructor confirms it. Nothing
// here changes any points.

import (
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/internal/class/disk"
)

// The constant `everyone` can be given instead of student names, as in --confirm all.
const everyone = "all"

// A reviewState is what "grade batch" remembers about a student between commands, for example to notice a lowered
// grade. It is stored in the file highest.json.
type reviewState struct {
	// Final is the student's best grade since the instructor last confirmed a lower one.
	Final float64 `json:"final"`

	// Parts contains the best points of each part. It is set only if the parts have separate deadlines, because the
	// total can then hide a loss: if part A drops from 20 to 0 in the week in which part B adds 25, the total still
	// rises.
	Parts map[string]partPoints `json:"parts,omitempty"`

	// Notes has a key for each current warning about the student, as made by the function noteKey. The value is true
	// if the instructor acknowledged the warning with --confirm.
	Notes map[string]bool `json:"notes,omitempty"`

	// Uploads contains the grades that were exported for this student so far, for upload to a system such as Canvas.
	Uploads uploadHistory `json:"uploads,omitempty"`
}

func (s *Store) reviewStatesFile() string { return filepath.Join(s.dir, "highest.json") }

// readReviewStates returns the contents of highest.json by student ID, or nil if the file does not exist.
func (s *Store) readReviewStates() (all map[string]reviewState, err error) {
	data, err := os.ReadFile(s.reviewStatesFile())
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err == nil && json.Unmarshal(data, &all) != nil {
		err = i18n.Errorf("%s is damaged. Restore it from a backup, or delete it to forget which grades were lowered",
			"%s 已损坏。请从备份中恢复；删除它也可以，但会丢失哪些成绩下调过的记录", s.reviewStatesFile())
	}
	return all, err
}

func (s *Store) writeReviewStates(all map[string]reviewState) error {
	data, err := json.Marshal(all)
	if err != nil {
		return err
	}
	return disk.Write(s.reviewStatesFile(), append(data, '\n'))
}

// checkLoweredGrades warns about each student whose grade is lower than after an earlier command, and updates the
// highest grades so far. The parameter `past` is the previous grade book, or nil.
func (r *review) checkLoweredGrades(past *pastBook) {
	c := r.folder.course
	before := past.gradesByID()

	// In a course, a confirmation can be meant for another lab, so it covers only a grade that the last run has shown.
	shown := make(map[string]bool)
	for _, g := range r.Students {
		was := before[g.ID]
		shown[g.ID] = was != nil && was.Final == g.Final && was.Submission == g.Submission
	}

	for _, s := range r.folder.Students {
		switch state, ok := r.storedStates[s.ID]; {
		case r.confirms(s.ID) && (shown[s.ID] || r.courseLab == ""):
			// Forget the stored best grade, so that the new grade replaces it even if it is lower.
		case ok:
			r.states[s.ID] = reviewState{Final: state.Final, Parts: state.Parts}
		case before[s.ID] != nil:
			// Early versions of raftlab didn't store the highest grades, so compare with the previous grade book.
			r.states[s.ID] = reviewState{Final: before[s.ID].Final}
		}
	}

	var lowered []i18n.Text
	var ids []string
	for _, g := range r.Students {
		if g.Verdict == Ungraded {
			continue
		}
		var drops []i18n.Text
		r.states[g.ID], drops = r.states[g.ID].updateBest(g, len(c.deadlines) > 0)
		if drops != nil {
			ids = append(ids, g.ID)
			lowered = append(lowered, i18n.Sprintf(
				"%s (%s)",
				"%s（%s）", formatStudents(g.student), i18n.Join(drops, semicolon)))
		}
	}

	if lowered != nil {
		r.addUnresolved(i18n.Sprintf(
			"Grades that have fallen: %s. To see why: --explain STUDENT. If they are right: %s",
			"下调的成绩：%s。查看原因：--explain STUDENT。确认无误：%s", i18n.Join(lowered, comma), r.confirmFlag(ids...)))
	}
}

// acceptRequestedReductions prevents warnings about grades that the instructor lowered on purpose: by accepting a
// regrade, or by setting "points" or "adjust" for a student in the course file. It subtracts the lost points from each
// student's stored highest grade. A grade that is lower for another reason still gets a warning.
func (b *batchRun) acceptRequestedReductions() error {
	regraded := b.o.Regrade == AcceptRegrade
	if b.old.spec == nil || (!regraded && b.entry.Course == nil) {
		return nil
	}
	states, err := b.o.Store.readReviewStates()
	if err != nil || states == nil {
		return err
	}

	before := make(map[string]*recordedGrade)
	old := b.old.gradeBook(b.o.Lab)
	for _, g := range old.Students {
		before[g.ID] = old.recordOf(g)
	}
	for _, g := range b.updated.gradeBook(b.o.Lab).Students {
		if state, ok := states[g.ID]; ok && before[g.ID] != nil && g.Verdict != Ungraded {
			states[g.ID] = state.acceptReduction(before[g.ID], g, regraded)
		}
	}
	return b.o.Store.writeReviewStates(states)
}

// acceptReduction implements acceptRequestedReductions for a student whose grade has changed from `was` to g.
func (state reviewState) acceptReduction(was *recordedGrade, g *Grade, regraded bool) reviewState {
	switch {
	case regraded && g.Submission == was.Submission && g.LateDays == was.LateDays:
		state.Final = round(state.Final - max(0, was.Final-g.Final))
		maps.DeleteFunc(state.Parts, func(name string, best partPoints) bool { return best == was.Parts[name] })
	case g.hasPersonalPoints():
		// The course file sets "points" or "adjust" for this student, and teamFinal is the grade without that setting.
		// Deleting the setting doesn't lead here, and so still causes a warning: the instructor may have passed the
		// wrong course file.
		deducted := was.Personal - (g.Final - g.teamFinal)
		state.Final = round(state.Final - max(0, deducted))
	}
	return state
}

// updateBest compares the new grade g with the student's highest grade so far. It returns the updated highest grade,
// and a text such as "80 → 60" for each loss. If byPart is set, it compares each part of the lab in addition to the
// total.
func (state reviewState) updateBest(g *Grade, byPart bool) (next reviewState, drops []i18n.Text) {
	next.Final = max(state.Final, g.Final)
	if g.Final < state.Final {
		drops = append(drops, i18n.Verbatim(twoDecimals(state.Final)+" → "+twoDecimals(g.Final)))
	}
	if !byPart {
		return next, drops
	}

	next.Parts = make(map[string]partPoints)
	for _, part := range g.countedParts {
		was := state.Parts[part.name]
		now := part.points
		// A student's free late days can move to another part of the lab, which lowers this part's points. That
		// deserves no warning, so the points must also be lower when free days are ignored.
		if now.Final < was.Final && now.WithoutFreeDays < was.WithoutFreeDays {
			drops = append(drops, formatChange(i18n.Verbatim(part.name), was.Final, now.Final))
			now = was
		}
		next.Parts[part.name] = now
	}
	return next, drops
}

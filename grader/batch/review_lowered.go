package batch

import (
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/raftlab/raftlab/grader/batch/internal/disk"
	"github.com/raftlab/raftlab/grader/i18n"
)

// everyone stands for all students in Course.Confirm.
const everyone = "all"

// A reviewState is the most points that a student has had since the instructor last confirmed a fall. With several
// deadlines it also has each part, so that a new part can't hide the loss of an earlier one.
type reviewState struct {
	Final float64               `json:"final"`
	Parts map[string]partPoints `json:"parts,omitempty"`
	// Notes has the noteKey of each current guess about the student, and whether it is confirmed.
	Notes map[string]bool `json:"notes,omitempty"`
	// Uploads has the grades that the folder has written for the student.
	Uploads uploadHistory `json:"uploads,omitempty"`
}

func (s *Store) reviewStatesFile() string { return filepath.Join(s.dir, "highest.json") }

// readReviewStates reads the peaks by student.
func (s *Store) readReviewStates() (all map[string]reviewState, err error) {
	data, err := os.ReadFile(s.reviewStatesFile())
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err == nil && json.Unmarshal(data, &all) != nil {
		err = i18n.Errorf("%s is damaged. Restore it from a backup, or delete it to forget which grades have fallen",
			"%s 已损坏。请从备份中恢复；删除它也可以，但会丢失哪些成绩下降过的记录", s.reviewStatesFile())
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

// checkLoweredGrades lists the grades that are below their peaks, and sets the new peaks. past is the last grade
// book, which is all that an earlier release has left.
func (r *review) checkLoweredGrades(past *pastBook) {
	c, peaks, before := r.folder.course, r.states, past.gradesByID()
	for _, s := range r.folder.Students {
		switch p, ok := r.storedStates[s.ID]; {
		case r.confirms(s.ID):
		case ok:
			peaks[s.ID] = reviewState{Final: p.Final, Parts: p.Parts}
		case before[s.ID] != nil:
			peaks[s.ID] = reviewState{Final: before[s.ID].Final}
		}
	}
	var lowered []i18n.Text
	for _, g := range r.Students {
		if g.Verdict == Ungraded {
			continue
		}
		var drops []i18n.Text
		peaks[g.ID], drops = peaks[g.ID].updateBest(g, len(c.deadlines) > 0)
		if drops != nil {
			lowered = append(lowered, i18n.Sprintf("%s (%s)", "%s（%s）", formatStudents(g.student), i18n.Join(drops, semicolon)))
		}
	}
	if lowered != nil {
		r.addUnresolved(i18n.Sprintf("Grades that have fallen: %s. To see why: --explain STUDENT. If they are right: --confirm STUDENTS, or --confirm all",
			"下降的成绩：%s。查看原因：--explain STUDENT。确认无误：--confirm STUDENTS 或 --confirm all", i18n.Join(lowered, comma)))
	}
}

// acceptRequestedReductions lowers the peaks by what the instructor has just asked for: with a student's points or
// adjust, or by accepting a regrade. A fall with another cause is still listed.
func (b *batchRun) acceptRequestedReductions() error {
	regraded := b.o.Regrade == AcceptRegrade
	if b.old.spec == nil || (!regraded && b.entry.Course == nil) {
		return nil
	}
	states, err := b.o.Store.readReviewStates()
	if err != nil || states == nil {
		return err
	}

	before := make(map[string]*Grade)
	for _, g := range b.old.gradeBook(b.o.Lab).Students {
		before[g.ID] = g
	}
	for _, g := range b.updated.gradeBook(b.o.Lab).Students {
		was := before[g.ID]
		p, ok := states[g.ID]
		if !ok || was == nil || g.Verdict == Ungraded {
			continue
		}

		switch {
		case regraded && g.Submission == was.Submission && g.LateDays == was.LateDays:
			p.Final = round(p.Final - max(0, was.Final-g.Final))
			for _, part := range was.countedParts {
				if p.Parts[part.name] == part.points {
					delete(p.Parts, part.name)
				}
			}
		case g.hasPersonalPoints(): // a deleted exception may be a wrong course file, so that fall is listed
			deducted := (was.Final - was.teamFinal) - (g.Final - g.teamFinal)
			p.Final = round(p.Final - max(0, deducted))
		}
		states[g.ID] = p
	}
	return b.o.Store.writeReviewStates(states)
}

// updateBest returns the peak with a new grade, and where that grade is below it.
func (p reviewState) updateBest(g *Grade, byPart bool) (next reviewState, drops []i18n.Text) {
	next.Final = max(p.Final, g.Final)
	if g.Final < p.Final {
		drops = append(drops, i18n.Verbatim(twoDecimals(p.Final)+" → "+twoDecimals(g.Final)))
	}
	if !byPart {
		return next, drops
	}
	next.Parts = make(map[string]partPoints)
	for _, part := range g.countedParts {
		was := p.Parts[part.name]
		now := part.points
		if now.Final < was.Final && now.WithoutFreeDays < was.WithoutFreeDays { // free days may move to another part
			drops = append(drops, formatChange(i18n.Verbatim(part.name), was.Final, now.Final))
			now = was
		}
		next.Parts[part.name] = now
	}
	return next, drops
}

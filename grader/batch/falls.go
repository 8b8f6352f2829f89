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

// A peak is the most points that a student has had since the instructor last confirmed a fall. With several
// deadlines it also has each part, so that a new part can't hide the loss of an earlier one.
type peak struct {
	Final float64               `json:"final"`
	Parts map[string]partPoints `json:"parts,omitempty"`
	// Notes has the noteKey of each current guess about the student, and whether it is confirmed.
	Notes map[string]bool `json:"notes,omitempty"`
	// Uploads has the grades that the folder has written for the student.
	Uploads uploadHistory `json:"uploads,omitempty"`
}

func (s *Store) peaksFile() string { return filepath.Join(s.dir, "highest.json") }

// peaks reads the peaks by student.
func (s *Store) peaks() (all map[string]peak, err error) {
	data, err := os.ReadFile(s.peaksFile())
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err == nil && json.Unmarshal(data, &all) != nil {
		err = i18n.Errorf("%s is damaged. Restore it from a backup, or delete it to forget which grades have fallen",
			"%s 已损坏。请从备份中恢复；删除它也可以，但会丢失哪些成绩下降过的记录", s.peaksFile())
	}
	return all, err
}

func (s *Store) writePeaks(all map[string]peak) error {
	data, err := json.Marshal(all)
	if err != nil {
		return err
	}
	return disk.Write(s.peaksFile(), append(data, '\n'))
}

// checkFalls lists the grades that are below their peaks, and sets the new peaks. past is the last grade
// book, which is all that an earlier release has left.
func (r *review) checkFalls(past *pastBook) {
	c, peaks, before := r.folder.course, r.peaks, past.graded()
	for _, s := range r.folder.Students {
		switch p, ok := r.old[s.ID]; {
		case r.confirms(s.ID):
		case ok:
			peaks[s.ID] = peak{Final: p.Final, Parts: p.Parts}
		case before[s.ID] != nil:
			peaks[s.ID] = peak{Final: before[s.ID].Final}
		}
	}
	var falls []i18n.Text
	for _, g := range r.Students {
		if g.Verdict == Ungraded {
			continue
		}
		var lost []i18n.Text
		peaks[g.ID], lost = peaks[g.ID].after(g, len(c.deadlines) > 0)
		if lost != nil {
			falls = append(falls, i18n.Sprintf("%s (%s)", "%s（%s）", called(g.student), i18n.Join(lost, semicolon)))
		}
	}
	if falls != nil {
		r.unresolved(i18n.Sprintf("Grades that have fallen: %s. To see why: --explain STUDENT. If they are right: --confirm STUDENTS, or --confirm all",
			"下降的成绩：%s。查看原因：--explain STUDENT。确认无误：--confirm STUDENTS 或 --confirm all", i18n.Join(falls, comma)))
	}
}

// acceptRequestedFalls lowers the peaks by what the instructor has just asked for: with a student's points or
// adjust, or by accepting a regrade. A fall with another cause is still listed.
func (b *batch) acceptRequestedFalls() error {
	regraded := b.o.Regrade == AcceptRegrade
	if b.old.spec == nil || (!regraded && b.fact.Course == nil) {
		return nil
	}
	peaks, err := b.o.Store.peaks()
	if err != nil || peaks == nil {
		return err
	}

	before := make(map[string]*Grade)
	for _, g := range b.old.gradeBook(b.o.Lab).Students {
		before[g.ID] = g
	}
	for _, g := range b.now.gradeBook(b.o.Lab).Students {
		was := before[g.ID]
		p, ok := peaks[g.ID]
		if !ok || was == nil || g.Verdict == Ungraded {
			continue
		}

		switch {
		case regraded && g.Submission == was.Submission && g.LateDays == was.LateDays:
			p.Final = round(p.Final - max(0, was.Final-g.Final))
			for _, part := range was.counted {
				if p.Parts[part.name] == part.points {
					delete(p.Parts, part.name)
				}
			}
		case g.personal(): // a deleted exception may be a wrong course file, so that fall is listed
			deducted := (was.Final - was.teamFinal) - (g.Final - g.teamFinal)
			p.Final = round(p.Final - max(0, deducted))
		}
		peaks[g.ID] = p
	}
	return b.o.Store.writePeaks(peaks)
}

// after returns the peak with a new grade, and where that grade is below it.
func (p peak) after(g *Grade, byPart bool) (next peak, lost []i18n.Text) {
	next.Final = max(p.Final, g.Final)
	if g.Final < p.Final {
		lost = append(lost, i18n.Verbatim(twoDecimals(p.Final)+" → "+twoDecimals(g.Final)))
	}
	if !byPart {
		return next, lost
	}
	next.Parts = make(map[string]partPoints)
	for _, part := range g.counted {
		was := p.Parts[part.name]
		now := part.points
		if now.Final < was.Final && now.Unfree < was.Unfree { // free days may move to another part
			lost = append(lost, arrow(i18n.Verbatim(part.name), was.Final, now.Final))
			now = was
		}
		next.Parts[part.name] = now
	}
	return next, lost
}

package batch

// This file warns the instructor when a command lowers a grade. That is often a mistake in the input, such as a roster
// that has lost its extensions, so the warning repeats until the grade recovers or the instructor confirms it. Nothing
// here changes any points.

import (
	"maps"
	"math"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/internal/i18n"
)

// loweredKey stands for a lowered grade in reviewState.Asked.
const loweredKey = "lowered"

// checkLoweredGrades warns about each student whose grade is lower than after an earlier command, and updates the
// highest grades so far. The parameter `past` is the previous grade book, or nil.
func (r *review) checkLoweredGrades(past *pastBook) {
	c := r.folder.course
	before := past.gradesByID()

	// In a course, a confirmation can be meant for another lab, so it covers only a grade that the last run has shown.
	shown, rescored := make(map[string]bool), make(map[string]bool)
	for _, g := range r.Students {
		was := before[g.ID]
		shown[g.ID] = was != nil && was.Final == g.Final && was.Submission == g.Submission
		rescored[g.ID] = was != nil && c.ReplaceGrades && was.isRescoredAs(g, len(c.deadlines) > 0)
	}

	earlierBest := make(map[string]reviewState)
	for _, s := range r.folder.Students {
		state, isStored := r.folder.storedStates[s.ID]
		if !isStored && before[s.ID] != nil {
			state.Final = before[s.ID].Final // without a highest grade, compare with the previous grade book
		}
		earlierBest[s.ID] = reviewState{Final: state.Final, Parts: state.Parts}

		switch {
		case r.folder.confirms(s.ID) && (shown[s.ID] || r.options.confirmScope == ""), r.folder.answers(s.ID, loweredKey) && shown[s.ID]:
			// Forget the stored best grade, so that the new grade replaces it even if it is lower.
		case rescored[s.ID] && r.folder.storedStates[s.ID].Final == before[s.ID].Final:
			// The instructor has changed the tests' points, and asks in the same command to replace the grades. An
			// earlier fall that is still unconfirmed doesn't lead here.
		case isStored || before[s.ID] != nil:
			r.states[s.ID] = earlierBest[s.ID]
		}
	}

	var lowered []i18n.Text
	q := r.newQuestion()
	var students []*roster.Student
	for _, g := range r.Students {
		if g.Verdict == verdict.Ungraded || g.Excused {
			continue
		}
		best, drops := r.states[g.ID].updateBest(g, len(c.deadlines) > 0)
		// An attempt without a time has no penalty yet, and the uploads wait for it. Its grade must not become the best one,
		// or adding the time would look like a fall.
		if countedAttemptsWhere(r.folder.waitsForTime)(g) != "" {
			best = best.atMost(earlierBest[g.ID])
		}
		r.states[g.ID] = best
		if drops != nil {
			students = append(students, g.student)
			q.open = append(q.open, warning{g.ID, loweredKey, formatNumber(g.Final)})
			lowered = append(lowered, i18n.Sprintf(
				"%s (%s)",
				"%s（%s）", formatStudents(g.student), i18n.Join(drops, semicolon)))
		}
	}

	if lowered != nil {
		r.askAbout(students, i18n.Sprintf(
			"Grades that have fallen: %s. To see why: --explain STUDENT. If they are right: %s",
			"下调的成绩：%s。查看原因：--explain STUDENT。确认无误：%s", i18n.Join(lowered, comma), q.flag()))
	}
}

// isRescoredAs reports whether a grade has fallen to g only because the same code earns fewer points in the tests, and not
// through a higher penalty. byPart is set if the parts have separate deadlines.
func (was *pastGrade) isRescoredAs(g *Grade, byPart bool) bool {
	// Submission is then only one of the attempts that count, and another one may have been withdrawn. Only a new
	// maximum shows that the tests have changed.
	if byPart && g.Max == was.Max {
		return false
	}
	sameShare := math.Abs(g.Final*was.Points-was.Final*g.Points) < 0.01*was.Points
	return was.Submission == g.Submission && g.Points < was.Points && sameShare
}

// acceptReduction lowers the best grade to g if the instructor has asked for the whole loss, as the grade changes from
// `was`. Otherwise the best grade stays, so that the question shows the points that the student has really had.
func (state reviewState) acceptReduction(was *recordedGrade, g *Grade, regraded bool) reviewState {
	requested := 0.0
	switch {
	case regraded && g.Submission == was.Submission && g.LateDays == was.LateDays:
		requested = was.Final - g.Final
		maps.DeleteFunc(state.Parts, func(name string, best partPoints) bool { return best == was.Parts[name] })
	case g.hasPersonalPoints():
		// The course file sets "points" or "adjust" for this student, and teamFinal is the grade without that setting.
		// Deleting the setting doesn't lead here, and so still causes a warning: the instructor may have passed the
		// wrong course file.
		requested = was.Personal - (g.Final - g.teamFinal)
	}
	if rest := round(state.Final - max(0, requested)); rest <= g.Final {
		state.Final = rest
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

// atMost caps the best total and the best points of each part at their values in `limit`. It modifies state.Parts.
func (state reviewState) atMost(limit reviewState) reviewState {
	state.Final = min(state.Final, limit.Final)
	for name, part := range state.Parts {
		if part.Final > limit.Parts[name].Final {
			state.Parts[name] = limit.Parts[name]
		}
	}
	return state
}

// A recordedGrade has the parts of a Grade that are needed to explain a later change.
type recordedGrade struct {
	Excused  bool            `json:"excused,omitempty"` // Final doesn't count
	Final    float64         `json:"final"`
	Points   float64         `json:"points"`
	Max      float64         `json:"max"`
	Verdict  verdict.Verdict `json:"verdict"`
	Personal float64         `json:"personal,omitempty"` // the share of Final that comes from "points" or "adjust"
	// Parts has the points of each part, if the parts have separate deadlines.
	Parts      map[string]partPoints `json:"parts,omitempty"`
	Submitted  time.Time             `json:"submitted,omitzero"`
	LateDays   int                   `json:"lateDays,omitempty"`
	FreeDays   int                   `json:"freeDays,omitempty"` // the free late days at the start of the lab
	UsedDays   int                   `json:"usedDays,omitempty"` // the free late days that the lab uses
	Times      map[string]time.Time  `json:"times,omitempty"`    // the time of each attempt, by its label
	Steps      []i18n.Text           `json:"steps,omitempty"`
	Teammates  string                `json:"teammates,omitempty"`
	Submission string                `json:"submission"`
	Key        string                `json:"key,omitempty"` // "" if there was no code to grade
}

// recordOf returns the record of one of b's grades.
func (b *GradeBook) recordOf(g *Grade) *recordedGrade {
	c := b.folder.course
	r := &recordedGrade{
		Final: g.Final, Points: g.Points, Max: g.Max, Verdict: g.Verdict, Personal: round(g.Final - g.teamFinal),
		Submitted: g.Submitted.UTC(), LateDays: g.LateDays, FreeDays: c.freeDays(g.student), Steps: g.Steps,
		Teammates: teammatesOf(g), Submission: g.Submission, UsedDays: g.freeDaysUsed, Times: make(map[string]time.Time),
		Excused: g.Excused,
	}
	if b.folder.store.hasSubmission(g.Submission) {
		r.Key = g.Key
	}
	for _, a := range g.student.Attempts {
		if at, ok := c.resolveTime(a.When(), g.deadlines...); ok {
			r.Times[a.Label] = at.UTC()
		}
	}
	if len(c.deadlines) > 0 {
		r.Parts = make(map[string]partPoints)
		for _, part := range g.countedParts {
			r.Parts[part.name] = part.points
		}
	}
	return r
}

// teammatesOf returns the IDs of the other members of a student's team, as one text.
func teammatesOf(g *Grade) string {
	var ids []string
	for _, mate := range g.student.Mates {
		if mate != g.student {
			ids = append(ids, mate.ID)
		}
	}
	return strings.Join(ids, ", ")
}

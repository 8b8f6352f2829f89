package batch

import (
	"slices"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/lab/script"
)

// Grade is a student's test results after applying the course's points and late policy. It is computed from stored
// results, so no test has to run again when the points or the policy change.
type Grade struct {
	Entry
	Verdict verdict.Verdict `json:"verdict"`
	Reason  i18n.Text       `json:"reason,omitzero"`
	// Points is the sum over all tests, out of Max. Final is the grade after caps, late penalty and exceptions.
	Points   float64 `json:"points"`
	Max      float64 `json:"max"`
	LateDays int     `json:"lateDays,omitempty"`
	Final    float64 `json:"final"`
	// Excused means that the student needn't do the lab. Points and Final are then 0, and null in grades.json.
	Excused bool        `json:"excused,omitempty"`
	Tests   []TestGrade `json:"tests"`
	Hash    string      `json:"hash,omitempty"` // one hash over the simulator's events in all runs
	// Exceptions describes the instructor's exceptions for this student, with the reasons. Students don't see them.
	Exceptions []i18n.Text `json:"exceptions,omitempty"`
	// Steps are the lines of the calculation from Points to Final, such as "2 days late: 80 → 64". Students see them.
	Steps []i18n.Text `json:"steps,omitempty"`

	deductedDays int         // equals LateDays if lateness is the only deduction, and is 0 otherwise
	freeDaysUsed int         // the free late days that this lab took
	penalized    bool        // whether lateness cost points
	teamFinal    float64     // Final, before the course file's "points" or "adjust" for this student is applied
	teamSteps    int         // len(Steps) at the time when teamFinal was taken
	deadlines    []time.Time // the student's deadlines, with extensions

	// extraTests contains the tests that cost no points because MIT's lab lacks them. It is nil unless the course file
	// sets tests.further = "advice".
	extraTests []TestGrade

	student         *roster.Student // set by folder.finalGrade
	attempt         *roster.Attempt // the attempt that Entry describes; nil if nothing was submitted
	countedParts    []countedPart   // one for each graded part; nil if the verdict is Ungraded
	rejectedAttempt *Grade          // the last attempt, if it could not be fully tested and an earlier one counts
	partsNotDue     []string        // the parts that aren't due yet, which the feedback omits; set by Report
	inDoubt         bool            // the answer to an open question may change the points; set by Report
	reportWaits     bool            // the feedback archives leave the student out, because of an open question; set by Report
	lmsScale        lmsScale        // set by Report if the assignment in the LMS has another maximum

	record     *Record     // the attempt's stored result; only an outline, except after withDetails
	lab        *grader.Lab // the version of the lab that the attempt was graded with
	course     *Course     // the course file that the points come from
	replayTest string      // the test whose failing run feedback.html replays, as "part/test", or ""
	// interviewPage is the path of the page with questions for an oral exam, or "".
	interviewPage string
	// previousFinal is the value that Final had before the class's grades last changed, or nil if the student had no
	// grade then.
	previousFinal *float64
}

// An lmsScale is the maximum of an assignment in an LMS.
type lmsScale struct {
	System lms.System
	Max    float64
}

// A countedPart records which attempt counts for a part, and with how many points.
type countedPart struct {
	name    string
	attempt *roster.Attempt // nil if the student submitted nothing
	points  partPoints
}

// partsOf returns the names of the lab's parts whose points come from the given attempt.
func (g *Grade) partsOf(a *roster.Attempt) (names []string) {
	for _, p := range g.countedParts {
		if p.attempt == a {
			names = append(names, p.name)
		}
	}
	return names
}

// countedFor returns the attempt and the points that count for p, or the zero value if p is not graded.
func (g *Grade) countedFor(p *script.Part) countedPart {
	if i := slices.IndexFunc(g.countedParts, func(x countedPart) bool { return x.name == p.Name }); i >= 0 {
		return g.countedParts[i]
	}
	return countedPart{}
}

// TestGrade is one test of a Grade.
type TestGrade struct {
	Part   string        `json:"part"`
	Name   string        `json:"name"`
	Title  i18n.Text     `json:"title"`
	Status grader.Status `json:"status"`
	Points float64       `json:"points"`
	Max    float64       `json:"max"`
	// Hidden means that students see the test only once no work can earn points any more.
	Hidden bool `json:"hidden,omitempty"`
	// FullMarks means that the test failed, but the course gives its points to everyone.
	FullMarks bool `json:"fullMarks,omitempty"`

	floorPoints float64 // the share of Points that comes from the part's floor
	unsafe      bool    // the test found a safety violation

	result *grader.TestResult // nil if the test did not run, or if FullMarks is set
	record *Record            // the stored grading that contains this test's result

	buildError *submission.Error // why the test couldn't run, even if FullMarks is set
}

// ID returns the test's full name, such as "election/initial".
func (t TestGrade) ID() string { return t.Part + "/" + t.Name }

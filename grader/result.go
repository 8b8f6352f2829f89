package grader

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"runtime/debug"
	"slices"
	"time"

	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/analysis/timeline"
	"github.com/raftlab/raftlab/grader/internal/protocol/observer"
	"github.com/raftlab/raftlab/grader/script"
	"github.com/raftlab/raftlab/grader/sim"
)

// ResultFormat is the version of the Result's JSON form.
const ResultFormat = 2

// Status is how a test, a part or a whole grading ended.
type Status string

const (
	Passed  Status = "passed"
	Failed  Status = "failed"
	Skipped Status = "skipped" // not asked for, or see Spec.StopEarly
	// Absent is a part that the year's lab does not have: no points, for nor against.
	Absent Status = "absent"
	// NotGraded means that the grader itself could not finish: nobody's points.
	NotGraded Status = "not graded"
)

// Result is the verdict on one submission. The same code, lab, seeds and
// grader give the same Result, but for Timing.
type Result struct {
	Format  int    `json:"format"`
	Grader  string `json:"grader"`           // version of raftlab
	Lab     string `json:"lab"`              // name of the lab
	LabHash string `json:"labHash"`          // SHA-256 of the lab's tests
	Program string `json:"program"`          // "module" or "core"
	Go      string `json:"go,omitempty"`     // Go release that built the module
	Module  string `json:"module,omitempty"` // SHA-256 of the module
	// Edition is the lab that the folder was recognised as, and EditionReason why.
	Edition       string    `json:"edition,omitempty"`
	EditionReason i18n.Text `json:"editionReason,omitzero"`
	// Raft is ReferenceRaft if the service ran on it, else "".
	Raft Raft `json:"raft,omitempty"`
	// SkippedFiles are files of the submission that were not compiled.
	SkippedFiles []SkippedFile `json:"skippedFiles,omitempty"`
	Seed         uint64        `json:"seed"`
	Seeds        int           `json:"seeds"` // runs of each test, or 0 for each test's own number

	Status Status       `json:"status"`
	Points float64      `json:"points"`
	Max    float64      `json:"max"`
	Parts  []PartResult `json:"parts"`
	// Further is nil unless a course file lets only the course's own tests count. Then it has the
	// other tests. They have no points, and they aren't in Parts.
	Further []TestResult `json:"further,omitzero"`
	// Unread says which messages could not be read, and which checks were therefore off. It affects no points.
	Unread []i18n.Text `json:"unread,omitempty"`
	// RacesUnchecked says why FindRaces was off for all or a part of its runs.
	RacesUnchecked i18n.Text `json:"racesUnchecked,omitzero"`
	// Vet has what grade vet has found in a program that passes, except for what a data race already shows.
	Vet []VetFinding `json:"vet,omitempty"`
	// Hash is the SHA-256 over the trace hashes of all runs, in order.
	Hash string `json:"hash"`

	Timing Timing `json:"timing"`
}

// A VetFinding is a probable mistake in the code. It affects no points.
type VetFinding struct {
	Check   string    `json:"check"`
	File    string    `json:"file"`
	Line    int       `json:"line"`
	Message i18n.Text `json:"message"`
}

// SkippedFile is a file that was not compiled, and why.
type SkippedFile struct {
	File   string    `json:"file"`
	Reason i18n.Text `json:"reason"`
}

// Timing is where the time went: wall time, so not part of the verdict.
type Timing struct {
	Build      time.Duration `json:"build"`      // go build
	Instrument time.Duration `json:"instrument"` // rewriting the module
	Compile    time.Duration `json:"compile"`    // module to machine code
	Run        time.Duration `json:"run"`
	Total      time.Duration `json:"total"`
	// Known is how many runs were not repeated, because they had passed with the same code.
	Known int `json:"known,omitempty"`
}

// PartResult is the verdict on one part of the lab.
type PartResult struct {
	Name string   `json:"name"`           // "election"
	Also []string `json:"also,omitempty"` // other names: "3A", "2A"
	// Course is the part's name in the year's lab that was recognised: "2A".
	Course string `json:"course,omitempty"`
	// SkippedTests is how many tests were skipped because they need what a later part
	// of the course asks for: see script.Test.RequiresPart.
	SkippedTests int `json:"skippedTests,omitempty"`

	Title  i18n.Text    `json:"title"`
	Status Status       `json:"status"`
	Points float64      `json:"points"`
	Max    float64      `json:"max"`
	Tests  []TestResult `json:"tests"`
}

// TestResult is the verdict on one test, over all its seeds.
type TestResult struct {
	Name   string      `json:"name"`
	Part   string      `json:"part"`
	Title  i18n.Text   `json:"title"`
	Status Status      `json:"status"`
	Points float64     `json:"points"`
	Max    float64     `json:"max"`
	Runs   []RunResult `json:"runs"`
	// SkippedRuns is how many runs were skipped after the last of Runs failed.
	SkippedRuns int `json:"skippedRuns,omitempty"`
	// InCourse says whether the student's course has this test too. It is nil outside a checkout
	// of a course.
	InCourse *bool `json:"inCourse,omitempty"`
	// Failure is that of the first failing run.
	Failure *Failure `json:"failure,omitempty"`
	// SameMistakeAs names the test, as "part/test", that has already lost points for the [LatentMistake] in this one.
	// This test has passed. Its Runs show each seed under the test's own faults, where the mistake did no harm.
	SameMistakeAs string `json:"sameMistakeAs,omitempty"`
	// Waived is the failure that SameMistakeAs has spared this test. It counts in a course that gives no points for
	// that other test.
	Waived *Failure `json:"waived,omitempty"`
	// Races has a data race of the first run for each variable. Only FindRaces sets it, for a few tests.
	Races []Race `json:"races,omitempty"`
}

// RunResult is one run of one test with one seed.
type RunResult struct {
	Seed   uint64 `json:"seed"`
	Status Status `json:"status"`
	Hash   string `json:"hash"`
	// Behavior is a hash that stays the same if a program is renamed and reformatted.
	Behavior string   `json:"behavior"`
	Virtual  sim.Time `json:"virtual"` // ns of virtual time
	Steps    uint64   `json:"steps"`
	Records  uint64   `json:"records"`
	RPCs     uint64   `json:"rpcs"`
	Bytes    uint64   `json:"bytes"`
	Applied  uint64   `json:"applied"` // commands applied by the server that applied most
	Fuel     uint64   `json:"fuel,omitempty"`
	// Budgets are the limits the test measured, used against allowed.
	Budgets []script.Measurement `json:"budgets,omitempty"`
	// Output is what the servers printed: bytes in all, over all servers.
	Output uint64 `json:"output,omitempty"`
	// Undecided are keys of a service whose history is too long to be searched
	// for an order: it was not judged for Linearizability.
	Undecided []string `json:"undecided,omitempty"`
	// BusyLoops are lines of loops that ran again and again without waiting. They fail only
	// the tests that ask for it.
	BusyLoops []string `json:"busyLoops,omitempty"`
	// Undeclared says where the test relied on more than its part declares, which is a mistake in the lab.
	Undeclared i18n.Text `json:"undeclared,omitzero"`
	// WrongSteps has the first step of each kind that Raft forbids. They alone cost no points.
	WrongSteps []WrongStep `json:"wrongSteps,omitempty"`
	// Harmless has the first violation of each property that did no harm, in a run that has passed.
	Harmless []HarmlessViolation `json:"harmless,omitempty"`
	// Strike is set if the test itself passed, and this run is the repetition that has turned one of its
	// wrong steps into a violation.
	Strike *script.Strike `json:"strike,omitempty"`
	// Excused is the property whose violation has ended this run early. It doesn't count, because long holds of
	// goroutines can cause it in a correct server, and the same seed passes without them.
	Excused check.Property `json:"excused,omitempty"`
	// NoHolds is set if the test's own run was excused, and this run is its repetition without holds.
	NoHolds bool `json:"noHolds,omitempty"`
	// Causes has lines for the advice of a run that has passed: for some of its WrongSteps, and for a step that
	// wastes messages. Only FindCauses sets it.
	Causes []Cause `json:"causes,omitempty"`
}

// WrongStep is something that a server has done although Raft forbids it.
type WrongStep = observer.WrongStep

// A HarmlessViolation is advice. It costs points only in a course that enforces advice.
type HarmlessViolation struct {
	Property check.Property `json:"property"`
	Time     sim.Time       `json:"time"`   // virtual
	Server   int            `json:"server"` // -1: not one server's
	Message  i18n.Text      `json:"message"`
	Expected i18n.Text      `json:"expected,omitzero"`
	Found    i18n.Text      `json:"found,omitzero"`
	// Cause is nil if it is unknown. FindCauses looks for it in one run for each property.
	Cause *Cause `json:"cause,omitempty"`
}

// Failure explains why a run failed.
type Failure struct {
	Kind     check.Kind `json:"kind"`
	Property string     `json:"property"` // by its name in docs/lab-authors/properties.md
	Section  string     `json:"section"`  // of the paper: "§5.2"
	Seed     uint64     `json:"seed"`
	Time     sim.Time   `json:"time"`   // virtual
	Server   int        `json:"server"` // -1: not one server's
	// Servers is how many there are if the test has clients: the nodes from it on
	// are those, as which Server and the events have them. Else 0.
	Servers  int       `json:"servers,omitempty"`
	Message  i18n.Text `json:"message"`
	Expected i18n.Text `json:"expected,omitzero"`
	Found    i18n.Text `json:"found,omitzero"`
	// History is the smallest part of what the clients of a service did and were
	// told that shows the failure, in the order in which they asked.
	History []check.Operation `json:"history,omitempty"`
	// Test is the line of the test that was running, Source its text.
	Test   string `json:"test,omitempty"`
	Source string `json:"source,omitempty"`
	// Cause is nil if it is unknown. For most failures, only FindCauses finds it or its lines.
	Cause *Cause `json:"cause,omitempty"`
	// Activity describes the stuck server and the stuck client of a liveness failure. The run itself has only the
	// server's waits, and FindCauses adds the rest. A deadlock has only the waits of its server.
	Activity []Activity `json:"activity,omitempty"`
	// Code is the line of the student's code that the evidence points to.
	Code  string `json:"code,omitempty"`
	Stack string `json:"stack,omitempty"`
	// Events are the last relevant events, oldest first.
	Events []TimelineEvent `json:"events,omitempty"`
	// Steps are the events that led to the failure, oldest first, as sentences.
	// Conclusion says what they prove. It may be empty.
	Steps      []TimelineEvent `json:"steps,omitempty"`
	Conclusion i18n.Text       `json:"conclusion,omitzero"`
	// State has the servers' variables at the moment of the failure. Callers of FindState
	// set it.
	State []StateRow `json:"state,omitempty"`
	// Ended means that the program of Server has ended, for example with a panic. Then State shows
	// what it held before its last step.
	Ended bool `json:"ended,omitempty"`
	// PointOfNoReturn is set by callers of FindPointOfNoReturn.
	PointOfNoReturn *PointOfNoReturn `json:"pointOfNoReturn,omitempty"`
	// Prints are the last lines that the servers and clients printed, oldest first.
	Prints []Print     `json:"prints,omitempty"`
	Hints  []i18n.Text `json:"hints,omitempty"`
	// Replay is the command that repeats the run.
	Replay string `json:"replay,omitempty"`
	// Evidence is seen, but is not itself the failure: "sent before saved".
	Evidence []i18n.Text `json:"evidence,omitempty"`
	// EvidenceWithLines repeats the items of Evidence that WithoutLines removes, because they point to the faulty line.
	// Results of earlier releases lack it.
	EvidenceWithLines []i18n.Text `json:"evidenceWithLines,omitempty"`
	// Unfinished means that the run needs code that is not written yet. Cause says where, and the first hint what to write.
	Unfinished bool `json:"unfinished,omitempty"`
	// Unread says what FindCauses could not read in the program, and which checks were therefore off.
	Unread []i18n.Text `json:"unread,omitempty"`
}

// TimelineEvent is one row of the event log, or one step of an explanation.
type TimelineEvent = timeline.TimelineEvent

// Print is a line that a server or a client printed.
type Print = timeline.Print

// JSON returns the Result as indented JSON.
func (r *Result) JSON() []byte { return indentedJSON(r) }

func indentedJSON(v any) []byte {
	b, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		panic(err) // results hold nothing that can't be encoded
	}
	return append(b, '\n')
}

// Undeclared returns a message for each test that has relied on more than its part declares.
func (r *Result) Undeclared() []i18n.Text {
	var list []i18n.Text
	for _, p := range r.Parts {
		for _, t := range p.Tests {
			if i := slices.IndexFunc(t.Runs, func(run RunResult) bool { return !run.Undeclared.IsZero() }); i >= 0 {
				list = append(list, t.Runs[i].Undeclared)
			}
		}
	}
	return list
}

// Only returns the result with those tests alone for which keep says so, and
// its sums and its hash over them. It shares the tests with r.
func (r *Result) Only(keep func(t *TestResult) bool) *Result {
	out := *r
	out.Points, out.Max = 0, 0
	out.Parts = nil
	for _, p := range r.Parts {
		p.Points, p.Max = 0, 0
		p.Tests = slices.DeleteFunc(slices.Clone(p.Tests), func(t TestResult) bool { return !keep(&t) })
		if len(p.Tests) > 0 || p.Status == Absent {
			out.Parts = append(out.Parts, p)
		}
	}
	out.sum()
	return &out
}

// ParseSubmission reads what the page saves for an instructor: a Result's JSON
// with the graded folder in it, under "files", as texts by path. The files are
// nil for a result without code, such as the output of grade --json.
func ParseSubmission(b []byte) (*Result, fs.FS, error) {
	var s struct {
		Result
		Files map[string]string `json:"files"`
	}
	if err := json.Unmarshal(FromFormat1(b), &s); err != nil {
		return nil, nil, fmt.Errorf("expected the JSON of a result: %w", err)
	}
	if s.Format != ResultFormat {
		return nil, nil, fmt.Errorf("expected a result of format %d, found %d", ResultFormat, s.Format)
	}
	if len(s.Parts)+len(s.Further) == 0 {
		return nil, nil, errors.New("expected a result with tests, found none")
	}
	if s.Files == nil {
		return &s.Result, nil, nil
	}
	var a txtar.Archive
	for _, name := range slices.Sorted(maps.Keys(s.Files)) {
		if !fs.ValidPath(name) || name == "." {
			return nil, nil, fmt.Errorf("%q is not a path inside a folder", name)
		}
		a.Files = append(a.Files, txtar.File{Name: name, Data: []byte(s.Files[name])})
	}
	files, err := txtar.FS(&a)
	if err != nil {
		return nil, nil, fmt.Errorf("the files of the submission: %w", err)
	}
	return &s.Result, files, nil
}

// Version is that of this grader: its module version, or the commit it was
// built from, or "devel".
func Version() string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return "devel"
	}
	if v := info.Main.Version; v != "" && v != "(devel)" {
		return v
	}
	for _, s := range info.Settings {
		if s.Key == "vcs.revision" && len(s.Value) >= 12 {
			return "devel-" + s.Value[:12]
		}
	}
	return "devel"
}

// WithoutLines returns the result without the lines of its causes and races, for a course that withholds them.
func (t *TestResult) WithoutLines() *TestResult {
	out := *t
	out.Runs = slices.Clone(t.Runs)
	for i := range out.Runs {
		run := &out.Runs[i]
		run.Causes, run.Harmless = nil, slices.Clone(run.Harmless)
		for k := range run.Harmless {
			run.Harmless[k].Cause = nil
		}
	}
	out.Races = nil
	for _, r := range t.Races {
		out.Races = append(out.Races, r.WithoutLines())
	}
	if t.Failure == nil {
		return &out
	}
	f := *t.Failure
	out.Failure, f.Steps = &f, slices.Clone(f.Steps)
	for i := range f.Steps {
		f.Steps[i].Code = ""
		f.Steps[i].Built = ""
		f.Steps[i].Changes = ""
	}
	f.Evidence = slices.DeleteFunc(slices.Clone(f.Evidence), func(e i18n.Text) bool {
		return slices.Contains(f.EvidenceWithLines, e) || isUnmarkedEvidenceWithLine(e)
	})
	f.EvidenceWithLines = nil
	f.Activity = nil
	if f.Cause == nil {
		return &out
	}
	c := *f.Cause
	f.Cause = &c
	c.Lines = nil
	c.Others = nil
	c.Stack = ""
	c.Variable = ""
	if c.What.IsZero() {
		f.Cause = nil
	}
	return &out
}

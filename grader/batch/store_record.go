package batch

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch/internal/confine"
	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/batch/internal/similar"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/explain/recording"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/i18n"
)

// RecordFormat is the version of the Record's JSON form.
const RecordFormat = 2

// Record is the stored result of grading one submission. It depends only on the submission and the Spec, not on the
// machine, unless MachineDependent is set.
type Record struct {
	Format     int                  `json:"format"`
	Key        string               `json:"key"`        // Spec.Key(Submission)
	Submission string               `json:"submission"` // the hash of the submitted files
	Spec       Spec                 `json:"spec"`
	Verdict    verdict.Verdict      `json:"verdict"`
	Reason     i18n.Text            `json:"reason,omitzero"`
	Advice     i18n.Text            `json:"advice,omitzero"`
	Problems   []submission.Problem `json:"problems,omitempty"`
	More       int                  `json:"more,omitempty"`   // the number of problems omitted from Problems
	Result     *grader.Result       `json:"result,omitempty"` // nil unless the verdict is Graded
	// Unrecognized reports that the verdict is Ungraded because the grader could not tell which of the submitted code
	// to grade, or can't unpack the archive's format. Retrying with the same grader and Spec won't help.
	Unrecognized bool `json:"unrecognized,omitempty"`
	// Unsupported is set in addition to Unrecognized if the code is written for an unknown course year or a newer Go.
	Unsupported bool `json:"unsupported,omitempty"`
	// MachineDependent reports that the grading ended early in a way that can depend on the machine, for example at a
	// limit on time or memory. Without evidence against the code, the verdict is then Ungraded.
	MachineDependent bool `json:"machineDependent,omitempty"`
	// Functions describes the functions in the student's code. Those of the lab's main package come first.
	Functions []similar.Function `json:"functions,omitempty"`

	// fileHash is the hash of the file that an outline comes from. Unlike the key, it changes if a regrade gives another
	// result on this machine.
	fileHash string
	// store has the submitted files, from which the feedback quotes. Only Store.wholeRecord sets it.
	store *Store
}

// Spec contains all inputs of a grading other than the submission.
type Spec struct {
	Grader string   `json:"grader"`          // the grader's version
	Go     string   `json:"go"`              // the Go release that compiles the submission
	Lab    string   `json:"lab"`             // the lab's name
	Hash   string   `json:"labHash"`         // the SHA-256 of the lab's tests
	Parts  []string `json:"parts,omitempty"` // the parts to grade; empty means all
	// Edition is the year of MIT's course, such as "6.5840-2024". If it is "", the year is detected from the
	// submission.
	Edition string `json:"profile,omitempty"`
	// Year is the course year that was detected for the whole class, if Edition is "". It decides which parts and tests
	// count. It is "" if the year makes no difference and is uncertain, or if it was never detected.
	Year string `json:"year,omitempty"`
	// Raft is grader.ReferenceRaft if services run on the reference Raft, or "" if they run on the student's.
	Raft grader.Raft `json:"raft,omitempty"`
	// Modules are the modules that students may import, as path@version.
	Modules []string `json:"modules,omitempty"`
	// Folder is the lab's folder inside a submission. If it is "", it is detected.
	Folder string         `json:"folder,omitempty"`
	Seed   uint64         `json:"seed"`  // the first seed of each test
	Seeds  int            `json:"seeds"` // runs per test; 0 means each test's default
	Limits confine.Limits `json:"limits"`
	// Rules is the version of the rules by which a course file sets points. Later submissions get the version of the
	// class's first batch, so that a test is worth the same for everyone.
	Rules int `json:"rules,omitempty"`
}

// buildLimits returns the limits for compiling. Each compiler process gets a tenth of the grading's CPU time. The
// limit on wall time is much higher, because the machine may be busy.
func buildLimits(l confine.Limits) build.Limits {
	cpu := max(time.Duration(l.CPU)*time.Second/10, time.Second)
	return build.Limits{CPU: cpu, Time: max(20*cpu, time.Minute), Memory: l.Memory}
}

// Key identifies a grading. It is the SHA-256 of the submission and the Spec, in hex.
func (s *Spec) Key(submission string) string {
	b, err := json.Marshal(struct {
		Submission string
		Spec       *Spec
	}{submission, s})
	if err != nil {
		panic(err) // a Spec can always be encoded
	}
	return ledger.Hash(b)
}

// newRecord returns an empty record for a submission.
func newRecord(spec *Spec, submission string) *Record {
	return &Record{Format: RecordFormat, Key: spec.Key(submission), Submission: submission, Spec: *spec}
}

func (r *Record) reject(u *verdict.Rejection) *Record {
	r.Verdict = u.Verdict
	r.Reason = u.Reason
	r.Advice = u.Advice
	return r
}

// rejectNew is like reject, for a submission that has no verdict yet. A rar file may hold a perfect lab, so it waits for
// the instructor instead of earning 0 points.
func (r *Record) rejectNew(u *verdict.Rejection) *Record {
	r.reject(u)
	if verdict.IsUnsupported(u) {
		r.Verdict = verdict.Ungraded
		r.Unrecognized = true
	}
	return r
}

// setOutcome sets the verdict and its details from the result or error of building and testing. It returns r.
func (r *Record) setOutcome(res *grader.Result, err error) *Record {
	var be *submission.Error
	switch {
	case err == nil:
		res.Timing = grader.Timing{} // a record must not depend on wall time
		r.Verdict = verdict.Graded
		r.Result = res
	case errors.As(err, &be):
		r.Verdict = map[submission.Kind]verdict.Verdict{
			submission.Usage:   verdict.Nothing,
			submission.Refused: verdict.Refused,
			submission.Compile: verdict.NoBuild,
			submission.TooSlow: verdict.SlowBuild,
		}[be.Kind]
		if r.Verdict == "" || be.Unrecognized {
			r.Verdict = verdict.Ungraded
			r.Unrecognized = be.Unrecognized
			r.Unsupported = be.Kind == submission.Unsupported
		}
		// A compile error has a Cause only if the compiler was stopped or gave up, without finding a mistake.
		gaveUp := r.Verdict == verdict.SlowBuild || (r.Verdict == verdict.NoBuild && be.Cause != nil)
		r.MachineDependent = gaveUp || (r.Verdict == verdict.Ungraded && !r.Unrecognized)
		r.Problems = be.Problems
		r.More = be.More
		r.Reason = be.Problems[0].Reason
		r.Advice = be.Problems[0].Advice
	case errors.Is(err, context.Canceled), errors.Is(err, context.DeadlineExceeded):
		r.Verdict = verdict.Ungraded
		r.Reason = i18n.New("the grading was interrupted", "评分被中断")
		r.MachineDependent = true
	default:
		r.Verdict = verdict.Ungraded
		r.Reason = i18n.Verbatim(err.Error())
		r.MachineDependent = true
	}
	return r
}

// JSON returns the record as it is stored.
func (r *Record) JSON() []byte { return indentedJSON(r) }

// testsInParts returns the tests of all parts of a result. It leaves out those in Result.Further.
func testsInParts(res *grader.Result) (all []grader.TestResult) {
	for _, p := range res.Parts {
		all = append(all, p.Tests...)
	}
	return all
}

// hasFailure reports whether any test has a failing run, including a waived failure. It ignores Result.Further.
func (r *Record) hasFailure() bool {
	failed := func(t grader.TestResult) bool { return t.Failure != nil || t.Waived != nil }
	hasFailed := func(p grader.PartResult) bool { return slices.ContainsFunc(p.Tests, failed) }
	return r.Result != nil && slices.ContainsFunc(r.Result.Parts, hasFailed)
}

// maxRecord limits the size of a record, in bytes.
const maxRecord = 64 << 20

// ParseRecord parses a stored result, and checks that its Key matches its Submission and Spec.
func ParseRecord(b []byte) (*Record, error) {
	if len(b) > maxRecord {
		return nil, fmt.Errorf("expected a record of at most %d bytes, found %d", maxRecord, len(b))
	}
	r, err := decodeRecord(b)
	if err != nil {
		return nil, fmt.Errorf("expected the JSON of a record: %w", err)
	}

	switch {
	case r.Format != RecordFormat:
		return nil, fmt.Errorf("expected a record of format %d, found %d", RecordFormat, r.Format)
	case r.Key != r.Spec.Key(r.Submission):
		return nil, errors.New("the record's key does not match its submission and spec: it was altered, or another grader wrote it")
	case r.Verdict == "" || (r.Verdict == verdict.Graded) != (r.Result != nil):
		return nil, fmt.Errorf("a record with the verdict %q must have a result if and only if it is graded", r.Verdict)
	}
	if r.Result != nil {
		r.Result.Upgrade()
	}
	return r, nil
}

// withoutIndentation returns a copy of JSON text without the spaces at the start of its lines. They are half of a record,
// and package json scans them several times. The meaning stays the same, because a JSON string can't span lines.
func withoutIndentation(text []byte) []byte {
	out := make([]byte, 0, len(text)*2/3)
	for line := range bytes.Lines(text) {
		out = append(out, bytes.TrimLeft(line, " ")...)
	}
	return out
}

// Interview contains one run of a submission and questions about that run. The student's ID determines which of the
// questions are asked, so students who submitted the same code can get different questions.
type Interview struct {
	Test      string               `json:"test"` // part/test
	Result    *grader.TestResult   `json:"result"`
	Questions []recording.Question `json:"questions"`
	Trace     []byte               `json:"trace"`
	Variables *recording.Variables `json:"variables,omitempty"`
}

// A certainty ranks the results of one grading. A result never replaces a more certain one.
type certainty int

const (
	noVerdict      certainty = iota // the result is missing or Ungraded
	onThisMachine                   // another machine may reach another verdict
	onEveryMachine                  // the grading was completed
)

// certainty returns the rank of r, which may be nil.
func (r *Record) certainty() certainty {
	switch {
	case r == nil || !r.Verdict.Final():
		return noVerdict
	case r.dependsOnMachine():
		return onThisMachine
	}
	return onEveryMachine
}

// Reply is the answer of the grading process: the Record as JSON, the resources used, and the data for replays.
type Reply struct {
	Record []byte                `json:"record"`
	Usage  confine.ResourceUsage `json:"cost"`
	// Trace is the trace of the failing run that the student should look at first. TraceTest and TraceSeed identify
	// the run.
	Trace     []byte               `json:"trace,omitempty"`
	TraceTest string               `json:"traceTest,omitempty"`
	TraceSeed uint64               `json:"traceSeed,omitempty"`
	Variables *recording.Variables `json:"variables,omitempty"`
	Interview *Interview           `json:"interview,omitempty"`
}

// maxTrace is the maximum size of a trace for an HTML replay, in bytes.
const maxTrace = 16 << 20

// settings returns only the fields of s that the instructor chooses. It clears the versions of the grader and of Go.
func (s Spec) settings() Spec {
	s.Grader, s.Go = "", ""
	s.Raft = currentRaft(s.Raft)
	return s
}

// changes describes the differences between two Specs. It omits the values of seeds, which may be secret.
func (s *Spec) changes(now *Spec) []i18n.Text {
	a := s.settings()
	b := now.settings()
	var list []i18n.Text
	for _, c := range []struct {
		en, zh   string
		was, now any
	}{
		{"the tests of the lab", "实验的测试", a.Hash, b.Hash},
		{"the parts", "评分的部分", fmt.Sprint(a.Parts), fmt.Sprint(b.Parts)},
		{"the course year", "课程年份", [2]string{a.Edition, a.Year}, [2]string{b.Edition, b.Year}},
		{"the Raft below the service", "服务所用的 Raft", a.Raft, b.Raft},
		{"the modules", "允许的模块", fmt.Sprint(a.Modules), fmt.Sprint(b.Modules)},
		{"the folder in the submissions", "提交里的文件夹", a.Folder, b.Folder},
		{"the seeds", "种子", [2]any{a.Seed, a.Seeds}, [2]any{b.Seed, b.Seeds}},
		{"the limits", "限额", a.Limits, b.Limits},
		{"the rules for points", "计分规则", a.Rules, b.Rules},
	} {
		if c.was != c.now {
			list = append(list, i18n.New(c.en, c.zh))
		}
	}

	if s.Grader != now.Grader {
		list = append(list, i18n.Sprintf("grade (%s, now %s)", "grade（原为 %s，现为 %s）", s.Grader, now.Grader))
	}
	if s.Go != now.Go {
		list = append(list, i18n.Sprintf("Go (%s, now %s)", "Go（原为 %s，现为 %s）", s.Go, now.Go))
	}
	return list
}

package batch

// This file grades one submission in a child process, so that a submission that exhausts memory or CPU time cannot
// take down the batch. The parent (runInChild) writes a Job to the child's standard input, and the child (Serve)
// writes a Reply to its standard output.

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"regexp"
	"runtime"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch/internal/confine"
	"github.com/raftlab/raftlab/grader/batch/internal/similar"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/explain/recording"
	"github.com/raftlab/raftlab/grader/internal/course/intake"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/grader/internal/courselabs"
	"github.com/raftlab/raftlab/grader/internal/gotest"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/i18n"
)

// Job asks a separate process, on this machine or another, to grade one submission.
type Job struct {
	Key        string `json:"key"`        // Spec.Key(Submission)
	Submission string `json:"submission"` // the hash of the submitted files
	Spec       Spec   `json:"spec"`
	Zip        []byte `json:"zip"` // the submitted files
	Lab        []byte `json:"lab"` // a zip archive of the lab; empty for the built-in Raft lab
	// CacheDir is the build cache with the compiled standard library. "" means Go's default cache.
	CacheDir string `json:"cacheDir,omitempty"`
	// Player requests the data for the HTML pages that replay a run: the trace of the first failing run, and an
	// Interview (a run with questions for an oral exam).
	Player bool `json:"player,omitempty"`

	cacheServer     []string // the command that serves the build cache to the go command
	interpretedTest string   // if set, only this "part/test" runs, in the WebAssembly interpreter
}

// A request is the message that carries a Job to the child process. The field Interpret carries Job.interpretedTest,
// which restricts the grading to one test. It is kept out of the Job's own JSON, so that a job from a work queue can't
// set it. Otherwise the result of one test could be mistaken for a complete grading.
type request struct {
	*Job
	Interpret string `json:"interpret,omitempty"`
}

// maxFrame limits the messages between the two processes, in bytes.
const maxFrame = 256 << 20

// writeFrame writes v as JSON, preceded by its length as a big-endian uint32.
func writeFrame(w io.Writer, v any) error {
	b, err := json.Marshal(v)
	if err != nil {
		return err
	}
	if len(b) > maxFrame {
		return fmt.Errorf("a message of %d bytes; the limit is %d", len(b), maxFrame)
	}

	if err := binary.Write(w, binary.BigEndian, uint32(len(b))); err != nil {
		return err
	}
	_, err = w.Write(b)
	return err
}

func readFrame(r io.Reader, v any) error {
	var n uint32
	if err := binary.Read(r, binary.BigEndian, &n); err != nil {
		return err
	}
	if n > maxFrame {
		return fmt.Errorf("a message of %d bytes; the limit is %d", n, maxFrame)
	}

	b := make([]byte, n)
	if _, err := io.ReadFull(r, b); err != nil {
		return err
	}
	return json.Unmarshal(b, v)
}

// ModuleDir is a cache directory for compiled WebAssembly modules. Only tests set it. A real batch caches no modules,
// because a submission could damage the cache.
var ModuleDir string

// Serve reads one Job from r, grades it, and writes the Reply to w. The calling process must do nothing else, because
// Serve puts permanent resource limits on it.
//
// During the build, the go command starts the same program again as its cache server. Serve detects that case and
// serves the cache instead.
func Serve(ctx context.Context, r io.Reader, w io.Writer) error {
	if build.CacheAsked() {
		return build.ServeCache(r, w)
	}

	self, err := os.Executable()
	if err != nil {
		return err
	}
	j := Job{cacheServer: append([]string{self}, os.Args[1:]...)}
	req := request{Job: &j}
	if err := readFrame(r, &req); err != nil {
		return fmt.Errorf("reading the job: %w", err)
	}
	j.interpretedTest = req.Interpret

	if err := confine.Self(j.Spec.Limits); err != nil {
		return fmt.Errorf("limiting this process: %w", err)
	}
	reply, err := j.run(ctx)
	if err != nil {
		return err
	}
	return writeFrame(w, reply)
}

// run grades the job in this process. It returns an error if the job is damaged or was made for another version of the
// grader or of Go. Failures of the build or the tests become the record's verdict.
func (j *Job) run(ctx context.Context) (*Reply, error) {
	files, err := intake.Unpack("zip", j.Zip)
	if err != nil {
		return nil, fmt.Errorf("the job's submission: %w", err)
	}
	if files.Hash() != j.Submission || j.Spec.Key(j.Submission) != j.Key {
		return nil, errors.New("the job's submission is not the one that its key names")
	}
	if v := Version(); j.Spec.Grader != v {
		return nil, fmt.Errorf("the job is for grader %s, this is %s", j.Spec.Grader, v)
	}
	lab, err := j.lab()
	if err != nil {
		return nil, err
	}

	reply := &Reply{}
	rec := newRecord(&j.Spec, j.Submission)
	res, err := j.grade(ctx, lab, files, reply, rec)
	rec.setOutcome(res, err)
	if rejection := intake.CheckUnpacked(files); rejection != nil && rec.Verdict == verdict.Nothing {
		rec = newRecord(&j.Spec, j.Submission).reject(rejection) // the build can only say that it found no code
	}
	if res != nil && res.Go != j.Spec.Go {
		return nil, fmt.Errorf("the job is for %s, this machine has %s", j.Spec.Go, res.Go)
	}
	reply.Record = rec.JSON()
	return reply, nil
}

// grade builds and tests the submission and explains its failures. It also stores the data for the HTML replays in
// `reply`. It lists the student's functions in `rec`.
func (j *Job) grade(
	ctx context.Context, lab *grader.Lab, files *intake.Files, reply *Reply, rec *Record,
) (*grader.Result, error) {
	spec := grader.Spec{
		Parts: j.Spec.Parts, Seed: j.Spec.Seed, Seeds: j.Spec.Seeds, Fuel: j.Spec.Limits.Work, FailFast: true,
	}
	if err := spec.Check(lab); err != nil {
		return nil, err
	}

	src := submission.Source{
		Dir: ".", Files: files.FS(), Folder: j.Spec.Folder, Edition: j.Spec.Edition, OnReference: j.Spec.Raft.IsReference(),
		Modules: append([]string{}, j.Spec.Modules...), // never nil, which would allow all modules
	}
	src.Edition = cmp.Or(src.Edition, courselabs.EditionFor(lab, src, j.Spec.Year))
	buildOptions := build.Options{
		CacheDir:    j.CacheDir,
		CacheServer: j.cacheServer,
		ModuleDir:   ModuleDir,
		Limits:      buildLimits(j.Spec.Limits),
	}
	if j.interpretedTest != "" {
		return gradeInterpreted(ctx, lab, src, buildOptions, spec, j.interpretedTest)
	}

	program, err := explain.Build(ctx, lab, src, buildOptions)
	if err != nil {
		return nil, err
	}
	defer program.Close()
	rec.Functions = similar.FunctionsOf(program.Sources())

	res, err := grader.Grade(ctx, program, spec, grader.Options{Workers: 1})
	if err != nil {
		return nil, err
	}

	lab = program.Lab() // without the packages that don't build
	src.Lab = lab.Submission()
	res.GoTestProblems, err = gotest.Problems(ctx, src, buildOptions)
	if err != nil {
		return nil, err
	}

	// If the machine kills the go command here, the grading must fail instead of silently lacking vet's findings.
	goRoot, goRelease, err := build.FindGo(ctx, buildOptions)
	if err != nil {
		return nil, err
	}
	findings := explain.FindingsWithGo(lab, src, goRoot, goRelease)
	explainOptions := explain.Options{
		Causes: true, Vet: findings, Variables: true, Batch: new(explain.Batch), Work: grader.Options{Workers: 1},
	}
	if j.Player {
		explainOptions.Batch.Keep = reply.keepTrace
	}
	if err := explain.Failures(ctx, program, res, explainOptions); err != nil {
		return nil, err
	}
	if err := grader.FindRaces(ctx, program, res, grader.Options{Workers: 1}); err != nil {
		return nil, err
	}
	// Students see the findings of "grade vet" only if all tests pass. Store the findings after a failure too, because
	// the course file may hide or drop the failing test.
	explain.AddFindings(lab, res, explainOptions.Vet)

	if !j.Player {
		return res, nil
	}
	reply.Interview, err = prepareInterview(ctx, program, res, j.Submission)
	return res, err
}

// keepTrace stores a failing run in the reply for the HTML replay, unless its trace is too large.
func (r *Reply) keepTrace(t *grader.TestResult, rec *recording.Recording) (kept bool, _ error) {
	trace, err := rec.Outcome.Trace.Encode()
	if err != nil || len(trace) > maxTrace {
		return false, nil
	}

	r.Trace = trace
	r.TraceTest = t.ID()
	r.TraceSeed = t.Failure.Seed
	r.Variables, err = rec.Variables()
	return true, err
}

// exitGracePeriod is how long the parent waits for the child to exit after its time is up.
const exitGracePeriod = 5 * time.Second

// runInChild grades the job in a new process. If the process dies, the verdict in the reply gives the cause.
// runInChild returns an error only if ctx ends.
func runInChild(ctx context.Context, command []string, j *Job) (*Reply, error) {
	lim := j.Spec.Limits
	timed, cancel := context.WithTimeout(ctx, time.Duration(lim.Time)*time.Second)
	defer cancel()

	tmp, err := os.MkdirTemp("", "raftlab-batch-")
	if err != nil {
		return failureReply(j, verdict.Ungraded, i18n.Sprintf(
			"can't create a temporary folder: %s",
			"无法创建临时文件夹：%s", err.Error())), nil
	}
	defer os.RemoveAll(tmp)

	var in, out bytes.Buffer
	if err := writeFrame(&in, request{j, j.interpretedTest}); err != nil {
		return failureReply(j, verdict.Ungraded, i18n.Verbatim(err.Error())), nil
	}

	errs := &prefixWriter{max: 16 << 10}
	cmd := exec.CommandContext(timed, command[0], command[1:]...)
	cmd.Stdin = &in
	cmd.Stdout = &limitedBuffer{buf: &out, left: maxFrame + 4} // 4 bytes for the frame's length
	cmd.Stderr = errs
	cmd.Dir = tmp
	cmd.Env = confine.Environment(tmp, lim)
	cmd.WaitDelay = exitGracePeriod

	// The kernel kills the child when the thread that started it exits, so keep that thread until the child is done.
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	usage, err := confine.Run(cmd)
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}

	if err == nil {
		var r Reply
		if err = readFrame(&out, &r); err == nil {
			if _, err = r.Check(j.Key); err == nil {
				r.Usage = usage
				return &r, nil
			}
		}
	}

	// The child died or sent an invalid reply.
	v, reason := confine.Death{Err: err, TimedOut: timed.Err() != nil, Stderr: errs.buf.String(), Usage: usage}.Verdict(lim)
	r := failureReply(j, v, reason)
	r.Usage = usage
	return r, nil
}

// Check parses r.Record, and checks that it is the result of the job with the given Job.Key.
func (r *Reply) Check(key string) (*Record, error) {
	rec, err := ParseRecord(r.Record)
	if err == nil && rec.Key != key {
		return nil, fmt.Errorf("expected the record of %.12s, found that of %.12s", key, rec.Key)
	}
	return rec, err
}

// Abandon returns the reply for a job that can't be completed. Its verdict is Ungraded, so the student does not get 0
// points, and the next batch tries again.
func (j *Job) Abandon(reason, advice i18n.Text) *Reply {
	return j.reject(&verdict.Rejection{Verdict: verdict.Ungraded, Reason: reason, Advice: advice})
}

// failureReply returns the reply for a grading process that died or could not start.
func failureReply(j *Job, v verdict.Verdict, reason i18n.Text) *Reply {
	return j.reject(&verdict.Rejection{Verdict: v, Reason: reason})
}

// reject returns the reply for a job that ended without a result, which may be the machine's fault.
func (j *Job) reject(why *verdict.Rejection) *Reply {
	rec := newRecord(&j.Spec, j.Submission).reject(why)
	rec.MachineDependent = true
	return &Reply{Record: rec.JSON()}
}

// A prefixWriter keeps only the beginning of its input, up to `max` bytes. That is enough for the child's standard
// error, because a crashing program prints the reason first.
type prefixWriter struct {
	buf bytes.Buffer // not embedded, because io.Copy would call its ReadFrom instead of Write
	max int
}

func (w *prefixWriter) Write(p []byte) (int, error) {
	if room := w.max - w.buf.Len(); room > 0 {
		w.buf.Write(p[:min(room, len(p))])
	}
	return len(p), nil
}

// A limitedBuffer writes to buf, and fails when the output exceeds a limit.
type limitedBuffer struct {
	buf  *bytes.Buffer
	left int // the number of bytes that may still be written
}

func (l *limitedBuffer) Write(p []byte) (int, error) {
	l.left -= len(p)
	if l.left < 0 {
		return 0, errors.New("too much output")
	}
	return l.buf.Write(p)
}

// lab returns the lab that came with the job, or the built-in Raft lab if there is none.
func (j *Job) lab() (*grader.Lab, error) {
	if len(j.Lab) == 0 {
		return OpenLab("")
	}
	files, err := zipFS(j.Lab)
	if err != nil {
		return nil, fmt.Errorf("the job's lab: %w", err)
	}
	return grader.ReadStoredLab(files, nil)
}

// gradeInterpreted runs one test, named as "part/test", in the interpreter. The child process calls it.
func gradeInterpreted(ctx context.Context, lab *grader.Lab, src submission.Source, o build.Options, spec grader.Spec,
	test string) (*grader.Result, error) {
	o.Interpreted = true
	program, err := grader.Build(ctx, lab, src, o)
	if err != nil {
		return nil, err
	}
	defer program.Close()

	spec.Match, err = regexp.Compile("^" + regexp.QuoteMeta(test) + "$")
	if err != nil {
		return nil, err
	}
	return grader.Grade(ctx, program, spec, grader.Options{Workers: 1})
}

package queue

import (
	"cmp"
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/raftlab/raftlab/grader/batch"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/internal/dev/natstest"
	"github.com/raftlab/raftlab/internal/i18n"
)

// A verdict that depends on the machine is not reused by a later batch, and never replaces a completed grading.
func TestPausedWorker(t *testing.T) {
	t.Parallel()
	o := Options{URL: natstest.Start(t).URL(), Patience: time.Minute}
	q := open(t, o)
	j := emptyJob(t, batch.Version())
	order, _ := orderFor(j)
	if err := q.send(t.Context(), order); err != nil {
		t.Fatal(err)
	}

	w := newWorker(t, o)
	w.AckWait = DefaultAckWait
	paused := &workerState{client: q, w: w, grader: graderID(batch.Version(), w.GoRelease)}
	consumer, err := paused.subscribe(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	m, err := consumer.Next(jetstream.FetchMaxWait(20 * time.Second))
	if err != nil {
		t.Fatal(err)
	}
	tooSlow, err := j.Abandon(i18n.Text{}, i18n.Text{}).Check(j.Key)
	if err != nil {
		t.Fatal(err)
	}
	tooSlow.Verdict = verdict.TooSlow

	// The paused worker reports "too slow" twice: before and after a healthy worker has graded the job.
	startWorker(t, w)
	for _, when := range []string{"before", "after"} {
		if err := paused.finish(t.Context(), m, order, &batch.Reply{Record: tooSlow.JSON()}); err != nil {
			t.Fatal(err)
		}
		if rec, err := send(t.Context(), o, j); err != nil || rec.Verdict != verdict.Nothing {
			t.Fatalf("%s: %+v, %v", when, rec, err)
		}
		if stored, err := q.getResult(t.Context(), j.Key); err != nil || stored == nil {
			t.Fatalf("%s: no completed grading is stored: %v", when, err)
		}
	}
}

// collect makes o pass its events of one kind to the returned channel.
func collect(o *Options, kind EventKind) chan Event {
	events := make(chan Event, 100)
	others := o.Tell
	o.Tell = func(e Event) {
		if e.Kind == kind {
			events <- e
		} else if others != nil {
			others(e)
		}
	}
	return events
}

// receive returns the next value of a channel. It fails if the test hangs.
func receive[T any](t *testing.T, c chan T, what string) (v T) {
	t.Helper()
	select {
	case v = <-c:
	case <-time.After(5 * time.Minute):
		t.Fatalf("still waiting for %s", what)
	}
	return v
}

// sendLater starts a batch with one job, and returns a channel for its record, which is nil after an error.
func sendLater(t *testing.T, o Options, j *batch.Job) chan *batch.Record {
	result := make(chan *batch.Record, 1)
	var wg sync.WaitGroup
	t.Cleanup(wg.Wait)
	wg.Go(func() {
		rec, err := send(t.Context(), o, j)
		if err != nil && t.Context().Err() == nil {
			t.Error(err)
		}
		result <- rec
	})
	return result
}

// A worker that has lost its temporary folder doesn't use up a job's tries, although it has several slots. The batch
// names the machine and the cause. The worker continues when the folder is back.
func TestUnhealthyWorker(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("Windows ignores TMPDIR")
	}
	o := Options{URL: natstest.Start(t).URL()}
	j := emptyJob(t, batch.Version())
	w := newWorker(t, o)
	w.Slots = maxTries + 1
	took, recovered := collect(&w.Options, Took), collect(&w.Options, workerRecovered)
	tmp := filepath.Join(t.TempDir(), "lost")
	t.Setenv("TMPDIR", tmp)
	startWorker(t, w)

	failed, sick := collect(&o, workerFailed), collect(&o, workerSick)
	result := sendLater(t, o, j)
	host, _ := os.Hostname()
	for _, event := range []Event{receive(t, failed, "the failure"), receive(t, sick, "the failed self-test")} {
		if text := event.Err.Error(); !strings.Contains(text, "on "+host) || !strings.Contains(text, tmp) {
			t.Errorf("%+v", event)
		}
	}

	if err := os.Mkdir(tmp, 0o777); err != nil {
		t.Fatal(err)
	}
	receive(t, recovered, "the recovery")
	checkNothingToGrade(t, receive(t, result, "the result"))
	if len(took) != 2 {
		t.Errorf("the worker took the job %d times, want 2", len(took))
	}
}

// A worker that is idle because it is sick ends with the cause, and takes no other job on its way out. The batch still
// names the cause when the worker is gone.
func TestUnhealthyWorkerGivesUp(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("needs a shell")
	}
	t.Parallel()
	const cause = "no space left on device"
	o := Options{URL: natstest.Start(t).URL(), Patience: time.Minute}
	q := open(t, o)
	w := newWorker(t, o)
	w.Command = []string{"sh", "-c", "echo " + cause + " >&2; exit 1"}
	w.Idle = 2 * minBackoff
	took := collect(&w.Options, Took)

	j := emptyJob(t, batch.Version())
	order, inputs := orderFor(j)
	reports, err := q.nc.SubscribeSync(failSubjects + ".*")
	name := submissionName(j.Submission)
	if err := cmp.Or(err, q.put(t.Context(), q.inputs, name, inputs[name], true), q.send(t.Context(), order)); err != nil {
		t.Fatal(err)
	}
	err = receive(t, startWorker(t, w), "the worker's exit")
	if want := "fails its self-test: " + cause; err == nil || !strings.Contains(err.Error(), want) {
		t.Fatalf("the worker exited with the error %v, want one with %q", err, want)
	}
	if len(took) != 1 {
		t.Fatalf("the worker took the job %d times, want once", len(took))
	}

	g := newTestSender(q, graderID(j.Spec.Grader, j.Spec.Go))
	for range 2 { // the failed job and the exit
		m, err := reports.NextMsg(time.Minute)
		if err != nil {
			t.Fatal(err)
		}
		g.noteFailure(m)
	}
	clear(g.lastSeen) // long ago
	if err := g.checkWorkers(); err == nil || !strings.Contains(err.Error(), "fails its self-test: "+cause) {
		t.Error(err)
	}
}

// newTestSender returns the state of a batch whose patience has run out.
func newTestSender(q *client, grader string) *senderState {
	return &senderState{
		client: q, grader: grader,
		workers: make(map[string]workerInfo), lastSeen: make(map[string]time.Time), reported: make(map[string]bool),
	}
}

// The batch reports a cause once, although each try has another temporary folder.
func TestFailureIsReportedOnce(t *testing.T) {
	q := new(client)
	failed := collect(&q.options, workerFailed)
	g := newTestSender(q, "")
	for _, cause := range []string{"can't write /tmp/raftlab-batch-12", "can't write /tmp/raftlab-batch-345", "killed"} {
		data, _ := json.Marshal(workerInfo{ID: "a", Problem: i18n.Verbatim(cause)})
		g.noteFailure(&nats.Msg{Data: data})
	}
	if len(failed) != 2 {
		t.Errorf("%d reports", len(failed))
	}
}

// A worker that passes the self-test may be too small for a job. Its slots must not take that job one after the other
// while the healthy workers are busy.
func TestSmallWorkerBacksOff(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("needs a shell")
	}
	t.Parallel()
	o := Options{URL: natstest.Start(t).URL()}
	j := emptyJob(t, batch.Version())

	// The healthy worker is busy with another job until a file appears.
	free := filepath.Join(t.TempDir(), "free")
	healthy := newWorker(t, o)
	healthy.Command = append([]string{"sh", "-c", `until [ -e "$0" ]; do sleep 0.1; done; exec "$@"`, free}, healthy.Command...)
	busy := collect(&healthy.Options, Took)
	startWorker(t, healthy)
	other := *j
	other.Spec.Seed++
	other.Key = other.Spec.Key(other.Submission)
	sendLater(t, o, &other)
	receive(t, busy, "the healthy worker")

	// The small worker fails only on j.
	small := newWorker(t, o)
	small.Slots = 8
	script := `cat >job; if grep -q "$0" job; then echo too small >&2; exit 1; fi; exec "$@" <job`
	small.Command = append([]string{"sh", "-c", script, j.Key}, small.Command...)
	took := make(chan time.Time, 100)
	small.Tell = func(e Event) {
		if e.Kind == Took {
			took <- time.Now()
		}
	}
	startWorker(t, small)
	result := sendLater(t, o, j)

	// A slow machine only makes the pauses longer.
	last := receive(t, took, "the first try")
	for _, least := range []time.Duration{minBackoff, 2 * minBackoff} {
		next := receive(t, took, "another try")
		if next.Sub(last) < least {
			t.Fatalf("the job was taken again after %v, expected at least %v", next.Sub(last), least)
		}
		last = next
	}
	if err := os.WriteFile(free, nil, 0o666); err != nil {
		t.Fatal(err)
	}
	if rec := receive(t, result, "the result"); rec == nil || rec.Verdict != verdict.Nothing {
		t.Errorf("%+v", rec)
	}
}

// A self-test that hangs makes the worker sick. Slots that failed before a self-test passed need no other one.
func TestSelfTestIsLimited(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("needs a shell")
	}
	t.Parallel()
	k := &workerState{client: new(client), w: &Worker{Command: []string{"sh", "-c", "exec sleep 600"}}}
	k.health.timeLimit = 100 * time.Millisecond
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	k.options.Tell = func(Event) { cancel() } // end after the first failed self-test

	k.health.passedAt = time.Now()
	k.checkHealth(ctx, k.health.passedAt.Add(-time.Second))
	if k.status().Sick {
		t.Fatal("the self-test was repeated")
	}
	k.checkHealth(ctx, k.health.passedAt.Add(time.Second))
	if status := k.status(); !status.Sick || !strings.Contains(status.Problem.En, "within 100ms") {
		t.Errorf("%+v", status)
	}
}

// Go works on this worker's machine, but its grading processes die. It leaves the job to a healthy worker.
func TestHealthyWorkerTakesOver(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("needs a shell")
	}
	t.Parallel()
	o := Options{URL: natstest.Start(t).URL(), Patience: time.Minute}
	broken := newWorker(t, o)
	broken.Command = []string{"sh", "-c", "echo no space left on device >&2; exit 1"}
	took := collect(&broken.Options, Took)
	startWorker(t, broken)

	healthy := newWorker(t, o)
	o.Tell = func(e Event) {
		if e.Kind == workerSick && strings.HasSuffix(e.Err.Error(), ": no space left on device") {
			startWorker(t, healthy)
		}
	}
	rec, err := send(t.Context(), o, emptyJob(t, batch.Version()))
	if err != nil {
		t.Fatalf("after %d tries on the broken machine, got the error %v, want none", len(took), err)
	}
	checkNothingToGrade(t, rec)
	if len(took) != 1 {
		t.Errorf("the broken worker took the job %d times, want once", len(took))
	}
}

// checkNothingToGrade checks that rec is the result of an emptyJob.
func checkNothingToGrade(t *testing.T, rec *batch.Record) {
	t.Helper()
	if rec == nil {
		t.Errorf("got no record, want one with the Verdict %q", verdict.Nothing)
	} else if rec.Verdict != verdict.Nothing {
		t.Errorf("Verdict = %q (%s), want %q", rec.Verdict, rec.Reason, verdict.Nothing)
	}
}

// Before version 2.10.26, a server doesn't answer a fetch for a consumer that it has lost. A subscriber that never
// answers has the same effect on any version.
func TestSilentlyLostConsumer(t *testing.T) {
	t.Parallel()
	o := Options{URL: natstest.Start(t).URL(), Patience: time.Minute}
	q := open(t, o)
	if _, err := q.nc.Subscribe("$JS.API.CONSUMER.MSG.NEXT.>", func(*nats.Msg) {}); err != nil {
		t.Fatal(err)
	}
	w := newWorker(t, o)
	w.AckWait = DefaultAckWait
	k := &workerState{client: q, w: w, grader: graderID(batch.Version(), w.GoRelease)}
	var err error
	k.consumer, err = k.subscribe(t.Context())
	if err != nil {
		t.Fatal(err)
	}

	if err := q.work.DeleteConsumer(t.Context(), k.consumerName()); err != nil {
		t.Fatal(err)
	}
	order, _ := orderFor(emptyJob(t, batch.Version()))
	if err := q.send(t.Context(), order); err != nil {
		t.Fatal(err)
	}
	if m, err := k.nextMessage(t.Context()); m == nil || err != nil {
		t.Errorf("the worker found no job: %v", err)
	}
}

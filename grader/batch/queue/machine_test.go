package queue

import (
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/raftlab/raftlab/grader/batch"
	"github.com/raftlab/raftlab/grader/batch/queue/natstest"
	"github.com/raftlab/raftlab/grader/i18n"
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
	tooSlow.Verdict = batch.TooSlow

	// The paused worker reports "too slow" twice: before and after a healthy worker has graded the job.
	startWorker(t, w)
	for _, when := range []string{"before", "after"} {
		if err := paused.finish(t.Context(), m, order, &batch.Reply{Record: tooSlow.JSON()}); err != nil {
			t.Fatal(err)
		}
		if rec, err := send(t.Context(), o, j); err != nil || rec.Verdict != batch.Nothing {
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

// A worker that has lost its temporary folder doesn't use up a job's tries, although it has several slots. The batch
// names the machine and the cause. The worker continues when the folder is back.
func TestSickWorker(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("Windows ignores TMPDIR")
	}
	o := Options{URL: natstest.Start(t).URL(), Patience: time.Minute}
	j := emptyJob(t, batch.Version())
	w := newWorker(t, o)
	w.Slots = MaxTries + 1
	took, recovered := collect(&w.Options, Took), collect(&w.Options, Recovered)
	tmp := filepath.Join(t.TempDir(), "lost")
	t.Setenv("TMPDIR", tmp)
	startWorker(t, w)

	impatient := o
	impatient.Patience = 5 * time.Second
	failed, sick := collect(&impatient, Failed), collect(&impatient, Sick)
	rec, err := send(t.Context(), impatient, j)
	var e *Error
	if !errors.As(err, &e) || e.Kind != NoWorkers || len(took) > 2 || len(failed) == 0 || len(sick) != 1 {
		t.Fatalf("%d tries, %d failures and %d sick workers gave %+v, %v", len(took), len(failed), len(sick), rec, err)
	}
	host, _ := os.Hostname()
	for _, event := range []Event{<-failed, <-sick} {
		if event.Machine != host || !strings.Contains(event.Err.Error(), tmp) {
			t.Errorf("%+v", event)
		}
	}
	if !strings.Contains(err.Error(), "on "+host+" fails its self-test: can't create a temporary folder") {
		t.Error(err)
	}

	if err := os.Mkdir(tmp, 0o777); err != nil {
		t.Fatal(err)
	}
	<-recovered
	if rec, err := send(t.Context(), o, j); err != nil || rec.Verdict != batch.Nothing {
		t.Errorf("%+v, %v", rec, err)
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
		if e.Kind == Sick && e.Err.Error() == "no space left on device" {
			startWorker(t, healthy)
		}
	}
	if rec, err := send(t.Context(), o, emptyJob(t, batch.Version())); err != nil || rec.Verdict != batch.Nothing || len(took) != 1 {
		t.Errorf("%+v, %v after %d tries on the broken machine", rec, err, len(took))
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
	if k.consumer, err = k.subscribe(t.Context()); err != nil {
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

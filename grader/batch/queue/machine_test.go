package queue

import (
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"testing"
	"time"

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

// A worker that has lost its temporary folder doesn't use up a job's tries. It continues when the folder is back.
func TestSickWorker(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("Windows ignores TMPDIR")
	}
	o := Options{URL: natstest.Start(t).URL(), Patience: time.Minute}
	j := emptyJob(t, batch.Version())
	w := newWorker(t, o)
	took := make(chan Event, 100)
	w.Tell = func(e Event) {
		if e.Kind == Took {
			took <- e
		}
	}
	tmp := filepath.Join(t.TempDir(), "lost")
	t.Setenv("TMPDIR", tmp)
	startWorker(t, w)

	impatient := o
	impatient.Patience = 5 * time.Second
	var e *Error
	if rec, err := send(t.Context(), impatient, j); !errors.As(err, &e) || e.Kind != NoWorkers || len(took) > 1 {
		t.Fatalf("%d tries gave %+v, %v", len(took), rec, err)
	}

	if err := os.Mkdir(tmp, 0o777); err != nil {
		t.Fatal(err)
	}
	if rec, err := send(t.Context(), o, j); err != nil || rec.Verdict != batch.Nothing {
		t.Errorf("%+v, %v", rec, err)
	}
}

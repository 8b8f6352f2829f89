package queue

// This file keeps a worker on a broken machine from taking jobs. Such a worker fails quickly, so it would take more
// jobs than the healthy workers, and use up their tries.

import (
	"archive/zip"
	"bytes"
	"cmp"
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/raftlab/raftlab/grader/batch"
	"github.com/raftlab/raftlab/grader/internal/course/intake"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/labs"
)

// selfTestTimeLimit is the time for one self-test, which normally takes a few seconds.
const selfTestTimeLimit = 2 * time.Minute

// health is the state of a worker's self-tests.
type health struct {
	timeLimit time.Duration
	testing   sync.RWMutex              // locked from a failed job until the self-test passes
	passedAt  time.Time                 // when a self-test last passed; guarded by testing
	sickness  atomic.Pointer[i18n.Text] // why the self-test fails, or nil
}

// The shortest back-off exceeds returnDelay, so that the other workers get the first chance at a returned job.
const (
	minBackoff = returnDelay + time.Second
	maxBackoff = time.Minute
)

// A backoff keeps all slots of a worker from taking new jobs after a failure. Running jobs continue.
type backoff struct {
	mu    sync.Mutex
	pause time.Duration // doubles with each failure in a row
	until time.Time
}

// extend starts a longer pause, after a failed job.
func (b *backoff) extend() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.pause = min(max(2*b.pause, minBackoff), maxBackoff)
	b.until = time.Now().Add(b.pause)
}

// reset makes the next pause short again, after a finished job.
func (b *backoff) reset() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.pause = 0
}

func (b *backoff) remaining() time.Duration {
	b.mu.Lock()
	defer b.mu.Unlock()
	return time.Until(b.until)
}

// awaitTurn waits until the worker has passed its self-test and its back-off is over. It returns false if ctx ends.
func (k *workerState) awaitTurn(ctx context.Context) bool {
	for {
		k.health.testing.RLock()
		pause := k.backoff.remaining()
		k.health.testing.RUnlock()
		if pause <= 0 || ctx.Err() != nil {
			return ctx.Err() == nil
		}
		sleep(ctx, pause)
	}
}

// checkHealth repeats the self-test until it passes, unless one has passed since a job failed at the given time.
// Meanwhile, the other slots wait in awaitTurn. If the worker gives up, checkHealth stops it before they can take a job.
func (k *workerState) checkHealth(ctx context.Context, failedAt time.Time) {
	k.health.testing.Lock()
	defer k.health.testing.Unlock()
	if k.health.passedAt.After(failedAt) {
		return
	}

	for pause := 2 * time.Second; !k.passesSelfTest(ctx); pause = min(2*pause, 30*time.Second) {
		if ctx.Err() != nil {
			return
		}
		err := k.checkIdle(ctx)
		if errors.Is(err, errIdle) {
			err = &Error{Kind: NoWorkers, server: k.server, text: i18n.Sprintf(
				"this worker gives up, because it fails its self-test: %v\nRepair this machine, and start the worker again.",
				"这个 worker 没有通过自检，所以退出：%v\n请修复这台机器，然后重新启动 worker。", k.status().Problem)}
		}
		if err != nil {
			k.stop(err)
			return
		}
		sleep(ctx, pause)
	}

	k.health.passedAt = time.Now()
	if k.health.sickness.Swap(nil) != nil {
		k.notify(recoveredEvent(k.info))
	}
}

// passesSelfTest runs one self-test. A failure marks the worker as sick, unless ctx has ended.
func (k *workerState) passesSelfTest(ctx context.Context) bool {
	timed, cancel := context.WithTimeout(ctx, k.health.timeLimit)
	defer cancel()
	ended := make(chan error, 1)
	go func() { ended <- k.w.selfTest(timed) }()

	var err error
	select {
	case err = <-ended:
	case <-timed.Done():
		// On a stalled disk, the self-test can't even be killed. Mark the worker as sick first, and wait afterwards.
		defer func() { <-ended }()
		err = timed.Err()
	}
	if err == nil || ctx.Err() != nil {
		return err == nil
	}

	cause := i18n.Message(err)
	if timed.Err() != nil {
		cause = i18n.Sprintf("a trivial submission was not graded within %v", "一份极简的提交在 %v 内没有评完", k.health.timeLimit)
	}
	if k.health.sickness.Swap(&cause) == nil {
		k.notify(sickEvent(k.status()))
	}
	return false
}

// selfTest grades the skeleton of the built-in lab like any other job. That needs everything that a grading needs from
// the machine: the right versions of grade and Go, processes, memory and disk space.
func (w *Worker) selfTest(ctx context.Context) error {
	j, err := selfTestJob(w.GoRelease)
	if err != nil {
		return err
	}
	j.CacheDir = w.GoCache

	r, err := batch.Attempt(ctx, w.Command, j)
	if err != nil {
		return err
	}
	rec, err := r.Check(j.Key)
	if err == nil && rec.Verdict != verdict.Graded {
		return textError(rec.Reason)
	}
	return err
}

// selfTestJob returns the job for the self-test. It has the default limits, so that a course with tight limits can't
// make a healthy machine fail.
func selfTestJob(goRelease string) (*batch.Job, error) {
	lab, err := batch.OpenLab("")
	if err != nil {
		return nil, err
	}
	skeleton, err := labs.Skeleton(labs.Raft())
	if err != nil {
		return nil, err
	}

	var archive bytes.Buffer
	z := zip.NewWriter(&archive)
	if err := cmp.Or(z.AddFS(skeleton), z.Close()); err != nil {
		return nil, err
	}
	files, err := intake.Unpack("zip", archive.Bytes())
	if err != nil {
		return nil, err
	}

	spec := batch.Spec{
		Grader: batch.Version(), Go: goRelease, Lab: lab.Name, Hash: lab.Hash,
		Parts: []string{lab.Parts[0].Name}, Seed: 1, Seeds: 1, Limits: batch.DefaultLimits(),
	}
	return &batch.Job{Key: spec.Key(files.Hash()), Submission: files.Hash(), Spec: spec, Zip: files.Zip()}, nil
}

package queue

// This file keeps a worker on a broken machine from taking jobs. Such a worker fails quickly, so it would take more
// jobs than the healthy workers, and use up their tries.

import (
	"archive/zip"
	"bytes"
	"cmp"
	"context"
	"time"

	"github.com/raftlab/raftlab/grader/batch"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/labs"
)

// checkHealth repeats the self-test until it passes. Meanwhile, the worker's other slots wait in awaitHealth.
func (k *workerState) checkHealth(ctx context.Context) error {
	k.health.Lock()
	defer k.health.Unlock()

	for pause := 2 * time.Second; ; pause = min(2*pause, 30*time.Second) {
		err := k.w.selfTest(ctx)
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		if err == nil {
			break
		}

		cause := i18n.Message(err)
		if k.sickness.Swap(&cause) == nil {
			k.notify(Event{Kind: Sick, Machine: k.info.Machine, Err: err})
		}
		if err := k.checkIdle(ctx); err != nil {
			return err
		}
		sleep(ctx, pause)
	}

	if k.sickness.Swap(nil) != nil {
		k.notify(Event{Kind: Recovered, Machine: k.info.Machine})
	}
	return nil
}

// awaitHealth waits while another slot is in checkHealth.
func (k *workerState) awaitHealth() {
	k.health.RLock()
	defer k.health.RUnlock()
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
	if err == nil && rec.Verdict != batch.Graded {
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
	files, err := batch.Unpack("zip", archive.Bytes())
	if err != nil {
		return nil, err
	}

	spec := batch.Spec{
		Grader: batch.Version(), Go: goRelease, Lab: lab.Name, Hash: lab.Hash,
		Parts: []string{lab.Parts[0].Name}, Seed: 1, Seeds: 1, Limits: batch.DefaultLimits(),
	}
	return &batch.Job{Key: spec.Key(files.Hash()), Submission: files.Hash(), Spec: spec, Zip: files.Zip()}, nil
}

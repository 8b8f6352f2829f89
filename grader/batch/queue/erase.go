package queue

// This file removes a student's data from the NATS server.

import (
	"context"
	"encoding/json"
	"errors"
	"slices"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/raftlab/raftlab/grader/batch"
)

// Erase removes the submissions with the given hashes from the queue, with all their jobs and results. That includes
// those of other versions and settings. It is safe to repeat, and harmless for a running batch that has the same code:
// that batch sends its job again. It returns the number of removed objects and jobs.
//
// Erase fails if the server has no queue. Otherwise, a wrong address would look like a successful erasure.
func (s *Sender) Erase(ctx context.Context, submissions []string) (removed int, err error) {
	q, err := dial(ctx, s.Options, false)
	if err != nil {
		return 0, err
	}
	defer q.nc.Close()

	err = q.erase(ctx, submissions)
	return int(q.removed.Load()), err
}

func (q *client) erase(ctx context.Context, submissions []string) error {
	// Remove the code before the results. A worker that stores a result later then notices the erasure
	// (removeIfErased).
	for _, hash := range submissions {
		if err := q.remove(ctx, q.inputs, submissionName(hash)); err != nil {
			return err
		}
	}
	if err := q.eraseJobs(ctx, submissions); err != nil {
		return err
	}
	return q.eraseResults(ctx, submissions)
}

// isAbout reports whether a job or a record, in the JSON of any release, belongs to one of the submissions.
func isAbout(data []byte, submissions []string) bool {
	var v struct {
		Submission string `json:"submission"`
	}
	return json.Unmarshal(data, &v) == nil && slices.Contains(submissions, v.Submission)
}

func (q *client) eraseJobs(ctx context.Context, submissions []string) error {
	waiting, err := q.queuedSubjects(ctx, workSubjects+".*.*")
	if err != nil {
		return err
	}
	for subject := range waiting {
		err := q.retry(ctx, func(ctx context.Context) error {
			m, err := q.work.GetLastMsgForSubject(ctx, subject)
			if errors.Is(err, jetstream.ErrMsgNotFound) {
				return nil // a worker just finished the job
			}
			if err != nil || !isAbout(m.Data, submissions) {
				return err
			}
			if err := q.work.Purge(ctx, jetstream.WithPurgeSubject(subject)); err != nil {
				return err
			}
			q.removed.Add(1)
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// eraseResults has to read every result. A result's name is a hash that includes the settings, and the results folder
// doesn't know all settings that were ever used, for example in an interrupted regrade.
func (q *client) eraseResults(ctx context.Context, submissions []string) error {
	var all []*jetstream.ObjectInfo
	err := q.retryWithTimeout(ctx, objectTimeout, func(ctx context.Context) (err error) {
		all, err = q.results.List(ctx)
		if errors.Is(err, jetstream.ErrNoObjectsFound) {
			return nil
		}
		return err
	})
	if err != nil {
		return err
	}

	for _, object := range all {
		data, err := q.get(ctx, q.results, object.Name, errTooLarge, jetstream.ErrDigestMismatch)
		if err != nil {
			return err
		}
		var r struct {
			Record []byte `json:"record"`
		}
		// An incomplete, oversized or damaged result is of no use, and may be the student's.
		if json.Unmarshal(data, &r) == nil && !isAbout(r.Record, submissions) {
			continue
		}
		if err := q.remove(ctx, q.results, object.Name); err != nil {
			return err
		}
	}
	return nil
}

// removeIfErased removes the result that a worker has just stored, if its submission was erased during the grading. A
// deleted object leaves a marker, which tells it apart from an object that the server lost.
func (q *client) removeIfErased(ctx context.Context, rec *batch.Record) error {
	erased := false
	err := q.retry(ctx, func(ctx context.Context) error {
		info, err := q.inputs.GetInfo(ctx, submissionName(rec.Submission), jetstream.GetObjectInfoShowDeleted())
		if errors.Is(err, jetstream.ErrObjectNotFound) {
			return nil
		}
		erased = err == nil && info.Deleted
		return err
	})
	if err != nil || !erased {
		return err
	}
	return q.remove(ctx, q.results, resultName(rec))
}

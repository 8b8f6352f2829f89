package queue

// This file reads and writes the data on the NATS server: a stream of grading jobs, and two object stores ("buckets")
// for the inputs and the results of the jobs.

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/raftlab/raftlab/grader/batch"
	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/internal/i18n"
)

// The names that raftlab uses on the NATS server: for the stream of jobs, for the subjects of messages, and for the
// two object stores (buckets).
const (
	workStream   = "RAFTLAB_WORK"
	failSubjects = "raftlab.failed"
	workSubjects = "raftlab.work"
	doneSubjects = "raftlab.done"
	pingSubject  = "raftlab.ping"
	inputBucket  = "RAFTLAB_inputs"
	resultBucket = "RAFTLAB_results"

	// retention is how long the server keeps jobs, inputs and results.
	retention = 30 * 24 * time.Hour
	// maxObject limits the size of an object, in bytes.
	maxObject = 256 << 20
)

// setUp opens the work stream and the two buckets, and creates any that are missing if q.mayCreate. It checks only the
// essential settings of an existing stream, because an operator may want to change others, such as the replicas.
func (q *client) setUp(ctx context.Context) (work jetstream.Stream, inputs, results jetstream.ObjectStore, err error) {
	if _, err := q.js.AccountInfo(ctx); err != nil {
		return nil, nil, nil, err
	}

	work, err = q.js.Stream(ctx, workStream)
	if errors.Is(err, jetstream.ErrStreamNotFound) {
		if !q.mayCreate {
			return nil, nil, nil, errNoQueue(q.server, workStream)
		}
		work, err = q.js.CreateStream(ctx, jetstream.StreamConfig{
			Name: workStream, Description: "raftlab: gradings to be done", Subjects: []string{workSubjects + ".*.*"},
			Retention: jetstream.WorkQueuePolicy, MaxAge: retention,
			// Each job has its own subject, so these settings reject a duplicate of a queued job.
			MaxMsgsPerSubject: 1, Discard: jetstream.DiscardNew, DiscardNewPerSubject: true,
		})
	}
	if err != nil {
		return nil, nil, nil, err
	}
	c := work.CachedInfo().Config
	if c.Retention != jetstream.WorkQueuePolicy || c.MaxMsgsPerSubject != 1 || !c.DiscardNewPerSubject {
		return nil, nil, nil, errWrongStream
	}

	bucket := func(name, description string) (b jetstream.ObjectStore, err error) {
		b, err = q.js.ObjectStore(ctx, name)
		if errors.Is(err, jetstream.ErrBucketNotFound) {
			if !q.mayCreate {
				return nil, errNoQueue(q.server, name)
			}
			b, err = q.js.CreateObjectStore(ctx, jetstream.ObjectStoreConfig{
				Bucket: name, Description: description, TTL: retention,
			})
		}
		return b, err
	}
	inputs, err = bucket(inputBucket, "raftlab: submissions and labs")
	if err != nil {
		return nil, nil, nil, err
	}
	results, err = bucket(resultBucket, "raftlab: results")
	if err != nil {
		return nil, nil, nil, err
	}
	return work, inputs, results, nil
}

// chunkSubject returns the subject of the messages that hold an object's data.
func chunkSubject(info *jetstream.ObjectInfo) string { return "$O." + info.Bucket + ".C." + info.NUID }

// metaSubject returns the subject of the message that describes an object.
func metaSubject(info *jetstream.ObjectInfo) string {
	return "$O." + info.Bucket + ".M." + base64.URLEncoding.EncodeToString([]byte(info.Name))
}

// stat describes an object. The error is jetstream.ErrObjectNotFound if the object doesn't exist, or if a part of its
// data is missing. That happens when a full server rejects the data, but accepts the smaller description that follows.
// Reading such an object would hang.
func (q *client) stat(ctx context.Context, bucket jetstream.ObjectStore, name string) (*jetstream.ObjectInfo, error) {
	info, err := bucket.GetInfo(ctx, name)
	if err != nil {
		return nil, err
	}

	stream, err := q.js.Stream(ctx, "OBJ_"+info.Bucket)
	if err != nil {
		return nil, err
	}
	chunks := chunkSubject(info)
	stored, err := stream.Info(ctx, jetstream.WithSubjectFilter(chunks))
	if err != nil {
		return nil, err
	}
	if stored.State.Subjects[chunks] < uint64(info.Chunks) {
		return nil, jetstream.ErrObjectNotFound
	}
	return info, nil
}

// put stores an object atomically. If keepExisting is true, it doesn't overwrite an object of the same name.
func (q *client) put(ctx context.Context, bucket jetstream.ObjectStore, name string, data []byte, keepExisting bool) error {
	return q.retryWithTimeout(ctx, objectTimeout, func(ctx context.Context) error {
		if keepExisting {
			if _, err := q.stat(ctx, bucket, name); !errors.Is(err, jetstream.ErrObjectNotFound) {
				return err
			}
		}
		_, err := bucket.PutBytes(ctx, name, data)
		return err
	})
}

var errTooLarge = errors.New("the object is too large")

// get returns an object, or nil if it does not exist or if reading it fails with one of the errors in asMissing.
func (q *client) get(ctx context.Context, bucket jetstream.ObjectStore, name string, asMissing ...error) ([]byte, error) {
	var data []byte
	timeout := requestTimeout
	err := q.retryWithTimeout(ctx, objectTimeout, func(ctx context.Context) error {
		// A read hangs if the object is deleted in the meantime, so start with a short timeout. Double it for each
		// retry, because the object may simply be large.
		ctx, cancel := context.WithTimeout(ctx, timeout)
		defer cancel()
		timeout = min(2*timeout, objectTimeout)

		info, err := q.stat(ctx, bucket, name)
		if err == nil && info.Size > maxObject {
			err = fmt.Errorf("%w: %s in the queue has %d bytes; the limit is %d", errTooLarge, name, info.Size, maxObject)
		}
		if err == nil {
			data, err = bucket.GetBytes(ctx, name)
		}
		matches := func(target error) bool { return errors.Is(err, target) }
		if matches(jetstream.ErrObjectNotFound) || slices.ContainsFunc(asMissing, matches) {
			data, err = nil, nil
		}
		return err
	})
	return data, err
}

// remove deletes an object if it exists, even if the server is full.
func (q *client) remove(ctx context.Context, bucket jetstream.ObjectStore, name string) error {
	return q.retry(ctx, func(ctx context.Context) error {
		info, err := bucket.GetInfo(ctx, name)
		if errors.Is(err, jetstream.ErrObjectNotFound) {
			return nil
		}
		if err != nil {
			return err
		}
		stream, err := q.js.Stream(ctx, "OBJ_"+info.Bucket)
		if err != nil {
			return err
		}

		// Delete stores a marker before it frees any space, so purge the data first. If there is still no room, do
		// without the marker.
		if err := stream.Purge(ctx, jetstream.WithPurgeSubject(chunkSubject(info))); err != nil {
			return err
		}
		err = bucket.Delete(ctx, name)
		if isFull(err) {
			err = stream.Purge(ctx, jetstream.WithPurgeSubject(metaSubject(info)))
		}
		if err == nil {
			q.removed.Add(1)
		}
		if errors.Is(err, jetstream.ErrObjectNotFound) {
			return nil
		}
		return err
	})
}

// submissionName returns the name of the object for the submission with the given hash.
func submissionName(hash string) string { return "submission/" + hash }

// provisionalName returns the name of the object for a result that another try may improve on: one that is "not
// graded", or that depends on the machine. A completed grading is stored under the job's key instead. With two names, a
// worker that resumes after a long pause can't overwrite the result that another worker completed in the meantime.
func provisionalName(key string) string { return "provisional/" + key }

// resultName returns the name of the object for a result.
func resultName(rec *batch.Record) string {
	if rec.MachineDependent || !rec.Verdict.Final() {
		return provisionalName(rec.Key)
	}
	return rec.Key
}

// getResult returns the completed grading of a job, or nil if there is none. It deletes an unreadable result, and
// treats it as missing.
func (q *client) getResult(ctx context.Context, key string) (*batch.Reply, error) {
	b, err := q.get(ctx, q.results, key)
	if b == nil || err != nil {
		return nil, err
	}

	var r batch.Reply
	if err = json.Unmarshal(b, &r); err == nil {
		_, err = r.Check(key)
	}
	if err != nil {
		q.notify(Event{Kind: Damaged, Key: key, Err: err})
		return nil, q.remove(ctx, q.results, key)
	}
	return &r, nil
}

// A workOrder is the message for one job in the work stream. It refers to the job's inputs by their hashes.
type workOrder struct {
	Format     int        `json:"format"`
	Key        string     `json:"key"`
	Submission string     `json:"submission"`
	Spec       batch.Spec `json:"spec"`
	Lab        string     `json:"lab,omitempty"` // hash of the lab's files, or "" for a built-in lab
	Player     bool       `json:"player,omitempty"`
}

// orderFormat is the version of a workOrder's JSON form.
const orderFormat = 2

// orderFor returns the queue message for a job. It also returns the job's zip files, keyed by their names in the
// object store.
func orderFor(j *batch.Job) (o *workOrder, inputs map[string][]byte) {
	o = &workOrder{Format: orderFormat, Key: j.Key, Submission: j.Submission, Spec: j.Spec, Player: j.Player}
	inputs = map[string][]byte{submissionName(j.Submission): j.Zip}
	if len(j.Lab) > 0 {
		o.Lab = ledger.Hash(j.Lab)
		inputs["lab/"+o.Lab] = j.Lab
	}
	return o, inputs
}

// readOrder parses the queue message for a job, and checks that its Key matches its submission and settings.
func readOrder(b []byte) (*workOrder, error) {
	var o workOrder
	if err := json.Unmarshal(b, &o); err != nil {
		return nil, fmt.Errorf("expected a job in JSON: %w", err)
	}
	switch {
	case o.Format != orderFormat:
		return nil, fmt.Errorf("expected a job in format %d, found %d", orderFormat, o.Format)
	case o.Key != o.Spec.Key(o.Submission):
		return nil, errors.New("the job's key doesn't match its submission and settings")
	}
	return &o, nil
}

// loadJob downloads the submission and the lab that o refers to, and returns the complete job. It returns nil without
// an error if either is missing, or if the lab is corrupted.
func (q *client) loadJob(ctx context.Context, o *workOrder) (*batch.Job, error) {
	j := &batch.Job{Key: o.Key, Submission: o.Submission, Spec: o.Spec, Player: o.Player}
	var err error
	j.Zip, err = q.get(ctx, q.inputs, submissionName(o.Submission))
	if err != nil || j.Zip == nil {
		return nil, err
	}

	if o.Lab != "" {
		j.Lab, err = q.get(ctx, q.inputs, "lab/"+o.Lab)
		if err != nil || j.Lab == nil {
			return nil, err
		}
		if h := ledger.Hash(j.Lab); h != o.Lab {
			q.notify(Event{Kind: Damaged, Key: o.Key, Err: fmt.Errorf("expected the lab %.12s, found %.12s", o.Lab, h)})
			return nil, q.remove(ctx, q.inputs, "lab/"+o.Lab)
		}
	}
	return j, nil
}

// graderName formats the grader's version and the Go release for messages.
func graderName(grader, goRelease string) string { return "grader " + grader + ", " + goRelease }

// graderID returns a short hash of the grader's version and the Go release, for use in subjects.
func graderID(grader, goRelease string) string {
	return ledger.Hash([]byte(grader + "\n" + goRelease))[:16]
}

// queuedSubjects returns the number of messages for each subject in the work stream that matches pattern.
func (q *client) queuedSubjects(ctx context.Context, pattern string) (map[string]uint64, error) {
	var info *jetstream.StreamInfo
	err := q.retry(ctx, func(ctx context.Context) (err error) {
		info, err = q.work.Info(ctx, jetstream.WithSubjectFilter(pattern))
		return err
	})
	if err != nil {
		return nil, err
	}
	return info.State.Subjects, nil
}

// workerInfo is a worker's answer to a ping, and its report of a failure. All releases exchange pings, so fields can be
// added but not changed.
type workerInfo struct {
	ID      string    `json:"id"`
	Grader  string    `json:"grader"`
	Go      string    `json:"go"`
	Machine string    `json:"machine,omitempty"` // the host name
	Sick    bool      `json:"sick,omitempty"`    // the worker fails its self-test
	Problem i18n.Text `json:"problem,omitzero"`  // why the self-test or a job failed
}

// isAlreadyQueued reports whether a publish failed because the subject already has a message. A full disk gives the
// same error code, so the description must be checked too.
func isAlreadyQueued(err error) bool {
	return errorCode(err) == storeFailed && strings.Contains(err.Error(), "per subject")
}

// send adds a job to the queue, unless the job is already there.
func (q *client) send(ctx context.Context, o *workOrder) error {
	b, err := json.Marshal(o)
	if err != nil {
		return err
	}

	m := &nats.Msg{Subject: workSubjects + "." + graderID(o.Spec.Grader, o.Spec.Go) + "." + o.Key, Data: b}
	return q.retry(ctx, func(ctx context.Context) error {
		if _, err := q.js.PublishMsg(ctx, m); err != nil && !isAlreadyQueued(err) {
			return err
		}
		return nil
	})
}

package queue

import (
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/raftlab/raftlab/grader/batch"
	"github.com/raftlab/raftlab/internal/dev/natstest"
	"github.com/raftlab/raftlab/internal/i18n"
)

// Erase removes a submission's code, jobs and results for all versions of the grader, and nothing else. A worker that
// is still grading the submission leaves no result either.
func TestErase(t *testing.T) {
	t.Parallel()
	o := Options{URL: natstest.Start(t).URL(), Patience: time.Minute}
	q := open(t, o)
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	var last *batch.Job
	store := func(submission, grader string) (results []string) {
		spec := batch.Spec{Grader: grader, Go: "go1"}
		last = &batch.Job{Key: spec.Key(submission), Submission: submission, Spec: spec, Zip: []byte("code")}
		order, inputs := orderFor(last)
		for name, data := range inputs {
			must(q.put(t.Context(), q.inputs, name, data, true))
		}
		must(q.send(t.Context(), order))

		reply, err := json.Marshal(last.Abandon(i18n.Text{}, i18n.Text{}))
		must(err)
		results = []string{last.Key, provisionalName(last.Key)}
		for _, name := range results {
			must(q.put(t.Context(), q.results, name, reply, false))
		}
		return results
	}
	keptResults := store("kept", "v1")
	keptJob := workSubjects + "." + graderID("v1", "go1") + "." + last.Key
	store("erased", "v1")
	store("erased", "v2")

	w := &Worker{AckWait: DefaultAckWait}
	busy := &workerState{client: q, w: w, grader: graderID("v2", "go1")}
	consumer, err := busy.subscribe(t.Context())
	must(err)
	m, err := consumer.Next(jetstream.FetchMaxWait(20 * time.Second))
	must(err)

	for _, want := range []int{1 + 2 + 4, 0} { // the code, the jobs and the results
		if removed, err := (&Sender{o}).Erase(t.Context(), []string{"erased", "never sent"}); err != nil || removed != want {
			t.Fatalf("removed %d objects, expected %d: %v", removed, want, err)
		}
	}
	order, _ := orderFor(last)
	must(busy.finish(t.Context(), m, order, last.Abandon(i18n.Text{}, i18n.Text{})))

	for bucket, want := range map[jetstream.ObjectStore][]string{q.inputs: {submissionName("kept")}, q.results: keptResults} {
		objects, err := bucket.List(t.Context())
		must(err)
		var names []string
		for _, object := range objects {
			names = append(names, object.Name)
		}
		if !slices.Equal(names, want) {
			t.Errorf("the objects are %q, expected %q", names, want)
		}
	}
	jobs, err := q.queuedSubjects(t.Context(), workSubjects+".*.*")
	must(err)
	if len(jobs) != 1 || jobs[keptJob] != 1 {
		t.Errorf("the queued jobs are %v, want only %s, once", jobs, keptJob)
	}
}

// Neither a full store nor another student's unreadable result blocks an erasure.
func TestEraseDespiteDamage(t *testing.T) {
	t.Parallel()
	o := Options{URL: natstest.Start(t).URL(), Patience: time.Minute}
	q := open(t, o)
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	for name, damage := range map[string]func(*jetstream.ObjectInfo){
		"oversized": func(info *jetstream.ObjectInfo) { info.Size = maxObject + 1 },
		"damaged":   func(info *jetstream.ObjectInfo) { info.Digest = "SHA-256=AAAA" },
	} {
		info, err := q.results.PutString(t.Context(), name, "{}")
		must(info, err)
		damage(info)
		meta, _ := json.Marshal(info)
		must(q.js.Publish(t.Context(), metaSubject(info), meta))
	}

	// After "large" is purged, there is room for its marker. After "small", there is none.
	must(q.inputs.PutBytes(t.Context(), submissionName("large"), make([]byte, 10000)))
	must(q.inputs.PutBytes(t.Context(), submissionName("small"), []byte("x")))
	stream, err := q.js.Stream(t.Context(), "OBJ_"+inputBucket)
	must(stream, err)
	config := stream.CachedInfo().Config
	config.MaxBytes = int64(stream.CachedInfo().State.Bytes)
	must(q.js.UpdateStream(t.Context(), config))

	if removed, err := (&Sender{o}).Erase(t.Context(), []string{"small", "large"}); err != nil || removed != 4 {
		t.Fatalf("removed %d objects: %v", removed, err)
	}
	if left, err := stream.Info(t.Context()); err != nil || left.State.Msgs != 1 {
		t.Errorf("expected only one marker, found %+v, %v", left, err)
	}
}

// An erasure at the wrong server fails, and creates no queue that would make the next try succeed.
func TestEraseWithoutQueue(t *testing.T) {
	t.Parallel()
	s := &Sender{Options{URL: natstest.Start(t).URL(), Patience: time.Minute}}
	for range 2 {
		_, err := s.Erase(t.Context(), []string{"code"})
		if _, ok := errors.AsType[*Error](err); !ok || !strings.Contains(err.Error(), "has no queue") {
			t.Fatal(err)
		}
	}
}

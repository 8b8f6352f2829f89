package queue

import (
	"encoding/json"
	"slices"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/raftlab/raftlab/grader/batch"
	"github.com/raftlab/raftlab/grader/batch/queue/natstest"
	"github.com/raftlab/raftlab/grader/i18n"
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

	for range 2 {
		must((&Sender{o}).Erase(t.Context(), []string{"erased", "never sent"}))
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
	if jobs, err := q.queuedSubjects(t.Context(), workSubjects+".*.*"); err != nil || len(jobs) != 1 || jobs[keptJob] != 1 {
		t.Errorf("the jobs are %v, %v", jobs, err)
	}
}

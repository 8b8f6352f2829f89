package queue

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/raftlab/raftlab/grader/batch"
	"github.com/raftlab/raftlab/grader/internal/course/intake"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/internal/dev/natstest"
	"github.com/raftlab/raftlab/internal/dev/testkit"
	"github.com/raftlab/raftlab/internal/i18n"
)

// TestMain lets the test binary also act as the child process that grades one job.
func TestMain(m *testing.M) {
	if len(os.Args) > 1 && os.Args[1] == "serve-one-grading" {
		if err := batch.Serve(context.Background(), os.Stdin, os.Stdout); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(4)
		}
		os.Exit(0)
	}
	os.Exit(m.Run())
}

// checkError checks that err is an *Error of the given kind, whose message contains all parts.
func checkError(t *testing.T, name string, err error, kind Kind, parts ...string) {
	t.Helper()
	e, ok := errors.AsType[*Error](err)
	if !ok {
		t.Errorf("%s: got the error %v, want an *Error with the Kind %q", name, err, kind)
		return
	}
	if e.Kind != kind {
		t.Errorf("%s: Kind = %q, want %q, in the error: %v", name, e.Kind, kind, err)
	}
	for _, want := range parts {
		if !strings.Contains(err.Error(), want) {
			t.Errorf("%s: want %q in the error: %v", name, want, err)
		}
	}
}

// gradingCommand returns the command line that starts the test binary as a grading process.
func gradingCommand() []string {
	name, err := os.Executable()
	if err != nil {
		panic(err)
	}
	return []string{name, "serve-one-grading"}
}

// goRelease returns the installed Go release. The result is cached, because each lookup runs the go command.
var goRelease = sync.OnceValues(func() (string, error) { return batch.Prepare(context.Background(), gradingCommand(), "", true) })

// emptyJob returns a job for the given grader version. Its submission contains no code, so its verdict is
// verdict.Nothing.
func emptyJob(t *testing.T, grader string) *batch.Job {
	t.Helper()
	release, err := goRelease()
	if err != nil {
		t.Fatal(err)
	}

	dir := t.TempDir()
	os.WriteFile(filepath.Join(dir, "note.txt"), nil, 0o666)
	files, err := intake.ReadSubmission(dir)
	if err != nil {
		t.Fatal(err)
	}

	spec := batch.Spec{Grader: grader, Go: release, Lab: "raft", Seed: 1, Limits: batch.DefaultLimits()}
	return &batch.Job{Key: spec.Key(files.Hash()), Submission: files.Hash(), Spec: spec, Zip: files.Zip()}
}

func newWorker(t *testing.T, o Options) *Worker {
	t.Helper()
	release, err := goRelease()
	if err != nil {
		t.Fatal(err)
	}
	return &Worker{Options: o, Command: gradingCommand(), GoRelease: release, Slots: 1}
}

// send grades one job through the queue, and returns its result.
func send(ctx context.Context, o Options, j *batch.Job) (rec *batch.Record, err error) {
	s := &Sender{o}
	err = s.Grade(ctx, []string{j.Key}, func(string) (*batch.Job, error) { return j, nil }, func(key string, r *batch.Reply) error {
		var err error
		if rec != nil {
			return errors.New("two results")
		}
		rec, err = r.Check(key)
		return err
	})
	return rec, err
}

// startWorker runs a worker until the test ends, and returns a channel with its error.
func startWorker(t *testing.T, w *Worker) chan error {
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	var wg sync.WaitGroup
	wg.Go(func() {
		err := w.Work(ctx)
		if ctx.Err() == nil {
			t.Logf("a worker ended: %v", err)
		}
		ended <- err
	})
	t.Cleanup(func() { cancel(); wg.Wait() })
	return ended
}

func open(t *testing.T, o Options) *client {
	t.Helper()
	q, err := connect(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(q.nc.Close)
	return q
}

// A worker may start before the NATS server, and that server may restart without its data.
func TestServerComesLateAndForgets(t *testing.T) {
	t.Parallel()
	s := natstest.New(t, "-js")
	lost := make(chan Event, 100)
	o := Options{URL: s.URL(), Patience: time.Minute, Tell: func(e Event) {
		if e.Kind == Lost {
			lost <- e
		}
	}}

	startWorker(t, newWorker(t, o))
	<-lost // wait until the worker reports that the server is unreachable
	if err := s.Start(); err != nil {
		t.Fatal(err)
	}

	j := emptyJob(t, batch.Version())
	rec, err := send(t.Context(), o, j)
	if err != nil || rec.Verdict != verdict.Nothing {
		t.Fatalf("%v %v", rec, err)
	}

	// Restart the server with an empty storage directory.
	s.Kill()
	s.Dir = t.TempDir()
	if err := s.Start(); err != nil {
		t.Fatal(err)
	}
	again, err := send(t.Context(), o, j)
	if err != nil || !bytes.Equal(again.JSON(), rec.JSON()) {
		t.Fatalf("%v %v", again, err)
	}
}

// A job that is sent several times is queued only once. A job that already has a stored result is not graded again.
func TestIdempotentByKey(t *testing.T) {
	t.Parallel()
	o := Options{URL: natstest.Start(t).URL(), Patience: time.Minute}
	q := open(t, o)
	j := emptyJob(t, batch.Version())
	order, _ := orderFor(j)

	for range 3 {
		if err := q.send(t.Context(), order); err != nil {
			t.Fatal(err)
		}
	}
	if all, err := q.queuedSubjects(t.Context(), workSubjects+".*.*"); err != nil || len(all) != 1 {
		t.Fatalf("%v %v", all, err)
	}

	rec := []byte(nil)
	for range 2 {
		// No worker is running, so the sender can only return the result that is stored here.
		r := j.Abandon(i18n.Verbatim("a reason"), i18n.Text{})
		var parsed batch.Record
		if err := json.Unmarshal(r.Record, &parsed); err != nil {
			t.Fatal(err)
		}
		parsed.Verdict = verdict.Nothing
		r.Record = parsed.JSON()
		b, _ := json.Marshal(r)
		if err := q.put(t.Context(), q.results, j.Key, b, true); err != nil {
			t.Fatal(err)
		}

		got, err := send(t.Context(), o, j)
		if err != nil {
			t.Fatal(err)
		}
		if want := "a reason"; got.Reason.En != want {
			t.Fatalf("Reason = %q, want %q", got.Reason.En, want)
		}
		if rec != nil && !bytes.Equal(rec, got.JSON()) {
			t.Fatalf("the record changed (-want +got):\n%s", cmp.Diff(string(rec), string(got.JSON())))
		}
		rec = got.JSON()
	}
}

// If the NATS server has no room for a job, sending must fail. Otherwise the batch would wait forever for the job's
// result.
func TestFullStream(t *testing.T) {
	t.Parallel()
	q := open(t, Options{URL: natstest.Start(t).URL(), Patience: time.Second})
	c := q.work.CachedInfo().Config
	c.MaxBytes = 100
	if _, err := q.js.UpdateStream(t.Context(), c); err != nil {
		t.Fatal(err)
	}

	order, _ := orderFor(emptyJob(t, batch.Version()))
	if err := q.send(t.Context(), order); err == nil || !strings.Contains(err.Error(), "maximum bytes exceeded") {
		t.Errorf("%v", err)
	}
}

// A new worker exits if a running batch needs a different grader version. The error names both versions.
func TestOtherGraderIsRefused(t *testing.T) {
	t.Parallel()
	o := Options{URL: natstest.Start(t).URL(), Patience: time.Minute}
	j := emptyJob(t, "v0.0.0-other")
	var batches sync.WaitGroup
	t.Cleanup(batches.Wait)
	batches.Go(func() { send(t.Context(), o, j) })

	err := <-startWorker(t, newWorker(t, o))
	checkError(t, "the worker", err, otherGrader,
		"work for grader v0.0.0-other, go1.", "this worker is grader "+batch.Version())
}

// Jobs that an interrupted batch of an earlier release left behind don't stop a new worker. A running batch of that
// release does, and can read the worker's answer.
func TestJobsOfAnEarlierRelease(t *testing.T) {
	t.Parallel()
	o := Options{URL: natstest.Start(t).URL(), Patience: time.Minute}
	q := open(t, o)
	order, _ := orderFor(emptyJob(t, "v0.0.0-other"))
	if err := q.send(t.Context(), order); err != nil {
		t.Fatal(err)
	}

	w := newWorker(t, o)
	w.Idle = 2 * fetchTimeout
	if err := <-startWorker(t, w); err != nil {
		t.Fatalf("without a batch: %v", err)
	}

	ended := startWorker(t, newWorker(t, o))
	var answer *nats.Msg
	err := q.retry(t.Context(), func(ctx context.Context) (err error) {
		answer, err = q.nc.RequestWithContext(ctx, pingSubject, []byte("v0.0.0-other"))
		return err
	})
	if err != nil {
		t.Fatalf("got the error %v, want an answer to the ping", err)
	}
	var released struct{ ID, Grader, Go string }
	if err := json.Unmarshal(answer.Data, &released); err != nil {
		t.Fatalf("the answer is %q, want JSON: %v", answer.Data, err)
	}
	if released.ID == "" {
		t.Fatalf("the answer is %s, want an ID", answer.Data)
	}
	if released.Grader != batch.Version() {
		t.Fatalf("the answer has Grader = %q, want %q", released.Grader, batch.Version())
	}
	if err := <-ended; err == nil || !strings.Contains(err.Error(), "work for v0.0.0-other") {
		t.Errorf("with a batch: %v", err)
	}
}

// If all workers run a different grader version than the job needs, the job's sender reports these workers and gives
// up.
func TestOnlyOthersWork(t *testing.T) {
	t.Parallel()
	o := Options{URL: natstest.Start(t).URL(), Patience: time.Minute}
	startWorker(t, newWorker(t, o))

	// Let the worker grade a job first. A worker that never graded anything would exit when it sees a job for another
	// version.
	if rec, err := send(t.Context(), o, emptyJob(t, batch.Version())); err != nil || rec.Verdict != verdict.Nothing {
		t.Fatalf("%v %v", rec, err)
	}

	var seen Event
	o.Patience, o.Tell = 6*time.Second, func(e Event) {
		if e.Kind == Crew && e.Others > 0 {
			seen = e
		}
	}
	_, err := send(t.Context(), o, emptyJob(t, "v0.0.0-other"))
	if d := cmp.Diff(Event{Workers: 1, Others: 1}, Event{Workers: seen.Workers, Others: seen.Others}); d != "" {
		t.Errorf("the Crew event (-want +got):\n%s", d)
	}
	if !strings.Contains(seen.Other, batch.Version()) {
		t.Errorf("the Crew event has Other = %q, want %q in it", seen.Other, batch.Version())
	}
	checkError(t, "the batch", err, OnlyOthers, batch.Version())
}

// A job that kills one worker after another is abandoned. Its result is "not graded" instead of zero points, and the
// next batch tries the job again.
func TestJobThatKillsWorkersIsAbandoned(t *testing.T) {
	t.Parallel()
	o := Options{URL: natstest.Start(t).URL(), Patience: time.Minute}
	q := open(t, o)
	j := emptyJob(t, batch.Version())
	order, inputs := orderFor(j)
	for name, data := range inputs {
		if err := q.put(t.Context(), q.inputs, name, data, true); err != nil {
			t.Fatal(err)
		}
	}
	if err := q.send(t.Context(), order); err != nil {
		t.Fatal(err)
	}

	w := newWorker(t, o)
	w.AckWait = time.Second
	k := &workerState{client: q, w: w, grader: graderID(batch.Version(), w.GoRelease)}
	cons, err := k.subscribe(t.Context())
	if err != nil {
		t.Fatal(err)
	}

	// Imitate workers that take the job and then die.
	for try := 1; try <= maxTries; try++ {
		m, err := cons.Next(jetstream.FetchMaxWait(20 * time.Second))
		if err != nil {
			t.Fatal(err)
		}
		if meta, err := m.Metadata(); err != nil || int(meta.NumDelivered) != try {
			t.Fatalf("%+v %v", meta, err)
		}
	}

	startWorker(t, w)
	rec, err := send(t.Context(), o, j)
	if err != nil {
		t.Fatal(err)
	}
	if rec.Verdict != verdict.Ungraded || !strings.Contains(rec.Reason.En, "5 workers were lost") {
		t.Errorf("%s: %s", rec.Verdict, rec.Reason)
	}

	rec, err = send(t.Context(), o, j)
	if err != nil || rec.Verdict != verdict.Nothing {
		t.Errorf("again: %v %v", rec, err)
	}
}

// Grading succeeds despite an unreadable result, an unreadable work order, and a missing submission.
func TestGradingRecoversFromDamagedData(t *testing.T) {
	t.Parallel()
	damaged := make(chan Event, 100)
	o := Options{URL: natstest.Start(t).URL(), Patience: time.Minute, Tell: func(e Event) {
		if e.Kind == Damaged {
			damaged <- e
		}
	}}
	q := open(t, o)
	j := emptyJob(t, batch.Version())

	if err := q.put(t.Context(), q.results, j.Key, []byte(`{"record":"bm8="}`), true); err != nil {
		t.Fatal(err)
	}
	order, _ := orderFor(j)
	subject := workSubjects + "." + graderID(j.Spec.Grader, j.Spec.Go) + "."
	if _, err := q.js.Publish(t.Context(), subject+strings.Repeat("0", 64), []byte("{")); err != nil {
		t.Fatal(err)
	}
	if err := q.send(t.Context(), order); err != nil { // without its submission
		t.Fatal(err)
	}

	startWorker(t, newWorker(t, o))
	if rec, err := send(t.Context(), o, j); err != nil || rec.Verdict != verdict.Nothing {
		t.Errorf("%v %v", rec, err)
	}
	<-damaged
	<-damaged
}

// If another client deletes an object during its download, client.get must report the object as missing instead of
// hanging.
func TestRemovedWhileRead(t *testing.T) {
	t.Parallel()
	q := open(t, Options{URL: natstest.Start(t).URL(), Patience: objectTimeout})
	if err := q.put(t.Context(), q.results, "gone", []byte("whole"), true); err != nil {
		t.Fatal(err)
	}

	// Delete the object's data but not its metadata, so that the download blocks. Finish the deletion a second later.
	parts, err := q.js.Stream(t.Context(), "OBJ_"+resultBucket)
	if err != nil {
		t.Fatal(err)
	}
	if err := parts.Purge(t.Context(), jetstream.WithPurgeSubject("$O."+resultBucket+".C.>")); err != nil {
		t.Fatal(err)
	}
	removed := make(chan error, 1)
	time.AfterFunc(time.Second, func() { removed <- q.remove(t.Context(), q.results, "gone") })

	if data, err := q.get(t.Context(), q.results, "gone"); data != nil || err != nil {
		t.Errorf("%q %v", data, err)
	}
	if err := <-removed; err != nil {
		t.Error(err)
	}
}

// Connecting to an unusable server gives an error of the right Kind. No error or event reveals the password.
func TestUnusableServers(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	secret := "s3cret"
	protected := natstest.Start(t, "--user", "ann", "--pass", secret)
	plain := natstest.New(t)
	if err := plain.Start(); err != nil {
		t.Fatal(err)
	}
	nobody := natstest.New(t)

	other := natstest.Start(t)
	q := open(t, Options{URL: other.URL(), Patience: time.Minute})
	if err := q.js.DeleteStream(t.Context(), workStream); err != nil {
		t.Fatal(err)
	}
	if _, err := q.js.CreateStream(t.Context(), jetstream.StreamConfig{Name: workStream, Subjects: []string{workSubjects + ".>"}}); err != nil {
		t.Fatal(err)
	}

	at := func(user string, s *natstest.Server) string { return strings.Replace(s.URL(), "//", "//"+user, 1) }
	for _, c := range []struct {
		name     string
		o        Options
		kind     Kind
		contains string
	}{
		{"wrong password", Options{URL: at("ann:wr0ng@", protected)}, denied, "Authorization Violation"},
		{"no password", Options{URL: protected.URL()}, denied, "Authorization Violation"},
		{"no JetStream", Options{URL: plain.URL()}, noJetStream, "nats-server -js"},
		{"nobody there", Options{URL: at("ann:s3cret@", nobody), Patience: time.Second}, Unreachable, "did not answer for 1s"},
		{"another stream", Options{URL: other.URL()}, wrongSettings, workStream},
		{"no such credentials", Options{URL: protected.URL(), Creds: filepath.Join(dir, "ann.creds")}, denied, "ann.creds"},
		{"no address", Options{URL: "127.0.0.1:4222"}, badAddress, "nats://HOST:PORT"},
		{"http", Options{URL: "http://ann:s3cret@host"}, badAddress, "nats://HOST:PORT"},
		{"a password with a #", Options{URL: "nats://ann:s3cret#x@host"}, badAddress, "nats://HOST:PORT"},
		{"a number and a #", Options{URL: "nats://ann:12#s3cret@host"}, badAddress, "Percent-encode"},
		{"a password with a /", Options{URL: "nats://ann:s3cret/x@host"}, badAddress, "%2F for /"},
		{"a password with a comma", Options{URL: "nats://ann:s3cret,x@host"}, badAddress, "%2C for a comma"},
		{"a password with a %", Options{URL: "nats://ann:s3cret%x@host"}, badAddress, "%25 for %"},
		{"no authority", Options{URL: protected.URL(), CA: "doc.go"}, denied, "--queue-ca: expected"},
		{"no credentials", Options{URL: protected.URL(), Creds: dir}, denied, "--queue-creds: expected"},
		{"no certificate", Options{URL: protected.URL(), Cert: "doc.go", Key: "doc.go"}, denied, "--queue-key: expected"},
		{"a port that is none", Options{URL: "nats://ann:s3cret@host:port"}, badAddress, "nats://HOST:PORT"},
	} {
		var told []string
		c.o.Tell = func(e Event) { told = append(told, fmt.Sprint(e)) }
		if c.o.Patience == 0 {
			c.o.Patience = time.Minute
		}
		_, err := connect(t.Context(), c.o)
		checkError(t, c.name, err, c.kind, c.contains)

		all := fmt.Sprint(err) + strings.Join(told, "")
		for _, credential := range []string{secret, "wr0ng", "ann:"} {
			if strings.Contains(all, credential) {
				t.Errorf("%s: want no %q in the error and the events: %s", c.name, credential, all)
			}
		}
	}

	open(t, Options{URL: at("ann:"+secret+"@", protected)})
	if shown, err := Address("nats://ann:s3cret@a:1, tls://t0ken@b:2"); err != nil || shown != "nats://a:1,tls://b:2" {
		t.Errorf("%q %v", shown, err)
	}
}

// Neither the grade command nor raftlab's go.mod may depend on the NATS server.
func TestServerIsNotLinked(t *testing.T) {
	testkit.DependOn(t, "cmd", "grader", "internal", "labs", "raft")
	cmd := exec.Command("go", "list", "-deps", "./cmd/grade")
	cmd.Dir = "../../.."
	out, err := cmd.Output()
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Contains(out, []byte("github.com/nats-io/nats.go/jetstream\n")) {
		t.Error("the list lacks the client")
	}

	mod, err := os.ReadFile("../../../go.mod")
	if err != nil {
		t.Fatal(err)
	}
	if bytes.Contains(out, []byte("nats-server")) || bytes.Contains(mod, []byte("nats-server")) {
		t.Error("nats-server is part of the command")
	}
}

func FuzzReadOrder(f *testing.F) {
	spec := batch.Spec{Grader: "v1", Go: "go1.26.1", Lab: "raft", Seed: 1, Limits: batch.DefaultLimits()}
	o, _ := orderFor(&batch.Job{Key: spec.Key("x"), Submission: "x", Spec: spec})
	b, err := json.Marshal(o)
	if err != nil {
		f.Fatal(err)
	}
	f.Add(b)

	f.Fuzz(func(t *testing.T, b []byte) {
		if o, err := readOrder(b); err == nil && o.Key != o.Spec.Key(o.Submission) {
			t.Fatal("an order with another key was taken")
		}
	})
}

package queue

import (
	"context"
	"encoding/json"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/raftlab/raftlab/grader/batch"
	"github.com/raftlab/raftlab/grader/i18n"
)

// Worker is a queue worker: it takes jobs from the queue, grades their submissions, and stores the results.
type Worker struct {
	Options
	Command   []string // the command line that grades one job, by calling batch.Serve
	GoCache   string   // a build cache with the compiled standard library; "" means Go's default cache
	GoRelease string   // the installed Go release, as returned by batch.Prepare
	Slots     int      // the number of jobs to grade in parallel
	// AckWait is how long a worker may be silent before the NATS server gives the worker's job to another worker. 0
	// means DefaultAckWait. All workers of a queue should use the same value.
	AckWait time.Duration
	// Idle is how long to wait for work before the worker ends. 0 means forever.
	Idle time.Duration
}

// DefaultAckWait is the default for Worker.AckWait. A busy worker reports that it is alive three times per AckWait.
const DefaultAckWait = 30 * time.Second

// MaxTries is how often a job is tried before it is abandoned. Restarting the NATS server or stopping a worker also
// uses up a try, so an abandoned job doesn't prove that the submission is at fault.
const MaxTries = 5

// workerState is the state of one call of Worker.Work.
type workerState struct {
	*client
	w        *Worker
	id       string
	grader   string // a hash of this worker's raftlab version and Go release
	consumer jetstream.Consumer

	busy     atomic.Int32 // the number of jobs in progress
	sick     atomic.Int32 // the number of slots that wait in awaitRecovery
	gradings atomic.Int64 // the number of jobs that this worker graded
	lastWork atomic.Int64 // when the worker started or last finished a job, in Unix nanoseconds
}

// Work grades jobs until ctx ends, or until the worker has had no job for the duration w.Idle. When ctx ends,
// unfinished jobs go to another worker immediately.
func (w *Worker) Work(ctx context.Context) error {
	q, err := connect(ctx, w.Options)
	if err != nil {
		return err
	}
	defer q.nc.Close()

	if w.AckWait <= 0 {
		w.AckWait = DefaultAckWait
	}
	k := &workerState{client: q, w: w, id: nats.NewInbox(), grader: graderID(batch.Version(), w.GoRelease)}
	k.lastWork.Store(time.Now().UnixNano())
	err = q.retry(ctx, func(ctx context.Context) (err error) {
		k.consumer, err = k.subscribe(ctx)
		return err
	})
	if err != nil {
		return err
	}

	hello, err := json.Marshal(workerInfo{ID: k.id, Grader: batch.Version(), Go: w.GoRelease})
	if err != nil {
		return err
	}
	answer := func(m *nats.Msg) {
		// Stay silent if no slot can grade, so that a batch without other workers ends instead of waiting forever.
		if int(k.sick.Load()) < max(1, w.Slots) {
			m.Respond(hello)
		}
	}
	if _, err := q.nc.Subscribe(pingSubject, answer); err != nil {
		return err
	}

	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	var wg sync.WaitGroup
	for range max(1, w.Slots) {
		wg.Go(func() {
			if err := k.runSlot(ctx); err != nil {
				cancel(err)
			}
		})
	}
	wg.Wait()

	if err := context.Cause(ctx); !errors.Is(err, errIdle) {
		return err
	}
	return nil
}

// subscribe creates the JetStream consumer from which the jobs are fetched. All workers with the same raftlab version
// and Go release share that consumer.
func (k *workerState) subscribe(ctx context.Context) (jetstream.Consumer, error) {
	return k.js.CreateOrUpdateConsumer(ctx, workStream, jetstream.ConsumerConfig{
		Durable: "grader-" + k.grader, Description: graderName(batch.Version(), k.w.GoRelease),
		FilterSubject: workSubjects + "." + k.grader + ".*", AckPolicy: jetstream.AckExplicitPolicy, AckWait: k.w.AckWait,
		// Let the server redeliver without a limit. If it gave up, the message would silently stay in the stream.
		// Instead, a worker gives up after MaxTries and stores a result that says so.
		MaxDeliver: -1, MaxAckPending: -1, InactiveThreshold: retention,
	})
}

var errIdle = errors.New("no work for as long as was asked for")

// fetchTimeout is how long a worker's goroutine waits for a job before checking whether the worker should exit.
const fetchTimeout = 2 * time.Second

// runSlot grades one job after another. Worker.Slots goroutines run this loop in parallel.
func (k *workerState) runSlot(ctx context.Context) error {
	failures := 0
	for ctx.Err() == nil {
		m, err := k.nextMessage(ctx)
		if err != nil {
			return err
		}
		if m == nil {
			if err := k.checkIdle(ctx); err != nil {
				return err
			}
			continue
		}

		k.busy.Add(1)
		ok, err := k.handle(ctx, m)
		k.busy.Add(-1)
		k.lastWork.Store(time.Now().UnixNano())
		if err != nil {
			return err
		}

		// If this machine keeps failing, back off and leave the jobs to other workers.
		failures++
		if ok {
			failures = 0
			continue
		}
		sleep(ctx, min(time.Duration(failures)*2*time.Second, time.Minute))
		if err := k.awaitRecovery(ctx); err != nil {
			return err
		}
	}
	return context.Cause(ctx)
}

// recoveryInterval is how often a worker that can't grade checks its machine again.
const recoveryInterval = 5 * time.Second

// awaitRecovery waits until this machine passes the check that a worker starts with. A worker that can't run the go
// command would otherwise take the job that it just returned, and use up all its tries.
func (k *workerState) awaitRecovery(ctx context.Context) error {
	k.sick.Add(1)
	defer k.sick.Add(-1)
	for ctx.Err() == nil {
		if _, err := batch.Prepare(ctx, k.w.Command, k.w.GoCache, true); err == nil {
			return nil
		}
		if err := k.checkIdle(ctx); err != nil {
			return err
		}
		sleep(ctx, recoveryInterval)
	}
	return context.Cause(ctx)
}

func sleep(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}

// nextMessage waits up to fetchTimeout for a job's message. It returns nil if there is none.
func (k *workerState) nextMessage(ctx context.Context) (jetstream.Msg, error) {
	var m jetstream.Msg
	err := k.retryWithTimeout(ctx, fetchTimeout+requestTimeout, func(ctx context.Context) error {
		fetched, err := k.consumer.Fetch(1, jetstream.FetchMaxWait(fetchTimeout))
		if err == nil {
			for m = range fetched.Messages() {
			}
			err = fetched.Error()
		}

		// A fetch also comes back empty while the connection is down. That must not be mistaken for an empty queue.
		noWork := err == nil && k.nc.IsConnected()
		if m != nil || noWork {
			return nil
		}
		if err == nil {
			return nats.ErrDisconnected
		}
		if _, subscribeErr := k.subscribe(ctx); subscribeErr == nil && !errors.Is(err, nats.ErrTimeout) {
			// The server may have lost the consumer, which k.subscribe just recreated. Return a temporary error, so
			// that the fetch is retried.
			return nats.ErrTimeout
		}
		return err
	})
	return m, err
}

// checkIdle is called when a fetch finds no job. It ends the worker, by returning an error, in two cases:
//
//   - The worker was idle for longer than Worker.Idle.
//   - The worker never graded anything, and all queued jobs need another version of raftlab or Go.
func (k *workerState) checkIdle(ctx context.Context) error {
	if k.busy.Load() > 0 {
		return nil
	}
	if k.w.Idle > 0 && time.Since(time.Unix(0, k.lastWork.Load())) > k.w.Idle {
		return errIdle
	}

	if k.gradings.Load() > 0 {
		return nil
	}
	waiting, err := k.queuedSubjects(ctx, workSubjects+".*.*")
	if err != nil {
		return err
	}
	for subject := range waiting {
		// A job's subject is raftlab.work.GRADER.KEY. If GRADER equals k.grader, this worker can grade the job, so
		// keep running.
		if len(subject) > len(workSubjects)+len(k.grader) && subject[len(workSubjects)+1:][:len(k.grader)] == k.grader {
			return nil
		}
	}

	// Any queued jobs need a different version. Read one of them to name that version in the error.
	for subject := range waiting {
		var m *jetstream.RawStreamMsg
		err := k.retry(ctx, func(ctx context.Context) (err error) {
			m, err = k.work.GetLastMsgForSubject(ctx, subject)
			if errors.Is(err, jetstream.ErrMsgNotFound) {
				m, err = nil, nil // another worker just finished the job
			}
			return err
		})
		if err != nil {
			return err
		}
		if m == nil {
			continue
		}
		if order, err := readOrder(m.Data); err == nil {
			return &Error{
				Kind: OtherGrader, Server: k.server,
				Ours: graderName(batch.Version(), k.w.GoRelease), Theirs: graderName(order.Spec.Grader, order.Spec.Go),
			}
		}
	}
	return nil
}

// handle grades the job in a message. ok is false if the grading failed because of this machine.
func (k *workerState) handle(ctx context.Context, m jetstream.Msg) (ok bool, err error) {
	meta, err := m.Metadata()
	if err != nil {
		return true, m.Term()
	}
	order, err := readOrder(m.Data())
	if err != nil {
		k.notify(Event{Kind: Damaged, Err: err})
		return true, k.ack(ctx, m) // the sender will resend the job
	}

	alive, stop := context.WithCancel(ctx)
	defer stop()
	go k.keepAlive(alive, m)

	// An earlier worker may have stored the result without acknowledging the message.
	stored, err := k.getResult(ctx, order.Key)
	if err != nil {
		return false, err
	}
	if stored != nil {
		return true, k.finish(ctx, m, order, nil)
	}

	tries := int(meta.NumDelivered)
	k.notify(Event{Kind: Took, Key: order.Key, Tries: tries})
	j := &batch.Job{Key: order.Key, Submission: order.Submission, Spec: order.Spec}
	if tries > MaxTries {
		r := j.Abandon(
			i18n.Sprintf("%d workers were lost while grading it", "有 %d 个工作进程在评分时丢失", tries-1),
			i18n.New("This submission may crash machines: grade it alone, on a machine that you can afford to lose.",
				"这份提交可能会使机器崩溃：请在一台可以损失的机器上单独评分。"))
		return true, k.finish(ctx, m, order, r)
	}

	j, err = k.loadJob(ctx, order)
	if err != nil {
		return false, err
	}
	if j == nil {
		// An input of the job is missing. Drop the job, so that the sender resends it with its inputs.
		return true, k.ack(ctx, m)
	}

	j.CacheDir = k.w.GoCache
	r, err := batch.Attempt(ctx, k.w.Command, j)
	if err != nil {
		// Hand the job to another worker now. If the Nak is lost, the server does so after AckWait.
		m.Nak()
		k.nc.FlushTimeout(time.Second)
		return false, err
	}
	rec, err := r.Check(order.Key)
	if err != nil {
		return false, err
	}

	k.gradings.Add(1)
	// If it is unclear which code in the submission to grade (Unrecognized), any other machine would fail too, so
	// don't retry.
	settled := rec.Verdict.Final() || rec.Unrecognized
	if !settled && tries < MaxTries {
		// This machine failed, not the submission. Another machine may succeed.
		k.notify(Event{Kind: Finished, Key: order.Key, Verdict: string(rec.Verdict), Err: errors.New(rec.Reason.En)})
		return false, k.retry(ctx, func(context.Context) error { return m.NakWithDelay(2 * time.Second) })
	}
	k.notify(Event{Kind: Finished, Key: order.Key, Verdict: string(rec.Verdict)})
	return settled, k.finish(ctx, m, order, r)
}

// keepAlive periodically tells the server that the job in m is still being graded, until ctx ends.
func (k *workerState) keepAlive(ctx context.Context, m jetstream.Msg) {
	ticker := time.NewTicker(k.w.AckWait / 3)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
			m.InProgress() // errors are ignored, because the next tick tries again
		}
	}
}

// finish stores the result r unless it is nil, announces that the job is done, and removes the job from the queue.
func (k *workerState) finish(ctx context.Context, m jetstream.Msg, order *workOrder, r *batch.Reply) error {
	if r != nil {
		rec, err := r.Check(order.Key)
		if err != nil {
			return err
		}
		b, err := json.Marshal(r)
		if err != nil {
			return err
		}
		if err := k.put(ctx, k.results, resultName(rec), b, false); err != nil {
			return err
		}
	}

	// If this announcement is lost, the sender's periodic check finds the result.
	k.nc.Publish(doneSubjects+"."+k.grader, []byte(order.Key))
	return k.ack(ctx, m)
}

// ack removes a message from the stream. A failure to reach the server is not an error: the message is then
// redelivered, and the next worker finds the stored result.
func (k *workerState) ack(ctx context.Context, m jetstream.Msg) error {
	for range 3 {
		ackCtx, cancel := context.WithTimeout(ctx, requestTimeout)
		err := m.DoubleAck(ackCtx)
		cancel()
		if err == nil || errors.Is(err, jetstream.ErrMsgAlreadyAckd) {
			break
		}
	}
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return nil
}

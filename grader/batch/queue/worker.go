package queue

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/raftlab/raftlab/grader/batch"
	"github.com/raftlab/raftlab/internal/i18n"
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

// maxTries is how often a job is tried before it is abandoned. Restarting the NATS server or stopping a worker also
// uses up a try, so an abandoned job doesn't prove that the submission is at fault.
const maxTries = 5

// workerState is the state of one call of Worker.Work.
type workerState struct {
	*client
	w        *Worker
	info     workerInfo // identifies this worker in its messages
	grader   string     // a hash of this worker's raftlab version and Go release
	consumer jetstream.Consumer
	stop     context.CancelCauseFunc // ends all slots

	health     health
	backoff    backoff
	otherBatch atomic.Pointer[string] // the content of a new ping from a batch of another version, or nil

	busy     atomic.Int32 // the number of jobs in progress
	gradings atomic.Int64 // the number of jobs that this worker graded
	lastWork atomic.Int64 // when the worker started or last finished a job, in Unix nanoseconds
}

// Work grades jobs until ctx ends, or until the worker has had no job for the duration w.Idle. When ctx ends,
// unfinished jobs go to another worker immediately. If the worker is idle because it fails its self-test, Work returns
// the cause.
func (w *Worker) Work(ctx context.Context) error {
	q, err := connect(ctx, w.Options)
	if err != nil {
		return err
	}
	defer q.nc.Close()

	if w.AckWait <= 0 {
		w.AckWait = DefaultAckWait
	}
	k := &workerState{client: q, w: w, grader: graderID(batch.Version(), w.GoRelease)}
	k.health.timeLimit = selfTestTimeLimit
	k.info = workerInfo{ID: nats.NewInbox(), Grader: batch.Version(), Go: w.GoRelease}
	k.info.Machine, _ = os.Hostname() // the name is only for messages
	q.onFull = k.reportFailure
	k.lastWork.Store(time.Now().UnixNano())
	err = q.retry(ctx, func(ctx context.Context) (err error) {
		k.consumer, err = k.subscribe(ctx)
		return err
	})
	if err != nil {
		return err
	}

	if _, err := q.nc.Subscribe(pingSubject, k.answerPing); err != nil {
		return err
	}

	ctx, k.stop = context.WithCancelCause(ctx)
	defer k.stop(nil)
	var wg sync.WaitGroup
	for range max(1, w.Slots) {
		wg.Go(func() {
			if err := k.runSlot(ctx); err != nil {
				k.stop(err)
			}
		})
	}
	wg.Wait()

	err = context.Cause(ctx)
	if errors.Is(err, errIdle) {
		return nil
	}
	if _, ok := errors.AsType[*Error](err); ok {
		k.reportFailure(err) // otherwise, the batch would see only that a worker is gone
	}
	return err
}

// name returns this worker's version as it appears in messages and pings.
func (k *workerState) name() string { return graderName(batch.Version(), k.w.GoRelease) }

// answerPing tells a batch that this worker is alive, and whether it can grade. A ping contains the version that the
// batch needs.
func (k *workerState) answerPing(m *nats.Msg) {
	if needed := string(m.Data); needed != k.name() {
		k.otherBatch.Store(&needed)
	}

	if b, err := json.Marshal(k.status()); err == nil {
		m.Respond(b) // errors are ignored, because the ping repeats
	}
}

// status identifies this worker, and tells why it fails its self-test, if it does.
func (k *workerState) status() workerInfo {
	info := k.info
	if cause := k.health.sickness.Load(); cause != nil {
		info.Sick = true
		info.Problem = *cause
	}
	return info
}

// reportFailure tells the running batches why this machine could not finish a job. The report only serves the
// instructor, so it may get lost.
func (k *workerState) reportFailure(cause error) {
	info := k.status()
	if !info.Sick {
		info.Problem = i18n.Message(cause)
	}
	if b, err := json.Marshal(info); err == nil {
		k.nc.Publish(failSubjects+"."+k.grader, b)
		k.nc.FlushTimeout(time.Second)
	}
}

// consumerName returns the name of the consumer that k.subscribe creates.
func (k *workerState) consumerName() string { return "grader-" + k.grader }

// subscribe creates the JetStream consumer from which the jobs are fetched. All workers with the same raftlab version
// and Go release share that consumer.
func (k *workerState) subscribe(ctx context.Context) (jetstream.Consumer, error) {
	return k.js.CreateOrUpdateConsumer(ctx, workStream, jetstream.ConsumerConfig{
		Durable: k.consumerName(), Description: k.name(),
		FilterSubject: workSubjects + "." + k.grader + ".*", AckPolicy: jetstream.AckExplicitPolicy, AckWait: k.w.AckWait,
		// Let the server redeliver without a limit. If it gave up, the message would silently stay in the stream.
		// Instead, a worker gives up after maxTries and stores a result that says so.
		MaxDeliver: -1, MaxAckPending: -1, InactiveThreshold: retention,
	})
}

var errIdle = errors.New("no work for as long as was asked for")

// fetchTimeout is how long a worker's goroutine waits for a job before checking whether the worker should exit.
const fetchTimeout = 2 * time.Second

// returnDelay is how long the server holds back a job that a worker has returned. It exceeds fetchTimeout, so that the
// job doesn't go to a slot of the same worker that was already waiting.
const returnDelay = fetchTimeout + time.Second

// runSlot grades one job after another. Worker.Slots goroutines run this loop in parallel.
func (k *workerState) runSlot(ctx context.Context) error {
	for k.awaitTurn(ctx) {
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

		if ok {
			k.backoff.reset()
			continue
		}

		// This machine failed. Even if it passes the self-test, it may be too small for the job, so back off and give
		// other workers a chance to take it.
		k.backoff.extend()
		k.checkHealth(ctx, time.Now())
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

		if m != nil {
			return nil
		}
		if err == nil {
			err = k.checkEmptyFetch(ctx)
		}
		if err == nil {
			return nil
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

// checkEmptyFetch returns an error if a fetch came back empty for another reason than an empty queue. A fetch also gets
// no answer while the connection is down, if the user lacks the permission, and if a server older than 2.10.26 has lost
// the consumer.
func (k *workerState) checkEmptyFetch(ctx context.Context) error {
	if !k.nc.IsConnected() {
		return nats.ErrDisconnected
	}
	if refused := k.denied.Load(); refused != nil && errors.Is(*refused, nats.ErrPermissionViolation) {
		return *refused
	}
	_, err := k.js.Consumer(ctx, workStream, k.consumerName())
	return err
}

// checkIdle is called when a fetch finds no job. It ends the worker, by returning an error, in two cases:
//
//   - The worker was idle for longer than Worker.Idle.
//   - The worker never graded anything and has no jobs, while a running batch needs another version of raftlab or Go.
//     Jobs that an interrupted batch left in the queue don't count, because they may stay there for weeks.
func (k *workerState) checkIdle(ctx context.Context) error {
	if k.busy.Load() > 0 {
		return nil
	}
	if k.w.Idle > 0 && time.Since(time.Unix(0, k.lastWork.Load())) > k.w.Idle {
		return errIdle
	}

	needed := k.otherBatch.Swap(nil)
	if needed == nil || k.gradings.Load() > 0 {
		return nil
	}
	waiting, err := k.queuedSubjects(ctx, workSubjects+"."+k.grader+".*")
	if err != nil || len(waiting) > 0 {
		return err
	}
	return &Error{Kind: otherGrader, server: k.server, ours: k.name(), theirs: *needed}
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
	if tries > maxTries {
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
	if !settled {
		k.reportFailure(textError(rec.Reason))
	}
	if !settled && tries < maxTries {
		// This machine failed, not the submission. Another machine may succeed.
		k.notify(Event{Kind: Finished, Key: order.Key, Verdict: string(rec.Verdict), Err: textError(rec.Reason)})
		return false, k.retry(ctx, func(context.Context) error { return m.NakWithDelay(returnDelay) })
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
		if err := k.removeIfErased(ctx, rec); err != nil {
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

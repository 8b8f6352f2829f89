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

// Worker grades the work in a queue.
type Worker struct {
	Options
	Command   []string // the program, with arguments, whose process calls batch.Serve
	GoCache   string   // contains the compiled standard library; "" means Go's own build cache
	GoRelease string   // from batch.Prepare
	Slots     int      // gradings in parallel
	// AckWait is how long a worker may be silent before its grading goes to another one. 0
	// means DefaultAckWait. All workers of a queue should use the same value.
	AckWait time.Duration
	// Idle is how long to wait for work before the worker ends. 0 means forever.
	Idle time.Duration
}

// DefaultAckWait is three times the interval in which a worker reports that it is alive.
const DefaultAckWait = 30 * time.Second

// MaxTries is how many workers may be lost over one grading before it is abandoned. A restart
// of the server or a stopped worker counts too, so this says nothing about the submission.
const MaxTries = 5

// workerState is one call of Work.
type workerState struct {
	*client
	w        *Worker
	id       string
	grader   string // graderID of this worker
	consumer jetstream.Consumer

	busy     atomic.Int32 // slots that are handling a message
	gradings atomic.Int64 // gradings
	lastWork atomic.Int64 // when there was work, in ns
}

// Work grades until ctx ends, or until there has been no work for Idle. When ctx ends,
// unfinished work goes to another worker immediately.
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
	hello, err := json.Marshal(workerInfo{k.id, batch.Version(), w.GoRelease})
	if err != nil {
		return err
	}
	if _, err := q.nc.Subscribe(pingSubject, func(m *nats.Msg) { m.Respond(hello) }); err != nil {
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

// subscribe creates the consumer that all workers of one version share.
func (k *workerState) subscribe(ctx context.Context) (jetstream.Consumer, error) {
	return k.js.CreateOrUpdateConsumer(ctx, workStream, jetstream.ConsumerConfig{
		Durable: "grader-" + k.grader, Description: graderName(batch.Version(), k.w.GoRelease),
		FilterSubject: workSubjects + "." + k.grader + ".*", AckPolicy: jetstream.AckExplicitPolicy, AckWait: k.w.AckWait,
		// The server delivers without a limit. If it gave up, the message would silently stay
		// in the stream. Instead, a worker gives up and stores a result.
		MaxDeliver: -1, MaxAckPending: -1, InactiveThreshold: retention,
	})
}

var errIdle = errors.New("no work for as long as was asked for")

// fetchTimeout is how long a slot waits for work before it checks other things.
const fetchTimeout = 2 * time.Second

// runSlot does one grading after another.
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
		// If this machine keeps failing, leave the work to others.
		failures++
		if ok {
			failures = 0
		} else {
			sleep(ctx, min(time.Duration(failures)*2*time.Second, time.Minute))
		}
	}
	return context.Cause(ctx)
}

func sleep(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}

// nextMessage waits for a message for a while. It returns nil if there is none.
func (k *workerState) nextMessage(ctx context.Context) (jetstream.Msg, error) {
	var m jetstream.Msg
	err := k.retryWithTimeout(ctx, fetchTimeout+requestTimeout, func(ctx context.Context) error {
		fetched, err := k.consumer.Fetch(1, jetstream.FetchMaxWait(fetchTimeout))
		if err == nil {
			for m = range fetched.Messages() {
			}
			err = fetched.Error()
		}
		noWork := err == nil && k.nc.IsConnected() // without a connection, silence says nothing
		if m != nil || noWork {
			return nil
		}
		if err == nil {
			return nats.ErrDisconnected
		}
		if _, subscribeErr := k.subscribe(ctx); subscribeErr == nil && !errors.Is(err, nats.ErrTimeout) {
			return nats.ErrTimeout // the server had lost the consumer
		}
		return err
	})
	return m, err
}

// checkIdle runs when a slot has no work. It ends the worker if there has been none for a long
// time, or if there is only work for another version.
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
		if len(subject) > len(workSubjects)+len(k.grader) && subject[len(workSubjects)+1:][:len(k.grader)] == k.grader {
			return nil
		}
	}
	for subject := range waiting {
		var m *jetstream.RawStreamMsg
		err := k.retry(ctx, func(ctx context.Context) (err error) {
			m, err = k.work.GetLastMsgForSubject(ctx, subject)
			if errors.Is(err, jetstream.ErrMsgNotFound) {
				m, err = nil, nil // another has just done it
			}
			return err
		})
		if err != nil {
			return err
		}
		if m == nil {
			continue
		}
		if o, err := readOrder(m.Data); err == nil {
			return &Error{Kind: OtherGrader, Server: k.server, Ours: graderName(batch.Version(), k.w.GoRelease), Theirs: graderName(o.Spec.Grader, o.Spec.Go)}
		}
	}
	return nil
}

// handle does the work in a message. ok is false if this machine failed.
func (k *workerState) handle(ctx context.Context, m jetstream.Msg) (ok bool, err error) {
	meta, err := m.Metadata()
	if err != nil {
		return true, m.Term()
	}
	o, err := readOrder(m.Data())
	if err != nil {
		k.notify(Event{Kind: Damaged, Err: err})
		return true, k.ack(ctx, m) // the batch sends it again
	}
	alive, stop := context.WithCancel(ctx)
	defer stop()
	go k.keepAlive(alive, m)

	_, rec, err := k.getResult(ctx, o.Key)
	if err != nil {
		return false, err
	}
	if rec != nil && rec.Verdict.Final() {
		return true, k.finish(ctx, m, o, nil)
	}
	tries := int(meta.NumDelivered)
	k.notify(Event{Kind: Took, Key: o.Key, Tries: tries})
	j := &batch.Job{Key: o.Key, Submission: o.Submission, Spec: o.Spec}
	if tries > MaxTries {
		r := j.Abandon(
			i18n.Sprintf("%d workers were lost while they graded it", "有 %d 个工作进程在评分时丢失", tries-1),
			i18n.New("This submission may crash machines: grade it alone, on a machine that you can afford to lose.",
				"这份提交可能会使机器崩溃：请在一台可以损失的机器上单独评分。"))
		return true, k.finish(ctx, m, o, r)
	}
	j, err = k.loadJob(ctx, o)
	if err != nil {
		return false, err
	}
	if j == nil { // the queue has lost the submission: the batch sends it again
		return true, k.ack(ctx, m)
	}
	j.CacheDir = k.w.GoCache
	r, err := batch.Attempt(ctx, k.w.Command, j)
	if err != nil {
		m.Nak() // at once; if it is lost, the silence says the same
		k.nc.FlushTimeout(time.Second)
		return false, err
	}
	rec, err = r.Check(o.Key)
	if err != nil {
		return false, err
	}
	k.gradings.Add(1)
	settled := rec.Verdict.Final() || rec.Unrecognized
	if !settled && tries < MaxTries {
		// This machine failed, not the submission. Another one may succeed.
		k.notify(Event{Kind: Finished, Key: o.Key, Verdict: string(rec.Verdict), Err: errors.New(rec.Reason.En)})
		return false, k.retry(ctx, func(context.Context) error { return m.NakWithDelay(2 * time.Second) })
	}
	k.notify(Event{Kind: Finished, Key: o.Key, Verdict: string(rec.Verdict)})
	return settled, k.finish(ctx, m, o, r)
}

// keepAlive tells the server that a grading is still running.
func (k *workerState) keepAlive(ctx context.Context, m jetstream.Msg) {
	ticker := time.NewTicker(k.w.AckWait / 3)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
			m.InProgress() // one that is lost is followed by another
		}
	}
}

// finish stores a result, if there is one, announces it and removes the message.
func (k *workerState) finish(ctx context.Context, m jetstream.Msg, o *workOrder, r *batch.Reply) error {
	if r != nil {
		b, err := json.Marshal(r)
		if err != nil {
			return err
		}
		if err := k.put(ctx, k.results, o.Key, b, false); err != nil {
			return err
		}
	}
	k.nc.Publish(doneSubjects+"."+k.grader, []byte(o.Key)) // one that is lost is looked for
	return k.ack(ctx, m)
}

// ack removes a message from the stream. If the server can't be reached, the message comes
// again, and the next worker finds the result.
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

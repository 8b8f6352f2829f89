package queue

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/nats-io/nats.go"

	"github.com/raftlab/raftlab/grader/batch"
	"github.com/raftlab/raftlab/internal/i18n"
)

// Sender is a batch.Executor that hands a batch's grading jobs to queue workers, and collects their results.
type Sender struct{ Options }

const (
	// pingInterval is how often a sender asks which workers are alive.
	pingInterval = 2 * time.Second
	// reconcileInterval is how often a sender checks for lost jobs and for results that it missed.
	reconcileInterval = 5 * time.Second
	// maxUnreadable is how often a job's result may be unreadable before the sender gives up on the job.
	maxUnreadable = 3
)

// senderState is the state of one call of Sender.Grade.
type senderState struct {
	*client
	pending map[string]*workOrder // the keys of the jobs without a result; the values are nil
	job     func(string) (*batch.Job, error)
	done    func(string, *batch.Reply) error
	grader  string // a hash of the grader version and Go release that the jobs need
	name    string // the same version and release, as text for messages

	workers       map[string]workerInfo // the workers that recently answered a ping, by ID
	lastSeen      map[string]time.Time  // the time of each worker's last answer, by ID
	lastActivity  time.Time             // the last time that a result arrived or a worker of our version was alive
	lastCrewEvent Event                 // the last reported number of workers, to report only changes
	lastSick      *workerInfo           // the last worker of our version that failed its self-test, even if it has exited since
	reported      map[string]bool       // the failures that the user already knows about
	unreadable    map[string]int        // the number of unreadable results, by job key
}

// Grade queues a job for each key, and passes each result to the callback `done`. It returns an error if the NATS
// server is unreachable for longer than Options.Patience, or if no worker with the same grader version answers for
// that long. After an error, the jobs that were already sent stay in the queue.
func (s *Sender) Grade(
	ctx context.Context, keys []string, job func(string) (*batch.Job, error), done func(string, *batch.Reply) error,
) error {
	if len(keys) == 0 {
		return nil
	}
	q, err := connect(ctx, s.Options)
	if err != nil {
		return err
	}
	defer q.nc.Close()

	g := &senderState{
		client: q, job: job, done: done, pending: make(map[string]*workOrder, len(keys)),
		workers: make(map[string]workerInfo), lastSeen: make(map[string]time.Time),
		reported: make(map[string]bool), unreadable: make(map[string]int), lastActivity: time.Now(),
	}
	for _, key := range keys {
		g.pending[key] = nil
	}

	// All jobs of a batch need the same grader version and Go release, so read them from the first job.
	j, err := job(keys[0])
	if err != nil {
		return err
	}
	g.grader = graderID(j.Spec.Grader, j.Spec.Go)
	g.name = graderName(j.Spec.Grader, j.Spec.Go)
	return g.run(ctx, keys)
}

// run sends the jobs, and waits until each has a result.
func (g *senderState) run(ctx context.Context, keys []string) error {
	finished := make(chan *nats.Msg, 1024)
	answers := make(chan *nats.Msg, 1024)
	failures := make(chan *nats.Msg, 1024)
	inbox := nats.NewInbox()
	// Subscribe to the workers' "job done" messages, failures and answers to pings. The subscriptions survive a
	// reconnection. If a "job done" message is lost in between, g.reconcile finds the result later.
	for subject, to := range map[string]chan *nats.Msg{
		doneSubjects + "." + g.grader: finished, failSubjects + "." + g.grader: failures, inbox: answers,
	} {
		if _, err := g.nc.ChanSubscribe(subject, to); err != nil {
			return err
		}
	}

	// Reuse the completed gradings that an earlier batch left in the queue. Delete a provisional result instead, so
	// that the job is tried again.
	for _, key := range keys {
		r, err := g.getResult(ctx, key)
		switch {
		case err != nil:
		case r != nil:
			err = g.deliver(key, r)
		default:
			err = g.remove(ctx, g.results, provisionalName(key))
		}
		if err != nil {
			return err
		}
	}

	if err := g.reconcile(ctx, false); err != nil {
		return err
	}
	g.lastActivity = time.Now() // sending the jobs doesn't count toward Options.Patience

	pingTicker := time.NewTicker(pingInterval)
	reconcileTicker := time.NewTicker(reconcileInterval)
	defer pingTicker.Stop()
	defer reconcileTicker.Stop()
	g.pingWorkers(inbox)
	for len(g.pending) > 0 {
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case m := <-finished:
			if err := g.fetchResult(ctx, string(m.Data)); err != nil {
				return err
			}
		case m := <-answers:
			g.noteAnswer(m)
		case m := <-failures:
			g.noteFailure(m)
		case <-pingTicker.C:
			g.pingWorkers(inbox)
			if err := g.checkWorkers(); err != nil {
				return err
			}
		case <-reconcileTicker.C:
			if err := g.reconcile(ctx, true); err != nil {
				return err
			}
		}
	}
	return nil
}

// deliver marks a job as finished, and passes its result to g.done.
func (g *senderState) deliver(key string, r *batch.Reply) error {
	delete(g.pending, key)
	g.lastActivity = time.Now()
	return g.done(key, r)
}

// fetchResult downloads and delivers the result of a pending job. It does nothing if there is no result yet.
func (g *senderState) fetchResult(ctx context.Context, key string) error {
	if _, wanted := g.pending[key]; !wanted {
		return nil
	}
	name := key
	b, err := g.get(ctx, g.results, name)
	if err == nil && b == nil {
		name = provisionalName(key)
		b, err = g.get(ctx, g.results, name)
	}
	if err != nil || b == nil {
		return err
	}

	var r batch.Reply
	if err = json.Unmarshal(b, &r); err == nil {
		_, err = r.Check(key)
	}
	if err == nil {
		return g.deliver(key, &r)
	}

	g.notify(Event{Kind: Damaged, Key: key, Err: err})
	g.unreadable[key]++
	if g.unreadable[key] < maxUnreadable {
		return g.remove(ctx, g.results, name) // g.reconcile will resend the job
	}

	j, jobErr := g.job(key)
	if jobErr != nil {
		return jobErr
	}
	return g.deliver(key, j.Abandon(
		i18n.Sprintf("the queue's result was unreadable %d times: %v", "队列中的结果 %d 次无法读取：%v", maxUnreadable, err),
		i18n.New("Check who can write to the queue, and run the batch again.", "请检查谁能写入队列，然后重新运行。")))
}

// reconcile sends each unfinished job that is missing from the queue. If fetchResults is true, it first looks for a
// stored result, in case the job is finished and only the worker's "job done" message was lost.
func (g *senderState) reconcile(ctx context.Context, fetchResults bool) error {
	// List the queued jobs before looking for results. A worker stores the result before it removes the job from the
	// queue, so a job that is found in neither place is really lost.
	waiting, err := g.queuedSubjects(ctx, workSubjects+"."+g.grader+".*")
	if err != nil {
		return err
	}

	for key := range g.pending {
		if waiting[workSubjects+"."+g.grader+"."+key] > 0 {
			continue
		}
		if fetchResults {
			if err := g.fetchResult(ctx, key); err != nil {
				return err
			}
			if _, still := g.pending[key]; !still {
				continue
			}
		}

		j, err := g.job(key)
		if err != nil {
			return err
		}
		o, inputs := orderFor(j)
		for name, data := range inputs {
			if err := g.put(ctx, g.inputs, name, data, true); err != nil {
				return err
			}
		}
		if err := g.send(ctx, o); err != nil {
			return err
		}
	}
	return nil
}

// pingWorkers asks all workers to send their workerInfo to the given NATS subject.
func (g *senderState) pingWorkers(inbox string) {
	g.nc.PublishRequest(pingSubject, inbox, []byte(g.name)) // errors are ignored, because the ping repeats
}

// noteAnswer records a worker's answer to a ping.
func (g *senderState) noteAnswer(m *nats.Msg) {
	var p workerInfo
	if json.Unmarshal(m.Data, &p) == nil && p.ID != "" {
		g.noteStatus(p)
	}
}

// noteStatus records that a worker is alive, and tells the user if the worker fell sick or recovered.
func (g *senderState) noteStatus(p workerInfo) {
	wasSick := g.workers[p.ID].Sick
	g.workers[p.ID] = p
	g.lastSeen[p.ID] = time.Now()

	switch {
	case p.Sick && graderID(p.Grader, p.Go) == g.grader:
		g.lastSick = &p
	case g.lastSick != nil && g.lastSick.ID == p.ID:
		g.lastSick = nil
	}

	switch {
	case p.Sick && !wasSick:
		g.notify(sickEvent(p))
	case wasSick && !p.Sick:
		g.notify(recoveredEvent(p))
	}
}

// noteFailure tells the user why a worker could not finish a job, once for each worker and cause. Causes that differ
// only in digits count as one, because each try has its own temporary folder, such as /tmp/raftlab-batch-1234.
func (g *senderState) noteFailure(m *nats.Msg) {
	var p workerInfo
	if json.Unmarshal(m.Data, &p) != nil {
		return
	}
	if p.Sick {
		g.noteStatus(p) // the worker may exit before the next ping
		return
	}

	key := p.ID + " " + strings.Join(strings.FieldsFunc(p.Problem.En, unicode.IsDigit), "")
	if !g.reported[key] {
		g.reported[key] = true
		g.notify(failedEvent(p))
	}
}

// checkWorkers counts the workers that recently answered a ping, and tells the user if the count changed. It returns
// an error if Options.Patience has passed without any sign of a healthy worker that has our grader version.
func (g *senderState) checkWorkers() error {
	e := Event{Kind: Crew}
	for _, id := range slices.Sorted(maps.Keys(g.workers)) {
		p := g.workers[id]
		if time.Since(g.lastSeen[id]) > 5*pingInterval {
			delete(g.workers, id)
			delete(g.lastSeen, id)
			continue
		}
		switch {
		case graderID(p.Grader, p.Go) != g.grader:
			e.Others++
			e.Other = graderName(p.Grader, p.Go)
		case !p.Sick:
			g.lastActivity = time.Now()
		}
		e.Workers++
	}

	if e != g.lastCrewEvent {
		g.lastCrewEvent = e
		g.notify(e)
	}

	if waited := time.Since(g.lastActivity); waited > g.options.Patience {
		err := &Error{Kind: NoWorkers, server: g.server, waited: waited.Round(time.Second), ours: g.name}
		if sick := g.lastSick; sick != nil {
			err.text = i18n.Sprintf(
				"no worker at %s could grade for %v. The worker on %s fails its self-test: %v\nRepair that machine, or start a worker on another one.",
				"%s 上 %v 没有能评分的 worker。%s 上的 worker 没有通过自检：%v\n请修复那台机器，或在别的机器上启动 worker。",
				g.server, err.waited, sick.Machine, sick.Problem)
		} else if e.Others > 0 {
			err.Kind = OnlyOthers
			err.theirs = e.Other
		}
		return err
	}
	return nil
}

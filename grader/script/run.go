package script

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"iter"
	"strconv"
	"strings"

	"go.starlark.net/starlark"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/protocol/history"
	"github.com/raftlab/raftlab/grader/internal/protocol/observer"
	"github.com/raftlab/raftlab/grader/internal/protocol/request"
	"github.com/raftlab/raftlab/grader/internal/protocol/schema"
	"github.com/raftlab/raftlab/grader/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// RunConfig configures a run of a test.
type RunConfig struct {
	Seed    uint64
	Factory sim.Factory
	// Watch sees every record before the checks do.
	Watch []sim.Watcher
	// Cancelled, if not nil, is called before each step, and returns true to cancel the run.
	Cancelled func() bool
	// Reseed, if not nil, changes the seed during the run.
	Reseed *Reseed
	// Strike, if not nil, ends the test at a wrong step, and goes on with one of the lab's strikes.
	Strike *Strike
	// NoHolds runs the test without the long holds that it asks for.
	NoHolds bool
	// AllowRollback is that of check.Settings. It applies only in a lab with only_harm.
	AllowRollback bool
	// OwnPanic reports whether the program itself has raised the panic with this stack trace, and not Go's runtime
	// or library. Only such a panic may come from a watchdog that has noticed a hold. If it is nil, all panics count.
	OwnPanic func(stack string) bool
	// Recorder, if not nil, records what the test does.
	Recorder CallRecorder
	// LeaderTerm is that of check.Settings.
	LeaderTerm func(method string, body []byte) (uint64, bool)
	// Strict ends the run as soon as a server breaks a rule, even without consequences.
	Strict bool
	// Reference says that the servers are known to be correct. Then a test that doesn't end is a
	// mistake in the lab. Otherwise, it fails.
	Reference bool
	// Live, if not nil, replaces the test's function. It returns one expression after another, such as
	// "c.crash(1)", and false to cancel the run. Violations don't end such a run.
	Live func() (string, bool)
}

// CallRecorder records a test's calls of the cluster's methods, as Starlark code for a scenario
// file.
type CallRecorder interface {
	// Line records a line of code for a time. That time may lie in the past if a line turns out
	// to matter only later.
	Line(at sim.Time, line string)
	// Begin and End enclose each call of a method. The first line between them is the call
	// itself, and the others are what it does internally. Calls of different threads can overlap.
	Begin(at sim.Time, method string)
	End(at sim.Time)
}

// A resumeRecorder is a CallRecorder that also learns when a thread continues. midway says that further events
// of that time are still to come, so only the number of the nodes' steps identifies the moment.
type resumeRecorder interface {
	Resume(at sim.Time, steps uint64, midway bool)
}

// Reseed gives the network, the timers and the test's random choices another seed at time At.
type Reseed struct {
	At   sim.Time
	Seed uint64
}

// A Measurement is a value that a test measured, with its limit.
type Measurement struct {
	Name  i18n.Text `json:"name"` // "RPCs for 10 commands"
	Used  float64   `json:"used"`
	Limit float64   `json:"limit"`
	Unit  i18n.Text `json:"unit"` // "RPCs", "bytes", "s"
	// Advice is set if the test passes even above the limit. It is the property that breaks in a
	// course that lets advice count.
	Advice check.Property `json:"advice,omitempty"`
}

// Outcome is the result of a run. The run passed if Violation and Err are nil.
type Outcome struct {
	Violation *check.Violation
	// Earlier is set if the violation is a broken rule without consequences in this run. With
	// RunConfig.Strict, the run ends at that moment.
	Earlier bool
	// WrongSteps has the first step of each kind that Raft forbids. They need not have done harm.
	WrongSteps []observer.WrongStep
	// Harmless has the first violation of each property that has not ended the run. See Lab.OnlyHarm.
	Harmless []*check.Violation
	// Excused is the violation that has ended the run but doesn't count, because a held goroutine can cause it in a
	// correct server. It is nil for most runs. A repetition with RunConfig.NoHolds shows whether it needs a hold.
	Excused *check.Violation
	// Strikes lists what may turn the wrong steps of this run into a violation, the most promising first.
	Strikes []Strike
	// Struck is the wrong step at which RunConfig.Strike has begun, or nil.
	Struck *observer.WrongStep
	// Err is a mistake in the lab (*Error) or in the grader, not in the student's code.
	Err error
	// Line is the position that the test had reached, such as "election.star:12". Source is its
	// text.
	Line, Source string
	// Lines holds the text of every line that the test has reached, by file:line.
	Lines   map[string]string
	Virtual sim.Time
	Steps   uint64
	RPCs    uint64
	Bytes   uint64
	Applied uint64
	Budgets []Measurement
	// Deadlines has the shortest time that the test has allowed for each thing that it waited for.
	Deadlines map[i18n.Text]sim.Time
	// Undeclared says where the test relied on more than its part declares. That is a mistake in
	// the lab, but the run goes on.
	Undeclared i18n.Text
	// Undecided lists keys of the service for which the linearizability check took too many
	// steps.
	Undecided []string
	// Busy holds the stack of each busy loop that a server or client has reported.
	Busy []string
	// Dumps holds the stacks of each server's goroutines after a liveness violation.
	Dumps map[int]string
}

// ErrCancelled is the Outcome's Err if the run was cancelled.
var ErrCancelled = errors.New("cancelled")

// errEnded stops a thread of a test after the run has ended for another reason.
var errEnded = errors.New("the run has ended")

// thread is a thread of a test. Threads are coroutines: one runs at a time, until it waits.
type thread struct {
	name           string
	starlarkThread *starlark.Thread
	ready          func() bool // reports whether the thread can continue; nil if it does not wait
	next           func() (struct{}, bool)
	stop           func()
	yield          func(struct{}) bool
	done           bool
	value          starlark.Value
	err            error

	adviceOnly bool // it is in a claim whose failure is only advice
}

type runner struct {
	lab            *Lab
	test           *Test
	cluster        *sim.Cluster
	checker        *check.Checker
	observer       *observer.Observer
	faultPlan      faultPlan
	pauses         pauseState
	acceptedStarts map[startResult]bool // results of Start
	messageWaiters messageWaiters
	timeLimit      sim.Time
	requests       sentRequests
	rng            *sim.RNG
	threads        []*thread
	running        *thread
	outcome        *Outcome
	line           string
	lastCommand    int64
	isolated       map[int]bool // servers isolated by the test
	lastLeader     int          // the last server that accepted a command
	lazyRepair     bool         // leaders repair logs only with new commands
	reference      bool         // see RunConfig
	live           bool         // see RunConfig
	recorder       CallRecorder
	// readings lists the costs that the test has read, in order.
	readings        []reading
	history         *history.History
	lastOperationID uint64                  // number of the last client operation
	queues          map[int]*operationQueue // for clients that got operations without waiting
	heldLocks       map[clientLock]bool
	clerkFeatures   map[string]bool // what the lab's clerks support, or nil if not yet known
	putLoops        putLoops
}

// ServerConfig is what a test sets for its servers when they start.
type ServerConfig = wire.ServerConfig

// ServerConfig returns the configuration of the servers in the run with a seed. Unless the test
// sets Preempt, seeds 1, 2 and 3 have the levels 1, 2 and 0, and so on.
func (t *Test) ServerConfig(seed uint64) ServerConfig {
	c := t.Config
	if c.Preempt < 0 {
		c.Preempt = int(seed % 3)
	}
	return c
}

// Groups returns the number of groups into which the servers are divided.
func (t *Test) Groups() int {
	if t.Config.GroupSize == 0 {
		return 1
	}
	return t.Servers / t.Config.GroupSize
}

// WorkLimit returns the work at which a run is stopped, if that of a group of three servers is
// stopped at base. In a lab with work_per_follower, a larger group has half of base for each follower.
func (t *Test) WorkLimit(base int64) int64 {
	groups := int64(t.Groups())
	if followers := int64(t.Servers)/groups - 1; t.workPerFollower && followers > 2 {
		return groups * base / 2 * followers
	}
	return groups * base
}

// seedRounds is the number of hashes between a run's seed and its cluster's seed. It makes
// guessing seeds more expensive: trying all 53-bit seeds, which are the integers that JSON can
// represent, takes 2^64 hashes. A run takes less than a millisecond longer.
const seedRounds = 1 << 11

// ClusterSeed returns the seed of the simulation for a run of the test. Different tests get
// different seeds. A server that can derive this seed from its observations learns neither the
// run's seed nor that of any other run. A scenario file contains the seed of the simulation
// itself.
func (t *Test) ClusterSeed(seed uint64) uint64 {
	if t.Scenario != nil {
		return t.Scenario.Seed
	}
	sum := sha256.Sum256(fmt.Appendf(nil, "raftlab_world_1/%d/%s/%s", seed, cmp.Or(t.MovedFrom, t.Part).Name, t.Name))
	for range seedRounds {
		sum = sha256.Sum256(sum[:])
	}
	return binary.BigEndian.Uint64(sum[:])
}

// termReader returns o.LeaderTerm, extended to the terms of calls that it doesn't attribute to a leader.
func (o RunConfig) termReader() func(string, []byte) (uint64, bool) {
	messageSchema := schema.Among(o.Watch)
	return func(method string, body []byte) (uint64, bool) {
		if o.LeaderTerm != nil {
			if term, ok := o.LeaderTerm(method, body); ok {
				return term, true
			}
		}
		return uint64(max(0, messageSchema.Request(method, body).Term.Or(0))), false
	}
}

// Run runs a test once.
func (l *Lab) Run(t *Test, o RunConfig) *Outcome {
	seed := t.ClusterSeed(o.Seed)
	r := &runner{lab: l, test: t, rng: sim.NewRNG(seed, 3), reference: o.Reference, timeLimit: t.TimeLimit,
		outcome:  &Outcome{Lines: map[string]string{}, Deadlines: map[i18n.Text]sim.Time{}},
		isolated: map[int]bool{}, queues: map[int]*operationQueue{}, heldLocks: map[clientLock]bool{},
		lastCommand: 1000, recorder: o.Recorder, history: history.New(),
		observer: observer.For(t.Servers, schema.Among(o.Watch)), requests: sentRequests{}, acceptedStarts: map[startResult]bool{}}
	r.pauses = pauseState{disabled: o.NoHolds, ownPanic: o.OwnPanic}
	config := t.ServerConfig(o.Seed)
	settings := check.Settings{Strict: o.Strict, LeaderTerm: o.termReader(), NoUsurper: l.NoUsurper, GroupSize: config.GroupSize}
	if config.Preempt == 0 { // then there are no pauses
		settings.Pause = sim.Microsecond
	}
	if t.OnlyHarm {
		config.SlowPolls = true
		settings.AllowRollback = o.AllowRollback
		settings.Harmless = func(v *check.Violation) {
			r.advise(v)
			r.addFaultTarget(v)
		}
	}
	r.checker = check.New(t.Servers, settings, func(v *check.Violation) {
		r.observer.Stop()
		r.pauses.violationIgnored = r.pauses.mayCause(v)
		if r.pauses.violationIgnored {
			return
		}
		r.cluster.Emit(sim.Record{Kind: sim.RecViolation, Node: v.Server, Peer: v.Peer, Name: string(v.Property)})
	})
	cfg := sim.Config{
		Servers: t.Servers, Clients: t.Clients, New: o.Factory, Seed: seed, Link: t.Link,
		ServerConfig: config, TimerRaces: config.Preempt > 0, Together: config.Preempt > 2,
	}
	if l.Service.CourseNetwork {
		cfg.CutNotice = [2]sim.Time{sim.Millisecond, 100 * sim.Millisecond}
	}
	r.cluster = sim.New(cfg, o.Watch...)
	r.cluster.AddWatcher(r.requests)
	r.cluster.AddWatcher(&r.messageWaiters)
	r.cluster.AddWatcher(pauseWatcher{r})
	if l.Service.Model == "" && t.Groups() == 1 { // a service calls Start unseen
		r.cluster.AddWatcher(r.observer)
	}
	r.cluster.AddWatcher(r.checker)
	if config.SnapshotEvery > 0 || config.MaxRaftState > 0 {
		r.noteFeatureUse(featureSnapshots)
	}
	defer r.cluster.Close()
	if t := o.Reseed; t != nil {
		r.cluster.At(t.At, func() {
			r.cluster.Reseed(t.Seed)
			r.rng = sim.NewRNG(t.Seed, 3)
		})
	}
	if err := r.watchWrongSteps(o.Strike); err != nil {
		r.outcome.Err = err
		return r.outcome
	}
	r.noteTimeLimit(forTest, duration(t.TimeLimit))
	r.cluster.BootAll()
	main := r.spawn(t.Name, r.mainFunction(o.Seed, o.Live), starlark.Tuple{&clusterValue{r}}, nil)
	r.loop(main, o.Cancelled)
	if l.MaxLog > 0 && !t.skipMaxLog && r.checker.Violation() == nil && r.outcome.Err == nil && !r.faultPlan.due {
		r.emitLine(t.Pos)
		shortLog, _ := (&clusterValue{r}).Attr("short_log")
		r.loop(r.spawn("short_log", shortLog.(starlark.Callable), starlark.Tuple{starlark.MakeInt(l.MaxLog)}, nil),
			o.Cancelled)
	}
	r.stopThreads()
	if r.faultPlan.due {
		r.injectTargetedFault(o.Cancelled)
	}
	r.finish()
	return r.outcome
}

func (r *runner) stopThreads() {
	for _, th := range r.threads {
		th.stop()
	}
	r.threads = nil
}

// hasEnded reports whether the threads must stop, because of a violation or because a strike takes over.
func (r *runner) hasEnded() bool { return r.endedByViolation() || r.faultPlan.due }

// loop alternates between the test's threads and the simulation until main or the run has ended.
func (r *runner) loop(main *thread, cancelled func() bool) {
	for {
		if r.hasEnded() || r.outcome.Err != nil || main.done {
			return
		}
		if cancelled != nil && cancelled() {
			r.outcome.Err = ErrCancelled
			return
		}
		if th := r.pickThread(); th != nil {
			r.resume(th)
			continue
		}
		if !r.cluster.Step() {
			r.outcome.Err = &Error{r.line, "the test waits for something that can never happen: no server has " +
				"anything left to do"}
			return
		}
		if r.cluster.Now() > r.timeLimit && !r.extendTimeLimit() {
			r.reportTimeout()
			return
		}
	}
}

// reportTimeout ends a run that has reached its test's time limit.
func (r *runner) reportTimeout() {
	limit := r.test.TimeLimit / sim.Second
	if r.reference {
		r.outcome.Err = &Error{r.line, fmt.Sprintf("the test took more than %d s of virtual time; give it a "+
			"larger 'within', or let it wait for less", limit)}
		return
	}
	property := check.Agreement
	if r.lab.Service.Model != "" {
		property = check.ClientProgress
	}
	r.violate(&check.Violation{
		Property: property, Server: -1, Peer: -1,
		Message: i18n.Sprintf(
			"the servers are too slow: the test has not ended after %d s",
			"服务器太慢：测试在 %d 秒后仍未结束", limit),
		Expected: i18n.Sprintf("the whole test takes at most %d s", "整个测试最多用 %d 秒", limit),
		Found:    r.describeServers(r.reachable()),
	})
}

// pickThread returns a thread that can continue, or nil. If there are several, the seed decides.
func (r *runner) pickThread() *thread {
	var runnable []*thread
	for _, th := range r.threads {
		if !th.done && (th.ready == nil || th.ready()) {
			runnable = append(runnable, th)
		}
	}
	switch len(runnable) {
	case 0:
		return nil
	case 1:
		return runnable[0]
	}
	return runnable[r.rng.N(int64(len(runnable)))]
}

func (r *runner) resume(th *thread) {
	if rec, ok := r.recorder.(resumeRecorder); ok {
		rec.Resume(r.cluster.Now(), r.totalSteps(), r.cluster.Next() == r.cluster.Now())
	}
	th.ready = nil
	r.running = th
	th.next()
	r.running = nil
	if th.done && th.err != nil && r.outcome.Err == nil && r.checker.Violation() == nil && !r.faultPlan.due {
		r.outcome.Err = labError(r.test.Pos, th.err)
	}
}

func (r *runner) spawn(name string, fn starlark.Callable, args starlark.Tuple, kw []starlark.Tuple) *thread {
	th := &thread{name: name}
	th.starlarkThread = &starlark.Thread{Name: name, Print: func(_ *starlark.Thread, msg string) {
		r.cluster.Emit(sim.Record{Kind: sim.RecNote, Node: -1, Peer: -1, Name: "test", Data: []byte(msg)})
	}}
	th.starlarkThread.SetMaxExecutionSteps(maxSteps)
	th.starlarkThread.SetLocal("thread", th)
	th.next, th.stop = iter.Pull(func(yield func(struct{}) bool) {
		th.yield = yield
		th.value, th.err = starlark.Call(th.starlarkThread, fn, args, kw)
		th.done = true
	})
	r.threads = append(r.threads, th)
	return th
}

// wait suspends the running thread until cond returns true or the time is reached. It returns the
// last result of cond. After an error, the thread must end.
func (r *runner) wait(until sim.Time, cond func() bool) (bool, error) {
	th := r.running
	if cond() {
		return true, nil
	}
	if until < sim.Never {
		r.cluster.At(until, func() {})
	}
	th.ready = func() bool { return r.cluster.Now() >= until || cond() }
	if !th.yield(struct{}{}) {
		return false, errEnded
	}
	return cond(), nil
}

// setLine records the line of the test at which the thread is.
func (r *runner) setLine(st *starlark.Thread) {
	for i := 1; i < st.CallStackDepth(); i++ {
		p := st.CallFrame(i).Pos
		if p.Line > 0 && strings.HasSuffix(p.Filename(), ".star") {
			r.emitLine(p.Filename() + ":" + strconv.Itoa(int(p.Line)))
			return
		}
	}
}

func (r *runner) emitLine(line string) {
	if line != r.line {
		r.line = line
		r.cluster.Emit(sim.Record{Kind: sim.RecLine, Node: -1, Peer: -1, Name: line})
		if _, known := r.outcome.Lines[line]; !known {
			r.outcome.Lines[line] = r.lab.Source(line)
		}
	}
}

// stuckAfter is the time after which a goroutine that waits for a lock counts as stuck. It is
// longer than the pauses that the simulation inserts and than normal RPCs.
const stuckAfter = 500 * sim.Millisecond

// violate ends the run with a violation that the test has found. If something did not happen in
// time, it first checks whether the servers are deadlocked.
func (r *runner) violate(v *check.Violation) error {
	v.Time = r.cluster.Now()
	if check.KindOf(v.Property) == check.Liveness && r.checker.Violation() == nil && !r.isAdviceOnly() && !r.pauses.active() {
		v = r.findDeadlock(v)
	}
	return r.report(v)
}

// report ends the run with a violation, or only the current claim if that is advice.
func (r *runner) report(v *check.Violation) error {
	if r.isAdviceOnly() {
		r.advise(v)
		return errAdviceOnly
	}
	r.checker.Report(v)
	return errEnded
}

// findDeadlock returns a deadlock that explains a violation, or the violation itself.
func (r *runner) findDeadlock(v *check.Violation) *check.Violation {
	// Goroutines that still wait for a lock after a while are stuck.
	before := r.dumpGoroutines()
	r.cluster.RunUntil(r.cluster.Now() + stuckAfter)
	r.outcome.Dumps = r.dumpGoroutines()
	return r.deadlockFromDumps(v, before)
}

// dumpGoroutines returns the stacks of every server's goroutines.
func (r *runner) dumpGoroutines() map[int]string {
	dumps := map[int]string{}
	for n := 0; n < r.cluster.Servers(); n++ {
		if r.cluster.Up(n) {
			r.cluster.Request(n, string(request.Dump), 0, nil, func(e *sim.Effect) { dumps[n] = string(e.Data) })
		}
	}
	r.cluster.RunUntil(r.cluster.Now() + sim.Millisecond)
	return dumps
}

// finish checks the clients' history and fills in the outcome.
func (r *runner) finish() {
	if r.pauses.violationIgnored { // what has happened until then is still judged
		v := r.checker.Violation()
		r.outcome.Excused = v
		if r.pauses.isSelfAbort(v) && r.test.OnlyHarm { // the program's own check may also be right
			r.outcome.Harmless = append(r.outcome.Harmless, v)
		}
		r.checker.Withdraw()
	}
	if r.checker.Violation() == nil && r.outcome.Err == nil {
		v, undecided := r.history.Linearize()
		r.outcome.Undecided = undecided
		if v != nil {
			v.Time = r.cluster.Now()
			r.checker.Report(v)
		}
	}
	o := r.outcome
	if v := r.checker.BrokenRule(); v != nil && o.Err == nil {
		o.Earlier = true
		r.checker.Report(v)
	}
	o.Violation, o.WrongSteps = r.checker.Violation(), r.observer.WrongSteps()
	if v := o.Violation; v != nil && v.Property == check.ExactlyOnce && v.History == nil {
		v.History = r.history.DoubledAppend()
	}
	o.Strikes = r.listTargetedFaults()
	if v := o.Violation; v != nil && check.KindOf(v.Property) == check.Engine {
		o.Err = fmt.Errorf("%s\n%s", v.Message, v.Stack)
	}
	o.Line, o.Source = r.line, r.lab.Source(r.line)
	o.Virtual = r.cluster.Now()
	for n := 0; n < r.cluster.Servers(); n++ {
		st := r.cluster.Stats(n)
		o.Steps += st.Steps
		o.RPCs += st.Calls
		o.Bytes += st.Bytes
	}
	o.Applied = r.checker.Committed()
	for _, v := range r.checker.Busy() {
		o.Busy = append(o.Busy, v.Stack)
	}
}

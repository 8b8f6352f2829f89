package script

// This file runs one test with one seed. It sets up the simulation, alternates between the test's threads and the
// simulator's events, and collects the outcome.
//
// A wrong step is an action of a server that Raft forbids, such as granting a vote without saving it. A targeted fault
// (Strike) is injected right after a wrong step to provoke a violation. Advice is a remark that costs no points.

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strconv"
	"strings"

	"go.starlark.net/starlark"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/protocol/history"
	"github.com/raftlab/raftlab/internal/protocol/observer"
	"github.com/raftlab/raftlab/internal/protocol/schema"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/request"
	"github.com/raftlab/raftlab/internal/sim/tester"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// RunConfig configures a run of a test.
type RunConfig struct {
	Seed    uint64
	Factory sim.Factory
	// Watch lists additional watchers. They receive every simulator event before the property checks do.
	Watch []sim.Watcher
	// Cancelled, if not nil, is called before each event of the simulation. It returns true to cancel the run.
	Cancelled func() bool
	// Reseed, if not nil, changes the seed during the run.
	Reseed *Reseed
	// Strike, if not nil, tries to turn a server's mistake into a violation. It identifies an action that Raft
	// forbids, such as granting a vote without saving it. When that action happens, the test stops, and one of the
	// lab's Starlark functions injects a fault, such as a crash.
	Strike *Strike
	// NoHolds disables the long pauses of goroutines and the freezes of servers, even if the test asks for them.
	NoHolds bool
	// NoKill omits the calls of Kill at crashes and at the end of the test, for a caller that makes them itself.
	NoKill bool
	// KillAt, if not 0, ends the run with a call of Kill that failed before. It comes from Outcome.KillAt.
	KillAt int
	// OnlyRound, if not 0, skips all calls of c.round except the one with this number. The first call has number 1.
	OnlyRound int
	// AllowRollback lets a server apply a snapshot that is older than the state of its service. It takes effect only
	// if Test.OnlyHarm is set.
	AllowRollback bool
	// Tolerate lists checks whose violations are only advice in this run. It takes effect only if Test.OnlyHarm is set.
	Tolerate []tester.Check
	// OwnPanic takes the stack trace of a panic, and reports whether the student's code panicked on purpose. A
	// deliberate panic does not fail a run in which the test paused goroutines, because the student's code may have
	// mistaken a pause for a deadlock. If OwnPanic is nil, every panic fails the run.
	OwnPanic func(stack string) bool
	// Recorder, if not nil, records the test's calls of cluster methods.
	Recorder CallRecorder
	// LeaderTerm decodes an RPC request. If only leaders send such a request, it returns the request's term and true.
	// LeaderTerm may be nil.
	LeaderTerm func(method string, body []byte) (uint64, bool)
	// Strict ends the run as soon as a server breaks a rule of Raft. By default the run continues, so that the report
	// can show the consequences.
	Strict bool
	// Reference is true if the servers are known to be correct. Exceeding the test's time limit is then reported as a
	// mistake in the lab instead of a violation, and a loop that never waits is stopped sooner.
	Reference bool
	// Live, if not nil, replaces the test's function for interactive use. Each call returns the next Starlark
	// expression to evaluate, such as "c.crash(1)", or false to cancel the run. Violations do not end such a run.
	Live func() (string, bool)
}

// CallRecorder records a test's calls of the cluster's methods, as Starlark code for a scenario
// file.
type CallRecorder interface {
	// Line records a line of code that must run at the given time. The time can be in the past, because the need for
	// some lines becomes known only later.
	Line(at sim.Time, line string)
	// Begin and End enclose each call of a method. The first line recorded between them is the call itself, and
	// further lines are the method's internal actions. Calls of different threads can overlap.
	Begin(at sim.Time, method string)
	End(at sim.Time)
}

// A resumeRecorder is a CallRecorder that is also notified when a thread of the test resumes.
type resumeRecorder interface {
	// Resume receives the current time, and the total number of events that the nodes have handled so far. `midway` is
	// true if the thread resumes while more events are waiting at the same virtual time. In that case, the time alone
	// does not tell exactly where the thread resumed.
	Resume(at sim.Time, steps uint64, midway bool)
}

// A Reseed changes the seed in the middle of a run, at the given virtual time. The new seed applies to the network,
// the timers and the test's random choices.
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
	// Advice is empty if exceeding Limit fails the test. Otherwise exceeding Limit only causes a remark, and Advice is
	// the property to report if the instructor chooses to deduct points for such remarks.
	Advice check.Property `json:"advice,omitempty"`
}

// Outcome is the result of a run. The run passed if Violation and Err are nil.
type Outcome struct {
	Violation *check.Violation
	// Earlier is true if the run continued past Violation. That happens if a server breaks a rule of Raft and no
	// consequences follow. A repetition with RunConfig.Strict stops at the violation.
	Earlier bool
	// Round is the number of the call of c.round during which Violation ended the run, or 0. RoundText is the test's
	// description of that round, and may be empty. Without a violation, it describes the last round that ran.
	Round     int
	RoundText i18n.Text
	// WrongSteps lists the servers' actions that Raft forbids, such as granting a vote without saving it. Only the
	// first action of each kind is listed. The run may have passed anyway.
	WrongSteps []observer.WrongStep
	// Harmless lists the violations that cost no points, because the setting Lab.OnlyHarm tolerates them. Each
	// check of a property appears at most once.
	Harmless []*check.Violation
	// Excused is a violation that ended the run but does not count, because a long pause of a goroutine can cause it
	// in a correct server. It is usually nil. Repeating the run with RunConfig.NoHolds shows whether the violation
	// also occurs without pauses.
	Excused *check.Violation
	// Strikes lists faults to try in a repetition of this run, the most promising first. Each fault might turn a
	// mistake that a server made in this run into a violation.
	Strikes []Strike
	// Struck is the server's forbidden action that triggered the fault in RunConfig.Strike, or nil.
	Struck *observer.WrongStep
	// KillAt is the number of the first crash at which Kill seemed to block or to cause a panic, or 0. That doesn't fail
	// this run. A repetition with RunConfig.KillAt decides. It is -1 if Kill blocked at the end of the test.
	KillAt int

	// Err is a mistake in the lab (*Error) or in the grader, not in the student's code.
	Err error
	// Line is the last line of the test script that ran, such as "election.star:12". Source is the text of that line.
	Line, Source string
	// Lines holds the text of each script line that called a cluster method, keyed by "file:line".
	Lines map[string]string
	// Printed holds the last lines that the test wrote with print.
	Printed []i18n.Text

	Virtual sim.Time      // duration of the run in virtual time
	Steps   uint64        // number of events that the servers handled
	RPCs    uint64        // number of RPCs that the servers sent
	Bytes   uint64        // number of bytes that the servers sent
	Applied uint64        // highest log index that any server applied
	Budgets []Measurement // one measurement for each call of c.budget

	// Deadlines maps each kind of wait, such as "time until Start returns", to the shortest time limit that the test
	// set for it.
	Deadlines map[i18n.Text]sim.Time
	// Undeclared warns the lab's author that the test used a feature, such as persistence, that is not declared for
	// this part of the lab, or that it overlapped two operations of one clerk. The run continues anyway. The text is
	// empty if there is nothing to warn about.
	Undeclared i18n.Text
	// Undecided lists the service's keys for which the linearizability check reached its work limit without a result.
	Undecided []string
	// Busy holds the stack trace of each busy loop that was detected in a server or client.
	Busy []string
	// DecodeError describes the last error that a node has reported from labgob's Decode, or is empty. If nodes
	// report the same error in a row, it names the first of them.
	DecodeError i18n.Text
	// Dumps maps server IDs to goroutine dumps. It is set after a liveness violation.
	Dumps map[int]string
}

// ErrCancelled is the Outcome's Err if the run was cancelled.
var ErrCancelled = errors.New("cancelled")

// errEnded stops a thread of a test after the run has ended for another reason.
var errEnded = errors.New("the run has ended")

// A thread executes one Starlark function of a test. Threads are coroutines: only one runs at a time, until it waits
// or returns.
type thread struct {
	starlarkThread *starlark.Thread
	ready          func() bool // reports whether the thread can continue; nil if it does not wait

	// The runner calls next() to resume the thread, and stop() to abort it. The thread calls yield() to suspend
	// itself. All three functions come from iter.Pull.
	next  func() (struct{}, bool)
	stop  func()
	yield func(struct{}) bool

	// done is true once the function returned. value and err are its results.
	done  bool
	value starlark.Value
	err   error

	// adviceOnly is true while the thread executes an assertion whose failure must not fail the test.
	adviceOnly bool

	// lastResult is the ID of the operation whose result the thread has just got, from a client or from a thread that
	// it joined. It is 0 once the thread has waited for anything else, because its next check is then about that wait.
	lastResult uint64
}

// A runner holds the state of one run.
type runner struct {
	lab            *Lab
	test           *Test
	cluster        *sim.Cluster
	checker        *check.Checker     // checks the properties, and stores the first violation
	observer       *observer.Observer // detects steps that Raft forbids
	faultPlan      faultPlan
	pauses         pauseState
	acceptedStarts map[startResult]bool // results of the Start calls that a leader accepted
	messageWaiters messageWaiters
	timeLimit      sim.Time // virtual time by which the test must end
	requests       sentRequests
	rounds         roundState
	shutdown       shutdownState
	crashKill      crashKillState

	rng     *sim.RNG // for the test's random choices and the order of its threads
	threads []*thread
	running *thread // nil while no thread runs
	outcome *Outcome
	line    string // current line of the test script, such as "election.star:12"
	printed printLog

	lastCommand int64        // counter from which unique commands are generated
	isolated    map[int]bool // servers isolated by the test
	lastLeader  int          // the most recently seen leader, which c.commit tries first
	lazyRepair  bool         // the program's followers catch up only when a new command arrives

	reference bool         // the servers are known to be correct
	live      bool         // RunConfig.Live controls the run
	recorder  CallRecorder // nil unless the run is recorded
	// readings lists the results of calls such as c.rpcs(), in chronological order.
	readings []reading

	// The remaining fields are used only in labs with a service.
	history         *history.History
	lastOperationID uint64
	answeredAsks    []*history.Operation    // the calls of c.ask, in the order of their returns
	queues          map[int]*operationQueue // by client; created when the test first calls the client with wait = False
	clerks          map[int]*clientClerks   // by client
	heldLocks       map[clientLock]bool
	clerkFeatures   map[string]bool // caches the result of askClerkFeatures; nil before the first call
	putLoops        putLoops
	snapshots       *snapshotChecker // nil unless the test has a component
}

// ServerConfig returns the servers' configuration for the run with the given seed. The field Preempt controls how much
// the servers' goroutines are interrupted. If the test leaves it negative, it becomes the seed modulo 3.
func (t *Test) ServerConfig(seed uint64) wire.ServerConfig {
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

// WorkLimit returns the amount of computation after which a run is stopped. base is the limit for one group of three
// servers. If the lab sets work_per_follower, a larger group gets base/2 for each follower.
func (t *Test) WorkLimit(base int64) int64 {
	groups := int64(t.Groups())
	if followers := int64(t.Servers)/groups - 1; t.workPerFollower && followers > 2 {
		return groups * base / 2 * followers
	}
	return groups * base
}

// seedRounds is the number of extra hash rounds in ClusterSeed. They make it expensive to find a run's seed by brute
// force: trying all 2^53 seeds that JSON can represent takes 2^64 hashes. The rounds add less than a millisecond to a
// run.
const seedRounds = 1 << 11

// ClusterSeed derives the simulator's seed from the seed of a run and the test's name, so different tests get
// different simulations. The derivation is a one-way hash: a program that infers the simulator's seed learns neither
// the run's seed nor the seeds of other runs. A scenario file specifies the simulator's seed directly.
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

// termReader returns a function that decodes an RPC request. The function returns the request's term (0 if unknown),
// and true if only leaders send such requests. It tries o.LeaderTerm first. If that fails, it looks up the term field
// in the program's message schema, and returns false.
func (o RunConfig) termReader() func(string, []byte) (uint64, bool) {
	messageSchema := schema.FromWatchers(o.Watch)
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
func (l *Lab) Run(t *Test, options RunConfig) *Outcome {
	seed := t.ClusterSeed(options.Seed)
	r := &runner{
		lab:            l,
		test:           t,
		rng:            sim.NewRNG(seed, 3), // stream 3 of the seed is for the test's random choices
		reference:      options.Reference,
		timeLimit:      t.TimeLimit,
		outcome:        &Outcome{Lines: map[string]string{}, Deadlines: map[i18n.Text]sim.Time{}},
		isolated:       map[int]bool{},
		queues:         map[int]*operationQueue{},
		clerks:         map[int]*clientClerks{},
		heldLocks:      map[clientLock]bool{},
		lastCommand:    1000,
		recorder:       options.Recorder,
		history:        history.New(),
		observer:       observer.New(t.Servers, schema.FromWatchers(options.Watch)),
		requests:       sentRequests{},
		acceptedStarts: map[startResult]bool{},
		rounds:         roundState{only: options.OnlyRound},
		shutdown:       shutdownState{disabled: options.NoKill},
		crashKill:      crashKillState{endAt: options.KillAt},
	}
	r.pauses = pauseState{disabled: options.NoHolds, ownPanic: options.OwnPanic}

	config := t.ServerConfig(options.Seed)
	settings := check.Settings{
		Strict: options.Strict, LeaderTerm: options.termReader(), NoUsurper: l.NoUsurper, GroupSize: config.GroupSize,
	}
	// Without preemption, the checks need not allow for delays between a server's statements.
	if config.Preempt == 0 {
		settings.Pause = sim.Microsecond
	}
	if t.OnlyHarm {
		config.SlowPolls = true
		settings.AllowRollback = options.AllowRollback
		settings.Tolerate = options.Tolerate
		if t.allowsIndex0 {
			settings.Tolerate = append(slices.Clip(settings.Tolerate), tester.Placeholder)
		}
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
		Servers: t.Servers, Clients: t.Clients, New: options.Factory, Seed: seed, Link: t.Link,
		ServerConfig: config, TimerRaces: config.Preempt > 0, Together: config.Preempt > 2,
	}
	if l.Service.CourseNetwork {
		// As in MIT's tests of services, a call to an unreachable server fails within 100 ms.
		cfg.CutNotice = [2]sim.Time{sim.Millisecond, 100 * sim.Millisecond}
	}

	r.cluster = sim.New(cfg, options.Watch...)
	r.cluster.AddWatcher(r.requests)
	r.cluster.AddWatcher(&r.messageWaiters)
	r.cluster.AddWatcher(pauseWatcher{r})
	// The observer detects actions that Raft forbids. It needs to see the calls of Start, so it is off in labs with a
	// service. A service calls Start inside the server, where the simulator can't see the call.
	if l.Service.Model == "" && t.Groups() == 1 {
		r.cluster.AddWatcher(untilShutdown{r.observer, &r.shutdown})
	}
	r.cluster.AddWatcher(untilShutdown{r.checker, &r.shutdown})
	r.cluster.AddWatcher(&decodeWatcher{r: r})
	if config.Component != "" {
		r.snapshots = newSnapshotChecker()
		r.cluster.AddWatcher(untilShutdown{snapshotWatcher{r}, &r.shutdown})
	}
	if config.SnapshotEvery > 0 || config.MaxRaftState > 0 {
		r.noteFeatureUse(featureSnapshots)
	}
	defer r.cluster.Close()

	if reseed := options.Reseed; reseed != nil {
		r.cluster.At(reseed.At, func() {
			r.cluster.Reseed(reseed.Seed)
			r.rng = sim.NewRNG(reseed.Seed, 3)
		})
	}
	if err := r.watchWrongSteps(options.Strike); err != nil {
		r.outcome.Err = err
		return r.outcome
	}

	r.noteTimeLimit(forTest, duration(t.TimeLimit))
	r.cluster.BootAll()
	main := r.spawn(t.Name, r.mainFunction(options.Seed, options.Live), starlark.Tuple{&clusterValue{r}}, nil)
	r.loop(main, options.Cancelled)

	// If the lab limits the size of Raft's log and the test has passed so far, check the size as if the test ended
	// with a call of c.short_log.
	if l.MaxLog > 0 && !t.skipMaxLog && r.checker.Violation() == nil && r.outcome.Err == nil && !r.isCutShort() {
		r.emitLine(t.Pos)
		shortLog, _ := (&clusterValue{r}).Attr("short_log")
		r.loop(r.spawn("short_log", shortLog.(starlark.Callable), starlark.Tuple{starlark.MakeInt(l.MaxLog)}, nil),
			options.Cancelled)
	}

	r.stopThreads()
	if r.faultPlan.due {
		r.injectTargetedFault(options.Cancelled)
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

// hasEnded reports whether the test's threads must stop. They stop after a violation, or when the test is cut short.
func (r *runner) hasEnded() bool { return r.endedByViolation() || r.isCutShort() }

// isCutShort reports whether it is time for the fault in RunConfig.Strike or RunConfig.KillAt.
func (r *runner) isCutShort() bool { return r.faultPlan.due || r.crashKill.due }

// loop alternates between the test's threads and the simulation, until the main thread returns or the run ends.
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

// pickThread returns a runnable thread, or nil if all threads are blocked. If several are runnable, it picks one at
// random.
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

// resume runs th until it waits or returns.
func (r *runner) resume(th *thread) {
	if rec, ok := r.recorder.(resumeRecorder); ok {
		rec.Resume(r.cluster.Now(), r.totalSteps(), r.cluster.Next() == r.cluster.Now())
	}

	th.ready = nil
	r.running = th
	th.next()
	r.running = nil

	// A thread is expected to end with an error after a violation, or when the test is stopped to inject a fault. Any
	// other error is a mistake in the lab's script.
	if th.done && th.err != nil && r.outcome.Err == nil && r.checker.Violation() == nil && !r.isCutShort() {
		r.outcome.Err = labError(r.test.Pos, th.err)
	}
}

// spawn creates a thread that calls fn. The thread starts when r.loop schedules it.
func (r *runner) spawn(name string, fn starlark.Callable, args starlark.Tuple, kw []starlark.Tuple) *thread {
	th := new(thread)
	th.starlarkThread = &starlark.Thread{Name: name, Print: func(st *starlark.Thread, msg string) {
		r.printed.add(st, fmt.Sprintf(" (%.3f s)", float64(r.cluster.Now())/float64(sim.Second)), msg)
		r.cluster.Emit(sim.Record{Kind: sim.RecNote, Node: -1, Peer: -1, Name: "test", Data: []byte(msg)})
	}}
	r.limitSteps(th.starlarkThread)

	th.next, th.stop = iter.Pull(func(yield func(struct{}) bool) {
		th.yield = yield
		th.value, th.err = starlark.Call(th.starlarkThread, fn, args, kw)
		th.done = true
	})
	r.threads = append(r.threads, th)
	return th
}

// wait suspends the running thread until cond returns true or the virtual clock reaches the given deadline. It returns
// the last result of cond. An error means that the run is over and the thread must end.
func (r *runner) wait(until sim.Time, cond func() bool) (bool, error) {
	th := r.running
	if cond() {
		return true, nil
	}

	// An empty event makes the simulator stop at the deadline.
	if until < sim.Never {
		r.cluster.At(until, func() {})
	}
	th.lastResult = 0
	th.ready = func() bool { return r.cluster.Now() >= until || cond() }
	if !th.yield(struct{}{}) {
		return false, errEnded
	}
	return cond(), nil
}

// setLine updates the current line of the test script from the innermost Starlark frame of st.
func (r *runner) setLine(st *starlark.Thread) {
	if line := currentLine(st); line != "" {
		r.emitLine(line)
	}
}

// currentLine returns the position of the innermost Starlark frame of st, such as "election.star:12", or "".
func currentLine(st *starlark.Thread) string {
	for i := 1; i < st.CallStackDepth(); i++ {
		p := st.CallFrame(i).Pos
		if p.Line > 0 && strings.HasSuffix(p.Filename(), ".star") {
			return p.Filename() + ":" + strconv.Itoa(int(p.Line))
		}
	}
	return ""
}

// emitLine sets the current line of the test script, such as "election.star:12". If the line changed, it is added to
// the run's trace.
func (r *runner) emitLine(line string) {
	if line != r.line {
		r.line = line
		r.cluster.Emit(sim.Record{Kind: sim.RecLine, Node: -1, Peer: -1, Name: line})
		if _, known := r.outcome.Lines[line]; !known {
			r.outcome.Lines[line] = r.lab.Source(line)
		}
	}
}

// stuckAfter is the time after which a goroutine that waits for a lock counts as stuck. It is longer than the
// simulator's short preemptions and than normal RPCs.
const stuckAfter = 500 * sim.Millisecond

// violate reports a violation that the test found, and returns the error that the calling method must return. If a
// server is deadlocked at a liveness violation, it reports the deadlock instead.
func (r *runner) violate(v *check.Violation) error {
	v.Time = r.cluster.Now()
	isLiveness := check.KindOf(v.Property) == check.Liveness
	if isLiveness && r.checker.Violation() == nil && !r.isAdviceOnly() && !r.pauses.active() {
		v = r.findDeadlock(v)
	}
	return r.report(v)
}

// report ends the run with the violation v. The exception is an assertion that is not allowed to fail the test. Then v
// only becomes a remark for the student, and only the assertion ends.
func (r *runner) report(v *check.Violation) error {
	if r.isAdviceOnly() {
		r.advise(v)
		return errAdviceOnly
	}
	r.checker.Report(v)
	return errEnded
}

// findDeadlock returns the violation for a deadlock that accompanies v, or v if there is no deadlock. It advances the
// simulation by about stuckAfter.
func (r *runner) findDeadlock(v *check.Violation) *check.Violation {
	// Goroutines that still wait for a lock after a while are stuck.
	before := r.dumpGoroutines()
	r.cluster.RunUntil(r.cluster.Now() + stuckAfter)
	r.outcome.Dumps = r.dumpGoroutines()
	return r.deadlockFromDumps(v, before)
}

// dumpGoroutines returns a goroutine dump of each running server, by server ID. It advances the simulation by 1 ms.
func (r *runner) dumpGoroutines() map[int]string {
	dumps := map[int]string{}
	for n := 0; n < r.cluster.Servers(); n++ {
		if r.isResponsive(n) {
			r.cluster.Request(n, string(request.Dump), 0, nil, func(e *sim.Effect) { dumps[n] = string(e.Data) })
		}
	}
	r.cluster.RunUntil(r.cluster.Now() + sim.Millisecond)
	return dumps
}

// finish checks the clients' history and fills in the outcome.
func (r *runner) finish() {
	// Withdraw the violation if the test may have caused it by pausing a goroutine. The checks below still examine
	// everything that happened before the violation.
	if r.pauses.violationIgnored {
		v := r.checker.Violation()
		r.outcome.Excused = v
		// The program may have aborted itself because it detected a real bug. So tell the student, but deduct no
		// points.
		if r.pauses.isSelfAbort(v) && r.test.OnlyHarm {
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

	outcome := r.outcome
	if v := r.checker.BrokenRule(); v != nil && outcome.Err == nil {
		outcome.Earlier = true
		r.checker.Report(v)
	}

	switch {
	case !r.needsShutdown():
	case r.crashKill.due:
		r.endWithKill()
	default:
		r.shutDown()
	}

	outcome.Violation = r.checker.Violation()
	if outcome.Violation != nil {
		outcome.Round = r.rounds.current
		outcome.RoundText = r.rounds.description
	} else {
		outcome.RoundText = r.rounds.finished
	}
	outcome.WrongSteps = r.observer.WrongSteps()
	if v := outcome.Violation; v != nil && v.Property == check.ExactlyOnce && v.History == nil {
		v.History = r.history.DoubledAppend()
	}
	if v := outcome.Violation; v != nil && len(v.History) > 0 {
		last := slices.MaxFunc(v.History, func(a, b check.Operation) int { return cmp.Compare(a.Return, b.Return) })
		if last.Return >= 0 { // otherwise, no operation has returned
			v.JudgedID = last.ID
		}
	}
	outcome.Strikes = r.listTargetedFaults()
	if v := outcome.Violation; v != nil && check.KindOf(v.Property) == check.Engine {
		outcome.Err = fmt.Errorf("%s\n%s", v.Message, v.Stack)
	}

	outcome.Printed = r.printed.output()
	outcome.Line = r.line
	outcome.Source = r.lab.Source(r.line)
	outcome.Virtual = r.cluster.Now()
	for n := 0; n < r.cluster.Servers(); n++ {
		st := r.cluster.Stats(n)
		outcome.Steps += st.Steps
		outcome.RPCs += st.Calls
		outcome.Bytes += st.Bytes
	}
	outcome.Applied = r.checker.Committed()
	for _, v := range r.checker.Busy() {
		outcome.Busy = append(outcome.Busy, v.Stack)
	}
}

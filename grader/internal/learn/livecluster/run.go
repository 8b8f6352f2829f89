package livecluster

import (
	"cmp"
	"context"
	"errors"
	"iter"
	"slices"

	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/internal/sim"
)

// A run is a simulation that can be paused. It executes in a coroutine, and advances only when runTo resumes it.
// Either one of the lab's tests drives it, or the actions of a Scenario do.
type run struct {
	test   *script.Test
	reader *stateReader
	now    sim.Time // all events up to this time have happened; -1 at first
	end    sim.Time // the time at which the run stops
	err    error    // the error that ended the run early

	calls *callLog // the actions of the test so far; nil for a scenario
	done  []Action // the actions of the scenario that were already performed
	lines []string // the Starlark lines that the scenario executes when it is resumed

	resume func() (struct{}, bool) // runs until the next pause; returns false if the simulation ended
	close  func()
}

// start creates a paused run. If the parameter `calls` is not nil, the test t drives the cluster, and the test's
// actions are recorded in `calls`. Otherwise t provides only the configuration, and the caller passes the actions to
// runTo.
func (c *Cluster) start(t *script.Test, seed uint64, calls *callLog) *run {
	r := &run{test: t, reader: newStateReader(c, t.Servers), now: -1, end: t.TimeLimit, calls: calls}
	ctx, cancel := context.WithCancel(context.Background())
	resume, stop := iter.Pull(func(yield func(struct{}) bool) {
		r.err = c.host.Run(ctx, t, seed, func(config *script.RunConfig) {
			r.configure(config, func() bool { return yield(struct{}{}) })
		})
	})

	r.resume = resume
	r.close = func() {
		r.reader.recording = false
		cancel()
		stop()
	}
	return r
}

// configure connects the simulation to r. The simulation will call the function `pause` whenever it has advanced as
// far as runTo asked. That function blocks until the run is resumed, and returns false if the run is closed instead.
func (r *run) configure(c *script.RunConfig, pause func() bool) {
	c.Factory = r.reader.wrap(c.Factory)

	// If a lab's test drives the run, pause before the first event that is later than r.now.
	if r.calls != nil {
		c.Recorder = r.calls
		c.Watch = append(c.Watch, watcher(func(rec *sim.Record) {
			for rec.T > r.now && pause() {
			}
			r.reader.Watch(rec)
		}))
		return
	}

	// Otherwise, the simulation executes the Starlark code in r.lines, and pauses when no line is left.
	c.Watch = []sim.Watcher{r.reader}
	c.Strict = true
	c.Live = func() (line string, ok bool) {
		for len(r.lines) == 0 {
			if !pause() {
				return "", false
			}
		}
		line = r.lines[0]
		r.lines = r.lines[1:]
		return line, true
	}
}

// watcher adapts a function to sim.Watcher.
type watcher func(*sim.Record)

func (w watcher) Watch(r *sim.Record) { w(r) }

// execute resumes the simulation until it has executed the given lines of Starlark.
func (r *run) execute(lines ...string) error {
	r.lines = lines
	_, running := r.resume()
	if !running {
		r.end = r.now
		return cmp.Or(r.err, errors.New("the run has ended"))
	}
	return nil
}

// runTo advances the run to time t, and performs the actions that become due. The list `actions` contains all actions
// of the scenario, so it must begin with r.done. The list is ignored if a test drives the run.
func (r *run) runTo(t sim.Time, actions []Action) error {
	t = min(t, r.end)
	if t < max(r.now, 0) {
		return nil
	}

	if r.calls != nil {
		r.now = t
		r.resume()
		return r.err
	}

	for _, a := range actions[len(r.done):] {
		if a.At > t {
			break
		}
		lines, err := nextLines(r.done, a, r.test)
		if err != nil {
			return err
		}
		r.done = append(r.done, a)
		if err := r.execute(lines...); err != nil {
			return err
		}
	}

	r.now = t
	return r.execute(untilLine(t))
}

// timeSlice is the virtual time that runWhile simulates before it checks whether to stop.
const timeSlice = 10 * sim.Millisecond

// runWhile is like runTo, but stops early once the callback `more` returns false.
func (r *run) runWhile(more func() bool, t sim.Time, actions []Action) error {
	for {
		err := r.runTo(min(t, r.now+timeSlice), actions)
		if err != nil || r.now >= min(t, r.end) || !more() {
			return err
		}
	}
}

// canContinueTo reports whether continuing r up to time t gives the same result as a new run with the given actions.
// For that, r must not be past t, and its actions so far must match the given actions, with none missed.
func (r *run) canContinueTo(t sim.Time, actions []Action) bool {
	n := len(r.done)
	return r.err == nil && r.now <= t && n <= len(actions) && slices.Equal(r.done, actions[:n]) &&
		(n == len(actions) || actions[n].At >= r.now)
}

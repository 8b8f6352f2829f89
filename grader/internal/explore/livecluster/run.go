package livecluster

import (
	"cmp"
	"context"
	"errors"
	"iter"
	"slices"

	"github.com/raftlab/raftlab/grader/script"
	"github.com/raftlab/raftlab/grader/sim"
)

// A run is a simulation in a coroutine, which continues only when it is asked to.
type run struct {
	test   *script.Test
	reader *stateReader
	now    sim.Time // all events up to this time have happened; -1 at first
	end    sim.Time // the run goes no further
	err    error    // why it has stopped early

	calls *callLog  // what the test has done; nil for a story
	done  []Gesture // of a story
	lines []string  // that a story's thread executes next

	resume func() (struct{}, bool)
	close  func()
}

// start begins a run. With calls, the test's function acts on the cluster, otherwise gestures do.
func (s *Stage) start(t *script.Test, seed uint64, calls *callLog) *run {
	r := &run{test: t, reader: newStateReader(s, t.Servers), now: -1, end: t.TimeLimit, calls: calls}
	ctx, cancel := context.WithCancel(context.Background())
	resume, stop := iter.Pull(func(yield func(struct{}) bool) {
		r.err = s.host.Run(ctx, t, seed, func(c *script.RunConfig) {
			r.configure(c, func() bool { return yield(struct{}{}) })
		})
	})
	r.resume, r.close = resume, func() {
		r.reader.recording = false
		cancel()
		stop()
	}
	return r
}

// configure makes the simulation call pause whenever it has done what it was asked for.
func (r *run) configure(c *script.RunConfig, pause func() bool) {
	c.Factory = r.reader.wrap(c.Factory)
	if r.calls != nil {
		c.Recorder = r.calls
		c.Watch = append(c.Watch, watcher(func(rec *sim.Record) {
			for rec.T > r.now && pause() {
			}
			r.reader.Watch(rec)
		}))
		return
	}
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

type watcher func(*sim.Record)

func (w watcher) Watch(r *sim.Record) { w(r) }

// execute runs lines of a story.
func (r *run) execute(lines ...string) error {
	r.lines = lines
	if _, ok := r.resume(); !ok {
		r.end = r.now
		return cmp.Or(r.err, errors.New("the run has ended"))
	}
	return nil
}

// runTo runs up to time t. On the way, it makes the gestures that follow those it has made.
func (r *run) runTo(t sim.Time, gestures []Gesture) error {
	t = min(t, r.end)
	if t < max(r.now, 0) {
		return nil
	}
	if r.calls != nil {
		r.now = t
		r.resume()
		return r.err
	}
	for _, g := range gestures[len(r.done):] {
		if g.At > t {
			break
		}
		lines, err := nextLines(r.done, g, r.test)
		if err != nil {
			return err
		}
		r.done = append(r.done, g)
		if err := r.execute(lines...); err != nil {
			return err
		}
	}
	r.now = t
	return r.execute(untilLine(t))
}

// timeSlice is how far a run goes before it asks whether to go on.
const timeSlice = 10 * sim.Millisecond

// runWhile is runTo, but stops early once more returns false.
func (r *run) runWhile(more func() bool, t sim.Time, gestures []Gesture) error {
	for {
		err := r.runTo(min(t, r.now+timeSlice), gestures)
		if err != nil || r.now >= min(t, r.end) || !more() {
			return err
		}
	}
}

// canContinueTo reports whether the run can continue to time t of a story with these gestures.
func (r *run) canContinueTo(t sim.Time, gestures []Gesture) bool {
	n := len(r.done)
	return r.err == nil && r.now <= t && n <= len(gestures) && slices.Equal(r.done, gestures[:n]) &&
		(n == len(gestures) || gestures[n].At >= r.now)
}

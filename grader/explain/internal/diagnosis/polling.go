package diagnosis

import (
	"cmp"
	"go/ast"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/i18n/sentence"
	"github.com/raftlab/raftlab/internal/sim"
)

// A goroutine polls if timers wake it at one line pollingStreak times in a row, each time after less than shortSleep.
// Many goroutines that each sleep for longer don't, however often their server wakes up.
const (
	shortSleep    = 5 * sim.Millisecond
	pollingStreak = 4
)

// Polling watches a run to find the lines at which goroutines poll. It needs no execution trace, whose limit a polling
// program would soon reach.
type Polling struct {
	code     *exectrace.Code
	sleepers map[sleeperID]*sleeper
	loops    []*pollingLoop // in the order of their discovery

	now          sim.Time
	steps        int // the number of events that the nodes have begun to handle
	pollingSteps int // the steps in which a goroutine polled

	// These describe the current step.
	byTimer bool
	begun   bool // one of the student's goroutines has run
	polled  bool
}

type sleeperID struct {
	node      int
	goroutine uint32
}

// A sleeper is a goroutine of the student's program.
type sleeper struct {
	file string // with line, the latest position
	line int
	step int // the step in which it last ran

	wokeAt   *exectrace.Statement // with wokeTime, the latest wake-up by a timer
	wokeTime sim.Time
	streak   int // the number of consecutive short sleeps at wokeAt
}

// A pollingLoop sums up the short sleeps at one statement.
type pollingLoop struct {
	at      *exectrace.Statement
	line    Line
	wakeUps int
	slept   sim.Time
}

// NewPolling returns a Polling for one run of the given code.
func NewPolling(code *exectrace.Code) *Polling {
	return &Polling{code: code, sleepers: make(map[sleeperID]*sleeper)}
}

// Steps returns the number of events that the nodes have handled so far.
func (p *Polling) Steps() int { return p.steps }

// Watch implements sim.Watcher.
func (p *Polling) Watch(r *sim.Record) {
	switch r.Kind {
	case sim.RecBoot, sim.RecTick, sim.RecReceive, sim.RecCallFailed, sim.RecRequest:
		p.now = r.T
		p.steps++
		p.byTimer, p.begun, p.polled = r.Kind == sim.RecTick, false, false
	}
}

// Reach notes that a goroutine runs up to a line, at which it may wait.
func (p *Polling) Reach(node int, goroutine uint32, file string, line int) {
	id := sleeperID{node, goroutine}
	g := p.sleepers[id]
	if g == nil {
		g = new(sleeper)
		p.sleepers[id] = g
	} else if p.byTimer && g.step != p.steps {
		p.wake(node, g)
	}
	g.file, g.line, g.step = file, line, p.steps
	p.begun = true
}

// wake handles a goroutine that resumes in a step that a timer started.
func (p *Polling) wake(node int, g *sleeper) {
	// A channel may be a ticker's. But once another goroutine has run in this step, that one may have sent the value.
	s := p.code.At(g.file, g.line)
	if s == nil || (s.Call("Sleep") == nil && (p.begun || !waitsForChannel(s))) {
		return
	}

	slept := p.now - g.wokeTime
	g.streak++
	if s != g.wokeAt || slept >= shortSleep {
		g.streak = 0
	}
	g.wokeAt, g.wokeTime = s, p.now
	if g.streak < pollingStreak {
		return
	}

	i := slices.IndexFunc(p.loops, func(l *pollingLoop) bool { return l.at == s })
	if i < 0 {
		file, number := p.code.Position(s.Node.Pos())
		line := lineOf(p.code, file, number, i18n.New("waits only briefly", "等待的时间很短"))
		line.Server, line.Time = node, p.now
		i = len(p.loops)
		p.loops = append(p.loops, &pollingLoop{at: s, line: line})
	}
	p.loops[i].wakeUps++
	p.loops[i].slept += slept
	if !p.polled {
		p.polled = true
		p.pollingSteps++
	}
}

// waitsForChannel reports whether a goroutine that is blocked in s waits to receive from a channel.
func waitsForChannel(s *exectrace.Statement) bool {
	return s.Receives() || is[*ast.SelectStmt](s) || is[*ast.RangeStmt](s)
}

// Cause describes the loop that polled most often. It returns nil unless polling caused most of the steps.
func (p *Polling) Cause() *Cause {
	if p.pollingSteps <= p.steps/2 {
		return nil
	}

	// With this name, the cause replaces the checker's remark about far too many wake-ups, which has no line.
	worst := slices.MaxFunc(p.loops, func(a, b *pollingLoop) int { return cmp.Compare(a.wakeUps, b.wakeUps) })
	c := newCause(ruleNamed(string(check.NoBusyLoop)), grader.CauseWaste, worst.line.Time, worst.line.Server)
	c.addLines([]Line{worst.line})
	c.say(sentence.New("polls",
		"Polling slows down the grading: a goroutine wakes up %d times per second. "+
			"Let it sleep for 10 ms, or wait with a sync.Cond.",
		"轮询拖慢了评分：有一个 goroutine 每秒醒来 %d 次。请让它每次休眠 10 毫秒，或改用 sync.Cond 等待。",
		int64(sim.Time(worst.wakeUps)*sim.Second/max(1, worst.slept))))
	return c
}

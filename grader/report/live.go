package report

import (
	"fmt"
	"io"
	"strings"
	"sync"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/i18n"
)

// LiveProgress shows the progress of a grading in one line, which it redraws on a terminal.
type LiveProgress struct {
	r       *Report
	status  io.Writer
	live    bool
	begin   time.Time
	stopped chan struct{}
	once    sync.Once

	mu     sync.Mutex
	at     grader.Progress
	since  time.Time // when the phase began
	failed int
	named  bool // a failure has been printed
	shown  bool // a line stands on the terminal and must be erased
	tick   int
	logs   bool      // see Log
	logged time.Time // when Log wrote its last line, or the phase began
}

// Start starts to show a grading's progress. live says that status is a terminal.
func (r *Report) Start(status io.Writer, live bool) *LiveProgress {
	u := &LiveProgress{r: r, status: status, live: live, begin: time.Now(), stopped: make(chan struct{})}
	u.since = u.begin
	if live {
		go u.turn()
	}
	return u
}

func (u *LiveProgress) turn() {
	t := time.NewTicker(100 * time.Millisecond)
	defer t.Stop()
	for {
		select {
		case <-u.stopped:
			return
		case <-t.C:
			u.mu.Lock()
			u.tick++
			u.draw()
			u.mu.Unlock()
		}
	}
}

// logPause is the time between the lines of Log.
const logPause = 5 * time.Second

// Log shows the progress of the tests also if status is no terminal, as a new line every few seconds.
func (u *LiveProgress) Log() {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.logs = !u.live
}

// Progress updates the line.
func (u *LiveProgress) Progress(p grader.Progress) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if p.Stage != u.at.Stage {
		u.since, u.logged = time.Now(), time.Now()
		if p.Stage == string(build.StageLibrary) {
			u.erase()
			fmt.Fprintln(u.status, strings.Join(wrap(u.r.m.libraryNote, u.r.o.Width), "\n"))
		}
	}
	u.at = p
	if t := p.Failed; t != nil {
		u.failed++
		// The full report may take seconds more. Tests of parts that aren't written yet may fail first.
		if u.live && !u.named && !t.Failure.Unfinished {
			u.named = true
			u.erase()
			message := strings.Join(strings.Fields(u.r.in(t.Failure.Message)), " ")
			line := fmt.Sprintf("%s  %s/%s  %s: %s", u.r.m.fail, t.Part, t.Name, t.Failure.Property, message)
			fmt.Fprintln(u.status, cut(line, u.r.o.Width-2))
		}
	}
	if u.logs && p.Done < p.Total && time.Since(u.logged) >= logPause {
		u.logged = time.Now()
		fmt.Fprintln(u.status, u.line())
	}
	u.draw()
}

// FirstCause shows the cause of a failure above the line. See Report.FirstCause.
func (u *LiveProgress) FirstCause(t *grader.TestResult) {
	u.mu.Lock()
	defer u.mu.Unlock()
	o := u.r.o
	o.Color = o.Color && u.live
	u.erase()
	New(u.status, o).FirstCause(t)
	u.named = true
	u.draw()
}

func (u *LiveProgress) erase() {
	if u.shown {
		fmt.Fprint(u.status, "\r\x1b[K")
		u.shown = false
	}
}

func (u *LiveProgress) draw() {
	if !u.live || u.at.Stage == "" {
		return
	}
	spin := []string{"⠋", "⠙", "⠹", "⠸", "⠼", "⠴", "⠦", "⠧", "⠇", "⠏"}
	if u.r.o.ASCII {
		spin = []string{"|", "/", "-", "\\"}
	}
	u.erase()
	fmt.Fprintf(u.status, "%s %s", u.r.p.accent(spin[u.tick%len(spin)]), cut(u.line(), u.r.o.Width-4))
	u.shown = true
}

// line says how far the work is.
func (u *LiveProgress) line() string {
	line := u.r.phase(u.at)
	switch {
	case u.at.Total > 0:
		line += fmt.Sprintf("  %d/%d", u.at.Done, u.at.Total)
	case u.at.Done > 0:
		line += fmt.Sprintf("  %d", u.at.Done)
	}
	if u.failed > 0 {
		line += "  " + fmt.Sprintf(u.r.m.failedSoFar, u.failed)
	}
	if d := time.Since(u.since); d >= time.Second {
		line += fmt.Sprintf("  %.0f s", d.Seconds())
	}
	return line
}

// phase returns a phase's name in the report's language.
func (r *Report) phase(p grader.Progress) string {
	switch p.Stage {
	case string(build.StageCheck):
		return r.m.phaseCheck
	case string(build.StageLibrary), string(build.StageDebugLibrary):
		return r.m.phaseLibrary
	case string(build.StageSelfTest):
		return r.m.phaseSelfTest
	case string(build.StageBuild):
		return r.m.phaseBuild
	case string(build.StageCompile):
		return r.m.phaseCompile
	case grader.StageTest:
		return r.m.phaseTest
	case grader.StageRaces:
		return r.in(i18n.New("looking for data races", "查找数据竞争"))
	case grader.StageHunt:
		return r.m.phaseHunt
	case grader.StageShrink:
		return fmt.Sprintf(r.m.phaseShrink, p.Actions)
	}
	return p.Stage
}

// FindingCauses shows the verdict while grader.FindCauses runs, so that nobody has to wait for it.
func (u *LiveProgress) FindingCauses(res *grader.Result) {
	u.Progress(grader.Progress{Stage: fmt.Sprintf(u.r.m.phaseCause, u.r.failed(res))})
}

// Stop erases the line. It may be called more than once.
func (u *LiveProgress) Stop() {
	u.once.Do(func() { close(u.stopped) })
	u.mu.Lock()
	defer u.mu.Unlock()
	u.erase()
	u.live = false
}

// Result ends the progress and writes the report.
func (u *LiveProgress) Result(res *grader.Result) {
	u.Stop()
	u.r.Result(res)
}

// Interrupted ends the progress of a grading that was interrupted.
func (u *LiveProgress) Interrupted() {
	u.Stop()
	fmt.Fprintln(u.status, fmt.Sprintf(u.r.m.interrupted, u.at.Done, u.at.Total))
}

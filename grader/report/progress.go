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
	report  *Report
	status  io.Writer
	redraws bool
	begin   time.Time
	stopped chan struct{}
	once    sync.Once

	mu           sync.Mutex
	current      grader.Progress
	phaseStart   time.Time // when the phase began
	failed       int
	failureShown bool // a failure has been printed
	lineVisible  bool // a line stands on the terminal and must be erased
	tick         int
	logging      bool      // see Log
	lastLog      time.Time // when Log wrote its last line, or the phase began
}

// Start starts to show a grading's progress. live says that status is a terminal.
func (r *Report) Start(status io.Writer, live bool) *LiveProgress {
	u := &LiveProgress{report: r, status: status, redraws: live, begin: time.Now(), stopped: make(chan struct{})}
	u.phaseStart = u.begin
	if live {
		go u.animate()
	}
	return u
}

func (u *LiveProgress) animate() {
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

// logInterval is the time between the lines of Log.
const logInterval = 5 * time.Second

// Log shows the progress of the tests also if status is no terminal, as a new line every few seconds.
func (u *LiveProgress) Log() {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.logging = !u.redraws
}

// Progress updates the line.
func (u *LiveProgress) Progress(p grader.Progress) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if p.Stage != u.current.Stage {
		u.phaseStart, u.lastLog = time.Now(), time.Now()
		if p.Stage == string(build.StageLibrary) {
			u.erase()
			fmt.Fprintln(u.status, strings.Join(wrap(u.report.msg.libraryNote, u.report.opts.Width), "\n"))
		}
	}
	u.current = p
	if t := p.Failed; t != nil {
		u.failed++
		// The full report may take seconds more. Tests of parts that aren't written yet may fail first.
		if u.redraws && !u.failureShown && !t.Failure.Unfinished {
			u.failureShown = true
			u.erase()
			message := strings.Join(strings.Fields(u.report.localize(t.Failure.Message)), " ")
			line := fmt.Sprintf("%s  %s/%s  %s: %s", u.report.msg.fail, t.Part, t.Name, t.Failure.Property, message)
			fmt.Fprintln(u.status, truncate(line, u.report.opts.Width-2))
		}
	}
	if u.logging && p.Done < p.Total && time.Since(u.lastLog) >= logInterval {
		u.lastLog = time.Now()
		fmt.Fprintln(u.status, u.formatLine())
	}
	u.draw()
}

// FirstCause shows the cause of a failure above the line. See Report.FirstCause.
func (u *LiveProgress) FirstCause(t *grader.TestResult) {
	u.mu.Lock()
	defer u.mu.Unlock()
	o := u.report.opts
	o.Color = o.Color && u.redraws
	u.erase()
	New(u.status, o).FirstCause(t)
	u.failureShown = true
	u.draw()
}

func (u *LiveProgress) erase() {
	if u.lineVisible {
		fmt.Fprint(u.status, "\r\x1b[K")
		u.lineVisible = false
	}
}

func (u *LiveProgress) draw() {
	if !u.redraws || u.current.Stage == "" {
		return
	}
	spin := []string{"⠋", "⠙", "⠹", "⠸", "⠼", "⠴", "⠦", "⠧", "⠇", "⠏"}
	if u.report.opts.ASCII {
		spin = []string{"|", "/", "-", "\\"}
	}
	u.erase()
	fmt.Fprintf(u.status, "%s %s", u.report.style.accent(spin[u.tick%len(spin)]), truncate(u.formatLine(), u.report.opts.Width-4))
	u.lineVisible = true
}

// formatLine says how far the work is.
func (u *LiveProgress) formatLine() string {
	line := u.report.phaseName(u.current)
	switch {
	case u.current.Total > 0:
		line += fmt.Sprintf("  %d/%d", u.current.Done, u.current.Total)
	case u.current.Done > 0:
		line += fmt.Sprintf("  %d", u.current.Done)
	}
	if u.failed > 0 {
		line += "  " + fmt.Sprintf(u.report.msg.failedSoFar, u.failed)
	}
	if d := time.Since(u.phaseStart); d >= time.Second {
		line += fmt.Sprintf("  %.0f s", d.Seconds())
	}
	return line
}

// phaseName returns a phase's name in the report's language.
func (r *Report) phaseName(p grader.Progress) string {
	switch p.Stage {
	case string(build.StageCheck):
		return r.msg.phaseCheck
	case string(build.StageLibrary), string(build.StageDebugLibrary):
		return r.msg.phaseLibrary
	case string(build.StageSelfTest):
		return r.msg.phaseSelfTest
	case string(build.StageBuild):
		return r.msg.phaseBuild
	case string(build.StageCompile):
		return r.msg.phaseCompile
	case grader.StageTest:
		return r.msg.phaseTest
	case grader.StageRaces:
		return r.localize(i18n.New("looking for data races", "查找数据竞争"))
	case grader.StageHunt:
		return r.msg.phaseHunt
	case grader.StageShrink:
		return fmt.Sprintf(r.msg.phaseShrink, p.Actions)
	}
	return p.Stage
}

// FindingCauses shows the verdict while grader.FindCauses runs, so that nobody has to wait for it.
func (u *LiveProgress) FindingCauses(res *grader.Result) {
	u.Progress(grader.Progress{Stage: fmt.Sprintf(u.report.msg.phaseCause, u.report.failedHeadline(res))})
}

// Stop erases the line. It may be called more than once.
func (u *LiveProgress) Stop() {
	u.once.Do(func() { close(u.stopped) })
	u.mu.Lock()
	defer u.mu.Unlock()
	u.erase()
	u.redraws = false
}

// Result ends the progress and writes the report.
func (u *LiveProgress) Result(res *grader.Result) {
	u.Stop()
	u.report.Result(res)
}

// Interrupted ends the progress of a grading that was interrupted.
func (u *LiveProgress) Interrupted() {
	u.Stop()
	fmt.Fprintln(u.status, fmt.Sprintf(u.report.msg.interrupted, u.current.Done, u.current.Total))
}

package debug

// This file maps a failure report to a recorded run: it finds the step at which the failure, its cause or another
// reported event happened. A step is one server's handling of one event. Steps are numbered from 1, and 0 means that
// there is no such step.

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/recording"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
)

// Open moves to the step that caused the failure, and returns the debugger's opening text. The text shows the failure's
// timeline, which may scroll away, and then the failure, its cause and the current step. If the run passed, the debugger
// stays at the current step.
func (d *Debugger) Open() string {
	f := d.rec.Test.Failure
	if f == nil {
		return d.formatLine("%d steps. This is the last one. Type help for the commands, or back to see what happened before.\n",
			"共 %d 步，这是最后一步。输入 help 查看命令，输入 back 查看之前发生了什么。\n", len(d.rec.Steps)) + d.Here()
	}

	var b strings.Builder
	for _, e := range f.Steps {
		number := ""
		if n := d.stepOf(e); n > 0 {
			number = "#" + strconv.Itoa(n)
		}
		writeLine(&b, "  %-6s %s  %s  %s", number, formatTime(e.Time), e.What.In(d.lang), e.Code)
	}
	b.WriteString(d.formatFailure() + d.formatCause())
	for _, l := range view.MarkedLines(f.Cause) {
		writeLine(&b, "  %s  %s%s", l.Place(), l.Text, formatComment(l.Note.In(d.lang)))
	}

	d.current = d.openingStep()
	b.WriteString(d.formatLine("\n%d steps. Type paths for the statements of this one, or help for all commands.\n",
		"\n共 %d 步。输入 paths 查看这一步的语句，输入 help 查看所有命令。\n", len(d.rec.Steps)))
	return b.String() + d.formatStep()
}

func (d *Debugger) formatFailure() string {
	f := d.rec.Test.Failure
	return strings.Map(spaceIfUnprintable, f.Message.In(d.lang)) + "\n"
}

// formatCause returns a line about the failure's cause, or "". Several mistakes get a line each.
func (d *Debugger) formatCause() string {
	c := d.rec.Test.Failure.Cause
	n := d.causeStep()
	if c == nil {
		return ""
	}
	if f := d.rec.Test.Failure; len(f.Also) > 0 {
		var b strings.Builder
		for line := range strings.SplitSeq(view.DescribeCauses(f).In(d.lang), "\n") {
			writeLine(&b, "%s", line)
		}
		return b.String()
	}

	text := c.Title
	if n > 0 {
		text = i18n.Sprintf("%v (#%d)", "%v（#%d）", text, n)
	}
	if !c.What.IsZero() {
		text = i18n.Sprintf("%v: %v", "%v：%v", text, c.What)
	}
	if missing := view.Missing(c); !missing.IsZero() {
		text = i18n.Sprintf("%v %v", "%v%v", text, missing)
	}
	return strings.Map(spaceIfUnprintable, text.In(d.lang)) + "\n"
}

// openingStep returns the number of the step at which the debugger opens: the step of the cause if it is known, and
// otherwise usually the step of the failure.
func (d *Debugger) openingStep() int {
	if n := d.causeStep(); n > 0 {
		return n
	}

	// If the test has clients (f.Servers is set) or the run got stuck (f.Activity is set, but not for a flood), the
	// last step is nearly always an unrelated heartbeat. Instead, open at the last step that the timeline mentions.
	f := d.rec.Test.Failure
	if f != nil && (f.Servers > 0 || (len(f.Activity) > 0 && f.Property != string(check.RPCBudget))) {
		for _, e := range slices.Backward(f.Steps) {
			if n := d.stepOf(e); n > 0 {
				return n
			}
		}
	}
	return d.failingStep()
}

// causeStep returns the number of the step with the failure's cause, or 0.
func (d *Debugger) causeStep() int {
	if f := d.rec.Test.Failure; f != nil && f.Cause != nil {
		for i, s := range slices.Backward(d.rec.Steps) {
			if s.Server == f.Cause.Server && s.Time <= f.Cause.Time && !s.Down {
				return i + 1
			}
		}
	}
	return 0
}

// failingStep returns the number of the last step at or before the time of the failure. Later steps can exist, because
// a stuck run continues briefly while the grader checks for a deadlock.
func (d *Debugger) failingStep() int {
	n := len(d.rec.Steps)
	f := d.rec.Test.Failure
	for f != nil && n > 1 && d.rec.Steps[n-1].Time > f.Time {
		n--
	}
	return n
}

// stepOf returns the number of the step in which an event of the report happens, or 0.
func (d *Debugger) stepOf(e grader.TimelineEvent) int {
	return 1 + slices.IndexFunc(d.rec.Steps, func(s recording.Step) bool { return s.Server == e.Server && s.Time == e.Time })
}

// stepAt returns the number of the first step at or after time t. If the run ends before t, it returns the last step.
// The precision is the unit of the last digit that the user typed, such as 1 ms for "1.698".
//
// Users copy times from a report, where they are rounded and can match several steps. So if t matches an event in the
// report, stepAt returns the step of that event.
func (d *Debugger) stepAt(t, precision sim.Time) int {
	matches := func(exact sim.Time) bool {
		return precision <= sim.Millisecond && t-precision/2 <= exact && exact < t+precision
	}
	if f := d.rec.Test.Failure; f != nil {
		if n := d.causeStep(); n > 0 && matches(f.Cause.Time) {
			return n
		}
		for _, e := range slices.Concat(f.Steps, f.Events) {
			if n := d.stepOf(e); n > 0 && matches(e.Time) {
				return n
			}
		}
		if matches(f.Time) {
			return d.failingStep()
		}
	}

	if i := slices.IndexFunc(d.rec.Steps, func(s recording.Step) bool { return s.Time >= t }); i >= 0 {
		return i + 1
	}
	return len(d.rec.Steps)
}

// parseTime parses a time such as "2s", "1.698 s", "1.698" or "1698 ms". The returned precision is the unit of the
// last digit, for example 1 ms for "1.698". A plain integer is rejected, because it denotes a step number.
func parseTime(text string) (t, precision sim.Time, ok bool) {
	number, unit := text, sim.Second
	if rest, ok := strings.CutSuffix(text, "ms"); ok {
		number = rest
		unit = sim.Millisecond
	}
	number = strings.TrimSpace(strings.TrimRight(number, "s秒"))
	_, decimals, hasPoint := strings.Cut(number, ".")

	value, err := strconv.ParseFloat(number, 64)
	isStep := number == text && !hasPoint
	if err != nil || isStep || math.IsNaN(value) {
		return 0, 0, false
	}

	const longest = 1e18 // in nanoseconds; the limit keeps sim.Time from overflowing
	t = sim.Time(math.Round(min(max(value*float64(unit), 0), longest)))
	return t, max(1, sim.Time(float64(unit)/math.Pow10(len(decimals)))), true
}

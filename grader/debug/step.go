package debug

// This file describes one step: its event, what the server did in the order of execution, and what it printed.

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/recording"
	"github.com/raftlab/raftlab/internal/i18n"
)

func (d *Debugger) formatStep() string {
	if d.current == 0 {
		return d.formatLine("the start of the run", "运行的开始")
	}

	// The recording fills in Step.Changes lazily. Read the variables to make it do so for this step.
	d.values()
	s := &d.rec.Steps[d.current-1]

	var b strings.Builder
	fmt.Fprintf(&b, "#%d  %s  %s  %s", d.current, formatTime(s.Time), d.nodeName(s.Server), s.Cause.In(d.lang))
	if s.Detail != "" {
		b.WriteString("  " + s.Detail)
	}
	b.WriteString("\n")
	if s.Code != "" {
		fmt.Fprintf(&b, "    %s\n", s.Code)
	}

	details := d.rec.TraceStep(d.current - 1)
	for i, e := range s.Events {
		b.WriteString(d.formatWrites(s, details.Writes, i))
		b.WriteString(d.formatEvent(s, e))
	}
	b.WriteString(d.formatWrites(s, details.Writes, len(s.Events)))

	// Without a heading, a change at an unknown moment would seem to follow the events.
	unordered := d.formatWrites(s, details.Writes, recording.UnknownMoment)
	if unordered != "" && len(s.Events) > 0 {
		b.WriteString(d.formatLine("  At some point in this step:", "  在这一步中的某个时刻："))
	}
	b.WriteString(unordered)
	return b.String() + d.formatOutput(details)
}

// formatWrites lists the writes that come right after the given number of the step's events.
func (d *Debugger) formatWrites(s *recording.Step, writes []recording.Write, events int) string {
	var changed []string
	for _, c := range s.Changes {
		changed = append(changed, c.Field)
	}

	var b strings.Builder
	for _, w := range writes {
		if w.Events != events || repeatsRaft(w.Field, changed) {
			continue
		}
		before, after := d.names.Of(w.Field, w.Before), d.names.Of(w.Field, w.After)
		text := fmt.Sprintf("%s: %s → %s", w.Field, before, after)
		if w.After == "" { // a pointer on the way to the field has changed, and has a separate row
			continue
		}
		if w.Before == "" { // the server has just started, or a pointer has changed
			text = w.Field + " = " + after
			if slices.Contains(zeroValues, w.After) && !losesFields(s, w.Field) {
				continue
			}
		}
		writeLine(&b, "    %-24s  %s  %s", text, w.Code, w.Source)
	}
	return b.String()
}

// losesFields reports whether a pointer becomes nil in a step, so that its fields have no values any more.
func losesFields(s *recording.Step, pointer string) bool {
	return slices.ContainsFunc(s.Changes, func(c recording.Change) bool {
		return c.After == "" && strings.HasPrefix(c.Field, pointer+".")
	})
}

func (d *Debugger) formatEvent(s *recording.Step, e grader.TimelineEvent) string {
	what := e.What.In(d.lang)
	if e.Peer >= 0 {
		what = i18n.Sprintf("sends %v to %s", "向 %[2]s 发送 %[1]v", e.What, d.nodeName(e.Peer)).In(d.lang)
	}
	if e.Server >= 0 && e.Server != s.Server {
		what = d.nodeName(e.Server) + " " + what
	}
	return strings.TrimRight("    "+what+"  "+e.Detail, " ") + "\n"
}

var colorCode = regexp.MustCompile(`\x1b\[[\d;]*m`)

// formatOutput returns the lines that a step printed, below a heading.
func (d *Debugger) formatOutput(step recording.StepTrace) string {
	if step.Output == "" {
		return ""
	}

	var b strings.Builder
	if step.OutputCut {
		b.WriteString(d.formatLine("  The end of this step's output (grade --prints shows all of it):",
			"  这一步输出的末尾（grade --prints 会显示全部输出）："))
	} else {
		b.WriteString(d.formatLine("  Printed in this step:", "  这一步的输出："))
	}
	for line := range strings.Lines(colorCode.ReplaceAllString(step.Output, "")) {
		writeLine(&b, "    %s", line)
	}
	return b.String()
}

// repeatsRaft reports whether a variable is one of Raft's, which `names` has too. A service has a reference to its Raft,
// which is named rf in the starter code of every lab. For example, KVServer.rf.commitIndex is the same variable as
// commitIndex or Raft.commitIndex.
func repeatsRaft(variable string, names []string) bool {
	_, name, inRaft := strings.Cut("."+variable, ".rf.")
	return inRaft && (slices.Contains(names, name) || slices.Contains(names, "Raft."+name))
}

func spaceIfUnprintable(r rune) rune {
	if !unicode.IsPrint(r) {
		return ' '
	}
	return r
}

// zeroValues are the formatted values of variables that were not set yet. When a step starts a server, the step's
// description omits the variables with these values.
var zeroValues = []string{"0", "false", "nil", `""`, "[]", "{}", "free", "holds 0", "never"}

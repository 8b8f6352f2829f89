package debug

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/explain/recording"
	"github.com/raftlab/raftlab/internal/sandbox/host"
)

// when implements the command "when". It moves back to the most recent step that changed a variable or assigned to it,
// even if the assignment kept the value.
func (d *Debugger) when(arg string) string {
	v, problem := parseVariable(arg, d.values())
	if problem != nil {
		return problem.In(d.lang) + "\n"
	}

	from := d.current
	if d.lastWhen == (whenResult{v, from}) && from > 0 {
		// The user repeated the command, so skip the step that it found last time.
		from--
	}

	now := d.valueAt(v, from)
	for n := from; n > 0; n-- {
		before := d.valueAt(v, n-1)
		if now == host.Unknown || before == host.Unknown {
			return d.formatValue(host.Unknown) + "\n"
		}

		note := ""
		if before == now {
			// Step n didn't change the value, but it may have assigned the same value again. That can't be detected
			// for a list element such as nextIndex[2], because the index of an assignment is not recorded.
			all := d.assignments(n, v)
			if all == nil || v.selectors != "" {
				continue
			}
			note = d.formatLine("    assigns to %s, which was %s  %s  %s", "    给 %s 赋值，此前为 %s  %s  %s",
				v.field, d.formatValueOf(v, now), all[0].Code, strings.Map(spaceIfUnprintable, all[0].Source))
			note += d.formatLastChange(v, n)
		} else if v.valueIn(d.valuesAt(n)) == host.Unknown {
			// The step shows the change of the whole field, whose text may omit this element.
			note = fmt.Sprintf("    %v: %s → %s\n", v, d.formatValue(before), d.formatValue(now))
		}

		d.lastWhen = whenResult{v, n}
		d.current = n
		return d.formatStep() + note + d.formatVerdict() + d.formatEarlierAssignments(v)
	}
	return d.formatLine("%v has been %s from the start", "%v 从一开始就是 %s", v, d.formatValueOf(v, now))
}

// formatLastChange returns a line that names the last step, at or before step n, in which the value of v changed. It
// returns "" if the value never changed.
//
// This line saves the user from repeating the command "when" many times. For example, a follower may assign the same
// role again at every heartbeat.
func (d *Debugger) formatLastChange(v variable, n int) string {
	now := d.valueAt(v, n)
	for ; n > 0; n-- {
		if d.valueAt(v, n-1) != now {
			return d.formatLine("    it has had this value since #%d", "    从 #%d 起一直是这个值", n)
		}
	}
	return ""
}

// assignments returns the statements that assigned to v during step n of the run, the last one first. Steps are
// numbered from 1.
func (d *Debugger) assignments(n int, v variable) []recording.Change {
	if d.rec.Steps[n-1].Server != v.server {
		return nil
	}
	return d.rec.Assignments(n-1, v.field)
}

// formatEarlierAssignments lists the assignments to v up to the current step. It omits the latest assignment, which
// the command "when" already shows. Each source line appears only once, with the last step that executed it.
// Otherwise, a line that runs at every heartbeat would flood the list.
func (d *Debugger) formatEarlierAssignments(v variable) string {
	var b strings.Builder
	var places []string
	for n := d.current; n > 0; n-- {
		for i, a := range d.assignments(n, v) {
			alreadyShown := n == d.current && i == 0
			if !alreadyShown && !slices.Contains(places, a.Code) {
				places = append(places, a.Code)
				writeLine(&b, "  #%-5d %s  %s  %s", n, formatTime(d.rec.Steps[n-1].Time), a.Code, a.Source)
			}
		}
	}

	if places == nil {
		return ""
	}
	return d.formatLine("Earlier assignments to %s (the latest for each source line):",
		"此前对 %s 的赋值（每行只列最后一次）：", v.field) + b.String()
}

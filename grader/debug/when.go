package debug

import (
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
)

// when goes back to the last step that has changed a variable, or has assigned it the value that it already had.
func (d *Debugger) when(arg string) string {
	v, problem := parseVariable(arg, d.values())
	if problem != nil {
		return problem.In(d.lang) + "\n"
	}
	from := d.current
	if d.lastWhen == (whenResult{v, from}) && from > 0 {
		from-- // asked again, so look for the value before
	}

	now := v.value(d.valuesAt(from))
	for n := from; n > 0; n-- {
		note := ""
		if v.value(d.valuesAt(n-1)) == now {
			// The index in an assignment is unknown, so a single element stops only where it changes.
			all := d.assignments(n, v)
			if all == nil || v.index >= 0 {
				continue
			}
			note = d.formatLine("    assigns to %s, which was %s  %s  %s", "    给 %s 赋值，此前为 %s  %s  %s",
				v.field, now, all[0].Code, strings.Map(spaceIfUnprintable, all[0].Source))
			note += d.formatLastChange(v, n)
		}
		d.lastWhen = whenResult{v, n}
		d.current = n
		return d.formatStep() + note + d.formatVerdict() + d.formatEarlierAssignments(v)
	}
	return d.formatLine("%v has been %s from the start", "%v 从一开始就是 %s", v, now)
}

// formatLastChange names the last step before step n that has changed a variable. A follower may assign its role for each
// heartbeat, and then repeating when would hardly get there.
func (d *Debugger) formatLastChange(v variable, n int) string {
	now := v.value(d.valuesAt(n))
	for ; n > 0; n-- {
		if v.value(d.valuesAt(n-1)) != now {
			return d.formatLine("    it has had this value since #%d", "    从 #%d 起一直是这个值", n)
		}
	}
	return ""
}

// assignments returns the statements of step n that assign to a variable, the last one first.
func (d *Debugger) assignments(n int, v variable) []grader.Change {
	if d.rec.Steps[n-1].Server != v.server {
		return nil
	}
	return d.rec.Assignments(n-1, v.field)
}

// formatEarlierAssignments lists each line that has assigned to a variable before the one shown, with the last step in which
// it did. A line that runs for each heartbeat would otherwise hide the rest.
func (d *Debugger) formatEarlierAssignments(v variable) string {
	var b strings.Builder
	var places []string
	for n := d.current; n > 0; n-- {
		for i, a := range d.assignments(n, v) {
			if shown := n == d.current && i == 0; !shown && !slices.Contains(places, a.Code) {
				places = append(places, a.Code)
				writeLine(&b, "  #%-5d %s  %s  %s", n, formatTime(d.rec.Steps[n-1].Time), a.Code, a.Source)
			}
		}
	}
	if places == nil {
		return ""
	}
	return d.formatLine("Earlier assignments to %s, the last one of each line:", "此前对 %s 的赋值（每行只列最后一次）：", v.field) + b.String()
}

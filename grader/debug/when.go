package debug

import (
	"slices"
	"strings"
)

// when goes back to the last step that has changed a variable, or has assigned it the value that it already had.
func (d *Debugger) when(arg string) string {
	v, problem := parseVariable(arg, d.values())
	if problem != nil {
		return problem.In(d.lang) + "\n"
	}
	from := d.at
	if d.asked == (found{v, from}) && from > 0 {
		from-- // asked again, so look for the value before
	}

	now := v.value(d.valuesAt(from))
	for n := from; n > 0; n-- {
		note := ""
		if v.value(d.valuesAt(n-1)) == now {
			// The index in an assignment is unknown, so a single element stops only where it changes.
			place, source := d.assignment(n, v)
			if place == "" || v.index >= 0 {
				continue
			}
			note = d.say("    assigns to %s, which was %s  %s  %s", "    给 %s 赋值，此前为 %s  %s  %s", v.field, now, place, source)
		}
		d.asked = found{v, n}
		d.at = n
		return d.step() + note + d.verdict() + d.earlierAssignments(v)
	}
	return d.say("%v has been %s from the start", "%v 从一开始就是 %s", v, now)
}

// assignment returns the last statement of step n that assigns to a variable. place is "" if there is none.
func (d *Debugger) assignment(n int, v variable) (place, source string) {
	if d.rec.Steps[n-1].Server != v.server {
		return "", ""
	}
	place, source = d.rec.Assignment(n-1, v.field)
	return place, strings.Map(printable, source)
}

// earlierAssignments lists each line that has assigned to a variable before this step, with the last step in which
// it did. A line that runs for each heartbeat would otherwise hide the rest.
func (d *Debugger) earlierAssignments(v variable) string {
	var b strings.Builder
	var places []string
	for n := d.at - 1; n > 0; n-- {
		place, source := d.assignment(n, v)
		if place != "" && !slices.Contains(places, place) {
			places = append(places, place)
			writeLine(&b, "  #%-5d %s  %s  %s", n, clock(d.rec.Steps[n-1].Time), place, source)
		}
	}
	if places == nil {
		return ""
	}
	return d.say("Earlier assignments to %s, the last one of each line:", "此前对 %s 的赋值（每行只列最后一次）：", v.field) + b.String()
}

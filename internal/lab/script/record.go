package script

// This file formats a test's calls as Starlark code for a CallRecorder. The recorded lines become a scenario file,
// which reproduces the run without the test's loops and variables.

import (
	"fmt"
	"math"
	"strconv"
	"strings"

	"go.starlark.net/starlark"

	"github.com/raftlab/raftlab/internal/sim"
)

// notRecorded lists the cluster methods whose calls are not recorded automatically. Most of them either have no effect
// on the cluster, or only check values that the test computed. c.start, c.commit, c.freeze and c.hold_goroutines are
// listed because they record themselves.
var notRecorded = map[string]bool{
	"sleep": true, "until": true, "spawn": true, "wait_until": true, "rand": true, "chance": true, "pick": true,
	"shuffle": true, "wait_risk": true, "wait_messages": true, "hold_goroutines": true, "requests": true,
	"up": true, "reachable": true, "command": true, "start": true, "commit": true, "applied": true, "value": true,
	"last_applied": true,
	"leader":       true, "term": true, "rpcs": true, "bytes": true, "state_size": true, "snapshot_size": true,
	"budget": true, "fail": true, "expect": true, "wait_crash": true, "client": true, "client_rpcs": true,
	"heap_size": true, "round": true, "describe_round": true, "freeze": true,
}

// costMethods lists the cluster methods that measure a cost. Their results are stored in runner.readings.
var costMethods = map[string]bool{"rpcs": true, "bytes": true, "state_size": true}

// A reading is the result of one call that measures a cost, such as c.bytes().
type reading struct {
	at    sim.Time
	text  string // the call as Starlark code
	value int64
}

// recordBudget records a failed call of c.budget for a scenario file. The scenario must measure the cost again, but
// c.budget receives only a number and not the expression that produced it. So recordBudget uses the test's earlier
// measurements (r.readings) to build an expression with the same value, in one of these forms:
//
//	c.rpcs()
//	c.rpcs() - before
//	(c.rpcs() - before) * s / (c.now - t)
//	c.rpcs() - before - 12
//
// The last form is a fallback for tests that subtract an allowance. If no form fits, nothing is recorded.
func (r *runner) recordBudget(property string, name textValue, used, limit float64, unit string) {
	now := r.cluster.Now()
	record := func(from *reading, setup, expression string) {
		if from != nil {
			r.recorder.Line(from.at, setup)
		}
		r.recorder.Line(now, fmt.Sprintf("c.budget(%q, %v, %s, %s, %q)",
			property, name, expression, strconv.FormatFloat(limit, 'f', -1, 64), unit))
	}

	var last, since *reading // the later and the earlier reading for the fallback form
	for i := len(r.readings) - 1; i >= 0; i-- {
		if later := &r.readings[i]; later.at == now && float64(later.value) == used {
			record(nil, "", later.text)
			return
		}
	}

	for i := len(r.readings) - 1; i >= 0; i-- {
		later := &r.readings[i]
		if later.at != now {
			break
		}
		for k := i - 1; k >= 0; k-- {
			earlier := &r.readings[k]
			if earlier.text != later.text || earlier.at == now {
				continue
			}

			added := later.value - earlier.value
			switch {
			case float64(added) == used:
				record(earlier, "before = "+earlier.text, later.text+" - before")
				return
			case float64(added)*float64(sim.Second)/float64(now-earlier.at) == used:
				record(earlier, "before = "+earlier.text+"; t = c.now", fmt.Sprintf("(%s - before) * s / (c.now - t)", later.text))
				return
			case since == nil && float64(added) > used && used == math.Trunc(used):
				last, since = later, earlier
			}
		}
	}

	if since != nil {
		record(since, "before = "+since.text, fmt.Sprintf("%s - before - %d",
			last.text, last.value-since.value-int64(used)))
	}
}

// callText formats a call of a cluster method as Starlark code. Client operations get wait = False, so that they do
// not delay the next line of the scenario, which must run at its recorded time.
func (r *runner) callText(a call) string {
	var parts []string
	for _, v := range a.args {
		parts = append(parts, formatLiteral(v))
	}
	for _, p := range a.kw {
		k, _ := starlark.AsString(p[0])
		if clientCalls[a.name] && (k == "within" || k == "wait") {
			continue
		}
		parts = append(parts, k+" = "+formatLiteral(p[1]))
	}
	if clientCalls[a.name] {
		parts = append(parts, "wait = False")
	}
	return fmt.Sprintf("c.%s(%s)", a.name, strings.Join(parts, ", "))
}

func formatLiteral(v starlark.Value) string {
	switch v := v.(type) {
	case linkValue:
		return LinkText(v.Link)
	case starlark.Iterable:
		var parts []string
		for x := range starlark.Elements(v) {
			parts = append(parts, formatLiteral(x))
		}
		return "[" + strings.Join(parts, ", ") + "]"
	}
	return v.String()
}

// DurationText formats a duration as Starlark code.
func DurationText(t sim.Time) string {
	switch {
	case t > 0 && t%sim.Second == 0:
		return fmt.Sprintf("%d * s", t/sim.Second)
	case t%sim.Millisecond == 0:
		return fmt.Sprintf("%d * ms", t/sim.Millisecond)
	case t%sim.Microsecond == 0:
		return fmt.Sprintf("%d * us", t/sim.Microsecond)
	}
	return fmt.Sprint(int64(t))
}

// LinkText formats a link as Starlark code.
func LinkText(l sim.Link) string {
	switch l {
	case sim.Reliable:
		return "reliable"
	case sim.Unreliable:
		return "unreliable"
	case sim.LongReordering:
		return "long_reordering"
	case sim.CourseUnreliable:
		return "course_unreliable"
	case sim.CourseReordering:
		return "course_reordering"
	}

	s := fmt.Sprintf("link(min = %s, max = %s", DurationText(l.Min), DurationText(l.Max))
	if l.Loss > 0 {
		s += fmt.Sprintf(", loss = %g", l.Loss)
	}
	if l.Dup > 0 {
		s += fmt.Sprintf(", dup = %g", l.Dup)
	}
	if l.Late > 0 {
		s += fmt.Sprintf(", late = %g, late_min = %s, late_max = %s",
			l.Late, DurationText(l.LateMin), DurationText(l.LateMax))
		if l.LateReplies {
			s += ", late_replies = True"
		}
	}
	if l.Course {
		s += ", course = True"
	}
	return s + ")"
}

package script

// This file implements two groups of the cluster's Starlark methods: measurements of costs, such as c.rpcs (mRPCs),
// and assertions, such as c.budget (mBudget) and c.expect (mExpect).

import (
	"fmt"
	"math"
	"slices"
	"strconv"

	"go.starlark.net/starlark"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
)

// countStats implements calls such as c.rpcs(server). It sums the counter that f selects over the given servers, or
// over all servers if the script passes none.
func (r *runner) countStats(a call, f func(sim.Stats) uint64) (starlark.Value, error) {
	var v starlark.Value
	if err := a.unpack("server?", &v); err != nil {
		return nil, err
	}
	ns, err := r.parseServers(v, nil)
	if err != nil {
		return nil, err
	}
	if ns == nil {
		for i := 0; i < r.cluster.Servers(); i++ {
			ns = append(ns, i)
		}
	}

	total := uint64(0)
	for _, n := range ns {
		total += f(r.cluster.Stats(n))
	}
	return starlark.MakeUint64(total), nil
}

func (r *runner) mRPCs(a call) (starlark.Value, error) {
	return r.countStats(a, func(s sim.Stats) uint64 { return s.Calls })
}

// mClientRPCs returns the number of RPCs that one client sent, or that all clients sent.
func (r *runner) mClientRPCs(a call) (starlark.Value, error) {
	client := -1
	if err := a.unpack("client?", &client); err != nil {
		return nil, err
	}
	if err := r.checkClient(client); client != -1 && err != nil {
		return nil, err
	}

	total := uint64(0)
	for n := r.cluster.Servers(); n < r.cluster.Nodes(); n++ {
		if client == -1 || n == r.cluster.Servers()+client {
			total += r.cluster.Stats(n).Calls
		}
	}
	return starlark.MakeUint64(total), nil
}

func (r *runner) mBytes(a call) (starlark.Value, error) {
	return r.countStats(a, func(s sim.Stats) uint64 { return s.Bytes })
}

// mGoroutines returns the number of goroutines of all running servers.
func (r *runner) mGoroutines(a call) (starlark.Value, error) {
	if err := a.unpack(); err != nil {
		return nil, err
	}
	n := 0
	for _, dump := range r.dumpGoroutines() {
		n += len(parseDump(dump))
	}
	return starlark.MakeInt(n), nil
}

// mStateSize returns the size in bytes of a server's saved state without the snapshot.
func (r *runner) mStateSize(a call) (starlark.Value, error) {
	n, err := r.unpackServer(a)
	if err != nil {
		return nil, err
	}
	return starlark.MakeInt(r.stateSize(n)), nil
}

// mSnapshotSize returns the size in bytes of a server's snapshot.
func (r *runner) mSnapshotSize(a call) (starlark.Value, error) {
	n, err := r.unpackServer(a)
	if err != nil {
		return nil, err
	}
	return starlark.MakeInt(len(r.cluster.Disk(n).Snapshot)), nil
}

// mBudget implements c.budget, which records a measured cost, such as a number of RPCs. If `used` exceeds `limit`, the
// lab's test fails. A budget that is marked as advice is only recorded.
func (r *runner) mBudget(a call) (starlark.Value, error) {
	var prop, unit string
	var name textValue
	var used, limit starlark.Value
	advice := false
	if err := a.unpack("property", &prop, "name", &name, "used", &used, "limit", &limit, "unit?", &unit,
		"advice?", &advice); err != nil {
		return nil, err
	}
	p, err := parseProperty(prop)
	if err != nil {
		return nil, err
	}
	u, ok1 := starlark.AsFloat(used)
	l, ok2 := starlark.AsFloat(limit)
	if !ok1 || !ok2 {
		return nil, fmt.Errorf("budget: expected numbers, found %s and %s", used, limit)
	}

	advice = advice || r.isAdviceOnly()
	m := Measurement{Name: name.Text, Used: u, Limit: l, Unit: unitOf(unit)}
	if advice {
		m.Advice = p
	}
	r.outcome.Budgets = append(r.outcome.Budgets, m)
	if u <= l || advice {
		return starlark.None, nil
	}

	if r.recorder != nil {
		r.recordBudget(prop, name, u, l, unit)
	}
	v := m.Violation(p)
	v.Period = r.measurementPeriod()
	if p == check.ClientProgress { // other budgets limit the costs of many operations
		v.JudgedID = r.running.lastResult
	}
	return nil, r.violate(v)
}

// Violation describes a measurement above its limit as a violation of p.
func (m Measurement) Violation(p check.Property) *check.Violation {
	used := formatRounded(m.Used)
	limit := formatRounded(m.Limit)
	return &check.Violation{
		Property: p, Server: -1, Peer: -1,
		Message:  i18n.Sprintf("%v: %s %v, but the limit is %s", "%v：%s %v，上限为 %s", m.Name, used, m.Unit, limit),
		Expected: i18n.Sprintf("at most %s %v", "最多 %s %v", limit, m.Unit),
		Found:    i18n.Sprintf("%s %v", "%s %v", used, m.Unit),
	}
}

// formatRounded formats f with at most one decimal place.
func formatRounded(f float64) string { return strconv.FormatFloat(math.Round(f*10)/10, 'f', -1, 64) }

// measurementPeriod returns the duration that the script's latest measurement covers. For example, if the script
// called c.rpcs() 2 s ago and again now, the period is 2 s. Without an earlier call, the period is the whole run so
// far. It is 0 if the script measured nothing at the current virtual time.
func (r *runner) measurementPeriod() sim.Time {
	now := r.cluster.Now()
	n := len(r.readings) - 1
	if n < 0 || r.readings[n].at != now {
		return 0
	}

	for _, earlier := range slices.Backward(r.readings[:n]) {
		if earlier.at != now && earlier.text == r.readings[n].text {
			return now - earlier.at
		}
	}
	return now
}

// mNoBusyLoop reports a violation if a busy loop was detected in any server or client so far.
func (r *runner) mNoBusyLoop(a call) (starlark.Value, error) {
	if err := a.unpack(); err != nil {
		return nil, err
	}
	if busy := r.checker.Busy(); len(busy) > 0 {
		return nil, r.violate(busy[0])
	}
	return starlark.None, nil
}

// mNoUsurper reports a violation if, at any time so far, two servers acted as leaders of the same term.
func (r *runner) mNoUsurper(a call) (starlark.Value, error) {
	if err := a.unpack(); err != nil {
		return nil, err
	}
	if v := r.checker.Usurper(); v != nil {
		r.checker.Report(v)
		if r.checker.Violation() != nil { // otherwise, RunConfig.Tolerate lists the check
			return nil, errEnded
		}
	}
	return starlark.None, nil
}

// failedCheck holds the arguments of c.fail and c.expect that describe the violation.
type failedCheck struct {
	property                 string
	message, expected, found textValue
	server                   int
	logs                     logsValue
	judges                   *starlark.List // the names of operations of c.ask, or nil
}

// judgedOperation returns the ID of the operation that the check is about, or 0. By default, that is the one whose result
// the thread has just got. But a check of the balance reads the result of a Query, and judges the last Join or Leave.
func (b *failedCheck) judgedOperation(r *runner) uint64 {
	if b.judges == nil {
		return r.running.lastResult
	}

	names := slices.Collect(b.judges.Elements())
	for _, o := range slices.Backward(r.answeredAsks) {
		if slices.Contains(names, starlark.Value(starlark.String(o.Key))) {
			return o.ID
		}
	}
	return r.running.lastResult
}

func (b *failedCheck) violate(r *runner) error {
	p, err := parseProperty(b.property)
	if err != nil {
		return err
	}
	return r.violate(&check.Violation{
		Property: p, Server: b.server, Peer: -1, JudgedID: b.judgedOperation(r),
		Message: b.message.Text, Expected: b.expected.Text, Found: b.found.Text, Logs: b.logs.comparison,
	})
}

func (r *runner) mFail(a call) (starlark.Value, error) {
	failure := failedCheck{server: -1}
	err := a.unpack("property", &failure.property, "message", &failure.message, "server?", &failure.server,
		"expected?", &failure.expected, "found?", &failure.found, "logs?", &failure.logs, "judges?", &failure.judges)
	if err != nil {
		return nil, err
	}
	return nil, failure.violate(r)
}

func (r *runner) mExpect(a call) (starlark.Value, error) {
	var cond condition
	failure := failedCheck{server: -1}
	err := a.unpack("condition", &cond, "property", &failure.property, "message", &failure.message,
		"server?", &failure.server, "expected?", &failure.expected, "found?", &failure.found,
		"judges?", &failure.judges)
	if err != nil {
		return nil, err
	}
	if _, err := parseProperty(failure.property); err != nil {
		return nil, err
	}

	if cond {
		return starlark.None, nil
	}
	return nil, failure.violate(r)
}

package grader

import (
	"fmt"
	"strings"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs"
)

// maxTraceNodes limits the number of servers, and of clients, in a trace file, which is untrusted input.
const maxTraceNodes = 100

// ReadTrace returns the verdict on a recorded run without running anything. It also returns the
// run's lab if that lab is built in, and otherwise nil. The lab's tests may have changed since the trace was written.
func ReadTrace(t *sim.Trace) (*TestResult, *Lab, error) {
	h := t.Header
	if h.Servers < 0 || h.Clients < 0 || h.Servers > maxTraceNodes || h.Clients > maxTraceNodes {
		return nil, nil, fmt.Errorf("the trace has %d servers and %d clients, but the limit is %d of each",
			h.Servers, h.Clients, maxTraceNodes)
	}

	part, name, _ := strings.Cut(h.Test, "/")
	res := &TestResult{Name: name, Part: part, Status: Passed, Runs: []RunResult{{
		Seed: h.Seed, Status: Passed, Hash: t.Hash.String(), Records: uint64(len(t.Records)),
	}}}
	run := &res.Runs[0]

	// Cite the paper like the trace's lab if it is built in, and otherwise like the Raft lab.
	var lab *Lab
	hints, err := readHints(labs.Raft(), nil, labs.Named)
	if _, ok := labs.Named(h.Lab); ok && err == nil {
		lab, err = OpenLab(h.Lab)
		if err == nil {
			hints = lab.hints
			if test, err := lab.Test(part, name); err == nil {
				res.Title = test.Title
				res.Max = test.Points
			}
		}
	}
	if err != nil {
		return nil, nil, err
	}

	line := "" // the line of the test script that is executing
	for i := range t.Records {
		r := &t.Records[i]
		run.Virtual = r.T
		switch {
		case r.Kind == sim.RecLine:
			line = r.Name
		case r.Kind == sim.RecViolation && res.Failure == nil:
			res.Status, run.Status = Failed, Failed
			res.Failure = &Failure{Violation: Violation{
				Kind: check.KindOf(check.Property(r.Name)), Property: r.Name, Section: hints[r.Name].Section, Seed: h.Seed,
				Time: failureTime(&h, r), Server: r.Node, Message: i18n.Text{En: h.Failure["en"], Zh: h.Failure["zh"]},
				Test: line, Source: h.Lines[line], History: decodeHistory(&h),
			}}
		}
	}
	if res.Failure != nil && h.Clients > 0 {
		res.Failure.Servers = h.Servers
	}
	return res, lab, nil
}

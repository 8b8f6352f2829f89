package grader

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"hash"
	"strings"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/analysis/diagnosis"
	"github.com/raftlab/raftlab/grader/internal/analysis/exectrace"
	"github.com/raftlab/raftlab/grader/internal/analysis/roles"
	"github.com/raftlab/raftlab/grader/internal/analysis/timeline"
	"github.com/raftlab/raftlab/grader/script"
	"github.com/raftlab/raftlab/grader/sim"
	"github.com/raftlab/raftlab/labs"
)

// A Trace is the recording of a run.
type Trace struct {
	header sim.Header
	rec    *sim.Recorder
}

// Encode returns the trace as a file, in the format of docs/trace.md.
func (t *Trace) Encode() ([]byte, error) {
	var b bytes.Buffer
	err := t.rec.WriteTrace(&b, t.header)
	return b.Bytes(), err
}

// maxTraceNodes bounds the servers and the clients of a trace, which is untrusted input.
const maxTraceNodes = 100

// ReadTrace returns the verdict on a recorded run, with its explanation, without running
// anything. The lab is nil unless it is a built-in one; its tests may have changed since
// the trace was written.
func ReadTrace(t *sim.Trace) (*TestResult, *Lab, error) {
	h := t.Header
	if h.Servers < 0 || h.Clients < 0 || h.Servers > maxTraceNodes || h.Clients > maxTraceNodes {
		return nil, nil, fmt.Errorf("the trace has %d servers and %d clients, but the limit is %d of each", h.Servers, h.Clients, maxTraceNodes)
	}
	part, name, _ := strings.Cut(h.Test, "/")
	res := &TestResult{Name: name, Part: part, Status: Passed, Runs: []RunResult{{
		Seed: h.Seed, Status: Passed, Hash: t.Hash.String(), Records: uint64(len(t.Records)),
	}}}
	run := &res.Runs[0]
	var lab *Lab
	hints, err := readHints(labs.Raft(), nil, labs.Named)
	if _, ok := labs.Named(h.Lab); ok && err == nil {
		lab, err = OpenLab(h.Lab)
		if err == nil {
			hints = lab.hints
			if test, err := lab.test(part, name); err == nil {
				res.Title = test.Title
				res.Max = test.Points
			}
		}
	}
	if err != nil {
		return nil, nil, err
	}

	events := timeline.New(h.Servers, h.Clients)
	events.GroupSize = h.GroupSize
	line, peer := "", -1
	for i := range t.Records {
		r := &t.Records[i]
		run.Virtual = r.T
		events.Watch(r)
		switch {
		case r.Kind == sim.RecLine:
			line = r.Name
		case r.Kind == sim.RecViolation && res.Failure == nil:
			res.Status, run.Status = Failed, Failed
			about := hints[r.Name]
			peer = r.Peer
			res.Failure = &Failure{
				Kind: check.KindOf(check.Property(r.Name)), Property: r.Name, Section: about.Section, Seed: h.Seed,
				Time: r.T, Server: r.Node, Message: i18n.Text{En: h.Failure["en"], Zh: h.Failure["zh"]},
				Test: line, Source: h.Lines[line], History: decodeHistory(&h),
			}
		}
	}
	if f := res.Failure; f != nil {
		p := &Program{lab: &Lab{Lab: &script.Lab{Hints: -1}, hints: hints}} // a trace gets all hints
		if h.Module != "" {
			p.types = func() (json.RawMessage, error) { return h.Types, nil }
		}
		v := &check.Violation{Property: check.Property(f.Property), Time: f.Time, Server: f.Server, Peer: peer}
		x := new(timeline.Explanation)
		f.analyze(func() { x = events.Explain(v, p.messages(), nil) })
		p.fillFailure(f, x, nil)
		oneRaft := h.GroupSize == 0 && h.Servers <= maxDiagnosedServers
		if oneRaft && !f.isExplained() && diagnosis.Explains(v.Property, h.Clients > 0) {
			f.analyze(func() { p.fillFailure(f, nil, findCauseInTrace(t, f)) })
		}
		if h.Clients > 0 {
			f.Servers = h.Servers
		}
	}
	return res, lab, nil
}

// maxDiagnosedServers is how many servers fit into the bit masks of the diagnosis.
const maxDiagnosedServers = 64

// findCauseInTrace returns the cause that the records of a trace show, or nil. It has no lines.
func findCauseInTrace(t *sim.Trace, f *Failure) *Cause {
	rec := exectrace.NewRecorder(exectrace.Parse(nil), t.Header.Servers, f.Time, causesCost)
	for i := range t.Records {
		rec.Watch(&t.Records[i])
	}
	return diagnosis.Find(rec.Tape(), roles.Infer([]*exectrace.Trace{rec.Tape()}, nil), nil, f.symptom())
}

// failureText returns the Failure of a trace's header.
func failureText(f *Failure) map[string]string {
	if f == nil {
		return nil
	}
	return map[string]string{"en": f.Message.En, "zh": f.Message.Zh}
}

// historyField is where a trace's Extra keeps Failure.History as JSON.
const historyField = "history"

// encodeHistory returns the Extra of a trace's header.
func encodeHistory(f *Failure) map[string]string {
	if f == nil || len(f.History) == 0 {
		return nil
	}
	b, err := json.Marshal(f.History)
	if err != nil {
		panic(err) // numbers and texts
	}
	return map[string]string{historyField: string(b)}
}

// decodeHistory reads what encodeHistory wrote. A trace is untrusted input: anything else
// counts as no history.
func decodeHistory(h *sim.Header) []check.Operation {
	var lines []check.Operation
	if json.Unmarshal([]byte(h.Extra[historyField]), &lines) != nil {
		return nil
	}
	seen := make(map[uint64]bool)
	for _, l := range lines {
		if seen[l.ID] {
			return nil
		}
		seen[l.ID] = true
	}
	return lines
}

// A behaviorHash covers when servers sent messages to whom, and when they applied commands. It
// covers no names, no printed lines and no contents of messages, so it stays the same if someone
// renames and reformats a program. Times are in milliseconds, because additional log messages
// take some nanoseconds.
type behaviorHash struct {
	sum hash.Hash
	buf []byte
}

func newBehaviorHash() *behaviorHash { return &behaviorHash{sum: sha256.New()} }

// Watch adds a record.
func (b *behaviorHash) Watch(r *sim.Record) {
	if r.Kind != sim.RecSend && r.Kind != sim.RecApply {
		return
	}
	b.buf = append(b.buf[:0], byte(r.Kind), byte(r.Node), byte(r.Peer))
	b.buf = binary.AppendUvarint(b.buf, uint64(r.T/sim.Millisecond))
	b.buf = binary.AppendUvarint(b.buf, r.Index)
	b.sum.Write(b.buf)
}

func (b *behaviorHash) String() string { return hex.EncodeToString(b.sum.Sum(nil)[:16]) }

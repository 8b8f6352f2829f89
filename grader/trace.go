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

// A Trace is the list of all simulator events (records) in a run, such as sent messages, saves and crashes.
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

// maxTraceNodes limits the number of servers, and of clients, in a trace file, which is untrusted input.
const maxTraceNodes = 100

// ReadTrace returns the verdict on a recorded run, with its explanation, without running anything. It also returns the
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

	// Use the hints of the trace's lab if it is built in, and otherwise those of the Raft lab.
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
	line := "" // the line of the test script that is executing
	peer := -1 // the other server involved in the violation, or -1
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
		// The code that explains failures needs a Program, so make one without servers. Hints: -1 means all hints.
		p := &Program{lab: &Lab{Lab: &script.Lab{Hints: -1}, hints: hints}}
		if h.Module != "" {
			p.types = func() (json.RawMessage, error) { return h.Types, nil }
		}

		v := &check.Violation{Property: check.Property(f.Property), Time: f.Time, Server: f.Server, Peer: peer}
		explanation := new(timeline.Explanation)
		f.analyze(func() { explanation = events.Explain(v, p.messages(), nil) })
		p.fillFailure(f, explanation, nil)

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

// maxDiagnosedServers is the number of servers that fit into the bit masks of package diagnosis.
const maxDiagnosedServers = 64

// findCauseInTrace looks for the cause of f using only the simulator's events, and returns nil if it finds none. The
// cause has no source lines.
func findCauseInTrace(t *sim.Trace, f *Failure) *Cause {
	rec := exectrace.NewRecorder(exectrace.Parse(nil), t.Header.Servers, f.Time, causesCost)
	for i := range t.Records {
		rec.Watch(&t.Records[i])
	}
	return diagnosis.Find(rec.Trace(), roles.Infer([]*exectrace.Trace{rec.Trace()}, nil), nil, f.symptom())
}

// failureText returns the failure's message by language, for sim.Header.Failure, or nil if f is nil.
func failureText(f *Failure) map[string]string {
	if f == nil {
		return nil
	}
	return map[string]string{"en": f.Message.En, "zh": f.Message.Zh}
}

// historyField is the key in sim.Header.Extra under which a trace stores Failure.History as JSON.
const historyField = "history"

// encodeHistory returns a value for sim.Header.Extra that contains f.History, or nil if there is no history.
func encodeHistory(f *Failure) map[string]string {
	if f == nil || len(f.History) == 0 {
		return nil
	}
	b, err := json.Marshal(f.History)
	if err != nil {
		panic(err) // unreachable: a history contains only numbers and strings
	}
	return map[string]string{historyField: string(b)}
}

// decodeHistory returns the history that encodeHistory stored in a trace's header. A trace is untrusted input, so
// malformed JSON or duplicate operation IDs yield nil.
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

// A behaviorHash computes RunResult.Behavior. It hashes the time, sender and receiver of each message, and the time
// and index of each applied command. It ignores names, printed output and the contents of messages, so it stays the
// same if someone renames identifiers and reformats the program. Times are truncated to milliseconds, because
// additional log statements shift them by a few nanoseconds.
type behaviorHash struct {
	sum hash.Hash
	buf []byte
}

func newBehaviorHash() *behaviorHash { return &behaviorHash{sum: sha256.New()} }

// Watch implements sim.Watcher. It adds sent messages and applied commands to the hash.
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

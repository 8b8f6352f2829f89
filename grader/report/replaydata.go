package report

// This file collects the data with which a browser animates one run: the simulator's trace, the failure and the decoded
// messages.

import (
	"encoding/json"
	"io"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/recording"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/protocol/payload"
	"github.com/raftlab/raftlab/internal/shards"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/request"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// ReplayPage holds the data that a browser needs to replay one run of a test.
type ReplayPage struct {
	Lang  string // the initial language, "en" or "zh"
	Lab   *grader.Lab
	Test  *grader.TestResult
	Run   *grader.RunResult
	Trace []byte // the contents of the trace file
	// Variables contains the servers' variables during the run. The field is nil if only the trace is available,
	// because the program must run again to read its variables.
	Variables *recording.Variables
	// Again is the command that repeats the run. Hints is the number of hints to show.
	Again string
	Hints int
	// Questions are interview questions about the run, for an examiner. They are shown with their answers.
	Questions []recording.Question
	// Preface is trusted HTML that stands above the player. Title names the page instead of the test. Both may be empty.
	Preface, Title string
}

// decodedBudget limits how many bytes of messages, saved state and commands are decoded for one trace. The newest data
// is decoded first, and the player shows the rest as raw bytes.
const decodedBudget = 6 << 20

// shownElems limits the length of a decoded slice or array. If it is longer, only its last elements are shown.
const shownElems = 40

// WriteJSON writes the run as JSON, for a web page that already contains the player. The object has the same data as
// the HTML replay, with the trace file under the key "trace".
func (p *ReplayPage) WriteJSON(w io.Writer) error {
	t, err := sim.DecodeTrace(p.Trace)
	if err != nil {
		return err
	}
	return json.NewEncoder(w).Encode(recordedRun{p.buildRunInfo(t), p.Trace})
}

// A recordedRun is a run with its trace file.
type recordedRun struct {
	*runInfo
	Trace []byte `json:"trace"`
}

// name returns "part/test", or only the test's name if it belongs to no part, as in a lesson.
func (p *ReplayPage) name() string { return strings.Trim(p.Test.ID(), "/") }

// runInfo is the information that the player shows next to the trace. Its TypeScript type is RunInfo in
// site/src/base/go.d.ts.
type runInfo struct {
	Test   string    `json:"test"`
	Title  i18n.Text `json:"title"`
	Seed   uint64    `json:"seed"`
	Passed bool      `json:"passed"`
	Hash   string    `json:"hash"`
	Grader string    `json:"grader"`
	// Failure contains only the hints to show. MoreHints is the number of omitted hints.
	Failure   *view.Failure `json:"failure,omitempty"`
	MoreHints int           `json:"moreHints,omitempty"`
	Again     string        `json:"again,omitempty"` // the command that repeats the run

	Sources   map[string]string    `json:"sources"` // the source code of the test, by file name
	Variables *recording.Variables `json:"variables,omitempty"`
	Questions []recording.Question `json:"questions,omitempty"`
	*Decoded
}

// Decoded holds the messages, saved state and commands of a student's servers, in readable form.
type Decoded struct {
	// Values holds the decoded values. At[i] lists the values of the trace's record i, as indexes into Values. Records
	// with the same data share their values.
	Values []any         `json:"values"`
	At     map[int][]int `json:"at"`
	// Shards lists the changes in the placement of shards. It is empty unless the run is of a sharded service.
	Shards []shards.ShardStep `json:"shards,omitempty"`
}

func (p *ReplayPage) buildRunInfo(t *sim.Trace) *runInfo {
	info := &runInfo{
		Test: p.name(), Title: p.Test.Title, Seed: p.Run.Seed, Passed: p.Run.Status == grader.Passed,
		Hash: p.Run.Hash, Grader: t.Header.Engine, Again: p.Again,
		Sources: make(map[string]string), Variables: p.Variables, Questions: p.Questions, Decoded: Decode(t),
	}

	if f := p.Test.Failure; f != nil && f.Seed == p.Run.Seed && !info.Passed {
		n := min(max(p.Hints, 0), len(f.Hints))
		info.MoreHints = len(f.Hints) - n
		info.Failure = view.ForPage(view.WithHints(f, n))
	}

	for i := range t.Records {
		if r := &t.Records[i]; r.Kind == sim.RecLine {
			if file, _, _ := strings.Cut(r.Name, ":"); info.Sources[file] == "" && p.Lab != nil {
				info.Sources[file] = p.Lab.File(file)
			}
		}
	}
	return info
}

// Decode decodes the messages, saved state and commands in a trace. It starts with the newest record and decodes at
// most 6 MiB. For a run of the reference Raft, the result is empty, because the player decodes that data itself.
func Decode(t *sim.Trace) *Decoded {
	d := &Decoded{Values: []any{}, At: make(map[int][]int)}
	if t.Header.Module == "" {
		return d
	}

	types, _, err := payload.ParseModule(t.Header.Types)
	if err != nil {
		// Without the program's type descriptions, the decoder uses the field names in the encoded data.
		types = nil
	}
	d.Shards = shards.Steps(t, types)

	known := make(map[string][]int) // maps data that was already decoded to its indexes in d.Values
	left := decodedBudget
	for at := len(t.Records) - 1; at >= 0; at-- {
		r := &t.Records[at]
		kind, data := "", r.Data
		switch r.Kind {
		case sim.RecSend, sim.RecSave:
			kind = "gob"
		case sim.RecApply:
			kind = "command"
		case sim.RecRequest:
			if request.Start.Is(r.Name) {
				kind = "command"
			}
		}
		if kind == "" || len(data) == 0 {
			continue
		}

		key := kind + string(data)
		ids, ok := known[key]
		if !ok {
			left -= len(data)
			if left < 0 {
				continue
			}
			if kind == "command" {
				ids = []int{d.addValue(wire.CommandText(data))}
			} else if vs, err := types.Values(data); err == nil {
				for _, v := range vs {
					ids = append(ids, d.addValue(compactValue(v)))
				}
			}
			known[key] = ids
		}
		if len(ids) > 0 {
			d.At[at] = ids
		}
	}
	return d
}

// addValue appends v to d.Values and returns its index.
func (d *Decoded) addValue(v any) int {
	d.Values = append(d.Values, v)
	return len(d.Values) - 1
}

// compactValue converts v to the compact JSON form that the player reads:
//
//	scalar          its text
//	struct          {"t": type, "f": [[name, value], ...]}
//	slice or array  {"t": type, "n": length, "e": [the last shownElems elements]}
//	map             {"t": type, "m": [[key, value], ...]}
func compactValue(v payload.Value) any {
	type obj = map[string]any
	named := func(o obj) obj {
		if v.Type != "" {
			o["t"] = v.Type
		}
		return o
	}

	switch v.Kind {
	case "struct":
		fields := make([][2]any, len(v.Fields))
		for i, f := range v.Fields {
			fields[i] = [2]any{f.Name, compactValue(f.Value)}
		}
		return named(obj{"f": fields})
	case "slice", "array":
		elems := v.Elems[max(0, len(v.Elems)-shownElems):]
		list := make([]any, len(elems))
		for i, e := range elems {
			list[i] = compactValue(e)
		}
		return named(obj{"n": len(v.Elems), "e": list})
	case "map":
		entries := make([][2]any, len(v.Entries))
		for i, e := range v.Entries {
			entries[i] = [2]any{compactValue(e.Key), compactValue(e.Value)}
		}
		return named(obj{"m": entries})
	}
	return v.Text
}

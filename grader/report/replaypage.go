package report

import (
	"bytes"
	"compress/gzip"
	_ "embed"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/analysis/shards"
	"github.com/raftlab/raftlab/grader/internal/protocol/payload"
	"github.com/raftlab/raftlab/grader/internal/protocol/request"
	"github.com/raftlab/raftlab/grader/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// player is the page's player as one HTML file. `make player` builds it from site/src/player,
// and a test there checks that it is up to date.
//
//go:embed player/player.html
var player string

// ReplayPage is one run of a test, for a browser.
type ReplayPage struct {
	Lang  string // "en" or "zh": the language it opens in
	Lab   *grader.Lab
	Test  *grader.TestResult
	Run   *grader.RunResult
	Trace []byte // the trace file
	// Variables is nil if there is only a trace, and no program to repeat it with.
	Variables *grader.Variables
	// Again is the command that repeats the run. Hints is the number of hints to show.
	Again string
	Hints int
	// Questions are for an examiner. They are shown with their answers.
	Questions []grader.Question
}

// decodedBudget limits the bytes of messages and disks that are decoded. Beyond it, the oldest
// ones are shown as bytes.
const decodedBudget = 6 << 20

// shownElems limits how many elements of a saved list are shown. They are the last ones.
const shownElems = 40

// WriteReplayPage writes the run as one HTML file that works offline. It contains the player, the
// trace, and the failure.
func WriteReplayPage(w io.Writer, p *ReplayPage) error {
	t, err := sim.DecodeTrace(p.Trace)
	if err != nil {
		return err
	}
	info, err := json.Marshal(p.buildRunInfo(t))
	if err != nil {
		return err
	}
	lang := p.Lang
	if lang != "zh" {
		lang = "en"
	}
	page := player
	for _, r := range [][2]string{
		{`<html lang="en">`, `<html lang="` + lang + `" data-lang="` + lang + `">`},
		{`<title>raftlab</title>`, `<title>` + escapeHTML(p.name()) + ` · raftlab</title>`},
		{`id="raftlab-trace"></script>`, `id="raftlab-trace">` + gzipBase64(p.Trace) + `</script>`},
		{`id="raftlab-run"></script>`, `id="raftlab-run">` + gzipBase64(info) + `</script>`},
	} {
		if strings.Count(page, r[0]) != 1 {
			return fmt.Errorf("report: the player has no place for %s: build it again with make player", r[0])
		}
		page = strings.Replace(page, r[0], r[1], 1)
	}
	_, err = io.WriteString(w, page)
	return err
}

// WriteJSON writes the run for a page that has the player already: what a replay page says next to
// the trace, and the trace file as trace.
func (p *ReplayPage) WriteJSON(w io.Writer) error {
	t, err := sim.DecodeTrace(p.Trace)
	if err != nil {
		return err
	}
	return json.NewEncoder(w).Encode(struct {
		*runInfo
		Trace []byte `json:"trace"`
	}{p.buildRunInfo(t), p.Trace})
}

// name returns the test's full name. A lesson's test has no part.
func (p *ReplayPage) name() string { return strings.Trim(p.Test.Part+"/"+p.Test.Name, "/") }

// gzipBase64 returns b, compressed and in base64.
func gzipBase64(b []byte) string {
	var buf bytes.Buffer
	z := gzip.NewWriter(&buf)
	z.Write(b)
	z.Close()
	return base64.StdEncoding.EncodeToString(buf.Bytes())
}

func escapeHTML(s string) string {
	return strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;", `"`, "&quot;").Replace(s)
}

// runInfo is what the player shows next to the trace: RunInfo in site/src/base/go.d.ts.
type runInfo struct {
	Test   string    `json:"test"`
	Title  i18n.Text `json:"title"`
	Seed   uint64    `json:"seed"`
	Passed bool      `json:"passed"`
	Hash   string    `json:"hash"`
	Grader string    `json:"grader"`
	// Failure has only the hints that are shown. MoreHints is the number of the others.
	Failure   *grader.Failure `json:"failure,omitempty"`
	MoreHints int             `json:"moreHints,omitempty"`
	Again     string          `json:"again,omitempty"`

	Sources   map[string]string `json:"sources"` // the test's files
	Variables *grader.Variables `json:"variables,omitempty"`
	Questions []grader.Question `json:"questions,omitempty"`
	*Decoded
}

// Decoded holds what a student's servers sent, saved and applied, in readable form.
type Decoded struct {
	// Values are distinct. At maps a record's number to its values.
	Values []any         `json:"values"`
	At     map[int][]int `json:"at"`
	// Shards is empty if the run has no shards.
	Shards []ShardStep `json:"shards,omitempty"`
}

func (p *ReplayPage) buildRunInfo(t *sim.Trace) *runInfo {
	a := &runInfo{
		Test: p.name(), Title: p.Test.Title, Seed: p.Run.Seed, Passed: p.Run.Status == grader.Passed,
		Hash: p.Run.Hash, Grader: t.Header.Engine, Again: p.Again,
		Sources: make(map[string]string), Variables: p.Variables, Questions: p.Questions, Decoded: Decode(t),
	}
	if f := p.Test.Failure; f != nil && f.Seed == p.Run.Seed && !a.Passed {
		shown := *f
		n := min(max(p.Hints, 0), len(f.Hints))
		shown.Hints, a.MoreHints = f.Hints[:n], len(f.Hints)-n
		a.Failure = &shown
	}
	for i := range t.Records {
		if r := &t.Records[i]; r.Kind == sim.RecLine {
			if file, _, _ := strings.Cut(r.Name, ":"); a.Sources[file] == "" && p.Lab != nil {
				a.Sources[file] = p.Lab.File(file)
			}
		}
	}
	return a
}

// Decode decodes a run's messages, disks and commands, starting with the newest, up to
// decodedBudget. It skips the reference Raft's, which the player decodes itself.
func Decode(t *sim.Trace) *Decoded {
	d := &Decoded{Values: []any{}, At: make(map[int][]int)}
	if t.Header.Module == "" {
		return d
	}
	types, _, err := payload.ParseModule(t.Header.Types)
	if err != nil {
		types = nil // fields are then shown by the names that the bytes carry
	}
	d.Shards = shards.Steps(t, types)
	known := make(map[string][]int)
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

func (d *Decoded) addValue(v any) int {
	d.Values = append(d.Values, v)
	return len(d.Values) - 1
}

// compactValue returns a Value in a compact form: a scalar is its text, a struct is {"t": type, "f":
// [[name, value], ...]}, a list {"t", "n": length, "e": its last elements}, and a map {"t",
// "m": [[key, value], ...]}.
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

// ShardStep says where each shard of a sharded key/value service is after a record of a run.
type ShardStep = shards.ShardStep

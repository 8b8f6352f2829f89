package grader

// This file reads the results that any release has stored, so that reports see only today's shape.
//
//   - Format 1 (release 0.1) has other keys, some plain strings where there are objects now, and texts only in English.
//     FromFormat1 converts it.
//   - Format 2 is the current one, and has only gained fields. Result.Upgrade derives Failure.EvidenceWithLines, the
//     marks of idle waits and the place of a panic. The kinds of waits and of causes are derived from their texts while
//     they are decoded. Of the causes, that works only for the kind "wrong".
//
// Other fields can't be derived, and stay empty: Result.Rules, TestResult.MITName, TestResult.WaivedRuns, the
// heading of a key's history, omissions and all other places. Results up to release 0.10 also lack the paths of a cause,
// and the functions of source lines.

import (
	"bytes"
	"encoding/json"
	"regexp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
)

// format1Keys maps the JSON keys of a Result in format 1 to their current names.
var format1Keys = map[string]string{
	"subject": "program", "early": "skippedTests", "left": "skippedRuns", "chain": "steps", "so": "conclusion",
	"certain": "pointOfNoReturn", "mark": "violation", "who": "client", "ask": "operation", "answer": "result",
}

// FromFormat1 converts JSON from format 1 to the current format. The input is a Result, or an object that contains a
// Result. All hashes and measurements are preserved. Input that is not in format 1 is returned unchanged.
func FromFormat1(b []byte) []byte {
	var head struct {
		Format int `json:"format"`
	}
	if json.Unmarshal(b, &head) != nil || head.Format != 1 {
		return b
	}

	var v any
	d := json.NewDecoder(bytes.NewReader(b))
	d.UseNumber() // a float64 can't hold a 64-bit seed
	if d.Decode(&v) != nil {
		return b
	}

	out, err := json.Marshal(fromFormat1(v))
	if err != nil {
		return b
	}
	return out
}

// fromFormat1 converts a decoded JSON value recursively and in place.
func fromFormat1(v any) any {
	switch v := v.(type) {
	case []any:
		for i := range v {
			v[i] = fromFormat1(v[i])
		}
	case map[string]any:
		_, isResult := v["subject"]
		_, isFailure := v["property"]
		for old, name := range format1Keys {
			if x, ok := v[old]; ok {
				delete(v, old)
				v[name] = x
			}
		}

		if isResult {
			updateResult(v)
		}
		if printed, ok := v["output"].(string); ok && isFailure {
			delete(v, "output")
			v["prints"] = []any{map[string]any{"time": v["time"], "server": v["server"], "text": printed}}
		}

		for name := range v {
			// The keys under "files" are the student's file names, which must not be renamed.
			if name != "files" {
				v[name] = fromFormat1(v[name])
			}
		}
	}
	return v
}

// updateResult converts a decoded Result from format 1. It handles the fields whose values changed too, not just their
// keys.
func updateResult(v map[string]any) {
	v["format"] = ResultFormat
	if v["raft"] == "core" {
		v["raft"] = ReferenceRaft
	}
	if s, ok := v["profile"].(string); ok { // such as "raftlab: package raft in raft"
		delete(v, "profile")
		v["edition"], v["editionReason"], _ = strings.Cut(s, ": ")
	}
	if files, ok := v["leftOut"].([]any); ok { // such as "raft/old.go: it is empty"
		delete(v, "leftOut")
		for i := range files {
			s, _ := files[i].(string)
			name, reason, _ := strings.Cut(s, ": ")
			files[i] = map[string]any{"file": name, "reason": reason}
		}
		v["skippedFiles"] = files
	}
}

// Upgrade fills in the fields that a stored result may lack. Call it after decoding a result. It changes nothing in a
// result of this release.
func (r *Result) Upgrade() {
	for _, part := range append(slices.Clip(r.Parts), PartResult{Tests: r.Further}) {
		for i := range part.Tests {
			part.Tests[i].Upgrade()
		}
	}
}

// Upgrade is like [Result.Upgrade], for a test that was stored alone.
func (t *TestResult) Upgrade() {
	t.Failure.upgrade()
	t.Waived.upgrade()
}

// upgrade does nothing if f is nil.
func (f *Failure) upgrade() {
	if f == nil {
		return
	}

	f.Activity = MarkIdleWaits(f.Activity)
	f.derivePanicPlace()
	for _, e := range slices.Concat(f.Evidence, f.Hints) {
		if revealsLine(e) && !slices.Contains(f.EvidenceWithLines, e) {
			f.EvidenceWithLines = append(f.EvidenceWithLines, e)
		}
	}
}

// derivePanicPlace gives the cause of a panic its place, which the stack trace proves. The first line of any other
// stored cause may be a bystander, so its code is quoted without a mark.
func (f *Failure) derivePanicPlace() {
	c := f.Cause
	if f.Property != string(check.NoPanic) || c == nil || c.Place != nil || len(c.Lines) == 0 {
		return
	}

	l := c.Lines[0]
	isAboutPanic := c.Is(CauseStop) || c.What.IsZero() // as opposed to an earlier step that led to it
	if isAboutPanic && l.Place() == f.Code && !noStatement.MatchString(l.Text) {
		c.Place = &Place{
			File: l.File, Line: l.Line, Function: l.Function, Verb: Panics, Label: i18n.New("panics", "发生 panic"),
			Server: c.Server, Time: c.Time,
		}
	}
}

// noStatement matches the lines of a stack trace that can't panic themselves. A deferred call fails at a closing brace or
// a return, and the stack overflows at a function's first line.
var noStatement = regexp.MustCompile(`^\s*(\}|func\b|return[\w\s,]*(//|$))`)

// revealsLine recognizes evidence or a hint that names a source line, in a result whose EvidenceWithLines lacks it. The
// prefixes are the old wording, so they must not change when the messages are reworded.
func revealsLine(text i18n.Text) bool {
	prefixes := []string{"grade held a goroutine", "grade vet, ", "See the handler of ", "See the code that calls "}
	return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(text.En, prefix) })
}

// wrongStepTitle identifies a cause of the kind "wrong" in a result without kinds. It is the old wording, so it must
// not change when the titles are reworded.
const wrongStepTitle = "First wrong step"

// UnmarshalJSON decodes a Cause. It gives a cause with a Kind the current heading, and derives a missing Kind.
func (c *Cause) UnmarshalJSON(data []byte) error {
	type fields Cause // has no UnmarshalJSON method, which avoids infinite recursion
	if err := json.Unmarshal(data, (*fields)(c)); err != nil {
		return err
	}
	if title, known := causeTitles[c.Kind]; known {
		c.Title = title
	}
	if c.Kind == "" && c.Title.En == wrongStepTitle {
		c.Kind = CauseWrong
	}
	return nil
}

// waitKindsByState maps the English Wait.State of an old stored result to its kind. The keys are the old wording, so
// they must not change when the messages are reworded.
var waitKindsByState = map[string]WaitKind{
	"sends on a nil channel":      OnNilChannel,
	"receives from a nil channel": OnNilChannel,
	"waits in Cond.Wait":          OnCond,
}

// UnmarshalJSON decodes a Wait, and fills in the Kind, which the results of earlier releases lack.
func (w *Wait) UnmarshalJSON(data []byte) error {
	type fields Wait // has no UnmarshalJSON method, which avoids infinite recursion
	if err := json.Unmarshal(data, (*fields)(w)); err != nil {
		return err
	}
	if w.Kind == "" {
		w.Kind = waitKindsByState[w.State.En]
	}
	return nil
}

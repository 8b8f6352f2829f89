package cli

// This file defines the commands with which scripts check a text without quoting it:
//
//	report NAME LANG         checks that stdout is the whole report of a stored result (see package stored)
//	says RESULT KEYS [FILE]  checks that stdout, or FILE, contains a text from a result. RESULT is a stored result, or
//	                         a .json file of the script. KEYS select the text, for example failure.message.en
//	golden FILE [PATTERN]    compares stdout, stderr or a file with its section of testdata/golden/SCRIPT.txt. With a
//	                         PATTERN, only its matches are compared
//
// Prefer the first two, which stay true when a sentence is reworded. To rewrite a golden file, `make golden` must run
// its script, so `golden` is for the sentences that no stored result shows.
//
// A Go version other than golden.Go gives other runs, with other times and leaders. Then `report` compares nothing,
// `says` ignores numbers, and `golden` only checks that its text isn't empty.

import (
	"encoding/json"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/internal/acceptance/stored"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/dev/golden"
)

// elapsed matches the wall time after a verdict.
var elapsed = regexp.MustCompile(`(?m)  \d+\.\d s( \(|（|$)`)

func withoutElapsed(text string) string { return elapsed.ReplaceAllString(text, "$1") }

func expectReport(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: report NAME LANG")
	}
	g, err := stored.Read(repository, args[0])
	ts.Check(err)
	if !golden.SameGo() {
		return
	}

	want := g.Report(report.Options{Lang: args[1], Width: session.TerminalWidth(io.Discard)})
	if d := golden.Diff(withoutElapsed(want), withoutElapsed(ts.ReadFile("stdout"))); d != "" {
		ts.Fatalf("the report differs (-stored +got); if the stored result is stale, run make reports:\n%s", d)
	}
}

func expectText(ts *testscript.TestScript, neg bool, args []string) {
	if len(args) == 2 {
		args = append(args, "stdout")
	}
	if len(args) != 3 {
		ts.Fatalf("usage: says RESULT KEYS [FILE]")
	}

	var result any
	ts.Check(json.Unmarshal(readResult(ts, args[0]), &result))
	want := findText(result, strings.Split(args[1], "."))
	if want == "" {
		ts.Fatalf("%s has no text at %s", args[0], args[1])
	}

	if found := strings.Contains(squeeze(ts.ReadFile(args[2])), squeeze(want)); found == neg {
		ts.Fatalf("%s contains %q: %t, expected %t", args[2], want, found, !neg)
	}
}

// squeeze removes whitespace and a final period, because a report wraps a sentence, and may drop its period.
func squeeze(text string) string {
	if !golden.SameGo() {
		text = regexp.MustCompile(`\d+`).ReplaceAllString(text, "0")
	}
	return strings.TrimRight(strings.Join(strings.Fields(text), ""), ".。")
}

func readResult(ts *testscript.TestScript, name string) []byte {
	if strings.HasSuffix(name, ".json") {
		return []byte(ts.ReadFile(name))
	}
	data, err := stored.ReadJSON(repository, name)
	ts.Check(err)
	return data
}

// findText returns the first string in a JSON value that the keys lead to, or "". A key may be at any depth, and
// arrays need no index.
func findText(v any, keys []string) string {
	var parts []any
	switch v := v.(type) {
	case string:
		if len(keys) == 0 {
			return v
		}
	case []any:
		parts = v
	case map[string]any:
		if len(keys) > 0 && v[keys[0]] != nil {
			return findText(v[keys[0]], keys[1:])
		}
		for _, key := range slices.Sorted(maps.Keys(v)) {
			parts = append(parts, v[key])
		}
	}

	for _, part := range parts {
		if text := findText(part, keys); text != "" {
			return text
		}
	}
	return ""
}

// A transcript collects the texts that a script passes to the command `golden`.
type transcript struct {
	*golden.Transcript
	command string // the last command that `exits` has run
}

type transcriptKey struct{}

func transcriptOf(ts *testscript.TestScript) *transcript {
	return ts.Value(transcriptKey{}).(*transcript)
}

// startTranscript arranges to compare a script's transcript with its golden file when the script has passed.
func startTranscript(e *testscript.Env) {
	e.Values[transcriptKey{}] = &transcript{Transcript: golden.NewTranscript(e.T().(testing.TB))}
}

func addToTranscript(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 1 || len(args) > 2 {
		ts.Fatalf("usage: golden FILE [PATTERN]")
	}
	text := withoutElapsed(ts.ReadFile(args[0]))
	if len(args) == 2 {
		pattern, err := regexp.Compile("(?m)" + args[1])
		ts.Check(err)
		text = strings.Join(pattern.FindAllString(text, -1), "\n")
	}
	if text == "" {
		ts.Fatalf("%s has no such text", args[0])
	}

	if golden.SameGo() {
		texts := transcriptOf(ts)
		texts.Add(texts.command+": "+args[0], text)
	}
}

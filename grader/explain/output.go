package explain

import (
	"bytes"
	"context"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/recording"
	"github.com/raftlab/raftlab/internal/sim"
)

// LastOutput repeats a passing or failing run, and returns everything that its servers and clients print. The output is
// unchanged and in the order of the simulation, so it may contain control characters. If it exceeds `limit` bytes,
// LastOutput returns the last lines, and the number of earlier lines that are missing.
func LastOutput(ctx context.Context, p *grader.Program, r grader.Run, limit int) (text string, omittedLines int, err error) {
	rec, err := recording.New(ctx, p, r, sim.Never)
	if err != nil {
		return "", 0, err
	}
	t := &tail{limit: limit}
	err = rec.WriteOutput(ctx, t)
	text, omittedLines = t.lines()
	return text, omittedLines, err
}

// A tail is a writer that keeps the end of a text.
type tail struct {
	limit    int
	text     []byte
	newlines int // in the whole text
}

var newline = []byte("\n")

func (t *tail) Write(b []byte) (int, error) {
	keep := t.limit + 1 // the extra byte shows whether the others begin a line
	t.newlines += bytes.Count(b, newline)
	t.text = append(t.text, b[max(0, len(b)-keep):]...)
	if len(t.text) > 2*keep {
		t.text = slices.Delete(t.text, 0, len(t.text)-keep)
	}
	return len(b), nil
}

// lines returns the last lines that fit into the limit. If even the last one is too long, it returns that line's end,
// and counts the line as omitted.
func (t *tail) lines() (text string, omitted int) {
	if len(t.text) <= t.limit {
		return string(t.text), 0
	}

	end := t.text[len(t.text)-t.limit-1:]
	_, whole, _ := bytes.Cut(end, newline)
	if len(whole) == 0 {
		return string(end[1:]), t.newlines - bytes.Count(end, newline) + 1
	}
	return string(whole), t.newlines - bytes.Count(whole, newline)
}

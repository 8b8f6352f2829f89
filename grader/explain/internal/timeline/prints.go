package timeline

// This file keeps the latest output of each node for the report, and extracts the warnings that the labgob encoder
// prints.

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/limits"
)

// maxPrints limits the output that is kept for each node, in bytes. Older output is dropped.
const maxPrints = 2000

// An outputChunk is the data of one write to stdout or stderr. It need not be a whole line.
type outputChunk struct {
	t    sim.Time
	data []byte
}

// A lastWords holds a node's output up to a line that may begin the message of Go's runtime about a crash. That message
// has the stacks of all goroutines, and is long enough to displace everything that the program itself printed.
type lastWords struct {
	t      sim.Time // when that line was printed
	prints []outputChunk
}

// beginsAt reports whether the message about the crash began at time t. w may be nil.
func (w *lastWords) beginsAt(t sim.Time) bool { return w != nil && w.t == t }

var crashPrefixes = [][]byte{[]byte("panic: "), []byte("fatal error: "), []byte("runtime: ")}

// IsCrashMessage reports whether Go's runtime can begin its message about a crash with this line.
func IsCrashMessage(line []byte) bool {
	return slices.ContainsFunc(crashPrefixes, func(prefix []byte) bool { return bytes.HasPrefix(line, prefix) })
}

func (n *node) addOutput(t sim.Time, data []byte) {
	before := 0
	for line := range bytes.Lines(data) {
		if IsCrashMessage(line) && !n.lastWords.beginsAt(t) {
			n.addChunk(t, data[:before])
			n.lastWords = &lastWords{t, slices.Clone(n.prints)}
			n.addChunk(t, data[before:])
			return
		}
		before += len(line)
	}
	n.addChunk(t, data)
}

func (n *node) addChunk(t sim.Time, data []byte) {
	if len(data) > maxPrints {
		data = data[len(data)-maxPrints:]
	}
	n.prints = append(n.prints, outputChunk{t, slices.Clone(data)})
	n.printed += len(data)
	for n.printed > maxPrints {
		n.printed -= len(n.prints[0].data)
		n.prints = n.prints[1:]
	}
}

// Prints returns the last lines that each node printed up to time t. The lines are sorted by the time at which their
// first byte was printed.
//
// If a server's program crashed, pass that server and its stack trace. The message of Go's runtime is then left out of
// the result, because reports show its useful part elsewhere.
func (tl *Timeline) Prints(t sim.Time, server int, stack string) []grader.Print {
	var all []grader.Print
	for i := range tl.nodes {
		n := &tl.nodes[i]
		prints := n.prints
		if i == server && IsCrashMessage([]byte(stack)) && n.lastWords.beginsAt(t) {
			prints = n.lastWords.prints
		}
		all = append(all, linesOf(prints, i, t)...)
	}
	slices.SortStableFunc(all, func(a, b grader.Print) int { return cmp.Compare(a.Time, b.Time) })
	return all
}

// linesOf returns the lines that a node printed up to a time.
func linesOf(prints []outputChunk, server int, until sim.Time) []grader.Print {
	var out []grader.Print
	open := false // the last line has no newline yet
	for _, p := range prints {
		if p.t > until {
			break
		}
		for l := range strings.Lines(string(p.data)) {
			if !open {
				out = append(out, grader.Print{Time: p.t, Server: server})
			}
			out[len(out)-1].Text += strings.TrimRight(l, "\n")
			open = !strings.HasSuffix(l, "\n")
		}
	}
	return slices.DeleteFunc(out, func(p grader.Print) bool { return strings.TrimSpace(p.Text) == "" })
}

// maxWarnings limits the number of labgob warnings that are kept.
const maxWarnings = 5

// Warnings returns the warnings that the labgob encoder printed up to time t. labgob warns about lower-case fields,
// which it never sends, and about decoding into a variable that already holds a value. Each warning is returned once,
// with the first server that printed it.
func (tl *Timeline) Warnings(t sim.Time) []grader.Print {
	return slices.DeleteFunc(slices.Clone(tl.warnings), func(p grader.Print) bool { return p.Time > t })
}

// watchPrint records output of a node, and separates labgob's warnings from the rest.
func (tl *Timeline) watchPrint(r *sim.Record) {
	rest := r.Data
	if bytes.Contains(rest, []byte("labgob ")) {
		rest = nil
		for line := range bytes.Lines(r.Data) {
			if !tl.recordWarning(r.T, r.Node, line) {
				rest = append(rest, line...)
			}
		}
	}
	if len(rest) > 0 {
		tl.nodes[r.Node].addOutput(r.T, rest)
	}
}

// WatchOverflow receives the output that doesn't fit into the trace, so that Prints ends with the lines nearest to the
// failure.
func (tl *Timeline) WatchOverflow(r *sim.Record) {
	if r.Node >= len(tl.nodes) {
		return
	}

	n := &tl.nodes[r.Node]
	if len(n.prints) > 0 {
		last := &n.prints[len(n.prints)-1]
		if data, cut := bytes.CutSuffix(last.data, []byte(limits.OutputNotice)); cut {
			last.data = data
			n.printed -= len(limits.OutputNotice)
		}
	}
	n.addOutput(r.T, r.Data)
}

// recordWarning stores a line of output if the line is a new labgob warning and fewer than maxWarnings are stored. It
// reports whether the line is now among the stored warnings.
func (tl *Timeline) recordWarning(t sim.Time, server int, line []byte) bool {
	if !bytes.HasPrefix(line, []byte("labgob ")) {
		return false
	}

	text := strings.TrimSpace(string(line))
	known := slices.ContainsFunc(tl.warnings, func(p grader.Print) bool { return p.Text == text })
	if !known && len(tl.warnings) < maxWarnings {
		tl.warnings = append(tl.warnings, grader.Print{Time: t, Server: server, Text: text})
		known = true
	}
	return known
}

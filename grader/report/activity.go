package report

// This file explains a stall, which is a run that stops making progress. For each stuck server or client, a
// grader.Activity has paths and waits. A path is a sequence of statements that a goroutine executes between two
// blocking operations. A wait is a source line at which goroutines are blocked at the end of the run.
//
// The file also suggests the debugger command with which the student can investigate a failure further.

import (
	"regexp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
)

// writeWaits lists the lines at which the goroutines of each stuck node are blocked, optionally with their code.
func (r *Report) writeWaits(nodes []grader.Activity, servers int, withCode bool) {
	for _, a := range nodes {
		var lines []view.Line
		for _, w := range a.Waits {
			l := view.Line{File: w.At.File, Line: w.At.Line}
			l.Note = i18n.Sprintf("%d× %s %v", "%d× %s %v", w.Count, w.Function, w.State)
			if w.Count == 0 { // the goroutine has ended
				l.Note = i18n.Sprintf("%s %v", "%s %v", w.Function, w.State)
			}
			if withCode {
				l.Function, l.Text = w.At.Function, w.At.Text
			}
			lines = append(lines, l)
		}
		if lines != nil {
			r.writeSection(r.localize(a.WaitsTitle(servers)), "")
			r.quote("  ", lines)
		}
	}
}

// debugCommand returns a shell command that opens t's failing run in the debugger. If one question stands out, the
// command asks it, as in `grade debug --do "paths S1" ...`. The result is "" if the debugger has nothing to show.
//
// The command must work in sh, fish, PowerShell and cmd.exe. Double quotes are the only quoting that they share, and
// they have no common way to continue a line, so the command is never wrapped.
func (r *Report) debugCommand(t *grader.TestResult) string {
	if !r.canInspect(t) || isPastClientCause(t.Failure) {
		return ""
	}
	run := debugArguments(r.replayCommand(t))
	if query := suggestQuery(t.Failure); query != "" {
		return `grade debug --do "` + query + `" ` + run
	}
	return "grade debug " + run
}

func hasClientCause(f *grader.Failure) bool {
	return view.HasLines(f) && f.Servers > 0 && f.Cause.Server >= f.Servers
}

// isPastClientCause reports whether the cause is in a client, and the run went on after the wrong result, as it does if
// the test checks the clients' history at its end. The debugger can show a client only by its paths up to the end of the
// run, with their latest values. Those belong to other operations.
func isPastClientCause(f *grader.Failure) bool {
	return hasClientCause(f) && len(f.History) > 0 && f.History[view.LastOperation(f)].Return < f.Time
}

// logCommand returns the command that shows the whole run of a test's failure, or "" if a log wouldn't help or is
// shown anyway.
func (r *Report) logCommand(t *grader.TestResult) string {
	switch {
	case r.opts.ShowsLog:
		return ""
	case !r.canInspect(t):
		return r.opts.LogCommand
	}
	return r.replayCommand(t) + " --prints"
}

// canInspect reports whether the log and the debugger can open t's failing run, and have anything to show.
func (r *Report) canInspect(t *grader.TestResult) bool {
	return debugArguments(r.replayCommand(t)) != "" && !t.Failure.Unfinished && t.Failure.Time != 0
}

// debugArguments turns the command that repeats a run into the arguments with which "grade debug" selects the run. It
// returns "" for a command such as "grade race", because the debugger can't select those runs.
func debugArguments(replay string) string {
	arguments := strings.TrimPrefix(replay, "grade ")
	switch command, rest, _ := strings.Cut(arguments, " "); {
	case command == "replay":
		return rest
	case command == "--run", strings.Contains(command, "/"): // both select a test
		return arguments
	}
	return ""
}

// fieldPath matches a variable name that is safe in a shell command. Cause.Variable needs this check because it can be
// any text: it comes from the memory of the student's program, or from a stored result.
var fieldPath = regexp.MustCompile(`^[\pL\p{Nd}_.]+$`)

// suggestQuery returns the debugger command that is most useful for f, such as "when S1.votedFor". It returns "" if
// no single command would add to the report.
func suggestQuery(f *grader.Failure) string {
	name := func(node int) string { return check.ShortName(node, f.Servers) }
	switch c := f.Cause; {
	case view.IsStall(f):
		if node := chooseNodeToInspect(f); node >= 0 {
			return "paths " + name(node)
		}
	case f.Property == string(check.NoDeadlock) && f.Server >= 0:
		return "paths " + name(f.Server)
	case view.HasLines(f) && fieldPath.MatchString(c.Variable):
		return "when " + name(c.Server) + "." + c.Variable
	case hasClientCause(f):
		// The debugger stops only in servers, so the query must name the client.
		return "paths " + name(c.Server)
	case view.HasLines(f), len(f.History) > 0:
		return "paths"
	}
	return ""
}

// chooseNodeToInspect returns the node that the student should inspect next when a run stopped making progress. That is
// the most suspicious node whose code paths the report didn't show in full, or -1 if there is none.
func chooseNodeToInspect(f *grader.Failure) int {
	first := f.Activity[0]

	var suspects []int
	if len(first.Paths) == 0 {
		suspects = append(suspects, first.Node)
	}

	// The student has seen the most relevant paths of the first node, so turn to the nodes without any.
	for _, a := range f.Activity[1:] {
		if len(a.Paths) == 0 {
			suspects = append(suspects, a.Node)
		}
	}
	isOnPeer := func(l grader.CauseLine) bool { return l.Server == first.Peer }
	if f.Cause != nil && slices.ContainsFunc(f.Cause.Lines, isOnPeer) {
		suspects = append(suspects, first.Peer)
	}
	for _, a := range f.Activity {
		suspects = append(suspects, a.Node)
	}

	for _, node := range suspects {
		isComplete := func(a grader.Activity) bool { return a.Node == node && len(a.Paths) > 0 && a.MorePaths == 0 }
		if !slices.ContainsFunc(f.Activity, isComplete) {
			return node
		}
	}
	return -1
}

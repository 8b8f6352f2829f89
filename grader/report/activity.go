package report

// This file writes what the stuck nodes of a stall do, and the debugger's command that shows more.

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/analysis/activity"
	"github.com/raftlab/raftlab/grader/internal/analysis/diagnosis"
)

// isStall reports whether a failure is a lack of progress that neither a wrong step nor a deadlock explains.
func isStall(f *grader.Failure) bool {
	return len(f.Activity) > 0 && !hasWrongStep(f) && f.Property != string(check.NoDeadlock)
}

func hasPaths(f *grader.Failure) bool {
	return slices.ContainsFunc(f.Activity, func(a grader.Activity) bool { return len(a.Paths) > 0 })
}

// isShownInPaths reports whether the paths of a failure show a line.
func isShownInPaths(f *grader.Failure, line diagnosis.Line) bool {
	for _, a := range f.Activity {
		for _, p := range a.Paths {
			if p.Shows(line.Place()) {
				return true
			}
		}
	}
	return false
}

func (r *Report) writePaths(f *grader.Failure) {
	for _, a := range f.Activity {
		if len(a.Paths) == 0 {
			continue
		}
		title := a.PathsTitle(f.Servers)
		if a.MorePaths > 0 {
			title = i18n.Sprintf("%v (%d of %d paths)", "%v（%[3]d 条路径中的 %[2]d 条）", title, len(a.Paths), len(a.Paths)+a.MorePaths)
		}
		r.printf("\n")
		r.writeText("  ", r.localize(title), r.style.bold)
		for _, p := range a.Paths {
			r.writePath(p, commonFolder(f))
		}
	}
}

// commonFolder returns the folder that has all lines of a failure's paths, with a slash at its end, or "".
func commonFolder(f *grader.Failure) string {
	var files []string
	for _, a := range f.Activity {
		for _, p := range a.Paths {
			for _, l := range p.Lines {
				files = append(files, l.File)
			}
		}
	}
	if files == nil {
		return ""
	}

	folder, _ := path.Split(slices.Min(files))
	for !strings.HasPrefix(slices.Max(files), folder) {
		folder, _ = path.Split(strings.TrimSuffix(folder, "/"))
	}
	return folder
}

func (r *Report) writePath(p activity.Path, folder string) {
	place := func(l activity.SourceLine) string { return sanitize(strings.TrimPrefix(l.Place(), folder)) }
	r.writeLabeled(r.formatCount(p.Count), r.localize(p.Title))
	column := 0
	for _, l := range p.Lines {
		column = max(column, width(place(l)))
	}
	for _, l := range p.Lines {
		values := sanitize(strings.ReplaceAll(l.Values, "→", r.glyph.arrow))
		r.writeSourceLine("  "+pad(place(l), column), sanitize(l.Text), values, true)
	}
	if !p.Sends.IsZero() {
		r.writeText("      ", r.localize(p.Sends), r.style.plain)
	}
}

func (r *Report) formatCount(n int) string {
	if r.opts.ASCII {
		return fmt.Sprintf("%dx", n)
	}
	return fmt.Sprintf("%d×", n)
}

func (r *Report) writeWaits(f *grader.Failure) {
	for _, a := range f.Activity {
		if len(a.Waits) == 0 {
			continue
		}
		r.writeSection(r.localize(a.WaitsTitle(f.Servers)), "")
		var countWidth, functionWidth, placeWidth int
		for _, w := range a.Waits {
			countWidth = max(countWidth, width(r.formatCount(w.Count)))
			functionWidth = max(functionWidth, width(sanitize(w.Function)))
			placeWidth = max(placeWidth, width(sanitize(w.At.Place())))
		}
		for _, w := range a.Waits {
			columns := []string{pad(sanitize(w.Function), functionWidth), pad(sanitize(w.At.Place()), placeWidth), r.localize(w.State)}
			r.writeLabeled(pad(r.formatCount(w.Count), countWidth), strings.Join(columns, "  "))
		}
	}
}

// writeDebugCommand writes the command that asks the debugger the next question. shown says that the reader has seen the
// failure's paths.
func (r *Report) writeDebugCommand(t *grader.TestResult, pathsShown bool) {
	query := suggestQuery(t.Failure, pathsShown)
	debugger := debugCommand(r.replayCommand(t))
	if query == "" || debugger == "" {
		return
	}

	// Piped commands begin at the end of the run. Only the paths of a stall are the same from every step.
	if !isStall(t.Failure) {
		query = "'jump cause; " + query + "'"
	}
	label := r.localize(i18n.New("Next:", "下一步："))
	echo := "echo " + query + " |"
	separator := " "
	if width("  "+label+" "+echo+separator+debugger) > r.opts.Width {
		separator = "\n    " // a shell continues a line that ends with a pipe
	}
	r.printf("  %s %s%s%s\n", r.style.dim(label), r.style.command(echo), separator, r.style.command(debugger))
}

// debugCommand turns the command that repeats a run into the one that debugs it. It returns "" for a command such as
// grade race, whose runs the debugger can't select.
func debugCommand(replay string) string {
	if file, ok := strings.CutPrefix(replay, "grade replay "); ok {
		return "grade debug " + file
	}
	if selection, ok := strings.CutPrefix(replay, "grade --run "); ok {
		return "grade debug --run " + selection
	}
	return ""
}

// fieldPath matches a name that is safe in a shell command. A cause's variable is read from the memory of the student's
// program, or from a stored result, so it can be any text.
var fieldPath = regexp.MustCompile(`^[\pL\p{Nd}_.]+$`)

// suggestQuery returns a command of the debugger, or "" if it has nothing to add.
func suggestQuery(f *grader.Failure, pathsShown bool) string {
	name := func(node int) string { return check.ShortName(node, f.Servers) }
	switch c := f.Cause; {
	case f.Unfinished || f.Time == 0:
		return ""
	case isStall(f):
		return "paths " + name(chooseNodeToInspect(f, pathsShown))
	case f.Property == string(check.NoDeadlock) && f.Server >= 0:
		return "paths " + name(f.Server)
	case hasLines(f) && fieldPath.MatchString(c.Variable):
		return "when " + name(c.Server) + "." + c.Variable
	case hasLines(f) && f.Servers > 0 && c.Server >= f.Servers: // the debugger has no steps of clients
		return "paths " + name(c.Server)
	case hasLines(f), len(f.History) > 0:
		return "paths"
	}
	return ""
}

// chooseNodeToInspect returns the stuck node. Once the reader has seen its paths, a peer comes first if it is a client
// whose paths had no room, or a server with a line of the cause. The leader of a stuck follower always does.
func chooseNodeToInspect(f *grader.Failure, pathsShown bool) int {
	first := f.Activity[0]
	last := f.Activity[len(f.Activity)-1]
	switch {
	case last.Node != first.Node && last.Node < f.Servers: // its leader
		return last.Node
	case !pathsShown || len(first.Paths) == 0:
		return first.Node
	case last.Node != first.Node: // its client
		if len(last.Paths) == 0 {
			return last.Node
		}
	case hasLines(f) && slices.ContainsFunc(f.Cause.Lines, func(l diagnosis.Line) bool { return l.Server == first.Peer }):
		return first.Peer
	}
	return first.Node
}

package debug

// This file implements the paths command, which shows the statements that a server or a client executed. A path is the
// sequence of statements that a goroutine executes between two blocking operations. A path that ran many times is
// listed once, with a count.

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
)

// Limits on the output of the command "paths", which should fit on a screen. The full output for a busy leader has
// several hundred lines.
const (
	maxPathLines = 40 // the lines of the paths that are shown with their statements
	maxTitles    = 3  // the number of further paths that are shown only by their titles
)

// paths implements "paths [NODE [TIME] [all]]". It shows the statements that a server or client executed from TIME up
// to the failure. Without arguments, it shows the statements of the step at which the debugger stands.
func (d *Debugger) paths(args string) string {
	words := strings.Fields(args)
	if len(words) == 0 {
		return d.pathsOfStep()
	}
	node, ok := d.parseNode(words[0])
	if !ok {
		return d.badServerMessage(words[0])
	}

	from, to := d.defaultPeriod()
	all := slices.Contains(words, "all")
	words = slices.DeleteFunc(words, func(word string) bool { return word == "all" })
	if len(words) > 1 {
		text := strings.Join(words[1:], " ") // the time may be two words, as in "1.698 s"
		t, precision, ok := parseTime(text)
		if !ok {
			return d.formatLine("expected a time such as 1.2s, or all, found %q",
				"应为时间（如 1.2s）或 all，实为 %q", text)
		}
		from = t
		if precision <= sim.Millisecond {
			// The time may be copied from a report that rounded it up, so start slightly earlier.
			from = max(0, t-precision/2)
		}
	}

	a, end := d.rec.Activity(node, from, to)
	if a == nil {
		return d.notTracedMessage(end)
	}

	var paths string
	if all || pathHeight(a.Paths...) <= maxPathLines {
		paths = d.listPaths(a.Paths)
	} else {
		paths = d.listPaths(abridge(a.Paths, d.blamedPlaces()))
		paths += d.formatLine("This is shortened. \"paths %s all\" shows every path and statement.",
			"以上有删节。“paths %s all”会显示全部路径和语句。", args)
	}
	return a.PathsTitle(d.rec.Servers()).In(d.lang) + "\n" + paths + d.listWaits(a)
}

func (d *Debugger) pathsOfStep() string {
	if d.current == 0 {
		return d.Here()
	}
	step := &d.rec.Steps[d.current-1]
	a, end := d.rec.Activity(step.Server, step.Time, step.Time)
	if a == nil {
		return d.notTracedMessage(end)
	}
	return d.listPaths(a.Paths)
}

// blamedPlaces returns the source lines of the failure's cause, such as "raft/raft.go:42".
func (d *Debugger) blamedPlaces() (places []string) {
	if f := d.rec.Test.Failure; f != nil && f.Cause != nil {
		for _, l := range f.Cause.Lines {
			places = append(places, l.Place())
		}
	}
	return places
}

// abridge shortens a list of paths, which has the most useful one first. A path that doesn't fit, or that has the same
// statements as an earlier one, keeps at most its title. The blamed source lines are always kept.
//
// Details are the statements that a report would omit. They never displace another path. The first path keeps them
// if it fits by itself, and the other paths keep them as far as there is room left.
func abridge(paths []grader.Path, blamed []string) (kept []grader.Path) {
	samePlace := func(a, b grader.SourceLine) bool { return a.Place() == b.Place() }
	var shown []grader.Path        // the paths that keep statements, without their details
	whole := map[int]grader.Path{} // by index in `kept`: the originals of the paths that lost details
	height, titles := 0, 0
	for _, p := range paths {
		brief := p
		brief.Lines = slices.DeleteFunc(slices.Clone(p.Lines), func(l grader.SourceLine) bool {
			return l.IsDetail && !slices.Contains(blamed, l.Place())
		})
		repeats := slices.ContainsFunc(shown, func(earlier grader.Path) bool {
			return slices.EqualFunc(earlier.Lines, brief.Lines, samePlace)
		})
		addsBlamed := slices.ContainsFunc(blamed, func(place string) bool {
			return p.Shows(place) && !slices.ContainsFunc(shown, func(earlier grader.Path) bool { return earlier.Shows(place) })
		})

		switch {
		case kept == nil, addsBlamed, !repeats && height+pathHeight(brief) <= maxPathLines:
			shown = append(shown, brief)
			height += pathHeight(brief)
			if kept != nil || pathHeight(p) > maxPathLines {
				whole[len(kept)] = p
				p = brief
			}
			kept = append(kept, p)
		case titles < maxTitles:
			titles++
			kept = append(kept, grader.Path{Count: p.Count, Time: p.Time, Title: p.Title})
		}
	}

	for i := range kept {
		if p, ok := whole[i]; ok && height+pathHeight(p)-pathHeight(kept[i]) <= maxPathLines {
			height += pathHeight(p) - pathHeight(kept[i])
			kept[i] = p
		}
	}
	return kept
}

// notTracedMessage explains that no executed statements were recorded for the requested time. `end` is the time at
// which the execution trace reached its size limit, or 0 if there is no execution trace.
func (d *Debugger) notTracedMessage(end sim.Time) string {
	if end > 0 {
		return d.formatLine("the execution trace reached its size limit at %s; jump to an earlier step, and type paths",
			"执行轨迹在 %s 达到了大小上限；请用 jump 跳到更早的步骤，再输入 paths", formatTime(end))
	}
	if !d.rec.HasSource() {
		return d.formatLine("paths needs the source code; add its folder to the command, as in grade debug FILE DIR",
			"paths 需要源代码；请在命令中加上代码所在的文件夹，如 grade debug FILE DIR")
	}
	return d.formatLine("this run can't be traced line by line that far", "无法逐行跟踪这次运行到那么远")
}

// defaultPeriod returns the interval that the command "paths" covers if the user gives no time. For a liveness
// failure, that is the period in which the cluster made no progress. Otherwise, the interval starts one second before
// the current step, and ends at the failure or at the end of the run.
func (d *Debugger) defaultPeriod() (from, to sim.Time) {
	f := d.rec.Test.Failure
	from = max(0, d.now()-sim.Second)
	switch {
	case f == nil:
		return from, d.rec.Outcome.Run.Virtual
	case f.Kind == check.Liveness && len(f.Activity) > 0:
		return f.Activity[0].Since, f.Time
	}
	return from, f.Time
}

// parseNode parses the name of a server (S1) or a client (C0). It returns the node ID, and whether the node exists.
// Clients are numbered after the servers, so with three servers, C0 is node 3.
func (d *Debugger) parseNode(arg string) (int, bool) {
	number, isClient := strings.CutPrefix(strings.ToUpper(arg), "C")
	if !isClient {
		return d.parseServer(arg)
	}
	n, err := strconv.Atoi(number)
	return d.rec.Servers() + n, err == nil && 0 <= n && n < d.rec.Clients()
}

// listPaths formats code paths with their statements.
func (d *Debugger) listPaths(paths []grader.Path) string {
	if len(paths) == 0 {
		return "  " + d.formatLine("no statement was recorded in that time", "这段时间里没有记录到语句")
	}

	var b strings.Builder
	for _, p := range paths {
		count := i18n.Verbatim(fmt.Sprintf("%d×", p.Count))
		if p.Count == 0 {
			// These statements ran before the requested time. They are listed because their goroutine is still
			// blocked.
			count = i18n.New("earlier:", "更早：")
		}
		writeLine(&b, "  %s  %s  [%s]", count.In(d.lang), p.Title.In(d.lang), formatTime(p.Time))

		column := 0
		for _, l := range p.Lines {
			column = max(column, len(l.Place()))
		}
		for _, l := range p.Lines {
			writeLine(&b, "    %-*s  %s%s", column, l.Place(), l.Text, formatComment(l.Values))
		}
		if !p.Sends.IsZero() {
			writeLine(&b, "    %s", p.Sends.In(d.lang))
		}
	}
	return b.String()
}

// listWaits formats a table of the source lines at which a node's goroutines are blocked.
func (d *Debugger) listWaits(a *grader.Activity) string {
	if len(a.Waits) == 0 {
		return ""
	}

	var counts, functions, places int // column widths
	for _, w := range a.Waits {
		counts = max(counts, len(strconv.Itoa(w.Count)))
		functions = max(functions, len(w.Function))
		places = max(places, len(w.At.Place()))
	}

	var b strings.Builder
	writeLine(&b, "%s", a.WaitsTitle(d.rec.Servers()).In(d.lang))
	for _, w := range a.Waits {
		writeLine(&b, "  %*d×  %-*s  %-*s  %s%s",
			counts, w.Count, functions, w.Function, places, w.At.Place(), w.At.Text, formatComment(w.State.In(d.lang)))
	}
	return b.String()
}

func formatComment(text string) string {
	if text == "" {
		return ""
	}
	return "  // " + text
}

// writeLine writes a formatted line to b. It replaces unprintable characters, because the arguments may come from the
// student's program.
func writeLine(b *strings.Builder, format string, args ...any) {
	b.WriteString(strings.TrimRight(strings.Map(spaceIfUnprintable, fmt.Sprintf(format, args...)), " ") + "\n")
}

// pathHeight returns the number of rows that the paths take, without wrapping.
func pathHeight(paths ...grader.Path) (rows int) {
	for _, p := range paths {
		rows += 1 + len(p.Lines)
		if !p.Sends.IsZero() {
			rows++
		}
	}
	return rows
}

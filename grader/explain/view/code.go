package view

// This file selects the student's code that an explanation quotes.

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/internal/diagnosis"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
)

// MaxQuoted is the number of source lines that a short explanation may quote, including those in the history of a key.
const MaxQuoted = 16

// A Line is a line of the student's code.
type Line struct {
	File     string `json:"file"`
	Line     int    `json:"line"`
	Function string `json:"function,omitempty"`
	// Text begins with spaces if the line is nested more deeply than other quoted lines of its function.
	Text string `json:"text,omitempty"`
	// Note has the known values, or a role such as "takes the lock". The note of a place begins with its label.
	Note i18n.Text `json:"note,omitzero"`
	// IsPlace is set for the line of a grader.Place, and no other line gets a mark. The heading above its function should
	// point to it.
	IsPlace bool `json:"isPlace,omitempty"`
	// IsFocus is set for the line that [Focus] names. A view with little room keeps it, but doesn't mark it.
	IsFocus bool `json:"isFocus,omitempty"`
	// Panics is set if the program panics at this line. An editor may mark no other line as an error.
	Panics bool `json:"panics,omitempty"`
	// AlsoRan lists the code that ran but isn't quoted: lines of this function, such as "176" or "180-182", followed by
	// the names of functions without any quoted line. It belongs in the heading above the function.
	AlsoRan []string `json:"alsoRan,omitempty"`
	// BeginsPath is set for the first line of each further path in a quote. It gets a new heading.
	BeginsPath bool `json:"beginsPath,omitempty"`

	indent, rank int    // as in a path
	isDetail     bool   // as in a path
	values       string // as in a path; they replace the role in Note
	hasValues    bool   // whether they did
}

// Place returns the file and the line, such as raft/raft.go:42.
func (l Line) Place() string { return fmt.Sprintf("%s:%d", l.File, l.Line) }

// Where returns the place with its function, such as "raft/raft.go:42, in Start".
func (l Line) Where() i18n.Text { return InFunction(l.Place(), l.Function) }

// A Quote is a piece of code, usually a path that one goroutine executed. Its lines are grouped by function.
type Quote struct {
	Title i18n.Text `json:"title,omitzero"`
	Lines []Line    `json:"lines"`
	// Sends describes the message at the end of the path, if any.
	Sends i18n.Text `json:"sends,omitzero"`
	// Whole has the lines before the cut, for a verbose report.
	Whole []Line `json:"-"`

	time sim.Time // of the path
}

// CauseLines returns the few lines that c points to. c may be nil.
func CauseLines(c *grader.Cause) (lines []Line) {
	for _, l := range cmp.Or(c, new(grader.Cause)).Lines {
		lines = append(lines, Line{File: l.File, Line: l.Line, Function: l.Function, Text: l.Text, Note: l.Role})
	}
	return lines
}

// generatedSuffix matches the end of a name that the compiler has made up, as in "ticker.func1" or "vote.deferwrap1".
var generatedSuffix = regexp.MustCompile(`(\.(func|deferwrap|gowrap)?\d+)+$`)

// RaceLine returns the line of a race's access 0 or 1.
func RaceLine(race grader.Race, side int) Line {
	a := race.Accesses[side]
	l := Line{File: a.At.File, Line: a.At.Line, Function: a.At.Func, Text: a.Text}
	if _, method, ok := strings.Cut(l.Function, ")."); ok {
		l.Function = method
	}
	l.Function = generatedSuffix.ReplaceAllString(l.Function, "")
	if a.Near {
		l.Note = i18n.New("or a line nearby", "或附近的某一行")
	}
	return l
}

// IsStall reports whether the run failed by making no progress, and neither a deadlock nor a broken rule explains that.
func IsStall(f *grader.Failure) bool {
	return len(f.Activity) > 0 && !f.Cause.IsProven() && f.Property != string(check.NoDeadlock)
}

// ShowsStall reports whether a short explanation of f quotes the paths of its stuck nodes. That requires a cause, a
// sentence about the requests of a stuck client, a call such as Submit that failed on a known server, or a flood of RPCs.
// Otherwise, the paths are a guess. If Raft delivers nothing, the service's paths only show how it waits for that.
func ShowsStall(f *grader.Failure) bool {
	// A history quotes the code behind its own sentence.
	hasSentence := f.Cause != nil || (f.StuckOperation != 0 && f.KeyHistory == nil && !f.Conclusion.IsZero())
	return IsStall(f) && !f.Unfinished && !diagnosis.IsSilentRaft(f.Cause) && slices.ContainsFunc(f.Activity, func(a grader.Activity) bool {
		hasFailedCall := f.Property == string(check.ClientProgress) && a.Node == f.Server
		return len(a.Paths) > 0 && (hasSentence || hasFailedCall || isFlood(f))
	})
}

func isFlood(f *grader.Failure) bool { return f.Property == string(check.RPCBudget) }

// Code returns the code that explains f: that of its cause, followed by the paths of its stuck nodes. It leaves out the
// code in the history of a key. It keeps to MaxQuoted lines. If `all` is set, the paths of a stall and the history
// don't count toward that limit.
func Code(f *grader.Failure, all bool) []Quote {
	var sides, further []Quote
	// A test with clients has so many paths that those without evidence are almost always correct.
	if ShowsStall(f) || (all && IsStall(f) && f.Servers == 0) {
		sides, further = stallPaths(f)
	}
	var history []Line
	if all || !ShowsStall(f) {
		history = historyLines(f)
	}

	room := MaxQuoted - len(history)
	cause := causeQuotes(f.Cause, history, mainLines(sides...), all)
	stall := chooseStallPaths(sides, further, Lines(cut(cause, MaxQuoted, keepBare)), room, all)

	var quotes []Quote
	switch {
	case !all:
		quotes = cut(slices.Concat(cause, stall), room, dropBare)
	case isFlood(f): // its path is ranked like that of a cause
		quotes = cut(slices.Concat(cause, stall), MaxQuoted, keepBare)
	default:
		quotes = slices.Concat(cut(cause, MaxQuoted, keepBare), cut(stall, math.MaxInt, keepBare))
	}
	quotes = finish(quotes, causePlace(f.Cause), Focus(f, quotes))
	notePanic(quotes, f)
	return quotes
}

// CauseCode is like Code, for a cause that belongs to no failure. c may be nil.
func CauseCode(c *grader.Cause) []Quote {
	if c == nil {
		return nil
	}

	focus := ""
	if c.Place != nil {
		focus = c.Place.String()
	} else if len(c.Lines) > 0 {
		focus = c.Lines[0].Place()
	}
	return finish(cut(causeQuotes(c, nil, nil, false), MaxQuoted, dropBare), c.Place, focus)
}

// finish arranges the quotes for reading, marks the place, which may be nil, and sets Line.IsFocus.
func finish(quotes []Quote, place *grader.Place, focus string) []Quote {
	marked := quoteWith(quotes, place)
	for i := range quotes {
		q := &quotes[i]
		q.Lines, q.Whole = arrange(q.Lines), arrange(q.Whole)
		for _, lines := range [][]Line{q.Lines, q.Whole} {
			if i == marked {
				markIn(lines, place)
			}
			for k, l := range lines {
				isOtherExecution := l.isAt(place) && !l.IsPlace
				lines[k].IsFocus = l.Place() == focus && !isOtherExecution
			}
		}
	}
	return quotes
}

// causePlace returns the place of c, which may be nil.
func causePlace(c *grader.Cause) *grader.Place { return cmp.Or(c, new(grader.Cause)).Place }

// chooseStallPaths returns the paths that are worth quoting after the lines `shown`. Unless `all` is set, a further path
// must fit into `room` together with everything before it.
func chooseStallPaths(sides, further []Quote, shown []Line, room int, all bool) (chosen []Quote) {
	for i, q := range slices.Concat(sides, further) {
		lines := mainLines(q)
		fits := all || i < len(sides) || len(shown)+len(lines) <= room
		if fits && !q.repeats(shown, all) {
			chosen, shown = append(chosen, q), append(shown, lines...)
		}
	}
	return chosen
}

// causeQuotes returns the paths of c, and its remaining lines. `history` and `stall` are the lines that the history of
// a key and the paths of a stall show anyway.
func causeQuotes(c *grader.Cause, history, stall []Line, all bool) []Quote {
	if c == nil || (c.Rule == "answer-source" && history != nil) { // only stored results have both
		return nil
	}

	// A history marks only its own place, so it can't stand in for another place of the cause.
	needsMark := c.Place != nil && !slices.ContainsFunc(history, func(l Line) bool { return l.IsPlace && l.isAt(c.Place) })
	addsALine := slices.ContainsFunc(CauseLines(c), func(l Line) bool { return !l.isIn(history) })
	if history != nil && !addsALine && !needsMark {
		return nil // the history already quotes the paths through these lines
	}

	var quotes []Quote
	paths := pathsOf(grader.Activity{Paths: c.Paths}, c)
	for i, q := range paths {
		if (needsMark && i == quoteWith(paths, c.Place)) || !q.repeats(history, all) {
			quotes = append(quotes, q)
		}
	}

	// Some lines are on no path, such as the declaration of a field.
	quoted := slices.Concat(stall, mainLines(quotes...))
	rest := Quote{Lines: slices.DeleteFunc(linesAndPlace(c), func(l Line) bool {
		if needsMark && l.isAt(c.Place) {
			return l.isIn(quoted)
		}
		return l.isIn(quoted) || l.isIn(history)
	})}
	if len(quotes) > 0 {
		rest.Title = i18n.New("Also read:", "另请看：")
	}
	if len(rest.Lines) > 0 {
		quotes = append(quotes, rest)
	}
	return quotes
}

// stallPaths returns the most relevant path of each stuck node that the cause has no path for, and all further paths.
func stallPaths(f *grader.Failure) (sides, further []Quote) {
	for _, a := range f.Activity {
		if onlyWaits(f, a.Node) {
			continue
		}
		isCovered := hasPathOn(f.Cause, a.Node)
		for i, q := range pathsOf(a, f.Cause) {
			node := check.NodeName(a.Node, f.Servers)
			switch count, since := a.Paths[i].Count, float64(a.Since)/1e9; {
			case count > 1:
				q.Title = i18n.Sprintf("On %v, %d× since %.3f s, the last time: %v",
					"%v 执行了 %d 次（从 %.3f s 起），最后一次：%v", node, count, since, q.Title)
			case count == 1:
				q.Title = i18n.Sprintf("On %v, 1× since %.3f s: %v", "%v 执行了 1 次（从 %.3f s 起）：%v", node, since, q.Title)
			default:
				q.Title = i18n.Sprintf("On %v: %v", "在%v 上：%v", node, q.Title)
			}

			if i == 0 && !isCovered {
				sides = append(sides, q)
			} else {
				further = append(further, q)
			}
		}
	}
	return sides, further
}

// StopTitle returns the heading for f.Code. The stack traces of a stuck node follow a list of its held locks, so their
// first position may be that of a lock.
func StopTitle(f *grader.Failure) i18n.Text {
	for line := range strings.Lines(f.Stack) {
		if strings.Contains(line, " held for ") && strings.HasSuffix(strings.TrimSpace(line), f.Code) {
			return i18n.New("Where a lock that is still held was taken", "仍未释放的锁的加锁位置")
		}
	}
	return i18n.New("The top of the stack trace", "调用栈的栈顶")
}

// onlyWaits reports whether a node is a client that waits for a server, in which the cause of f is.
func onlyWaits(f *grader.Failure, node int) bool {
	return f.Servers > 0 && node >= f.Servers && f.Cause != nil && f.Cause.Server < f.Servers
}

// hasPathOn reports whether c has a path of the given node. Its paths lead through its lines. c may be nil.
func hasPathOn(c *grader.Cause, node int) bool {
	if c == nil {
		return false
	}
	onPaths := mainLines(pathsOf(grader.Activity{Paths: c.Paths}, c)...)
	for i, l := range CauseLines(c) {
		if c.Lines[i].Server == node && l.isIn(onPaths) {
			return true
		}
	}
	return false
}

// pathsOf converts a.Paths. A line without values gets the role that the cause has for it.
func pathsOf(a grader.Activity, c *grader.Cause) (quotes []Quote) {
	roles := map[string]i18n.Text{}
	for _, l := range CauseLines(c) {
		roles[l.Place()] = l.Note
	}
	for _, p := range a.Paths {
		q := Quote{Title: p.Title, Sends: p.Sends, time: p.Time}
		if p.MoreLines > 0 {
			q.Title = q.Title.Add(i18n.Sprintf(" (%d more lines ran, but weren't recorded)", "（另有 %d 行执行过，但没有记录）",
				p.MoreLines))
		}
		for _, l := range p.Lines {
			q.Lines = append(q.Lines, Line{
				File: l.File, Line: l.Line, Function: l.Function, Text: l.Text, Note: roles[l.Place()],
				values: l.Values, indent: l.Indent, rank: l.Rank, isDetail: l.IsDetail,
			})
		}
		q.rankAround(CauseLines(c))
		q.keep(causePlace(c))
		quotes = append(quotes, q)
	}
	return quotes
}

// rankAround ranks the lines of a stall's path by their distance from a line of the cause. Without such a line, the
// end comes first, because the last conditions decide the outcome. The paths of a cause already have ranks.
func (q Quote) rankAround(cause []Line) {
	var main []*Line
	for i := range q.Lines {
		l := &q.Lines[i]
		if l.rank == 0 && l.isIn(cause) {
			l.isDetail = false
		}
		// A stall's path without a quoted line would have no heading in which to mark the cut.
		if !l.isDetail || (l.rank == 0 && main == nil && i == len(q.Lines)-1) {
			l.isDetail = false
			main = append(main, l)
		}
	}

	center := slices.IndexFunc(main, func(l *Line) bool { return l.isIn(cause) })
	if center < 0 {
		center = len(main) - 1
	}
	for i, l := range main {
		// The factor leaves more room for the paths of the cause, whose ranks are consecutive.
		distance := max(center-i, i-center)
		l.rank = cmp.Or(l.rank, 1+2*distance)
		if l.isIn(cause) {
			l.rank = 1
		}
	}
}

// mainLines returns the lines that a short explanation quotes if it has the room.
func mainLines(quotes ...Quote) []Line {
	return slices.DeleteFunc(Lines(quotes), func(l Line) bool { return l.isDetail })
}

// Lines returns the lines of all quotes.
func Lines(quotes []Quote) (lines []Line) {
	for _, q := range quotes {
		lines = append(lines, q.Lines...)
	}
	return lines
}

// repeats reports whether at least half of q is among the given lines. Different paths often share a small helper.
// If `all` is set, a single new line is enough to make q worth quoting.
func (q Quote) repeats(shown []Line, all bool) bool {
	isShown := func(l Line) bool { return l.isIn(shown) }
	if all && len(slices.DeleteFunc(mainLines(q), isShown)) > 0 {
		return false
	}
	lines := Lines(cut([]Quote{q}, MaxQuoted, keepBare))
	fresh := slices.DeleteFunc(slices.Clone(lines), isShown)
	return len(lines) > 0 && 2*len(fresh) <= len(lines)
}

func (l Line) isIn(lines []Line) bool {
	return slices.ContainsFunc(lines, func(other Line) bool { return other.Line == l.Line && other.File == l.File })
}

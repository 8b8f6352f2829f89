package opening

// This file selects the student's code that an explanation quotes.

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/diagnosis"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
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
	// Note has the known values, or a label such as "takes the lock".
	Note i18n.Text `json:"note,omitzero"`
	// IsPlace is set for the line that [Place] names. The heading above its function should point to it.
	IsPlace bool `json:"isPlace,omitempty"`
	// Panics is set if the program panics at this line. An editor may mark no other line as an error.
	Panics bool `json:"panics,omitempty"`
	// AlsoRan lists the code that ran but isn't quoted: lines of this function, such as "176" or "180-182", followed by
	// the names of functions without any quoted line. It belongs in the heading above the function.
	AlsoRan []string `json:"alsoRan,omitempty"`
	// BeginsPath is set for the first line of each further path in a quote. It gets a new heading.
	BeginsPath bool `json:"beginsPath,omitempty"`

	indent, rank int    // as in a path
	isDetail     bool   // as in a path
	values       string // as in a path; they replace the label in Note
}

// Place returns the file and the line, such as raft/raft.go:42.
func (l Line) Place() string { return fmt.Sprintf("%s:%d", l.File, l.Line) }

// Where returns the place with its function, such as "raft/raft.go:42, in Start".
func (l Line) Where() i18n.Text {
	if l.Function == "" {
		return i18n.Verbatim(l.Place())
	}
	return i18n.Sprintf("%s, in %s", "%s，%s 中", l.Place(), l.Function)
}

// A Quote is a piece of code, usually a path that one goroutine executed. Its lines are grouped by function.
type Quote struct {
	Title i18n.Text `json:"title,omitzero"`
	// Legend explains the marks in the code. It follows the title of a failure's first quote. In a history, it says
	// that the code may be correct.
	Legend i18n.Text `json:"legend,omitzero"`
	Lines  []Line    `json:"lines"`
	// Sends describes the message at the end of the path, if any.
	Sends i18n.Text `json:"sends,omitzero"`
	// Whole has the lines before the cut, for a verbose report.
	Whole []Line `json:"-"`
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
	cause := causeQuotes(f, history, mainLines(sides...), all)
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
	for i, q := range quotes {
		mark(q.Lines, f)
		mark(q.Whole, f)
		quotes[i].Lines, quotes[i].Whole = arrange(q.Lines), arrange(q.Whole)
	}
	if len(quotes) > 0 {
		quotes[0].Legend = Legend(f, Lines(quotes))
	}
	return quotes
}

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

// Legend explains the marks on the lines. The place of a problem is a correct line in about half of all reports, so
// its mark differs from that of a proven fault.
func Legend(f *grader.Failure, lines []Line) i18n.Text {
	var sentences []i18n.Text
	if slices.ContainsFunc(lines, func(l Line) bool { return l.Panics }) {
		sentences = append(sentences, i18n.New("✗ marks the line that panics.", "✗ 标出发生 panic 的行。"))
	}
	if slices.ContainsFunc(lines, func(l Line) bool { return l.IsPlace && !l.Panics }) {
		sentences = append(sentences, i18n.New("▶ marks where to start reading.", "▶ 标出应当先读的行。"))
	}
	switch {
	case f.Unfinished:
	case sentences != nil:
		sentences = append(sentences, i18n.New(
			"The bug may be elsewhere, or a missing line.", "错误也可能在别处，或是少了某一行。"))
	case f.Cause != nil:
		return unmarkedLegend()
	}
	return i18n.Join(sentences, i18n.Text{En: " "})
}

func unmarkedLegend() i18n.Text {
	return i18n.New("The bug may be outside this code, or a missing line.", "错误也可能在这段代码之外，或是少了某一行。")
}

// mark marks the line at f's place, and the line that panics.
func mark(lines []Line, f *grader.Failure) {
	place := Place(f)
	// The clinic clears f.Code if the server stopped in code that the learner didn't write.
	stoppedElsewhere := f.Kind == check.Fault && f.Code == "" && !f.Cause.IsProven()

	for i := range lines {
		l := &lines[i]
		l.IsPlace = l.Place() == place && !stoppedElsewhere
		l.Panics = f.Property == string(check.NoPanic) && l.Place() == f.Code
	}
}

// causeQuotes returns the paths of f's cause, and its remaining lines. `history` and `stall` are the lines that
// the history of a key and the paths of a stall show anyway.
func causeQuotes(f *grader.Failure, history, stall []Line, all bool) []Quote {
	c := f.Cause
	if c == nil || (c.Rule == "answer-source" && history != nil) { // only stored results have both
		return nil
	}
	addsALine := slices.ContainsFunc(CauseLines(c), func(l Line) bool { return !l.isIn(history) })
	if history != nil && !addsALine {
		return nil // the history already quotes the paths through these lines
	}

	quotes := pathsOf(grader.Activity{Paths: c.Paths}, c)
	quotes = slices.DeleteFunc(quotes, func(q Quote) bool { return q.repeats(history, all) })

	// Some lines are on no path, such as the declaration of a field.
	shown := slices.Concat(history, stall, mainLines(quotes...))
	rest := Quote{Lines: slices.DeleteFunc(CauseLines(c), func(l Line) bool { return l.isIn(shown) })}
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
			if count := a.Paths[i].Count; count > 0 {
				q.Title = i18n.Sprintf("On %v, %d× since %.3f s: %v", "%v 执行了 %d 次（从 %.3f s 起）：%v",
					node, count, float64(a.Since)/1e9, q.Title)
			} else {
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

// pathsOf converts a.Paths. A line without values gets the label that the cause has for it.
func pathsOf(a grader.Activity, c *grader.Cause) (quotes []Quote) {
	labels := map[string]i18n.Text{}
	for _, l := range CauseLines(c) {
		labels[l.Place()] = l.Note
	}
	for _, p := range a.Paths {
		q := Quote{Title: p.Title, Sends: p.Sends}
		if p.MoreLines > 0 {
			q.Title = q.Title.Add(i18n.Sprintf(" (%d more lines ran, but weren't recorded)", "（另有 %d 行执行过，但没有记录）",
				p.MoreLines))
		}
		for _, l := range p.Lines {
			q.Lines = append(q.Lines, Line{
				File: l.File, Line: l.Line, Function: l.Function, Text: l.Text, Note: labels[l.Place()],
				values: l.Values, indent: l.Indent, rank: l.Rank, isDetail: l.IsDetail,
			})
		}
		q.rankAround(CauseLines(c))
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

// historyLines returns the code that the short form of f's key history quotes.
func historyLines(f *grader.Failure) (lines []Line) {
	for i, row := range cmp.Or(f.KeyHistory, new(grader.KeyHistory)).Rows {
		if !row.Minor {
			lines = append(lines, RowCode(f.KeyHistory, i).Lines...)
		}
	}
	return lines
}

// The numbers of lines that a history quotes.
const (
	focusLines  = 8 // for the row that explains the failure
	sourceLines = 4 // for an earlier row, which is the change behind a wrong answer
)

// RowCode returns the code that row i of a history quotes.
func RowCode(h *grader.KeyHistory, i int) (code Quote) {
	paths := rowPaths(h, i)
	if paths == nil {
		return Quote{}
	}

	isFocus, hasMark := true, false
	for k, row := range h.Rows {
		isFocus = isFocus && (k <= i || rowPaths(h, k) == nil)
		hasMark = hasMark || !row.Mark.IsZero()
	}
	room := sourceLines
	if isFocus {
		room = focusLines
	}
	if isFocus && !hasMark {
		code.Legend = unmarkedLegend()
	}

	for k, p := range cut(paths, room, keepBare) {
		lines, whole := arrange(p.Lines), arrange(p.Whole)
		lines[0].BeginsPath, whole[0].BeginsPath = k > 0, k > 0
		code.Lines, code.Whole = append(code.Lines, lines...), append(code.Whole, whole...)
	}
	return code
}

// rowPaths returns the whole paths in row i of a history.
func rowPaths(h *grader.KeyHistory, i int) (paths []Quote) {
	number := 0
	for _, l := range h.Rows[i].Lines {
		if l.Text == "" {
			continue
		}
		if paths == nil || l.Path != number {
			paths, number = append(paths, Quote{}), l.Path
		}
		last := &paths[len(paths)-1]
		last.Lines = append(last.Lines, Line{
			File: l.File, Line: l.Line, Function: l.Function, Text: l.Text,
			Note: l.Values, indent: l.Indent, rank: l.Rank, isDetail: l.IsDetail,
		})
	}
	return paths
}

// mainLines returns the lines that a short explanation quotes if it has the room.
func mainLines(quotes ...Quote) []Line {
	return slices.DeleteFunc(Lines(quotes), func(l Line) bool { return l.isDetail })
}

// Focus returns the position around which the quotes of f were cut. That is its place if it has one. Any other result is
// only good for ordering the code. It is "" if there is no code.
func Focus(f *grader.Failure, quotes []Quote) string {
	if leads := Leads(f); leads != nil {
		return leads[0].Place()
	}

	lines := Lines(quotes)
	if i := slices.IndexFunc(lines, func(l Line) bool { return l.rank == 1 }); i >= 0 && Place(f) == "" {
		return lines[i].Place()
	}
	return Place(f)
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

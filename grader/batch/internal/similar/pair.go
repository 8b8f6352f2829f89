package similar

// This file decides whether two programs match, and describes the match.

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/i18n"
)

// SimilarPair describes the similarities between the programs of two students.
type SimilarPair struct {
	Students [2]string `json:"students"`
	// Authors has all members of each student's team, and Submissions the hashes of the files that were compared.
	Authors     [2][]string `json:"authors"`
	Submissions [2]string   `json:"submissions"`
	// Code is the size of the matching code, and CodeOf the size of the compared code in the smaller program. Both
	// count distinct windows of consecutive syntax nodes.
	Code   int `json:"code"`
	CodeOf int `json:"codeOf"`
	// Passages lists the matching lines of both programs, the longest match first.
	Passages [][2]Passage `json:"passages"`
	// Functions lists the pairs of functions that contain the passages, the largest match first.
	Functions [][2]Function `json:"functions"`
	// Runs is the number of runs in which both programs behaved the same, and RunsOf the number
	// of runs that were compared.
	Runs   int `json:"runs"`
	RunsOf int `json:"runsOf"`
}

// A Passage is a range of lines in a function.
type Passage struct {
	Function string `json:"function"`
	File     string `json:"file"`
	Line     int    `json:"line"`
	EndLine  int    `json:"endLine"` // inclusive
}

// Two programs match if they share a large part of the smaller program or of a package, or a long part of a function.
// A finished Raft has about 1,000 windows. The shares and minInFunction are about twice what independent public
// solutions reach, which doesn't rule out false matches in other code.
const (
	minWindows      = 150 // in a program or package; well above the size of MIT's stubs
	minProgramShare = 0.25
	minPackageShare = 0.5
	minInFunction   = 100 // windows
	minRuns         = 5   // runs with the same behavior, which halve minProgramShare
	minMessages     = 100 // runs with fewer RPCs are too short to compare
)

func isLargePart(part, whole int, share float64) bool {
	return part >= minWindows && float64(part) >= share*float64(whole)
}

// A match is a window's position in each of two programs.
type match [2]window

// intersect returns the matches between two lists that are sorted by hash.
func intersect(a, b []window) []match {
	matches := make([]match, 0, min(len(a), len(b)))
	for len(a) > 0 && len(b) > 0 {
		switch {
		case a[0].hash < b[0].hash:
			a = a[1:]
		case a[0].hash > b[0].hash:
			b = b[1:]
		default:
			matches = append(matches, match{a[0], b[0]})
			a, b = a[1:], b[1:]
		}
	}
	return matches
}

// compare returns the similarities of p and q, and whether they are enough to report.
func compare(p, q *program) (SimilarPair, bool) {
	if slices.ContainsFunc(p.Authors, func(id string) bool { return slices.Contains(q.Authors, id) }) {
		return SimilarPair{}, false
	}

	var teamCode []*Code
	for key, code := range p.Inherited {
		if q.Inherited[key] != nil {
			teamCode = append(teamCode, code)
		}
	}
	codes := [2]*Code{p.Code, q.Code}
	windows := [2][]window{p.windows, q.windows}
	for _, inherited := range teamCode {
		for side, code := range codes {
			windows[side] = code.without(windows[side], inherited.has)
		}
	}
	matches := intersect(windows[0], windows[1])

	pair := SimilarPair{
		Students:    [2]string{p.Authors[0], q.Authors[0]},
		Authors:     [2][]string{p.Authors, q.Authors},
		Submissions: [2]string{p.Submission, q.Submission},
		Code:        len(matches),
		CodeOf:      min(len(windows[0]), len(windows[1])),
	}
	// The team's code would explain equal behavior.
	if teamCode == nil {
		pair.Runs, pair.RunsOf = compareRuns(p.Behaviors, q.Behaviors)
	}

	share := minProgramShare
	if pair.Runs >= minRuns {
		share /= 2
	}
	if !isLargePart(pair.Code, pair.CodeOf, share) &&
		!p.Code.hasMatchingPart(windows[0], matches, 0) && !q.Code.hasMatchingPart(windows[1], matches, 1) {
		return SimilarPair{}, false
	}

	slices.SortFunc(matches, func(a, b match) int { return cmp.Compare(a[0].start, b[0].start) })
	pair.Passages = passagesOf(codes, matches)
	pair.Functions = functionsOf(codes, matches)
	return pair, true
}

// hasMatchingPart reports whether the matches are concentrated in one function or package, as when a student wrote
// Raft but copied the service. c is the program at index `side` of each match, and `windows` is its compared code.
func (c *Code) hasMatchingPart(windows []window, matches []match, side int) bool {
	sizes := make([]int, len(c.functions))
	for _, w := range windows {
		sizes[w.function]++
	}
	matched := make([]int, len(c.functions))
	for _, m := range matches {
		matched[m[side].function]++
	}

	packageSizes := make(map[string]int)
	packageMatched := make(map[string]int)
	for i, f := range c.functions {
		packageSizes[path.Dir(f.File)] += sizes[i]
		packageMatched[path.Dir(f.File)] += matched[i]
	}
	for dir, size := range packageSizes {
		if isLargePart(packageMatched[dir], size, minPackageShare) {
			return true
		}
	}
	return slices.Max(matched) >= minInFunction
}

// passagesOf joins the matches that continue each other in both programs. They must be in the first program's order.
func passagesOf(codes [2]*Code, matches []match) (passages [][2]Passage) {
	type span struct {
		first match
		nodes int32
	}
	var spans []*span
	open := make(map[[3]int32]*span) // the latest span, by both functions and the distance between its two sides
	for _, m := range matches {
		key := [3]int32{m[0].function, m[1].function, m[1].start - m[0].start}
		s := open[key]
		if s == nil || m[0].start > s.first[0].start+s.nodes {
			s = &span{first: m}
			open[key] = s
			spans = append(spans, s)
		}
		s.nodes = m[0].start + windowSize - s.first[0].start
	}
	slices.SortStableFunc(spans, func(a, b *span) int { return cmp.Compare(b.nodes, a.nodes) })

	for _, s := range spans {
		var both [2]Passage
		for side, w := range s.first {
			f := codes[side].functions[w.function]
			lines := codes[side].lines[w.start : w.start+s.nodes]
			both[side] = Passage{f.Name, f.File, int(slices.Min(lines)), int(slices.Max(lines))}
		}
		passages = append(passages, both)
	}
	return passages
}

func functionsOf(codes [2]*Code, matches []match) (functions [][2]Function) {
	counts := make(map[[2]int32]int)
	for _, m := range matches {
		counts[[2]int32{m[0].function, m[1].function}]++
	}
	largestFirst := func(a, b [2]int32) int { return cmp.Or(counts[b]-counts[a], slices.Compare(a[:], b[:])) }
	for _, f := range slices.SortedFunc(maps.Keys(counts), largestFirst) {
		functions = append(functions, [2]Function{codes[0].functions[f[0]], codes[1].functions[f[1]]})
	}
	return functions
}

// compareRuns counts the runs with the same behavior, and the runs that both programs have.
func compareRuns(a, b Behaviors) (same, both int) {
	for run, behavior := range a {
		if other, ok := b[run]; ok {
			both++
			if other == behavior {
				same++
			}
		}
	}
	return same, both
}

// Behaviors has the behavior hash of each run, by test and seed.
type Behaviors map[string]string

// BehaviorsOf returns the behaviors in a result, which is nil if the code didn't run.
func BehaviorsOf(result *grader.Result) Behaviors {
	if result == nil {
		return nil
	}
	runs := make(Behaviors)
	for _, part := range result.Parts {
		for _, t := range part.Tests {
			for _, r := range t.Runs {
				if r.RPCs >= minMessages && r.Behavior != "" {
					runs[fmt.Sprintf("%s/%s %d", t.Part, t.Name, r.Seed)] = r.Behavior
				}
			}
		}
	}
	return runs
}

func (p *SimilarPair) percent() int { return p.Code * 100 / max(p.CodeOf, 1) }

// Evidence returns a one-line summary of the similarities, for the instructor.
func (p *SimilarPair) Evidence() i18n.Text {
	separator := ", "
	if strings.Contains(p.Students[0]+p.Students[1], ",") {
		separator = "; "
	}
	text := i18n.Sprintf("%s: passages with the same structure (%d%% of the code)", "%s：有结构相同的片段（占代码的 %d%%）",
		p.Students[0]+separator+p.Students[1], p.percent())
	if p.Runs > 0 {
		text = text.Add(i18n.Sprintf(
			"; the same behavior in %d of %d runs",
			"；%[2]d 次运行中有 %[1]d 次行为相同", p.Runs, p.RunsOf))
	}
	return text
}

package racedetector

import (
	"slices"

	"github.com/raftlab/raftlab/internal/sandbox/host/instrument"
)

// This file finds the source line of a load or a store. On WebAssembly, Go's line table contains the lines of calls
// and of the ends of blocks, but not the lines of single loads and stores. The known lines around an access are its
// anchors. An expression in the source that reads or writes a variable is a mention.
//
// We pick the mention that is closest to the anchors, and that reads or writes the same variable as the access. If two
// mentions between the anchors qualify, either is right: there is no call between them, and so no synchronization,
// which means that both are in the race.

// An anchor is an instruction near a memory access whose source line is known. The access itself has no line in Go's
// line table, so its line is estimated from its anchors.
type anchor struct {
	calls   []instrument.Call // the student's frames, innermost first; more than one if functions were inlined
	before  bool              // the anchor precedes the access
	inlined string            // the library function that was inlined at the anchor, or ""
}

// studentCalls returns the student's frames at pc, the innermost first. Inlining can put several frames at one
// address. If pc belongs to a library function that was inlined into the student's code, the second result is that
// function's name. Otherwise it is "".
func (p *Program) studentCalls(pc instrument.PC) (calls []instrument.Call, inside string) {
	for _, c := range p.symbols.Calls(pc) {
		if p.isStudentFile(c.File) {
			calls = append(calls, c)
		} else if calls == nil {
			inside = c.Function
		}
	}
	return calls, inside
}

// maxAnchors limits how many code addresses after a memory access are searched for known source lines. It matters only
// in very long blocks.
const maxAnchors = 32

// anchorsBefore is the number of code addresses before a memory access that are searched for known source lines. The
// compiler delays a load until its value is used, so the search must be able to reach back past a bounds check.
const anchorsBefore = 3

// anchors returns the known source lines around the load or store s: first those after it, then those before it.
func (p *Program) anchors(s *site) (list []anchor) {
	add := func(pc instrument.PC, before bool) {
		if calls, inside := p.studentCalls(pc); calls != nil {
			if pc+1 < s.First { // this anchor is so far back that its inlined function ended before the access
				inside = ""
			}
			list = append(list, anchor{calls: calls, before: before, inlined: inside})
		}
	}

	for pc := s.First; pc <= min(s.Last, s.First+maxAnchors); pc++ {
		add(pc, false)
	}
	for pc := s.First - 1; pc >= max(s.First.Start(), s.First-anchorsBefore); pc-- {
		add(pc, true)
	}
	return list
}

// A match is the expression that most likely made an access.
type match struct {
	*mention
	calls    []instrument.Call // the student's frames, starting with the line of the expression
	distance int               // the distance from the anchor in lines, plus penalties
}

// A memory access is attributed to the source expression ("mention") that is closest to a known line near the access
// ("anchor"). These penalties, measured in lines, are added to the distance of less likely expressions.
const (
	// The anchor is in an inlined function, and the mention is in its caller.
	callerPenalty = 4
	// It is not certain that the expression refers to the accessed variable (fitsMaybe).
	maybePenalty = 6
	// The mention and the access are on opposite sides of the anchor. The mention can still be the access, because the
	// compiler moves code and places the header of a loop after its body.
	wrongSidePenalty = 30
	// The mention is in a block that does not contain the anchor, so it may not have run.
	branchPenalty = 60
	// tooFar is the distance if no mention is found.
	tooFar = 1 << 20
)

// findMention returns the source expression that accesses the variable t and is closest to one of the anchors' lines.
// The parameter u says whether it must be a read or a write. If there is no such expression, the match has a nil
// mention and the distance tooFar.
func (s *source) findMention(anchors []anchor, t *target, u use) match {
	best := match{distance: tooFar}
	for _, a := range anchors {
		for depth, call := range a.calls {
			for _, m := range s.mentionsAround(call.Line) {
				f := s.fit(m, t, u)
				if f == fitsNot {
					continue
				}

				distance := m.distance(call.Line.Line, a.before) + depth*callerPenalty
				if f == fitsMaybe {
					distance += maybePenalty
				}
				if distance < best.distance {
					best = match{mention: m, calls: slices.Clone(a.calls[depth:]), distance: distance}
					best.calls[0].Line.Line = m.line
				}
			}
		}
	}
	return best
}

// mentionWindow is the number of variable uses that are searched on each side of a source line. That is about 40 lines
// each way.
const mentionWindow = 200

// mentionsAround returns the uses of variables that are near the line l and in the same function. The first and the
// last line of a function literal also count as part of the enclosing function.
func (s *source) mentionsAround(l instrument.Line) (list []*mention) {
	all := s.files[l.File].mentions
	at, _ := slices.BinarySearchFunc(all, l.Line, func(m mention, line int) int { return m.line - line })
	innermost := 0 // the first line of the innermost function that strictly encloses l
	for i := max(0, at-mentionWindow); i < min(len(all), at+mentionWindow); i++ {
		f := all[i].function
		if f.contains(l.Line) {
			list = append(list, &all[i])
		}
		if f.contains(l.Line-1) && f.contains(l.Line+1) {
			innermost = max(innermost, f.first)
		}
	}
	return slices.DeleteFunc(list, func(m *mention) bool { return m.function.first < innermost })
}

// distance rates how unlikely it is that the expression m made a memory access. `line` is the source line of an
// instruction near the access (the "anchor"), and `before` is true if that instruction precedes the access. The result
// is the number of lines between m and the anchor, plus penalties.
func (m *mention) distance(line int, before bool) int {
	lines := line - m.line
	if before {
		lines = -lines
	}
	distance := max(lines, -lines)

	// If a call spans several lines, its anchor is the line of the opening parenthesis. The arguments are on later
	// lines but run before the call, so they get no penalty for following the anchor.
	sameStatement := span{m.statement.first, m.line}.contains(line)
	if lines < 0 && !sameStatement {
		distance += wrongSidePenalty
	}

	// An anchor that precedes the access may belong to another branch, so it is weaker evidence.
	if before {
		return distance + wrongSidePenalty/2
	}
	if !m.block.contains(line) {
		distance += branchPenalty
	}
	return distance
}

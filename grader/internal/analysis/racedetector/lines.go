package racedetector

import (
	"slices"

	"github.com/raftlab/raftlab/grader/internal/sandbox/host/instrument"
)

// On WebAssembly, Go records the line of each call, but not of each load and store. These lie between two recorded
// lines, with no call in between. So the line of an access is the one there that uses its variable in the same way.
// If there are two, both are in the race.

// An anchor is a recorded line next to an access.
type anchor struct {
	calls   []instrument.Call // the student's, the innermost first
	before  bool              // the access comes after it
	inlined string            // the library's function that was inlined there, or ""
}

// studentCalls returns the student's lines at an address, and the function that the first of them has inlined there.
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

// maxAnchors limits the work for an access in a very long block.
const maxAnchors = 32

// anchorsBefore reaches back over the check of an index, because Go delays a load until its value is used.
const anchorsBefore = 3

// anchors returns the lines after a load or a store, and then those before it.
func (p *Program) anchors(s *site) (list []anchor) {
	add := func(pc instrument.PC, before bool) {
		if calls, inside := p.studentCalls(pc); calls != nil {
			if pc+1 < s.First { // that function has ended
				inside = ""
			}
			list = append(list, anchor{calls, before, inside})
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

// A match is the mention that an access stands for.
type match struct {
	*mention
	calls    []instrument.Call
	distance int
}

// What makes a mention less likely, in lines of distance.
const (
	callerPenalty    = 4  // the anchor is in a function that was inlined into the mention's
	maybePenalty     = 6  // see fitsMaybe
	wrongSidePenalty = 30 // the compiler has moved the access, or the line of a loop's head follows its body
	branchPenalty    = 60 // the code at the anchor can run without it
	tooFar           = 1 << 20
)

// findMention returns the mention of a target that is closest to the anchors. Its distance is tooFar if there is none.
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
					best = match{m, slices.Clone(a.calls[depth:]), distance}
					best.calls[0].Line.Line = m.line
				}
			}
		}
	}
	return best
}

// mentionWindow is how many mentions before and after the start of a line are searched. That is about 40 lines each way.
const mentionWindow = 200

// mentionsAround returns the mentions near a line that are in its function. The first and the last line of a function
// literal also belong to the function around it.
func (s *source) mentionsAround(l instrument.Line) (list []*mention) {
	all := s.files[l.File].mentions
	at, _ := slices.BinarySearchFunc(all, l.Line, func(m mention, line int) int { return m.line - line })
	innermost := 0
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

// distance says how far a mention is from an anchor's line.
func (m *mention) distance(line int, before bool) int {
	lines := line - m.line
	if before {
		lines = -lines
	}
	distance := max(lines, -lines)
	// A call has the line of its parenthesis, although its arguments come first.
	if sameStatement := (span{m.statement.first, m.line}).contains(line); lines < 0 && !sameStatement {
		distance += wrongSidePenalty
	}
	if before { // that line may be in another branch, so it says less
		return distance + wrongSidePenalty/2
	}
	if !m.block.contains(line) {
		distance += branchPenalty
	}
	return distance
}

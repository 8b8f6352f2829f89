package diagnosis

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/observer"
	"github.com/raftlab/raftlab/grader/internal/tape"
	"github.com/raftlab/raftlab/grader/sim"
)

// A Cause is the step at which a run went wrong.
type Cause struct {
	Rule string `json:"rule"`
	// Title says whether Raft forbids the step, the run gets stuck there, or the program stops.
	Title  i18n.Text `json:"title"`
	Time   sim.Time  `json:"time"`
	Server int       `json:"server"`
	What   i18n.Text `json:"what,omitzero"`   // empty if the failure's message says it all
	Lines  []Line    `json:"lines,omitempty"` // at most three, the most telling one first
	// Prints are the last lines that the server had printed at the end of the step.
	Prints []string `json:"prints,omitempty"`
}

// A Line is a line of the student's code, with its part in a Cause.
type Line struct {
	File     string    `json:"file"`
	Line     int       `json:"line"`
	Function string    `json:"function,omitempty"`
	Text     string    `json:"text"`
	Role     i18n.Text `json:"role"`
	// Server ran the line at Time. A debugger can stop for it in line Breakpoint, unless that is 0.
	Server     int      `json:"server"`
	Time       sim.Time `json:"time"`
	Breakpoint int      `json:"breakpoint,omitempty"`
}

// Place returns the file and the line, such as raft/raft.go:42.
func (l Line) Place() string { return fmt.Sprintf("%s:%d", l.File, l.Line) }

const maxLines = 3

func (c *Cause) addLines(lines []Line) {
	for _, l := range lines {
		if len(c.Lines) < maxLines && !slices.ContainsFunc(c.Lines, func(k Line) bool { return k.Place() == l.Place() }) {
			c.Lines = append(c.Lines, l)
		}
	}
}

// Hint returns the rule of Raft that the cause is about. It may be empty.
func Hint(c *Cause) i18n.Text { return ruleNamed(c.Rule).hint }

// A finding is a step that breaks a rule.
type finding struct {
	rule       *rule
	server, at int
	what       i18n.Text
	lines      blame
	// healed, unless it is nil, reports at the end of the run whether the step has done no harm.
	healed func() bool
}

// A blame finds the lines of a finding. It runs after the replay, so it must not read a server's fields.
type blame func() []Line

// maxFindings limits the memory for a run.
const maxFindings = 20_000

// note adds a finding. The server is the first argument of its sentence.
func (r *replay) note(rule *rule, s *server, at int, lines blame, en, zh string, args ...any) *finding {
	f := &finding{rule: rule, server: s.id, at: at, lines: lines}
	if len(r.findings) < maxFindings {
		f.what = i18n.Sprintf(en, zh, append([]any{s.id}, args...)...)
		r.findings = append(r.findings, f)
	}
	return f
}

// Find returns the cause of a run that has broken a property, or nil.
func Find(t *tape.Tape, roles *Roles, broken check.Property) *Cause {
	r := newReplay(t, roles)
	r.play()
	f := r.choose(topicsOf(broken, r.led()))
	if f == nil {
		return nil
	}
	c := &Cause{Rule: f.rule.name, Title: f.rule.title(), Time: t.Time(f.at), Server: f.server, What: f.what}
	c.addLines(f.lines())
	c.addPrints(t.Prints)
	return c
}

func (c *Cause) addPrints(all []sim.Record) {
	const maxBytes = 1000
	var text []byte
	for _, p := range all {
		if p.Node == c.Server && p.T <= c.Time {
			text = append(text[max(0, len(text)-maxBytes):], p.Data...)
		}
	}
	lines := strings.FieldsFunc(string(text[max(0, len(text)-maxBytes):]), func(r rune) bool { return r == '\n' })
	c.Prints = append(c.Prints, lines[max(0, len(lines)-maxLines):]...)
}

// Explains reports whether Find has rules for a property. Below a service, it can't see commands, and knows only
// about terms and votes.
func Explains(broken check.Property, service bool) bool {
	topics := topicsOf(broken, true)
	return topics != nil && !(service && slices.ContainsFunc(topics, func(t topic) bool { return t&^(terms|votes) != 0 }))
}

// Observed returns the first of the observer's steps that can explain a broken property, or nil. It needs no tape,
// and has no lines. A missing save does no harm unless a server has restarted.
func Observed(steps []observer.WrongStep, broken check.Property, restarted bool) *Cause {
	for _, s := range steps {
		rule := ruleNamed(string(s.Rule))
		topics := topicsOf(broken, true)
		fits := topics != nil && topics[0]&rule.topics != 0
		if fits && check.KindOf(broken) == check.Safety && (restarted || !rule.onDisk) {
			return &Cause{Rule: rule.name, Title: rule.title(), Time: s.Time, Server: s.Server, What: s.What}
		}
	}
	return nil
}

// lately is the time before the end of a run in which a stall must show.
const lately = 5 * sim.Second

// choose returns a finding of the first topic that has any: the first forbidden step that has done harm, or
// a stall that has lasted until the end.
func (r *replay) choose(topics []topic) *finding {
	slices.SortStableFunc(r.findings, func(a, b *finding) int { return cmp.Compare(a.at, b.at) })
	found := slices.DeleteFunc(r.findings, func(f *finding) bool {
		if f.healed != nil {
			return f.healed()
		}
		return f.rule.stall() && r.End-r.Time(f.at) > lately
	})
	for _, t := range topics {
		var best *finding
		count := map[*rule]int{}
		for _, f := range found {
			if count[f.rule]++; f.rule.topics&t == 0 || count[f.rule] < f.rule.times {
				continue
			}
			if !f.rule.stall() {
				return f
			}
			if best == nil || slices.Index(stalls, f.rule) < slices.Index(stalls, best.rule) {
				best = f
			}
		}
		if best != nil {
			return best
		}
	}
	return nil
}

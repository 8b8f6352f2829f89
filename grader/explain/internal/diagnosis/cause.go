package diagnosis

import (
	"go/ast"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/internal/activity"
	"github.com/raftlab/raftlab/grader/explain/internal/place"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/i18n/sentence"
	"github.com/raftlab/raftlab/internal/protocol/observer"
	"github.com/raftlab/raftlab/internal/protocol/schema"
	"github.com/raftlab/raftlab/internal/roles"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/limits"
)

// A Cause is a grader.Cause that an analysis has just found, with the details that results don't store.
type Cause struct {
	grader.Cause

	hint  i18n.Text              // if not empty, replaces the rule's hint
	hints []i18n.Text            // if not nil, replaces the hints that the timeline suggests
	steps []grader.TimelineEvent // if not nil, replaces the timeline's events
	link  *stuckLink             // the two servers involved in a stall, or nil
	also  []*Cause               // the items of Failure.Also; only addAlso writes it

	// spots holds the executions of those Lines that come from a trace, until AddPaths has used them.
	spots []activity.Spot
	// place is the proof of Cause.Place, until AddPaths has quoted it. Only setPlace writes the two.
	place *place.Place
}

// Stored returns the part of c that results store, or nil if c is nil.
func (c *Cause) Stored() *grader.Cause {
	if c == nil {
		return nil
	}
	return new(c.Cause)
}

// VetChecks returns the checks of grade vet that look for this kind of mistake.
func VetChecks(c *grader.Cause) []string { return slices.Clone(ruleNamed(c.Rule).vetChecks) }

func newCause(r *rule, kind grader.CauseKind, time sim.Time, server int) *Cause {
	c := &Cause{Cause: grader.Cause{Rule: r.name, Time: time, Server: server}}
	c.setKind(kind)
	return c
}

func (c *Cause) setKind(kind grader.CauseKind) {
	c.Kind = kind
	c.Title = kind.Title()
}

// say sets the sentence that describes the mistake.
func (c *Cause) say(s sentence.Sentence) { c.What, c.Sentence = s.Text, s }

// IsSilentRaft reports whether a service is stuck because Raft delivers nothing. c may be nil.
func IsSilentRaft(c *grader.Cause) bool { return c != nil && c.Rule == raftSilent.name }

// Stuck applies to a run that stopped making progress. It returns the stuck server, and the peer with which that
// server gets no further. peer is -1 if only one server is involved. c must be a result of Find.
func Stuck(c *Cause) (server, peer int) {
	if c.link == nil {
		return c.Server, -1
	}
	return c.link.server, c.link.peer
}

// A Line is a line of a cause, with its execution.
type Line struct {
	grader.CauseLine
	spot activity.Spot // zero if the line isn't from a trace
}

// setPlace makes p the statement that a report marks. It does nothing if p is nil. AddPaths quotes that statement in
// addition to c.Lines.
func (c *Cause) setPlace(p *place.Place) {
	if p != nil {
		c.place, c.Place = p, p.Stored()
	}
}

// maxLines limits both the source lines and the output lines of a cause, so that a report fits on one screen.
const maxLines = 3

// addLines appends lines to c.Lines, skipping duplicates. It keeps maxLines lines, and maxSteps of those from a trace.
func (c *Cause) addLines(lines []Line) {
	for _, l := range lines {
		isTraced := l.spot.At > 0
		isFull := len(c.Lines) == maxLines || (isTraced && len(c.spots) == maxSteps)
		if isFull || slices.ContainsFunc(c.Lines, func(k grader.CauseLine) bool { return k.Place() == l.Place() }) {
			continue
		}
		c.Lines = append(c.Lines, l.CauseLine)
		if isTraced {
			c.spots = append(c.spots, l.spot)
		}
	}
}

// maxSteps is the number of trace positions that a rule may supply.
const maxSteps = 2

// AddPaths sets c.Paths from the execution trace in which c was just found, and likewise for the mistakes listed with c.
// It does nothing for any other cause, or nil.
func AddPaths(c *Cause, t *exectrace.Trace, q activity.Query) {
	if c == nil {
		return
	}
	for _, other := range c.also {
		AddPaths(other, t, q)
	}
	if at := c.place.At(); at >= 0 {
		c.spots = append(c.spots, activity.Spot{At: at, Part: c.place.Part(), IsExtra: true})
	}
	if c.spots == nil {
		return
	}

	q.AboutSaving = slices.Contains(savingRules, ruleNamed(c.Rule))
	q.AboutLocks = slices.Contains(lockRules, ruleNamed(c.Rule))
	c.Paths = activity.Quote(t, q, c.spots...)
	c.spots, c.place = nil, nil // they would mean something else in another trace
}

// addPrints adds the last lines that the cause's server printed up to the time of the cause.
func (c *Cause) addPrints(all []sim.Record) {
	const maxBytes = 1000
	var text []byte
	for _, p := range all {
		if p.Node == c.Server && p.T <= c.Time {
			text = append(text[max(0, len(text)-maxBytes):], p.Data...)
		}
	}

	// If the trace had no room for the lines before the cause, older ones would mislead.
	if _, later, cut := strings.Cut(string(text), limits.OutputNotice); cut {
		text = []byte(later)
	}

	lines := strings.FieldsFunc(string(text[max(0, len(text)-maxBytes):]), func(r rune) bool { return r == '\n' })
	c.Prints = append(c.Prints, lines[max(0, len(lines)-maxLines):]...)
}

// A Symptom identifies the property that a run violated.
type Symptom struct {
	Property check.Property
	Server   int // the server that violated the property, or -1 if there is no particular one
}

// Find searches the execution trace of a Raft cluster for the cause of a failure. It returns nil if no diagnosis rule
// explains the failure. `known` tells which of the program's variables are currentTerm, the log and so on.
func Find(t *exectrace.Trace, known *roles.Roles, messages *schema.Schema, symptom Symptom) *Cause {
	r := newReplay(t, known, messages, replayRules)
	r.play()

	list, sure := r.list(symptom)
	if list == nil || (list[0].rule.isStall() && !sure) {
		return nil // a correct server may stall too, so a stall is no finding by itself
	}

	c := r.describe(list[0], sure)
	for _, f := range list[1:] {
		c.addAlso(r.describe(f, sure))
	}
	return c
}

// describe returns the cause for a finding in the result of the method list.
func (r *replay) describe(f *finding, sure bool) *Cause {
	kind := grader.CauseUnrelated
	switch {
	case f.rule.isStall():
		kind = grader.CauseStall
	case sure:
		kind = grader.CauseWrong
	}

	lines := f.lines()
	if sure && lines != nil {
		lines = slices.Insert(lines, 1, r.showWrongRestore(f)...)
	}

	c := r.causeOf(f, kind, lines)
	c.Others = r.findOthers(c, f)
	c.Variable = r.variableIn(c)
	if f.rule == matchTooHigh || f.rule == oldReply {
		c.Variable = string(r.Match.List()) // the sentence is about this variable, whatever else the lines read
	}
	return c
}

// variableIn returns the name of the first Raft variable whose history would add something to c.Lines, or "". Such a
// variable decides a condition or an assigned value there. It is not one that the lines assign, because they already
// show its change, nor one that never changes, such as rf.me.
func (r *replay) variableIn(c *Cause) string {
	var shown []*statement
	for _, l := range c.Lines {
		if s := r.At(l.File, l.Line); s != nil && l.Server == c.Server {
			shown = append(shown, s)
		}
	}

	for _, s := range shown {
		for _, v := range r.Variables {
			if name := v.List(); isUnexplainedInput(name.Field(), s, shown) && hasChanged(r.Versions(c.Server, v, len(r.Marks))) {
				return string(name)
			}
		}
	}
	return ""
}

// isUnexplainedInput reports whether s is a condition or an assignment that reads a field, and none of the shown
// statements assigns that field.
func isUnexplainedInput(field string, s *statement, shown []*statement) bool {
	assigns := func(other *statement) bool { return other.Assigns("."+field) != nil }
	return (s.Tests || is[*ast.AssignStmt](s)) && s.Uses(field) && !slices.ContainsFunc(shown, assigns)
}

// hasChanged reports whether the versions of a variable have different values.
func hasChanged(versions []version) bool {
	return slices.ContainsFunc(versions, func(x version) bool { return !slices.Equal(x.Value, versions[0].Value) })
}

// FindLinked is like Find, but returns nil instead of a cause that may be unrelated to the failure.
func FindLinked(t *exectrace.Trace, known *roles.Roles, messages *schema.Schema, symptom Symptom) *Cause {
	if c := Find(t, known, messages, symptom); c != nil && c.Kind != grader.CauseUnrelated {
		return c
	}
	return nil
}

func (r *replay) causeOf(f *finding, kind grader.CauseKind, lines []Line) *Cause {
	c := newCause(f.rule, kind, r.Time(f.at), f.server)
	c.Rule, c.Step = f.ruleName(), r.StepAt(f.at)
	c.say(f.message)
	c.hint = f.hint
	c.link = f.link
	c.Lost = nameOf(f.lost)
	c.addLines(lines)
	c.pointAt(f)
	c.addPrints(r.Prints)
	return c
}

// pointAt gives c the omission or the place of a finding. If the needed code is missing, no statement is to blame.
func (c *Cause) pointAt(f *finding) {
	if f.omission != nil {
		c.Omission = f.omission()
	}
	if c.Omission == nil && f.place != nil {
		c.setPlace(f.place())
	}
}

// Explains reports whether Find has rules for a violated property. Pass true for `service` if Raft runs under a
// service, such as a key/value store. Find cannot see the commands in that case, so it explains only failures that
// concern terms and votes.
func Explains(broken check.Property, service bool) bool {
	topics := topicsOf(broken, true)
	needsCommands := slices.ContainsFunc(topics, func(t topic) bool { return t&^(terms|votes) != 0 })
	return topics != nil && !(service && needsCommands)
}

// Observed explains a safety violation without an execution trace. `steps` lists the run's actions that Raft forbids,
// and `restartedSince` tells whether a server has restarted since a given time. The result describes the first action
// that could have caused the violation, or is nil.
//
// The cause has no source lines, and is marked as possibly unrelated to the failure.
func Observed(steps []observer.WrongStep, broken check.Property, restartedSince func(int, sim.Time) bool) *Cause {
	topics := topicsOf(broken, true)
	if topics == nil || check.KindOf(broken) != check.Safety {
		return nil
	}

	for _, s := range steps {
		rule := ruleNamed(string(s.Rule))
		canDamage := !rule.needsRestart || restartedSince(s.Server, s.Time)
		if topics[0]&rule.topics != 0 && canDamage && !observer.IsConsequence(s) {
			c := newCause(rule, grader.CauseUnrelated, s.Time, s.Server)
			c.Rule = string(s.Rule)
			c.say(s.Sentence)
			return c
		}
	}
	return nil
}

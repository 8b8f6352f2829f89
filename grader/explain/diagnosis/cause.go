package diagnosis

import (
	"cmp"
	"fmt"
	"go/ast"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/explain/activity"
	"github.com/raftlab/raftlab/grader/explain/exectrace"
	"github.com/raftlab/raftlab/grader/explain/roles"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/protocol/observer"
	"github.com/raftlab/raftlab/internal/protocol/schema"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/limits"
)

// A Cause describes the point at which a run went wrong, and the code that ran there.
type Cause struct {
	// Rule is the name of the diagnosis rule that found the cause, such as "vote-unsaved".
	Rule string `json:"rule"`

	// Kind classifies the cause:
	//
	//   - "wrong": an action that Raft forbids
	//   - "unrelated": a forbidden action that nothing links to the failure
	//   - "stall": the place where the run stops making progress
	//   - "stop": the place where the program stops, for example with a panic
	//   - "answer": the source of a service's wrong result
	//   - "damage": the place where a service loses or repeats a write, possibly because of a mistake elsewhere
	//   - "unwritten": code that the run needs and the program lacks
	//   - "harmless": a forbidden action in a run that passed
	//   - "waste": an action that wastes messages in a run that passed
	//
	// Kind is empty if it is unknown. The cause then has only a Title.
	Kind string `json:"kind,omitempty"`

	// Title is the heading for the Kind.
	Title  i18n.Text `json:"title"`
	Time   sim.Time  `json:"time"`
	Server int       `json:"server"`

	// What describes the mistake. It is empty if the failure's own message is sufficient.
	What i18n.Text `json:"what,omitzero"`
	// Lines lists the lines at which the rule saw the mistake: one, or two if the story has two steps, such as a request
	// and its refusal. The first is the problem's place. With callers or declarations, there are up to three. There
	// are none if the program's variables weren't recognized.
	Lines []Line `json:"lines,omitempty"`
	// Paths holds the code that ran around Lines, in the order of execution. A path's title names the server and the
	// time. A cause without an execution trace has no paths.
	Paths []activity.Path `json:"paths,omitempty"`
	// Stack is the stack trace of the goroutine that holds the lock in a deadlock, if it is known.
	Stack string `json:"stack,omitempty"`
	// Prints are the last lines that the server printed up to the time of the cause.
	Prints []string `json:"prints,omitempty"`
	// Others lists occurrences of the same mistake in other functions during the same run.
	Others []Cause `json:"others,omitempty"`
	// Variable names a field of the server that the source lines depend on, such as matchIndex. It may be empty.
	Variable string `json:"variable,omitempty"`

	hint i18n.Text  // if not empty, replaces the rule's hint
	link *stuckLink // the two servers involved in a stall, or nil
	// hasNoPlace is set if Lines only tell AddPaths which code to quote (see lacksVariables).
	hasNoPlace bool
}

// VetChecks returns the checks of grade vet that look for this kind of mistake.
func (c *Cause) VetChecks() []string { return slices.Clone(ruleNamed(c.Rule).vetChecks) }

// Values of Cause.Kind. Results store them, so they must not change.
const (
	kindWrong     = "wrong"
	kindUnrelated = "unrelated"
	kindStall     = "stall"
	kindStop      = "stop"
	kindAnswer    = "answer"
	kindDamage    = "damage"
	kindHarmless  = "harmless"
	kindWaste     = "waste"
	kindUnwritten = "unwritten"
)

// titles holds the headings. They claim nothing about where the mistake is, because a rule sees only its effect.
var titles = map[string]i18n.Text{
	kindWrong:     i18n.New("A rule is broken", "违反了一条规则"),
	kindUnrelated: i18n.New("A rule is broken", "违反了一条规则"),
	kindStall:     i18n.New("While the test waits", "测试等待期间"),
	kindStop:      i18n.New("Where it stops", "出错位置"),
	kindAnswer:    i18n.New("Before the check fails", "检查失败之前"),
	kindDamage:    i18n.New("Where the damage shows", "后果显现之处"),
	kindHarmless:  i18n.New("A rule is broken", "违反了一条规则"), // an exam or a course file can make it fail a test
	kindWaste:     i18n.New("A wasteful step", "一个造成浪费的步骤"),
	kindUnwritten: i18n.New("The test needs code that is missing", "测试需要的代码还没有写"),
}

func newCause(r *rule, kind string, time sim.Time, server int) *Cause {
	c := &Cause{Rule: r.name, Time: time, Server: server}
	c.setKind(kind)
	return c
}

func (c *Cause) setKind(kind string) {
	c.Kind = kind
	c.Title = titles[kind]
}

// IsProven reports whether c is a step that no correct program takes, and that can have led to the failure. Other causes
// may quote correct code. For example, a correct deletion loses a write if the shard's new owner never stored it.
// c may be nil.
func (c *Cause) IsProven() bool {
	return c != nil && c.Kind == kindWrong
}

// IsDamage reports whether a cause is a place where a service loses or repeats a write.
func IsDamage(c *Cause) bool { return c.Kind == kindDamage }

// IsStall reports whether a cause is a place where the run gets stuck.
func (c *Cause) IsStall() bool { return c.Kind == kindStall }

// IsSilentRaft reports whether a service is stuck because Raft delivers nothing. c may be nil.
func (c *Cause) IsSilentRaft() bool { return c != nil && c.Rule == raftSilent.name }

// Stuck applies to a run that stopped making progress. It returns the stuck server, and the peer with which that
// server gets no further. peer is -1 if only one server is involved. c must be a result of Find.
func Stuck(c *Cause) (server, peer int) {
	if c.link == nil {
		return c.Server, -1
	}
	return c.link.server, c.link.peer
}

// A Line is a line of the student's code that contributes to a Cause.
type Line struct {
	File     string    `json:"file"`
	Line     int       `json:"line"`
	Function string    `json:"function,omitempty"`
	Text     string    `json:"text"`
	Role     i18n.Text `json:"role"` // a label such as "sets votedFor"; may be empty
	// Server is the server that executed the line, and Time is the virtual time at which it did.
	Server int      `json:"server"`
	Time   sim.Time `json:"time"`
	// Breakpoint is the line number at which a debugger can stop for this line, or 0 if there is none.
	Breakpoint int `json:"breakpoint,omitempty"`

	spot activity.Spot // the line's execution, until AddPaths has used it; zero if the line isn't from a trace
}

// Place returns the file and the line, such as raft/raft.go:42.
func (l Line) Place() string { return fmt.Sprintf("%s:%d", l.File, l.Line) }

// maxLines limits both the source lines and the output lines of a cause, so that a report fits on one screen.
const maxLines = 3

// addLines appends lines to c.Lines, skipping duplicates. It keeps maxLines lines, and maxSteps of those from a trace.
func (c *Cause) addLines(lines []Line) {
	for _, l := range lines {
		fits := len(c.Lines) < maxLines && (l.spot.At == 0 || len(c.spots()) < maxSteps)
		if fits && !slices.ContainsFunc(c.Lines, func(k Line) bool { return k.Place() == l.Place() }) {
			c.Lines = append(c.Lines, l)
		}
	}
}

func (c *Cause) spots() (spots []activity.Spot) {
	for _, l := range c.Lines {
		if l.spot.At > 0 {
			spots = append(spots, l.spot)
		}
	}
	return spots
}

// maxSteps is the number of trace positions that a rule may supply.
const maxSteps = 2

// AddPaths sets c.Paths from the execution trace in which c was just found. It does nothing for any other cause, or nil.
func AddPaths(c *Cause, t *exectrace.Trace, q activity.Query) {
	if c == nil || c.spots() == nil {
		return
	}

	q.AboutSaving = slices.Contains(savingRules, ruleNamed(c.Rule))
	q.AboutLocks = slices.Contains(lockRules, ruleNamed(c.Rule))
	c.Paths = activity.Quote(t, q, c.spots()...)
	for i := range c.Lines {
		c.Lines[i].spot = activity.Spot{} // it would mean something else in another trace
	}
	if c.hasNoPlace {
		// A report without a place ends with the first path.
		if i := slices.IndexFunc(c.Paths, func(p activity.Path) bool { return p.Shows(c.Lines[0].Place()) }); i > 0 {
			c.Paths[0], c.Paths[i] = c.Paths[i], c.Paths[0]
		}
		c.Lines, c.Others = nil, nil
	}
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

	f, sure := r.choose(symptom)
	kind := kindUnrelated
	switch {
	case f == nil:
		return nil
	case f.rule.isStall():
		kind = kindStall
	case sure:
		kind = kindWrong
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
	if c := Find(t, known, messages, symptom); c != nil && c.Kind != kindUnrelated {
		return c
	}
	return nil
}

func (r *replay) causeOf(f *finding, kind string, lines []Line) *Cause {
	c := newCause(f.rule, kind, r.Time(f.at), f.server)
	c.Rule = cmp.Or(string(f.observed), c.Rule)
	c.What = f.message
	c.hint = f.hint
	c.link = f.link
	c.hasNoPlace = r.lacksVariables(f.rule)
	c.addLines(lines)
	c.addPrints(r.Prints)
	return c
}

// lacksVariables reports whether no variable even has the name of one that the search for a rule's lines follows. The
// search then ends where the mistake shows, such as the send on applyCh. That code ran, so a report quotes it, but
// names no line as the place.
func (r *replay) lacksVariables(rule *rule) bool {
	n := r.Named
	needed := []variable{n.Term, n.Vote, n.Role}
	if rule.topics&(terms|votes|leaderless|unstable) == 0 {
		needed = []variable{n.Term, n.Log, n.Commit}
		if rule.topics&wasteful == 0 {
			needed = append(needed, n.Match)
		}
	}
	if rule.topics&(stuck|wasteful) != 0 {
		needed = append(needed, n.Next)
	}
	if rule.topics&applying != 0 {
		needed = append(needed, n.Applied)
	}
	if rule.name == string(observer.AppliedEarly) { // only the role tells a leader's commit from a follower's
		needed = append(needed, n.Role)
	}
	return slices.Contains(needed, "")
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
// and `restarted` tells whether any server restarted. The result describes the first action that could have caused the
// violation, or is nil.
//
// The cause has no source lines, and is marked as possibly unrelated to the failure.
func Observed(steps []observer.WrongStep, broken check.Property, restarted bool) *Cause {
	topics := topicsOf(broken, true)
	if topics == nil || check.KindOf(broken) != check.Safety {
		return nil
	}

	for _, s := range steps {
		rule := ruleNamed(string(s.Rule))
		if topics[0]&rule.topics != 0 && (restarted || !rule.needsRestart) && !observer.IsConsequence(s) {
			c := newCause(rule, kindUnrelated, s.Time, s.Server)
			c.Rule = string(s.Rule)
			c.What = s.What
			return c
		}
	}
	return nil
}

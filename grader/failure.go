package grader

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/analysis/diagnosis"
	"github.com/raftlab/raftlab/grader/internal/analysis/timeline"
	"github.com/raftlab/raftlab/grader/internal/sandbox/host"
	"github.com/raftlab/raftlab/grader/internal/source/callgraph"
	"github.com/raftlab/raftlab/grader/script"
)

// newFailure explains why a run failed, and returns the part of Raft that it has missed. A lab
// that gives no hints away gets no explanation either, only the broken property.
func (p *Program) newFailure(t *script.Test, seed uint64, out *script.Outcome, events *timeline.Timeline) (*Failure, timeline.Parts) {
	v := out.Violation
	h := p.lab.hints[string(v.Property)]
	messages := p.messages()
	f := &Failure{
		Kind: check.KindOf(v.Property), Property: string(v.Property), Section: h.Section, Seed: seed,
		Time: v.Time, Server: v.Server, Message: v.Message, Expected: v.Expected, Found: v.Found, History: v.History,
		Test: out.Line, Source: out.Source, Events: events.Log(v, messages),
		Replay: replayCommand(t.Part.Name, t.Name, seed) + p.raft().Flag(),
	}
	if p.kind == "core" {
		f.Replay = "grade lab check" + strings.TrimPrefix(f.Replay, "grade")
	}

	f.Stack = p.studentStack(v.Stack)
	if v.Property == check.NoPanic && !events.Ended(v.Server) { // the stack comes from a dump
		f.Stack = p.studentStack(host.TrimStack(v.Stack))
	}
	if v.Property == check.NoDeadlock { // the stack is the dump of a server
		f.Stack = p.studentStack(host.Dump([]byte(v.Stack)))
	}
	f.Code = p.firstStudentLine(v.Stack)
	f.Prints = events.Prints(v.Time, v.Server, v.Stack)
	f.Ended = events.Ended(v.Server)

	x := new(timeline.Explanation)
	var c *Cause
	f.analyze(func() {
		if p.lab.Lab.Hints != 0 {
			x = events.Explain(v, messages, p.messageSchema())
			c = p.examineSource(t, v, events, messages, x)
			f.EvidenceWithLines = events.Holds(v, p.firstStudentLine)
			x.Evidence = append(x.Evidence, f.EvidenceWithLines...)
			if f.Kind == check.Liveness && !diagnosis.IsUnwritten(c) {
				p.addWaits(f, x.Stuck, out.Dumps)
			}
			if f.isDeadlock() && !diagnosis.IsUnwritten(c) {
				stuck := timeline.Stuck{Server: v.Server, Client: -1, Peer: -1, Since: v.Time}
				p.addWaits(f, stuck, map[int]string{v.Server: v.Stack})
			}
		}
		if c == nil && p.lab.findsCauses() {
			c = p.evidentCause(f, x, out, events)
		}
	})
	if f.Kind == check.Liveness {
		for _, stack := range out.Busy {
			x.Evidence = append(x.Evidence, i18n.Sprintf(
				"The loop at %s runs again and again without waiting.",
				"%s 处的循环反复运行，从不等待。", p.firstStudentLine(stack)))
		}
		x.Evidence = slices.Compact(x.Evidence) // each server has the same loop
	}
	p.fillFailure(f, x, c)
	if t.Config.Component != "" || (p.lab.Service.Model != "" && f.Kind == check.Fault) {
		f.Section = "" // the property's section is about Raft
	}
	if t.Clients > 0 {
		f.Servers = t.Servers
	}
	return f, x.Missing
}

// examineSource returns the unwritten code that explains a failure, or else an evident mistake of a service, or nil. It fits
// the explanation to what it finds.
func (p *Program) examineSource(t *script.Test, v *check.Violation, events *timeline.Timeline, m *timeline.Messages, x *timeline.Explanation) *Cause {
	s := diagnosis.Setting{
		Violation: v, Timeline: events, Messages: m, Vocabulary: p.messageSchema(),
		Servers: t.Servers, Clients: t.Clients, Service: p.lab.Service.Model != "", Snapshots: t.Config.MaxRaftState > 0,
	}
	for _, f := range p.Sources() {
		s.Files = append(s.Files, callgraph.File{Path: f.Path, Data: f.Data})
	}
	if s.Files == nil {
		return nil
	}

	run := diagnosis.NewFailedRun(s)
	if c := run.Unwritten(x); c != nil || !s.Service {
		return c
	}
	run.FitHints(x)
	return run.Evident(x)
}

// evidentCause returns the cause of a failure if that takes no second run, or nil.
func (p *Program) evidentCause(f *Failure, x *timeline.Explanation, out *script.Outcome, events *timeline.Timeline) *Cause {
	broken := out.Violation.Property
	if broken == check.NoDeadlock {
		return diagnosis.SendsWithLock(p.code(), f.Stack, f.Server, f.Time)
	}
	if broken == check.NoPanic && !f.Ended {
		return nil // Code has its line, but nothing tells when it has happened
	}
	if f.Kind == check.Fault {
		return diagnosis.Stopped(p.code(), f.Stack, f.Server, f.Time)
	}
	if f.Kind == check.Budget {
		return nil
	}
	for _, w := range events.Warnings(f.Time) {
		if c := diagnosis.Unexported(p.code(), w.Text, w.Server, w.Time); c != nil {
			return c
		}
	}
	return diagnosis.Observed(out.WrongSteps, broken, events.Restarted())
}

func replayCommand(part, test string, seed uint64) string {
	return fmt.Sprintf("grade --run %s/%s --seed %d --seeds 1", part, test, seed)
}

// fillFailure writes an explanation and a cause into a failure, with their hints. A nil x keeps the explanation that
// f has, and c may be nil.
func (p *Program) fillFailure(f *Failure, x *timeline.Explanation, c *Cause) {
	if x != nil {
		f.Steps, f.Conclusion, f.Unfinished = x.Steps, x.Conclusion, diagnosis.IsUnwritten(c)
		f.Evidence = append(f.Evidence, x.Evidence...)
	}
	if c != nil {
		f.Cause, f.Conclusion = c, cmp.Or(c.What, f.Conclusion)
	}
	hasHint := c != nil && diagnosis.HasHint(c)
	if x == nil && !hasHint {
		return
	}

	general := p.lab.hints[f.Property].Hints
	switch {
	case p.lab.Service.Model == "":
	case x == nil: // the first run has already chosen those that fit
		general = f.Hints
	case x.Advice != nil:
		general = x.Advice
	}
	hints := diagnosis.Hints(general, x, c)
	if !hasHint {
		hints = append(hints, p.rpcLocationHint(x)...)
	}
	f.Hints = p.lab.limitHints(hints)
}

// rpcLocationHint returns a hint with the line of code that an explanation is about, or none.
func (p *Program) rpcLocationHint(x *timeline.Explanation) []i18n.Text {
	if x.Method == "" || p.rpcLines == nil {
		return nil
	}
	if at := p.rpcLines()["call "+x.Method]; at != "" && x.Caller {
		return []i18n.Text{i18n.Sprintf("See the code that calls %s: %s", "请看调用 %s 的代码：%s", x.Method, at)}
	}
	if at := p.rpcLines()[x.Method]; at != "" && !x.Caller {
		return []i18n.Text{i18n.Sprintf("See the handler of %s: %s", "请看 %s 的处理函数：%s", x.Method, at)}
	}
	return nil
}

// panicsEndTests is set in every test binary, so that no test passes because the analysis has failed.
var panicsEndTests = testing.Testing()

// analyze runs a part of the analysis. Its input comes from untrusted code, and a mistake in reading that must not
// cost the verdict. So a panic becomes a note in the failure.
func (f *Failure) analyze(part func()) {
	defer func() {
		if panicsEndTests {
			return
		}
		if err := recover(); err != nil {
			f.Evidence = slices.Insert(slices.Clip(f.Evidence), 0, i18n.Sprintf(
				"grade could not finish its search for the cause, because of a bug in grade (%v). The verdict is not affected.",
				"由于 grade 自身的缺陷，查找原因未能完成（%v）。评分结果不受影响。", err))
		}
	}()
	part()
}

// stackArguments matches the arguments of a function in a stack: addresses, which say
// nothing.
var stackArguments = regexp.MustCompile(`(?m)^(\S.*)\((?:0x|\{)[^()\n]*\)\n\t`)

var stackLine = regexp.MustCompile(`([^\s()]+\.go):(\d+)`)

// sourceMap leads from the file names in stack traces to the student's files.
func (p *Program) sourceMap() map[string]string {
	if p.module == nil {
		return nil
	}
	return p.module.SourceMap
}

// studentStack replaces a stack's file names by the student's and removes arguments.
func (p *Program) studentStack(stack string) string {
	stack = stackArguments.ReplaceAllString(stack, "$1(...)\n\t")
	return stackLine.ReplaceAllStringFunc(stack, func(m string) string {
		i := strings.LastIndexByte(m, ':')
		if file, ok := p.sourceMap()[m[:i]]; ok {
			return file + m[i:]
		}
		return m
	})
}

// firstStudentLine returns the first line of the student's own code in a stack, as file:line.
func (p *Program) firstStudentLine(stack string) string {
	for _, m := range stackLine.FindAllStringSubmatch(stack, -1) {
		if file, ok := p.sourceMap()[m[1]]; ok {
			return file + ":" + m[2]
		}
	}
	return ""
}

// addTestHints puts a test's own hints first if it has failed by exceeding a limit. Such a test exists for one
// mistake, which its property alone doesn't tell. hints.json has them under PART/TEST.
func (l *Lab) addTestHints(t *TestResult) {
	f := t.Failure
	own := l.hints[t.Part+"/"+t.Name].Hints
	exceeded := func(m script.Measurement) bool { return m.Advice == "" && m.Used > m.Limit }
	if f == nil || f.Unfinished || len(own) == 0 || slices.Contains(f.Hints, own[0]) {
		return
	}
	if slices.ContainsFunc(t.failingRun().Budgets, exceeded) {
		f.Hints = l.limitHints(slices.Concat(own, f.Hints))
	}
}

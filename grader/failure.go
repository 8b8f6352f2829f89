package grader

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/diagnosis"
	"github.com/raftlab/raftlab/grader/internal/host"
	"github.com/raftlab/raftlab/grader/script"
)

// failure explains why a run failed, with as many hints as the lab gives away. A lab
// that gives none away gets no explanation either, only the broken property.
func (p *Program) failure(t *script.Test, seed uint64, out *script.Outcome, timeline *diagnosis.Timeline) *Failure {
	v := out.Violation
	h := p.lab.hints[string(v.Property)]
	messages := p.messages()
	f := &Failure{
		Kind: check.KindOf(v.Property), Property: string(v.Property), Section: h.Section, Seed: seed,
		Time: v.Time, Server: v.Server, Message: v.Message, Expected: v.Expected, Found: v.Found, History: v.History,
		Test: out.Line, Source: out.Source, Events: timeline.Log(v, messages), Hints: h.Hints,
		Replay: replayCommand(t.Part.Name, t.Name, seed) + p.raft().Flag(),
	}
	if p.kind == "core" {
		f.Replay = "grade lab check" + strings.TrimPrefix(f.Replay, "grade")
	}

	f.Stack = p.studentStack(v.Stack)
	if v.Property == check.NoDeadlock { // the stack is the dump of a server
		f.Stack = p.studentStack(host.Dump([]byte(v.Stack)))
	}
	f.Code = p.firstLine(v.Stack)
	f.Prints = timeline.Prints(v.Time, v.Server, v.Stack)
	f.Ended = timeline.Ended(v.Server)

	if p.lab.Lab.Hints != 0 {
		p.explain(f, timeline.Explain(v, messages))
	}
	if p.lab.findsCauses() {
		f.setCause(p.evidentCause(f, out, timeline))
	}
	if f.Kind == check.Liveness {
		for _, stack := range out.Busy {
			f.Evidence = append(f.Evidence, i18n.Sprintf(
				"The loop at %s runs again and again without waiting.",
				"%s 处的循环反复运行，从不等待。", p.firstLine(stack)))
		}
	}
	f.Hints = p.lab.limitHints(f.Hints)
	if t.Clients > 0 {
		f.Servers = t.Servers
	}
	return f
}

// evidentCause returns the cause of a failure if that takes no second run, or nil.
func (p *Program) evidentCause(f *Failure, out *script.Outcome, timeline *diagnosis.Timeline) *Cause {
	broken := out.Violation.Property
	if broken == check.NoDeadlock {
		return diagnosis.SendsWithLock(p.code(), f.Stack, f.Server, f.Time)
	}
	if f.Kind == check.Fault {
		return diagnosis.Stopped(p.code(), f.Stack, f.Server, f.Time)
	}
	if f.Unfinished || f.Kind == check.Budget {
		return nil
	}
	for _, w := range timeline.Warnings(f.Time) {
		if c := diagnosis.Unexported(p.code(), w.Text, w.Server, w.Time); c != nil {
			return c
		}
	}
	return diagnosis.Observed(out.WrongSteps, broken, timeline.Restarted())
}

func replayCommand(part, test string, seed uint64) string {
	return fmt.Sprintf("grade --run %s/%s --seed %d --seeds 1", part, test, seed)
}

// explain adds an explanation to f. Its hints replace those of the property, and the
// last one names the line of code that the conclusion is about.
func (p *Program) explain(f *Failure, x *diagnosis.Explanation) {
	f.Steps, f.Conclusion, f.Evidence, f.Unfinished = x.Steps, x.Conclusion, x.Evidence, x.Unfinished
	if x.Advice != nil {
		f.Hints = x.Advice
	}
	if !x.First.IsZero() {
		f.Hints = append([]i18n.Text{x.First}, f.Hints...)
	}
	if x.Method == "" || p.rpcLines == nil {
		return
	}
	var see i18n.Text
	if x.Caller {
		if at := p.rpcLines()["call "+x.Method]; at != "" {
			see = i18n.Sprintf("See the code that calls %s: %s", "请看调用 %s 的代码：%s", x.Method, at)
		}
	} else if at := p.rpcLines()[x.Method]; at != "" {
		see = i18n.Sprintf("See the handler of %s: %s", "请看 %s 的处理函数：%s", x.Method, at)
	}
	if !see.IsZero() {
		f.Hints = append(slices.Clip(f.Hints), see) // the list is the lab's
	}
}

// stackArguments matches the arguments of a function in a stack: addresses, which say
// nothing.
var stackArguments = regexp.MustCompile(`(?m)^(\S.*)\((?:0x|\{)[^()\n]*\)\n\t`)

var stackLine = regexp.MustCompile(`([^\s()]+\.go):(\d+)`)

// sources leads from the file names in stack traces to the student's files.
func (p *Program) sources() map[string]string {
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
		if file, ok := p.sources()[m[:i]]; ok {
			return file + m[i:]
		}
		return m
	})
}

// firstLine returns the first line of the student's own code in a stack, as file:line.
func (p *Program) firstLine(stack string) string {
	for _, m := range stackLine.FindAllStringSubmatch(stack, -1) {
		if file, ok := p.sources()[m[1]]; ok {
			return file + ":" + m[2]
		}
	}
	return ""
}

package diagnosis

// This file explains panics, and fields that labgob cannot encode. Unlike the other diagnosis rules, these are not
// checked while an execution trace is replayed. Instead, the grader calls the exported functions with a stack trace or
// a warning.

import (
	"go/ast"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/internal/place"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/i18n/sentence"
	"github.com/raftlab/raftlab/internal/sim"
)

var (
	stopped    = &rule{name: "stopped"}
	unexported = &rule{
		name:  "lower-case-field",
		title: title{en: "A lower-case field isn't sent or saved", zh: "小写字母开头的字段没有被发送或保存"},
	}

	faultRules = append([]*rule{stopped, endlessLoop, unexported}, lockRules...)
)

// stackLocation matches a file name and a line number in a stack trace.
var stackLocation = regexp.MustCompile(`(?m)^\t(\S.*\.go):(\d+)`)

// stackLines returns the student's source lines in a stack trace. `role` is the label that the report shows next to
// each line.
func stackLines(code *exectrace.Code, stack string, role i18n.Text, server int, time sim.Time) (lines []Line) {
	for _, m := range stackLocation.FindAllStringSubmatch(stack, -1) {
		n, _ := strconv.Atoi(m[2])
		if l := lineOf(code, m[1], n, role); l.Text != "" {
			l.Server, l.Time = server, time
			lines = append(lines, l)
		}
	}
	return lines
}

// Stopped returns a cause with the line at which a program stopped, for example with a panic, and that line's callers.
// It returns nil if the stack trace contains none of the student's lines. `broken` is the violated property.
func Stopped(code *exectrace.Code, broken check.Property, stack string, server int, time sim.Time) *Cause {
	for goroutine := range strings.SplitSeq(stack, "\n\n") {
		callers, _, _ := strings.Cut(goroutine, "\ncreated by ")
		if lines := stackLines(code, callers, grader.CallerRole, server, time); lines != nil {
			lines[0].Role = i18n.Text{}
			c := newCause(stopped, grader.CauseStop, time, server)
			c.addLines(lines)

			// After any other fault, such as an endless loop, the stack shows only where the grader interrupted it.
			switch broken {
			case check.NoPanic:
				c.setPlace(place.Panics(code, stack, server, time))
			case check.NoExit:
				c.setPlace(place.Exits(code, stack, server, time))
			}
			return c
		}
	}
	return nil
}

// lowerCaseField matches labgob's warning about a field that Raft needs.
var lowerCaseField = regexp.MustCompile(`lower-case field (\w*(?i:term|vote|grant|log|entr|comm|cmd|index|succ|candidate)\w*) of (\w+)`)

// Unexported turns labgob's warning about a lower-case field into a cause that points at the field's declaration. It
// returns nil for other warnings, and for fields that Raft doesn't seem to need.
func Unexported(code *exectrace.Code, warning string, server int, time sim.Time) *Cause {
	m := lowerCaseField.FindStringSubmatch(warning)
	if m == nil {
		return nil
	}

	fields := code.Structs[m[2]]
	i := slices.IndexFunc(fields, func(name *ast.Ident) bool { return name.Name == m[1] })
	if i < 0 {
		return nil
	}

	c := newCause(unexported, grader.CauseWrong, time, server)
	c.say(sentence.New("omits-lower-case-field",
		"Server %d encodes a %s without its field %s, because that name begins with a lower-case letter.",
		"服务器 %d 编码 %s 时漏掉了字段 %s，因为它的名字以小写字母开头。", server, m[2], m[1]))
	c.addLines([]Line{declarationLine(code, m[1], fields[i].Pos())})
	return c
}

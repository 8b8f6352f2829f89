package activity

// This file parses a node's goroutine dump to find the lines of the student's code at which goroutines are blocked.

import (
	"cmp"
	"go/ast"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sandbox/host"
)

var (
	goroutineHead = regexp.MustCompile(`(?m)^goroutine \d+ .*\[([^\],]+)[^\]]*\](?: \{.*\})?:$`)
	stackFrame    = regexp.MustCompile(`(?m)^\t(.+\.go):(\d+)`)
)

// maxWaits limits how many source lines with blocked goroutines are listed for one node. A typical Raft has fewer than
// ten.
const maxWaits = 30

// Waits returns the lines at which the goroutines in a stack dump are blocked, in source order. It omits goroutines
// whose stacks contain none of the student's code.
func Waits(code *exectrace.Code, dump string) []grader.Wait {
	counts := map[grader.Wait]int{}
	var waits []grader.Wait
	for stack := range strings.SplitSeq(dump, "\n\n") {
		head := goroutineHead.FindStringSubmatch(stack)
		frames := framesOf(code, stack)
		if head == nil || frames == nil {
			continue
		}

		inner := frames[0]
		w := grader.Wait{
			Function: shorten(goroutineName(frames[len(frames)-1])),
			At:       sourceLine(code, inner, inner.Node.Pos()),
			State:    describeState(head[1], inner),
			Kind:     waitKinds[head[1]],
		}
		if counts[w] == 0 {
			waits = append(waits, w)
		}
		counts[w]++
	}

	for i, w := range waits {
		waits[i].Count = counts[w]
	}
	slices.SortStableFunc(waits, func(a, b grader.Wait) int {
		return cmp.Or(
			cmp.Compare(a.At.File, b.At.File), cmp.Compare(a.At.Line, b.At.Line), cmp.Compare(a.Function, b.Function))
	})
	return waits[:min(len(waits), maxWaits)]
}

// goroutineName names a goroutine after the outermost statement on its stack. A goroutine that Start has launched is
// no call of Start.
func goroutineName(outermost *exectrace.Statement) string {
	for s := outermost.Parent; s != nil; s = s.Parent {
		if is[*ast.GoStmt](s) {
			return "go func in " + outermost.Function.Name.Name
		}
	}
	return outermost.Function.Name.Name
}

// framesOf returns the statements in a goroutine's stack, the innermost one first.
func framesOf(code *exectrace.Code, stack string) (frames []*exectrace.Statement) {
	stack, _, _ = strings.Cut(stack, "\ncreated by ")
	for _, m := range stackFrame.FindAllStringSubmatch(stack, -1) {
		line, _ := strconv.Atoi(m[2])
		if s := code.At(m[1], line); s != nil {
			frames = append(frames, s)
		}
	}
	return frames
}

// waitKinds maps a goroutine's state in a stack dump to its kind.
var waitKinds = map[string]grader.WaitKind{
	"chan send (nil chan)":    grader.OnNilChannel,
	"chan receive (nil chan)": grader.OnNilChannel,
	"sync.Cond.Wait":          grader.OnCond,
}

// describeState turns a goroutine's state in a stack dump, such as "chan send", into a phrase. s is the student's
// innermost statement on the stack. The lab's support code (the kit) also sleeps and uses channels, for example to
// pause a goroutine. So a sleep or a channel operation is reported only if s itself performs it.
func describeState(state string, s *exectrace.Statement) i18n.Text {
	onChannel := usesChannel(s) || is[*ast.RangeStmt](s)
	switch {
	case state == "chan send (nil chan)":
		return i18n.New("sends on a nil channel", "向 nil channel 发送")
	case state == "chan receive (nil chan)":
		return i18n.New("receives from a nil channel", "从 nil channel 接收")
	case strings.HasPrefix(state, "sync.Mutex"), strings.HasPrefix(state, "sync.RWMutex"):
		return i18n.New("waits for a lock", "等待锁")
	case state == "sync.Cond.Wait", state == "sync.WaitGroup.Wait":
		return i18n.Sprintf("waits in %s", "在 %s 中等待", strings.TrimPrefix(state, "sync."))
	case (state == "chan receive" || state == "sleep") && s.Call("Call") != nil: // the kit can delay a request
		return i18n.New("waits for Call to return", "等待 Call 返回")
	case state == host.Looping:
		return i18n.New("repeats without waiting", "反复执行，从不等待")
	case state == "sleep" && s.Call("Sleep") != nil:
		return i18n.New("sleeps", "休眠")
	case strings.HasPrefix(state, "select") && is[*ast.SelectStmt](s):
		return i18n.New("waits in select", "在 select 中等待")
	case state == "chan send" && onChannel:
		return i18n.New("waits to send on a channel", "等待向 channel 发送")
	case state == "chan receive" && onChannel:
		return i18n.New("waits to receive from a channel", "等待从 channel 接收")
	}
	return i18n.New("is in this statement", "正在执行这条语句")
}

// FinalWaits returns the lines at which a node's goroutines are blocked when the execution trace ends. Background
// goroutines that exited are listed first. It returns nil if the trace has no stack dump of the node.
func FinalWaits(t *exectrace.Trace, node int) []grader.Wait {
	if t.Stacks[node] == "" {
		return nil
	}
	waits := append(findEndedGoroutines(t, node), Waits(t.Code, t.Stacks[node])...)
	return waits[:min(len(waits), maxWaits)]
}

// findEndedGoroutines looks at the go statements that the server's constructor ran. It returns a Wait for a go
// statement if all goroutines started there have exited. Goroutines that are started later are ignored, because it is
// normal for them to exit.
func findEndedGoroutines(t *exectrace.Trace, node int) (waits []grader.Wait) {
	boot := slices.Max(append(bootsOf(t, node), 0))
	var constructor int32 // the first goroutine that runs a go statement
	var starts []*exectrace.Statement

	// ran[s] is true if a goroutine other than the constructor's executed the statement s. alive[s] is true if at
	// least one such goroutine still exists.
	ran := map[*exectrace.Statement]bool{}
	alive := map[*exectrace.Statement]bool{}
	for at := boot; at < len(t.Marks); at++ {
		m := t.Marks[at]
		s := t.Statement(at)
		if s == nil || int(m.Server) != node {
			continue
		}
		if constructor == 0 && is[*ast.GoStmt](s) {
			constructor = m.Goroutine
		}

		if m.Goroutine != constructor {
			ran[s] = true
			alive[s] = alive[s] || !t.Exited[m.Goroutine]
		} else if is[*ast.GoStmt](s) && !slices.Contains(starts, s) {
			starts = append(starts, s)
		}
	}

	// The goroutine that runs the server's constructor exits after startup. If our candidate for it still exists, the
	// guess was wrong: that goroutine really ran an RPC handler or a client's operation.
	if !t.Exited[constructor] || t.Goroutine(constructor).Request != nil {
		return nil
	}

	for _, start := range starts {
		callee := exectrace.Callee(start.Node.(*ast.GoStmt).Call)
		hasRun, lives := false, false
		for s := range ran {
			if isInside(s, start) || s.Function.Name.Name == callee {
				hasRun = true
				lives = lives || alive[s]
			}
		}
		if hasRun && !lives {
			waits = append(waits, grader.Wait{
				Function: shorten(cmp.Or(callee, "go func")), At: sourceLine(t.Code, start, start.Node.Pos()),
				State: i18n.New("is no longer running: its goroutine, started here, has returned", "已不再运行：在这里启动的 goroutine 已经返回"),
			})
		}
	}
	return waits
}

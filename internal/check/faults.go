package check

import (
	"bytes"
	"strings"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sandbox/goruntime"
	"github.com/raftlab/raftlab/internal/sim"
)

// This file reports faults. Here, a fault is the abnormal end of a student's program, such as a panic. In the
// simulator's record r of a fault, r.Name is the kind of fault, and r.Data is the error message with the stack trace.

// reportFault reports that the program of a server or client ended, for example with a panic.
func (c *Checker) reportFault(r *sim.Record) {
	stack := goruntime.WithPanicText(r.Data)
	p, ok := faultProperties[r.Name]
	if !ok {
		v := c.violate(r, Property("Engine"), -1, i18n.Sprintf(
			"the grader itself failed: %s",
			"评分器自身出错：%s", firstLine(stack)))
		v.Stack = string(stack)
		return
	}

	node := NodeName(r.Node, c.n)
	reason := reasonOf(stack)
	cause, hasCause := causeOf(firstLine(stack))
	if hasCause { // the stack trace starts after the line with the cause
		_, stack, _ = bytes.Cut(stack, []byte("\n"))
		stack = bytes.TrimLeft(stack, "\n")
	}
	message := faultMessage(r, node, reason, cause, hasCause)
	if hasCause && r.Name != sim.FaultProtocol {
		message = i18n.Sprintf("%v. %v", "%v。%v", message, cause)
	}

	// The onFirst callback may read the stack to decide whether a panic counts, so fill in all fields before reporting
	// the violation.
	v := &Violation{Property: p, Time: r.T, Server: r.Node, Peer: -1, Message: message, Stack: string(stack)}
	if KindOf(p) == Fault {
		v.Found = i18n.Verbatim(firstLine(stack))
	}
	c.Report(v)
}

// faultMessage describes why a node's program ended. `reason` is the first line of r.Data. If hasCause is set, that
// line is a known error code, and `cause` is its explanation.
func faultMessage(r *sim.Record, node i18n.Text, reason string, cause i18n.Text, hasCause bool) i18n.Text {
	switch r.Name {
	case sim.FaultStack:
		return i18n.Sprintf("%v ran out of stack, possibly in an infinite recursion", "%v 的栈溢出，可能是无限递归", node)
	case sim.FaultProtocol:
		if !hasCause {
			cause = i18n.Verbatim(reason)
		}
		return i18n.Sprintf("%v was stopped: %v", "%v 被终止：%v", node, cause)
	case sim.FaultExit:
		return i18n.Sprintf("%v exited with code %d", "%v 退出，退出码 %d", node, int64(r.Index))
	case sim.FaultSpin:
		return i18n.Sprintf(
			"%v computed for too long without sleeping or waiting, possibly in a busy loop or in very slow code",
			"%v 计算了太久，其间没有睡眠或等待，可能是忙循环，也可能是代码太慢", node)
	case sim.FaultWork:
		return i18n.Sprintf(
			"the servers did too much work: they used up the budget of a whole run in %.3f s of virtual time",
			"服务器的工作量太大：只用了 %.3f 秒虚拟时间，就用完了整次运行的预算", float64(r.T)/float64(sim.Second))
	case sim.FaultMemory:
		return i18n.Sprintf("%v ran out of memory", "%v 内存不足", node)
	case sim.FaultDeadlock:
		return i18n.Sprintf("%v is deadlocked: every goroutine is waiting", "%v 发生死锁：所有 goroutine 都在等待", node)
	case sim.FaultOutput:
		return i18n.Sprintf("%v printed too much", "%v 输出过多", node)
	}
	return i18n.Sprintf("%v panicked: %s", "%v 发生 panic：%s", node, reason)
}

// maxReason limits the length of a panic message in a report, in bytes.
const maxReason = 1000

// reasonOf returns the first line of a crashed program's error output, without Go's prefix "panic: " or "fatal error:
// ".
func reasonOf(stack []byte) string {
	s := firstLine(stack)
	for _, head := range []string{"panic: ", "fatal error: "} {
		s = strings.TrimPrefix(s, head)
	}
	if len(s) > maxReason {
		s = strings.ToValidUTF8(s[:maxReason], "") + "…"
	}
	return s
}

func firstLine(b []byte) string {
	if i := bytes.IndexByte(b, '\n'); i >= 0 {
		b = b[:i]
	}
	return string(b)
}

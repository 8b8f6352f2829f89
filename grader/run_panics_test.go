package grader

import (
	"fmt"
	"testing"

	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/submission"
)

// isOwnPanic must recognize a deliberate panic, such as panic("stuck"), by the source line at the top of the stack
// trace. The panic's message must not matter.
func TestOwnPanic(t *testing.T) {
	const source = `package raft
func f(log []int) {
	_ = log[1] // panic("a comment")
	panic(fmt.Sprint(
		"stuck"))
	logger.Panicf("stuck")
	wg.Done()
}`
	file := submission.SourceFile{Path: "raft.go", Module: "lab/raft/raft.go", Data: []byte(source)}
	p := &Program{module: &build.Module{Sources: []submission.SourceFile{file}}}

	for innermost, want := range map[string]bool{
		"lab/raft/raft.go:3": false, "lab/raft/raft.go:4": true, "lab/raft/raft.go:5": true, "lab/raft/raft.go:6": true,
		"lab/raft/raft.go:7": false, "time/tick.go:38": false, "lab/labrpc/labrpc.go:30": false,
		"example.com/logger@v1.2.0/entry.go:260": true,
	} {
		for _, message := range []string{"stuck at lab/raft/raft.go:4", "runtime error: at lab/raft/raft.go:3"} {
			stack := fmt.Sprintf("panic: %s\n\ngoroutine 7 [running]:\nf(...)\n\t%s\ng(...)\n\tlab/raft/raft.go:4", message, innermost)
			if got := p.isOwnPanic(stack); got != want {
				t.Errorf("a panic at %s with the message %q: got %t, want %t", innermost, message, got, want)
			}
		}
	}
}

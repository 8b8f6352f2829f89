package diagnosis

import (
	"testing"

	"github.com/raftlab/raftlab/internal/exectrace"
)

func TestOnlyAnUnexplainedInputIsWorthAQuestion(t *testing.T) {
	for _, c := range []struct {
		first, second string // the two lines of a cause
		want          bool
	}{
		{"if rf.term > 1 { return }", "rf.save()", true},
		{"reply.Term = rf.term", "rf.save()", true},
		{"rf.deliver(msg, rf.term)", "rf.save()", false},
		{"rf.term = args.Term", "rf.save()", false},
		{"if rf.term > 1 { return }", "rf.term++", false},
	} {
		source := "package raft\nfunc (rf *Raft) step() {\n" + c.first + "\n" + c.second + "\n}"
		code := exectrace.Parse([]exectrace.File{{Path: "a.go", Data: []byte(source)}})
		shown := []*statement{code.At("a.go", 3), code.At("a.go", 4)}
		if got := isUnexplainedInput("term", shown[0], shown); got != c.want {
			t.Errorf("%s; %s: got %t, want %t", c.first, c.second, got, c.want)
		}
	}
}

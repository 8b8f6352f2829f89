package view

import (
	"fmt"
	"strconv"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/dev/golden"
	"github.com/raftlab/raftlab/internal/i18n"
)

func TestWithheldNamesWhatItDoesNotExplain(t *testing.T) {
	g := golden.NewTranscript(t)
	for _, n := range []int{3, 4, 11} {
		f := new(grader.Failure)
		for i := range n {
			name := strconv.Itoa(i + 1)
			f.Withheld = append(f.Withheld, grader.Withheld{Name: name, Message: i18n.Verbatim("no " + name)})
		}
		list := Withheld(f, f)
		g.Add(fmt.Sprintf("the last sentence about %d things", n), list[len(list)-1].En)
	}
}

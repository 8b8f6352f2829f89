package opening

import (
	"strconv"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/i18n"
)

func TestWithheldNamesWhatItDoesNotExplain(t *testing.T) {
	for n, want := range map[int]string{
		3:  "no 3",
		4:  "It also differs for 4.",
		11: "It also differs for 4, 5, 6, 7, 8, 9, 10, ….",
	} {
		f := new(grader.Failure)
		for i := range n {
			name := strconv.Itoa(i + 1)
			f.Withheld = append(f.Withheld, grader.Withheld{Name: name, Message: i18n.Verbatim("no " + name)})
		}
		list := Withheld(f, f)
		if got := list[len(list)-1].In("en"); got != want {
			t.Errorf("%d things: the last sentence is %q, expected %q", n, got, want)
		}
	}
}

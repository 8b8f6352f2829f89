package diagnosis

import (
	"testing"

	"github.com/raftlab/raftlab/grader/i18n"
)

func TestWrongStepsAreRecognizedInAnyWording(t *testing.T) {
	for _, c := range []struct {
		kind, title string
		want        bool
	}{
		{kindWrong, "The first mistake", true},
		{kindStall, "First wrong step", false},
		{"", "First wrong step", true}, // as earlier releases stored it
		{"", "Where progress stops", false},
	} {
		if got := IsWrongStep(&Cause{Kind: c.kind, Title: i18n.Verbatim(c.title)}); got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}

package grader

import (
	"testing"

	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/lab/script"
)

func TestAFailureOfAShardedServiceNamesTheGroup(t *testing.T) {
	for _, c := range []struct {
		edition, saved    string // a saved failure has no edition, but may have a saved one
		groupSize, server int
		want              string
	}{
		{"6.5840-2024", "", 3, 8, "in group 101, it failed"},
		{"6.5840-2025", "", 3, 8, "in group 2, it failed"},
		{"6.5840-2025", "", 3, 2, "in the controller's group, it failed"},
		{"6.5840-2025", "", 3, 9, "it failed"}, // a client
		{"6.5840-2025", "", 3, -1, "it failed"},
		{"6.5840-2025", "", 0, 8, "it failed"},
		{"raftlab", "", 3, 8, "in group 2, it failed"},
		{"", "6.5840-2024", 3, 8, "in group 101, it failed"},
		{"", "6.5840-2025", 3, 8, "in group 2, it failed"},
		{"", "", 3, 8, "it failed"},
	} {
		test := new(script.Test)
		test.Servers, test.Config.GroupSize = 9, c.groupSize
		p := &Program{edition: submission.Edition{Name: c.edition}, savedEdition: c.saved}
		v := &check.Violation{Property: check.NoPanic, Server: c.server, Message: i18n.Verbatim("it failed")}
		if got := p.withGroup(test, v).En; got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

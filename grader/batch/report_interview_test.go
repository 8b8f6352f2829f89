package batch

import (
	"strings"
	"testing"
)

func TestInterviewSaysWhoseCodeItCovers(t *testing.T) {
	for _, c := range []struct {
		lab         string
		onReference bool
		want        string
	}{
		{"raft", false, ""},
		{"kvsrv", false, ""},
		{"kvraft", false, "only Raft"},
		{"kvraft", true, "only the reference Raft"},
	} {
		lab, err := OpenLab(c.lab)
		if err != nil {
			t.Fatal(err)
		}
		if got := interviewScope(lab, c.onReference).En; !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

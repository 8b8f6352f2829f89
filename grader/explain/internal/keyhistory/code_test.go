package keyhistory

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestAStuckSenderReactsBeforeItPauses(t *testing.T) {
	const clerk = `package a
func (ck *Clerk) move() {
	for {
		if ck.leader < 0 {
			return
		}
		ok := end.Call("Move", args, &reply)
		if reply.Err == ErrWrongLeader {
			continue
		}
		if reply.Err == OK {
			return
		}
		time.Sleep(pause)
	}
}`
	s := scopeOf(clerk, 7, 7, 8, 11, 14, 4, 7, 8)
	for _, c := range []struct {
		returned int
		want     []int
	}{{1, []int{11}}, {-1, nil}} {
		got := s.findReaction([]*call{{sent: 0, returned: c.returned}, {sent: 6, returned: 7}})
		if diff := cmp.Diff(c.want, s.linesAt(got)); diff != "" {
			t.Errorf("the first reply at %d (-want +got):\n%s", c.returned, diff)
		}
	}
}

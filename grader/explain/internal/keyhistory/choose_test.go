package keyhistory

import "testing"

func TestAChangeIsTheGroupsOnlyIfMostServersMakeIt(t *testing.T) {
	r := &run{failure: Failure{Servers: 3, Groups: 1}}
	for want, servers := range map[string]map[int]bool{
		"server 1":  {1: true},
		"the group": {1: true, 2: true},
	} {
		if got := r.authorOf(&row{node: 1, change: &change{servers: servers}}); got.En != want {
			t.Errorf("a change on the servers %v: got %q, want %q", servers, got.En, want)
		}
	}
}

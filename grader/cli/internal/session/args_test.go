package session

import "testing"

func TestIsTypo(t *testing.T) {
	for _, c := range []struct {
		a, b string
		want bool
	}{
		{"list", "list", true}, {"lits", "list", true}, {"lst", "list", true}, {"liist", "list", true}, {"lost", "list", true},
		{"lstt", "list", false}, {"", "a", true}, {"agreement", "election", false}, {"lis", "list", true}, {"x", "list", false},
	} {
		if got := IsTypo(c.a, c.b); got != c.want {
			t.Errorf("IsTypo(%q, %q) = %v", c.a, c.b, got)
		}
	}
}

package check

import "testing"

func TestStartIsBlamedOnlyForItsWrongResult(t *testing.T) {
	for _, c := range []struct {
		index, term int64
		want        string
	}{
		{0, 1, "index 0, but the log's first index is 1"},
		{1, 0, "term 0, but a leader's term is at least 1"},
		{-1, -1, "index -1 and term -1, but both start at 1"},
	} {
		if got := describeTooSmall(c.index, c.term, c.term >= 1).En; got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}

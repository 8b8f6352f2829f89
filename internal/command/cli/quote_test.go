package cli

import "testing"

func TestQuote(t *testing.T) {
	for _, c := range []struct{ system, word, want string }{
		{"linux", "labs/raft", `labs/raft`},
		{"linux", "my lab", `'my lab'`},
		{"linux", `a\b`, `'a\b'`},
		{"linux", "@lab", `'@lab'`},
		{"linux", "Ann's lab", `"Ann's lab"`},
		{"linux", "Ann's $lab", `'Ann'\''s $lab'`},
		{"windows", `labs\raft`, `labs\raft`},
		{"windows", `my lab`, `"my lab"`},
		{"windows", `a,b`, `"a,b"`},
		{"windows", `.\my lab\`, `".\my lab\\"`},
	} {
		if got := quoteFor(c.system, c.word); got != c.want {
			t.Errorf("%s on %s: got %s, want %s", c.word, c.system, got, c.want)
		}
	}
}

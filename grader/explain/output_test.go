package explain

import (
	"slices"
	"testing"
)

func TestTailKeepsTheLastLines(t *testing.T) {
	for _, c := range []struct {
		text, want string
		omitted    int
	}{
		{"", "", 0},
		{"ab\ncd\n", "ab\ncd\n", 0},
		{"0\n1\n2\n3\n4\n5\nab\ncd\n", "ab\ncd\n", 6},
		{"abc\ndef", "def", 1},
		{"a\n0123456789\n", "56789\n", 2},
	} {
		for size := 1; size < 20; size++ {
			w := &tail{limit: 6}
			for chunk := range slices.Chunk([]byte(c.text), size) {
				w.Write(chunk)
			}
			if got, omitted := w.lines(); got != c.want || omitted != c.omitted {
				t.Errorf("%q in writes of %d: got %q and %d, want %q and %d", c.text, size, got, omitted, c.want, c.omitted)
			}
		}
	}
}

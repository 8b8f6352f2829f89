package wording

import (
	"math/rand/v2"
	"strings"
	"testing"
)

func TestReflow(t *testing.T) {
	for _, c := range []struct {
		text    string
		columns int
		want    string
	}{
		{"one\ntwo\n", 20, "one\ntwo\n"},
		{"one two three four\nfive\n\nsix", 14, "one two three\nfour five\n\nsix"},
		{"重现一次失败\n的运行", 10, "重现一次失\n败的运行"},
		{"see a/long/path.go:12", 10, "see\na/long/path.go:12"},
		{
			"  --all   run every test, even if a failing server is slow", 44,
			"  --all   run every test, even if a failing\n          server is slow",
		},
	} {
		if got := Reflow(c.text, c.columns); got != c.want {
			t.Errorf("Reflow(%q, %d) = %q, want %q", c.text, c.columns, got, c.want)
		}
	}
}

func TestFitChangesOnlySpaces(t *testing.T) {
	pieces := []string{" ", "    ", "\t", "\n", "word ", "raft/raft.go:42 ", "任期", "日志。"}
	letters := func(s string) string { return strings.Join(strings.Fields(s), "") }
	for seed := range uint64(500) {
		r := rand.New(rand.NewPCG(seed, 0))
		text, columns := "", 20+r.IntN(80)
		for range 80 {
			text += pieces[r.IntN(len(pieces))]
		}

		got := Fit(text, columns)
		if letters(got) != letters(text) {
			t.Fatalf("seed %d: %q became %q", seed, text, got)
		}
		for line := range strings.SplitSeq(got, "\n") {
			if Width(line) > columns {
				t.Fatalf("seed %d: %q exceeds %d columns", seed, line, columns)
			}
		}
	}
}

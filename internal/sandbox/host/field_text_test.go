package host

import (
	"slices"
	"testing"
)

// ParseList splits a printed slice into its elements, with "" for each element that the text omits.
func TestElements(t *testing.T) {
	for text, want := range map[string][]string{
		`[]`:                              nil,
		`[holds 1 of 8 holds 0]`:          {"holds 1 of 8", "holds 0"},
		`[locked at a.go:3 free]`:         {"locked at a.go:3", "free"},
		`nil`:                             nil,
		`[{0 nil} {1 "a} \"b"}]`:          {`{0 nil}`, `{1 "a} \"b"}`},
		`[200 bytes 1.5 s]`:               {`200 bytes`, `1.5 s`},
		`[{0 nil} {1 "cut o...`:           nil,
		`[a b ...2 more... c d e f g h]`:  {"a", "b", "", "", "c", "d", "e", "f", "g", "h"},
		`[a b ...2 more... c {1 "cut ...`: {"a", "b", "", "", "c", "", "", "", "", ""},
	} {
		if got := ParseList(text, 1000); !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}

func FuzzElements(f *testing.F) {
	f.Add(`[{0 nil} {1 "a"} ...2 more... {1 [2 3]}]`)
	f.Fuzz(func(t *testing.T, text string) {
		if n := len(ParseList(text, 1000)); n > len(text)+1000+shownLast {
			t.Errorf("%d elements", n)
		}
	})
}

func TestElementOfAnOlderProgramIsRightOrUnknown(t *testing.T) {
	texts := []string{"log", `[a b ...2 more... c d e f g h]`, "cut", `[1 2 ... "x...`, "data", `{0:5 1:6}`}
	for _, c := range []struct {
		path []string
		want string
	}{
		{[]string{"log", "1"}, "b"},
		{[]string{"log", "2"}, Unknown},
		{[]string{"log", "4"}, "c"},
		{[]string{"log", "10"}, Absent},
		{[]string{"log", "1", "Term"}, Unknown},
		{[]string{"cut", "1"}, "2"},
		{[]string{"cut", "2"}, Unknown},
		{[]string{"cut", "9"}, Unknown},
		{[]string{"data", "0"}, Unknown},
		{[]string{"other", "0"}, Absent},
	} {
		if got := ElementInText(pairUp(texts), c.path); got != c.want {
			t.Errorf("%q: got %q, want %q", c.path, got, c.want)
		}
	}
}

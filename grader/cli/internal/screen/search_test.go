package screen

import (
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/internal/wording"
)

func searchablePage(lines []string, marks ...int) Page {
	return Page{Body: strings.Join(lines, "\n"), Indent: 4, Search: &Search{
		Marks: marks, Match: "match", NoMatch: "no match", Mark: "mark", NoMark: "no mark",
	}}
}

// typeKeys sends the keys one byte at a time, as a slow connection may.
func (s *Screen) typeKeys(keys string) {
	s.readKeys(iotest.OneByteReader(strings.NewReader(keys)), nil)
}

func plainText(row string) string { return splitLines(row)[0].plain }

func TestSearchKeys(t *testing.T) {
	lines := []string{"a", "len(log)=1", "* vote", "任期 2", "b", "* \x1b[1mVo\x1b[22mte", "quit", "c", "任期 3"}
	for _, c := range []struct{ keys, line, status string }{
		{"", "* vote", "mark 1/2"},
		{"m", "* Vote", "mark 2/2"},
		{"mm", "* vote", "mark 1/2"},
		{"M", "* Vote", "mark 2/2"},
		{"GM", "* Vote", "mark 2/2"},
		{"/vote\r", "* vote", "match 1/2"},
		{"/vote\rn", "* Vote", "match 2/2"},
		{"/vote\r/\r", "* Vote", "match 2/2"},
		{"/Vote\r", "* Vote", "match 1/1"},
		{"/len(log)\r", "len(log)=1", "match 1/1"},
		{"/任期\rnN", "任期 2", "match 1/2"},
		{"/任务\x7f期 3\r", "任期 3", "match 1/1"},
		{"/x\x15quit\r", "quit", "match 1/1"},
		{"nquit\r", "quit", "match 1/1"},
		{"/x\r", "* vote", "no match"},
		{"/x\x1bm", "* Vote", "mark 2/2"},
		{"/\x7fm", "* Vote", "mark 2/2"},
		{"/quit\x03\r", "* vote", "mark 1/2"},
	} {
		s := &Screen{out: io.Discard, size: size{20, 4}} // the body has one row
		s.Show(searchablePage(lines, 2, 5), Start)
		s.typeKeys(c.keys)
		got := []string{plainText(s.drawn[1]), s.drawn[2]}
		if diff := cmp.Diff([]string{c.line, c.status}, got); diff != "" {
			t.Errorf("after %q (-want +got):\n%s", c.keys, diff)
		}
	}
}

func TestOtherPagesLeaveTheSearchKeysToTheCaller(t *testing.T) {
	s := &Screen{out: io.Discard, size: size{20, 5}}
	s.Show(searchablePage([]string{"a"}), Start)
	s.typeKeys("/a")
	s.Show(Page{Body: "a"}, Start)
	for _, key := range []string{"n", "N", "m", "M", "/"} {
		if s.press(key) != forCaller {
			t.Errorf("the screen has kept the key %s", key)
		}
	}
}

func TestALongLineWrapsAtSpacesAndKeepsItsStyle(t *testing.T) {
	s := &Screen{out: io.Discard, size: size{16, 5}}
	s.Show(searchablePage([]string{"S1  \x1b[31mbecomes leader\x1b[m"}), Start)
	s.typeKeys("/s lead\r")
	want := []string{
		"\x1b[7mS\x1b[27m1  \x1b[31mbecome\x1b[7ms \x1b[27m\x1b[m",
		"    \x1b[31m\x1b[7mlead\x1b[27mer\x1b[m",
	}
	if diff := cmp.Diff(want, s.drawn[1:3]); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

// Whatever the user has typed before, and however the terminal is resized, the screen fits and loses no text. And the
// keys visit every match and every mark once, in order, and show it.
func TestJumpsAfterRandomInput(t *testing.T) {
	for seed := range uint64(200) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			r := rand.New(rand.NewPCG(seed, 1))
			text := func(most int, pieces ...string) (s string) {
				for range r.IntN(most) {
					s += pieces[r.IntN(len(pieces))]
				}
				return s
			}
			var lines []string
			var marks, matches []int
			for i := range 1 + r.IntN(30) {
				lines = append(lines, fmt.Sprint(i)+text(30, "ab", "任", "期", " ", "\x1b[1m"))
				if r.IntN(4) == 0 {
					marks = append(marks, i)
				}
				if strings.Contains(strings.ReplaceAll(lines[i], "\x1b[1m", ""), "任期") {
					matches = append(matches, i)
				}
			}

			s := &Screen{out: io.Discard, size: size{80, 24}}
			s.Show(searchablePage(lines, marks...), Start)
			for range 5 {
				s.resize(size{12 + r.IntN(40), 4 + r.IntN(20)})
				keys := text(12, "/", "n", "N", "m", "M", "j", "G", " ", "任", "(", "\r", rubout, ctrlU, escape, "\x1b[A", "\xff")
				s.readKeys(strings.NewReader(keys), nil)
				checkFits(t, s)
			}

			s.typeKeys(escape + "/任期\r")
			for _, c := range []struct {
				next, previous string
				want           []int
			}{{"n", "N", matches}, {"m", "M", marks}} {
				checkVisits(t, s, c.next, c.want)
				backward := slices.Clone(c.want)
				slices.Reverse(backward)
				checkVisits(t, s, c.previous, backward)
			}
		})
	}
}

func checkFits(t *testing.T, s *Screen) {
	t.Helper()
	if len(s.drawn) != s.size.rows {
		t.Fatalf("%d rows in a terminal with %d", len(s.drawn), s.size.rows)
	}
	for _, row := range s.drawn {
		if wording.Width(plainText(row)) > s.size.columns || strings.ContainsAny(row, "\r\n\t") {
			t.Fatalf("%q doesn't fit into %d columns", row, s.size.columns)
		}
	}

	joined := make([]string, len(s.lines))
	for _, r := range s.rows {
		joined[r.line] += plainText(s.lines[r.line].format(r.span, s.highlightsOf(r.line)))
	}
	for i, l := range s.lines {
		if joined[i] != l.plain {
			t.Fatalf("the rows of %q have the text %q", l.plain, joined[i])
		}
	}
}

// checkVisits checks that a key goes through the wanted lines once, starting anywhere.
func checkVisits(t *testing.T, s *Screen, key string, want []int) {
	t.Helper()
	if len(want) == 0 {
		return
	}

	var got []int
	for range want {
		s.typeKeys(key)
		got = append(got, s.search.line)
		if row := s.firstRowOf(s.search.line); row < s.top || row >= s.top+s.height() {
			t.Fatalf("the key %s goes to line %d, which isn't visible", key, s.search.line)
		}
	}
	start := max(0, slices.Index(got, want[0]))
	if diff := cmp.Diff(want, slices.Concat(got[start:], got[:start])); diff != "" {
		t.Fatalf("the lines of the key %s (-want +got):\n%s", key, diff)
	}
}

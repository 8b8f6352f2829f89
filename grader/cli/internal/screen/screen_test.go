package screen

import (
	"io"
	"math/rand/v2"
	"strings"
	"testing"
)

// For random sizes, texts and keys, the screen must fill every row and never exceed the terminal's width.
func TestFrameAlwaysFits(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	text := func(pieces ...string) (s string) {
		for range r.IntN(100) {
			s += pieces[r.IntN(len(pieces))]
		}
		return s
	}

	s := &Screen{out: io.Discard}
	for range 100 {
		s.resize(size{2 + r.IntN(40), 1 + r.IntN(20)})
		s.Show(Page{Head: text("a", "任"), Body: text("abc", "任", "\t", "\n", "\x1b[7m")}, ScrollTarget(r.IntN(3)))
		io.WriteString(s, text("status", "任", "\r"))
		s.readKeys(strings.NewReader(text("j", "k", " ", "G", "\x1b[5~", "\x1b", "\xff")), nil)
		checkFits(t, s)
	}
}

func TestScrolling(t *testing.T) {
	// Each case maps the typed keys to the numbers of the two lines that are then visible.
	for keys, want := range map[string]string{"": "12", "k": "12", "\x1b[B": "23", " ": "34", "G\x1bOA": "56", "jqj": "23"} {
		s := &Screen{out: io.Discard, size: size{10, 5}}
		s.Show(Page{Body: "1\n2\n3\n4\n5\n6\n7\n"}, Start)
		s.readKeys(strings.NewReader(keys), nil)
		if got := s.drawn[1] + s.drawn[2]; got != want {
			t.Errorf("%q shows the lines %s, expected %s", keys, got, want)
		}
	}
}

func TestAPageFromTheEndStaysThereUntilTheUserScrolls(t *testing.T) {
	s := &Screen{out: io.Discard, size: size{10, 5}}
	check := func(when, want string) {
		t.Helper()
		if got := s.drawn[1] + s.drawn[2]; got != want {
			t.Errorf("%s: got the lines %s, expected %s", when, got, want)
		}
	}

	s.Show(Page{Body: "3\n4\n5\n6", FromEnd: true}, Start)
	check("at first", "56")
	s.Show(Page{Body: "1\n2\n3\n4\n5\n6", FromEnd: true}, Stay)
	check("with more lines above", "56")
	s.readKeys(strings.NewReader("k"), nil)
	check("after scrolling up", "45")
}

// A progress display erases its earlier lines, and doesn't know that it shares the terminal.
func TestAStatusKeepsOnlyItsTextAndColors(t *testing.T) {
	s := &Screen{out: io.Discard, size: size{40, 5}}
	io.WriteString(s, "\x1b[?7l\x1b[31mFAILED\x1b[m\n\x1b[?7h")
	io.WriteString(s, "\x1b[1A\r\x1b[J")
	if want := "\x1b[31mFAILED\x1b[m"; s.status != want {
		t.Errorf("got the status %q, want %q", s.status, want)
	}
}

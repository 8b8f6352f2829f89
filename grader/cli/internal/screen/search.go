package screen

// This file lets the user jump to a text or to a mark in a long page.

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/raftlab/raftlab/internal/wording"
)

// A Search gives a page these keys, which the caller then doesn't receive:
//
//	/    type a text, and go to the first line from here on that has it
//	n N  go to the next or the previous line with that text
//	m M  go to the next or the previous mark
//
// The text is no regular expression, because a log is full of names such as len(log) and next[2]. Its case matters only
// if it has a capital letter. After the last line, the keys start again at the first.
type Search struct {
	// Marks lists lines of the page's Body in ascending order, counted from 0. The page opens at the first one.
	Marks []int

	// The status messages. Match and Mark are followed by a count, as in "Match 2/17".
	Match, NoMatch, Mark, NoMark string
}

// contextRows is the number of rows that stay visible above the line that the user jumps to.
const contextRows = 5

// A searchState is the state of a page's Search.
type searchState struct {
	isTyping bool
	typed    string

	pattern *regexp.Regexp // nil before the first search
	matches []int          // the lines that have the pattern

	// After a jump, `line` is its target, and `message` replaces the status. Both last until the user scrolls.
	isOnLine bool
	line     int
	message  string
}

func (f *searchState) leaveLine() { f.isOnLine, f.message = false, "" }

// pressSearchKey acts on a key of a Search, and reports whether it is one.
func (s *Screen) pressSearchKey(key string) bool {
	switch {
	case key == "/", s.search.pattern == nil && (key == "n" || key == "N"):
		s.search.isTyping, s.search.typed = true, ""
	case key == "n", key == "N":
		s.jump(s.search.matches, key == "n", s.page.Search.Match, s.page.Search.NoMatch)
	case key == "m", key == "M":
		s.jump(s.page.Search.Marks, key == "m", s.page.Search.Mark, s.page.Search.NoMark)
	default:
		return false
	}
	return true
}

// editSearch acts on a key while the user types the text to search for.
func (s *Screen) editSearch(key string) {
	f := &s.search
	switch key {
	case enter, "\n":
		f.isTyping = false
		s.startSearch()
	case escape:
		f.isTyping = false
	case rubout, ctrlH:
		_, size := utf8.DecodeLastRuneInString(f.typed)
		f.isTyping, f.typed = size > 0, f.typed[:len(f.typed)-size]
	case ctrlU:
		f.typed = ""
	default:
		if r, _ := utf8.DecodeRuneInString(key); unicode.IsGraphic(r) && r != utf8.RuneError {
			f.typed += key
		}
	}
}

// startSearch goes to the first match of the typed text. Without a text, it repeats the last search.
func (s *Screen) startSearch() {
	f := &s.search
	if f.typed != "" {
		expr := regexp.QuoteMeta(f.typed)
		if !strings.ContainsFunc(f.typed, unicode.IsUpper) {
			expr = "(?i)" + expr
		}
		f.pattern, f.matches = regexp.MustCompile(expr), nil
		for i, l := range s.lines {
			if f.pattern.MatchString(l.plain) {
				f.matches = append(f.matches, i)
			}
		}
		f.leaveLine() // a new search includes every visible line
	}
	if f.pattern != nil {
		s.pressSearchKey("n")
	}
}

// jump goes to the next or the previous one of some lines, and shows one of the two messages.
func (s *Screen) jump(lines []int, isForward bool, found, none string) {
	if len(lines) == 0 {
		s.search.message = none
		return
	}

	from := s.rows[s.top].line
	if s.search.isOnLine {
		from = s.search.line
	}
	i, isThere := slices.BinarySearch(lines, from)
	switch {
	case !isForward:
		i--
	case isThere && s.search.isOnLine:
		i++
	}
	s.goTo(lines, (i+len(lines))%len(lines), found)
}

// goTo scrolls to lines[i]. The status is the name with a count.
func (s *Screen) goTo(lines []int, i int, name string) {
	f := &s.search
	f.isOnLine, f.line, f.message = true, lines[i], fmt.Sprintf("%s %d/%d", name, i+1, len(lines))
	s.showsEnd = false
	s.scrollToJump()
}

// scrollToJump makes the target of the last jump visible.
func (s *Screen) scrollToJump() {
	s.top = s.firstRowOf(s.search.line) - min(contextRows, s.height()/3)
}

// highlightsOf returns the parts of a line that stand out: the matches, and the first character of a jump's target.
func (s *Screen) highlightsOf(n int) (list []span) {
	f, text := &s.search, s.lines[n].plain
	if f.isOnLine && f.line == n {
		_, size := utf8.DecodeRuneInString(text)
		list = append(list, span{0, size})
	}
	if f.pattern != nil {
		for _, at := range f.pattern.FindAllStringIndex(text, -1) {
			list = append(list, span{at[0], at[1]})
		}
	}
	return list
}

// formatPrompt returns the row in which the user types. A long text loses its beginning.
func (f *searchState) formatPrompt(columns int) string {
	text := "/" + f.typed
	for text != "" && wording.Width(text) >= columns { // the cursor needs a column too
		_, size := utf8.DecodeRuneInString(text)
		text = text[size:]
	}
	return text
}

// Package screen implements the full-screen terminal display of grade watch and --prints. From top to bottom, it shows
// a headline, a scrollable body, a status message, and a bar that lists the available keys.
//
// The package handles only drawing, scrolling, searching and quitting. The caller provides all text and handles all
// other keys.
package screen

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/term"
)

// A Page is the content of a Screen. Body may contain several lines and ANSI colors. The other fields are single
// lines.
type Page struct {
	Head, Body, Keys string
	More             string // appended to Keys if Body continues below the visible lines

	FromEnd bool   // the end of Body matters most, so the page opens there
	Earlier string // appended to Keys if the screen shows the end of Body, but not its beginning

	Indent int     // the column at which a line of Body continues if it is too long for a row
	Search *Search // nil if the page can't be searched
}

// A ScrollTarget selects the part of a new page that Show scrolls to.
type ScrollTarget int

const (
	Start  ScrollTarget = iota // the first mark, or else the first line, or the last one with FromEnd
	Stay                       // the current scroll position
	Change                     // the first line that differs from the previous page
)

// Resized is a pseudo key. It is passed to the key handler when the size of the terminal changes.
const Resized rune = -1

// Control sequences for a terminal.
const (
	enterAlternateScreen = "\x1b[?1049h"
	leaveAlternateScreen = "\x1b[?1049l"
	hideCursor           = "\x1b[?25l"
	showCursor           = "\x1b[?25h"
)

// A Screen is a terminal in raw mode. Its methods are safe for concurrent use.
type Screen struct {
	restore func() // returns the terminal to its state before Open

	mu       sync.Mutex
	out      io.Writer // nil after Close
	size     size
	page     Page
	lines    []line // page.Body
	rows     []row  // the lines, wrapped to the terminal's width
	top      int    // index in rows of the first visible one
	showsEnd bool   // the last line stays visible if the page or the terminal changes
	search   searchState
	status   string
	drawn    []string // what the terminal currently shows
}

type size struct{ columns, rows int }

// A row is the part of a line that fits into one row of the terminal.
type row struct {
	line int // index in Screen.lines
	span
}

// Open switches a terminal to raw mode and returns its Screen, or nil if that fails.
//
// The callback `quit` runs when the user types q, Ctrl-C or Ctrl-D, or closes the terminal. The callback `press` receives
// all other keys except those that scroll or search, always on the same goroutine.
func Open(in, out *os.File, quit func(), press func(key rune)) *Screen {
	columns, rows, err := term.GetSize(int(out.Fd()))
	if err != nil || columns == 0 || rows == 0 {
		return nil
	}
	oldState, err := term.MakeRaw(int(in.Fd()))
	if err != nil {
		return nil
	}

	fmt.Fprint(out, enterAlternateScreen+hideCursor)
	keys := make(chan rune, 16)
	closed := make(chan struct{})
	s := &Screen{out: out, size: size{columns, rows}, restore: func() {
		close(closed)
		fmt.Fprint(out, showCursor+leaveAlternateScreen)
		term.Restore(int(in.Fd()), oldState)
	}}

	go func() {
		s.readKeys(in, keys)
		quit()
	}()
	go func() {
		// Poll the terminal's size, because Windows has no signal for a resize.
		for tick := time.Tick(200 * time.Millisecond); ; {
			select {
			case <-closed:
				return
			case key := <-keys:
				press(key)
			case <-tick:
				columns, rows, err := term.GetSize(int(out.Fd()))
				if err != nil || columns == 0 || rows == 0 {
					continue
				}
				changed := s.resize(size{columns, rows})
				if changed {
					press(Resized)
				}
			}
		}
	}()
	return s
}

// Close restores the terminal to its state before Open.
func (s *Screen) Close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.out = nil
	s.restore()
}

// IsOpen reports whether the screen still has the terminal. A nil Screen never had it.
func (s *Screen) IsOpen() bool {
	if s == nil {
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.out != nil
}

// resize sets the size and reports whether it changed. The same line stays at the top, or the target of a jump stays
// visible.
func (s *Screen) resize(to size) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if to == s.size {
		return false
	}

	s.size, s.drawn = to, nil
	if s.rows != nil {
		top := s.rows[s.top].line
		s.wrapLines()
		s.top = s.firstRowOf(top)
	}
	if s.search.isOnLine {
		s.scrollToJump()
	}
	s.draw()
	return true
}

// Show replaces the page. That ends a search, unless the body stays as it is.
func (s *Screen) Show(p Page, at ScrollTarget) {
	s.mu.Lock()
	defer s.mu.Unlock()
	old := s.lines
	if at != Stay || p.Body != s.page.Body || p.Search == nil {
		s.search = searchState{}
	}
	s.page = p
	s.lines = splitLines(strings.Trim(p.Body, "\n"))
	s.wrapLines()

	switch at {
	case Start:
		s.top, s.showsEnd = 0, p.FromEnd
		if p.Search != nil && len(p.Search.Marks) > 0 {
			s.goTo(p.Search.Marks, 0, p.Search.Mark)
		}
	case Change:
		s.showsEnd = false
		i := 0
		for i < min(len(old), len(s.lines)) && old[i] == s.lines[i] {
			i++
		}
		s.top = s.firstRowOf(i) - s.height()/2
	}
	s.draw()
}

// indent returns the page's Indent, or 0 if the terminal is too narrow for it.
func (s *Screen) indent() int {
	if s.size.columns < 3*s.page.Indent {
		return 0
	}
	return s.page.Indent
}

// wrapLines sets s.rows.
func (s *Screen) wrapLines() {
	s.rows = make([]row, 0, len(s.lines))
	for i, l := range s.lines {
		for _, part := range l.wrap(s.size.columns, s.indent()) {
			s.rows = append(s.rows, row{i, part})
		}
	}
}

// firstRowOf returns the index in s.rows at which a line begins.
func (s *Screen) firstRowOf(line int) int {
	i, _ := slices.BinarySearchFunc(s.rows, line, func(r row, line int) int { return r.line - line })
	return i
}

// control matches the escape sequences other than colors, such as those that move the cursor or erase text.
var control = regexp.MustCompile(`\x1b\[[0-9;?]*[A-Za-ln-z]`)

// Write shows the last line of b as the status message. It ignores text that is entirely blank. It also drops control
// sequences, with which a message could erase the other rows.
func (s *Screen) Write(b []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if text := strings.TrimSpace(control.ReplaceAllString(string(b), "")); text != "" {
		s.status = text[strings.LastIndexAny(text, "\r\n")+1:]
		s.draw()
	}
	return len(b), nil
}

// statusRows wraps the status message to at most three rows. It allows several rows because the message may contain
// a long file name.
func (s *Screen) statusRows() (rows []string) {
	l := splitLines(cmp.Or(s.search.message, s.status))[0]
	parts := l.wrap(s.size.columns, 0)
	for _, part := range parts[:min(len(parts), 3)] {
		rows = append(rows, l.format(part, nil))
	}
	return rows
}

// BodyRows returns the number of rows in which the body of a page is visible, with the current status message.
func (s *Screen) BodyRows() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.height()
}

// height returns the number of rows for the body. The headline and the bar of keys take one row each.
func (s *Screen) height() int { return max(0, s.size.rows-2-len(s.statusRows())) }

// clampTop moves s.top into the valid range.
func (s *Screen) clampTop() {
	if s.showsEnd {
		s.top = len(s.rows)
	}
	s.top = max(0, min(s.top, len(s.rows)-max(1, s.height())))
}

// frame returns the text for every row of the terminal.
func (s *Screen) frame() []string {
	body := make([]string, s.height())
	visible := s.rows[s.top:min(s.top+len(body), len(s.rows))]
	for i, r := range visible {
		l, indent := s.lines[r.line], ""
		if r.from > 0 { // the spaces at which a line breaks would add to the indent
			indent = strings.Repeat(" ", s.indent())
			r.from = r.to - len(strings.TrimLeft(l.plain[r.from:r.to], " "))
		}
		body[i] = indent + l.format(r.span, s.highlightsOf(r.line))
	}

	keys := s.page.Keys
	if s.top+len(visible) < len(s.rows) {
		keys += "   " + s.page.More
	} else if s.top > 0 && s.page.Earlier != "" {
		keys += "   " + s.page.Earlier
	}
	last := formatBar(keys, s.size.columns)
	if s.search.isTyping {
		last = s.search.formatPrompt(s.size.columns)
	}

	head := formatBar(s.page.Head, s.size.columns)
	return slices.Concat([]string{head}, body, s.statusRows(), []string{last})[:s.size.rows]
}

// draw updates the terminal. To avoid flicker, it writes only the rows that changed.
func (s *Screen) draw() {
	s.clampTop()
	if s.out == nil {
		return
	}

	var b strings.Builder
	rows := s.frame()
	for i, row := range rows {
		// An input method for Chinese shows its text at the cursor, so that must end up behind the prompt.
		isPrompt := s.search.isTyping && i == len(rows)-1
		if i >= len(s.drawn) || row != s.drawn[i] || isPrompt {
			fmt.Fprintf(&b, "\x1b[%d;1H\x1b[K%s\x1b[m", i+1, row)
		}
	}
	cursor := hideCursor
	if s.search.isTyping {
		cursor = showCursor
	}
	s.drawn = rows
	io.WriteString(s.out, b.String()+cursor)
}

// Package screen implements the full-screen terminal display of grade watch. From top to bottom, it shows a headline,
// a scrollable body, a status message, and a bar that lists the available keys.
//
// The package handles only drawing, scrolling and quitting. The caller provides all text and handles all other keys.
package screen

import (
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/term"

	"github.com/raftlab/raftlab/internal/wording"
)

// A Page is the content of a Screen. Body may contain several lines and ANSI colors. The other fields are single
// lines.
type Page struct {
	Head, Body, Keys string
	More             string // appended to Keys if Body continues below the visible lines

	FromEnd bool   // the end of Body matters most, so the page opens there
	Earlier string // appended to Keys if the screen shows the end of Body, but not its beginning
}

// A ScrollTarget selects the part of a new page that Show scrolls to.
type ScrollTarget int

const (
	Start  ScrollTarget = iota // the first line, or the last one for a page with FromEnd
	Stay                       // the current scroll position
	Change                     // the first line that differs from the previous page
)

// Resized is a pseudo key. It is passed to the key handler when the size of the terminal changes.
const Resized rune = -1

// A Screen is a terminal in raw mode. Its methods are safe for concurrent use.
type Screen struct {
	restore func() // returns the terminal to its state before Open

	mu            sync.Mutex
	out           io.Writer // nil after Close
	columns, rows int
	page          Page
	lines         []string // page.Body, wrapped to the terminal's width
	top           int      // index in lines of the first visible line
	showsEnd      bool     // the last line stays visible if the page or the terminal changes
	status        string
	drawn         []string // the rows that the terminal currently shows
}

// Open switches a terminal to raw mode and returns its Screen, or nil if that fails.
//
// The callback `quit` runs when the user types q, Ctrl-C or Ctrl-D. The callback `press` receives all other keys
// except those that scroll, always on the same goroutine.
func Open(in, out *os.File, quit func(), press func(key rune)) *Screen {
	columns, rows, err := term.GetSize(int(out.Fd()))
	if err != nil || columns == 0 || rows == 0 {
		return nil
	}
	oldState, err := term.MakeRaw(int(in.Fd()))
	if err != nil {
		return nil
	}

	fmt.Fprint(out, "\x1b[?1049h\x1b[?25l") // switch to the alternate screen and hide the cursor
	keys := make(chan rune, 16)
	closed := make(chan struct{})
	s := &Screen{out: out, columns: columns, rows: rows, restore: func() {
		close(closed)
		fmt.Fprint(out, "\x1b[?25h\x1b[?1049l")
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
				if err != nil {
					continue
				}
				changed := s.resize(columns, rows)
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

// resize sets the size and reports whether it changed.
func (s *Screen) resize(columns, rows int) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	changed := columns != s.columns || rows != s.rows
	if changed {
		s.columns = columns
		s.rows = rows
		s.drawn = nil
	}
	return changed
}

// token matches an escape sequence or a character.
var token = regexp.MustCompile(`(?s)\x1b[\[O][0-9;]*[A-Za-z~]|.`)

// readKeys reads input until the user quits. It handles the scrolling keys, and sends the other keys to the channel.
func (s *Screen) readKeys(in io.Reader, keys chan<- rune) {
	for buf := make([]byte, 4096); ; {
		n, err := in.Read(buf)
		if err != nil {
			return
		}
		for _, key := range token.FindAllString(string(buf[:n]), -1) {
			if key == "q" || key == "\x03" || key == "\x04" {
				return
			}

			scrolled := s.scroll(key)
			// Drop the key if the channel is full. Blocking here would keep the user from quitting.
			if !scrolled && len(keys) < cap(keys) {
				keys <- rune(key[0])
			}
		}
	}
}

// scroll moves the body if the key is a scrolling key, and reports whether it is. The keys are the same as in the Unix
// pager "less".
func (s *Screen) scroll(key string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch strings.Replace(key, "\x1bO", "\x1b[", 1) {
	case "j", "\r", "\x1b[B": // Down
		s.top++
	case "k", "\x1b[A": // Up
		s.top--
	case " ", "\x1b[6~": // Page Down
		s.top += s.height()
	case "\x1b[5~": // Page Up
		s.top -= s.height()
	case "g", "\x1b[H", "\x1b[1~": // Home
		s.top = 0
	case "G", "\x1b[F", "\x1b[4~": // End
		s.top = len(s.lines)
	default:
		return false
	}

	s.showsEnd = false
	s.draw()
	return true
}

// Show replaces the page.
func (s *Screen) Show(p Page, at ScrollTarget) {
	s.mu.Lock()
	defer s.mu.Unlock()
	old := s.lines
	s.page = p
	s.lines = wrap(strings.Trim(p.Body, "\n"), s.columns)

	switch at {
	case Start:
		s.top, s.showsEnd = 0, p.FromEnd
	case Change:
		s.showsEnd = false
		i := 0
		for i < min(len(old), len(s.lines)) && old[i] == s.lines[i] {
			i++
		}
		s.top = i - s.height()/2
	}
	s.draw()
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

// statusLines wraps the status message to at most three lines. It allows several lines because the message may contain
// a long file name.
func (s *Screen) statusLines() []string {
	lines := wrap(s.status, s.columns)
	return lines[:min(len(lines), 3)]
}

// BodyRows returns the number of rows in which the body of a page is visible, with the current status message.
func (s *Screen) BodyRows() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.height()
}

// height returns the number of rows for the body. The headline and the bar of keys take one row each.
func (s *Screen) height() int { return max(0, s.rows-2-len(s.statusLines())) }

// frame returns the text for every row of the terminal. It also clamps s.top to the valid range.
func (s *Screen) frame() []string {
	body := make([]string, s.height())
	if s.showsEnd {
		s.top = len(s.lines)
	}
	s.top = max(0, min(s.top, len(s.lines)-len(body)))
	keys := s.page.Keys
	visible := copy(body, s.lines[s.top:])
	if s.top+visible < len(s.lines) {
		keys += "   " + s.page.More
	} else if s.top > 0 && s.page.Earlier != "" {
		keys += "   " + s.page.Earlier
	}

	// A bar is one full row in reverse video.
	bar := func(text string) []string { return wrap("\x1b[7m "+text+strings.Repeat(" ", s.columns), s.columns)[:1] }
	return slices.Concat(bar(s.page.Head), body, s.statusLines(), bar(keys))[:s.rows]
}

// draw updates the terminal. To avoid flicker, it writes only the rows that changed.
func (s *Screen) draw() {
	if s.out == nil {
		return
	}

	var b strings.Builder
	rows := s.frame()
	for i, row := range rows {
		if i >= len(s.drawn) || row != s.drawn[i] {
			fmt.Fprintf(&b, "\x1b[%d;1H\x1b[K%s\x1b[m", i+1, row)
		}
	}
	s.drawn = rows
	io.WriteString(s.out, b.String())
}

// wrap splits text into lines that fit into the given number of columns. It always returns at least one line. Wide
// East Asian characters take two columns, and escape sequences take none.
func wrap(text string, columns int) (lines []string) {
	for line := range strings.SplitSeq(strings.ReplaceAll(text, "\t", "    "), "\n") {
		from, used := 0, 0
		for _, at := range token.FindAllStringIndex(line, -1) {
			n := 0
			if line[at[0]] != '\x1b' {
				n = wording.Width(line[at[0]:at[1]])
			}

			used += n
			if used > columns {
				lines = append(lines, line[from:at[0]])
				from = at[0]
				used = n
			}
		}
		lines = append(lines, line[from:])
	}
	return lines
}

package screen

// This file reads the keyboard. The keys are the same as in the Unix pager "less".

import (
	"io"
	"regexp"
	"strings"
	"unicode/utf8"
)

// The control keys, as a terminal in raw mode sends them.
const (
	ctrlC  = "\x03"
	ctrlD  = "\x04"
	ctrlH  = "\b"
	ctrlU  = "\x15"
	enter  = "\r"
	escape = "\x1b"
	rubout = "\x7f"
)

// keyPattern matches an escape sequence or a character.
var keyPattern = regexp.MustCompile(`(?s)\x1b[\[O][0-9;]*[A-Za-z~]|.`)

// A keyResult tells what is left to do about a key.
type keyResult int

const (
	handled keyResult = iota
	forCaller
	quits
)

// readKeys reads input until the user quits or the terminal is closed. It sends the keys that the screen doesn't handle
// to the channel.
func (s *Screen) readKeys(in io.Reader, keys chan<- rune) {
	pending := ""
	for buf := make([]byte, 4096); ; {
		n, err := in.Read(buf)
		if err != nil {
			return
		}

		var input string
		input, pending = cutIncompleteRune(pending + string(buf[:n]))
		for _, key := range keyPattern.FindAllString(input, -1) {
			switch s.press(key) {
			case quits:
				return
			case forCaller:
				// Drop the key if the channel is full. Blocking here would keep the user from quitting.
				if len(keys) < cap(keys) {
					keys <- rune(key[0])
				}
			case handled:
			}
		}
	}
}

// cutIncompleteRune cuts off the first bytes of a character whose other bytes have yet to arrive.
func cutIncompleteRune(s string) (complete, rest string) {
	for i := max(0, len(s)-utf8.UTFMax+1); i < len(s); i++ {
		if !utf8.FullRuneInString(s[i:]) {
			return s[:i], s[i:]
		}
	}
	return s, ""
}

// press acts on one key.
func (s *Screen) press(key string) keyResult {
	s.mu.Lock()
	defer s.mu.Unlock()
	defer s.draw()

	switch {
	case key == ctrlC, key == ctrlD:
		return quits
	case s.search.isTyping:
		s.editSearch(key)
	case key == "q":
		return quits
	case s.scroll(key):
		s.showsEnd = false
		s.search.leaveLine()
	case s.page.Search != nil && s.pressSearchKey(key):
	default:
		return forCaller
	}
	return handled
}

// scroll moves the body if the key is a scrolling key, and reports whether it is.
func (s *Screen) scroll(key string) bool {
	switch strings.Replace(key, "\x1bO", "\x1b[", 1) {
	case "j", enter, "\x1b[B": // Down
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
		s.top = len(s.rows)
	default:
		return false
	}
	return true
}

package student

// This file implements the interactive prompt of grade debug.

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"strings"

	"golang.org/x/term"

	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/debug"
)

// debugTerminal runs the debugger's interactive prompt, with line history and tab completion.
func (c *Commands) debugTerminal(d *debug.Debugger, in, out *os.File) error {
	old, err := term.MakeRaw(int(in.Fd()))
	if err != nil {
		return err
	}
	defer term.Restore(int(in.Fd()), old)

	p := &prompt{in: in, Writer: out}
	screen := term.NewTerminal(p, "")
	p.resize = func() {
		if columns, rows, err := term.GetSize(int(out.Fd())); err == nil && columns > 0 {
			screen.SetSize(columns, rows)
		}
	}
	screen.AutoCompleteCallback = func(line string, pos int, key rune) (string, int, bool) {
		switch {
		case key == keyCancel && line == "":
			fmt.Fprint(screen, c.Tr("To leave, type quit or press Ctrl-D.\n", "要退出，请输入 quit 或按 Ctrl-D。\n"))
			return "", 0, true
		case key == keyCancel:
			return "", 0, true
		case key != '\t' || pos != len(line):
			return "", 0, false
		}

		line, choices := complete(line, d.Complete(line))
		if choices != nil {
			fmt.Fprintln(screen, session.Fit(out, session.Printable(strings.Join(choices, " "))))
		}
		return line, len(line), true
	}

	for {
		screen.SetPrompt(d.Prompt())
		line, err := screen.ReadLine()
		if err == io.EOF {
			return nil
		}
		if err != nil {
			return err
		}
		text, quit := c.runDebugCommand(d, line, screen)
		fmt.Fprint(screen, text)
		if quit {
			return nil
		}
	}
}

// Package term takes Ctrl-C for the end of the input. So a prompt passes it on as Ctrl-G, which has no meaning there.
const (
	keyInterrupt = 3
	keyCancel    = 7
)

// A prompt connects a term.Terminal to the user's terminal.
type prompt struct {
	io.Writer
	in     io.Reader
	resize func() // called at every key, because Windows has no signal for a resized window
}

func (p *prompt) Read(b []byte) (int, error) {
	n, err := p.in.Read(b)
	copy(b, bytes.ReplaceAll(b[:n], []byte{keyInterrupt}, []byte{keyCancel}))
	p.resize()
	return n, err
}

// complete extends a line as far as all of its completions agree. If that adds nothing, it returns their last words.
func complete(line string, completions []string) (extended string, choices []string) {
	if len(completions) == 0 {
		return line, nil
	}
	if prefix := commonPrefix(completions); len(prefix) > len(line) {
		return prefix, nil
	}
	for _, whole := range completions {
		choices = append(choices, whole[strings.LastIndexAny(whole, " ,")+1:])
	}
	return line, choices
}

func commonPrefix(words []string) string {
	p := words[0]
	for _, w := range words {
		n := 0
		for n < len(p) && n < len(w) && p[n] == w[n] {
			n++
		}
		p = p[:n]
	}
	return p
}

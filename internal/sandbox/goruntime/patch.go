package goruntime

import (
	"bytes"
	"embed"
	"fmt"
	"strings"

	"golang.org/x/tools/txtar"
)

//go:embed patches/*.txtar
var archives embed.FS

// Record returns the patches for a WebAssembly build that records its goroutine order and random numbers, so that the
// debugger can replay a run.
func Record() []Patch { return load("turns", "draws") }

// Debug returns the patches for a native build that replays a recorded run. They include the patches of Record.
func Debug() []Patch { return load("virtual-time", "bubbles", "turns", "follow-turns", "draws") }

// A Patch changes a file of Go's standard library.
type Patch struct {
	File string // relative to GOROOT/src, with slashes

	old, new string // the text to replace and its replacement; if p.old is "", p.new is appended to the file
	optional bool   // skip the patch instead of failing if it doesn't apply
}

// Apply returns the patched text of the file. If the text to replace does not occur exactly once, Apply returns the
// file unchanged, and reports success only for an optional patch.
func (p Patch) Apply(text string) (string, bool) {
	switch {
	case p.old == "":
		return text + p.new, true
	case strings.Count(text, p.old) == 1:
		return strings.Replace(text, p.old, p.new, 1), true
	}
	return text, p.optional
}

// load returns the patches in the embedded files patches/NAME.txtar. It panics if a file is malformed.
func load(names ...string) (all []Patch) {
	for _, name := range names {
		data, err := archives.ReadFile("patches/" + name + ".txtar")
		if err != nil {
			panic(err)
		}
		patches, err := parse(data)
		if err != nil {
			panic(fmt.Errorf("patches/%s.txtar: %w", name, err))
		}
		all = append(all, patches...)
	}
	return all
}

// parse returns the patches in a txtar archive. A patch is either one section "append FILE", or two sections: "find
// FILE" with the text to look for, and then "insert" or "replace" with the new text. "try FILE" is like "find FILE",
// but makes the patch optional.
func parse(data []byte) (all []Patch, _ error) {
	// Git may convert line endings on Windows.
	sections := txtar.Parse(bytes.ReplaceAll(data, []byte("\r\n"), []byte("\n"))).Files
	for i := 0; i < len(sections); i++ {
		verb, file, _ := strings.Cut(sections[i].Name, " ")
		text := string(sections[i].Data)
		if verb == "append" {
			all = append(all, Patch{File: file, new: text})
			continue
		}

		if (verb != "find" && verb != "try") || i+1 == len(sections) {
			return nil, fmt.Errorf("expected append, or find or try with another section, found %q", sections[i].Name)
		}

		i++
		p := Patch{File: file, optional: verb == "try"}
		switch change := string(sections[i].Data); sections[i].Name {
		case "insert":
			p.old = text
			p.new = text + change
		case "replace":
			p.old = strings.TrimSuffix(text, "\n")
			p.new = strings.TrimSuffix(change, "\n")
		default:
			return nil, fmt.Errorf("expected insert or replace, found %q", sections[i].Name)
		}
		all = append(all, p)
	}
	return all, nil
}

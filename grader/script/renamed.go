package script

// This file supports the Starlark names and syntax of an early version of raftlab (commit 2a099c0), because labs and
// scenario files that users stored must keep working.

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"go.starlark.net/starlark"
	"go.starlark.net/syntax"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/internal/lab/frozen"
)

// renamedServices maps each value of the old argument scenario(service = ...) to the equivalent settings.
var renamedServices = map[string]Service{
	"kv":     {Lab: "kv", Model: "kv"},
	"lock":   {Lab: "lock", Model: "lock"},
	"kvraft": {Lab: "kvraft", Model: "kv", CourseNetwork: true},
}

// renamedArguments[function][argument] is the replacement to suggest for an outdated argument of a Starlark function.
var renamedArguments = map[string]map[string]string{
	"lab":      {"service": "extends"},
	"test":     {"rsm": `component = "rsm"`},
	"scenario": {"service": "lab and model"},
	"world":    {"service": "lab and model"},
}

// unpackDict reads a bilingual text in the old syntax {"en": "...", "zh": "..."}.
func (t *textValue) unpackDict(d *starlark.Dict) error {
	texts := make(map[string]string)
	for _, item := range d.Items() {
		lang, ok1 := starlark.AsString(item[0])
		text, ok2 := starlark.AsString(item[1])
		if !ok1 || !ok2 {
			return fmt.Errorf("expected text(en, zh), found %s", d)
		}
		texts[lang] = text
	}

	if texts["en"] == "" {
		return fmt.Errorf("expected text(en, zh), found %s", d)
	}
	t.Text = i18n.Text{En: texts["en"], Zh: texts["zh"]}
	return nil
}

// Renamed finds the outdated names of functions, arguments and tests in the lab's files, and returns a hint with the
// current name for each.
func (l *Lab) Renamed() []i18n.Text {
	hints := slices.Clone(l.nameNotes)
	l.visitCalls(func(at string, call *syntax.CallExpr) {
		function, ok := call.Fn.(*syntax.Ident)
		if !ok {
			return
		}
		if function.Name == "world" {
			hints = append(hints, i18n.Renamed(at, "world", "scenario"))
		}

		for _, arg := range call.Args {
			named, ok := arg.(*syntax.BinaryExpr)
			if !ok || named.Op != syntax.EQ {
				continue
			}

			name := named.X.(*syntax.Ident).Name // a keyword is always an identifier
			if current, ok := renamedArguments[function.Name][name]; ok {
				hints = append(hints, i18n.Renamed(at, name, current))
			}
			if _, dict := named.Y.(*syntax.DictExpr); dict && name == "title" {
				hints = append(hints, i18n.Renamed(at, `title = {"en": ..., "zh": ...}`, "title = text(en, zh)"))
			}
		}
	})
	return hints
}

// visitCalls passes each call expression in the lab's files to a callback, in source order. The callback also receives
// the source position, such as "mine.star:12".
func (l *Lab) visitCalls(visit func(at string, call *syntax.CallExpr)) {
	for _, name := range slices.Sorted(maps.Keys(l.sources)) {
		if _, _, isFrozen := frozen.SplitName(name); isFrozen {
			continue // the lab's author can't edit this file
		}
		file, err := dialect.Parse(name, strings.Join(l.sources[name], "\n"), 0)
		if err != nil {
			continue // cannot happen, because the file was already loaded
		}
		walk(file, func(n syntax.Node) {
			if call, ok := n.(*syntax.CallExpr); ok {
				visit(lineOf(call), call)
			}
		})
	}
}

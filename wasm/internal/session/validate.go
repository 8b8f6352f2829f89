package session

// This file validates scripts and actions without running them.

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/raftlab/raftlab/internal/sim/action"
	"github.com/raftlab/raftlab/wasm/internal/toys"
)

// Limits on the size of a script.
const (
	maxLine = 4096 // bytes per line
	maxSet  = 64   // the number of "set" lines
	maxLoad = 64   // the number of "load" lines
)

// validate finds the errors that don't depend on the run, such as unknown actions, settings and node names. Other
// errors, such as "crash leader" while there is no leader, appear only when the script runs.
func (s *Script) validate() error {
	if len(s.Set) > maxSet || len(s.Load) > maxLoad {
		return fmt.Errorf("script: %d lines of set and %d of load, expected at most %d and %d",
			len(s.Set), len(s.Load), maxSet, maxLoad)
	}

	// Try the settings on a throwaway session that has no cluster.
	start := &Session{script: s, settings: toys.Default()}
	for _, w := range s.Set {
		if err := start.changeSetting(w); err != nil {
			return fmt.Errorf("script: set %s: %w", strings.Join(w, " "), err)
		}
	}
	if err := start.validateSettings(); err != nil {
		return fmt.Errorf("script: %w", err)
	}

	for _, l := range s.Load {
		if !s.hasName(l.Client) || !isClient(l.Client) {
			return fmt.Errorf("script: load %s: expected a client", l.Client)
		}
		if err := s.checkOperation(l.Op); err != nil {
			return fmt.Errorf("script: load %s: %w", l.Client, err)
		}
	}

	for _, a := range s.Actions {
		if _, err := s.parseAction(a.Line); err != nil {
			return fmt.Errorf("script: at %d %.60q: %w", a.At, a.Line, err)
		}
	}
	return nil
}

// parseAction parses one action. It returns an error if the action can never work in this script's cluster.
func (s *Script) parseAction(line string) (action.Action, error) {
	a, err := action.Parse(line)
	if err != nil {
		return a, err
	}

	wildcard := "all"
	if a.Verb == "partition" {
		wildcard = "rest"
	}
	grouped := slices.DeleteFunc(slices.Concat(a.Groups...), func(name string) bool { return name == wildcard })
	for _, name := range append(grouped, a.Nodes...) {
		if !s.hasName(name) {
			return a, fmt.Errorf("unknown name %q", name)
		}
	}
	return a, s.checkAction(a)
}

// checkAction checks the constraints of individual verbs, for example that only a server can crash.
func (s *Script) checkAction(a action.Action) error {
	switch a.Verb {
	case "crash", "restart", "timeOut", "propose":
		if isClient(a.Nodes[0]) {
			return fmt.Errorf("%s is not a server", a.Nodes[0])
		}
	case "client", "work":
		if !isClient(a.Nodes[0]) {
			return fmt.Errorf("%s is not a client", a.Nodes[0])
		}
	}

	switch {
	case a.Effect == "reply":
		return errors.New("crash: this cluster can crash only at save, send or apply")
	case a.Nth > 0:
		return fmt.Errorf("#%d: expected the ID of a message, as in %sMessage", a.Nth, a.Verb)
	case a.Verb == "propose" && strings.TrimSpace(a.Value) == "":
		return action.ErrTooFewWords
	case a.Verb == "work" && s.Kind != toys.KindRaft:
		return errors.New("work: only the clients of a Raft cluster can run random operations")
	case a.Verb == "client":
		return s.checkOperation(a.Name)
	case a.Verb == "set":
		// Check only this one setting. Whether it is consistent with the others depends on earlier actions in the run.
		if err := (&Session{script: s, settings: toys.Default()}).changeSetting(settingWords(a)); err != nil {
			return refusalError{err, BadSetting}
		}
	}
	return nil
}

// isClient reports whether a valid name stands for a client.
func isClient(name string) bool { return name[0] == 'C' }

// isRole reports whether name is a role: leader, oldLeader, follower1 to follower9, or down1 to down9. It uses no
// regular expression, because package regexp would make the WebAssembly download 100 kB larger.
func isRole(name string) bool {
	if name == "leader" || name == "oldLeader" {
		return true
	}
	for _, kind := range []string{"follower", "down"} {
		if n, ok := strings.CutPrefix(name, kind); ok {
			return len(n) == 1 && n[0] >= '1' && n[0] <= '9'
		}
	}
	return false
}

// hasName reports whether name is a role or the name of a node in this cluster.
func (s *Script) hasName(name string) bool {
	for n := range s.Servers + s.Clients {
		if s.nameOf(n) == name {
			return true
		}
	}
	return isRole(name)
}

// checkText returns an error if a line is too long, is not valid UTF-8, or contains a control character.
func checkText(line string) error {
	if len(line) > maxLine {
		return fmt.Errorf("%d bytes, expected at most %d", len(line), maxLine)
	}
	if !utf8.ValidString(line) {
		return errors.New("expected UTF-8")
	}
	if i := strings.IndexFunc(line, unicode.IsControl); i >= 0 {
		return fmt.Errorf("control character %q at byte %d", line[i], i)
	}
	return nil
}

// checkOperation returns an error if the clients of this kind of cluster don't support the operation.
func (s *Script) checkOperation(name string) error {
	if ops := toys.Ops[s.Kind]; !slices.Contains(ops, name) {
		return fmt.Errorf("operation %q: expected one of %s", name, strings.Join(ops, ", "))
	}
	return nil
}

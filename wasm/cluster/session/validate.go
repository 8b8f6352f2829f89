package session

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/raftlab/raftlab/internal/action"
	"github.com/raftlab/raftlab/labs/lessons/toys"
)

// Limits for the texts in a script.
const (
	maxLine = 4096 // bytes
	maxSet  = 64   // lines of configuration at the start
	maxLoad = 64   // repeated operations
)

// validate returns an error for what can never work, such as unknown actions, settings and names
// of nodes. Other errors depend on the run, for example if there is no leader.
func (s *Script) validate() error {
	if len(s.Set) > maxSet || len(s.Load) > maxLoad {
		return fmt.Errorf("script: %d lines of set and %d of load, expected at most %d and %d",
			len(s.Set), len(s.Load), maxSet, maxLoad)
	}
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

// parseAction parses a line, and returns an error if it can never work in this script's cluster.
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

// checkAction checks what depends on the verb.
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
		return errors.New("work: expected a Raft cluster, clients of others do nothing by themselves")
	case a.Verb == "client":
		return s.checkOperation(a.Name)
	case a.Verb == "set":
		// Two settings may be sane only together with what the run has set.
		return (&Session{script: s, settings: toys.Default()}).changeSetting(settingWords(a))
	}
	return nil
}

// isClient reports whether a valid name stands for a client.
func isClient(name string) bool { return name[0] == 'C' }

// isRole reports whether a name stands for a server with a certain role. It uses no regular
// expression, because package regexp would make the page 100 kB larger.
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

// hasName reports whether a node of this cluster can have the name.
func (s *Script) hasName(name string) bool {
	for n := range s.Servers + s.Clients {
		if s.nameOf(n) == name {
			return true
		}
	}
	return isRole(name)
}

// checkText returns an error for invalid text.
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

// checkOperation returns an error if the clients of this cluster do not have the operation.
func (s *Script) checkOperation(name string) error {
	if ops := toys.Ops[s.Kind]; !slices.Contains(ops, name) {
		return fmt.Errorf("operation %q: expected one of %s", name, strings.Join(ops, ", "))
	}
	return nil
}

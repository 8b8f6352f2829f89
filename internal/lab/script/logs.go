package script

import (
	"fmt"

	"go.starlark.net/starlark"

	"github.com/raftlab/raftlab/internal/sim/wronglog"
)

// logsValue is the argument "logs" of c.fail: None, or a tuple (event, before, expected, found).
type logsValue struct{ comparison *wronglog.LogComparison }

// Unpack implements starlark.Unpacker.
func (l *logsValue) Unpack(v starlark.Value) error {
	if v == starlark.None {
		return nil
	}
	tuple, ok := v.(starlark.Tuple)
	if !ok {
		return fmt.Errorf("expected (event, before, expected, found), found %s", v.Type())
	}

	var event textValue
	var before, expected, found logValue
	if err := starlark.UnpackPositionalArgs("logs", tuple, nil, 4, &event, &before, &expected, &found); err != nil {
		return err
	}
	l.comparison = &wronglog.LogComparison{
		Event:    event.Text,
		Before:   wronglog.LogTerms(before),
		Expected: wronglog.LogTerms(expected),
		Found:    wronglog.LogTerms(found),
	}
	return nil
}

// logValue describes one log in a logsValue. In Starlark, it is a tuple of the first entry's index and the entries'
// terms. For example, (3, [1, 2]) has term 1 at index 3, and term 2 at index 4.
type logValue wronglog.LogTerms

// Unpack implements starlark.Unpacker.
func (l *logValue) Unpack(v starlark.Value) error {
	tuple, ok := v.(starlark.Tuple)
	if !ok {
		return fmt.Errorf("expected (first index, terms), such as (1, [1, 2]), found %s", v)
	}
	var terms *starlark.List
	if err := starlark.UnpackPositionalArgs("log", tuple, nil, 2, &l.First, &terms); err != nil {
		return err
	}

	l.Terms = make([]int, terms.Len())
	for i := range l.Terms {
		if err := starlark.AsInt(terms.Index(i), &l.Terms[i]); err != nil {
			return err
		}
	}
	return nil
}

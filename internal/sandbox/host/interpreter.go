//go:build !js

package host

import (
	"context"
	"errors"
	"strings"
)

type interpreterKey struct{}

// WithInterpreter returns a context that makes Compile use wazero's interpreter instead of generating machine code.
// Runs are the same but much slower. A program that nests more calls than the interpreter allows ends with
// sim.FaultEngine.
//
// The setting is a context value and not a field of Options, because it has to pass through the public API of package
// grader.
func WithInterpreter(ctx context.Context) context.Context {
	return context.WithValue(ctx, interpreterKey{}, true)
}

func isInterpreted(ctx context.Context) bool { return ctx.Value(interpreterKey{}) != nil }

var errInterpreterDepth = errors.New("the interpreter allows only 2,000 nested calls")

// callError returns err, but replaces a stack overflow of the interpreter with errInterpreterDepth. The interpreter's
// stack overflows long before a goroutine's stack does, so the student must not be blamed for it.
func (e *wazeroEngine) callError(err error) error {
	if e.interpreted && err != nil && strings.Contains(err.Error(), "stack overflow") {
		return errInterpreterDepth
	}
	return err
}

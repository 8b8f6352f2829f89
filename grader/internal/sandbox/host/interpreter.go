//go:build !js

package host

import (
	"context"
	"errors"
	"strings"
)

type interpreterKey struct{}

// WithInterpreter returns a context with which Compile uses wazero's interpreter, so that no machine code
// is generated. Runs are the same but much slower. A program that nests more calls than the interpreter
// allows ends with sim.FaultEngine.
//
// It is not one of the Options, because it has to pass through the public API of package grader.
func WithInterpreter(ctx context.Context) context.Context {
	return context.WithValue(ctx, interpreterKey{}, true)
}

func isInterpreted(ctx context.Context) bool { return ctx.Value(interpreterKey{}) != nil }

var errInterpreterDepth = errors.New("the interpreter allows only 2,000 nested calls")

// callError returns the error of a call into the module. The interpreter's stack overflows long before a
// goroutine's, so that is not the student's fault.
func (e *wazeroEngine) callError(err error) error {
	if e.interpreted && err != nil && strings.Contains(err.Error(), "stack overflow") {
		return errInterpreterDepth
	}
	return err
}

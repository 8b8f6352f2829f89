//go:build !js

package host

import "context"

type interpreterKey struct{}

// WithInterpreter returns a context with which Compile uses wazero's interpreter, so that no machine code
// is generated. Runs are the same but much slower. The interpreter allows only 2,000 nested calls, and
// ends a deeper program with sim.FaultStack.
//
// It is not one of the Options, because it has to pass through the public API of package grader.
func WithInterpreter(ctx context.Context) context.Context {
	return context.WithValue(ctx, interpreterKey{}, true)
}

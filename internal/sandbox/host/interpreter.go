//go:build !js

package host

import (
	"errors"
	"strings"
)

var errInterpreterDepth = errors.New("the interpreter allows only 2,000 nested calls")

// callError returns err, but replaces a stack overflow of the interpreter with errInterpreterDepth. The interpreter's
// stack overflows long before a goroutine's stack does, so the student must not be blamed for it.
func (e *wazeroEngine) callError(err error) error {
	if e.interpreted && err != nil && strings.Contains(err.Error(), "stack overflow") {
		return errInterpreterDepth
	}
	return err
}

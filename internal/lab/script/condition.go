package script

// This file keeps a test from confusing a function with its result. Starlark treats every function as true, so
// c.expect(c.up, ...) would always pass.

import (
	"errors"
	"fmt"

	"go.starlark.net/starlark"
)

// A condition is a Starlark argument that is true or false. It can be any value except a function: for example, None,
// 0 and [] are false.
type condition bool

// Unpack implements starlark.Unpacker.
func (c *condition) Unpack(v starlark.Value) error {
	if fn, ok := v.(starlark.Callable); ok {
		if fn.Name() == "lambda" {
			return errors.New(`expected a condition, found a lambda, which is always true. Remove "lambda:"`)
		}
		return fmt.Errorf("expected a condition, found the function %s, which is always true. Call it: %[1]s(...)",
			fn.Name())
	}
	*c = condition(v.Truth())
	return nil
}

// A callback is a Starlark argument that holds a function for the grader to call.
type callback struct{ starlark.Callable }

// Unpack implements starlark.Unpacker.
func (c *callback) Unpack(v starlark.Value) error {
	fn, ok := v.(starlark.Callable)
	if !ok {
		return fmt.Errorf(`expected a function, found %s. To pass a call instead of its result, put "lambda:" before it`,
			v.Type())
	}
	c.Callable = fn
	return nil
}

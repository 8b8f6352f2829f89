//go:build js && wasm

package web

// This file lets JavaScript call ordinary Go functions. doc.go describes how values cross the border, and
// internal/dev/pagetypes writes the TypeScript signatures by the same rules.

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"syscall/js"

	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/i18n"
)

// A jsonText is the JSON of a T. It reaches the other side as text.
type jsonText[T any] string

// A lazyBytes copies a Uint8Array when it is called. A module has megabytes, and many calls don't need to read it.
type lazyBytes func() []byte

// A jsObject is a result that contains bytes. JavaScript receives it as an object, because JSON would need base64.
type jsObject[T any] struct{ value T }

func (o jsObject[T]) toJS() any { return valueToJS(reflect.ValueOf(o.value)) }

// jsFunc wraps the function f as a JavaScript function. f returns a result, an error, or both. If it fails or panics,
// the JavaScript function returns an errorResponse.
func jsFunc(name string, f any) js.Func {
	return js.FuncOf(func(_ js.Value, args []js.Value) (out any) {
		defer func() {
			if r := recover(); r != nil {
				out = errorJSON(fmt.Errorf("the grader failed: %v", r))
			}
		}()

		fn := reflect.ValueOf(f)
		in := make([]reflect.Value, fn.Type().NumIn())
		for i := range in {
			in[i] = reflect.New(fn.Type().In(i)).Elem()
			if i >= len(args) || args[i].IsUndefined() {
				continue
			}
			if err := setFromJS(in[i], args[i]); err != nil {
				return errorJSON(fmt.Errorf("argument %d of the request to %s: %w", i+1, name, err))
			}
		}

		results := fn.Call(in)
		if err, ok := results[len(results)-1].Interface().(error); ok {
			return errorJSON(err)
		}
		if results[0].Type() == reflect.TypeFor[error]() {
			return "{}"
		}
		return resultToJS(results[0].Interface())
	})
}

// setFromJS sets a parameter to the argument that JavaScript passed.
func setFromJS(param reflect.Value, arg js.Value) error {
	switch p := param.Addr().Interface().(type) {
	case *[]byte:
		*p = bytesFromJS(arg)
	case *lazyBytes:
		*p = func() []byte { return bytesFromJS(arg) }
	case *func(int):
		*p = func(n int) { arg.Invoke(n) }
	default:
		switch {
		case arg.Type() == js.TypeNumber:
			// Convert through JSON, so that 1.5 for an int, or -1 for a uint64, is an error instead of a wrong value.
			return json.Unmarshal(strconv.AppendFloat(nil, arg.Float(), 'f', -1, 64), p)
		case param.Kind() == reflect.String:
			param.SetString(arg.String())
		default:
			return json.Unmarshal([]byte(arg.String()), p)
		}
	}
	return nil
}

func bytesFromJS(array js.Value) []byte {
	data := make([]byte, array.Length())
	js.CopyBytesToGo(data, array)
	return data
}

func resultToJS(result any) any {
	switch r := result.(type) {
	case interface{ toJS() any }:
		return r.toJS()
	case json.RawMessage:
		return string(r)
	}
	return toJSON(result)
}

// valueToJS converts the contents of a jsObject to the types that syscall/js accepts. It names and omits a struct's
// fields as their JSON tags say.
func valueToJS(v reflect.Value) any {
	switch v.Kind() {
	case reflect.String:
		return v.String()
	case reflect.Slice:
		if data, ok := v.Interface().([]byte); ok {
			array := js.Global().Get("Uint8Array").New(len(data))
			js.CopyBytesToJS(array, data)
			return array
		}
		list := make([]any, v.Len())
		for i := range list {
			list[i] = valueToJS(v.Index(i))
		}
		return list
	case reflect.Map:
		object := make(map[string]any)
		for _, key := range v.MapKeys() {
			object[key.String()] = valueToJS(v.MapIndex(key))
		}
		return object
	case reflect.Struct:
		object := make(map[string]any)
		for i := range v.NumField() {
			name, option, _ := strings.Cut(v.Type().Field(i).Tag.Get("json"), ",")
			if option != "omitzero" || !v.Field(i).IsZero() {
				object[name] = valueToJS(v.Field(i))
			}
		}
		return object
	}
	panic("a jsObject cannot contain the type " + v.Type().String())
}

// An errorResponse is the result of a JavaScript function that failed.
type errorResponse struct {
	Error    string               `json:"error"`
	Cause    report.Cause         `json:"cause"`
	Kind     submission.Kind      `json:"kind,omitempty"`
	Problems []submission.Problem `json:"problems,omitempty"`
	More     int                  `json:"more,omitempty"` // the number of problems omitted from Problems
}

// errorJSON encodes err as a JSON string. If the learner's code was rejected, the JSON includes the list of problems.
func errorJSON(err error) string {
	var be *submission.Error
	out := errorResponse{Error: err.Error(), Cause: report.CauseOf(err)}
	if errors.As(err, &be) {
		out.Kind = be.Kind
		out.Problems = be.Problems
		out.More = be.More
	}
	if out.Kind == submission.Usage {
		// Such advice is about the folder and the flags of the grade command, and a page has neither.
		out.Problems = slices.Clone(out.Problems)
		for i := range out.Problems {
			out.Problems[i].Advice = i18n.Text{}
		}
	}
	return toJSON(out)
}

// toJSON encodes v as a JSON string. It panics if v can't be encoded.
func toJSON(v any) string {
	b, err := json.Marshal(v)
	if err != nil {
		panic(err)
	}
	return string(b)
}

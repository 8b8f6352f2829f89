package instrument

import (
	"bytes"
	"slices"
)

// A Model holds the sections of a WebAssembly module before and after instrumenting. It speeds up instrumenting a
// second module that differs in only some functions: Module copies the unchanged functions and the data from the
// Model. A Model is immutable.
type Model struct {
	original   []section
	code, data []byte // the instrumented sections
}

// fits reports whether the Model's instrumented functions can be reused for the module m. All sections except the code
// must be equal, because they affect how a function is instrumented. A nil Model fits no module.
func (like *Model) fits(m *module) bool {
	return like != nil && slices.EqualFunc(like.original, m.sections, func(a, b section) bool {
		return a.id == b.id && (a.id == secCode || bytes.Equal(a.body, b.body))
	})
}

// A modelFunction is the code of a function before and after it was instrumented.
type modelFunction struct{ original, instrumented []byte }

// functions returns the model's functions in their order. A nil Model has none.
func (like *Model) functions() []modelFunction {
	if like == nil {
		return nil
	}

	// Errors are impossible here: rewriteCode already parsed the original section, and wrote the instrumented section.
	i := slices.IndexFunc(like.original, func(s section) bool { return s.id == secCode })
	before := reader{b: like.original[i].body}
	after := reader{b: like.code}
	list := make([]modelFunction, before.u32())
	after.u32() // skip the number of functions, which is the same
	for f := range list {
		list[f] = modelFunction{before.bytes(before.u32()), after.bytes(after.u32())}
	}
	return list
}

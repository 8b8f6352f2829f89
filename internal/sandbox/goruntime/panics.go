package goruntime

import "strings"

// rawPanics lists how Go starts to print a runtime error whose text it had no time to format, and that text. This
// happens if a deferred call ends the program during the panic, typically by unlocking a mutex that isn't locked.
//
// The table uses prefixes, because package regexp would make the website's simulator a tenth larger.
var rawPanics = []struct {
	prefix   string
	text     string
	isQuoted bool // whether a quoted message follows the prefix, instead of an address
}{
	{prefix: "(runtime.boundsError) 0x", text: "runtime error: index or slice bounds out of range"},
	{prefix: "(runtime.errorAddressString) 0x", text: "runtime error: invalid memory address or nil pointer dereference"},
	{prefix: "(*runtime.TypeAssertionError) 0x", text: "interface conversion failed"},
	{prefix: `runtime.errorString("`, text: "runtime error: ", isQuoted: true},
	{prefix: `runtime.plainError("`, isQuoted: true},
}

// WithPanicText returns a crashed program's error output, with the text of its panic instead of a raw value.
func WithPanicText(output []byte) []byte {
	for _, p := range rawPanics {
		rest, ok := strings.CutPrefix(string(output), "panic: "+p.prefix)
		if !ok {
			continue
		}
		if p.isQuoted {
			rest = strings.Replace(rest, `")`, "", 1)
		} else {
			rest = strings.TrimLeft(rest, "0123456789abcdef")
		}
		return []byte("panic: " + p.text + rest)
	}
	return output
}

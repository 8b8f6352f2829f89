package goruntime

import "testing"

func TestAnUnformattedPanicGetsItsText(t *testing.T) {
	const rest = "\n\tfatal error: sync: unlock of unlocked mutex\n\ngoroutine 11 [running]:"
	for printed, want := range map[string]string{
		`(runtime.boundsError) 0x2e4120`:                       "runtime error: index or slice bounds out of range",
		`(*runtime.TypeAssertionError) 0x2e4120`:               "interface conversion failed",
		`runtime.errorString("integer divide by zero")`:        "runtime error: integer divide by zero",
		`runtime.plainError("assignment to entry in nil map")`: "assignment to entry in nil map",
		`my own text about (runtime.boundsError) 0x2e4120`:     "my own text about (runtime.boundsError) 0x2e4120",
	} {
		if got := string(WithPanicText([]byte("panic: " + printed + rest))); got != "panic: "+want+rest {
			t.Errorf("%s: got %q, want %q", printed, got, want)
		}
	}
}

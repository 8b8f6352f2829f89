package goruntime

// Functions that package instrument finds by name in a compiled program.
const (
	Runqget   = "runtime.runqget"   // takes the next goroutine from the run queue
	Malg      = "runtime.malg"      // allocates a goroutine and its stack
	Sigpanic  = "runtime.sigpanic"  // panics after a nil dereference
	Morestack = "runtime.morestack" // grows a stack; there is also a variant with the suffix _noctxt
)

// Package instrument inserts a call to the grader (a "probe") at the start of these functions.
const (
	Goexit     = "runtime.goexit1"     // ends a goroutine
	PollOneoff = "runtime.poll_oneoff" // waits when no goroutine can run
)

// GodebugDefault is the variable that the linker sets to a program's default GODEBUG settings.
const GodebugDefault = "runtime.godebugDefault"

// Symbols maps each private symbol that the sandbox uses to the start of its declaration in package runtime. A test
// compares the declarations with Go's source, because the linker doesn't check the types of linkname directives.
//
// The kit (labs/kit) is compiled with the student's code and can't import this package, so its linkname directives
// repeat the names.
var Symbols = map[string]string{
	Runqget:        "func runqget(pp *p) (gp *g, inheritTime bool) {",
	Malg:           "func malg(stacksize int32) *g {",
	Sigpanic:       "func sigpanic() {",
	Morestack:      "func morestack()",
	GodebugDefault: "var godebugDefault string",

	Goexit:     "func goexit1() {",
	PollOneoff: "func poll_oneoff(",

	"runtime.procPin":           "func procPin() int {",
	"runtime.procUnpin":         "func procUnpin() {",
	"runtime.runqput":           "func runqput(pp *p, gp *g, next bool) {",
	"runtime.startingStackSize": "var startingStackSize uint32 ",
}

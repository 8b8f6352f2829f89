package goruntime

// Functions that package instrument finds by name in a compiled program.
const (
	Runqget   = "runtime.runqget"   // takes the next goroutine from the run queue
	Malg      = "runtime.malg"      // allocates a goroutine and its stack
	Sigpanic  = "runtime.sigpanic"  // panics after a nil dereference
	Morestack = "runtime.morestack" // grows a stack; there is also a variant with the suffix _noctxt
)

// GodebugDefault is the variable that the linker sets to a program's default GODEBUG settings.
const GodebugDefault = "runtime.godebugDefault"

// Symbols maps each private symbol that the sandbox uses to the start of its declaration in package
// runtime. The linker doesn't compare types, so a test does. The kit is compiled with the student's code
// and can't import this package. It repeats the names in its linkname directives.
var Symbols = map[string]string{
	Runqget:        "func runqget(pp *p) (gp *g, inheritTime bool) {",
	Malg:           "func malg(stacksize int32) *g {",
	Sigpanic:       "func sigpanic() {",
	Morestack:      "func morestack()",
	GodebugDefault: "var godebugDefault string",

	"runtime.runqput":           "func runqput(pp *p, gp *g, next bool) {",
	"runtime.startingStackSize": "var startingStackSize uint32 ",
}

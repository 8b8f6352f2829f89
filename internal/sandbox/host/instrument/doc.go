// Package instrument rewrites a WebAssembly module compiled by Go, so that package host can limit and observe it. The
// module must be linked with the kit (labs/kit), whose hook functions the inserted code calls. The package knows the
// WebAssembly binary format and how Go uses it. It does not know how a module is run or what it computes.
//
// Every module passes through [Module], which inserts code that
//
//   - uses fuel, a deterministic measure of work, in every loop, call chain and bulk copy,
//   - limits the memory and counts its pages,
//   - reports calls of os.Exit,
//   - lets the kit choose which goroutine runs next, and
//   - keeps wazero from compiling comparisons such as a&b > 0 wrongly.
//
// Module also makes programs twice as fast. Forward jumps become direct (jumps.go), and wazero checks the bounds of a
// stack frame once instead of at each access (frame.go). The branch after a nil pointer panic becomes unconditional,
// and goroutines start with larger stacks (code.go).
//
// Before Module, [Probes] or [Accesses] can add probes, which are calls to the host. They serve execution traces and
// race detection. [ReadSymbols] maps code addresses to functions and source lines.
//
// # Fuel
//
// A global, exported as [FuelGlobal], holds the remaining fuel. It decreases by one at the head of each loop, which is
// reached on entry and with every backward jump. Functions that call others but have no loop use one unit on entry.
// memory.copy and memory.fill use one unit per 16 bytes.
//
// When the fuel drops below zero, the program calls the kit's raftlabSpin. To Go's traceback, this looks like an
// ordinary call, so the kit can print a stack trace with the line of the busy loop. Go's runtime cannot be interrupted
// in this way. It may use another [Overdraft] units before it traps.
//
// # Goroutine order
//
// On WebAssembly, unlike on other systems, Go runs goroutines in the order in which they became runnable. So the
// scheduler's function runqget gets a call to the kit, which shuffles the run queue. Patching the runtime's source
// with an overlay would recompile the standard library on every machine, and rewriting go statements would miss
// goroutines that wake up together.
//
// # Go's calling convention
//
// Go keeps its stacks in the module's memory, and global 0 is the stack pointer, SP. A call pushes the return address,
// and the arguments lie above it. A code address, or PC, is (0x1000+function)<<16 + position, where function is an
// index that doesn't count imports.
//
// Every Go function has the WebAssembly type (i32) -> i32. The result is 0 after a normal return. To switch goroutines
// or to grow a stack, all active functions return 1, which unwinds the WebAssembly stack. Go resumes them later by
// calling them again. The parameter, local 0, is the position at which to resume, or 0 for a new call. A jump table at
// the start of the function leads to that position.
package instrument

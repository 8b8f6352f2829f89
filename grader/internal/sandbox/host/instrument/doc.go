// Package instrument modifies modules compiled by Go so that they can be stopped. The
// inserted code
//
//   - uses fuel in every loop, call chain and bulk copy,
//   - limits the memory and counts its pages itself,
//   - reports calls of os.Exit,
//   - lets the kit choose which goroutine runs next,
//   - keeps wazero from compiling comparisons such as a&b > 0 wrongly.
//
// It also makes programs twice as fast: forward jumps no longer go through the head of a loop,
// the engine checks an access to the stack once per function, the panic for a nil pointer always
// leaves the function, and goroutines start with larger stacks.
//
// The package knows the WebAssembly binary format and how Go uses it. It does not know how a
// module is run or what it computes.
//
// # Fuel
//
// A global, exported as [FuelGlobal], holds the remaining fuel. It decreases by one at the head
// of each loop, which is reached on entry and with every jump back. Functions that call others
// but have no loop use one unit on entry. memory.copy and memory.fill use one unit per 16 bytes.
//
// Below zero, the program calls the kit's raftlabSpin. To Go's traceback, this looks like an
// ordinary call, so the kit can print a stack trace with the line of the busy loop. Go's runtime
// cannot be interrupted in this way. It may use another [Overdraft] units before it traps.
//
// # Go's calling convention
//
// Every Go function has the type (i32) -> i32. Global 0 is SP. A call stores the return address
// below SP. The address consists of the function's index plus 0x1000, shifted left by 16, plus
// the number of the block at which to resume. That block number is the callee's parameter.
// Arguments are stored above the return address.
package instrument

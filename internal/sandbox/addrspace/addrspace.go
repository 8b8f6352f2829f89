// Package addrspace exits the process at startup if Linux's limit on address space (ulimit -v) is too low for grading.
// Without this check, the command would crash, or a correct submission would run out of memory.
//
// The check must run before the Starlark interpreter initializes, because Starlark reserves 4 GiB of address space. Go
// initializes a package only after its imports, so this package imports only packages that Starlark also imports.
package addrspace

// requiredBytes is the address space that the process needs: 4 GiB for Starlark, 2 GiB for a submission, and 1 GiB for
// the Go runtime and the WebAssembly runtime wazero.
const requiredBytes = 7 << 30

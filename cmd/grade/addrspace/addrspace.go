// Package addrspace ends the command if the limit on address space (ulimit -v) is too low to grade. Otherwise it
// would crash, or a correct submission would run out of memory.
//
// It imports only packages that Starlark imports, too. So Go initializes it first, before Starlark reserves 4 GiB
// of address space.
package addrspace

// requiredBytes is the address space that a process needs: 4 GiB for Starlark, the 2 GiB that a submission may use, and
// 1 GiB for what Go and wazero reserve.
const requiredBytes = 7 << 30

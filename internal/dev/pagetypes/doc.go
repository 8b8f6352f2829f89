// Package pagetypes generates the website's TypeScript declarations from Go's: the types that cross the border, the
// signatures of the WebAssembly modules' functions, and the constants of the trace format. Its test checks that the
// files are up to date, and `make golden` rewrites them.
//
// It reads the source instead of using reflection, because a test can import neither a command nor a package that
// builds only for WebAssembly.
package pagetypes

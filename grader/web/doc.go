//go:build js && wasm

// Package web is the grader of the website's coding pages. It runs as WebAssembly in a web worker, where it exposes
// package grader to JavaScript. wasm/grader only calls [Main].
//
// # Calling convention
//
// At startup, the program calls the global JavaScript function raftlabReady with an object that contains its API.
// Each function in it is an ordinary Go function, whose TypeScript signature `make golden` writes to
// site/src/base/go.d.ts. An argument is a string, a number, a Uint8Array or a callback if its Go type is one of those,
// and otherwise JSON text. A missing or undefined argument is the zero value. A result is JSON text, unless it is a
// jsObject. The TypeScript types allow null only for a pointer, so a function must return an empty slice instead of a
// nil one. No function throws: it returns the JSON of an errorResponse instead.
//
// # Grading a folder
//
// The website calls the API in this order:
//
//  1. library() loads the type information of Go's standard library.
//  2. check() validates the learner's folder and type-checks it.
//  3. plan() returns the compiler and linker commands that build the folder. The go command can't do the build,
//     because a browser has no processes. Another web worker runs the commands with wasm/toolchain/toolchain.mjs.
//  4. open() loads the compiled module and lists the runs. A run is one test with one seed. Opening the same
//     module again only selects other tests.
//  5. schedule() lists the runs that are still needed, and run() executes one. Up to six web workers do so at once.
//     Between its runs, the first web worker calls cause() to analyze the failure that is on the screen.
//     For a service, compare() then repeats the test on the reference Raft. recording() returns a run for the player.
//  6. result() combines the outcomes of all runs into the verdict.
//     In an exam, exam() then runs the exam's scripts and looks for data races, which may fail a passed verdict.
//     brief() shortens the failure of an exam.
//  7. On a lab page, one more web worker calls review() to list the problems with their causes. That worker has a copy
//     of the verdict, so it changes no result and delays no grading. In the bug clinic, that worker calls repair().
//
// The page for a checkout of MIT's course first calls contents() to list the labs and parts. Instead of review(), it
// calls analyze(), warn() and report(), which produce the grade command's text report.
//
// log() returns the log of a whole run, for that page, the lab pages and the bug clinic.
//
// hunt() searches random scenarios for a failure, and shrinks the scenario that fails. The website passes that
// scenario to open(), which uses it instead of the lab's tests. The failure can then be shown and repeated like the
// failure of a test.
package web

//go:build js && wasm

// Command cluster runs the interactive cluster of the website's lessons and playground. It is compiled to WebAssembly
// and runs in a web worker, where it exposes wasm/internal/session to JavaScript.
//
// At startup, the program calls the global JavaScript function raftlabReady with an object that contains its API.
// site/src/base/go.d.ts declares the types. Virtual times are numbers of nanoseconds.
package main

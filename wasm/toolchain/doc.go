// Command toolchain collects the files that the website needs to compile Go in the browser.
//
//	go run ./wasm/toolchain -o site/public/toolchain
//
// It writes the following files, using the installed Go release. A pack is a concatenation of package archives.
//
//	compile.wasm, link.wasm  Go's compiler and linker, built for WebAssembly
//	export.pack              the standard library's type information, for the compiler and the type checker
//	objects.pack             the object code of common standard packages, for the linker
//	more.pack                the object code of the other allowed packages, downloaded on demand
//	kit.pack                 the compiled packages of labs/kit, which every learner's server links with
//	docs.json                the standard library's doc comments, for the editor
//	licences.txt             the licences and copyright notices of Go and of google/uuid
//	manifest.json            the list of downloads, the position of each archive in its pack, and google/uuid
//
// The compiler and the linker are unmodified, because trimming them would save little and break with each Go release.
//
// The go command can't run in a browser, because it needs processes. Instead, package grader/build plans the compiler
// and linker commands, and toolchain.mjs in this folder runs them on the in-memory file system of wasi.mjs.
// TestPlanMakesTheSameModule checks that the planned commands produce the same bytes as go build. Both builds omit the
// build ID, which only the go command can compute.
package main

// Package vet finds typical mistakes of Raft labs in a student's code, without running it.
//
// [Check] type-checks a submission, runs the checks on it, and returns a list of [Finding] values. The package also
// runs in the browser, so it starts no processes. [Library] loads the types of the standard library without the go
// command.
//
// Each check is an analyzer of golang.org/x/tools/go/analysis, so other tools can run it too. [Analyzers] returns them
// all. Each check has its own package, whose package comment is written for students: grade vet --explain prints it.
// docs/students/vet.md lists the checks.
//
// The checks share three helper packages. Package lock computes the mutexes that are held at each point of a function,
// package rpc finds the RPCs, and package finding reports messages in two languages.
package vet

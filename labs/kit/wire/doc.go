// Package wire defines how a student's server communicates with the host, which is the part of the grader that runs
// the server's WebAssembly module.
//
// The host sends events, such as an incoming RPC. The server responds with effects, such as a save or a reply. A
// [Frame] encodes one event or effect, and the handling of one event is called a step. The package also defines the
// encoding of Raft commands ([AppendCommand]) and the content of snapshots ([Digest]).
//
// Both the host and the kit inside the module import this package, so it depends only on the standard library.
package wire

// Package rename gives other names to the RPC methods, message types and message fields of a Raft
// server, without changing what the server does. Tests use it to show that no verdict rests on names.
// It doesn't know how programs are built or graded.
//
// Every line keeps its number. Comments, struct tags and the server's own variables stay as they are.
package rename

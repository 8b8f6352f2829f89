// Package kvapi defines the interfaces that students implement in the labs kv and lock: a key/value server, its
// client, and a distributed lock.
package kvapi

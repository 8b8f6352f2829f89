// Package sharedlog finds a message that shares memory with the server's state.
//
// A slice of the log is not a copy. It uses the same memory. The message is encoded
// after you unlock, and by then a handler may have written other entries there. So the
// message can contain entries that no leader ever sent. It is also a data race.
//
//	args.Entries = rf.log[next:] // the log's own memory
//
// Copy the entries while you hold the lock:
//
//	args.Entries = append([]LogEntry{}, rf.log[next:]...)
package sharedlog

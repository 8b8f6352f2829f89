// Package rpcfields finds fields that are not sent or saved, because their names
// start with a lower-case letter.
//
// Like encoding/gob, labgob only encodes exported fields. All others arrive as zero,
// without an error. The same happens to state that you save and read after a crash.
//
//	type RequestVoteArgs struct {
//		term int // arrives as 0
//	}
//
// Start the field's name with a capital letter.
package rpcfields

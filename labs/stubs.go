package labs

// Stubs describes the functions that MIT's course leaves for the student to write in one package.
type Stubs struct {
	Package string
	Methods []string
	// Only, if set, is the type whose methods count. The package's tester has methods of the same names.
	Only string
	// HasClerk is set if the course provides a working type Clerk in some year.
	HasClerk bool
}

// StubsOf returns the packages in which the work on a lab begins, or nil if MIT's course doesn't have that lab.
func StubsOf(lab string) []Stubs {
	switch lab {
	case "raft":
		return []Stubs{{Package: "raft", Methods: []string{"GetState", "RequestVote", "AppendEntries"}, Only: "Raft"}}
	case "kvsrv":
		return []Stubs{{Package: "kvsrv", Methods: []string{"Get", "Put"}}}
	case "kvlock":
		return []Stubs{{Package: "lock", Methods: []string{"Acquire", "Release"}}}
	case "kvraft":
		return []Stubs{
			{Package: "kvraft", Methods: []string{"Get", "Put", "Append", "PutAppend", "DoOp"}},
			{Package: "rsm", Methods: []string{"Submit"}, Only: "RSM"},
		}
	case "shardkv":
		controller := []string{"Join", "Leave", "Move", "Query", "InitConfig", "ChangeConfigTo"}
		return []Stubs{
			{Package: "shardmaster", Methods: controller, HasClerk: true},
			{Package: "shardctrler", Methods: controller, HasClerk: true},
			{Package: "shardkv", Methods: []string{"Get", "Put", "PutAppend"}, HasClerk: true},
			{Package: "shardgrp", Methods: []string{"Get", "Put", "DoOp"}},
		}
	}
	return nil
}

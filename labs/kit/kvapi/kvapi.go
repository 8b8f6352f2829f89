package kvapi

import "github.com/raftlab/raftlab/labs/kit/raftapi"

// Err is the result of an operation.
type Err string

// These are the possible results of an operation.
const (
	OK         Err = "OK"
	ErrNoKey   Err = "ErrNoKey"   // the key does not exist
	ErrVersion Err = "ErrVersion" // the key's version or value is not the expected one
)

// Server is a server of the key/value service. Clerks call its exported methods as RPCs, such as
// "KVServer.Get".
type Server interface {
	// Raft returns the Raft instance that this server uses.
	Raft() raftapi.Raft
}

// Clerk is a client of the service. Each of its methods repeats its request until it succeeds,
// but the operation takes effect exactly once.
//
// A key that does not exist has the version 0 and the value "". Each change increases the version
// by 1.
type Clerk interface {
	// Get returns a key's value and version. err is OK, or ErrNoKey if the key does not exist.
	Get(key string) (value string, version uint64, err Err)
	// Put sets the key and returns OK if the key has the given version. Otherwise it returns ErrVersion.
	Put(key, value string, version uint64) Err
	// Append appends to the key's value, regardless of its version. It always returns OK.
	Append(key, value string) Err
	// TestAndSet sets the key and returns OK if its value equals expect. Otherwise it returns ErrVersion.
	TestAndSet(key, expect, value string) Err
}

// Lock is one client's handle for a distributed lock.
type Lock interface {
	// Acquire waits until this client holds the lock. It returns a fencing token, which is higher than the tokens of
	// all previous holders.
	Acquire() (token uint64)
	// Release gives up the lock.
	Release()
}

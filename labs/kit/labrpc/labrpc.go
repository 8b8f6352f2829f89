package labrpc

import "github.com/raftlab/raftlab/labs/kit/labgob"

// Transport sends encoded calls. Package guest implements it.
type Transport interface {
	// Prepare is called before the arguments of a call are encoded.
	Prepare(method string)
	// Call sends an RPC to server `to`, and waits for the reply. ok is false if no reply will arrive.
	Call(to int, method string, args []byte) (reply []byte, ok bool)
	// Misuse stops a server that misused the RPC API, and does not return. The arguments describe the mistake, and are
	// passed to wire.Cause.
	Misuse(code string, values ...string)
}

// ClientEnd sends RPCs to one peer.
type ClientEnd struct {
	to int
	t  Transport
}

// MakeClientEnd returns a ClientEnd that sends RPCs through t to the server with the given number.
func MakeClientEnd(to int, t Transport) *ClientEnd { return &ClientEnd{to, t} }

// Call executes the method svcMeth, such as "Raft.RequestVote", on the peer, and waits for the reply. It returns false
// if the request or the reply was lost, or if the peer is unreachable. Call blocks forever only if the peer's handler
// never returns.
//
// reply must be a pointer. The fields of args and reply must start with capital letters, or labgob won't send them.
// Several calls can run at the same time and may overtake each other.
func (e *ClientEnd) Call(svcMeth string, args interface{}, reply interface{}) bool {
	e.t.Prepare(svcMeth)
	b, err := labgob.Marshal(args)
	if err != nil {
		e.t.Misuse("encode-args", svcMeth, err.Error())
		return false
	}
	b, ok := e.t.Call(e.to, svcMeth, b)
	if !ok {
		return false
	}
	if err := labgob.Unmarshal(b, reply); err != nil {
		e.t.Misuse("decode-reply", svcMeth, err.Error())
		return false
	}
	return true
}

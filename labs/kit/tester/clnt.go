package tester

import "strconv"

// Tgid is the ID of a group of servers. Only the sharded lab has more than one group.
type Tgid int

// GRP0 is the first group.
const GRP0 = Tgid(0)

// IService is a service that a server's constructor returns. A simulated crash may not call its Kill.
type IService interface {
	Kill()
}

// ServerName returns the name by which clerks know server i of a group.
func ServerName(gid Tgid, i int) string {
	return "server-" + strconv.Itoa(int(gid)) + "-" + strconv.Itoa(i)
}

// Clnt lets a clerk (a client of the service) send RPCs to servers by name.
type Clnt struct {
	names []string
	call  func(server int, method string, args interface{}, reply interface{}) bool
}

// OpenClnt returns a Clnt for the servers with these names. The Clnt passes each RPC to the function `call`, and
// identifies the server by its index in names. Package guest calls OpenClnt.
func OpenClnt(
	names []string, call func(server int, method string, args interface{}, reply interface{}) bool,
) *Clnt {
	return &Clnt{names, call}
}

// Call executes a method, such as "KVServer.Get", on a server, like labrpc.ClientEnd.Call.
func (c *Clnt) Call(server, method string, args interface{}, reply interface{}) bool {
	for i, n := range c.names {
		if n == server {
			return c.call(i, method, args, reply)
		}
	}
	panic("tester: there is no server named " + strconv.Quote(server) + ": call one of those that MakeClerk was given")
}

// TesterClnt exists only so that students' code compiles. Since 2026, MIT's tester runs servers as processes, which use
// this type to communicate with the tests.
type TesterClnt struct{}

// MaxRaftState exists only so that students' code compiles. With MIT's tester, server processes read it. Here, servers
// get maxraftstate as an argument.
var MaxRaftState = -1

// UseRaftStateMachine exists only so that students' code compiles. In MIT's tester, it selects the Raft that rsm uses.
var UseRaftStateMachine bool

package tester

import "strconv"

// Tgid is the number of a group of servers. This lab has only one group.
type Tgid int

// GRP0 is the first group.
const GRP0 = Tgid(0)

// IService is what a server returns. A crash ends the whole program, without a call of Kill.
type IService interface {
	Kill()
}

// ServerName returns the name by which clerks know server i of a group.
func ServerName(gid Tgid, i int) string {
	return "server-" + strconv.Itoa(int(gid)) + "-" + strconv.Itoa(i)
}

// Clnt calls servers by their names. Clerks use it.
type Clnt struct {
	names []string
	call  func(server int, method string, args interface{}, reply interface{}) bool
}

// OpenClnt returns a Clnt for the servers with these names. call gets their numbers. Package
// guest calls OpenClnt.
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

// TesterClnt is not used here. Since 2026, the course runs servers as processes, which use it to
// communicate with the tests.
type TesterClnt struct{}

// MaxRaftState is not used here, because servers get maxraftstate as an argument. The course's
// servers that are processes use it.
var MaxRaftState = -1

// UseRaftStateMachine is not used here. In the course, it replaces the Raft of package rsm.
var UseRaftStateMachine bool

package toys

// This file contains clientNode, which handles retries and timers for all kinds of simulated clients, and kvClient,
// the client of a Raft cluster. An operation is a task such as "put x 1". To complete it, a client may send several
// requests to servers.

import (
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/internal/sim"
)

// Methods of the messages between clients and Raft servers. A request and its reply are separate one-way messages.
// Their bodies are text that starts with the request's number: "7 put x 1" gets the reply "7 = ok".
const (
	methodPut   = "Put"
	methodGet   = "Get"
	methodReply = "Reply"
)

// message returns the effect that sends a one-way message to the given node.
func message(to int, method, body string) sim.Effect {
	return sim.Effect{Kind: sim.Send, To: to, Msg: sim.Message{Kind: sim.MsgOneWay, Method: method, Body: []byte(body)}}
}

// firstServer returns the number in the first server's name: 0 for S0, or 1 for S1.
func (s *Settings) firstServer() int {
	if s.FromZero {
		return 0
	}
	return 1
}

func (s *Settings) serverName(node int) string { return "S" + strconv.Itoa(node+s.firstServer()) }

func clientName(node, servers int) string { return "C" + strconv.Itoa(node-servers+1) }

// nodeOf returns the node ID for a server name such as "S2", or -1 if the name is malformed.
func (s *Settings) nodeOf(name string) int {
	n, err := strconv.Atoi(strings.TrimPrefix(name, "S"))
	if err != nil || n < s.firstServer() || !strings.HasPrefix(name, "S") {
		return -1
	}
	return n - s.firstServer()
}

// A clientProtocol is the part of a client that depends on the kind of cluster. It sends one request at a time with
// clientNode.call, and ends the operation with clientNode.finish.
type clientProtocol interface {
	// begin starts an operation, such as "put" with the argument "x 1". The parameter hint is the server to contact
	// first, or -1.
	begin(c *clientNode, op, arg string, hint int)
	// onReply handles the reply to the current request. It gets the reply's body without the request number.
	onReply(c *clientNode, words string)
	// onAlarm is called at the time that the protocol stored in c.alarmAt.
	onAlarm(c *clientNode)
}

// A clientNode is a simulated client. It runs one operation at a time, resends unanswered requests, and provides a
// timer (the alarm) to its protocol.
type clientNode struct {
	node, servers int // the client's node ID, and the number of servers
	settings      *Settings
	protocol      clientProtocol
	now           sim.Time     // the time of the current Step
	fx            []sim.Effect // the effects of the current Step

	operationID uint64 // the simulator's ID for the operation in progress, or 0
	serial      int    // the serial number of the latest operation, counting from 1

	// The current request, which is resent every interval until its reply arrives.
	awaitingReply bool
	to            int
	method        string
	words         string // the body, without the request number
	requestNumber int
	resendAt      sim.Time
	interval      sim.Time

	alarmAt sim.Time // when to call protocol.onAlarm, or sim.Never
}

func newClientNode(node, servers int, set *Settings, p clientProtocol) *clientNode {
	return &clientNode{node: node, servers: servers, settings: set, protocol: p, resendAt: sim.Never, alarmAt: sim.Never}
}

const resendInterval = 200 * sim.Millisecond

func (c *clientNode) Close() {}

func (c *clientNode) Step(now sim.Time, ev *sim.Event, fx []sim.Effect) ([]sim.Effect, sim.Time) {
	c.now = now
	c.fx = fx

	switch ev.Kind {
	case sim.RequestOp:
		if c.operationID != 0 { // another operation is still in progress
			c.fx = append(c.fx, sim.Effect{Kind: sim.Respond, ID: ev.Req.ID, Data: []byte("busy")})
			break
		}
		c.operationID = ev.Req.ID
		c.serial++
		// Req.Index selects the server to contact first: 0 means no preference, and n means node n-1.
		c.protocol.begin(c, ev.Req.Op, string(ev.Req.Data), int(ev.Req.Index)-1)
	case sim.Receive:
		number, words, _ := strings.Cut(string(ev.Msg.Body), " ")
		if c.awaitingReply && number == strconv.Itoa(c.requestNumber) {
			c.awaitingReply = false
			c.resendAt = sim.Never
			c.protocol.onReply(c, words)
		}
	case sim.Tick:
		if now >= c.alarmAt {
			c.alarmAt = sim.Never
			c.protocol.onAlarm(c)
		}
		if c.awaitingReply && now >= c.resendAt {
			c.send()
		}
	}
	return c.fx, min(c.resendAt, c.alarmAt)
}

// call sends a request to a server, and resends it every interval until the reply arrives. With an interval of
// sim.Never, the request is sent only once.
func (c *clientNode) call(to int, method, words string, interval sim.Time) {
	c.requestNumber++
	c.awaitingReply = true
	c.to = to
	c.method = method
	c.words = words
	c.interval = interval
	c.send()
}

// callWithSerial is like the method call, but uses the operation's serial number as the request number. All attempts
// at one operation then have the same number, so servers can detect duplicates.
func (c *clientNode) callWithSerial(to int, method, words string, interval sim.Time) {
	c.requestNumber = c.serial - 1 // c.call increments it
	c.call(to, method, words, interval)
}

func (c *clientNode) send() {
	c.fx = append(c.fx, message(c.to, c.method, strconv.Itoa(c.requestNumber)+" "+c.words))
	c.resendAt = sim.Never
	if c.interval != sim.Never {
		c.resendAt = c.now + c.interval
	}
}

// cancelCall abandons the current request. It is not resent, and a late reply is ignored.
func (c *clientNode) cancelCall() {
	c.awaitingReply = false
	c.resendAt = sim.Never
}

// finish ends the operation and returns its result to the simulator.
func (c *clientNode) finish(result string) {
	c.cancelCall()
	c.alarmAt = sim.Never
	c.fx = append(c.fx, sim.Effect{Kind: sim.Respond, ID: c.operationID, Flag: true, Data: []byte(result)})
	c.operationID = 0
}

// kvClient is the clientProtocol for a Raft cluster. It searches for the leader and sends it the operation.
type kvClient struct {
	leader int    // the node ID of the presumed leader
	op     string // the current operation, such as "put x 1"
	method string
	token  string // the fencing token of the last lease, sent with "write" if Settings.Fencing is set
}

func (k *kvClient) begin(c *clientNode, op, arg string, hint int) {
	if hint >= 0 {
		k.leader = hint
	}
	if op == "write" && c.settings.Fencing {
		arg += " " + k.token
	}
	k.op = strings.TrimRight(op+" "+arg, " ")
	k.method = methodPut
	if op == "get" {
		k.method = methodGet
	}
	k.callLeader(c)
}

func (k *kvClient) callLeader(c *clientNode) {
	c.callWithSerial(k.leader, k.method, k.op, sim.Never)
	c.alarmAt = c.now + 500*sim.Millisecond
}

func (k *kvClient) onReply(c *clientNode, words string) {
	verb, rest, _ := strings.Cut(words, " ")
	switch verb {
	case "=": // the operation's result follows
		if token, ok := strings.CutPrefix(rest, resultGranted+" "); ok {
			k.token = token
		}
		c.finish(rest)
	case "ask": // the leader's name follows
		k.leader = max(c.settings.nodeOf(rest), 0)
		k.callLeader(c)
	case "nobody": // the server knows no leader, so try the next server soon
		k.leader = (k.leader + 1) % c.servers
		c.alarmAt = c.now + 50*sim.Millisecond
	default: // the leader is busy, so try it again soon
		c.alarmAt = c.now + 50*sim.Millisecond
	}
}

func (k *kvClient) onAlarm(c *clientNode) {
	if c.awaitingReply { // the server didn't reply within 500 ms
		k.leader = (k.leader + 1) % c.servers
	}
	k.callLeader(c)
}

package toys

import (
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader/sim"
)

// Messages between clients and servers are one-way, with text in them: a serial
// number of the sender, which the answer repeats, and words.
const (
	methodPut   = "Put"
	methodGet   = "Get"
	methodReply = "Reply"
)

func message(to int, method, body string) sim.Effect {
	return sim.Effect{Kind: sim.Send, To: to, Msg: sim.Message{Kind: sim.MsgOneWay, Method: method, Body: []byte(body)}}
}

// firstServer returns the number in the name of node 0.
func (s *Settings) firstServer() int {
	if s.FromZero {
		return 0
	}
	return 1
}

func (s *Settings) serverName(node int) string { return "S" + strconv.Itoa(node+s.firstServer()) }

func clientName(node, servers int) string { return "C" + strconv.Itoa(node-servers+1) }

// nodeOf returns the server with this name, or -1.
func (s *Settings) nodeOf(name string) int {
	n, err := strconv.Atoi(strings.TrimPrefix(name, "S"))
	if err != nil || n < s.firstServer() || !strings.HasPrefix(name, "S") {
		return -1
	}
	return n - s.firstServer()
}

// clientProtocol is what a client does with an operation: it asks servers, one
// question at a time, by the methods of its caller.
type clientProtocol interface {
	// begin starts the operation op with its argument; hint is the server to
	// ask first, or -1.
	begin(c *clientNode, op, arg string, hint int)
	// onReply takes the answer to the last question.
	onReply(c *clientNode, words string)
	// onAlarm is called when the caller's alarm goes off.
	onAlarm(c *clientNode)
}

// clientNode is a client: one operation at a time, questions repeated until they
// are answered, and an alarm.
type clientNode struct {
	node, servers int
	settings      *Settings
	protocol      clientProtocol
	now           sim.Time
	fx            []sim.Effect

	operationID uint64 // the operation under way, 0 if none
	serial      int    // of the last operation
	// The question under way: sent again every interval until answered.
	awaitingReply bool
	to            int
	method        string
	words         string
	requestNumber int
	resendAt      sim.Time
	interval      sim.Time
	alarmAt       sim.Time // alarm, or Never
}

func newClientNode(node, servers int, set *Settings, p clientProtocol) *clientNode {
	return &clientNode{node: node, servers: servers, settings: set, protocol: p, resendAt: sim.Never, alarmAt: sim.Never}
}

const resendInterval = 200 * sim.Millisecond

func (c *clientNode) Close() {}

func (c *clientNode) Step(now sim.Time, ev *sim.Event, fx []sim.Effect) ([]sim.Effect, sim.Time) {
	c.now, c.fx = now, fx
	switch ev.Kind {
	case sim.RequestOp:
		if c.operationID != 0 { // one operation at a time
			c.fx = append(c.fx, sim.Effect{Kind: sim.Respond, ID: ev.Req.ID, Data: []byte("busy")})
			break
		}
		c.operationID = ev.Req.ID
		c.serial++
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

// call asks a server and repeats the question every interval; Never: not at all.
func (c *clientNode) call(to int, method, words string, interval sim.Time) {
	c.requestNumber++
	c.awaitingReply = true
	c.to = to
	c.method = method
	c.words = words
	c.interval = interval
	c.send()
}

// callWithSerial is ask with the operation's serial as the question's number, so that a
// server knows the operation again when it is asked a second time.
func (c *clientNode) callWithSerial(to int, method, words string, interval sim.Time) {
	c.requestNumber = c.serial - 1
	c.call(to, method, words, interval)
}

func (c *clientNode) send() {
	c.fx = append(c.fx, message(c.to, c.method, strconv.Itoa(c.requestNumber)+" "+c.words))
	c.resendAt = sim.Never
	if c.interval != sim.Never {
		c.resendAt = c.now + c.interval
	}
}

func (c *clientNode) cancelCall() { c.awaitingReply, c.resendAt = false, sim.Never }

func (c *clientNode) finish(result string) {
	c.cancelCall()
	c.alarmAt = sim.Never
	c.fx = append(c.fx, sim.Effect{Kind: sim.Respond, ID: c.operationID, Flag: true, Data: []byte(result)})
	c.operationID = 0
}

// kvClient has its operations done by whatever server leads.
type kvClient struct {
	leader int
	op     string
	method string
	token  string // of the last lease, which a write carries if Fencing is on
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
	case "=":
		if token, ok := strings.CutPrefix(rest, resultGranted+" "); ok {
			k.token = token
		}
		c.finish(rest)
	case "ask":
		k.leader = max(c.settings.nodeOf(rest), 0)
		k.callLeader(c)
	case "nobody":
		k.leader = (k.leader + 1) % c.servers
		c.alarmAt = c.now + 50*sim.Millisecond
	default: // busy: the same server again
		c.alarmAt = c.now + 50*sim.Millisecond
	}
}

func (k *kvClient) onAlarm(c *clientNode) {
	if c.awaitingReply { // 500 ms of silence
		k.leader = (k.leader + 1) % c.servers
	}
	k.callLeader(c)
}

package toys

import (
	"github.com/raftlab/raftlab/grader/sim"
)

// deciderClient asks for a job, a chunk or a request to be done, in the way of
// the service's variant.
type deciderClient struct {
	op, arg   string
	locations map[string]chunkLocation // chunks whose worker it remembers
	target    int
	reading   bool
	primary   int // vmft: the twin it believes to serve
}

type chunkLocation struct {
	worker    int
	expiresAt sim.Time
}

const (
	locationLifetime = 2 * sim.Second
	failoverTimeout  = 300 * sim.Millisecond
)

func (d *deciderClient) begin(c *clientNode, op, arg string, _ int) {
	d.op = op
	d.arg = arg
	d.reading = false
	switch op {
	case "job":
		c.callWithSerial(0, methodJob, arg, resendInterval)
	case "read":
		if p, ok := d.locations[arg]; ok && c.now < p.expiresAt {
			d.read(c, p.worker)
			return
		}
		c.call(0, methodWhere, arg, resendInterval)
	case "request":
		if d.primary == 0 {
			d.primary = 1
		}
		d.request(c)
	default:
		c.finish("unknown operation")
	}
}

func (d *deciderClient) read(c *clientNode, worker int) {
	d.reading = true
	d.target = worker
	c.call(worker, methodRead, d.arg, resendInterval)
	c.alarmAt = c.now + failoverTimeout
}

func (d *deciderClient) request(c *clientNode) {
	c.callWithSerial(d.primary, methodRequest, d.arg, resendInterval)
	c.alarmAt = c.now + failoverTimeout
}

func (d *deciderClient) onReply(c *clientNode, words string) {
	if d.op == "read" && !d.reading {
		if d.locations == nil {
			d.locations = map[string]chunkLocation{}
		}
		worker := max(c.settings.nodeOf(words), 1)
		d.locations[d.arg] = chunkLocation{worker, c.now + locationLifetime}
		d.read(c, worker)
		return
	}
	c.finish(words)
}

// onAlarm goes on to the next server after a silence.
func (d *deciderClient) onAlarm(c *clientNode) {
	switch d.op {
	case "read":
		d.read(c, 1+d.target%max(1, c.servers-1))
	case "request":
		d.primary = 3 - d.primary
		d.request(c)
	}
}

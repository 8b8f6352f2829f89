package toys

import (
	"github.com/raftlab/raftlab/internal/sim"
)

// deciderClient is the clientProtocol for the systems with a single coordinator, the "decider" at node 0. It has one
// operation for each system:
//
//   - "job" submits a MapReduce job to the decider.
//   - "read" asks the decider for the location of a GFS chunk, and then reads the chunk from that worker.
//   - "request" sends a request to the primary of VMware FT.
type deciderClient struct {
	op, arg   string
	locations map[string]chunkLocation // GFS: the cached locations, by chunk name
	target    int                      // GFS: the worker that the client is reading from
	reading   bool                     // GFS: whether the client waits for a worker, not for the decider
	primary   int                      // VMware FT: the presumed primary, 1 or 2; 0 before the first request
}

type chunkLocation struct {
	worker    int
	expiresAt sim.Time
}

const (
	locationLifetime = 2 * sim.Second        // how long a chunk's location stays cached
	failoverTimeout  = 300 * sim.Millisecond // how long to wait for a reply before trying another server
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
		// The decider replied with the name of the chunk's worker.
		if d.locations == nil {
			d.locations = map[string]chunkLocation{}
		}
		worker := max(c.settings.nodeOf(words), 1)
		d.locations[d.arg] = chunkLocation{worker: worker, expiresAt: c.now + locationLifetime}
		d.read(c, worker)
		return
	}
	c.finish(words)
}

// onAlarm tries the next server, because the current one didn't reply within failoverTimeout.
func (d *deciderClient) onAlarm(c *clientNode) {
	switch d.op {
	case "read":
		d.read(c, 1+d.target%max(1, c.servers-1))
	case "request":
		d.primary = 3 - d.primary // switch between nodes 1 and 2
		d.request(c)
	}
}

package toys

// This file implements the servers of KindDecider: small models of systems in which a single coordinator, the
// "decider", makes all critical decisions. The decider is node 0 (S0). Lessons crash it to demonstrate a single point
// of failure.

import (
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/internal/sim"
)

// Values of Settings.Variant, which selects the system to model.
const (
	VariantMapReduce = "mapreduce" // S0 assigns tasks to the workers
	VariantGFS       = "gfs"       // S0 knows where the chunks are
	VariantVMFT      = "vmft"      // S0 decides whether the primary or the backup continues alone
)

const (
	methodJob       = "Job"
	methodTask      = "Task"
	methodTaskDone  = "TaskDone"
	methodWhere     = "Where"
	methodRead      = "Read"
	methodRequest   = "Request"
	methodLog       = "Log"    // the primary forwards a client's request to the backup
	methodLogged    = "Logged" // the backup acknowledges methodLog
	methodHeartbeat = "Heartbeat"
)

func newDeciderServer(node, servers int, set *Settings) sim.Server {
	switch {
	case set.Variant == VariantVMFT && node > 0:
		return &vmftServer{settings: set, node: node}
	case node == 0:
		return &decider{settings: set, servers: servers}
	default:
		return &worker{}
	}
}

// decider is the coordinator. One type acts as the MapReduce master, the GFS master and the test-and-set server of
// VMware FT, because they differ only in the requests that they receive. It saves its decisions to disk.
type decider struct {
	settings   *Settings
	servers    int
	jobs       []job
	lastWorker int    // the worker that got the last task; tasks are assigned round-robin
	winner     string // the name of the server that won the test-and-set, or "" if none has yet
}

// A job is a MapReduce job that a client submitted. It consists of a single task.
type job struct {
	id         string // the client's name and serial number, such as "C1.7"
	client     string
	serial     string
	done       bool
	worker     int
	assignAt   sim.Time // when to assign the job to the next worker, unless it is done
	clientNode int
}

const (
	// taskTimeout is how long the decider waits for a worker before it reassigns the task.
	taskTimeout = 300 * sim.Millisecond
	// maxJobs is the number of recent jobs that the decider remembers. It keeps finished jobs too, because their
	// clients may resend the request.
	maxJobs = 32
)

func (d *decider) Close() {}

func (d *decider) Step(now sim.Time, ev *sim.Event, fx []sim.Effect) ([]sim.Effect, sim.Time) {
	switch ev.Kind {
	case sim.Boot:
		d.restore(now, string(ev.Boot.Disk.State))
		fx = append(fx, sim.Effect{Kind: sim.Note, Text: "decider", Data: []byte(d.winner)})
	case sim.Receive:
		serial, words, _ := strings.Cut(string(ev.Msg.Body), " ")
		switch ev.Msg.Method {
		case methodJob:
			fx = d.acceptJob(now, ev.From, serial, fx)
		case methodTaskDone:
			fx = d.completeJob(words, fx)
		case methodWhere:
			fx = append(fx, message(ev.From, methodReply, serial+" "+d.settings.serverName(d.chunkServer(words))))
		case methodTestAndSet:
			if d.winner == "" {
				d.winner = words
				fx = d.save(fx)
				fx = append(fx, sim.Effect{Kind: sim.Note, Text: "decider", Data: []byte(d.winner)})
			}
			answer := "no"
			if d.winner == words {
				answer = "yes"
			}
			fx = append(fx, message(ev.From, methodReply, serial+" "+answer))
		}
	}

	fx = d.assignJobs(now, fx)
	next := sim.Never
	for i := range d.jobs {
		if !d.jobs[i].done {
			next = min(next, d.jobs[i].assignAt)
		}
	}
	return fx, next
}

// chunkServer returns the worker from which clients should read a chunk. Every worker stores every chunk, so a hash of
// the chunk's name decides.
func (d *decider) chunkServer(chunk string) int {
	sum := 0
	for _, b := range []byte(chunk) {
		sum += int(b)
	}
	return 1 + sum%max(1, d.servers-1)
}

// acceptJob adds and saves a client's job. A duplicate request adds nothing, but gets the reply again if the job is
// done.
func (d *decider) acceptJob(now sim.Time, from int, serial string, fx []sim.Effect) []sim.Effect {
	client := clientName(from, d.servers)
	id := client + "." + serial
	for _, j := range d.jobs {
		if j.id != id {
			continue
		}
		if j.done {
			fx = append(fx, message(from, methodReply, serial+" done"))
		}
		return fx
	}

	if len(d.jobs) >= maxJobs {
		d.jobs = d.jobs[1:]
	}
	d.jobs = append(d.jobs, job{id: id, client: client, serial: serial, clientNode: from, assignAt: now})
	return d.save(fx)
}

// assignJobs sends each new or timed-out job to the next worker.
func (d *decider) assignJobs(now sim.Time, fx []sim.Effect) []sim.Effect {
	if d.servers < 2 {
		return fx
	}
	for i := range d.jobs {
		j := &d.jobs[i]
		if j.done || now < j.assignAt {
			continue
		}
		d.lastWorker = d.lastWorker%(d.servers-1) + 1
		j.worker = d.lastWorker
		j.assignAt = now + taskTimeout
		// Every message starts with a request number. Tasks are identified by their job, so the number is always 0.
		fx = append(fx, message(j.worker, methodTask, "0 "+j.id))
	}
	return fx
}

// completeJob marks a job as done and replies to its client.
func (d *decider) completeJob(id string, fx []sim.Effect) []sim.Effect {
	for i := range d.jobs {
		if j := &d.jobs[i]; j.id == id && !j.done {
			j.done = true
			fx = d.save(fx)
			fx = append(fx, message(j.clientNode, methodReply, j.serial+" done"))
		}
	}
	return fx
}

// save writes the state to disk. The first line is the winner of the test-and-set. Each further line is a job, such as
// "C1 7" or "C1 7 done".
func (d *decider) save(fx []sim.Effect) []sim.Effect {
	var b strings.Builder
	b.WriteString(d.winner)
	for _, j := range d.jobs {
		b.WriteString("\n" + j.client + " " + j.serial)
		if j.done {
			b.WriteString(" done")
		}
	}
	return append(fx, sim.Effect{Kind: sim.Save, Data: []byte(b.String())})
}

// restore loads the state that d.save wrote. Unfinished jobs become due for assignment immediately.
func (d *decider) restore(now sim.Time, state string) {
	lines := strings.Split(state, "\n")
	d.winner = lines[0]
	for _, line := range lines[1:] {
		w := strings.Fields(line)
		if len(w) < 2 {
			continue
		}
		// Clients are numbered from C1, and their node IDs follow those of the servers.
		number, _ := strconv.Atoi(strings.TrimPrefix(w[0], "C"))
		d.jobs = append(d.jobs, job{id: w[0] + "." + w[1], client: w[0], serial: w[1], done: len(w) == 3,
			clientNode: d.servers + number - 1, assignAt: now})
	}
}

// A worker is a MapReduce worker and a GFS chunk server. It runs one task at a time, and stores every chunk.
type worker struct {
	tasks  []string // the queue of job IDs; the first one is running
	doneAt sim.Time // when the running task finishes
}

const taskTime = 100 * sim.Millisecond

func (w *worker) Close() {}

func (w *worker) Step(now sim.Time, ev *sim.Event, fx []sim.Effect) ([]sim.Effect, sim.Time) {
	switch ev.Kind {
	case sim.Boot:
		fx = append(fx, sim.Effect{Kind: sim.Note, Text: "worker"})
	case sim.Receive:
		serial, words, _ := strings.Cut(string(ev.Msg.Body), " ")
		switch ev.Msg.Method {
		case methodTask:
			if len(w.tasks) == 0 {
				w.doneAt = now + taskTime
			}
			w.tasks = append(w.tasks, words)
		case methodRead:
			fx = append(fx, message(ev.From, methodReply, serial+" data"))
		}
	case sim.Tick:
		if len(w.tasks) > 0 && now >= w.doneAt {
			fx = append(fx, message(0, methodTaskDone, "0 "+w.tasks[0]))
			w.tasks = w.tasks[1:]
			w.doneAt = now + taskTime
		}
	}

	if len(w.tasks) == 0 {
		return fx, sim.Never
	}
	return fx, w.doneAt
}

package raft_test

// This file builds a small key/value service on the Raft core, and checks that the service stays linearizable under
// random faults. The servers run in the simulator (package sim). In its methods Cut and Heal, -1 stands for all
// servers. In the response to a Request, Flag is set on success.

import (
	"encoding/json"
	"fmt"
	"math"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/reference"
	"github.com/raftlab/raftlab/raft"
)

// kvOp is a client's operation: it reads a key or appends to its value.
type kvOp struct {
	Client, Number int // Number counts the client's operations; a retry keeps its number
	Key            string
	Append         string // empty for a read

	called sim.Time
	done   bool
}

// The type started describes one attempt at an operation, with the term in which a leader accepted the attempt.
type started struct {
	op   *kvOp
	term uint64
}

// store is the replicated state on one server.
type store struct {
	Values map[string]string
	Last   map[int]int // client -> number of its last applied operation
	at     uint64      // the index of the last applied entry
}

type command struct {
	client, number int
	key, value     string
}

func (s *store) apply(c command) {
	if s.Last[c.client] >= c.number {
		return // a retry of an operation that was already applied
	}
	s.Last[c.client] = c.number
	s.Values[c.key] += c.value
}

// kvTest is a replicated map with its clients and their history.
type kvTest struct {
	*sim.Cluster
	r       *sim.RNG
	stores  []*store
	waiting []map[uint64]started // the attempts that wait to be applied, by server and log index
	open    map[int]*kvOp        // each client's unfinished operation
	history []porcupine.Operation
}

func newStore(snapshot []byte) *store {
	s := &store{Values: map[string]string{}, Last: map[int]int{}}
	if len(snapshot) > 0 {
		if err := json.Unmarshal(snapshot, s); err != nil {
			panic(err)
		}
	}
	return s
}

// Watch updates a server's store when the server starts, or applies a command or a snapshot. The simulator calls it
// for every event.
func (k *kvTest) Watch(r *sim.Record) {
	if r.Node < 0 {
		return
	}
	switch r.Kind {
	case sim.RecBoot:
		k.stores[r.Node], k.waiting[r.Node] = newStore(k.Disk(r.Node).Snapshot), map[uint64]started{}
	case sim.RecApplySnapshot:
		k.stores[r.Node] = newStore(r.Data)
		k.stores[r.Node].at = r.Index
	case sim.RecApply:
		var op kvOp
		if err := json.Unmarshal(r.Data, &op); err != nil {
			panic(err)
		}
		k.stores[r.Node].apply(command{op.Client, op.Number, op.Key, op.Append})
		k.stores[r.Node].at = r.Index
		k.answer(r.Node, r.Index, r.Term)
	}
}

// answer is called when server n applies the entry with this index and term. It completes the operation that waits for
// the index, but only if the operation was accepted in the same term. A different term means that another leader's
// command took the index.
func (k *kvTest) answer(n int, index, term uint64) {
	w, ok := k.waiting[n][index]
	if !ok {
		return
	}
	delete(k.waiting[n], index)
	if w.term == term {
		k.finish(w.op, k.stores[n].Values[w.op.Key])
	}
}

// finish adds a completed operation to the history, and schedules the client's next operation.
func (k *kvTest) finish(op *kvOp, value string) {
	if op.done {
		return
	}
	op.done = true
	k.history = append(k.history, porcupine.Operation{ClientId: op.Client, Input: *op, Output: value,
		Call: int64(op.called), Return: int64(k.Now())})
	delete(k.open, op.Client)
	k.At(k.Now()+k.r.Between(1, 30*sim.Millisecond), func() { k.begin(op.Client, op.Number+1) })
}

func (k *kvTest) begin(client, number int) {
	op := &kvOp{Client: client, Number: number, Key: string(rune('a' + k.r.N(3))), called: k.Now()}
	if k.r.Chance(0.6) {
		op.Append = fmt.Sprintf("%d.%d ", client, number)
	}
	k.open[client] = op
	k.try(op)
}

// try sends the operation to a random server, and schedules a retry in case there is no answer.
func (k *kvTest) try(op *kvOp) {
	if op.done {
		return
	}
	n := int(k.r.N(int64(k.Servers())))
	for m := range k.Servers() { // prefer a leader
		if k.Up(m) && k.Status(m).Role == sim.Leader && k.r.Chance(0.7) {
			n = m
		}
	}
	k.At(k.Now()+k.r.Between(20*sim.Millisecond, 300*sim.Millisecond), func() { k.try(op) })

	// Most reads use ReadIndex. The remaining reads go through the log, like appends.
	if op.Append == "" && k.r.Chance(0.7) {
		k.Request(n, "read", 0, nil, func(e *sim.Effect) {
			if e.Flag {
				k.finish(op, k.stores[n].Values[op.Key])
			}
		})
		return
	}

	data, err := json.Marshal(op)
	if err != nil {
		panic(err)
	}
	k.Request(n, "start", 0, data, func(e *sim.Effect) {
		if e.Flag {
			k.waiting[n][e.Index] = started{op, e.Term}
		}
	})
}

// injectFault causes or repairs a random fault, then schedules the next one.
func (k *kvTest) injectFault() {
	n := int(k.r.N(int64(k.Servers())))
	switch k.r.N(8) {
	case 0:
		k.Crash(n)
	case 1, 2:
		k.BootAll()
	case 3:
		k.Cut(n, -1)
	case 4:
		k.Partition([]int{n, (n + 1) % 5}, []int{(n + 2) % 5, (n + 3) % 5, (n + 4) % 5})
	case 5, 6:
		k.Heal(-1, -1)
	case 7:
		if s := k.stores[n]; k.Up(n) && s.at > 0 {
			data, err := json.Marshal(s)
			if err != nil {
				panic(err)
			}
			k.Request(n, "snapshot", s.at, data, nil)
		}
	}
	k.At(k.Now()+k.r.Between(0, 500*sim.Millisecond), k.injectFault)
}

// kvModel is the specification: a map without replication, checked key by key.
var kvModel = porcupine.Model{
	Partition: func(history []porcupine.Operation) (parts [][]porcupine.Operation) {
		keys := map[string]int{}
		for _, o := range history {
			key := o.Input.(kvOp).Key
			if _, ok := keys[key]; !ok {
				keys[key] = len(parts)
				parts = append(parts, nil)
			}
			parts[keys[key]] = append(parts[keys[key]], o)
		}
		return parts
	},
	Init: func() any { return "" },
	Step: func(state, input, output any) (bool, any) {
		value, op := state.(string)+input.(kvOp).Append, input.(kvOp)
		return output == nil || op.Append != "" || output.(string) == value, value
	},
}

// TestLinearizable checks that the replicated map behaves like a map on a single machine, while clients retry and
// servers fail (section 8 of the paper).
func TestLinearizable(t *testing.T) {
	for seed := range uint64(12) {
		k := &kvTest{r: sim.NewRNG(seed, 77), stores: make([]*store, 5), waiting: make([]map[uint64]started, 5),
			open: map[int]*kvOp{}}
		cfg := raft.Config{MaxInflight: 8, LeaseReads: seed%2 == 0, MaxChunkBytes: 100,
			HeartbeatInterval: 30 * time.Millisecond}
		v := newInvariants(5)
		k.Cluster = sim.New(sim.Config{
			Servers: 5, Seed: seed,
			Link: sim.Link{Min: sim.Millisecond, Max: 8 * sim.Millisecond, Loss: 0.05, Dup: 0.1},
			New:  reference.New(reference.Options{Config: cfg, OneWay: true}),
		}, v, k)

		k.BootAll()
		for client := range 5 {
			k.At(sim.Second, func() { k.begin(client, 1) })
		}
		k.At(2*sim.Second, k.injectFault)
		k.RunUntil(25 * sim.Second)
		k.Close()

		if v.violation != "" {
			t.Errorf("seed %d: %s", seed, v.violation)
		}
		if len(k.history) < 200 {
			t.Errorf("seed %d: only %d operations finished", seed, len(k.history))
		}

		for client := range 5 {
			if op := k.open[client]; op != nil && op.Append != "" { // an unfinished append may still take effect
				k.history = append(k.history, porcupine.Operation{
					ClientId: client, Input: *op, Call: int64(op.called), Return: math.MaxInt64,
				})
			}
		}
		if !porcupine.CheckOperations(kvModel, k.history) {
			t.Errorf("seed %d: the history of %d operations is not linearizable", seed, len(k.history))
		}
	}
}

package realcluster_test

// This file runs our key/value solution as real processes, kills them and cuts them off, and checks the clients'
// history with Porcupine.

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/raftlab/raftlab/grader/internal/learn/steps"
	"github.com/raftlab/raftlab/internal/dev/tier"
)

func TestStoreIsLinearizableUnderFaults(t *testing.T) {
	tier.Long(t)
	if !survivesFaults(t, solved(t, "kv", "correct", "correct-kv")) {
		t.Error("the history isn't linearizable")
	}
}

func TestKillsExposeAnUnsavedLog(t *testing.T) {
	tier.Long(t)
	files := solved(t, "kv", "correct", "correct-kv")
	if survivesFaults(t, edited(t, files, "raft/persist.go", "e.Encode(rf.log)", "e.Encode(rf.log[:1])")) {
		t.Error("the history is linearizable, although the servers don't save their logs")
	}
}

// The leader of this service answers a Get from its own state, which is only wrong if it was replaced.
func TestCutsExposeAStaleRead(t *testing.T) {
	tier.Long(t)
	const start = "	index, term, leader := kv.rf.Start(*op)\n"
	const localRead = `if _, isLeader := kv.rf.GetState(); isLeader && op.Kind == "get" {
		*reply = kv.change(*op)
		kv.mu.Unlock()
		return
	}
	`
	s := startStore(t, edited(t, solved(t, "kv", "correct", "correct-kv"), "kv/server.go", start, localRead+start))
	s.readFromOldLeader(0, hang)
	if s.isLinearizable() {
		t.Error("the history is linearizable, although a leader that was cut off has answered a Get")
	}
}

// survivesFaults reports whether the history of four clients is linearizable after each of 35 rounds of kill -9. The
// first 10 rounds kill all three servers at once. The others kill the leader, or any server, and every fifth of them
// also cuts the leader off.
func survivesFaults(t *testing.T, files steps.Files) bool {
	s := startStore(t, files)
	for id := range randomClients {
		s.startRandomClient(id)
	}

	kills := 0
	defer func() { t.Logf("%d kills, %d operations", kills, len(s.operations())) }()
	s.awaitProgress()
	for round := range 35 {
		victims := []int{0, 1, 2}
		switch {
		case round >= 10 && round%2 == 0:
			victims = []int{s.leader()}
		case round >= 10:
			victims = []int{round % 3}
		}

		s.kill9(victims...)
		kills += len(victims)
		if len(victims) == 1 {
			s.awaitProgress() // the victim falls behind the others' snapshots
		}
		s.restart(victims...)
		s.awaitProgress()

		if round >= 10 && round%5 == 0 {
			s.readFromOldLeader(round, 2*time.Second)
			s.awaitProgress()
		}
		if !s.isLinearizable() {
			return false
		}
	}
	return true
}

const randomClients = 4

// A store is a running cluster, and the history of its clients.
type store struct {
	*terminal
	*history
	client string // the path of the program in testdata/client.go
}

func startStore(t *testing.T, files steps.Files) store {
	source, err := os.ReadFile("testdata/client.go")
	must(t, err)
	files["client/main.go"] = string(source)
	client := build(t, files, "./client")
	return store{startCluster(t, build(t, files, ".")), &history{began: time.Now()}, client}
}

func (s store) isLinearizable() bool { return porcupine.CheckOperations(storeModel, s.operations()) }

func (s store) awaitProgress() {
	s.t.Helper()
	want := len(s.operations()) + 40
	if !eventually(func() bool { return len(s.operations()) >= want }) {
		s.t.Fatal("the clients make no progress")
	}
}

// readFromOldLeader cuts the leader off, lets the majority write a new key, and then asks the old leader for that key.
// A correct server never answers, so the network heals after patience at the latest.
func (s store) readFromOldLeader(round int, patience time.Duration) {
	s.t.Helper()
	key := fmt.Sprint("cut", round)
	old := s.cutLeader()

	writer := s.startClient(randomClients+2*round, slices.Delete(slices.Clone(s.addrs), old, old+1))
	hung := time.AfterFunc(hang, writer.stop)
	if _, ok := writer.do(operation{Kind: "append", Key: key, Value: "new"}); !ok {
		s.t.Fatal("the majority takes no write")
	}
	hung.Stop()
	writer.stop()

	reader := s.startClient(randomClients+2*round+1, s.addrs[old:old+1])
	unanswered := time.AfterFunc(patience, reader.stop)
	defer unanswered.Stop()
	reader.do(operation{Kind: "get", Key: key})
	reader.stop()
	s.cut()
}

// An operation and its result are the JSON that testdata/client.go reads and writes.
type (
	operation struct {
		Kind, Key, Value string
		Version          uint64
	}
	result struct {
		Value   string
		Version uint64
		Err     string
	}
)

// A history records the operations of all clients.
type history struct {
	began time.Time
	mu    sync.Mutex
	ops   []porcupine.Operation // an operation in flight has no Output, and returns at the end of time
}

func (h *history) operations() []porcupine.Operation {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Clone(h.ops)
}

// begin records the start of an operation. The returned function records its end.
func (h *history) begin(client int, op operation) (end func(result)) {
	h.mu.Lock()
	defer h.mu.Unlock()
	i := len(h.ops)
	h.ops = append(h.ops, porcupine.Operation{
		ClientId: client, Input: op, Call: int64(time.Since(h.began)), Return: math.MaxInt64,
	})

	return func(r result) {
		h.mu.Lock()
		defer h.mu.Unlock()
		h.ops[i].Output = r
		h.ops[i].Return = int64(time.Since(h.began))
	}
}

// A client is a process with one clerk.
type client struct {
	do   func(operation) (r result, ok bool) // runs and records an operation. It fails after stop
	stop func()
}

// startClient starts a client that knows only the given addresses.
func (s store) startClient(id int, addrs []string) client {
	cmd := exec.Command(s.client, append([]string{filepath.Base(s.dataDir())}, addrs...)...)
	input, err := cmd.StdinPipe()
	must(s.t, err)
	output, err := cmd.StdoutPipe()
	must(s.t, err)
	must(s.t, cmd.Start())

	stop := sync.OnceFunc(func() {
		input.Close()
		cmd.Wait()
	})
	s.t.Cleanup(stop)

	requests, results := json.NewEncoder(input), json.NewDecoder(output)
	do := func(op operation) (r result, ok bool) {
		end := s.begin(id, op)
		if requests.Encode(op) != nil || results.Decode(&r) != nil {
			return r, false
		}
		end(r)
		return r, true
	}
	return client{do, stop}
}

// startRandomClient gives random operations to a new client until the test ends.
func (s store) startRandomClient(id int) {
	client := s.startClient(id, s.addrs)
	go func() {
		random := rand.New(rand.NewPCG(1, uint64(id)))
		versions := make(map[string]uint64) // as this client has last read them
		for n := 0; ; n++ {
			key := fmt.Sprint("key", random.IntN(3))
			kind := []string{"get", "get", "append", "put"}[random.IntN(4)]
			r, ok := client.do(operation{kind, key, fmt.Sprintf("%d.%d ", id, n), versions[key]})
			if !ok {
				return
			}
			if kind == "get" {
				versions[key] = r.Version
			}
		}
	}()
}

// storeModel specifies kvapi.Clerk. Its state is the result of a get for one key.
var storeModel = porcupine.Model{
	Partition: func(ops []porcupine.Operation) [][]porcupine.Operation {
		byKey := make(map[string][]porcupine.Operation)
		for _, op := range ops {
			key := op.Input.(operation).Key
			byKey[key] = append(byKey[key], op)
		}
		return slices.Collect(maps.Values(byKey))
	},
	Init: func() any { return result{Err: "ErrNoKey"} },
	Step: func(state, input, output any) (bool, any) {
		key, op := state.(result), input.(operation)
		want := result{Err: "OK"}
		switch {
		case op.Kind == "get":
			want = key
		case op.Kind == "append":
			key = result{key.Value + op.Value, key.Version + 1, "OK"}
		case op.Version == key.Version:
			key = result{op.Value, key.Version + 1, "OK"}
		default:
			want.Err = "ErrVersion"
		}
		return output == nil || output == want, key
	},
}

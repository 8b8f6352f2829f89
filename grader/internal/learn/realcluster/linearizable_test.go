package realcluster_test

// This file runs our key/value solution as real processes, kills them, and checks the clients' history with Porcupine.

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

func TestStoreIsLinearizableUnderKills(t *testing.T) {
	tier.Long(t)
	if !survivesKills(t, solved(t, "kv", "correct", "correct-kv")) {
		t.Error("the history isn't linearizable")
	}
}

func TestKillsExposeAnUnsavedLog(t *testing.T) {
	tier.Long(t)
	files := solved(t, "kv", "correct", "correct-kv")
	if survivesKills(t, edited(t, files, "raft/persist.go", "e.Encode(rf.log)", "e.Encode(rf.log[:1])")) {
		t.Error("the history is linearizable, although the servers don't save their logs")
	}
}

// survivesKills reports whether the history of four clients is linearizable after each of 35 rounds of kill -9. The
// first 10 rounds kill all three servers at once. The others kill the leader, or any server.
func survivesKills(t *testing.T, files steps.Files) bool {
	source, err := os.ReadFile("testdata/client.go")
	must(t, err)
	files["client/main.go"] = string(source)
	client := build(t, files, "./client")

	term := startCluster(t, build(t, files, "."))
	h := &history{began: time.Now()}
	for id := range 4 {
		h.startClient(t, id, exec.Command(client, append([]string{filepath.Base(term.dataDir())}, term.addrs...)...))
	}
	awaitProgress := func() {
		t.Helper()
		want := len(h.operations()) + 40
		if !eventually(func() bool { return len(h.operations()) >= want }) {
			t.Fatal("the clients make no progress")
		}
	}

	kills := 0
	defer func() { t.Logf("%d kills, %d operations", kills, len(h.operations())) }()
	awaitProgress()
	for round := range 35 {
		victims := []int{0, 1, 2}
		switch {
		case round >= 10 && round%2 == 0:
			victims = []int{term.leader()}
		case round >= 10:
			victims = []int{round % 3}
		}

		term.kill9(victims...)
		kills += len(victims)
		if len(victims) == 1 {
			awaitProgress() // the victim falls behind the others' snapshots
		}
		term.restart(victims...)
		awaitProgress()

		if !porcupine.CheckOperations(storeModel, h.operations()) {
			return false
		}
	}
	return true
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

// startClient gives random operations to a client's process until the test ends.
func (h *history) startClient(t *testing.T, id int, cmd *exec.Cmd) {
	input, err := cmd.StdinPipe()
	must(t, err)
	output, err := cmd.StdoutPipe()
	must(t, err)
	must(t, cmd.Start())

	var running sync.WaitGroup
	running.Go(func() {
		random := rand.New(rand.NewPCG(1, uint64(id)))
		requests, results := json.NewEncoder(input), json.NewDecoder(output)
		versions := make(map[string]uint64) // as this client has last read them
		for n := 0; ; n++ {
			key := fmt.Sprint("key", random.IntN(3))
			kind := []string{"get", "get", "append", "put"}[random.IntN(4)]
			op := operation{kind, key, fmt.Sprintf("%d.%d ", id, n), versions[key]}

			end := h.begin(id, op)
			var r result
			if requests.Encode(op) != nil || results.Decode(&r) != nil {
				return
			}
			end(r)
			if kind == "get" {
				versions[key] = r.Version
			}
		}
	})
	t.Cleanup(func() {
		input.Close()
		running.Wait()
		cmd.Wait()
	})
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

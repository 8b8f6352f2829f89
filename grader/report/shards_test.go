package report

// This file tests how Decode infers the placement of shards from the messages of a sharded key/value service. The
// tests build traces by hand. Nodes 0–2 are the controller, 3–5 are group 100, 6–8 are group 101, and 9 is the client.

import (
	"fmt"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs/kit/labgob"
)

// These are message types as a student might define them. The MIT course prescribes only the field names of Config.
type (
	Config struct {
		Num    int
		Shards [4]int
		Groups map[int][]string
	}
	query struct {
		OK     bool
		Latest Config
	}
	fetch struct{ ShardNumber int }
	piece struct{ Content map[string]string }
	ask   struct{ What, Key string }
	reply struct{ Done bool }

	freeze  struct{ Shard, Num int }
	frozen  struct{ State []byte }
	install struct {
		Shard int
		State []byte
	}
)

// shardRun records a run with a controller, two groups of three servers, and client 9.
type shardRun struct {
	t     *testing.T
	trace sim.Trace
	id    uint64
}

func newShardRun(t *testing.T) *shardRun {
	r := &shardRun{t: t}
	r.trace.Header = sim.Header{Servers: 9, Clients: 1, GroupSize: 3, Module: "m"}
	for _, leader := range []int{0, 3, 6} {
		r.becomeLeader(leader)
	}
	return r
}

func (r *shardRun) add(rec sim.Record) { r.trace.Records = append(r.trace.Records, rec) }

func (r *shardRun) becomeLeader(server int) {
	r.add(sim.Record{Kind: sim.RecObserve, Node: server, Peer: -1, Status: &sim.Status{Term: 1, Role: sim.Leader}})
}

// send records a message and returns its ID. The parameter `call` is 0 for a request. For a reply, it is the ID of the
// request.
func (r *shardRun) send(from, to int, call uint64, v any) uint64 {
	b, err := labgob.Marshal(v)
	if err != nil {
		r.t.Fatal(err)
	}
	r.id++
	r.add(sim.Record{Kind: sim.RecSend, Node: from, Peer: to, ID: r.id, Call: call, Data: b})
	return r.id
}

func (r *shardRun) arrive(from, to int, id uint64) {
	r.add(sim.Record{Kind: sim.RecReceive, Node: to, Peer: from, ID: id})
}

// call records a request and its reply, both of which are delivered.
func (r *shardRun) call(from, to int, args, answer any) {
	id := r.send(from, to, 0, args)
	r.arrive(from, to, id)
	r.arrive(to, from, r.send(to, from, id, answer))
}

// start gives all shards to the first replica group. Its ID is 7 in the messages, and Decode shows it as 100.
func (r *shardRun) start() {
	// A group counts as serving its shards once it queries the controller a second time.
	for range 2 {
		r.call(3, 0, ask{}, query{true, config(1, 7, 7, 7, 7)})
	}
}

// get records the client's Get of a key at a server. If `served` is false, the server refuses the request.
func (r *shardRun) get(server int, key string, served bool) {
	r.add(sim.Record{Kind: sim.RecInvoke, Node: -1, Peer: 9, Name: "get", Data: fmt.Appendf(nil, "Get(%q)", key)})
	r.call(9, server, ask{"Get", key}, reply{served})
	if served {
		r.add(sim.Record{Kind: sim.RecRespond, Node: 9, Peer: -1})
	} else {
		r.send(9, 0, 0, ask{})
	}
}

// want compares the latest placement of the shards with a string such as "2 100 101[]". The first number identifies
// the configuration. Then comes the assigned group of each shard. Brackets list the groups that actually serve the
// shard, unless that is just the assigned group. In the example, shard 1 belongs to group 101, but no group serves it.
func (r *shardRun) want(want string) {
	r.t.Helper()
	steps := Decode(&r.trace).Shards
	if len(steps) == 0 {
		r.t.Fatal("there are no steps")
	}

	last := steps[len(steps)-1]
	words := []string{fmt.Sprint(last.Config)}
	for shard, group := range last.Groups {
		word := fmt.Sprint(group)
		if serving := fmt.Sprint(last.Serving[shard]); serving != "["+word+"]" {
			word += serving
		}
		words = append(words, word)
	}
	if got := strings.Join(words, " "); got != want {
		r.t.Errorf("after record %d: %s, want %s", last.At, got, want)
	}
}

// shardGroups maps the program's own group IDs to server names. Decode shows group 7 as 100, and group 8 as 101.
var shardGroups = map[int][]string{7: {"server-1-0"}, 8: {"server-2-0"}}

// config returns configuration number num. The other arguments are the group IDs of the four shards.
func config(num int, shards ...int) Config {
	return Config{num, [4]int(shards), shardGroups}
}

// In the tests below, key "a" is in shard 1, "b" in shard 2, "c" in shard 3, and "d" in shard 0.

func TestShardsMove(t *testing.T) {
	r := newShardRun(t)
	first := query{true, config(1, 7, 7, 7, 7)}
	r.call(9, 0, ask{}, first)
	r.want("1 100[] 100[] 100[] 100[]")
	r.call(3, 0, ask{}, first)
	r.want("1 100[] 100[] 100[] 100[]")
	r.call(3, 0, ask{}, first) // a second query shows that the group applied configuration 1
	r.want("1 100 100 100 100")

	second := query{true, config(2, 7, 7, 8, 8)}
	r.call(6, 0, ask{}, second)
	r.want("2 100 100 101[100] 101[100]")
	r.call(3, 0, ask{}, second)
	r.want("2 100 100 101[] 101[]")

	r.call(6, 3, fetch{2}, piece{})
	r.want("2 100 100 101[] 101[]") // group 101 doesn't have the data of its shards yet
	r.call(6, 3, fetch{2}, piece{map[string]string{}})
	r.want("2 100 100 101 101[]")

	r.get(6, "c", false)
	r.want("2 100 100 101 101[]")
	r.get(6, "c", true)
	r.want("2 100 100 101 101")
}

func TestShardsServedByTwoGroups(t *testing.T) {
	r := newShardRun(t)
	r.start()
	r.call(6, 0, ask{}, query{true, config(2, 7, 8, 7, 7)})
	r.call(3, 0, ask{}, query{true, config(2, 7, 8, 7, 7)})
	r.call(6, 3, fetch{1}, piece{map[string]string{"a": "1"}})
	r.want("2 100 101 100 100")

	r.get(3, "a", true)
	r.want("2 100 101[100 101] 100 100")
	r.get(3, "a", false)
	r.want("2 100 101 100 100")
}

func TestShardsAnswerFromBeforeTheMove(t *testing.T) {
	r := newShardRun(t)
	r.start()
	r.add(sim.Record{Kind: sim.RecInvoke, Node: -1, Peer: 9, Name: "get", Data: []byte(`Get("a")`)})
	id := r.send(9, 3, 0, ask{"Get", "a"})
	r.arrive(9, 3, id)
	r.call(3, 0, ask{}, query{true, config(2, 7, 8, 7, 7)})
	r.arrive(3, 9, r.send(3, 9, id, reply{true}))
	r.add(sim.Record{Kind: sim.RecRespond, Node: 9, Peer: -1})
	r.want("2 100 101[] 100 100")
}

// A client's reads and writes must not be mistaken for the transfer of a shard, even if the messages have fields named
// Shard and State.
func TestShardsStayWhenClientsUseThem(t *testing.T) {
	r := newShardRun(t)
	r.start()
	r.add(sim.Record{Kind: sim.RecInvoke, Node: -1, Peer: 9, Name: "put", Data: []byte(`Put("a", "1")`)})
	r.call(9, 3, install{1, []byte("1")}, frozen{[]byte("1")})
	r.add(sim.Record{Kind: sim.RecRespond, Node: 9, Peer: -1})
	r.want("1 100 100 100 100")
}

func TestShardsOfGroupWithoutLeader(t *testing.T) {
	r := newShardRun(t)
	r.start()
	r.add(sim.Record{Kind: sim.RecCrash, Node: 3, Peer: -1})
	r.want("1 100[] 100[] 100[] 100[]")
	r.becomeLeader(4)
	r.want("1 100 100 100 100")
}

// In MIT's labs since 2025, a client moves the shards and stores the configuration as JSON.
func TestShardsMovedByClient(t *testing.T) {
	r := newShardRun(t)
	stored := func(num int, shards string) string {
		return fmt.Sprintf(`{"Num":%d,"Shards":[%s],"Groups":{"1":["server-1-0"],"2":["server-2-0"]}}`, num, shards)
	}

	r.call(9, 0, ask{}, stored(1, "1,1,1,1"))
	r.want("1 1 1 1 1")
	r.call(9, 3, freeze{0, 2}, frozen{[]byte("data")})
	r.want("1 1[] 1 1 1")
	r.call(9, 6, install{0, []byte("data")}, reply{true})
	r.want("1 1[2] 1 1 1")
	r.call(9, 0, ask{}, stored(2, "2,1,1,1"))
	r.want("2 2 1 1 1")
}

func TestShardsOfAStoredRunKeepItsNumbers(t *testing.T) {
	r := newShardRun(t)
	r.add(sim.Record{Kind: sim.RecInvoke, Node: -1, Peer: 9, Name: "ask", Data: []byte("InitConfig(100)")})
	r.call(9, 0, ask{}, `{"Num":1,"Shards":[1,1],"Groups":{"1":["server-1-0"]}}`)
	r.want("1 100 100")
}

func TestShardsOnlyWhereThereAreSome(t *testing.T) {
	r := newShardRun(t)
	r.start()
	r.trace.Header.GroupSize = 0
	if steps := Decode(&r.trace).Shards; steps != nil {
		t.Errorf("a run without groups has %d steps", len(steps))
	}
}

// A trace is untrusted input, so Decode must tolerate an invalid shard configuration.
func TestShardsOfDamagedConfiguration(t *testing.T) {
	r := newShardRun(t)
	r.trace.Header.Servers = 1 << 50
	r.call(3, 0, ask{}, query{true, Config{1 << 60, [4]int{7, -1, 1 << 40, 7}, map[int][]string{7: {"server-999999-0"}}}})
	r.call(1<<40, 3, fetch{-5}, piece{map[string]string{"a": "1"}})
	r.want("1152921504606846976 1000098[] -1[] 1099511627776[] 1000098[]")
}

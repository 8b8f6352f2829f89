package keyhistory

// This file defines the actions, such as put, restart and move, from which tests build the execution trace of a
// service. The service's code is testdata/service.go. The parameter n is always a node's ID.

import (
	"fmt"
	"maps"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/protocol/payload"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs/kit/labgob"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// Each script has three servers, which form one group or three. Of three groups, node 0 stores the configuration, and
// nodes 1 and 2 are the groups 1 and 2. All operations use one key, which is in shard 0.
const (
	servers                  = 3
	clerk, controller, rival = 3, 4, 5
	key                      = "k"
)

type (
	// service is the state of a server.
	service struct {
		shards [2]shardState
		last   map[int]int // by client: the number of its last write
	}
	shardState struct {
		Num    int
		Serves bool
		Data   map[string]string
	}

	args struct {
		Op, Key, Value                   string
		Shard, Num, Version, Client, Seq int
		Data                             map[string]string
	}
	reply struct {
		Err, Value string
		Data       map[string]string
	}
)

func (kv service) clone() service {
	kv.last = maps.Clone(kv.last)
	kv.shards[0].Data = maps.Clone(kv.shards[0].Data)
	return kv
}

// A script builds an execution trace without running any program. Each event advances the clock by a millisecond.
type script struct {
	*exectrace.Recorder
	t       *testing.T
	source  []string
	now     sim.Time
	ids     uint64 // the last ID of a message or an operation
	index   int64  // the last log index
	nodes   [servers]node
	failure Failure

	// stored is the configuration that clerks read, as JSON, and storeVersion is its version.
	stored       string
	storeVersion int
}

// A node is a server in a script.
type node struct {
	service
	traced   *exectrace.Value // the state that was last added to the trace
	applier  exectrace.Scripted
	snapshot *service // nil if it has saved none
}

// newScript returns a script in which all servers have started. The first server of each group is its leader.
func newScript(t *testing.T, groups int) *script {
	source, err := os.ReadFile("testdata/service.go")
	if err != nil {
		t.Fatal(err)
	}
	types, err := payload.Parse(labgob.Describe(args{}, reply{}))
	if err != nil {
		t.Fatal(err)
	}
	decode := func(message []byte) []payload.Value {
		values, _ := types.Values(message)
		return values
	}

	code := exectrace.Parse([]exectrace.File{{Path: "service.go", Data: source}})
	s := &script{
		Recorder: exectrace.NewRecorder(code, rival+1, sim.Never, 1_000_000), t: t,
		source: strings.Split(string(source), "\n"), failure: Failure{Servers: servers, Groups: groups, Decode: decode},
	}
	s.failure.Refuses = func(reply []byte) bool { return strings.Contains(string(reply), "ErrNotReady") }
	for n := range servers {
		s.boot(n, nil)
	}
	for n := 0; n < servers; n += servers / groups {
		s.add(sim.Record{Kind: sim.RecObserve, Node: n, Status: &sim.Status{Role: sim.Leader}})
	}
	s.add(sim.Record{Kind: sim.RecBoot, Node: clerk})
	return s
}

func (s *script) stamp(rec sim.Record) *sim.Record {
	s.now += sim.Millisecond
	rec.T = s.now
	return &rec
}

func (s *script) add(rec sim.Record) { s.Watch(s.stamp(rec)) }

// wait lets some milliseconds pass.
func (s *script) wait(ms int) {
	s.now += sim.Time(ms) * sim.Millisecond
	s.add(sim.Record{Kind: sim.RecTick})
}

// position returns the position of the trace's last mark.
func (s *script) position() int { return len(s.Trace().Marks) - 1 }

// run executes statements. Each text selects the first line of the source that contains it.
func (s *script) run(g exectrace.Scripted, texts ...string) {
	for _, text := range texts {
		line := 1 + slices.IndexFunc(s.source, func(l string) bool { return strings.Contains(l, text) })
		statement := s.Trace().At("service.go", line)
		if statement == nil {
			s.t.Fatalf("no statement contains %q", text)
		}
		g.Execute(statement)
	}
}

// store adds the current state of server n to the trace, as the work of g.
func (s *script) store(g exectrace.Scripted, n int) {
	previous := s.nodes[n].traced
	s.nodes[n].traced = valueOf(reflect.ValueOf(s.nodes[n].service))
	g.Store(exectrace.State{Server: n, Value: s.nodes[n].traced, Previous: previous, Boot: previous == nil})
}

// corrupt changes the state of server n, as a part of the entry that it has applied last.
func (s *script) corrupt(n int, mistake func(*service)) {
	mistake(&s.nodes[n].service)
	s.store(s.nodes[n].applier, n)
}

// valueOf copies a value as the Recorder would read it from a server's memory.
func valueOf(v reflect.Value) *exectrace.Value {
	out := new(exectrace.Value)
	add := func(kind exectrace.StepKind, name any, part reflect.Value) {
		step := exectrace.Step{Kind: kind, Name: fmt.Sprint(name)}
		out.Parts = append(out.Parts, exectrace.Part{Step: step, Value: valueOf(part)})
	}

	switch v.Kind() {
	case reflect.Int:
		out.Kind, out.Number = exectrace.Number, v.Int()
	case reflect.Bool:
		out.Kind = exectrace.Bool
		if v.Bool() {
			out.Number = 1
		}
	case reflect.String:
		out.Kind, out.Text = exectrace.Text, v.String()
	case reflect.Struct:
		out.Kind = exectrace.Struct
		for i := range v.NumField() {
			add(exectrace.Field, v.Type().Field(i).Name, v.Field(i))
		}
	case reflect.Array:
		out.Kind = exectrace.List
		for i := range v.Len() {
			add(exectrace.Index, i, v.Index(i))
		}
	case reflect.Map:
		out.Kind = exectrace.Map
		for k, element := range v.Seq2() {
			if k.Kind() == reflect.String {
				add(exectrace.Key, k, element)
			} else {
				add(exectrace.Index, k, element)
			}
		}
	}
	return out
}

// boot starts a server. The function `restore`, if not nil, takes the place of restoring the snapshot correctly.
func (s *script) boot(n int, restore func(g exectrace.Scripted, kv *service)) {
	s.add(sim.Record{Kind: sim.RecBoot, Node: n})
	g, node := exectrace.Script(s.Recorder, n), &s.nodes[n]
	node.service = service{last: map[int]int{}}
	node.shards[0] = shardState{Serves: s.failure.Groups == 1 || n == 1, Data: map[string]string{}}

	s.run(g, "kv := &Server{}")
	if restore != nil {
		restore(g, &node.service)
	} else if node.snapshot != nil {
		node.service = s.decode(g, n)
	}
	s.run(g, "raft.Make(")
	node.traced, node.applier = nil, exectrace.Script(s.Recorder, n)
	s.store(g, n)
}

// decode runs the code that decodes the snapshot of a starting server, and returns the snapshot's state.
func (s *script) decode(g exectrace.Scripted, n int) service {
	s.run(g, "ReadSnapshot()", "NewDecoder(", "Decode(&kv.shards)", "Decode(&kv.last)")
	return s.nodes[n].snapshot.clone()
}

func (s *script) restart(n int, restore func(g exectrace.Scripted, kv *service)) {
	s.add(sim.Record{Kind: sim.RecCrash, Node: n})
	s.boot(n, restore)
}

// saveSnapshot lets the applier of server n save a snapshot.
func (s *script) saveSnapshot(n int) {
	node := &s.nodes[n]
	node.snapshot = new(node.clone())
	s.run(node.applier, "kv.rf.Snapshot(", "NewEncoder(", "Encode(kv.shards)", "Encode(kv.last)")
	node.applier.Emit(s.stamp(sim.Record{Kind: sim.RecSave, Node: n, More: fmt.Append(nil, node.service)}))
}

// deliver hands a message from Raft to the applier of server n, which then does `work`.
func (s *script) deliver(n int, d *exectrace.Delivery, work func(g exectrace.Scripted)) {
	g := s.nodes[n].applier
	s.add(sim.Record{Kind: sim.RecApply, Node: n})
	s.run(g, "range kv.applyCh", "if m.SnapshotValid")
	d.Server, d.Goroutine, d.At, d.Index = n, g.ID(), s.position(), s.index
	s.Trace().Log.Deliveries = append(s.Trace().Log.Deliveries, d)
	work(g)
	d.Done = s.position()
}

// install gives server n the snapshot of another server. `mistake` modifies the restored state.
func (s *script) install(n, from int, mistake func(*service)) {
	snapshot := s.nodes[from].snapshot
	data := fmt.Append(nil, *snapshot)
	s.add(sim.Record{Kind: sim.RecSave, Node: n, More: data})
	s.deliver(n, &exectrace.Delivery{Snapshot: string(data)}, func(g exectrace.Scripted) {
		s.run(g, "restore(m.Snapshot)", "NewDecoder(", "Decode(&kv.shards)", "Decode(&kv.last)")
		s.nodes[n].service = snapshot.clone()
		s.corrupt(n, mistake)
	})
}

// apply applies a command on server n.
func (s *script) apply(n int, op args) (r reply) {
	s.deliver(n, &exectrace.Delivery{Command: valueOf(reflect.ValueOf(op))}, func(g exectrace.Scripted) {
		s.run(g, "m.Command.(Args)")
		r = s.execute(g, n, op)
		s.run(g, "kv.notify(")
	})
	return r
}

// execute does what the method apply in the source does.
func (s *script) execute(g exectrace.Scripted, n int, op args) reply {
	kv := &s.nodes[n].service
	shard := &kv.shards[0]
	changed := func(statements ...string) {
		s.run(g, statements...)
		s.store(g, n)
	}

	switch op.Op {
	case "Freeze":
		shard.Serves, shard.Num = false, op.Num
		changed(".Serves = false", ".Num = op.Num")
		return reply{Err: "OK", Data: shard.Data}
	case "Install":
		*shard = shardState{op.Num, true, map[string]string{}}
		maps.Copy(shard.Data, op.Data)
		changed("= Shard{op.Num")
		return reply{Err: "OK"}
	case "Delete":
		shard.Data = map[string]string{}
		changed(".Data = nil")
		return reply{Err: "OK"}
	}

	s.run(g, "if !kv.shards")
	if !shard.Serves {
		s.run(g, "Err: ErrWrongGroup")
		return reply{Err: "ErrWrongGroup"}
	}
	s.run(g, "if op.Seq <=")
	switch {
	case op.Op == "Get":
	case op.Seq <= kv.last[op.Client]:
		return reply{Err: "OK"}
	case op.Op == "Put":
		shard.Data[op.Key], kv.last[op.Client] = op.Value, op.Seq
		changed("[op.Key] = op.Value", "] = op.Seq")
	case op.Op == "Append":
		shard.Data[op.Key], kv.last[op.Client] = shard.Data[op.Key]+op.Value, op.Seq
		changed("[op.Key] += op.Value", "] = op.Seq")
	}
	s.run(g, "return Reply{Value:")
	return reply{Err: "OK", Value: shard.Data[op.Key]}
}

// A handler answers a request on server n, in the goroutine g.
type handler func(g exectrace.Scripted, n int, a args) reply

// commit is the correct handler. It passes the request through the log of n's group.
func (s *script) commit(g exectrace.Scripted, n int, a args) reply {
	s.start(g, a)
	r := s.apply(n, a)
	for peer := range servers {
		if peer != n && s.failure.Groups == 1 {
			s.apply(peer, a)
		}
	}
	s.run(g, "*reply = <-")
	return r
}

// start runs the handler up to its call of Start.
func (s *script) start(g exectrace.Scripted, a args) {
	s.index++
	s.run(g, `if args.Op == "Get"`, "if args.Seq <=", "kv.rf.Start(")
	start := &exectrace.Start{
		At: s.position(), Command: valueOf(reflect.ValueOf(a)), Returned: true, Index: s.index, IsLeader: true,
	}
	s.Trace().Log.Starts = append(s.Trace().Log.Starts, start)
}

// A client is a node that works on an operation.
type client struct {
	*script
	node    int
	g       exectrace.Scripted
	request *sim.Record
}

// begin starts an operation, such as Put("k", "v").
func (s *script) begin(n int, method string, texts ...string) *client {
	var quoted []string
	for _, text := range texts {
		quoted = append(quoted, fmt.Sprintf("%q", text))
	}

	s.ids++
	c := &client{script: s, node: n, g: exectrace.Script(s.Recorder, n), request: s.stamp(sim.Record{
		Kind: sim.RecRequest, Node: n, ID: s.ids, Name: strings.ToLower(method), Data: wire.AppendTexts(nil, texts...),
	})}
	s.Watch(&sim.Record{
		T: s.now, Kind: sim.RecInvoke, Node: -1, Peer: n, ID: s.ids, Name: c.request.Name,
		Data: fmt.Appendf(nil, "%s(%s)", method, strings.Join(quoted, ", ")),
	})
	s.Watch(c.request)
	c.g.Handle(c.request)
	return c
}

// end lets the operation return.
func (c *client) end(result string) check.Operation {
	c.g.Emit(c.stamp(sim.Record{Kind: sim.RecRespond, Node: c.node, ID: c.request.ID}))
	c.Watch(&sim.Record{T: c.now, Kind: sim.RecReturn, Node: -1, Peer: c.node, ID: c.request.ID, Data: []byte(result)})
	return check.Operation{ID: c.request.ID, Return: c.now}
}

func (s *script) send(g exectrace.Scripted, rec sim.Record, body any) *sim.Record {
	data, err := labgob.Marshal(body)
	if err != nil {
		s.t.Fatal(err)
	}
	s.ids++
	rec.Kind, rec.ID, rec.Data = sim.RecSend, s.ids, data
	sent := s.stamp(rec)
	g.Emit(sent)
	return sent
}

// call sends an RPC to server n, and returns the reply of h. If h is nil, the network loses the request.
func (c *client) call(n int, a args, h handler) reply {
	c.run(c.g, ".Call(")
	name := "Server." + a.Op
	request := c.send(c.g, sim.Record{Node: c.node, Peer: n, Term: uint64(sim.MsgCall), Name: name}, a)
	if h == nil {
		c.add(sim.Record{Kind: sim.RecDrop, Node: c.node, Peer: n, ID: request.ID})
		return reply{}
	}

	c.add(sim.Record{Kind: sim.RecReceive, Node: n, Peer: c.node, ID: request.ID})
	g := exectrace.Script(c.Recorder, n)
	g.Handle(request)
	r := h(g, n, a)
	answer := c.send(g, sim.Record{Node: n, Peer: c.node, Call: request.ID, Term: uint64(sim.MsgReply), Name: name}, r)
	c.add(sim.Record{Kind: sim.RecReceive, Node: c.node, Peer: n, ID: answer.ID})
	c.run(c.g, "if ok &&")
	return r
}

// repeat sends the same RPC for three seconds.
func (c *client) repeat(n int, a args, h handler) {
	for range 15 {
		c.wait(200)
		c.call(n, a, h)
	}
}

// operate runs a whole operation of the clerk on server n. The value of a Get is "".
func (s *script) operate(n int, method, value string, h handler) check.Operation {
	texts := []string{key, value}
	if method == "Get" {
		texts = texts[:1]
	}
	c := s.begin(clerk, method, texts...)
	c.query()
	r := c.call(n, args{Op: method, Key: key, Value: value, Client: clerk, Seq: int(c.request.ID)}, h)
	if method == "Get" {
		return c.end(fmt.Sprintf("%q", r.Value))
	}
	return c.end(r.Err)
}

func (s *script) put(n int, value string) check.Operation {
	return s.operate(n, "Put", value, s.commit)
}
func (s *script) get(n int) check.Operation { return s.operate(n, "Get", "", s.commit) }

// query reads the configuration, if the service has shards.
func (c *client) query() {
	if c.failure.Groups > 1 {
		c.call(0, args{Op: "Get", Key: "current"}, func(exectrace.Scripted, int, args) reply {
			return reply{Err: "OK", Value: c.stored}
		})
	}
}

// publish stores a configuration that gives the key's shard to a group.
func (c *client) publish(num, owner int) {
	config := fmt.Sprintf(`{"Num":%d,"Shards":[%d,1],"Groups":{"1":["server-1-0"],"2":["server-2-0"]}}`, num, owner)
	c.call(0, args{Op: "Put", Key: "current", Value: config, Version: c.storeVersion},
		func(exectrace.Scripted, int, args) reply { return reply{Err: "OK"} })
	c.stored = config
	c.storeVersion++
}

// ask sends a group one request of a move: Freeze, Install or Delete. It returns the shard's data from the reply.
func (c *client) ask(group int, op string, num int, data map[string]string) map[string]string {
	return maps.Clone(c.call(group, args{Op: op, Num: num, Data: data}, c.commit).Data)
}

// move moves the key's shard correctly.
func (s *script) move(num, from, to int) {
	c := s.begin(controller, "ChangeConfigTo")
	c.ask(to, "Install", num, c.ask(from, "Freeze", num, nil))
	c.ask(from, "Delete", num, nil)
	c.publish(num, to)
	c.end("")
}

// fail ends the run with operations that contradict each other.
func (s *script) fail(p check.Property, operations ...check.Operation) {
	s.failure.Property, s.failure.Operations, s.failure.Time = p, operations, s.now
	if len(operations) > 0 {
		s.failure.Judged = slices.MaxFunc(operations, func(a, b check.Operation) int { return int(a.Return - b.Return) }).ID
	}
}

// stall ends the run while the client's operation waits.
func (c *client) stall() {
	c.fail(check.ClientProgress)
	c.failure.Stuck = c.request.ID
}

// Package shards reconstructs which replica group serves each shard during a run of a sharded key/value service.
// [Steps] reads the run's trace, and the HTML replay displays the result.
//
// The package supports both designs of the lab. Before 2025, groups fetch configurations from the controller and send
// shards to each other. Since 2025, the controller's group only stores configurations, as JSON, and a client moves the
// shards.
package shards

import (
	"bytes"
	"encoding/json"
	"fmt"
	"hash/fnv"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/internal/lab/courseyear"
	"github.com/raftlab/raftlab/internal/protocol/payload"
	"github.com/raftlab/raftlab/internal/sim"
)

// ShardStep describes the location of every shard of a sharded key/value service. It is valid from one record of a run
// until the next ShardStep.
//
// No record states the locations, and students choose their own names for RPCs and fields. But MIT's lab defines the
// format of a configuration, and the rest is inferred from messages:
//
//   - A group that receives a configuration stops serving the shards that it lost. It starts serving previously
//     unassigned shards when it next contacts the controller.
//   - A message with a shard's data moves the shard from the sender's group to the receiver's.
//   - If a group answers a client's operation, the group serves the key's shard. If the group's leader rejects the
//     operation, the group doesn't serve that shard.
type ShardStep struct {
	At     int `json:"at"`     // the index in Trace.Records from which this ShardStep is valid
	Config int `json:"config"` // number of the newest configuration that the controller has sent
	// Groups holds, for each shard, the group that owns it in the newest configuration, or 0 if it is unassigned.
	Groups []int `json:"groups"`
	// Serving lists the groups that actually serve each shard. There is normally one, but there can be none or two
	// during a move or because of a bug.
	Serving [][]int `json:"serving"`
}

// firstGroup is the number of the first replica group. The controller is group 0. A ShardStep has the IDs
// that the student's code sees, which begin with 1 since 2025.
const firstGroup = 100

// clientGroup is the group number used for clients.
const clientGroup = -1

// Config is a configuration: an assignment of shards to groups. The groups are numbered from firstGroup.
type Config struct {
	Num       int
	Groups    []int // the owner of each shard
	Since2025 bool  // the configuration was JSON, as in the labs since 2025
}

// shardTracker follows the shards through a run.
type shardTracker struct {
	servers, groupSize int
	types              *payload.Types
	// oldNumbers is set if the test counts groups from firstGroup even since 2025, as a stored copy of a lab may.
	// The steps then do the same, so that they match the run's calls and its failure.
	oldNumbers bool

	contents      map[string]*Content      // cache of decoded messages, by their bytes
	sent          map[uint64]*shardMessage // messages between groups, by ID
	configs       map[int]*Config          // by configuration number
	newest        *Config
	pendingShards map[int][]int         // by group: previously unassigned shards that it will start serving
	configNums    map[int]int           // by group: the number of the newest configuration it received
	isLeader      map[int]bool          // by server
	requests      map[int]*shardRequest // by client: its current operation on a key

	serving   [][]int        // the groups that serve each shard, including groups without a leader
	changedAt map[[2]int]int // by group and shard: the index in the trace at which serving last started or stopped
	dirty     bool           // something changed since the last ShardStep
	steps     []ShardStep
}

// shardMessage is a message from one group to another, or from or to a client.
type shardMessage struct {
	*Content
	sent, arrived int           // indexes into Trace.Records; arrived is 0 until the message arrives
	call          *shardMessage // for a reply, the request that it answers
}

// shardRequest is a client's operation on a key, such as a Get.
type shardRequest struct {
	key        string
	reply      *shardMessage // the latest reply from a replica group, or nil
	group      int           // the group that sent the reply
	fromLeader bool          // the reply came from a leader
}

// hasReply reports whether a replica group's reply is waiting for resolveReply. r may be nil.
func (r *shardRequest) hasReply() bool { return r != nil && r.reply != nil }

// Steps returns a ShardStep for each change in the shards' locations, or nil if no configuration was sent.
func Steps(t *sim.Trace, types *payload.Types) []ShardStep {
	if t.Header.GroupSize == 0 && !bytes.Contains(t.Header.Types, []byte(`"Groups"`)) {
		return nil // the run has no shards
	}

	s := &shardTracker{
		servers: t.Header.Servers, groupSize: t.Header.GroupSize, types: types,
		contents:      make(map[string]*Content),
		sent:          make(map[uint64]*shardMessage),
		configs:       make(map[int]*Config),
		pendingShards: make(map[int][]int),
		configNums:    make(map[int]int),
		isLeader:      make(map[int]bool),
		requests:      make(map[int]*shardRequest),
		changedAt:     make(map[[2]int]int),
	}

	for at := range t.Records {
		s.watch(at, &t.Records[at])
		s.emitIfChanged(at)
	}
	return s.steps
}

// groupOf returns the number of a node's group: 0 for the controller, firstGroup or higher for a replica group, and
// clientGroup for a client.
func (s *shardTracker) groupOf(node int) int {
	switch {
	case node < 0 || node >= s.servers:
		return clientGroup
	case s.groupSize == 0 || node < s.groupSize:
		return 0
	}
	return firstGroup - 1 + node/s.groupSize
}

// watch processes one record. Here and below, the parameter `at` is the record's index in the trace.
func (s *shardTracker) watch(at int, r *sim.Record) {
	switch r.Kind {
	case sim.RecObserve:
		s.setLeader(r.Node, r.Status != nil && r.Status.Role == sim.Leader)
	case sim.RecCrash, sim.RecFault:
		s.setLeader(r.Node, false)
	case sim.RecSend:
		if s.groupOf(r.Node) != s.groupOf(r.Peer) {
			s.handleSend(at, r)
		}
	case sim.RecReceive:
		if m := s.sent[r.ID]; m != nil && m.arrived == 0 {
			m.arrived = at
			s.handleReceive(at, r, m)
		}
	case sim.RecInvoke:
		s.oldNumbers = s.oldNumbers || bytes.HasPrefix(r.Data, []byte("InitConfig(10"))

		// The key is the first argument of an operation such as Get("k"). Operations named "ask" are custom operations
		// of the lab, and have no key.
		delete(s.requests, r.Peer)
		if _, args, ok := strings.Cut(string(r.Data), "("); ok && r.Name != "ask" {
			if quoted, err := strconv.QuotedPrefix(args); err == nil {
				key, _ := strconv.Unquote(quoted)
				s.requests[r.Peer] = &shardRequest{key: key}
			}
		}
	case sim.RecRespond:
		if request := s.requests[r.Node]; request.hasReply() {
			s.resolveReply(at, request, true)
		}
	}
}

// setLeader records whether a server is the leader of its group.
func (s *shardTracker) setLeader(server int, leads bool) {
	s.dirty = s.dirty || s.isLeader[server] != leads
	s.isLeader[server] = leads
}

// handleSend processes a message that leaves a group or a client.
func (s *shardTracker) handleSend(at int, r *sim.Record) {
	from := s.groupOf(r.Node)
	m := &shardMessage{Content: s.decode(r.Data), sent: at, call: s.sent[r.Call]}
	s.sent[r.ID] = m

	// A group that contacts the controller (group 0) again is assumed to have applied the configuration that it last
	// received.
	if s.groupOf(r.Peer) == 0 {
		for _, shard := range s.pendingShards[from] {
			s.setServing(at, from, shard, true)
		}
		delete(s.pendingShards, from)
	}

	switch {
	case from == 0 && m.Config != nil:
		s.addConfig(at, m.Config)
	case from >= firstGroup && s.movesShards(m, r.Peer):
		for _, shard := range m.shardNumbers() {
			s.setServing(at, from, shard, false)
		}
	case from == clientGroup:
		if request := s.requests[r.Node]; request.hasReply() && request.fromLeader {
			// The client sends another request after a leader's reply, so that reply was a rejection.
			s.resolveReply(at, request, false)
		}
	}
}

// handleReceive processes the arrival of a message. It isn't called for duplicates.
func (s *shardTracker) handleReceive(at int, r *sim.Record, m *shardMessage) {
	from := s.groupOf(r.Peer)
	to := s.groupOf(r.Node)
	switch {
	case to >= firstGroup && from == 0 && m.Config != nil:
		// The controller (group 0) sends a configuration to a replica group.
		s.applyConfig(at, to, s.configs[m.Config.Num])
	case to >= firstGroup && s.movesShards(m, r.Peer):
		// Ignore data that was sent before the group last gained or lost the shard.
		for _, shard := range m.shardNumbers() {
			if m.sent >= s.changedAt[[2]int{to, shard}] {
				s.setServing(at, to, shard, true)
			}
		}
	case to == clientGroup && from >= firstGroup && m.call != nil:
		if request := s.requests[r.Node]; request != nil {
			request.reply = m
			request.group = from
			request.fromLeader = s.isLeader[r.Peer]
		}
	}
}

// movesShards reports whether a message between a replica group and a peer hands over shards. Any data counts, unless
// the peer is the controller (group 0), or a client that asked about a key.
func (s *shardTracker) movesShards(m *shardMessage, peer int) bool {
	return m.hasData && s.groupOf(peer) != 0 && s.requests[peer] == nil
}

// addConfig records a configuration that the controller sent, unless it is already known or malformed.
func (s *shardTracker) addConfig(at int, c *Config) {
	malformed := len(c.Groups) == 0 || (s.newest != nil && len(c.Groups) != len(s.newest.Groups))
	if s.configs[c.Num] != nil || malformed {
		return
	}

	s.configs[c.Num] = c
	if s.newest == nil || c.Num > s.newest.Num {
		s.newest, s.dirty = c, true
	}
	if s.serving == nil {
		s.serving = make([][]int, len(c.Groups))
	}

	// In the labs since 2025, groups don't fetch configurations. So a previously unassigned shard counts as served as
	// soon as the controller announces its owner.
	if c.Since2025 {
		for shard, group := range c.Groups {
			if s.previousOwner(c, shard) == 0 {
				s.setServing(at, group, shard, true)
			}
		}
	}
}

// previousOwner returns the group that had a shard in the configuration before c, or 0.
func (s *shardTracker) previousOwner(c *Config, shard int) int {
	last := &Config{Num: -1}
	for num, b := range s.configs {
		if num < c.Num && num > last.Num {
			last = b
		}
	}
	if last.Num < 0 {
		return 0
	}
	return last.Groups[shard]
}

// applyConfig updates the shards of a group that received the configuration c.
func (s *shardTracker) applyConfig(at, group int, c *Config) {
	if c == nil || c.Num <= s.configNums[group] {
		return
	}

	s.configNums[group] = c.Num
	delete(s.pendingShards, group)
	for shard, owner := range c.Groups {
		if owner != group {
			s.setServing(at, group, shard, false)
		} else if s.previousOwner(c, shard) == 0 {
			s.pendingShards[group] = append(s.pendingShards[group], shard)
		}
	}
}

// resolveReply records whether the group that last replied to a request serves the key's shard. served is true if the
// client's operation returned after the reply, and false if the client retried.
func (s *shardTracker) resolveReply(at int, request *shardRequest, served bool) {
	m, group := request.reply, request.group
	request.reply = nil
	if s.newest == nil {
		return
	}

	shard := s.newest.ShardOf(request.key)
	// The reply is outdated if the group gained or lost the shard after the request arrived.
	if m.call.arrived >= s.changedAt[[2]int{group, shard}] {
		s.setServing(at, group, shard, served)
	}
}

// ShardOf returns a key's shard, computed as in MIT's lab.
func (c *Config) ShardOf(key string) int {
	if c.Since2025 {
		h := fnv.New32a()
		h.Write([]byte(key))
		return int(h.Sum32() % uint32(len(c.Groups)))
	}
	if key == "" {
		return 0
	}
	return int(key[0]) % len(c.Groups)
}

// GroupID returns the ID by which the student's code knows a group. The first group with shards has the index 1.
func (c *Config) GroupID(index int) int {
	if c.Since2025 {
		return courseyear.GroupID(2025, index)
	}
	return courseyear.GroupID(2024, index)
}

// OwnerOf returns the ID by which the student's code knows a shard's owner, or 0 if the shard has none.
func (c *Config) OwnerOf(shard int) int {
	if shard < 0 || shard >= len(c.Groups) {
		return 0
	}
	if c.Groups[shard] < firstGroup {
		return c.Groups[shard]
	}
	return c.GroupID(c.Groups[shard] - firstGroup + 1)
}

// setServing records that a group starts or stops serving a shard.
func (s *shardTracker) setServing(at, group, shard int, serves bool) {
	exists := 0 <= shard && shard < len(s.serving) // the number may come from any field of a student's message
	if group < firstGroup || !exists || slices.Contains(s.serving[shard], group) == serves {
		return
	}

	s.changedAt[[2]int{group, shard}] = at
	now := slices.DeleteFunc(slices.Clone(s.serving[shard]), func(g int) bool { return g == group })
	if serves {
		now = append(now, group)
		slices.Sort(now)
	}
	s.serving[shard] = now
	s.dirty = true
}

// emitIfChanged appends a ShardStep if the configuration or the serving groups have changed since the last ShardStep.
func (s *shardTracker) emitIfChanged(at int) {
	if !s.dirty || s.newest == nil {
		return
	}
	s.dirty = false

	shown := *s.newest
	shown.Since2025 = shown.Since2025 && !s.oldNumbers

	serving := make([][]int, len(s.serving))
	owners := slices.Clone(s.newest.Groups)
	for shard, groups := range s.serving {
		owners[shard] = shown.OwnerOf(shard)
		serving[shard] = []int{} // JSON needs [] instead of null
		for _, g := range groups {
			if s.hasLeader(g) {
				serving[shard] = append(serving[shard], shown.GroupID(g-firstGroup+1))
			}
		}
	}

	if n := len(s.steps); n > 0 && s.steps[n-1].Config == s.newest.Num &&
		slices.EqualFunc(s.steps[n-1].Serving, serving, slices.Equal[[]int]) {
		return
	}
	s.steps = append(s.steps, ShardStep{At: at, Config: s.newest.Num, Groups: owners, Serving: serving})
}

// hasLeader reports whether a group has a leader. A group without a leader serves no shards.
func (s *shardTracker) hasLeader(group int) bool {
	for server, leads := range s.isLeader {
		if leads && s.groupOf(server) == group {
			return true
		}
	}
	return false
}

// shardNumbers returns the shards that a message names. If a reply names none, it returns the shards of its request.
func (m *shardMessage) shardNumbers() []int {
	if m.call != nil && len(m.Shards) == 0 {
		return m.call.Shards
	}
	return m.Shards
}

// Content is the information about shards in one message.
type Content struct {
	Config  *Config
	Shards  []int // the numbers in fields whose names contain "shard"
	hasData bool  // the message contains a map or a byte slice, which may be a shard's data
}

// decode extracts the information about shards from an encoded message.
func (s *shardTracker) decode(data []byte) *Content {
	if c := s.contents[string(data)]; c != nil {
		return c
	}

	values, _ := s.types.Values(data)
	s.contents[string(data)] = Inspect(data, values)
	return s.contents[string(data)]
}

// Inspect extracts the information about shards from a message, given its bytes and its decoded values.
func Inspect(data []byte, values []payload.Value) *Content {
	c := &Content{}
	if configs := JSONConfigs(data); configs != nil {
		c.Config = configs[0]
	}
	for _, v := range values {
		c.add("", v)
	}
	return c
}

// add collects the information in v, which is the value of the field with the given name.
func (c *Content) add(name string, v payload.Value) {
	isShardField := strings.Contains(strings.ToLower(name), "shard")
	switch v.Kind {
	case "int", "uint":
		if n, err := strconv.Atoi(v.Text); isShardField && err == nil {
			c.Shards = append(c.Shards, n)
		}
	case "bytes", "map":
		c.hasData = c.hasData || !v.Omitted
		for _, e := range v.Entries {
			if isShardField {
				c.add(name, e.Key)
			}
		}
	case "slice", "array":
		for _, e := range v.Elems {
			c.add(name, e)
		}
	case "struct":
		if config := parseConfig(v); config != nil {
			c.Config = config
			return
		}
		for _, f := range v.Fields {
			c.add(f.Name, f.Value)
		}
	}
}

// parseConfig converts a struct with the fields Num, Shards and Groups to a configuration. It returns nil for any
// other struct.
func parseConfig(v payload.Value) *Config {
	fields := make(map[string]payload.Value)
	for _, f := range v.Fields {
		fields[f.Name] = f.Value
	}
	num := fields["Num"]
	shards := fields["Shards"]
	groups := fields["Groups"]
	if num.Kind != "int" || shards.Kind != "array" || groups.Kind != "map" {
		return nil
	}

	c := &Config{}
	c.Num, _ = strconv.Atoi(num.Text)
	names := make(map[int]string)
	for _, e := range groups.Entries {
		if gid, err := strconv.Atoi(e.Key.Text); err == nil && len(e.Value.Elems) > 0 {
			names[gid], _ = strconv.Unquote(e.Value.Elems[0].Text)
		}
	}

	for _, e := range shards.Elems {
		gid, _ := strconv.Atoi(e.Text)
		c.Groups = append(c.Groups, groupNumber(gid, names[gid]))
	}
	return c
}

// JSONConfigs returns the configurations that a message contains as JSON. The labs use this format since 2025.
func JSONConfigs(data []byte) (configs []*Config) {
	for {
		i := bytes.Index(data, []byte(`{"Num":`))
		if i < 0 {
			return configs
		}
		if c := parseJSONConfig(data[i:]); c != nil {
			configs = append(configs, c)
		}
		data = data[i+1:]
	}
}

// parseJSONConfig returns the configuration with which data begins, or nil.
func parseJSONConfig(data []byte) *Config {
	var v struct {
		Num    int
		Shards []int
		Groups map[int][]string
	}
	if json.NewDecoder(bytes.NewReader(data)).Decode(&v) != nil {
		return nil
	}

	c := &Config{Num: v.Num, Since2025: true}
	for _, gid := range v.Shards {
		name := ""
		if servers := v.Groups[gid]; len(servers) > 0 {
			name = servers[0]
		}
		c.Groups = append(c.Groups, groupNumber(gid, name))
	}
	return c
}

// groupNumber returns the number under which a replica group is displayed. It derives the number from the name of the
// group's first server: "server-1-0" gives firstGroup, "server-2-0" gives firstGroup+1, and so on. For any other name,
// it returns gid, the group's ID in the configuration.
func groupNumber(gid int, server string) int {
	var group, i int
	if n, _ := fmt.Sscanf(server, "server-%d-%d", &group, &i); n == 2 && group > 0 {
		return firstGroup - 1 + group
	}
	return gid
}

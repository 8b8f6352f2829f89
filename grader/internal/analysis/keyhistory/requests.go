package keyhistory

// This file makes the rows for the requests that move the shard, for the configurations that a controller stores, and
// for the clients' operations.

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/analysis/shards"
	"github.com/raftlab/raftlab/grader/sim"
)

// manyTimes is the number of equal requests from which their sender counts as stuck.
const manyTimes = 6

// isMove reports whether a request to a group comes from another group or from a controller, and not from a clerk.
func (r *run) isMove(c *call) bool {
	return r.groupOf(c.request.Peer) > 0 && (c.operation == nil || !c.operation.hasKey)
}

// shardsIn returns the numbers of the shards that a request names.
func (r *run) shardsIn(c *call) []int {
	return shards.Inspect(c.request.Data, r.failure.Decode(c.request.Data)).Shards
}

func (r *run) isSuspect(o *operation) bool {
	return slices.ContainsFunc(r.failure.Operations, func(other check.Operation) bool { return other.ID == o.id })
}

func methodOf(c *call) string { return c.request.Name[strings.LastIndexByte(c.request.Name, '.')+1:] }

var wrongLeader = regexp.MustCompile(`(?i)(wrong|not)_?leader("|:true)`)

// isAnswered reports whether a request got a reply, other than one that only says that the server is not the leader.
func (s *scope) isAnswered(c *call) bool {
	if c.reply == nil || wrongLeader.MatchString(s.formatMessage(c.reply)) {
		return false
	}
	return c.byLeader || s.groupSize() == 1 || !s.isEmpty(c.reply)
}

// changesDuring returns the rows for the changes that a server made while it handled a request.
func (b *builder) changesDuring(c *call) (rows []*row) {
	for _, r := range b.changes {
		if r.node == c.request.Peer && c.arrived < r.at && r.at < c.answered && !r.change.onlyConfig() {
			rows = append(rows, r)
		}
	}
	return rows
}

// A series is a request about the shard, with all its repetitions that got the same reply.
type series struct {
	request, reply string // reply is "" if the requests were not answered
	calls          []*call
}

func (b *builder) addRequests() {
	if !b.isSharded() {
		return
	}
	b.addStoredConfigs()

	var all []*series
	byText := map[[2]string]*series{}
	lastAnswer := map[string]int{}
	for _, c := range b.calls {
		if !b.isMove(c) || !b.concernsShard(c) {
			continue
		}

		request := b.nameOf(c.request.Node).En + b.nameOf(c.request.Peer).En + methodOf(c) + b.formatMessage(c.request)
		reply := ""
		if b.isAnswered(c) {
			reply = b.formatMessage(c.reply)
			lastAnswer[request] = c.sent
		}
		s := byText[[2]string{request, reply}]
		if s == nil {
			s = &series{request: request, reply: reply}
			byText[[2]string{request, reply}] = s
			all = append(all, s)
		}
		s.calls = append(s.calls, c)
	}

	for _, s := range all {
		if s.reply == "" {
			// It is normal to try a few servers before the leader answers.
			s.calls = slices.DeleteFunc(s.calls, func(c *call) bool { return c.sent < lastAnswer[s.request] })
		}
		if s.reply != "" || len(s.calls) >= manyTimes || (len(s.calls) > 0 && lastAnswer[s.request] == 0) {
			b.add(b.seriesRow(s))
		}
	}
}

// concernsShard reports whether a request names the shard. One that names no shard counts if the key's value travels
// with it.
func (b *builder) concernsShard(c *call) bool {
	if named := b.shardsIn(c); len(named) > 0 {
		return slices.Contains(named, b.shard)
	}
	return b.valueIn(c.request) != "" || b.valueIn(c.reply) != ""
}

// valueIn returns the latest value of the key that a message contains, or "". The message may be nil.
func (b *builder) valueIn(message *sim.Record) string {
	for _, r := range slices.Backward(b.changes) {
		if value := r.change.stored(); carries(message, value) && b.Time(r.at) <= message.T {
			return value
		}
	}
	return ""
}

func (b *builder) seriesRow(s *series) *row {
	first, last := s.calls[0], s.calls[len(s.calls)-1]
	r := &row{at: first.sent, node: first.request.Node, who: b.nameOf(first.request.Node), code: b.findSender(first)}

	outcome := i18n.New("gets no answer from a leader", "没有收到领导者的回复")
	if s.reply != "" {
		r.at = first.arrived
		outcome = b.formatWithValue(first.reply)
		if !slices.ContainsFunc(s.calls, func(c *call) bool { return c.returned >= 0 }) {
			outcome = outcome.Add(i18n.New(", but the reply does not arrive", "，但回复没有送达"))
		}
	}
	r.what = i18n.Sprintf("→ %v %s%v: %v", "→ %v %s%v：%v",
		b.nameOf(first.request.Peer), methodOf(first), b.formatWithValue(first.request), outcome)

	repeats := len(s.calls) >= manyTimes
	if repeats {
		r.what = r.what.Add(i18n.Sprintf(" (%d× until %s)", "（%d 次，直到 %s）", len(s.calls), seconds(last.request.T)))
		r.essential = b.End-last.request.T < sim.Second
	}
	// If the request changes nothing, the condition that prevents it may be the mistake. Until 2024, however, most
	// requests only read.
	if s.reply != "" && (repeats || (b.layout.Since2025 && b.changesDuring(first) == nil)) {
		r.code = append(r.code, b.findDecision(last)...)
	}
	return r
}

// A storedConfig is a controller's attempt to put a configuration into its key/value store, in the design since 2025.
type storedConfig struct {
	key      string
	version  int
	config   *shards.Config
	accepted bool
	row      *row
}

// addStoredConfigs adds rows for the stored configurations that move the shard, and for the last few.
func (b *builder) addStoredConfigs() {
	if !b.layout.Since2025 {
		return
	}

	type attempt struct {
		node int
		what i18n.Text
	}
	seen := map[attempt]bool{}
	for _, c := range b.calls {
		if b.groupOf(c.request.Peer) != 0 || c.reply == nil || b.configIn(c.request) == nil {
			continue
		}
		s := b.newStoredConfig(c)
		if a := (attempt{s.row.node, s.row.what}); !seen[a] {
			seen[a] = true
			b.stores = append(b.stores, s)
		}
	}
	slices.SortFunc(b.stores, func(x, y *storedConfig) int { return x.row.at - y.row.at })

	const lastFew = 2
	owners := map[int]int{} // by the number of the configuration
	for i, s := range b.stores {
		owner := s.config.OwnerOf(b.shard)
		rival, known := owners[s.config.Num]
		if owner != owners[s.config.Num-1] || (known && rival != owner) || i >= len(b.stores)-lastFew {
			b.add(s.row)
		}
		if !known {
			owners[s.config.Num] = owner
		}
	}
}

func (b *builder) newStoredConfig(c *call) *storedConfig {
	s := &storedConfig{key: b.fieldText(c.request, "Key"), config: b.configIn(c.request)}
	s.version, _ = strconv.Atoi(b.fieldText(c.request, "Version"))
	s.accepted = b.fieldText(c.reply, "Err") == `"OK"`

	what := i18n.Sprintf("stores %s = configuration %d", "保存 %s = 配置 %d", s.key, s.config.Num)
	if !s.accepted {
		what = i18n.Sprintf("tries to store %s = configuration %d", "试图保存 %s = 配置 %d", s.key, s.config.Num)
	}
	if owner := s.config.OwnerOf(b.shard); owner > 0 {
		what = what.Add(i18n.Sprintf(" (shard %d in group %d)", "（分片 %d 属于组 %d）", b.shard, owner))
	}
	if !s.accepted {
		what = what.Add(i18n.Sprintf(": %s", "：%s", b.formatMessage(c.reply)))
	}
	s.row = &row{at: c.answered, node: c.request.Node, who: b.nameOf(c.request.Node), what: what, code: b.findSender(c)}
	return s
}

// addOperations adds rows for the operations that show the failure, and for the controllers that worked on the shard.
func (b *builder) addOperations() {
	for _, o := range b.operations {
		switch {
		case o.hasKey && (o == b.failed || b.isSuspect(o)):
			b.add(b.operationRow(o))
		case !o.hasKey && b.isSharded() && b.layout.Since2025:
			b.addController(o)
		}
	}
}

// lastAnswer returns the RPC that decided an operation's result. For a stuck operation, it returns the last RPC that
// was answered, preferably by a leader. The result may be nil.
func (b *builder) lastAnswer(o *operation) (last *call) {
	rank := func(c *call) int {
		switch {
		case o.end >= 0:
			return 0
		case b.End-c.request.T > 2*sim.Second:
			return -1
		case c.byLeader && b.isAnswered(c):
			return 2
		case b.isAnswered(c):
			return 1
		}
		return 0
	}
	for _, c := range o.calls {
		inTime := c.returned >= 0 && (o.end < 0 || c.returned < o.end)
		if inTime && b.storesKeys(c.request.Peer) && rank(c) >= 0 && (last == nil || rank(c) >= rank(last)) {
			last = c
		}
	}
	return last
}

func (b *builder) operationRow(o *operation) *row {
	r := &row{at: o.end, node: o.node, who: b.nameOf(o.node), essential: true}
	r.what = i18n.Sprintf("%s returns %s", "%s 返回 %s", shorten(o.text, maxCall), shorten(o.result, maxCall))
	switch {
	case o.end < 0 && o == b.failed:
		r.at = len(b.Marks) - 1
		r.what = i18n.Sprintf("%s has been waiting since %s", "%s 从 %s 起一直在等待",
			shorten(o.text, maxCall), seconds(b.Time(o.begin)))
	case o.end < 0:
		r.at = o.begin
		r.what = i18n.Sprintf("calls %s, which has not returned", "调用 %s，尚未返回", shorten(o.text, maxCall))
		return r
	}

	// An earlier write needs an explanation only if it left no trace in the variables.
	stored := slices.ContainsFunc(b.changes, func(r *row) bool {
		return o.begin < r.at && r.at < o.end && strings.HasSuffix(r.change.stored(), o.value)
	})
	if o != b.failed && (!o.isWrite || stored) {
		return r
	}

	answer := b.lastAnswer(o)
	r.details = b.describeTries(o, answer)
	if answer != nil && (o.end >= 0 || b.isAnswered(answer)) { // a follower is right to refuse
		r.code = b.findDecision(answer)
	}
	if o.end < 0 && b.isSharded() && !b.asksController(o) {
		r.details = append(r.details, i18n.New("the clerk no longer asks for the configuration", "clerk 不再查询配置"))
		answer = nil
	}
	if answer == nil || !b.isAnswered(answer) {
		r.code = append(r.code, b.findClientDecisions(o)...)
	}
	return r
}

// asksController reports whether a stuck operation has asked for the configuration in the last seconds of the trace.
func (b *builder) asksController(o *operation) bool {
	const patience = 4 * sim.Second
	return b.End-b.Time(o.begin) < patience || slices.ContainsFunc(o.calls, func(c *call) bool {
		return b.groupOf(c.request.Peer) == 0 && b.End-c.request.T < patience
	})
}

// describeTries says which reply an operation got, and what became of its other requests.
func (b *builder) describeTries(o *operation, answer *call) (details []i18n.Text) {
	var unanswered []*call
	equalReplies := 0
	for _, c := range o.calls {
		switch {
		case !b.storesKeys(c.request.Peer):
		case c.returned < 0:
			unanswered = append(unanswered, c)
		case answer != nil && c.request.Peer == answer.request.Peer && slices.Equal(c.reply.Data, answer.reply.Data):
			equalReplies++
		}
	}

	if answer != nil {
		text := i18n.Sprintf("%v answered %s", "%v 回复 %s", b.serverName(answer.request.Peer), b.formatMessage(answer.reply))
		if equalReplies > 1 {
			text = text.Add(i18n.Sprintf(" (%d×)", "（%d 次）", equalReplies))
		}
		details = append(details, text)
	}
	if n := len(unanswered); n > 0 && (answer == nil || !b.isAnswered(answer) || (o.isWrite && o.end >= 0)) {
		details = append(details, i18n.Sprintf("requests without a reply: %d, the last one to %v",
			"没有回复的请求：%d 个，最后一个发往%v", n, b.serverName(unanswered[n-1].request.Peer)))
	}
	return details
}

// addController adds a row for the end of a controller's operation, such as ChangeConfigTo, if that end may matter.
func (b *builder) addController(o *operation) {
	moves := slices.ContainsFunc(o.calls, func(c *call) bool { return b.isMove(c) && b.concernsShard(c) })
	r := &row{at: o.end, node: o.node, who: b.nameOf(o.node), essential: o == b.failed}
	text := shorten(o.text, maxCall)
	controllerFails := b.failed != nil && !b.failed.hasKey
	wrongConfig := controllerFails && b.failed.end >= 0
	switch {
	case o.crash >= 0 && (moves || controllerFails):
		r.at = o.crash
		r.what = i18n.Sprintf("crashes during %s", "在 %s 期间崩溃", text)
	case o.end < 0 && (moves || o == b.failed):
		r.at = len(b.Marks) - 1
		r.what = i18n.Sprintf("%s has been running since %s", "%s 从 %s 起一直在运行", text, seconds(b.Time(o.begin)))
		r.code = b.findClientDecisions(o)
	case o.end >= 0 && strings.HasPrefix(o.text, "Query") && o == b.failed:
		r.what = i18n.Sprintf("%s returns %s", "%s 返回 %s", text, shorten(o.result, maxCall))
	case o.end >= 0 && !strings.HasPrefix(o.text, "Query") && (wrongConfig || (moves && b.givesUp(o))):
		r.what = i18n.Sprintf("%s returns", "%s 返回", text)
		r.code = b.findClientDecisions(o)
	default:
		return
	}
	b.add(r)
}

// givesUp reports whether the last request that a controller's operation sent about the shard got no answer.
func (b *builder) givesUp(o *operation) bool {
	for _, c := range slices.Backward(o.calls) {
		if b.isMove(c) && b.concernsShard(c) {
			return c.returned < 0 || !b.isAnswered(c)
		}
	}
	return false
}

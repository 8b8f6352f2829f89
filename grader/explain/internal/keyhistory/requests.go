package keyhistory

// This file makes the rows for the requests that move the shard, for the configurations that a controller stores, and
// for the clients' operations.

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/shards"
	"github.com/raftlab/raftlab/internal/sim"
)

// indexMessages fills r.operations and r.calls from the trace's requests. It also finds r.leads and r.layout.
func (r *run) indexMessages() {
	byLeader := map[int]bool{} // by the position of a message
	for at := range r.Marks {
		switch rec := r.Record(at); {
		case rec == nil:
		case rec.Kind == sim.RecObserve:
			if rec.Status.Role == sim.Leader && !r.leads[rec.Node] {
				r.leadsSince[rec.Node] = rec.T
			}
			r.leads[rec.Node] = rec.Status.Role == sim.Leader
		case rec.Kind == sim.RecCrash:
			delete(r.leads, rec.Node)
		case rec.Kind == sim.RecSend && r.leads[rec.Node] && r.groupOf(rec.Node) != r.groupOf(rec.Peer):
			byLeader[at] = true
		}
	}

	operations := map[*exectrace.Request]*operation{}
	for _, q := range r.Requests {
		switch {
		case q.From < 0 && r.groupOf(q.To) < 0:
			operations[q] = r.newOperation(q)
			r.operations = append(r.operations, operations[q])
		case q.From >= 0 && r.groupOf(q.From) != r.groupOf(q.To):
			r.addCall(&call{
				request: r.Record(q.Sent), reply: r.Record(q.Answered), fate: q.Fate,
				sent: q.Sent, arrived: q.Arrived, answered: q.Answered, returned: q.Returned,
				byLeader: byLeader[q.Answered], operation: operations[q.During],
			})
		}
	}
}

func (r *run) addCall(c *call) {
	r.calls = append(r.calls, c)
	if c.operation != nil {
		c.operation.calls = append(c.operation.calls, c)
	}
	asksController := r.isSharded() && r.groupOf(c.request.Peer) == 0
	if r.layout == nil && asksController && c.reply != nil {
		r.layout = r.configIn(c.reply)
	}
}

// manyTimes is the number of equal requests from which their sender counts as stuck.
const manyTimes = 6

// patience is the time before the end of the trace in which a stuck node has certainly tried again.
const patience = 2 * sim.Second

// isStuck reports whether a node repeats a request until the end, and so may hold up the failing operation. Another
// sender can't do that once the test has cut it off.
func (r *run) isStuck(tries []*call) bool {
	if len(tries) < manyTimes || (r.isCutOff(tries) && !r.isOfFailure(tries[0])) {
		return false
	}
	return r.End-tries[len(tries)-1].request.T < sim.Second && r.End-tries[0].request.T > patience
}

func (r *run) isOfFailure(c *call) bool { return c.operation != nil && c.operation == r.failed }

// isCutOff reports whether the last repetitions of a request were all lost because the test has cut their sender off
// from the whole group. A sender that keeps asking one unreachable server could have asked another.
func (r *run) isCutOff(tries []*call) bool {
	request := tries[0].request
	isReachable := func(server int) bool { return !r.IsCut(request.Node, server) }
	return every(tries[max(0, len(tries)-manyTimes):], func(c *call) bool { return c.fate == exectrace.CutOff }) &&
		!slices.ContainsFunc(r.serversOf(r.groupOf(request.Peer)), isReachable)
}

// stuckRow returns the row of the stuck request that matters most, or nil. That is a request of the failing operation
// itself. Otherwise it is the earliest one, because later ones usually wait for it.
func (b *builder) stuckRow() (earliest *row) {
	for _, r := range b.rows {
		switch {
		case !b.isStuck(r.tries):
		case b.isOfFailure(r.call):
			return r
		case earliest == nil:
			earliest = r
		}
	}
	return earliest
}

func (c *call) isLost() bool { return c.fate.IsLost() }

// every reports whether ok accepts every call.
func every(calls []*call, ok func(*call) bool) bool {
	return !slices.ContainsFunc(calls, func(c *call) bool { return !ok(c) })
}

// isMove reports whether a request to a group comes from another group or from a controller, and not from a clerk.
func (r *run) isMove(c *call) bool {
	return r.groupOf(c.request.Peer) > 0 && !c.operation.isAboutKey()
}

// shardsIn returns the numbers of the shards that a request names.
func (r *run) shardsIn(c *call) []int {
	return shards.Inspect(c.request.Data, r.failure.Decode(c.request.Data)).Shards
}

// shardsMovedBy is like shardsIn, but returns nil unless the request belongs to a move. c may be nil.
func (r *run) shardsMovedBy(c *call) []int {
	if c == nil || !r.isMove(c) {
		return nil
	}
	return r.shardsIn(c)
}

func (r *run) isSuspect(o *operation) bool {
	return slices.ContainsFunc(r.failure.Operations, func(other check.Operation) bool { return other.ID == o.id })
}

func methodOf(c *call) string { return c.request.Name[strings.LastIndexByte(c.request.Name, '.')+1:] }

var wrongLeader = regexp.MustCompile(`(?i)(wrong|not)_?leader("|:true)`)

// isAnswered reports whether a request got a reply, other than one that only says that the server is not the leader.
// c may be nil.
func (s *scope) isAnswered(c *call) bool {
	if c == nil || c.reply == nil || wrongLeader.MatchString(s.formatMessage(c.reply)) {
		return false
	}
	return c.byLeader || s.groupSize() == 1 || !s.isEmpty(c.reply)
}

// isAnsweredByLeader is like isAnswered, but the server must also have considered itself the leader.
func (s *scope) isAnsweredByLeader(c *call) bool { return c.byLeader && s.isAnswered(c) }

// A series is a request of a move, with all its repetitions that got the same reply.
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
		if !b.isMove(c) {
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

	var elsewhere *series // the first stuck request about another shard, for which this one may have to wait
	for _, s := range all {
		if s.reply == "" {
			// It is normal to try a few servers before the leader answers.
			s.calls = slices.DeleteFunc(s.calls, func(c *call) bool { return c.sent < lastAnswer[s.request] })
		}
		isStray := s.reply == "" && len(s.calls) < manyTimes && lastAnswer[s.request] > 0 // a few tries after the answer
		switch {
		case len(s.calls) == 0 || isStray:
		case b.concernsShard(s.calls[0]):
			b.add(b.seriesRow(s))
		case elsewhere == nil && b.isStuck(s.calls) && s.reply != "":
			elsewhere = s
		}
	}
	if elsewhere != nil && b.lastRow(func(r *row) bool { return b.isStuck(r.tries) }) == nil {
		b.add(b.seriesRow(elsewhere))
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
	r := &row{at: first.sent, node: first.request.Node, tries: s.calls, call: last, code: b.findSender(first)}
	r.who = b.actorName(r.node, first.operation)

	outcome := b.describeSilence(s.calls)
	if s.reply != "" {
		r.at = first.arrived
		outcome = b.formatWithValue(first.reply)
		if every(s.calls, (*call).isLost) {
			outcome = outcome.Add(i18n.New(", but the reply does not arrive", "，但回复没有送达"))
		}
	}
	r.what = i18n.Sprintf("→ %v %s%v: %v", "→ %v %s%v：%v",
		b.nameOf(first.request.Peer), methodOf(first), b.formatWithValue(first.request), outcome)

	if len(s.calls) > 1 {
		r.what = r.what.Add(i18n.Sprintf(" (%d× until %s)", "（%d 次，直到 %s）", len(s.calls), seconds(last.request.T)))
	}
	if slices.ContainsFunc(b.calls, first.retries) {
		r.what = r.what.Add(i18n.New(" (a retry)", "（重试）"))
	}
	if s.reply != "" && !b.isStuck(s.calls) {
		r.call = first // it is the one that takes effect
	}
	return r
}

// describeSilence says what became of requests that no leader has answered.
func (r *run) describeSilence(tries []*call) i18n.Text {
	switch {
	case every(tries, func(c *call) bool { return c.fate == exectrace.InFlight }):
		return i18n.New("has no answer yet", "尚未收到回复")
	case r.isCutOff(tries):
		return i18n.New("gets no answer, because the test has cut the link", "没有收到回复，因为测试切断了链路")
	}
	return i18n.New("gets no answer from a leader", "没有收到领导者的回复")
}

// retries reports whether c repeats an earlier request whose reply had not arrived.
func (c *call) retries(earlier *call) bool {
	unanswered := earlier.sent < c.sent && !happensBy(earlier.returned, c.sent)
	return unanswered && earlier.request.Node == c.request.Node && c.asksLike(earlier)
}

// asksLike reports whether two requests have the same method and arguments.
func (c *call) asksLike(other *call) bool {
	return c.request.Name == other.request.Name && slices.Equal(c.request.Data, other.request.Data)
}

// getsReplyOf reports whether one server has given the same reply to two answered requests.
func (c *call) getsReplyOf(other *call) bool {
	return c.request.Peer == other.request.Peer && slices.Equal(c.reply.Data, other.reply.Data)
}

// A storedConfig is a controller's attempt to put a configuration into its key/value store, in the design since 2025.
type storedConfig struct {
	key      string
	version  int
	config   *shards.Config
	owner    int // of the shard
	accepted bool
	row      *row
}

// addStoredConfigs adds a row for each attempt to store a configuration.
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
			b.add(s.row)
		}
	}
	slices.SortFunc(b.stores, func(x, y *storedConfig) int { return x.row.at - y.row.at })
}

func (b *builder) newStoredConfig(c *call) *storedConfig {
	s := &storedConfig{key: b.fieldText(c.request, "Key"), config: b.configIn(c.request)}
	s.version, _ = strconv.Atoi(b.fieldText(c.request, "Version"))
	s.owner = s.config.OwnerOf(b.shard)
	s.accepted = b.fieldText(c.reply, "Err") == `"OK"`

	// A value may hold several configurations, such as the current and the next one.
	var configs []i18n.Text
	for _, config := range shards.JSONConfigs(c.request.Data) {
		text := i18n.Sprintf("configuration %d", "配置 %d", config.Num)
		if owner := config.OwnerOf(b.shard); owner > 0 {
			text = text.Add(i18n.Sprintf(" (shard %d in group %d)", "（分片 %d 属于组 %d）", b.shard, owner))
		}
		configs = append(configs, text)
	}
	value := i18n.Join(configs, i18n.New(" and ", "，以及"))

	what := i18n.Sprintf("stores %s = %v", "保存 %s = %v", s.key, value)
	if !s.accepted {
		what = i18n.Sprintf("tries to store %s = %v", "试图保存 %s = %v", s.key, value)
		what = what.Add(i18n.Sprintf(": %s", "：%s", b.formatMessage(c.reply)))
	}
	if c.isLost() {
		what = what.Add(i18n.New(", but the reply does not arrive", "，但回复没有送达"))
	} else if b.fieldText(c.reply, "Err") == `"ErrVersion"` && slices.ContainsFunc(b.calls, c.retries) {
		what = what.Add(i18n.New(" (a retry, so this means ErrMaybe)", "（这是重试，所以意味着 ErrMaybe）"))
	}
	s.row = &row{at: c.answered, node: c.request.Node, who: b.actorName(c.request.Node, nil), what: what, call: c, code: b.findSender(c)}
	return s
}

// addOperations adds rows for the operations that show the failure, and for the controllers.
func (b *builder) addOperations() {
	hasControllers := b.isSharded() && b.layout.Since2025
	for _, o := range b.operations {
		showsFailure := o == b.failed || o == b.lost || b.isSuspect(o)
		switch {
		case o.hasKey && showsFailure:
			b.add(b.operationRow(o))
		case hasControllers && (o.changesConfig() || b.isStuckOperation(o)):
			b.add(b.controllerRow(o))
		}
	}
}

// isStuckOperation reports whether the run fails because o never returns.
func (r *run) isStuckOperation(o *operation) bool { return o == r.failed && !o.hasReturned() }

// lastAnswer returns the RPC that decided an operation's result. For a stuck operation, it returns the last RPC that
// was answered, preferably by a leader. Both o and the result may be nil.
func (s *scope) lastAnswer(o *operation) (last *call) {
	if o == nil {
		return nil
	}

	rank := func(c *call) int {
		switch {
		case o.end >= 0:
			return 0
		case s.End-c.request.T > patience:
			return -1
		case s.isAnsweredByLeader(c):
			return 2
		case s.isAnswered(c):
			return 1
		}
		return 0
	}
	best := 0
	for _, c := range s.requestsOf(o) {
		inTime := c.returned >= 0 && o.runsAfter(c.returned)
		if inTime && rank(c) >= best {
			last, best = c, rank(c)
		}
	}
	return last
}

func (b *builder) operationRow(o *operation) *row {
	r := &row{at: o.end, node: o.node, who: b.nameOf(o.node), operation: o, call: b.lastAnswer(o)}
	r.what = i18n.Sprintf("%s returns %s", "%s 返回 %s", shorten(o.text, maxCall), shorten(o.result, maxCall))
	switch {
	case b.isStuckOperation(o):
		r.at = len(b.Marks) - 1
		r.what = i18n.Sprintf("%s has been waiting since %s", "%s 从 %s 起一直在等待",
			shorten(o.text, maxCall), seconds(b.Time(o.begin)))
	case o.end < 0:
		r.at = o.begin
		r.what = i18n.Sprintf("calls %s, which has not returned", "调用 %s，尚未返回", shorten(o.text, maxCall))
	case o.result == "OK" && b.isVoid[o.method()]:
		r.what = i18n.Sprintf("%s returns", "%s 返回", shorten(o.text, maxCall))
	}

	if o == b.failed {
		r.details = b.describeTries(o, r.call)
	}
	return r
}

// describeTries says which reply an operation got, and what became of its other requests.
func (s *scope) describeTries(o *operation, answer *call) (details []i18n.Text) {
	var unanswered []*call
	equalReplies := 0
	for _, c := range s.requestsOf(o) {
		switch {
		case c.returned < 0:
			unanswered = append(unanswered, c)
		case answer != nil && c.getsReplyOf(answer):
			equalReplies++
		}
	}

	if answer != nil {
		text := i18n.Sprintf("%v answered %s", "%v 回复 %s", s.serverName(answer.request.Peer), s.formatMessage(answer.reply))
		if equalReplies > 1 {
			text = text.Add(i18n.Sprintf(" (%d×)", "（%d 次）", equalReplies))
		}
		details = append(details, text)
	}
	mayRepeatWrite := o.isWrite && o.end >= 0 // a request without a reply may have taken effect too
	if n := len(unanswered); n > 0 && (!s.isAnswered(answer) || mayRepeatWrite) {
		details = append(details, i18n.Sprintf("requests without a reply: %d, the last one to %v",
			"没有回复的请求：%d 个，最后一个发往%v", n, s.serverName(unanswered[n-1].request.Peer)))
	}
	return details
}

// controllerRow returns the row for the end of a controller's operation, such as ChangeConfigTo.
func (b *builder) controllerRow(o *operation) *row {
	r := &row{at: o.end, node: o.node, who: b.actorName(o.node, o), operation: o}
	r.what = i18n.Sprintf("%s returns", "%s 返回", o.method())
	switch {
	case o.crash >= 0:
		r.at = o.crash
		r.what = i18n.Sprintf("crashes during %s", "在 %s 期间崩溃", o.method())
	case o.end < 0:
		r.at = len(b.Marks) - 1
		r.what = i18n.Sprintf("%s has been running since %s", "%s 从 %s 起一直在运行", o.method(), seconds(b.Time(o.begin)))
		if recent := o.calls[max(0, len(o.calls)-manyTimes):]; len(recent) > 0 && b.isCutOff(recent) {
			r.what = r.what.Add(i18n.New(", and the test has cut its links", "，测试切断了它的链路"))
		}
	}
	return r
}

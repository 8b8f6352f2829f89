package keyhistory

// This file finds the rows that no correct service shows. The history is about the first one, because the later
// ones are often its consequences.

import (
	"bytes"
	"go/ast"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/explain/internal/place"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/shards"
	"github.com/raftlab/raftlab/internal/sim"
)

// A finding is a row to build the history around.
type finding struct {
	kind    MistakeKind // Unknown if the row may be right by itself
	row     *row        // may be a new row, which is shown only if the finding is chosen
	reason  i18n.Text
	related []*row // the other rows that the reason refers to; may contain nil
}

// findFirstMistake returns the earliest row that no correct service shows and that can cause the failure, or nil.
// If a value is lost in a move, it returns the rows of that move without a Mistake.
func (b *builder) findFirstMistake() (*finding, *Mistake) {
	findings := slices.Concat(b.findWrongRestores((*restoreChecker).check), b.findLoneChanges())
	if b.isSharded() {
		findings = slices.Concat(findings, b.findFallingNumbers(), b.findOlderConfigs(), b.findLateWrites(), b.findLostValue())
	}
	isUnrelated := func(f finding) bool { return !b.canCause(f.kind, f.row.at) }
	findings = slices.DeleteFunc(findings, isUnrelated)
	if !slices.ContainsFunc(findings, func(f finding) bool { return f.kind.IsWrongStep() }) {
		findings = slices.DeleteFunc(append(findings, b.findWrongRestores((*restoreChecker).checkEncodedFields)...), isUnrelated)
	}
	if len(findings) == 0 {
		return b.findRepeatedAppend()
	}

	slices.SortStableFunc(findings, func(x, y finding) int { return x.row.at - y.row.at })
	f := findings[0]
	if f.kind == LastCopy && !b.Full && b.failed != nil {
		// If the value never reached the new owner, the removal itself is probably right.
		holder := b.lastChange(f.row.at, func(c *change) bool { return c.stored() != "" })
		if move := b.findBrokenMove(holder, f.row); move != nil {
			return move, nil
		}
	}

	m := b.newMistake(f)
	m.later = b.findLaterMistakes(findings)
	f.row.code, f.row.place = m.Code, m.Place
	return &f, m
}

// findLaterMistakes returns the value of Mistake.later for the first of the findings, which are in chronological order.
func (b *builder) findLaterMistakes(findings []finding) (later []*Mistake) {
	seen := map[MistakeKind]bool{findings[0].kind: true}
	for _, f := range findings[1:] {
		if f.kind.IsWrongStep() && !seen[f.kind] && f.row != findings[0].row {
			later = append(later, b.newMistake(f))
		}
		seen[f.kind] = true
	}
	return later
}

func (b *builder) newMistake(f finding) *Mistake {
	m := &Mistake{Kind: f.kind, Node: f.row.node, At: f.row.at, Code: slices.Clone(f.row.code), Place: b.placeOfChange(f)}
	if c := f.row.change; c != nil {
		m.Code = slices.Concat(m.Code, b.findWrites(c), b.findOrigin(c))
	}
	if overwrite := b.findOverwrite(m); overwrite >= 0 {
		m.Code, m.Overwrites = slices.Insert(m.Code, 0, overwrite), true
	}
	return m
}

// placeOfChange returns the statement that made the change which a finding's sentence is about, or nil. The sentence
// about a restored state is about no single statement.
func (b *builder) placeOfChange(f finding) *place.Place {
	c := f.row.change
	if c == nil || f.kind == NotRestored || f.kind == WrongRestore {
		return nil
	}
	if f.kind == LastCopy && b.hasSentAway(f.row) {
		return nil // a correct group also deletes a shard that it has handed over
	}

	for _, v := range c.versions {
		for _, x := range v.changed {
			isMeant := x.ofKey
			if f.kind == NumberGoesBack {
				isMeant = numberFalls(x, v.previous[x], v.state[x])
			}
			if _, lasts := c.delta[x]; lasts && isMeant {
				return place.Changes(b.Trace, v.at, x.path.Fields()...)
			}
		}
	}
	return nil
}

// hasSentAway reports whether the group that removes a value in a row has sent that value away since it last got it.
func (b *builder) hasSentAway(removal *row) bool {
	holder := b.lastChange(removal.at, func(c *change) bool { return c.stored() != "" })
	return b.findDeparture(removal.change.group, holder.change.stored(), removal.at) >= 0
}

// canCause reports whether a mistake at the given position can have caused the failure.
func (r *run) canCause(kind MistakeKind, at int) bool {
	if r.failed.returnsBefore(at) {
		return false // the trace goes on after the wrong answer
	}

	switch r.failure.Property {
	case check.ExactlyOnce:
		return kind != LastCopy && kind != LateWrite // they lose a write, but don't repeat one
	case check.ClientProgress:
		return kind != AppliedTwice && kind != LateWrite // they only change the key's value
	}
	return true
}

// findRepeatedAppend finds the first change that applies an Append although its text is in the value already.
func (b *builder) findRepeatedAppend() (*finding, *Mistake) {
	for _, r := range b.changes {
		for _, v := range sorted(r.change.delta) {
			before, after := r.change.versions[0].previous.textOf(v), r.change.last().state.textOf(v)
			added, grows := strings.CutPrefix(after, before)
			repeatsText := grows && isRecognizable(added) && strings.Contains(before, added)
			if !v.ofKey || !repeatsText {
				continue
			}
			// Other writes could produce the same text.
			isAppend := func(o *operation) bool { return o.key == b.key && o.value == added && o.method() == "Append" }
			writers := b.countWriters(added, func(text, value string) bool { return strings.Contains(value, text) })
			if i := slices.IndexFunc(b.operations, isAppend); i >= 0 && writers == 1 && b.canCause(AppliedTwice, r.at) {
				return b.describeRepetition(r, v, b.operations[i])
			}
		}
	}
	return nil, nil
}

func (b *builder) describeRepetition(r *row, v *variable, o *operation) (*finding, *Mistake) {
	first := b.changes[slices.IndexFunc(b.changes, func(r *row) bool { return r.change.holds(o.value) })]
	move := b.lastRowBefore(r.at, func(m *row) bool { return m.moves(o.value) })
	f := &finding{AppliedTwice, r, i18n.Sprintf("%v appends %s once, but server %d adds it to the value a second time.",
		"%v 只追加了一次 %s，但服务器 %d 第二次把它加到了值里。", b.nameOf(o.node), quote(o.value), r.node), []*row{first, move}}

	versions := b.versionsIn(r.node, b.lifeAt(r.node, r.at).begin, r.at+1)
	got := versions[slices.IndexFunc(versions, func(v *version) bool { return v.state.holds(o.value) })]
	if got.turn == nil || got.turn.Restores() {
		r.details = append(r.details, i18n.Sprintf("server %d has the first one from a snapshot, since %s",
			"服务器 %d 的第一份来自快照（%s）", r.node, seconds(b.Time(got.at))))
		r.code = b.findSnapshotCode(r.node, r.at, nil)
	} else if b.isReplay(r, o) {
		r.details = append(r.details, i18n.Sprintf("server %d restarted at %s, and is replaying its log",
			"服务器 %d 在 %s 重启，正在重放日志", r.node, seconds(b.Time(b.lifeAt(r.node, r.at).begin))))
	}

	code := b.findCode(r)
	key := slices.IndexFunc(v.path, func(step exectrace.Step) bool { return step.Kind == exectrace.Key })
	r.place = b.placeOfChange(*f)
	return f, &Mistake{
		Kind: f.kind, Node: r.node, At: r.at, Code: code, Place: r.place,
		Operation: o.begin, Field: v.path[:key].LastField(),
	}
}

// textOf returns the text of a variable. If it is one piece of a list, the result has all pieces.
func (st state) textOf(v *variable) (text string) {
	variables := sorted(st)
	slices.SortStableFunc(variables, func(a, b *variable) int { return len(a.name) - len(b.name) }) // [9] before [10]
	for _, other := range variables {
		if other == v || (v.isPiece() && patternOf(other.path) == patternOf(v.path)) {
			text += st[other].Text
		}
	}
	return text
}

// has reports whether `ok` accepts one of the changed variables.
func (c *change) has(ok func(v *variable, before, after *exectrace.Value) bool) bool {
	for v, values := range c.delta {
		if ok(v, values[0], values[1]) {
			return true
		}
	}
	return false
}

// findLoneChanges finds changes of the key's value that bypass the log.
func (b *builder) findLoneChanges() (findings []finding) {
	// Only a variable in which the applier stores a client's value is certain to be replicated. One that it merely
	// deletes may be a cache, or a table of pending requests.
	replicated := map[*variable]bool{}
	for _, r := range b.changes {
		for v, values := range r.change.delta {
			if now := v.keyText(values[1]); now != "" && r.change.turn.OfApplier && !replicated[v] {
				replicated[v] = b.countWriters(now, strings.HasSuffix) > 0 && !b.isUnread(v)
			}
		}
	}

	for _, r := range b.changes {
		c := r.change
		// To drop a value, or to copy one that the server has, may be the upkeep of a cache.
		bypassesLog := func(v *variable, _, after *exectrace.Value) bool {
			return replicated[v] && !isZero(after) && !c.held(after.Text)
		}
		if !c.turn.OfApplier && c.has(bypassesLog) && b.staysAlone(r) {
			findings = append(findings, finding{kind: OneReplica, row: r, reason: i18n.Sprintf(
				"Only server %d changes the key's value, and not for an entry of the log.",
				"只有服务器 %d 修改了这个键的值，而且不是在应用日志条目时修改的。", r.node)})
		}
	}
	return findings
}

// staysAlone reports whether no other replica makes a row's change, although all of them have had the time.
func (b *builder) staysAlone(r *row) bool {
	later := b.Since(b.Time(r.at) + sim.Second)
	if len(r.change.servers) > 1 || b.groupSize() == 1 || later == len(b.Marks) {
		return false
	}
	return !slices.ContainsFunc(b.serversOf(r.change.group), func(server int) bool {
		l := b.lifeAt(server, r.at)
		return l == nil || l.end < later || b.WasFrozen(server, b.Time(r.at), b.Time(later))
	})
}

// numberName matches the names of fields that hold the number of a configuration, but not those of counters.
var numberName = regexp.MustCompile(`(?i)^((last|max|cur|current)?(config|conf|cfg)?)num$`)

// numberFalls reports whether a change lowers the number of a configuration. A reset to 0 doesn't count, because it
// belongs to deleting a shard.
func numberFalls(v *variable, before, after *exectrace.Value) bool {
	isNumber := !v.ofKey && !v.byOthers && numberName.MatchString(v.path.LastField())
	if !isNumber || before == nil || after == nil {
		return false
	}
	return 0 < after.Number && after.Number < before.Number
}

// findFallingNumbers finds applied entries that lower the number of a configuration.
func (b *builder) findFallingNumbers() (findings []finding) {
	for _, r := range b.changes {
		if r.change.has(numberFalls) && r.change.turn.HasCommand {
			findings = append(findings, finding{kind: NumberGoesBack, row: r, reason: i18n.Sprintf(
				"%v goes back to the number of an older configuration.", "%v 退回到了更旧的配置编号。", r.who)})
		}
	}
	return findings
}

// published returns the accepted configurations under the key that clerks read. If they read several keys, or a value
// with several configurations, it is unknown which one they follow, and the result is nil.
func (b *builder) published() (list []*storedConfig) {
	read := map[string]bool{}
	for _, c := range b.calls {
		if b.stores != nil && b.isQuery(c) && c.operation != nil {
			read[b.fieldText(c.request, "Key")] = true
		}
	}
	for _, s := range b.stores {
		if read[s.key] && len(shards.JSONConfigs(s.row.call.request.Data)) > 1 {
			return nil
		}
		if s.accepted && read[s.key] && len(read) == 1 {
			list = append(list, s)
		}
	}
	return list
}

// findOlderConfigs finds a controller that replaces the configuration that clerks read by an older one.
func (b *builder) findOlderConfigs() (findings []finding) {
	published := b.published()
	for i := 1; i < len(published); i++ {
		if last, s := published[i-1], published[i]; last.version < s.version && s.config.Num < last.config.Num {
			findings = append(findings, finding{OlderConfig, s.row, i18n.Sprintf(
				"%v replaces configuration %d by the older configuration %d.", "%v 把配置 %d 换成了更旧的配置 %d。",
				s.row.who, last.config.Num, s.config.Num), []*row{last.row}})
		}
	}
	return findings
}

// minValueLength is the length from which a value can be recognized in a message.
const minValueLength = 3

func isRecognizable(value string) bool { return len(value) >= minValueLength }

func carries(message *sim.Record, value string) bool {
	return message != nil && isRecognizable(value) && bytes.Contains(message.Data, []byte(value))
}

// writes returns the rows in which a client's operation gives the key a value that it never had before.
func (b *builder) writes() (rows []*row) {
	seen := map[string]bool{"": true}
	for _, r := range b.changes {
		text := r.change.stored()
		writes := func(o *operation) bool {
			return o.writesTextTo(b.key) && strings.HasSuffix(text, o.value) && !b.isReplay(r, o)
		}
		if !seen[text] && slices.ContainsFunc(b.operations, writes) {
			rows = append(rows, r)
		}
		seen[text] = true
	}
	return rows
}

// isReplay reports whether the server of a row has restarted since an operation returned. If the row applies that
// operation, the server is only catching up with the log.
func (b *builder) isReplay(r *row, o *operation) bool {
	life := b.lifeAt(r.node, r.at)
	return life != nil && o.returnsBefore(life.begin)
}

// countWriters returns the number of operations that write a value to the key for which match(text, value) is true.
func (b *builder) countWriters(text string, match func(text, value string) bool) (n int) {
	for _, o := range b.operations {
		if o.writesTextTo(b.key) && match(text, o.value) {
			n++
		}
	}
	return n
}

// findLateWrites finds a write that is lost because its group had already sent the previous value to another group.
func (b *builder) findLateWrites() (findings []finding) {
	writes := b.writes()
	for i := 1; i < len(writes); i++ {
		r := writes[i]
		old, now := writes[i-1].change.stored(), r.change.stored()
		sent := b.findDeparture(r.change.group, old, r.at)
		// If several clients write the same value, another group may have got it from a client.
		if sent < 0 || b.countWriters(old, func(a, b string) bool { return a == b }) > 1 {
			continue
		}

		getsOld, getsNew := false, false
		for _, other := range b.changes {
			if other.at > sent && other.change.group != r.change.group {
				getsOld = getsOld || other.change.stored() == old
				getsNew = getsNew || strings.HasPrefix(other.change.stored(), now)
			}
		}
		if getsOld && !getsNew {
			stop := b.lastRowBefore(r.at, func(m *row) bool { // the change that should have stopped the writes
				return m.change != nil && m.change.group == r.change.group && !slices.Contains(writes, m)
			})
			handover := b.lastRow(func(m *row) bool { return m.at <= sent && m.moves(old) })
			findings = append(findings, finding{LateWrite, r, i18n.Sprintf(
				"%v sent the shard away at %s, but then still writes to it, so the new owner lacks this write.",
				"%v 已在 %s 把分片发走，之后却仍然写入，所以新的所有者没有这次写入。", r.who, seconds(b.Time(sent))), []*row{handover, stop}})
		}
	}
	return findings
}

// findDeparture returns the first position before `until` at which a group sent a value to another group or to the
// controller, and after which it did not get the value back. It returns -1 if there is none.
func (b *builder) findDeparture(group int, value string, until int) int {
	var sends []int
	received := -1
	note := func(message *sim.Record, sent, arrived int) {
		switch {
		case !carries(message, value):
		case b.groupOf(message.Node) == group && sent < until:
			sends = append(sends, sent)
		case b.groupOf(message.Peer) == group && arrived < until:
			received = max(received, arrived)
		}
	}
	for _, c := range b.calls {
		if b.isMove(c) {
			note(c.request, c.sent, c.arrived)
			note(c.reply, c.answered, c.returned)
		}
	}

	sends = slices.DeleteFunc(sends, func(at int) bool { return at < received })
	if len(sends) == 0 {
		return -1
	}
	return slices.Min(sends)
}

// findLostValue finds the removal of the last copy of the key's latest value, unless the value comes back later.
func (b *builder) findLostValue() []finding {
	var value string
	var loss *row
	holders := map[int]bool{} // the groups that have the value
	// The mistake is before the removal if another group has received an older value, or if the value was written in a
	// group that didn't own the shard.
	wrongEarlier := false
	writes := b.writes()
	for _, r := range b.changes {
		if slices.Contains(writes, r) {
			if loss != nil {
				break // the new value lacks the lost one
			}
			value = r.change.stored()
			clear(holders)
			wrongEarlier = ownedByOthers(b.stores, b.groupNumber(r.change.group), r.at)
		}
		if !isRecognizable(value) {
			continue
		}

		if r.change.holds(value) {
			holders[r.change.group] = true
			loss = nil
		} else if holders[r.change.group] {
			delete(holders, r.change.group)
			if len(holders) == 0 && r.change.stored() == "" && !wrongEarlier {
				loss = r
			}
		} else if r.change.stored() != "" {
			wrongEarlier = true
		}
	}
	// The trace doesn't show every copy, so the value is lost only if none can be hidden.
	if loss == nil || !b.mayHaveCaused(loss) || b.mayKeepUnseen(loss.change) || b.keepsElsewhere(loss.change, value) {
		return nil
	}
	move := b.lastRowBefore(loss.at, func(r *row) bool { return r.moves(value) })
	request := b.lastRowBefore(loss.at, func(r *row) bool { return b.goesTo(r, b.groupNumber(loss.change.group)) })
	return []finding{{LastCopy, loss, i18n.Sprintf("%v removes the last copy of %s: no other group has this value.",
		"%v 删除了 %s 的最后一个副本：其他组都没有这个值。", loss.who, quote(value)), []*row{move, request}}}
}

// ownedByOthers reports whether the configurations that are stored at position `at` all give the shard to another group.
// A controller may store several, such as the current and the next one. The result is false if none is known.
func ownedByOthers(stores []*storedConfig, group, at int) bool {
	owners := map[string]int{} // by the key under which the configuration is stored
	for _, s := range stores {
		if s.accepted && s.row.at < at {
			owners[s.key] = s.owner
		}
	}
	return len(owners) > 0 && !slices.Contains(slices.Collect(maps.Values(owners)), group)
}

// holds reports whether a value is in some variable of the key or the shard, even in an encoded form.
func (st state) holds(value string) bool {
	for _, held := range st {
		if strings.Contains(held.Text, value) {
			return true
		}
	}
	return false
}

// mayKeepUnseen reports whether a change may have put the removed value where the trace can't see it: into a channel,
// a new goroutine, a sync.Map, or a map that is too large.
func (b *builder) mayKeepUnseen(c *change) bool {
	for _, v := range b.variables {
		if v.ofKey && b.isUnread(v) {
			return true
		}
	}

	first := b.Statement(c.turn.Begin)
	return b.find(b.statementsBetween(c.turn.Goroutine, c.turn.Begin, c.turn.End), func(s *statement) bool {
		// Package rsm passes on the result of every DoOp, and knows nothing about shards.
		inRSM := first != nil && first.Call("DoOp") != nil && b.fileOf(s) == b.fileOf(first)
		handsOver := s.Sends() || is[*ast.GoStmt](s) || s.Call("Store", "LoadOrStore") != nil
		return handsOver && !inRSM
	}) >= 0
}

// keepsElsewhere reports whether any server has a removed value in a variable whose connection with the shard is
// unknown, such as an encoded message in a queue. It looks just after the removal, and at the end of the trace.
func (b *builder) keepsElsewhere(c *change, value string) bool {
	for _, at := range []int{c.turn.End, len(b.Marks) - 1} {
		for server := b.groupSize(); server < b.failure.Servers; server++ {
			// A replica that lags behind is yet to remove its own copy.
			if !b.stateAt(server, at).holds(value) && b.hasCopy(b.wholeStateAt(server, at), value, false) {
				return true
			}
		}
	}
	return false
}

// hasCopy reports whether v contains the key's value. The bare value doesn't count in a table of requests or replies,
// which is a map by something other than the key, such as the client or the log index.
func (s *scope) hasCopy(v *exectrace.Value, value string, inTable bool) bool {
	if v == nil {
		return false
	}
	if v.IsScalar() {
		return strings.Contains(v.Text, value) && !(inTable && v.Text == value)
	}
	return slices.ContainsFunc(v.Parts, func(p exectrace.Part) bool {
		if v.Kind == exectrace.Struct {
			return s.hasCopy(p.Value, value, inTable)
		}
		return s.hasCopy(p.Value, value, v.Kind == exectrace.Map && p.Step != exectrace.Step{Kind: exectrace.Key, Name: s.key})
	})
}

// mayHaveCaused reports whether a removed value stays lost for long enough to matter. A correct service may keep it in
// a local variable or in a log entry for a moment, and the run may end just then for another reason.
func (b *builder) mayHaveCaused(loss *row) bool {
	o := b.failed
	if !o.isAboutKey() {
		return false
	}
	return o.end > loss.at || (o.end < 0 && b.End-b.Time(loss.at) > 2*sim.Second)
}

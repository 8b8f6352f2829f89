package keyhistory

// This file shortens a history to one screen. It drops the rows of uninvolved groups, folds series of similar rows, and
// then adds rows in the order of their importance until the screen is full.

import (
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/sim"
)

// maxHeight is the number of lines for the rows. Essential rows may exceed it.
const maxHeight = 26

func (b *builder) chooseRows() []Row {
	involved := b.involvedGroups()
	b.rows = slices.DeleteFunc(b.rows, func(r *row) bool {
		group := b.groupOf(r.node)
		return (r.change != nil || r.isRestart) && !involved[group] && !r.essential
	})
	b.describeChanges()

	chosen := map[*row]bool{}
	for _, r := range b.rows {
		chosen[r] = r.essential
	}
	for _, r := range b.byImportance() {
		if chosen[r] {
			continue
		}
		chosen[r] = true
		if height(b.format(chosen)) > maxHeight {
			chosen[r] = false
			break
		}
	}
	return b.format(chosen)
}

// involvedGroups returns the groups that ever have the shard, should have it, or are asked for it.
func (b *builder) involvedGroups() map[int]bool {
	involved := map[int]bool{}
	for _, r := range b.changes {
		if !r.change.onlyConfig() || b.changesOwner(r.change) || r.essential {
			involved[r.change.group] = true
		}
	}
	for _, c := range b.calls {
		if (b.failed == c.operation && b.failed.hasKey && b.storesKeys(c.request.Peer)) || (b.isMove(c) && b.concernsShard(c)) {
			involved[b.groupOf(c.request.Peer)] = true
		}
	}
	return involved
}

// changesOwner reports whether a group gains or loses the shard in its configuration.
func (b *builder) changesOwner(c *change) bool {
	for v, values := range c.delta {
		for _, owner := range values {
			if v.ofConfig && !v.isConfigNumber() && owner != nil && int(owner.Number) == b.groupNumber(c.group) {
				return true
			}
		}
	}
	return false
}

// describeChanges gives the rows of changes their texts and code. It folds each series of plain writes, and each series
// of configurations that leave the shard alone, into its last row.
func (b *builder) describeChanges() {
	writes := b.writes()
	isPlainWrite := func(r *row) bool { return !r.essential && slices.Contains(writes, r) }
	var rows []*row
	count := map[*row]int{}  // the number of earlier rows that were folded into a row
	lastOf := map[int]*row{} // by group: its last row with a change
	for _, r := range b.rows {
		c := r.change
		if c == nil {
			rows = append(rows, r)
			continue
		}

		b.describeChange(r)
		previous := lastOf[c.group]
		lastOf[c.group] = r
		switch {
		case previous == nil:
		case b.isPlainStep(r) && b.isPlainStep(previous):
			count[r] = count[previous] + 1
			number := c.configNumber()
			now := c.delta[number][1].Number
			r.what = i18n.Sprintf("%s goes from %d to %d, one at a time", "%s 从 %d 逐个增加到 %d",
				number.name, now-int64(count[r])-1, now)
			rows = slices.DeleteFunc(rows, func(other *row) bool { return other == previous })
		case isPlainWrite(r) && isPlainWrite(previous) && previous == rows[len(rows)-1]:
			count[r] = count[previous] + 1
			r.what = r.what.Add(i18n.Sprintf(" (the last of %d writes)", "（%d 次写入中的最后一次）", count[r]+1))
			rows = rows[:len(rows)-1]
		}
		rows = append(rows, r)
	}
	b.rows = rows
}

func (b *builder) describeChange(r *row) {
	c := r.change
	r.what = b.formatDelta(c.delta)
	if r.code == nil {
		r.code = b.findWrites(c)
	}
	if r.mark.IsZero() && b.staysAlone(r) {
		r.what = r.what.Add(i18n.Sprintf(" (only on server %d)", "（仅在服务器 %d 上）", r.node))
	}
	if o := b.findRepeatedAppend(c); o != nil && b.repetition == nil {
		b.repetition, r.essential = r, true
		r.details = append(r.details, i18n.Sprintf("%s is in the value already", "值中已经有 %s", quote(o.value)))
		r.details = append(r.details, b.describeRequests(o)...)
	}
}

// findRepeatedAppend returns the operation that a change applies although its text is in the value already, or nil.
func (b *builder) findRepeatedAppend(c *change) *operation {
	for _, v := range sorted(c.delta) {
		before, after := c.delta[v][0], c.delta[v][1]
		if !v.ofKey || before == nil || after == nil {
			continue
		}
		added, grows := strings.CutPrefix(after.Text, before.Text)
		if !grows || len(added) < minValueLength || !strings.Contains(before.Text, added) {
			continue
		}
		i := slices.IndexFunc(b.operations, func(o *operation) bool { return o.key == b.key && o.value == added })
		if i >= 0 && b.countWriters(added, strings.Contains) == 1 {
			return b.operations[i]
		}
	}
	return nil
}

// describeRequests lists the last different requests that a clerk sent for an operation.
func (b *builder) describeRequests(o *operation) (list []i18n.Text) {
	for _, c := range o.calls {
		fields := b.formatFields(b.fieldsIn(c.request), true)
		text := i18n.Sprintf("sent to %v as %s", "发往%v：%s", b.nameOf(c.request.Peer), fields)
		if b.storesKeys(c.request.Peer) && c.arrived >= 0 && !slices.Contains(list, text) {
			list = append(list, text)
		}
	}
	return list[max(0, len(list)-2):]
}

// configNumber returns the variable for the configuration's number if the change includes it, or nil.
func (c *change) configNumber() *variable {
	for v := range c.delta {
		if v.isConfigNumber() {
			return v
		}
	}
	return nil
}

// isPlainStep reports whether a row only advances to the next configuration, in which the group neither gains nor loses
// the shard. A skipped number is never plain.
func (b *builder) isPlainStep(r *row) bool {
	c := r.change
	values := c.delta[c.configNumber()]
	isNext := values[0] != nil && values[1] != nil && values[1].Number == values[0].Number+1
	return isNext && c.onlyConfig() && !b.changesOwner(c) && !r.essential
}

// byImportance returns the rows that are worth showing, the most important first.
func (b *builder) byImportance() (list []*row) {
	isMistake := func(r *row) bool { return !r.mark.IsZero() || r == b.repetition }
	if marked := slices.IndexFunc(b.rows, isMistake); marked >= 0 {
		// The rows before the mistake explain it, and the next row shows its effect.
		const before = 6
		list = slices.Clone(b.rows[max(0, marked-before):marked])
		slices.Reverse(list)
		return slices.Insert(list, min(2, len(list)), b.rows[marked+1:min(marked+2, len(b.rows))]...)
	}

	// The mistake is probably between the last time that all was well and the failure. Work inward from both ends.
	good := b.lastGoodPosition()
	first := max(0, slices.IndexFunc(b.rows, func(r *row) bool { return r.at >= good })-1)
	for _, r := range slices.Backward(b.rows[first:]) {
		// A restart takes one line, and the rows after it may make no sense without it.
		const maxRestarts = 2
		if r.isRestart && len(list) < maxRestarts {
			list = append(list, r)
		}
	}
	for i, k := first, len(b.rows)-1; i <= k; i, k = i+1, k-1 {
		list = append(list, b.rows[i], b.rows[k])
	}
	for _, r := range slices.Backward(b.rows[:first]) {
		list = append(list, r)
	}
	return list
}

// lastGoodPosition returns the position at which the key was last seen to be in order.
func (b *builder) lastGoodPosition() (at int) {
	for _, o := range b.operations {
		switch {
		case o == b.failed || o.end < 0:
		case b.isSuspect(o):
			return o.end
		case o.hasKey && (o.key == b.key || (b.isSharded() && b.layout.ShardOf(o.key) == b.shard)):
			at = max(at, o.end)
		}
	}
	return at
}

// format converts the chosen rows. Each source line is quoted only once, and again in an essential row.
func (b *builder) format(chosen map[*row]bool) (rows []Row) {
	quoted := map[*statement]bool{}
	omitted := 0
	for _, r := range b.rows {
		if !chosen[r] {
			omitted++
			continue
		}

		out := Row{
			Time: b.Time(r.at), Server: r.node, Who: r.who, What: r.what, Mark: r.mark, Details: r.details,
			Omitted: omitted,
		}
		omitted = 0
		for _, at := range r.code {
			s := b.Statement(at)
			l := Line{Function: s.Function.Name.Name}
			l.File, l.Line = b.Position(s.Node.Pos())
			if slices.ContainsFunc(out.Lines, func(other Line) bool { return other.Place() == l.Place() }) {
				continue
			}
			if !quoted[s] || !r.mark.IsZero() {
				l.Text = shorten(withoutComment(b.Text(l.File, l.Line)), maxCode)
			}
			quoted[s] = true
			out.Lines = append(out.Lines, l)
		}
		rows = append(rows, out)
	}
	return rows
}

// height estimates the number of lines that rows take in a terminal.
func height(rows []Row) (n int) {
	const columns = 78
	for _, r := range rows {
		n += 1 + len([]rune(r.What.En))/columns + len(r.Details) + min(1, r.Omitted) + min(1, len(r.Mark.En))
		for _, l := range r.Lines {
			n += min(1, len(l.Text))
		}
	}
	return n
}

// finalNotes describes the state of the involved groups at the end of the trace, and explains the groups' numbers.
func (b *builder) finalNotes() (notes []i18n.Text) {
	involved := b.involvedGroups()
	for group := range b.failure.Groups {
		if involved[group] {
			notes = append(notes, b.describeFinalState(group)...)
		}
	}

	if b.failure.Time-b.End > sim.Second {
		notes = append(notes, i18n.Sprintf("The history ends at %s. The operation was still waiting at %s.",
			"历史记录到 %s 为止。到 %s 时，这个操作仍在等待。", seconds(b.End), seconds(b.failure.Time)))
	}
	if b.isSharded() && b.layout.Since2025 {
		notes = append(notes, i18n.New("Groups have the IDs that your code sees. The test calls group 1 \"group 100\".",
			"组的编号与你的代码看到的一致。测试把组 1 称为“组 100”。"))
	}
	return notes
}

// settledServers returns the servers of a group, without those that may only lag behind its last change.
func (b *builder) settledServers(group int) []int {
	for _, r := range slices.Backward(b.changes) {
		if r.change.group != group {
			continue
		}
		if b.End-b.Time(r.at) < sim.Second && b.lifeAt(r.node, len(b.Marks)-1) != nil {
			return []int{r.node}
		}
		break
	}
	return b.serversOf(group)
}

// describeFinalState returns one text for each different state among the running servers of a group.
func (b *builder) describeFinalState(group int) (notes []i18n.Text) {
	end := len(b.Marks) - 1
	var states []i18n.Text
	servers := map[i18n.Text][]int{}
	for _, server := range b.settledServers(group) {
		if st := b.stateAt(server, end); b.lifeAt(server, end) != nil {
			text := b.formatState(st, sorted(st))
			if servers[text] == nil {
				states = append(states, text)
			}
			servers[text] = append(servers[text], server)
		}
	}

	name := b.nameOf(group * b.groupSize())
	switch {
	case len(states) == 0:
		return []i18n.Text{i18n.Sprintf("At the end, %v is down.", "最后，%v：已宕机。", name)}
	case len(b.variables) == 0, len(states) == 1 && !b.isSharded():
		return nil // the rows say it all
	case len(states) == 1:
		return []i18n.Text{i18n.Sprintf("At the end, %v has %v", "最后，%v：%v", name, states[0])}
	}
	for _, text := range states {
		notes = append(notes, i18n.Sprintf("At the end, %v has %v", "最后，%v：%v", b.serverName(servers[text]...), text))
	}
	return notes
}

package keyhistory

// This file turns the rows into a History. It drops the rows of uninvolved groups, folds series of similar rows, and
// chooses the few that a short report shows.

import (
	"cmp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/internal/activity"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/wording"
)

// The numbers of rows that a report is filled up to.
const (
	focusedRows  = 3 // in a short report with a sentence about one row
	plainRows    = 6 // in a short report without one
	detailedRows = 40
)

// failedRow returns the row of the failing operation, or nil. A Query has no row, so it gets that of the last operation,
// preferably of one that has returned. A controller that the test has cut off is still running, but is not at fault.
func (b *builder) failedRow() *row {
	if b.failed == nil {
		return nil
	}
	own := b.rowOf(b.failed)
	if b.failed.hasKey || b.failed.end < 0 {
		return own
	}
	return cmp.Or(
		b.lastRow(func(r *row) bool { return r.operation.hasReturned() }),
		b.lastRow(func(r *row) bool { return r.operation != nil }))
}

// finish returns the history around the row of f. If f is nil, that is the row of the failing operation.
func (b *builder) finish(f *finding) Finding {
	if f == nil {
		f = &finding{row: b.failedRow()}
		b.source = b.findSource()
	}
	if f.row == nil {
		return Finding{}
	}
	b.chooseCode(f)
	b.keepRelevantRows(f)
	b.describeChanges()

	// A history has one sentence: the broken rule, or else a fact, or else the times of an operation that only waits.
	h := &grader.KeyHistory{Title: b.title(), Place: f.row.place.Stored()}
	var fact i18n.Text
	switch {
	case f.kind.IsWrongStep():
		h.Heading = i18n.Sprintf("A rule is broken, at %s", "违反了一条规则（%s）", seconds(b.Time(f.row.at)))
	case !f.reason.IsZero():
		fact = capitalize(f.reason)
	case b.onlyWaits(b.failed):
		fact = b.describeStages(b.failed)
		if !fact.IsZero() {
			f.row.details = append(f.row.details, fact)
		}
	}
	h.Rows = b.format(f)

	// The trace of a long stall ends early, so the last row could suggest that the test gave up too soon.
	if b.failure.Stuck != 0 && b.failure.Time-b.End > sim.Second {
		h.Notes = []i18n.Text{i18n.Sprintf("The history ends at %s. The operation was still waiting at %s.",
			"历史记录到 %s 为止。到 %s 时，这个操作仍在等待。", seconds(b.End), seconds(b.failure.Time))}
	}
	return Finding{History: h, Fact: fact, LostValue: f.row.loses}
}

// chooseCode finds the statements to quote for f's row.
func (b *builder) chooseCode(f *finding) {
	r := f.row
	if r.change != nil {
		r.call = b.findRequestFor(r) // the quote shows the request's fields next to the conditions
	}

	// A Get has usually only noticed the damage, so without a finding about its code, other code may matter more.
	isWrongGet := r == b.failedRow() && b.failed.isFinishedGet() && !b.onlyWaits(b.failed)
	if isWrongGet && r.code == nil && b.isAnswered(r.call) {
		b.quoteBehindGet(f)
		return
	}

	r.code = b.findCode(r)
	// The trace can list one execution of a statement at several positions.
	isPlace := func(at int) bool { return b.Statement(at) == b.Statement(r.place.At()) }
	if r.place != nil && !slices.ContainsFunc(r.code, isPlace) {
		r.code = append(slices.Clip(r.code), r.place.At())
	}
}

// keepRelevantRows marks the rows that a short report needs for f, and drops those of groups that have no part in it.
func (b *builder) keepRelevantRows(f *finding) {
	for _, r := range b.rows {
		if o := r.operation; o != nil {
			// Without a sentence, the reader has to find the contradiction, and so needs all operations that show it.
			showsContradiction := f.reason.IsZero() && b.isSuspect(o)
			r.essential = o == b.failed || o == b.lost || showsContradiction
		}
	}
	for _, r := range append(f.related, f.row, b.source) {
		if r != nil {
			b.add(r).essential = true
		}
	}
	b.sortRows()

	involved := b.involvedGroups()
	b.rows = slices.DeleteFunc(b.rows, func(r *row) bool {
		isOfGroup := r.change != nil || r.isRestart
		return isOfGroup && !involved[b.groupOf(r.node)] && !r.essential
	})
}

// findRequestFor returns the request behind a change, if the server is handling just one that can have caused it.
func (b *builder) findRequestFor(r *row) (only *call) {
	for _, c := range b.calls {
		if c.arrived < 0 || !c.isHandledAt(r.node, r.at) {
			continue
		}
		o := c.operation
		writes := o.writesTo(b.key) && strings.HasSuffix(r.change.stored(), o.value)
		if writes || (b.isMove(c) && b.concernsShard(c)) {
			if only != nil {
				return nil
			}
			only = c
		}
	}
	return only
}

// involvedGroups returns the groups that ever have the shard, should have it, or are asked for it.
func (b *builder) involvedGroups() map[int]bool {
	involved := map[int]bool{}
	for _, r := range b.rows {
		if c := r.change; c != nil && b.touchesShard(c) {
			involved[c.group] = true
		} else if r.call != nil {
			involved[b.groupOf(r.call.request.Peer)] = true
		}
	}
	return involved
}

// touchesShard reports whether a change does more than take a configuration in which the group's part stays the same.
func (b *builder) touchesShard(c *change) bool { return !c.onlyConfig() || b.changesOwner(c) }

// changesOwner reports whether a group gains or loses the shard in its configuration.
func (b *builder) changesOwner(c *change) bool {
	for v, values := range c.delta {
		for _, owner := range values {
			if v.isOwner() && hasNumber(owner, b.groupNumber(c.group)) {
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
		case isPlainWrite(r) && isPlainWrite(previous) && previous == rows[len(rows)-1]: // no other row is in between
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
	r.who, r.what = b.authorOf(r), b.formatDelta(c.delta)
	if r.code == nil {
		r.code = b.findWrites(c)
	}
	if b.staysAlone(r) {
		r.what = r.what.Add(i18n.Sprintf(" (only on server %d)", "（仅在服务器 %d 上）", r.node))
	}
}

// authorOf names the group behind a row's change if most of its servers make that change, and otherwise the first server
// that does. A leader's own variables change on no other server, and an entry may not have reached the others yet.
func (r *run) authorOf(changed *row) i18n.Text {
	if 2*len(changed.change.servers) > r.groupSize() {
		return r.nameOf(changed.node)
	}
	return r.serverName(changed.node)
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
	isNext := values[0] != nil && hasNumber(values[1], int(values[0].Number)+1)
	return isNext && !b.touchesShard(c) && !r.essential
}

// choose returns the essential rows, and fills them up to n with the rows before the focus, and then those after it.
func (b *builder) choose(focus *row, n int) []*row {
	chosen := slices.DeleteFunc(slices.Clone(b.rows), func(r *row) bool { return !r.essential })
	candidates := slices.Clone(b.rows)
	slices.Reverse(candidates[:slices.Index(b.rows, focus)])
	for _, r := range candidates {
		if len(chosen) < n && !r.essential {
			chosen = append(chosen, r)
		}
	}
	return chosen
}

// format converts the rows. It quotes the code of f's row and of b.source. Other rows get one statement's place.
func (b *builder) format(f *finding) (rows []grader.KeyRow) {
	short, detailed := b.choose(f.row, focusedRows), b.choose(f.row, detailedRows)
	if f.reason.IsZero() {
		short = b.choose(f.row, plainRows)
	}

	omitted := 0
	for _, r := range b.rows {
		if !slices.Contains(detailed, r) {
			omitted++
			continue
		}

		out := grader.KeyRow{
			Step: b.StepAt(r.at), Time: b.Time(r.at), Server: r.node, Who: r.who, What: r.what, Details: r.details,
			Omitted: omitted, Minor: !slices.Contains(short, r),
		}
		omitted = 0
		if r.change != nil {
			out.Variables = r.change.names()
		}
		if r == f.row {
			b.formatFocus(&out, f)
		} else if r == b.source {
			b.addCode(&out, r.code, r.call)
		} else if r.operation.hasReturned() {
			out.Details = nil // the reply would repeat the result
		} else if len(r.code) > 0 {
			out.Lines = []grader.KeyLine{b.lineAt(r.code[0])}
		}
		rows = append(rows, out)
	}
	return rows
}

// formatFocus adds the code and the sentence of f to its row.
func (b *builder) formatFocus(out *grader.KeyRow, f *finding) {
	r := f.row
	b.addCode(out, r.code, r.call)
	if first := b.firstLineOf(r, out.Lines); first != nil {
		if !r.isContext {
			first.Rank = 1 // the other lines of a row begin at 2
		}
		if r.waitsInCode {
			first.Values = i18n.New("waits here", "在这里等待")
		}
	}

	if f.kind.IsWrongStep() {
		out.Mark = capitalize(f.reason)
	} else if !f.reason.IsZero() {
		out.Details = append(out.Details, capitalize(f.reason))
	}
}

// firstLineOf returns the element of `lines` that shows the first statement of a row's code, or nil.
func (b *builder) firstLineOf(r *row, lines []grader.KeyLine) *grader.KeyLine {
	if len(r.code) == 0 {
		return nil
	}
	for i, l := range lines {
		if l.Place() == b.lineAt(r.code[0]).Place() && !l.IsDetail {
			return &lines[i]
		}
	}
	return nil
}

func capitalize(t i18n.Text) i18n.Text {
	if t.En != "" {
		t.En = strings.ToUpper(t.En[:1]) + t.En[1:]
	}
	return t
}

func (r *run) lineAt(at int) grader.KeyLine {
	s := r.Statement(at)
	file, line := r.Position(s.Node.Pos())
	return grader.KeyLine{File: file, Line: line, Function: s.Function.Name.Name}
}

// quoteLine returns the statement at a position with its text, but without the path around it.
func (r *run) quoteLine(at int) []grader.KeyLine {
	if at < 0 {
		return nil
	}
	l := r.lineAt(at)
	l.Text = shorten(r.Text(l.File, l.Line), maxCode)
	return []grader.KeyLine{l}
}

// maxCode is the maximum length of a line of code, which is untrusted.
const maxCode = 200

// addCode gives a row the whole paths through the statements at the given positions. c is the request that they handle,
// or nil.
func (s *scope) addCode(out *grader.KeyRow, code []int, c *call) {
	var spots []activity.Spot
	for _, at := range code {
		spots = append(spots, activity.Spot{At: at, Part: s.Statement(at).Node.Pos()})
	}

	operands := map[grader.SourceLine][]i18n.Text{}
	q := activity.Query{Servers: s.failure.Servers, Decode: s.failure.Decode}
	q.OnQuote = func(l grader.SourceLine, at int) { operands[l] = s.describeOperands(at, c) }
	for i, p := range activity.Quote(s.Trace, q, spots...) {
		for _, l := range p.Lines {
			values := operands[l]
			if outcome, _, _ := strings.Cut(l.Values, ","); outcome == "true" || outcome == "false" {
				values = append([]i18n.Text{i18n.Verbatim(outcome)}, values...)
			}
			out.Lines = append(out.Lines, grader.KeyLine{
				File: l.File, Line: l.Line, Function: l.Function, Text: l.Text, Path: i,
				Indent: l.Indent, Rank: l.Rank + 1, IsDetail: l.IsDetail, Values: i18n.Join(values, wording.Comma),
			})
		}
		if p.MoreLines > 0 {
			out.Details = append(out.Details, i18n.Sprintf(
				"%d more lines ran, but weren't recorded", "另有 %d 行执行过，但没有记录", p.MoreLines))
		}
	}
}

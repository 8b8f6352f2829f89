package keyhistory

// This file compares each restored state with the state in which its snapshot was made. Snapshots are matched by their
// bytes, so neither their format nor their log index has to be known.

import (
	"cmp"
	"go/ast"
	"slices"

	"github.com/raftlab/raftlab/grader/explain/internal/steps"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
)

// A snapshot describes the first time that a group saved certain bytes as its snapshot.
type snapshot struct {
	server, at int
	// states lists the states that the bytes may stand for, the most likely one last. There are several if the server
	// went on while another goroutine saved the snapshot.
	states []state
}

// A restore is a period in which a server must reach the state of a snapshot. It begins when the server restarts, or
// when its Raft saves another server's snapshot.
type restore struct {
	server, begin, end int
	snapshot           *snapshot
	atBoot             bool
}

// restoreChecker finds the wrong restores in one group.
type restoreChecker struct {
	*builder
	group       int
	snapshots   map[string]*snapshot // by their bytes
	saved       map[*variable]bool   // the variables that a snapshot has to include
	read, local map[string]bool      // the results of readFields and localPatterns
}

// findWrongRestores returns the findings of `check` for all restores.
func (b *builder) findWrongRestores(check func(*restoreChecker, *restore) *finding) (findings []finding) {
	read, local := b.readFields(), b.localPatterns()
	saved := b.replicatedVariables(read)
	for group := range b.failure.Groups {
		if !b.storesKeys(group * b.groupSize()) {
			continue
		}
		c := restoreChecker{builder: b, group: group, snapshots: map[string]*snapshot{}, saved: saved, read: read, local: local}
		c.findSnapshots()
		for _, r := range c.listRestores() {
			if f := check(&c, r); f != nil {
				findings = append(findings, *f)
			}
		}
	}
	return findings
}

// readFields returns the names of the fields that the code reads, other than to print or to count.
func (s *scope) readFields() map[string]bool {
	read := map[string]bool{}
	for _, st := range s.Statements {
		if st.Prints() {
			continue
		}
		for _, name := range st.Fields() {
			if value := st.Assigns(name); value == nil || slices.Contains(exectrace.Names(value), name) {
				_, counts := st.Node.(*ast.IncDecStmt)
				read[name[1:]] = read[name[1:]] || !counts
			}
		}
	}
	return read
}

// replicatedVariables returns the variables that only the applier changes, and that the code reads. A correct snapshot
// may lack all others, such as a leader's flag for a request in flight, or a counter for debugging. It also leaves
// out the variables that can't be compared.
func (s *scope) replicatedVariables(read map[string]bool) map[*variable]bool {
	replicated := map[*variable]bool{}
	for _, v := range s.variables {
		onlyByApplier := v.byApplier && !v.byOthers
		isComparable := !v.isPiece() && !s.isUnread(v)
		replicated[v] = onlyByApplier && read[v.path.LastField()] && isComparable
	}
	return replicated
}

// isPiece reports whether v is in a list below the key, such as the appended texts, which a snapshot may join.
func (v *variable) isPiece() bool {
	key := slices.IndexFunc(v.path, func(step exectrace.Step) bool { return step.Kind == exectrace.Key })
	return key >= 0 && slices.ContainsFunc(v.path[key:], func(step exectrace.Step) bool { return step.Kind == exectrace.Index })
}

func (c *restoreChecker) findSnapshots() {
	var saves []int
	for _, server := range c.serversOf(c.group) {
		for _, l := range c.lives[server] {
			saves = append(saves, l.snapshots...)
		}
	}
	slices.Sort(saves)

	for _, at := range saves {
		server, data := c.nodeAt(at), string(c.Record(at).More)
		if data == "" || c.snapshots[data] != nil {
			continue
		}

		made := &snapshot{server: server, at: at, states: []state{c.stateAt(server, at)}}
		if !c.isInTurnOf(c.entryAt(server, at), at) {
			made.states = nil
			for _, v := range c.versionsIn(server, c.lifeAt(server, at).begin, at) {
				made.states = append(made.states, v.state)
			}
		}
		if len(made.states) > 0 {
			c.snapshots[data] = made
		}
	}
}

// entryAt returns the last turn that a server's applier has begun before a position, or nil.
func (r *run) entryAt(server, at int) *steps.Turn {
	i, _ := slices.BinarySearchFunc(r.entries[server], at, func(t *steps.Turn, at int) int { return t.Begin - at })
	if i == 0 {
		return nil
	}
	return r.entries[server][i-1]
}

func (c *restoreChecker) listRestores() (list []*restore) {
	for _, server := range c.serversOf(c.group) {
		var onDisk *snapshot
		for _, l := range c.lives[server] {
			var last *restore
			if onDisk != nil {
				last = &restore{server: server, begin: l.begin, end: l.end, snapshot: onDisk, atBoot: true}
				list = append(list, last)
			}

			for _, at := range l.snapshots {
				onDisk = c.snapshots[string(c.Record(at).More)]
				if onDisk == nil || onDisk.server == server {
					continue
				}
				if last != nil {
					last.end = at
				}
				last = &restore{server: server, begin: at, end: l.end, snapshot: onDisk}
				list = append(list, last)
			}
		}
	}
	return list
}

// check returns a finding if restoring a snapshot gives the failing key or its shard a wrong value, and otherwise nil.
func (c *restoreChecker) check(r *restore) *finding {
	// A server that is not starting may have the state already. Replicas often make equal snapshots.
	hadState := !r.atBoot && c.matches(c.stateAt(r.server, r.begin), r.snapshot, r.begin)
	if hadState || c.reaches(r, r.begin, r.end) {
		return nil
	}

	from, to, ok := c.findRestoringCode(r)
	wasAhead := !r.atBoot && c.reaches(r, c.lifeAt(r.server, r.begin).begin, r.begin)
	if !ok {
		if wasAhead || !c.goesOnWithout(r) {
			return nil
		}
		return c.describeMissing(r)
	}

	if ignored := len(c.versionsIn(r.server, from, to+1)) == 0; ignored && wasAhead {
		return nil
	}
	// Raft may still have been delivering an earlier snapshot.
	after := c.stateAt(r.server, to)
	for _, other := range c.snapshots {
		if !r.atBoot && c.matches(after, other, to) {
			return nil
		}
	}
	return c.describeWrong(r, to)
}

// reaches reports whether the server has the snapshot's state at some point in [from, to).
func (c *restoreChecker) reaches(r *restore, from, to int) bool {
	return slices.ContainsFunc(c.versionsIn(r.server, from, to), func(v *version) bool {
		return c.matches(v.state, r.snapshot, v.at)
	})
}

func (c *restoreChecker) matches(st state, made *snapshot, at int) bool {
	return slices.ContainsFunc(made.states, func(then state) bool { return c.differences(then, st, at) == nil })
}

// differences returns the variables that a restore at the given position got wrong.
func (c *restoreChecker) differences(then, now state, at int) (list []*variable) {
	for v, saved := range c.saved {
		same := equal(then[v], now[v]) || (isZero(then[v]) && isZero(now[v]))
		lacksKey := v.ofKey && now[v] == nil
		// A difference is an error only if the snapshot had to keep the variable.
		if saved && !same && !(lacksKey && c.mayDropKey(then, now, at)) {
			list = append(list, v)
		}
	}
	return list
}

// mayDropKey reports whether a snapshot may lack a variable of the key. It may lack a second copy, such as a cache, and
// the leftovers of a shard that has arrived in another group.
func (c *restoreChecker) mayDropKey(then, now state, at int) bool {
	kept := now.texts()
	if kept != nil && !slices.ContainsFunc(then.texts(), func(t string) bool { return !slices.Contains(kept, t) }) {
		return true
	}
	for _, r := range slices.Backward(c.changes) {
		if r.at < at && r.change.stored() != "" {
			return r.change.group != c.group
		}
	}
	return false
}

// findBootEnd returns the position of the first state of a server that restarts from r's snapshot. It returns -1 if the
// server gets the snapshot while it is running, or if it never finishes starting.
func (c *restoreChecker) findBootEnd(r *restore) int {
	if versions := c.versionsIn(r.server, r.begin, r.end); r.atBoot && len(versions) > 0 {
		return versions[0].at
	}
	return -1
}

// findBootRestore is like findBootEnd, but also returns -1 if the server decodes nothing while it starts. A service may
// wait for the snapshot on applyCh instead.
func (c *restoreChecker) findBootRestore(r *restore) int {
	end := c.findBootEnd(r)
	if c.Last(r.server, r.begin, end, steps.Decodes) < 0 {
		return -1
	}
	return end
}

// findRestoringCode returns the part of the execution trace in which the server decodes the snapshot.
func (c *restoreChecker) findRestoringCode(r *restore) (from, to int, ok bool) {
	if end := c.findBootRestore(r); end >= 0 {
		return r.begin, end, true
	}
	for _, t := range c.entries[r.server] {
		// With CondInstallSnapshot, Raft saves the snapshot in the middle of the turn that restores it.
		endsInPeriod := span{r.begin, r.end - 1}.has(t.End)
		if t.Restores() && t.Finished && endsInPeriod {
			return t.Begin, t.End, true
		}
	}
	return 0, 0, false
}

// goesOnWithout reports whether a server that never decodes the snapshot applies the entries that follow it.
func (c *restoreChecker) goesOnWithout(r *restore) bool {
	// Entries from before an installed snapshot may still be on their way to the service, but not for long.
	const maxDelivery = sim.Second
	return slices.ContainsFunc(c.entries[r.server], func(t *steps.Turn) bool {
		now := c.Time(t.Begin)
		delivered := now > c.Time(r.begin)+maxDelivery && !c.WasFrozen(r.server, now-maxDelivery, now)
		inPeriod := r.begin < t.Begin && t.End < r.end
		inTime := inPeriod && (r.atBoot || delivered)
		appliesCommand := t.HasCommand && t.Finished
		return inTime && appliesCommand && c.Last(r.server, r.begin, t.End, steps.Decodes) < 0
	})
}

func (c *restoreChecker) describeMissing(r *restore) *finding {
	at := r.begin
	code := c.Last(r.server, r.begin, r.end, func(s *exectrace.Statement) bool {
		return s.Uses("SnapshotValid", "CommandValid")
	})
	if started := c.findBootEnd(r); started >= 0 {
		at = started
		code = c.Last(r.server, r.begin, at, func(s *exectrace.Statement) bool { return s.Call("Make") != nil })
	}

	f, _ := c.describe(r, at, NotRestored)
	f.reason = i18n.Sprintf("%v has a snapshot, but its service goes on without restoring it.",
		"%v 有快照，但它的服务没有恢复快照就继续运行。", c.serverName(r.server))
	f.row.code = validPositions(code)
	return f
}

func (c *restoreChecker) describeWrong(r *restore, to int) *finding {
	f, wrongFields := c.describe(r, to, WrongRestore)
	f.reason = i18n.Sprintf("%v restores a snapshot, but gets another state than the one in which it was made.",
		"%v 恢复了快照，但得到的状态与生成快照时的不同。", c.serverName(r.server))
	if !r.atBoot {
		f.row.at = to
	}

	f.row.code = c.findSnapshotCode(r.server, to, wrongFields)
	return f
}

// findOverwrite returns the statement with which a starting server replaces a field that it has just restored, or -1.
// The code that restores the field is then not at fault.
func (r *run) findOverwrite(m *Mistake) int {
	if m.Kind != WrongRestore || len(m.Code) == 0 || m.Code[0] > m.At {
		return -1
	}

	restore := r.Statement(m.Code[0])
	fields := restore.Fields()
	return r.Last(m.Node, m.Code[0], m.At, func(s *statement) bool {
		empties := func(field string) bool { return assignsEmpty(s, field) }
		return s.Function != restore.Function && slices.ContainsFunc(fields, empties)
	})
}

// assignsEmpty reports whether s assigns a new, empty value to the named variable, as in kv.data = make(...).
func assignsEmpty(s *statement, name string) bool {
	switch value := s.Assigns(name).(type) {
	case *ast.CompositeLit:
		return value.Elts == nil
	case *ast.CallExpr:
		return exectrace.Callee(value) == "make"
	}
	return false
}

// findSnapshotCode returns the statement with which a server has last restored a snapshot before `to`, and the one that
// encodes snapshots. It prefers statements that name one of the given fields, and then any field of the key or shard.
func (b *builder) findSnapshotCode(server, to int, wrongFields []string) []int {
	best := func(ran []int, ok func(*exectrace.Statement) bool) int {
		for _, fields := range [][]string{wrongFields, b.fields} {
			if at := b.find(ran, func(s *exectrace.Statement) bool { return ok(s) && s.Uses(fields...) }); at >= 0 {
				return at
			}
		}
		return -1
	}
	from, end := b.lifeAt(server, to).begin, to
	if first := b.versionsIn(server, from, to+1); len(first) > 0 {
		end = first[0].at
	}
	for _, t := range b.entries[server] {
		if t.Restores() && (span{from + 1, to}).has(t.End) {
			from, end = t.Begin, t.End
		}
	}
	decode := b.Last(server, from, end, steps.Decodes)
	if decode < 0 {
		return nil
	}
	restoring := b.statementsBetween(b.Marks[decode].Goroutine, from, end)
	nearDecode := func(s *exectrace.Statement) bool {
		return s.Function == b.Statement(decode).Function || s.Call(b.Statement(decode).Function.Name.Name) != nil
	}
	restores := best(restoring, func(s *exectrace.Statement) bool { return nearDecode(s) || b.inCallerOf(s, decode) })
	if restores < 0 {
		restores = decode
	}

	var saving []int
	for _, peer := range b.serversOf(b.groupOf(server)) {
		made := b.Last(peer, 0, end, func(s *statement) bool { return s.Call("Snapshot") != nil })
		if encode := b.Last(peer, 0, cmp.Or(max(0, b.StepEnd(made)), end), encodes); encode >= 0 && (made >= 0 || saving == nil) {
			saving = b.statementsBetween(b.Marks[encode].Goroutine, b.Since(b.Time(encode)), encode)
		}
	}
	saves := best(saving, encodes)
	if saves < 0 {
		saves = b.find(saving, encodes)
	}
	return validPositions(restores, saves)
}

// describe returns a finding with a new row, which compares the snapshot's state with the server's state at a position.
// It also returns the names of the fields that differ.
func (c *restoreChecker) describe(r *restore, at int, kind MistakeKind) (f *finding, fields []string) {
	made := r.snapshot
	then, now := made.states[len(made.states)-1], c.stateAt(r.server, at)
	wrong := c.differences(then, now, at)
	slices.SortFunc(wrong, compareNames)

	what := i18n.Sprintf("server %d installs the snapshot that server %d made at %s",
		"服务器 %d 安装服务器 %d 在 %s 生成的快照", r.server, made.server, seconds(c.Time(made.at)))
	if r.atBoot {
		what = i18n.Sprintf("server %d restarts from the snapshot that server %d made at %s",
			"服务器 %d 从服务器 %d 在 %s 生成的快照重启", r.server, made.server, seconds(c.Time(made.at)))
	}
	f = &finding{kind: kind, row: &row{at: r.begin, node: r.server, who: c.nameOf(r.server), what: what}}
	if started := c.findBootEnd(r); started >= 0 {
		f.row.at = started // after the row for the group's restart
	}
	f.row.details = c.formatRestore(then, now, wrong)
	for _, v := range wrong {
		fields = append(fields, v.path.LastField())
	}
	return f, fields
}

func (c *restoreChecker) formatRestore(then, now state, wrong []*variable) []i18n.Text {
	return []i18n.Text{
		i18n.Sprintf("when it was made: %v", "生成快照时：%v", c.formatState(then, wrong)),
		i18n.Sprintf("now: %v", "现在：%v", c.formatState(now, wrong)),
	}
}

package keyhistory

// This file explains a wrong result of the shard controller until 2024. That service has no keys, so its history lists
// the operation that the test judged, and the last changes of the configuration before it.

import (
	"cmp"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/shards"
)

// describeController returns the history for a test of the controller, or nil if the judged operation is unknown.
func (s *scope) describeController() *grader.KeyHistory {
	judged := s.failed
	if !judged.hasReturned() || s.Full {
		return nil
	}

	changes := slices.DeleteFunc(slices.Clone(s.operations), func(o *operation) bool {
		isChange := o.changesConfig() || o.method() == "Move"
		return !isChange || o.runsAfter(judged.end)
	})
	slices.SortFunc(changes, func(x, y *operation) int { return x.end - y.end })
	changes = changes[max(0, len(changes)-focusedRows):]

	h := &grader.KeyHistory{Title: i18n.New("The last calls of the controller", "对控制器的最后几次调用")}
	for i, o := range changes {
		r := s.controllerCall(o)
		if i == len(changes)-1 {
			s.addApplication(&r, o)
		}
		h.Rows = append(h.Rows, r)
	}
	if !slices.Contains(changes, judged) {
		r := s.controllerCall(judged)
		if c := s.lastAnswer(judged); c != nil {
			s.addCode(&r, s.findReplyPaths(c), c)
		}
		h.Rows = append(h.Rows, r)
	}
	return h
}

// controllerCall returns the row for a finished operation, with the reply that ended it.
func (s *scope) controllerCall(o *operation) grader.KeyRow {
	r := grader.KeyRow{Time: s.Time(o.end), Server: o.node, Who: s.nameOf(o.node), What: i18n.Sprintf(
		"%s returns (called at %s)", "%s 返回（%s 调用）", shorten(o.text, maxCall), seconds(s.Time(o.begin)))}
	r.Step = s.StepAt(o.end)
	if c := s.lastAnswer(o); c != nil {
		r.Details = s.describeTries(o, c)
		if !c.byLeader && len(s.leads) > 0 {
			r.Details[0] = r.Details[0].Add(i18n.New(", and was not the leader then", "，当时它不是领导者"))
		}
	}
	return r
}

// missesConfig reports whether o asked for the latest configuration, and got an older one than that with this number.
func (s *scope) missesConfig(o *operation, number int64) bool {
	c := s.lastAnswer(o)
	if c == nil || o.text != "Query(-1)" {
		return false
	}
	got := shards.Inspect(c.reply.Data, s.failure.Decode(c.reply.Data)).Config
	return got != nil && int64(got.Num) < number
}

// findReplyPaths returns a statement of each path that has a part in the reply to c: where the handler builds the command,
// and where the server chooses the result.
func (s *scope) findReplyPaths(c *call) []int {
	code := s.findDecision(c)
	if start := s.findStart(c); start != nil {
		code = append(validPositions(s.FindInBlock(start.At, func(st *statement) bool { return st.Call("Start") != nil })), code...)
	}
	return code
}

// addApplication gives a row the code with which a server applied the change o. The path leads to the statement that
// wrote the configuration, if there is one.
func (s *scope) addApplication(out *grader.KeyRow, o *operation) {
	// Only the first delivery of a retried command has an effect.
	var d *delivery
	for _, c := range o.calls {
		if other := s.deliveryFor(c); other != nil && (d == nil || other.Index < d.Index) {
			d = other
		}
	}
	if d == nil {
		return
	}

	code := s.findFinalDecision(d, len(s.Marks))
	d = cmp.Or(s.applicationOf(d, len(s.Marks)), d)
	out.Details = append(out.Details, i18n.Sprintf("%v got it from Raft at index %d",
		"%v 从 Raft 收到它（索引 %d）", s.serverName(d.Server), d.Index))

	if at, written := s.findConfigWrite(d); at >= 0 {
		code = []int{at}
		if s.missesConfig(s.failed, written) {
			// The test has not seen this configuration, so the code that made it has no part in the failure.
			out.Details = append(out.Details, i18n.Sprintf("it made configuration %d", "它生成了配置 %d", written))
			return
		}
	}
	s.addCode(out, code, nil)
}

// findConfigWrite returns the last statement that wrote a configuration for a delivered command, or -1. It also returns
// that configuration's number.
func (s *scope) findConfigWrite(d *delivery) (write int, number int64) {
	write = -1
	ran := s.statementsAfter(d, len(s.Marks))
	if len(ran) == 0 {
		return write, 0
	}

	end := s.BlockEnd(ran[0])
	for _, st := range s.states {
		if st.Server != d.Server || !(span{d.At, end}).has(st.At) {
			continue
		}
		exectrace.Compare(st.Previous, st.Value, func(p exectrace.Path, _, after *exectrace.Value) bool {
			if !isConfig(after) {
				return true
			}
			if at := s.findWrite(&version{at: st.At, changed: []*variable{{path: slices.Clone(p)}}}); at >= d.At {
				write, number = at, after.Field("Num").Number
			}
			return false
		})
	}
	return write, number
}

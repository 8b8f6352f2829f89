package diagnosis

// This file checks two laws about applyCh: one index always delivers the same command, and the goroutine that reads the
// channel (the applier) neither ends nor blocks for good.

import (
	"go/ast"
	"slices"

	"github.com/raftlab/raftlab/grader/explain/internal/place"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/i18n/sentence"
	"github.com/raftlab/raftlab/internal/sim"
)

// A redelivery is a delivery of an entry whose command differs from the one at the entry's first delivery.
type redelivery struct {
	*exectrace.Delivery
	entry       *logEntry
	differences []exectrace.Difference
}

// findRedeliveries returns the redeliveries before the failure, in order.
func (r *serviceRun) findRedeliveries() (list []redelivery) {
	for _, e := range r.entries {
		for _, d := range e.deliveries[1:] {
			// Only the leader's copy of a command has the fields that aren't encoded.
			differences := exectrace.EncodedDifferences(e.deliveries[0].Command, d.Command)
			if len(differences) > 0 && d.At < r.failedAt() {
				list = append(list, redelivery{d, e, differences})
			}
		}
	}
	slices.SortFunc(list, func(a, b redelivery) int { return a.At - b.At })
	return list
}

// isOtherProposal reports whether both versions of an entry's command were passed to Start.
func (r *serviceRun) isOtherProposal(d redelivery) bool {
	return r.proposed[d.entry.content] != nil && r.proposed[contentOf(d.Command)] != nil
}

// commandsDiffer detects a Raft that delivers the commands of two different calls of Start at one index.
var commandsDiffer = &rule{
	name:  "commands-differ",
	title: title{en: "Raft delivers different commands at one index", zh: "Raft 在同一个索引交付了不同的命令"},
	hint: i18n.Sprintf(
		"Raft must deliver the same command at an index on every server, also after a restart (§5.4.3). %v",
		"对同一个索引，Raft 在每台服务器上都必须交付同一条命令，重启之后也一样（§5.4.3）。%v", testRaftAlone),
	checkService: func(r serviceContext) *finding {
		for _, d := range r.findRedeliveries() {
			// The service itself can change a map or a slice in the log, for example by reusing the buffer of a batch.
			inOwnField := slices.ContainsFunc(d.differences, func(x exectrace.Difference) bool {
				return !slices.ContainsFunc(x.Path, exectrace.Step.IsEntry)
			})
			if r.isOtherProposal(d) && inOwnField && !r.symptom.OnReference {
				return r.newFinding(d.At, sentence.New("delivers-other-command",
					"On server %d, Raft delivers another command at an index than it did before on server %d.",
					"在服务器 %d 上，Raft 在某个索引交付的命令，与此前在服务器 %d 上交付的不同。",
					d.Server, d.entry.deliveries[0].Server))
			}
		}
		return nil
	},
}

// entryShared detects a service that keeps a map of a command in its state, and so changes Raft's log.
var entryShared = &rule{
	name:  "entry-shared",
	title: title{en: "The service's state shares a map with Raft's log", zh: "服务的状态与 Raft 的日志共用一个 map"},
	hint: i18n.New(
		"Assigning a map doesn't copy it. A command stays in Raft's log, which Raft saves and sends again later. Copy "+
			"each map in a command, also a nested one, before you store it in your state.",
		"给 map 赋值并不会复制它。命令会留在 Raft 的日志里，之后还会被保存和发送。把命令中的 map（包括嵌套的）存入状态之前，要先复制。"),
	checkService: func(r serviceContext) *finding {
		if r.hasOtherWrongStep() || r.symptom.isStall() {
			return nil
		}
		states := r.States()
		for _, d := range r.findRedeliveries() {
			path := r.findHarmfulChange(d)
			if at, kept := r.findSharing(states, d, path); at >= 0 {
				stores := func() *place.Place { return place.Changes(r.Trace, at, kept.LastField()) }
				return r.newFinding(at, sentence.New("shares-entry-map",
					"Server %d stores a map of a log entry without copying it, so later writes change the entry in Raft's log. Afterwards, Raft delivers the changed entry on server %d.",
					"服务器 %d 没有复制就存入了日志条目中的一个 map，于是之后的写入改变了 Raft 日志里的这个条目。后来 Raft 在服务器 %d 上交付了被改过的条目。",
					r.Marks[at].Server, d.Server),
					r.show(i18n.Text{}, r.findStoreOf(at, kept))).marking(stores)
			}
		}
		return nil
	},
}

// findHarmfulChange returns the path of a difference that can affect the failing key, or nil. That is the key's value,
// or something that travels with it, such as the table of duplicates.
func (r *serviceRun) findHarmfulChange(d redelivery) (path exectrace.Path) {
	key, hasKey := r.failedKey()
	isOfKey := func(x exectrace.Difference) bool {
		return slices.Contains(x.Path, exectrace.Step{Kind: exectrace.Key, Name: key})
	}
	isAnyKey := func(s exectrace.Step) bool {
		return s.Kind == exectrace.Key && slices.ContainsFunc(r.operations, func(o *clientOp) bool { return o.key == s.Name })
	}

	carriesKey := slices.ContainsFunc(exectrace.Differences(nil, d.Command), isOfKey)
	for _, x := range d.differences {
		if !hasKey || isOfKey(x) {
			return x.Path
		}
		if carriesKey && !slices.ContainsFunc(x.Path, isAnyKey) {
			path = x.Path
		}
	}
	return path
}

// mapAround returns the innermost map in v that a path leads through, or nil.
func mapAround(v *exectrace.Value, path exectrace.Path) *exectrace.Value {
	for n := range slices.Backward(path) {
		if part := v.At(path[:n]); part.Is(exectrace.Map) {
			return part
		}
	}
	return nil
}

// findSharing looks for a server that got the entry before d, and put the map around `path` into its state. It returns
// the trace position of that state and the map's path in it, or -1.
func (r *serviceRun) findSharing(states []exectrace.State, d redelivery, path exectrace.Path) (at int, kept exectrace.Path) {
	for _, earlier := range d.entry.deliveries {
		shared := mapAround(earlier.Command, path)
		if shared == nil || shared.Address == 0 || earlier.At >= d.At {
			continue
		}
		for _, st := range states {
			if st.Server != earlier.Server || st.At < earlier.At || st.At > earlier.Done {
				continue
			}
			exectrace.Compare(st.Previous, st.Value, func(p exectrace.Path, _, v *exectrace.Value) bool {
				if kept == nil && v != nil && v.Address == shared.Address {
					kept = slices.Clone(p)
				}
				return kept == nil
			})
			if kept != nil {
				return st.At, kept
			}
		}
	}
	return -1, nil
}

// findStoreOf returns the statement with which an applier has just changed the variable at a path, or -1.
func (r *serviceRun) findStoreOf(at int, path exectrace.Path) int {
	store := r.findInGoroutine(at, func(s *statement) bool { return s.MayChange(path) })
	if store < r.lastDelivery(int(r.Marks[at].Server), at).At {
		return -1
	}
	return store
}

// minApplierPause is how long an applier must stay away from applyCh to count as stopped.
const minApplierPause = 2 * sim.Second

// applierStops detects an applier that has ended or is blocked, on a server that the run depends on.
var applierStops = &rule{
	name:  "applier-stops",
	title: title{en: "The service stops reading applyCh", zh: "服务不再读取 applyCh"},
	hint: i18n.New(
		"The goroutine that reads applyCh must go on to the next message on every path, until the server is killed. "+
			"It must never wait for a handler, which may have given up already.",
		"在服务器被终止之前，读取 applyCh 的 goroutine 在每条路径上都必须继续读取下一条消息。它绝不能等待处理函数，因为处理函数可能已经放弃了。"),
	checkService: func(r serviceContext) *finding {
		for server := range r.symptom.Servers {
			d := r.lastDelivery(server, len(r.Marks))
			neverFinishes := d != nil && d.Done < 0
			if !neverFinishes || !r.needsApplier(server) || !r.runsSince(server, d.At) {
				continue
			}
			last := r.findLatest(d.At, len(r.Marks)-1)
			if !r.hasRunFor(last, minApplierPause) || r.distrustsRaft() {
				continue
			}

			if r.Exited[d.Goroutine] {
				returns := func() *place.Place { return place.Returns(r.Trace, last) }
				return r.newFinding(last, sentence.New("applier-ends",
					"On server %d, the goroutine that reads applyCh ends, so the server applies nothing more.",
					"在服务器 %d 上，读取 applyCh 的 goroutine 结束了，所以这台服务器不再应用任何条目。", server),
					r.showExit(d, last)).marking(returns)
			}
			if blocks := r.FindInBlock(last, r.blocksApplier); blocks >= 0 {
				sends := func() *place.Place { return place.SendsOnChannel(r.Trace, blocks) }
				return r.newFinding(last, sentence.New("applier-blocks",
					"On server %d, the goroutine that reads applyCh blocks for good, so the server applies nothing more.",
					"在服务器 %d 上，读取 applyCh 的 goroutine 一直阻塞，所以这台服务器不再应用任何条目。", server),
					r.show(r.describeWait(blocks, roleStillWaits), blocks), r.showChannelOrigin(blocks)).marking(sends)
			}
		}
		return nil
	},
}

// needsApplier reports whether the failure can be due to a server that applies nothing.
func (r *serviceRun) needsApplier(server int) bool {
	if !r.symptom.isStall() {
		return r.symptom.Property == check.LogSize // the server takes no more snapshots
	}
	return r.leads[server] != 0 || slices.ContainsFunc(r.proposals, func(p *proposal) bool {
		return p.isByLeader(server) && r.stillWaits(p)
	})
}

// runsSince reports whether a server has neither crashed since a trace position nor been killed, and its Raft still
// sends messages at the end. If Raft hangs, an applier may wait for a goroutine that has called it.
func (r *serviceRun) runsSince(server, at int) bool {
	crashed := r.crashesAfter(server, at)
	killed := r.Last(server, r.bootOf(at), len(r.Marks), inFunction("Kill")) >= 0
	sends := func(rec *sim.Record, _ int) bool {
		return rec.Node == server && rec.Kind == sim.RecSend && r.groupOf(rec.Peer) == r.groupOf(server)
	}
	return !crashed && !killed && r.First(r.Since(r.End-sim.Second), sends) >= 0
}

// blocksApplier reports whether an applier that never gets past s is at fault itself. That is not so if it waits for a
// lock or for Raft, or for another group, which may be stuck for its own reasons.
func (r *serviceRun) blocksApplier(s *statement) bool {
	waits := s.Call("Wait") != nil || s.Receives()
	return s.Sends() || (waits && r.symptom.Groups == 1)
}

// showExit returns the lines with which an applier leaves its loop. `last` is its last statement.
func (r *serviceRun) showExit(d *exectrace.Delivery, last int) []Line {
	loop := r.Statement(r.findLatest(d.At, d.At)).Function
	inLoopBody := func(s *statement) bool { return s.Function == loop && s.InLoop() }
	if !inLoopBody(r.Statement(last)) {
		last = r.findInGoroutine(last, inLoopBody)
	}

	// The trace often lacks a plain return or break.
	for s := r.Statement(last); s != nil && !s.Tests; s = s.Next() {
		if is[*ast.ReturnStmt](s) || is[*ast.BranchStmt](s) {
			return []Line{r.showPart(i18n.Text{}, last, s.Node.Pos())}
		}
	}
	return r.showLast(last)
}

// showChannelOrigin returns the line that made the channel of a blocked send, if a handler made it without a buffer.
func (r *serviceRun) showChannelOrigin(send int) []Line {
	makesUnbuffered := func(s *statement) bool {
		call := s.Call("make")
		if call == nil || len(call.Args) != 1 {
			return false
		}
		_, isChannel := call.Args[0].(*ast.ChanType)
		return isChannel
	}

	i := slices.IndexFunc(r.Log.Sends, func(s *exectrace.Send) bool {
		return s.At >= send && r.Marks[s.At].Goroutine == r.Marks[send].Goroutine
	})
	for _, p := range slices.Backward(r.proposals) {
		gaveUp := p.server == int(r.Marks[send].Server) && p.answered >= 0
		if i >= 0 && gaveUp && slices.Contains(p.Channels, r.Log.Sends[i].Channel) {
			return r.show(i18n.Text{}, r.findInGoroutine(p.answered, makesUnbuffered))
		}
	}
	return nil
}

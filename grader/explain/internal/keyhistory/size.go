package keyhistory

// This file explains why a service keeps too much. It finds the variable with the most unneeded data, such as the
// values of shards that have moved to another group.

import (
	"cmp"
	"go/ast"
	"maps"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
)

// describeLargeSnapshot names a map or list that a service without shards encodes, and that has far more entries than
// there are keys and clients. It returns nil if there is none, or if the log is larger than the snapshot.
func (s *scope) describeLargeSnapshot() (h *grader.KeyHistory) {
	keys, clients := map[string]bool{}, 0
	for _, o := range s.operations {
		keys[o.key] = o.hasKey
	}
	for at := range s.Marks {
		if rec := s.Record(at); rec != nil && s.changesClientID(rec) {
			clients++
		}
	}
	if clients == 0 {
		return nil
	}
	encoders := map[*ast.FuncDecl]bool{}
	for _, st := range s.Statements {
		encoders[st.Function] = encoders[st.Function] || encodes(st)
	}

	most := 10 * (len(keys) + clients)
	for server := range s.failure.Servers {
		saved := s.saved[server]
		exectrace.Compare(nil, s.wholeStateAt(server, len(s.Marks)), func(p exectrace.Path, _, v *exectrace.Value) bool {
			isValue := p.Last().Kind == exectrace.Key && keys[p.Last().Name] // it may be a list of Appends
			if isValue || v.MinEntries() <= most || len(saved.More) <= len(saved.Data) {
				return !isValue
			}
			at := s.Last(server, 0, len(s.Marks), func(st *statement) bool { return encoders[st.Function] && st.Uses(p.Fields()...) })
			if at < 0 {
				return true
			}

			most = v.MinEntries()
			h = &grader.KeyHistory{Title: i18n.New("The snapshot", "快照"), Rows: []grader.KeyRow{{
				Time: saved.T, Server: server, Who: s.serverName(server), Lines: s.quoteLine(at),
				What: i18n.Sprintf("has a snapshot of %d bytes", "快照有 %d 字节", len(saved.More)),
				Details: []i18n.Text{i18n.Sprintf("%s holds at least %d entries, far more than there are keys and clients.",
					"%s 中至少有 %d 项，远多于键和客户端的个数。", shorten(p.String(), maxCall), most)},
			}}}
			return true
		})
	}
	return h
}

// changesClientID reports whether a client gets another ID. That happens with each start, and with the requests
// "new clerk" and "use clerk".
func (r *run) changesClientID(rec *sim.Record) bool {
	return r.groupOf(rec.Node) < 0 && (rec.Kind == sim.RecBoot || strings.HasSuffix(rec.Name, " clerk"))
}

// describeGrowth names the map, list or text that grows most often, if that is far more often than there are keys.
// Otherwise it returns nil: the memory may be in goroutines or in global variables, which the trace lacks.
func (s *scope) describeGrowth() *grader.KeyHistory {
	keys := map[string]bool{}
	for _, o := range s.operations {
		keys[o.key] = true
	}
	size := func(v *exectrace.Value) int {
		if v.IsScalar() {
			return len(v.Text)
		}
		return v.MinEntries()
	}

	growth := map[string]int{} // by path: how many more times it has grown than shrunk
	last := map[string]*version{}
	for _, st := range s.states {
		exectrace.Compare(st.Previous, st.Value, func(p exectrace.Path, before, after *exectrace.Value) bool {
			if change := cmp.Compare(size(after), size(before)); change != 0 && st.Server == 0 {
				growth[p.String()] += change
				if change > 0 {
					last[p.String()] = &version{at: st.At, changed: []*variable{{path: slices.Clone(p)}}}
				}
			}
			return true
		})
	}

	name, most := "", 10*(len(keys)+1)
	for _, path := range slices.Sorted(maps.Keys(growth)) {
		if growth[path] > most {
			name, most = path, growth[path]
		}
	}
	if name == "" {
		return nil
	}

	r := grader.KeyRow{Time: s.Time(last[name].at), Who: s.serverName(0), What: i18n.Sprintf(
		"%s has grown %d times by now, far more often than there are keys",
		"%s 到此时已增长 %d 次，远多于键的个数", shorten(name, maxCall), most)}
	r.Step, r.Lines = s.StepAt(last[name].at), s.quoteLine(s.findWrite(last[name]))
	return &grader.KeyHistory{Title: i18n.New("The server's memory", "服务器的内存"), Rows: []grader.KeyRow{r}}
}

// A leftover describes the values that one variable of a server holds for the shards of other groups.
type leftover struct {
	server, bytes int
	key, path     string // one example
}

// findLeftover returns the largest leftover at the end of the run. It returns nil unless that is a good part of what
// the server saves, because the size may be that of a log that is never cut.
func (r *run) findLeftover() (largest *leftover) {
	// A trace that ends early must at least go well beyond the last move.
	if r.Full && slices.ContainsFunc(r.calls, func(c *call) bool { return r.isMove(c) && r.End-c.request.T < sim.Second/4 }) {
		return nil
	}

	config := r.newestConfig()
	for server := r.groupSize(); server < r.failure.Servers && config != nil; server++ {
		isOwn := func(o *operation) bool {
			return config.OwnerOf(config.ShardOf(o.key)) == r.groupNumber(r.groupOf(server))
		}
		byVariable := map[string]leftover{}
		exectrace.Compare(nil, r.wholeStateAt(server, len(r.Marks)), func(p exectrace.Path, _, v *exectrace.Value) bool {
			writers := slices.DeleteFunc(slices.Clone(r.operations), func(o *operation) bool {
				return !o.isStoredIn(p, v)
			})
			isForeign := len(writers) > 0 && !slices.ContainsFunc(writers, isOwn)
			if isForeign && strings.Contains(string(r.saved[server].More), writers[0].value) {
				byVariable[patternOf(p)] = leftover{server, byVariable[patternOf(p)].bytes + len(v.Text), writers[0].key, p.String()}
			}
			return true
		})

		for _, name := range slices.Sorted(maps.Keys(byVariable)) {
			l, saved := byVariable[name], r.saved[server]
			if 5*l.bytes > len(saved.Data)+len(saved.More) && (largest == nil || l.bytes > largest.bytes) {
				largest = &l
			}
		}
	}
	return largest
}

// isStoredIn reports whether the operation's value is part of v, which is at the path p and may be nil. A short value
// could match by chance. Several keys may have the same value, so a key in the path has the last word.
func (o *operation) isStoredIn(p exectrace.Path, v *exectrace.Value) bool {
	otherKey := func(s exectrace.Step) bool { return s.Kind == exectrace.Key && s.Name != o.key }
	hasValue := v != nil && isRecognizable(o.value) && strings.Contains(v.Text, o.value)
	return hasValue && !slices.ContainsFunc(p, otherKey)
}

// describeLeftover picks the last request about the shard to the group that keeps it, or else that group's last change.
func (b *builder) describeLeftover() *finding {
	l, config := b.leftover, b.newestConfig()
	change := b.lastChangeIn(l.server, len(b.Marks))
	r := b.lastRow(func(r *row) bool {
		return r == change || b.reaches(r, b.groupNumber(b.groupOf(l.server)))
	})
	if r == nil {
		return nil
	}
	return &finding{row: r, related: []*row{change}, reason: i18n.Sprintf(
		"Shard %d belongs to group %d, but at %s %v still holds its data in %s. "+
			"In all, it keeps at least %d bytes of other groups' values.",
		"分片 %d 属于组 %d，但在 %s，%v 仍在 %s 中保留着它的数据。它总共保留了至少 %d 字节其他组的值。",
		b.shard, config.OwnerOf(b.shard), seconds(b.End), b.nameOf(l.server), shorten(l.path, maxMessage), l.bytes)}
}

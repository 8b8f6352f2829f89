package keyhistory

// This file makes the rows for changes of variables, and for restarts. All replicas of a group make the same changes,
// and make them again after a restart. Each change gets one row, at the time when the first replica makes it.

import (
	"maps"
	"slices"

	"github.com/raftlab/raftlab/grader/explain/internal/steps"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n"
)

// A change holds the writes of one turn, such as applying one log entry, to the variables of the failing key and its
// shard. Replicas that make the same writes share one change.
type change struct {
	group    int
	turn     *steps.Turn
	delta    delta
	versions []*version   // the versions that the turn made on the first server
	servers  map[int]bool // the servers that make the change
}

// A delta holds the old and the new value of each changed variable. A missing value is nil.
type delta map[*variable][2]*exectrace.Value

func (d delta) equal(other delta) bool {
	return maps.EqualFunc(d, other, func(a, b [2]*exectrace.Value) bool { return equal(a[0], b[0]) && equal(a[1], b[1]) })
}

// repeats reports whether c is the same step as a change that another replica, or an earlier life, has made.
func (c *change) repeats(other *change) bool {
	if !c.turn.OfApplier || !other.turn.OfApplier {
		return c.delta.equal(other.delta)
	}

	// An entry may also reset a variable that another goroutine has set on some servers only, such as a leader's flag
	// for a request in flight. Its old value says nothing about the entry.
	shared := false
	for _, v := range slices.Concat(sorted(c.delta), sorted(other.delta)) {
		mine, inMine := c.delta[v]
		theirs, inTheirs := other.delta[v]
		startsAlike := v.byOthers || equal(mine[0], theirs[0])
		endsAlike := equal(mine[1], theirs[1])
		switch {
		case inMine != inTheirs && v.byOthers:
		case inMine && inTheirs && startsAlike && endsAlike: // both make this write, so they may be one step
			shared = true
		default:
			return false
		}
	}
	return shared
}

func (c *change) last() *version { return c.versions[len(c.versions)-1] }

// names returns the names of the changed variables.
func (c *change) names() (names []string) {
	for _, v := range sorted(c.delta) {
		names = append(names, v.name)
	}
	return names
}

// held and holds report whether the server has a value before the change, and after it.
func (c *change) held(value string) bool  { return c.versions[0].previous.holds(value) }
func (c *change) holds(value string) bool { return c.last().state.holds(value) }

// stored returns the longest text that the change stores under the key, or "".
func (c *change) stored() (text string) {
	for _, v := range sorted(c.delta) {
		if now := c.delta[v][1]; len(v.keyText(now)) > len(text) {
			text = now.Text
		}
	}
	return text
}

// onlyConfig reports whether nothing but the configuration changes.
func (c *change) onlyConfig() bool {
	return !slices.ContainsFunc(sorted(c.delta), func(v *variable) bool { return !v.ofConfig })
}

// changesOn returns the changes that one server makes, apart from restoring snapshots.
func (s *scope) changesOn(server int) (list []*change) {
	byTurn := map[*steps.Turn]*change{}
	for _, v := range s.versions[server] {
		if v.turn == nil || s.isRestored(v) {
			continue
		}

		c := byTurn[v.turn]
		if c == nil {
			c = &change{group: s.groupOf(server), turn: v.turn, delta: delta{}, servers: map[int]bool{server: true}}
			byTurn[v.turn] = c
			list = append(list, c)
		}
		c.versions = append(c.versions, v)
		for _, x := range v.changed {
			values, seen := c.delta[x]
			if !seen {
				values[0] = v.previous[x]
			}
			c.delta[x] = [2]*exectrace.Value{values[0], v.state[x]}
		}
	}

	return slices.DeleteFunc(list, func(c *change) bool {
		maps.DeleteFunc(c.delta, func(_ *variable, values [2]*exectrace.Value) bool { return equal(values[0], values[1]) })
		return len(c.delta) == 0
	})
}

// isRestored reports whether a running server made a version by restoring a snapshot, in any goroutine.
func (s *scope) isRestored(v *version) bool {
	return v.turn.Restores() || (!v.turn.OfApplier && s.followsDecode(v))
}

// followsDecode reports whether a goroutine other than the applier made a version by restoring a snapshot.
func (s *scope) followsDecode(v *version) bool {
	ran := s.statementsBefore(v.at, maxCallerDistance)
	return s.find(ran, steps.Decodes) >= 0 && s.find(ran, steps.ReadsSnapshot) >= 0
}

func (b *builder) addChanges() {
	var all []*change
	for server := range b.failure.Servers {
		all = append(all, b.changesOn(server)...)
	}
	slices.SortFunc(all, func(x, y *change) int { return x.last().at - y.last().at })

	// The same change can happen twice, as when a shard comes back. So a server's change matches only those rows that
	// follow the last row that the server has matched in its current life.
	known := map[int][]*change{} // by group
	next := map[*life]int{}      // an index into the group's known changes
	for _, c := range all {
		server, at := c.last().server, c.last().at
		life := b.lifeAt(server, at)
		from := 0
		if c.turn.OfApplier {
			from = next[life]
		}

		i := slices.IndexFunc(known[c.group][from:], c.repeats)
		if i >= 0 {
			known[c.group][from+i].servers[server] = true
		} else {
			i = len(known[c.group]) - from
			known[c.group] = append(known[c.group], c)
			b.changes = append(b.changes, b.add(&row{at: at, node: server, who: b.nameOf(server), change: c}))
		}
		if c.turn.OfApplier {
			next[life] = from + i + 1
		}
	}
}

// addRestarts adds a row whenever a group loses or regains a running majority. Crashes of single servers are too
// frequent to list, so it adds only the last restart of the server that gave the failing operation its answer.
func (b *builder) addRestarts() {
	answerer := -1
	if answer := b.lastAnswer(b.failed); answer != nil {
		answerer = answer.request.Peer
	}

	for server, lives := range b.lives {
		if !b.storesKeys(server) {
			continue
		}
		majority := b.groupSize()/2 + 1
		for i, l := range lives {
			restart := &row{at: l.begin, node: server, who: b.nameOf(server), isRestart: true}
			switch {
			case i == 0: // the first start is no restart
			case b.countRunning(server, l.begin) == majority:
				restart.what = i18n.New("restarts: a majority of its servers runs again", "重启：多数服务器恢复运行")
				b.add(restart)
			case i == len(lives)-1 && server == answerer:
				restart.what = i18n.Sprintf("server %d restarts", "服务器 %d 重启", server)
				b.add(restart)
			}

			if l.end < len(b.Marks) && b.countRunning(server, l.end) == majority-1 {
				b.add(&row{at: l.end, node: server, who: b.nameOf(server), isRestart: true,
					what: i18n.New("goes down: a majority of its servers has crashed", "宕机：多数服务器已崩溃")})
			}
		}
	}
}

// countRunning returns the number of running servers in a server's group.
func (r *run) countRunning(server, at int) (n int) {
	for _, peer := range r.serversOf(r.groupOf(server)) {
		if r.lifeAt(peer, at) != nil {
			n++
		}
	}
	return n
}

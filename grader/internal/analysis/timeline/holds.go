package timeline

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/protocol/request"
	"github.com/raftlab/raftlab/grader/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// A hold is a time in which the kit lets a goroutine wait.
type hold struct {
	server   int
	from, to sim.Time
	lines    string
}

const (
	keptHolds  = 256 // the latest ones, which limits the memory
	shownHolds = 4
)

// watchHolds notes when holds begin and end. It reports whether the record begins one.
func (tl *Timeline) watchHolds(r *sim.Record) bool {
	if r.Kind == sim.RecCrash || (r.Kind == sim.RecRequest && request.EndHolds.Is(r.Name)) {
		for i := range tl.holds {
			if h := &tl.holds[i]; h.server == r.Node {
				h.to = min(h.to, r.T)
			}
		}
	}
	if r.Kind != sim.RecNote || r.Name != wire.NoteHold {
		return false
	}
	length, lines, _ := strings.Cut(string(r.Data), " ")
	if d, err := time.ParseDuration(length); err == nil {
		tl.holds = append(tl.holds[max(0, len(tl.holds)-keptHolds):], hold{r.Node, r.T, r.T + sim.Time(d), lines})
	}
	return true
}

// Holds describes the last holds before a violation, beginning with those of its server. place returns the
// student's line among those of a stack, or "".
func (tl *Timeline) Holds(v *check.Violation, place func(stack string) string) (list []i18n.Text) {
	// A goroutine that has just continued is more suspect than one that still waits.
	last := func(h hold) sim.Time {
		if h.to > v.Time {
			return h.from
		}
		return h.to
	}
	holds := slices.DeleteFunc(slices.Clone(tl.holds), func(h hold) bool { return h.from > v.Time || place(h.lines) == "" })
	slices.SortStableFunc(holds, func(a, b hold) int { return cmp.Compare(last(b), last(a)) })
	for _, own := range []bool{true, false} {
		for _, h := range holds {
			if own == (h.server == v.Server) && len(list) < shownHolds {
				list = append(list, i18n.Sprintf(
					"grade held a goroutine of server %d at %s, from %.3f s to %.3f s.",
					"grade 让服务器 %d 的一个 goroutine 停在 %s，从 %.3f 秒到 %.3f 秒。",
					h.server, place(h.lines), float64(h.from)/float64(sim.Second), float64(min(h.to, v.Time))/float64(sim.Second)))
			}
		}
	}
	return list
}

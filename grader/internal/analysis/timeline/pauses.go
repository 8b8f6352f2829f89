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

// A pause is a time in which the kit lets a goroutine wait.
type pause struct {
	server   int
	from, to sim.Time
	stack    string
}

const (
	keptPauses  = 256 // the latest ones, which limits the memory
	shownPauses = 4
)

// watchPauses notes when holds begin and end. It reports whether the record begins one.
func (tl *Timeline) watchPauses(r *sim.Record) bool {
	if r.Kind == sim.RecCrash || (r.Kind == sim.RecRequest && request.EndHolds.Is(r.Name)) {
		for i := range tl.pauses {
			if p := &tl.pauses[i]; p.server == r.Node {
				p.to = min(p.to, r.T)
			}
		}
	}
	if r.Kind != sim.RecNote || r.Name != wire.NoteHold {
		return false
	}
	length, stack, _ := strings.Cut(string(r.Data), " ")
	if d, err := time.ParseDuration(length); err == nil {
		tl.pauses = append(tl.pauses[max(0, len(tl.pauses)-keptPauses):], pause{r.Node, r.T, r.T + sim.Time(d), stack})
	}
	return true
}

// Holds describes the last holds before a violation, beginning with those of its server. place returns the
// student's line among those of a stack, or "".
func (tl *Timeline) Holds(v *check.Violation, place func(stack string) string) (list []i18n.Text) {
	// A goroutine that has just continued is more suspect than one that still waits.
	lastChange := func(p pause) sim.Time {
		if p.to > v.Time {
			return p.from
		}
		return p.to
	}
	pauses := slices.DeleteFunc(slices.Clone(tl.pauses), func(p pause) bool { return p.from > v.Time || place(p.stack) == "" })
	slices.SortStableFunc(pauses, func(a, b pause) int { return cmp.Compare(lastChange(b), lastChange(a)) })
	for _, onViolatingServer := range []bool{true, false} {
		for _, p := range pauses {
			if onViolatingServer == (p.server == v.Server) && len(list) < shownPauses {
				list = append(list, i18n.Sprintf(
					"grade held a goroutine of server %d at %s, from %.3f s to %.3f s.",
					"grade 让服务器 %d 的一个 goroutine 停在 %s，从 %.3f 秒到 %.3f 秒。",
					p.server, place(p.stack), float64(p.from)/float64(sim.Second), float64(min(p.to, v.Time))/float64(sim.Second)))
			}
		}
	}
	return list
}

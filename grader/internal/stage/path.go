package stage

import (
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader/sim"
)

// A codePath is the code that can run after one kind of event, until it waits for an RPC.
type codePath struct {
	code  []Span
	sites map[*site]bool
}

// pathOf returns the code that handles an event.
func (s *source) pathOf(ev *sim.Event) *codePath {
	var name string
	switch {
	case ev.Kind == sim.Boot:
		name = "Make"
	case ev.Kind == sim.RequestOp:
		name = map[string]string{"start": "Raft.Start", "snapshot": "Raft.Snapshot"}[ev.Req.Op]
	case ev.Kind == sim.Receive && ev.Msg.Kind == sim.MsgCall:
		name = ev.Msg.Method
	case ev.Kind != sim.Tick:
		name = "reply " + ev.Msg.Method
	}
	if s.paths[name] == nil {
		s.paths[name] = s.findPath(name)
	}
	return s.paths[name]
}

// findPath takes the name of a function, "reply " and an RPC, or "" for a timer.
func (s *source) findPath(name string) *codePath {
	p := &codePath{sites: map[*site]bool{}}
	rpc, isReply := strings.CutPrefix(name, "reply ")
	for _, f := range s.functions {
		switch {
		case name == "": // any goroutine may have slept
			for _, at := range f.sites {
				if at.async {
					p.enter(at.callee.sites)
				}
			}
		case isReply:
			i := slices.IndexFunc(f.sites, func(at *site) bool { return at.waitsFor(rpc, map[*site]bool{}) })
			if i >= 0 && i+1 < len(f.sites) {
				p.code = append(p.code, s.span(f.sites[i].pos, f.node.End()))
				p.enter(f.sites[i+1:])
			}
		case f.name == name:
			p.code = append(p.code, s.span(f.node.Pos(), f.node.End()))
			p.enter(f.sites)
		}
	}
	return p
}

func (p *codePath) enter(sites []*site) {
	for _, at := range sites {
		if p.sites[at] {
			return
		}
		if p.sites[at] = true; at.callee != nil {
			p.enter(at.callee.sites)
		}
		if at.waitsFor("", map[*site]bool{}) {
			return
		}
	}
}

// waitsFor reports whether the site makes an RPC in its goroutine; "" stands for any RPC.
func (at *site) waitsFor(rpc string, visited map[*site]bool) bool {
	if at.callee == nil || at.async || visited[at] {
		return at.rpc != "" && (rpc == "" || rpc == at.rpc)
	}
	visited[at] = true
	return slices.ContainsFunc(at.callee.sites, func(inner *site) bool { return inner.waitsFor(rpc, visited) })
}

// linesOf returns the lines that can give a variable its new value: those on the path, or else all
// of them, because a handler can wake other goroutines.
func (s *source) linesOf(p *codePath, variable, before, after string) []Span {
	var near, far []Span
	for _, at := range s.writes[s.fields[variable]] {
		old, _ := strconv.Atoi(before)
		now, _ := strconv.Atoi(after)
		switch line := s.span(at.pos, at.pos); {
		case at.value != "" && at.value != after, at.increments && now <= old:
		case p.sites[at]:
			near = append(near, line)
		default:
			far = append(far, line)
		}
	}
	if near == nil {
		near = far
	}
	return slices.Compact(near)
}

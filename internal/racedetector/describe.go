package racedetector

// The detector executes a run twice. The first pass finds "conflicts", each an address with two unsynchronized
// accesses. In the second pass, a collector saves the stacks and locks of these accesses. This file combines both into
// a Race that a student can read.

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/sandbox/goruntime"
	"github.com/raftlab/raftlab/internal/sandbox/host/instrument"
)

// A side is one of the two memory accesses of a data race.
type side struct {
	*accessDetails
	mode    mode
	anchors []anchor // nearby lines from the compiler's line table; nil unless the student's own code made the access
}

func (s side) use() use {
	if s.mode&write != 0 {
		return writes
	}
	return reads
}

// describe turns pairs of conflicting memory accesses into race reports. It leaves out duplicates, and conflicts
// outside of the student's code.
func (p *Program) describe(conflicts []conflict, w *collector) (list []Race) {
	for _, c := range conflicts {
		if r, ok := p.describeConflict(c, w); ok && !slices.ContainsFunc(list, r.SameLines) {
			list = append(list, r)
		}
	}
	return list
}

// describeConflict turns two conflicting memory accesses into a race report. ok is false if they should not be
// reported.
func (p *Program) describeConflict(c conflict, w *collector) (r Race, ok bool) {
	var sides [2]side
	for i, access := range c.accesses {
		details := w.details[access.serial]
		if details == nil { // the run that collects the stacks was cancelled before this access
			return r, false
		}
		sides[i] = side{accessDetails: details, mode: access.mode}
		if details.site.role == studentCode && details.site.hook == nil {
			sides[i].anchors = p.anchors(details.site)
		}
	}

	// Prefer a description of the memory that starts at the server's struct, such as rf.log. It may exist for only one
	// of the two accesses.
	o := sides[0].objects[c.address]
	if !o.inServer {
		o = sides[1].objects[c.address]
	}
	if slices.ContainsFunc(o.path, p.isRuntimeField) {
		return r, false
	}

	r = Race{Server: c.server, Client: c.client, Time: c.time}
	t := p.nameVariable(&r, o, sides)
	for i, s := range sides {
		r.Accesses[i], ok = p.describeAccess(s, t)
		if !ok {
			return r, false
		}
	}
	r.advise(t.element)
	return r, true
}

// isRuntimeField reports whether f belongs to Go's internal representation of a map or a closure. A race there needs
// no report, because the map or the function value itself then has a race too.
func (p *Program) isRuntimeField(f field) bool {
	isRuntimeShape := strings.HasPrefix(f.shape, goruntime.MapGroup) || strings.HasPrefix(f.shape, goruntime.Closure)
	return isRuntimeShape && !p.source().declares(f.shape)
}

// describeAccess describes s, one of the two accesses of a race. t identifies the accessed memory. ok is false if the
// student's code did not cause the access.
func (p *Program) describeAccess(s side, t *target) (a Access, ok bool) {
	a = Access{Write: s.mode&write != 0, Entry: p.findEntry(s.accessDetails), onChannel: s.mode&ofChannel != 0}
	calls := p.buildStack(&a, s, t)
	a.encodesReply = calls == nil && a.Entry == EntryRPC && s.mode == byCodec
	// An RPC's reply is encoded after the handler has returned, so the handler is not on the stack. Find it through
	// the first instrumented place in the student's code that this RPC executed.
	if a.encodesReply {
		calls, _ = p.studentCalls(s.firstProbe.Start())
		a.In = inCodec
	}
	if calls == nil {
		return a, false
	}

	for i, c := range calls {
		if i == 0 || !wrapper.MatchString(c.Function) {
			a.Stack = append(a.Stack, p.place(c))
		}
	}
	// Shorten a long stack, but keep the outermost frame, which names the handler or the goroutine.
	if len(a.Stack) > maxStack {
		a.Stack = slices.Delete(a.Stack, maxStack-1, len(a.Stack)-1)
	}
	a.At = a.Stack[0]
	a.Text = p.source().text(calls[0].Line)

	if started, _ := p.studentCalls(s.startedAt); started != nil {
		a.Started = new(p.place(started[0]))
	}
	for _, l := range s.locks {
		name := ""
		if locked, _ := p.studentCalls(l.at); locked != nil {
			name = p.source().lockAt(locked[0].Line)
		}
		a.Locks = append(a.Locks, Lock{Name: cmp.Or(name, "sync.Locker"), Reading: l.reading})
	}

	a.What = a.formatSentence()
	return a, true
}

// maxStack is the maximum number of frames in Access.Stack.
const maxStack = 8

// wrapper matches the functions that the compiler adds for go and defer.
var wrapper = regexp.MustCompile(`\.(go|defer)wrap\d+$`)

// buildStack returns the student's frames on the stack of a memory access, the innermost first. It sets a.In if a
// library function made the access, and a.Near if the line is only approximate.
func (p *Program) buildStack(a *Access, s side, t *target) (calls []instrument.Call) {
	// callee is the function that makes the access on behalf of the student's code, or "".
	callee := p.nameAt(s.site.First)
	if s.site.role == studentCode {
		callee = ""
	}

	// The binary has no exact line for a load or a store, so look for a nearby expression that uses the variable.
	if s.anchors != nil {
		m := p.source().findMention(s.anchors, t, s.use())
		inlined := slices.IndexFunc(s.anchors, func(a anchor) bool { return a.inlined != "" })
		switch {
		case m.distance >= wrongSidePenalty && inlined >= 0:
			// No expression fits well, so attribute the access to the library function that was inlined here.
			calls = s.anchors[inlined].calls
			callee = s.anchors[inlined].inlined
		case m.mention != nil:
			calls = m.calls
		default:
			calls = s.anchors[0].calls
			a.Near = true
		}
	}

	isRPC := false
	for _, pc := range s.callers {
		more, inside := p.studentCalls(pc)
		if calls == nil {
			callee = cmp.Or(inside, callee)
			isRPC = isRPC || strings.HasPrefix(p.nameAt(pc), "labrpc.")
		}
		calls = append(calls, more...)
	}

	switch name := lastElement(callee); {
	case isRPC:
		a.In = inCall
	case strings.HasPrefix(name, inCodec+"."):
		a.In = inCodec
	case !strings.HasPrefix(plainName(callee), "kit/"):
		a.In = name
	}
	return calls
}

// entries lists the lab framework's functions that call into the student's code, each with its value for Access.Entry.
var entries = map[string]string{
	"kit/guest.(*server).serve":    EntryRPC,
	"kit/guest.(*server).start":    EntryStart,
	"kit/guest.(*server).snapshot": EntrySnapshot,
	"kit/guest.(*service).apply":   EntrySnapshot,
	"kit/guest.(*server).observe":  EntryGetState,
	"kit/guest.(*server).makeNode": EntryMaker,
}

// findEntry returns the value for Access.Entry, which tells how the goroutine entered the student's code.
func (p *Program) findEntry(details *accessDetails) string {
	switch {
	case p.nameAt(details.creator) == goruntime.TimerFunc:
		return EntryTimer
	case details.startedAt != 0:
		return EntryGo
	}

	outermost := p.nameAt(details.site.First)
	for _, pc := range details.callers {
		switch entry := entries[p.nameAt(pc)]; {
		case p.roleAt(pc) == studentCode:
			outermost = p.nameAt(pc)
		case entry == EntryMaker && strings.HasSuffix(outermost, ".Make"):
			return EntryMake
		case entry != "":
			return entry
		}
	}
	return EntryCall
}

func (p *Program) place(c instrument.Call) Place {
	_, function, _ := strings.Cut(lastElement(c.Function), ".")
	return Place{File: p.files[c.File].Path, Line: c.Line.Line, Func: function}
}

// lastElement shortens a function's name by removing type arguments and the directories of the import path. For
// example, "6.5840/raft.last[int]" becomes "raft.last".
func lastElement(name string) string {
	if open, end := strings.Index(name, "["), strings.LastIndex(name, "]"); 0 <= open && open < end {
		name = name[:open] + name[end+1:]
	}
	return clip(name[strings.LastIndex(name, "/")+1:], maxName)
}

package diagnosis

import (
	"cmp"
	"slices"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/analysis/exectrace"
	"github.com/raftlab/raftlab/grader/internal/analysis/roles"
	"github.com/raftlab/raftlab/grader/internal/protocol/schema"
)

// BadIndex explains an "index out of range" panic. `stop` holds the panicking line and its callers, as returned by the
// function Stopped.
//
// If the server damaged its log earlier and panics while reading the log, BadIndex blames the code that did the
// damage. Otherwise it returns a copy of `stop` with one more source line: the assignment that probably produced the
// bad index.
func BadIndex(t *exectrace.Trace, known *roles.Roles, messageSchema *schema.Schema, stop *Cause) *Cause {
	r := newReplay(t, known, messageSchema, wrongSteps)
	r.play()
	if t.Full {
		return nil // the trace was cut off before the panic
	}

	damage := slices.DeleteFunc(r.findings, func(f *finding) bool {
		damagesLog := slices.Contains([]*rule{entryDropped, oldSnapshot, logGap, entryLost}, f.rule)
		return f.server != stop.Server || !damagesLog || r.isHarmless(f)
	})
	if len(damage) > 0 && r.firstLineUses(stop.Lines, nameOf(r.Named.Log)) {
		f := slices.MinFunc(damage, func(a, b *finding) int { return cmp.Compare(a.at, b.at) })
		panics := stop.Lines[0]
		panics.Role = i18n.New("later panics here", "之后在这里 panic")
		return r.causeOf(f, kindWrong, append(firstLines(2, f.lines()), panics))
	}

	c := *stop
	c.Lines = nil
	c.addLines(slices.Concat(firstLines(2, stop.Lines), r.showLastJump(stop), stop.Lines))
	return &c
}

// showLastJump looks at the numeric variables used by the panicking line and its caller, and returns the latest
// assignment to any of them. It skips increments by one.
func (r *replay) showLastJump(stop *Cause) []Line {
	var v variable
	latest := version{At: -1}
	for _, candidate := range r.Variables {
		read := slices.ContainsFunc(firstLines(2, stop.Lines), func(l Line) bool {
			return r.firstLineUses([]Line{l}, nameOf(candidate))
		})
		if !read || candidate.IsList() {
			continue
		}

		versions := r.Versions(stop.Server, candidate, r.now)
		for n := len(versions); n > 1 && versions[n-1].Element(0) == versions[n-2].Element(0)+1; n-- {
			versions = versions[:n-1]
		}
		if n := len(versions); n > 0 && versions[n-1].Element(0) != 0 && versions[n-1].At > latest.At {
			v = candidate
			latest = versions[n-1]
		}
	}

	if latest.At < 0 {
		return nil
	}
	w := r.findWriteOfChange(v, latest.At)
	if s := r.Statement(w); s == nil || !r.setting(v)(s) {
		return nil
	}
	return r.show(i18n.Sprintf("previously set %s to %d", "把 %s 设为了 %d", nameOf(v), latest.Element(0)), w)
}

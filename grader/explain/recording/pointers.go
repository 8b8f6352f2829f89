package recording

import (
	"fmt"
	"slices"

	"github.com/raftlab/raftlab/grader/explain/internal/place"
	"github.com/raftlab/raftlab/internal/exectrace"
)

// addInnerWrites appends to list the other statements in a step that changed something inside a service's variable, most
// recent first. They need not name it, as after s := &kv.shards[i], so only a trace of the whole state reveals them.
func (r *Recording) addInnerWrites(list []Change, step *Step, field string) []Change {
	if r.serviceTrace == nil || step.Down || r.serviceTrace() == nil {
		return list
	}

	t := r.serviceTrace()
	for _, s := range slices.Backward(t.StatesOfStep(step.Server, step.record)) {
		for _, d := range exectrace.Differences(s.Previous, s.Value) {
			fields := d.Path.Fields()
			by := place.Changes(t, s.At, fields...).Stored()
			if by == nil || !slices.Contains(fields, exectrace.Variable(field).Field()) {
				continue
			}
			c := Change{Field: field, Code: fmt.Sprintf("%s:%d", by.File, by.Line), Source: t.Text(by.File, by.Line)}
			if !slices.Contains(list, c) {
				list = append(list, c)
			}
		}
	}
	return list
}

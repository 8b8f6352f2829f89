package sim

// This file handles overflow: output that a node prints after it has used up its room in the trace. Overflow must not
// influence a run. It gets no record in the trace, and crash points don't count it as an effect.

import "slices"

// An overflowWatcher is a Watcher that also wants the overflow, as records of the kind RecPrint.
type overflowWatcher interface{ WatchOverflow(*Record) }

// An overflow is output that a node printed during a step.
type overflow struct {
	after int // the number of the step's effects that came first
	data  []byte
}

// splitOverflow removes the overflow from a step's effects, and returns it separately.
func splitOverflow(fx []Effect) (effects []Effect, printed []overflow) {
	for i := range fx {
		if e := &fx[i]; e.isOverflow() {
			printed = append(printed, overflow{i - len(printed), e.More})
		}
	}
	if printed == nil {
		return fx, nil
	}
	return slices.DeleteFunc(fx, func(e Effect) bool { return e.isOverflow() }), printed
}

func (e *Effect) isOverflow() bool { return e.Kind == Print && e.More != nil }

// emitOverflow passes on the output that node n printed before the effect with the given index, and returns the rest.
func (c *Cluster) emitOverflow(n int, printed []overflow, effect int) []overflow {
	for ; len(printed) > 0 && printed[0].after <= effect; printed = printed[1:] {
		c.record = Record{Kind: RecPrint, T: c.now, Node: n, Peer: -1, Data: printed[0].data}
		for _, w := range c.watchers {
			if w, ok := w.(overflowWatcher); ok {
				w.WatchOverflow(&c.record)
			}
		}
	}
	return printed
}

package sim_test

import (
	"testing"

	"github.com/raftlab/raftlab/internal/sim"
)

// A scripted server answers each request with the same effects.
type scripted []sim.Effect

func (s scripted) Close() {}

func (s scripted) Step(_ sim.Time, ev *sim.Event, fx []sim.Effect) ([]sim.Effect, sim.Time) {
	if ev.Kind == sim.RequestOp {
		fx = append(fx, s...)
	}
	return fx, sim.Never
}

// A transcript collects the data of all records, including the overflow.
type transcript struct{ text string }

func (w *transcript) Watch(r *sim.Record)         { w.text += string(r.Data) }
func (w *transcript) WatchOverflow(r *sim.Record) { w.text += string(r.Data) }

func TestOverflowKeepsItsOrderAndLeavesTheHashAlone(t *testing.T) {
	save := func(s string) sim.Effect { return sim.Effect{Kind: sim.Save, Data: []byte(s)} }
	print := func(s string) sim.Effect { return sim.Effect{Kind: sim.Print, More: []byte(s)} }
	run := func(s scripted, crash *sim.CrashPoint) (text, hash string) {
		rec, w := sim.NewRecorder(false), new(transcript)
		c := sim.New(sim.Config{Servers: 1, New: func(int, int, uint64) sim.Server { return s }}, rec)
		defer c.Close()
		c.Boot(0)
		c.RunUntil(sim.Second)
		c.AddWatcher(w)
		c.SetCrashPoint(0, crash)
		c.Request(0, "start", 0, nil, nil)
		return w.text, rec.Hash().String()
	}

	for _, c := range []struct {
		crash *sim.CrashPoint
		want  string
	}{
		{nil, "a1b2c"},
		{&sim.CrashPoint{Effect: sim.Save}, "a1"},
		{&sim.CrashPoint{Effect: sim.Save, Skip: 1, Before: true}, "a1b"},
		{&sim.CrashPoint{Effect: sim.Save, Skip: 1, InStep: true}, "a1b2c"}, // no effect follows the second save
	} {
		text, hash := run(scripted{print("a"), save("1"), print("b"), save("2"), print("c")}, c.crash)
		_, quietHash := run(scripted{save("1"), save("2")}, c.crash)
		if text != c.want || hash != quietHash {
			t.Errorf("crash %v: got %q and the hash %s, want %q and %s", c.crash, text, hash, c.want, quietHash)
		}
	}
}

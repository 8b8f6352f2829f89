//go:build js && wasm

package main

// This file defines the JavaScript API. `make golden` writes the signatures of its functions to site/src/base/go.d.ts.
// Their arguments are converted one by one, because a call through reflection would make the download larger.

import (
	"encoding/binary"
	"math"
	"math/rand/v2"
	"syscall/js"
	"time"

	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/trial"
	"github.com/raftlab/raftlab/wasm/internal/session"
)

// current is the running cluster, or nil before JavaScript first calls create(). There is only one cluster at a time.
var current *session.Session

func main() {
	api := map[string]any{
		"engine": session.Engine,
		"create": jsFunc(func(a []js.Value) any { return orError(create(a[0].String())) }),
		"rewind": jsFunc(func(a []js.Value) any { return orError(rewind(a[0].Float(), a[1].Int())) }),
		"act":    jsFunc(func(a []js.Value) any { return orError(act(a[0].String())) }),

		"advance": jsFunc(func(a []js.Value) any { return advance(a[0].Float(), a[1].Float()) }),
		"take":    jsFunc(func([]js.Value) any { return bytesToJS(take()) }),
		"flights": jsFunc(func([]js.Value) any { return bytesToJS(flights()) }),
		"hash":    jsFunc(func([]js.Value) any { return hash() }),
		"script":  jsFunc(func([]js.Value) any { return script() }),

		"election": jsFunc(func(a []js.Value) any {
			return election(a[0].Float(), a[1].Float(), a[2].Float(), a[3].Float())
		}),
	}
	js.Global().Call("raftlabReady", api)
	select {}
}

// jsFunc wraps f as a JavaScript function.
func jsFunc(f func([]js.Value) any) js.Func {
	return js.FuncOf(func(_ js.Value, args []js.Value) any { return f(args) })
}

// orError returns the result, or else the JavaScript object {error, refusal}, because a Go function can't throw.
func orError(result any, err error) any {
	if err != nil {
		return map[string]any{"error": err.Error(), "refusal": string(session.RefusalOf(err))}
	}
	return result
}

func bytesToJS(b []byte) js.Value {
	a := js.Global().Get("Uint8Array").New(len(b))
	js.CopyBytesToJS(a, b)
	return a
}

// create creates the cluster of a script and runs the script. It returns the virtual time in ns.
func create(script string) (float64, error) {
	parsed, err := session.ParseScript(script)
	if err != nil {
		return 0, err
	}
	return startSession(parsed)
}

// startSession runs a script in a new cluster, which replaces the current one if the script succeeds. It returns the
// virtual time in ns.
func startSession(script *session.Script) (float64, error) {
	s, err := session.New(script)
	if err != nil {
		return 0, err
	}

	if current != nil {
		current.Close()
	}
	current = s
	return float64(s.Now()), nil
}

// rewind goes back to virtual time t by running the script again from the start. It keeps at most the given number of
// actions, and none that comes after t.
func rewind(t float64, actions int) (float64, error) {
	parsed, err := session.ParseScript(current.Script())
	if err != nil {
		return 0, err
	}
	return startSession(parsed.Before(sim.Time(t), actions))
}

// act executes an action such as "crash leader". It returns the action with roles replaced by node names, such as
// "crash S2".
func act(action string) (string, error) { return current.Act(action) }

// advance runs until the virtual time t, but for at most about `budget` milliseconds of real time. It returns the
// virtual time that it reached, in ns.
func advance(t, budget float64) float64 {
	end := time.Now().Add(milliseconds(budget))
	current.Advance(sim.Time(t), func() bool { return time.Now().After(end) })
	return float64(current.Now())
}

// take returns the simulator's records since the last call, encoded as in a trace file.
func take() []byte { return current.Take() }

// flights returns the messages in flight. Each message is two little-endian float64 values: its ID and its arrival
// time in ns.
func flights() []byte {
	var b []byte
	for _, f := range current.Flights() {
		b = binary.LittleEndian.AppendUint64(b, math.Float64bits(f))
	}
	return b
}

// hash returns the hash of the run so far.
func hash() string { return current.Hash() }

// script returns the script that reproduces the run.
func script() string { return current.Script() }

// election runs one trial of the experiment in Figure 16 of the Raft paper, with election timeouts between minMs and
// maxMs. It returns the time without a leader in ms, capped at limitMs.
func election(seed, minMs, maxMs, limitMs float64) float64 {
	e := trial.Experiment{
		Min: milliseconds(minMs), Max: milliseconds(maxMs), Limit: milliseconds(limitMs),
		Network: trial.Broadcast, Down: 1, Behind: 2,
	}
	rng := rand.New(rand.NewPCG(uint64(seed), 16))
	return float64(e.Run(rng)) / float64(time.Millisecond)
}

func milliseconds(n float64) time.Duration { return time.Duration(n * float64(time.Millisecond)) }

//go:build js && wasm

package main

// This file defines the JavaScript API. The comment of each API function starts with its JavaScript signature.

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
		"engine":   session.Engine,
		"create":   jsFunc(create),
		"rewind":   jsFunc(rewind),
		"act":      jsFunc(act),
		"advance":  jsFunc(advance),
		"take":     jsFunc(take),
		"flights":  jsFunc(flights),
		"hash":     jsFunc(func([]js.Value) any { return current.Hash() }),
		"script":   jsFunc(func([]js.Value) any { return current.Script() }),
		"election": jsFunc(election),
	}
	js.Global().Call("raftlabReady", api)
	select {}
}

// jsFunc wraps f as a JavaScript function.
func jsFunc(f func([]js.Value) any) js.Func {
	return js.FuncOf(func(_ js.Value, args []js.Value) any { return f(args) })
}

// errorValue returns the JavaScript object {error: text}. Errors are returned because a Go function can't throw.
func errorValue(err error) any { return map[string]any{"error": err.Error()} }

// create(script) creates the cluster of a script and runs the script. It returns the virtual time
// in ns.
func create(args []js.Value) any {
	script, err := session.ParseScript(args[0].String())
	if err != nil {
		return errorValue(err)
	}
	return startSession(script)
}

// startSession runs a script in a new cluster, which replaces the current one if the script succeeds. It returns the
// virtual time in ns, or an errorValue.
func startSession(script *session.Script) any {
	s, err := session.New(script)
	if err != nil {
		return errorValue(err)
	}

	if current != nil {
		current.Close()
	}
	current = s
	return float64(s.Now())
}

// rewind(t, n) goes back to virtual time t by running the script again from the start. It keeps at most the first n
// actions, and none that comes after t.
func rewind(args []js.Value) any {
	script, err := session.ParseScript(current.Script())
	if err != nil {
		return errorValue(err)
	}
	return startSession(script.Before(sim.Time(args[0].Float()), args[1].Int()))
}

// act(action) executes an action such as "crash leader". It returns {line}, the action with roles replaced by node
// names, such as "crash S2". If the cluster refuses the action, it returns {error, refusal}, with a session.Refusal.
func act(args []js.Value) any {
	line, err := current.Act(args[0].String())
	if err != nil {
		return map[string]any{"error": err.Error(), "refusal": string(session.RefusalOf(err))}
	}
	return map[string]any{"line": line}
}

// advance(t, budget) runs until the virtual time t, but for at most about `budget` milliseconds of real time. It
// returns the virtual time that it reached, in ns.
func advance(args []js.Value) any {
	end := time.Now().Add(time.Duration(args[1].Float() * float64(time.Millisecond)))
	current.Advance(sim.Time(args[0].Float()), func() bool { return time.Now().After(end) })
	return float64(current.Now())
}

// take() returns the simulator's records since the last call, encoded as in a trace file.
func take([]js.Value) any { return bytesToJS(current.Take()) }

// flights() returns the messages in flight as bytes. Each message is two little-endian float64 values: its ID and its
// arrival time in ns.
func flights([]js.Value) any {
	var b []byte
	for _, f := range current.Flights() {
		b = binary.LittleEndian.AppendUint64(b, math.Float64bits(f))
	}
	return bytesToJS(b)
}

func bytesToJS(b []byte) js.Value {
	a := js.Global().Get("Uint8Array").New(len(b))
	js.CopyBytesToJS(a, b)
	return a
}

// election(seed, minMs, maxMs, limitMs) runs one trial of the experiment in Figure 16 of the Raft paper, with election
// timeouts between minMs and maxMs. It returns the time without a leader in ms, capped at limitMs.
func election(args []js.Value) any {
	ms := func(i int) time.Duration { return time.Duration(args[i].Float() * float64(time.Millisecond)) }
	e := trial.Experiment{Min: ms(1), Max: ms(2), Network: trial.Broadcast, Down: 1, Behind: 2, Limit: ms(3)}
	rng := rand.New(rand.NewPCG(uint64(args[0].Float()), 16))
	return float64(e.Run(rng)) / float64(time.Millisecond)
}

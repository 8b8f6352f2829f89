//go:build js && wasm

package web

// This file exposes the live cluster to JavaScript. A live cluster is an interactive simulation of the learner's code,
// in which the learner performs actions such as crashing a server. A scenario is a cluster's setup plus such actions.
// Each method implements the JavaScript function of the same name. All but replay need a module that was opened with
// openRequest.Stage.

import (
	"context"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/grader/internal/learn/livecluster"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/sim"
)

// A budget limits the real time of a call, in milliseconds. 0 means no limit.
type budget float64

// start returns a function that reports whether time is left.
func (b budget) start() func() bool {
	end := time.Now().Add(time.Duration(b * budget(time.Millisecond)))
	return func() bool { return b == 0 || time.Now().Before(end) }
}

// liveInterpret decides which of the learner's variables to draw. The parameter `answers` has the variable that the
// learner chose for each piece of Raft state.
func (a *app) liveInterpret(answers map[string]string) ([]livecluster.Meaning, error) {
	if a.live == nil {
		return nil, errNotOpen
	}
	return a.live.Interpret(answers), nil
}

// liveNew returns a scenario without actions.
func (a *app) liveNew(servers int, seed uint64) (livecluster.Scenario, error) {
	if a.live == nil {
		return livecluster.Scenario{}, errNotOpen
	}
	return a.live.NewScenario(servers, seed), nil
}

// liveScenario returns the current scenario up to the given time.
func (a *app) liveScenario(until sim.Time) (livecluster.Scenario, error) {
	if a.live == nil {
		return livecluster.Scenario{}, errNotOpen
	}
	return a.live.Scenario(until), nil
}

// liveFile returns the current scenario up to the given time, as a file for "grade replay".
func (a *app) liveFile(until sim.Time) (string, error) {
	if a.live == nil {
		return "", errNotOpen
	}
	return a.live.Scenario(until).File(until)
}

// liveFollow prepares for an action at the given time. It reports whether it has finished within the budget.
func (a *app) liveFollow(until sim.Time, limit budget) (bool, error) {
	if a.live == nil {
		return false, errNotOpen
	}
	return a.live.Follow(until, limit.start()), nil
}

// livePlay starts a scenario, and fast-forwards to the time `from`.
func (a *app) livePlay(scenario livecluster.Scenario, from sim.Time) (jsObject[liveResponse], error) {
	return a.changeLive(func() error { return a.live.Play(scenario, from) })
}

// liveWatch starts the run a.watchableRuns()[run]. It reads the servers' variables between the two times, and then
// stops.
func (a *app) liveWatch(run int, from, until sim.Time) (jsObject[liveResponse], error) {
	return a.changeLive(func() error {
		r := a.watchableRuns()[run]
		return a.live.Watch(r.Part, r.Test, r.Seed, from, until)
	})
}

// liveAdvance runs up to the given time, or until the budget is used up.
func (a *app) liveAdvance(until sim.Time, limit budget) (jsObject[liveResponse], error) {
	return a.changeLive(func() error { return a.live.Advance(until, limit.start()) })
}

// liveAct performs an action, such as "crash S1".
func (a *app) liveAct(line string) (jsObject[liveResponse], error) {
	response, err := a.changeLive(func() (err error) {
		line, err = a.live.Act(line)
		return err
	})
	response.value.Line = line
	return response, err
}

// A liveResponse has the events that one call has added to the simulation.
type liveResponse struct {
	Update  jsonText[livecluster.Update] `json:"update"`
	Decoded jsonText[report.Decoded]     `json:"decoded"`
	Records []byte                       `json:"records"` // encoded as in a trace file
	Line    string                       `json:"line"`    // for liveAct, the action as the scenario stores it
}

// changeLive calls `change`, and returns the events that it has produced.
func (a *app) changeLive(change func() error) (jsObject[liveResponse], error) {
	if a.live == nil {
		return jsObject[liveResponse]{}, errNotOpen
	}
	if err := change(); err != nil {
		return jsObject[liveResponse]{}, err
	}

	u := a.live.Take()
	u.Trace.Header.Module = a.program.ModuleHash()
	records := sim.NewRecorder(true)
	for i := range u.Trace.Records {
		records.Watch(&u.Trace.Records[i])
	}
	return jsObject[liveResponse]{liveResponse{
		Update:  jsonText[livecluster.Update](toJSON(u)),
		Decoded: jsonText[report.Decoded](toJSON(report.Decode(&u.Trace))),
		Records: records.Kept(),
	}}, nil
}

// replay implements the JavaScript function replay(scenario). It runs a scenario file on the loaded program, as "grade
// replay" does, and returns the failure or null.
func (a *app) replay(scenario string) (*view.Failure, error) {
	if a.program == nil {
		return nil, errNotOpen
	}
	r, err := grader.ReadScenario("story", []byte(scenario))
	if err != nil {
		return nil, err
	}
	res, _, err := explain.Replay(context.Background(), a.program, r)
	if err != nil {
		return nil, err
	}
	return view.ForPage(res.Failure), nil
}

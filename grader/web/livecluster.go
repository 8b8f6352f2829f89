//go:build js && wasm

package web

// This file exposes the live cluster to JavaScript. A live cluster is an interactive simulation of the learner's code,
// in which the learner performs actions such as crashing a server. A scenario is a cluster's setup plus such actions.
// The JavaScript API calls the live cluster "stage", and a scenario "story".

import (
	"context"
	"encoding/json"
	"fmt"
	"syscall/js"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/sim"
)

// A liveRequest is one request to the live cluster.
type liveRequest struct {
	// Op selects the operation. In this list, capitalized words are the other fields of the request:
	//
	//	interpret  use Answers to decide which of the learner's variables to draw
	//	new        return an empty scenario for Servers and Seed
	//	story      return the current scenario up to the time Until
	//	scenario   return the current scenario up to the time Until, as a file for "grade replay"
	//	follow     prepare for an action at the time Until, taking at most Budget
	//	play       start Scenario, and fast-forward to the time From
	//	watch      start the test run with the index Run; read variables between the times From and Until, then stop
	//	advance    run up to the time Until, taking at most Budget
	//	act        perform the action in Line
	Op string

	Answers     map[string]string // the variable that the learner chose for each piece of Raft state
	Servers     int
	Seed        uint64
	Scenario    json.RawMessage `json:"story"`
	Run         int             // an index into app.watchableRuns()
	Line        string
	From, Until sim.Time
	Budget      time.Duration // a limit on real time, in milliseconds despite the type; 0 means no limit
}

// callLiveCluster implements the JavaScript function stage(request). It executes a liveRequest.
func (a *app) callLiveCluster(args []js.Value) (any, error) {
	var c liveRequest
	if err := json.Unmarshal([]byte(args[0].String()), &c); err != nil {
		return nil, fmt.Errorf("the call: %w", err)
	}
	if a.program == nil || a.live == nil {
		return nil, errNotOpen
	}
	return a.executeLive(c)
}

func (a *app) executeLive(c liveRequest) (_ any, err error) {
	s := a.live
	begin := time.Now()
	withinBudget := func() bool { return c.Budget == 0 || time.Since(begin) < c.Budget*time.Millisecond }

	switch c.Op {
	case "interpret":
		return toJSON(s.Interpret(c.Answers)), nil
	case "new":
		return toJSON(s.NewScenario(c.Servers, c.Seed)), nil
	case "story":
		return toJSON(s.Scenario(c.Until)), nil
	case "scenario":
		file, err := s.Scenario(c.Until).File(c.Until)
		return toJSON(file), err
	case "follow":
		return toJSON(s.Follow(c.Until, withinBudget)), nil
	case "play":
		// Decode into the current scenario without its actions, so that omitted settings stay as they are.
		scenario := s.Scenario(-1)
		if err = json.Unmarshal(c.Scenario, &scenario); err == nil {
			err = s.Play(scenario, c.From)
		}
	case "watch":
		r := a.watchableRuns()[c.Run]
		err = s.Watch(r.Part, r.Test, r.Seed, c.From, c.Until)
	case "advance":
		err = s.Advance(c.Until, withinBudget)
	case "act":
		c.Line, err = s.Act(c.Line)
	default:
		err = fmt.Errorf("unknown call %q", c.Op)
	}
	if err != nil {
		return nil, err
	}

	// The operation changed the simulation. Return the records that it produced.
	u := s.Take()
	u.Trace.Header.Module = a.program.ModuleHash()
	records := sim.NewRecorder(true)
	for i := range u.Trace.Records {
		records.Watch(&u.Trace.Records[i])
	}
	return map[string]any{
		"footage": toJSON(u), "decoded": toJSON(report.Decode(&u.Trace)), "records": bytesToJS(records.Kept()),
		"line": c.Line,
	}, nil
}

// replay implements the JavaScript function replay(scenario). It runs a scenario file on the loaded program, as "grade
// replay" does, and returns the failure or null.
func (a *app) replay(args []js.Value) (any, error) {
	if a.program == nil {
		return nil, errNotOpen
	}
	r, err := grader.ReadScenario("story", []byte(args[0].String()))
	if err != nil {
		return nil, err
	}
	res, _, err := explain.Replay(context.Background(), a.program, r)
	if err != nil {
		return nil, err
	}
	return toJSON(view.ForPage(res.Failure)), nil
}

//go:build js && wasm

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"syscall/js"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/grader/sim"
)

// liveRequest is what the page asks of the stage. Op says which fields count.
type liveRequest struct {
	Op          string
	Answers     map[string]string
	Servers     int
	Seed        uint64
	Story       json.RawMessage
	Run         int // index among the open runs
	Line        string
	From, Until sim.Time
	Budget      time.Duration // real ms; 0: no limit
}

// callLiveCluster(call) works with the open module as a live cluster.
func (a *app) callLiveCluster(args []js.Value) (any, error) {
	var c liveRequest
	if err := json.Unmarshal([]byte(args[0].String()), &c); err != nil {
		return nil, fmt.Errorf("the call: %w", err)
	}
	if a.program == nil || a.liveHandler == nil {
		return nil, errNotOpen
	}
	return a.liveHandler(c)
}

// openLiveCluster loads a module, and sets a.stage and a.closeLive. They are functions because the stage's type
// is internal.
func (a *app) openLiveCluster(lab *grader.Lab, m *build.Module) (*grader.Program, error) {
	program, s, err := grader.LoadStage(context.Background(), lab, m)
	if err != nil {
		return nil, err
	}
	a.closeLive = s.Close
	a.liveHandler = func(c liveRequest) (_ any, err error) {
		begin := time.Now()
		withinBudget := func() bool { return c.Budget == 0 || time.Since(begin) < c.Budget*time.Millisecond }
		switch c.Op {
		case "interpret":
			return toJSON(s.Interpret(c.Answers)), nil
		case "new":
			return toJSON(s.NewStory(c.Servers, c.Seed)), nil
		case "story":
			return toJSON(s.Story(c.Until)), nil
		case "scenario":
			file, err := s.Story(c.Until).Scenario(c.Until)
			return toJSON(file), err
		case "follow":
			return toJSON(s.Follow(c.Until, withinBudget)), nil
		case "play":
			story := s.Story(-1)
			if err = json.Unmarshal(c.Story, &story); err == nil {
				err = s.Play(story, c.From)
			}
		case "watch":
			r := a.runs[c.Run]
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

		f := s.Take()
		f.Trace.Header.Module = a.program.ModuleHash()
		records := sim.NewRecorder(true)
		for i := range f.Trace.Records {
			records.Watch(&f.Trace.Records[i])
		}
		return map[string]any{
			"footage": toJSON(f), "decoded": toJSON(report.Decode(&f.Trace)), "records": bytesToJS(records.Kept()), "line": c.Line,
		}, nil
	}
	return program, nil
}

// replay(scenario) returns the failure that grade replay finds with the open module, or null.
func (a *app) replay(args []js.Value) (any, error) {
	if a.program == nil {
		return nil, errNotOpen
	}
	r, err := grader.ReadScenario("story", []byte(args[0].String()))
	if err != nil {
		return nil, err
	}
	res, _, err := grader.Replay(context.Background(), a.program, r)
	if err != nil {
		return nil, err
	}
	return toJSON(res.Failure), nil
}

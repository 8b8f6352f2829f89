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

// stageCall is what the page asks of the stage. Op says which fields count.
type stageCall struct {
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

// onStage(call) works with the open module as a live cluster.
func (a *app) onStage(args []js.Value) (any, error) {
	var c stageCall
	if err := json.Unmarshal([]byte(args[0].String()), &c); err != nil {
		return nil, fmt.Errorf("the call: %w", err)
	}
	if a.program == nil || a.stage == nil {
		return nil, errNotOpen
	}
	return a.stage(c)
}

// openStage loads a module, and sets a.stage and a.closeStage. They are functions because the stage's type
// is internal.
func (a *app) openStage(lab *grader.Lab, m *build.Module) (*grader.Program, error) {
	program, s, err := grader.LoadStage(context.Background(), lab, m)
	if err != nil {
		return nil, err
	}
	a.closeStage = s.Close
	a.stage = func(c stageCall) (_ any, err error) {
		begin := time.Now()
		more := func() bool { return c.Budget == 0 || time.Since(begin) < c.Budget*time.Millisecond }
		switch c.Op {
		case "interpret":
			return text(s.Interpret(c.Answers)), nil
		case "new":
			return text(s.NewStory(c.Servers, c.Seed)), nil
		case "story":
			return text(s.Story(c.Until)), nil
		case "scenario":
			file, err := s.Story(c.Until).Scenario(c.Until)
			return text(file), err
		case "follow":
			return text(s.Follow(c.Until, more)), nil
		case "play":
			story := s.Story(-1)
			if err = json.Unmarshal(c.Story, &story); err == nil {
				err = s.Play(story, c.From)
			}
		case "watch":
			r := a.runs[c.Run]
			err = s.Watch(r.Part, r.Test, r.Seed, c.From, c.Until)
		case "advance":
			err = s.Advance(c.Until, more)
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
			"footage": text(f), "decoded": text(report.Decode(&f.Trace)), "records": bytesOf(records.Kept()), "line": c.Line,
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
	return text(res.Failure), nil
}

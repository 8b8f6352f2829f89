//go:build js && wasm

package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"go/format"
	"go/scanner"
	"regexp"
	"syscall/js"

	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/editor"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/grader/sim"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/grader/vet"
	"github.com/raftlab/raftlab/internal/explain"
	"github.com/raftlab/raftlab/labs"
)

// app is what one worker knows.
type app struct {
	lib      build.Library
	types    submission.TypeChecker
	editor   *editor.Workspace
	files    map[string]string // the folder last prepared
	labs     map[string]*grader.Lab
	tree     *submission.Tree // made of it, nil if it is refused
	program  *grader.Program  // nil until open
	spec     grader.Spec
	runs     []grader.Run
	progress trackers

	liveHandler func(liveRequest) (any, error) // nil unless the order asks for it
	closeLive   func()
}

func main() {
	a := &app{labs: make(map[string]*grader.Lab), progress: trackers{}}
	js.Global().Call("raftlabReady", map[string]any{
		"version": grader.Version(),
		"lab":     jsFunc(a.describeLab),
		"library": jsFunc(a.loadLibrary),
		"check":   jsFunc(a.check),
		"vet":     jsFunc(a.vet),
		"docs":    jsFunc(a.loadDocs),
		"ask":     jsFunc(a.queryEditor),
		"format":  jsFunc(formatSource),
		"plan":    jsFunc(a.plan),
		"explain": jsFunc(a.explain),
		"open":    jsFunc(a.open),
		"run":     jsFunc(a.run),
		"result":  jsFunc(a.result),
		"cause":   jsFunc(a.cause),
		"review":  jsFunc(a.review),
		"races":   jsFunc(a.races),
		"blame":   jsFunc(blameExercise),
		"hunt":    jsFunc(a.hunt),
		"decoded": jsFunc(decodeTrace),
		"stage":   jsFunc(a.callLiveCluster),
		"replay":  jsFunc(a.replay),
	})
	select {}
}

// jsFunc makes a function of f that never throws.
func jsFunc(f func(args []js.Value) (any, error)) js.Func {
	return js.FuncOf(func(_ js.Value, args []js.Value) (out any) {
		defer func() {
			if r := recover(); r != nil {
				out = errorJSON(fmt.Errorf("the grader failed: %v", r))
			}
		}()
		v, err := f(args)
		if err != nil {
			return errorJSON(err)
		}
		return v
	})
}

// errorJSON is an error for JavaScript.
func errorJSON(err error) any {
	var be *submission.Error
	out := struct {
		Error    string               `json:"error"`
		Cause    report.Cause         `json:"cause"`
		Kind     submission.Kind      `json:"kind,omitempty"`
		Problems []submission.Problem `json:"problems,omitempty"`
	}{Error: err.Error(), Cause: report.CauseOf(err)}
	if errors.As(err, &be) {
		out.Kind = be.Kind
		out.Problems = be.Problems
	}
	return toJSON(out)
}

func toJSON(v any) any {
	b, err := json.Marshal(v)
	if err != nil {
		panic(err)
	}
	return string(b)
}

func bytesToJS(b []byte) js.Value {
	a := js.Global().Get("Uint8Array").New(len(b))
	js.CopyBytesToJS(a, b)
	return a
}

func bytesFromJS(v js.Value) []byte {
	b := make([]byte, v.Get("length").Int())
	js.CopyBytesToGo(b, v)
	return b
}

// openLab opens a built-in lab by its name, "" for the Raft lab.
func (a *app) openLab(name string) (*grader.Lab, error) {
	name = cmp.Or(name, labs.Names[0])
	if lab, ok := a.labs[name]; ok {
		return lab, nil
	}
	lab, err := grader.OpenLab(name)
	if err == nil {
		a.labs[name] = lab
	}
	return lab, err
}

// optionalString is an argument that may be left out.
func optionalString(args []js.Value, i int) string {
	if i >= len(args) || args[i].Type() != js.TypeString {
		return ""
	}
	return args[i].String()
}

// lab(name) lists a lab's parts and tests, as they are for our own skeleton.
func (a *app) describeLab(args []js.Value) (any, error) {
	lab, err := a.openLab(optionalString(args, 0))
	if err != nil {
		return nil, err
	}
	return string(report.LabJSON(lab.ForEdition("raftlab"))), nil
}

// loadLibrary(manifest, export) takes in the Go release that the page has.
func (a *app) loadLibrary(args []js.Value) (any, error) {
	var m manifest
	if err := json.Unmarshal([]byte(args[0].String()), &m); err != nil {
		return nil, fmt.Errorf("the manifest of the Go toolchain: %w", err)
	}
	a.lib = m.Library
	lib := newImporter(&m, bytesFromJS(args[1]))
	a.types = submission.TypeChecker{GoVersion: m.Go, Library: lib}
	var err error
	a.editor, err = newWorkspace(&m, lib)
	if err != nil {
		return nil, err
	}
	return toJSON(struct {
		Go string `json:"go"`
	}{m.Go}), nil
}

// prepare reads a folder, {path: text} as JSON, for a lab, whose service stands on
// the Raft of that name ("": the folder's).
func (a *app) prepare(files, lab, raft string) error {
	a.tree, a.files = nil, nil
	if !grader.Raft(raft).Known() {
		return fmt.Errorf("raft is one of %q, found %q", grader.Rafts(), raft)
	}
	l, err := a.openLab(lab)
	if err != nil {
		return err
	}
	if err := json.Unmarshal([]byte(files), &a.files); err != nil {
		return fmt.Errorf("the files: %w", err)
	}
	var archive txtar.Archive
	for name, data := range a.files {
		archive.Files = append(archive.Files, txtar.File{Name: name, Data: []byte(data)})
	}
	fsys, err := txtar.FS(&archive)
	if err != nil {
		return err
	}
	a.tree, err = submission.Prepare(submission.Source{Files: fsys, Dir: ".", GoVersion: a.lib.Go,
		Lab: l.Submission(), OnReference: grader.Raft(raft).IsReference()})
	return err
}

// check(files, lab, raft) says what is wrong with a folder, as far as that is known without
// compiling it.
func (a *app) check(args []js.Value) (any, error) {
	if err := a.prepare(args[0].String(), optionalString(args, 1), optionalString(args, 2)); err != nil {
		return nil, err
	}
	if err := a.types.Check(a.tree); err != nil {
		return nil, err
	}
	return toJSON(struct{}{}), nil
}

// vet(files, lab, raft) says what the lab's checks suspect in a folder that compiles.
func (a *app) vet(args []js.Value) (any, error) {
	if err := a.prepare(args[0].String(), optionalString(args, 1), optionalString(args, 2)); err != nil {
		return nil, err
	}
	found, err := vet.Check(a.tree, a.types.Library, a.lib.Go)
	if err != nil {
		return nil, err
	}
	return toJSON(struct {
		Findings []vet.Finding `json:"findings"`
	}{found}), nil
}

// decodeTrace(trace) says what a run's messages, disks and commands hold.
func decodeTrace(args []js.Value) (any, error) {
	t, err := sim.DecodeTrace(bytesFromJS(args[0]))
	if err != nil {
		return nil, err
	}
	return toJSON(report.Decode(t)), nil
}

// format(text) is gofmt.
func formatSource(args []js.Value) (any, error) {
	out, err := format.Source([]byte(args[0].String()))
	var list scanner.ErrorList
	if errors.As(err, &list) && len(list) > 0 {
		e := &submission.Error{Kind: submission.Compile}
		for _, s := range list {
			e.Problems = append(e.Problems, submission.Problem{Line: s.Pos.Line, Col: s.Pos.Column,
				Reason: i18n.Sprintf(
					"syntax error: %s",
					"语法错误：%s", s.Msg)})
		}
		return nil, e
	}
	if err != nil {
		return nil, err
	}
	return toJSON(struct {
		Text string `json:"text"`
	}{string(out)}), nil
}

// plan(files, lab, raft) returns the commands that compile a folder.
func (a *app) plan(args []js.Value) (any, error) {
	if err := a.prepare(args[0].String(), optionalString(args, 1), optionalString(args, 2)); err != nil {
		return nil, err
	}
	commands, err := build.Commands(a.tree, &a.lib)
	if err != nil {
		return nil, err
	}
	out := make([]any, len(commands))
	for i, c := range commands {
		files := make(map[string]any)
		for name, data := range c.Files {
			files[name] = bytesToJS(data)
		}
		out[i] = map[string]any{
			"tool": c.Tool, "args": stringsToJS(c.Args), "files": files, "imports": stringsToJS(c.Imports),
			"package": c.Package, "out": c.Out, "key": c.Key,
		}
	}
	return map[string]any{"commands": out}, nil
}

func stringsToJS(list []string) []any {
	out := make([]any, len(list))
	for i, s := range list {
		out[i] = s
	}
	return out
}

// explain(output) turns what a tool printed into problems in the folder last
// planned.
func (a *app) explain(args []js.Value) (any, error) {
	if a.tree == nil {
		return nil, errors.New("there is no plan to explain the output of")
	}
	return nil, build.Explain(a.tree, &a.lib, args[0].String())
}

// What open is told besides the module.
type openRequest struct {
	Hash  string            `json:"hash"` // of the module, if another worker has compiled it
	Lab   string            `json:"lab"`  // by name, "" for the Raft lab
	Raft  string            `json:"raft"` // what a service stands on, "" for the folder's
	Go    string            `json:"go"`   // release that built it
	Files map[string]string `json:"files"`
	Parts []string          `json:"parts"`
	Run   string            `json:"run"`
	Seed  uint64            `json:"seed"`
	Seeds int               `json:"seeds"`
	// Scenario is a file that a hunt has written. It replaces the lab's tests.
	Scenario string `json:"scenario"`
	Stage    bool   `json:"stage"` // it runs as a live cluster
}

// open(order, module) makes a module ready to be graded and lists the runs, and in which order to
// start them.
func (a *app) open(args []js.Value) (any, error) {
	var o openRequest
	if err := json.Unmarshal([]byte(args[0].String()), &o); err != nil {
		return nil, fmt.Errorf("the order: %w", err)
	}
	if a.liveHandler != nil {
		a.closeLive()
		a.liveHandler, a.closeLive = nil, nil
	}
	if a.program != nil {
		a.program.Close()
		a.program = nil
	}
	m := build.NewModule(bytesFromJS(args[1]), o.Go)
	if o.Files != nil {
		files, err := json.Marshal(o.Files)
		if err != nil {
			return nil, err
		}
		if err := a.prepare(string(files), o.Lab, o.Raft); err != nil {
			return nil, err
		}
		m.Describe(a.tree)
	}
	lab, err := a.openLab(o.Lab)
	if err != nil {
		return nil, err
	}
	a.spec = grader.Spec{Parts: o.Parts, Seed: o.Seed, Seeds: o.Seeds}
	if o.Run != "" {
		a.spec.Match, err = regexp.Compile(o.Run)
		if err != nil {
			return nil, err
		}
	}
	if o.Scenario != "" {
		r, err := grader.ReadScenario("scenario", []byte(o.Scenario))
		if err != nil {
			return nil, err
		}
		lab, err = r.Lab()
		if err != nil {
			return nil, err
		}
		a.spec = grader.Spec{Seed: r.Seed, Seeds: 1}
	}
	if err := a.spec.Check(lab); err != nil {
		return nil, err
	}
	var program *grader.Program
	if o.Stage {
		program, err = a.openLiveCluster(lab, m)
	} else {
		program, err = grader.Load(context.Background(), lab, m, "")
	}
	if err != nil {
		return nil, err
	}
	var startOrder []int
	a.runs, err = program.Runs(a.spec)
	if err == nil {
		startOrder, err = program.RunOrder(a.spec)
	}
	if err != nil {
		program.Close()
		return nil, err
	}
	a.program = program
	return toJSON(struct {
		Module string       `json:"module"`
		Runs   []grader.Run `json:"runs"`
		Order  []int        `json:"order"`
	}{m.Hash, a.runs, startOrder}), nil
}

var errNotOpen = errors.New("no module is open")

// runAt returns one of the runs that open has listed.
func (a *app) runAt(i int) (grader.Run, error) {
	if a.program == nil {
		return grader.Run{}, errNotOpen
	}
	if i < 0 || i >= len(a.runs) {
		return grader.Run{}, fmt.Errorf("want a run from 0 to %d, got %d", len(a.runs)-1, i)
	}
	return a.runs[i], nil
}

// run(i) does a run; it returns {outcome, trace}, a trace only if it failed.
func (a *app) run(args []js.Value) (any, error) {
	r, err := a.runAt(args[0].Int())
	if err != nil {
		return nil, err
	}
	out, err := a.program.Run(context.Background(), r)
	if err != nil {
		return nil, err
	}
	v := map[string]any{"outcome": toJSON(out)}
	if out.Failure != nil {
		trace, err := out.Trace.Encode()
		if err != nil {
			return nil, err
		}
		v["trace"] = bytesToJS(trace)
	}
	return v, nil
}

// cause(i, outcome) returns the failure of a run, with its first wrong step and lines if they can be found.
func (a *app) cause(args []js.Value) (any, error) {
	r, err := a.runAt(args[0].Int())
	if err != nil {
		return nil, err
	}
	var out grader.Outcome
	if err := json.Unmarshal([]byte(args[1].String()), &out); err != nil {
		return nil, fmt.Errorf("the outcome: %w", err)
	}
	t := &grader.TestResult{Part: r.Part, Name: r.Test, Runs: []grader.RunResult{out.Run}, Failure: out.Failure}
	if err := explain.Failures(context.Background(), a.program, explain.Alone(t), explain.Options{Causes: true, Vet: a.vetFindings}); err != nil {
		return nil, err
	}
	return toJSON(out.Failure), nil
}

// result(outcomes) is the verdict.
func (a *app) result(args []js.Value) (any, error) {
	res, err := a.verdictOf(args[0].String())
	if err != nil {
		return nil, err
	}
	return toJSON(res), nil
}

// verdictOf returns the verdict for the outcomes of all runs, as a JSON list.
func (a *app) verdictOf(list string) (*grader.Result, error) {
	if a.program == nil {
		return nil, errNotOpen
	}
	var outcomes []*grader.Outcome
	if err := json.Unmarshal([]byte(list), &outcomes); err != nil {
		return nil, fmt.Errorf("the outcomes: %w", err)
	}
	return a.program.Verdict(a.spec, outcomes)
}

// hunt(i, shrinking) runs the random scenario with that index. If it fails, hunt shrinks it and
// calls shrinking with the number of runs that this has taken so far.
func (a *app) hunt(args []js.Value) (any, error) {
	if a.program == nil {
		return nil, errNotOpen
	}
	res, err := grader.Hunt(context.Background(), a.program, grader.HuntSpec{First: args[0].Int(), Scenarios: 1},
		grader.Options{Workers: 1, Progress: func(p grader.Progress) {
			if p.Stage == grader.StageShrink {
				args[1].Invoke(p.Done)
			}
		}})
	if err != nil {
		return nil, err
	}
	return toJSON(res), nil
}

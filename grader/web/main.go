//go:build js && wasm

package web

// This file registers the JavaScript API, and implements the functions that check, build and grade a learner's folder.
// The website calls them in the order library(), check(), plan(), open(), run() and result(); doc.go has the details.
// A module is the learner's program, compiled to WebAssembly.

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"go/format"
	"go/scanner"
	"maps"
	"regexp"
	"slices"
	"syscall/js"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/grader/internal/learn/livecluster"
	"github.com/raftlab/raftlab/grader/internal/learn/repair"
	"github.com/raftlab/raftlab/grader/internal/progress"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/grader/vet"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/source/editor"
	"github.com/raftlab/raftlab/labs"
)

// app is the state that one web worker keeps between calls from JavaScript.
type app struct {
	// loadLibrary sets these three fields.
	lib    manifest
	types  submission.TypeChecker
	editor *editor.Workspace

	labs map[string]*grader.Lab // the labs opened so far, by name
	tree *submission.Tree       // the learner's folder from the last call of a.prepare; nil if it was rejected

	program  *grader.Program // the module that a.open loaded, or nil
	opened   openRequest     // the request that loaded it
	spec     grader.Spec     // the selected tests and seeds
	runs     []grader.Run    // one run per selected test and seed; JavaScript refers to them by index
	progress trackers
	analyzed *grader.Result // the result of a.analyze for this program, or nil

	scriptRuns []grader.Run // the further runs that the judge executes, if the module was opened for it

	schedule     *grader.Schedule // decides which of the runs to execute
	lastFailures []grader.Run     // the runs with which the next grading should start

	live *livecluster.Cluster // nil unless the module was opened as a live cluster
}

// Main offers the API to JavaScript, and never returns.
func Main() {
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
		"repair":  jsFunc(a.judgeRepair),
		"exam":    jsFunc(a.judgeExam),
		"brief":   jsFunc(summarizeExam),
		"hunt":    jsFunc(a.hunt),
		"decoded": jsFunc(decodeTrace),
		"stage":   jsFunc(a.callLiveCluster),
		"replay":  jsFunc(a.replay),

		"schedule": jsFunc(a.updateSchedule),
		"contents": jsFunc(a.listCheckout),
		"analyze":  jsFunc(a.analyze),
		"warn":     jsFunc(a.addWarnings),
		"report":   jsFunc(a.writeReport),

		"compare":   jsFunc(a.compare),
		"log":       jsFunc(a.writeLog),
		"recording": jsFunc(a.recording),
	})
	select {}
}

// jsFunc wraps f as a JavaScript function. If f fails or panics, the JavaScript function returns the error as JSON.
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

// An errorResponse is the result of a JavaScript function that failed.
type errorResponse struct {
	Error    string               `json:"error"`
	Cause    report.Cause         `json:"cause"`
	Kind     submission.Kind      `json:"kind,omitempty"`
	Problems []submission.Problem `json:"problems,omitempty"`
	More     int                  `json:"more,omitempty"` // the number of problems omitted from Problems
}

// errorJSON encodes err as a JSON string. If the learner's code was rejected, the JSON includes the list of problems.
func errorJSON(err error) any {
	var be *submission.Error
	out := errorResponse{Error: err.Error(), Cause: report.CauseOf(err)}
	if errors.As(err, &be) {
		out.Kind = be.Kind
		out.Problems = be.Problems
		out.More = be.More
	}
	if out.Kind == submission.Usage {
		// Such advice is about the folder and the flags of the grade command, and a page has neither.
		out.Problems = slices.Clone(out.Problems)
		for i := range out.Problems {
			out.Problems[i].Advice = i18n.Text{}
		}
	}
	return toJSON(out)
}

// toJSON encodes v as a JSON string. It panics if v can't be encoded.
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

// openLab returns the built-in lab with the given name, and caches it. The empty name means the Raft lab.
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

// optionalString returns args[i], or "" if that argument is missing or is not a string.
func optionalString(args []js.Value, i int) string {
	if i >= len(args) || args[i].Type() != js.TypeString {
		return ""
	}
	return args[i].String()
}

// describeLab implements the JavaScript function lab(name). It lists the lab's parts and tests. These vary between
// years of the MIT course, and the list is the one for raftlab's own starter code.
func (a *app) describeLab(args []js.Value) (any, error) {
	lab, err := a.openLab(optionalString(args, 0))
	if err != nil {
		return nil, err
	}
	return string(report.LabJSON(lab.ForEdition("raftlab"))), nil
}

// loadLibrary implements the JavaScript function library(manifest, export). It loads the type information of Go's
// standard library. The arguments are the files manifest.json and export.pack, which wasm/toolchain writes.
func (a *app) loadLibrary(args []js.Value) (any, error) {
	var m manifest
	if err := json.Unmarshal([]byte(args[0].String()), &m); err != nil {
		return nil, fmt.Errorf("the manifest of the Go toolchain: %w", err)
	}

	a.lib = m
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

// prepareArgs decodes the JavaScript arguments (files, lab, raft), and calls prepare. `files` is a JSON object.
func (a *app) prepareArgs(args []js.Value) error {
	var files map[string]string
	if err := json.Unmarshal([]byte(args[0].String()), &files); err != nil {
		a.tree = nil
		return fmt.Errorf("the files: %w", err)
	}
	return a.prepare(files, optionalString(args, 1), optionalString(args, 2))
}

// prepare validates the learner's folder for a lab, and sets a.tree.
//
// The parameter `files` maps paths to file contents. The parameter `raft` selects the Raft on which a service such as
// the key/value store runs: "reference" for raftlab's Raft, or "" for the learner's.
func (a *app) prepare(files map[string]string, lab, raft string) error {
	a.tree = nil
	if !grader.Raft(raft).Known() {
		return fmt.Errorf("raft must be one of %q, found %q", grader.Rafts(), raft)
	}
	l, err := a.openLab(lab)
	if err != nil {
		return err
	}

	fsys, err := toFS(withTodaysGo(a.lib.withModules(files), a.lib.Go))
	if err != nil {
		return err
	}

	a.tree, err = submission.Prepare(submission.Source{Files: fsys, Dir: ".", GoVersion: a.lib.Go,
		Lab: l.Submission(), OnReference: grader.Raft(raft).IsReference(), ModCache: modulesDir})
	return err
}

// check implements the JavaScript function check(files, lab, raft). It validates and type-checks a folder without
// compiling it.
func (a *app) check(args []js.Value) (any, error) {
	if err := a.prepareArgs(args); err != nil {
		return nil, err
	}
	if err := a.types.Check(a.tree); err != nil {
		return nil, err
	}
	return toJSON(struct{}{}), nil
}

// vet implements the JavaScript function vet(files, lab, raft). It returns the findings of the lab's static checks.
// The folder must compile.
func (a *app) vet(args []js.Value) (any, error) {
	if err := a.prepareArgs(args); err != nil {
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

// decodeTrace implements the JavaScript function decoded(trace). It decodes the binary messages, saved states and
// commands in a trace for display.
func decodeTrace(args []js.Value) (any, error) {
	t, err := sim.DecodeTrace(bytesFromJS(args[0]))
	if err != nil {
		return nil, err
	}
	return toJSON(report.Decode(t)), nil
}

// formatSource implements the JavaScript function format(text). It formats Go source as gofmt does.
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

// plan implements the JavaScript function plan(files, lab, raft). It returns the compiler and linker commands that
// build a folder.
func (a *app) plan(args []js.Value) (any, error) {
	if err := a.prepareArgs(args); err != nil {
		return nil, err
	}
	commands, err := build.Commands(a.tree, &a.lib.Library)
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

// stringsToJS converts list to []any, the only slice type that syscall/js turns into an array.
func stringsToJS(list []string) []any {
	out := make([]any, len(list))
	for i, s := range list {
		out[i] = s
	}
	return out
}

// explain implements the JavaScript function explain(output). It converts the output of a failed compiler or linker
// command into an error that lists the problems in the most recently prepared folder.
func (a *app) explain(args []js.Value) (any, error) {
	if a.tree == nil {
		return nil, errors.New("cannot explain the compiler's output: no build was planned")
	}
	return nil, build.Explain(a.tree, &a.lib.Library, args[0].String())
}

// An openRequest is the first argument of the JavaScript function open(). It describes the compiled module and selects
// the tests to run.
type openRequest struct {
	Hash  string            `json:"hash"`  // the module's SHA-256, or "" if the caller doesn't know it
	Lab   string            `json:"lab"`   // the lab's name, or "" for the Raft lab
	Raft  string            `json:"raft"`  // the Raft below a service: "reference", or "" for the learner's
	Go    string            `json:"go"`    // the Go release that built the module
	Files map[string]string `json:"files"` // the module's source by path, or nil if it is unavailable
	Parts []string          `json:"parts"` // the parts of the lab to grade
	Run   string            `json:"run"`   // a regular expression that selects tests
	Seed  uint64            `json:"seed"`  // the first seed
	Seeds int               `json:"seeds"` // the number of seeds per test
	Lang  string            `json:"lang"`  // the language of the page
	All   bool              `json:"all"`   // whether to run all tests even if failures make them slow
	Exam  bool              `json:"exam"`  // whether exam() or repair() will judge the result
	// LastFailures is the list that schedule() returned during an earlier grading, or "".
	LastFailures string `json:"lastFailures"`
	// Scenario is the text of a failing scenario from the JavaScript function hunt(). If set, it replaces the lab's
	// tests.
	Scenario string `json:"scenario"`
	Stage    bool   `json:"stage"` // whether to open the module as a live cluster
}

// sameProgram reports whether two requests differ at most in the tests that they select.
func (o openRequest) sameProgram(other openRequest) bool {
	return o.Hash != "" && o.Hash == other.Hash && o.Lab == other.Lab && o.Raft == other.Raft &&
		o.Scenario == other.Scenario && o.Stage == other.Stage && o.Exam == other.Exam && maps.Equal(o.Files, other.Files)
}

// open implements the JavaScript function open(request, module). It loads a module for grading, and selects its tests.
// It returns the module's hash and the list of runs.
//
// If the module is already loaded, only the selection changes. The program then keeps what it has learned by
// experiment, such as the meaning of its messages.
func (a *app) open(args []js.Value) (any, error) {
	var o openRequest
	if err := json.Unmarshal([]byte(args[0].String()), &o); err != nil {
		return nil, fmt.Errorf("the request to open a module: %w", err)
	}

	if o.Stage || !o.sameProgram(a.opened) {
		a.closeProgram()
	}
	if err := a.loadAndSelect(o, args[1]); err != nil {
		a.closeProgram()
		return nil, err
	}

	a.opened = o
	return toJSON(struct {
		Module string       `json:"module"`
		Runs   []grader.Run `json:"runs"`
	}{a.program.ModuleHash(), a.runs}), nil
}

func (a *app) closeProgram() {
	if a.live != nil {
		a.live.Close()
		a.live = nil
	}
	if a.program != nil {
		a.program.Close()
		a.program, a.analyzed = nil, nil
	}
}

// loadAndSelect sets a.spec, the runs and a.schedule. It loads the module `wasm` unless a.program is set.
func (a *app) loadAndSelect(o openRequest, wasm js.Value) error {
	lab, err := a.selectTests(o)
	if err != nil {
		return err
	}
	if a.program == nil {
		program, err := a.load(o, lab, bytesFromJS(wasm))
		if err != nil {
			return err
		}
		a.program = explain.Watch(program)
	}

	a.runs, err = a.program.Runs(a.spec)
	if err != nil {
		return err
	}
	a.scriptRuns = nil
	if o.Exam {
		a.scriptRuns, err = repair.ScriptRuns(a.program, a.spec.Parts)
		if err != nil {
			return err
		}
	}
	return a.startSchedule(o.LastFailures)
}

// selectTests sets a.spec, and returns the lab that contains the selected tests.
func (a *app) selectTests(o openRequest) (*grader.Lab, error) {
	lab, err := a.openLab(o.Lab)
	if err != nil {
		return nil, err
	}
	if o.Exam {
		lab = repair.ExamLab(lab)
	}
	if o.Exam && len(o.Parts) == 0 {
		o.Parts = repair.LabParts(lab)
	}
	a.spec = grader.Spec{Parts: o.Parts, Seed: o.Seed, Seeds: o.Seeds, StopEarly: o.mayStopEarly(lab)}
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
	return lab, a.spec.Check(lab)
}

func (a *app) load(o openRequest, lab *grader.Lab, wasm []byte) (*grader.Program, error) {
	m := &build.Module{Wasm: wasm, Hash: o.Hash, Go: o.Go}
	if o.Hash == "" {
		m = build.NewModule(wasm, o.Go)
	}
	if o.Files != nil {
		if err := a.prepare(o.Files, o.Lab, o.Raft); err != nil {
			return nil, err
		}
		m.Describe(a.tree)
	}

	if o.Stage {
		program, live, err := livecluster.Load(context.Background(), lab, m, "")
		a.live = live
		return program, err
	}
	return grader.Load(context.Background(), lab, m, "")
}

var errNotOpen = errors.New("no module is open")

// runAt returns a.runs[i], or an error if no module is open or i is out of range.
func (a *app) runAt(i int) (grader.Run, error) {
	if a.program == nil {
		return grader.Run{}, errNotOpen
	}
	if i < 0 || i >= len(a.runs) {
		return grader.Run{}, fmt.Errorf("want a run from 0 to %d, got %d", len(a.runs)-1, i)
	}
	return a.runs[i], nil
}

// run implements the JavaScript function run(i). It executes run i and returns {outcome, trace}. The trace is present
// only if the run failed.
func (a *app) run(args []js.Value) (any, error) {
	r, err := a.runAt(args[0].Int())
	if err != nil {
		return nil, err
	}
	out, err := a.program.Run(context.Background(), r)
	if err != nil {
		return nil, err
	}

	v := map[string]any{"outcome": toJSON(view.ForOutcome(out))}
	if out.Failure != nil {
		trace, err := out.Trace.Encode()
		if err != nil {
			return nil, err
		}
		v["trace"] = bytesToJS(trace)
	}
	return v, nil
}

// result implements the JavaScript function result(outcomes). It combines the outcomes of all runs into the verdict.
func (a *app) result(args []js.Value) (any, error) {
	res, err := a.verdictOf(args[0].String())
	if err != nil {
		return nil, err
	}
	a.lastFailures = progress.LastFailures(a.lastFailures, res)
	return toJSON(res), nil
}

// verdictOf computes the verdict from a JSON array with the outcomes of all runs, and null for a skipped run.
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

// hunt implements the JavaScript function hunt(i, shrinking). It runs random scenario number i, and shrinks the
// scenario if it fails. Meanwhile, the callback `shrinking` receives the number of runs so far.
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
	if err == nil {
		err = explain.FindCounterexampleCause(context.Background(), a.program, res.Found)
	}
	if err != nil {
		return nil, err
	}
	return toJSON(res), nil
}

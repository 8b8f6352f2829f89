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
	api := make(map[string]any)
	for name, f := range a.functions() {
		api[name] = jsFunc(name, f)
	}
	js.Global().Call("raftlabReady", api)
	select {}
}

// functions returns the functions that JavaScript can call, by name. `make golden` writes their signatures to
// site/src/base/go.d.ts.
func (a *app) functions() map[string]any {
	return map[string]any{
		"lab":     a.describeLab,
		"library": a.loadLibrary,
		"check":   a.check,
		"vet":     a.vet,
		"plan":    a.plan,
		"explain": a.explain,

		"docs":     a.loadDocs,
		"format":   formatSource,
		"complete": a.complete,
		"hover":    a.hover,
		"define":   a.define,
		"rename":   a.rename,
		"fixes":    a.fixes,

		"open":     a.open,
		"schedule": a.updateSchedule,
		"run":      a.run,
		"result":   a.result,
		"hunt":     a.hunt,

		"cause":     a.cause,
		"compare":   a.compare,
		"review":    a.review,
		"races":     a.races,
		"log":       a.writeLog,
		"recording": a.recording,
		"decoded":   decodeTrace,

		"blame":  blameExercise,
		"repair": a.judgeRepair,
		"exam":   a.judgeExam,
		"brief":  summarizeExam,

		"contents": a.listCheckout,
		"analyze":  a.analyze,
		"warn":     a.addWarnings,
		"report":   a.writeReport,

		"liveInterpret": a.liveInterpret,
		"liveNew":       a.liveNew,
		"liveScenario":  a.liveScenario,
		"liveFile":      a.liveFile,
		"liveFollow":    a.liveFollow,
		"livePlay":      a.livePlay,
		"liveWatch":     a.liveWatch,
		"liveAdvance":   a.liveAdvance,
		"liveAct":       a.liveAct,
		"replay":        a.replay,
	}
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

// describeLab implements the JavaScript function lab(name). It lists the lab's parts and tests. These vary between
// years of the MIT course, and the list is the one for raftlab's own starter code.
func (a *app) describeLab(name string) (json.RawMessage, error) {
	lab, err := a.openLab(name)
	if err != nil {
		return nil, err
	}
	return report.LabJSON(lab.ForEdition("raftlab")), nil
}

// loadLibrary implements the JavaScript function library(manifest, export). It loads the type information of Go's
// standard library. The arguments are the files manifest.json and export.pack, which wasm/toolchain writes.
func (a *app) loadLibrary(toolchain manifest, exportData []byte) (err error) {
	a.lib = toolchain
	lib := newImporter(&toolchain, exportData)
	a.types = submission.TypeChecker{GoVersion: toolchain.Go, Library: lib}
	a.editor, err = newWorkspace(&toolchain, lib)
	return err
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
func (a *app) check(files map[string]string, lab, raft string) error {
	if err := a.prepare(files, lab, raft); err != nil {
		return err
	}
	return a.types.Check(a.tree)
}

// vet implements the JavaScript function vet(files, lab, raft). It returns the findings of the lab's static checks.
// The folder must compile.
func (a *app) vet(files map[string]string, lab, raft string) ([]vet.Finding, error) {
	if err := a.prepare(files, lab, raft); err != nil {
		return nil, err
	}
	found, err := vet.Check(a.tree, a.types.Library, a.lib.Go)
	return append([]vet.Finding{}, found...), err
}

// decodeTrace implements the JavaScript function decoded(trace). It decodes the binary messages, saved states and
// commands in a trace for display.
func decodeTrace(trace []byte) (report.Decoded, error) {
	t, err := sim.DecodeTrace(trace)
	if err != nil {
		return report.Decoded{}, err
	}
	return *report.Decode(t), nil
}

// formatSource implements the JavaScript function format(text). It formats Go source as gofmt does.
func formatSource(text string) (string, error) {
	out, err := format.Source([]byte(text))
	var list scanner.ErrorList
	if errors.As(err, &list) && len(list) > 0 {
		e := &submission.Error{Kind: submission.Compile}
		for _, s := range list {
			e.Problems = append(e.Problems, submission.Problem{Line: s.Pos.Line, Col: s.Pos.Column,
				Reason: i18n.Sprintf(
					"syntax error: %s",
					"语法错误：%s", s.Msg)})
		}
		return "", e
	}
	return string(out), err
}

// plan implements the JavaScript function plan(files, lab, raft). It returns the compiler and linker commands that
// build a folder.
func (a *app) plan(files map[string]string, lab, raft string) (plan jsObject[buildPlan], err error) {
	if err := a.prepare(files, lab, raft); err != nil {
		return plan, err
	}
	plan.value.Commands, err = build.Commands(a.tree, &a.lib.Library)
	return plan, err
}

type buildPlan struct {
	Commands []build.Command `json:"commands"`
}

// explain implements the JavaScript function explain(output). It converts the output of a failed compiler or linker
// command into an error that lists the problems in the most recently prepared folder.
func (a *app) explain(output string) error {
	if a.tree == nil {
		return errors.New("cannot explain the compiler's output: no build was planned")
	}
	return build.Explain(a.tree, &a.lib.Library, output)
}

// An openRequest is the first argument of the JavaScript function open(). It describes the compiled module and selects
// the tests to run.
type openRequest struct {
	Hash  string            `json:"hash,omitempty"`  // the module's SHA-256, or "" if the caller doesn't know it
	Lab   string            `json:"lab,omitempty"`   // the lab's name, or "" for the Raft lab
	Raft  string            `json:"raft,omitempty"`  // the Raft below a service: "reference", or "" for the learner's
	Go    string            `json:"go"`              // the Go release that built the module
	Files map[string]string `json:"files,omitempty"` // the module's source by path, or nil if it is unavailable
	Parts []string          `json:"parts,omitempty"` // the parts of the lab to grade
	Run   string            `json:"run,omitempty"`   // a regular expression that selects tests
	Seed  uint64            `json:"seed,omitempty"`  // the first seed
	Seeds int               `json:"seeds,omitempty"` // the number of seeds per test
	Lang  string            `json:"lang"`            // the language of the page
	All   bool              `json:"all,omitempty"`   // whether to run all tests even if failures make them slow
	Exam  bool              `json:"exam,omitempty"`  // whether exam() or repair() will judge the result
	// LastFailures is the list that schedule() returned during an earlier grading, or "".
	LastFailures string `json:"lastFailures,omitempty"`
	// Scenario is the text of a failing scenario from the JavaScript function hunt(). If set, it replaces the lab's
	// tests.
	Scenario string `json:"scenario,omitempty"`
	Stage    bool   `json:"stage,omitempty"` // whether to open the module as a live cluster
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
func (a *app) open(request openRequest, wasm lazyBytes) (openedProgram, error) {
	if request.Stage || !request.sameProgram(a.opened) {
		a.closeProgram()
	}
	if err := a.loadAndSelect(request, wasm); err != nil {
		a.closeProgram()
		return openedProgram{}, err
	}

	a.opened = request
	return openedProgram{Module: a.program.ModuleHash(), Runs: a.runs}, nil
}

type openedProgram struct {
	Module string       `json:"module"` // the module's SHA-256
	Runs   []grader.Run `json:"runs"`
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
func (a *app) loadAndSelect(o openRequest, wasm lazyBytes) error {
	lab, err := a.selectTests(o)
	if err != nil {
		return err
	}
	if a.program == nil {
		program, err := a.load(o, lab, wasm())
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

type runResponse struct {
	// Outcome stays text, because the page passes it back, and JavaScript would round a large seed.
	Outcome jsonText[view.Outcome] `json:"outcome"`
	Trace   []byte                 `json:"trace,omitzero"` // only if the run failed
}

// run implements the JavaScript function run(i). It executes run i.
func (a *app) run(i int) (response jsObject[runResponse], err error) {
	r, err := a.runAt(i)
	if err != nil {
		return response, err
	}
	out, err := a.program.Run(context.Background(), r)
	if err != nil {
		return response, err
	}

	response.value.Outcome = jsonText[view.Outcome](toJSON(view.ForOutcome(out)))
	if out.Failure != nil {
		response.value.Trace, err = out.Trace.Encode()
	}
	return response, err
}

// An outcomeList has the outcomes of all runs, and nil for a skipped run.
type outcomeList []*grader.Outcome

// result implements the JavaScript function result(outcomes). It combines the outcomes of all runs into the verdict.
func (a *app) result(outcomes outcomeList) (grader.Result, error) {
	res, err := a.verdictOf(outcomes)
	if err != nil {
		return grader.Result{}, err
	}
	a.lastFailures = progress.LastFailures(a.lastFailures, res)
	return *res, nil
}

func (a *app) verdictOf(outcomes outcomeList) (*grader.Result, error) {
	if a.program == nil {
		return nil, errNotOpen
	}
	return a.program.Verdict(a.spec, outcomes)
}

// hunt implements the JavaScript function hunt(i, shrinking). It runs random scenario number i, and shrinks the
// scenario if it fails. Meanwhile, the callback `shrinking` receives the number of runs so far.
func (a *app) hunt(i int, shrinking func(runs int)) (grader.HuntResult, error) {
	if a.program == nil {
		return grader.HuntResult{}, errNotOpen
	}
	res, err := grader.Hunt(context.Background(), a.program, grader.HuntSpec{First: i, Scenarios: 1},
		grader.Options{Workers: 1, Progress: func(p grader.Progress) {
			if p.Stage == grader.StageShrink {
				shrinking(p.Done)
			}
		}})
	if err != nil {
		return grader.HuntResult{}, err
	}
	err = explain.FindCounterexampleCause(context.Background(), a.program, res.Found)
	return *res, err
}

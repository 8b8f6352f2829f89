package grader

// This file reads the saved failures (Reproducers) that any release has written, and repeats their runs exactly.
//
//   - Format 1 (release 0.1) has other names for the program, the reference Raft and the scenario's file. Its
//     server.wasm doesn't run on today's grader, so the student's files are compiled again.
//   - Format 2 is the current one. It doesn't record the rules that the run followed, so withSavedRules tries them. It
//     also doesn't say whether the code is based on MIT's repository.
//
// A failure of release 0.2 lacks the built-in labs that its lab uses. A server.wasm of release 0.8 or earlier can't
// report one element of a variable, and answers with all variables.

import (
	"context"
	"encoding/json"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/internal/protocol/schema"
)

// scenarioFile1 is the name of the scenario file inside a saved failure in the old format 1.
const scenarioFile1 = "world.star"

// decodeHead decodes the archive's failure.json into r, and converts r from format 1 if necessary.
func (r *Reproducer) decodeHead(head []byte) error {
	if err := json.Unmarshal(head, r); err != nil || r.Format != 1 {
		return err
	}

	var old struct {
		Subject string `json:"subject"`
	}
	if err := json.Unmarshal(head, &old); err != nil {
		return err
	}

	r.Format = reproducerFormat
	switch r.Raft {
	case "own":
		r.Raft = SubmittedRaft
	case "core":
		r.Raft = ReferenceRaft
	}
	r.Kind = old.Subject
	r.Rebuild = old.Subject == "module"
	if scenario, ok := r.files[scenarioFile1]; ok {
		delete(r.files, scenarioFile1)
		r.files[scenarioFile] = scenario
	}
	return nil
}

// rebuild compiles the source files in a saved failure again. That is needed if the saved WebAssembly module runs only
// on an older grader.
func (r *Reproducer) rebuild(ctx context.Context, lab *Lab, cacheDir string) (*Program, error) {
	code, err := r.Code()
	if err != nil {
		return nil, err
	}
	return Build(ctx, lab, submission.Source{Files: code, Dir: ".", OnReference: r.Raft.IsReference()},
		build.Options{ModuleDir: cacheDir})
}

// withSavedRules returns a variant of p that behaves like an earlier release, if that is needed to reproduce the
// run saved in r. Otherwise it returns p. Earlier releases differed in three ways:
//
//   - A violation failed the counterparts of MIT's tests even if the course's tester could not see it.
//   - No test allowed a snapshot to reset the service to an older state. Today, the counterparts of MIT's tests do.
//   - RPCs were interpreted by their names alone. Today, the grader learns their meaning (the message schema) by
//     running the program. Tests time their faults by that meaning, so a program with unusual names got other faults.
func (r *Reproducer) withSavedRules(ctx context.Context, p *Program) *Program {
	// The function `repeats` reports whether a program reproduces the saved run exactly.
	repeats := func(p *Program) bool {
		p, t, err := r.resolveTest(p)
		if err != nil {
			return false
		}
		out, err := p.WithWatcher(nil).run(ctx, t, r.Seed, runOptions{})
		return err == nil && out.Run.Hash == r.Hash
	}

	// Only a program that learns a schema (learnSchema) gets the old behavior. It is not needed if this release
	// saved the failure, or if the run already repeats.
	if p.learnSchema == nil || r.Grader == Version() || repeats(p) {
		return p
	}

	strict := *p
	strict.ignoresCourseTester = true
	if repeats(&strict) {
		return &strict
	}

	// Add the old rule for snapshots. It reported a rollback as a violation of ApplyOrder.
	strict.forbidsRollback = true
	if r.Property == string(check.ApplyOrder) && repeats(&strict) {
		return &strict
	}

	// Then also try the two ways in which earlier releases read RPCs. A nil schema relies on the usual names of
	// methods and fields. schema.Trusting does too, but also ignores most fields that it doesn't recognize.
	for _, oldSchema := range []*schema.Schema{nil, schema.Trusting} {
		if byNames := strict.withSchema(oldSchema); repeats(byNames) {
			return byNames
		}
	}
	return p
}

// builtInPath matches a quoted path such as "kv/work.star".
var builtInPath = regexp.MustCompile(`["'](\./)?(raft|kv|kvraft|kvsrv|lock)/\w+\.star`)

// addMissingBaseLabs completes a saved failure of 0.2, whose lab could use the files of built-in labs, but was saved
// without them. Later releases save those labs too.
func (r *Reproducer) addMissingBaseLabs() {
	const dir = "lab/" + script.BaseLabsDir + "/"
	names := slices.Collect(maps.Keys(r.files))
	isBaseFile := func(name string) bool { return strings.HasPrefix(name, dir) }
	usesBaseFile := func(name string) bool { return path.Ext(name) == ".star" && builtInPath.Match(r.files[name]) }
	if slices.ContainsFunc(names, isBaseFile) || !slices.ContainsFunc(names, usesBaseFile) {
		return
	}

	all := openReleased(labsOfSecondRelease)
	names, _ = fs.Glob(all, "*/*.star") // the pattern is valid
	for _, name := range names {
		r.files[dir+name], _ = fs.ReadFile(all, name) // the archive is embedded
	}
}

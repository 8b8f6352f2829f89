package grader

// This file writes, reads and replays saved failures (Reproducers).

import (
	"archive/zip"
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"slices"
	"strings"

	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/limits"
)

// reproducerFormat is the version of a Reproducer's file format. replay_stored.go lists the versions.
const reproducerFormat = 2

// A Reproducer is a saved failure. It contains everything needed to repeat a failing run on another machine: the
// compiled server, the seed, the expected hash, and either the lab's tests or a scenario (a standalone script of
// faults and requests). Its file is a zip archive, described in docs/trace.md.
type Reproducer struct {
	Format int    `json:"format"`
	Grader string `json:"grader"` // version of raftlab that saved the failure
	// Kind is "module" for a student's compiled server, "core" for the grader's reference Raft, and "" if there is
	// only a scenario.
	Kind     string    `json:"program"`
	LabName  string    `json:"lab"`
	Test     string    `json:"test"`           // "part/name"; "" for a scenario
	Raft     Raft      `json:"raft,omitempty"` // ReferenceRaft if the service ran on the grader's Raft, otherwise ""
	Seed     uint64    `json:"seed"`
	Property string    `json:"property"`
	Time     sim.Time  `json:"time"` // virtual time of the violation
	Message  i18n.Text `json:"message"`
	Hash     string    `json:"hash"`             // RunResult.Hash of the failing run
	Module   string    `json:"module,omitempty"` // SHA-256 of server.wasm
	Go       string    `json:"go,omitempty"`

	// Edition is the course year whose tester the run imitated, such as "6.5840-2024", or "".
	Edition string `json:"edition,omitempty"`

	// Sources maps the file names in stack traces to the paths of the student's files.
	Sources map[string]string `json:"sources,omitempty"`

	// Withheld is a copy of Failure.Withheld. A replay can't work it out again, because it lacks the checkout.
	Withheld []Withheld `json:"withheld,omitempty"`

	// Rebuild is set if this grader can't run server.wasm. The method Program then compiles the student's files again.
	Rebuild bool `json:"rebuild,omitempty"`

	reseeded bool // Seed comes from WithSeed, and replaces the seed in a scenario's script

	wasm  []byte
	code  []submission.SourceFile
	files map[string][]byte // by path in the archive: the lab's files under "lab/", or scenarioFile
}

// Limits on the archives that ReadReproducer accepts.
const (
	maxReproducer       = 64 << 20  // bytes of the archive
	maxReproducerModule = 64 << 20  // bytes of server.wasm, unpacked
	maxReproducerFile   = 4 << 20   // bytes of any other file, unpacked
	maxReproducerFiles  = 1000      // number of files
	maxReproducerTotal  = 192 << 20 // bytes of all files, unpacked
)

// scenarioFile is the name of the scenario's script inside the zip archive.
const scenarioFile = "scenario.star"

// Reproducer returns a Reproducer for the first failing run of a test.
func (p *Program) Reproducer(t *TestResult) (*Reproducer, error) {
	r, err := p.reproducer(t)
	if err != nil {
		return nil, err
	}
	r.LabName = p.lab.Name
	r.Test = t.ID()
	files, err := p.lab.KeepFiles()
	for name, data := range files {
		r.files["lab/"+name] = data
	}
	return r, err
}

// reproducer returns a Reproducer for the first failing run of t. The caller must add the lab's files or the scenario.
func (p *Program) reproducer(t *TestResult) (*Reproducer, error) {
	i := slices.IndexFunc(t.Runs, func(r RunResult) bool { return r.Status == Failed })
	if i < 0 || t.Failure == nil {
		return nil, fmt.Errorf("grader: test %s/%s has no failing run to save", t.Part, t.Name)
	}

	f := t.Failure
	r := &Reproducer{
		Format: reproducerFormat, Grader: Version(), Kind: p.kind, Raft: p.Raft(), Seed: t.Runs[i].Seed,
		Property: f.Property, Time: f.Time, Message: f.Message, Hash: t.Runs[i].Hash, Edition: p.testerEdition(),
		Withheld: f.Withheld, files: make(map[string][]byte),
	}
	if m := p.module; m != nil {
		r.Module = m.Hash
		r.Go = m.Go
		r.Sources = m.SourceMap
		r.wasm = m.Wasm
		r.code = m.Sources
	}
	return r, nil
}

// ReadScenario returns a Reproducer that contains only the scenario src, and no server. name is the file name for
// error messages. A mistake in the scenario is a *script.Error.
func ReadScenario(name string, src []byte) (*Reproducer, error) {
	_, t, err := script.LoadScenario(name, src)
	if err != nil {
		return nil, err
	}
	return &Reproducer{Format: reproducerFormat, Seed: t.Scenario.Seed, files: map[string][]byte{scenarioFile: src}}, nil
}

// Scenario returns the text of the scenario, nil if r repeats a run of a test.
func (r *Reproducer) Scenario() []byte { return r.files[scenarioFile] }

// Code returns the student's files as they were compiled, or nil if r contains none, as for the reference Raft.
func (r *Reproducer) Code() (fs.FS, error) {
	if r.code == nil {
		return nil, nil
	}
	var a txtar.Archive
	for _, f := range r.code {
		a.Files = append(a.Files, txtar.File{Name: f.Path, Data: f.Data})
	}
	return txtar.FS(&a)
}

// Lab returns the tests as they were when the failure was saved, or a lab with the
// scenario as its only test. A mistake in them is a *script.Error.
func (r *Reproducer) Lab() (*Lab, error) {
	if r.Test == "" {
		scenario, t, err := script.LoadScenario(scenarioFile, r.Scenario())
		if err != nil {
			return nil, err
		}
		if r.reseeded {
			t.Scenario.Seed = r.Seed
		}
		base, err := OpenLab(scenario.Service.Lab)
		if err != nil {
			return nil, err
		}
		scenario.Hints = base.Lab.Hints
		scenario.Packages = base.Packages
		scenario.Adapters = base.Adapters
		return &Lab{Lab: scenario, hints: base.hints}, nil
	}

	var a txtar.Archive
	for _, name := range slices.Sorted(maps.Keys(r.files)) {
		if rest, ok := strings.CutPrefix(name, "lab/"); ok {
			a.Files = append(a.Files, txtar.File{Name: rest, Data: r.files[name]})
		}
	}
	files, err := txtar.FS(&a)
	if err != nil {
		return nil, &script.Error{Pos: "lab", Msg: err.Error()}
	}
	return ReadStoredLab(files, func(lab *Lab) bool {
		part, name, _ := strings.Cut(r.Test, "/")
		_, err := lab.Test(part, name)
		return err == nil
	})
}

// Program loads the server that failed. The machine code is cached in cacheDir, unless that is "".
func (r *Reproducer) Program(ctx context.Context, cacheDir string) (*Program, error) {
	lab, err := r.Lab()
	if err != nil {
		return nil, err
	}

	switch r.Kind {
	case "core":
		return Reference(lab), nil
	case "module":
		if r.Rebuild {
			return r.rebuild(ctx, lab, cacheDir)
		}

		m := &build.Module{Wasm: r.wasm, Hash: r.Module, Go: r.Go, SourceMap: r.Sources, Sources: r.code}
		m.Edition.OnReference = r.Raft.IsReference()
		p, err := Load(ctx, lab, m, cacheDir)
		if err != nil {
			return nil, err
		}

		// A saved failure doesn't say whether the code is based on MIT's repository. But the grader reports the
		// property NoSharedVariable only for such code, so infer it from that.
		p.inCourse = r.Property == string(check.NoSharedVariable)
		p.savedEdition = r.Edition
		p.savedWithheld = r.Withheld
		return r.withSavedRules(ctx, p), nil
	}
	return nil, fmt.Errorf("%w: the file has a scenario, but no server to run it on", ErrNoTests)
}

// resolveTest returns a copy of p that uses the lab saved in r, and the test to run from that lab.
func (r *Reproducer) resolveTest(p *Program) (*Program, *script.Test, error) {
	lab, err := r.Lab()
	if err != nil {
		return nil, nil, err
	}
	if lab.Service != p.lab.Service {
		return nil, nil, fmt.Errorf("%w: the failure belongs to the lab %q, the server to %q",
			ErrNoTests, lab.Service.Lab, p.lab.Name)
	}

	if r.Test == "" {
		lab.hints = p.lab.hints
		lab.Lab.Hints = p.lab.Lab.Hints
		return p.withLab(lab), lab.Parts[0].Tests[0], nil
	}
	part, name, _ := strings.Cut(r.Test, "/")
	t, err := lab.Test(part, name)
	return p.withLab(lab), t, err
}

// On prepares to repeat the failure on the program p. It returns a copy of p that uses the lab saved in r. It also
// returns the test and seed that failed.
func (r *Reproducer) On(p *Program) (*Program, Run, error) {
	p, t, err := r.resolveTest(p)
	if err != nil {
		return nil, Run{}, err
	}
	return p, Run{t.Part.Name, t.Name, r.Seed}, nil
}

// Replay repeats a saved failure on p, which may be the server that failed or a new version with a fix. It returns the
// same kinds of errors as [Grade].
func Replay(ctx context.Context, p *Program, r *Reproducer) (*TestResult, *Trace, error) {
	p, t, err := r.resolveTest(p)
	if err != nil {
		return nil, nil, err
	}
	out, err := p.run(ctx, t, r.Seed, runOptions{record: true})
	if err != nil {
		return nil, nil, err
	}
	return out.explain().TestResult(), out.Trace, nil
}

// WriteTo writes r as a zip archive. The same failure always gives the same bytes.
func (r *Reproducer) WriteTo(w io.Writer) (int64, error) {
	head, err := json.MarshalIndent(r, "", "  ")
	if err != nil {
		return 0, err
	}

	var b bytes.Buffer
	z := zip.NewWriter(&b)

	// put adds a file to the archive. After the first error, it does nothing.
	put := func(name string, data []byte) {
		var f io.Writer
		if err == nil {
			f, err = z.Create(name)
			if err == nil {
				_, err = f.Write(data)
			}
		}
	}

	put("failure.json", append(head, '\n'))
	for _, name := range slices.Sorted(maps.Keys(r.files)) {
		put(name, r.files[name])
	}
	for _, f := range r.code {
		if fs.ValidPath(f.Path) {
			put("src/"+f.Path, f.Data)
		}
	}
	if r.wasm != nil {
		put("server.wasm", r.wasm)
	}

	if err == nil {
		err = z.Close()
	}
	if err != nil {
		return 0, err
	}
	return b.WriteTo(w)
}

// ReadReproducer parses and validates an archive written by [Reproducer.WriteTo]. The input may be untrusted.
func ReadReproducer(b []byte) (*Reproducer, error) {
	if len(b) > maxReproducer {
		return nil, fmt.Errorf("expected a saved failure of at most %s, found %s",
			limits.Size(maxReproducer), limits.Size(int64(len(b))))
	}
	z, err := zip.NewReader(bytes.NewReader(b), int64(len(b)))
	if err != nil {
		return nil, fmt.Errorf("expected a saved failure (a zip file that grade --save wrote): %v", err)
	}
	if len(z.File) > maxReproducerFiles {
		files := make(limits.Usage)
		for _, f := range z.File {
			files[f.Name]++
		}
		return nil, fmt.Errorf("expected at most %d files in a saved failure, found %d, most of them in %s",
			maxReproducerFiles, len(z.File), files.Most())
	}

	r := &Reproducer{files: map[string][]byte{}}
	var head []byte
	total := int64(maxReproducerTotal) // bytes that may still be unpacked
	sizes := make(limits.Usage)
	for _, f := range z.File {
		limit := int64(maxReproducerFile)
		if f.Name == "server.wasm" {
			limit = maxReproducerModule
		}
		if _, seen := sizes[f.Name]; seen {
			return nil, fmt.Errorf("expected %s once in a saved failure, found it twice", f.Name)
		}

		data, err := readZipped(f, limit)
		if err != nil {
			return nil, fmt.Errorf("%s: %v", f.Name, err)
		}
		sizes[f.Name] = int64(len(data))
		total -= int64(len(data))
		if total < 0 {
			return nil, fmt.Errorf("expected files of at most %s together in a saved failure, found more, most of it in %s",
				limits.Size(maxReproducerTotal), sizes.Most())
		}

		switch {
		case f.Name == "failure.json":
			head = data
		case f.Name == "server.wasm":
			r.wasm = data
		case f.Name == scenarioFile, f.Name == scenarioFile1, strings.HasPrefix(f.Name, "lab/") && fs.ValidPath(f.Name):
			r.files[f.Name] = data
		case strings.HasPrefix(f.Name, "src/") && fs.ValidPath(f.Name):
			r.code = append(r.code, submission.SourceFile{Path: strings.TrimPrefix(f.Name, "src/"), Data: data})
		default:
			return nil, fmt.Errorf("%s does not belong in a saved failure", f.Name)
		}
	}

	if head == nil {
		return nil, fmt.Errorf("expected a failure.json in a saved failure, found none")
	}
	if err := r.decodeHead(head); err != nil {
		return nil, fmt.Errorf("failure.json: %v", err)
	}
	r.addMissingBaseLabs()

	wasm := r.wasm
	sum := sha256.Sum256(wasm)
	switch {
	case r.Format != reproducerFormat:
		return nil, fmt.Errorf("failure.json: expected format %d, found %d: it was saved by another version of grade (%s)", reproducerFormat, r.Format, r.Grader)
	case r.Kind != "module" && r.Kind != "core":
		return nil, fmt.Errorf(`failure.json: expected program "module" or "core", found %q`, r.Kind)
	case r.Kind == "module" && wasm == nil:
		return nil, fmt.Errorf("expected a server.wasm in a saved failure, found none")
	case r.Kind == "module" && hex.EncodeToString(sum[:]) != r.Module:
		return nil, fmt.Errorf("server.wasm is not the module that failure.json names")
	case r.Test == "" && r.Scenario() == nil:
		return nil, fmt.Errorf("failure.json names no test, and there is no %s", scenarioFile)
	case r.Test != "" && r.files["lab/lab.star"] == nil:
		return nil, fmt.Errorf("failure.json names the test %s, but there is no lab/lab.star", r.Test)
	}

	r.restoreModuleNames()
	return r, nil
}

// restoreModuleNames gives each source file the name that it has in the compiled server. Without it, neither a stack
// trace nor an execution trace leads to the file's statements.
func (r *Reproducer) restoreModuleNames() {
	names := map[string]string{} // by path
	for _, name := range slices.Sorted(maps.Keys(r.Sources)) {
		names[r.Sources[name]] = name
	}
	for i := range r.code {
		r.code[i].Module = names[r.code[i].Path]
	}
}

// readZipped unpacks f, and fails if it is larger than limit bytes.
func readZipped(f *zip.File, limit int64) ([]byte, error) {
	r, err := f.Open()
	if err != nil {
		return nil, err
	}
	defer r.Close()
	b, err := io.ReadAll(io.LimitReader(r, limit+1))
	if err == nil && int64(len(b)) > limit {
		err = fmt.Errorf("expected at most %d MiB, found more", limit>>20)
	}
	return b, err
}

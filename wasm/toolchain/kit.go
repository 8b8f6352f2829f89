//go:build !js

package main

// This file precompiles the kit, so that the browser only has to compile the learner's own code. The kit (labs/kit) is
// the set of support packages, such as labrpc, that every learner's server links with.

import (
	"bytes"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/labs"
)

// writeKit writes kit.pack, the precompiled packages of labs/kit. It plans a build of the Raft lab's starter code, and
// runs only the commands that compile those packages.
func (c *collector) writeKit() error {
	lab, err := grader.OpenLab("")
	if err != nil {
		return err
	}
	skeleton, err := labs.Skeleton(lab.Files())
	if err != nil {
		return err
	}
	t, err := submission.Prepare(submission.Source{Files: skeleton, Dir: ".", Lab: lab.Submission(),
		GoVersion: c.manifest.Go})
	if err != nil {
		return err
	}
	commands, err := build.Commands(t, &c.manifest.Library)
	if err != nil {
		return err
	}

	r, err := c.newRunner(commands)
	if err != nil {
		return err
	}
	defer r.close()

	// Skip the packages that the learner writes, and the main package, which depends on them.
	notKit := make(map[string]bool)
	for _, s := range t.Sources {
		notKit[s.Module[:strings.LastIndexByte(s.Module, '/')]] = true
	}
	notKit[t.Module+"/"+t.Main] = true

	var pack bytes.Buffer
	c.manifest.Kit = make(map[string]Place)
	for i := range commands {
		if notKit[commands[i].Package] {
			continue
		}
		b, err := r.run(&commands[i])
		if err != nil {
			return err
		}
		c.manifest.Kit[commands[i].Key] = Place{File: "kit", At: pack.Len(), Size: len(b)}
		pack.Write(b)
	}
	return c.write("kit", ".pack", pack.Bytes())
}

// A runner executes planned build commands with the installed compiler and linker. The commands use virtual paths such
// as /src and /pkg, which the runner maps into a temporary folder.
type runner struct {
	root, toolDir string          // the temporary folder, and the folder of the installed tools
	planned       map[string]bool // the import paths of the packages that the commands build
	stdImportCfg  string          // importcfg lines that locate the standard library's archives
}

func (c *collector) newRunner(commands []build.Command) (*runner, error) {
	var env struct{ GOTOOLDIR string }
	if err := c.runGoJSON(&env, "", "env", "-json", "GOTOOLDIR"); err != nil {
		return nil, err
	}

	r := &runner{toolDir: env.GOTOOLDIR, planned: make(map[string]bool)}
	for _, cmd := range commands {
		r.planned[cmd.Package] = true
	}

	// The last command runs the linker. Its imports are either built by the earlier commands or are standard packages.
	var std []string
	for _, imp := range commands[len(commands)-1].Imports {
		if !r.planned[imp] {
			std = append(std, imp)
		}
	}
	found, err := c.findArchives(std)
	if err != nil {
		return nil, err
	}
	for _, p := range slices.Sorted(maps.Keys(found)) {
		r.stdImportCfg += fmt.Sprintf("packagefile %s=%s\n", p, found[p])
	}

	r.root, err = os.MkdirTemp("", "raftlab-")
	return r, err
}

func (r *runner) close() { os.RemoveAll(r.root) }

// run executes the command c and returns the contents of its output file. The commands that build c's imports must
// have run before.
func (r *runner) run(c *build.Command) ([]byte, error) {
	toRealPaths := strings.NewReplacer("/src/", r.root+"/src/", "/pkg/", r.root+"/pkg/", "/importcfg", r.root+"/importcfg",
		"/module.wasm", r.root+"/module.wasm")

	for name, data := range c.Files {
		if name == "/importcfg" {
			// The importcfg file tells the tool where each package's archive is. Keep the lines for the packages that
			// our commands build. For the standard library, point to the installed archives instead.
			var list strings.Builder
			for line := range strings.Lines(string(data)) {
				imp, _, _ := strings.Cut(strings.TrimPrefix(line, "packagefile "), "=")
				if r.planned[imp] || strings.HasPrefix(line, "modinfo ") {
					list.WriteString(line)
				}
			}
			data = []byte(toRealPaths.Replace(list.String()) + r.stdImportCfg)
		}
		if err := r.write(name, data); err != nil {
			return nil, err
		}
	}
	if err := os.MkdirAll(filepath.Dir(r.root+c.Out), 0o777); err != nil {
		return nil, err
	}

	args := make([]string, len(c.Args))
	for i, a := range c.Args {
		args[i] = toRealPaths.Replace(a)
		if strings.HasPrefix(a, "/src=>") {
			args[i] = r.root + a
		}
	}

	cmd := exec.Command(filepath.Join(r.toolDir, c.Tool), args...)
	cmd.Env = append(os.Environ(), "GOOS=wasip1", "GOARCH=wasm", "GOROOT=", "GOEXPERIMENT=")
	if out, err := cmd.CombinedOutput(); err != nil {
		return nil, fmt.Errorf("%s %s: %w\n%s", c.Tool, c.Package, err, out)
	}
	return os.ReadFile(r.root + c.Out)
}

func (r *runner) write(name string, data []byte) error {
	name = r.root + filepath.FromSlash(name)
	if err := os.MkdirAll(filepath.Dir(name), 0o777); err != nil {
		return err
	}
	return os.WriteFile(name, data, 0o666)
}

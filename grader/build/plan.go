package build

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/sandbox/goruntime"
	"github.com/raftlab/raftlab/grader/submission"
)

// Library is what a host without the go command needs to know about a Go release.
// Package wasm/toolchain collects it.
type Library struct {
	// Go is the release, such as "go1.26.1".
	Go string `json:"go"`
	// Debug maps N to the runtime settings that the go command links in when go.mod
	// says go 1.N, such as "a=0,b=1".
	Debug map[int]string `json:"debug"`
}

// Command is one run of the compiler or the linker. Its paths are virtual: sources are
// in /src, packages in /pkg.
type Command struct {
	// Tool is "compile" or "link".
	Tool string `json:"tool"`
	// Args are its arguments.
	Args []string `json:"args"`
	// Files are all files that it reads except packages, such as sources.
	Files map[string][]byte `json:"files"`
	// Imports are the packages that it reads, as /pkg/PATH.a. They come from earlier
	// commands or from the standard library. The linker also reads everything that
	// these packages of the standard library import.
	Imports []string `json:"imports"`
	// Package is the import path of the result, which is written to Out.
	Package string `json:"package"`
	Out     string `json:"out"`
	// Key is the SHA-256 of everything that the result depends on, in hex.
	Key string `json:"key"`
}

// Commands returns the commands that build the tree, in order. The last one links the
// module. It has the same bytes as that of [Build] with the same Go release, which a
// test checks.
func Commands(t *submission.Tree, lib *Library) ([]Command, error) {
	packages, err := t.Packages(lib.Go)
	if err != nil {
		return nil, fail(submission.Internal, err, i18n.Sprintf("planning the build: %s", "规划构建：%s", err.Error()), i18n.Text{})
	}
	p := planner{
		t: t, lib: lib, packages: packages, visited: make(map[string]bool),
		keys: make(map[string]string), std: map[string]bool{"runtime": true},
	}
	main := t.Module + "/" + t.Main
	if err := p.visit(main); err != nil {
		return nil, fail(submission.Internal, err, i18n.Sprintf("planning the build: %s", "规划构建：%s", err.Error()), i18n.Text{})
	}
	p.link(main)
	return p.commands, nil
}

// Explain returns an *Error with positions in the student's files for the output of a
// [Command] that failed.
func Explain(t *submission.Tree, lib *Library, output string) error {
	return t.Explain(lib.Go, strings.ReplaceAll(output, "/src/", ""), errors.New("exit status 2"))
}

type planner struct {
	t        *submission.Tree
	lib      *Library
	packages map[string]*submission.Package
	visited  map[string]bool
	commands []Command
	keys     map[string]string // of compiled packages
	std      map[string]bool   // imported packages of the standard library
}

// visit plans a package after the packages that it imports.
func (p *planner) visit(importPath string) error {
	pkg := p.packages[importPath]
	switch {
	case pkg == nil:
		p.std[importPath] = true
		return nil
	case p.keys[importPath] != "":
		return nil
	case p.visited[importPath]:
		return fmt.Errorf("package %s imports itself by way of others", importPath)
	}
	p.visited[importPath] = true
	for _, imp := range pkg.Imports {
		if err := p.visit(imp); err != nil {
			return err
		}
	}
	p.compile(pkg)
	return nil
}

func (p *planner) compile(pkg *submission.Package) {
	name := pkg.Path
	if pkg.Dir == p.t.Main {
		name = "main"
	}
	c := Command{Tool: "compile", Package: pkg.Path, Out: archive(pkg.Path), Files: make(map[string][]byte)}
	c.Imports = pkg.Imports
	if !slices.Contains(c.Imports, "runtime") {
		c.Imports = append(slices.Clone(c.Imports), "runtime") // every package does, implicitly
	}
	src := path.Join("/src", pkg.Dir)
	shown := pkg.Path
	goLine := p.t.GoLine
	if m := pkg.Module; m != nil {
		shown = m.String() + strings.TrimPrefix(pkg.Path, m.Path)
		goLine = m.GoLine
	}
	c.Args = []string{
		"-o", c.Out, "-trimpath", src + "=>" + shown, "-p", name, "-lang=go" + language(goLine),
		"-complete", "-e", "-dwarf=false", "-goversion", p.lib.Go, "-c=1", "-nolocalimports",
		"-importcfg", "/importcfg", "-pack",
	}
	for _, f := range pkg.Files {
		c.Files["/src/"+f] = p.t.Files[f]
		c.Args = append(c.Args, "/src/"+f)
	}
	p.finish(&c, c.Imports, "")
}

// link plans the last step, which links everything.
func (p *planner) link(main string) {
	c := Command{Tool: "link", Package: main, Out: "/module.wasm", Files: make(map[string][]byte)}
	for _, done := range p.commands {
		c.Imports = append(c.Imports, done.Package)
	}
	debug := p.lib.Debug[submission.GoMinor("go"+p.t.GoLine)]
	info := fmt.Sprintf("path\t%s\nmod\t%s\t(devel)\t\n", main, p.t.Module)
	deps := make(map[string]string) // line by module
	for _, pkg := range p.packages {
		if m := pkg.Module; m != nil {
			deps[m.Path] = fmt.Sprintf("dep\t%s\t%s\t\n", m.Path, m.Version)
		}
	}
	for _, path := range slices.Sorted(maps.Keys(deps)) {
		info += deps[path]
	}
	info += "build\t-buildmode=c-shared\nbuild\t-compiler=gc\nbuild\t-trimpath=true\n"
	c.Args = []string{"-o", c.Out, "-importcfg", "/importcfg"}
	if debug != "" {
		info += "build\tDefaultGODEBUG=" + debug + "\n"
		c.Args = append(c.Args, "-X="+goruntime.GodebugDefault+"="+debug)
	}
	info += "build\tCGO_ENABLED=0\nbuild\tGOARCH=wasm\nbuild\tGOOS=wasip1\n"
	c.Args = append(append(append(c.Args, "-buildmode=c-shared"), linkFlags...), archive(main))
	std := slices.Sorted(maps.Keys(p.std))
	c.Imports = append(c.Imports, std...)
	p.finish(&c, c.Imports, fmt.Sprintf("modinfo %q\n", infoStart+info+infoEnd))
}

// The go command writes these bytes around a module's build information.
const (
	infoStart = "0w\xaf\f\x92t\b\x02A\xe1\xc1\a\xe6\xd6\x18\xe6"
	infoEnd   = "\xf92C1\x86\x18 r\x00\x82B\x10A\x16\xd8\xf2"
)

// finish writes the list of imports and the key, and adds c to the plan.
func (p *planner) finish(c *Command, imports []string, more string) {
	var cfg strings.Builder
	for _, imp := range imports {
		fmt.Fprintf(&cfg, "packagefile %s=%s\n", imp, archive(imp))
	}
	cfg.WriteString(more)
	c.Files["/importcfg"] = []byte(cfg.String())
	h := sha256.New()
	fmt.Fprintf(h, "%s %s %q\n", p.lib.Go, c.Tool, c.Args)
	for _, name := range slices.Sorted(maps.Keys(c.Files)) {
		fmt.Fprintf(h, "%q %d\n%s", name, len(c.Files[name]), c.Files[name])
	}
	for _, imp := range imports {
		fmt.Fprintf(h, "%s %s\n", imp, p.keys[imp])
	}
	c.Key = hex.EncodeToString(h.Sum(nil))
	p.keys[c.Package] = c.Key
	p.commands = append(p.commands, *c)
}

func archive(importPath string) string { return "/pkg/" + importPath + ".a" }

// language returns the compiler's language version: 1.22 for a go line of 1.22.3.
func language(goLine string) string { return "1." + strconv.Itoa(submission.GoMinor("go"+goLine)) }

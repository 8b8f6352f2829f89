package build

// This file plans a build for the website, which can run Go's compiler and linker but not the go command. The plan
// reproduces the go command's flags and build information, so that the website builds exactly the same WebAssembly
// module as the go command.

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

	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sandbox/goruntime"
)

// Library describes a Go release for [Commands], which can't ask the go command. Package wasm/toolchain collects this
// information.
type Library struct {
	// Go is the release, such as "go1.26.1".
	Go string `json:"go"`
	// Debug holds the default GODEBUG settings that the go command links into a program, such as "a=0,b=1". They
	// depend on the line "go 1.N" in the program's go.mod, so the key is N.
	Debug map[int]string `json:"debug"`
}

// Command is one run of the compiler or the linker. Its paths are virtual: sources are
// in /src, packages in /pkg.
type Command struct {
	// Tool is "compile" or "link".
	Tool string `json:"tool"`
	// Args are the tool's command-line arguments.
	Args []string `json:"args"`
	// Files contains the tool's input files by path, except for compiled packages.
	Files map[string][]byte `json:"files"`
	// Imports are the import paths of the compiled packages that the tool reads from /pkg/PATH.a. They come from
	// earlier commands or from the standard library. The linker also needs all dependencies of the listed standard
	// packages.
	Imports []string `json:"imports"`
	// Package is the import path of the package that the command builds. Out is the path of the output file.
	Package string `json:"package"`
	Out     string `json:"out"`
	// Key is the SHA-256 of all inputs of the command, in hex. The result can be cached under this key.
	Key string `json:"key"`
}

// Commands returns the compiler and linker commands that build t, in the order in which they must run. The last
// command links the module. With the same Go release, that module is identical to the result of [Build].
func Commands(t *submission.Tree, lib *Library) ([]Command, error) {
	packages, err := t.Packages(lib.Go)
	if err != nil {
		return nil, fail(submission.Internal, err, i18n.Sprintf(
			"planning the build: %s",
			"规划构建：%s", err.Error()), i18n.Text{})
	}

	p := planner{
		t: t, lib: lib, packages: packages, visited: make(map[string]bool),
		keys: make(map[string]string), std: map[string]bool{"runtime": true},
	}
	main := t.Module + "/" + t.Main
	if err := p.visit(main); err != nil {
		return nil, fail(submission.Internal, err, i18n.Sprintf(
			"planning the build: %s",
			"规划构建：%s", err.Error()), i18n.Text{})
	}
	p.link(main)
	return p.commands, nil
}

// Explain converts the output of a failed [Command] to a *submission.Error whose positions refer to the student's
// files.
func Explain(t *submission.Tree, lib *Library, output string) error {
	return t.Explain(lib.Go, strings.ReplaceAll(output, "/src/", ""), errors.New("exit status 2"))
}

// A planner collects the commands of a build in dependency order. Its maps are keyed by import path.
type planner struct {
	t        *submission.Tree
	lib      *Library
	packages map[string]*submission.Package
	visited  map[string]bool // the packages whose planning has begun, for detecting import cycles
	commands []Command
	keys     map[string]string // the Command.Key of each package that is already planned
	std      map[string]bool   // imported packages of the standard library
}

// visit adds the commands that compile a package's dependencies, and then the command for the package itself.
func (p *planner) visit(importPath string) error {
	pkg := p.packages[importPath]
	switch {
	case pkg == nil:
		p.std[importPath] = true
		return nil
	case p.keys[importPath] != "":
		return nil
	case p.visited[importPath]:
		return fmt.Errorf("package %s is part of an import cycle", importPath)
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

// compile adds the command that compiles pkg.
func (p *planner) compile(pkg *submission.Package) {
	name := pkg.Path
	if pkg.Dir == p.t.Main {
		name = "main"
	}
	c := Command{Tool: "compile", Package: pkg.Path, Out: archive(pkg.Path), Files: make(map[string][]byte)}
	c.Imports = pkg.Imports
	if !slices.Contains(c.Imports, "runtime") {
		c.Imports = append(slices.Clone(c.Imports), "runtime") // every package implicitly imports runtime
	}

	src := path.Join("/src", pkg.Dir)
	shown := pkg.Path // replaces src in stack traces, as with go build -trimpath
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
	p.finish(&c, "")
}

// link adds the final command, which links all packages into the module.
func (p *planner) link(main string) {
	c := Command{Tool: "link", Package: main, Out: "/module.wasm", Files: make(map[string][]byte)}
	for _, done := range p.commands {
		c.Imports = append(c.Imports, done.Package)
	}

	// info reproduces the build information that the go command embeds for debug.ReadBuildInfo.
	debug := p.lib.Debug[p.t.RuntimeDefaults()]
	info := fmt.Sprintf("path\t%s\nmod\t%s\t(devel)\t\n", main, p.t.Module)
	deps := make(map[string]string) // the "dep" line of each dependency, by module path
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
	c.Args = append(c.Args, "-buildmode=c-shared")
	c.Args = append(c.Args, linkFlags...)
	c.Args = append(c.Args, archive(main))

	std := slices.Sorted(maps.Keys(p.std))
	c.Imports = append(c.Imports, std...)
	p.finish(&c, fmt.Sprintf("modinfo %q\n", infoStart+info+infoEnd))
}

// The go command writes these bytes around a module's build information.
const (
	infoStart = "0w\xaf\f\x92t\b\x02A\xe1\xc1\a\xe6\xd6\x18\xe6"
	infoEnd   = "\xf92C1\x86\x18 r\x00\x82B\x10A\x16\xd8\xf2"
)

// finish generates c's importcfg file, computes c.Key, and appends c to the plan. The importcfg file tells the
// compiler or linker where each imported package is. The text `more` is appended to that file.
func (p *planner) finish(c *Command, more string) {
	var cfg strings.Builder
	for _, imp := range c.Imports {
		fmt.Fprintf(&cfg, "packagefile %s=%s\n", imp, archive(imp))
	}
	cfg.WriteString(more)
	c.Files["/importcfg"] = []byte(cfg.String())

	h := sha256.New()
	fmt.Fprintf(h, "%s %s %q\n", p.lib.Go, c.Tool, c.Args)
	for _, name := range slices.Sorted(maps.Keys(c.Files)) {
		fmt.Fprintf(h, "%q %d\n%s", name, len(c.Files[name]), c.Files[name])
	}
	for _, imp := range c.Imports {
		fmt.Fprintf(h, "%s %s\n", imp, p.keys[imp])
	}
	c.Key = hex.EncodeToString(h.Sum(nil))

	p.keys[c.Package] = c.Key
	p.commands = append(p.commands, *c)
}

func archive(importPath string) string { return "/pkg/" + importPath + ".a" }

// language returns the version for the compiler's -lang flag, such as "1.22" if go.mod asks for go 1.22.3.
func language(goLine string) string { return "1." + strconv.Itoa(submission.GoMinor("go"+goLine)) }

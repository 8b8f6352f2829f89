package submission

// This file supports solutions that take unique IDs from a package variable, as in nextID++. That works in MIT's
// tests, which run all clients in one process. In the simulator, each node has a separate copy of the variable, so
// such counters are registered with the grader's runtime, which shares their values between the nodes.

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/internal/source/globals"
)

// shareCounters finds the package variables that the student's code uses as counters. The compiled copy of each file
// that declares a counter gets an init function, which registers the counter with the grader's runtime.
func (a *adaptedCode) shareCounters() {
	var sources []globals.File
	files := make(map[string]*file) // by display path
	for _, p := range a.pkgs {
		for _, f := range p.files {
			if p.module == nil && !f.given {
				sources = append(sources, globals.File{Package: p.importPath, Path: f.displayPath, Data: f.src})
				files[f.displayPath] = f
			}
		}
	}

	counters, _ := globals.Find(sources)
	a.hasCounters = len(counters) > 0
	calls := make(map[*file]string)
	for _, c := range counters {
		args := []string{"&" + c.Name}
		for _, field := range c.Fields {
			args = append(args, strconv.Quote(field))
		}
		calls[files[c.Path]] += fmt.Sprintf("raftlabcounters.AddCounter(%s); ", strings.Join(args, ", "))
	}
	for f, code := range calls {
		f.insert(f.ast.Name.End(), "; import raftlabcounters "+strconv.Quote(a.kitPath("sched")))
		f.edits = append(f.edits, edit{from: len(f.src), to: len(f.src), text: "\nfunc init() { " + code + "}\n"})
	}
}

package submission

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader/internal/globals"
)

// shareCounters adds a call of sched.ShareCounter for each counter to the compiled copy of the file that declares it.
// Package globals explains why.
func (a *adapted) shareCounters() {
	var sources []globals.File
	files := make(map[string]*file) // by the path that the student sees
	for _, p := range a.pkgs {
		for _, f := range p.files {
			if p.module == nil && !f.given {
				sources = append(sources, globals.File{Package: p.importPath, Path: f.shown, Data: f.src})
				files[f.shown] = f
			}
		}
	}

	counters, _ := globals.Find(sources)
	calls := make(map[*file]string)
	for _, c := range counters {
		args := []string{strconv.FormatBool(a.l.year.oneProcess()), "&" + c.Name}
		for _, field := range c.Fields {
			args = append(args, strconv.Quote(field))
		}
		calls[files[c.Path]] += fmt.Sprintf("raftlabcounters.ShareCounter(%s); ", strings.Join(args, ", "))
	}
	for f, code := range calls {
		f.insert(f.ast.Name.End(), "; import raftlabcounters "+strconv.Quote(a.kitPath("sched")))
		f.edits = append(f.edits, edit{from: len(f.src), to: len(f.src), text: "\nfunc init() { " + code + "}\n"})
	}
}

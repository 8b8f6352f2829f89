package grader

import (
	"fmt"
	"path"
	"strings"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/source/globals"
)

// blameUnshared checks whether a service's wrong answer may be due to a limitation of the simulator. If not, it
// returns v unchanged.
//
// MIT's tests run all clients in one process, so a solution may take unique IDs from a package variable. In the
// simulator, each node has its own copy of the package variables, except for simple counters. The IDs would therefore
// collide, and even a correct service could give a wrong answer.
//
// If the code has such a variable, blameUnshared returns a new violation that names it. The test still fails, but no
// longer as a safety violation. That matters because an instructor may cap the total points after a safety violation.
func (p *Program) blameUnshared(v *check.Violation) *check.Violation {
	if !p.inCourse || len(v.History) == 0 || check.KindOf(v.Property) != check.Safety {
		return v
	}

	var files []globals.File
	for _, f := range p.Sources() {
		files = append(files, globals.File{Package: path.Dir(f.Module), Path: f.Path, Data: f.Data})
	}
	_, unshared := globals.Find(files)
	if len(unshared) == 0 {
		return v
	}

	var names []string
	for _, variable := range unshared[:min(len(unshared), maxNamedVariables)] {
		names = append(names, fmt.Sprintf("%v (%s:%d)", variable, variable.Path, variable.Line))
	}
	return &check.Violation{
		Property: check.NoSharedVariable, Time: v.Time, Server: -1, Peer: -1, History: v.History,
		Message: i18n.Sprintf(
			"%v. That is a bug, unless the code takes IDs from %s. Your course's tests share such a package variable "+
				"between all clerks. Here, each has its own copy, so such IDs could collide",
			"%v。除非代码用 %s 生成 ID，否则这就是一个错误。在课程的测试中，所有 clerk 共用这样的包级变量；"+
				"在这里，每个 clerk 各有一份，所以这样生成的 ID 可能重复", v.Message, strings.Join(names, ", ")),
		Expected: i18n.New("IDs that are random, or come from an integer that the code only adds to",
			"随机生成的 ID，或来自一个只做加法的整数变量的 ID"),
	}
}

// maxNamedVariables is the maximum number of variables that blameUnshared lists in its message.
const maxNamedVariables = 5

package grader

import (
	"path"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/globals"
)

// blameUnshared returns the violation to report for v. That is v itself, unless a service has given a wrong answer
// and has a package variable that the course's tests would share, and we can't. If that variable hands out IDs, all
// nodes get the same ones here, and the wrong answer proves nothing about the service. So we name the variable.
func (p *Program) blameUnshared(v *check.Violation) *check.Violation {
	inCourse := p.edition.Number != ""
	if !inCourse || len(v.History) == 0 || check.KindOf(v.Property) != check.Safety {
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

	first := unshared[0]
	return &check.Violation{
		Property: check.NoSharedVariable, Time: v.Time, Server: -1, Peer: -1, History: v.History,
		Message: i18n.Sprintf(
			"grade can't judge this run, because the code changes the package variable %v (%s:%d). In your course's "+
				"tests, all clerks share it. Here, each has its own copy, so IDs from it are not unique",
			"grade 无法判定这次运行，因为代码会修改包级变量 %v（%s:%d）。在课程的测试中，所有 clerk 共用这个变量；"+
				"在这里，每个 clerk 各有一份，所以由它生成的 ID 并不唯一", first, first.Path, first.Line),
		Expected: i18n.New("IDs that are random, or come from an integer that the code only adds to",
			"随机生成的 ID，或来自一个只做加法的整数变量的 ID"),
		Found: v.Message,
	}
}

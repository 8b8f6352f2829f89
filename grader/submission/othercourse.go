package submission

// This file recognizes code that was written for another course's Raft interface. The usual advice, such as "go get"
// for a package of that course's handout, would mislead its author.

import (
	"bytes"
	"slices"

	"github.com/raftlab/raftlab/internal/i18n"
)

func otherCourseAdvice() i18n.Text {
	return i18n.New(
		"If your course doesn't use MIT's interface, ask the course for its lab, and pass that folder with --lab. "+
			"Instructors can write one with docs/instructors/other-courses.md",
		"如果你的课程用的不是 MIT 的接口，请向课程索取它的实验，并用 --lab 指定那个文件夹。"+
			"教师可以参照 docs/instructors/other-courses.md 编写实验")
}

// hasOtherInterface reports whether d contains a package raft that lacks the constructor of MIT's interface, and uses
// another RPC package than labrpc. Without any RPC package, the student may just have left out a file. It returns false
// for a lab with its own interface.
func hasOtherInterface(d *dir, lab Lab) bool {
	if lab.customRaftAPI() != nil || !hasPackage(d, raftPackage) || !lacksFunc(d, lab.constructor()) {
		return false
	}
	importsLabrpc := func(s source) bool { return bytes.Contains(s.src, []byte(`labrpc"`)) }
	importsRPC := func(s source) bool { return bytes.Contains(s.src, []byte(`rpc"`)) }
	return !slices.ContainsFunc(d.sources, importsLabrpc) && slices.ContainsFunc(d.sources, importsRPC)
}

// otherInterfaceProblem returns the problem of a folder for which hasOtherInterface is true.
func otherInterfaceProblem(lab Lab) Problem {
	return Problem{Reason: i18n.Sprintf(
		"package raft has no func %s and doesn't use labrpc, so it may be written for another course",
		"package raft 没有 func %s，也没有使用 labrpc，所以它可能是为别的课程写的", lab.constructor()),
		Advice: otherCourseAdvice()}
}

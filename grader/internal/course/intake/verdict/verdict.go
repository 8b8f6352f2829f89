// Package verdict defines the possible outcomes of grading a submission, from a rejected archive to a finished grading.
package verdict

import "github.com/raftlab/raftlab/internal/i18n"

// Verdict is the outcome of grading a submission. Every submission has one.
type Verdict string

const (
	Graded     Verdict = "graded"           // the tests ran, whether or not they passed
	Nothing    Verdict = "nothing to grade" // no folder or archive, or no Go code in it
	Unreadable Verdict = "unreadable"       // a damaged archive, or one with forbidden names
	TooBig     Verdict = "too big"          // more files or bytes than a submission may have
	Refused    Verdict = "refused"          // the code breaks a rule for submitted code
	NoBuild    Verdict = "does not build"   // the code doesn't compile, or isn't a server for this lab
	SlowBuild  Verdict = "slow build"       // the compiler ran out of time
	TooSlow    Verdict = "too slow"         // the grading took too long
	OutOfSpace Verdict = "out of memory"    // the grading needed too much memory
	Crashed    Verdict = "crashed"          // the grading process died more than once
	// Ungraded means that the grader or the machine failed, or that it is unclear which code in the submission to
	// grade. The next batch tries again, and the student loses no points.
	Ungraded Verdict = "not graded"
)

var chinese = map[Verdict]string{
	Graded: "已评分", Nothing: "没有可评分的内容", Unreadable: "无法读取", TooBig: "太大", Refused: "被拒绝",
	NoBuild: "无法编译", SlowBuild: "编译太慢", TooSlow: "运行太慢", OutOfSpace: "内存不足", Crashed: "崩溃", Ungraded: "未评分",
}

// Text returns the verdict as reports show it.
func (v Verdict) Text() i18n.Text { return i18n.Text{En: string(v), Zh: chinese[v]} }

// Final reports whether the verdict is kept when the batch runs again.
func (v Verdict) Final() bool { return v != Ungraded }

// Rejection is the reason why a submission can't be read.
type Rejection struct {
	Verdict Verdict
	Reason  i18n.Text
	Advice  i18n.Text

	unsupported bool
}

// Unsupported returns the rejection of an archive that may be intact, but has a format that grade can't unpack.
func Unsupported(reason, advice i18n.Text) *Rejection {
	return &Rejection{Verdict: Unreadable, Reason: reason, Advice: advice, unsupported: true}
}

// IsUnsupported reports whether r comes from Unsupported.
func IsUnsupported(r *Rejection) bool { return r.unsupported }

func (e *Rejection) Error() string { return e.Reason.En }

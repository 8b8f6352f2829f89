package batch

import (
	"context"

	"github.com/raftlab/raftlab/internal/class/confine"
	"github.com/raftlab/raftlab/internal/class/intake"
	"github.com/raftlab/raftlab/internal/class/similar"
	"github.com/raftlab/raftlab/internal/class/verdict"
)

// These aliases export types of the internal packages.
type (
	// Verdict is the outcome of grading a submission. Every submission has one.
	Verdict = verdict.Verdict
	// Rejection is the reason why a submission can't be read.
	Rejection = verdict.Rejection
	// Files is a submission in memory.
	Files = intake.Files
	// Limits are the resource limits for grading one submission.
	Limits = confine.Limits
	// ResourceUsage is the time and memory that one grading used.
	ResourceUsage = confine.ResourceUsage
	// Function describes a function in a student's code, for detecting plagiarism.
	Function = similar.Function
	// Similar is a group of students who are connected by matching code.
	Similar = similar.Similar
	// SimilarPair lists the similarities between the programs of two students.
	SimilarPair = similar.SimilarPair
)

// The verdicts. Only a submission with the verdict Graded has test results. Ungraded means that the grading failed, so
// the student has no grade yet. All other verdicts reject the submission.
const (
	Graded     Verdict = verdict.Graded
	Nothing    Verdict = verdict.Nothing
	Unreadable Verdict = verdict.Unreadable
	TooBig     Verdict = verdict.TooBig
	Refused    Verdict = verdict.Refused
	NoBuild    Verdict = verdict.NoBuild
	SlowBuild  Verdict = verdict.SlowBuild
	TooSlow    Verdict = verdict.TooSlow
	OutOfSpace Verdict = verdict.OutOfSpace
	Crashed    Verdict = verdict.Crashed
	Ungraded   Verdict = verdict.Ungraded
)

// The size limits for a submission. A submission that exceeds one of them is not graded.
const (
	MaxEntries  = intake.MaxEntries  // files and folders
	MaxUnpacked = intake.MaxUnpacked // bytes in an archive after unpacking
	MaxArchive  = intake.MaxArchive  // bytes in an archive before unpacking
)

// ReadSubmission reads a submission from a folder, a zip, a tar or a tar.gz. An error of type *Rejection means that
// the submission is at fault. Any other error is a failure of the machine.
func ReadSubmission(name string) (*Files, error) { return intake.ReadSubmission(name) }

// ExtractSubmission reads an archive as [ReadSubmission] does, and writes its code, including vendored modules, to the
// folder dir. Other files are left empty, unless their base names are in `keep`. It never replaces a file.
func ExtractSubmission(archive, dir string, keep ...string) error {
	return intake.Extract(archive, dir, keep...)
}

// ReadCommit reads a commit of an untrusted Git repository. sub is the folder to read, or "" for the whole commit.
func ReadCommit(ctx context.Context, repo, commit, sub string) (*Files, error) {
	return intake.ReadCommit(ctx, repo, commit, sub)
}

// Unpack reads an archive of the kind "zip", "tar" or "tar.gz". Its errors are of type *Rejection.
func Unpack(kind string, b []byte) (*Files, error) { return intake.Unpack(kind, b) }

// Unlimited reports which resources the kernel can't limit on this system.
func Unlimited() (memory, cpu bool) { return confine.Unlimited() }

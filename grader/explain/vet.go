package explain

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"sync"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/explain/internal/diagnosis"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/grader/vet"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sandbox/gorelease"
)

// This file runs the static checks of package vet, and adds a finding that matches a failure to the failure's
// evidence.

// checksByProperty maps a violated property to the vet checks that may explain it. It is used for failures whose cause
// is unknown.
var checksByProperty = map[string][]string{
	"No Deadlock":    {"missingunlock", "lockacross"},
	"Leader Elected": {"loopclosure"},
}

// Findings is a function that runs vet on demand. If vet fails, the function returns no findings.
type Findings func() []vet.Finding

// FindingsIn returns the Findings function for a submission. The function runs vet at most once.
func FindingsIn(ctx context.Context, lab *grader.Lab, src submission.Source, o build.Options) Findings {
	return sync.OnceValue(func() []vet.Finding {
		src.Lab = lab.Submission()
		_, found, _ := Vet(ctx, &src, o)
		return found
	})
}

// FindingsWithGo is like FindingsIn, but takes the results of build.FindGo. It starts no process, so the findings don't
// depend on the health of the machine.
func FindingsWithGo(lab *grader.Lab, src submission.Source, root, version string) Findings {
	return sync.OnceValue(func() []vet.Finding {
		src.Lab = lab.Submission()
		_, found, _ := vetWithGo(&src, root, version)
		return found
	})
}

// matchingFinding returns a note with the first finding of vet that may explain the failure f, or an empty note.
// If the failure has a known cause, the finding must be near one of the cause's source lines.
func matchingFinding(f *grader.Failure, findings Findings) (note diagnosis.Note) {
	checks := checksByProperty[f.Property]
	if f.Cause != nil {
		checks = diagnosis.VetChecks(f.Cause)
	}
	if findings == nil || checks == nil || f.Unfinished {
		return note
	}

	// Vet analyzes untrusted code, and may panic on it. Recover, so that the student still gets a verdict. In our own
	// tests, let the panic through, so that the bug gets noticed.
	defer func() {
		if testing.Testing() {
			return
		}
		if err := recover(); err != nil {
			note = diagnosis.Note{IsFirst: true, Text: i18n.Sprintf("grade vet could not finish, because of a bug in grade (%v).",
				"由于 grade 自身的缺陷，grade vet 未能完成（%v）。", err)}
		}
	}()

	for _, found := range findings() {
		if slices.Contains(checks, found.Check) && (f.Cause == nil || isNearCause(f.Cause, found)) {
			return diagnosis.Note{IsFirst: true, HasLine: true, Text: i18n.Sprintf("grade vet, %s:%d: %v", "grade vet 发现，%s:%d：%v",
				found.File, found.Line, found.Message)}
		}
	}
	return note
}

func isNearCause(c *grader.Cause, found vet.Finding) bool {
	const lines = 15
	for _, l := range c.Lines {
		if l.File == found.File && max(l.Line-found.Line, found.Line-l.Line) <= lines {
			return true
		}
	}
	return false
}

// Vet runs vet on a submission, and returns the prepared source tree and the findings. It also sets src.GoVersion to
// the release that a build with the options o uses.
func Vet(ctx context.Context, src *submission.Source, o build.Options) (*submission.Tree, []vet.Finding, error) {
	root, version, err := build.FindGo(ctx, o)
	if err != nil {
		return nil, nil, err
	}

	tree, found, err := vetWithGo(src, root, version)
	var e *submission.Error
	isNewer := submission.GoMinor(version) > submission.GoMinor(runtime.Version())
	if !isNewer || !errors.As(err, &e) || e.Kind != submission.Compile {
		return tree, found, err
	}

	// Our type checker is older than the installed Go, so only the compiler can tell whether the code is wrong.
	if _, err := build.Build(ctx, *src, o); err != nil {
		return nil, nil, err
	}
	p := e.Problems[0]
	p.Reason, p.Advice = gorelease.Outdated(version)
	return nil, nil, &submission.Error{Kind: submission.Unsupported, Unrecognized: true, Problems: []submission.Problem{p}}
}

func vetWithGo(src *submission.Source, root, version string) (*submission.Tree, []vet.Finding, error) {
	src.GoVersion = version
	tree, err := submission.Prepare(*src)
	if err != nil {
		return nil, nil, err
	}

	found, err := vet.Check(tree, vet.NewLibrary(os.DirFS(filepath.Join(root, "src"))), version)
	return tree, found, err
}

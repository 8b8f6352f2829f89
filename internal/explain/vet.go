package explain

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/grader/vet"
)

// checksByProperty has the checks of vet that can explain a failure without a cause, by its property.
var checksByProperty = map[string][]string{
	"No Deadlock":    {"missingunlock", "lockacross"},
	"Leader Elected": {"loopclosure"},
}

// Findings runs vet. Its errors only mean that there is no finding.
type Findings func() []vet.Finding

// FindingsIn returns the Findings of a submission. They run vet at most once.
func FindingsIn(ctx context.Context, lab *grader.Lab, src submission.Source) Findings {
	return sync.OnceValue(func() []vet.Finding {
		src.Lab = lab.Submission()
		_, found, _ := Vet(ctx, &src)
		return found
	})
}

// addMatchingFinding puts the first finding that matches a failure in front of its evidence. If the failure has lines,
// the finding must be close to one of them.
func addMatchingFinding(f *grader.Failure, findings Findings) {
	checks := checksByProperty[f.Property]
	if f.Cause != nil {
		checks = f.Cause.VetChecks()
	}
	if findings == nil || checks == nil || f.Unfinished {
		return
	}
	defer func() {
		if testing.Testing() {
			return // no test may pass because vet has failed
		}
		if err := recover(); err != nil { // a mistake in reading untrusted code must not cost the verdict
			note := i18n.Sprintf("grade vet could not finish, because of a bug in grade (%v).",
				"由于 grade 自身的缺陷，grade vet 未能完成（%v）。", err)
			f.Evidence = slices.Insert(slices.Clip(f.Evidence), 0, note)
		}
	}()
	for _, found := range findings() {
		if slices.Contains(checks, found.Check) && (f.Cause == nil || isNearCause(f.Cause, found)) {
			evidence := i18n.Sprintf("grade vet, %s:%d: %v", "grade vet 发现，%s:%d：%v", found.File, found.Line, found.Message)
			f.Evidence = slices.Insert(slices.Clip(f.Evidence), 0, evidence)
			f.EvidenceWithLines = append(slices.Clip(f.EvidenceWithLines), evidence)
			return
		}
	}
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

// Vet runs vet on a submission. It sets the submission's GoVersion.
func Vet(ctx context.Context, src *submission.Source) (*submission.Tree, []vet.Finding, error) {
	root, version, err := build.FindGo(ctx, build.Options{})
	if err != nil {
		return nil, nil, err
	}
	src.GoVersion = version
	tree, err := submission.Prepare(*src)
	if err != nil {
		return nil, nil, err
	}
	found, err := vet.Check(tree, vet.NewLibrary(os.DirFS(filepath.Join(root, "src"))), version)
	return tree, found, err
}

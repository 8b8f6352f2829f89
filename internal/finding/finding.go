// Package finding adds a finding of vet to the failure or the data race that it explains, or to a passing result.
// No verdict depends on it.
package finding

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/grader/vet"
)

// prefix begins the English text of a finding in Failure.Evidence.
const prefix = "grade vet, "

// checksFor has the checks of vet that can explain a failure without a cause, by its property.
var checksFor = map[string][]string{
	"No Deadlock":    {"missingunlock", "lockacross"},
	"Leader Elected": {"loopclosure"},
}

// Add adds the first finding that matches the failure to fix first. If the failure has lines, the finding must be
// close to one of them. Errors of vet only mean that there is no finding.
func Add(ctx context.Context, lab *grader.Lab, src submission.Source, res *grader.Result) {
	t := report.FixFirst(res)
	if t == nil || lab.Lab.Hints == 0 {
		return
	}
	f := t.Failure
	checks := checksFor[f.Property]
	if f.Cause != nil {
		checks = f.Cause.VetChecks()
	}
	if checks == nil || f.Unfinished {
		return
	}
	defer func() {
		if testing.Testing() {
			return // no test may pass because vet has failed
		}
		if err := recover(); err != nil { // a mistake in reading untrusted code must not cost the verdict
			f.Evidence = append(f.Evidence, i18n.Sprintf("grade vet could not finish, because of a bug in grade (%v).",
				"由于 grade 自身的缺陷，grade vet 未能完成（%v）。", err))
		}
	}()
	src.Lab = lab.Submission()
	_, findings, _ := Vet(ctx, &src)
	for _, found := range findings {
		if slices.Contains(checks, found.Check) && (f.Cause == nil || closeTo(f.Cause, found)) {
			f.Evidence = slices.Insert(f.Evidence, 0,
				i18n.Sprintf(prefix+"%s:%d: %v", "grade vet 发现，%s:%d：%v", found.File, found.Line, found.Message))
			return
		}
	}
}

// Without returns the result without a finding, for a course that withholds lines.
func Without(t *grader.TestResult) *grader.TestResult {
	if f := t.Failure; f == nil || len(f.Evidence) == 0 || !strings.HasPrefix(f.Evidence[0].En, prefix) {
		return t
	}
	out, f := *t, *t.Failure
	out.Failure, f.Evidence = &f, f.Evidence[1:]
	return &out
}

func closeTo(c *grader.Cause, found vet.Finding) bool {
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

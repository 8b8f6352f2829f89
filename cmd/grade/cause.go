package main

import (
	"context"
	"os"
	"path/filepath"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/grader/vet"
)

// findCauses adds the first wrong steps to a result's failures. The one to fix first also gets a finding of vet,
// if one matches.
func (g *grading) findCauses(ctx context.Context, p *grader.Program, res *grader.Result, run *report.LiveProgress) error {
	if res.Status != grader.Failed || g.reference {
		return nil
	}
	run.FindingCauses(res)
	if err := grader.FindCauses(ctx, p, res); err != nil {
		return err
	}
	if t := report.FixFirst(res); t != nil && !g.withoutLines && g.lab.Lab.Hints != 0 {
		g.addFinding(ctx, t.Failure)
	}
	return nil
}

// checksFor has the checks of vet that can explain a failure, by the rule of its cause or else by its property.
var checksFor = map[string][]string{
	"lock-kept":      {"missingunlock"},
	"deadlock":       {"missingunlock", "lockacross"},
	"no-return":      {"missingunlock", "lockacross"},
	"old-vote":       {"staleterm"},
	"old-reply":      {"staleterm"},
	"not-elected":    {"replyreuse"},
	"match-too-high": {"replyreuse"},
	"wrong-request":  {"sharedlog"},

	"No Deadlock":    {"missingunlock", "lockacross"},
	"Leader Elected": {"loopclosure"},
}

// addFinding adds the first finding of vet that matches a failure. If the failure has lines, the finding must be
// close to one of them. Errors of vet only mean that there is no finding.
func (g *grading) addFinding(ctx context.Context, f *grader.Failure) {
	checks := checksFor[f.Property]
	if f.Cause != nil {
		checks = checksFor[f.Cause.Rule]
	}
	if checks == nil || f.Unfinished {
		return
	}
	src := g.source
	src.Lab = g.lab.Submission()
	_, findings, _ := vetSource(ctx, &src)
	for _, found := range findings {
		if slices.Contains(checks, found.Check) && (f.Cause == nil || closeTo(f.Cause, found)) {
			f.Evidence = slices.Insert(f.Evidence, 0, i18n.Sprintf("grade vet, %s:%d: %v", "grade vet 发现，%s:%d：%v", found.File, found.Line, found.Message))
			return
		}
	}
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

// vetSource runs vet on a submission. It sets the submission's GoVersion.
func vetSource(ctx context.Context, src *submission.Source) (*submission.Tree, []vet.Finding, error) {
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

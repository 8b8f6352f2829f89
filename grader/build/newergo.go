package build

// This file handles an installed Go that is newer than the Go that built the grader. The grader's parser then rejects
// some valid code, such as the generic methods of Go 1.27, so the installed Go has to confirm each syntax error.

import (
	"context"
	"errors"
	"fmt"
	"go/parser"
	"go/scanner"
	"go/token"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"

	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/sandbox/gorelease"
)

// prepare calls submission.Prepare for the release of tc. A syntax error that this release doesn't confirm becomes an
// error of the kind Unsupported.
func (tc *toolchain) prepare(ctx context.Context, src submission.Source) (*submission.Tree, error) {
	src.GoVersion = tc.version
	t, err := submission.Prepare(src)
	var e *submission.Error
	if !errors.As(err, &e) || e.Kind != submission.Compile || !isNewerThanGrader(tc.version) {
		return t, err
	}

	var goMod []byte
	if e.Edition != nil && e.Edition.GoMod != "" {
		goMod = readSubmitted(src, e.Edition.GoMod)
	}
	for _, p := range e.Problems {
		if path.Ext(p.File) != ".go" || p.Line == 0 {
			continue
		}
		code := readSubmitted(src, p.File)
		mayBeNewer := goMod == nil || asksForNewerGo(goMod) || asksForNewerGo(code)
		if code == nil || !mayBeNewer || !tc.hasNewerSyntax(ctx, code) {
			continue
		}
		if ctx.Err() != nil {
			return nil, stoppedError(ctx)
		}

		p.Reason, p.Advice = gorelease.Outdated(tc.version)
		return nil, &submission.Error{
			Kind: submission.Unsupported, Unrecognized: true, Problems: []submission.Problem{p}, Edition: e.Edition,
		}
	}
	return nil, err
}

func isNewerThanGrader(release string) bool {
	return submission.GoMinor(release) > submission.GoMinor(runtime.Version())
}

// languageLine matches the line that sets the language version of a module or of a Go file.
var languageLine = regexp.MustCompile(`(?m)^\s*(?:go\s+|//go:build .*\bgo)(1\.\d+)`)

// asksForNewerGo reports whether a go.mod or a Go file enables language features that the grader doesn't know.
func asksForNewerGo(text []byte) bool {
	m := languageLine.FindSubmatch(text)
	return m != nil && isNewerThanGrader("go"+string(m[1]))
}

// readSubmitted returns the contents of a file that submission.Prepare has already accepted and read, or nil. The name
// is relative to the student's folder.
func readSubmitted(src submission.Source, name string) (data []byte) {
	if src.Files != nil {
		data, _ = fs.ReadFile(src.Files, path.Join(src.Dir, name))
	} else {
		data, _ = os.ReadFile(filepath.Join(src.Dir, filepath.FromSlash(name)))
	}
	return data
}

// hasNewerSyntax reports whether the grader's parser finds an error in a line in which the installed gofmt finds none.
// If gofmt can't run, the error is unconfirmed too.
func (tc *toolchain) hasNewerSyntax(ctx context.Context, code []byte) bool {
	const name = "code.go"
	_, err := parser.ParseFile(token.NewFileSet(), name, code, parser.SkipObjectResolution)
	var found scanner.ErrorList
	if !errors.As(err, &found) {
		return false
	}

	// gofmt needs a file, because it accepts incomplete code on its standard input.
	tmp, err := os.MkdirTemp("", "raftlab-")
	if err != nil {
		return true
	}
	defer os.RemoveAll(tmp)
	if err := writeFile(filepath.Join(tmp, name), code); err != nil {
		return true
	}

	ctx, cancel := context.WithTimeout(ctx, tc.limits.Time)
	defer cancel()
	gofmt := *tc
	gofmt.cmd = filepath.Join(filepath.Dir(tc.cmd), exe("gofmt"))
	output, _, _ := gofmt.run(ctx, tmp, tmp, "-l", name)
	return !strings.Contains(output, fmt.Sprintf("%s:%d:", name, found[0].Pos.Line))
}

package compare

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

// nativeTimeout limits the running time of one program. It is generous, because it only needs to catch hangs.
const nativeTimeout = 5 * time.Minute

// RunNative compiles the programs for this machine, and runs each in its own process.
func RunNative(ctx context.Context, programs []Program) ([]Outcome, error) {
	dir, err := os.MkdirTemp("", "raftlab-compare-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	if err := os.CopyFS(dir, pack(programs, "main.go", commandSource)); err != nil {
		return nil, err
	}

	command := filepath.Join(dir, "programs.exe")
	build := exec.CommandContext(ctx, "go", "build", "-trimpath", "-buildvcs=false", "-ldflags=-w", "-o", command)
	build.Dir = dir
	build.Env = append(os.Environ(), "GOWORK=off", "GOFLAGS=")
	if out, err := build.CombinedOutput(); err != nil {
		return nil, fmt.Errorf("building natively: %w\n%s", err, out)
	}

	outcomes := make([]Outcome, len(programs))
	for i := range programs {
		outcomes[i] = runProcess(ctx, command, i)
	}
	return outcomes, ctx.Err()
}

// runProcess runs the program with the given index in a new process. command is the path of the native executable that
// contains all programs.
func runProcess(ctx context.Context, command string, program int) Outcome {
	ctx, cancel := context.WithTimeout(ctx, nativeTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, command)
	cmd.Dir = filepath.Dir(command)
	cmd.Env = []string{"PROGRAM=" + strconv.Itoa(program)}
	out, err := cmd.CombinedOutput()

	o := Outcome{Output: programOutput(string(out))}
	switch {
	case err != nil:
		o.Fault = err.Error()
		o.Detail = string(out)
	case !strings.Contains(string(out), endLine):
		o.Fault = exitedEarly
	}
	return o
}

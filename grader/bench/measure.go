package main

// This file runs and times commands, and prints the table.

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/sandbox/goenv"
	"github.com/raftlab/raftlab/internal/sandbox/meter"
)

// An input is a user's folder, together with the commands that are timed in it.
type input struct {
	name string
	// create fills the folder of the first build. The other builds get copies, so all of them start from the same files.
	create func(*workspace) error
	// commands run in this order in each round.
	commands []command
	// opening is a slow command that runs only once, before the first round. It may be nil.
	opening *command
}

// A command is one row of the table.
type command struct {
	name string
	// edit changes the folder before the command, and isn't timed. It may be nil.
	edit     func(w *workspace, round int) error
	args     string // separated by spaces
	exitCode int
}

// A workspace is the folder in which one build of grade runs.
type workspace struct {
	program string
	dir     string
	cache   string // takes the place of the user's cache, so that no build finds the results of another
}

// run runs grade, and returns an error unless it ends with the given exit code.
func (w *workspace) run(args string, exitCode int) (meter.Usage, error) {
	var output bytes.Buffer
	cmd := exec.CommandContext(context.Background(), w.program, strings.Fields(args)...)
	cmd.Dir, cmd.Stdout, cmd.Stderr = w.dir, &output, &output
	cmd.Env = append(os.Environ(), "XDG_CACHE_HOME="+w.cache, "GOCACHE="+goenv.BuildCache(), "GOGC=", "GOMEMLIMIT=")

	usage, err := meter.Run(cmd)
	if cmd.ProcessState == nil {
		return usage, err
	}
	if code := cmd.ProcessState.ExitCode(); code != exitCode {
		return usage, fmt.Errorf("%s %s: exit code %d, want %d:\n%s", w.program, args, code, exitCode, &output)
	}
	return usage, nil
}

// write writes a file, whose name is relative to the workspace.
func (w *workspace) write(name string, data []byte) error {
	name = filepath.Join(w.dir, filepath.FromSlash(name))
	if err := os.MkdirAll(filepath.Dir(name), 0o777); err != nil {
		return err
	}
	return os.WriteFile(name, data, 0o666)
}

// time creates the input below dir, and returns a row for each of its commands.
func (in input) time(dir string, programs []string, rounds int) ([]row, error) {
	workspaces, err := in.createWorkspaces(dir, programs)
	if err != nil {
		return nil, err
	}

	newRow := func(c command) row {
		return row{name: in.name + ": " + c.name, samples: make([][]meter.Usage, len(programs))}
	}
	var opening, rows []row
	if c := in.opening; c != nil {
		opening = []row{newRow(*c)}
		if err := opening[0].addSamples(*c, workspaces, 0); err != nil {
			return nil, err
		}
	}

	for _, c := range in.commands {
		rows = append(rows, newRow(c))
	}
	for round := range rounds {
		for i, c := range in.commands {
			if err := rows[i].addSamples(c, workspaces, round); err != nil {
				return nil, err
			}
		}
	}
	return append(opening, rows...), nil
}

func (in input) createWorkspaces(dir string, programs []string) (all []*workspace, err error) {
	dir, err = filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	for i, program := range programs {
		w := &workspace{dir: filepath.Join(dir, fmt.Sprint(i)), cache: filepath.Join(dir, fmt.Sprint("cache", i))}
		w.program, err = filepath.Abs(program)
		if err != nil {
			return nil, err
		}

		if i > 0 {
			err = os.CopyFS(w.dir, os.DirFS(all[0].dir))
		} else if err = os.MkdirAll(w.dir, 0o777); err == nil {
			err = in.create(w)
		}
		if err != nil {
			return nil, err
		}
		all = append(all, w)
	}
	return all, nil
}

// A row has the measurements of one command.
type row struct {
	name    string
	samples [][]meter.Usage // by build, and then by round
}

// addSamples times a command once with each build.
func (r row) addSamples(c command, workspaces []*workspace, round int) error {
	for i, w := range workspaces {
		if c.edit != nil {
			if err := c.edit(w, round); err != nil {
				return err
			}
		}
		usage, err := w.run(c.args, c.exitCode)
		if err != nil {
			return err
		}
		r.samples[i] = append(r.samples[i], usage)
	}
	return nil
}

const nameWidth = 52

func printHeader(programs []string) {
	fmt.Printf("%-*s", nameWidth, "median CPU time, and largest process")
	for _, program := range programs {
		fmt.Printf(" %18s", filepath.Base(program))
	}
	if len(programs) > 1 {
		fmt.Printf(" %10s", "first/last")
	}
	fmt.Println()
}

func (r row) print() {
	fmt.Printf("%-*s", nameWidth, r.name)
	var medians []float64
	for _, samples := range r.samples {
		var seconds []float64
		var memory int64
		for _, s := range samples {
			seconds = append(seconds, s.CPU.Seconds())
			memory = max(memory, s.Memory)
		}
		medians = append(medians, median(seconds))
		fmt.Printf(" %7.2f s %5d MB", median(seconds), memory/1e6)
	}
	if len(medians) > 1 {
		fmt.Printf(" %10.1f", medians[0]/medians[len(medians)-1])
	}
	fmt.Println()
}

func median(values []float64) float64 {
	sorted := slices.Sorted(slices.Values(values))
	return (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2]) / 2
}

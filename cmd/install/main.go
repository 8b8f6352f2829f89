// Command install builds the grade command and installs it in GOBIN, which is ~/go/bin by default. It needs only Go.
// Run it in a clone of raftlab, or name a version:
//
//	go run ./cmd/install
//	go run github.com/raftlab/raftlab/cmd/install@latest
//
// A plain "go install" gives a command with the same results. But it can't apply our patches to wazero, the WebAssembly
// runtime, so that command compiles all machine code again after each of a student's edits.
package main

import (
	"errors"
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
)

const (
	module     = "github.com/raftlab/raftlab"
	grade      = module + "/cmd/grade"
	fastwazero = module + "/internal/sandbox/host/fastwazero"
)

func main() {
	log.SetFlags(0)
	log.SetPrefix("install: ")
	if len(os.Args) > 1 {
		log.Fatal("usage: go run ./cmd/install")
	}

	if err := dropModuleFlags(); err != nil {
		log.Fatal(err)
	}

	var err error
	// Only a module that Go has downloaded has a checksum.
	if info, ok := debug.ReadBuildInfo(); ok && info.Main.Sum != "" {
		err = installVersion(info.Main.Version)
	} else {
		err = install(".")
	}
	// A go command that has failed has printed the reason, and its command line would only distract from that.
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && exit.Exited() {
		os.Exit(1)
	}
	if err != nil {
		log.Fatal(err)
	}
}

// dropModuleFlags removes -mod and -modfile from GOFLAGS for all later go commands. Users set them for their own
// modules, and Go refuses them in the workspace that has the patched wazero.
func dropModuleFlags() error {
	flags, err := runGo(".", "off", "env", "GOFLAGS")
	if err != nil {
		return err
	}
	kept := slices.DeleteFunc(strings.Fields(flags), func(flag string) bool {
		name, _, _ := strings.Cut(strings.TrimLeft(flag, "-"), "=")
		return name == "mod" || name == "modfile"
	})
	// An empty variable wouldn't override "go env -w", so add a flag that the build uses anyway.
	return os.Setenv("GOFLAGS", strings.Join(append(kept, "-trimpath"), " "))
}

// installVersion installs a published version. Go's module cache is read-only, so the build takes place in a temporary
// module that requires that version.
func installVersion(version string) error {
	dir, err := os.MkdirTemp("", "raftlab-install-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)

	if err := os.WriteFile(filepath.Join(dir, "go.mod"), []byte("module install\n"), 0o666); err != nil {
		return err
	}
	if _, err := runGo(dir, "off", "get", grade+"@"+version); err != nil {
		return err
	}
	return install(dir)
}

// install builds grade in the module that contains dir, and prints the path of the installed command.
func install(dir string) error {
	root, err := runGo(dir, "off", "list", "-m", "-f", "{{.Dir}}")
	if err != nil {
		return err
	}

	// The Makefile uses the same folder and -trimpath too, so this build reuses the packages from "make grade".
	patched := filepath.Join(root, "bin", "wazero")
	if _, err := runGo(root, "off", "run", "-trimpath", fastwazero, patched); err != nil {
		return err
	}
	if _, err := runGo(root, filepath.Join(patched, "go.work"), "install", "-trimpath", grade); err != nil {
		return err
	}

	installed, err := runGo(root, "off", "list", "-f", "{{.Target}}", grade)
	if err != nil {
		return err
	}
	fmt.Println(installed)

	// A CI job chooses the folder on purpose, and has no later terminal.
	if advice := pathAdvice(installed, runtime.GOOS, os.Getenv("SHELL")); advice != "" && os.Getenv("CI") == "" {
		log.Print(advice)
	}
	return nil
}

// runGo runs the go command in dir, and returns its standard output. workspace is the value of GOWORK.
func runGo(dir, workspace string, args ...string) (string, error) {
	c := exec.Command("go", args...)
	c.Dir = dir
	c.Env = append(c.Environ(), "GOWORK="+workspace)
	c.Stderr = os.Stderr
	out, err := c.Output()
	if err != nil {
		return "", fmt.Errorf("%s: %w", c, err)
	}
	return strings.TrimSpace(string(out)), nil
}

// The command changed runs the tests that a change can affect. It is the program behind "make test-changed".
//
// It asks git which files differ from a base revision, looks each of them up in the tables in table.go and
// acceptance.go, prints the commands, and runs them. It keeps no state, so it chooses the same commands on every
// machine.
//
// Usage, in the repository's root:
//
//	go run ./internal/changed [-base REVISION] [-n]
package main

import (
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"os/exec"
	"strings"
)

func main() {
	base := flag.String("base", "main", "compare with the last commit that this `revision` and HEAD have in common")
	dry := flag.Bool("n", false, "print the commands, but don't run them")
	flag.Parse()
	log.SetFlags(0)

	c, err := readChange(".", *base)
	if err != nil {
		log.Fatal(err)
	}
	if len(c.files) == 0 {
		fmt.Printf("# No file differs from %s. BASE=REVISION compares with another revision.\n", *base)
		return
	}
	c.packages, err = testedPackages()
	if err != nil {
		log.Fatal(err)
	}
	p, err := makePlan(c)
	if err != nil {
		log.Fatal(err)
	}

	fmt.Printf("# Files that differ from %s: %d\n", *base, len(c.files))
	for _, file := range p.unmatchedFiles {
		fmt.Printf("# %s can affect any test.\n", file)
	}
	commands := p.commands()
	fmt.Println(strings.Join(commands, "\n"))

	if *dry {
		return
	}

	failed := runAll(commands)
	fmt.Println()
	if len(failed) > 0 {
		log.Fatalf("These commands failed:\n%s", strings.Join(failed, "\n"))
	}
	fmt.Println("All commands passed.")
}

// runAll runs shell commands in their order, and continues after a failure. It returns the commands that failed.
func runAll(commands []string) (failed []string) {
	for _, line := range commands {
		fmt.Println("\n==", line)
		cmd := exec.Command("sh", "-c", line)
		cmd.Stdout = os.Stdout
		cmd.Stderr = os.Stderr
		if err := cmd.Run(); err != nil {
			failed = append(failed, line)
		}
	}
	return failed
}

// commandOutput runs a program in dir, and returns its standard output.
func commandOutput(dir, program string, args ...string) (string, error) {
	cmd := exec.Command(program, args...)
	cmd.Dir = dir
	out, err := cmd.Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		err = fmt.Errorf("%s: %w\n%s", strings.Join(cmd.Args, " "), err, strings.TrimSpace(string(exit.Stderr)))
	}
	return string(out), err
}

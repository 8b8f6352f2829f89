// Bench times the commands of grade as their users run them, each on a small and on a large input. "make bench" runs it
// in the repository's root:
//
//	go run ./grader/bench [-run REGEXP] [-rounds N] [-students N] GRADE...
//
// Each GRADE is a build of the command, the oldest first. The builds take turns, so that other load on the machine
// affects all of them equally. The table has the median CPU time, including child processes, and the largest process.
package main

import (
	"flag"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"regexp"
	"slices"
)

func main() {
	run := flag.String("run", "", "time only the inputs whose names match `REGEXP`, such as course/300")
	rounds := flag.Int("rounds", 3, "time each command `N` times")
	students := flag.Int("students", 300, "the size of a large class")
	keep := flag.String("keep", "", "work in the new folder `DIR` and keep it, for example to profile a command")
	flag.Parse()
	log.SetFlags(0)

	selected, err := regexp.Compile(*run)
	if err != nil || flag.NArg() == 0 || *rounds < 1 {
		flag.Usage()
		os.Exit(2)
	}
	inputs := slices.Concat(studentInputs(), classInputs(30), classInputs(*students))
	inputs = slices.DeleteFunc(inputs, func(in input) bool { return !selected.MatchString(in.name) })

	if err := timeAll(inputs, flag.Args(), *rounds, *keep); err != nil {
		log.Fatal(err)
	}
}

// timeAll prints the table. It works in a temporary folder, unless `keep` names another one.
func timeAll(inputs []input, programs []string, rounds int, keep string) (err error) {
	dir := keep
	if keep == "" {
		dir, err = os.MkdirTemp("", "bench")
		if err != nil {
			return err
		}
		defer os.RemoveAll(dir)
	}

	printHeader(programs)
	for _, in := range inputs {
		inputDir := filepath.Join(dir, filepath.FromSlash(in.name))
		rows, err := in.time(inputDir, programs, rounds)
		if err != nil {
			return fmt.Errorf("%s: %w", in.name, err)
		}
		for _, row := range rows {
			row.print()
		}
		if keep == "" {
			os.RemoveAll(inputDir) // a large course takes gigabytes
		}
	}
	return nil
}

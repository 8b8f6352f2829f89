// Command layout writes the ruler's server into a folder that looks like a
// checkout of the MIT labs of 2025:
//
//	go run ./grader/testdata/ruler/layout correct DIR
//	go run ./grader/testdata/ruler/layout vote-forgotten DIR
//
// Run it in the root of the repository. Without arguments, it lists the
// mistakes and the half of each.
package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/raftlab/raftlab/internal/dev/corpus"
)

const ruler = "grader/testdata/ruler/"

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "layout:", err)
		os.Exit(1)
	}
}

func run(args []string) error {
	if len(args) != 0 && len(args) != 2 {
		return errors.New("usage: layout [correct|MISTAKE DIR]")
	}
	files := os.DirFS(ruler + "server")
	if len(args) == 2 && args[0] == "correct" {
		return os.CopyFS(args[1], files)
	}
	for _, half := range []string{"a", "b"} {
		mistakes, err := corpus.Load(os.DirFS(ruler + half))
		if err != nil {
			return err
		}
		for _, m := range mistakes {
			if len(args) == 0 {
				fmt.Println(half, m.Name)
			} else if m.Name == args[0] {
				return write(m, files, args[1])
			}
		}
	}
	if len(args) == 2 {
		return fmt.Errorf("there is no mistake %q", args[0])
	}
	return nil
}

func write(m corpus.Bug, server fs.FS, dir string) error {
	files, err := m.Apply(server)
	if err != nil {
		return err
	}
	return os.CopyFS(dir, files)
}

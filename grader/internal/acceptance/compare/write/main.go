// Command write generates three test programs and writes them to DIR as a student's submission. It runs them with
// native Go, and prints their outputs as a JSON array. The website's tests build the submission with the in-browser Go
// toolchain, and compare the outputs.
//
//	write DIR
package main

import (
	"context"
	"encoding/json"
	"log"
	"os"

	"github.com/raftlab/raftlab/grader/internal/acceptance/compare"
)

func main() {
	if len(os.Args) != 2 {
		log.Fatal("usage: write DIR")
	}

	programs := []compare.Program{compare.Conditions("int", "0"), compare.Random(1, 100), compare.Random(2, 100)}
	if err := os.CopyFS(os.Args[1], compare.Submission(programs)); err != nil {
		log.Fatal(err)
	}

	outcomes, err := compare.RunNative(context.Background(), programs)
	if err != nil {
		log.Fatal(err)
	}

	var outputs []string
	for i, o := range outcomes {
		if o.Fault != "" {
			log.Fatalf("%s: %s\n%s", programs[i].Name, o.Fault, o.Detail)
		}
		outputs = append(outputs, o.Output)
	}
	if err := json.NewEncoder(os.Stdout).Encode(outputs); err != nil {
		log.Fatal(err)
	}
}

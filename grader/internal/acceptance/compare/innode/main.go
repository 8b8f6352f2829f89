// Command innode calls compare.Run inside Node.js, so that tests can check the WebAssembly engine that the website
// uses. Build it with GOOS=js, and start it with internal/sandbox/host/node_js.mjs.
//
//	innode PROGRAMS MODULE OUTCOMES
//
// PROGRAMS is the number of programs to run from the WebAssembly file MODULE. Their outcomes are written to the file
// OUTCOMES.
package main

import (
	"context"
	"encoding/gob"
	"log"
	"os"
	"strconv"

	"github.com/raftlab/raftlab/grader/internal/acceptance/compare"
	"github.com/raftlab/raftlab/internal/sandbox/host"
)

func main() {
	if len(os.Args) != 4 {
		log.Fatal("usage: innode PROGRAMS MODULE OUTCOMES")
	}
	n, err := strconv.Atoi(os.Args[1])
	if err != nil {
		log.Fatal(err)
	}
	wasm, err := os.ReadFile(os.Args[2])
	if err != nil {
		log.Fatal(err)
	}

	outcomes, err := compare.Run(context.Background(), wasm, n, host.Options{})
	if err != nil {
		log.Fatal(err)
	}

	file, err := os.Create(os.Args[3])
	if err != nil {
		log.Fatal(err)
	}
	defer file.Close()
	// Use gob, because JSON would alter output that isn't valid UTF-8.
	if err := gob.NewEncoder(file).Encode(outcomes); err != nil {
		log.Fatal(err)
	}
}

// Command innode runs the first programs in a module, and writes their outcomes to a file. With GOOS=js
// and grader/internal/sandbox/host/node_js.mjs, it uses the browser's engine.
//
//	innode PROGRAMS MODULE OUTCOMES
package main

import (
	"context"
	"encoding/gob"
	"log"
	"os"
	"strconv"

	"github.com/raftlab/raftlab/grader/internal/acceptance/compare"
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
	outcomes, err := compare.Run(context.Background(), wasm, n, "")
	if err != nil {
		log.Fatal(err)
	}
	file, err := os.Create(os.Args[3])
	if err != nil {
		log.Fatal(err)
	}
	defer file.Close()
	// Output may be invalid UTF-8, which JSON would change.
	if err := gob.NewEncoder(file).Encode(outcomes); err != nil {
		log.Fatal(err)
	}
}

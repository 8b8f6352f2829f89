// Command replay runs scripts of package session natively, so that the website's tests can compare the results with the
// browser's.
//
// It reads one or more scripts from standard input, and prints the hash of each run. With -o FILE, it also writes the
// trace of the last run. With -states, it prints only the servers' final states, as JSON.
package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/raftlab/raftlab/wasm/internal/session"
)

func main() {
	out := flag.String("o", "", "write the trace to `FILE`")
	states := flag.Bool("states", false, "print the servers' states")
	flag.Parse()

	text, err := io.ReadAll(os.Stdin)
	// Each script starts with this prefix, so the input needs no other separator.
	const head = "raftlab-cluster "
	for script := range strings.SplitSeq(string(text), "\n"+head) {
		if err == nil {
			err = run(head+strings.TrimPrefix(script, head), *out, *states)
		}
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "replay:", err)
		os.Exit(1)
	}
}

func run(text, out string, states bool) error {
	script, err := session.ParseScript(text)
	if err != nil {
		return err
	}
	s, err := session.New(script)
	if err != nil {
		return err
	}
	defer s.Close()

	if states {
		return json.NewEncoder(os.Stdout).Encode(s.States())
	}
	fmt.Println(s.Hash())
	if out == "" {
		return nil
	}
	return os.WriteFile(out, s.Trace(), 0o644)
}

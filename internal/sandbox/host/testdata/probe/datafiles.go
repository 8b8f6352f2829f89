package main

import (
	"errors"
	"fmt"
	"os"

	"github.com/raftlab/raftlab/labs/kit/tester"
)

//go:wasmimport raftlab install
func install(name, data string)

//go:wasmimport raftlab report
func report(text string)

// useDataFiles makes the calls that the wrappers of package submission make.
func useDataFiles(*Raft) {
	install("/src/raft/config.json", "{}")
	data, _ := os.ReadFile("/src/raft/config.json")
	info, _ := os.Stat("/src/raft/config.json")
	n, err := os.Stdin.WriteString("discarded")
	_, statErr := os.Stdin.Stat()
	err = errors.Join(err, statErr, os.Stdin.Close())
	tester.Annotate("", fmt.Sprintf("data: %s %d, null: %d %v", data, info.ModTime().UnixNano(), n, err), "")
	report("refuse\x00os.Executable\x00/\x00")
}

// Command grade grades a Raft implementation on a simulated cluster. Run "grade --help" for its usage.
package main

import "github.com/raftlab/raftlab/grader/cli"

func main() { cli.Main() }

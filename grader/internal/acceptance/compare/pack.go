package compare

// This file packs many programs into one Go module, so that a single build serves all of them. The module is either a
// submission for the Raft lab or a native command.

import (
	"fmt"
	"strings"
	"testing/fstest"
)

// A Program is a Go package with a function Main.
type Program struct {
	Name  string
	Files map[string]string // source code by file name
	// Cases is set for generated programs. Cases[i] is the source code that produces line i of the output.
	Cases []string
}

// folder returns the program's folder in the Go module. The path depends only on p.Name, so Go's build cache can reuse
// the compiled package in a module with different programs.
func (p Program) folder() string {
	return "programs/" + strings.NewReplacer("/", "-", " ", "-", ".", "-").Replace(p.Name)
}

const (
	module = "raftlab.example/lab"
	goMod  = "module " + module + "\n\ngo 1.27\n"

	// These markers enclose a program's output. They separate it from anything that the packages print during
	// initialization.
	beginLine = "<begin>\n"
	endLine   = "<end>\n"
)

// serverSource is a dummy Raft server that runs the program whose index is the server's ID.
const serverSource = `package raft

import (
	"raftlab.example/lab/labrpc"
	"raftlab.example/lab/programs"
	"raftlab.example/lab/raftapi"
	"raftlab.example/lab/tester"
)

type Raft struct{}

func Make(peers []*labrpc.ClientEnd, me int, persister *tester.Persister, applyCh chan raftapi.ApplyMsg) raftapi.Raft {
	go programs.Run(me)
	return &Raft{}
}

func (rf *Raft) Start(command any) (int, int, bool)  { return -1, 0, false }
func (rf *Raft) GetState() (int, bool)               { return 0, false }
func (rf *Raft) Snapshot(index int, snapshot []byte) {}
func (rf *Raft) PersistBytes() int                   { return 0 }
func (rf *Raft) Kill()                               {}
`

// commandSource is a native command that runs the program whose index is in $PROGRAM.
const commandSource = `package main

import (
	"os"
	"strconv"

	"raftlab.example/lab/programs"
)

func main() {
	i, err := strconv.Atoi(os.Getenv("PROGRAM"))
	if err != nil {
		panic(err)
	}
	programs.Run(i)
}
`

// programsSource is the format string for the package that starts a program by its index.
const programsSource = `package programs

import (
%s)

var mains = []func(){%s}

func Run(i int) {
	if i < len(mains) {
		print(%q)
		mains[i]()
		print(%q)
	}
}
`

// Submission returns a student's submission for the Raft lab, in which server i runs programs[i].
func Submission(programs []Program) fstest.MapFS {
	return pack(programs, "raft/raft.go", serverSource)
}

// pack returns a Go module that contains the programs and one more file, which starts them. The last two arguments are
// that file's path and contents.
func pack(programs []Program, name, source string) fstest.MapFS {
	files := fstest.MapFS{}
	add := func(name, source string) { files[name] = &fstest.MapFile{Data: []byte(source)} }
	add("go.mod", goMod)
	add(name, source)

	var imports, mains strings.Builder
	for i, p := range programs {
		for name, source := range p.Files {
			add(p.folder()+"/"+name, source)
		}
		fmt.Fprintf(&imports, "\tp%d %q\n", i, module+"/"+p.folder())
		fmt.Fprintf(&mains, "p%d.Main, ", i)
	}
	add("programs/programs.go", fmt.Sprintf(programsSource, &imports, &mains, beginLine, endLine))
	return files
}

// An Outcome is the result of running one program.
type Outcome struct {
	Output string // standard output and standard error
	Fault  string // why Main did not return, or ""; in the sandbox, a sim.Fault constant or NoEnd
	Detail string // details of the fault, such as a stack trace
	Fuel   int64  // the computation that the sandbox counted; 0 in native runs
}

// NoEnd is the value of Outcome.Fault for a program that did not finish in time.
const NoEnd = "no end"

// programOutput returns the text between beginLine and endLine.
func programOutput(all string) string {
	_, own, _ := strings.Cut(all, beginLine)
	own, _, _ = strings.Cut(own, endLine)
	return own
}

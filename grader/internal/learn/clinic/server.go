package clinic

import (
	"fmt"
	"go/parser"
	"go/token"
	"io/fs"
	"path"
	"regexp"
	"strings"

	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/labs"
)

// This file assembles the source code of a case. The learner edits a Go file with one function. The rest of the server
// comes from server/server.txtar, a copy of the correct server in grader/testdata/correct. site/src/clinic/serverSource.ts
// implements the same logic for the website.
//
// Two functions of that server deal with snapshots, which an early case shouldn't require. server/short.txtar has shorter
// versions for such cases. They call the helpers in raft/helpers.go, which only the clinic's copy of the server has.

// Code returns the initial text of the learner's file: the buggy function, and a comment that lists the server's names.
// The list is the same in all cases, so that it gives away no repair. Only its last paragraph, which is about snapshots,
// is left out unless the function deals with them.
func (c *Case) Code() (string, error) {
	_, fn, err := c.split()
	if err != nil {
		return "", err
	}
	short, err := fs.ReadFile(labs.Clinic(), "server/short.txtar")
	if err != nil {
		return "", err
	}
	for _, f := range txtar.Parse(short).Files {
		if f.Name == c.Name {
			fn = string(f.Data)
		}
	}

	data, err := fs.ReadFile(labs.Clinic(), "server/names.txt")
	names := string(data)
	if basic, _, ok := strings.Cut(names, "\n\n"); ok && !strings.Contains(fn, "rf.baseIndex") {
		names = basic + "\n"
	}
	return "package raft\n\n" + fn + "\n" + names, err
}

// Server returns the source files of the whole server. The argument is the text of the learner's file.
func (c *Case) Server(code string) (fs.FS, error) {
	server, _, err := c.split()
	if err != nil {
		return nil, err
	}
	learnerFile := txtar.File{Name: "raft/" + c.Name + ".go", Data: []byte(withImports(server, code))}
	server.Files = append(server.Files, learnerFile)
	return txtar.FS(server)
}

var functionName = regexp.MustCompile(`^func \(rf \*Raft\) \w+`)

// split returns the server without the case's function, and the buggy source of that function. The correct version is
// renamed to _ instead of being deleted, because its file might otherwise have unused imports.
func (c *Case) split() (*txtar.Archive, string, error) {
	data, err := fs.ReadFile(labs.Clinic(), "server/server.txtar")
	if err != nil {
		return nil, "", err
	}

	server := txtar.Parse(data)
	for i, f := range server.Files {
		if f.Name != c.File {
			continue
		}
		for _, fix := range c.Fixes {
			if !fix.Correct {
				continue
			}

			// Find the correct code in the file, and then the bounds of the function that contains it.
			before, after, ok := strings.Cut(string(f.Data), fix.Code+"\n")
			start := strings.LastIndex(before, "\nfunc ") + 1
			end := strings.Index("\n"+after, "\n}\n") + len("}\n")
			if !ok || start == 0 {
				break
			}

			fn := before[start:] + c.Broken + "\n" + after[:end]
			unused := functionName.ReplaceAllString(before[start:], "func (rf *Raft) _")
			server.Files[i].Data = []byte(before[:start] + unused + fix.Code + "\n" + after)
			return server, fn, nil
		}
	}
	return nil, "", fmt.Errorf("clinic case %s: its correct fix is not in %s", c.Name, c.File)
}

var (
	importLine      = regexp.MustCompile(`(?m)^(?:import |\t)("[\w./]+")$`)
	commentOrString = regexp.MustCompile(`//.*|/\*(?s:.*?)\*/|"(?:\\.|[^"\\\n])*"`)
)

// withImports adds the missing imports to the learner's code. It considers only packages that the server imports too.
// The imports go on the line of the package clause, so that the compiler's line numbers match the learner's file.
func withImports(server *txtar.Archive, code string) string {
	// A call that the learner has commented out needs no import, and Go would reject an unused one.
	statements := commentOrString.ReplaceAllString(code, " ")
	imports := ""
	for _, f := range server.Files {
		for _, m := range importLine.FindAllStringSubmatch(string(f.Data), -1) {
			name := path.Base(strings.Trim(m[1], `"`))
			used := regexp.MustCompile(`(^|[^.\w])` + name + `\.[A-Z]`)
			if used.MatchString(statements) && !strings.Contains(code+imports, m[1]) {
				imports += "; import " + m[1]
			}
		}
	}

	file, err := parser.ParseFile(token.NewFileSet(), "", code, parser.PackageClauseOnly)
	if err != nil {
		return code // the build reports the error
	}
	end := file.Name.End() - file.FileStart
	return code[:end] + imports + code[end:]
}

package clinic

import (
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"strings"

	"golang.org/x/tools/txtar"
)

// The learner gets a Go file with one function. The rest of the server is the correct one
// of grader/testdata/correct, which server/server.txtar copies. site/src/clinic/serverSource.ts
// does the same in the page.

// Code returns the learner's file: the function that has the bug.
func (c *Case) Code() (string, error) {
	_, fn, err := c.split()
	return "package raft\n\n" + fn, err
}

// Server returns the whole server as a folder, with the learner's file in it.
func (c *Case) Server(code string) (fs.FS, error) {
	server, _, err := c.split()
	if err != nil {
		return nil, err
	}
	server.Files = append(server.Files, txtar.File{Name: "raft/" + c.Name + ".go", Data: []byte(withImports(server, code))})
	return txtar.FS(server)
}

var functionName = regexp.MustCompile(`^func \(rf \*Raft\) \w+`)

// split returns the correct server without the function that the case is about, and that
// function with the bug. In the server, the function is called _, so that the imports of
// its file are still used.
func (c *Case) split() (*txtar.Archive, string, error) {
	data, err := fs.ReadFile(files, "server/server.txtar")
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
			before, after, ok := strings.Cut(string(f.Data), fix.Code+"\n")
			start, end := strings.LastIndex(before, "\nfunc ")+1, strings.Index("\n"+after, "\n}\n")+len("}\n")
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

var importLine = regexp.MustCompile(`(?m)^(?:import |\t)("[\w./]+")$`)

// withImports imports the packages that code uses, if the server uses them too. The imports
// are added to the first line, so that the compiler's line numbers stay right.
func withImports(server *txtar.Archive, code string) string {
	imports := ""
	for _, f := range server.Files {
		for _, m := range importLine.FindAllStringSubmatch(string(f.Data), -1) {
			name := path.Base(strings.Trim(m[1], `"`))
			used := regexp.MustCompile(`(^|[^.\w])` + name + `\.[A-Z]`)
			if used.MatchString(code) && !strings.Contains(code+imports, m[1]) {
				imports += "; import " + m[1]
			}
		}
	}
	return strings.Replace(code, "package raft\n", "package raft"+imports+"\n", 1)
}

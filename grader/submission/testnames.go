package submission

import (
	"go/ast"
	"path"
	"strings"

	"github.com/raftlab/raftlab/internal/source/nodes"
)

// listTests returns the value of Edition.TestsByFile. It reads at most about Limits.SourceSize bytes.
func (l *layout) listTests(f *folder) (byFile [][]string) {
	room := f.limits.SourceSize
	for _, p := range l.packages {
		d := f.list(p.dir)
		if d == nil {
			continue
		}
		for _, name := range d.testFiles {
			src, _ := f.readFile(path.Join(p.dir, name), f.limits.FileSize) // an unreadable file has no tests
			room -= int64(len(src))
			if room < 0 {
				return byFile
			}
			byFile = append(byFile, testsIn(parseQuietly(source{name: name, src: src})))
		}
	}
	return byFile
}

// testsIn returns the names of a file's test functions.
func testsIn(file *ast.File) (names []string) {
	for _, fn := range nodes.Funcs(file) {
		if fn.Recv == nil && strings.HasPrefix(fn.Name.Name, "Test") && fn.Name.Name != "TestMain" {
			names = append(names, fn.Name.Name)
		}
	}
	return names
}

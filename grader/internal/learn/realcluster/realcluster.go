// Package realcluster adds a program to a learner's folder, so that "go run ." runs their Raft as real processes.
//
// The folder lab holds that program, laid out as in the learner's folder. Its packages labrpc, labgob and tester are a
// real network and disk, which replace the skeleton's stubs. Its packages raft and kv stand for the learner's code, and
// are never handed out.
//
// The program isn't part of the labs' skeletons, because the browser's grader embeds those, and the website stores one
// with each draft. It is added when a folder reaches a disk: by grade init, and by the website's downloads.
package realcluster

import (
	"embed"
	"go/format"
	"hash/fnv"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/labs/kit"
)

//go:embed lab/*.go lab/labgob/*.go lab/labrpc/*.go lab/tester/*.go readme
var embedded embed.FS

// Module is the Go module of a folder that starts from our skeletons.
const Module = "raftlab.example/lab"

const (
	labImport = "github.com/raftlab/raftlab/grader/internal/learn/realcluster/lab"

	// MarkerFile exists only in folders that have the program.
	MarkerFile = "labrpc/serve.go"
	// StoreFile needs the learner's package kv.
	StoreFile = "store.go"

	heading = "\n## " // begins a section of a README
)

// StubHashes has the FNV-1a hashes of the stubs that the program replaces, in each version that was released.
var StubHashes = map[string][]uint32{
	"labgob/labgob.go": {0x9ea41225, 0x4aaa8147, 0x7a4a8046},
	"labrpc/labrpc.go": {0xb74e47cf, 0x7fe12b24},
	"tester/tester.go": {0x2d21cd10, 0xffa36a74, 0xd4085557},
}

// OutdatedHashes has the hashes of the program's files in earlier releases, where they differ from today's. For a
// README, it has the hash of our section, after the "## " of its heading.
var OutdatedHashes = map[string][]uint32{
	"README.md":        {0x14eef5d9, 0xd5ec86ab},
	"README.zh.md":     {0x2d1c30ad, 0x9a678684},
	"console.go":       {0x05c62295, 0xd6a3838f},
	"labrpc/labrpc.go": {0x44c7d36f},
	"lines.go":         {0xeda75e74},
	"main.go":          {0x25af3c1b},
	"processes.go":     {0xd88b064c},
	"server.go":        {0xb68680eb, 0x7ec2d519},
	"tester/disk.go":   {0x30e17d2c},
}

// Program returns the program's Go files by their paths in a learner's folder.
func Program() map[string]string {
	imports := strings.NewReplacer(labImport, Module, kit.Import, Module)
	files := make(map[string]string)
	for _, name := range slices.Concat(must(fs.Glob(embedded, "lab/*.go")), must(fs.Glob(embedded, "lab/*/*.go"))) {
		code := imports.Replace(string(must(embedded.ReadFile(name))))
		files[strings.TrimPrefix(name, "lab/")] = string(must(format.Source([]byte(code)))) // sorts the imports
	}
	return files
}

// A Readme is the text for one of a folder's READMEs.
type Readme struct {
	Head    string `json:"head"`    // begins the file if the folder lacks it
	Section string `json:"section"` // is appended to the file
}

// Readmes returns the English and the Chinese text by file name.
func Readmes() map[string]Readme {
	readmes := make(map[string]Readme)
	for _, name := range must(fs.Glob(embedded, "readme/*")) {
		head, section, _ := strings.Cut(string(must(embedded.ReadFile(name))), heading)
		readmes[path.Base(name)] = Readme{head, heading + section}
	}
	return readmes
}

// IsLabFolder reports whether the files come from one of our skeletons, and not from a course's repository.
func IsLabFolder(folder map[string]string) bool {
	isOurModule := modfile.ModulePath([]byte(folder["go.mod"])) == Module
	return isOurModule && hasPackage(folder, "raft") && hasPackage(folder, "raftapi")
}

// Additions returns the files to write into a lab's folder, so that it has the whole program. Nothing that the learner
// wrote is lost: the result only replaces untouched files of ours, and extends the READMEs. If a learner's file is in
// the way, the error names it.
//
// withCluster in site/src/storage/realCluster.ts does the same for the website's downloads.
func Additions(folder map[string]string) (map[string]string, error) {
	additions := Program()
	// Without kvapi, a package kv isn't our lab, but the learner's or a course's own design.
	if !hasPackage(folder, "kv") || !hasPackage(folder, "kvapi") {
		delete(additions, StoreFile)
	}

	if IsOutdated(folder) {
		maps.Copy(additions, updatedReadmes(folder))
		maps.DeleteFunc(additions, func(name, text string) bool { return withUnixLines(folder[name]) == text })
		return additions, nil
	}

	// A learner who has the program may have changed, renamed or deleted its files. But the lab kv may be new, and
	// "Start over" on the website brings the stubs back. So these files must also compile with each earlier program.
	if _, ok := folder[MarkerFile]; ok {
		maps.DeleteFunc(additions, func(name, _ string) bool {
			code, exists := folder[name]
			isNeeded := isStub(name, code) || (name == StoreFile && !exists)
			return !isNeeded
		})
		return additions, nil
	}

	for _, name := range slices.Sorted(maps.Keys(folder)) {
		ours, isReplaced := additions[name]
		if isReplaced && folder[name] == ours {
			continue // an interrupted command has written it
		}
		isInMainPackage := path.Dir(name) == "." && path.Ext(name) == ".go"
		if (isReplaced || isInMainPackage) && !isStub(name, folder[name]) {
			return nil, errInTheWay(name)
		}
	}

	for name, readme := range Readmes() {
		text, ok := folder[name]
		if !ok {
			text = readme.Head
		}
		if !strings.Contains(text, readme.Section) {
			additions[name] = text + readme.Section
		}
	}
	return additions, nil
}

// IsOutdated reports whether the folder has the program of an earlier release, and Additions can replace it. Its files
// depend on each other, so one that the learner has changed or added keeps all of them as they are.
func IsOutdated(folder map[string]string) bool {
	return hasOutdatedFile(folder) && len(changedFiles(folder)) == 0
}

// BlockedUpdate returns an error if the folder has the program of an earlier release, and the learner's changes keep
// Additions from replacing it.
func BlockedUpdate(folder map[string]string) error {
	changed := changedFiles(folder)
	if !hasOutdatedFile(folder) || len(changed) == 0 {
		return nil
	}
	return i18n.Errorf("the program for \"go run .\" is from an earlier release. "+
		"It stays as it is, because you have changed or added %s. "+
		"To update it, move each such file out of the folder, and run grade init there",
		"“go run .” 的程序来自旧版本。因为你修改或添加了 %s，它不会被替换。"+
			"要更新它，请把这些文件移出文件夹，再在文件夹里运行 grade init", strings.Join(changed, ", "))
}

func hasOutdatedFile(folder map[string]string) bool {
	for name, hashes := range OutdatedHashes {
		if path.Ext(name) == ".go" && hasHash(hashes, folder[name]) {
			return true
		}
	}
	return false
}

// changedFiles returns the sorted files of the program that the learner has changed or added.
func changedFiles(folder map[string]string) []string {
	program := Program()

	// A learner's file may use package main's declarations, or be a renamed file of another package.
	closedDirs := map[string]bool{".": true}
	for name := range program {
		if _, exists := folder[name]; !exists {
			closedDirs[path.Dir(name)] = true
		}
	}

	var changed []string
	for _, name := range slices.Sorted(maps.Keys(folder)) {
		code := folder[name]
		current, isOurs := program[name]
		switch {
		case path.Ext(name) != ".go" || hasHash(OutdatedHashes[name], code):
		case isOurs && withUnixLines(code) != current && !isStub(name, code):
			changed = append(changed, name)
		case !isOurs && closedDirs[path.Dir(name)]:
			changed = append(changed, name)
		}
	}
	return changed
}

// updatedReadmes returns the folder's READMEs that have an earlier release's section unchanged, with today's instead.
func updatedReadmes(folder map[string]string) map[string]string {
	updated := make(map[string]string)
	for name, readme := range Readmes() {
		for section := range strings.SplitSeq(folder[name], heading) {
			if hasHash(OutdatedHashes[name], section) {
				updated[name] = strings.Replace(folder[name], heading+section, readme.Section, 1)
			}
		}
	}
	return updated
}

func errInTheWay(name string) error {
	if StubHashes[name] != nil {
		return i18n.Errorf("the program for \"go run .\" must replace %s, but you have changed that file. "+
			"Move your additions into another file of that package, delete %[1]s, and try again",
			"“go run .” 的程序需要替换 %s，但你修改过这个文件。请把你添加的代码移到同一个包的另一个文件里，删除 %[1]s，然后重试", name)
	}
	return i18n.Errorf("your file %s conflicts with the program for \"go run .\". Move it to another folder, and try again",
		"你的文件 %s 与 “go run .” 的程序冲突。请把它移到别的文件夹，然后重试", name)
}

func isStub(name, code string) bool { return hasHash(StubHashes[name], code) }

func hasHash(hashes []uint32, text string) bool {
	hash := fnv.New32a()
	hash.Write([]byte(withUnixLines(text)))
	return slices.Contains(hashes, hash.Sum32())
}

// withUnixLines undoes what Git on Windows does even to untouched files.
func withUnixLines(text string) string { return strings.ReplaceAll(text, "\r\n", "\n") }

func hasPackage(folder map[string]string, dir string) bool {
	for name := range folder {
		if path.Dir(name) == dir && path.Ext(name) == ".go" {
			return true
		}
	}
	return false
}

// must is for operations on the embedded files, which can't fail.
func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

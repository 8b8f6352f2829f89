package steps

// This file creates a learner's folder and extends it from one exercise to the next. The folder starts with very
// little code. Each exercise appends the declarations that it needs, so the learner's own code is never overwritten.

import (
	"cmp"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/grader/internal/learn/realcluster"
	"github.com/raftlab/raftlab/internal/safewrite"
	"github.com/raftlab/raftlab/labs"
)

// Files represents a learner's folder. It maps a path, such as "raft/election.go", to the file's content.
type Files map[string]string

// laterFile is a generated file for declarations that belong to later exercises but are already needed to compile. It
// is deleted at the last exercise. Its header, laterHead, records the highest exercise that the folder reached.
const (
	laterFile = "raft/later.go"
	laterHead = "// Code generated for the steps after %d. DO NOT EDIT.\n\npackage raft\n"
)

// A Piece is a group of declarations that are appended to a learner's file together.
type Piece struct {
	File   string `json:"file"`
	Head   string `json:"head"` // the text that File starts with when it is created
	Code   string `json:"code"`
	From   int    `json:"from"`   // number of the exercise that appends Code to File
	Needed int    `json:"needed"` // number of the first exercise in which other code calls Code

	// Stub replaces Code in raft/later.go. It is empty if that file contains Code itself.
	Stub string `json:"stub,omitempty"`
}

var declaration = regexp.MustCompile(`(?m)^\s*(?:func|type)\s+(?:\(.*?\)\s*)?(\w+)`)

// stubLine matches a line of the finished program that only raft/later.go contains.
var stubLine = regexp.MustCompile(`(?m)^(\t+)//\+(.*\n)`)

// declaredNames returns the names of the functions, methods and types that code declares.
func declaredNames(code string) (names []string) {
	for _, m := range declaration.FindAllStringSubmatch(code, -1) {
		names = append(names, m[1])
	}
	return names
}

// Pieces splits the finished program into pieces. Each solution is replaced by the exercise's initial code between the
// marker comments "// STEP n: title" and "// END n". The titles are in the language lang.
func Pieces(lang string) (all []Piece) {
	files := readProgram()
	for _, file := range slices.Sorted(maps.Keys(files)) {
		unsolved := gapPattern.ReplaceAllStringFunc(files[file], func(text string) string {
			m := gapPattern.FindStringSubmatch(text)
			s := findByName(All(), m[2])
			return fmt.Sprintf("%[1]s// STEP %[2]d: %[3]s\n%[4]s%[1]s// END %[2]d\n",
				m[1], s.Number, s.In(lang).Title, s.Given)
		})

		// Each piece begins with a line "//from EXERCISE" or "//from EXERCISE NEEDED". Both words are names of
		// exercises, which become Piece.From and Piece.Needed.
		parts := strings.Split(unsolved, "\n//from ")
		for _, part := range parts[1:] {
			line, code, _ := strings.Cut(part, "\n")
			from, needed, _ := strings.Cut(line, " ")
			piece := Piece{
				File:   file,
				Head:   parts[0],
				Code:   stubLine.ReplaceAllString(code, ""),
				From:   findByName(All(), from).Number,
				Needed: findByName(All(), cmp.Or(needed, from)).Number,
			}
			if piece.Code != code {
				piece.Stub = stubLine.ReplaceAllString(code, "$1$2")
			}
			all = append(all, piece)
		}
	}
	return all
}

// grow appends any missing declarations for the first n exercises to the learner's files, and regenerates
// raft/later.go. A folder without that file is already complete, and stays unchanged.
func (files Files) grow(n int, lang string) {
	old, ok := files[laterFile]
	if !ok {
		return
	}

	reached := 0
	fmt.Sscanf(old, laterHead, &reached) // in a new folder, the file is empty and reached stays 0
	n = max(n, reached)
	delete(files, laterFile)

	var names []string
	for name, code := range files {
		if ok, _ := path.Match("raft/*.go", name); ok {
			names = append(names, declaredNames(code)...)
		}
	}

	var imports, later string
	for _, p := range Pieces(lang) {
		switch {
		case slices.ContainsFunc(declaredNames(p.Code), func(name string) bool { return slices.Contains(names, name) }):
			// Skip the piece, because the folder already declares one of its functions or types.
		case p.From <= n:
			files[p.File] = cmp.Or(files[p.File], p.Head) + p.Code
		case p.Needed <= n:
			later += cmp.Or(p.Stub, p.Code)
		}
	}

	for _, pkg := range []string{"time", "raftlab.example/lab/raftapi"} {
		if regexp.MustCompile(path.Base(pkg) + `\.[A-Z]`).MatchString(later) {
			imports += fmt.Sprintf("\nimport %q\n", pkg)
		}
	}
	if n < len(All()) {
		files[laterFile] = fmt.Sprintf(laterHead, n) + imports + later
	}
}

// Reached returns the number of the furthest exercise that the learner has opened.
func (files Files) Reached() (n int) {
	if later, ok := files[laterFile]; ok {
		fmt.Sscanf(later, laterHead, &n)
		return n
	}

	// A complete folder keeps no record, so take the exercise after the last one with code.
	for _, s := range All() {
		if files.writtenCode(s) != "" {
			n = s.Number
		}
	}
	return min(n+1, len(All()))
}

// LacksCode reports whether Grow would append code to the learner's files for the first n exercises.
func (files Files) LacksCode(n int) bool {
	grown := maps.Clone(files)
	grown.grow(n, "en")
	for name, code := range grown {
		if name != laterFile && code != files[name] {
			return true
		}
	}
	return false
}

// Read returns the Go files in dir/raft.
func Read(dir string) (Files, error) { return readMatching(dir, "raft/*.go") }

// readMatching returns the files in dir whose paths match the pattern.
func readMatching(dir, pattern string) (Files, error) {
	files := Files{}
	folder := os.DirFS(dir)
	for _, name := range must(fs.Glob(folder, pattern)) {
		if strings.HasPrefix(path.Base(name), ".") {
			continue // a hidden file, such as an editor's lock file
		}
		code, err := fs.ReadFile(folder, name)
		if err != nil {
			return nil, err
		}
		files[name] = string(code)
	}
	return files, nil
}

// Grow returns the edits that add the code for the first n exercises to the folder dir. They keep everything that the
// learner wrote.
func Grow(dir string, n int, lang string) ([]safewrite.Edit, error) {
	old, err := Read(dir)
	if err != nil {
		return nil, err
	}
	files := maps.Clone(old)
	files.grow(n, lang)

	var edits []safewrite.Edit
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if name != laterFile && files[name] != old[name] {
			edits = append(edits, safewrite.Update(filepath.Join(dir, name), []byte(old[name]), []byte(files[name])))
		}
	}

	// This edit is the last, because a folder without raft/later.go counts as complete. If the process is killed before
	// it, the next call adds the remaining code.
	switch later := filepath.Join(dir, laterFile); files[laterFile] {
	case old[laterFile]:
		return edits, nil
	case "":
		return append(edits, safewrite.Delete(later)), nil
	default:
		return append(edits, safewrite.Put(later, []byte(files[laterFile]))), nil
	}
}

// Skeleton returns the supporting files of a learner's folder: the Raft lab's skeleton without raft.go and the
// READMEs.
func Skeleton() Files {
	files := Files{}
	for _, f := range txtar.Parse(must(fs.ReadFile(labs.Raft(), "skeleton.txtar"))).Files {
		if f.Name != "raft/raft.go" && !strings.HasPrefix(f.Name, "README") {
			files[f.Name] = string(f.Data)
		}
	}
	return files
}

// Folder returns a learner's folder in which the given number of exercises is solved, and the next exercise is ready
// to be written. It includes the program for "go run .".
func Folder(solved int, lang string) Files {
	files := Skeleton()
	files[laterFile] = ""
	files.grow(solved+1, lang)
	for _, s := range All()[:solved] {
		files.fill(s, s.Solution)
	}
	maps.Copy(files, must(realcluster.Additions(files)))
	return files
}

// StartingFolder returns the Folder of a learner who skips the solved exercises. Each of their gaps begins with the
// comment "// GIVEN n", so that neither the website nor the finale credits the learner with that code.
func StartingFolder(solved int, lang string) Files {
	files := Folder(solved, lang)
	for _, s := range All()[:solved] {
		indent := s.Solution[:len(s.Solution)-len(strings.TrimLeft(s.Solution, "\t"))]
		files.fill(s, fmt.Sprintf("%s// GIVEN %d\n%s", indent, s.Number, s.Solution))
	}
	return files
}

var givenMark = regexp.MustCompile(`(?m)^[ \t]*// GIVEN \d+\r?$`)

// HasGivenMark reports whether the files still have one of the comments that StartingFolder writes.
func (files Files) HasGivenMark() bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(files)), givenMark.MatchString)
}

// span returns the byte offsets of the code between an exercise's marker comments. Both are 0 if the learner removed a
// marker.
func (files Files) span(s Exercise) (from, to int) { return files.blameFolder().Span(s.Number) }

// fill replaces the code between an exercise's marker comments.
func (files Files) fill(s Exercise, code string) {
	from, to := files.span(s)
	files[s.File] = files[s.File][:from] + code + files[s.File][to:]
}

// AddTo returns the edits that create the files in a folder. They overwrite nothing.
func (files Files) AddTo(dir string) (edits []safewrite.Edit) {
	for _, name := range slices.Sorted(maps.Keys(files)) {
		edits = append(edits, safewrite.Add(filepath.Join(dir, name), []byte(files[name])))
	}
	return edits
}

package labs

import (
	"cmp"
	"embed"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"golang.org/x/tools/txtar"
)

//go:embed */*.star */*.json */*.txtar */adapter */handout
var files embed.FS

// Raft returns the files of the Raft lab.
func Raft() fs.FS { return subfolder(files, "raft") }

// Path lists the labs for a learner without a course, in the order in which they are added to one folder. The manual
// and the website repeat this order, and their tests compare it with this line.
var Path = []string{"raft", "kv", "lock", "shardkv"}

// OfMIT lists the other built-in labs, which exist for MIT's course.
var OfMIT = slices.DeleteFunc(slices.Clone(Names), func(name string) bool { return slices.Contains(Path, name) })

// Names lists the names of the built-in labs. Labs with a skeleton (starting code for students) come first, each after
// the lab that it builds on. The remaining labs only grade checkouts of MIT's repository.
var Names = sortedNames()

func sortedNames() []string {
	declarations, _ := fs.Glob(files, "*/lab.star") // the pattern is valid
	var names []string

	// A lab's sort key is the chain of labs that it builds on, followed by the lab itself, such as {"raft", "kv"}.
	sortKeys := make(map[string][]string)
	for _, f := range declarations {
		name := path.Dir(f)
		names = append(names, name)
		for lab := name; lab != ""; {
			a, err := fs.ReadFile(files, lab+"/skeleton.txtar")
			if err != nil {
				// The lab has no skeleton, so it comes last: "~" sorts after all letters.
				sortKeys[name] = []string{"~", name}
				break
			}
			sortKeys[name] = append([]string{lab}, sortKeys[name]...)
			lab = header(txtar.Parse(a), "On top of")
		}
	}

	slices.SortFunc(names, func(a, b string) int { return slices.Compare(sortKeys[a], sortKeys[b]) })
	return names
}

// header returns the value in a line "KEY: VALUE" at the top of a skeleton, or "" if there is no such line.
func header(skeleton *txtar.Archive, key string) string {
	for line := range strings.Lines(string(skeleton.Comment)) {
		if value, ok := strings.CutPrefix(strings.TrimSpace(line), key+": "); ok {
			return value
		}
	}
	return ""
}

// Named returns the files of the lab with the given name, and whether that lab exists. The empty name means the Raft
// lab.
func Named(name string) (fs.FS, bool) {
	name = cmp.Or(name, "raft")
	if !slices.Contains(Names, name) {
		return nil, false
	}
	return subfolder(files, name), true
}

func subfolder(embedded embed.FS, name string) fs.FS {
	sub, err := fs.Sub(embedded, name)
	if err != nil {
		panic(err) // callers pass only the names of embedded folders
	}
	return sub
}

// Skeleton returns the folder that students start with, from the lab's skeleton.txtar. If the archive's comment has a
// line "On top of: LAB", the folder also contains the files of LAB's skeleton, except those that the archive replaces.
// A line "Without: FOLDER" leaves out one of LAB's folders.
func Skeleton(lab fs.FS) (fs.FS, error) {
	files, err := skeleton(lab)
	if err != nil {
		return nil, fmt.Errorf("the lab has no skeleton: %w", err)
	}
	return txtar.FS(&txtar.Archive{Files: files})
}

// FirstFile returns the path of the first Go file in a lab's skeleton.txtar, which is where students begin. It returns
// "" if the lab has no skeleton.
func FirstFile(lab fs.FS) string {
	data, err := fs.ReadFile(lab, "skeleton.txtar")
	if err != nil {
		return ""
	}
	for _, f := range txtar.Parse(data).Files {
		if path.Ext(f.Name) == ".go" {
			return f.Name
		}
	}
	return ""
}

// IncludedLab returns the smaller lab with which students begin the named lab, and that lab's first file. For example,
// the skeleton of kvlock has the line "Start with: kvsrv/server.go". For most labs, both results are "".
func IncludedLab(name string) (lab, firstFile string) {
	data, _ := fs.ReadFile(files, name+"/skeleton.txtar") // a lab without a skeleton includes none
	firstFile = header(txtar.Parse(data), "Start with")
	lab, _, _ = strings.Cut(firstFile, "/")
	return lab, firstFile
}

// skeleton returns the files of a lab's skeleton.txtar, merged with those of the labs that it builds on.
func skeleton(lab fs.FS) ([]txtar.File, error) {
	data, err := fs.ReadFile(lab, "skeleton.txtar")
	if err != nil {
		return nil, err
	}
	a := txtar.Parse(data)
	below := header(a, "On top of")
	if below == "" {
		return a.Files, nil
	}

	base, ok := Named(below)
	if !ok {
		return nil, fmt.Errorf("skeleton.txtar: no lab is named %q; they are %s", below, strings.Join(Names, ", "))
	}
	files, err := skeleton(base)
	if err != nil {
		return nil, err
	}
	unwanted := header(a, "Without")
	files = slices.DeleteFunc(files, func(f txtar.File) bool { return path.Dir(f.Name) == unwanted })

	for _, f := range a.Files {
		i := slices.IndexFunc(files, func(g txtar.File) bool { return g.Name == f.Name })
		if i < 0 {
			files = append(files, f)
		} else {
			files[i] = f
		}
	}
	return files, nil
}

// Package frozen keeps the Starlark files of the built-in labs as each release had them. An instructor's lab loads its
// functions from these copies, so we can rewrite or delete any function in labs/ without changing that lab's verdicts.
//
// A copy has its release in its name, as in "kv/busy@0.10.star". The current release has no copies, because its files
// are those in labs/. The built-in labs declare that release, so loading them never opens the archive.
//
// All copies are in one compressed archive, which keeps them out of searches of the source. docs/maintaining.md
// explains how to add a release.
//
// A copy changes only to correct a false positive. Unpack labs.txtar.gz with gunzip, edit each affected copy, including
// "@default", and pack it again with "gzip -9n". Quote the edit in the commit message, because Git shows no diff.
package frozen

import (
	"bytes"
	"compress/gzip"
	_ "embed"
	"io"
	"iter"
	"maps"
	"slices"
	"strings"
	"sync"

	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/grader/i18n"
)

//go:embed releases.txt
var releases string

// Releases returns the values that lab(release = ...) accepts, oldest first. All but the last are frozen.
func Releases() []string { return strings.Fields(releases) }

// Current returns the release that the files in labs/ belong to.
func Current() string {
	all := Releases()
	return all[len(all)-1]
}

// Default stands for the release of a lab that declares none. Such a lab may have been used with 0.10 or with 0.11, and
// must not check less than it did. So these files are those of 0.11, plus each check that 0.11 removed from a function,
// unless a correct program could fail it.
const Default = "default"

// lastUndeclared is the last release in which lab(...) had no argument release.
const lastUndeclared = "0.11"

// MissingRelease returns a note with the line to add, if a lab has loaded a Default copy. Otherwise it returns nothing,
// because the line would only change the lab's hash. `file` returns the text of a file that the lab has loaded, or "".
func MissingRelease(file func(name string) string) []i18n.Text {
	for name := range files() {
		if _, release, _ := SplitName(name); release == Default && file(name) != "" {
			return []i18n.Text{i18n.Sprintf(
				"lab.star: the lab has no release, so it loads a mix of the functions of 0.10 and 0.11, which can fail "+
					"correct code. Add release = %q to lab(...), or the earlier release that you wrote the lab for.",
				"lab.star：实验没有设置 release，所以导入的函数混合了 0.10 和 0.11 的行为，可能让正确的代码失败。"+
					"请在 lab(...) 里加上 release = %q；如果实验是为更早的版本编写的，请填写那个版本。",
				lastUndeclared)}
		}
	}
	return nil
}

// SearchOrder returns the frozen releases in which a lab of the given release looks for a name. If none has the name,
// it comes from labs/. The argument must be Default or one of Releases.
//
// Freezing another release only appends to the order, so a name that a lab has once found keeps its meaning.
func SearchOrder(release string) []string {
	all := Releases()
	frozen := all[:len(all)-1]
	if release != Default {
		return frozen[slices.Index(all, release):]
	}

	slices.Reverse(frozen[:slices.Index(all, lastUndeclared)+1])
	return append([]string{Default}, frozen...)
}

// StoredDir is the subfolder in which a stored lab keeps the built-in labs that it depends on, including the frozen
// copies that it loads.
const StoredDir = "extends"

// Name returns the name of a file's copy. For "kv/busy.star" and "0.10", that is "kv/busy@0.10.star".
func Name(file, release string) string {
	return strings.TrimSuffix(file, ".star") + "@" + release + ".star"
}

// SplitName is the inverse of Name. It reports whether name has the form of a copy's name.
func SplitName(name string) (file, release string, ok bool) {
	stem, release, ok := strings.Cut(strings.TrimSuffix(name, ".star"), "@")
	return stem + ".star", release, ok && (release == Default || slices.Contains(Releases(), release))
}

// File returns the text of the copy with the given name, and whether it exists.
func File(name string) (string, bool) {
	if _, _, ok := SplitName(name); !ok {
		return "", false
	}
	text, ok := files()[name]
	return text, ok
}

// All yields the name and the text of each copy, in no particular order.
func All() iter.Seq2[string, string] { return maps.All(files()) }

// files unpacks the archive on first use.
var files = sync.OnceValue(func() map[string]string {
	if archive == nil {
		return nil
	}
	r, err := gzip.NewReader(bytes.NewReader(archive))
	if err != nil {
		panic(err) // the archive is embedded, and our tests read it
	}
	data, err := io.ReadAll(r)
	if err != nil {
		panic(err)
	}

	all := make(map[string]string)
	for _, f := range txtar.Parse(data).Files {
		all[f.Name] = string(f.Data)
	}
	return all
})

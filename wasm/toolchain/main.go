//go:build !js

package main

import (
	"bytes"
	"crypto/sha256"
	_ "embed"
	"encoding/hex"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"log"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/sim/limits"
)

// Manifest is the content of manifest.json, the index of the collected files. site/src/grader reads it too.
type Manifest struct {
	build.Library
	// Files lists the downloads by name: "compile", "link", "export", "objects", "more", "kit" and "docs".
	Files map[string]File `json:"files"`
	// Export and Objects locate the two halves of each standard package's archive, by import path. The compiler reads
	// the export data, and the linker reads the object code.
	Export  map[string]Place `json:"export"`
	Objects map[string]Place `json:"objects"`
	// Kit locates the precompiled archives of labs/kit. The map key is the Key of the build.Command that compiles the
	// package.
	Kit map[string]Place `json:"kit"`
	// Modules holds the source files of the bundled third-party module, by their paths in a module cache.
	Modules map[string]string `json:"modules"`
	// Key is a hash of the Go release, the list of allowed standard packages, and the main source files of this
	// command. As long as the hash stays the same, the compiler, the linker and the standard library are reused.
	Key string `json:"key"`
}

// A File is one download.
type File struct {
	// Parts contains the file's name. The website's build may split the file, but records that in sizes.json.
	Parts []string `json:"parts"`
	Bytes int      `json:"bytes"` // the total size
}

// A Place is the byte range of a package archive within a download.
type Place struct {
	File string `json:"file"` // a key of Manifest.Files
	At   int    `json:"at"`
	Size int    `json:"size"`
}

// commonPackages lists the standard packages that labs/kit or a typical Raft imports. The object code of the other
// allowed packages goes into more.pack, which the browser downloads only on demand.
const commonPackages = `bytes context encoding/binary encoding/gob errors fmt io log maps math math/bits
	math/rand math/rand/v2 os reflect runtime runtime/debug slices sort strconv strings sync sync/atomic syscall time unicode/utf8 container/list container/heap cmp iter`

func main() {
	log.SetFlags(0)
	log.SetPrefix("toolchain: ")
	out := flag.String("o", "", "folder to write to")
	flag.Parse()
	if *out == "" || flag.NArg() > 0 {
		log.Fatal("usage: toolchain -o DIR")
	}
	if err := collect(*out); err != nil {
		log.Fatal(err)
	}
}

// collect writes the toolchain's files into dir. It reuses the tools and the standard library in dir if they are up to
// date, and otherwise empties dir first.
func collect(dir string) error {
	c := collector{dir: dir}
	var env struct{ GOVERSION, GOROOT string }
	if err := c.runGoJSON(&env, "", "env", "-json", "GOVERSION", "GOROOT"); err != nil {
		return err
	}
	c.goroot = env.GOROOT

	std, err := c.runGo("", "list", "std")
	if err != nil {
		return err
	}
	c.allowed = slices.DeleteFunc(strings.Fields(string(std)), func(p string) bool {
		ok, _, _ := submission.Allowed(p)
		return !(ok || limits.IsExtraPackage(p)) || p == "unsafe"
	})
	c.bundled, err = findBundledModule()
	if err != nil {
		return err
	}

	sum := sha256.Sum256(fmt.Appendln(nil, env.GOVERSION, c.allowed, c.bundled.Version, mainSource, licencesSource))
	c.manifest = Manifest{
		Library: build.Library{Go: env.GOVERSION, Debug: make(map[int]string)},
		Files:   make(map[string]File), Export: make(map[string]Place), Objects: make(map[string]Place),
		Key: hex.EncodeToString(sum[:8]),
	}

	name := filepath.Join(dir, "manifest.json")
	if b, err := os.ReadFile(name); err == nil {
		var old Manifest
		if json.Unmarshal(b, &old) == nil && old.Key == c.manifest.Key {
			// The tools and the standard library are up to date, but labs/kit may have changed.
			c.manifest = old
			return c.finish()
		}
	}

	if err := os.RemoveAll(dir); err != nil {
		return err
	}
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return err
	}
	for _, step := range []func() error{c.buildTools, c.writeLibrary, c.collectGODEBUG, c.writeLicences} {
		if err := step(); err != nil {
			return err
		}
	}
	return c.finish()
}

// A change in these source files can change the command's output, so the hash in Manifest.Key covers their text.
var (
	//go:embed main.go
	mainSource string
	//go:embed licences.go
	licencesSource string
)

// finish writes the files that are rebuilt every time: the compiled packages of labs/kit, the doc comments and the
// manifest.
func (c *collector) finish() (err error) {
	c.manifest.Modules, err = c.bundled.files()
	if err := errors.Join(err, c.writeKit(), c.writeDocs()); err != nil {
		return err
	}

	b, err := json.Marshal(&c.manifest)
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(c.dir, "manifest.json"), b, 0o666)
}

// A collector writes the toolchain's files into dir, and records them in the manifest.
type collector struct {
	dir, goroot string
	allowed     []string // the standard packages that a server or its third-party modules may import
	bundled     module
	manifest    Manifest
}

// runGo runs the go command in dir and returns its standard output. It targets wasip1/wasm, the platform of students'
// servers, and ignores the user's Go settings.
func (c *collector) runGo(dir string, args ...string) ([]byte, error) {
	cmd := exec.Command("go", args...)
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), "GOOS=wasip1", "GOARCH=wasm", "GOTOOLCHAIN=local", "GOFLAGS=", "GOWORK=off",
		"GOEXPERIMENT=", "GOENV=off", "CGO_ENABLED=0")

	var errs bytes.Buffer
	cmd.Stderr = &errs
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("go %s: %w\n%s", strings.Join(args, " "), err, errs.Bytes())
	}
	return out, nil
}

// runGoJSON runs the go command and decodes its JSON output into v.
func (c *collector) runGoJSON(v any, dir string, args ...string) error {
	out, err := c.runGo(dir, args...)
	if err != nil {
		return err
	}
	return json.Unmarshal(out, v)
}

// write stores data in a file with the given name and extension, and lists the file as c.manifest.Files[name].
func (c *collector) write(name, ext string, data []byte) error {
	file := name + ext
	if err := os.WriteFile(filepath.Join(c.dir, file), data, 0o666); err != nil {
		return err
	}
	c.manifest.Files[name] = File{Parts: []string{file}, Bytes: len(data)}
	return nil
}

// buildTools builds Go's unmodified compiler and linker for WebAssembly.
func (c *collector) buildTools() error {
	for _, tool := range []string{"compile", "link"} {
		tmp := filepath.Join(c.dir, tool+".tmp")
		if _, err := c.runGo("", "build", "-trimpath", "-ldflags=-s -w", "-o", tmp, "cmd/"+tool); err != nil {
			return err
		}
		b, err := os.ReadFile(tmp)
		if err == nil {
			err = errors.Join(os.Remove(tmp), c.write(tool, ".wasm", b))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// writeLibrary writes export.pack, objects.pack and more.pack. They contain the standard packages that submitted code
// may import, and the object code of their dependencies.
func (c *collector) writeLibrary() error {
	base := strings.Fields(commonPackages)
	rest := slices.DeleteFunc(slices.Clone(c.allowed), func(p string) bool { return slices.Contains(base, p) })
	exports := map[string]bool{}
	for _, p := range append(slices.Clone(base), rest...) {
		exports[p] = true
	}

	var export bytes.Buffer
	for _, group := range []struct {
		file  string
		roots []string
	}{{"objects", base}, {"more", rest}} {
		found, err := c.findArchives(group.roots)
		if err != nil {
			return err
		}

		var objects bytes.Buffer
		for _, p := range slices.Sorted(maps.Keys(found)) {
			if _, there := c.manifest.Objects[p]; there {
				continue // objects.pack already contains this dependency
			}
			b, err := os.ReadFile(found[p])
			if err != nil {
				return err
			}
			exportData, object, err := splitArchive(b)
			if err != nil {
				return fmt.Errorf("%s: %w", p, err)
			}

			c.manifest.Objects[p] = Place{File: group.file, At: objects.Len(), Size: len(object)}
			objects.Write(object)
			if exports[p] {
				c.manifest.Export[p] = Place{File: "export", At: export.Len(), Size: len(exportData)}
				export.Write(exportData)
			}
		}
		if err := c.write(group.file, ".pack", objects.Bytes()); err != nil {
			return err
		}
	}
	return c.write("export", ".pack", export.Bytes())
}

// findArchives compiles the given packages and all their dependencies. It returns a map from import path to the
// package's archive file in Go's build cache.
func (c *collector) findArchives(roots []string) (map[string]string, error) {
	out, err := c.runGo("", append([]string{"list", "-trimpath", "-export", "-deps", "-f",
		"{{.ImportPath}}\t{{.Export}}"}, roots...)...)
	if err != nil {
		return nil, err
	}

	files := make(map[string]string)
	for line := range strings.Lines(string(out)) {
		p, file, _ := strings.Cut(strings.TrimSpace(line), "\t")
		if file != "" {
			files[p] = file
		}
	}
	return files, nil
}

// splitArchive splits a package archive in Unix ar format into two archives. exportData contains the member __.PKGDEF,
// which the compiler reads when it imports the package. object contains the other members, for the linker.
func splitArchive(b []byte) (exportData, object []byte, err error) {
	const magic, headerLen = "!<arch>\n", 60
	if !bytes.HasPrefix(b, []byte(magic)) {
		return nil, nil, errors.New("want an archive, found something else")
	}

	exportData, object = []byte(magic), []byte(magic)
	for b = b[len(magic):]; len(b) > 0; {
		if len(b) < headerLen {
			return nil, nil, errors.New("the archive ends in a header")
		}
		// Bytes 48 to 57 of a member's header contain its size in decimal.
		n, err := strconv.Atoi(strings.TrimSpace(string(b[48:58])))
		if err != nil || headerLen+n > len(b) {
			return nil, nil, fmt.Errorf("a member of the archive has the size %q", b[48:58])
		}

		end := min(headerLen+n+n&1, len(b)) // members are padded to an even length
		if strings.HasPrefix(string(b), "__.PKGDEF ") {
			exportData = append(exportData, b[:end]...)
		} else {
			object = append(object, b[:end]...)
		}
		b = b[end:]
	}
	return exportData, object, nil
}

// collectGODEBUG records the default GODEBUG settings for each possible "go 1.N" line in a go.mod. The go command
// links these settings into a program, so the build in the browser must do the same.
func (c *collector) collectGODEBUG() error {
	newest, _, _ := strings.Cut(strings.TrimPrefix(c.manifest.Go, "go1."), ".")
	last, err := strconv.Atoi(newest)
	if err != nil {
		return fmt.Errorf("want a Go release, found %q", c.manifest.Go)
	}

	tmp, err := os.MkdirTemp("", "raftlab-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(tmp)
	if err := os.WriteFile(filepath.Join(tmp, "main.go"), []byte("package main\n\nfunc main() {}\n"),
		0o666); err != nil {
		return err
	}

	for n := 1; n <= last; n++ {
		if err := os.WriteFile(filepath.Join(tmp, "go.mod"), fmt.Appendf(nil, "module x\n\ngo 1.%d\n", n),
			0o666); err != nil {
			return err
		}
		out, err := c.runGo(tmp, "list", "-f", "{{.DefaultGODEBUG}}", ".")
		if err != nil {
			return err
		}
		c.manifest.Debug[n] = strings.TrimSpace(string(out))
	}
	return nil
}

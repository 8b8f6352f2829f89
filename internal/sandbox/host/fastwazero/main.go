// Fastwazero writes a patched, faster copy of the WebAssembly runtime wazero to a folder. It takes the version that
// go.mod names from Go's module cache, and changes only how modules are compiled to machine code:
//
//	go run ./internal/sandbox/host/fastwazero bin/wazero
//	GOWORK=$PWD/bin/wazero/go.work go build ./cmd/grade
//
// "make" and cmd/install build with the patched copy, and "go install" with the original. Programs behave the same
// with both. The copy replaces the module through a workspace, because Go refuses overlays in the module cache.
//
// The folder _new contains the added files, which make two main changes:
//
//   - On amd64, the code for traps, such as failed bounds checks, moves out of the hot path. Package instrument can't
//     remove these checks, because Go reloads each pointer from the stack.
//   - Machine code is cached per function, so little is recompiled after a student's edit. Even one new string shifts
//     most addresses, so the cached code has placeholders for addresses and callees, which are filled in afterwards.
//     The compiler never sees the real addresses, so it can't drop a bounds check that another address would need.
package main

import (
	"crypto/sha256"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

const module = "github.com/tetratelabs/wazero"

// checked is the version of wazero for which the edits were reviewed. The edits affect the sandbox's bounds checks, and
// can be wrong for another version even if they still apply. Before you change the version, review the files in _new:
//
//   - Check that environment() in functions.go covers every field of a module that the compiler reads.
//   - Check that moveTraps in traps.go still matches the code that the backend emits for a trap.
//   - Check that no caller of wazero's ConstantVal can use the value of a placeholder from holes.go.
//   - Run .ci/wazero.
const checked = "v1.12.0"

// markerFiles identify a folder as this command's output. One file comes from _new and one from wazero, so only the
// output contains both. They are written early, so the output of an interrupted run is recognized too.
var markerFiles = []string{"internal/engine/wazevo/functions.go", "LICENSE"}

//go:embed all:_new
var addedFiles embed.FS

// An edit replaces a text that occurs once in a file.
type edit struct{ file, old, new string }

const amd64 = "internal/engine/wazevo/backend/isa/amd64/"

var edits = []edit{{
	amd64 + "machine.go",
	"func (m *machine) Encode(ctx context.Context) (err error) {\n",
	"func (m *machine) Encode(ctx context.Context) (err error) {\n\tm.moveTraps()\n",
}, {
	// Copy the instruction group ID too. Without it, a branch is not merged with the comparison before it.
	"internal/engine/wazevo/ssa/pass_blk_layouts.go",
	"\tnewBranch.opcode = originalBranch.opcode\n",
	"\tnewBranch.opcode, newBranch.gid = originalBranch.opcode, originalBranch.gid\n",
}, {
	// Mark the comparison as lowered (already translated to machine code), or it would be emitted twice.
	amd64 + "machine.go",
	"\t\ticmp.Lowered()\n",
	"\t\ticmp.MarkLowered()\n",
}, {
	"internal/engine/wazevo/engine.go",
	"\tcm, err := e.compileModule(ctx, module, listeners, ensureTermination)\n",
	"\tctx, keep := e.withFunctions(ctx, module, len(listeners) > 0, ensureTermination)\n" +
		"\tcm, err := e.compileModule(ctx, module, listeners, ensureTermination)\n" +
		"\tkeep()\n",
}, {
	// This edit and the next one wrap the compilation of a function in a cache lookup.
	"internal/engine/wazevo/engine.go",
	"\tfe.Init(localFunctionIndex, typIndex, typ, codeSeg.LocalTypes, codeSeg.Body,",
	"\treturn functionsIn(ctx).get(module, localFunctionIndex, func(body []byte) ([]byte, []backend.RelocationInfo, error) {\n" +
		"\tfe.Init(localFunctionIndex, typIndex, typ, codeSeg.LocalTypes, body,",
}, {
	"internal/engine/wazevo/engine.go",
	"\treturn slices.Clone(original), rels, nil\n",
	"\treturn slices.Clone(original), rels, nil\n\t})\n",
}, {
	amd64 + "instr_encoding.go",
	"\t\tcon := i.u1\n\t\tif i.b1 {",
	"\t\tcon := i.u1\n\t\tif hole, ok := backend.Hole(con); ok {\n\t\t\tencodeHole(c, dst, hole)\n\t\t} else if i.b1 {",
}}

func main() {
	log.SetFlags(0)
	log.SetPrefix("fastwazero: ")
	if len(os.Args) != 2 {
		log.Fatal("usage: go run ./internal/sandbox/host/fastwazero DIR")
	}
	if err := write(os.Args[1]); err != nil {
		log.Fatal(err)
	}
}

// write writes the patched wazero to dir, together with a go.work file that uses it.
func write(dir string) error {
	var wazero, main struct{ Dir, Version, GoVersion, Error string }
	err := runGoJSON(&wazero, "mod", "download", "-json", module)
	if wazero.Error != "" {
		return downloadError(wazero.Error)
	}
	if err != nil {
		return err
	}
	if err := checkVersion(wazero.Version); err != nil {
		return err
	}
	if err := runGoJSON(&main, "list", "-m", "-json"); err != nil {
		return err
	}

	if err := removeOutput(dir); err != nil {
		return err
	}
	files, err := fs.Sub(addedFiles, "_new")
	if err != nil {
		return err
	}
	if err := os.CopyFS(dir, files); err != nil {
		return err
	}
	if err := copySources(dir, os.DirFS(wazero.Dir)); err != nil {
		return err
	}

	// wazero includes its variable `magic` in its cache keys. Set that variable to a hash of our changes, so that the
	// original wazero and each patched version use separate cache entries.
	version := edit{
		"internal/engine/wazevo/engine_cache.go",
		"var magic = []byte{'W', 'A', 'Z', 'E', 'V', 'O'}",
		fmt.Sprintf("var magic = []byte(%q)", hashChanges(files)),
	}
	for _, e := range append(edits, version) {
		file := filepath.Join(dir, filepath.FromSlash(e.file))
		b, err := os.ReadFile(file)
		if err != nil {
			return err
		}
		if n := strings.Count(string(b), e.old); n != 1 {
			return fmt.Errorf("%s contains this text %d times, expected once; adapt the edits to this version:\n%s", e.file, n, e.old)
		}
		if err := os.WriteFile(file, []byte(strings.Replace(string(b), e.old, e.new, 1)), 0o666); err != nil {
			return err
		}
	}

	at, err := filepath.Abs(dir)
	if err != nil {
		return err
	}
	root, err := filepath.Rel(at, main.Dir)
	if err != nil {
		return err
	}
	work := fmt.Sprintf("go %s\n\nuse %q\n\nreplace %s => ./\n", main.GoVersion, filepath.ToSlash(root), module)
	return os.WriteFile(filepath.Join(dir, "go.work"), []byte(work), 0o666)
}

// downloadError explains a failed download. wazero is the first module that "make" and the installer download, so this
// is where users notice a blocked proxy. They haven't chosen a language yet, so the message has both.
func downloadError(reason string) error {
	return fmt.Errorf("%s\n"+
		"Go can't download a module, so check your network, or set GOPROXY to a mirror as in docs/students/install.md.\n"+
		"Go 无法下载模块，请检查网络，或者按照 docs/students/install.zh.md 把 GOPROXY 设为镜像。", reason)
}

// checkVersion returns an error unless the edits were checked for this version of wazero.
func checkVersion(version string) error {
	if version != checked {
		return fmt.Errorf("go.mod requires wazero %s, but the edits were checked only for %s. "+
			"Follow the steps at the constant checked in internal/sandbox/host/fastwazero/main.go", version, checked)
	}
	return nil
}

// removeOutput deletes dir if it is the output of an earlier run. If dir contains other files, it returns an error.
func removeOutput(dir string) error {
	entries, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if len(entries) == 0 {
		return nil
	}

	for _, name := range markerFiles {
		if _, err := os.Stat(filepath.Join(dir, filepath.FromSlash(name))); err != nil {
			return fmt.Errorf("%s is not empty, and fastwazero did not write it. Choose another folder, or delete this one", dir)
		}
	}
	return os.RemoveAll(dir)
}

// hashChanges returns a short hash of all changes.
func hashChanges(files fs.FS) string {
	h := sha256.New()
	fmt.Fprint(h, edits)
	fs.WalkDir(files, ".", func(name string, e fs.DirEntry, err error) error {
		if err == nil && !e.IsDir() {
			b, _ := fs.ReadFile(files, name)
			h.Write(b)
		}
		return nil
	})
	return fmt.Sprintf("%x", h.Sum(nil)[:8])
}

// runGoJSON runs the go command, and decodes its JSON output into the first argument. It does that even if the
// command fails, because "go mod download" reports its errors in that output.
func runGoJSON(answer any, args ...string) error {
	c := exec.Command("go", args...)
	c.Env = append(os.Environ(), "GOWORK=off")
	c.Stderr = os.Stderr
	b, err := c.Output()
	decodeErr := json.Unmarshal(b, answer)
	if err != nil {
		return fmt.Errorf("%s: %w", c, err)
	}
	return decodeErr
}

// copySources copies only source and license files to dir, because most of wazero's 80 MB are test data.
func copySources(dir string, src fs.FS) error {
	return fs.WalkDir(src, ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() || strings.HasSuffix(name, "_test.go") {
			return err
		}
		if ext := filepath.Ext(name); ext != ".go" && ext != ".s" && name != "go.mod" && name != "LICENSE" && name != "NOTICE" {
			return nil
		}

		b, err := fs.ReadFile(src, name)
		if err != nil {
			return err
		}
		to := filepath.Join(dir, filepath.FromSlash(name))
		if err := os.MkdirAll(filepath.Dir(to), 0o777); err != nil {
			return err
		}
		return os.WriteFile(to, b, 0o666)
	})
}

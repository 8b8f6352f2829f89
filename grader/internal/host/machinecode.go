//go:build !js

package host

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader/internal/cache"
)

// wazero verifies only a part of the files in its cache, and it fails if it can't write there. So it
// gets a temporary folder with verified copies. Each of our files holds the name of one of
// wazero's, a newline, and its content.

// functionsPrefix begins the name of the file in which fastwazero keeps functions for the next module.
const functionsPrefix = "0000000000000000"

// withMachineCode calls compile with a folder for wazero's cache, and keeps in dir what it adds.
func withMachineCode(dir string, wasm []byte, compile func(tmp string) error) error {
	tmp, err := os.MkdirTemp("", "raftlab-code-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(tmp)
	module, functions := filepath.Join(dir, fmt.Sprintf("%x.code", sha256.Sum256(wasm))), filepath.Join(dir, "last.functions")
	copied := time.Unix(1e9, 0) // tells our copy from the files that wazero writes
	kept := cache.Read(module)
	if kept == nil {
		kept = cache.Read(functions)
	}
	if name, code, ok := bytes.Cut(kept, []byte("\n")); ok && filepath.IsLocal(string(name)) {
		file := filepath.Join(tmp, string(name))
		if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, code, 0o600)); err != nil {
			return err
		}
		os.Chtimes(file, copied, copied)
	}
	if err := compile(tmp); err != nil {
		return err
	}

	files := os.DirFS(tmp)
	names, _ := fs.Glob(files, "*/*")
	for _, name := range names {
		if info, err := fs.Stat(files, name); err != nil || info.ModTime().Equal(copied) {
			continue
		}
		to := module
		if strings.HasPrefix(path.Base(name), functionsPrefix) {
			to = functions
		}
		if code, err := fs.ReadFile(files, name); err == nil {
			cache.Write(to, append([]byte(name+"\n"), code...))
		}
	}
	cache.Trim(dir, cache.MaxSize())
	return nil
}

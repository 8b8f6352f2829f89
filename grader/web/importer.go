//go:build js && wasm

package web

import (
	"bytes"
	"fmt"
	"go/token"
	"go/types"

	"golang.org/x/tools/go/gcexportdata"

	"github.com/raftlab/raftlab/grader/build"
)

// manifest contains the fields of manifest.json that this program needs. That file is written by wasm/toolchain.
type manifest struct {
	build.Library
	// Export maps an import path to the byte range of the package's export data in the file export.pack.
	Export map[string]byteRange `json:"export"`
	// Modules holds the source files of the bundled third-party module, by their paths in a module cache.
	Modules map[string]string `json:"modules"`
}

type byteRange struct {
	At   int `json:"at"`
	Size int `json:"size"`
}

// importer reads the types of the standard library from its export data.
type importer struct {
	m    *manifest
	data []byte // the contents of export.pack
	fset *token.FileSet
	pkgs map[string]*types.Package // the packages read so far, by import path
}

func newImporter(m *manifest, data []byte) *importer {
	return &importer{m: m, data: data, fset: token.NewFileSet(), pkgs: make(map[string]*types.Package)}
}

// Import implements types.Importer.
func (imp *importer) Import(path string) (*types.Package, error) {
	if p := imp.pkgs[path]; p != nil && p.Complete() {
		return p, nil
	}

	at, ok := imp.m.Export[path]
	if !ok || at.At < 0 || at.Size < 0 || at.At+at.Size > len(imp.data) {
		return nil, fmt.Errorf("a server may not import package %s", path)
	}
	r, err := gcexportdata.NewReader(bytes.NewReader(imp.data[at.At : at.At+at.Size]))
	if err != nil {
		return nil, err
	}
	return gcexportdata.Read(r, imp.fset, imp.pkgs, path)
}

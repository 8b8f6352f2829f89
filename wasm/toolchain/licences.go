//go:build !js

package main

import (
	"bytes"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// writeLicences writes licences.txt. The file starts with Go's licence and patent grant. Then come the third-party
// copyright notices from the source of the compiler, the linker and all packages in the downloads. Each notice
// appears once, with a list of the files that contain it. The licence of the bundled module comes last.
func (c *collector) writeLicences() error {
	var out bytes.Buffer
	fmt.Fprintf(&out, "The Go compiler, the Go linker and the Go standard library of %s, unmodified,\nas compiled to WebAssembly for this website. Their licences and notices follow.\n", c.manifest.Go)
	for _, name := range []string{"LICENSE", "PATENTS"} {
		b, err := os.ReadFile(filepath.Join(c.goroot, name))
		if err != nil {
			return fmt.Errorf("the licence of Go: %w", err)
		}
		fmt.Fprintf(&out, "\n==== Go: %s\n\n%s", name, b)
	}

	packages := append(strings.Fields(commonPackages), c.allowed...)
	sourceFiles, err := c.runGo("", append([]string{"list", "-deps", "-f",
		"{{$d := .Dir}}{{range .GoFiles}}{{$d}}/{{.}}\n{{end}}{{range .SFiles}}{{$d}}/{{.}}\n{{end}}", "cmd/compile",
		"cmd/link"}, packages...)...)
	if err != nil {
		return err
	}

	notices := make(map[string][]string) // maps the text of a notice to the paths that carry it
	vendored := make(map[string]bool)    // the roots of vendored modules, such as cmd/vendor/golang.org/x/sys
	for file := range strings.FieldsSeq(string(sourceFiles)) {
		rel, err := filepath.Rel(filepath.Join(c.goroot, "src"), file)
		if err != nil || strings.HasPrefix(rel, "..") {
			return fmt.Errorf("want a file of Go's source, found %s", file)
		}
		rel = filepath.ToSlash(rel)
		if before, after, ok := strings.Cut("/"+rel, "/vendor/"); ok {
			words := strings.SplitN(after, "/", 4)
			moduleRoot := strings.Join([]string{before, "vendor", words[0], words[1], words[2]}, "/")
			vendored[strings.TrimPrefix(moduleRoot, "/")] = true
		}

		src, err := os.ReadFile(file)
		if err != nil {
			return err
		}
		for _, n := range thirdPartyNotices(string(src)) {
			notices[n] = append(notices[n], rel)
		}
	}

	for _, v := range slices.Sorted(maps.Keys(vendored)) {
		for _, name := range []string{"LICENSE", "PATENTS"} {
			if b, err := os.ReadFile(filepath.Join(c.goroot, "src", filepath.FromSlash(v), name)); err == nil {
				notices[string(b)] = append(notices[string(b)], v)
			}
		}
	}

	// Sort by first path, and by text if a path has several notices.
	texts := slices.Sorted(maps.Keys(notices))
	slices.SortStableFunc(texts, func(a, b string) int { return strings.Compare(notices[a][0], notices[b][0]) })
	for _, n := range texts {
		files := slices.Compact(slices.Sorted(slices.Values(notices[n])))
		fmt.Fprintf(&out, "\n==== %s\n\n%s\n", strings.Join(files, "\n     "), strings.TrimSpace(n))
	}

	licence, err := os.ReadFile(filepath.Join(c.bundled.Dir, "LICENSE"))
	if err != nil {
		return fmt.Errorf("the licence of %s: %w", bundledModule, err)
	}
	fmt.Fprintf(&out, "\n==== %s %s, included as source code\n\n%s", bundledModule, c.bundled.Version, licence)
	return os.WriteFile(filepath.Join(c.dir, "licences.txt"), out.Bytes(), 0o666)
}

// thirdPartyNotices returns the comments in a source file that state a copyright other than the Go authors'.
func thirdPartyNotices(src string) []string {
	var found, block []string
	// flush ends the current block of comment lines, and keeps the block if it is a third-party copyright notice.
	flush := func() {
		text := strings.Join(block, "\n")
		own := strings.Contains(text, "The Go Authors. All rights reserved.") && strings.Count(text, "opyright") == 1
		if strings.Contains(text, "opyright") && !own &&
			(strings.Contains(text, "©") || strings.Contains(text, "(c)") || strings.Contains(text, "(C)") ||
				strings.Contains(text, "Copyright 1") || strings.Contains(text, "Copyright 2")) {
			found = append(found, text)
		}
		block = nil
	}

	for line := range strings.Lines(src) {
		text, ok := strings.CutPrefix(strings.TrimRight(line, "\r\n"), "//")
		if ok {
			block = append(block, strings.TrimPrefix(text, " "))
			continue
		}
		flush()
	}
	flush()
	return found
}

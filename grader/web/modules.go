//go:build js && wasm

package web

import (
	"maps"
	"path"
)

// modulesDir is the folder for the website's third-party modules among the student's files. The search for a lab's
// packages skips it, because its name starts with a dot.
const modulesDir = ".raftlab-modules"

// withModules returns a copy of the student's files that also contains modulesDir.
func (m *manifest) withModules(files map[string]string) map[string]string {
	all := make(map[string]string)
	maps.Copy(all, files)
	for name, text := range m.Modules {
		all[path.Join(modulesDir, name)] = text
	}
	return all
}

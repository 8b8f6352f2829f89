package intake

import (
	"errors"
	"os"
	"path"

	"github.com/raftlab/raftlab/internal/archive"
)

// Extract writes the code in an archive to the folder dir. It never replaces a file, or writes outside of dir.
//
// It reads the archive as ReadSubmission does, but also keeps vendored modules, go.work, and files with the base names
// in `keep`. Other files are empty.
func Extract(name, dir string, keep ...string) error {
	b, err := readArchive(name)
	if err != nil {
		return err
	}
	var keeps func(name string) bool
	files, err := collect(func(t *importer) error {
		t.keepsVendor = true
		t.keptNames = append([]string{"go.work", "modules.txt"}, keep...)
		keeps = t.keeps
		return t.unpack(archive.ByName(name), b)
	})
	if err != nil {
		return err
	}
	if rejection := CheckUnpacked(files); rejection != nil {
		return rejection
	}

	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()

	for _, name := range files.names() {
		// It doesn't matter if this system forbids the name of a lab report, for example.
		if err := writeEntry(root, name, files.entries[name]); err != nil && keeps(name) {
			return err
		}
	}
	return nil
}

func writeEntry(root *os.Root, name string, e entry) error {
	if err := root.MkdirAll(path.Dir(name), 0o700); err != nil {
		return err
	}
	if !e.mode.IsRegular() {
		// The build must see the link to refuse it, but nothing may follow it.
		return root.Symlink(".missing", name)
	}

	f, err := root.OpenFile(name, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	_, err = f.Write(e.data)
	return errors.Join(err, f.Close())
}

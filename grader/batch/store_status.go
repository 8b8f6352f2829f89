package batch

// This file avoids reading a file again that hasn't changed. A course of 300 students has 1.5 GB of gradings and reports,
// and each command must notice if one of them was edited.
//
// Like Git's index, a memo keeps the hash of each file under the file's path and status: its inode, its size, and the
// times of its last change. The kernel sets one of these times, and no program can set it back. A file with another
// status, as in a new clone, is simply read again. Only files that grade has written are treated in this way. The
// instructor's own files are read by every command.

import (
	"path/filepath"
	"time"
)

// isSettled reports whether a file's last change is old enough that another edit would get a different timestamp. File
// systems have a resolution of 10 ms or better, or of up to 2 s if their timestamps are whole seconds.
func (c *cache) isSettled(changed time.Time) bool {
	tick := 10 * time.Millisecond
	if changed.Nanosecond() == 0 {
		tick = 2 * time.Second
	}
	return c.started.Sub(changed) > 2*tick
}

// inspect returns the result of `read`, such as a hash, which must depend only on the contents of the named files. It
// skips that function, and so any side effect, if all the files exist and haven't changed since the last command called
// it. `kind` tells different functions apart.
func (c *cache) inspect(kind string, names []string, read func() (string, error)) (string, error) {
	// Take the status before reading. If a file changes in between, the result is stored under the old status, which no
	// later command looks up.
	key := []byte(kind)
	for _, name := range names {
		status, changed, err := fileStatus(name)
		if err != nil || !c.isSettled(changed) {
			return read()
		}
		// The status alone may be that of another file. exFAT, for one, numbers its inodes anew at each mount, and keeps
		// only whole seconds. The path is relative, so that it doesn't depend on the folder in which grade runs.
		if relative, err := filepath.Rel(c.dir, name); err == nil {
			name = relative
		}
		key = append(append(append(key, name...), 0), status...)
	}

	if known, ok := c.files.get(string(key)); ok {
		return string(known), nil
	}
	result, err := read()
	if err == nil {
		c.files.put(string(key), []byte(result))
	}
	return result, err
}

//go:build unix

package batch

import (
	"encoding/binary"
	"time"

	"golang.org/x/sys/unix"
)

// fileStatus returns bytes that differ after any change of a file, and the time of its last change.
func fileStatus(name string) (status []byte, changed time.Time, err error) {
	var s unix.Stat_t
	if err := unix.Stat(name, &s); err != nil {
		return nil, changed, err
	}

	// Some file systems, such as mounted cloud drives, keep only the modification time.
	modified, changed := time.Unix(s.Mtim.Unix()), time.Unix(s.Ctim.Unix())
	status, err = binary.Append(nil, binary.LittleEndian,
		[]int64{int64(s.Ino), s.Size, modified.UnixNano(), changed.UnixNano()})
	if modified.After(changed) {
		changed = modified
	}
	return status, changed, err
}

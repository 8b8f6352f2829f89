package safewrite

// On Windows, a file can't be renamed, replaced or removed while another program has it open. Virus scanners, search
// indexers and editors open each new file for a moment, so this file tries those operations again.

import (
	"os"
	"time"
)

// patience is how long an operation waits for a file that is in use.
const patience = 2 * time.Second

func rename(from, to string) error {
	return retry(isInUse, func() error { return os.Rename(from, to) })
}

func remove(name string) error {
	return retry(isInUse, func() error { return os.Remove(name) })
}

// retry repeats an operation while it fails with a temporary error, for at most the time `patience`.
func retry(isTemporary func(error) bool, operation func() error) error {
	deadline := time.Now().Add(patience)
	for pause := time.Millisecond; ; pause = min(2*pause, 100*time.Millisecond) {
		err := operation()
		if err == nil || !isTemporary(err) || time.Until(deadline) < pause {
			return err
		}
		time.Sleep(pause)
	}
}

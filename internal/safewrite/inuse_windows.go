package safewrite

import (
	"errors"

	"golang.org/x/sys/windows"
)

// isInUse reports whether an operation may have failed only because another program has the file open. Windows reports
// an open source of a rename as a sharing violation, and an open destination as denied access.
func isInUse(err error) bool {
	return errors.Is(err, windows.ERROR_SHARING_VIOLATION) || errors.Is(err, windows.ERROR_ACCESS_DENIED)
}

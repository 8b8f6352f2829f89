//go:build !unix

package batch

import (
	"errors"
	"time"
)

// fileStatus always fails, so every file is read. On Windows, any program can set the times of a file back.
func fileStatus(string) (status []byte, changed time.Time, err error) {
	return nil, changed, errors.ErrUnsupported
}

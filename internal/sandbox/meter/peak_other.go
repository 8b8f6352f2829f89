//go:build !unix

package meter

import "os"

// peakMemory returns 0, because memory is not measured on this platform.
func peakMemory(*os.ProcessState) int64 { return 0 }

package addrspace

import (
	"fmt"
	"os"
	"strings"
	"syscall"
)

// init exits with a message if the limit on address space is below requiredBytes.
func init() {
	var limit syscall.Rlimit
	if syscall.Getrlimit(syscall.RLIMIT_AS, &limit) != nil || limit.Cur >= requiredBytes {
		return
	}

	text := "grade: the limit on address space (ulimit -v) is too low: it is %d KiB, and %d KiB are needed\n"
	if strings.HasPrefix(os.Getenv("LC_ALL")+os.Getenv("LC_MESSAGES")+os.Getenv("LANG"), "zh") {
		text = "grade：地址空间的上限（ulimit -v）太低：现在是 %d KiB，需要 %d KiB\n"
	}
	fmt.Fprintf(os.Stderr, text, limit.Cur>>10, requiredBytes>>10)
	os.Exit(4) // the value of session.ExitInternal
}

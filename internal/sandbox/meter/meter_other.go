//go:build !linux

package meter

import "time"

// CanAllocate returns false. The grader sets no kernel limit on memory here, so only the machine refuses allocations.
func CanAllocate(int64) bool { return false }

// CanWriteFile returns false. The grader doesn't limit the size of a compiler's files here, so only the machine does.
func CanWriteFile(int64) bool { return false }

// treeCPU returns 0, because running processes are measured only on Linux.
func treeCPU(int) time.Duration { return 0 }

package meter

import (
	"bytes"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// CanAllocate reports whether this machine lets a child process allocate the given number of bytes. If so, a child
// whose allocation was refused asked for more than that.
func CanAllocate(size int64) bool {
	if !limitAllows(syscall.RLIMIT_DATA, size) {
		return false
	}

	// A shared mapping counts toward the limits on address space and on overcommitted memory, but not toward this
	// process's RLIMIT_DATA. It uses no real memory, because nothing touches it.
	b, err := syscall.Mmap(-1, 0, int(size), syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED|syscall.MAP_ANON)
	return err == nil && syscall.Munmap(b) == nil
}

// CanWriteFile reports whether this machine's limit on file size lets a child process write the given number of bytes.
func CanWriteFile(size int64) bool { return limitAllows(syscall.RLIMIT_FSIZE, size) }

// limitAllows checks the hard limit, because the grader raises the soft limits of its child processes up to that.
func limitAllows(resource int, size int64) bool {
	var limit syscall.Rlimit
	return syscall.Getrlimit(resource, &limit) == nil && limit.Max >= uint64(size)
}

// tick is the unit of the times in /proc/PID/stat.
const tick = 10 * time.Millisecond

// treeCPU returns the CPU time of a running process and all its descendants.
func treeCPU(root int) time.Duration {
	cpu := make(map[int]time.Duration)
	children := make(map[int][]int)
	names, _ := filepath.Glob("/proc/[0-9]*/stat")
	for _, name := range names {
		stat, err := os.ReadFile(name)
		// The fields follow the program's name, which is in parentheses and may contain spaces.
		fields := strings.Fields(string(stat[bytes.LastIndexByte(stat, ')')+1:]))
		if err != nil || len(fields) < 15 {
			continue // the process has just ended
		}

		pid, _ := strconv.Atoi(filepath.Base(filepath.Dir(name)))
		parent, _ := strconv.Atoi(fields[1])
		children[parent] = append(children[parent], pid)
		for _, field := range fields[11:15] { // user and system time, of the process and of its finished children
			ticks, _ := strconv.ParseInt(field, 10, 64)
			cpu[pid] += time.Duration(ticks) * tick
		}
	}

	var total time.Duration
	for todo := []int{root}; len(todo) > 0; todo = todo[1:] {
		pid := todo[0]
		total += cpu[pid]
		todo = append(todo, children[pid]...)
		delete(children, pid) // a process ID that was reused during the scan could form a cycle
	}
	return total
}

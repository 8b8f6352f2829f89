package confine

import (
	"fmt"
	"os"
	"runtime/metrics"
	"time"
)

// KernelLimitsMemory reports whether the kernel can limit memory on this system. If not, the grading process monitors
// its own memory, but the compilers that it starts have no limit.
const KernelLimitsMemory = !lacksMemory

const watchInterval = 250 * time.Millisecond

// If a process exceeds its memory or CPU limit, startWatchdog prints one of these messages and exits. Death.Verdict
// recognizes them in the process's stderr.
const (
	outOfMemoryMessage = "fatal error: over the limit on memory"
	outOfCPUMessage    = "fatal error: out of processor time"
)

// startWatchdog enforces the limits that the kernel can't. It starts a goroutine that exits the process if a limit is
// exceeded. The goroutine polls, and doesn't measure child processes, so it is only precise enough as a safety net.
func startWatchdog(lim Limits) {
	var memory, cpu func() int64
	if lacksMemory {
		memory = memoryUsed
	}
	if lacksCPU {
		cpu = cpuUsed
	}
	if memory == nil && cpu == nil {
		return
	}

	go watch(lim, watchInterval, memory, cpu, func(message string) {
		os.Stderr.WriteString(message + "\n")
		os.Exit(2)
	})
}

// watch polls the functions memory (in bytes) and cpu (in nanoseconds), either of which may be nil. When a value
// exceeds its limit, watch calls the function end and returns.
func watch(lim Limits, every time.Duration, memory, cpu func() int64, end func(message string)) {
	for ; ; time.Sleep(every) {
		if memory != nil {
			if n := memory(); n > lim.Memory {
				end(fmt.Sprintf("%s: %d bytes", outOfMemoryMessage, n))
				return
			}
		}
		if cpu != nil {
			if n := cpu(); n > int64(lim.CPU)*int64(time.Second) {
				end(fmt.Sprintf("%s: %d ns", outOfCPUMessage, n))
				return
			}
		}
	}
}

// memoryUsed returns the number of bytes that the Go runtime obtained from the system and has not released.
// This includes the WebAssembly memories of the student's servers.
func memoryUsed() int64 {
	s := []metrics.Sample{{Name: "/memory/classes/total:bytes"}, {Name: "/memory/classes/heap/released:bytes"}}
	metrics.Read(s)
	return int64(s[0].Value.Uint64() - s[1].Value.Uint64())
}

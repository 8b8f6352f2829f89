package confine

import (
	"fmt"
	"os"
	"runtime/metrics"
	"time"
)

// Unlimited reports which resources the kernel can't limit on this system. There, the grading
// process watches itself, but its compilers have no limit.
func Unlimited() (memory, cpu bool) { return lacksMemory, lacksCPU }

const watchInterval = 250 * time.Millisecond

// The messages of a process that ended itself. Died looks for them.
const (
	outOfMemoryMessage = "fatal error: out of memory"
	outOfCPUMessage    = "fatal error: out of processor time"
)

// startWatchdog ends this process when it exceeds a limit that the kernel doesn't enforce. It checks
// only now and then, and doesn't see other processes. So it suits limits far above what a
// correct grading needs.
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

// watch checks the meters, in bytes and ns, until one exceeds lim. A nil meter is ignored.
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

// memoryUsed returns the memory that this process has from the system, in bytes. It includes the
// servers' memories.
func memoryUsed() int64 {
	s := []metrics.Sample{{Name: "/memory/classes/total:bytes"}, {Name: "/memory/classes/heap/released:bytes"}}
	metrics.Read(s)
	return int64(s[0].Value.Uint64() - s[1].Value.Uint64())
}

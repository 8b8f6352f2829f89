// Command bench compares raftlab's Raft with go.etcd.io/raft/v3 and
// github.com/hashicorp/raft. It measures the CPU time per entry, from proposing it to
// applying it on all nodes, in memory. It also measures how many virtual seconds of a
// cluster with five servers can be simulated per CPU second. The command is a separate
// module, so the project does not depend on the other implementations.
package main

import (
	"flag"
	"fmt"
	"os"
	"runtime"
	"runtime/pprof"
	"syscall"
	"time"
)

// A cluster replicates commands.
type cluster interface {
	// commit proposes `count` copies of the command together, and returns when all nodes have applied them.
	commit(count int, command []byte)
	close()
}

// A row is one workload in the printed table. It gives the number of nodes, the size of a command in bytes, the number
// of commands that are proposed together, and whether messages are encoded and decoded.
type row struct {
	nodes, size, inflight int
	encode                bool
}

// result is the average cost of replicating one log entry.
type result struct {
	cpu           time.Duration
	allocs, bytes float64
}

func cpuTime() time.Duration {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		panic(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// measure runs the workload r on c until it has used the given budget of CPU time. Before that, it warms up for a
// tenth of the budget.
func measure(c cluster, r row, budget time.Duration) result {
	defer c.close()
	command := make([]byte, r.size)
	run := func(budget time.Duration) (entries int, used time.Duration) {
		start := cpuTime()
		for used < budget {
			for range max(1, 256/r.inflight) { // commit at least 256 entries between two readings of the clock
				c.commit(r.inflight, command)
				entries += r.inflight
			}
			used = cpuTime() - start
		}
		return entries, used
	}

	run(budget / 10)
	runtime.GC()

	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	entries, used := run(budget)
	runtime.ReadMemStats(&after)

	n := float64(entries)
	return result{used / time.Duration(entries), float64(after.Mallocs-before.Mallocs) / n,
		float64(after.TotalAlloc-before.TotalAlloc) / n}
}

func main() {
	budget := flag.Duration("time", 300*time.Millisecond, "CPU time of each measurement")
	peers := flag.Bool("hashicorp", true, "also run hashicorp/raft")
	only := flag.String("only", "", "run only this part: entries or simulation")
	profile := flag.String("profile", "",
		"write a CPU profile of raftlab's Raft (3 nodes, 16 B, 64 in flight) to this file and exit")
	flag.Parse()

	if *profile != "" {
		f, err := os.Create(*profile)
		if err != nil {
			panic(err)
		}
		r := row{3, 16, 64, false}
		pprof.StartCPUProfile(f)
		fmt.Println(measure(newCore(r), r, 10**budget))
		pprof.StopCPUProfile()
		return
	}

	if *only != "simulation" {
		entries(*budget, *peers)
	}
	if *only != "entries" {
		simulations(*budget)
	}
}

// entries prints the cost of one entry for each workload. A ratio is the other implementation's
// CPU time divided by raftlab's, so a ratio above 1 means that raftlab's Raft needs less time.
func entries(budget time.Duration, hashicorp bool) {
	fmt.Println("per entry, from proposing it to applying it on all nodes; " +
		"etcd: the better of one Propose per command and one MsgProp for all")
	fmt.Printf("%-36s | %7s %7s %7s | %7s %7s %7s | %6s | %8s %7s %7s\n", "nodes, bytes, in flight",
		"raft ns", "allocs", "B", "etcd ns", "allocs", "B", "ratio", "hashi ns", "allocs", "ratio")
	for _, encode := range []bool{false, true} {
		for _, nodes := range []int{3, 5} {
			for _, size := range []int{16, 1024} {
				for _, inflight := range []int{1, 64, 1024} {
					r := row{nodes, size, inflight, encode}
					name := fmt.Sprintf("%d nodes, %4d B, %4d in flight", nodes, size, inflight)
					if encode {
						name += ", enc"
					}
					own := measure(newCore(r), r, budget)
					etcd := measure(newEtcd(r, false), r, budget)
					if inflight > 1 {
						if batch := measure(newEtcd(r, true), r, budget); batch.cpu < etcd.cpu {
							etcd = batch
						}
					}
					ratio := float64(etcd.cpu) / float64(own.cpu)
					fmt.Printf("%-36s | %7d %7.2f %7.0f | %7d %7.2f %7.0f | %5.1fx |", name,
						own.cpu, own.allocs, own.bytes, etcd.cpu, etcd.allocs, etcd.bytes, ratio)
					if hashicorp && !encode { // hashicorp's in-memory transport does not encode messages
						h := measure(newHashicorp(r), r, budget)
						fmt.Printf(" %8d %7.1f %6.1fx", h.cpu, h.allocs, float64(h.cpu)/float64(own.cpu))
					}
					fmt.Println()
				}
			}
		}
	}
}

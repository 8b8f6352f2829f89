package acceptance

// This file checks the sentences about the holder of a lock. It reads the kit's own list of held locks and Go's stack
// traces, and not the records from which the sentences come.

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/internal/sim"
)

var lockSentences = []causeSentence{
	{"deadlock", "blocks-with-lock", func(c *claim, server int, function string) {
		d := c.requireDump(server)
		d.requireTaken(function)
		c.require(slices.ContainsFunc(d.goroutines, func(g string) bool { return runsIn(g, function) && !waitsForLock(g) }),
			"a goroutine in that function waits for something other than a lock")
	}},
	{"locked-twice", "locks-again", func(c *claim, server int, taker, waiter string) {
		d := c.requireDump(server)
		d.requireTaken(taker)
		d.requireWaiter(waiter)
	}},
	{"lock-cycle", "locks-in-cycle", func(c *claim, server int, first, second string) {
		d := c.requireDump(server)
		c.require(strings.Count(d.locks, " held since ") >= 2, "two locks are held")
		d.requireWaiter(first)
		d.requireWaiter(second)
	}},
	{"endless-loop", "loops-with-lock", func(c *claim, server int, function string) {
		d := c.requireDump(server)
		c.require(strings.Contains(d.locks, " held since "), "a lock is held")
		c.require(slices.ContainsFunc(d.goroutines, func(g string) bool {
			return runsIn(g, function) && strings.Contains(g, "sched.(*Loop).")
		}), "the kit interrupts a loop in that function")
	}},
}

// A serverDump is a server's answer to the test's request for its locks and goroutines.
type serverDump struct {
	claim      *claim
	time       sim.Time
	locks      string
	goroutines []string
}

// requireDump returns the server's last dump up to the failure, in which a goroutine must wait for a lock.
func (c *claim) requireDump(server int) serverDump {
	request := findLast(c.eventsOf(server, sim.RecRequest), func(e *runEvent) bool { return e.Name == "dump" })
	c.require(request != nil && c.answerTo(request) != nil, "the server has listed its goroutines")
	locks, stacks, _ := strings.Cut(string(c.answerTo(request).Data), "\n\n")
	d := serverDump{c, request.T, locks, strings.Split(stacks, "\n\n")}
	c.require(slices.ContainsFunc(d.goroutines, waitsForLock), "a goroutine waits for a lock")
	return d
}

// requireTaken requires that a function has taken a lock at the time of the claim, and that the lock is still held.
func (d serverDump) requireTaken(function string) {
	held := regexp.MustCompile(`held since (\d+) us by \S+\.` + function + `[. ]`).FindStringSubmatch(d.locks)
	d.claim.require(held != nil, "%s has taken a lock that is still held", function)
	age, _ := strconv.Atoi(held[1])
	delay := d.time - sim.Time(age)*sim.Microsecond - d.claim.time
	d.claim.require(0 <= delay && delay < maxDelay, "it takes the lock at that time")
}

func (d serverDump) requireWaiter(function string) {
	d.claim.require(slices.ContainsFunc(d.goroutines, func(g string) bool { return runsIn(g, function) && waitsForLock(g) }),
		"%s waits for a lock", function)
}

func runsIn(stack, function string) bool {
	callers, _, _ := strings.Cut(stack, "\ncreated by ")
	return regexp.MustCompile(`\.` + function + `[.(]`).MatchString(callers)
}

func waitsForLock(stack string) bool {
	return strings.Contains(stack, " [sync.Mutex.") || strings.Contains(stack, " [sync.RWMutex.")
}

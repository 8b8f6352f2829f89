package main

// This file reads the lines that you type.

import (
	"bufio"
	"fmt"
	"math"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/raftlab/raftlab/grader/internal/learn/realcluster/lab/labrpc"
)

const consoleHelp = `
  status    shows what each server believes. To add its log, see README.md
  cut 1     cuts S1 off from the others, and "heal" connects it again
  @1 LINE   sends a line only to S1, even if it is cut off
  kill 1    kills S1, and "restart 1" starts it again
  help      shows this list. Ctrl-C ends the program`

const outcomeUnknown = "S%d no longer leads, so %q may or may not be committed.\n"

var lineForOneServer = regexp.MustCompile(`^@[Ss]?\d+(\s|$)`)

// runConsole returns at the end of the input. If this process is a single server, servers is nil.
func runConsole(c cluster, servers processes) {
	fmt.Println(c.help + consoleHelp)
	peers := c.dial()
	go func() {
		if state := lastingState(peers, nil); state != hasLeader {
			fmt.Println(state) // the likely reason why the new cluster elects no leader
		}
	}()

	run := c.connect(peers)
	previous := make(chan struct{}) // closed when the previous command is done
	close(previous)

	input := bufio.NewScanner(os.Stdin)
	input.Buffer(nil, math.MaxInt)
	for input.Scan() {
		line := strings.TrimSpace(input.Text())
		switch words := strings.Fields(line); {
		case line == "":
		case len(line) > 64<<10:
			fmt.Println("This line is ignored, because it is longer than 64 KiB.")
		case line == "help":
			fmt.Println(c.help + consoleHelp)
		case line == "status":
			printReplies(peers, "Monitor.Status", struct{}{})
		case line == "heal":
			printReplies(peers, "Monitor.Cut", []int{})
		case words[0] == "cut":
			if group := c.parseServers(words[1:]); group != nil {
				printReplies(peers, "Monitor.Cut", group)
			}
		case servers == nil && (words[0] == "kill" || words[0] == "restart"):
			fmt.Println("This terminal runs only one server. Stop it with Ctrl-C.")
		case words[0] == "kill":
			servers.kill(c.parseServers(words[1:])...)
		case words[0] == "restart":
			servers.restart(c.parseServers(words[1:])...)
		case lineForOneServer.MatchString(line) && len(words) == 1:
			fmt.Printf("Add the line to send, as in \"%s LINE\".\n", line)
		case lineForOneServer.MatchString(line):
			for _, me := range c.parseServers(words[:1]) {
				go runAt(c, me, strings.TrimSpace(line[len(words[0]):]))
			}
		default:
			// A command may wait for a server that you have yet to restart. So it runs in the
			// background, after the previous one.
			done := make(chan struct{})
			go func(previous chan struct{}) {
				<-previous
				run(line)
				close(done)
			}(previous)
			previous = done
			await(done, peers, c.todo)
		}
	}
	if err := input.Err(); err != nil {
		fmt.Println("Cannot read the next line:", err)
	}
}

// parseServers returns the servers with names such as "0" or "S0", or nil after a mistake.
func (c cluster) parseServers(names []string) (servers []int) {
	if len(names) == 0 {
		fmt.Printf("Add the number of a server, from 0 to %d.\n", len(c.addrs)-1)
	}
	for _, name := range names {
		me, err := strconv.Atoi(strings.TrimLeft(name, "@Ss"))
		if err != nil || me < 0 || me >= len(c.addrs) {
			fmt.Printf("There is no server %q. They are 0 to %d.\n", name, len(c.addrs)-1)
			return nil
		}
		servers = append(servers, me)
	}
	return slices.Compact(slices.Sorted(slices.Values(servers)))
}

// printReplies calls a method of Monitor on all servers, and prints each server's own view.
func printReplies(peers []*labrpc.ClientEnd, method string, args any) {
	rows := slices.Repeat([]string{"doesn't answer"}, len(peers))
	statuses := askAll(peers, method, args)
	for range peers {
		if status := <-statuses; status.Answered {
			rows[status.Server] = status.String()
		}
	}
	for me, row := range rows {
		fmt.Printf("S%d: %s\n", me, row)
	}
}

// runAt runs a line with a new client that reaches only server me, and only during its term.
func runAt(c cluster, me int, line string) {
	peer := c.dial()[me]
	before := statusOf(peer)
	if !before.IsLeader {
		fmt.Printf("S%d doesn't lead, so it takes no commands.\n", me)
		return
	}
	fmt.Printf("Waiting for S%d to answer %q. You can go on typing.\n", me, line)

	var isOver atomic.Bool
	peer.IsCut = isOver.Load
	go func() {
		c.connect(slices.Repeat([]*labrpc.ClientEnd{peer}, len(c.addrs)))(line)
		isOver.Store(true)
	}()
	for !isOver.Load() && statusOf(peer).Term == before.Term {
		time.Sleep(pollInterval)
	}
	time.Sleep(time.Second) // an answer may be on its way
	if !isOver.Swap(true) {
		fmt.Printf(outcomeUnknown, me, line)
	}
}

// await waits for a command. If that takes too long, it prints the likely reason and returns.
func await(done chan struct{}, peers []*labrpc.ClientEnd, todo string) {
	state := lastingState(peers, done)
	if state == hasLeader {
		state += " " + todo
	}
	if state != "" {
		fmt.Println("The command is still waiting.\n" + state)
	}
}

// patience is the time between two checks of the cluster. It is longer than an election.
const patience = 2500 * time.Millisecond

// lastingState returns the cluster's state once two checks in a row agree, or "" if done is
// closed first. One check isn't enough, because a correct Raft has no leader during an election.
func lastingState(peers []*labrpc.ClientEnd, done chan struct{}) string {
	previous := ""
	for {
		select {
		case <-done:
			return ""
		case <-time.After(patience):
		}

		state := describeState(peers)
		if state == previous {
			return state
		}
		previous = state
	}
}

const hasLeader = "There is a leader."

// describeState returns hasLeader, or the reason why the cluster can't commit anything.
func describeState(peers []*labrpc.ClientEnd) string {
	leader, answers := findLeader(peers)
	connected := len(peers) - len(leader.Cut)
	switch {
	case leader.IsLeader && connected > len(peers)/2:
		return hasLeader
	case len(answers) <= len(peers)/2:
		return fmt.Sprintf("Raft needs a majority, but only %d of %d servers answered.", len(answers), len(peers))
	case len(answers[0].Cut) > 0:
		return `No majority has a leader, and the network is cut. Type "heal".`
	case len(peers) == 1:
		return "No server leads. A single server must count its vote without any reply."
	}
	return "No server leads. If your Raft is unfinished, write part 1 next: election."
}

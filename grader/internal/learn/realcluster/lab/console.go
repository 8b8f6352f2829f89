package main

// This file reads the lines that you type.

import (
	"bufio"
	"fmt"
	"log"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader/internal/learn/realcluster/lab/labrpc"
)

// runConsole returns at the end of the input. If this process is a single server, servers is nil.
func runConsole(c cluster, servers processes) {
	fmt.Println(c.help)
	if servers != nil {
		fmt.Println(`"kill 0" kills server S0, and "restart 0" starts it again. Ctrl-C stops all.`)
	}

	peers := c.dial()
	go awaitFirstLeader(peers)

	run := c.connect(peers)
	previous := make(chan struct{}) // closed when the previous command is done
	close(previous)

	input := bufio.NewScanner(os.Stdin)
	for input.Scan() {
		line := strings.TrimSpace(input.Text())
		if line == "" {
			continue
		}

		switch words := strings.Fields(line); words[0] {
		case "kill":
			forServers(servers, words[1:], servers.kill)
		case "restart":
			forServers(servers, words[1:], servers.restart)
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
		log.Printf("cannot read the next line: %v", err)
	}
}

// forServers calls do for the servers with the given names, such as "0" or "S0".
func forServers(servers processes, names []string, do func(me int)) {
	if servers == nil {
		fmt.Println("This terminal runs only one server. Stop it with Ctrl-C.")
		return
	}
	if len(names) == 0 {
		fmt.Printf("Add the number of a server, from 0 to %d.\n", len(servers)-1)
	}
	for _, name := range names {
		me, err := strconv.Atoi(strings.TrimLeft(name, "Ss"))
		if err != nil || me < 0 || me >= len(servers) {
			fmt.Printf("There is no server %q. They are 0 to %d.\n", name, len(servers)-1)
			return
		}
		do(me)
	}
}

// awaitFirstLeader prints the likely reason if a new cluster elects no leader.
func awaitFirstLeader(peers []*labrpc.ClientEnd) {
	if state := lastingState(peers, nil); state != hasLeader {
		fmt.Println(state)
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
	switch {
	case answers <= len(peers)/2:
		return fmt.Sprintf("Raft needs a majority, but only %d of %d servers answered.", answers, len(peers))
	case leader == -1 && len(peers) == 1:
		return "No server leads. A single server must count its vote without any reply."
	case leader == -1:
		return "No server leads. If your Raft is unfinished, write part 1 next: election."
	}
	return hasLeader
}

package main

// This file starts and kills the servers' processes.

import (
	"bufio"
	"fmt"
	"io"
	"log"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"time"
)

// processes has one process for each server.
type processes []*process

type process struct {
	cmd   *exec.Cmd
	ended chan struct{} // closed when the process has ended
}

func startProcesses(c cluster) (all processes) {
	// If another cluster has one of the ports, start no server at all.
	for _, addr := range c.addrs {
		listen(addr).Close()
	}
	for me := range c.addrs {
		all = append(all, startProcess(me))
	}
	return all
}

// startProcess runs this program again, with the same flags, as server me.
func startProcess(me int) *process {
	program, err := os.Executable()
	check(err)
	cmd := exec.Command(program, os.Args[1:]...)
	cmd.Args = append(cmd.Args, "-child", "-me", strconv.Itoa(me))

	_, err = cmd.StdinPipe() // cmd keeps it open: see exitWithParent
	check(err)
	output, err := cmd.StdoutPipe()
	check(err)
	cmd.Stderr = cmd.Stdout

	check(cmd.Start())
	fmt.Printf("S%d is process %d\n", me, cmd.Process.Pid)

	p := &process{cmd, make(chan struct{})}
	go func() {
		printLines(me, output)
		cmd.Wait()
		fmt.Printf("S%d has stopped (%v)\n", me, cmd.ProcessState)
		close(p.ended)
	}()
	return p
}

// exitWithParent ends a server's process when its input is closed. The operating system
// closes it when the parent ends for any reason, even after kill -9.
func exitWithParent() {
	io.Copy(io.Discard, os.Stdin)
	os.Exit(0)
}

// exitWithGoRun ends the first process if somebody kills its parent, the command "go run".
// Otherwise, the cluster would keep its ports without a terminal to stop it from.
func exitWithGoRun() {
	for parent := os.Getppid(); os.Getppid() == parent; {
		time.Sleep(100 * time.Millisecond)
	}
	os.Exit(1)
}

// printLines prints a server's output, with the server's name before each line.
func printLines(me int, output io.Reader) {
	reader := bufio.NewReader(output)
	for {
		line, err := reader.ReadString('\n')
		if line != "" {
			fmt.Printf("S%d | %s\n", me, strings.TrimSuffix(line, "\n"))
		}
		if err != nil {
			return
		}
	}
}

// kill is kill -9: a server gets no chance to save anything. It may have ended already.
func (all processes) kill(servers ...int) {
	for _, me := range servers {
		all[me].cmd.Process.Kill()
		<-all[me].ended
	}
}

func (all processes) restart(servers ...int) {
	all.kill(servers...)
	for _, me := range servers {
		all[me] = startProcess(me)
	}
}

func check(err error) {
	if err != nil {
		log.Fatalf("cannot start a server: %v", err)
	}
}

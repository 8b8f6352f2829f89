// This program runs your Raft as a real cluster. Start it with "go run .", and see
// README.md.
//
// It starts itself once for each server (processes.go). Each of these processes
// runs your code (server.go) on a real network (labrpc) and disk (tester). The
// first process reads your lines (console.go), and sends them to a service: a log
// of lines (lines.go), or later your key/value store (store.go).
package main

import (
	"flag"
	"fmt"
	"hash/crc32"
	"log"
	"net"
	"os"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/internal/learn/realcluster/lab/labrpc"
	"github.com/raftlab/raftlab/grader/internal/learn/realcluster/lab/tester"
	"github.com/raftlab/raftlab/labs/kit/raftapi"
)

// A service is a program on top of Raft.
type service struct {
	name string
	help string // what you can type
	todo string // what to write next if there is a leader, but commands don't finish

	// start starts a server. It returns its Raft, and a value with more RPC handlers.
	start func(peers []*labrpc.ClientEnd, me int, disk *tester.Persister) (raftapi.Raft, any)
	// connect returns a function that runs a typed line, and waits until it is done.
	connect func(peers []*labrpc.ClientEnd) func(line string)
}

// newest is the service of the latest lab in this folder. store.go replaces it.
var newest = lines

// A cluster describes the servers. All processes must agree on it.
type cluster struct {
	service
	addrs []string // addrs[i] is the address of server i
}

// id names the cluster's folder, and is sent with each RPC. So a cluster with another
// service or other addresses can neither read this one's files nor vote in its elections.
func (c cluster) id() string {
	return fmt.Sprintf("%s-%08x", c.name, crc32.ChecksumIEEE([]byte(strings.Join(c.addrs, ","))))
}

func (c cluster) dial() (peers []*labrpc.ClientEnd) {
	for _, addr := range c.addrs {
		peers = append(peers, labrpc.Dial(addr, c.id()))
	}
	return peers
}

func main() {
	addrs := flag.String("addrs", "127.0.0.1:7400,127.0.0.1:7401,127.0.0.1:7402",
		"the `addresses` of all servers. Nothing is authenticated, so use only a network that you trust")
	me := flag.Int("me", -1, "run only server `N`, counted from 0")
	onlyRaft := flag.Bool("raft", false, "run only Raft, even if this folder has a key/value store")
	isChild := flag.Bool("child", false, "set by the program itself when it starts a server")
	flag.Parse()
	log.SetFlags(0)

	c := cluster{newest, parseAddrs(*addrs)}
	if *onlyRaft {
		c.service = lines
	}

	switch {
	case flag.NArg() > 0:
		flag.Usage()
		os.Exit(2)
	case *me < -1 || *me >= len(c.addrs):
		log.Fatalf("-me must be from 0 to %d, got %d", len(c.addrs)-1, *me)
	case *me == -1:
		go exitWithGoRun()
		servers := startProcesses(c)
		runConsole(c, servers)
		fmt.Println("The input has ended, so the cluster stops.")
		for me := range servers {
			servers.kill(me)
		}
	case *isChild:
		go exitWithParent()
		startServer(c, *me)
		select {}
	default:
		startServer(c, *me)
		fmt.Printf("S%d is process %d, at %s\n", *me, os.Getpid(), c.addrs[*me])
		runConsole(c, nil)
		select {} // keep serving without input, such as under nohup
	}
}

func parseAddrs(list string) (addrs []string) {
	for _, addr := range strings.Split(list, ",") {
		addr = strings.TrimSpace(addr)
		host, port, err := net.SplitHostPort(addr)
		if err != nil || host == "" || port == "" || port == "0" {
			log.Fatalf("-addrs needs addresses such as 127.0.0.1:7400, with commas between them, got %q", addr)
		}
		if slices.Contains(addrs, addr) {
			log.Fatalf("-addrs needs a different address for each server, got %s twice", addr)
		}
		addrs = append(addrs, addr)
	}
	return addrs
}

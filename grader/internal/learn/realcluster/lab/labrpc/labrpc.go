// Package labrpc is the network between the servers.
//
// This version sends calls over HTTP, for "go run .". grade replaces it with a
// simulated network, which loses, delays, duplicates and reorders messages.
package labrpc

import (
	"bytes"
	"fmt"
	"io"
	"log"
	"net/http"
	"sync"
	"time"

	"github.com/raftlab/raftlab/grader/internal/learn/realcluster/lab/labgob"
)

const (
	timeout = 2 * time.Second // for a whole call
	maxSize = 32 << 20        // of a request or a reply, in bytes

	// clusterHeader carries the ID of the caller's cluster. Browsers don't let a web page
	// set a header that starts with "Sec-", so no page can call a server.
	clusterHeader = "Sec-Raft-Cluster"
)

// client keeps connections open between calls. Unlike Go's default client, it uses no proxy.
var client = &http.Client{Timeout: timeout, Transport: &http.Transport{MaxIdleConnsPerHost: 16}}

// ClientEnd is a connection to one server.
type ClientEnd struct {
	addr, cluster string
	IsCut         func() bool // if set, reports whether calls get lost. Only for package main
}

// Dial returns a connection to the server at addr, which need not be running yet.
// Only package main may call it, because the tests have no real network.
func Dial(addr, cluster string) *ClientEnd { return &ClientEnd{addr: addr, cluster: cluster} }

// Call runs the method svcMeth ("Raft.RequestVote") on the other server and waits
// for the reply. The method has two parameters, the second one a pointer, and no
// results. Call returns true if the method ran and the reply arrived. It returns
// false if the request or the reply was lost, or if the server can't be reached,
// which may take seconds. The reply must be a new zero value. Several calls may
// run at the same time, and they may overtake each other.
func (e *ClientEnd) Call(svcMeth string, args interface{}, reply interface{}) bool {
	if e.IsCut != nil && e.IsCut() {
		time.Sleep(timeout) // a real network doesn't tell the caller either
		return false
	}

	var body bytes.Buffer
	if err := labgob.NewEncoder(&body).Encode(args); err != nil {
		log.Panicf("labrpc: cannot encode the arguments of %s: %v", svcMeth, err)
	}
	if body.Len() > maxSize {
		warnOnce(svcMeth + ": the request is larger than maxSize in labrpc/labrpc.go")
		return false
	}

	request, err := http.NewRequest("POST", "http://"+e.addr+"/"+svcMeth, &body)
	if err != nil {
		warnOnce(err.Error())
		return false
	}
	request.Header.Set(clusterHeader, e.cluster)
	response, err := client.Do(request)
	if err != nil {
		return false // the server is down or slow, which is normal
	}
	defer response.Body.Close()

	answer, err := io.ReadAll(io.LimitReader(response.Body, maxSize+1))
	if err != nil {
		return false
	}
	if len(answer) > maxSize {
		warnOnce(svcMeth + ": the reply is larger than maxSize in labrpc/labrpc.go")
		return false
	}
	if response.StatusCode != http.StatusOK {
		warnOnce(fmt.Sprintf("%s refused %s: %.200q", e.addr, svcMeth, bytes.TrimSpace(answer)))
		return false
	}
	if err := labgob.NewDecoder(bytes.NewReader(answer)).Decode(reply); err != nil {
		warnOnce("cannot decode the reply to " + svcMeth + ": " + err.Error())
		return false
	}
	return true
}

var warned sync.Map

// warnOnce prints each problem only once, because Raft repeats a failed call forever.
func warnOnce(problem string) {
	if _, seen := warned.LoadOrStore(problem, true); !seen {
		log.Print("labrpc: ", problem)
	}
}

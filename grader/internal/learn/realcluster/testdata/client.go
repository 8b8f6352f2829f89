// Client is one clerk of a running cluster. It reads operations, and writes their results, as JSON.
//
//	client CLUSTER ADDR...
package main

import (
	"encoding/json"
	"os"

	"raftlab.example/lab/kv"
	"raftlab.example/lab/kvapi"
	"raftlab.example/lab/labrpc"
)

func main() {
	var servers []*labrpc.ClientEnd
	for _, addr := range os.Args[2:] {
		servers = append(servers, labrpc.Dial(addr, os.Args[1]))
	}
	clerk := kv.MakeClerk(servers)

	// The operation runs in another goroutine, so that the end of the input stops a clerk that never returns.
	for input := json.NewDecoder(os.Stdin); ; {
		var op struct {
			Kind, Key, Value string
			Version          uint64
		}
		if input.Decode(&op) != nil {
			return
		}

		go func() {
			var result struct {
				Value   string
				Version uint64
				Err     kvapi.Err
			}
			switch op.Kind {
			case "get":
				result.Value, result.Version, result.Err = clerk.Get(op.Key)
			case "put":
				result.Err = clerk.Put(op.Key, op.Value, op.Version)
			case "append":
				result.Err = clerk.Append(op.Key, op.Value)
			}
			json.NewEncoder(os.Stdout).Encode(result)
		}()
	}
}

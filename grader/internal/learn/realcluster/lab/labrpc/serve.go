package labrpc

import (
	"bytes"
	"log"
	"net"
	"net/http"
	"reflect"

	"github.com/raftlab/raftlab/grader/internal/learn/realcluster/lab/labgob"
)

// Serve answers calls from the given cluster with the RPC handlers of the receivers,
// such as a *Raft. Only package main may call it, because the tests have no real network.
func Serve(listener net.Listener, cluster string, receivers ...any) error {
	s := &server{cluster, make(map[string]reflect.Value)}
	for _, receiver := range receivers {
		v := reflect.ValueOf(receiver)
		for i := 0; i < v.NumMethod(); i++ {
			t := v.Method(i).Type()
			if t.NumIn() == 2 && t.In(1).Kind() == reflect.Pointer && t.NumOut() == 0 {
				s.handlers["/"+reflect.Indirect(v).Type().Name()+"."+v.Type().Method(i).Name] = v.Method(i)
			}
		}
	}
	return (&http.Server{Handler: s, ReadTimeout: 30 * timeout}).Serve(listener)
}

type server struct {
	cluster  string
	handlers map[string]reflect.Value // by a path such as "/Raft.RequestVote"
}

func (s *server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.Header.Get(clusterHeader) != s.cluster {
		http.Error(w, "this server is in another cluster: all servers need the same -addrs and lab", http.StatusForbidden)
		return
	}
	handler, ok := s.handlers[r.URL.Path]
	if !ok {
		http.Error(w, "there is no such RPC handler", http.StatusNotFound)
		return
	}

	args, reply := reflect.New(handler.Type().In(0)), reflect.New(handler.Type().In(1).Elem())
	if err := labgob.NewDecoder(http.MaxBytesReader(w, r.Body, maxSize)).Decode(args.Interface()); err != nil {
		http.Error(w, "cannot decode the arguments: "+err.Error(), http.StatusBadRequest)
		return
	}

	// A panic must stop the server. In this goroutine, net/http would recover from it.
	encoded := make(chan []byte, 1)
	go func() {
		handler.Call([]reflect.Value{args.Elem(), reply})
		var body bytes.Buffer
		if err := labgob.NewEncoder(&body).Encode(reply.Interface()); err != nil {
			log.Panicf("labrpc: cannot encode the reply of %s: %v", r.URL.Path[1:], err)
		}
		encoded <- body.Bytes()
	}()

	select {
	case body := <-encoded:
		w.Write(body)
	case <-r.Context().Done(): // the caller has given up
	}
}

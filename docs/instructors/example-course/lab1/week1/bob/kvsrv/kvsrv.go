// Package kvsrv is the work of an invented student. Its clerk never repeats a request, so it fails if a message is lost.
package kvsrv

import (
	"sync"

	"raftlab.example/lab/kvtest"
	"raftlab.example/lab/labrpc"
	"raftlab.example/lab/rpc"
	"raftlab.example/lab/tester"
)

type KVServer struct {
	mu       sync.Mutex
	values   map[string]string
	versions map[string]rpc.Tversion
}

func StartKVServer(*tester.TesterClnt, []*labrpc.ClientEnd, tester.Tgid, int, *tester.Persister) []any {
	return []any{&KVServer{values: map[string]string{}, versions: map[string]rpc.Tversion{}}}
}

func (kv *KVServer) Get(args *rpc.GetArgs, reply *rpc.GetReply) {
	kv.mu.Lock()
	defer kv.mu.Unlock()
	reply.Value, reply.Version, reply.Err = kv.values[args.Key], kv.versions[args.Key], rpc.OK
	if reply.Version == 0 {
		reply.Err = rpc.ErrNoKey
	}
}

func (kv *KVServer) Put(args *rpc.PutArgs, reply *rpc.PutReply) {
	kv.mu.Lock()
	defer kv.mu.Unlock()
	switch kv.versions[args.Key] {
	case args.Version:
		kv.values[args.Key] = args.Value
		kv.versions[args.Key]++
		reply.Err = rpc.OK
	case 0:
		reply.Err = rpc.ErrNoKey
	default:
		reply.Err = rpc.ErrVersion
	}
}

type Clerk struct {
	clnt   *tester.Clnt
	server string
}

func MakeClerk(clnt *tester.Clnt, server string) kvtest.IKVClerk { return &Clerk{clnt, server} }

func (ck *Clerk) Get(key string) (string, rpc.Tversion, rpc.Err) {
	var reply rpc.GetReply
	ck.clnt.Call(ck.server, "KVServer.Get", &rpc.GetArgs{Key: key}, &reply)
	return reply.Value, reply.Version, reply.Err
}

func (ck *Clerk) Put(key, value string, version rpc.Tversion) rpc.Err {
	var reply rpc.PutReply
	ck.clnt.Call(ck.server, "KVServer.Put", &rpc.PutArgs{Key: key, Value: value, Version: version}, &reply)
	return reply.Err
}

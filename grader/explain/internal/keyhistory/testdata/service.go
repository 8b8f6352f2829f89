// This is the source code of the service in the scripted traces. It is parsed, but never compiled.
package kv

type Server struct {
	applyCh chan raft.ApplyMsg
	shards  [2]Shard
	last    map[int]int
}

func StartServer(persister *Persister) *Server {
	kv := &Server{}
	kv.restore(persister.ReadSnapshot())
	if startsEmpty {
		kv.shards = [2]Shard{}
	}
	kv.rf = raft.Make(persister, kv.applyCh)
	return kv
}

func (kv *Server) Handle(args *Args, reply *Reply) {
	if args.Op == "Get" && kv.isLeader {
		reply.Value = kv.shards[args.Shard].Data[args.Key]
		return
	}
	if args.Seq <= kv.last[args.Client] {
		reply.Err = OK
		return
	}
	index, _, _ := kv.rf.Start(*args)
	*reply = <-kv.waiting[index]
	kv.shards[args.Shard].Data[args.Key] = args.Value
}

func (kv *Server) applier() {
	for m := range kv.applyCh {
		if m.SnapshotValid {
			kv.restore(m.Snapshot)
			continue
		}
		result := kv.apply(m.Command.(Args))
		kv.notify(m.CommandIndex, result)
		kv.rf.Snapshot(m.CommandIndex, kv.encode())
	}
}

func (kv *Server) apply(op Args) Reply {
	switch op.Op {
	case "Freeze":
		kv.shards[op.Shard].Serves = false
		kv.shards[op.Shard].Num = op.Num
		return Reply{Data: kv.shards[op.Shard].Data}
	case "Install":
		kv.shards[op.Shard] = Shard{op.Num, true, op.Data}
		return Reply{Err: OK}
	case "Delete":
		kv.shards[op.Shard].Data = nil
		return Reply{Err: OK}
	}
	if !kv.shards[op.Shard].Serves {
		return Reply{Err: ErrWrongGroup}
	}
	if op.Seq <= kv.last[op.Client] {
		return Reply{Err: OK}
	}
	switch op.Op {
	case "Put":
		kv.shards[op.Shard].Data[op.Key] = op.Value
	case "Append":
		kv.shards[op.Shard].Data[op.Key] += op.Value
	}
	kv.last[op.Client] = op.Seq
	return Reply{Value: kv.shards[op.Shard].Data[op.Key]}
}

func (kv *Server) encode() []byte {
	e := labgob.NewEncoder(w)
	e.Encode(kv.shards)
	e.Encode(kv.last)
	return w.Bytes()
}

func (kv *Server) restore(data []byte) {
	d := labgob.NewDecoder(bytes.NewBuffer(data))
	d.Decode(&kv.shards)
	d.Decode(&kv.last)
}

func (ck *Clerk) call(args Args) Reply {
	for {
		ok := ck.servers[ck.leader].Call("Server."+args.Op, &args, &reply)
		if ok && reply.Err != ErrWrongGroup {
			return reply
		}
	}
}

# The randomized test of shardkv. A replica that caught up late becomes leader, which reveals if its state has diverged.

load("kv/ending.star", "end_round", "finish_call", "settle")
load("kv/walk.star", "force_snapshot", "kinds_of_mit", "lose_replies", "others", "request", "retry", "silence")
load("work.star", "KEYS", "ending_with_each", "gid", "group", "joins", "leaves", "owner", "visible_id")

NEWCOMERS = 6 # Stalled clerks cost much work, so there are only two for each kind of operation.

def workers(c):
    return range(1, c.clients - 2 - NEWCOMERS)

def newcomers(c):
    """Returns the clients that stay idle until a round with spare links, so that their clerks know no leader."""
    return range(c.clients - 2 - NEWCOMERS, c.clients - 2)

def leader_of(c, number):
    """Returns a group's leader. If none is elected, it returns any server, because the next operation fails anyway."""
    c.wait_until(lambda: c.leader(among = group(number)) != None)
    return c.leader(among = group(number), otherwise = group(number)[0])

def key_in(c, number, suffix):
    """Returns a key of the group, or any key if the group has no shard."""
    for k in range(30):
        key = "%d%s" % (k, suffix)
        if owner(c, key) == gid(number):
            break
    return key

def append_all(c, keys, tag):
    for key in keys:
        c.append(0, key, "<%s>" % tag)

def fill_logs(c):
    for number in [1, 2]:
        force_snapshot(c, key_in(c, number, ".filler"))

def read_all(c):
    for key in KEYS:
        c.get(0, key)

def takes_snapshots(c, number): # Without this check, a group that ignores maxraftstate would pass.
    """Checks that the group takes a snapshot by the time its log passes MIT's limit of 8 * maxraftstate."""
    saved = lambda: [i for i in group(number) if c.snapshot_size(i) > 0]
    for _ in range(8):
        if saved():
            return
        force_snapshot(c, key_in(c, number, ".filler"))
    c.expect(
        c.wait_until(saved),
        "Log Size",
        text("clients wrote more than eight times maxraftstate to group %d, but none of its servers has saved a snapshot", "客户端向组 %d 写入的数据超过了 maxraftstate 的八倍，但它没有一台服务器保存过快照", visible_id(c, gid(number))),
        expected = text("a snapshot when Raft's saved state gets close to maxraftstate", "Raft 保存的状态接近 maxraftstate 时生成快照"),
        found = text("no snapshot", "没有快照"),
    )

def random_walk(c):
    """In each round, one server per group (the heir) misses a shard move. It catches up, leads, and gets retries.

    Client 0 keeps working. Client 1 keeps an old configuration. The last two clients write while another one waits.
    The replies to some other workers are lost.
    """
    old, new = 1, 2
    writers = {1: c.clients - 2, 2: c.clients - 1}
    after_fault = ending_with_each(c, writers)

    def step(f, *args): # A server that rejoins may depose the leader during any operation.
        finish_call(c, after_fault, f, *args)

    joins(c, old, first = True)
    step(append_all, c, KEYS, "first")
    for i in workers(c):
        step(c.append, i, KEYS[i], "<known>")

    for n, leaving in enumerate(c.shuffle(["old", "new"])):
        c.sleep(200 * ms) # Wait until every server has applied the last write.
        heirs = [c.pick(others(group(number), leader_of(c, number))) for number in [1, 2]]
        requests = [
            request(i, kind, c.pick(KEYS) + ("" if kind == "get" else ".%d.%d" % (n, i)))
            for i, kind in enumerate(c.shuffle(kinds_of_mit(c)), 2)
        ]
        for i in heirs:
            c.isolate(i)
        step(lose_replies, c, requests, group(old))
        step(joins, c, new)
        stayed, moved = key_in(c, old, ""), key_in(c, new, "")
        step(append_all, c, [stayed, moved], "missed%d" % n)
        step(fill_logs, c)

        # Each group keeps only its heir and one other server (the witness), so the heir must catch up before a write
        # can commit. The third server crashes. If it were only cut off, another group's RPC could wait there forever.
        behind, witnesses = zip(*[c.shuffle(others(group(number), *heirs)) for number in [1, 2]])
        for i in behind:
            c.crash(i)
        for i in heirs:
            c.rejoin(i)
        silence(c, requests) # c.rejoin also repaired the links to these requests' clients, so cut them again.
        step(append_all, c, [stayed, moved], "seen%d" % n)

        # One group leaves: either the moved shards return, or the remaining shards move too.
        if leaving == "old":
            old, new = new, old
        settle(c, after_fault.groups) # No client could fill the log of a leader that is deposed while its group leaves.
        step(leaves, c, new)
        step(append_all, c, [stayed, moved], "left%d" % n)

        # With the witnesses down, only the heirs have logs that can win an election.
        for i in witnesses:
            c.crash(i)
        for i in list(behind) + c.pick([[], [], heirs]):
            c.restart(i)
        c.wait_until(lambda: all([c.leader(among = [i]) == i for i in heirs]))
        step(c.get, 1, moved)
        end_round(c, after_fault, retry(c, requests, list(group(0)) + heirs), [lambda: read_all(c)])
    step(takes_snapshots, c, old)

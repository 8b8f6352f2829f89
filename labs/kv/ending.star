# In the extra tests of kvraft and shardkv, a round that disturbs links or servers ends through `end_round`, so they all
# demand the same progress. Course tests keep the endings of MIT's tests.
#
# An ending may do only what MIT's rules promise to a service:
#
#   - It repairs the links, because a request may wait at a partitioned leader until the network heals.
#   - Another client writes, because a deposed leader may keep a request until it applies an entry at that index.
#   - It restarts servers only at the very end. A restarted server answers "wrong leader", which would rescue a clerk
#     that keeps asking a dead leader, or a group that has left.
#
# So a handler that only waits for its log index usually passes the extra tests. It fails only if its server handles an
# RPC that moves a shard, and happens to lose its leadership meanwhile. Such a handler is still a bug, and hangs in
# kvraft's course tests with partitions, as it does at MIT.
#
# There are exceptions. No other client writes in rsm/crash and rsm_snapshots/bursts, in rounds that only lose messages,
# during the checks between two rounds, or in the lab kv's walks and faults/old_leader. Until 2024, shards/interrupted
# first waits in silence (shardkv/drift.star), but a service that recovers only after another write loses no points.

load("sweep.star", "start_task")

PAUSE = 400 * ms # between two writes. At a higher rate, a stall would exhaust the CPU budget before a time limit.
RESCUE = 3 * s

def ending(groups, write = None, silence = PAUSE, pause = PAUSE, cut_off = [], rescue = []):
    """Describes how a test's rounds end. `groups` lists the servers of each Raft group.

    `write` lets a client that is otherwise idle write other keys. It is first called when an operation has waited for
    the time `silence`, and then after each `pause`. It may be a list of functions for different clients, which don't
    wait for each other. The clients in `cut_off` have stopped for good.

    An RPC between two groups can wait at a deposed leader whose log no client can fill. If a round may cause that, it
    names in `rescue` the servers whose restart ends the RPC. They restart when an operation has waited for 3 s.
    """
    writes = write if type(write) == "list" else [write] if write else []
    return struct(
        groups = groups, writes = writes, silence = silence, pause = pause, cut_off = cut_off, rescue = rescue)

def add_entry(c, client, key = "other", **kw):
    """Makes the log grow. A Get may not, because a service can answer it without the log."""
    c.put(client, key, "x", c.get(client, key, **kw).version, **kw)

def is_settled(c, servers):
    """Reports whether all running servers of a group are in the term of a leader."""
    running = [i for i in servers if c.up(i)]
    return not running or (c.leader(among = running) != None and len({c.term(i): True for i in running}) == 1)

def settle(c, groups): # If it times out, the verdict is left to the time limits of the operations.
    c.wait_until(lambda: all([is_settled(c, servers) for servers in groups]), within = 2 * s)

def finish(c, ending, tasks):
    """Waits for the tasks, while the other client writes. Returns whether they took longer than the silence.

    Call it directly only in the middle of a round, for operations that must return although a fault lasts.
    A task must not depose a leader. The other client's request could wait there too, and nobody would fill the log.
    """
    is_done = lambda: all([task.done() for task in tasks])
    is_late = []

    def keep_writing(write):
        c.sleep(ending.silence)
        while not is_done():
            is_late.append(True)
            settle(c, ending.groups) # Nobody would fill the log for the writer's own request at a deposed leader.
            if not is_done():
                write()
            c.wait_until(is_done, within = ending.pause)

    def rescue():
        c.sleep(RESCUE)

        # A writer may need another shard than the tasks, and wait for an RPC that has not held them up.
        if not is_done() or (is_late and not all([writer.done() for writer in writers])):
            for i in ending.rescue:
                c.restart(i)

    writers = [start_task(c, keep_writing, write) for write in ending.writes if tasks]
    if ending.rescue:
        c.spawn(rescue)
    for task in tasks:
        task.join()
    if is_late:
        for writer in writers:
            writer.join()
    return len(is_late) > 0

def finish_call(c, ending, f, *args):
    """Calls f as the only task of `finish`, and returns its result."""
    task = start_task(c, f, *args)
    finish(c, ending, [task])
    return task.join()

def repair_links(c, cut_off):
    if not cut_off:
        return c.heal()
    c.partition(range(c.servers))
    for client in range(c.clients):
        if client not in cut_off:
            c.reach(client, range(c.servers))

def end_round(c, ending, tasks = [], read_back = []):
    """Repairs the links, waits for the tasks, calls the functions in `read_back`, and then restarts crashed servers.

    Each group that is still needed must have a running majority. The grader checks the answers of all operations.
    Returns whether a task or a function took longer than the silence.
    """
    repair_links(c, ending.cut_off)
    was_late = finish(c, ending, tasks)
    for read in read_back:
        was_late = finish(c, ending, [start_task(c, read)]) or was_late

    for servers in ending.groups:
        for i in servers:
            if not c.up(i):
                c.restart(i)
    settle(c, ending.groups) # The next round must not begin at a deposed leader.
    return was_late

# While clerks write, MIT's tests stop a group for 2 s, and then it needs an election.
MIT_OUTAGE = 2250 * ms

def expect_effect(c, version, waited, found):
    """Checks a Put with this version that returned ErrMaybe after the time `waited`. `found` is the key's version now.

    In MIT's model, such a Put takes effect if its version fits, so this Put or another one has raised the version. A
    clerk that gives up loses points only if MIT's tests can fail it too.
    """
    c.expect(found > version, "Lost Update",
        text(
            "Put gave up after %d ms and returned ErrMaybe, but it never took effect. Keep trying until the group that has the key answers",
            "Put 在 %d 毫秒后放弃并返回了 ErrMaybe，但它始终没有生效。请不断重试，直到拥有这个键的组回复", waited // ms),
        expected = text("a version above %d", "大于 %d 的版本", version),
        found = text("version %d", "版本 %d", found),
        harm = c.checkout and waited <= MIT_OUTAGE)

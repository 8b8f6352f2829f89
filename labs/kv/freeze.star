# Servers freeze while they handle requests, as under SIGSTOP. The labs kv, kvraft and shardkv use this fault.
#
# A server that continues gets its overdue timers and waiting messages at once, and its goroutines overtake each other.
# That catches code which assumes that nothing happens between two of its steps. For example, a leader is deposed
# between GetState and Start, an entry is applied before its handler waits for it, or a timeout races with the result.
#
# No round freezes an idle leader. To freeze a server at another moment, add a plan to PLANS.

load("busy.star", "BUSY_LIMIT", "PERIOD", "RIVAL", "STEADY", "find_leader", "restart_all")
load("comeback.star", "elect")
load("ending.star", "end_round", "ending", "finish", "is_settled")
load("sweep.star", "start_task")
load("walk.star", "others")
load("work.star", "say")

HEARTBEAT = 150 * ms # Within this time, even a leader that waits for its next heartbeat sends an entry.
TIMEOUT = 2100 * ms # longer than the usual timeouts of handlers and clerks
LONGEST_FREEZE = 10 * s
SERIES_LIMIT = 40 * s # A slow service gets fewer freezes, so that it doesn't run out of time or work.

def plan(deposed = False, writes = 0, at_least = 0):
    """Describes a freeze of the leader. It lasts until the leader is deposed, the workload has completed some writes,
    and the time `at_least` has passed."""
    return struct(deposed = deposed, writes = writes, at_least = at_least)

PLANS = (
    5 * [plan()] + # Requests and acknowledgments pile up at a leader that stays in office.
    2 * [plan(deposed = True)] + # They race with the new term,
    [plan(deposed = True, at_least = TIMEOUT)] + # with their own timeouts,
    [plan(deposed = True, writes = 1, at_least = TIMEOUT)] + # with other entries at their indexes,
    [plan(deposed = True, writes = 3)] # and with a snapshot, if maxraftstate is about 1000 bytes.
)

def settled_leader(c, servers):
    """Waits until all servers are in the term of a leader, and returns that leader."""
    c.wait_until(lambda: is_settled(c, servers))
    return find_leader(c, servers)

def may_freeze(c, servers):
    """Reports whether this run has freezes, by freezing a leader for an instant.

    A run that exceeds its budget after a freeze is repeated without freezes. That repetition must skip the whole round,
    or else a wasteful service would fail for the round's operations. So this also suits long rounds with other faults.
    """
    return c.freeze(find_leader(c, servers), 0)

def thaw(c, servers, victim):
    """Lets the victim continue. Half of the time, its handlers get a head start over the messages of its peers."""
    if c.chance(0.5):
        c.unblock(servers, victim)
        c.sleep(1 * ms)
    c.thaw(victim)
    c.sleep(c.rand(0, 2 * ms))
    c.unblock(servers, victim)
    c.sleep(PERIOD) # An overdue election timer may start another election.

def freeze(c, servers, victim):
    """Freezes the victim, and holds back the requests of its peers for `thaw`. Returns whether it is frozen."""
    frozen = c.freeze(victim, LONGEST_FREEZE)
    if frozen:
        c.block(others(servers, victim), victim, "call")
    return frozen

def workload(operations, write, read, avoid = lambda victim: None):
    """Describes the requests around the freezes.

    operations() returns the functions to call during the next freeze, and read() checks their effects. write(padding)
    adds an entry with so many extra bytes to the log. It must stay clear of a frozen server after avoid(server).
    """
    return struct(operations = operations, write = write, read = read, avoid = avoid)

def client_keys(c):
    return {client: "frozen%d" % client for client in range(c.clients)}

def random_operation(c, keys, client, version):
    key, tag = keys[client], say(client, c.now // ms)
    put = lambda: c.put(client, key, tag, version)
    append = lambda: c.append(client, key, tag)
    return c.pick([put, append, put if c.versions else append, lambda: c.get(client, keys[RIVAL])])

def clerks(c, operation = random_operation):
    """Returns the workload in which RIVAL writes, and each other client runs an operation on a separate key."""
    keys, versions = client_keys(c), {}

    def write(padding = 0):
        key = keys[RIVAL]
        c.put(RIVAL, key, say(RIVAL, c.now // ms) + "." * padding, c.get(RIVAL, key).version)

    def read(): # This also leads the clerks to the leader.
        threads = {client: c.spawn(c.get, client, keys[client]) for client in others(keys, RIVAL)}
        versions.update({client: thread.join().version for client, thread in threads.items()})

    operations = lambda: [operation(c, keys, client, version) for client, version in versions.items()]

    # Without the cut, a clerk that has no timeout would wait for the victim.
    return workload(operations, write, read, avoid = lambda victim: c.cut(c.client(RIVAL), victim))

def go_on_without(c, servers, victim, work, plan):
    """Waits for the plan's election and writes, right after the victim was frozen."""
    done = []

    # A Raft that waits until all its calls have returned stalls during the freeze. That is allowed, because MIT's calls
    # always return. So when the freeze expires, the victim must be reachable again.
    def reconnect_at_expiry():
        c.sleep(LONGEST_FREEZE)
        if not done:
            c.unblock(servers, victim)
            c.heal()

    if plan.writes:
        c.spawn(reconnect_at_expiry)
    if plan.deposed:
        settled_leader(c, others(servers, victim))
    for n in range(plan.writes):
        work.write(padding = 600 if n < plan.writes - 1 else 0)
    done.append(True)

def freeze_once(c, servers, work, plan):
    """Freezes the leader during the workload's operations. Returns their tasks, and whether the grader allowed it."""
    operations = c.shuffle(work.operations())
    victim = settled_leader(c, servers)

    # Some operations are at a random stage of their replication when the server freezes.
    early = c.rand(1, max(1, len(operations))) if plan.deposed else c.rand(0, 1)
    tasks = [start_task(c, operation) for operation in operations[:early]]
    c.sleep(2 * ms) # the delay of STEADY
    for _ in range(c.rand(0, 3) if tasks else 0):
        c.wait_messages(victim, others(servers, victim), HEARTBEAT)
    if not freeze(c, servers, victim):
        return tasks, False

    end = c.now + plan.at_least
    work.avoid(victim)
    go_on_without(c, servers, victim, work, plan)
    c.sleep(max(0, end - c.now))

    # The other operations begin so late that their clerks still wait for the answers, which must not be stale.
    tasks += [start_task(c, operation) for operation in operations[early:]]
    c.sleep(5 * ms)
    thaw(c, servers, victim)
    return tasks, True

def freeze_busy_servers(c, servers, repeats, work = None):
    """Plays a round that tries each plan `repeats` times. By default, clerks work, so the servers must have all keys.

    It is a single round without restarts, because the damage to a server often shows only when it leads again.
    """
    work = work or clerks(c)
    after_freeze = ending([servers], work.write)

    def play():
        c.describe_round(text(
            "While clients work, one leader after another freezes, as under SIGSTOP. When it continues, it gets its overdue timers and messages at once.",
            "客户端工作期间，领导者相继被冻结（如同收到 SIGSTOP）。恢复运行时，它会同时收到所有过期的计时器和积压的消息。"))
        end = c.now + SERIES_LIMIT
        finish(c, after_freeze, [start_task(c, work.read)])
        for next_plan in c.shuffle(PLANS * repeats):
            tasks, frozen = freeze_once(c, servers, work, next_plan)
            end_round(c, after_freeze, tasks, [work.read])
            if c.now > end or not frozen:
                break

    c.network(STEADY)
    if may_freeze(c, servers):
        c.round(play)

def freeze_before_snapshots(c, servers, repeats):
    """Plays rounds in which a leader continues with a full log and several entries to apply. It then restarts and leads.

    That catches a snapshot whose state and index are read in separate steps. maxraftstate must be about 1000 bytes.
    """
    def long_put(c, keys, client, version):
        value = lambda: say(client, c.now // ms) + "." * (1000 // (c.clients - 1))
        return lambda: c.put(client, keys[client], value(), version, within = BUSY_LIMIT)

    work = clerks(c, long_put)
    after_restart = ending([servers], work.write)

    def play():
        c.describe_round(text(
            "The leader freezes, as under SIGSTOP, while writes fill its log. After it has continued, all servers restart.",
            "写入填满日志时，领导者被冻结（如同收到 SIGSTOP）。它恢复运行之后，所有服务器重启。"))
        finish(c, after_restart, [start_task(c, work.read)])
        leader = settled_leader(c, servers)
        tasks = [start_task(c, put) for put in work.operations()]
        c.sleep(2 * ms)
        c.wait_messages(leader, others(servers, leader), HEARTBEAT)
        c.freeze(leader, 100 * ms) # Some servers check the log's size on a timer.
        c.sleep(100 * ms + PERIOD)

        restart_all(c, servers)
        elect(c, servers, leader)
        end_round(c, after_restart, tasks, [work.read])

    c.network(STEADY)
    if may_freeze(c, servers):
        for _ in range(repeats):
            c.round(play)

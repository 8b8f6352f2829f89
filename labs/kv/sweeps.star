# The sweeps of the key/value lab. Each round runs one operation of the victim on a new key, and disturbs its request.
# The rounds need no assertions, because every result is checked for linearizability.

load("losses.star", "LOSS_LIMIT", "drop_requests")
load("sweep.star", "HOLD", "HOLD_REPLY", "LOSE_AND_HOLD", "LOSE_REPLY_AND_HOLD", "delay", "deliver_copies", "disturb",
    "event", "hold", "operation", "reply_to", "run_until", "start_task", "sweep", "wait_for")
load("walk.star", "force_snapshot", "others")

RIVAL, VICTIM, BYSTANDER = 0, 1, 2

# With a fixed delay, a request that is sent right after another one arrives before that one commits.
steady = link(min = 2*ms, max = 2*ms)

def kind(name, run):
    """Describes an operation on a new key. `run` takes the cluster, the client and the key."""
    return struct(name = name, run = run)

APPEND = kind("Append", lambda c, client, key: c.append(client, key, "<%d>" % client, within = LOSS_LIMIT))
PUT = kind("Put", lambda c, client, key: c.put(client, key, "put", 0, within = LOSS_LIMIT))
SET = kind("TestAndSet", lambda c, client, key: c.test_and_set(client, key, "", "set", within = LOSS_LIMIT))
GET = kind("Get", lambda c, client, key: c.get(client, key, within = LOSS_LIMIT))

# These writes are refused on a new key, but would succeed after change_key.
REFUSED_PUT = kind("Put", lambda c, client, key: c.put(client, key, "put", 1, within = LOSS_LIMIT))
REFUSED_SET = kind("TestAndSet", lambda c, client, key: c.test_and_set(client, key, "<rival>", "set", within = LOSS_LIMIT))

MISSING_GET = kind(text("Get of a new key", "对新键的 Get"), GET.run) # For GET, the function `prepare` creates the key.

KINDS = [APPEND, PUT, SET, REFUSED_PUT, REFUSED_SET, GET]

def prepare(c, keys, kind):
    """Adds a new key to the list `keys`, and returns the victim's operation on it."""
    key = "k%d" % len(keys)
    keys.append(key)
    if kind == GET:
        c.append(RIVAL, key, "<before>") # Otherwise, an empty reply would be right.
    return operation(kind.name, VICTIM, lambda: kind.run(c, VICTIM, key), range(c.servers), group_size = c.servers)

def change_key(c, key):
    c.append(RIVAL, key, "<rival>")

def restart_from_snapshots(c, key):
    change_key(c, key)
    force_snapshot(c, "filler")
    for i in range(c.servers):
        c.restart(i)
    c.wait_leader()

# Lost and delayed messages.

def sweep_kinds(c, keys, kinds, faults, description, meanwhile):
    """Tries each fault at each request of these operations. `meanwhile` takes the cluster and the key."""
    setups = [lambda kind = kind: prepare(c, keys, kind) for kind in kinds]
    events = [event(description, lambda: meanwhile(c, keys[-1]))]
    sweep(c, setups, faults, events, check = lambda: c.get(VICTIM, keys[-1]), most = 2, within = 60 * s)

def late_reply(c, keys): # Catches a clerk that takes the reply to an earlier operation for the current one's.
    c.describe_round(text("The first reply to an Append is delayed until the client's next operation.",
        "Append 的第一个回复被延迟到该客户端的下一个操作。"))
    op = prepare(c, keys, APPEND)
    task, request = run_until(c, op, 1)
    reply = request and reply_to(c, request)
    if not reply:
        task.join()
        return

    end_delay = delay(c, op, reply)
    wait_for(c, task, 2500 * ms) # A clerk without a timeout waits for the reply.

    def next_operation():
        task.join()
        c.get(VICTIM, keys[-1])

    end_hold = hold(c, op, None)
    get = c.spawn(next_operation)
    end_delay()
    end_hold()
    get.join()

def outage(c): # Catches a clerk that gives up.
    c.describe_round(text("All requests of an Append are lost for 12 s.", "Append 的所有请求在 12 秒内全部丢失。"))
    c.network(link(loss = 1.0), c.client(VICTIM))
    append = c.spawn(c.append, VICTIM, "outage", "<outage>", within = 32 * s)
    c.sleep(12 * s)
    c.network(steady)
    append.join()
    c.get(VICTIM, "outage")

def retry_at_heir(c, keys, kind):
    """The server `heir` learns of an operation only from a snapshot. It then leads, and gets the retry."""
    leader = c.wait_leader()
    heir, behind = others(range(c.servers), leader)
    c.partition([heir], [leader, behind])

    def hand_over():
        change_key(c, keys[-1])
        force_snapshot(c, "filler")
        c.partition([behind], [leader, heir])
        change_key(c, "other") # This commits only after `heir` has caught up.
        c.partition([leader], [heir, behind])
        c.wait_leader(among = [heir, behind])
        c.restart(leader) # Otherwise, it could answer from its memory.
        c.heal()

    leads = text("a server that missed the operation gets a snapshot, and may become leader",
        "一台错过了这个操作的服务器收到快照，并可能成为领导者")
    disturb(c, prepare(c, keys, kind), 1, LOSE_REPLY_AND_HOLD, event(leads, hand_over, within = 10 * s))
    c.heal()
    c.get(VICTIM, keys[-1])

# Late copies.

def send_to_all(c, op):
    """Runs an operation and drops its first requests. Most clerks then try every server, so any leader can get a copy."""
    task = start_task(c, op.run)
    drop_requests(c, op, task.done, c.servers)
    task.join()

def append_to_all(c, client, key):
    send_to_all(c, operation("Append", client, lambda: c.append(client, key, "<old>", within = LOSS_LIMIT), range(c.servers)))

def late_copies(c, keys, kind, description, meanwhile):
    c.describe_round(text(
        "After %s has returned, %s. Then copies of the request arrive, before and after the client's next operations.",
        "%s 返回之后，%s。随后，这个请求的副本在该客户端后续操作的前后到达。", kind.name, description))
    send_to_all(c, prepare(c, keys, kind))
    key = keys[-1]
    meanwhile(c, key)
    deliver_copies(c, VICTIM, 1)

    # The copies commit while the handler of the next operation waits, and must not give it their results.
    c.append(VICTIM, key, "<later>")
    deliver_copies(c, VICTIM, 2)
    version = c.get(VICTIM, key).version
    c.put(RIVAL, key, "", version) # A TestAndSet that has succeeded could now succeed again.
    deliver_copies(c, VICTIM, 3)
    c.append(VICTIM, key, "<last>")
    c.get(VICTIM, key)

def copy_after(c, client, work): # Catches servers that forget a silent client.
    """Lets the client append, calls `work`, in which the client takes no part, and delivers a copy of the Append."""
    def copy():
        c.describe_round(text("A copy of client %d's last Append arrives after many operations of other clients.",
            "其他客户端执行了许多操作之后，客户端 %d 最后一次 Append 的副本才到达。", client))
        deliver_copies(c, client, 1)
        c.get(client, "silent")

    append_to_all(c, client, "silent")
    work()
    c.round(copy)

# Replaced log entries.

def replace_entry(c, op, description, commit, early = False):
    """Sends the victim's request to a cut-off leader. `commit` makes the new leader fill the same log index.

    The old leader gets the request just before it rejoins, so that no timeout ends the handler's wait. With `early`, it
    gets the request before the election.
    """
    c.describe_round(text(
        "The request of %s reaches a leader that is cut off. At the same log index, the new leader commits %s.",
        "%s 的请求到达了一个已断开的领导者。在同一个日志索引上，新的领导者提交了%s。", op.name, description))
    old = c.wait_leader()
    rest = others(range(c.servers), old)
    c.partition([old], rest)
    c.network(link(loss = 1.0), c.client(RIVAL), old) # On a cut link, the rival's call would take seconds to fail.

    task = start_task(c, op.run) if early else None
    commit(c.wait_leader(among = rest))
    task = task or start_task(c, op.run)
    c.sleep(10 * ms)

    # Heal one direction first, so that the old leader learns of the new term together with the new entry.
    for i in rest:
        c.heal(i, old)
    wait_for(c, task, 200 * ms)
    c.heal()
    c.network(steady)
    task.join()

def replace_by_rival(c, keys, kind, early = False, snapshot = False):
    """The rival's entry differs from the victim's as little as possible: two new clerks run the same operations."""
    op = prepare(c, keys, kind)
    key = keys[-1]
    for client in [RIVAL, VICTIM]:
        c.new_clerk(client)
        c.get(client, key) # The clerk now knows the leader.

    def commit(leader):
        if kind in [APPEND, PUT, SET]:
            kind.run(c, RIVAL, key)
        else:
            change_key(c, key) # An answer from the old leader's map is now wrong.
        if snapshot:
            force_snapshot(c, "filler")

    description = text("another client's operation", "另一个客户端的操作")
    if snapshot:
        description = text("another client's operation, and takes a snapshot", "另一个客户端的操作，并做了快照")
    replace_entry(c, op, description, commit, early)
    c.get(VICTIM, key)

def replace_by_copy(c, keys):
    op = prepare(c, keys, APPEND)
    append_to_all(c, VICTIM, keys[-1])
    replace_entry(c, op, text("a copy of the client's previous request", "该客户端上一个请求的副本"),
        lambda leader: c.repeat(c.client(VICTIM), leader))
    c.get(VICTIM, keys[-1])

# The tests.

def find_leader(c):
    c.wait_leader()
    for client in range(c.clients):
        c.get(client, "k0")

def sweep_faults(c):
    """The request of each operation is lost, delayed, duplicated, and replaced in the log."""
    keys = []
    changes = text("another client tries to change the key", "另一个客户端试图修改这个键")

    def rounds():
        sweep_kinds(c, keys, KINDS, [LOSE_REPLY_AND_HOLD, LOSE_AND_HOLD, HOLD, HOLD_REPLY], changes, change_key)
        for kind in KINDS:
            c.round(late_copies, c, keys, kind, changes, change_key)
        for kind in KINDS + [MISSING_GET]:
            c.round(replace_by_rival, c, keys, kind)
        c.round(replace_by_rival, c, keys, APPEND, early = True)
        c.round(replace_by_copy, c, keys)
        c.round(late_reply, c, keys)
        c.round(outage, c)

    find_leader(c)
    copy_after(c, BYSTANDER, rounds)

# A snapshot must keep an empty value, and text that a homemade encoding could take for a separator.
ODD_VALUES = {"empty": "", "a b,c:d=e": "1 2,3:4=5;6|7\n8"}

def odd_values(c):
    c.describe_round(text("All servers restart from a snapshot.", "所有服务器从快照重启。"))
    for key, value in ODD_VALUES.items():
        c.put(VICTIM, key, value, 0)
    restart_from_snapshots(c, "other")
    for key in ODD_VALUES:
        c.get(VICTIM, key)

def sweep_snapshots(c):
    """A snapshot covers the log index of each operation, before its retry or a copy arrives."""
    keys = []
    restarts = text("another client tries to change the key, and all servers restart from a snapshot",
        "另一个客户端试图修改这个键，所有服务器从快照重启")

    find_leader(c)
    c.round(odd_values, c)
    sweep_kinds(c, keys, KINDS, [LOSE_REPLY_AND_HOLD], restarts, restart_from_snapshots)
    sweep_kinds(c, keys, [APPEND], [HOLD], restarts, restart_from_snapshots)
    for kind in [APPEND, REFUSED_SET]:
        c.round(late_copies, c, keys, kind, restarts, restart_from_snapshots)
    for kind in [APPEND, GET]:
        c.round(replace_by_rival, c, keys, kind, snapshot = True)
    for kind in [REFUSED_PUT, REFUSED_SET]: # The test `walk` does this with the other kinds.
        c.round(retry_at_heir, c, keys, kind)

    # A key must also survive the snapshots that a restarted server takes.
    for key in keys:
        c.get(RIVAL, key)

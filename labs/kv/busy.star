# Faults that hit a Raft group while its servers handle requests. The labs kv, kvraft and shardkv use them.
#
# Other clients keep working until the disturbed operations have returned. That catches a service that recovers only
# when it is idle. It also suits MIT's labs, in which a deposed leader may keep a request until it applies that index.

load("ending.star", "add_entry", "end_round", "ending", "expect_effect")
load("sweep.star", "start_task", "wait_for")
load("walk.star", "others")
load("work.star", "join", "say")

RIVAL, VICTIM = 0, 1 # clients

PERIOD = 50 * ms # Working clients start their operations together, at multiples of this time.
BUSY_LIMIT = 30 * s # for an operation: up to 10 s for the fault and the elections, and then the usual 20 s

# With a fixed delay, a test knows when a request arrives. An operation takes 8 ms.
STEADY = link(min = 2*ms, max = 2*ms)

def wait_for_period(c):
    c.sleep(PERIOD - c.now % PERIOD)

def find_leader(c, servers):
    """Returns the leader among these servers. If none is elected, it returns the first, and leaves the verdict to the
    time limits of the operations."""
    c.wait_until(lambda: c.leader(among = servers) != None)
    return c.leader(among = servers, otherwise = servers[0])

def cut_between(c, one_side, other_side):
    for a in one_side:
        for b in other_side:
            c.cut(a, b)
            c.cut(b, a)

def restart_all(c, servers):
    for i in servers:
        c.restart(i)

# One request at a deposed leader.

def ask_deposed_leader(c, servers, name, run, overtake, work, read_back, skip_index = False):
    """Plays a round in which VICTIM's operation `run` reaches a leader that has been replaced without noticing.

    Before that, `overtake` lets RIVAL commit an operation at the new leader, usually at the same log index. Afterwards,
    RIVAL repeats `work` until `run` has returned, and `read_back` has checked its result with another client.

    Some new leaders first append a no-op entry. With `skip_index`, a copy of VICTIM's previous request, which must
    be a read, takes that index at the old leader.
    """
    c.describe_round(text(
        "The request of %s reaches a leader that is cut off, just before it rejoins. The new leader has committed another client's operation.",
        "%s 的请求到达了一个已断开的领导者，随后它重新连上。新的领导者已经提交了另一个客户端的操作。", name))
    old = find_leader(c, servers)
    rest = others(servers, old)
    cut_between(c, [old], rest + [c.client(RIVAL)])
    find_leader(c, rest)
    if skip_index:
        c.repeat(c.client(VICTIM), old)
        c.sleep(200 * ms)
    overtake()

    # The old leader gets the request just before it rejoins, so that no timeout ends the handler's wait.
    cut_between(c, [c.client(VICTIM)], rest)
    task = start_task(c, run)
    c.wait_messages(c.client(VICTIM), old, 1 * s)
    c.sleep(10 * ms)

    # Heal one direction first, so that the old leader learns of the new term together with the new entry.
    for i in rest:
        c.heal(i, old)
    wait_for(c, task, 1 * s)
    end_round(c, ending([servers], work, silence = 0, pause = PERIOD), [task], [lambda: read_back(task.join())])

def keys_at_deposed_leader(c, servers):
    """Sends each operation of an MIT clerk to a deposed leader. The grader checks the results."""
    def play(name, run, overtake, **kw):
        key = "deposed." + name
        for client in [RIVAL, VICTIM]:
            if not c.versions: # Until 2024, clerks number their requests. Two new ones use the same numbers.
                c.new_clerk(client)
            c.get(client, key)
        ask_deposed_leader(c, servers, name, lambda: run(VICTIM, key), lambda: overtake(RIVAL, key),
            lambda: add_entry(c, RIVAL), lambda _: c.get(VICTIM, key), **kw)

    get = lambda client, key: c.get(client, key, within = BUSY_LIMIT)
    put = lambda client, key: c.put(client, key, say(client, 0), 0, within = BUSY_LIMIT)
    append = lambda client, key: c.append(client, key, say(client, 0), within = BUSY_LIMIT)

    c.network(STEADY)
    c.round(play, "Get", get, put)
    c.round(play, "Put", put, put)
    if not c.versions:
        c.round(play, "Append", append, append, skip_index = True)
        c.round(play, "Put", put, put, skip_index = True)

# One request of each client.

def prepare_operations(c, keys):
    """Lets each client in the dict `keys` create its key. Returns its next operation: a Get, an Append or a Put.

    A Put has version 1, and its function returns its result.
    """
    def run(client):
        if client % 3 == 0:
            c.get(client, keys[client], within = BUSY_LIMIT)
        elif client % 3 == 1 and not c.versions:
            c.append(client, keys[client], say(client, 1), within = BUSY_LIMIT)
        else:
            return c.put(client, keys[client], say(client, 1), 1, within = BUSY_LIMIT)

    for client, key in keys.items():
        c.put(client, key, say(client, 0), 0)
    return {client: lambda client = client: run(client) for client in c.shuffle(keys)}

def reads_of(c, keys):
    """Returns a function for each client in the dict `keys`, which lets it read its key."""
    return [lambda client = client: c.get(client, keys[client]) for client in keys]

def keys_at_crashed_leader(c, servers, sharded = False): # Catches a clerk that tries another server only after a reply.
    """Sends operations of MIT's clerks to a leader that crashes. The grader checks the results."""
    keys = {client: "crashed%d" % client for client in range(1, c.clients)}
    doubts = {} # the duration of each client's Put that has returned ErrMaybe

    def perform(client, run):
        began = c.now
        if run() == "ErrMaybe":
            doubts[client] = c.now - began

    def read_back(client):
        found = c.get(client, keys[client]).version
        if sharded and client in doubts: # The clerk may have given up on the group during its election.
            expect_effect(c, 1, doubts[client], found)

    def play():
        c.describe_round(text(
            "The leader crashes while requests are on their way to it, and stays down.",
            "请求还在途中时，领导者崩溃，并且一直没有重启。"))
        runs = prepare_operations(c, keys)
        for read in reads_of(c, keys): # A clerk may remember the leader separately for each kind of operation.
            read()
        leader = find_leader(c, servers)
        tasks = [start_task(c, perform, client, run) for client, run in runs.items()]
        c.sleep(1 * ms)
        c.crash(leader)
        reads = [lambda client = client: read_back(client) for client in keys]
        end_round(c, ending([servers], lambda: add_entry(c, RIVAL)), tasks, reads)

    c.network(STEADY)
    c.round(play)

# Continuous load.

def under_load(c, ending, keys, disturb):
    """Calls `disturb` while clients keep using their keys, and ends the round. `keys` maps these clients to their keys.

    If `disturb` returns a function, that is called once the links are repaired. The load ends only when every client
    has completed an operation after that.
    """
    completed = {client: 0 for client in keys}
    stopped = []

    def step(client):
        key, tag = keys[client], say(client, c.now // ms)
        turn = (completed[client] + client) % 6 # Reads and writes are in flight together.
        if turn == 0: # This keeps the value short.
            c.put(client, key, tag, c.get(client, key, within = BUSY_LIMIT).version, within = BUSY_LIMIT)
        elif turn == 3:
            c.get(client, key, within = BUSY_LIMIT)
        else:
            c.append(client, key, tag, within = BUSY_LIMIT)
        completed[client] += 1

    def work(client):
        while not stopped:
            step(client)
            wait_for_period(c)

    def wait_for_progress():
        before = dict(completed)
        while not all([completed[client] > before[client] for client in keys]):
            wait_for_period(c)

    def stop_load(recover):
        if recover:
            recover()
        wait_for_progress()
        stopped.append(True)
        join(threads)

    threads = [c.spawn(work, client) for client in keys]
    wait_for_progress()
    end_round(c, ending, [start_task(c, stop_load, disturb())], reads_of(c, keys))

def faults_under_load(c):
    """Tries each kind of fault on three servers, while all clients but the first have requests in progress."""
    servers = range(c.servers)

    def depose(leader, followers):
        cut_between(c, [leader], followers)
        find_leader(c, followers)

    def fall_behind(leader, followers):
        c.crash(followers[0])
        c.sleep(8 * PERIOD)
        add_entry(c, 0) # Even the follower of a slow service has now missed an entry.
        c.restart(followers[0])
        c.sleep(4 * PERIOD)
        c.crash(followers[1])

    def play(description, inject):
        def disturb():
            leader = find_leader(c, servers)
            wait_for_period(c)
            c.sleep(c.rand(2 * ms, 8 * ms)) # between the requests' arrival and that of their replies
            inject(leader, others(servers, leader))

        c.describe_round(text("While clients keep working, %s.", "客户端持续工作期间，%s。", description))
        keys = {client: "busy%d" % client for client in range(1, c.clients)}
        under_load(c, ending([servers], lambda: add_entry(c, 0)), keys, disturb)

    c.network(STEADY)
    c.round(play, text("the leader is cut off until another one is elected", "领导者被断开，直到选出新的领导者"), depose)
    c.round(play, text("all servers restart", "所有服务器重启"), lambda leader, followers: restart_all(c, servers))
    c.round(play, text("a follower restarts and has to catch up, and then the other one crashes", "一个跟随者重启后需要追赶，随后另一个跟随者崩溃"), fall_behind)
    c.round(play, text("the leader crashes", "领导者崩溃"), lambda leader, followers: c.crash(leader))

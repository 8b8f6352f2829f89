# The randomized test of the labs kv and kvraft. The lab shardkv uses some of its helpers.
#
# It catches replicas whose states diverge. A replica that caught up late, or from a snapshot, becomes leader and serves
# keys that other replicas served before. Comparing snapshots instead would give false positives: equal states can have
# different encodings, and a snapshot may include data that only one server needs.

load("ending.star", "add_entry", "end_round", "ending", "finish", "finish_call")
load("sweep.star", "start_task")
load("work.star", "OUTAGE_LIMIT", "join", "say")

def others(servers, *without):
    return [i for i in servers if i not in without]

def request(client, kind, key):
    """Describes an operation whose reply the test will withhold. For a write, the key must not exist yet."""
    return struct(client = client, kind = kind, key = key)

def send(c, r):
    """Starts request r in the background. The client's next operation first waits for r to finish."""
    value = "<%s>" % r.key
    if r.kind == "get":
        c.get(r.client, r.key, wait = False)
    elif r.kind == "put":
        c.put(r.client, r.key, value, 0, wait = False)
    elif r.kind == "append":
        c.append(r.client, r.key, value, wait = False)
    else:
        c.test_and_set(r.client, r.key, "", value, wait = False)

def silence(c, requests): # Cuts off the clients of these requests from all servers.
    for r in requests:
        c.reach(r.client, [])

def lose_replies(c, requests, servers):
    """Lets the servers execute the requests, but drops the replies. The clients stay cut off afterwards."""
    writes = [r for r in requests if r.kind != "get"]
    for r in requests:
        for i in servers: # Cut the followers' links too, because a follower may also know the result.
            c.cut(i, c.client(r.client))
        send(c, r)
    for r in writes:
        c.wait_until(lambda: c.get(0, r.key).value != "", within = 400 * ms, every = 30 * ms)
    silence(c, requests)
    for r in writes:
        c.append(0, r.key, "<later>") # A Put that is executed twice would overwrite this text.

def retry(c, requests, first):
    """Lets the clients continue their requests, and then read the keys. Returns their tasks after at most 3 s.

    The clients reach only the servers `first`, until the caller changes that.
    """
    for r in requests:
        c.reach(r.client, first)
    reads = [start_task(c, lambda r = r: c.get(r.client, r.key, within = OUTAGE_LIMIT)) for r in requests]
    c.wait_until(lambda: all([read.done() for read in reads]), within = 3 * s)
    return reads

def force_snapshot(c, key):
    """Writes more than a maxraftstate of 1000 bytes, so that a snapshot covers all earlier entries."""
    for _ in range(2):
        c.put(0, key, "." * 600, c.get(0, key).version)
    c.sleep(100 * ms) # Some servers check the log's size on a timer.

# The operations that a clerk of the kv lab supports.
KINDS = ["append", "put", "test_and_set", "get"]

def kinds_of_mit(c):
    """Returns the operations to test with an MIT clerk. Course years with versioned keys have no Append."""
    return ["put", "put", "get"] if c.versions else ["append", "put", "get"]

def random_walk(c, kinds, snapshots = False, writer = None):
    """In each round, the server `heir` misses requests whose replies are lost. Then it leads, and gets the retries.

    Client 0 keeps working. Client 1 calls servers that are cut off. The next ones each send an operation from `kinds`.
    If there is a client `writer`, it writes while another one waits.
    """
    servers = range(c.servers)
    write = (lambda: add_entry(c, writer)) if writer != None else None
    after_fault = ending([servers], write, silence = 1 * s)
    keys = ["all"]

    def step(f, *args): # A server that rejoins may depose the leader during any operation.
        finish_call(c, after_fault, f, *args)

    def retry_at(requests, first, connected):
        reads = retry(c, requests, first)
        for r in requests:
            c.reach(r.client, connected)
        finish(c, after_fault, reads)

    def read_keys():
        for key in keys:
            c.get(0, key)

    for i in others(range(c.clients), writer):
        step(c.append, i, "all", say(i, 0))
    c.sleep(200 * ms) # Wait until every server has applied a request of every client.
    heir = c.pick(others(servers, c.wait_leader()))
    c.isolate(heir)
    stranded = [] # client 1's unanswered request from the previous round

    # Without snapshots, a restart only replays the log. So test fewer restarts, and a long wait before the retries.
    rounds = ["no restart", "restart after"] + (["restart before", "restart both"] if snapshots else ["long wait"])
    for n, event in enumerate(c.shuffle(rounds)):
        requests = [
            request(i, kind, "all" if kind == "get" else "k%d.%d" % (n, i))
            for i, kind in enumerate(c.shuffle(kinds), 2)
        ]
        step(lose_replies, c, requests, others(servers, heir))
        step(c.append, 0, "all", "<missed%d>" % n)
        if snapshots:
            step(force_snapshot, c, "filler")

        # Only `heir` and `witness` stay connected, so `heir` has to catch up before the next write can commit.
        behind, witness = c.shuffle(others(servers, heir))
        if event == "restart before":
            c.restart(heir)
        c.rejoin(heir)
        c.isolate(behind)
        silence(c, requests)
        step(c.append, 0, "all", "<seen%d>" % n)
        retry_at(stranded, [heir, witness], [heir, witness])
        if event == "long wait":
            c.sleep(8 * s)

        # Cut off `witness`, so that only `heir` can win an election. Client 1's request to `witness` can't commit.
        c.rejoin(behind)
        c.isolate(witness)
        silence(c, requests)
        stranded = [request(1, c.pick(others(kinds, "get")), "k%d.1" % n)]
        c.reach(1, [witness])
        send(c, stranded[0])
        for i in {"restart after": [heir], "restart both": [heir, behind]}.get(event, []):
            c.restart(i)

        retry_at(requests, [heir], [heir, behind])
        keys += [r.key for r in requests if r.kind != "get"]
        step(read_keys)
        heir = witness

    # The server that is cut off in one round is the heir of the next, so all rounds share one ending.
    read_stranded = lambda: c.get(1, stranded[0].key, within = OUTAGE_LIMIT)
    end_round(c, after_fault, read_back = [read_stranded])

def many_clerks(c, most, clients = None):
    """Creates up to `most` clerks, which write once each. If two get the same ID, a write is mistaken for a retry."""
    c.calm()
    clients = clients or range(c.clients)
    each, end = c.rand(most // 2, most) // len(clients), c.now + 10 * s

    def visit(client):
        key = "guests%d" % client
        for n in range(each):
            if c.now < end: # A slow service gets fewer clerks, so that it doesn't run out of time.
                c.new_clerk(client)
                c.append(client, key, "<%d>" % n)
        c.get(client, key)

    join([c.spawn(visit, i) for i in clients])

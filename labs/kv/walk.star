# The random walk of the replicated key/value services: the labs kv and kvraft, and in part shardkv.
#
# It compares replicas by their answers. A replica that got its state in another way than the others becomes
# the leader, and answers for keys that they have answered for. Comparing snapshots would accuse correct
# servers: equal states can have different bytes, and a snapshot may include data that only one server needs.

load("work.star", "join", "say")

def others(servers, *without):
    return [i for i in servers if i not in without]

def request(client, kind, key):
    """An operation that stays unanswered for a while. If it writes, its key must be new."""
    return struct(client = client, kind = kind, key = key)

def send(c, r):
    """Starts a request. The client's next operation waits for it, and has the time limit for both."""
    value = "<%s>" % r.key
    if r.kind == "get":
        c.get(r.client, r.key, wait = False)
    elif r.kind == "put":
        c.put(r.client, r.key, value, 0, wait = False)
    elif r.kind == "append":
        c.append(r.client, r.key, value, wait = False)
    else:
        c.test_and_set(r.client, r.key, "", value, wait = False)

def silence(c, requests):
    for r in requests:
        c.reach(r.client, [])

def lose_replies(c, requests, servers):
    """The servers execute the requests, but their replies are lost. Afterwards, their clients reach nobody."""
    writes = [r for r in requests if r.kind != "get"]
    for r in requests:
        for i in servers: # a follower may know the result, too
            c.cut(i, c.client(r.client))
        send(c, r)
    for r in writes:
        c.wait_until(lambda: c.get(0, r.key).value != "", within = 400 * ms, every = 30 * ms)
    silence(c, requests)
    for r in writes:
        c.append(0, r.key, "<later>") # a Put that runs again would overwrite this

def retry(c, requests, first, servers):
    """The clients finish their requests and read the results. For up to 3 s, they reach only the first servers."""
    results = []

    def read(r):
        results.append(c.get(r.client, r.key, within = 23 * s))

    for r in requests:
        c.reach(r.client, first)
    reads = [c.spawn(read, r) for r in requests]
    c.wait_until(lambda: len(results) == len(requests), within = 3 * s)
    for r in requests:
        c.reach(r.client, servers)
    join(reads)

def force_snapshot(c, key):
    """Writes more than a maxraftstate of 1000 bytes, so that a snapshot covers all earlier entries."""
    for _ in range(2):
        c.put(0, key, "." * 600, c.get(0, key).version)
    c.sleep(100 * ms) # some servers check the size on a timer

# The operations of the lab kv's clerks.
KINDS = ["append", "put", "test_and_set", "get"]

def kinds_of_mit(c):
    """The operations of the MIT course's clerks."""
    return ["put", "put", "get"] if c.versions else ["append", "put", "get"]

def random_walk(c, kinds, snapshots = False):
    """In each round, a server misses requests whose replies get lost. It catches up, leads, and gets the retries.

    Client 0 keeps working. Client 1 asks leaders that are cut off. Each other client has one of the kinds.
    """
    servers = range(c.servers)
    keys = ["all"]
    for i in range(c.clients):
        c.append(i, "all", say(i, 0))
    c.sleep(200 * ms) # every server knows every client
    heir = c.pick(others(servers, c.wait_leader()))
    c.isolate(heir)
    stranded = []

    # Without snapshots, a restart only replays the log. So that walk spends its time on a long wait instead.
    rounds = ["no restart", "restart after"] + (["restart before", "restart both"] if snapshots else ["long wait"])
    for n, event in enumerate(c.shuffle(rounds)):
        requests = [
            request(i, kind, "all" if kind == "get" else "k%d.%d" % (n, i))
            for i, kind in enumerate(c.shuffle(kinds), 2)
        ]
        lose_replies(c, requests, others(servers, heir))
        c.append(0, "all", "<missed%d>" % n)
        if snapshots:
            force_snapshot(c, "filler")

        # The next write needs the heir for its majority. So the heir catches up, and another server falls behind.
        behind, witness = c.shuffle(others(servers, heir))
        if event == "restart before":
            c.restart(heir)
        c.rejoin(heir)
        c.isolate(behind)
        silence(c, requests)
        c.append(0, "all", "<seen%d>" % n)
        retry(c, stranded, [heir, witness], [heir, witness])
        if event == "long wait":
            c.sleep(8 * s)

        # Without the witness, only the heir can win an election. The witness still accepts a request.
        c.rejoin(behind)
        c.isolate(witness)
        silence(c, requests)
        stranded = [request(1, c.pick(others(kinds, "get")), "k%d.1" % n)]
        c.reach(1, [witness])
        send(c, stranded[0])
        for i in {"restart after": [heir], "restart both": [heir, behind]}.get(event, []):
            c.restart(i)

        retry(c, requests, [heir], [heir, behind])
        keys += [r.key for r in requests if r.kind != "get"]
        for key in keys:
            c.get(0, key)
        heir = witness

    c.heal()
    retry(c, stranded, servers, servers)

def many_clerks(c, most):
    """Clerks come and go, and each writes once. If two have the same ID, the second write is taken for a retry."""
    c.quiet()
    each, end = c.rand(most // 2, most) // c.clients, c.now + 10 * s

    def visit(client):
        key = "guests%d" % client
        for n in range(each):
            if c.now < end: # a slow service gets fewer
                c.new_clerk(client)
                c.append(client, key, "<%d>" % n)
        c.get(client, key)

    join([c.spawn(visit, i) for i in range(c.clients)])

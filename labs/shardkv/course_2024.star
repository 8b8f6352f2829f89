# The scenarios that mirror MIT's shardkv tests until 2024, when the groups moved the shards themselves.
# controller.star, shards.star and challenges.star declare the tests. The dict `known` has each key's expected value.
#
# Client 0 changes the configuration, and writes and checks the keys. The other clients work in the background.

load("work.star", "GROUP", "KEYS", "PATIENCE", "check", "check_key", "gid", "group", "join", "joins", "keys_of", "leaves", "say", "start", "stop")

MORE_KEYS = [str(k) for k in range(30)]

def put_all(c, keys = KEYS, size = 0):
    """Writes a value of at least this many bytes to each key. Returns the values by key."""
    known = {}
    for key in keys:
        tag = say(0, int(key))
        known[key] = tag + "." * (size - len(tag))
        c.put(0, key, known[key])
    return known

def check_and_append(c, known, tag):
    for key in list(known):
        check_key(c, known, key)
        more = "<%s.%s>" % (tag, key)
        c.append(0, key, more)
        known[key] += more

def check_no_snapshots(c):
    for server in range(GROUP, c.servers): # Skip the first GROUP servers, which run the controller.
        size = c.snapshot_size(server)
        c.expect(
            size == 0,
            "Log Size",
            text("server %d saved a snapshot although maxraftstate is -1", "maxraftstate 为 -1，但服务器 %d 保存了快照", server),
            server = server,
            expected = text("no snapshot", "没有快照"),
            found = text("a snapshot of %d bytes", "%d 字节的快照", size),
        )

def fill_two_groups(c):
    """Lets two groups join and then writes all keys, so that no data has to move. Returns the values by key."""
    joins(c, 1) # Group 1 joins.
    joins(c, 2)
    known = put_all(c)
    check(c, known)
    return known

def expect_only_first_group(c, known, message):
    """Reads each key with a new clerk. Reports the message unless exactly the reads of group 1's keys finish."""
    returned = []

    def read(client, key):
        check_key(c, known, key, client = client, within = PATIENCE)
        returned.append(key)

    for client, key in enumerate(KEYS, 1):
        c.spawn(read, client, key)

    # As in MIT's test, count the finished reads once no more have returned for two seconds.
    count = 0
    while c.wait_until(lambda: len(returned) > count, within = 2 * s):
        count = len(returned)

    wanted = keys_of(c, KEYS, [1])
    is_half = 2 * count == len(KEYS) # MIT's test doesn't check which half.
    c.expect(sorted(returned) == wanted, "Shard Assignment", message, harm = not is_half,
        expected = ", ".join(wanted), found = ", ".join(sorted(returned)))
    c.expect(
        is_half,
        "Shard Assignment",
        text("the shards are not divided evenly", "分片没有均匀分配"),
        expected = text("half of the keys in each of the two groups", "两个组各有一半的键"),
        found = text("%d of %d in group %d", "%d 个（共 %d 个）在组 %d", count, len(KEYS), gid(1)),
    )

def static(c):
    """Two groups share the shards. While group 2 is down, only the keys of group 1 can be read."""
    known = fill_two_groups(c)
    stop(c, 2)
    check_no_snapshots(c)
    expect_only_first_group(c, known, text(
        "only group %d is up, but the keys that can be read are not those of its shards",
        "只有组 %d 在运行，但能读到的键并不是它的分片里的键",
        gid(1),
    ))
    start(c, 2)
    check(c, known)

def rejection(c):
    """Clerks send all requests to group 1, which must reject the requests for group 2's shards."""
    known = fill_two_groups(c)
    c.sleep(1 * s) # MIT's test starts another controller here, which gives group 1 time to learn of group 2.
    for client in range(1, c.clients):
        c.ask(client, "Redirect", gid(2), gid(1))
    expect_only_first_group(c, known, text(
        "the test sent all reads to group %d, but the keys that it answered for are not those of its shards",
        "测试把所有读取都发给了组 %d，但它返回的键并不是它的分片里的键",
        gid(1),
    ))

def join_leave(c):
    """A second group joins. The first one leaves, and is shut down a second later."""
    joins(c, 1)
    known = put_all(c)
    check(c, known)

    joins(c, 2)
    check_and_append(c, known, "a")
    leaves(c, 1)
    check_and_append(c, known, "b")

    c.sleep(1 * s)
    check_no_snapshots(c)
    stop(c, 1)
    check(c, known)

def snapshot(c):
    """Snapshots keep the logs short while shards move. Then all groups restart from their snapshots."""
    joins(c, 1)
    known = put_all(c, MORE_KEYS, size = 20)
    check(c, known)

    joins(c, 2)
    joins(c, 3)
    leaves(c, 1)
    check_and_append(c, known, "first.long.value")
    leaves(c, 2)
    joins(c, 1)
    check_and_append(c, known, "other.long.value")

    c.sleep(1 * s)
    check(c, known)
    c.sleep(1 * s)
    largest = max([c.state_size(server) for server in range(GROUP, c.servers)])
    c.budget("Log Size", text("largest saved state without the snapshot", "最大的保存状态（不含快照）"), largest, 8000, "bytes")

    stop(c, 1, 2, 3)
    start(c, 1, 2, 3)
    check(c, known)

def miss_change(c):
    """One server of each group misses several configuration changes, and catches up. Then a second server does."""
    def in_each_group(action, position):
        for number in [1, 2, 3]:
            action(group(number)[position])

    joins(c, 1)
    known = put_all(c, size = 20)
    check(c, known)
    joins(c, 2)

    in_each_group(c.crash, 0)
    joins(c, 3)
    leaves(c, 2)
    leaves(c, 1)
    check_and_append(c, known, "a")
    joins(c, 2)
    check_and_append(c, known, "b")
    in_each_group(c.restart, 0)
    check_and_append(c, known, "c")
    c.sleep(2 * s)

    in_each_group(c.crash, 1)
    joins(c, 1)
    leaves(c, 3)
    check_and_append(c, known, "d")
    in_each_group(c.restart, 1)
    check(c, known)

def in_background(c, operation, pause):
    """Lets each client but the first repeat operation(client, tag). Returns a function that stops them."""
    stopped = []

    def repeat(client):
        count = 0
        while not stopped:
            operation(client, say(client, count))
            count += 1
            c.sleep(c.rand(0, 2 * pause))

    threads = [c.spawn(repeat, client) for client in range(1, c.clients)]

    def finish():
        stopped.append(True)
        join(threads)

    return finish

def append_in_background(c, known, pause, **kw):
    """Starts appends in the background, and returns a function that stops them. `pause` is the average sleep."""
    def append(client, tag):
        key = c.pick(KEYS[client - 1::c.clients - 1]) # Each key has only one writer, so `known` stays exact.
        c.append(client, key, tag, **kw)
        known[key] += tag

    return in_background(c, append, pause)

def concurrent(c):
    """Clients append while shards move. All groups crash during a move, and miss the next configuration change."""
    joins(c, 1)
    known = put_all(c)
    finish = append_in_background(c, known, 40 * ms)

    c.sleep(150 * ms)
    for number in [2, 3]:
        joins(c, number)
        c.sleep(500 * ms)
    leaves(c, 1)

    for number in [1, 2]:
        stop(c, number)
        c.sleep(100 * ms)
    stop(c, 3)
    leaves(c, 3)
    c.sleep(100 * ms)
    start(c, 1, 2, 3)

    c.sleep(100 * ms)
    joins(c, 1)
    leaves(c, 2)
    c.sleep(500 * ms)
    joins(c, 2)
    c.sleep(1 * s)

    finish()
    check(c, known)

def crashes(c):
    """Shards move back and forth while clients append. Then two groups restart, and replay their whole logs."""
    for number in [2, 1, 3]:
        joins(c, number)
    known = put_all(c)
    finish = append_in_background(c, known, 200 * ms)

    # MIT's test waits 3 s after each round. We do so only before the restart, where it matters. Idle time is expensive
    # to simulate, because each poll for a new configuration adds an entry to the controller's log.
    for joining, leaving, wait in [([], [1, 3], 1 * s), ([1, 3], [2], 1 * s), ([2], [1, 3], 3 * s)]:
        for number in joining:
            joins(c, number)
        for number in leaving:
            leaves(c, number)
        c.sleep(wait)

    stop(c, 2, 3)
    c.sleep(1 * s)
    start(c, 2, 3)
    c.sleep(1 * s)

    finish()
    check(c, known)

def restarts(c):
    """Two groups keep joining and leaving while clients append. After each join, all groups restart."""
    joins(c, 1)
    known = put_all(c)
    finish = append_in_background(c, known, 100 * ms, within = PATIENCE) # A group may fall 16 configurations behind.

    for _ in range(4):
        joins(c, 3)
        joins(c, 2)
        c.sleep(c.rand(0, 900 * ms))
        stop(c, 1, 2, 3)
        start(c, 1, 2, 3)
        c.sleep(c.rand(0, 900 * ms))
        leaves(c, 2)
        leaves(c, 3)
        c.sleep(c.rand(0, 900 * ms))
    c.sleep(2 * s)

    finish()
    check(c, known)

def unreliable_one(c):
    """One client reads and appends between configuration changes, on a network that loses messages."""
    joins(c, 1)
    known = put_all(c)

    joins(c, 2)
    joins(c, 3)
    leaves(c, 1)
    check_and_append(c, known, "a")
    check_and_append(c, known, "b")

    joins(c, 1)
    leaves(c, 2)
    check(c, known)

def six_changes(c):
    """Makes six configuration changes in two seconds. Two seconds later, the network becomes reliable."""
    c.sleep(150 * ms)
    for change, number in [(joins, 2), (joins, 3), (leaves, 1), (leaves, 2)]:
        change(c, number)
        c.sleep(500 * ms)
    joins(c, 2)
    joins(c, 1)
    c.sleep(2 * s)
    c.network(reliable)

def unreliable_many(c):
    """Clients append during configuration changes, on a network that loses messages."""
    joins(c, 1)
    known = put_all(c)
    finish = append_in_background(c, known, 10 * ms)
    six_changes(c)
    finish()
    check(c, known)

def shared(c):
    """Clients read and write the same keys during configuration changes. The history must be linearizable."""
    def any_operation(client, tag):
        key = c.pick(KEYS)
        if c.chance(0.5):
            c.append(client, key, tag)
        elif c.chance(0.1):
            c.put(client, key, tag)
        else:
            c.get(client, key)

    joins(c, 1)
    put_all(c)
    finish = in_background(c, any_operation, 10 * ms)
    six_changes(c)
    finish()

def delete(c):
    """After a group hands over a shard, it must delete the shard's data."""
    joins(c, 1)
    known = put_all(c, MORE_KEYS, size = 1000)
    sample = {key: known[key] for key in MORE_KEYS[:3]}
    check(c, sample)

    for changes in [[(joins, 2), (leaves, 1), (joins, 3)], [(leaves, 2), (joins, 1), (leaves, 3)]]:
        for change, number in changes:
            change(c, number)
        c.sleep(3 * s)
        check(c, sample)

    joins(c, 2)
    joins(c, 3)
    for _ in range(3):
        c.sleep(1 * s)
        check(c, sample)

    # Three servers store each of the 30,000 bytes. MIT's test allows 30% more, for example for the results of reads.
    total = 0
    for server in range(GROUP, c.servers):
        total += c.state_size(server) + c.snapshot_size(server)
    c.budget("Log Size", text("saved data of all groups", "所有组保存的数据"), total, 117000, "bytes")
    check(c, known)

def overwrite(c, known, keys, tag):
    for key in keys:
        check_key(c, known, key)
        known[key] = "<%s.%s>" % (tag, key)
        c.put(0, key, known[key])
        check_key(c, known, key)

def unaffected(c):
    """Group 2 waits for the shards of group 1, which is down. Group 2 must keep serving the shards that it has."""
    joins(c, 1)
    known = put_all(c)
    joins(c, 2)
    kept = keys_of(c, KEYS, [2])
    c.sleep(1 * s)
    overwrite(c, known, kept, "a")

    stop(c, 1)
    leaves(c, 1)
    c.sleep(1 * s)
    overwrite(c, known, kept, "b")

def partial(c):
    """Groups 1 and 3 leave while group 1 is down. Group 2 must serve group 3's shards as soon as they arrive."""
    joins(c, 1, 2, 3)
    c.sleep(1 * s)
    known = put_all(c)
    arriving = keys_of(c, KEYS, [3])

    stop(c, 1)
    leaves(c, 1, 3)
    c.sleep(1 * s)
    overwrite(c, known, arriving, "a")

# The scenarios that mirror MIT's shardkv tests since 2025, in which a controller moves the shards.
# shards.star, recovery.star and fencing.star declare the tests. The dict `known` has each key's expected value.
#
# Client 0 is the first controller, and client 1 is the clerk that writes and checks the keys. As in MIT's tests, a
# group starts just before it joins, and is shut down as soon as it has left.

load("work.star", "GROUP", "PATIENCE", "balanced", "change", "gid", "group", "group_args", "join", "keys_of", "owner_in", "query", "replace_controller", "say", "shard_of", "show", "start", "stop", "tell")

CLERK = 1

ALL_KEYS = ["k%d" % k for k in range(60)]
KEYS = ALL_KEYS[:18] # enough to have a key in each of the twelve shards

PAUSE_AFTER_CHANGE = 200 * ms

def begin(c):
    """Starts only the first group, and stores the first configuration."""
    c.postpone(list(range(2 * GROUP, c.servers))) # GROUP is a group's size. Group 0 stores the configurations.
    change(c, "Join", [1], client = 0, sure = True, first = True)

def later_groups(c): # Returns the numbers of all replica groups except the first.
    return list(range(2, c.servers // GROUP))

def check(c, known):
    """Checks that each key has version 1, and the value from its only Put."""
    for key, value in known.items():
        got = c.get(CLERK, key)
        c.expect(
            (got.err, got.value, got.version) == ("OK", value, 1),
            "Lost Update",
            text("Get of key %s did not return the value and version from its only Put", "Get 返回的键 %s 的值和版本与唯一一次 Put 写入的不符", key),
            expected = "%r, 1, OK" % value,
            found = "%r, %d, %s" % (got.value, got.version, got.err),
        )

def begin_with_keys(c, keys = KEYS, size = 0):
    """Starts the service, and writes a value of at least this many bytes to each key. Returns the values by key."""
    begin(c)
    known = {}
    for k, key in enumerate(keys):
        tag = say(CLERK, k)
        known[key] = tag + "." * (size - len(tag))
        c.put(CLERK, key, known[key], judge = False) # MIT's tests discard this result.
    check(c, known)
    return known

def is_member(c, number, client):
    return gid(number) in query(c, client = client, within = PATIENCE).groups

def reconfigure(c, op, number, client = 0, sure = True, required = True):
    """Lets a group "Join" or "Leave". With sure = True, it checks and returns whether the change took effect.

    Pass required = False where MIT's test goes on without the change. A checkout of MIT's labs then only gets advice.
    """
    return change(c, op, [number], client, sure, harm = required or not c.course, within = PATIENCE)

def add_groups(c, numbers, required = True):
    for number in numbers:
        start(c, number)
        if not reconfigure(c, "Join", number, required = required):
            return
        c.sleep(PAUSE_AFTER_CHANGE)

def remove_groups(c, numbers, required = True):
    for number in numbers:
        if not reconfigure(c, "Leave", number, required = required):
            return
        stop(c, number)
        c.sleep(PAUSE_AFTER_CHANGE)

def expect_number(c, num):
    config = query(c)
    c.expect(
        config.num == num,
        "Shard Assignment",
        text("Query returned a configuration with the wrong number", "Query 返回的配置编号不对"),
        expected = text("configuration %d", "配置 %d", num),
        found = show(config),
    )

def read_while_down(c, number, readers):
    """Stops a group for 2 s. Two clients read one key of this group and one of another. At most one read may finish."""
    unavailable = keys_of(c, KEYS, [number])
    available = [key for key in KEYS if key not in unavailable]
    returned = []

    def read(client, key):
        c.get(client, key, within = PATIENCE)
        returned.append(key)

    stop(c, number)
    for client, key in zip(readers, unavailable[:1] + available[:1]):
        c.spawn(read, client, key)
    c.sleep(2 * s)

    c.expect(
        len(returned) < len(readers),
        "Shard Assignment",
        text("group %d is down, but a key of its shards could be read", "组 %d 已宕机，它的分片里的键却能读到", number),
        expected = text("a Get that waits for the group", "Get 等待这个组"),
        found = text("answers for %s", "%s 都得到了回复", ", ".join(returned)),
    )
    start(c, number)

def preview(c, number):
    """Predicts each shard's owner if the group joined, and if it then left again. Returns two lists of group IDs."""
    return [[int(g) for g in shards.split()] for shards in tell(c, 0, "Preview", *group_args([number]))]

def compete_in_background(c, clients, pause):
    """Lets clerks compete for one key whose shard is about to move. Returns a function that stops them."""
    joined, _ = preview(c, 2)
    key = c.pick([k for k in KEYS if owner_in(joined, shard_of(c, k)) == gid(2)] or KEYS)
    stopped = []

    # The grader checks that the answers are linearizable.
    def compete(client):
        version = 0
        count = 0
        while not stopped:
            c.put(client, key, say(client, count), version, within = PATIENCE)
            version = c.get(client, key, within = PATIENCE).version
            count += 1
            c.sleep(c.rand(0, 2 * pause))

    threads = [c.spawn(compete, client) for client in clients]

    def finish():
        stopped.append(True)
        join(threads)

    return finish

# Part A: shards move.

def init_query(c):
    """Query returns the configuration that InitConfig has stored. No group is running."""
    c.postpone(list(group(1)))
    begin(c)
    expect_number(c, 1)
    balanced(c, [gid(1)])

def known_leader(c):
    """Returns the first group's leader. Since 2026, it asks the clerk, as MIT's test does."""
    answer = c.ask(CLERK, "Leader")
    if not answer:
        return c.wait_leader(among = group(1))

    c.expect(
        answer[0] in [str(i) for i in range(GROUP)],
        "Client Progress",
        text(
            "the clerk has used the first group, but GetClerk(shardcfg.Gid1) and its Leader() don't name a server of it",
            "clerk 已经用过第一个组，但 GetClerk(shardcfg.Gid1) 及其 Leader() 给不出这个组的服务器",
        ),
        expected = text("the group's clerk, whose Leader returns 0, 1 or 2", "这个组的 clerk，其 Leader 返回 0、1 或 2"),
        found = answer[0],
    )
    return group(1)[int(answer[0])]

def one_group(c):
    """One group has all shards. Its keys can still be read after its leader has been shut down."""
    known = begin_with_keys(c)
    c.crash(known_leader(c))
    check(c, known)

def second_group(c):
    """A second group joins. While either group is down, its keys can't be read."""
    known = begin_with_keys(c)
    num = query(c).num
    add_groups(c, [2])
    expect_number(c, num + 1)

    for number, readers in [(1, [2, 3]), (2, [4, 5])]: # the group to stop, and the two clients that read
        read_while_down(c, number, readers)
        check(c, known)

def delete(c):
    """After a group hands over shards, its snapshot must no longer contain them."""
    def snapshot_size(number):
        return max([c.snapshot_size(server) for server in group(number)])

    known = begin_with_keys(c, ALL_KEYS, size = 1000)
    before = snapshot_size(1)
    add_groups(c, [2])

    def growth():
        return snapshot_size(1) + snapshot_size(2) - before

    # The reads fill the logs, so that both groups take a new snapshot. MIT's test reads each key five times. Our
    # entries are slightly smaller than gob's, so a correct service may need more reads.
    limit = 10000
    for rounds in range(1, 8):
        check(c, known)
        if rounds >= 5 and growth() <= limit:
            break
    c.budget("Log Size", text("growth of both groups' snapshots through a join", "加入一个组之后两个组的快照的增量"), max(0, growth()), limit, "bytes")

def rejoin(c): # Catches a clerk that keeps calling a departed group instead of fetching the new configuration.
    """The first group leaves and shuts down before the clerk learns of the change. Then it restarts and rejoins."""
    known = begin_with_keys(c)
    add_groups(c, [2])
    read_while_down(c, 1, [2, 3])
    check(c, known)

    reconfigure(c, "Leave", 1)
    stop(c, 1)
    check(c, known)

    start(c, 1)
    reconfigure(c, "Join", 1, required = False)
    check(c, known)
    read_while_down(c, 2, [4, 5])

def spread_over_groups(c, required = True): # Writes the keys, adds all other groups, and returns the values by key.
    known = begin_with_keys(c)
    add_groups(c, [2])
    add_groups(c, later_groups(c)[1:], required)
    read_while_down(c, 2, [2, 3])
    check(c, known)
    return known

def many_groups(c):
    """Groups join one after another. Then they leave and shut down, while the clerk has an outdated configuration."""
    known = spread_over_groups(c)
    remove_groups(c, later_groups(c), required = False)
    check(c, known)

def shutdown(c):
    """All groups restart, and replay their whole logs."""
    known = spread_over_groups(c, required = False)
    stop(c, 1, 2, 3)
    start(c, 1, 2, 3)
    check(c, known)

def groups_down(c):
    """Two of five groups are down. Reading the keys of two running groups may take at most two seconds."""
    known = begin_with_keys(c, ALL_KEYS)
    add_groups(c, later_groups(c), required = False)
    available = {key: known[key] for key in keys_of(c, ALL_KEYS, [4, 5])}
    stop(c, 2, 3)

    began = c.now
    check(c, available)
    c.budget("Client Progress", text("time to read the keys of two groups", "读取两个组的键所用的时间"), (c.now - began) // ms, 2000, "ms")

def stable_shards(c):
    """A group keeps joining and leaving. The groups that exchange shards with it keep serving their other shards."""
    known = begin_with_keys(c)
    numbers = later_groups(c)
    visitor = numbers.pop()
    add_groups(c, numbers, required = False)

    joined, left = preview(c, visitor)
    involved = [after for during, after in zip(joined, left) if during != after]
    stable = [shard for shard, owner in enumerate(left) if owner == owner_in(joined, shard) and owner in involved]
    keys = [key for key in KEYS if shard_of(c, key) in stable] or KEYS
    finished = []

    def visit():
        while not finished:
            add_groups(c, [visitor])
            remove_groups(c, [visitor])

    changes = c.spawn(visit)

    # MIT's test requires 100 reads. It checks the clock only between its passes over about 20 keys, so the pass with
    # the last 20 reads has to begin within four seconds.
    began = c.now
    for count in range(100):
        if count == 80:
            c.budget("Client Progress", text("time for 80 reads during changes", "变更期间 80 次读取所用的时间"), (c.now - began) // ms, 4000, "ms")
        key = keys[count % len(keys)]
        check(c, {key: known[key]})

    finished.append(True)
    changes.join()

def clerks_during_changes(pause): # Returns a test function. `pause` is a clerk's average sleep between writes.
    def scenario(c):
        """Clerks keep writing and reading one key while groups join, leave and are shut down."""
        begin(c)
        finish = compete_in_background(c, range(1, c.clients), pause)
        add_groups(c, later_groups(c))
        remove_groups(c, later_groups(c))
        finish()

    return scenario

# Parts B and C: controllers wait, crash and compete.

def change_while_down(c, number, downtime, do_change):
    """Calls do_change while a group is down. The change must wait, and finish within 2 s of the group's restart."""
    finished = []
    stop(c, number)
    thread = c.spawn(lambda: finished.append(do_change()))
    c.sleep(downtime)
    c.expect(
        not finished,
        "Shard Assignment",
        text("ChangeConfigTo has returned, although it needs group %d, which is down", "ChangeConfigTo 需要已宕机的组 %d，却已经返回", number),
    )

    # MIT's test allows a second for an election. A longer election is due to a split vote, so don't count the excess.
    start(c, number)
    restarted = c.now
    c.wait_until(lambda: all([c.leader(among = group(n)) != None for n in [1, 2]]))
    began = max(restarted, c.now - 1 * s)
    thread.join()
    c.budget("Client Progress", text("time to finish a change after a group's restart", "组重启之后完成变更所用的时间"), (c.now - began) // ms, 2000, "ms")

def group_down(c):
    """A controller waits for a group that is down, and finishes its change when the group is back."""
    known = begin_with_keys(c)
    num = query(c).num
    change_while_down(c, 1, 0, lambda: add_groups(c, [2]))
    expect_number(c, num + 1)
    change_while_down(c, 2, 2 * s, lambda: remove_groups(c, [1]))
    check(c, known)

def wait_until_stuck(c, controller, number):
    """Waits until a controller keeps calling a group that is down. By then, the controller has stored its change."""
    c.sleep(1 * s)
    c.wait_messages([c.client(controller)], group(number), 3 * s)

def expect_recovered(c, client, num, op, number): # Checks that the group's interrupted Join or Leave is complete.
    config = query(c, client = client)
    member = gid(number) in config.groups
    c.expect(
        config.num > num and member == (op == "Join"),
        "Shard Assignment",
        text(
            "a controller was cut off during a change, and InitController of the next one has not finished that change",
            "控制器在变更途中断开，而下一个控制器的 InitController 没有完成这次变更",
        ),
        expected = {
            "Join": text("a new configuration with group %d", "包含组 %d 的新配置", number),
            "Leave": text("a new configuration without group %d", "不含组 %d 的新配置", number),
        }[op],
        found = show(config),
    )

def interrupt_controller(c, old, op, unused):
    """Lets the controller on client `old` add and remove groups from the list `unused`. Stops group 1 during or just
    after `op`, and then cuts off the stuck controller. Returns the unfinished change as (operation, group number)."""
    changes = []
    replaced = []

    def add_and_remove():
        while unused:
            number = unused.pop(0)
            start(c, number)
            for next_op in ["Join", "Leave"]:
                changes.append((next_op, number))
                change(c, next_op, [number], old, sure = False, within = 600 * s) # This call may never return.
                if replaced or (gid(number) in query(c, client = old, within = 600 * s).groups) != (next_op == "Join"):
                    return
                if next_op == "Leave":
                    stop(c, number)
                c.sleep(PAUSE_AFTER_CHANGE)
                if replaced:
                    return

    c.spawn(add_and_remove)
    position = ["Join", "Leave"].index(op)
    c.wait_until(lambda: len(changes) > position, within = 20 * s)
    c.wait_until(lambda: len(changes) > position + 1, within = c.rand(1 * ms, 400 * ms))
    stop(c, 1)

    wait_until_stuck(c, old, 1)
    c.reach(old, [])
    replaced.append(True)
    return changes[-1]

def replace_controllers(c, known, reconnect): # With reconnect = True, each replaced controller comes back.
    """Cuts off the controllers on clients 2 and 3 in turn, each during a change. Client 0 must finish the change."""
    unused = later_groups(c)
    for old, op in zip([2, 3], c.shuffle(["Join", "Leave"])):
        replace_controller(c, old)
        num = query(c).num
        op, number = interrupt_controller(c, old, op, unused)
        if reconnect:
            c.sleep(1 * s)
        start(c, 1)

        replace_controller(c, 0)
        expect_recovered(c, 0, num, op, number)
        if op == "Join":
            remove_groups(c, [number], required = False)

        if reconnect:
            c.reach(old, range(c.servers))
            c.sleep(300 * ms) # MIT's test reads more keys, which gives the old controller this much time.
        check(c, known)
        c.reach(old, [])

def unfinished(c):
    """A controller is cut off while it waits for a group. The next controller must finish the change."""
    replace_controllers(c, begin_with_keys(c), reconnect = False)

def replaced(c):
    """A controller is cut off during a configuration change, and comes back after its successor finishes the change."""
    replace_controllers(c, begin_with_keys(c), reconnect = True)

def replaced_with_clerks(c):
    """Controllers are cut off, replaced and connected again, while clerks compete for one key."""
    begin(c)
    finish = compete_in_background(c, [CLERK] + list(range(4, c.clients)), 60 * ms)
    replace_controllers(c, {}, reconnect = True)
    finish()

def returns(c):
    """A controller is cut off while it adds a group. After it reconnects, its call must return and lose no data."""
    known = begin_with_keys(c)
    old = 2
    replace_controller(c, old)
    num = query(c).num

    joining = c.spawn(reconfigure, c, "Join", 2, client = old, sure = False)
    wait_until_stuck(c, old, 2)
    c.reach(old, [])
    c.sleep(1 * s)
    start(c, 2)

    replace_controller(c, 0)
    expect_recovered(c, 0, num, "Join", 2)
    c.reach(old, range(c.servers))
    joining.join()
    c.sleep(1 * s)
    check(c, known)

def rivals(c):
    """Four clients keep creating controllers that add and remove groups. A change may be lost, but data must not."""
    known = begin_with_keys(c)
    end = c.now + 2 * s

    # MIT's test starts a new group for each attempt. Here, client n always uses group n.
    def compete(client):
        start(c, client)
        while c.now < end:
            replace_controller(c, client)
            reconfigure(c, "Join", client, client = client, sure = False)
            if is_member(c, client, client):
                c.sleep(PAUSE_AFTER_CHANGE)
                reconfigure(c, "Leave", client, client = client, sure = False)
            c.sleep(c.rand(0, PAUSE_AFTER_CHANGE))

    join([c.spawn(compete, client) for client in later_groups(c)])
    check(c, known)

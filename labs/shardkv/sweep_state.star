# The state that shardkv's sweeps (sweeps.star) keep between their rounds, with the helpers that use it.
#
# Group 1 always has most shards. Group 2 keeps joining and leaving, and takes only the shards of the test's keys, so
# that a change has few requests. The parameter `w` is the result of `begin`.

load("kv/ending.star", "add_entry", "end_round", "ending", "expect_effect", "finish")
load("kv/sweep.star", "STALL", "delay", "operation", "run_until", "start_task", "wait_for")
load("work.star", "GROUP", "PATIENCE", "gid", "group", "group_args", "joins", "query", "raft_groups", "replace_controller", "shard_of", "show", "tell")

# These clients suffer no faults. ADMIN is a controller that prepares and ends the rounds, and CLERK checks the keys.
ADMIN, CLERK = 0, 1

BALLAST = 4000 # bytes in the moving shard, so that a snapshot's size shows whether a group still has it

def wait_for_leaders(c): # A sweep can number the requests only if it knows which servers are followers.
    c.wait_until(lambda: all([c.leader(among = group(n)) != None for n in range(1, c.servers // GROUP)]))

def new_key(c, name, fits):
    """Returns a key with this suffix whose shard fits, or None."""
    for n in range(100):
        key = "%d.%s" % (n, name)
        if fits(shard_of(c, key)):
            return key
    return None

def begin(c, moving = 1, outdated = 0, ballast = False):
    """Starts the service with two keys in different shards. Group 2 will get the shards of the first `moving` keys.

    The groups 1 and 2 each get `outdated` extra clerks, which last used the first key while it was there. With
    `ballast`, each round also checks that the first key's shard is deleted. The last client writes while others wait.
    """
    joins(c, 1, first = True)
    wait_for_leaders(c)
    by_shard = {shard_of(c, key): key for key in ["k0", "k1", "k2", "k3"]}
    if len(by_shard) < 2: # The student's Key2Shard may look only at the first byte, as it did until 2024.
        by_shard = {shard_of(c, key): key for key in ["0", "1", "2", "3"]}
    shards, keys = by_shard.keys()[:2], by_shard.values()[:2]
    for key in keys:
        c.put(CLERK, key, "<first>")
    ballast_key = new_key(c, "ballast", lambda shard: shard == shards[0]) if ballast else None
    if ballast_key: # Nobody reads it, so no table of replies has a copy.
        c.put(CLERK, ballast_key, "." * BALLAST)
    began = c.now
    c.get(CLERK, keys[0])

    spare = list(range(c.clients - 2, CLERK, -1))
    w = struct(
        key = keys[0], # the key that clerks use during faults
        other_key = keys[1],
        other_moves = moving > 1 or c.servers > 3 * GROUP, # whether group 2 or 3 takes the other key's shard
        shards = {2: shards[:moving], 3: shards[1:]}, # the shards that each group takes when it joins
        staying_key = new_key(c, "other", lambda shard: shard not in shards), # always in group 1; may be None
        filler_key = new_key(c, "filler", lambda shard: shard not in shards) if ballast else None, # likewise
        sizes = [] if ballast_key else None, # of group 1's snapshot, after each round in which it gave the ballast away
        pace = c.now - began, # the time of an undisturbed Get
        spare = spare, # the clients that have no role yet
        clerks = {number: [spare.pop() for _ in range(outdated)] for number in [1, 2]},
        remembering = {1: [], 2: []}, # those of `clerks` that will ask this group first
        busy = {}, # the unfinished task of each clerk
        doubts = [], # the version and the duration of each Put of this round that has returned ErrMaybe
        abandoned = [], # the clients that stay cut off
        configs = {}, # the configurations that Query has returned, by number
        known = {"version": 1, "writes": 0, "owner": 1}, # what the test last learned about `key`
    )
    remember(c, w, 1)
    return w

# Clerks.

def read(c, w, client, **kw):
    version = c.get(client, w.key, **kw).version
    w.known["version"] = max(w.known["version"], version)

def write(c, w, client, **kw):
    w.known["writes"] += 1
    version, began = w.known["version"], c.now
    err = c.put(client, w.key, "<%d>" % w.known["writes"], version, **kw)
    if err == "OK":
        w.known["version"] = max(w.known["version"], version + 1)
    elif err == "ErrMaybe":
        w.doubts.append((version, c.now - began))

def update(c, w, client, **kw):
    read(c, w, client, **kw)
    write(c, w, client, **kw)

def fill_log(c, w, client, **kw):
    """Writes more than maxraftstate to the other key's group, so that a snapshot covers all earlier entries."""
    for _ in range(2):
        c.put(client, w.other_key, "." * 600, c.get(client, w.other_key, **kw).version, **kw)
    c.sleep(100 * ms) # Some servers check the log's size on a timer.

def attempt(c, w, use, client, wait, within = PATIENCE):
    """Calls a function such as `write` for a clerk, unless it is busy. After `wait`, it continues in the background."""
    if client not in w.busy or w.busy[client].done():
        w.busy[client] = start_task(c, lambda: use(c, w, client, within = within))
        wait_for(c, w.busy[client], wait)

def delay_read(c, w, client):
    """Starts a Get, and holds its first request to a group. Returns a function that delivers the request, or None.

    A clerk that calls Query before each operation reaches a shard's previous group only in this way.
    """
    get = operation("Get", client, lambda: read(c, w, client, within = 3 * PATIENCE), range(GROUP, c.servers), GROUP)
    w.busy[client], request = run_until(c, get, 1)
    return delay(c, get, request) if request else None

def remember(c, w, number):
    """Lets a group's clerks read the key while it is there. A clerk that caches configurations then asks that group."""
    for client in w.clerks[number]:
        if client not in w.remembering[number]:
            read(c, w, client)
            w.remembering[number].append(client)

def probe(c, w, search = 0, **kw):
    """Clerks write the key at its next and its last group, and then others read it there. At most one may serve it.

    This uses up two clerks of each group, because they learn the new configuration. Each gets the extra time `search`
    to find a leader.
    """
    last = w.known["owner"]
    for use in [write, read]:
        for number in [3 - last, last]:
            if w.remembering[number]:
                attempt(c, w, use, w.remembering[number].pop(), 4 * w.pace + search, **kw)

# Controllers.

def observe_config(c, w, client = ADMIN):
    """Reads the configuration. It must not be older than an earlier one, or differ from one with the same number."""
    newest = w.configs[max(w.configs)] if w.configs else None
    config = query(c, client = client, within = PATIENCE)
    if newest:
        c.expect(config.num > newest.num or config == newest, "Shard Assignment",
            text("a controller has replaced the configuration with one whose number is not higher", "控制器用编号并不更大的配置替换了当前配置"),
            expected = text("%s, or a later one", "%s，或更新的配置", show(newest)), found = show(config))
    w.configs[config.num] = config
    return config

def plan(c, w, client, op, numbers):
    """Lets a controller compute the next configuration. Returns a function that passes it to ChangeConfigTo.

    op is "Join" for one group, or "Leave". The function does nothing if the change has already happened.
    """
    groups = group_args(numbers)
    shards = w.shards[numbers[0]] if op == "Join" else []
    needed = tell(c, client, "Plan", op, within = PATIENCE, *(groups + shards)) == ["planned"]

    def change(within = PATIENCE):
        if needed:
            c.ask(client, "ChangeConfigTo", op, within = within, *groups)

    return change

def expect_done(c, w, op, client = ADMIN):
    """Checks that group 2 has joined or left, after a change without outages and rivals."""
    config = observe_config(c, w, client)
    c.expect((gid(2) in config.groups) == (op == "Join"), "Shard Assignment",
        text("the controller had no rival and has returned, but Query doesn't show the change", "控制器没有竞争者，并且已经返回，Query 却看不到这次变更"),
        expected = {
            "Join": text("a configuration with group 2", "包含组 2 的配置"),
            "Leave": text("a configuration without group 2", "不含组 2 的配置"),
        }[op],
        found = show(config))

def opposite(op):
    return "Leave" if op == "Join" else "Join"

def owner_after(op):
    return 2 if op == "Join" else 1

def next_op(w):
    return "Join" if w.known["owner"] == 1 else "Leave"

def move_key(c, w):
    """Lets ADMIN move the key to the other one of the groups 1 and 2."""
    op = next_op(w)
    plan(c, w, ADMIN, op, [2])()
    expect_done(c, w, op)
    w.known["owner"] = owner_after(op)

def prepare(c, w, op):
    """Makes sure that group 2 can join, or leave."""
    wait_for_leaders(c)
    if op != next_op(w):
        move_key(c, w)
        remember(c, w, w.known["owner"])

def change_by(c, w, client, op, servers = None, within = PATIENCE):
    """Returns the operation in which a client's controller lets group 2 join or leave."""
    change = plan(c, w, client, op, [2])
    return operation("ChangeConfigTo", client, lambda: change(within), servers or range(c.servers), GROUP,
        verify = lambda: expect_done(c, w, op))

def take_over(c, w, ops, late_reader = None):
    """A new controller makes these changes of group 2, and a clerk writes after each. Any of them may fail or wait.

    The clerk `late_reader` begins a Get between two changes. In that case, the result is that of `delay_read`.
    """
    deliver = None
    replace_controller(c, ADMIN)
    for op in ops:
        plan(c, w, ADMIN, op, [2])()
        attempt(c, w, update, CLERK, STALL)

        # The shard is about to move on, which leaves these clerks with the configuration in between.
        if op != ops[-1]:
            number = owner_after(op)
            for client in w.clerks[number]:
                attempt(c, w, read, client, STALL)
            w.remembering[number] = list(w.clerks[number])
            if late_reader != None:
                deliver = delay_read(c, w, late_reader)
    observe_config(c, w)
    return deliver

# The end of a round.

def ending_of(c, w):
    def write_staying_key(c, w, client, **kw):
        add_entry(c, client, w.staying_key, **kw)

    # A clerk may have to wait until a later controller has finished the change, so the write can outlast its caller.
    write_other = lambda: attempt(c, w, write_staying_key, c.clients - 1, STALL, within = 3 * PATIENCE)
    return ending(raft_groups(c), write_other if w.staying_key else None, silence = 1 * s, pause = 1 * s,
        cut_off = w.abandoned)

def wait_for_task(c, w, task):
    finish(c, ending_of(c, w), [task])

def check_deletion(c, w):
    """Gives advice if group 1 keeps the ballast that group 2 serves. The first call, after no fault, only measures.

    It is no failure, because no client is harmed, and MIT's tests check deletion only without faults.
    """
    limit = (w.sizes[-1] if w.sizes else 0) + BALLAST * 3 // 4
    size = lambda: min([c.snapshot_size(i) for i in group(1)])

    # A snapshot may wait for eight times maxraftstate, and a deletion may run in the background.
    def wait_for_deletion():
        for n in range(10):
            if size() > limit:
                version = c.get(CLERK, w.filler_key).version
                c.put(CLERK, w.filler_key, "." * 1000, version)
                c.put(CLERK, w.filler_key, "", version + 1)
                c.wait_until(lambda: size() <= limit, within = (n + 1) * 100 * ms)

    wait_for_deletion()
    if size() > limit: # A controller may leave the deletion to the next InitController.
        replace_controller(c, ADMIN)
        wait_for_deletion()

    c.expect(not w.sizes or size() <= limit, "Log Size",
        text(
            "group 1 has given a shard away, but its snapshot still has the old size. The controller that finishes a move must also delete the old copy",
            "组 1 已经交出分片，它的快照却还是原来的大小。完成移动的控制器还必须删除旧副本"),
        expected = text("at most %d bytes", "最多 %d 字节", limit), found = text("%d bytes", "%d 字节", size()),
        harm = False)
    w.sizes.append(size())

def use_keys(c, w, ask_other_group):
    config = observe_config(c, w)
    owner = 2 if gid(2) in config.groups else 1
    w.known["owner"] = owner

    read(c, w, CLERK) # A write would hide a Put that never took effect.
    while w.doubts:
        version, waited = w.doubts.pop()
        expect_effect(c, version, waited, w.known["version"])
    write(c, w, CLERK)
    if w.other_moves:
        c.get(CLERK, w.other_key)

    # A late or repeated request may have made the other group serve its old copy again.
    if ask_other_group and w.remembering[3 - owner]:
        read(c, w, w.remembering[3 - owner].pop())
    remember(c, w, owner)

    # Only group 1 is checked. A group that has left may keep its shards, because it is about to be shut down.
    if owner == 2 and w.sizes != None and w.filler_key:
        check_deletion(c, w)

    if gid(3) in config.groups:
        plan(c, w, ADMIN, "Leave", [2, 3])()
        expect_done(c, w, "Leave")
        w.known["owner"] = 1
        remember(c, w, 1)

def check_keys(c, w, ask_other_group = False):
    """Ends a round: waits for all clerks, and then uses the keys. No change may be unfinished."""
    end_round(c, ending_of(c, w), w.busy.values(), [lambda: use_keys(c, w, ask_other_group)])
    for client, task in w.busy.items():
        if task.done():
            w.busy.pop(client)

def recover(c, w):
    """Lets a new controller finish the change of controllers that may have given up or retired."""
    observe_config(c, w) # InitController could repair an outdated configuration, so look at it first.
    replace_controller(c, ADMIN)

def recover_and_check(c, w):
    wait_for_task(c, w, start_task(c, recover, c, w))
    check_keys(c, w, ask_other_group = True)

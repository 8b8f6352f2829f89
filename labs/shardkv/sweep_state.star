# The state that shardkv's sweeps (sweeps.star) keep between their rounds, with the helpers that use it.
#
# Group 1 always has most shards. Group 2 keeps joining and leaving, and takes only the shards of the test's keys, so
# that a change has few requests. The parameter `w` is the result of `begin`.

load("kv/sweep.star", "STALL", "delay", "operation", "run_until", "start_task", "wait_for")
load("work.star", "GROUP", "PATIENCE", "gid", "group", "group_args", "joins", "query", "replace_controller", "shard_of", "show", "tell")

# These clients suffer no faults. ADMIN is a controller that prepares and ends the rounds, and CLERK checks the keys.
ADMIN, CLERK = 0, 1

def wait_for_leaders(c): # A sweep can number the requests only if it knows which servers are followers.
    c.wait_until(lambda: all([c.leader(among = group(n)) != None for n in range(1, c.servers // GROUP)]))

def begin(c, moving = 1, outdated = 0):
    """Starts the service with two keys in different shards. Group 2 will get the shards of the first `moving` keys.

    The groups 1 and 2 each get `outdated` extra clerks, which last used the first key while it was there.
    """
    joins(c, 1, first = True)
    wait_for_leaders(c)
    by_shard = {shard_of(c, key): key for key in ["k0", "k1", "k2", "k3"]}
    if len(by_shard) < 2: # The student's Key2Shard may look only at the first byte, as it did until 2024.
        by_shard = {shard_of(c, key): key for key in ["0", "1", "2", "3"]}
    shards, keys = by_shard.keys()[:2], by_shard.values()[:2]
    for key in keys:
        c.put(CLERK, key, "<first>")
    began = c.now
    c.get(CLERK, keys[0])

    spare = list(range(c.clients - 1, CLERK, -1))
    w = struct(
        key = keys[0], # the key that clerks use during faults
        other_key = keys[1],
        other_moves = moving > 1 or c.servers > 3 * GROUP, # whether group 2 or 3 takes the other key's shard
        shards = {2: shards[:moving], 3: shards[1:]}, # the shards that each group takes when it joins
        pace = c.now - began, # the time of an undisturbed Get
        spare = spare, # the clients that have no role yet
        clerks = {number: [spare.pop() for _ in range(outdated)] for number in [1, 2]},
        remembering = {1: [], 2: []}, # those of `clerks` that will ask this group first
        busy = {}, # the unfinished task of each clerk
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
    version = w.known["version"]
    if c.put(client, w.key, "<%d>" % w.known["writes"], version, **kw) == "OK":
        w.known["version"] = max(w.known["version"], version + 1)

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

def check_keys(c, w, ask_other_group = False):
    """Waits for all clerks, and then uses the keys. The grader checks the answers. No change may be unfinished."""
    for client in list(w.busy):
        w.busy.pop(client).join()

    config = observe_config(c, w)
    owner = 2 if gid(2) in config.groups else 1
    w.known["owner"] = owner
    update(c, w, CLERK)
    if w.other_moves:
        c.get(CLERK, w.other_key)

    # A late or repeated request may have made the other group serve its old copy again.
    if ask_other_group and w.remembering[3 - owner]:
        read(c, w, w.remembering[3 - owner].pop())
    remember(c, w, owner)

    if gid(3) in config.groups:
        plan(c, w, ADMIN, "Leave", [2, 3])()
        expect_done(c, w, "Leave")
        w.known["owner"] = 1
        remember(c, w, 1)

def recover_and_check(c, w):
    """Ends a round in which controllers may have given up or retired, so a new one first has to finish their change."""
    observe_config(c, w) # InitController could repair an outdated configuration, so look at it first.
    replace_controller(c, ADMIN)
    check_keys(c, w, ask_other_group = True)

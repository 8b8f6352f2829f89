# Faults during each operation of the shard controller until 2024. The grader has no model of the controller, so the
# script checks the answers itself. The dict `seen` has each configuration that Query has returned, by its number.

load("course_controller.star", "expect_unchanged")
load("kv/busy.star", "BUSY_LIMIT", "RIVAL", "VICTIM", "ask_deposed_leader", "find_leader", "restart_all")
load("kv/comeback.star", "ask_returning_leader")
load("kv/ending.star", "end_round", "ending")
load("kv/sweep.star", "start_task")
load("work.star", "owner_in", "query", "show", "steady")

FUTURE = 1000 # No test creates this many configurations.

def checked_query(c, seen, num = -1, client = RIVAL, **kw):
    """Calls Query, checks the answer against all earlier ones, and returns it."""
    newest = max([0] + seen.keys()) # Only answers from before the call limit its result.
    config = query(c, num, client, **kw)

    # For -1, or a number that doesn't exist yet, Query returns the latest configuration.
    if num < 0:
        ok, expected = config.num >= newest, text("configuration %d or a later one", "配置 %d 或更新的配置", newest)
    elif num <= newest:
        ok, expected = config.num == num, text("configuration %d", "配置 %d", num)
    else:
        ok = newest <= config.num and config.num <= num
        expected = text("a configuration from %d to %d", "编号从 %d 到 %d 的配置", newest, num)
    c.expect(ok, "Shard Assignment", text("Query(%d) returned configuration %d", "Query(%d) 返回了配置 %d", num, config.num),
        expected = expected, found = show(config))

    expect_unchanged(c, seen.setdefault(config.num, config), config)
    return config

def check_history(c, seen):
    """Reads every configuration, which must not have changed since it was the latest one."""
    for num in range(min(checked_query(c, seen).num, FUTURE) + 2):
        checked_query(c, seen, num)

def change(op, args, is_done):
    """Describes a call. `is_done` reports whether a configuration shows its effect."""
    return struct(
        op = op,
        name = "%s(%s)" % (op, ", ".join([str(arg) for arg in args])),
        run = lambda c, client: c.ask(client, op, within = BUSY_LIMIT, *args),
        is_done = is_done,
    )

def join_of(gid):
    return change("Join", [gid], lambda config: gid in config.groups)

def leave_of(gid):
    return change("Leave", [gid], lambda config: gid not in config.groups)

def move_of(shard, gid):
    return change("Move", [shard, gid], lambda config: owner_in(config.shards, shard) == gid)

def expect_shown(c, call, config):
    c.expect(call.is_done(config), "Shard Assignment",
        text("%s has returned, but a later Query doesn't show its change", "%s 已经返回，但之后的 Query 看不到它的变更", call.name),
        expected = text("a configuration that includes this change", "包含这次变更的配置"), found = show(config))

def read_change(c, seen, call, client = VICTIM, **kw):
    expect_shown(c, call, checked_query(c, seen, client = client, **kw))

def any_change(c, seen):
    return leave_of(5) if 5 in checked_query(c, seen).groups else join_of(5)

def end_with_changes(c, seen, call, tasks = [], read_back = []):
    """Ends a round of `call`. Only a change is sure to make the log grow, because a Query may bypass the log."""
    def write():
        if call.op == "Move": # A Join or a Leave could undo it, so move another shard to its own group.
            move_of(1, owner_in(checked_query(c, seen).shards, 1)).run(c, RIVAL)
        else:
            any_change(c, seen).run(c, RIVAL)

    end_round(c, ending([range(c.servers)], write), tasks, read_back)

def establish(c, seen, call):
    if not call.is_done(checked_query(c, seen)):
        call.run(c, RIVAL)

def deposed(c, seen, name, run, rival, read_back):
    for client in [RIVAL, VICTIM]: # Two new clerks give their requests the same numbers.
        c.new_clerk(client)
        checked_query(c, seen, client = client)
    overtake = lambda: rival.run(c, RIVAL)
    ask_deposed_leader(c, range(c.servers), name, run, overtake, lambda: checked_query(c, seen), read_back)

def replaced_change(c, seen, call, undo, rival): # Catches a server that reports success for another entry at its index.
    establish(c, seen, undo)
    deposed(c, seen, call.name, lambda: call.run(c, VICTIM), rival, lambda _: read_change(c, seen, call))

def replaced_query(c, seen, by_number, rival): # Catches a server that answers Query from its own list.
    num = checked_query(c, seen).num + 1 if by_number else -1
    run = lambda: checked_query(c, seen, num, VICTIM, within = BUSY_LIMIT)
    deposed(c, seen, "Query", run, rival, lambda config: expect_shown(c, rival, config))

def repeated_change(c, seen, call, undo): # Catches a controller that doesn't detect duplicates, or forgets them in a restart.
    c.describe_round(text("The reply to %s is lost. Another client calls %s, and all servers restart before the retry.",
        "%s 的回复丢失。另一个客户端调用 %s，所有服务器在重试之前重启。", call.name, undo.name))
    servers = range(c.servers)
    establish(c, seen, undo)
    for i in servers:
        c.cut(i, c.client(VICTIM))
    task = start_task(c, call.run, c, VICTIM)

    # A slow clerk may not have found the leader yet. Then its next attempt is no duplicate.
    executed = c.wait_until(lambda: call.is_done(checked_query(c, seen)), within = 1 * s, every = 50 * ms)
    if executed:
        c.reach(VICTIM, [])
        undo.run(c, RIVAL)
        expect_shown(c, undo, checked_query(c, seen))
        restart_all(c, servers)
        find_leader(c, servers)

    def read_back():
        config = checked_query(c, seen, client = VICTIM)
        c.expect(not executed or undo.is_done(config), "Shard Assignment",
            text("%s was called once, but its change is back after %s has undone it", "%s 只调用了一次，但它的变更在被 %s 撤销之后又出现了", call.name, undo.name),
            expected = text("a retry that changes nothing", "重试不产生任何变更"), found = show(config))

    end_with_changes(c, seen, call, [task], [read_back])

def repeated_query(c, seen, num, restart): # Catches a server that answers a duplicate with nothing, or with another result.
    lost = text("The reply to Query(%d) is lost, and another client changes the configuration.",
        "Query(%d) 的回复丢失，另一个客户端更改了配置。", num)
    c.describe_round(text("%s All servers restart before the retry.", "%s所有服务器在重试之前重启。", lost) if restart else lost)
    servers = range(c.servers)
    call = any_change(c, seen)
    checked_query(c, seen, 0, VICTIM) # The clerk finds the leader, and its previous answer differs from the next one.
    for i in servers:
        c.cut(i, c.client(VICTIM))
    task = start_task(c, lambda: checked_query(c, seen, num, VICTIM, within = BUSY_LIMIT))
    c.sleep(300 * ms)

    c.reach(VICTIM, [])
    call.run(c, RIVAL)
    if restart:
        restart_all(c, servers)
        find_leader(c, servers)
    expect_shown(c, call, checked_query(c, seen))
    end_with_changes(c, seen, call, [task])

def returning_leader(c, seen, call): # Catches a leader that remembers requests whose entries were replaced.
    rival = any_change(c, seen)
    runs = {VICTIM: lambda: call.run(c, VICTIM)}
    for client, num in zip(range(VICTIM + 1, c.clients), [1, -1]):
        runs[client] = lambda client = client, num = num: checked_query(c, seen, num, client, within = BUSY_LIMIT)

    work = lambda: any_change(c, seen).run(c, RIVAL)
    read_back = [lambda: read_change(c, seen, call)]
    ask_returning_leader(c, range(c.servers), runs, lambda: rival.run(c, RIVAL), work, read_back)

def inherited_change(c, seen, call): # Catches a new leader that answers Query before it has applied all earlier entries.
    c.describe_round(text("The leader is cut off as soon as %s returns.", "%s 一返回，领导者就被断开。", call.name))
    call.run(c, RIVAL)
    leader = find_leader(c, range(c.servers))
    c.isolate(leader)
    read_change(c, seen, call, RIVAL, within = BUSY_LIMIT)
    end_with_changes(c, seen, call)

def disturb_each_call(c, gids, seen = None):
    """Sends each operation to a deposed leader, and loses its reply. `gids` are four current groups."""
    seen = seen or {}
    first, second, third, fourth = gids
    c.network(steady)
    c.round(replaced_query, c, seen, by_number = False, rival = join_of(3))
    c.round(replaced_query, c, seen, by_number = True, rival = join_of(4))
    c.round(inherited_change, c, seen, leave_of(fourth))
    for num in [1, -1, FUTURE]:
        c.round(repeated_query, c, seen, num, restart = False)
    c.round(repeated_query, c, seen, c.pick([1, -1]), restart = True)
    c.round(returning_leader, c, seen, join_of(6))
    for gid in [5, 6]: # Keep the groups fewer than the shards. controller/rebalance tests more.
        establish(c, seen, leave_of(gid))

    # Move comes last, because some controllers can't handle a Join after a Move. controller/rebalance already fails them.
    for call, undo, rival in [
        (join_of(1), leave_of(1), join_of(2)),
        (leave_of(1), join_of(1), leave_of(third)),
        (move_of(0, first), move_of(0, second), move_of(1, first)),
    ]:
        c.round(replaced_change, c, seen, call, undo, rival)
        c.round(repeated_change, c, seen, call, undo)
    check_history(c, seen)

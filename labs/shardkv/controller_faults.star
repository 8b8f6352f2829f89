# Faults during each operation of the shard controller until 2024. The grader has no model of the controller, so each
# round checks the outcome itself.

load("kv/busy.star", "BUSY_LIMIT", "RIVAL", "VICTIM", "ask_deposed_leader", "find_leader", "heal_deposed", "restart_all")
load("kv/sweep.star", "start_task")
load("work.star", "owner_in", "read_config", "show", "steady")

def change(op, args, is_done):
    """Describes a call. `is_done` reports whether a configuration shows its effect."""
    return struct(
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

def establish(c, call):
    if not call.is_done(read_config(c)):
        call.run(c, RIVAL)

def deposed(c, name, run, rival):
    for client in [RIVAL, VICTIM]: # Two new clerks give their requests the same numbers.
        c.new_clerk(client)
        read_config(c, client = client)
    return ask_deposed_leader(c, range(c.servers), name, run, lambda: rival.run(c, RIVAL), lambda: read_config(c))

def replaced_change(c, call, undo, rival): # Catches a server that reports success for another entry at its index.
    establish(c, undo)
    deposed(c, call.name, lambda: call.run(c, VICTIM), rival)
    expect_shown(c, call, read_config(c))

def replaced_query(c, by_number, rival): # Catches a server that answers Query from its own list.
    num = read_config(c).num + 1 if by_number else -1
    config = deposed(c, "Query", lambda: read_config(c, num, VICTIM, within = BUSY_LIMIT), rival)
    expect_shown(c, rival, config)

def repeated_change(c, call, undo): # Catches a controller that doesn't detect duplicates, or forgets them in a restart.
    c.describe_round(text("The reply to %s is lost. Another client calls %s, and all servers restart before the retry.",
        "%s 的回复丢失。另一个客户端调用 %s，所有服务器在重试之前重启。", call.name, undo.name))
    servers = range(c.servers)
    establish(c, undo)
    for i in servers:
        c.cut(i, c.client(VICTIM))
    task = start_task(c, call.run, c, VICTIM)

    # A slow clerk may not have found the leader yet. Then its next attempt is no duplicate.
    executed = c.wait_until(lambda: call.is_done(read_config(c)), within = 1 * s, every = 50 * ms)
    if executed:
        c.reach(VICTIM, [])
        undo.run(c, RIVAL)
        expect_shown(c, undo, read_config(c))
        restart_all(c, servers)
        find_leader(c, servers)
    c.heal()
    task.join()

    config = read_config(c)
    c.expect(not executed or undo.is_done(config), "Shard Assignment",
        text("%s was called once, but its change is back after %s has undone it", "%s 只调用了一次，但它的变更在被 %s 撤销之后又出现了", call.name, undo.name),
        expected = text("a retry that changes nothing", "重试不产生任何变更"), found = show(config))

def inherited_change(c, call): # Catches a new leader that answers Query before it has applied its predecessor's entries.
    c.describe_round(text("The leader is cut off as soon as %s returns.", "%s 一返回，领导者就被断开。", call.name))
    call.run(c, RIVAL)
    leader = find_leader(c, range(c.servers))
    c.isolate(leader)
    expect_shown(c, call, read_config(c, within = BUSY_LIMIT))
    heal_deposed(c, leader)

def disturb_each_call(c, gids):
    """Sends each operation to a deposed leader, and loses the reply to each change. `gids` are four current groups."""
    first, second, third, fourth = gids
    c.network(steady)
    c.round(replaced_query, c, by_number = False, rival = join_of(3))
    c.round(replaced_query, c, by_number = True, rival = join_of(4))
    c.round(inherited_change, c, leave_of(fourth))

    # Move comes last, because some controllers can't handle a Join after a Move. controller/rebalance already fails them.
    for call, undo, rival in [
        (join_of(1), leave_of(1), join_of(2)),
        (leave_of(1), join_of(1), leave_of(third)),
        (move_of(0, first), move_of(0, second), move_of(1, first)),
    ]:
        c.round(replaced_change, c, call, undo, rival)
        c.round(repeated_change, c, call, undo)

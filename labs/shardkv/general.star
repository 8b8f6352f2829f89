# Rounds that each have one kind of fault, many clerks that suffer it at once, and drawn timing.
#
# They follow the randomized test, so groups 1 and 2 exist, and at least one of them has joined. Client 0 changes the
# configuration, and the last two clients write while another one waits.

load("kv/busy.star", "cut_between", "find_leader")
load("kv/comeback.star", "elect")
load("kv/ending.star", "end_round", "finish", "finish_call")
load("kv/freeze.star", "may_freeze")
load("kv/pauses.star", "long_pauses")
load("kv/spare_links.star", "cut_off_followers", "first_operations", "spare_links")
load("kv/walk.star", "lose_replies", "request", "retry")
load("walk.star", "newcomers", "workers")
load("work.star", "GROUP", "KEYS", "PATIENCE", "SETTLE", "ending_with_each", "gid", "group", "join", "joins", "leaves", "owner_in", "query", "raft_groups", "read_config", "shard_of")

PAUSES = 12 * s # Until 2024, polls make the controller's log longer, and each further second more expensive.

def after_fault(c, rescue = []):
    return ending_with_each(c, {1: c.clients - 2, 2: c.clients - 1}, rescue)

def move(c):
    """Lets a group join, or if both have joined, lets a random one leave. Returns whether the configuration changed."""
    before = query(c, within = PATIENCE)
    absent = [number for number in [1, 2] if gid(number) not in before.groups]
    if absent:
        joins(c, absent[0], sure = False, within = PATIENCE)
    else:
        leaves(c, c.rand(1, 2), sure = False, within = PATIENCE)
    return not c.versions or query(c, within = PATIENCE).num != before.num

def finish_move(c):
    """Waits until all shards are served by their new groups, and their old copies are probably deleted."""
    if not c.versions:
        c.new_clerk(0) # Only a clerk with the new configuration has to wait for the move.
    for key in KEYS:
        finish_call(c, after_fault(c), c.get, 0, key)
    c.sleep(SETTLE)

def retries_after_moves(c): # Catches a move that loses records of the table of duplicates, even if the next one restores them.
    c.describe_round(text(
        "The replies to several writes are lost. Their clerks retry after zero, one or two moves of shards.",
        "多个写入的回复丢失。它们的 clerk 分别在零次、一次或两次分片移动之后重试。"))
    kinds = ["put"] if c.versions else ["append", "append", "put"]
    requests = [request(i, c.pick(kinds), "%s.lost%d" % (c.pick(KEYS), i)) for i in workers(c)]
    moves = {r.client: c.pick([0, 1, 1, 1, 2]) for r in requests}

    finish_move(c)
    for task in [c.spawn(c.get, r.client, r.key) for r in requests]: # The clerks learn the configuration.
        task.join()
    finish_call(c, after_fault(c), lose_replies, c, requests, range(GROUP, c.servers))
    for n in range(3):
        if n > 0:
            finish_call(c, after_fault(c), move, c)
            finish_move(c)
        finish(c, after_fault(c), retry(c, [r for r in requests if moves[r.client] == n], range(c.servers)))
    end_round(c, after_fault(c))

def fresh_operations(c, keys):
    """Returns the first operation of each newcomer, on one of these keys."""
    # Since 2025, the IDs of new clerks could collide. But only one round has newcomers then, so their clerks are unused.
    return first_operations(c, {i: c.pick(keys) for i in newcomers(c)}, new_clerks = not c.versions)

def replace_first_leaders(c, groups):
    """Replaces each leader that is the first server of its group, because most new clerks would ask no follower.

    No request may be in flight. It could wait at the deposed leader, which the next round cuts off.
    """
    for servers in groups:
        if find_leader(c, servers) == servers[0]:
            elect(c, servers, servers[1])

def general_rounds(c):
    if not may_freeze(c, group(1)): # This skips the rounds for a service that they make exceed its limit on work.
        return
    groups = raft_groups(c)

    # Since 2025, a controller may give up on a group that is silent for longer than in MIT's tests. Shards then stay
    # frozen, so the test ends without waiting for the clerks.
    controller = {"moves": False, "gave up": False}

    def try_move():
        if not controller["gave up"]:
            controller["moves"] = True
            controller["gave up"] = not move(c)
            controller["moves"] = False

    def move_and_ask(): # A follower that is cut off misses the move, so it knows nothing of the keys that have arrived.
        before = read_config(c, within = PATIENCE).shards
        try_move()
        after = read_config(c, within = PATIENCE).shards
        shards = {key + ".lonely": shard_of(c, key + ".lonely") for key in KEYS}
        moved = [key for key, shard in shards.items() if owner_in(before, shard) != owner_in(after, shard)]
        join([c.spawn(operation) for operation in fresh_operations(c, moved or list(shards))])

    def end(tasks, reads = []):
        c.heal()
        c.wait_until(lambda: not (c.versions and controller["moves"]), within = 10 * s)
        if not controller["gave up"]:
            # An RPC may wait at a deposed leader until the next command, but a group without shards gets none.
            end_round(c, after_fault(c, rescue = [i for servers in groups for i in servers]), tasks, reads)

    def separate_groups():
        finish_move(c)
        cut_between(c, group(0), range(GROUP, c.servers))
        cut_between(c, group(1), group(2))

    c.round(retries_after_moves, c)
    if not c.versions: # Since 2025, the groups never call each other or the store.
        spare_links(c, groups, text("no shard has to move, and the groups can't reach each other or the controller",
            "没有分片需要移动，各组之间以及各组与控制器之间都联系不到"), separate_groups,
            fresh_operations(c, [key + ".apart" for key in KEYS]), end)
    replace_first_leaders(c, [group(1), group(2)]) # All moves have ended, but the groups still poll the controller.
    spare_links(c, groups, text("during and after a move of shards, one follower of each group can't reach its peers",
        "分片移动期间及之后，每个组都有一个跟随者联系不到同组的服务器"),
        lambda: cut_off_followers(c, groups), [move_and_ask], end)
    if not controller["gave up"]:
        long_pauses(c, {i: c.pick(KEYS) for i in workers(c)}, PAUSES, end, background = [try_move])

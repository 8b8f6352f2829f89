# The scenarios that mirror MIT's tests of the shard controller until 2024. controller.star declares the tests.
#
# No replica groups run: they exist only in the configurations, with made-up server names such as "a1" and "b1".

load("work.star", "balanced", "join", "moved", "owner_in", "read_config", "show")

# These five groups join after ten others, so that there are more groups than shards.
SPARE_GIDS = range(11, 16)

def expect_groups(c, gids):
    """Checks that the latest configuration has these groups with their servers, and is balanced. Returns it."""
    config = balanced(c, gids)
    for gid in gids:
        joined = "a%d,b%d" % (gid, gid)
        c.expect(
            config.groups[gid] == joined,
            "Shard Assignment",
            text("group %d has other servers than those that it joined with", "组 %d 的服务器与它加入时给出的不同", gid),
            expected = joined,
            found = config.groups[gid],
        )
    return config

def expect_unchanged(c, before, after):
    c.expect(
        after == before,
        "Shard Assignment",
        text("two calls of Query gave different answers for configuration %d", "两次 Query 对配置 %d 给出了不同的回复", before.num),
        expected = show(before),
        found = show(after),
    )

def move_every_shard(c, low, high, boundary):
    """Moves the shards below the boundary to the group with the ID `low`, and the others to the group `high`."""
    config = read_config(c)
    wanted = [low if shard < boundary else high for shard in range(len(config.shards))]
    for shard, gid in enumerate(wanted):
        before = config
        c.ask(0, "Move", shard, gid)
        config = read_config(c)
        c.expect(
            owner_in(before.shards, shard) == gid or config.num > before.num,
            "Shard Assignment",
            text("Move did not create a new configuration with a higher number", "Move 没有产生编号更大的新配置"),
            expected = text("a number above %d", "大于 %d 的编号", before.num),
            found = str(config.num),
        )

    c.expect(
        config.shards == wanted,
        "Shard Assignment",
        text("Move did not give each shard to the group that was asked for", "Move 没有把每个分片交给指定的组"),
        expected = str(wanted),
        found = str(config.shards), judges = ["Move"],
    )

def each_client_adds_a_group(c, add):
    """Calls add(client, gid) for all clients at the same time."""
    gids = [200 + client for client in range(c.clients)]
    join([c.spawn(add, client, gid) for client, gid in enumerate(gids)])
    balanced(c, gids)

def basic(c):
    """Groups join and leave one at a time, and shards move. Old configurations can be read while any server is down."""
    history = [expect_groups(c, [])]
    for op, gid, groups in [("Join", 1, [1]), ("Join", 2, [1, 2]), ("Leave", 1, [2])]:
        c.ask(0, op, gid)
        history.append(expect_groups(c, groups))
    c.ask(0, "Leave", 2)
    history.append(read_config(c))

    for server in range(c.servers):
        c.crash(server)
        for config in history:
            expect_unchanged(c, config, read_config(c, config.num))
        c.restart(server)

    c.ask(0, "Join", 51)
    c.ask(0, "Join", 52)
    move_every_shard(c, 51, 52, boundary = 5)
    c.ask(0, "Leave", 51)
    c.ask(0, "Leave", 52)

    def add(client, gid):
        c.ask(client, "Join", gid + 100)
        c.ask(client, "Join", gid)
        c.ask(client, "Leave", gid + 100)

    each_client_adds_a_group(c, add)

    # MIT's test accepts any shard assignment from here on, so the calls only have to return.
    for op in ["Join", "Leave"]:
        for gid in SPARE_GIDS:
            c.ask(0, op, gid)
        read_config(c)

def multi(c): # Catches rebalancing that depends on the iteration order of a map.
    """Several groups join or leave in one call. After a leader change, Query must return the same configuration."""
    expect_groups(c, [])
    for op, gids, groups in [("Join", [1, 2], [1, 2]), ("Join", [3], [1, 2, 3]), ("Leave", [1, 3], [2])]:
        c.ask(0, op, *gids)
        expect_groups(c, groups)
    c.ask(0, "Leave", 2)

    def add(client, gid):
        c.ask(client, "Join", gid, gid + 100, gid + 200)
        c.ask(client, "Leave", gid + 100, gid + 200)

    each_client_adds_a_group(c, add)

    c.ask(0, "Join", *SPARE_GIDS)
    read_config(c)
    c.ask(0, "Leave", *SPARE_GIDS)

    config = read_config(c)
    if c.year != 2020: # Until 2020, MIT's test ends here.
        c.crash(c.wait_leader())
        expect_unchanged(c, config, read_config(c))

def minimal(c):
    """A third group joins, and then the first one leaves. No more shards move than necessary."""
    c.ask(0, "Join", 1)
    c.ask(0, "Join", 2)
    config = read_config(c)
    allowed = len(config.shards) // 3 + 1

    for op, new, gone in [("Join", [3], []), ("Leave", [], [1])]:
        before = config
        c.ask(0, op, *(new + gone))
        config = read_config(c)
        moved(c, before, config, new = new, gone = gone)

        moves = len([a for a, b in zip(before.shards, config.shards) if a != b])
        c.expect(
            moves <= allowed,
            "Shard Assignment",
            text("%s has moved too many shards", "%s 移动的分片太多", op),
            expected = text("at most %d", "最多 %d 个", allowed),
            found = str(moves), judges = [op],
        )

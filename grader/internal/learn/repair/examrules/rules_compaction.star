# The rules that Snapshot, sendSnapshot and InstallSnapshot must follow.

load("scenes.star", "HEARTBEATS", "MOMENT", "boot", "deliver", "everyone", "expect_election_despite", "expect_no_election", "expect_old_leader_to_learn",
     "first_command", "go_on_without", "hide", "leads", "lost", "propose", "repeat_all", "replace_first_leader")

part("rules_compaction", title = text("The exam's rules", "测验的规则"), points = 1)

def needs_snapshot(c):
    """Lets S0 discard entries that S2 lacks, while S2 is down. Reports whether S0 still leads."""
    if not first_command(c):
        return False
    c.network(lost, target = 2)
    c.crash(2)
    for _ in range(3):
        c.commit(servers = 2)
    c.snapshot(0)
    c.sleep(HEARTBEATS)
    return leads(c, 0)

def rejoin(c):
    """Starts S2 again, and lets messages reach it."""
    c.network(reliable, target = 2)
    boot(c, 2)

def snapshot_as_heartbeat(c):
    if needs_snapshot(c):
        c.block(2, everyone(c))
        rejoin(c)
        expect_no_election(c, 0, 2, text("its leader's snapshot", "领导者的快照"))

test(snapshot_as_heartbeat, title = text("the current leader's snapshot restarts the election timer, even if it isn't new", "当前领导者的快照会重置选举计时器，即使它不是新的"), seeds = 1)

def old_leader(c):
    if not needs_snapshot(c):
        return
    rejoin(c)
    replace_first_leader(c)
    expect_old_leader_to_learn(c, 2, "InstallSnapshot")

test(old_leader, title = text("a server refuses a leader of an older term, which then steps down", "服务器拒绝旧任期的领导者，后者随即退位"), seeds = 1)

def old_snapshots(c):
    if not needs_snapshot(c):
        return
    term = c.term(0)
    c.crash(0)
    c.crash(1)
    rejoin(c)
    if c.wait_until(lambda: c.term(2) > term):
        expect_election_despite(c, 0, 2, text("snapshots of an older term", "旧任期的快照"))

test(old_snapshots, title = text("a snapshot of an older term is refused, and doesn't restart the timer", "旧任期的快照会被拒绝，也不会重置计时器"), seeds = 1)

def saved_snapshot(c):
    if not needs_snapshot(c):
        return
    last = c.last_applied(0)
    rejoin(c)
    c.wait_applied(last, servers = [2], within = 20 * s, property = "Recovery") # No later commit wakes the applier.
    for i in everyone(c):
        c.restart(i)
    c.commit(servers = c.servers, within = 20 * s)

test(saved_snapshot, title = text("a snapshot reaches the service, and is saved with its last index and term", "快照会交给服务，并和它的最后索引、任期一起保存"), seeds = 1)

def voter_with_snapshot(c):
    if not first_command(c):
        return
    hide(c, 2)
    for _ in range(2):
        c.commit(servers = 2)
    c.snapshot(1)
    if not c.wait_until(lambda: c.term(2) > c.term(1), every = 1 * ms):
        return
    c.sleep(2 * ms)

    # The candidate S2 stores more entries than S1, but lacks the last two of the snapshot.
    c.crash(0)
    deliver(c, 2, 1, "call", newest = True)
    deliver(c, 1, 2, "reply", newest = True)
    go_on_without(c, 0)

test(voter_with_snapshot, title = text("a voter's snapshot counts as a part of its log", "投票者的快照也算作它的日志的一部分"), seeds = 1)

def late_snapshot(c):
    if not needs_snapshot(c):
        return
    rejoin(c)
    c.commit(servers = c.servers, within = 20 * s)
    if c.chance(0.5):
        c.snapshot(2)

    # S2 confirms one more entry, but doesn't learn that it is committed.
    hide(c, 1)
    index = propose(c, 0)
    c.wait_until(lambda: c.last_applied(0) >= index, within = 1 * s, every = 1 * ms)
    hide(c, 0)
    repeat_all(c, 0, 2)
    go_on_without(c, 0)

test(late_snapshot, title = text("a late snapshot takes no entries away", "迟到的快照不会带走任何条目"), seeds = 4)

def saved_own_snapshot(c):
    if not first_command(c):
        return
    c.snapshot(0)
    c.expect(
        c.wait_until(lambda: c.snapshot_size(0) > 0, within = 5 * s),
        "Log Size",
        text("S0 got a snapshot from its service, but hasn't saved it after 5 s", "S0 从服务那里得到了快照，但 5 秒之后仍没有持久化"),
        server = 0,
        expected = text("Snapshot saves the snapshot together with the shorter log", "Snapshot 把快照和缩短后的日志一起持久化"),
        found = text("the disk has no snapshot", "磁盘上没有快照"),
    )

test(saved_own_snapshot, title = text("a server saves the service's snapshot", "服务器会持久化服务的快照"), seeds = 1)

def own_snapshot(c):
    if not first_command(c):
        return
    for _ in range(4):
        c.commit(servers = c.servers)
    for i in everyone(c):
        c.snapshot(i, back = 1)
        c.sleep(MOMENT)
        c.snapshot(i, back = 3, late = True)
        c.sleep(MOMENT)
    for i in everyone(c):
        c.restart(i)
    c.commit(servers = c.servers, within = 20 * s)

test(own_snapshot, title = text("the service's snapshot replaces only the entries that it covers", "服务的快照只取代它所涵盖的条目"), seeds = 1)
